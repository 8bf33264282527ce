//! The download of Python, which starts only on request.

use coordinator_learn::solution::Language;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

use super::{Store, dispatching, on, state::Action};
use crate::platform::{focus, runner};

/// The state of the download.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Python {
    /// Python is not needed, or the cache has not been read yet.
    Unknown,
    /// The cache could not be read, for this reason.
    Failed(String),
    /// The download has this many bytes. The last attempt may have failed.
    Missing(u32, Option<String>),
    /// The number of bytes loaded, and the total.
    Loading(u32, u32),
    Ready,
}

/// Checks whether Python is needed and cached, and starts the engine in the background.
#[hook]
pub(super) fn use_engine(state: &Store) {
    let dispatch = state.dispatcher();
    let unchecked = state.slot().filter(|_| state.python == Python::Unknown);
    use_effect_with(unchecked.map(|slot| slot.language), move |language| {
        let Some(language) = *language else { return };
        spawn_local(async move {
            if language == Language::Python {
                dispatch.dispatch(match runner::python_status().await {
                    Ok(status) if status.cached => Action::Python(Python::Ready),
                    Ok(status) => Action::Python(Python::Missing(status.bytes, None)),
                    Err(error) => Action::Python(Python::Failed(error.message)),
                });
            }
            runner::prepare(language).await;
        });
    });
    // The button that was pressed has gone, and the next step is another button.
    let was_waiting = use_mut_ref(|| false);
    use_effect_with(state.python.clone(), move |python| {
        let is_waiting = matches!(python, Python::Loading(..) | Python::Failed(_));
        if *python != Python::Unknown && was_waiting.replace(is_waiting) && focus::is_lost() {
            let _ = focus::give_first(".python-download button")
                || focus::give_first(".run-button:enabled");
        }
    });
}

/// Renders the download button or its progress. It is empty once Python is ready.
pub(super) fn download(state: &Store) -> Html {
    match &state.python {
        Python::Unknown | Python::Ready => html! {},
        Python::Failed(error) => html! {
            <div class="told python-download">
                <p role="alert">{ error }</p>
                <button type="button" onclick={on(state, Action::Python(Python::Unknown))}>{ "Try again" }</button>
            </div>
        },
        Python::Missing(bytes, error) => html! {
            <div class="told python-download">
                if let Some(error) = error {
                    <p role="alert">{ error }</p>
                } else {
                    <p>{ "To run and check Python in this browser, download it once. The site is then also saved for offline use." }</p>
                }
                <button type="button" class="primary" onclick={start(state, *bytes)}>
                    { format!("Download Python ({} MB)", megabytes(*bytes)) }
                </button>
            </div>
        },
        Python::Loading(loaded, total) => html! {
            <div class="told python-download">
                <p>{ format!("Downloading Python: {} of {} MB", megabytes(*loaded), megabytes(*total)) }</p>
                <progress aria-label="Python download" value={loaded.to_string()} max={total.to_string()} />
            </div>
        },
    }
}

fn start(state: &Store, bytes: u32) -> Callback<MouseEvent> {
    let set = dispatching(state, Action::Python);
    Callback::from(move |_| {
        let set = set.clone();
        set.emit(Python::Loading(0, bytes));
        spawn_local(async move {
            let on_progress = set.reform(|(loaded, total)| Python::Loading(loaded, total));
            let result = runner::download_python(on_progress).await;
            set.emit(result.map_or_else(
                |error| Python::Missing(bytes, Some(error.message)),
                |()| Python::Ready,
            ));
            runner::prepare(Language::Python).await;
        });
    })
}

fn megabytes(bytes: u32) -> String {
    let tenths = bytes.div_ceil(100_000);
    format!("{}.{}", tenths / 10, tenths % 10)
}
