//! Describes the cases that a recording covers, and those that it does not.

use super::{outcomes::has_run, recording::Recording};
use crate::{
    error::{printable, quoted},
    words::listed,
};

/// Returns the bounds of the recording, each without a final full stop.
pub(super) fn all(recording: &Recording) -> Vec<String> {
    let own = recording.notes.iter().map(|it| printable(it.trim_end_matches('.')));
    let mut notes: Vec<String> = own.collect();
    notes.extend(waivers(recording).map(|it| format!("The declaration says that {it}")));
    let calls = if recording.pasted {
        "Everything that the source does not define was a stand-in, so nothing real was called. A stand-in accepts any call and has every field, which can hide a mistake"
    } else {
        "The function was run, and so was every call in it that is not declared. Only the declared calls were made to fail"
    };
    notes.extend(has_run(recording).then(|| calls.into()));
    notes
}

/// Returns the failures that the declaration rules out, as a clause.
pub(super) fn waivers(recording: &Recording) -> Option<String> {
    if recording.infallible {
        return Some("no failure needs to reach the code".into());
    }
    let calls = recording.declared.iter().filter(|it| it.timeout_removed);
    let names: Vec<String> = calls.map(|it| quoted(&it.name)).collect();
    match names.as_slice() {
        [] => None,
        [only] => Some(format!("{only} never times out")),
        _ => Some(format!("{} never time out", listed(&names, "and"))),
    }
}
