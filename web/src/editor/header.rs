//! The Lab's header: links to the other screens, and Share.

use std::rc::Rc;

use coordinator_engine::scenario::Link;
use yew::prelude::*;

use super::frame::{CHOICE_VIEW, Command, DESIGN_VIEW, FrameProps, SAGA_VIEW};
use crate::{
    hooks::use_address,
    platform::{dialog, worker::WorkerHandle},
    routes::{Screen, entry_url, lab, run_url, theme::Theme},
    run::{
        model::run::Run,
        store::{Action as RunAction, Dispatch, Transport, ViewChange},
    },
    widgets::controls::{
        export_formats::ExportFormats,
        header::header,
        screens::{MENU, entries},
        share::{ShareDialog, SharedLink, share_button},
    },
};

/// The id of the dialog that the link to Play opens.
const PLAY_DIALOG: &str = "lab-to-play";

/// Renders the header and the dialog that its link to Play opens.
pub(super) fn top_bar(
    view: &FrameProps,
    theme: Theme,
    on_theme: &Callback<()>,
    worker: &WorkerHandle,
) -> Html {
    let run = if view.is_stale {
        None
    } else {
        view.exported.clone().or_else(|| Some(view.player.as_ref()?.state.run.clone()))
    };
    let play = match run.clone().filter(|run| lab::is_workflow(run.scenario()) || run.is_design()) {
        Some(run) => html! { <RunLink {run} /> },
        None if [CHOICE_VIEW, DESIGN_VIEW, SAGA_VIEW].contains(&view.view) => {
            html! { <a href={entry_url(Screen::Play)}>{ "Play" }</a> }
        }
        None => play_link(),
    };

    let tools = html! {
        <Share {run} link={view.link.clone()} worker={worker.clone()} send={view.send.clone()} />
    };

    html! {
        <>
            { header(entries("Lab", play), tools, theme, on_theme) }
            { play_dialog(&view.send) }
        </>
    }
}

#[derive(PartialEq, Properties)]
struct RunLinkProps {
    run: Rc<Run>,
}

/// Links to Play with a run that it can open.
#[component]
fn RunLink(props: &RunLinkProps) -> Html {
    let code = Link::new(props.run.scenario().clone()).code();
    html! { <a href={run_url(Screen::Play, &code)} title="Open this run in Play">{ "Play" }</a> }
}

/// Play cannot load a program, so its link asks before opening a built-in protocol instead.
fn play_link() -> Html {
    let onclick = Callback::from(move |event: MouseEvent| {
        if !(event.ctrl_key() || event.meta_key() || event.shift_key()) {
            event.prevent_default();
            dialog::close_popover(MENU);
            dialog::open(PLAY_DIALOG);
        }
    });
    html! { <a href={entry_url(Screen::Play)} aria-haspopup="dialog" {onclick}>{ "Play" }</a> }
}

fn play_dialog(send: &Callback<Command>) -> Html {
    let send = send.clone();
    let stay = Callback::from(move |_: MouseEvent| {
        send.emit(Command::Show(Screen::Play));
        send.emit(Command::Run(RunAction::Transport(Transport::Play)));
    });

    html! {
        <dialog id={PLAY_DIALOG} class="lab-choice" aria-label="Play which protocol?">
            <h2>{ "Play which protocol?" }</h2>
            <p>{ "The Play page supports only the built-in protocols. Your program runs here in the Lab." }</p>
            <form method="dialog">
                <button class="primary" onclick={stay}>{ "Play my program" }</button>
                <a href={entry_url(Screen::Play)}>{ "Play a built-in protocol" }</a>
                <button>{ "Cancel" }</button>
            </form>
        </dialog>
    }
}

#[derive(PartialEq, Properties)]
struct ShareProps {
    /// The run to download.
    run: Option<Rc<Run>>,
    link: Callback<(), Result<(String, &'static str), &'static str>>,
    worker: WorkerHandle,
    send: Callback<Command>,
}

/// Renders the Share button and its dialog. The link is built on opening, because it encodes the
/// whole program.
#[component]
fn Share(ShareProps { run, link, worker, send }: &ShareProps) -> Html {
    let shared = use_state_eq(|| None::<Result<SharedLink, &'static str>>);
    let open = {
        let (shared, link, send) = (shared.setter(), link.clone(), send.clone());
        Callback::from(move |_: MouseEvent| {
            send.emit(Command::Run(RunAction::Transport(Transport::Pause)));
            shared.set(Some(link.emit(()).map(|(url, about)| SharedLink {
                url: use_address::beside(&url),
                short_url: None,
                about,
            })));
        })
    };

    let dialog = (*shared).clone().map(|link| {
        let (shared, send) = (shared.setter(), send.clone());
        let dispatch = Dispatch::Pane(Callback::from(move |action| {
            if let RunAction::View(ViewChange::Say(message) | ViewChange::Complain(message)) =
                action
            {
                send.emit(Command::say(message));
            }
        }));
        let downloads = run
            .clone()
            .map(|run| html! { <ExportFormats {run} worker={worker.clone()} {dispatch} /> });
        let onclose = Callback::from(move |_: Event| shared.set(None));
        let title = if run.is_some() { "Share this run" } else { "Share this page" };
        html! { <ShareDialog {title} {link} {downloads} {onclose} /> }
    });

    html! { <><nav class="tools" aria-label="Tools">{ share_button(open) }</nav>{ dialog }</> }
}
