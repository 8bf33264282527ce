//! The toolbar and its Files menu.

use std::rc::Rc;

use coordinator_saga::TEMPLATES;
use yew::prelude::*;

use super::{
    Store, emit, on,
    opening::open_files,
    state::{Action, Offer},
};
use crate::{
    pages::lab::{
        files_menu::{self, item},
        languages::{self, Entry},
        saved::Draft,
        versions::Versions,
    },
    routes,
    run::model::labels,
};

/// Renders the toolbar.
pub(super) fn text_bar(state: &Store, dispatch: &Callback<Action>) -> Html {
    let (is_shared, opener) = (state.shared.is_some(), dispatch.clone());
    let onchange = files_menu::on_files(move |all| open_files(all, &opener));
    html! {
        <div class="text-bar">
            { files_menu::button() }
            { languages::selector(Entry::Saga) }
            <label class="saga-open">
                { "Open a file" }
                <input type="file" class="visually-hidden" multiple=true {onchange} />
            </label>
            <strong>{ state.title() }</strong>
            <Menu versions={state.saved.versions.clone()} open={(!is_shared).then(|| state.draft.clone())}
                dispatch={dispatch.clone()} />
            if is_shared {
                <p class="saga-privacy">
                    { "This link contains a model and a run, but not their source. " }
                    <a href={routes::saga::home()}>{ "Back to my saga" }</a>
                </p>
            } else if let Some(failure) = files_menu::failure(&state.saved) {
                <p class="saga-privacy error" role="alert">{ failure }</p>
            } else {
                <p class="saga-privacy">
                    <span>{ "Drop or paste a saga, Step Functions or Seata file. " }</span>
                    { "Your file stays in this browser." }
                </p>
            }
        </div>
    }
}

/// Renders the button for the remedy that the notice offers, if any.
pub(super) fn remedy(state: &Store) -> Option<Html> {
    let (name, action) = match state.offer.clone()? {
        Offer::Undo(draft) => ("Undo", Action::Replace(draft)),
        Offer::Reset => ("Reset them", Action::ResetAssumptions),
    };
    Some(html! { <button type="button" onclick={on(state, action)}>{ name }</button> })
}

#[derive(PartialEq, Properties)]
struct MenuProps {
    versions: Rc<Versions>,
    /// The draft in the editor, or `None` while a shared link is shown.
    open: Option<Draft>,
    dispatch: Callback<Action>,
}

/// Renders the Files menu.
#[component]
fn Menu(props: &MenuProps) -> Html {
    let MenuProps { versions, open, dispatch } = props;
    let name = |text: &str| {
        let draft = Draft::from_text(text);
        format!("{}, {}", draft.name, labels::count(draft.source.lines().count(), "line", "lines"))
    };
    let on_open = dispatch.reform(|text: Rc<str>| Action::Replace(Draft::from_text(&text)));
    // Decoding ten files after every keystroke would slow down typing.
    let earlier = use_memo(versions.clone(), |all| files_menu::versions(all, name, &on_open));
    let templates = TEMPLATES.iter().map(|it| {
        item(it.name, it.file_name, emit(dispatch, Action::Replace(Draft::of_template(it))))
    });
    let save = open.clone().map(|Draft { name, source, .. }| {
        let label = format!("Save as {name}");
        item(&label, "", dispatch.reform(move |_| files_menu::download(&name, &source).into()))
    });
    files_menu::menu(html! {
        <>
            <h2>{ "New from a template" }</h2>
            <ul>{ for templates }</ul>
            if let Some(save) = save {
                <h2>{ "Your computer" }</h2>
                <ul>{ save }</ul>
                <p class="about">
                    { "To check the file in a terminal or in CI, run " }
                    <code>{ "coordinator saga check" }</code>{ " on it." }
                </p>
            }
            { (*earlier).clone() }
        </>
    })
}
