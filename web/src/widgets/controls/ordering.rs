//! Interventions that only order events: no faults, so they stand folded away below those.

use yew::prelude::*;

/// A list of them, with their number.
pub fn ordering(count: usize, list: Html) -> Html {
    html! {
        if count > 0 {
            <details class="ordering">
                <summary title="Which event comes next, where several could: no fault is needed for it">
                    { format!("Order of events ({count})") }
                </summary>
                { list }
            </details>
        }
    }
}
