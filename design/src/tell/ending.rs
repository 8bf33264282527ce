//! The headline of a story, and the reason why an `eventually` rule stays broken.

use alloc::{format, string::String, vec, vec::Vec};
use core::mem;

use super::{
    Mark, MarkKind, Sentence, Story, Unsent,
    narrator::{Narrator, Origin},
    phrase::{self, Tense, join, show},
};
use crate::{Act, ActKind, Assumption, Message, Rule, RuleKind};

/// The number of repeating steps that a story shows.
const MAX_REPEATS: usize = 8;

impl Narrator<'_> {
    pub(super) fn conclude(mut self, rule: &Rule, cycle: Option<&[Act]>) -> Story {
        let act = self.at.saturating_sub(1);
        let value = |&(role, index): &(usize, usize)| {
            let (value, owner) = (show(&self.values[role][index]), &self.design.roles[role]);
            format!("{}.{} is {value}", owner.name, owner.variables[index].name)
        };
        let values = join(&rule.reads.iter().map(value).collect::<Vec<_>>(), ", and ");
        let mut marks = mem::take(&mut self.story.marks);
        if marks.is_empty() {
            marks = self.last_writes(rule);
        }
        let verdict = match (rule.kind, cycle) {
            (RuleKind::Always, _) if self.at == 0 => "is false from the start",
            (RuleKind::Always, _) => "is broken",
            (RuleKind::Eventually, None) if self.holds(rule) => "need not stay true",
            (RuleKind::Eventually, None) => "is false when the run ends",
            (RuleKind::Eventually, Some([])) => {
                self.add(self.standstill());
                "stays false"
            }
            (RuleKind::Eventually, Some(cycle)) => self.repeat(rule, cycle),
        };

        let colon = if values.is_empty() { "" } else { ": " };
        let headline = format!("“{}” {verdict}{colon}{values}.", rule.name);
        marks.push(Mark {
            kind: MarkKind::Rule,
            lines: rule.lines,
            text: format!("This rule {verdict}."),
            act,
        });
        Story { headline, marks, ..self.story }
    }

    fn add(&mut self, text: String) {
        self.story.steps.push(Sentence { text, line: None, is_fault: false, act: self.at });
    }

    /// Marks the lines that gave the rule its values.
    fn last_writes(&self, rule: &Rule) -> Vec<Mark> {
        let mut writes: Vec<_> = rule.reads.iter().filter_map(|it| self.writes.get(it)).collect();
        writes.sort_unstable();
        writes.dedup();
        let mark = |(act, change): &(usize, String)| {
            let Act { role, line, .. } = self.acts[*act];
            let text = format!("{} {change} here.", self.design.roles[role].name);
            Mark { kind: MarkKind::Race, lines: (line, line), text, act: *act }
        };
        writes.into_iter().map(mark).collect()
    }

    fn standstill(&self) -> String {
        let unsent = |it: &Unsent| format!(", so {} is never sent", self.design.label(&it.message));
        let unsent = self.story.unsent.first().map(unsent).unwrap_or_default();
        let jobs = self.design.handlers.iter().enumerate().filter(|it| it.1.trigger.is_optional());
        let mut optional = jobs.flat_map(|(index, job)| {
            let instances = self.design.instances(index, &self.values[job.role], &[]);
            let is_spent = |it: &Message| {
                job.trigger.is_once() && self.runs.values().any(|run| run.message == *it)
            };
            instances.into_iter().flatten().filter(move |it| !is_spent(it))
        });
        match optional.next() {
            None => format!("Nothing is left to run{unsent}."),
            Some(job) => format!(
                "Nothing else must run{unsent}. “{}” could start, but it is a “may” job, so it need not.",
                self.design.handler_of(&job).name
            ),
        }
    }

    /// Tells one round of a cycle, and returns what becomes of the rule.
    fn repeat(&mut self, rule: &Rule, cycle: &[Act]) -> &'static str {
        self.tense = Tense::Present;
        let (mut phrases, mut is_ever_true) = (vec![], false);
        for act in cycle {
            phrases.push(self.follow(act));
            is_ever_true |= self.holds(rule);
        }
        let mut steps = phrase::sentences(&phrases);
        let count = steps.len();
        steps.truncate(MAX_REPEATS);
        self.story.steps.append(&mut steps);
        let repeats = match count {
            ..=1 => "The last step".into(),
            2..=MAX_REPEATS => format!("The last {count} steps"),
            _ => format!("The last {MAX_REPEATS} steps, and {} more,", count - MAX_REPEATS),
        };
        let failure = self.failure(cycle).unwrap_or_default();
        self.add(format!("{repeats} can repeat for ever.{failure}"));
        if is_ever_true { "can keep turning false" } else { "can stay false for ever" }
    }

    /// Describes an event whose handler fails in the cycle, and never returns.
    fn failure(&self, cycle: &[Act]) -> Option<String> {
        let events = |test: fn(&ActKind) -> bool| {
            let runs = cycle
                .iter()
                .filter(move |it| test(&it.kind))
                .filter_map(|it| self.runs.get(&it.run));
            runs.filter(|it| it.origin == Origin::Event).map(|it| &it.message)
        };
        let event = events(|it| matches!(it, ActKind::Fail { .. } | ActKind::Unanswered))
            .find(|&failed| events(|it| matches!(it, ActKind::Return(_))).all(|it| it != failed))?;
        let is_ordered = self.design.role_of(event).assumes(Assumption::InOrder);
        let effect = if is_ordered { "blocks any later event" } else { "is delivered again" };
        Some(format!(" {} fails each time, and {effect}.", self.design.label(event)))
    }
}
