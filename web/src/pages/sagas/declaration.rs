//! The declaration that is offered for code that has none.

use coordinator_learn::solution::Language;
use yew::prelude::*;

use super::findings::FindingsProps;
use crate::{
    editor::{files_menu::download, frame::Command},
    platform::clipboard,
    widgets::controls::footer::manual_link,
};

// The names in capitals are undefined, so that a declaration cannot get a verdict until the user
// has replaced them.
const PYTHON: &str = r#"from coordinator_saga import Saga

saga = Saga(
    YOUR_FUNCTION,
    args=[SAMPLE_ARGUMENT],
    steps={STEP: COMPENSATION},
)

if __name__ == "__main__":
    saga.record()
"#;
const JAVASCRIPT: &str = "import { Saga } from './coordinator-saga.mjs';

const saga = new Saga(YOUR_FUNCTION, {
  args: [SAMPLE_ARGUMENT],
  calls: { STEP, COMPENSATION },
  steps: { STEP: 'COMPENSATION' },
});

await saga.record();
";

/// Renders the declaration, with the button that copies it, or downloads it if the browser blocks
/// the clipboard.
pub(super) fn view(props: &FindingsProps, language: Language) -> Html {
    let (declaration, nothing) = match language {
        Language::Python => (PYTHON, "None"),
        Language::JavaScript => (JAVASCRIPT, "null"),
    };

    let done = props.dispatch.reform(move |is_copied| {
        if is_copied {
            Command::Say("Copied the declaration. Paste it below your code.".into()).into()
        } else {
            download("declaration.txt", declaration).into()
        }
    });
    let onclick = move |_| clipboard::copy(declaration, done.clone());

    html! {
        <div class="saga-card" role="group" aria-label="Declaration">
            <p>
                { "Add this below your code, and replace the names in capitals. In " }<code>{ "steps" }</code>
                { ", map each call with an effect to the call that undoes it, or to " }<code>{ nothing }</code>{ "." }
            </p>
            <pre class="saga-code">{ declaration }</pre>
            <div class="saga-actions">
                <button type="button" class="primary" {onclick}>{ "Copy the declaration" }</button>
            </div>
            <p class="about">
                { "This page cannot import your other modules, so define each call in this file. \
                   A declared call never runs, and its body can be empty. See " }
                { manual_link("saga-code", "Sagas as code") }{ " in the manual." }
            </p>
        </div>
    }
}
