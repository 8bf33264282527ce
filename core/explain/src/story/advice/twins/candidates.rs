//! Proposes runs that differ from a given one only in what its observers cannot have seen.
//!
//! The unseen part of the run is made to go well or badly, and each message that would then reach an
//! observer is stopped. These are only guesses, and the search verifies them.

use alloc::{vec, vec::Vec};

use coordinator_engine::{
    analysis::causal_past::CausalPast,
    event::{Event, MessageId},
    scenario::{Draft, Fault, Notes, Trigger},
    simulate::{anchored, played, step_of},
    trace::{Fate, Tick, Trace},
};
use coordinator_protocols::protocol::{ProcessId, ProcessSet, WorkOutcome};

use super::{
    doubt::{Doubt, Unknown},
    view::Views,
};
use crate::story::facts::faults::by_name;

/// The preferred way to keep a message from the observers.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Silence {
    /// The kind of fault that the original run has, where possible.
    Familiar,
    Partition,
}

/// The given run, and what its observers know of it.
pub(super) struct Original {
    pub(super) doubt: Doubt,
    pub(super) views: Views,
    /// The run with its faults up to the horizon, whose triggers suit other runs too.
    run: Trace,
    /// For each process, the cursor up to which an observer could have heard of it.
    known_until: Vec<u32>,
}

impl Original {
    pub(super) fn new(trace: &Trace, doubt: Doubt) -> Option<Self> {
        let run = played(&portable(trace, doubt).build().ok()?);
        let mut known_until = vec![0; run.setup.processes.len()];
        for observer in doubt.observers {
            let past = CausalPast::of(&run, observer, doubt.cursor(&run));
            for (known, until) in known_until.iter_mut().zip(past.until) {
                *known = until.max(*known);
            }
        }
        Some(Self { doubt, views: Views::of(trace, doubt), run, known_until })
    }

    /// Returns the run without its unseen faults, then with its partitions, and then as it is.
    pub(super) fn bases(&self) -> Vec<Draft> {
        let mut bases = vec![self.hopeful(false), self.hopeful(true), self.run.scenario.draft()];
        bases.dedup();
        bases
    }

    fn hopeful(&self, keeps_partitions: bool) -> Draft {
        let mut draft = keeping(&self.run.scenario, &self.run, |step, fault| {
            let place =
                fault.process().copied().or_else(|| fault.message().map(|message| message.to));
            let is_known = |id: ProcessId| step < self.known_until[id.index()];
            place.map_or(keeps_partitions, |id| {
                self.run.setup.on_host_of(id).into_iter().any(is_known)
            })
        });
        for place in self.unseen_votes() {
            draft.votes[place] = WorkOutcome::Done;
        }
        draft
    }

    /// Returns the places of the votes that bear on the doubt, and that no observer has heard of.
    fn unseen_votes(&self) -> impl Iterator<Item = usize> {
        let is_unseen = |(place, id): &(usize, ProcessId)| {
            let votes =
                |event: &Event| matches!(event, Event::WorkEnded { process, .. } if process == id);
            let matters = match self.doubt.unknown {
                Unknown::Decision => self.run.scenario.votes[*place] != WorkOutcome::ReadOnly,
                Unknown::Effect(step) => usize::from(step) == *place,
            };
            matters && !self.run.events_until(self.known_until[id.index()]).iter().any(votes)
        };
        self.run.setup.workers().into_iter().enumerate().filter(is_unseen).map(|(place, _)| place)
    }

    /// Returns variations of a base in which one unseen thing goes wrong. `trace` is its run.
    pub(super) fn setbacks(&self, base: &Draft, trace: &Trace) -> Vec<Draft> {
        let mut all = Vec::new();
        if let (Unknown::Decision, Some(place)) = (self.doubt.unknown, self.unseen_votes().last()) {
            let mut refused = base.clone();
            refused.votes[place] = WorkOutcome::Refused;
            all.push(refused);
        }

        let mut tried = Vec::new();
        for (id, message) in (0..).map(MessageId).zip(&trace.messages) {
            let Fate::Received(step) = message.fate else { continue };
            let arrival = trace.at(step + 1);
            let is_unseen = arrival > self.run.at(self.known_until[message.to.index()])
                && arrival <= self.doubt.horizon;
            if !is_unseen || message.local || tried.contains(&(message.from, &message.name)) {
                continue;
            }
            tried.push((message.from, &message.name));

            let to = self.silent_since(arrival);
            let from = trace.setup.ids().filter(|id| !to.contains(*id)).collect();
            let cut = base
                .clone()
                .with(Trigger::Tick(arrival.0), Fault::Cut { from, to, both_ways: true });
            all.extend([dropping(base.clone(), trace, id), cut.clone()]);

            if from.without(self.machines(self.doubt.observers)).contains(message.from) {
                let last_heard = self.run.trigger_at(self.known_until[message.from.index()]);
                all.push(cut.with(last_heard, Fault::Crash(message.from)));
            }
        }
        all
    }

    /// Adds a fault that keeps a message of a draft's run from arriving.
    pub(super) fn silenced(
        &self,
        draft: Draft,
        trace: &Trace,
        id: MessageId,
        way: Silence,
    ) -> Option<Draft> {
        let message = &trace.messages[id.index()];
        if message.local {
            return None;
        }
        let arrival = trace.at(message.fate.step()? + 1);
        let silent = self.silent_since(arrival);
        let end = self.run.snapshot(self.doubt.cursor(&self.run));

        Some(match way {
            _ if !silent.contains(message.from) => dropping(draft, trace, id),
            Silence::Familiar if !end.processes[message.from.index()].up => {
                draft.with(trace.trigger_at(message.sent_in), Fault::Crash(message.from))
            }
            Silence::Familiar if self.doubt.unknown != Unknown::Decision && end.cuts.is_empty() => {
                dropping(draft, trace, id)
            }
            Silence::Familiar | Silence::Partition => {
                let from = self.machines(self.doubt.observers);
                draft.with(
                    Trigger::Tick(arrival.0),
                    Fault::Cut { from, to: silent, both_ways: true },
                )
            }
        })
    }

    /// Returns the processes from whose machines no observer hears anything from a tick on.
    fn silent_since(&self, tick: Tick) -> ProcessSet {
        let heard = self.machines(self.views.heard_since(tick).union(self.doubt.observers));
        self.run.setup.ids().filter(|id| !heard.contains(*id)).collect()
    }

    fn machines(&self, processes: ProcessSet) -> ProcessSet {
        processes.into_iter().flat_map(|id| self.run.setup.on_host_of(id)).collect()
    }
}

fn dropping(draft: Draft, trace: &Trace, id: MessageId) -> Draft {
    let message = trace.labelled(id);
    draft.with(Trigger::Sent(message), Fault::Drop(message))
}

/// Keeps the interventions that take effect in a run, and whose step and fault are wanted.
pub(super) fn keeping(
    draft: &Draft,
    trace: &Trace,
    is_wanted: impl Fn(u32, Fault) -> bool,
) -> Draft {
    let kept = draft.interventions.iter().enumerate().filter(|(place, entry)| {
        step_of(trace, *place).is_some_and(|step| is_wanted(step, entry.fault))
    });
    let interventions = kept.map(|(_, entry)| entry.clone()).collect();
    Draft { interventions, notes: Notes::default(), ..draft.clone() }
}

/// Returns a run with its faults up to the horizon. An observer's crash or restart is tied to its
/// own machine or to its tick, because a twin may lack an event elsewhere.
fn portable(trace: &Trace, doubt: Doubt) -> Draft {
    let mut draft = anchored(&trace.scenario).draft();
    for (place, entry) in draft.interventions.iter_mut().enumerate() {
        *entry = by_name(trace, entry);
        let (Fault::Crash(id) | Fault::Recover(id), Some(step)) =
            (entry.fault, step_of(trace, place))
        else {
            continue;
        };
        let machine = trace.setup.on_host_of(id);
        if machine.intersection(doubt.observers).is_empty() {
            continue;
        }

        let now = trace.at(step + 1);
        let is_own = |step: &u32| {
            trace.events_of(*step).iter().filter_map(Event::process).any(|id| machine.contains(id))
        };
        let last = (0..step).rfind(is_own).filter(|last| trace.at(last + 1) == now);
        entry.trigger = last.map_or(Trigger::Tick(now.0), |last| trace.trigger_at(last + 1));
    }
    keeping(&draft, trace, |step, _| step < doubt.cursor(trace))
}
