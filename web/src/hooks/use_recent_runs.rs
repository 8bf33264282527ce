//! Saves the user's recent runs in local storage.

use std::rc::Rc;

use coordinator_engine::scenario::Link;
use yew::prelude::*;

use crate::{
    platform::{keys, storage},
    run::model::{
        headline,
        recent_runs::{RecentRun, RecentRuns},
        run::Run,
    },
};

/// Loads the recent runs, or returns an empty list if storage is unavailable.
pub(crate) fn stored() -> RecentRuns {
    storage::read(keys::RECENT_RUNS).map_or_default(|text| RecentRuns::from_text(&text))
}

/// Saves the recent runs, if storage is available.
pub(crate) fn keep(runs: &RecentRuns) {
    storage::keep(keys::RECENT_RUNS, &runs.to_text());
}

/// Saves the open run, unless it is a library run. `line` identifies a series of edits, of which
/// only the latest is kept. Nothing is saved while `line` is `None`.
#[hook]
pub(crate) fn use_recent_runs(run: &Rc<Run>, line: Option<(u32, u32)>) {
    // The series of edits and the link code of the last run that this hook saved.
    let last = use_mut_ref(|| None::<((u32, u32), String)>);
    use_effect_with((run.clone(), line.is_some()), move |(run, _)| {
        let Some(line) = line else { return };
        if run.entry.is_some() {
            return;
        }

        let code = Link::new(run.scenario().clone()).code();
        let mut runs = stored();
        if runs.0.iter().any(|other| other.code == code) {
            return;
        }

        let replaced = last.take().filter(|(of, _)| *of == line).map(|(_, code)| code);
        let title = headline::one_line(run);
        runs.add(RecentRun { code: code.clone(), title }, replaced.as_deref());
        keep(&runs);
        last.replace(Some((line, code)));
    });
}
