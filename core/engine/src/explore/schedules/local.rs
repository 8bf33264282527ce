//! The state of one process in a search.

use alloc::vec::Vec;

use coordinator_protocols::protocol::{Context, RefusalsLeft, Runnable, Setup, Work, WorkOutcome};

use super::{
    pause::pauses, processes::Stimulus, repeated_records::CappedLog, repeated_work::UncountedWork,
};
use crate::{event::Event, world::Node};

/// A process, and the scheduling state that a search keeps with it.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) struct Local<P: Runnable> {
    pub(super) node: Node<P>,
    pub(super) is_paused: bool,
    pub(super) overdue: Vec<u8>,
    pub(super) survivors: Vec<u8>,
    /// The kinds of the timers that are partway through their length, and the timeouts that have passed.
    pub(super) ages: Vec<(u8, u8)>,
    pub(super) refusals: RefusalsLeft,
    pub(super) uncounted_work: UncountedWork,
    pub(super) capped_log: Option<CappedLog>,
}

impl<P: Runnable> Local<P> {
    pub(super) fn timers(&self) -> Vec<u8> {
        self.node.running.iter().flat_map(|it| &it.timers).map(|timer| timer.kind).collect()
    }

    /// Marks the armed timers after the system has been idle.
    pub(super) fn wait(&mut self, setup: &Setup) {
        let timers = setup.user_info().map_or(&[][..], |it| &it.timers);
        let is_long =
            |kind: &u8| timers.iter().any(|it| it.timeouts < timers[usize::from(*kind)].timeouts);
        self.survivors = self.overdue.iter().copied().filter(is_long).collect();
        self.overdue = self.timers();
        self.ages.clear();
    }

    /// Lets one timeout pass.
    pub(super) fn tick(&mut self, setup: &Setup) {
        let timers = setup.user_info().map_or(&[][..], |it| &it.timers);
        let (ages, overdue) = (core::mem::take(&mut self.ages), core::mem::take(&mut self.overdue));
        for kind in self.timers() {
            let age = 1 + ages.iter().find(|it| it.0 == kind).map_or(0, |it| it.1);
            if overdue.contains(&kind) || age >= timers[usize::from(kind)].timeouts {
                self.overdue.push(kind);
            } else {
                self.ages.push((kind, age));
            }
        }
    }

    pub(super) fn forget_display(&mut self, cx: Context<'_, P>) {
        let Some(running) = &mut self.node.running else { return };
        P::forget_display(&mut running.state);
        if !running.has_unwritten() {
            self.node.status = P::status(cx, &running.state);
        }
    }

    /// Prepares for the end of some work, and returns its result.
    pub(super) fn finish(&mut self, work: Work, prescribed: WorkOutcome) -> WorkOutcome {
        if let Some(running) = &mut self.node.running
            && self.uncounted_work.beyond(&running.work).any(|it| it == work)
        {
            running.work.push(work);
        }
        let outcome = self.refusals.outcome(work, prescribed);
        self.refusals.observe(work, outcome);
        outcome
    }

    /// Updates the scheduling state after the process has reacted.
    pub(super) fn follow(&mut self, stimulus: Stimulus, events: &[Event]) {
        let armed = self.timers();
        let is_restarted = |kind| {
            events.iter().any(|it| matches!(it, Event::Armed { timer, .. } if timer.kind == kind))
        };
        self.overdue.retain(|kind| armed.contains(kind) && !is_restarted(*kind));
        self.ages.retain(|(kind, _)| armed.contains(kind) && !is_restarted(*kind));
        self.survivors.retain(|kind| self.overdue.contains(kind));
        if !matches!(stimulus, Stimulus::Rival | Stimulus::Flush) {
            self.is_paused = pauses(events, &self.node);
        }
    }
}
