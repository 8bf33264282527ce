//! The source editor: a transparent text area on top of a syntax-highlighted copy.

use core::ops::Range;
use std::rc::Rc;

use coordinator_core::{
    lab::{Class, Severity},
    num::bounded,
};
use coordinator_worker::messages::Remark;
use wasm_bindgen::JsCast;
use web_sys::{HtmlElement, HtmlTextAreaElement};
use yew::prelude::*;

use super::{
    completion::{Answer, Completion},
    document::Document,
    layer::{self, Piece},
    typing::{self, Change, in_bytes, in_units},
};
use crate::{
    hooks::use_keys,
    platform::{focus, text_area},
};

/// The id of the field.
pub(super) const FIELD: &str = "program";
/// The id of the hint that explains how to leave the editor.
const HINT: &str = "program-keys";
/// The id of the suggestion list.
const OFFER: &str = "program-words";

/// The properties of an [`Editor`].
#[derive(Clone, PartialEq, Properties)]
pub(super) struct EditorProps {
    pub(super) document: Document,
    /// The one-based line that the run executed last.
    pub(super) acting: Option<u32>,
    /// The digest of that run.
    pub(super) run: u32,
    /// The one-based line that the open stage asks the learner to edit.
    pub(super) to_edit: Option<u32>,
    /// The source annotations from searches.
    pub(super) remarks: Rc<[Remark]>,
    /// Called with the source after every edit.
    pub(super) on_type: Callback<String>,
}

/// Renders the source editor.
#[component]
pub(super) fn Editor(props: &EditorProps) -> Html {
    let Document { text, problems, .. } = &props.document;
    let read_only = props.document.is_read_only();
    let lines =
        use_memo((text.clone(), problems.clone()), |(text, problems)| layer::lines(text, problems));
    use_acting_line_in_sight(props.run, props.acting);
    // After Escape the next Tab goes on to the next control.
    let leaves = use_state_eq(|| false);
    // The words that are offered, and the place of the one that is chosen.
    let offer = use_state_eq(|| None::<(Completion, Option<usize>)>);
    use_cursor_in_sight(text, offer.as_ref().map(|(completion, _)| completion.start));
    let onkeydown = {
        let (leaves, offer) = (leaves.clone(), offer.clone());
        Callback::from(move |event: KeyboardEvent| {
            if let Some((completion, chosen)) = &*offer
                && let Some(answer) = completion.on_key(&event.key(), *chosen)
            {
                event.prevent_default();
                offer.set(match answer {
                    Answer::Choose(place) => Some((completion.clone(), Some(place))),
                    Answer::Close => None,
                    Answer::Write(word) => {
                        complete(completion, &word);
                        None
                    }
                });
                return;
            }
            if event.key() != "Shift" {
                offer.set(None);
            }
            let leaving = *leaves && event.key() == "Tab";
            leaves.set(event.key() == "Escape" || (*leaves && event.key() == "Shift"));
            if !leaving && !read_only {
                on_key(&event);
            }
        })
    };
    let oninput = {
        let (on_type, offer) = (props.on_type.clone(), offer.clone());
        Callback::from(move |event: InputEvent| {
            let field = event.target().and_then(|it| it.dyn_into::<HtmlTextAreaElement>().ok());
            let Some(field) = field else { return };
            let text = field.value();
            // What is pasted or taken out is no word that has begun.
            let types =
                event.input_type() == "insertText" && event.data().is_some_and(|it| it.len() == 1);
            let end = in_bytes(&text, text_area::selected(&field).end);
            offer.set(Completion::at(&text, end).filter(|_| types).map(|found| (found, None)));
            on_type.emit(text);
        })
    };
    let onblur = {
        let (leaves, offer) = (leaves.clone(), offer.clone());
        Callback::from(move |_: FocusEvent| {
            leaves.set(false);
            offer.set(None);
        })
    };
    let onpointerdown = {
        let offer = offer.clone();
        Callback::from(move |_: PointerEvent| offer.set(None))
    };
    let hint = hint(read_only, *leaves, offer.as_ref());
    let chosen = offer.as_ref().and_then(|(_, chosen)| *chosen).map(option_id);
    html! {
        <div class="editor">
            <div class="paper" style={format!("--digits:{}", lines.len().to_string().len())}>
                <div class="layer" aria-hidden="true">
                    for (number, pieces) in (1_u32..).zip(lines.iter()) {
                        <LayerLine key={number} {number} pieces={pieces.clone()}
                            acts={props.acting == Some(number)} to_edit={props.to_edit == Some(number)}
                            has_remark={props.remarks.iter().any(|remark| remark.line == number)} />
                    }
                </div>
                <textarea id={FIELD} data-opens-links="" aria-label="Protocol" aria-describedby={HINT} readonly={read_only}
                    value={text.to_string()} wrap="off" spellcheck="false" autocapitalize="off"
                    autocomplete="off" aria-autocomplete="list" aria-controls={offer.as_ref().map(|_| OFFER)}
                    aria-activedescendant={chosen} {oninput} {onkeydown} {onblur} {onpointerdown} />
                if let Some((completion, chosen)) = &*offer {
                    { offered(completion, *chosen) }
                }
            </div>
            <p id={HINT} class="visually-hidden" role="status">{ hint }</p>
        </div>
    }
}

/// Describes the current effect of Tab.
fn hint(read_only: bool, leaves: bool, offer: Option<&(Completion, Option<usize>)>) -> String {
    match offer {
        _ if read_only => "This program is read-only.".into(),
        Some((completion, chosen)) => {
            format!("Press Tab to insert {}.", completion.words[chosen.unwrap_or(0)])
        }
        None if leaves => "Tab now moves to the next control.".into(),
        None => "Tab indents. To leave the editor, press Escape and then Tab.".into(),
    }
}

/// Returns the element id of a suggestion.
fn option_id(place: usize) -> String {
    format!("{OFFER}-{place}")
}

/// Renders the suggestions below the current word.
fn offered(completion: &Completion, chosen: Option<usize>) -> Html {
    let word = |(place, word): (usize, &String)| {
        let onpointerdown = {
            let (completion, word) = (completion.clone(), word.clone());
            Callback::from(move |event: PointerEvent| {
                // The field keeps the focus.
                event.prevent_default();
                complete(&completion, &word);
            })
        };
        let selected = (chosen == Some(place)).to_string();
        html! { <li key={place} id={option_id(place)} role="option" aria-selected={selected} {onpointerdown}>{ word }</li> }
    };
    let style = format!("--line:{};--column:{}", completion.line, completion.column);
    html! {
        <ul id={OFFER} class="offered" role="listbox" aria-label="Completions" {style}>
            { for completion.words.iter().enumerate().map(word) }
        </ul>
    }
}

/// Replaces the current word with a suggestion.
fn complete(completion: &Completion, word: &str) {
    if let Some(field) = field() {
        let text = field.value();
        write_over(&text, completion.start..completion.end, word);
    }
}

/// The properties of a [`LayerLine`].
#[derive(Clone, PartialEq, Properties)]
struct LayerLineProps {
    number: u32,
    pieces: Rc<[Piece]>,
    /// Whether the run executed this line last.
    acts: bool,
    to_edit: bool,
    /// Whether a search annotated this line.
    has_remark: bool,
}

/// Renders a highlighted line. Unchanged lines are not rendered again.
#[component]
fn LayerLine(props: &LayerLineProps) -> Html {
    let worst = props.pieces.iter().filter_map(|piece| piece.mark).min_by_key(|mark| match mark {
        Severity::Error => 0,
        Severity::Warning => 1,
    });
    let class = classes!(
        "line",
        props.acts.then_some("acts"),
        props.to_edit.then_some("to-edit"),
        props.has_remark.then_some("has-remark"),
        worst.map(mark_class)
    );
    html! {
        <div {class} data-number={props.number.to_string()}>
            for piece in props.pieces.iter() {
                <span class={classes!(piece.class.map(class_of), piece.mark.map(mark_class))}>{ &piece.text }</span>
            }
        </div>
    }
}

const fn class_of(class: Class) -> &'static str {
    match class {
        Class::Keyword => "is-keyword",
        Class::Message => "is-message",
        Class::State => "is-state",
        Class::Name => "is-name",
        Class::Literal => "is-literal",
        Class::Comment => "is-comment",
        Class::Symbol => "is-symbol",
    }
}

/// Returns the CSS class for an error or warning.
pub(super) const fn mark_class(severity: Severity) -> &'static str {
    match severity {
        Severity::Error => "has-error",
        Severity::Warning => "has-warning",
    }
}

/// Scrolls to the executing line as the user steps through a run. Loading a new run does not scroll, so that an edit
/// stays visible after it is checked.
#[hook]
fn use_acting_line_in_sight(run: u32, acting: Option<u32>) {
    let seen = use_mut_ref(|| run);
    use_effect_with((run, acting), move |(run, acting)| {
        let has_come = seen.replace(*run) != *run;
        let writes = focus::active().is_some_and(|element| element.id() == FIELD);
        if acting.is_some() && !writes && !has_come {
            focus::show_first(".layer .acts");
        }
    });
}

/// Scrolls the caret's line and the suggestions fully into view. Browsers reveal only part of the line.
#[hook]
fn use_cursor_in_sight(text: &Rc<str>, offered: Option<usize>) {
    use_effect_with((text.clone(), offered), |(text, offered)| {
        let Some(field) = field().filter(|_| focus::active().is_some_and(|it| it.id() == FIELD))
        else {
            return;
        };
        let before = in_bytes(text, text_area::selected(&field).end);
        let line = text[..before].matches('\n').count() + 1;
        focus::show_first(&format!(".layer .line:nth-child({line})"));
        if offered.is_some() {
            focus::show_first(".offered");
        }
    });
}

/// Handles the keys that behave differently in an editor than in a plain text area.
fn on_key(event: &KeyboardEvent) {
    let field = event.target().and_then(|it| it.dyn_into::<HtmlTextAreaElement>().ok());
    let Some(field) = field.filter(|_| !use_keys::is_command(event) && !event.is_composing())
    else {
        return;
    };
    let (text, selected) = (field.value(), text_area::selected(&field));
    let selected = in_bytes(&text, selected.start)..in_bytes(&text, selected.end);
    if let Some(Change { range, text: with }) =
        typing::of_key(&event.key(), event.shift_key(), &text, selected)
    {
        event.prevent_default();
        let start = in_units(&text, range.start);
        text_area::write(&field, start..in_units(&text, range.end), &with);
        if event.key() == "Tab" && with.contains('\n') {
            text_area::select(&field, start..start + in_units(&with, with.len()));
        }
    }
}

/// Replaces a byte range in a way that the browser can undo.
pub(super) fn write_over(text: &str, part: Range<usize>, with: &str) {
    if let Some(field) = field() {
        text_area::write(&field, in_units(text, part.start)..in_units(text, part.end), with);
    }
}

/// Selects a byte range and scrolls to its one-based line.
pub(super) fn show(text: &str, part: Range<usize>, line: u32) {
    if let Some(field) = field() {
        text_area::select(&field, in_units(text, part.start)..in_units(text, part.end));
        focus::show_first(&format!(".layer .line:nth-child({line})"));
    }
}

/// Shows a line, counted from 1.
pub(super) fn show_line(text: &str, line: u32) {
    let before = text.split_inclusive('\n').take(line.saturating_sub(1) as usize);
    let start = before.map(str::len).sum::<usize>();
    let length = text[start..].lines().next().map_or(0, str::len);
    show(text, start..start + length, line);
}

/// Centres a one-based line and puts the caret at its end, without taking focus. Returns `false` if the editor is hidden.
pub(super) fn reveal(text: &str, line: u32) -> bool {
    let find = |selector: &str| focus::stops(selector).pop()?.dyn_into::<HtmlElement>().ok();
    let row = find(&format!(".layer .line:nth-child({line})"));
    let (Some(field), Some(editor), Some(row)) = (field(), find(".editor"), row) else {
        return false;
    };
    let end: usize = text.lines().take(line as usize).map(|line| line.len() + 1).sum();
    let caret = bounded(in_units(text, end.saturating_sub(1)));
    // A text area always accepts a selection.
    let _ = field.set_selection_range(caret, caret);
    editor.set_scroll_top(row.offset_top() - editor.client_height() / 2);
    editor.client_height() > 0
}

fn field() -> Option<HtmlTextAreaElement> {
    let document = web_sys::window()?.document()?;
    document.get_element_by_id(FIELD)?.dyn_into().ok()
}
