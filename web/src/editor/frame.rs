//! The parts that every view of the Lab has: the header, tabs, notices, run pane and playback.

use std::rc::Rc;

use yew::prelude::*;

use super::{document::DocumentCommand, header::top_bar};
use crate::{
    hooks::{
        use_auto_dismiss::use_auto_dismiss, use_keys::use_keys, use_listener::use_listener,
        use_playback::use_playback, use_theme::use_theme, use_worker::use_worker,
    },
    routes::Screen,
    run::{
        model::{at_cursor::AtCursor, run::Run},
        store::{Action as RunAction, Dispatch, State as RunState},
    },
    widgets::{
        controls::{
            footer::footer,
            help::{self, Help},
            live_line::live_line,
            transport::transport,
        },
        menu::ActionMenu,
    },
};

/// The styles, bundled with this code to keep them out of the first load.
const STYLE: &str = include_str!("frame.css");

/// The class of the choice of what to write.
pub(crate) const CHOICE_VIEW: &str = "choice-view";
/// The class of the design view.
pub(crate) const DESIGN_VIEW: &str = "design-view";
/// The class of the saga view.
pub(crate) const SAGA_VIEW: &str = "saga-view";

/// An action that every view supports.
#[derive(Clone, Debug)]
pub(crate) enum Command {
    Run(RunAction),
    /// Shows the pane that corresponds to Play or Check.
    Show(Screen),
    Document(DocumentCommand),
}

impl Command {
    /// Returns the command that shows a notice.
    pub(crate) const fn say(words: Rc<str>) -> Self {
        Self::Document(DocumentCommand::Say(words))
    }
}

/// Returns the callback that sends commands to a view, and the player of its run.
#[hook]
pub(crate) fn use_frame<S>(
    state: &UseReducerHandle<S>,
    run: Option<&Rc<RunState>>,
) -> (Callback<Command>, Option<Player>)
where
    S: Reducible + 'static,
    S::Action: From<Command>,
{
    let send = use_callback(state.dispatcher(), |it: Command, state| state.dispatch(it.into()));
    let on_run = use_callback(send.clone(), |action, send| send.emit(Command::Run(action)));
    let at = use_memo(run.map(|it| (it.run.clone(), it.cursor)), |place| {
        place.as_ref().map(|(run, cursor)| Rc::new(AtCursor::new(run, *cursor)))
    });
    let (run, dispatch) = (run.cloned().zip((*at).clone()), Dispatch::Pane(on_run));
    (send, run.map(|(state, at)| Player { state, at, dispatch }))
}

#[derive(PartialEq, Properties)]
pub(crate) struct FrameProps {
    /// The class of the view.
    #[prop_or_default]
    pub(crate) view: &'static str,
    /// The view's own styles.
    pub(crate) style: &'static str,
    pub(crate) title: String,
    /// The classes that lay out the panes.
    pub(crate) layout: Classes,
    /// The name of the pane that narrow screens show.
    pub(crate) front: &'static str,
    pub(crate) player: Option<Player>,
    /// Whether a pane renders the [`Playback`], so that the frame does not.
    #[prop_or_default]
    pub(crate) has_own_playback: bool,
    /// The run to export, if it is not the player's.
    #[prop_or_default]
    pub(crate) exported: Option<Rc<Run>>,
    /// Whether the run belongs to an earlier text, and so must not be exported.
    #[prop_or_default]
    pub(crate) is_stale: bool,
    /// The Help dialog's guide to the picture, if the view does not show a protocol.
    #[prop_or_default]
    pub(crate) guide: Option<Html>,
    /// Returns the URL to share and a sentence about its content, or the reason that there is none.
    pub(crate) link: Callback<(), Result<(String, &'static str), &'static str>>,
    pub(crate) send: Callback<Command>,
    /// The panes.
    pub(crate) children: Html,
}

/// Renders a view's panes between the header and the playback bar.
#[component]
pub(crate) fn Frame(props: &FrameProps) -> Html {
    let (theme, on_theme) = use_theme();
    let worker = use_worker();

    use_effect_with(props.title.clone(), |title| {
        if let Some(document) = web_sys::window().and_then(|window| window.document()) {
            document.set_title(&format!("{title} · Lab · Coordinator"));
        }
    });

    let refresh = use_callback(props.send.clone(), |_: Event, send| {
        send.emit(Command::Document(DocumentCommand::Refresh));
    });
    let window = || web_sys::window().map(Into::into);
    use_listener(window, "storage", refresh.clone());
    // A page in the back-forward cache misses `storage` events.
    use_listener(window, "pageshow", refresh);

    let front = format!("shows-{}", props.front.to_lowercase());
    html! {
        <div class={classes!("app", "lab", props.view)}>
            <style>{ STYLE }{ props.style }</style>
            { top_bar(props, theme, &on_theme, &worker) }
            <main class={classes!(props.layout.clone(), front)} tabindex="-1">{ props.children.clone() }</main>
            if !props.has_own_playback && let Some(player) = props.player.clone() {
                <Playback ..player />
            }
            { footer() }
            if let Some(guide) = props.guide.clone() { { help::dialog(guide) } } else { <Help /> }
        </div>
    }
}

/// The run on screen.
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Player {
    pub(crate) state: Rc<RunState>,
    pub(crate) at: Rc<AtCursor>,
    pub(crate) dispatch: Dispatch,
}

/// Plays the run, and renders the playback bar and the fault menu.
#[component]
pub(crate) fn Playback(player: &Player) -> Html {
    let Player { state, at, dispatch } = player;
    use_playback(state, dispatch);
    use_auto_dismiss(state.notice.as_ref(), dispatch);
    use_keys(Screen::Play, dispatch);
    html! {
        <>
            { transport(state, (0, state.run.end()), dispatch) }
            { live_line(at, state.playback, state.notice.as_ref().map(|it| &*it.words)) }
            if let Some(request) = state.menu.clone() {
                <ActionMenu run={state.run.clone()} cursor={state.cursor} {request} past_of={state.past_of}
                    dispatch={dispatch.clone()} />
            }
        </>
    }
}

/// Renders the run pane with its `content`, or with a placeholder if there is no run.
pub(crate) fn run_pane(class: Classes, content: Option<Html>, placeholder: &str) -> Html {
    let content = content.unwrap_or_else(|| html! { <p class="placeholder">{ placeholder }</p> });
    html! { <div {class}>{ content }</div> }
}

/// A button of [`tabs`]: its name, whether it is selected, and its action.
pub(crate) type Tab<'a> = (&'a str, bool, Callback<MouseEvent>);

/// Renders the tabs that select the visible pane on narrow screens.
pub(crate) fn pane_tabs(all: &[Tab<'_>]) -> Html {
    group("lab-front", "Lab panels", all)
}

/// Renders tabs that select the content of a pane.
pub(crate) fn tabs(label: &'static str, all: &[Tab<'_>]) -> Html {
    group("lab-drawings", label, all)
}

fn group(class: &'static str, label: &'static str, all: &[Tab<'_>]) -> Html {
    html! {
        <div {class} role="group" aria-label={label}>
            for (name, is_selected, onclick) in all {
                <button type="button" aria-pressed={is_selected.to_string()} {onclick}>{ *name }</button>
            }
        </div>
    }
}

/// Renders the notice about the last action, with the button of its remedy if it has one.
pub(crate) fn notice(words: Option<&str>, remedy: Option<Html>, send: &Callback<Command>) -> Html {
    let Some(words) = words else { return html! {} };
    html! {
        <div class="told lab-notice" role="alert">
            <p>{ words }</p>
            { remedy }
            <button type="button" onclick={send.reform(|_| Command::Document(DocumentCommand::Hush))}>{ "Close" }</button>
        </div>
    }
}

/// Renders a message above the editor, with its actions.
pub(crate) fn banner(words: &str, actions: Html) -> Html {
    html! { <div class="told"><p>{ words }</p><div class="actions">{ actions }</div></div> }
}
