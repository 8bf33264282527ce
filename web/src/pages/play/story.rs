//! The story of a run: its title, its beats so far, and at the end its conclusion.

use std::rc::Rc;

use coordinator_explain::story::Beat;
use yew::prelude::*;

use crate::{
    routes,
    run::{
        model::{headline, run::Run, system::Family},
        store::{Dispatch, Move, State},
    },
    widgets::{
        challenges::ChallengesProps,
        conclusion::{ConclusionProps, Offer},
        lazy::{Lazy, lazy},
        twins::PairProps,
        window::show_picture,
    },
};

/// The maximum number of beats in the list. It shows the latest ones.
const MAX_BEATS: usize = 50;
/// The title length above which a phone uses a smaller font.
const LONG_TITLE: usize = 64;

#[derive(PartialEq, Properties)]
pub(super) struct HeadlineProps {
    pub(super) run: Rc<Run>,
}

/// Renders the run's title, the problem that its family solves, and its description.
#[component]
pub(super) fn Headline(HeadlineProps { run }: &HeadlineProps) -> Html {
    let headline::Headline { title, problem, about } = headline::Headline::of(run);
    let class = classes!(
        "play-title",
        run.is_home().then_some("is-first"),
        (title.len() > LONG_TITLE).then_some("is-long")
    );

    html! {
        <>
            <h2 {class}>{ title }</h2>
            if let Some(problem) = problem {
                <p class="play-problem">{ problem }</p>
            }
            if !about.is_empty() {
                <p class="play-about">{ about }</p>
            }
        </>
    }
}

/// Renders the beats so far. In the wide layout, the conclusion replaces them once the user has
/// seen the end.
pub(super) fn story(state: &State, is_wide: bool, dispatch: &Dispatch) -> Html {
    if is_wide && let Some(conclusion) = conclusion(state, is_wide, dispatch) {
        return conclusion;
    }

    let run = &state.run;
    let told = run.beats.partition_point(|beat| run.timeline.stop_of(beat) <= state.cursor);
    html! { <Beats run={run.clone()} {told} dispatch={dispatch.clone()} /> }
}

/// Renders the pair of the twin on the stage, or else the conclusion once it is due.
pub(super) fn conclusion(state: &State, is_wide: bool, dispatch: &Dispatch) -> Option<Html> {
    if let Some((_, twins)) = state.twin() {
        let pair =
            PairProps { twins: twins.clone(), run: state.run.clone(), dispatch: dispatch.clone() };
        return Some(lazy(Lazy::Twins(pair)));
    }

    let conclusion = ConclusionProps {
        run: state.run.clone(),
        dispatch: dispatch.clone(),
        offer: Offer::Everything,
        folded: false,
        narrow: !is_wide,
        untagged: false,
        on_line: None,
    };
    state.shows_outcome().then(|| lazy(Lazy::Conclusion(conclusion)))
}

/// Renders the challenges of the run's family. A user's own protocol has none, and neither has
/// replicated 2PC, which the challenges of its family would replace.
pub(super) fn challenges(state: &State, is_wide: bool, dispatch: &Dispatch) -> Html {
    let run = state.run.scenario();
    let Some(family) = Family::of(run).filter(|_| !run.has_replicas()) else { return html! {} };
    let state = Rc::new(state.clone());
    lazy(Lazy::Challenges(ChallengesProps { family, state, is_wide, dispatch: dispatch.clone() }))
}

/// Renders the link to the first tour, if the run is that of the home page.
pub(super) fn start_tour(run: &Run) -> Html {
    html! {
        if run.is_home() {
            <a class="start-tour" href={routes::learn::FIRST_TOUR}>{ "Take the five-minute tour" }</a>
        }
    }
}

#[derive(PartialEq, Properties)]
struct BeatsProps {
    run: Rc<Run>,
    /// The number of beats whose stop the cursor has reached.
    told: usize,
    dispatch: Dispatch,
}

/// Lists the beats so far. Each one moves the cursor to its stop.
#[component]
fn Beats(BeatsProps { run, told, dispatch }: &BeatsProps) -> Html {
    let first = told.saturating_sub(MAX_BEATS);
    let item = |beat: &Beat| {
        let words = Some(beat.description()).filter(|words| !words.is_empty());
        let onclick = dispatch.on_click(Move::Seek(run.timeline.stop_of(beat))).reform(|event| {
            show_picture();
            event
        });
        html! {
            <li key={beat.last_step} class={run.fault_of(beat).map(|_| "is-fault")}>
                <button type="button" {onclick}>
                    { words.unwrap_or(&beat.caption) }
                </button>
            </li>
        }
    };

    html! {
        <div class="beats-so-far">
            <ol aria-label="The story so far" start={(first + 1).to_string()}>
                { for run.beats[first..*told].iter().map(item) }
            </ol>
        </div>
    }
}
