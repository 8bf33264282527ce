//! The example comparisons.

use yew::prelude::*;

use crate::{routes::compare::of_runs, run::model::run::Run};

/// The headline of each example, and its runs. The first run is the library run that supplies the
/// faults.
const EXAMPLES: [(&str, &[&str]); 5] = [
    ("The coordinator crashes after the votes", &["2pc-coordinator-crash", "3pc", "paxos-commit"]),
    ("The network splits after the votes", &["3pc-split-brain", "2pc"]),
    ("One participant votes NO", &["2pc-abort", "2pc-pa"]),
    ("The last step of a saga is refused", &["saga-refused-late", "saga-choreographed"]),
    ("The payment service is down for a while", &["checkout-2pc-payment-down", "checkout"]),
];

/// Returns the URL of the first example.
pub(super) fn first_url() -> String {
    of_runs(EXAMPLES[0].1)
}

/// Returns the headline of the example whose faults `run` supplies.
pub(super) fn headline(run: &Run) -> Option<&'static str> {
    let id = run.entry?.id;
    EXAMPLES.iter().find(|(_, runs)| runs[0] == id).map(|(headline, _)| *headline)
}

/// Renders a list of links to the examples.
pub(super) fn links() -> Html {
    html! { <ul>for (headline, runs) in EXAMPLES { <li><a href={of_runs(runs)}>{ headline }</a></li> }</ul> }
}
