//! Overlays on the network view: import errors and notices.

use coordinator_engine::scenario::entry;
use coordinator_explain::report::legible;
use yew::prelude::*;

use super::icon::{Icon, IconButton, icon};
use crate::{
    platform::chunks,
    run::{
        model::labels,
        opening,
        store::{Dispatch, Problem, ViewChange},
    },
    widgets::elsewhere,
};

/// The maximum length of the input quoted in an error.
const MAX_QUOTED: usize = 600;

/// Renders an import error with the input, the cause and a suggested fix.
pub(crate) fn problem_panel(problem: &Problem, dispatch: &Dispatch) -> Html {
    let open = problem.suggestion.and_then(entry).map(|entry| {
        let dispatch = dispatch.clone();
        let onclick = move |_| {
            let dispatch = dispatch.clone();
            let open = move || dispatch.dispatch(opening::action(entry.id, false));
            chunks::with_code_for(entry.id, open);
        };
        html! {
            <button type="button" class="primary" {onclick}>{ format!("Open {}", entry.id) }</button>
        }
    });
    let elsewhere = |destination| {
        let dispatch = dispatch.clone();
        let complain = move |why: &str| dispatch.dispatch(ViewChange::Complain(why.into()));
        elsewhere::button(destination, "", &problem.received, Callback::from(complain))
    };
    let open = open.or_else(|| problem.destination.map(elsewhere));
    let dismiss_class = if open.is_some() { None } else { Some("primary") };

    let received: String = problem.received.chars().take(MAX_QUOTED).collect();
    let length = problem.received.chars().count();
    let dismiss = dispatch.on_click(ViewChange::Dismiss);

    html! {
        <section class="problem" role="alert" aria-labelledby="problem-title">
            <span class="problem-mark">{ icon(Icon::Warning) }</span>
            <div>
                <h2 id="problem-title">{ "The run could not be opened" }</h2>
                <p class="problem-why">{ quoting(&labels::sentence(&legible(&problem.why))) }</p>
                <p class="about">{ format!("Input ({length} characters):") }</p>
                <pre class="received" tabindex="0">
                    { received }
                    if length > MAX_QUOTED { { "…" } }
                </pre>
                <div class="actions">
                    { open }
                    <button type="button" class={dismiss_class} onclick={dismiss}>
                        { "Keep the current run" }
                    </button>
                    <button type="button" popovertarget="picker">{ "Choose a run from the library" }</button>
                </div>
            </div>
        </section>
    }
}

/// Renders a sentence, formatting text between backticks as code.
pub(crate) fn quoting(sentence: &str) -> Html {
    sentence
        .split('`')
        .enumerate()
        .map(|(nth, part)| match nth % 2 {
            0 => html! { part.to_owned() },
            _ => html! { <code>{ part.to_owned() }</code> },
        })
        .collect()
}

/// Renders a notice. Screen readers receive it through the live region.
pub(crate) fn notice(message: &str, dispatch: &Dispatch) -> Html {
    notice_with(message, html! {}, dispatch)
}

/// Like [`notice`], with a link after the message.
pub(crate) fn notice_with(message: &str, link: Html, dispatch: &Dispatch) -> Html {
    let dismiss = dispatch.on_click(ViewChange::Dismiss);
    html! {
        <div class="notice">
            <p>{ quoting(message) }</p>
            { link }
            <IconButton icon={Icon::Cross} name="Close this message" onclick={dismiss} />
        </div>
    }
}
