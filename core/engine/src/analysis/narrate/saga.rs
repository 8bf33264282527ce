//! Describes the events that a saga's services report.

use alloc::{format, string::String};

use coordinator_protocols::protocol::Note;

use crate::{program::SetupExt, trace::Trace};

/// Describes a note, or returns `None` if it is not worth reporting.
pub(super) fn noted(trace: &Trace, note: Note) -> Option<String> {
    let are_several = trace.setup.leaders().len() > 1;
    let of = |saga: u8| if are_several { format!(" of saga {}", saga + 1) } else { String::new() };
    let saga =
        |saga: u8| if are_several { format!("Saga {}", saga + 1) } else { "The saga".into() };
    let step = |saga, step| trace.setup.step_label("Step", step) + &of(saga);
    let is_workflow = trace.setup.workflow().is_some();

    Some(match note {
        Note::Applied { saga, step: own } => format!("{} takes effect.", step(saga, own)),
        Note::Compensated { saga, step: own } => format!("{} is compensated.", step(saga, own)),
        Note::Settled { saga, step: own } => {
            format!("{} counts as compensated, and nothing is undone.", step(saga, own))
        }
        Note::Refused { saga, step: own } if is_workflow => {
            format!("{} is refused.", step(saga, own))
        }
        Note::Refused { saga, step: own } => {
            format!("{} is permanently refused and will never take effect.", step(saga, own))
        }
        Note::Marked { .. } | Note::Unmarked { .. } if is_workflow => return None,
        Note::Marked { step, .. } if trace.setup.program.is_some() => {
            format!("{} holds a reservation.", trace.setup.step_label("Step", step))
        }
        Note::Unmarked { step, .. } if trace.setup.program.is_some() => {
            format!("{} releases its reservation.", trace.setup.step_label("Step", step))
        }
        Note::Marked { saga, .. } if are_several => {
            format!("A semantic lock keeps other sagas out until saga {} has ended.", saga + 1)
        }
        Note::Marked { .. } => {
            "A semantic lock keeps other sagas out until this saga has ended.".into()
        }
        Note::Unmarked { saga, step } => {
            format!("The semantic lock of step {}{} is released.", u16::from(step) + 1, of(saga))
        }
        Note::Parked { saga: own } => {
            format!("{} is parked for manual intervention (dead letter).", saga(own))
        }
        Note::Read { transaction, of: Some(writer), .. } if writer != transaction => {
            format!("{} reads what saga {} has written.", saga(transaction), writer + 1)
        }
        Note::Read { .. }
        | Note::Wrote { .. }
        | Note::Waits { .. }
        | Note::Undid { .. }
        | Note::Keeps
        | Note::Leads { .. }
        | Note::StepsDown
        | Note::Forgot { .. }
        | Note::Broken { .. }
        | Note::Ended { .. } => return None,
    })
}
