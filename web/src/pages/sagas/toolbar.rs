//! The top of the page: the headline, the open file, the buttons and the notice.

use std::rc::Rc;

use coordinator_learn::solution::Language;
use coordinator_saga::Code;
use yew::prelude::*;

use super::{
    Store, emit,
    findings::prose,
    headline::{self, Tone},
    on,
    opening::open_files,
    state::{Action, Offer, Pane, State},
};
use crate::{
    editor::{
        files_menu::{self, item},
        frame::Command,
        saved::{Draft, Location, examples},
        versions::Versions,
    },
    platform::clipboard,
    routes,
    run::model::labels,
    widgets::controls::{
        footer::manual_link,
        icon::{Icon, icon},
    },
};

/// Renders the headline and the buttons.
pub(super) fn view(state: &Store, dispatch: &Callback<Action>) -> Html {
    let (is_starting, versions) =
        (state.front == Pane::Start, state.document.saved.versions.clone());
    let open = (state.shared.is_none() && !state.draft.is_blank()).then(|| state.draft.clone());
    let is_ready = state.check.current().is_some() && !state.check.is_searching();
    html! {
        <div class="saga-head">
            <div class="saga-title">
                if is_starting {
                    <h1>{ "Can your saga end half done?" }</h1>
                    <p>{ "Try every failure of its steps, and get a fix for each defect. The file stays in your browser." }</p>
                } else {
                    <div role="status">{ answer(state) }</div>
                    <p>{ origin(state) }</p>
                }
                if state.shared.is_none() && let Some(failure) = files_menu::failure(&state.document.saved) {
                    <p class="error" role="alert">{ failure }</p>
                }
            </div>
            if !is_starting || !versions.all().is_empty() {
                <div class="saga-actions">
                    { files_menu::button() }
                    <Menu {versions} {open} dispatch={dispatch.clone()} />
                    if !is_starting {
                        { file_picker("Open another file", dispatch) }
                        <button type="button" disabled={!is_ready} onclick={copy_report(state, dispatch)}>{ "Copy report" }</button>
                    }
                </div>
            }
        </div>
    }
}

fn answer(state: &State) -> Html {
    let (tone, text) = headline::of(state);
    let (class, shape) = match tone {
        Tone::Pending => ("pending", Icon::Open),
        Tone::Passed => ("none", Icon::Check),
        Tone::NothingFound => ("tried", Icon::Open),
        Tone::Open => ("limit", Icon::Warning),
        Tone::Failed => ("found", Icon::Cross),
    };
    html! { <h1 class={classes!("answer", class)}>{ icon(shape) }<span>{ text }</span></h1> }
}

/// Names the file or the link, and its format.
fn origin(state: &State) -> Html {
    let format = state.check.review.as_ref().and_then(|review| match &state.shared {
        Some(_) if review.code.is_some() => review.code.as_ref().map(Code::name),
        Some(shared) => shared.attachment.as_ref().map(|_| review.format.name()),
        None => review.code.is_none().then(|| review.format.name()),
    });

    let format = state.language().and_then(|_| state.draft.language_name()).or(format);
    let format = format.map_or_default(|it| format!(", {it}"));
    let name = format!("{}{format}. ", state.title());

    html! {
        if state.shared.is_some() {
            <span class="tag">{ "Shared link" }</span>{ name }{ "The link has no source. " }
            <a href={routes::saga::home()}>{ "Back to my saga" }</a>
        } else if state.draft.is_example() {
            <span class="tag doubt">{ "Example" }</span>{ name }
        } else {
            { name }{ "The file stays in your browser." }
        }
    }
}

/// Returns the callback that copies the report, or downloads it if the browser blocks the
/// clipboard.
fn copy_report(state: &Store, dispatch: &Callback<Action>) -> Callback<MouseEvent> {
    let (state, dispatch) = (state.clone(), dispatch.clone());
    Callback::from(move |_| {
        let Some(report) = headline::report(&state) else { return };
        let (text, file) = (report.clone(), format!("{}.md", state.title()));
        let copied = Command::say("Copied the report as Markdown.".into());
        let done = move |is_done| {
            if is_done { copied.clone() } else { files_menu::download(&file, &text) }
        };
        clipboard::copy(&report, dispatch.reform(move |is_done| done(is_done).into()));
    })
}

/// Renders the control that opens a definition, its assumptions, or both.
pub(super) fn file_picker(name: &'static str, dispatch: &Callback<Action>) -> Html {
    let dispatch = dispatch.clone();
    let onchange = files_menu::on_files(move |all| open_files(all, &dispatch));
    html! {
        <label class="saga-open">{ name }<input type="file" class="visually-hidden" multiple=true {onchange} /></label>
    }
}

/// Renders the button for the remedy that the notice offers, if any.
pub(super) fn remedy(state: &Store) -> Option<Html> {
    let (name, action) = match state.offer.clone()? {
        Offer::Undo(draft) => ("Undo", Action::Replace(draft)),
        Offer::UndoFix(_) => ("Undo", Action::UndoFix),
        Offer::Reuse(text) => {
            ("Use its answers", Action::OpenFiles { definition: None, assumptions: Some(text) })
        }
    };
    Some(html! { <button type="button" onclick={on(state, action)}>{ name }</button> })
}

#[derive(PartialEq, Properties)]
struct MenuProps {
    versions: Rc<Versions>,
    /// The draft in the editor, if there is one.
    open: Option<Draft>,
    dispatch: Callback<Action>,
}

/// Renders the Files menu.
#[component]
fn Menu(props: &MenuProps) -> Html {
    let MenuProps { versions, open, dispatch } = props;
    let name = |text: Rc<str>| {
        let draft = Draft::from_text(&text);
        format!("{}, {}", draft.name, labels::count(draft.source.lines().count(), "line", "lines"))
    };

    let on_open = dispatch.reform(|text: Rc<str>| Action::Replace(Draft::from_text(&text)));
    let send = dispatch.reform(Action::Frame);
    let examples = examples().map(|it| {
        item(it.name, it.file_name, emit(dispatch, Action::Replace(Draft::of_template(it))))
    });
    let save = open.clone().map(|Draft { name, source, .. }| {
        let label = format!("Save as {name}");
        item(&label, "", dispatch.reform(move |_| files_menu::download(&name, &source).into()))
    });

    let command_line = match open.as_ref().and_then(Draft::language) {
        Some(Language::Python) => {
            "To check it in a terminal or in CI, start with `coordinator saga new python`"
        }
        Some(Language::JavaScript) => {
            "To check it in a terminal or in CI, start with `coordinator saga new javascript`"
        }
        None => "To check a file in a terminal or in CI, run `coordinator saga check` on it",
    };

    files_menu::menu(
        &send,
        html! {
            <>
                <h2>{ "Your definition" }</h2>
                <ul>{ item("Paste another definition", "", emit(dispatch, Action::Front(Pane::Start))) }{ save }</ul>
                <p class="about">{ prose(command_line) }{ " See " }{ manual_link("sagas", "Checking a saga") }{ "." }</p>
                <files_menu::EarlierVersions location={Location::Saga} all={versions.clone()} {name} {on_open} send={&send} />
                <h2>{ "Examples" }</h2>
                <ul>{ for examples }</ul>
            </>
        },
    )
}
