//! The collapsed list of interventions that only set the order of events.

use yew::prelude::*;

/// Renders the collapsed list with its item count.
pub(crate) fn ordering(count: usize, list: Html) -> Html {
    html! {
        if count > 0 {
            <details class="ordering">
                <summary title="These choices only set the order of concurrent events and do not count as faults.">
                    { format!("Order of events ({count})") }
                </summary>
                { list }
            </details>
        }
    }
}
