//! Describes a reaction, with the whole sets of processes that took part in it.

use alloc::vec::Vec;

use coordinator_engine::{event::Event, program::SetupExt};
use coordinator_protocols::protocol::ProcessSet;

use super::Selection;
use crate::story::{
    beats::Beat,
    cause::{Link, Placed, saga, suspects::Run, three_phase},
    statement::{
        Statement,
        predicate::{Action, Predicate, Response},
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
        let beat = self
            .beats
            .iter()
            .map(Beat::steps)
            .find(|steps| steps.contains(&step))
            .unwrap_or_default();
        if self.can_share(index) {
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

    /// Returns whether a reaction reads the same for one process and for several.
    fn can_share(&self, index: usize) -> bool {
        let (info, reaction) = (self.run.trace.scenario.info(), &self.run.reactions[index]);
        !(reaction.is_restart()
            || matches!(reaction.input, Event::TimedOut { timer, .. } if info.is_interrupt(timer.kind))
            || self.crashes.iter().any(|(_, crash)| crash.interrupted() == Some(index))
            || self.deviation.is_some_and(|wrong| wrong.reaction == index && !wrong.is_replaced))
    }

    /// Tells the decisions that processes take by themselves. Consecutive ones with the same input
    /// and value share a statement. A restart is told only after its crash.
    pub(super) fn add_own_decisions(&mut self) {
        let run @ Run { reactions, .. } = self.run;
        let is_down = |id| self.crashes.iter().any(|(_, crash)| crash.victims().contains(id));
        let mut own = run.own_decisions();
        own.retain(|index| !reactions[*index].is_restart() || is_down(reactions[*index].process));

        let fact = |index| match self.deviation {
            Some(wrong) if wrong.reaction == index => None,
            _ => three_phase::terminated(run, index).or_else(|| three_phase::suspected(run, index)),
        };
        let is_plain = |index| self.can_share(index) && fact(index).is_none();
        let key = |index: usize| (reactions[index].decision, self.predicate(index).input);
        let link = |series: &[usize]| {
            let mut predicate = self.predicate(series[0]);
            let differs = series.iter().any(|index| self.predicate(*index) != predicate);
            if differs && let Response::Acted(actions) = &mut predicate.response {
                actions.retain(|action| matches!(action, Action::Decided { .. }));
            }
            let who = series.iter().map(|index| reactions[*index].process).collect();
            let shared = Statement::Reacted { who, predicate, has_no_timer: false };
            let step = reactions[series[series.len() - 1]].main_step();
            Link::Fact(series[0], step, fact(series[0]).map_or(shared, Statement::ThreePhase))
        };

        let series =
            own.chunk_by(|&one, &next| is_plain(one) && is_plain(next) && key(one) == key(next));
        for link in series.map(link).collect::<Vec<_>>() {
            self.tell(link);
        }
        self.decisions = own;
    }

    /// Tells the answer that a mistake acts on, if it came from a process that had crashed.
    pub(super) fn add_misleading_answer(&mut self) {
        let Run { trace, reactions, .. } = self.run;
        let Some(index) = self.deviation.and_then(|wrong| reactions[wrong.reaction].trigger) else {
            return;
        };

        let answer = &reactions[index];
        let mut earlier = self.crashes.iter().filter(|(step, _)| *step < answer.step);
        if answer.message(trace).is_some()
            && earlier.any(|(_, crash)| crash.victims().contains(answer.process))
        {
            self.tell(Link::Reaction(index));
        }
    }

    /// Returns whether this is the last reaction of a program's process that waits forever because
    /// it has no timer.
    pub(super) fn has_no_timer(&self, index: usize) -> bool {
        let Run { trace, reactions, .. } = self.run;
        let id = reactions[index].process;
        let is_last = reactions[index + 1..].iter().all(|later| later.process != id);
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
    /// collected before it acted, or answered with the same presumption.
    pub(super) fn senders(&self, index: usize) -> ProcessSet {
        let Run { trace, reactions, .. } = self.run;
        let reaction = &reactions[index];
        let Some(message) = reaction.message(trace) else { return ProcessSet::EMPTY };

        if reaction.presumed(trace).is_some() {
            let alike = reactions.iter().filter(|other| {
                other.process == reaction.process && other.states == reaction.states
            });
            return alike.filter_map(|other| Some(other.presumed(trace)?.to)).collect();
        }

        let mut senders = ProcessSet::one(message.from);
        if reaction.is_idle() {
            return senders;
        }

        let own = reactions[..index].iter().filter(|earlier| earlier.process == reaction.process);
        for earlier in own.rev() {
            // A retry does not end the wait in which the messages were collected.
            let is_retry = earlier.is_timeout() && !earlier.changes_state();
            if !earlier.is_idle() && !is_retry {
                break;
            }
            if let Some(collected) = earlier.message(trace)
                && collected.name == message.name
            {
                senders.insert(collected.from);
            }
        }
        senders
    }
}
