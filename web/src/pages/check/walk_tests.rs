//! A seeded random walk over the controls of Check, with the worker's replies to short searches.

use std::rc::Rc;

use coordinator_engine::{
    explore::SearchSettings,
    scenario::{LIBRARY, Link, query::decoded},
};
use coordinator_worker::JobQueue;
use coordinator_worker::messages::request;
use yew::Reducible as _;

use super::{answer::announcement, outcome::said};
use crate::{
    routes::Screen,
    run::{
        model::{
            preset::{Preset, Question, Status, status},
            search_state::{News, SearchState, Stage, supported},
            system::{Change, Family},
        },
        opening::{self, Opening},
        store::{Action, Acts, Edit, State, ViewChange},
    },
    widgets::menu::tests::random_actions::{Random, check_run, logged, walks},
};

/// Returns the settings that the form shows.
fn settings(state: &State) -> SearchSettings {
    supported(state.settings.clone().fitting(state.run.scenario().info()))
}

fn action(state: &State, search: &SearchState, random: &mut Random) -> Option<Action> {
    let change = |change| (Acts::ALL.change)(&state.run, change);
    match random.below(8) {
        0 => change(Change::Family(random.one(Family::ALL))),
        1 => change(Change::Participants(random.one([1, 2, 3]))),
        2 => Some(Action::Edit(Edit::Undo)),
        3 => {
            let Stage::Done(checked) = &search.stage else { return None };
            let link = Link::parse(checked.report.link.as_ref()?).unwrap();
            Some(Action::Edit(Edit::Open { link: link.into(), play: false }))
        }
        4 => {
            let mut settings = settings(state);
            settings.budget.all_votes ^= true;
            Some(Action::View(ViewChange::Ask(settings)))
        }
        _ => Some(Action::View(ViewChange::Ask(
            random.search(state.run.scenario(), &settings(state)),
        ))),
    }
}

/// Returns `start`, followed by the replies to a search that is cut short.
fn searched(start: News, link: String, settings: SearchSettings) -> Vec<News> {
    let settings = SearchSettings { states: Some(50), ..settings };
    let heard = JobQueue::replies(request::Check { link, settings }).into_iter().map(News::Heard);
    std::iter::once(start).chain(heard).collect()
}

fn news(state: &State, search: &SearchState, random: &mut Random) -> Vec<News> {
    if let Some(Status::Searching(next)) = search.preset.as_ref().map(status)
        && !matches!(search.stage, Stage::Failed(_))
    {
        return searched(News::Continued, next.link, next.settings);
    }

    match random.below(8) {
        0 => searched(News::Asked(state.code(), settings(state)), state.code(), settings(state)),
        1 => {
            let question = random.one([Question::Safety, Question::Blocking]);
            let scenario = state.run.scenario().clone();
            vec![News::Preset(Preset { question, scenario, accepted: vec![], results: vec![] })]
        }
        2 => vec![News::Withdrawn],
        _ => vec![],
    }
}

#[test]
fn any_sequence_of_controls_leaves_a_page_that_renders_and_reopens() {
    walks(|random| {
        let first = Link::new(random.one(LIBRARY.iter()).scenario());
        let mut state =
            Rc::new(State::new(&first)).reduce(Action::View(ViewChange::Go(Screen::Check)));
        let mut search = Rc::new(SearchState::default());

        for _ in 0..16 {
            if let Some(action) = action(&state, &search, random) {
                state = state
                    .reduce(logged(action))
                    .reduce(Action::View(ViewChange::Go(Screen::Check)));
                check_run(&state);
            }
            for news in news(&state, &search, random) {
                search = search.reduce(logged(news));
                drop(said(&search));
                drop(search.preset.as_ref().map(|preset| announcement(&status(preset))));
            }

            let url = state.address();
            let Opening::Playground(opened) = opening::open(&url, &decoded(&url)) else { continue };
            assert_eq!((&opened.problem, opened.run.digest), (&None, state.run.digest), "{url}");
            assert_eq!(settings(&opened).query(), settings(&state).query(), "{url}");
        }
    });
}
