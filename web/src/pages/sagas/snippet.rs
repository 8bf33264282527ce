//! A part of a declaration for the user to copy and fill in.

use coordinator_saga::MachineReview;
use yew::prelude::*;

use super::findings::{FindingsProps, prose};
use crate::{
    editor::{files_menu::download, frame::Command},
    platform::clipboard,
};

/// Renders the snippets of a review.
pub(super) fn all(props: &FindingsProps, review: &MachineReview) -> Html {
    html! {
        for snippet in &review.snippets {
            <div class="saga-card" role="group" aria-label="To add to the declaration">
                <p>{ prose(&snippet.instruction) }</p>
                { view(props, &snippet.code, "Copy", "Copied. Paste it into your declaration.") }
            </div>
        }
    }
}

/// Renders code with the button that copies it, or downloads it if the browser blocks the
/// clipboard. `copied` is the notice that follows a copy.
pub(super) fn view(props: &FindingsProps, code: &str, label: &str, copied: &'static str) -> Html {
    let text = AttrValue::from(code.to_owned());
    let saved = text.clone();
    let done = props.dispatch.reform(move |is_copied| {
        if is_copied {
            Command::say(copied.into()).into()
        } else {
            download("declaration.txt", &saved).into()
        }
    });
    let onclick = move |_| clipboard::copy(&text, done.clone());

    html! {
        <>
            <pre class="saga-code">{ code }</pre>
            <div class="saga-actions">
                <button type="button" class="primary" {onclick}>{ label }</button>
            </div>
        </>
    }
}
