//! Finds steps that acted on an outdated read: with the newer value, they would have done something
//! else.

use alloc::{format, string::String, vec, vec::Vec};
use core::slice;

use super::{
    MarkKind,
    cause::Cause,
    narrator::Narrator,
    phrase::{Tense, name, show},
    replay::{Imagined, Patch, Step},
};
use crate::{ActKind, Stop, Trigger, Value};

/// The number of steps that are searched for an earlier run of the same instruction.
const MAX_DISTANCE: usize = 64;

/// A read of one variable, by a step or by the guard of a job.
struct Read<'a> {
    /// The index of the step, or `None` for a guard.
    step: Option<usize>,
    act: usize,
    run: u32,
    role: usize,
    variable: usize,
    value: &'a Value,
}

/// A read, and a later step that a newer value would have changed.
struct Stale<'a> {
    read: Read<'a>,
    target: &'a Step,
    newer: Value,
    /// The step that made the change. It is `None` if a run that passed the same test has yet to
    /// make it.
    writer: Option<&'a Step>,
    fate: Imagined,
}

impl Narrator<'_> {
    /// Remarks on a stale read behind the current act, in an account that is about no rule.
    pub(super) fn remark_on_stale_read(&mut self) {
        let Some(target) = self.replay.step_of(self.at) else { return };
        let Some(stale) = self.stale_reads(target).next() else {
            return;
        };

        let (read, remark) = (stale.read.act, self.stale_remark(&stale, self.tense));
        if !self.remarked.contains(&read) {
            self.remarked.push(read);
            self.phrase.blame(remark);
        }
    }

    /// Returns the latest stale read without which the rule would hold, or the one that caused it.
    pub(super) fn stale_cause(&self, rule: usize) -> Option<Cause> {
        let targets = (0..self.replay.steps.len()).rev();
        let mut stale = targets
            .flat_map(|target| self.stale_reads(target))
            .find(|stale| self.is_decisive(stale, rule))?;
        while let Some(earlier) = self.stale_write(&stale) {
            stale = earlier;
        }

        let Stale { read, target, newer, writer, .. } = &stale;
        let owner = &self.design.roles[read.role];
        let variable = &owner.variables[read.variable].name;
        let race = self.race(&stale, Tense::Past);

        let seen = format!("{} saw here that {variable} was {}.", owner.name, show(read.value));
        let value = self.stale_name(&stale);
        let acted = match writer {
            Some(writer) => format!(
                "Before this ran, {} had changed {value} to {} at line {}.",
                self.rival_name(writer.run, read.run),
                show(newer),
                writer.advance.line
            ),
            None => "Both handlers then ran this.".into(),
        };
        let marks = vec![
            self.mark_at(MarkKind::Race, read.act, race.clone().unwrap_or(seen)),
            self.mark_at(MarkKind::Race, target.act, acted),
        ];

        // The story says what happened in this run, so the diagnosis says what the code allows.
        let [read_at, acted_at] = [self.acts[read.act].line, target.advance.line];
        let fact = match (race, read_at == acted_at) {
            (Some(_), _) => format!(
                "Line {read_at} tests {variable}, but a later step changes it, so two handlers can both pass the test."
            ),
            (None, true) => {
                format!("Line {read_at} read {value}, and acted on it after it had changed.")
            }
            (None, false) => format!(
                "Line {acted_at} acted on the value of {value} that line {read_at} had read, although it had changed in between."
            ),
        };
        Some(Cause {
            diagnosis: match self.stale_remedy(&stale) {
                Some(remedy) => format!("{fact} {remedy}"),
                None => fact,
            },
            marks,
            remark: Some((target.act, self.stale_remark(&stale, Tense::Past))),
        })
    }

    /// Returns a stale read behind the write that outdated `later`, if a fresh one would have left
    /// the value as `later` read it.
    fn stale_write(&self, later: &Stale<'_>) -> Option<Stale<'_>> {
        let writer = later.writer?;
        self.stale_reads(self.replay.step_of(writer.act)?).find(|earlier| {
            let values = match &earlier.fate {
                Imagined::Skipped => &writer.before,
                Imagined::Ran(other) => &other.values,
            };
            earlier.writer.is_some() && values.get(later.read.variable) == Some(later.read.value)
        })
    }

    /// Returns the stale reads behind a commit or a publish, latest first.
    fn stale_reads(&self, target: usize) -> impl Iterator<Item = Stale<'_>> {
        let step = &self.replay.steps[target];
        let is_effect = !step.stores.is_empty() || matches!(step.advance.stop, Stop::Publish(_));
        let reads = if is_effect { self.reads_before(target) } else { Vec::new() };

        reads.into_iter().rev().filter_map(move |read| {
            let writer = self.writer(&read, step);
            let newer = match writer {
                Some(writer) => writer.advance.values[read.variable].clone(),
                None => self.coming_value(&read, step)?,
            };
            if newer == *read.value {
                return None;
            }

            let patch = Patch { step: read.step, variable: read.variable, value: newer };
            let fate = self.replay.imagine(&patch, target)?;
            let differs = match &fate {
                Imagined::Skipped => step.is_change() || step.stores.is_empty(),
                Imagined::Ran(other) => {
                    other.values != step.advance.values || other.stop != step.advance.stop
                }
            };
            differs.then_some(Stale { read, target: step, newer: patch.value, writer, fate })
        })
    }

    /// Returns the reads of a step's family before it. A late request answers only for its own.
    fn reads_before(&self, target: usize) -> Vec<Read<'_>> {
        let last = &self.replay.steps[target];
        let run = self.replay.root(last.run);
        let root = &self.replay.strands[&run];
        let job = self.design.handler_of(&root.message);

        let mut reads = Vec::new();
        if job.trigger != Trigger::On && !last.is_late {
            let (act, role) = (root.start.0, job.role);
            let read = |(variable, value)| Read { step: None, act, run, role, variable, value };
            reads.extend(root.start.1.iter().enumerate().map(read));
        }

        for (index, step) in self.replay.family(run).take_while(|(index, _)| *index < target) {
            if !last.is_late || step.run == last.run {
                reads.extend(step.advance.reads.iter().map(|&variable| Read {
                    step: Some(index),
                    act: step.act,
                    run: step.run,
                    role: step.role,
                    variable,
                    value: &step.before[variable],
                }));
            }
        }
        reads
    }

    /// Returns the changes of a variable since it was read.
    fn changes_since(&self, read: &Read<'_>) -> impl Iterator<Item = &Step> {
        let all =
            self.replay.changes.get(&(read.role, read.variable)).map_or(&[][..], Vec::as_slice);
        let first = all.partition_point(|&index| self.replay.steps[index].act < read.act);
        all[first..].iter().map(|&index| &self.replay.steps[index])
    }

    /// Returns the last change by another family before the reader's own family changed the
    /// variable, or acted.
    fn writer(&self, read: &Read<'_>, target: &Step) -> Option<&Step> {
        let root = self.replay.root(read.run);
        let is_foreign = |step: &&Step| step.act < target.act && self.replay.root(step.run) != root;
        self.changes_since(read).take_while(is_foreign).last()
    }

    /// Returns the value that a run is about to assign, if it has made the same read and the same
    /// change as `target`.
    fn coming_value(&self, read: &Read<'_>, target: &Step) -> Option<Value> {
        if !self.has_rule || self.changes_since(read).next().is_some() {
            return None;
        }

        let earlier = self.replay.steps[..self.replay.step_of(target.act)?].iter().rev();
        let twin = earlier.take(MAX_DISTANCE).find(|step| step.is_like(target))?;
        let rival = self.same_read(read, twin.run, target.act)?;
        Some(self.replay.finish(rival, &self.values[read.role])?.swap_remove(read.variable))
    }

    /// Returns the run in the family of `other` that made the same read, before the act `limit`.
    fn same_read(&self, read: &Read<'_>, other: u32, limit: usize) -> Option<u32> {
        let replay = &self.replay;
        let root = replay.root(other);
        if root == replay.root(read.run) {
            return None;
        }

        let Some(index) = read.step else {
            let [own, rival] = [read.run, root].map(|run| &replay.strands[&run]);
            let is_same = own.message.handler == rival.message.handler && rival.start.0 < limit;
            return is_same.then_some(root);
        };
        let is_same = |step: &&Step| {
            step.act < limit
                && step.is_like(&replay.steps[index])
                && step.before[read.variable] == *read.value
        };
        replay.family(root).map(|(_, step)| step).find(is_same).map(|step| step.run)
    }

    /// Returns whether the rule would hold if the step had used the newer value.
    fn is_decisive(&self, Stale { target, fate, .. }: &Stale<'_>, index: usize) -> bool {
        let rule = &self.design.rules[index];
        if let Stop::Publish(event) = &target.advance.stop {
            let handles = |step: &&Step| {
                let root = &self.replay.strands[&self.replay.root(step.run)];
                root.message == *event && root.start.0 > target.act && step.is_change()
            };
            let mut effects = self.replay.steps.iter().filter(handles);
            return matches!(fate, Imagined::Skipped)
                && effects.any(|step| self.holds_with(rule, step, &step.before));
        }

        match fate {
            Imagined::Skipped => self.recovers_without(index, target),
            Imagined::Ran(other) => self.holds_with(rule, target, &other.values),
        }
    }

    /// Says that two runs passed one test, if that is what happened.
    fn race(&self, stale: &Stale<'_>, tense: Tense) -> Option<String> {
        let Stale { read, target, newer, writer, fate } = stale;
        if matches!(fate, Imagined::Ran(other) if other.values != target.before) {
            return None;
        }
        if let Some(writer) = writer {
            self.same_read(read, writer.run, self.changes_since(read).next()?.act)?;
        }

        let variable = &self.design.roles[read.role].variables[read.variable..=read.variable];
        let change =
            Tense::Past.changes(variable, slice::from_ref(read.value), slice::from_ref(newer));
        Some(format!(
            "Two handlers {} the test at line {} before either {}.",
            tense.of("have passed", "passed"),
            self.acts[read.act].line,
            change.concat()
        ))
    }

    fn stale_remark(&self, stale: &Stale<'_>, tense: Tense) -> String {
        if let Some(race) = self.race(stale, tense) {
            return race;
        }

        let Stale { read, target, newer, .. } = stale;
        let reader = if read.run == target.run {
            "this handler".into()
        } else {
            name(self.design, &self.replay.strands[&read.run].message)
        };
        format!(
            "But {} {} changed from {} to {} since {reader} read it.",
            self.stale_name(stale),
            tense.of("has", "had"),
            show(read.value),
            show(newer)
        )
    }

    /// Names the variable, with its role if another role acts on it.
    fn stale_name(&self, Stale { read, target, .. }: &Stale<'_>) -> String {
        let owner = &self.design.roles[read.role];
        let name = &owner.variables[read.variable].name;
        if read.role == target.role { name.clone() } else { format!("{}.{name}", owner.name) }
    }

    fn rival_name(&self, rival: u32, reader: u32) -> String {
        let [rival, reader] = [rival, reader].map(|run| &self.replay.strands[&run].message);
        let prefix = if rival == reader { "another run of " } else { "" };
        format!("{prefix}{}", name(self.design, rival))
    }

    fn stale_remedy(&self, Stale { read, target, writer, .. }: &Stale<'_>) -> Option<&'static str> {
        // A transaction can hold the read and the change only if nothing is sent between them.
        let own = self.acts.iter().enumerate().take(target.act + 1).skip(read.act);
        let mut unsent = own
            .filter(|(_, act)| act.run == read.run)
            .take_while(|(_, act)| !matches!(act.kind, ActKind::Call { .. } | ActKind::Publish(_)));
        let is_local = unsent.any(|(index, _)| {
            let step = self.replay.step_of(index).map(|step| &self.replay.steps[step]);
            index == target.act || step.is_some_and(|step| step.stores.contains(&read.variable))
        });

        Some(match (is_local && read.step.is_some(), writer) {
            (true, _) => {
                "Make the read and the changes that depend on it one step, with `transaction { }`."
            }
            (false, None) => {
                "Record a claim in the same `transaction { }` as the test, or let the receiver recognise a repeat by a key."
            }
            (false, Some(_)) if read.role == target.role => {
                "Test the value again in the `transaction { }` that acts on it."
            }
            // One order of events does not show which of the two roles must reject the other's work.
            (false, Some(_)) => return None,
        })
    }
}
