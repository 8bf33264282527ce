//! The Help dialog.

use std::rc::Rc;

use yew::prelude::*;

use crate::{
    hooks::use_keys::HELP_DIALOG,
    run::model::run::Run,
    widgets::{
        controls::footer::manual_link,
        lazy::{Lazy, lazy},
    },
};

const KEYS: [(&str, &str); 15] = [
    ("Space or .", "Play or pause"),
    ("← →", "Previous or next beat"),
    ("Shift ← →", "Previous or next step"),
    ("M, Shift M", "Next or previous decision, fault or timeout"),
    ("Home End", "Go to the start or the end"),
    ("[ ]", "Slow down or speed up"),
    ("F", "Jump to the step where a message is received, or back to where it is sent"),
    (
        "K",
        "Highlight the events that the selected process could know about (by default, the process that acted last)",
    ),
    ("R", "Restart the run"),
    ("Ctrl Z", "Undo"),
    ("Shift Ctrl Z", "Redo"),
    ("+ 0 -", "Zoom the sequence diagram in, reset it or zoom out"),
    ("Tab, arrows", "Move between processes and messages"),
    ("Enter", "Open the menu of the focused process, message or link"),
    ("Esc", "Close the menu or clear the selection"),
];

/// Renders the Help dialog.
#[component]
pub(crate) fn Help() -> Html {
    dialog(html! { <>{ protocol_guide() }{ lazy(Lazy::Legend) }</> })
}

#[derive(PartialEq, Properties)]
pub(crate) struct RunHelpProps {
    pub(crate) run: Rc<Run>,
}

/// Renders the Help dialog of Play, whose guide depends on the run and is not in the first load.
#[component]
pub(crate) fn RunHelp(props: &RunHelpProps) -> Html {
    dialog(lazy(Lazy::Guide(props.run.clone())))
}

/// Explains the picture of a protocol's run.
pub(crate) fn protocol_guide() -> Html {
    html! {
        <>
            <h3>{ "Reading the picture" }</h3>
            <p>
                { "Each card is a process, with its state, the data at stake and its latest log records. Green means \
                 committed, grey aborted or down, amber in doubt or blocked, and red wrong. A padlock means that the \
                 process holds locks, and a dashed record is not on disk yet. A card’s menu gives its short name, \
                 such as p1, which is the one to use in goals and files." }
            </p>
            <p>
                { "A beat is a group of steps with one caption. Its messages appear together: filled if delivered, \
                 outlined if still in flight, and red if lost. Drag along the beats to move by single steps." }
            </p>
            <h3>{ "The crash map" }</h3>
            <p>
                { "The coloured bar shows the result of replaying this run with a crash after each step. It covers \
                 one order of events, not all of them, and the width of a result is not its probability. To \
                 search every order, open “Is it safe?” in Play." }
            </p>
        </>
    }
}

/// Renders the Help dialog around a guide to the picture.
pub(crate) fn dialog(guide: Html) -> Html {
    html! {
        <dialog id={HELP_DIALOG} class="help" aria-labelledby="help-title">
            <form method="dialog">
                <button class="icon-button" aria-label="Close help" autofocus=true>{ "✕" }</button>
            </form>
            <h2 id="help-title">{ "How to use Coordinator" }</h2>
            <p>
                { "This site simulates distributed transactions one message at a time. Take the course in \
                 Learn, experiment in Play, see protocols side by side in Compare, and write your own or \
                 check a saga in the Lab. To inject a fault in Play, press a \
                 power button, tap a message or drag across the wires. For more choices, click a process or a link. The manual has more on " }
                { manual_link("playground", "using the site") }{ " and on the " }
                { manual_link("cli", "command line") }{ "." }
            </p>
            <h3>{ "Keyboard shortcuts while a run is open" }</h3>
            <dl class="keys">
                for (key, does) in KEYS {
                    <div key={key}><dt><kbd>{ key }</kbd></dt><dd>{ does }</dd></div>
                }
            </dl>
            { guide }
            <p class="about">
                { "In Play, the URL always points to the current run and step. Copy the URL to share what you see." }
            </p>
        </dialog>
    }
}
