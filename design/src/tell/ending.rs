//! The headline of a story, and the reason why an `eventually` rule stays broken.

use alloc::{format, string::String, vec, vec::Vec};
use core::mem;

use super::{
    Mark, MarkKind, Sentence, Story,
    cause::Cause,
    narrator::{Narrator, Origin},
    phrase::{self, Tense, show},
};
use crate::{
    Act, ActKind, Assumption, Message, Outlook, Rule, RuleKind, Situation, Value, words::join,
};

/// The number of repeating steps that a story shows.
const MAX_REPEATS: usize = 8;

impl Narrator<'_> {
    pub(super) fn conclude(mut self, index: usize, cycle: &[Act], cause: Option<Cause>) -> Story {
        let rule = &self.design.rules[index];
        let act = self.at.saturating_sub(1);

        // Following a cycle changes the values, so they are described first.
        let values: Vec<_> = rule.reads[..rule.reads.len() - rule.added_reads]
            .iter()
            .map(|&(role, variable)| self.describe_value(role, variable))
            .collect();
        let values = join(&values, ", and ");

        let repair =
            (rule.kind == RuleKind::Eventually && cycle.is_empty()).then(|| self.repair(index));
        // Guards would only distract from a race or a repeat.
        let is_race = cause.as_ref().is_some_and(|cause| cause.marks[0].kind == MarkKind::Race);
        let blocked = if !is_race && self.is_stuck(rule, cycle) {
            self.blocked_jobs(index)
        } else {
            Vec::new()
        };
        let reasons = blocked.iter().map(|job| job.text.clone()).chain(self.spent_job(rule));
        let reasons = reasons.map(|reason| format!(" {reason}.")).collect::<Vec<_>>().concat();

        let cause = cause.or_else(|| self.guard_cause(&blocked)).or_else(|| self.fault_cause(rule));
        let (diagnosis, mut marks) = match cause {
            Some(Cause { diagnosis, marks, .. }) => (Some(diagnosis), marks),
            None => (None, self.plain_marks(rule)),
        };

        let verdict = match (rule.kind, cycle) {
            (RuleKind::Always, _) if self.at == 0 => {
                self.add("The initial values break the rule before any handler runs.".into());
                "is false from the start"
            }
            (RuleKind::Always, _) => "is broken",
            (RuleKind::Eventually, []) => {
                self.add(self.standstill(&reasons, repair.flatten()));
                "stays false"
            }
            (RuleKind::Eventually, _) => self.repeat(rule, cycle, &reasons),
        };

        let colon = if values.is_empty() { "" } else { ": " };
        let headline = format!("“{}” {verdict}{colon}{values}.", rule.name);
        marks.push(Mark {
            kind: MarkKind::Rule,
            lines: rule.lines,
            text: format!("This rule {verdict}."),
            act,
        });
        Story { headline, marks, diagnosis, ..self.story }
    }

    /// Returns whether the values never change again, so that a false guard stays false.
    fn is_stuck(&self, rule: &Rule, cycle: &[Act]) -> bool {
        let keeps_values = |act: &Act| match &act.kind {
            ActKind::Commit { values, .. } | ActKind::Fail { values: Some(values), .. } => {
                *values == self.values[act.role]
            }
            _ => true,
        };
        rule.kind == RuleKind::Eventually && cycle.iter().all(keeps_values)
    }

    /// Returns the marks of a run whose cause is unknown: its faults, or else the last writes of
    /// the rule's values.
    fn plain_marks(&mut self, rule: &Rule) -> Vec<Mark> {
        let faults = mem::take(&mut self.story.marks);
        let is_trigger = |mark: &Mark| {
            let run = self.acts[mark.act].run;
            let gives_up = |act: &Act| act.run == run && act.kind == ActKind::Unanswered;
            mark.kind == MarkKind::Duplicate
                || mark.kind == MarkKind::Timeout && self.acts.iter().any(gives_up)
        };

        let writes = self.last_writes(rule);
        if faults.iter().all(is_trigger) && !writes.is_empty() { writes } else { faults }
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

    fn standstill(&self, reasons: &str, repair: Option<Message>) -> String {
        let mut interrupted = self.story.unsent.iter().map(|unsent| &unsent.message);
        let unsent = interrupted
            .find(|message| !self.was_sent(message))
            .map(|message| format!(", so {} is never sent", self.design.label(message)));

        let repair = repair.map(|job| {
            let name = &self.design.handler_of(&job).name;
            format!(" “{name}” would repair this, but a “may” job need not start.")
        });

        format!(
            "Nothing else must run{}.{reasons}{}",
            unsent.unwrap_or_default(),
            repair.unwrap_or_default()
        )
    }

    /// Returns a `may` job that would make a rule hold if it started at a standstill.
    fn repair(&self, rule: usize) -> Option<Message> {
        let Self { design, values, budget, .. } = self;
        let spent = self.spent();

        let optional =
            design.handlers.iter().enumerate().filter(|(_, handler)| handler.trigger.is_optional());
        let jobs = optional
            .flat_map(|(index, job)| budget.instances(design, index, &values[job.role], &[]));

        jobs.flatten()
            .filter(|job| budget.check().is_ok() && !spent.contains(job))
            .find(|job| self.outlook(rule, Some(job.clone()), Vec::new()) == Some(Outlook::Holds))
    }

    /// Returns the `once` jobs that have started.
    pub(super) fn spent(&self) -> Vec<Message> {
        let started = self.runs.values().map(|run| run.message.clone());
        started.filter(|message| self.design.handler_of(message).trigger.is_once()).collect()
    }

    /// Returns what would become of a rule if a job started now, or if events were waiting.
    pub(super) fn outlook(
        &self,
        rule: usize,
        job: Option<Message>,
        waiting: Vec<Message>,
    ) -> Option<Outlook> {
        self.outlook_from(self.values.clone(), rule, job, waiting)
    }

    /// Returns the same as [`Self::outlook`], for other values.
    pub(super) fn outlook_from(
        &self,
        values: Vec<Vec<Value>>,
        rule: usize,
        job: Option<Message>,
        waiting: Vec<Message>,
    ) -> Option<Outlook> {
        self.budget.check().ok()?;
        let stacks = job.map(|job| (crate::Origin::Job, vec![self.design.frame(job)]));
        let situation = Situation::new(values, stacks.into_iter().collect(), waiting, self.spent());
        Some(self.design.outlook(&situation, &self.budget).ok()?.swap_remove(rule))
    }

    /// Tells one round of a cycle, and returns what becomes of the rule.
    fn repeat(&mut self, rule: &Rule, cycle: &[Act], reasons: &str) -> &'static str {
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
        self.add(format!("{repeats} can repeat forever.{failure}{reasons}"));

        if is_ever_true { "can keep turning false" } else { "can stay false forever" }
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
