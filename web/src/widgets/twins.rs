//! Two runs that the waiting processes cannot tell apart, and the shading of what they cannot see.

use std::rc::Rc;

use coordinator_core::{
    analysis::verdict::Verdict,
    protocol::{Decision, ProcessId, ProcessSet},
    scenario::Link,
    story::{Twin, Twins},
};
use yew::prelude::*;

use super::{conclusion::leave, window::show_picture};
use crate::{
    hooks::target,
    platform::focus,
    run::{
        model::{at_cursor::AtCursor, run::Run},
        store::{Action, Dispatch, Selection},
    },
};

/// The styles, bundled with this code to keep them out of the first load.
const STYLE: &str = include_str!("twins.css");

/// Renders the question that a pair answers, as a button that shows its first run.
pub(crate) fn question(twins: &Rc<Twins>, dispatch: &Dispatch) -> Html {
    let onclick = show(&twins.runs[0], twins, dispatch);
    html! { <button type="button" class="conclusion-question" {onclick}>{ &twins.question }</button> }
}

/// Returns the click handler that puts a twin on the stage, at the moment of its pair.
fn show(twin: &Twin, twins: &Rc<Twins>, dispatch: &Dispatch) -> Callback<MouseEvent> {
    let link = Link { cursor: Some(twin.cursor()), ..Link::new(twin.scenario().clone()) };
    let action = Action::Detour { link: link.into(), play: false, twins: Some(twins.clone()) };
    dispatch.on_click(action).reform(|event| {
        show_picture();
        event
    })
}

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct PairProps {
    pub(crate) twins: Rc<Twins>,
    /// The run on the stage, which is one of the pair.
    pub(crate) run: Rc<Run>,
    pub(crate) dispatch: Dispatch,
}

/// Renders the two guesses, each of which shows the run in which it is wrong.
#[component]
pub(crate) fn Pair(PairProps { twins, run, dispatch }: &PairProps) -> Html {
    // The question disappears when it is pressed.
    use_effect_with((), |()| {
        if focus::is_lost() {
            focus::give_first(".twin[aria-pressed=true]");
        }
    });

    let back = dispatch.on_click(Action::Return).reform(|event| {
        leave(&event);
        event
    });
    let link = Link::new(run.scenario().clone()).into();
    let replay = dispatch.on_click(Action::Open { link, play: true }).reform(|event| {
        show_picture();
        event
    });

    html! {
        <section class="twins" aria-label={twins.question.clone()}>
            <h2>{ &twins.question }</h2>
            <p>{ &twins.sentence }</p>
            for twin in &twins.runs {
                <button type="button" class="twin" aria-pressed={(twin.scenario() == run.scenario()).to_string()}
                    onclick={show(twin, twins, dispatch)}>
                    <b>{ &twin.guess }</b>{ " " }<span>{ &twin.sentence }</span>
                </button>
            }
            <p><b>{ &twins.conclusion }</b></p>
            <div class="twins-actions">
                <button type="button" class="plain" onclick={back}>{ "Back to your run" }</button>
                <button type="button" class="plain" onclick={replay}>{ "Play this run" }</button>
            </div>
        </section>
    }
}

/// Renders the styles of a pair, which shade the cards of the `hidden` processes. The card of one that
/// is down shows no decision, so it gets a label.
pub(crate) fn styles(at: &AtCursor, hidden: ProcessSet) -> Html {
    let decisions = Verdict::at(&at.run.trace, at.cursor).decisions;
    let rule = |id: ProcessId| {
        let secret = decisions[id.index()].filter(|_| !at.snapshot.processes[id.index()].up);
        let label = match secret {
            Some(Decision::Commit) => {
                "--secret: 'Decided to commit'; --secret-tone: var(--commit);"
            }
            Some(Decision::Abort) => "--secret: 'Decided to abort'; --secret-tone: var(--ink);",
            None => "",
        };
        let code = target::code(Selection::Process(id));
        format!(".play .node[data-target={code}] {{ --shade: ''; --shade-chosen: none; {label} }}")
    };

    html! {
        <>
            <style>{ STYLE }</style>
            if !hidden.is_empty() { <style>{ ".play { --shade-chosen: ''; }" }</style> }
            <style>{ hidden.into_iter().map(rule).collect::<String>() }</style>
        </>
    }
}
