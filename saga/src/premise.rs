//! The facts outside a definition on which its pass relies, and which only the user can confirm.
//!
//! Unlike a [doubt](crate::readings::Doubt), a premise adds no reading and changes no edit. The
//! search takes it for true, and the check asks about it once nothing else prevents a pass.

use std::collections::{BTreeMap, BTreeSet};

use crate::{Assumptions, Question, error::printable, words::listed};

/// The claim that someone learns of an execution that has failed.
pub(crate) const ALARM: &str = "an alarm watches failed executions";
/// The start of a claim that lists fields.
const FIELDS: &str = "these fields exist: ";
const SEPARATOR: &str = "; ";
/// The length of a list of fields beyond which the rest get a later question. A claim is a key in
/// YAML, which may have 1,024 characters.
const MAX_LIST: usize = 800;

/// A question whose harmless answer is yes.
#[derive(Clone)]
pub(crate) struct Premise {
    pub(crate) question: Question,
    /// The change that a no calls for, or `None` if the search tries the runs that a no adds.
    pub(crate) fix: Option<&'static str>,
}

impl Premise {
    /// Creates a premise. Assumptions files store answers under `claim`, so its wording must not
    /// change.
    pub(crate) fn new(line: u32, claim: &str, text: &str, reason: &str) -> Self {
        let [claim, text, reason] = [claim, text, reason].map(printable);
        let question = Question {
            claim,
            text,
            reason,
            line,
            consequence: None,
            defects: Vec::new(),
            is_premise: true,
        };
        Self { question, fix: None }
    }

    pub(crate) fn or_else(mut self, fix: &'static str) -> Self {
        self.question.consequence = Some(format!("If not: {fix}"));
        Self { fix: Some(fix), ..self }
    }

    pub(crate) fn alarm(line: u32) -> Self {
        let reason = "If a compensation keeps failing, the saga fails with a step applied, and \
            alerts nobody itself. Answer yes if someone learns of every such failure, or add a \
            handover, as the suggested fix does";
        Self::new(line, ALARM, "Does an alarm watch failed executions?", reason)
    }

    fn fields(line: u32, fields: &[String]) -> Self {
        let reason = format!(
            "The saga first reads {} after an effect, and cannot roll back if one is missing",
            listed(fields, "and")
        );
        let claim = format!("{FIELDS}{}", fields.join(SEPARATOR));
        Self::new(line, &claim, "Do these fields always exist?", &reason)
            .or_else("correct the path, or read the field before the first step")
    }
}

/// The premises of a state machine.
#[derive(Default)]
pub(crate) struct Premises {
    by_claim: BTreeMap<String, Premise>,
    /// The first line that reads each field, which is given with its source.
    fields: BTreeMap<String, u32>,
}

impl Premises {
    pub(crate) fn add(&mut self, premise: Premise) {
        self.by_claim.insert(premise.question.claim.clone(), premise);
    }

    /// Adds a field whose absence would leave a step applied.
    pub(crate) fn add_field(&mut self, source: &str, field: &str, line: u32) {
        let field = printable(&format!("`{field}` in {source}")).replace(SEPARATOR, ";");
        self.fields.entry(field).or_insert(line);
    }

    /// Returns whether an answer has a use, now or after the definition has changed.
    pub(crate) fn knows(&self, claim: &str) -> bool {
        [ALARM, Question::IS_SAGA].contains(&claim)
            || lists_fields(claim)
            || self.by_claim.contains_key(claim)
    }

    /// Returns the premises without an answer, and the first whose no calls for a change.
    pub(crate) fn settle(
        &self,
        saved: &Assumptions,
        machine: &str,
    ) -> (Vec<Question>, Option<Premise>) {
        let (mut confirmed, mut denied) = (BTreeSet::new(), None);
        for (claim, answer) in saved.answers(machine) {
            let Some(list) = claim.strip_prefix(FIELDS) else { continue };
            let fields: Vec<String> = list.split(SEPARATOR).map(String::from).collect();
            if answer {
                confirmed.extend(fields);
            } else if fields.iter().all(|field| self.fields.contains_key(field)) {
                // Once the list has changed, the field that the no was about may be gone.
                denied = Some(Premise::fields(0, &fields));
            }
        }

        let mut open = Vec::new();
        let (mut new, mut length) = (Vec::new(), 0);
        for field in self.fields.keys().filter(|field| !confirmed.contains(*field)) {
            length += field.len() + SEPARATOR.len();
            new.extend((new.is_empty() || length <= MAX_LIST).then(|| field.clone()));
        }
        let line = new.iter().map(|field| self.fields[field]).min();
        open.extend(line.map(|line| Premise::fields(line, &new).question));

        for (claim, premise) in &self.by_claim {
            match saved.answer(machine, claim) {
                None => open.push(premise.question.clone()),
                Some(false) if premise.fix.is_some() => denied = Some(premise.clone()),
                Some(_) => {}
            }
        }
        (open, denied)
    }
}

/// Returns whether a claim has the names of fields, which a link must omit.
pub(crate) fn lists_fields(claim: &str) -> bool {
    claim.starts_with(FIELDS)
}

/// Returns a question as a link shows it.
pub(crate) fn without_fields(question: &Question) -> Question {
    if lists_fields(&question.claim) {
        Premise::fields(question.line, &["some fields".into()]).question
    } else {
        question.clone()
    }
}
