//! The declaration that is offered for code that has none.

use coordinator_learn::solution::Language;
use yew::prelude::*;

use super::{findings::FindingsProps, snippet};
use crate::widgets::controls::footer::manual_link;

// The names in capitals are undefined, so that a declaration cannot get a verdict until the user
// has replaced them.
const PYTHON: &str = r#"from coordinator_saga import Saga, finding, new_id, one_of, returns

saga = Saga(
    YOUR_FUNCTION,
    args=[SAMPLE_ARGUMENT],
    steps={STEP: COMPENSATION},
    results={STEP: RESULT, COMPENSATION: RESULT},
)

if __name__ == "__main__":
    saga.record()
"#;
const JAVASCRIPT: &str = "import { Saga, newId, oneOf, returns } from './coordinator-saga.mjs';

const saga = new Saga(YOUR_FUNCTION, {
  args: [SAMPLE_ARGUMENT],
  calls: { STEP, COMPENSATION },
  steps: { STEP: 'COMPENSATION' },
  results: { STEP: RESULT, COMPENSATION: RESULT },
});

await saga.record();
";

/// Renders the declaration, with the button that copies it.
pub(super) fn view(props: &FindingsProps, language: Language) -> Html {
    let (declaration, nothing, no_result, new_id) = match language {
        Language::Python => (PYTHON, "None", "None", "new_id"),
        Language::JavaScript => (JAVASCRIPT, "null", "undefined", "newId"),
    };

    html! {
        <div class="saga-card" role="group" aria-label="Declaration">
            <p>
                { "Add this below your code, and replace the names in capitals. In " }<code>{ "steps" }</code>
                { ", map each call with an effect to the call that undoes it, or to " }<code>{ nothing }</code>
                { ". In " }<code>{ "results" }</code>{ ", say what each call returns: " }<code>{ no_result }</code>
                { ", " }<code>{ new_id }</code>{ " or a value." }
            </p>
            { snippet::view(props, declaration, "Copy the declaration", "Copied the declaration. Paste it below your code.") }
            <p class="about">
                { "This page cannot import your other modules, so define each call in this file. \
                   A declared call never runs, and its body can be empty. See " }
                { manual_link("saga-code", "Sagas as code") }{ " in the manual." }
            </p>
        </div>
    }
}
