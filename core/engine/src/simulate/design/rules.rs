//! Judges the rules of a design from the state of its run.

use alloc::vec::Vec;
use core::{iter, mem};

use coordinator_design::{Origin, Outlook, RuleKind, Situation};

use super::{Driver, Parcel, Run, Source};
use crate::trace::{Moment, RuleStatus};

impl Driver<'_, '_> {
    /// Records the state after a step, and tests the rules.
    pub(super) fn observe(&mut self, is_bookkeeping: bool) {
        self.discard_lost();

        let cursor = self.simulation.trace.len();
        let is_new = self.record.moments.last().is_none_or(|last| last.values != self.values);
        for (index, rule) in self.design.rules().iter().enumerate() {
            let change = &mut self.record.rules[index].change;
            let false_at = &mut self.false_at[index];
            let holds = match change {
                Some(_) => continue,
                None if is_new => self.budget.holds(rule, &self.values),
                // No value has changed, so the result at the previous cursor still applies.
                None => Ok(*false_at != Some(cursor - 1)),
            };
            match holds {
                Ok(true) => {}
                Ok(false) if rule.kind == RuleKind::Always => {
                    *change = Some((cursor, RuleStatus::Broken));
                }
                Ok(false) => *false_at = Some(cursor),
                Err(halt) => {
                    *change = Some((cursor, RuleStatus::Pending));
                    self.record.halt = Some(halt);
                }
            }
        }

        // The trace keeps these values, and shows them as text.
        let arguments = self.runs.iter().map(|run| &run.frame.message().arguments);
        for values in arguments.chain(&self.values) {
            self.budget.spend_on(values);
        }

        let running = self.runs.iter().filter(|run| run.has_arrived);
        let running = running.map(|run| run.frame.message().clone()).collect();
        let (acts, values) = (mem::take(&mut self.acts), self.values.clone());
        self.record.moments.push(Moment { acts, is_bookkeeping, values, running });
    }

    /// Judges the `eventually` rules of a run that has settled.
    pub(super) fn conclude(&mut self) {
        let since = self.record.repeats_from.unwrap_or(self.simulation.trace.len());
        for (status, judged) in self.prospects(since).into_iter().zip(&mut self.record.rules) {
            if judged.kind == RuleKind::Eventually {
                judged.change = Some((self.simulation.trace.len(), status));
            }
        }
    }

    /// Returns the status of each `eventually` rule, judged by what can follow without faults. The
    /// result is empty while a failure lasts.
    ///
    /// The run repeats from the cursor `since`. It must show what the search predicts, which covers
    /// other branches too.
    pub(super) fn prospects(&self, since: u32) -> Vec<RuleStatus> {
        let (rules, setup) = (self.design.rules(), &self.simulation.setup);
        let is_whole = setup.ids().all(|from| setup.ids().all(|to| self.reaches(from, to)));
        if !is_whole || rules.iter().all(|rule| rule.kind == RuleKind::Always) {
            return Vec::new();
        }

        let status = |(outlook, false_at): (Outlook, &Option<u32>)| match outlook {
            Outlook::Stuck if *false_at >= Some(since) => RuleStatus::Broken,
            Outlook::Holds if *false_at < Some(since) => RuleStatus::Holds,
            _ => RuleStatus::Pending,
        };
        let outlooks = self.design.outlook(&self.situation(), &self.budget).unwrap_or_default();
        outlooks.into_iter().zip(&self.false_at).map(status).collect()
    }

    /// Returns the state as the search sees it. No awaited reply may be in flight.
    fn situation(&self) -> Situation {
        let task = |root: &Run| {
            let origin = match root.source {
                Source::Job => Origin::Job,
                Source::Event(_) => Origin::Event,
                Source::Call(_) => Origin::Late,
            };
            let stack =
                iter::successors(Some(root), |caller| Some(&self.runs[self.find(caller.awaits?)?]));
            (origin, stack.map(|run| run.frame.clone()).collect())
        };

        let tasks = self.runs.iter().filter(|run| self.caller_of(run.id).is_none()).map(task);
        let waiting = self.parcels.iter().filter_map(Parcel::event).cloned();
        let handlers = self.design.handlers();
        let spent =
            self.started.iter().filter(|message| handlers[message.handler].trigger.is_once());

        Situation::new(
            self.values.clone(),
            tasks.collect(),
            waiting.collect(),
            spent.cloned().collect(),
        )
        .ignoring_unread(!self.ignored.is_empty())
    }
}
