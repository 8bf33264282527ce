//! Finds the processes that a fault affects in another run.
//!
//! A partition of all processes stays complete, provided that each side has a counterpart. A
//! machine that was cut off alone stays alone. Otherwise a new process joins the side of its
//! machine, or else the coordinator's side, or else the larger one. A cut of individual links
//! affects only the corresponding links.

use alloc::format;

use coordinator_protocols::protocol::{Phase, ProcessId, ProcessSet, Role, Setup};

use super::{
    is_other_family, outages,
    progress::is_saga,
    triggers::{self, renamed_fault},
};
use crate::{
    event::MessageId,
    scenario::{Fault, MessageRef, NoPlace},
    simulate::step_of,
    trace::Trace,
};

/// Returns the fault at index `place` of `origin`, with the processes and messages of `target`.
pub(super) fn translated(origin: &Trace, place: usize, target: &Trace) -> Result<Fault, NoPlace> {
    let fault = origin.scenario.interventions[place].fault;
    if origin.setup.processes == target.setup.processes {
        return renamed_fault(origin, target, fault);
    }

    let counterparts = Counterparts::of(origin, target);
    let translated = match fault {
        Fault::Crash(id) => Fault::Crash(counterparts.on_machine(id)?),
        Fault::Recover(id) => Fault::Recover(counterparts.on_machine(crashed(origin, place, id))?),
        Fault::Cut { from, to, both_ways } => {
            let [from, to] = counterparts.sides([from, to])?;
            Fault::Cut { from, to, both_ways }
        }
        Fault::Heal => fault,
        Fault::Drop(_) | Fault::Duplicate(_) | Fault::Delay { .. }
            if counterparts.is_other_family =>
        {
            fault.try_map_message(|named| {
                same_call(origin, *named, target)
                    .ok_or_else(|| triggers::no_counterpart(origin, *named))
            })?
        }
        Fault::Drop(_) | Fault::Duplicate(_) | Fault::Delay { .. }
            if matches_requests(origin, target) =>
        {
            fault.try_map_message(|named| {
                same_request(origin, *named, target)
                    .ok_or_else(|| triggers::no_counterpart(origin, *named))
            })?
        }
        _ if counterparts.is_other_family => {
            let why = "commit protocols and sagas do not share this kind of fault";
            return Err(NoPlace::Senseless(why.into()));
        }
        _ => return renamed_fault(origin, target, fault),
    };

    translated.check(&target.setup, target.scenario.info()).map_err(NoPlace::Senseless)?;
    Ok(translated)
}

/// Matches a vote request or a vote with the same service's command or reply, or the reverse.
fn same_call(origin: &Trace, named: MessageRef, target: &Trace) -> Option<MessageRef> {
    let is_reply = origin.setup.workers().contains(named.from);
    let here = if is_reply { named.from } else { named.to };
    let there = Counterparts::of(origin, target).get(here)?;

    let own = origin.message(MessageRef { copy: 0, ..named })?;
    let attempt = calls(origin, here, is_reply).position(|id| id == own)?;
    let found = calls(target, there, is_reply).nth(attempt)?;
    Some(MessageRef { copy: named.copy, ..target.labelled(found) })
}

/// Returns the requests for a worker's vote or step from the coordinator's machine, or the replies.
fn calls(trace: &Trace, worker: ProcessId, is_reply: bool) -> impl Iterator<Item = MessageId> {
    let leader = coordinator(&trace.setup);
    (0..).zip(&trace.messages).filter_map(move |(id, message)| {
        let (near, far) =
            if is_reply { (message.to, message.from) } else { (message.from, message.to) };
        let is_call =
            matches!(message.phase, Phase::Voting | Phase::Forward) || message.vote.is_some();
        let is_between = far == worker && trace.setup.share_host(near, leader?);
        (is_call && is_between && message.copy == 0).then_some(MessageId(id))
    })
}

/// Returns whether one run's commands stand for the other's events. They do if an orchestration and
/// a choreography make the same mistake, so that the fault exposes it in both. Stored comparisons
/// of other sagas must keep their runs.
pub(super) fn matches_requests(origin: &Trace, target: &Trace) -> bool {
    let mistake = |trace: &Trace| {
        let run = &trace.scenario;
        run.protocol.mistakes(run.options).next().filter(|_| is_saga(trace)).map(|it| it.id)
    };
    origin.scenario.protocol != target.scenario.protocol
        && mistake(origin).is_some_and(|id| mistake(target) == Some(id))
}

/// Matches a command with the event that starts the same work, and its reply with the receipt for
/// that event, or the reverse. No event starts the first step, so its service has no match.
fn same_request(origin: &Trace, named: MessageRef, target: &Trace) -> Option<MessageRef> {
    let own = origin.message(MessageRef { copy: 0, ..named })?;
    let mut services = origin.setup.workers().into_iter().zip(target.setup.workers()).skip(1);

    let found = services.find_map(|(here, there)| {
        let is_reply = named.from == here;
        let place = requests(origin, here, is_reply).position(|id| id == own)?;
        requests(target, there, is_reply).nth(place)
    })?;
    Some(MessageRef { copy: named.copy, ..target.labelled(found) })
}

/// Returns the commands or events that a saga's service is sent, or its replies or receipts.
fn requests(trace: &Trace, service: ProcessId, is_reply: bool) -> impl Iterator<Item = MessageId> {
    let leader = coordinator(&trace.setup);
    (0..).zip(&trace.messages).filter_map(move |(id, message)| {
        let answers = message.phase == Phase::Receipt || Some(message.to) == leader;
        let end = if is_reply { message.from } else { message.to };
        (answers == is_reply && end == service && message.copy == 0).then_some(MessageId(id))
    })
}

/// Returns the process that was named by the crash which the restart at index `place` repairs. Two
/// processes of one machine may have different machines in another run.
fn crashed(trace: &Trace, place: usize, restarted: ProcessId) -> ProcessId {
    let restart = step_of(trace, place);
    let earlier = outages(trace).rev().filter(|(step, ..)| Some(*step) < restart);
    for (.., fault) in earlier {
        if let Fault::Crash(id) = fault
            && trace.setup.share_host(id, restarted)
        {
            return id;
        }
    }
    restarted
}

/// Returns the first coordinator or orchestrator. A choreography and a store have none.
pub fn coordinator(setup: &Setup) -> Option<ProcessId> {
    let leaders = setup.with_role(Role::Coordinator).union(setup.with_role(Role::Orchestrator));
    leaders.into_iter().next()
}

/// The correspondence between the processes of two runs.
#[derive(Clone, Copy)]
pub(super) struct Counterparts<'a> {
    from: &'a Setup,
    to: &'a Setup,
    is_other_family: bool,
}

impl<'a> Counterparts<'a> {
    pub(super) fn of(origin: &'a Trace, target: &'a Trace) -> Self {
        let is_other_family = is_other_family(origin, target);
        Self { from: &origin.setup, to: &target.setup, is_other_family }
    }

    /// Returns the counterpart of a process.
    pub(super) fn get(self, id: ProcessId) -> Option<ProcessId> {
        let Self { from, to, is_other_family } = self;
        if !is_other_family {
            return from.counterpart(id, to);
        }

        if coordinator(from) == Some(id) {
            return coordinator(to);
        }
        let nth = from.workers().into_iter().position(|worker| worker == id)?;
        to.workers().into_iter().nth(nth)
    }

    /// Returns the counterpart of a process, or else that of another process on its machine.
    fn on_machine(self, id: ProcessId) -> Result<ProcessId, NoPlace> {
        let mut machine = [id].into_iter().chain(self.from.on_host_of(id));
        machine.find_map(|id| self.get(id)).ok_or(NoPlace::Process(id))
    }

    /// Returns the counterparts of one side of a cut, which needs at least one.
    fn side(self, side: ProcessSet) -> Result<ProcessSet, NoPlace> {
        let found: ProcessSet = side.into_iter().filter_map(|id| self.get(id)).collect();
        match side.into_iter().next() {
            Some(id) if found.is_empty() => Err(NoPlace::Process(id)),
            _ => Ok(found),
        }
    }

    /// Returns the two sides of a cut. If they held every process, they still do.
    fn sides(self, own: [ProcessSet; 2]) -> Result<[ProcessSet; 2], NoPlace> {
        let mut sides = [self.side(own[0])?, self.side(own[1])?];
        if own[1] != all(self.from).without(own[0]) {
            return Ok(sides);
        }

        // If both sides are single machines, new processes join the coordinator.
        let led = coordinator(self.from).map(|id| usize::from(own[1].contains(id)));
        let order = if led == Some(0) { [1, 0] } else { [0, 1] };
        let lone_machines = self.from.machines();
        if let Some(alone) = order.into_iter().find(|side| lone_machines.contains(&own[*side])) {
            sides[alone] = machines(self.to, sides[alone]);
            sides[1 - alone] = all(self.to).without(sides[alone]);
            return Ok(sides);
        }

        let divided = machines(self.to, sides[0]).intersection(machines(self.to, sides[1]));
        if !divided.is_empty() && machines(self.from, own[0]) == own[0] {
            let names = self.to.names(divided);
            return Err(NoPlace::Senseless(format!("{names} share a machine, which cannot split")));
        }

        let main = led.unwrap_or_else(|| usize::from(sides[1].len() > sides[0].len()));
        let minor = self.to.with_replicas(machines(self.to, sides[1 - main]));
        sides[1 - main] = minor.without(sides[main]);
        sides[main] = all(self.to).without(sides[1 - main]);
        Ok(sides)
    }
}

fn all(setup: &Setup) -> ProcessSet {
    setup.ids().collect()
}

/// Returns every process that shares a machine with one of these.
fn machines(setup: &Setup, ids: ProcessSet) -> ProcessSet {
    ids.into_iter().flat_map(|id| setup.on_host_of(id)).collect()
}
