//! The retry of a store's aborted transactions.

#[cfg(test)]
mod tests;

use coordinator_engine::{analysis::history::History, scenario::Link};
use coordinator_explain::story::{Ending, Retry};
use coordinator_protocols::protocol::Level;

use crate::run::{
    model::run::Run,
    store::{Action, Edit},
};

/// Returns the label and the action of the button that opens a retry at its first statement.
pub(super) fn button(run: &Run, retry: &Retry, play: bool) -> (String, Action) {
    let names = run.trace.setup.display_names(retry.clients());
    let label = match retry.clients().len() {
        1 => format!("Play {names}’s retry"),
        _ => format!("Play the retries of {names}"),
    };

    let link = Link { cursor: Some(retry.cursor()), ..Link::new(retry.scenario().clone()) };
    (label, Action::Edit(Edit::OpenOwn { link: link.into(), play }))
}

/// Returns whether some transactions of a run have aborted, but each of them has committed on its
/// retry.
pub(super) fn completes(run: &Run) -> bool {
    if run.explanation().result != Ending::Mixed || Level::of(&run.trace.setup).is_none() {
        return false;
    }

    let Some(history) = History::at(&run.trace, run.end()) else { return false };
    let settled = history.committed().len() + history.retried().len();
    settled as usize == history.transactions.len()
}
