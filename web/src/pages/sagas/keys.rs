//! The reference for the keys of a saga file.

use yew::prelude::*;

use super::findings::prose;

const OF_SAGA: [(&str, &str); 6] = [
    ("version: 1", "Required"),
    ("steps:", "The steps, by name. Required"),
    ("defaults:", "The `timeout`, `retries` and `idempotent` of every task"),
    ("handover: Alert", "A task that alerts a person if the saga cannot be undone"),
    ("deadline: 10m", "Starts a rollback when it passes"),
    ("cancellation: true", "The user may cancel, which starts a rollback"),
];

const OF_STEP: [(&str, &str); 7] = [
    (
        "after: [A, B]",
        "The steps to wait for, by default all above. With `after: []`, the step starts at once, in parallel",
    ),
    (
        "compensation: Undo",
        "The task that undoes the step. To give it settings, write `{ name: Undo, retries: forever }`",
    ),
    ("retries: 2", "The attempts after the first, or `forever`. The default is 0"),
    ("timeout: 30s", "The time to wait for a reply. The default is `none`"),
    ("pivot: true", "The one step that cannot be undone"),
    ("effect: false", "The step leaves nothing to undo"),
    ("idempotent: true", "A repeated request has no further effect"),
];

/// Renders the reference, collapsed.
pub(super) fn view() -> Html {
    let list = |title: &'static str, keys: &[(&'static str, &str)]| {
        html! {
            <>
                <p><b>{ title }</b></p>
                <dl>
                    for (key, meaning) in keys {
                        <dt><code>{ *key }</code></dt>
                        <dd>{ prose(meaning) }</dd>
                    }
                </dl>
            </>
        }
    };
    html! {
        <details class="saga-keys">
            <summary>{ "Keys of a saga file" }</summary>
            <div role="group" aria-label="Keys" tabindex="0">
                { list("At the top level", &OF_SAGA) }{ list("In a step", &OF_STEP) }
            </div>
        </details>
    }
}
