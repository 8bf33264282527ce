//! Describes a reaction, with the whole sets of processes that took part in it.

use super::Selection;
use crate::{
    protocol::ProcessSet,
    story::{
        beats::Beat,
        cause::{Placed, saga, suspects::Run},
        facts::reaction::Reaction,
        statement::{
            Statement,
            predicate::{Input, Predicate},
        },
    },
};

/// The maximum number of reactions between two that one statement describes together.
const MAX_DISTANCE: usize = 200;

impl<'a> Selection<'a> {
    /// Describes a reaction, together with the equal ones of other processes in its beat. The
    /// votes of a blocked run belong together whatever their beats.
    pub(super) fn describe(&self, index: usize) -> Placed<'a> {
        let Run { trace, reactions, .. } = self.run;
        let (reaction, predicate) = (&reactions[index], self.predicate(index));
        if let Some((fact, step)) = saga::together(self.run, reaction) {
            return Placed::new(Statement::Saga(fact), step, reaction.line(trace));
        }

        let (mut who, mut step) = (ProcessSet::one(reaction.process), reaction.main_step());
        let beat =
            self.beats.iter().map(Beat::steps).find(|it| it.contains(&step)).unwrap_or_default();
        let is_special = |index| {
            self.crashes.iter().any(|(_, it)| it.interrupted() == Some(index))
                || self.deviation.is_some_and(|wrong| wrong.reaction == index && !wrong.is_replaced)
        };

        // The other predicates read the same for one process and for several.
        let is_interrupt = matches!(predicate.input,
            Some(Input::TimedOut { timer, .. }) if trace.scenario.info().is_interrupt(timer));
        if !reaction.is_restart() && !is_special(index) && !is_interrupt {
            let is_open_vote = self.run.is_open_vote(reaction);
            let nearby = reactions.iter().enumerate().skip(index.saturating_sub(MAX_DISTANCE));
            for (index, other) in nearby.take(2 * MAX_DISTANCE) {
                // A search may deliver every message in one tick, so the time groups only timeouts.
                let is_simultaneous = trace.at(other.step + 1) == trace.at(reaction.step + 1);
                let is_in_beat =
                    beat.contains(&other.main_step()) || (other.is_timeout() && is_simultaneous);
                let is_peer = if is_open_vote { self.run.is_open_vote(other) } else { is_in_beat };
                if !who.contains(other.process) && is_peer && self.predicate(index) == predicate {
                    who.insert(other.process);
                    step = step.max(other.main_step());
                }
            }
        }

        let has_no_timer = who.len() == 1 && self.has_no_timer(index);
        Placed::new(Statement::Reacted { who, predicate, has_no_timer }, step, reaction.line(trace))
    }

    /// Returns whether this is the last reaction of a program's process that waits forever because
    /// it has no timer.
    pub(super) fn has_no_timer(&self, index: usize) -> bool {
        let Run { trace, reactions, .. } = self.run;
        let id = reactions[index].process;
        let is_last = reactions[index + 1..].iter().all(|it| it.process != id);
        if !is_last || !trace.setup.has_source() || !self.run.waiting().contains(id) {
            return false;
        }

        let end = &trace.snapshot(trace.len()).processes[id.index()];
        end.up && end.timers.is_empty()
    }

    pub(super) fn predicate(&self, index: usize) -> Predicate<'a> {
        Predicate::of(self.run.trace, &self.run.reactions[index], self.senders(index))
    }

    /// Returns the sender of a reaction's message, and those of equal messages that the process
    /// collected before it acted.
    pub(super) fn senders(&self, index: usize) -> ProcessSet {
        let Run { trace, reactions, .. } = self.run;
        let reaction = &reactions[index];
        let Some(message) = reaction.message(trace) else { return ProcessSet::EMPTY };

        let is_retry = |it: &Reaction<'_>| it.is_timeout() && !it.changes_state();
        let earlier = reactions[..index].iter().rev().filter(|it| it.process == reaction.process);
        let earlier = earlier
            .take_while(|it| (it.is_idle() || is_retry(it)) && !reaction.is_idle())
            .filter_map(|it| it.message(trace));
        earlier.filter(|it| it.name == message.name).chain([message]).map(|it| it.from).collect()
    }
}
