//! Calls `runner/client.js`, which runs Python and JavaScript programs in a sandbox.

use std::sync::atomic::{AtomicU32, Ordering};

use coordinator_learn::solution::Language;
use js_sys::{Array, Function, JSON, Object, Promise, Reflect};
use serde::{Deserialize, de::DeserializeOwned};
use wasm_bindgen::{JsCast as _, JsValue, closure::Closure, prelude::wasm_bindgen};
use wasm_bindgen_futures::JsFuture;
use web_sys::Url;
use yew::Callback;

use crate::routes::program::RUNNER;

#[wasm_bindgen]
extern "C" {
    fn import(url: &str) -> Promise;
}

/// An error in a program or in the runner.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Error {
    /// A sentence for the user.
    pub(crate) message: String,
    /// The one-based source line, if known.
    pub(crate) line: Option<u32>,
    /// Whether Python must be downloaded first. The browser may clear its cache at any time.
    pub(crate) needs_python: bool,
}

impl Error {
    /// Creates an error without a line.
    pub(crate) fn new(message: impl Into<String>) -> Self {
        Self { message: message.into(), line: None, needs_python: false }
    }
}

impl From<JsValue> for Error {
    fn from(thrown: JsValue) -> Self {
        let message = field(&thrown, "message").as_string();
        Self {
            message: message.unwrap_or_else(|| "The runner failed. Reload the page.".into()),
            line: decode(&field(&thrown, "line")).ok(),
            needs_python: field(&thrown, "name") == "PythonMissing",
        }
    }
}

/// Identifies the sources that may share Python's workers. A program can leave code behind in a
/// worker, which could read later programs and forge their results.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Owner(u32);

impl Owner {
    /// The solutions of tasks that no import has added to. They never come from a link, and serve as
    /// each other's baselines.
    pub(crate) const TASKS: Self = Self(0);
    /// The code of sagas, until an import adds to it. It never comes from a link.
    pub(crate) const SAGAS: Self = Self(1);

    /// Returns an owner that differs from every other.
    pub(crate) fn unique() -> Self {
        static NEXT: AtomicU32 = AtomicU32::new(Owner::SAGAS.0 + 1);
        Self(NEXT.fetch_add(1, Ordering::Relaxed))
    }
}

/// Whether Python has been downloaded.
#[derive(Clone, Copy, Debug, Deserialize)]
pub(crate) struct PythonStatus {
    /// Whether Python is in the browser's cache.
    pub(crate) cached: bool,
    /// Whether the cache has the Python of another version of the site.
    pub(crate) outdated: bool,
    /// The size of the download.
    pub(crate) bytes: u32,
}

/// The progress of a request.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
pub(crate) struct Progress {
    /// The current phase of the job.
    pub(crate) phase: Phase,
    /// The number of states found so far.
    pub(crate) states: Option<u64>,
    /// The index of the task's current check.
    pub(crate) check: Option<usize>,
}

/// A phase of a request.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Phase {
    /// The engine is starting.
    #[default]
    Starting,
    /// The program is being simulated or searched.
    Searching,
    /// A second instance of the program is being checked for determinism.
    Verifying,
}

/// Receives the progress and output of requests, and can stop them.
#[derive(Clone)]
pub(crate) struct Monitor {
    /// An `AbortController`.
    controller: JsValue,
    on_progress: Callback<Progress>,
    on_print: Callback<String>,
    on_failure: Callback<JsValue>,
}

impl Monitor {
    /// Creates a monitor. `on_print` receives one line at a time.
    pub(crate) fn new(on_progress: Callback<Progress>, on_print: Callback<String>) -> Self {
        let class: Function = field(&js_sys::global(), "AbortController").unchecked_into();
        let controller = Reflect::construct(&class, &Array::new()).unwrap_or_default();
        Self { controller, on_progress, on_print, on_failure: Callback::noop() }
    }

    /// Sets the receiver of a task's failure, which is known before all of its lines are marked.
    pub(crate) fn on_early_failure<T: DeserializeOwned>(&mut self, receive: impl Fn(T) + 'static) {
        self.on_failure = Callback::from(move |value| decode(&value).map_or((), &receive));
    }

    /// Stops the current request and any later ones.
    pub(crate) fn abort(&self) {
        // Aborting never throws.
        let _ = invoke(&self.controller, "abort", &[]);
    }

    /// Returns whether [`Self::abort`] was called.
    pub(crate) fn is_aborted(&self) -> bool {
        field(&field(&self.controller, "signal"), "aborted").is_truthy()
    }
}

/// Runs a request, given as JSON, and returns its outcome.
pub(crate) async fn execute<T: DeserializeOwned>(
    language: Language,
    owner: Owner,
    source: &str,
    request: &str,
    monitor: &Monitor,
) -> Result<T, Error> {
    decode(&call("execute", &[options(language, owner, source, request, monitor)?]).await?)
}

/// Records a saga in two workers, with bounds on its failing steps and compensations. Returns both outputs.
pub(crate) async fn record(
    language: Language,
    owner: Owner,
    source: &str,
    [steps, compensations]: [u8; 2],
    monitor: &Monitor,
) -> Result<[String; 2], Error> {
    let bounds = format!(r#"{{"stepFailures":{steps},"compensationFailures":{compensations}}}"#);
    let options = options(language, owner, source, &bounds, monitor)?;
    decode(&call("record", &[options]).await?)
}

fn options(
    language: Language,
    owner: Owner,
    source: &str,
    request: &str,
    monitor: &Monitor,
) -> Result<JsValue, JsValue> {
    let Monitor { controller, on_progress, on_print, on_failure } = monitor.clone();
    let on_progress = function(move |value| decode(&value).map_or((), |it| on_progress.emit(it)));
    let on_print = function(move |line| on_print.emit(line.as_string().unwrap_or_default()));

    let options = Object::new();
    for (name, value) in [
        ("language", language.id().into()),
        ("owner", owner.0.into()),
        ("source", source.into()),
        ("request", JSON::parse(request)?),
        ("signal", field(&controller, "signal")),
        ("onProgress", on_progress),
        ("onPrint", on_print),
        ("onFailure", function(move |outcome| on_failure.emit(outcome))),
    ] {
        Reflect::set(&options, &name.into(), &value)?;
    }
    Ok(options.into())
}

/// Starts a language's engine in the background. A failure is reported by the first request instead.
pub(crate) async fn prepare(language: Language) {
    let _ = call("prepare", &[language.id().into()]).await;
}

/// Restarts Python in the background if another owner has used it, so that a request need not.
pub(crate) async fn prepare_python_for(owner: Owner) {
    let _ = call("preparePythonFor", &[owner.0.into()]).await;
}

/// Returns whether Python has been downloaded, and its size.
pub(crate) async fn python_status() -> Result<PythonStatus, Error> {
    decode(&call("pythonStatus", &[]).await?)
}

/// Downloads Python. `on_progress` receives the number of bytes loaded and the total.
pub(crate) async fn download_python(on_progress: Callback<(u32, u32)>) -> Result<(), Error> {
    let report =
        Closure::<dyn Fn(u32, u32)>::new(move |loaded, total| on_progress.emit((loaded, total)));
    call("downloadPython", &[report.into_js_value()]).await.map(drop)
}

async fn call(name: &str, arguments: &[JsValue]) -> Result<JsValue, Error> {
    // A relative URL would be resolved against the application's folder, not the page.
    let page = web_sys::window().map(|window| window.location().href()).transpose()?;
    let file = format!("{RUNNER}?{}", super::page::worker_build());
    let url = Url::new_with_base(&file, &page.unwrap_or_default())?.href();
    let client = JsFuture::from(import(&url)).await.map_err(|_| {
        Error::new("Could not load the runner. Check your connection and reload the page.")
    })?;
    Ok(JsFuture::from(Promise::resolve(&invoke(&client, name, arguments)?)).await?)
}

fn invoke(object: &JsValue, name: &str, arguments: &[JsValue]) -> Result<JsValue, JsValue> {
    let method: Function = field(object, name).unchecked_into();
    Reflect::apply(&method, object, &arguments.iter().collect())
}

fn field(object: &JsValue, name: &str) -> JsValue {
    Reflect::get(object, &name.into()).unwrap_or_default()
}

/// Hands a closure to the garbage collector, so that a call after the request has ended is harmless.
fn function(body: impl Fn(JsValue) + 'static) -> JsValue {
    Closure::<dyn Fn(JsValue)>::new(body).into_js_value()
}

fn decode<T: DeserializeOwned>(value: &JsValue) -> Result<T, Error> {
    let text = JSON::stringify(value).ok().and_then(|text| text.as_string()).unwrap_or_default();
    serde_json::from_str(&text).map_err(|error| {
        Error::new(format!("Could not read the runner’s reply: {error}. Reload the page."))
    })
}
