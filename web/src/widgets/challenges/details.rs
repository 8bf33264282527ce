//! The hint of a challenge, and the checker's attempt at it.

use std::rc::Rc;

use coordinator_engine::scenario::Link;
use coordinator_learn::progress::Mark;
use coordinator_worker::messages::Checked;
use yew::prelude::*;

use crate::{
    hooks::use_search::use_search,
    platform::{focus, media::reduced_motion},
    routes,
    run::{
        challenge::{Challenge, mark_of},
        model::{labels, run::Run, search_state::Stage},
        store::{Dispatch, Edit, Move, ViewChange},
    },
    widgets::window::show_picture,
};

/// The content under the title of the current challenge.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Detail {
    #[default]
    Nothing,
    /// The checker's button, after a failed attempt. It is the same whether or not the goal can be
    /// reached.
    Offer,
    /// The checker's button and its answer, for a settled challenge.
    Checker,
    /// The hint, and the checker's button.
    Hint,
}

#[derive(PartialEq, Properties)]
pub(super) struct DetailsProps {
    pub(super) challenge: &'static Challenge,
    pub(super) mark: Option<Mark>,
    pub(super) detail: Detail,
    /// Opens the hint of a settled challenge.
    pub(super) on_hint: Callback<MouseEvent>,
    /// Called when a search settles the challenge.
    pub(super) on_mark: Callback<Mark>,
    /// Opens the same challenge in a system with a mistake.
    pub(super) on_mistake: Callback<&'static Challenge>,
    /// The run on screen, which the checker's run replaces.
    pub(super) run: Rc<Run>,
    pub(super) dispatch: Dispatch,
}

/// Renders the hint or the checker's answer. A search stays in view while it runs.
#[component]
pub(super) fn Details(props: &DetailsProps) -> Html {
    let DetailsProps { challenge, mark, detail, .. } = *props;
    let search = use_search();
    let stage = &search.state.stage;
    let is_running = matches!(stage, Stage::Running(_));
    let checked = if let Stage::Done(checked) = stage { Some(checked) } else { None };

    // The offer appears unasked, so it must not scroll the page.
    let is_open = matches!(detail, Detail::Checker | Detail::Hint);
    use_effect_with((is_open, is_running), |(is_open, _)| {
        if *is_open {
            focus::show_first(".challenge-details");
        }
    });

    let on_mark = props.on_mark.clone();
    let run = props.run.clone();
    let dispatch = props.dispatch.clone();
    use_effect_with(checked.cloned(), move |checked| {
        if let Some(checked) = checked {
            conclude(checked, &run, &on_mark, &dispatch);
        }
    });

    if detail == Detail::Nothing && !is_running {
        return html! {};
    }

    let handle = search.clone();
    let onclick = move |_| {
        if is_running {
            handle.stop();
        } else {
            let (case, settings) = challenge.search();
            handle.start(Link::new(case).code(), settings);
        }
    };
    let is_offer = detail == Detail::Offer && matches!(stage, Stage::Idle);
    let is_ruled_out = mark == Some(Mark::RuledOut);
    let offers_hint = detail == Detail::Checker && !is_ruled_out;
    let mistake = if is_ruled_out { challenge.mistake } else { None };

    html! {
        <div class={classes!("challenge-details", is_offer.then_some("is-offer"))}>
            if is_offer {
                <p>{ "Not solved yet." }</p>
            }
            if detail == Detail::Hint {
                <p>{ challenge.hint }{ " " }{ challenge.allowed.sentence() }</p>
            }
            <div aria-live="polite">{ answer(challenge, stage) }</div>
            if let Stage::Running(Some(figures)) = stage {
                <p>{ format!("{} states so far", labels::grouped(figures.states.into())) }</p>
            }
            if let Some((words, mistaken)) = mistake {
                <button type="button" class="plain" onclick={props.on_mistake.reform(move |_| mistaken)}>
                    { format!("What if {words}?") }
                </button>
            }
            if offers_hint {
                <button type="button" class="plain" onclick={&props.on_hint}>{ "Hint" }</button>
            }
            <button type="button" class="plain" {onclick}>
                { if is_running { "Stop" } else if checked.is_some() { "Search again" } else { "Let the checker try" } }
            </button>
        </div>
    }
}

/// Marks the challenge if the search has settled it, and plays the run that it found.
fn conclude(checked: &Checked, run: &Run, on_mark: &Callback<Mark>, dispatch: &Dispatch) {
    let Some(mark) = mark_of(checked) else { return };
    on_mark.emit(mark);

    if mark == Mark::Shown
        && let Some(link) = &checked.report.link
        && let Ok(found) = routes::link::parse(link)
    {
        let play = !reduced_motion();
        let link = Link { cursor: None, ..found };
        let replaces_run = link.scenario != *run.scenario();
        dispatch.dispatch(Edit::Open { link: Box::new(link), play });
        if !play {
            dispatch.dispatch(Move::End);
        }
        if replaces_run {
            dispatch.dispatch(ViewChange::OfferUndo("The checker’s run replaced yours.".into()));
        }
        show_picture();
    }
}

fn answer(challenge: &Challenge, stage: &Stage) -> Html {
    let undecided = |why: &str| {
        html! { <p><b>{ "The checker could not tell. " }</b>{ labels::sentence(why) }</p> }
    };

    match stage {
        Stage::Idle => html! {},
        Stage::Running(_) => html! { <p>{ "The checker is trying every order of events…" }</p> },
        Stage::Failed(why) => undecided(why),
        Stage::Done(checked) => match mark_of(checked) {
            Some(Mark::Shown | Mark::Solved) => {
                html! { <p>{ format!("The checker found a run with {}.", challenge.size()) }</p> }
            }
            Some(Mark::RuledOut) => ruled_out(challenge, checked),
            None => undecided(&checked.report.sentence),
        },
    }
}

/// Says that no run reaches the goal, and within which bounds.
fn ruled_out(challenge: &Challenge, checked: &Checked) -> Html {
    html! {
        <>
            <p><b>{ "No run reaches this goal" }</b>{ format!(" with {}.", challenge.scope()) }</p>
            <details>
                <summary>{ "What was searched" }</summary>
                for bound in &checked.bounds {
                    <p><b>{ format!("{}: ", bound.name) }</b>{ &bound.value }</p>
                }
            </details>
        </>
    }
}
