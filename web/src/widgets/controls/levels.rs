//! The buttons that switch a store's run between isolation levels, and the descriptions of those
//! levels.

use std::rc::Rc;

use coordinator_protocols::protocol::Level;
use yew::prelude::*;

use crate::run::{
    model::{
        run::Run,
        system::{Change, levels},
    },
    store::{Acts, Dispatch},
};

/// The styles, bundled with this code to keep them out of the first load.
const STYLE: &str = include_str!("levels.css");

/// The properties of [`Levels`].
#[derive(PartialEq, Properties)]
pub(crate) struct LevelsProps {
    pub(crate) run: Rc<Run>,
    pub(crate) dispatch: Dispatch,
}

/// Renders a button for each level, or nothing unless the run is one of a built-in store.
#[component]
pub(crate) fn Levels(LevelsProps { run, dispatch }: &LevelsProps) -> Html {
    let Some(current) = Level::of(&run.trace.setup) else { return html! {} };

    let button = |(level, label): (Level, &'static str)| {
        let run = run.clone();
        let dispatch = dispatch.clone();
        let onclick = move |_| {
            if let Some(action) = (Acts::ALL.change)(&run, Change::Level(level)) {
                dispatch.dispatch(action);
            }
        };
        let pressed = (level == current).to_string();
        html! { <button type="button" aria-pressed={pressed} title={level.about()} {onclick}>{ label }</button> }
    };
    html! {
        <div class="level-control" role="group" aria-label="Isolation level">
            <style>{ STYLE }</style>
            { for levels(current, run.trace.setup.participants).into_iter().map(button) }
        </div>
    }
}

/// Renders a button that opens the descriptions of a store's levels.
pub(crate) fn level_help(run: &Run) -> Html {
    let Some(current) = Level::of(&run.trace.setup) else { return html! {} };

    html! {
        <>
            <button type="button" class="level-help" popovertarget="level-help" aria-label="About the isolation levels">{ "?" }</button>
            <div id="level-help" class="definition" popover="auto">
                for (level, label) in levels(current, run.trace.setup.participants) {
                    <p><b>{ label }{ ". " }</b>{ level.about() }</p>
                }
            </div>
        </>
    }
}
