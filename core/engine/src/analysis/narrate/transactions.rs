//! Describes the events that a transactional store reports.

use alloc::{format, string::String};

use coordinator_protocols::protocol::{Decision, Note, ProcessId};

use crate::{analysis::verdict, trace::Trace};

/// Describes a note, or returns `None` if it is not worth reporting.
pub(super) fn noted(trace: &Trace, process: ProcessId, note: Note) -> Option<String> {
    let name = |id: u8| trace.setup.display_name(ProcessId(id));
    let key = |key: u8| verdict::key(trace, key);
    let here = trace.setup.display_name(process);

    Some(match note {
        Note::Read { transaction, key: at, of: None } => {
            format!("{} reads the initial value of {}.", name(transaction), key(at))
        }
        Note::Read { transaction, key: at, of: Some(writer) } if writer == transaction => {
            format!("{} reads its own write of {}.", name(transaction), key(at))
        }
        Note::Read { transaction, key: at, of: Some(writer) } => {
            format!(
                "{} reads the value of {} written by {}.",
                name(transaction),
                key(at),
                name(writer)
            )
        }
        Note::Wrote { transaction, key: at } => {
            format!("{} writes {}.", name(transaction), key(at))
        }
        Note::Waits { transaction, key: at } => {
            format!("{} waits for the lock on {}.", name(transaction), key(at))
        }
        Note::Undid { transaction } => {
            format!("{here} has undone its changes for {}.", name(transaction))
        }
        Note::Ended { transaction, decision: Decision::Commit } => {
            format!("{} is committed at {here}.", name(transaction))
        }
        Note::Ended { transaction, decision: Decision::Abort } => {
            format!("{} is aborted at {here}.", name(transaction))
        }
        Note::Applied { .. }
        | Note::Compensated { .. }
        | Note::Settled { .. }
        | Note::Marked { .. }
        | Note::Unmarked { .. }
        | Note::Refused { .. }
        | Note::Parked { .. }
        | Note::Keeps
        | Note::Leads { .. }
        | Note::StepsDown
        | Note::Forgot { .. }
        | Note::Broken { .. } => return None,
    })
}
