//! The Lab's header: links to the other screens, Share and Export.

use std::rc::Rc;

use coordinator_core::scenario::{FIRST, Link};
use gloo_timers::callback::Timeout;
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;
use yew::prelude::*;

use super::frame::{Command, FrameProps};
use crate::{
    hooks::use_address,
    platform::{clipboard, dialog, focus, worker::WorkerHandle},
    routes::{LAB_PAGE, LEARN_PAGE, Screen, comparison, entry_url, lab, run_url, theme::Theme},
    run::{
        model::run::Run,
        store::{Action as RunAction, Dispatch},
    },
    widgets::controls::{
        export_formats::ExportFormats,
        exports::files,
        header::header,
        icon::{Icon, icon},
        screens::{MENU, in_bar},
    },
};

/// Renders the header and the dialogs that its links open.
pub(super) fn top_bar(
    view: &FrameProps,
    theme: Theme,
    on_theme: &Callback<()>,
    worker: &WorkerHandle,
) -> Html {
    let share = share(view);
    let run = view.exported.clone().or_else(|| Some(view.player.as_ref()?.state.run.clone()));
    let send = view.send.clone();
    let dispatch = Dispatch::Pane(Callback::from(move |action| {
        if let RunAction::Say(message) | RunAction::Complain(message) = action {
            send.emit(Command::Say(message));
        }
    }));
    let formats = html! {
        if let Some(run) = run.clone() {
            <ExportFormats {run} worker={worker.clone()} {dispatch} />
        } else {
            <p class="about">{ "There is no run to export yet." }</p>
        }
    };
    let tools = html! {
        <nav class="tools" aria-label="Tools">
            <button type="button" class="share" onclick={share} title="Copy a link to this program and its run">
                { icon(Icon::Link) }<span>{ "Share" }</span>
            </button>
            { files("Export this run", formats) }
        </nav>
    };
    let workflow = run.as_ref().filter(|run| lab::is_workflow(run.scenario()));
    let links = html! {
        <>
            <a href={LEARN_PAGE}>{ "Learn" }</a>
            if let Some(run) = workflow {
                <RunLinks run={run.clone()} />
            } else {
                { screen_link(Screen::Play) }
                { screen_link(Screen::Check) }
                <a href={comparison(FIRST.id)} title="Compare the built-in protocols">{ "Compare" }</a>
            }
            <a href={LAB_PAGE} aria-current="page">{ "Lab" }</a>
        </>
    };
    html! {
        <>
            { header(in_bar("Lab", links), tools, theme, on_theme) }
            { choice(view, Screen::Play) }
            { choice(view, Screen::Check) }
        </>
    }
}

#[derive(PartialEq, Properties)]
struct RunLinksProps {
    run: Rc<Run>,
}

/// Links to the other screens with a run that they can open.
#[component]
fn RunLinks(props: &RunLinksProps) -> Html {
    let code = Link::new(props.run.scenario().clone()).code();
    html! {
        <>
            <a href={run_url(Screen::Play, &code)} title="Open this run in Play">{ "Play" }</a>
            <a href={run_url(Screen::Check, &code)} title="Search this model under crashes and lost messages">
                { "Check" }
            </a>
            <a href={comparison(&code)} title="Compare this run with a built-in protocol">{ "Compare" }</a>
        </>
    }
}

fn dialog_id(screen: Screen) -> &'static str {
    if screen == Screen::Play { "lab-to-play" } else { "lab-to-check" }
}

/// Play and Check cannot load a program, so their links ask before opening a built-in protocol instead.
fn screen_link(screen: Screen) -> Html {
    let onclick = Callback::from(move |event: MouseEvent| {
        if !(event.ctrl_key() || event.meta_key() || event.shift_key()) {
            event.prevent_default();
            dialog::close_popover(MENU);
            dialog::open(dialog_id(screen));
        }
    });
    html! { <a href={entry_url(screen)} aria-haspopup="dialog" {onclick}>{ screen.name() }</a> }
}

fn choice(view: &FrameProps, screen: Screen) -> Html {
    let (name, send) = (screen.name(), view.send.clone());
    let stay = Callback::from(move |_: MouseEvent| {
        send.emit(Command::Show(screen));
        if screen == Screen::Play {
            send.emit(Command::Run(RunAction::Play));
        } else {
            // The closing dialog restores focus to its link first.
            Timeout::new(0, start_check).forget();
        }
    });
    let title = format!("{name} which protocol?");
    html! {
        <dialog id={dialog_id(screen)} class="lab-choice" aria-label={title.clone()}>
            <h2>{ title }</h2>
            <p>
                { format!("The {name} page supports only the built-in protocols. Your program runs here in the Lab.") }
            </p>
            <form method="dialog">
                <button class="primary" onclick={stay}>{ format!("{name} my program") }</button>
                <a href={entry_url(screen)}>{ format!("{name} a built-in protocol") }</a>
                <button>{ "Cancel" }</button>
            </form>
        </dialog>
    }
}

/// Presses the Check button of the form or of the open stage, unless a check is already running.
fn start_check() {
    let button = focus::stops(".lab-check .primary[type=submit]").pop();
    if let Some(button) = button.and_then(|it| it.dyn_into::<HtmlElement>().ok()) {
        focus::give(&button);
        button.click();
    }
}

/// Returns a callback that copies a link to the program and its run, or reports why it cannot.
fn share(view: &FrameProps) -> Callback<MouseEvent> {
    let (link, on_say) = (view.link.clone(), view.send.reform(Command::Say));
    Callback::from(move |_| match link.emit(()) {
        Err(why) => on_say.emit(why.into()),
        Ok((url, confirmation)) => {
            let blocked = "The browser blocked clipboard access. Save the program from the Files menu instead.";
            let told =
                on_say.reform(move |copied| if copied { confirmation } else { blocked }.into());
            clipboard::copy(&use_address::beside(&url), told);
        }
    })
}
