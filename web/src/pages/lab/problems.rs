//! Lists errors, warnings and notes, each linked to its location in the source.

use coordinator_lab::Diagnostic;
use coordinator_worker::messages::Remark;
use yew::prelude::*;

use super::state::State;
use crate::{
    editor::{
        document::Document,
        problems::{item, place},
    },
    run::model::labels,
    widgets::controls::icon::{Icon, icon},
};

/// Renders the diagnostics that are not hidden, or a message that there are none, and the remarks
/// from searches.
pub(super) fn problems(state: &State, problems: &[Diagnostic], remarks: &[Remark]) -> Html {
    let document = &state.document;
    let hidden = state.parsed.problems.len() - problems.len();
    let is_wrong = state.parsed.program.is_none();
    let count = match (problems.len(), is_wrong) {
        (0, _) => "No errors".into(),
        (count, true) => labels::count(count, "error", "errors"),
        (count, false) => labels::count(count, "warning", "warnings"),
    };
    let about = match (problems.is_empty(), is_wrong) {
        (true, _) => "",
        (false, true) => "Fix the errors to run the program.",
        (false, false) if hidden > 0 => "",
        (false, false) => "You can still run and check the program.",
    };
    html! {
        <section class="problems" aria-label="Errors and warnings">
            <p class="problems-head" role="status">
                { icon(if problems.is_empty() { Icon::Check } else { Icon::Warning }) }
                <strong>{ count }</strong>
                <span class="about">{ about }</span>
                if hidden > 0 {
                    <span class="about" title="You can solve this stage without fixing these warnings. Leave the stage to see them.">
                        { format!("({} hidden)", labels::count(hidden, "unrelated warning", "unrelated warnings")) }
                    </span>
                }
            </p>
            if !problems.is_empty() || !remarks.is_empty() {
                <ol>
                    { for problems.iter().enumerate().map(|it| item(document.text(), document.is_read_only(), it)) }
                    { for remarks.iter().map(|it| remark(document, it)) }
                </ol>
            }
        </section>
    }
}

/// Renders a remark from a search.
fn remark(document: &Document, Remark { line, start, end, words }: &Remark) -> Html {
    let part = *start as usize..*end as usize;
    let code = document.text().get(part.clone()).and_then(|code| code.lines().next());
    let code = code.unwrap_or_default().trim_end_matches([' ', '{']);
    html! {
        <li class="has-remark">
            { place(document.text(), "Note", (*line, part), &format!("`{code}` {words}")) }
        </li>
    }
}
