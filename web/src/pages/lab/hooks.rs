//! What ties the state to the browser: storage, address, and the pause after which a text is played.

use std::rc::Rc;

use coordinator_learn::stage::Stage;
use gloo_timers::callback::Timeout;
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

use super::{
    document::Document,
    state::{Action, OpenStage, State},
    storage,
};
use crate::{
    hooks::use_hash_change::use_hash_change,
    platform::{files, page},
    routes::{
        self, LAB_PAGE,
        lab::{self, Opened},
    },
};

/// How long nobody types before the run follows the text.
const REST_MS: u32 = 250;

/// The text of the last visit, or what the address holds.
pub(super) fn first_state() -> State {
    let document = Document::new(storage::text().as_deref(), storage::versions());
    let stage = storage::stage();
    let stage =
        stage.map(|name| OpenStage { name: name.into(), stage: None, begins: false, before: None });
    let state = Rc::new(State { stage, ..State::new(document) });
    let state = state.reduce(Action::Open(lab::parse(&page::fragment())));
    Rc::unwrap_or_clone(state)
}

/// Keeps the visitor's text and its versions at every change. Tells whether the browser lets it.
#[hook]
pub(super) fn use_saving(state: &UseReducerHandle<State>) -> bool {
    let is_kept = use_state_eq(|| true);
    // What this window knows to be in the storage: anything else is another window's.
    let known = use_mut_ref(storage::text);
    let first = use_mut_ref(|| Some(state.document.to_save().clone()));
    let (dispatch, setter) = (state.dispatcher(), is_kept.setter());
    use_effect_with(state.document.to_save().clone(), move |text| {
        // A template that nobody has touched is no text of the visitor's.
        if first.take().as_ref() == Some(text) {
            return;
        }
        let stored = storage::text();
        if let Some(other) = stored.filter(|stored| known.borrow().as_ref() != Some(stored)) {
            dispatch.dispatch(Action::Keep(other.into(), js_sys::Date::now()));
        }
        setter.set(storage::keep_text(text));
        known.replace(Some(text.to_string()));
    });
    let setter = is_kept.setter();
    use_effect_with(state.document.versions.clone(), move |versions| {
        if !versions.all().is_empty() && !storage::keep_versions(versions) {
            setter.set(false);
        }
    });
    *is_kept
}

/// Opens what is put into the address bar, and clears it once the text is the visitor's own.
#[hook]
pub(super) fn use_address(state: &UseReducerHandle<State>) {
    let dispatcher = state.dispatcher();
    use_hash_change(move |fragment| dispatcher.dispatch(Action::Open(lab::parse(&fragment))));
    let begins = state.stage.as_ref().is_some_and(|open| open.begins);
    let fragment = page::fragment();
    use_effect_with(state.document.is_read_only() || begins, move |is_needed| {
        // An address that came after this render has yet to be opened.
        if fragment != page::fragment() {
            return;
        }
        let holds_text = !matches!(lab::parse(&fragment), Opened::Nothing | Opened::Unreadable(_));
        let history = web_sys::window().and_then(|window| window.history().ok());
        if !is_needed
            && holds_text
            && let Some(history) = history
        {
            // A browser that refuses keeps the link, which opens the same text again.
            let _ = history.replace_state_with_url(&JsValue::NULL, "", Some(LAB_PAGE));
        }
    });
    let name = state.run.run.scenario().program.as_ref().map(|it| it.checked().name().to_owned());
    use_effect_with(name, |name| {
        if let Some(document) = web_sys::window().and_then(|window| window.document()) {
            document
                .set_title(&format!("{} · Lab · Coordinator", name.as_deref().unwrap_or_default()));
        }
    });
}

/// Plays the text once nobody has typed for a while.
#[hook]
pub(super) fn use_replay(state: &UseReducerHandle<State>) {
    let dispatcher = state.dispatcher();
    use_effect_with(state.document.text.clone(), |_| {
        let timer = Timeout::new(REST_MS, move || dispatcher.dispatch(Action::Replay));
        move || drop(timer)
    });
}

/// Fetches what a stage of Learn brings, and remembers which one is open.
#[hook]
pub(super) fn use_stage(state: &UseReducerHandle<State>) {
    let name = state.stage.as_ref().map(|open| open.name.clone());
    let dispatcher = state.dispatcher();
    use_effect_with(name, move |name| {
        if let Some(name) = name.clone() {
            spawn_local(async move {
                let stage = fetched(&name).await;
                dispatcher.dispatch(Action::Begin(name, stage, js_sys::Date::now()));
            });
        }
    });
    let begun = state.stage.as_ref().filter(|open| !open.begins).map(|open| open.name.clone());
    use_effect_with(begun, |begun| storage::keep_stage(begun.as_deref()));
}

async fn fetched(name: &str) -> Result<Rc<Stage>, String> {
    let text = files::fetch(&(page::root() + &routes::learn::stage_data(name))).await;
    let text = text.ok_or_else(|| format!("The stage “{name}” did not come: are you offline?"))?;
    let stage: Stage = serde_json::from_str(&text)
        .map_err(|error| format!("The stage “{name}” cannot be read, reload the page: {error}."))?;
    Ok(Rc::new(stage))
}

/// Shows a run that was found, once.
#[hook]
pub(super) fn use_found(state: &UseReducerHandle<State>, found: Option<String>) {
    let dispatcher = state.dispatcher();
    use_effect_with(found, move |found| {
        if let Some(link) = found.clone() {
            dispatcher.dispatch(Action::ShowFound(link));
        }
    });
}
