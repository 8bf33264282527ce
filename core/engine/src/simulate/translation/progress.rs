//! Matches the moments of protocols that share no events, by the progress of the process that a
//! fault affects.
//!
//! | The coordinator's moment | The orchestrator's moment |
//! | --- | --- |
//! | Some participant has yet to send its vote | The first command |
//! | Between the votes and the decision | The middle command |
//! | After the decision | The last command |
//!
//! A participant and a service pass through the same stages: the request arrives, the work is done
//! and logged, the answer is sent, and the answer arrives. Between two sagas, a compensation is
//! matched by its own stages. A fault before the first request, or after the end, stays there.

use alloc::vec::Vec;
use core::ops::RangeInclusive;

use coordinator_protocols::protocol::{Note, Phase, ProcessId, ProcessSet, ProtocolFamily, Work};

use super::processes::{Counterparts, coordinator};
use crate::{
    event::Event,
    scenario::{Fault, Trigger},
    simulate::step_of,
    trace::{Fate, MessageView, Trace},
};

/// The earliest cursor for a fault, because nothing precedes the step that starts a run.
const START: u32 = 1;

/// Returns the cursor of `target` at which the process that a crash or a partition affects has got
/// as far as at `cursor` of `origin`. Returns `None` if it never does.
pub(super) fn same_cursor(
    origin: &Trace,
    cursor: u32,
    fault: Fault,
    target: &Trace,
) -> Option<u32> {
    if end(origin).is_some_and(|end| end <= cursor) {
        return end(target);
    }

    let counterparts = Counterparts::of(origin, target);
    let mut affected = affected(origin, fault).into_iter();
    let (here, there) = affected.find_map(|id| Some((id, counterparts.get(id)?)))?;
    if coordinator(&origin.setup) == Some(here) {
        let stage = Leader { trace: origin, id: here }.stage_at(cursor);
        return Leader { trace: target, id: there }.cursor_in(stage);
    }

    let is_reached = |milestone: &Option<u32>| milestone.is_some_and(|at| at <= cursor);
    if let Some(nth) = rollback(origin, here).iter().rposition(is_reached)
        && let Some(undoing) = rollback(target, there)[nth]
    {
        return Some(undoing);
    }

    let nth = milestones(origin, here).iter().rposition(is_reached)?;
    milestones(target, there)[nth]
}

/// Returns the cursors of `target` that are on the same side of the crashed process's decision as
/// the intervention at index `place` of `origin`, whose translation is `fault`.
///
/// Returns `None` unless it is a crash at an event, carried to another commit protocol or variant
/// as its first fault. After a fault, one protocol may decide long before another.
pub(super) fn side_of_decision(
    origin: &Trace,
    place: usize,
    fault: Fault,
    target: &Trace,
) -> Option<RangeInclusive<u32>> {
    let own = &origin.scenario.interventions[place];
    let (Fault::Crash(here), Fault::Crash(there)) = (own.fault, fault) else { return None };

    let variant = |trace: &Trace| trace.scenario.info().variant_of(&trace.scenario.options).id;
    let applies = !(is_saga(origin) || is_saga(target) || matches!(own.trigger, Trigger::Tick(_)))
        && variant(origin) != variant(target)
        && Counterparts::of(origin, target).get(here) == Some(there)
        && target.scenario.interventions.is_empty();
    if !applies {
        return None;
    }
    let step = step_of(origin, place)?;

    // A coordinator with a mistake may announce its decision before it logs it.
    let decided = |trace, id| {
        let announced = Leader { trace, id }.sends(&[Phase::Decision]);
        announced.into_iter().chain(decision(trace, id)).min()
    };
    let boundary = decided(target, there)?;
    let is_after = decided(origin, here).is_some_and(|cursor| cursor <= step);
    Some(if is_after { boundary..=u32::MAX } else { 0..=boundary - 1 })
}

/// Moves a cursor behind the interventions of its tick, which were made before the fault, unless a
/// process that the fault affects acts in between.
pub(super) fn after_interventions(trace: &Trace, cursor: u32, fault: Fault) -> u32 {
    let affected = affected(trace, fault);
    let is_affected = |event: &Event| event.process().is_some_and(|id| affected.contains(id));

    let steps = (cursor..trace.len()).take_while(|step| {
        trace.at(step + 1) == trace.at(cursor) && !trace.events_of(*step).iter().any(is_affected)
    });
    let last = steps.filter(|step| trace.steps[*step as usize].intervention.is_some()).last();
    last.map_or(cursor, |step| step + 1)
}

/// Returns the machine that crashes, or the side of a cut that loses touch with the rest.
fn affected(trace: &Trace, fault: Fault) -> ProcessSet {
    let setup = &trace.setup;
    let Fault::Cut { from, to, .. } = fault else {
        return fault.process().map_or(ProcessSet::EMPTY, |id| setup.on_host_of(*id));
    };

    let (near, far) = match coordinator(setup) {
        Some(id) if from.contains(id) => (from, to),
        Some(id) if to.contains(id) => (to, from),
        _ => return if from.len() <= to.len() { from } else { to },
    };
    if setup.workers().without(far).is_empty() { near } else { far }
}

pub(super) fn is_saga(trace: &Trace) -> bool {
    trace.scenario.info().family == ProtocolFamily::Saga
}

/// Returns the cursor at which a saga has ended, or every participant has decided.
fn end(trace: &Trace) -> Option<u32> {
    let deciders = if is_saga(trace) { trace.setup.leaders() } else { trace.setup.workers() };
    deciders.into_iter().try_fold(START, |end, id| Some(decision(trace, id)?.max(end)))
}

/// Returns the cursor after a process's first matching event.
fn after_first(trace: &Trace, id: ProcessId, matches: fn(&Event) -> bool) -> Option<u32> {
    let is_wanted = |event: &Event| event.process() == Some(id) && matches(event);
    (1..=trace.len()).find(|cursor| trace.events_of(cursor - 1).iter().any(is_wanted))
}

fn decision(trace: &Trace, id: ProcessId) -> Option<u32> {
    after_first(trace, id, |event| event.new_decision().is_some())
}

const fn after_send(message: &MessageView) -> u32 {
    message.sent_in + 1
}

const fn after_delivery(message: &MessageView) -> Option<u32> {
    match message.fate {
        Fate::Received(step) => Some(step + 1),
        _ => None,
    }
}

/// Returns the last message of the first answer of a participant or a service. An answer may go to
/// several processes, as a vote does in Paxos Commit.
pub(super) fn answer(trace: &Trace, id: ProcessId) -> Option<&MessageView> {
    let mut sent = trace.messages.iter().filter(|message| message.from == id && message.copy == 0);
    let first = sent.find(|message| {
        message.vote.is_some() || matches!(message.phase, Phase::Forward | Phase::Compensation)
    })?;
    Some(sent.take_while(|next| next.name == first.name && !next.again).last().unwrap_or(first))
}

/// Returns the cursors at which a participant or a service has yet to be asked, is being asked,
/// works, has logged its work, has answered, has been heard, and has no further part to play.
fn milestones(trace: &Trace, id: ProcessId) -> [Option<u32>; 7] {
    let working = after_first(trace, id, |event| matches!(event, Event::WorkBegan { .. }));
    let logged = after_first(trace, id, |event| matches!(event, Event::Wrote { .. }));
    let finished = if is_saga(trace) { end(trace) } else { decision(trace, id) };

    // A process that starts the order itself gets no request before it works.
    let request = trace.messages.iter().find(|message| message.to == id).map(after_send);
    let asked = request.into_iter().chain(working).min();

    let answer = answer(trace, id);
    let answered = answer.map(after_send);
    let heard = answer.and_then(after_delivery);

    // A participant that votes NO decides before it answers.
    let finished = finished.zip(heard).map(|(finished, heard)| finished.max(heard));
    [Some(START), asked, working, logged, answered, heard, finished]
}

/// Returns the cursors at which a service is being asked to compensate, works, has logged its
/// compensation and has answered.
fn rollback(trace: &Trace, id: ProcessId) -> [Option<u32>; 4] {
    let working = after_first(trace, id, |event| {
        matches!(event, Event::WorkBegan { work: Work::Compensate(_), .. })
    });
    let logged = after_first(trace, id, |event| {
        matches!(event, Event::Noted { note: Note::Compensated { .. }, .. })
    });

    let mut messages = trace.messages.iter().filter(|message| message.phase == Phase::Compensation);
    let asked = messages.clone().find(|message| message.to == id).map(after_send);
    let answer = if logged.is_some() { messages.find(|message| message.from == id) } else { None };
    [asked.or(working), working, logged, answer.map(after_send)]
}

/// The progress of a coordinator or an orchestrator.
#[derive(Clone, Copy)]
enum Stage {
    /// It has sent no request.
    Idle,
    /// Votes have yet to be sent, or the saga is at its first step.
    Early,
    /// Every vote is sent, or the saga is between its first step and its last.
    Middle,
    /// The coordinator has decided, or the saga has reached its last step.
    Late,
    /// The coordinator has sent its decision. A saga is then still at its last step.
    Announced,
}

/// The first coordinator or orchestrator of a run.
#[derive(Clone, Copy)]
struct Leader<'a> {
    trace: &'a Trace,
    id: ProcessId,
}

impl<'a> Leader<'a> {
    /// Returns the cursor after each of its messages in these phases, not counting repetitions.
    fn sends(self, phases: &[Phase]) -> Vec<u32> {
        let own = self.trace.messages.iter().filter(|message| message.from == self.id);
        let first = own.filter(|message| !message.again && message.copy == 0);
        first.filter(|message| phases.contains(&message.phase)).map(after_send).collect()
    }

    fn requests(self) -> Vec<u32> {
        self.sends(&[Phase::Voting, Phase::Forward])
    }

    fn votes(self) -> impl Iterator<Item = &'a MessageView> {
        self.trace.messages.iter().filter(|message| message.vote.is_some())
    }

    fn stage_at(self, cursor: u32) -> Stage {
        if self.sends(&[Phase::Decision]).first().is_some_and(|sent| *sent <= cursor) {
            return Stage::Announced;
        }
        if decision(self.trace, self.id).is_some_and(|decided| decided <= cursor) {
            return Stage::Late;
        }

        let workers = self.trace.setup.workers();
        let voters = self.votes().filter(|vote| vote.sent_in < cursor).map(|vote| vote.from);
        let have_all_voted = workers.without(voters.collect()).is_empty();

        match (is_saga(self.trace), self.requests().partition_point(|sent| *sent <= cursor)) {
            (false, _) if have_all_voted => Stage::Middle,
            (_, 0) => Stage::Idle,
            (false, _) | (true, 1) => Stage::Early,
            (true, count) if count < workers.len() as usize => Stage::Middle,
            (true, _) => Stage::Late,
        }
    }

    fn cursor_in(self, stage: Stage) -> Option<u32> {
        let requests = self.requests();
        let decided = decision(self.trace, self.id);

        match (is_saga(self.trace), stage) {
            (_, Stage::Idle) => Some(START),
            (true, Stage::Early) => requests.first().copied(),
            // With two steps, the last request would let the saga do all its work.
            (true, Stage::Middle) => requests.get(requests.len().checked_sub(1)? / 2).copied(),
            (true, Stage::Late | Stage::Announced) | (false, Stage::Early) => {
                requests.last().copied()
            }
            (false, Stage::Middle) => {
                let arrivals = self.votes().filter_map(|vote| Some(vote.fate.step()? + 1));
                arrivals.filter(|cursor| Some(*cursor) <= decided).max()
            }
            (false, Stage::Late) => decided,
            (false, Stage::Announced) => self.sends(&[Phase::Decision]).pop().or(decided),
        }
    }
}
