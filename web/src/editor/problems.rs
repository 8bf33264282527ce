//! An error, warning or note, linked to its location in the source.

use std::{ops::Range, rc::Rc};

use coordinator_lab::{Diagnostic, Severity};
use yew::prelude::*;

use super::code_editor;
use crate::widgets::controls::{notices::quoting, term::term};

/// Renders a message that links to its source location.
pub(crate) fn place(
    text: &Rc<str>,
    kind: &str,
    (line, part): (u32, Range<usize>),
    words: &str,
) -> Html {
    let text = text.clone();
    let onclick = Callback::from(move |_: MouseEvent| code_editor::select(&text, part.clone()));
    html! {
        <button type="button" class="place" {onclick}>
            <span class="visually-hidden">{ kind }{ ", line " }</span>
            <span class="at">{ line }</span>
            <span>{ quoting(words) }</span>
        </button>
    }
}

/// Renders a diagnostic of `text`, with the button for its fix.
pub(crate) fn item(
    text: &Rc<str>,
    is_read_only: bool,
    (nth, problem): (usize, &Diagnostic),
) -> Html {
    let Diagnostic { severity, span, message, fix, concept } = problem;
    let part = span.start as usize..span.end as usize;

    let fix = if is_read_only { None } else { fix.clone() };
    let fix_button = fix.map(|fix| {
        let text = text.clone();
        let name =
            if fix.text.is_empty() { "Remove".into() } else { format!("Use {}", fix.text.trim()) };
        let onclick = Callback::from(move |_: MouseEvent| {
            code_editor::replace(&text, fix.span.start as usize..fix.span.end as usize, &fix.text);
        });
        html! { <button type="button" class="plain" {onclick}>{ name }</button> }
    });

    let (kind, class) = match severity {
        Severity::Error => ("Error", "has-error"),
        Severity::Warning => ("Warning", "has-warning"),
    };
    html! {
        <li key={nth} {class}>
            { place(text, kind, (span.at.line, part), message) }
            { fix_button }
            if let Some(concept) = concept {
                <small>{ term(concept, "Why") }</small>
            }
        </li>
    }
}
