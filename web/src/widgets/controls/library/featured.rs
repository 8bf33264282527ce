//! The runs that the library opens with.

use coordinator_engine::scenario::entry;
use yew::prelude::*;

use super::{LibraryProps, item};

/// The id of each run, and a line for a reader who does not know its protocol yet.
const FEATURED: [(&str, &str); 8] = [
    ("2pc-commit", "Two-phase commit: one order, three databases."),
    ("2pc-coordinator-crash", "Two-phase commit: everyone is left waiting."),
    ("3pc-split-brain", "Three-phase commit: one commits, another aborts."),
    ("paxos-commit-replicated-leader-crash", "Paxos Commit: a standby finishes the order."),
    ("checkout-payment-declined", "Orchestrated saga: a finished step is undone."),
    ("m16-key-after-effect", "Orchestrated saga: a retry charges the card twice."),
    ("m21-no-outbox", "Choreographed saga: paid for, never shipped."),
    ("checkout-lost-update", "Two sagas at once: the stock count ends up wrong."),
];

/// Renders the featured runs.
pub(super) fn featured(props: &LibraryProps) -> Html {
    let run = |(id, about)| Some(item(entry(id)?, about, props));
    html! {
        <section class="library-featured">
            <h2>{ "Start with one of these" }</h2>
            <ul>{ for FEATURED.into_iter().filter_map(run) }</ul>
        </section>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_featured_run_is_in_the_library() {
        for (id, _) in FEATURED {
            assert_eq!(entry(id).map(|it| it.id), Some(id));
        }
    }
}
