//! The download of Python, which starts only on request.

use coordinator_learn::solution::Language;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

use crate::platform::{focus, runner};

/// The state of the download.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Python {
    /// Python is not needed, or the cache has not been read yet.
    Unknown,
    /// The cache could not be read, for this reason.
    Failed(String),
    /// The download has this many bytes. The last attempt may have failed.
    Missing(u32, Option<String>),
    /// The browser has only the Python of another version of the site. The download has this many
    /// bytes.
    Outdated(u32),
    /// The number of bytes loaded, and the total.
    Loading(u32, u32),
    Ready,
}

/// Checks whether Python is needed and cached, and starts the engine in the background. After the
/// download, the element that matches `next` gets the focus.
#[hook]
pub(crate) fn use_engine(
    language: Option<Language>,
    owner: runner::Owner,
    python: &Python,
    set: Callback<Python>,
    next: &'static str,
) {
    let to_prepare = if *python == Python::Unknown { language } else { None };
    use_effect_with(to_prepare, move |language| {
        let Some(language) = *language else { return };
        spawn_local(async move {
            if language == Language::Python {
                set.emit(match runner::python_status().await {
                    Ok(status) if status.cached => Python::Ready,
                    Ok(status) if status.outdated => Python::Outdated(status.bytes),
                    Ok(status) => Python::Missing(status.bytes, None),
                    Err(error) => Python::Failed(error.message),
                });
            }
            runner::prepare(language).await;
        });
    });

    use_effect_with((owner, *python == Python::Ready), |&(owner, has_python)| {
        if has_python {
            spawn_local(runner::prepare_python_for(owner));
        }
    });

    // The button that was pressed has been removed, so move the focus to whatever replaced it.
    let was_waiting = use_mut_ref(|| false);
    use_effect_with(python.clone(), move |python| {
        let is_waiting = matches!(python, Python::Loading(..) | Python::Failed(_));
        if *python != Python::Unknown && was_waiting.replace(is_waiting) && focus::is_lost() {
            let _ = focus::give_first(".python-download button") || focus::give_first(next);
        }
    });
}

/// Renders the download button or its progress. It is empty once Python is ready.
pub(crate) fn download(python: &Python, set: Callback<Python>) -> Html {
    match python {
        Python::Unknown | Python::Ready => html! {},
        Python::Failed(error) => html! {
            <div class="told python-download">
                <p role="alert">{ error }</p>
                <button type="button" onclick={set.reform(|_| Python::Unknown)}>{ "Try again" }</button>
            </div>
        },
        Python::Missing(bytes, Some(error)) => {
            offer(html! { <p role="alert">{ error }</p> }, *bytes, set)
        }
        Python::Missing(bytes, None) => {
            let reason = "To run and check Python in this browser, download it once.";
            offer(html! { <p>{ reason }</p> }, *bytes, set)
        }
        Python::Outdated(bytes) => {
            let reason = "This site now uses another build of Python than the one that you \
                downloaded. Download Python again, also for offline use.";
            offer(html! { <p>{ reason }</p> }, *bytes, set)
        }
        Python::Loading(loaded, total) => html! {
            <div class="told python-download">
                <p>{ format!("Downloading Python: {} of {} MB", megabytes(*loaded), megabytes(*total)) }</p>
                <progress aria-label="Python download" value={loaded.to_string()} max={total.to_string()} />
            </div>
        },
    }
}

fn offer(reason: Html, bytes: u32, set: Callback<Python>) -> Html {
    html! {
        <div class="told python-download">
            { reason }
            <button type="button" class="primary" onclick={start(set, bytes)}>
                { format!("Download Python ({} MB)", megabytes(bytes)) }
            </button>
        </div>
    }
}

fn start(set: Callback<Python>, bytes: u32) -> Callback<MouseEvent> {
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
