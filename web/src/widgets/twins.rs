//! Two runs that the waiting processes cannot tell apart.

use std::rc::Rc;

use coordinator_engine::scenario::Link;
use coordinator_explain::story::Twins;
use yew::prelude::*;

use super::{conclusion::leave, window::show_picture};
use crate::{
    platform::focus,
    routes::twin::TwinPlace,
    run::{
        model::run::Run,
        store::{Action, Dispatch, Edit},
    },
};

/// The styles, bundled with this code to keep them out of the first load.
pub(crate) const STYLE: &str = include_str!("twins.css");

/// Renders the question that a pair answers, as a button that shows its first run.
pub(crate) fn question(twins: &Rc<Twins>, dispatch: &Dispatch) -> Html {
    let onclick = show(0, twins, dispatch);
    html! { <button type="button" class="conclusion-question" {onclick}>{ &twins.question }</button> }
}

/// Returns the click handler that puts a twin on the stage, at the moment of its pair.
fn show(index: usize, twins: &Rc<Twins>, dispatch: &Dispatch) -> Callback<MouseEvent> {
    dispatch.on_click(Action::show_twin(twins, TwinPlace { index, cursor: None })).reform(|event| {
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
            // On a phone, the focus may have scrolled the picture away.
            show_picture();
        }
    });

    let back = dispatch.on_click(Edit::Return).reform(|event| {
        leave(&event);
        event
    });
    let link = Link::new(run.scenario().clone()).into();
    let replay = dispatch.on_click(Edit::Open { link, play: true }).reform(|event| {
        show_picture();
        event
    });

    html! {
        <section class="twins" aria-label={twins.question.clone()}>
            <h2>{ &twins.question }</h2>
            <p>{ &twins.sentence }</p>
            for (index, twin) in twins.runs.iter().enumerate() {
                <button type="button" class="twin" aria-pressed={(twin.scenario() == run.scenario()).to_string()}
                    onclick={show(index, twins, dispatch)}>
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
