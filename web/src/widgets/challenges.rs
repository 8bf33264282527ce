//! The list of Play's challenges, which ticks those that the user solves.

mod details;
mod marks;
mod row;

use std::rc::Rc;

use coordinator_engine::scenario::Link;
use coordinator_explain::story::{Ending, Explanation};
use coordinator_learn::{judge::Breach, progress::Mark};
use yew::prelude::*;

use crate::{
    hooks::use_focus_rescued::use_focus_rescued,
    platform::{focus, keys, media::reduced_motion, storage},
    routes,
    run::{
        challenge::{Attempt, COUNT, Challenge, Track},
        model::{panel::Column, system::Family},
        store::{Dispatch, Edit, State, ViewChange},
    },
    widgets::window::show_picture,
};
use details::Detail;
use marks::{Marks, use_marks};

/// The styles, bundled with this code to keep them out of the first load.
const STYLE: &str = include_str!("challenges.css");

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct ChallengesProps {
    pub(crate) family: Family,
    pub(crate) state: Rc<State>,
    pub(crate) is_wide: bool,
    pub(crate) dispatch: Dispatch,
}

/// Renders the challenges of a family, or a button that brings them back.
#[component]
pub(crate) fn Challenges(props: &ChallengesProps) -> Html {
    let root = use_node_ref();
    let hidden = use_state_eq(|| storage::read(keys::CHALLENGES_HIDDEN).is_some());
    use_focus_rescued(&root, *hidden);

    let toggle = use_callback(hidden.clone(), |_: MouseEvent, hidden| {
        if **hidden {
            storage::forget(keys::CHALLENGES_HIDDEN);
        } else {
            storage::keep(keys::CHALLENGES_HIDDEN, "true");
        }
        hidden.set(!**hidden);
    });

    // The list stays mounted beside the other tabs, so that a solution is ticked there too.
    let is_covered = props.is_wide && props.state.column() != Column::Story;

    html! {
        <section ref={root} class="challenges" aria-label="Challenges" tabindex="-1" hidden={is_covered}>
            <style>{ STYLE }</style>
            <div>
                if *hidden {
                    <button type="button" class="plain" onclick={toggle}>{ "Show challenges" }</button>
                } else {
                    <List key={props.family.name()} page={props.clone()} on_hide={toggle} />
                }
            </div>
        </section>
    }
}

/// The parts of the list that the user has opened.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Disclosure {
    /// The index of the challenge that the user last chose or reached.
    chosen: Option<usize>,
    /// The details that this challenge shows.
    detail: Detail,
    /// Whether all challenges are listed although room is short.
    is_expanded: bool,
}

impl Disclosure {
    const fn of(index: usize, detail: Detail) -> Self {
        Self { chosen: Some(index), detail, is_expanded: false }
    }
}

/// The data that the rows of the list share.
struct ListModel {
    page: ChallengesProps,
    challenges: [&'static Challenge; COUNT],
    attempts: [Attempt; COUNT],
    /// Whether the run is a failed attempt at each challenge.
    misses: [bool; COUNT],
    marks: Marks,
    disclosure: UseStateHandle<Disclosure>,
    /// Whether the user has chosen a challenge. Reaching a goal by chance is no choice.
    has_chosen: UseStateHandle<bool>,
}

impl ListModel {
    const fn track(&self) -> &'static Track {
        Track::of(self.page.family)
    }

    fn mark(&self, index: usize) -> Option<Mark> {
        self.marks.of(self.challenges[index])
    }

    /// Returns the first challenge without a mark, starting at `index` and wrapping around.
    fn unsettled_from(&self, index: usize) -> Option<usize> {
        (index..COUNT).chain(0..index).find(|index| self.mark(*index).is_none())
    }

    fn current(&self) -> usize {
        self.disclosure.chosen.or_else(|| self.unsettled_from(0)).unwrap_or(COUNT - 1)
    }

    /// Returns the details of the current challenge. A failed attempt brings up the checker.
    fn detail(&self) -> Detail {
        let index = self.current();
        let has_failed =
            self.misses[index] && self.mark(index).is_none() && self.page.state.shows_outcome();

        match self.disclosure.detail {
            Detail::Nothing if has_failed => Detail::Offer,
            detail => detail,
        }
    }

    /// Returns whether room is short, as on a phone or beside a cause and its fix.
    fn is_crowded(&self) -> bool {
        let ChallengesProps { state, is_wide, .. } = &self.page;
        if !is_wide {
            return true;
        }
        if !state.shows_outcome() {
            return false;
        }

        let Explanation { result, anomaly, .. } = state.run.explanation();
        let has_faults = !state.run.scenario().interventions.is_empty();
        *result != Ending::Committed || anomaly.is_some() || has_faults
    }

    /// Returns whether a violation and its fix get the whole column, because the user has not taken
    /// up a challenge.
    fn is_displaced(&self) -> bool {
        let ChallengesProps { state, is_wide, .. } = &self.page;
        *is_wide
            && self.disclosure.chosen.is_none()
            && state.shows_outcome()
            && state.run.explanation().result == Ending::Violated
    }

    /// Makes a challenge the current one, and opens its set-up if the run does not suit it.
    fn choose(&self, challenge: &Challenge, disclosure: Disclosure) {
        let ChallengesProps { family, state, dispatch, .. } = &self.page;
        self.disclosure.set(disclosure);
        self.has_chosen.set(true);

        if self.track().needs_start(challenge, &state.run) {
            let link = Box::new(Link::new(challenge.start(state.run.scenario())));
            // A store waits for the user to choose the order of its statements.
            let play = *family != Family::Isolation && !reduced_motion();
            let replaces_run = link.scenario != *state.run.scenario();
            dispatch.dispatch(Edit::Open { link, play });
            if replaces_run {
                dispatch.dispatch(ViewChange::OfferUndo("The challenge replaced your run.".into()));
            }
            show_picture();
        }
    }

    fn announcement(&self, index: usize) -> String {
        format!("Solved: {}.", self.challenges[index].title)
    }

    fn harder_url(&self) -> String {
        routes::learn::challenges(self.track().harder)
    }
}

#[derive(PartialEq, Properties)]
struct ListProps {
    page: ChallengesProps,
    on_hide: Callback<MouseEvent>,
}

#[component]
fn List(ListProps { page, on_hide }: &ListProps) -> Html {
    let model = use_list_model(page);
    let is_brief = model.is_crowded() && !model.disclosure.is_expanded;
    let shown = (0..COUNT).filter(|index| !is_brief || *index == model.current());

    use_effect_with(model.disclosure.is_expanded, |is_expanded| {
        if *is_expanded {
            focus::show_first(".challenges");
        }
    });

    let solved = model.attempts.iter().rposition(|attempt| *attempt == Attempt::Solved);
    let announcement = solved.filter(|_| page.is_wide).map(|index| model.announcement(index));

    html! {
        <>
            if !is_brief {
                <div class="challenges-heading">
                    <h3>{ model.track().heading }<small>{ "Some may be impossible." }</small></h3>
                    <button type="button" class="plain" aria-label="Hide challenges" onclick={on_hide}>{ "Hide" }</button>
                </div>
            }
            <ol hidden={model.is_displaced()}>{ for shown.map(|index| row::row(&model, index, is_brief)) }</ol>
            if !is_brief && model.mark(COUNT - 1).is_some() {
                <a class="challenges-harder" href={model.harder_url()}>{ "Harder challenges in Learn" }</a>
            }
            if let Some(warning) = model.marks.warning() {
                <p class="challenge-warning" role="alert">{ warning }</p>
            }
            <p class="visually-hidden" aria-live="polite">{ announcement }</p>
        </>
    }
}

/// Judges the run on screen, and saves the marks that it earns.
#[hook]
fn use_list_model(page: &ChallengesProps) -> Rc<ListModel> {
    let State { run, cursor, lineage, .. } = &*page.state;
    let challenges = *use_memo(run.clone(), |run| Track::of(page.family).listed(run.scenario()));
    let attempts = *use_memo((run.clone(), *cursor, lineage.clone()), |(run, cursor, lineage)| {
        challenges.map(|challenge| challenge.judge(lineage.before(run), run, *cursor))
    });

    let misses = *use_memo((run.clone(), lineage.clone()), |(run, lineage)| {
        challenges.map(|challenge| challenge.is_missed(lineage.before(run), run))
    });

    let marks = use_marks();
    let disclosure = use_state_eq(Disclosure::default);
    let has_chosen = use_state_eq(|| false);
    let model = Rc::new(ListModel {
        page: page.clone(),
        challenges,
        attempts,
        misses,
        marks,
        disclosure,
        has_chosen,
    });

    // A cause that has just appeared gets the room of an open hint.
    let disclosure = model.disclosure.clone();
    use_effect_with(model.is_crowded(), move |is_crowded| {
        if *is_crowded {
            disclosure.set(Disclosure { chosen: disclosure.chosen, ..Disclosure::default() });
        }
    });

    let judged = model.clone();
    use_effect_with((challenges, attempts), move |_| credit(&judged));

    // Each move of the cursor removes a notice, so a drag must not end the announcement.
    let judged = model.clone();
    use_effect_with((attempts, *cursor), move |_| announce_in_view(&judged));
    model
}

/// Shows a solved challenge as a notice in the narrow layout, which has the list below the edge of
/// the screen. A notice that the user has yet to close is not replaced.
fn announce_in_view(model: &ListModel) {
    let ChallengesProps { state, is_wide, dispatch, .. } = &model.page;
    if *is_wide || state.notice.as_ref().is_some_and(|notice| notice.stays) {
        return;
    }
    if let Some(index) = model.attempts.iter().rposition(|attempt| *attempt == Attempt::Solved) {
        dispatch.dispatch(ViewChange::Say(model.announcement(index).into()));
    }
}

/// Ticks the challenges that the user has newly solved, and shows the last one that they reached.
/// A user who works on another challenge was not aiming at that one, so theirs stays in view.
fn credit(model: &ListModel) {
    let is_busy = model.disclosure.chosen.is_some_and(|chosen| model.mark(chosen).is_none());

    for (index, attempt) in model.attempts.into_iter().enumerate() {
        match attempt {
            _ if model.mark(index) == Some(Mark::Solved) => continue,
            Attempt::Solved => model.marks.set(model.challenges[index], Mark::Solved),
            Attempt::OutsideRules(Breach::Fault(_))
            | Attempt::AtModelLimit
            | Attempt::ChangedRule
                if !is_busy => {}
            _ => continue,
        }

        if !is_busy || index == model.current() {
            model.disclosure.set(Disclosure::of(index, Detail::Nothing));
        }
    }
}
