//! Reads and checks what a sentence says about a run, besides its faults and their moments.

use alloc::{format, string::String, vec::Vec};

use coordinator_engine::{event::Event, scenario::Fault, trace::Trace};
use coordinator_protocols::{
    protocol::{ProcessId, ProcessSet, Setup, Work},
    vocabulary::saga::Call,
};

use super::{
    activity::{Act, Activity},
    duration,
    event::{self, Object, Quantity, Verb},
    processes, saga, step_of,
    template::{Words, capture, cardinal, joined},
};
use crate::story::{crashed, stopped};

/// The advice that follows a false consequence.
const LEAVE_OUT: &str = "end the sentence after the fault and its moment";

/// Something that must hold of a fault in the run with all its faults.
#[derive(Clone, Debug)]
pub(super) enum Claim {
    /// The crash has this consequence.
    Crash(Consequence),
    /// The partition stops this message.
    Missed(Missed),
    /// This step or compensation begins.
    Begins(Call),
    /// The fault, of which its clause has `faults`, is repaired after this many ticks.
    Lasts { ticks: u32, faults: usize },
    /// No other failure of local work replaces this one, or is replaced by it.
    SoleFailure,
    /// This process has nothing in its log when it restarts.
    EmptyLog(ProcessId),
    /// This process has this record in its log after its crash or its restart.
    Logged(ProcessId, Object),
}

/// A consequence of a crash.
#[derive(Clone, Debug)]
pub(super) enum Consequence {
    /// These processes crash too.
    TakesDown(ProcessSet),
    StaysDown,
    /// Unforced records are lost. Their number may be stated.
    LosesRecords(Option<u16>),
    LosesRecord(Object),
}

/// A message that a partition stops, between each of its senders and each of its receivers.
#[derive(Clone, Debug)]
pub(super) struct Missed {
    message: Object,
    /// Empty matches any.
    senders: ProcessSet,
    /// `None` stands for a side of the partition, as in `which missed COMMIT`.
    receivers: Option<ProcessSet>,
}

/// Removes the consequences that an explanation adds to a fault, and returns them as claims.
pub(super) fn split_off<'a>(
    mut words: Words<'a>,
    setup: &Setup,
) -> Result<(Words<'a>, Vec<Claim>), String> {
    let mut take = |template| {
        let holes = capture(template, words)?;
        words = holes[0];
        Some(holes)
    };
    let named = |names| processes::read(names, setup, ProcessSet::EMPTY);

    let mut claims = Vec::new();
    if let Some(holes) = take("* , taking * down with it") {
        claims.push(Claim::Crash(Consequence::TakesDown(named(holes[1])?)));
    }

    if let Some(holes) = take("* , and lost the unforced record *") {
        claims.push(Claim::Crash(Consequence::LosesRecord(event::object(holes[1]))));
    } else if let Some(holes) = take("* , and lost * unforced records") {
        let text = joined(holes[1]);
        let count =
            cardinal(&text).ok_or_else(|| format!("`{text}` is not a number of records"))?;
        claims.push(Claim::Crash(Consequence::LosesRecords(Some(count))));
    } else if take("* , and lost the records that were only in memory").is_some() {
        claims.push(Claim::Crash(Consequence::LosesRecords(None)));
    } else if let Some(holes) = take("* , which missed *") {
        claims.push(missed(holes[1], None, setup)?);
    } else if let Some(holes) = take("* , so * missed *") {
        claims.push(missed(holes[2], Some(named(holes[1])?), setup)?);
    }

    if take("* ,? and never recovers|restarts").or_else(|| take("* ,? and stays down")).is_some() {
        claims.push(Claim::Crash(Consequence::StaysDown));
    }
    Ok((words, claims))
}

/// Reads the message that a partition stopped, as in `YES from p1`.
fn missed(words: Words<'_>, receivers: Option<ProcessSet>, setup: &Setup) -> Result<Claim, String> {
    let (name, senders) = match capture("* from *", words) {
        Some(holes) => (holes[0], processes::read(holes[1], setup, ProcessSet::EMPTY)?),
        None => (words, ProcessSet::EMPTY),
    };
    Ok(Claim::Missed(Missed { message: event::object(name), senders, receivers }))
}

impl Claim {
    /// Returns an error if the claim is false of the intervention at `index`.
    pub(super) fn check(&self, activity: &Activity<'_>, index: usize) -> Result<(), String> {
        let trace = activity.trace;
        let fault = trace.scenario.interventions[index].fault;
        let step = step_of(trace, index);

        match (self, step) {
            (Self::Begins(call), _) => saga::expect_begun(activity, *call),
            (Self::SoleFailure, _) => expect_sole_failure(trace, step, fault),
            (_, None) => Err(format!("the fault does not happen in this run; {LEAVE_OUT}")),
            (Self::Crash(consequence), Some(step)) => consequence.check(activity, step, fault),
            (Self::Missed(missed), Some(step)) => missed.check(activity, step, fault),
            (&Self::Lasts { ticks, faults }, Some(step)) => {
                duration::check(trace, step, fault, ticks, faults)
            }
            (Self::EmptyLog(id), Some(step)) => expect_empty_log(trace, step, *id),
            (Self::Logged(id, record), Some(step)) => expect_record(activity, step, *id, record),
        }
    }
}

impl Consequence {
    fn check(&self, activity: &Activity<'_>, step: u32, fault: Fault) -> Result<(), String> {
        let (setup, victims) = (&activity.trace.setup, crashed(activity.trace.events_of(step)));
        let Some(&subject) = fault.process().filter(|id| victims.contains(**id)) else {
            return Err(format!("only a crash has that consequence; {LEAVE_OUT}"));
        };

        let (name, lost) = (setup.name(subject), lost_records(activity, step, subject));
        let is_true = match self {
            Self::TakesDown(others) => others.without(victims).is_empty(),
            Self::StaysDown => {
                !activity.by(subject).any(|act| act.verb == Verb::Restarts && act.step > step)
            }
            Self::LosesRecords(None) => !lost.is_empty(),
            Self::LosesRecords(Some(count)) => lost.len() == usize::from(*count),
            Self::LosesRecord(record) => !single(activity, lost.clone(), record).is_empty(),
        };
        if is_true {
            return Ok(());
        }

        Err(match self {
            Self::TakesDown(others) => format!(
                "a crash takes down only its own machine, so crash {} in another sentence",
                setup.names(others.without(victims))
            ),
            Self::StaysDown => {
                format!("{name} restarts in this run; remove the restart, or {LEAVE_OUT}")
            }
            _ if lost.is_empty() => format!(
                "{name} loses no record in this crash; crash it just after an unforced write, or {LEAVE_OUT}"
            ),
            _ => {
                let label = |write: &Act<'_>| format!("`{}`", setup.record_label(write.name));
                let labels: Vec<_> = lost.iter().map(label).collect();
                format!("{name} loses only {} in this crash; {LEAVE_OUT}", labels.join(", "))
            }
        })
    }
}

/// Returns the writes that a process loses when it crashes in a step.
fn lost_records<'a>(activity: &Activity<'a>, step: u32, subject: ProcessId) -> Vec<Act<'a>> {
    let count = activity.trace.events_of(step).iter().find_map(|event| match *event {
        Event::Crashed { process, lost_records } if process == subject => Some(lost_records),
        _ => None,
    });
    let is_earlier_write = |act: &Act<'_>| act.verb == Verb::Logs && act.step <= step;
    let mut writes: Vec<_> = activity.by(subject).filter(is_earlier_write).collect();
    writes.split_off(writes.len().saturating_sub(count.unwrap_or(0) as usize))
}

/// Keeps the acts that an object names. A consequence cannot count them, so a number keeps none.
fn single<'a>(activity: &Activity<'a>, acts: Vec<Act<'a>>, object: &Object) -> Vec<Act<'a>> {
    match (object.quantity, object.total) {
        (Quantity::Unstated | Quantity::Nth(1), None) => activity.named(acts, object, ""),
        _ => Vec::new(),
    }
}

impl Missed {
    fn check(&self, activity: &Activity<'_>, step: u32, fault: Fault) -> Result<(), String> {
        let trace = activity.trace;
        let Fault::Cut { from, to, .. } = fault else {
            return Err(format!("only a partition has that consequence; {LEAVE_OUT}"));
        };

        let lost: Vec<_> = stopped(trace, step).collect();
        let is_stopped = |act: &Act<'_>| {
            act.verb == Verb::Sends
                && act.message.is_some_and(|id| lost.contains(&&trace.messages[id.index()]))
        };
        let sends: Vec<_> = activity.all().filter(is_stopped).collect();
        let named = single(activity, sends.clone(), &self.message);

        let misses = |receiver: ProcessId| {
            let own = named.iter().filter(|send| send.peer == Some(receiver));
            let senders: ProcessSet = own.map(|send| send.process).collect();
            !senders.is_empty() && self.senders.without(senders).is_empty()
        };
        // `isolate p1` names only the first side, so `which` may refer to that one.
        let is_isolation = from.union(to) == trace.setup.ids().collect();
        let is_true = match self.receivers {
            Some(receivers) => receivers.into_iter().all(misses),
            None => to.into_iter().all(misses) || is_isolation && from.into_iter().all(misses),
        };
        if is_true {
            return Ok(());
        }

        let truth =
            if sends.is_empty() { "nothing".into() } else { activity.messages(sends.into_iter()) };
        Err(format!(
            "no message `{}` is missed in that way, because the partition stops {truth}; {LEAVE_OUT}",
            self.message.text
        ))
    }
}

/// A restart keeps the log, so whoever expects it to erase the records means another fault.
fn expect_empty_log(trace: &Trace, step: u32, id: ProcessId) -> Result<(), String> {
    if trace.snapshot(step).processes[id.index()].log.is_empty() {
        return Ok(());
    }

    let name = trace.setup.name(id);
    Err(format!(
        "the log of {name} is not empty at that point; write `{name} restarts from its log`, or add `at tick N: {name} loses its log` while it is down"
    ))
}

/// A crash erases a lazy write, so a record that was written may not be in the log.
fn expect_record(
    activity: &Activity<'_>,
    step: u32,
    id: ProcessId,
    record: &Object,
) -> Result<(), String> {
    let log = &activity.trace.snapshot(step + 1).processes[id.index()].log;
    let is_kept =
        |act: &Act<'_>| act.verb == Verb::Logs && log.iter().any(|kept| kept.name == act.name);
    if !activity.named(activity.by(id).filter(is_kept).collect(), record, "").is_empty() {
        return Ok(());
    }

    let (name, text) = (activity.trace.setup.name(id), &record.text);
    Err(format!(
        "the log of {name} lacks `{text}` after the crash; write `{name} crashes after it logs {text}`, and to keep a lazy write, put `the lazy writes of {name} reach stable storage after it logs {text}` before that"
    ))
}

/// A process keeps one count of failures, so a second fault before its next work replaces the first.
fn expect_sole_failure(trace: &Trace, step: Option<u32>, fault: Fault) -> Result<(), String> {
    let (Some(step), Some(&process)) = (step, fault.process()) else { return Ok(()) };
    let is_failure = |other: u32| {
        trace.events_of(other).iter().find_map(|event| match event {
            _ if event.process() != Some(process) => None,
            Event::Fault { fault: Fault::Fail { .. }, .. } => Some(true),
            Event::WorkBegan { .. } => Some(false),
            _ => None,
        })
    };
    let neighbours =
        [(0..step).rev().find_map(is_failure), (step + 1..trace.len()).find_map(is_failure)];
    if !neighbours.contains(&Some(true)) {
        return Ok(());
    }

    let name = trace.setup.name(process);
    let next =
        (step..trace.len()).flat_map(|later| trace.events_of(later)).find_map(
            |event| match *event {
                Event::WorkBegan { process: id, work } if id == process => Some(work),
                _ => None,
            },
        );
    let example = match next.filter(|_| trace.setup.is_built_in_saga()) {
        Some(Work::Step(index)) => format!("step {} fails twice", index + 1),
        Some(Work::Compensate(index)) => format!("C{} fails twice", index + 1),
        _ => format!("the next 2 pieces of local work of {name} fail"),
    };
    Err(format!(
        "another fault makes the same work of {name} fail, and the two do not add up; give the number of failures in one sentence, as in `{example}`"
    ))
}
