//! Searches for the fix of a run in the page itself, so that an embed needs no worker.

use std::{rc::Rc, task::Poll};

use coordinator_explain::story::{Ending, Fix, FixSearch};
use yew::prelude::*;

use super::use_sliced::{Slices, use_sliced};
use crate::run::model::run::Run;

/// Returns the fix of a run, if the search finds one. Without `is_wanted`, there is none.
#[hook]
pub(crate) fn use_fix(run: &Rc<Run>, is_wanted: bool) -> Poll<Option<Rc<Fix>>> {
    // A run that can have no fix is known at once, so that its conclusion does not wait.
    let is_wrong =
        matches!(run.explanation().result, Ending::Violated | Ending::Anomaly | Ending::Blocked);
    let may_apply = is_wanted && is_wrong && run.scenario().program.is_none();

    let found = use_sliced(run, may_apply, search);
    if may_apply { found } else { Poll::Ready(None) }
}

async fn search(run: &Run, slices: &Slices) -> Option<Fix> {
    slices.pause().await?;
    let mut search = FixSearch::new(&run.trace);
    while search.advance() {
        slices.pause().await?;
    }
    search.finish()
}
