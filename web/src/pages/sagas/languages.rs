//! The supported languages, for text that may be in another one.

use yew::prelude::*;

use super::{findings::FindingsProps, state::Action};
use crate::editor::saved::{Draft, examples};

/// The id of the template that the user is offered.
const SAGA_FILE: &str = "order";

/// Renders the supported languages and the offer of a saga file, unless the text is known to be in
/// one of them.
pub(super) fn offer(props: &FindingsProps) -> Option<Html> {
    let draft = props.draft.as_ref()?;
    let template = examples().find(|template| template.id == SAGA_FILE)?;
    // Java and C# can resemble TypeScript, so undeclared code may be in another language too.
    (draft.is_undeclared() || draft.is_foreign()).then(|| html! {
        <div class="saga-card" role="group" aria-label="Supported languages">
            <p>{ "This page checks definitions for AWS Step Functions and Seata, and functions in Python, JavaScript and TypeScript." }</p>
            <p>{ "For any other language, or for a design in words, list the steps and their compensations in a saga file." }</p>
            <div class="saga-actions">
                { props.button("Start a saga file", "", Action::Replace(Draft::of_template(template))) }
            </div>
        </div>
    })
}

/// Returns whether the error of a draft only says that text in another language is not a
/// definition.
pub(super) fn is_beside_the_point(draft: &Draft) -> bool {
    // The importers have their own advice for the formats that they recognise, such as BPMN.
    draft.is_foreign() && !coordinator_saga::is_unsupported_format(&draft.source)
}
