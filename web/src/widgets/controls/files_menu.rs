//! What stands in the menu of files: the ways out and in.

use coordinator_core::{
    export::{Format, FormatInfo},
    scenario::Link,
};
use coordinator_worker::messages::{Reply, Request, Unread};
use wasm_bindgen::JsCast;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::{
    branches,
    exports::{ExportsProps, POPOVER, colours, entry, presenting},
    import, saving,
};
use crate::{
    hooks::use_keys::HELP_DIALOG,
    platform::{
        dialog,
        worker::{Answer, WorkerHandle},
    },
    routes::{compare::many_runs, learn::task_builder},
    run::store::{Action, Dialog, Dispatch},
    widgets::picture,
};

/// What stands in the menu.
#[component]
pub fn FilesMenu(props: &ExportsProps) -> Html {
    let ExportsProps { run, branched, dispatch, theme, on_theme, worker } = props;
    let act = |action: Action| {
        let dispatch = dispatch.clone();
        Callback::from(move |_: MouseEvent| dispatch.dispatch(action.clone()))
    };
    let tools = (dispatch.clone(), worker.clone());
    let onchange = use_callback(tools, |event: Event, (dispatch, worker)| {
        let input = event.target().and_then(|it| it.dyn_into::<HtmlInputElement>().ok());
        if let Some(input) = input {
            open(&input, dispatch, worker);
        }
    });
    html! {
        <>
            <ul class="narrow-only">
                if *branched {
                    <li><button type="button" popovertarget={branches::POPOVER}>{ "Branches" }</button></li>
                }
                <li><button type="button" onclick={act(Action::Redo)}>{ "Redo" }</button></li>
                { colours(*theme, on_theme) }
                { entry("Help", Callback::from(|_| dialog::open(HELP_DIALOG))) }
            </ul>
            <h2>{ "Show this run" }</h2>
            <ul>
                { presenting(dispatch) }
                { entry("QR code of the link", act(Action::ShowDialog(Some(Dialog::QrCode)))) }
                { entry("Embed in a page", act(Action::ShowDialog(Some(Dialog::Embed)))) }
                <li><a href={task_builder(run.scenario())}>{ "Make a task of this run" }</a></li>
                <li><a href={many_runs(run.scenario())}>{ "Many runs…" }</a></li>
            </ul>
            <h2>{ "Export this run as" }</h2>
            <ul>
                { entry("PNG picture", save_picture(props)) }
                { entry("PNG picture of this step", save_stage(props)) }
                { for Format::ALL.iter().map(|format| entry(format.info().name, save(props, *format))) }
            </ul>
            <h2>{ "Import a run" }</h2>
            <label class="file">
                <span>{ "JSON file" }</span>
                <input type="file" accept=".json,application/json" {onchange} />
            </label>
            <p class="about">{ "A file or a link can also be dropped on the page, or pasted." }</p>
        </>
    }
}

/// Has the run written in a format, and saves that as a file.
fn save(props: &ExportsProps, format: Format) -> Callback<MouseEvent> {
    let FormatInfo { extension, media_type, .. } = format.info();
    let file = format!("{}.{extension}", props.run.file_name());
    write(props, format, saving::text(file, media_type, &props.dispatch))
}

/// The same for the diagram in pixels, which only a browser can draw.
fn save_picture(props: &ExportsProps) -> Callback<MouseEvent> {
    let file = format!("{}.png", props.run.file_name());
    write(props, Format::Svg, saving::pixels(file, &props.dispatch))
}

/// Saves what stands on the stage.
fn save_stage(props: &ExportsProps) -> Callback<MouseEvent> {
    let run = props.run.clone();
    let written = saving::pixels(format!("{}-step.png", run.file_name()), &props.dispatch);
    Callback::from(move |_: MouseEvent| {
        let drawn = picture::of_stage(&run.title());
        written.emit(drawn.ok_or_else(|| "the stage is not in sight".into()));
    })
}

/// Asks the worker for the run in a format. The answer is its text, or why there is none.
fn write(
    props: &ExportsProps,
    format: Format,
    written: Callback<Result<String, String>>,
) -> Callback<MouseEvent> {
    let (run, worker) = (props.run.clone(), props.worker.clone());
    Callback::from(move |_: MouseEvent| {
        let link = Link::new(run.scenario().clone()).code();
        let answered = written.reform(|answer: Answer| match answer {
            Ok(Reply::Written(text)) => Ok(text),
            Ok(Reply::Failed(why)) | Err(why) => Err(why),
            Ok(_) => Err(Unread::Garbled.to_string()),
        });
        worker.ask(&Request::Write { link, format: format.info().id.into() }, answered);
    })
}

/// Opens the file that was picked.
fn open(input: &HtmlInputElement, dispatch: &Dispatch, worker: &WorkerHandle) {
    let Some(file) = input.files().and_then(|files| files.get(0)) else {
        return;
    };
    dialog::close_popover(POPOVER);
    import::open_file(file, dispatch, worker);
    // The same file can be picked again.
    input.set_value("");
}
