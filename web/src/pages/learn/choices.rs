//! The parts that the forms of exercises share.

use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

use crate::{
    platform::{focus, pending_effects},
    widgets::rich_text::rich,
};

/// Renders the choices of exercise `id`, each a label and its index. The question must have the id
/// `<id>-ask`.
pub(super) fn choices<'a>(
    id: &str,
    labels: impl IntoIterator<Item = (&'a str, usize)>,
    chosen: Option<usize>,
    disabled: bool,
    on_choose: &Callback<usize>,
) -> Html {
    html! {
        <div role="radiogroup" aria-labelledby={format!("{id}-ask")}>
            for (label, index) in labels {
                <label key={index} class="choice">
                    <input type="radio" name={format!("{id}-choice")} {disabled} checked={chosen == Some(index)}
                        onchange={on_choose.reform(move |_| index)} />
                    { rich(label) }
                </label>
            }
        </div>
    }
}

/// Renders the alert for a form that was submitted empty. `request` is an imperative, such as
/// "Choose an answer".
pub(super) fn no_answer(request: &str) -> Html {
    html! { <p role="alert">{ format!("{request} first, even if it is only a guess.") }</p> }
}

/// Scrolls to the element whose `data-verdict` is `id`, once it has been rendered. It follows the
/// button that submits the answer, which may be at the edge of the window.
pub(super) fn show_verdict(id: &str) {
    let selector = format!("[data-verdict=\"{id}\"]");
    spawn_local(async move {
        pending_effects::flush();
        focus::show_first(&selector);
    });
}
