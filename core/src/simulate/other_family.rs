//! Turns the faults of a commit protocol's coordinator into those of a saga's orchestrator, and
//! back.
//!
//! The two families share no events, so a fault keeps only its [`Stage`], and a repair its delay.

use alloc::vec::Vec;

use super::anchor::step_of;
use crate::{
    event::Event,
    fault::Nature,
    protocol::{Phase, ProcessId, ProcessSet, Role},
    scenario::{Fault, Intervention, MAX_TICK, Trigger},
    trace::{MessageView, Trace},
};

/// Converts the leader's crash, restart or isolation at index `place`, or the heal that ends its
/// isolation. `after` is the new run with the earlier interventions. Returns `None` for other
/// interventions, and between other families.
pub(super) fn leaders_fault(before: &Trace, after: &Trace, place: usize) -> Option<Intervention> {
    let from = Leader::of(before)?;
    let to = Leader::of(after).filter(|to| to.role != from.role)?;
    let step = step_of(before, place)?;
    let fault = from.convert(before.scenario.interventions[place].fault, to)?;

    let end = after.snapshot(after.len());
    let is_idle = (fault == Fault::Heal && end.cuts.is_empty())
        || (fault == Fault::Recover(to.id) && end.processes[to.id.index()].up);
    if is_idle {
        return None;
    }

    let earliest = after_last_fault(after, after.len(), &|_| true);
    let moments = to.cursor_in(from.stage_at(step)).into_iter().chain(to.sent().map(after_send));
    let mut moments = moments.filter(|_| fault.nature() != Nature::Repair);
    if let Some(cursor) = moments.find(|cursor| *cursor > earliest) {
        return Some(Intervention { trigger: after.trigger_at(cursor), fault });
    }

    // Within one tick, a timed intervention would overtake the previous one.
    let previous = after_last_fault(before, step, &|earlier| from.convert(earlier, to).is_some());
    let delay = (before.at(step + 1).0 - before.at(previous).0).max(1);
    let tick = after.at(earliest).0.saturating_add(delay).min(MAX_TICK);
    Some(Intervention { trigger: Trigger::Tick(tick), fault })
}

/// Returns the cursor after the last matching intervention before `end`, or 0 if there is none.
fn after_last_fault(trace: &Trace, end: u32, matches: &dyn Fn(Fault) -> bool) -> u32 {
    let is_match = |step: &u32| {
        let place = trace.steps[*step as usize].intervention;
        place.is_some_and(|place| matches(trace.scenario.interventions[usize::from(place)].fault))
    };
    (0..end).rfind(is_match).map_or(0, |step| step + 1)
}

const fn after_send(message: &MessageView) -> u32 {
    message.sent_in + 1
}

/// The progress of a transaction or a saga.
#[derive(Clone, Copy)]
enum Stage {
    /// Votes have yet to be sent, or the saga is at its first step.
    Early,
    /// Every vote is sent, or the saga is between its first step and its last.
    Middle,
    /// The coordinator has decided, or the saga has reached its last step.
    Late,
}

/// The first coordinator or orchestrator of a built-in protocol's run.
#[derive(Clone, Copy)]
struct Leader<'a> {
    trace: &'a Trace,
    id: ProcessId,
    role: Role,
}

impl<'a> Leader<'a> {
    fn of(trace: &'a Trace) -> Option<Self> {
        let id = trace.setup.leaders().into_iter().next()?;
        let role = trace.setup.processes[id.index()].role;
        let applies = matches!(role, Role::Coordinator | Role::Orchestrator);
        (applies && trace.setup.is_built_in()).then_some(Self { trace, id, role })
    }

    /// Returns the processes on the leader's machine, and all others.
    fn sides(self) -> (ProcessSet, ProcessSet) {
        let setup = &self.trace.setup;
        let machine = setup.on_host_of(self.id);
        (machine, setup.ids().collect::<ProcessSet>().without(machine))
    }

    /// Returns the same fault for another leader, if it concerns this one.
    fn convert(self, fault: Fault, other: Self) -> Option<Fault> {
        let (machine, _) = self.sides();
        let workers = self.trace.setup.workers().without(machine);
        let isolates = |near: ProcessSet, far: ProcessSet| {
            near.contains(self.id) && workers.without(far).is_empty()
        };

        let (near, far) = other.sides();
        match fault {
            Fault::Crash(id) if machine.contains(id) => Some(Fault::Crash(other.id)),
            Fault::Recover(id) if machine.contains(id) => Some(Fault::Recover(other.id)),
            Fault::Cut { .. } if far.is_empty() => None,
            Fault::Cut { from, to, both_ways } if isolates(from, to) => {
                Some(Fault::Cut { from: near, to: far, both_ways })
            }
            Fault::Cut { from, to, both_ways } if isolates(to, from) => {
                Some(Fault::Cut { from: far, to: near, both_ways })
            }
            Fault::Heal => Some(fault),
            _ => None,
        }
    }

    fn sent(self) -> impl Iterator<Item = &'a MessageView> {
        self.trace.messages.iter().filter(move |message| message.from == self.id)
    }

    /// Returns the cursor after each request for a vote or a step, not counting repetitions.
    fn requests(self) -> Vec<u32> {
        let first = self.sent().filter(|message| !message.again && message.copy == 0);
        let requests =
            first.filter(|message| matches!(message.phase, Phase::Voting | Phase::Forward));
        requests.map(after_send).collect()
    }

    fn votes(self) -> impl Iterator<Item = &'a MessageView> {
        self.trace.messages.iter().filter(|message| message.vote.is_some())
    }

    /// Returns the cursor after the leader's decision.
    fn decision(self) -> Option<u32> {
        let decides =
            |event: &Event| event.process() == Some(self.id) && event.new_decision().is_some();
        (1..=self.trace.len()).find(|cursor| self.trace.events_of(cursor - 1).iter().any(decides))
    }

    fn stage_at(self, cursor: u32) -> Stage {
        let workers = self.trace.setup.workers();
        if self.decision().is_some_and(|decided| decided <= cursor) {
            return Stage::Late;
        }

        if self.role == Role::Orchestrator {
            return match self.requests().partition_point(|sent| *sent <= cursor) {
                0 | 1 => Stage::Early,
                count if count < workers.len() as usize => Stage::Middle,
                _ => Stage::Late,
            };
        }

        let voters = self.votes().filter(|vote| vote.sent_in < cursor).map(|vote| vote.from);
        if workers.without(voters.collect()).is_empty() { Stage::Middle } else { Stage::Early }
    }

    /// Returns a cursor in a stage at which the run still depends on the leader.
    fn cursor_in(self, stage: Stage) -> Option<u32> {
        let requests = self.requests();
        match (self.role == Role::Orchestrator, stage) {
            (true, Stage::Early) => requests.first().copied(),
            (true, Stage::Middle) => requests.get(requests.len() / 2).copied(),
            (true, Stage::Late) | (false, Stage::Early) => requests.last().copied(),
            (false, Stage::Middle) => {
                let decided = self.decision()?;
                let arrivals = self.votes().filter_map(|vote| Some(vote.fate.step()? + 1));
                arrivals.filter(|cursor| *cursor <= decided).max()
            }
            (false, Stage::Late) => self.decision(),
        }
    }
}
