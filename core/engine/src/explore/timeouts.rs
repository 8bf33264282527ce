//! Finds the timeouts in a counterexample that a real deployment might rule out.
//!
//! Only timeouts that the scenario forces are considered. The others happen with the simulator's
//! realistic durations.

use alloc::collections::BTreeMap;

use coordinator_protocols::protocol::{ProcessId, ProcessSet};

use crate::{event::Event, simulate::forced_timeouts, trace::Trace};

/// A timer of a process, identified by its kind.
pub type ProcessTimer = (ProcessId, u8);

/// A timer that fires although a shorter one is due first.
pub struct Overtaking {
    /// The step at which the timer fires.
    pub step: u32,
    /// The timer that fires.
    pub longer: ProcessTimer,
    /// The timer that was due first.
    pub shorter: ProcessTimer,
}

/// A timeout that a perfect failure detector would not cause.
pub struct Suspicion {
    /// The step at which the timer fires.
    pub step: u32,
    /// The process that owns the timer.
    pub process: ProcessId,
    /// The awaited processes that are wrongly suspected.
    pub suspected: ProcessSet,
    /// Whether a message from each of them is in flight. Otherwise they are up and reachable.
    pub is_in_flight: bool,
}

/// Returns the first forced timeout that overtakes a shorter timer.
pub fn overtaking(trace: &Trace) -> Option<Overtaking> {
    let info = trace.scenario.info();
    let length = |kind: u8| u32::from(info.timers[usize::from(kind)].timeouts);

    // Time is counted in timeouts and passes only when a timer fires, because a forced timeout
    // takes no ticks.
    let (mut now, mut deadlines) = (0, BTreeMap::<ProcessTimer, u32>::new());
    for (step, about) in (0..).zip(&trace.steps) {
        for event in trace.events_of(step) {
            match *event {
                Event::Armed { process, timer } if !info.is_interrupt(timer.kind) => {
                    deadlines.insert((process, timer.kind), now + length(timer.kind));
                }
                Event::Disarmed { process, kind } => _ = deadlines.remove(&(process, kind)),
                Event::Crashed { process, .. } => deadlines.retain(|timer, _| timer.0 != process),
                Event::TimedOut { process, timer } => {
                    let longer = (process, timer.kind);
                    let Some(deadline) = deadlines.remove(&longer) else { continue };
                    let overtaken = deadlines.iter().find(|((_, kind), due)| {
                        **due < deadline && length(*kind) < length(timer.kind)
                    });
                    let is_forced = about.intervention.is_some();
                    if is_forced && let Some((&shorter, _)) = overtaken {
                        return Some(Overtaking { step, longer, shorter });
                    }
                    now = now.max(deadline);
                }
                _ => {}
            }
        }
    }

    None
}

/// Returns the first forced timeout that suspects a live process, other than the one in the step
/// `except`.
pub fn suspicion(trace: &Trace, except: Option<u32>) -> Option<Suspicion> {
    let mut others = forced_timeouts(trace).into_iter().filter(|it| except != Some(it.step));
    others.find_map(|it| Suspicion::of(trace, it.step, it.process, it.awaited))
}

impl Suspicion {
    /// Returns `None` if a crash, a partition or a lost message explains why `process` has heard
    /// nothing.
    fn of(trace: &Trace, step: u32, process: ProcessId, awaited: ProcessSet) -> Option<Self> {
        let now = trace.snapshot(step);
        let is_reachable = |other| now.connected(other, process) && now.connected(process, other);
        let has_failed = |other: ProcessId| {
            trace.events_until(step).iter().any(|event| match *event {
                Event::Crashed { process: crashed, .. } => crashed == other || crashed == process,
                Event::Lost { message, .. } => {
                    let message = &trace.messages[message.index()];
                    [(other, process), (process, other)].contains(&(message.from, message.to))
                }
                _ => false,
            })
        };

        if awaited.into_iter().any(|it| !now.processes[it.index()].up) {
            return None;
        }

        let senders = now.flights.iter().filter(|it| it.to == process).map(|it| it.from);
        let late: ProcessSet =
            senders.filter(|it| awaited.contains(*it) && now.connected(*it, process)).collect();
        let is_in_flight = !late.is_empty();
        let suspected = if is_in_flight { late } else { awaited };
        let is_wrong =
            is_in_flight || awaited.into_iter().all(|it| is_reachable(it) && !has_failed(it));
        (is_wrong && !suspected.is_empty()).then_some(Self {
            step,
            process,
            suspected,
            is_in_flight,
        })
    }
}
