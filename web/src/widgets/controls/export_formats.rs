//! The buttons that download a run as a picture or a text file.

use std::rc::Rc;

use coordinator_engine::scenario::Link;
use coordinator_explain::export::{self, Format, FormatInfo};
use coordinator_protocols::protocol::Level;
use coordinator_worker::messages::request;
use yew::prelude::*;

use super::{
    saving,
    share::{downloads, revealed},
};
use crate::{
    platform::worker::WorkerHandle,
    run::{model::run::Run, store::Dispatch},
    widgets::picture,
};

/// The properties of [`ExportFormats`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct ExportFormatsProps {
    /// The run to export.
    pub(crate) run: Rc<Run>,
    /// The worker that generates the files.
    pub(crate) worker: WorkerHandle,
    /// Receives the success or failure notice.
    pub(crate) dispatch: Dispatch,
}

/// The formats that are visible at first, after the PNG images.
const COMMON: [Format; 4] = [Format::Svg, Format::Animation, Format::Mermaid, Format::Json];

/// Renders the Download tab of the Share dialog: the common formats, and the others folded.
#[component]
pub(crate) fn ExportFormats(props: &ExportFormatsProps) -> Html {
    let button = |format: Format| (format.info().name, save(props, format));
    let images =
        [("PNG image", save_picture(props)), ("PNG image of this step", save_stage(props))];
    let others = Format::ALL.iter().copied().filter(|format| !COMMON.contains(format));
    let sql = Level::of(&props.run.trace.setup).map(|_| ("SQL for PostgreSQL", save_sql(props)));

    html! {
        <>
            { downloads(images.into_iter().chain(COMMON.map(button)).chain(sql)) }
            if let Some(content) = revealed([props.run.scenario()]) {
                <p class="about">{ format!("Files that can replay the run, such as JSON, contain {content}. Pictures and diagrams contain no source.") }</p>
            }
            <details>
                <summary>{ "More formats" }</summary>
                { downloads(others.map(button)) }
            </details>
        </>
    }
}

/// Returns a callback that downloads the run in `format`.
fn save(props: &ExportFormatsProps, format: Format) -> Callback<MouseEvent> {
    let FormatInfo { extension, media_type, .. } = format.info();
    let file = format!("{}.{extension}", props.run.file_name());
    write(props, format, saving::text(file, media_type, &props.dispatch))
}

/// Returns a callback that downloads a store's run as SQL, or reports why PostgreSQL cannot repeat
/// it.
fn save_sql(props: &ExportFormatsProps) -> Callback<MouseEvent> {
    let run = props.run.clone();
    let written = saving::text(format!("{}.sql", run.file_name()), "text/plain", &props.dispatch);
    written.reform(move |_| export::sql(&run.trace).map_err(|why| why.to_string()))
}

/// Returns a callback that downloads the sequence diagram as a PNG, which only a browser can
/// render.
fn save_picture(props: &ExportFormatsProps) -> Callback<MouseEvent> {
    let file = format!("{}.png", props.run.file_name());
    write(props, Format::Svg, saving::pixels(file, &props.dispatch))
}

/// Returns a callback that downloads the network view.
fn save_stage(props: &ExportFormatsProps) -> Callback<MouseEvent> {
    let run = props.run.clone();
    let written = saving::pixels(format!("{}-step.png", run.file_name()), &props.dispatch);
    Callback::from(move |_: MouseEvent| {
        let drawn = picture::of_stage(&format!("{} ({})", run.title(), run.name()));
        written.emit(drawn.ok_or_else(|| "the network view is not visible".into()));
    })
}

/// Asks the worker to export the run, which yields the text or an error.
fn write(
    props: &ExportFormatsProps,
    format: Format,
    written: Callback<Result<String, String>>,
) -> Callback<MouseEvent> {
    let (run, worker) = (props.run.clone(), props.worker.clone());
    Callback::from(move |_: MouseEvent| {
        let link = Link::new(run.scenario().clone()).code();
        let (format, written) = (format.info().id.into(), written.clone());
        worker.fetch(request::Write { link, format }, move |text| written.emit(text));
    })
}
