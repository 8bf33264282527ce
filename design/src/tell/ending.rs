//! The headline of a story, and the reason why an `eventually` rule stays broken.

use alloc::{format, string::String, vec, vec::Vec};
use core::mem;

use super::{
    Mark, MarkKind, Sentence, Story,
    narrator::{Narrator, Origin},
    phrase::{self, Tense, show},
};
use crate::{Act, ActKind, Assumption, Message, Outlook, Rule, RuleKind, Situation, words::join};

/// The number of repeating steps that a story shows.
const MAX_REPEATS: usize = 8;

impl Narrator<'_> {
    pub(super) fn conclude(mut self, index: usize, cycle: &[Act]) -> Story {
        let rule = &self.design.rules[index];
        let act = self.at.saturating_sub(1);

        // Following a cycle changes the values, so they are described first.
        let values: Vec<_> = rule
            .reads
            .iter()
            .map(|&(role, variable)| self.describe_value(role, variable))
            .collect();
        let values = join(&values, ", and ");

        let mut marks = mem::take(&mut self.story.marks);
        if marks.is_empty() {
            marks = self.last_writes(rule);
        }

        let verdict = match (rule.kind, cycle) {
            (RuleKind::Always, _) if self.at == 0 => {
                self.add("The initial values break the rule before any handler runs.".into());
                "is false from the start"
            }
            (RuleKind::Always, _) => "is broken",
            (RuleKind::Eventually, []) => {
                self.add(self.standstill(index));
                "stays false"
            }
            (RuleKind::Eventually, _) => self.repeat(rule, cycle),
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

    /// Describes the current value of a variable, as in `Orders.total is 2`.
    fn describe_value(&self, role: usize, variable: usize) -> String {
        let value = show(&self.values[role][variable]);
        let owner = &self.design.roles[role];
        format!("{}.{} is {value}", owner.name, owner.variables[variable].name)
    }

    fn add(&mut self, text: String) {
        self.story.steps.push(Sentence { text, line: None, is_fault: false, act: self.at });
    }

    /// Marks the lines that gave the rule its values.
    fn last_writes(&self, rule: &Rule) -> Vec<Mark> {
        let mut writes: Vec<_> =
            rule.reads.iter().filter_map(|read| self.writes.get(read)).collect();
        writes.sort_unstable();
        writes.dedup();

        let mark = |(act, change): &(usize, String)| {
            let Act { role, line, .. } = self.acts[*act];
            let text = format!("{} {change} here.", self.design.roles[role].name);
            Mark { kind: MarkKind::Race, lines: (line, line), text, act: *act }
        };
        writes.into_iter().map(mark).collect()
    }

    /// Returns whether any act publishes or calls `message`.
    fn was_sent(&self, message: &Message) -> bool {
        self.acts.iter().any(|act| match &act.kind {
            ActKind::Publish(sent) | ActKind::Call { request: sent, .. } => sent == message,
            _ => false,
        })
    }

    fn standstill(&self, rule: usize) -> String {
        let mut interrupted = self.story.unsent.iter().map(|unsent| &unsent.message);
        let unsent = interrupted
            .find(|message| !self.was_sent(message))
            .map(|message| format!(", so {} is never sent", self.design.label(message)));

        let repair = self.repair(rule).map(|job| {
            let name = &self.design.handler_of(&job).name;
            format!(" “{name}” would repair this, but a “may” job need not start.")
        });

        format!(
            "Nothing else must run{}.{}",
            unsent.unwrap_or_default(),
            repair.unwrap_or_default()
        )
    }

    /// Returns a `may` job that would make a rule hold if it started at a standstill.
    fn repair(&self, rule: usize) -> Option<Message> {
        let Self { design, values, budget, .. } = self;
        let started = self.runs.values().map(|run| run.message.clone());
        let spent: Vec<_> =
            started.filter(|message| design.handler_of(message).trigger.is_once()).collect();

        let optional =
            design.handlers.iter().enumerate().filter(|(_, handler)| handler.trigger.is_optional());
        let jobs = optional
            .flat_map(|(index, job)| budget.instances(design, index, &values[job.role], &[]));

        jobs.flatten().filter(|job| budget.check().is_ok() && !spent.contains(job)).find(|job| {
            let stacks = vec![(crate::Origin::Job, vec![design.frame(job.clone())])];
            let situation = Situation::new(values.clone(), stacks, Vec::new(), spent.clone());
            design
                .outlook(&situation, budget)
                .is_ok_and(|outlooks| outlooks[rule] == Outlook::Holds)
        })
    }

    /// Tells one round of a cycle, and returns what becomes of the rule.
    fn repeat(&mut self, rule: &Rule, cycle: &[Act]) -> &'static str {
        self.tense = Tense::Present;
        let mut phrases = vec![];
        let mut is_ever_true = false;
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
            let acts = cycle.iter().filter(move |act| test(&act.kind));
            let runs = acts.filter_map(|act| self.runs.get(&act.run));
            runs.filter(|run| run.origin == Origin::Event).map(|run| &run.message)
        };
        let is_failure =
            |kind: &ActKind| matches!(kind, ActKind::Fail { .. } | ActKind::Unanswered);
        let is_return = |kind: &ActKind| matches!(kind, ActKind::Return(_));
        let event = events(is_failure)
            .find(|&failed| events(is_return).all(|returned| returned != failed))?;

        let is_ordered = self.design.role_of(event).assumes(Assumption::InOrder);
        let effect = if is_ordered { "blocks any later event" } else { "is delivered again" };
        Some(format!(" {} fails each time, and {effect}.", self.design.label(event)))
    }
}
