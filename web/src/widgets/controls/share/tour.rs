//! The Tour tab. Its task builder is in a chunk of its own, because it needs the code of
//! exercises and designs.

use std::cell::Cell;

use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

use crate::{
    platform::chunks::Loader,
    widgets::{
        lazy::{LOADING, placeholder},
        task_builder::TaskBuilder,
    },
};

/// The type of [`builder`].
pub type Builder = fn(String, Callback<Option<String>>) -> Html;

/// The builder before any chunk has loaded. Only a release build has chunks.
const FIRST: Result<Builder, &str> = if cfg!(in_parts) { Err(LOADING) } else { Ok(builder) };
const FAILED: &str = "The form for tours failed to load. Reload the page.";

thread_local! {
    static LOADER: Cell<Option<Loader<Builder>>> = const { Cell::new(None) };
}

/// Sets the loader of the chunk that has [`builder`].
pub fn register(loader: Loader<Builder>) {
    LOADER.set(Some(loader));
}

/// Renders the task builder, which offers to add the run or comparison in a URL fragment.
pub fn builder(scene: String, on_link: Callback<Option<String>>) -> Html {
    html! { <TaskBuilder {scene} {on_link} /> }
}

#[derive(PartialEq, Properties)]
pub(super) struct TourTabProps {
    /// The URL fragment of the run or comparison on the page.
    pub(super) scene: String,
    /// Called with the tour's URL whenever it changes, or with `None` while it has none.
    pub(super) on_link: Callback<Option<String>>,
}

/// Renders the task builder once it has loaded.
#[component]
pub(super) fn TourTab(TourTabProps { scene, on_link }: &TourTabProps) -> Html {
    let loaded = use_state(|| FIRST);
    let setter = loaded.setter();
    use_effect_with((), move |()| {
        // A build without chunks has the builder from the start.
        if FIRST.is_err()
            && let Some(load) = LOADER.get()
        {
            spawn_local(async move { setter.set(load().await.ok_or(FAILED)) });
        }
    });

    html! {
        <>
            <p>{ "A tour is a list of runs in one link. Present it as a lecture, or give its scenes goals and set it as homework." }</p>
            { loaded.map_or_else(placeholder, |builder| builder(scene.clone(), on_link.clone())) }
        </>
    }
}
