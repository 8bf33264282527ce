//! The answers to questions, which an assumptions file stores beside the roles.

use std::fmt::Write;

use super::{Assumptions, entries, key, scalar};
use crate::{Error, error::quoted, yaml::Node};

impl Assumptions {
    /// Returns the saved answer to the question with this [claim](crate::Question::claim).
    pub fn answer(&self, machine: &str, claim: &str) -> Option<bool> {
        self.answers.get(machine)?.get(claim).copied()
    }

    /// Returns each claim about a state machine that has an answer, with that answer.
    pub fn answers(&self, machine: &str) -> impl Iterator<Item = (&str, bool)> {
        self.answers.get(machine).into_iter().flatten().map(|(claim, answer)| (&**claim, *answer))
    }

    /// Saves the answer to the question with this [claim](crate::Question::claim), or removes it.
    pub fn set_answer(&mut self, machine: &str, claim: &str, answer: Option<bool>) {
        let answers = self.answers.entry(machine.into()).or_default();
        match answer {
            Some(answer) => answers.insert(claim.into(), answer),
            None => answers.remove(claim),
        };
        self.answers.retain(|_, it| !it.is_empty());
    }

    /// Like [`Self::to_yaml`], but adds questions as comments. Each is a state machine, a claim and
    /// a text.
    pub(crate) fn to_yaml_asking(&self, questions: &[[&str; 3]]) -> String {
        let mut open = self.clone();
        for &[machine, ..] in questions {
            open.answers.entry(machine.into()).or_default();
        }
        self.roles_to_yaml() + &open.answers_to_yaml(questions) + &self.accepted_to_yaml()
    }

    pub(super) fn answers_to_yaml(&self, questions: &[[&str; 3]]) -> String {
        let mut text = String::from(if self.answers.is_empty() { "" } else { "answers:\n" });
        for (machine, answers) in &self.answers {
            _ = writeln!(text, "{}", key("  ", machine));
            for (claim, answer) in answers {
                _ = writeln!(text, "{} {}", key("    ", claim), if *answer { "yes" } else { "no" });
            }
            for [_, claim, question] in questions.iter().filter(|it| it[0] == machine) {
                _ = writeln!(
                    text,
                    "    # {question} To answer, remove the next `#` and keep one word."
                );
                _ = writeln!(text, "    # {}: yes or no", scalar(claim));
            }
        }
        text
    }

    pub(super) fn parse_answers(&mut self, answers: &Node) -> Result<(), Error> {
        for machine in entries(answers, "`answers`")? {
            for entry in entries(&machine.value, &quoted(&machine.key))? {
                let answer = match entry.value.as_str().map(str::to_lowercase).as_deref() {
                    Some("yes" | "true") => true,
                    Some("no" | "false") => false,
                    _ => return Err(entry.value.expected(&quoted(&entry.key), "`yes` or `no`")),
                };
                self.set_answer(&machine.key, &entry.key, Some(answer));
            }
        }
        Ok(())
    }
}
