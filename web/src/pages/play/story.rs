//! The story of a run: its title, its beats so far, and at the end its conclusion.

use std::rc::Rc;

use coordinator_core::{scenario::FIRST, story::Beat};
use yew::prelude::*;

use crate::{
    routes,
    run::{
        model::{headline, run::Run},
        store::{Action, Dispatch, State},
    },
    widgets::{
        conclusion::{ConclusionProps, Offer},
        lazy::{Lazy, lazy},
    },
};

/// The maximum number of beats in the list. It shows the latest ones.
const MAX_BEATS: usize = 50;

#[derive(PartialEq, Properties)]
pub(super) struct HeadlineProps {
    pub(super) run: Rc<Run>,
}

/// Renders what the run is about.
#[component]
pub(super) fn Headline(HeadlineProps { run }: &HeadlineProps) -> Html {
    let headline::Headline { title, about } = headline::Headline::of(run);
    html! {
        <>
            <h2 class={classes!("play-title", is_first(run).then_some("is-first"))}>{ title }</h2>
            <p class="play-about">{ about }</p>
        </>
    }
}

/// Renders the beats so far, or the conclusion once the user has seen the end.
pub(super) fn story(state: &State, dispatch: &Dispatch) -> Html {
    let run = &state.run;
    let told = run.beats.partition_point(|beat| beat.last_step <= state.cursor);
    let conclusion = || ConclusionProps {
        run: run.clone(),
        dispatch: dispatch.clone(),
        offer: Offer::Everything,
        folded: false,
        on_line: None,
    };

    if state.shows_outcome() {
        lazy(Lazy::Conclusion(conclusion()))
    } else {
        html! { <Beats run={run.clone()} {told} dispatch={dispatch.clone()} /> }
    }
}

/// Renders the link to the course, if the run is that of the home page.
pub(super) fn start_course(run: &Run) -> Html {
    html! {
        if is_first(run) {
            <a class="start-course" href={routes::learn::page("tasks", "two-phase-commit")}>{ "Start the course" }</a>
        }
    }
}

fn is_first(run: &Run) -> bool {
    run.entry.is_some_and(|entry| entry.id == FIRST.id)
}

#[derive(PartialEq, Properties)]
struct BeatsProps {
    run: Rc<Run>,
    /// The number of beats that have ended.
    told: usize,
    dispatch: Dispatch,
}

/// Lists the beats that have ended. Each one moves the cursor to its end.
#[component]
fn Beats(BeatsProps { run, told, dispatch }: &BeatsProps) -> Html {
    if *told == 0 {
        return html! { <p class="beats-so-far about">{ "The story appears here as the run plays." }</p> };
    }

    let first = told.saturating_sub(MAX_BEATS);
    let item = |beat: &Beat| {
        let words = Some(beat.description()).filter(|words| !words.is_empty());
        html! {
            <li key={beat.last_step} class={run.fault_of(beat).map(|_| "is-fault")}>
                <button type="button" onclick={dispatch.on_click(Action::Seek(beat.last_step))}>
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
