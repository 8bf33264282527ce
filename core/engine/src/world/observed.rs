//! The observable forms of effects and states.

use alloc::vec::Vec;

use coordinator_protocols::protocol::{
    Effect, Hooks, MessageInfo, ProcessId, RecordInfo, Setup, Status,
};

use super::Observer;
use crate::event::{Event, Planned};

/// Reports that a process has gone from the status `shown` through `passed` to `status`.
pub(super) fn reveal(
    process: ProcessId,
    shown: &mut Status,
    passed: Vec<Status>,
    status: Status,
    out: &mut dyn Observer,
) {
    // A state that equals the placeholder of a restart must be shown too, or it would never be judged.
    let needs_repeat = !passed.is_empty() || status == Status::unobserved(Status::RECOVERING);
    let mut was = shown.outcome_status;
    for status in passed {
        let next = status.outcome_status;
        out.see_aside(Event::Changed { process, status, was });
        was = next;
    }

    if status != *shown {
        if out.watches() {
            out.see(Event::Changed { process, status: status.clone(), was });
        }
        *shown = status;
    } else if needs_repeat {
        out.see_aside(Event::Changed { process, status, was });
    }
}

pub(super) fn wrote<R: RecordInfo>(process: ProcessId, record: &R, forced: bool) -> Event {
    Event::Wrote { process, name: record.name(), purpose: record.purpose(), forced }
}

/// Returns the observable form of a queued effect, or `None` for timers and notes.
pub(crate) fn planned<P: Hooks>(
    setup: &Setup,
    effect: &Effect<P::Message, P::Record>,
) -> Option<Planned> {
    match effect {
        Effect::Send { to, message, .. } => {
            Some(Planned::Send { to: *to, name: message.name_in(setup) })
        }
        Effect::Force(record) => Some(Planned::Write { name: record.name(), forced: true }),
        Effect::Append(record) => Some(Planned::Write { name: record.name(), forced: false }),
        Effect::Perform(work) => Some(Planned::Work(*work)),
        Effect::Arm(_) | Effect::Disarm(_) | Effect::Note(_) => None,
    }
}
