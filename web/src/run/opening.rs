//! Resolves a URL to a run or another page.
//!
//! This module refers to every protocol and library run, so it is loaded as a separate chunk.

use coordinator_engine::{
    explore::{SearchSettings, WrongSetting},
    registry::ProtocolId,
    scenario::{Draft, Link, LinkError, Scenario, entry, query::overridden_setting},
};

use crate::{
    routes::{self, Route, Screen, other_page},
    run::store::{Action, Edit, Notice, Playback, Problem, State, ViewChange},
};

/// The destination of a playground URL.
pub enum Opening {
    /// Another page, given by its URL relative to the site root.
    Page(String),
    /// The playground's state, which includes an error if the URL is invalid.
    Playground(Box<State>),
}

/// The number of participants in a check that names only a protocol.
pub(crate) const PARTICIPANTS: u8 = 3;

/// Parses a URL. On Check, the name of a protocol or variant stands for its default run with all
/// votes searched.
pub(crate) fn route(received: &str) -> Route {
    let route = Route::parse(received);
    let name = routes::played_run(&route.run).unwrap_or(&route.run);
    // Some variants share their name with a library run, and links to those runs must keep their
    // meaning.
    if !route.screen.has_query() || entry(name).is_some() {
        return route;
    }

    match default_run(name) {
        Some(run) => Route { run: Link::new(run).to_string(), ..route }.with_all_votes(),
        None => route,
    }
}

pub(crate) fn default_run(name: &str) -> Option<Scenario> {
    let (protocol, options) = match ProtocolId::variant(name) {
        Some((protocol, variant)) => (protocol, protocol.info().options_of(variant)),
        None => ProtocolId::named(name).map(|protocol| (protocol, protocol.info().defaults()))?,
    };

    let (least, greatest) = protocol.info().participants;
    Draft { options, ..Draft::new(protocol, PARTICIPANTS.clamp(least, greatest)) }.build().ok()
}

/// Resolves a URL fragment, given in raw (`address`) and decoded (`received`) form.
pub fn open(address: &str, received: &str) -> Opening {
    if let Some(page) = other_page(address) {
        return Opening::Page(page);
    }

    let route = route(received);
    let mut state = match routes::link::parse(&route.run) {
        Ok(link) => State::new(&link),
        Err(error) => {
            let problem = Some(unreadable_link(received, &error));
            State { problem, ..State::first_run() }
        }
    };

    state.screen = route.screen;
    state.settings = route.settings().unwrap_or(state.settings);
    if state.problem.is_none() {
        state.problem = misfit(received, &route, state.run.scenario());
    }
    if state.problem.is_none() {
        state.asked_twin = route.twin();
    }
    let plays = routes::is_autoplay(received)
        && state.screen.plays()
        && state.problem.is_none()
        && state.cursor < state.run.end();
    state.playback = Playback::starting(plays);

    if let Some(warning) = warning(&route) {
        state.notice = Some(Notice::that_stays(warning));
    }
    Opening::Playground(state.into())
}

/// Returns the actions to dispatch, in order, when the URL changes to `received`.
pub(crate) fn actions(received: &str) -> Vec<Action> {
    let route = route(received);
    let opened = action(received, false);
    let problem = match &opened {
        Action::Edit(Edit::Open { link, .. }) => misfit(received, &route, &link.scenario),
        _ => None,
    };
    let is_played = matches!(opened, Action::Edit(Edit::Open { .. })) && route.screen.plays();

    let mut actions = Vec::new();
    if let Some(settings) = route.settings() {
        actions.push(Action::View(ViewChange::Ask(settings)));
    }
    actions.push(Action::View(ViewChange::Go(route.screen)));
    actions.push(opened);
    if is_played {
        actions.push(Action::View(ViewChange::AskTwin(route.twin())));
    }

    // Opening a run clears the notice and the problem, so these come last.
    if let Some(warning) = warning(&route) {
        actions.push(Action::View(ViewChange::Complain(warning.into())));
    }
    if let Some(problem) = problem {
        actions.push(Action::View(ViewChange::CannotOpen(problem)));
    }
    actions
}

/// Returns the action that opens a pasted link. A link with a cursor does not start playback.
pub(crate) fn action(received: &str, play: bool) -> Action {
    match routes::link::parse(&route(received).run) {
        Ok(link) => {
            Action::Edit(Edit::Open { play: play && link.cursor.is_none(), link: Box::new(link) })
        }
        Err(error) => Action::View(ViewChange::CannotOpen(unreadable_link(received, &error))),
    }
}

/// Returns a warning about a setting in a URL that has no effect.
fn warning(route: &Route) -> Option<String> {
    let is_unreadable = |word: &&str| {
        // A number that is out of range is clamped.
        let is_wrong = SearchSettings::parse(word)
            .is_err_and(|error| !matches!(error.why, WrongSetting::OutOfBounds(..)));
        is_wrong && route.screen == Screen::Check
    };

    match route.query.split('&').find(is_unreadable) {
        Some(word) => Some(routes::ignored_setting(word)),
        None => overridden_setting(&route.query),
    }
}

/// Returns the error for a URL that does not contain a valid run.
fn unreadable_link(received: &str, error: &LinkError) -> Problem {
    let why = match error {
        LinkError::Protocol(id)
            if (id == "lab" || id == "program") && !routes::link::lacks_code(error) =>
        {
            "this link contains a program, so it must be opened in the Lab".into()
        }
        error => routes::link::describe(error),
    };
    Problem { received: received.into(), why, suggestion: error.suggestion(), destination: None }
}

/// Returns an error if a URL requests something that its protocol does not support.
fn misfit(received: &str, route: &Route, scenario: &Scenario) -> Option<Problem> {
    if route.screen != Screen::Check {
        return None;
    }
    let why = SearchSettings::misfit(&route.query, scenario.info())?;
    Some(Problem { received: received.into(), why, suggestion: None, destination: None })
}

#[cfg(test)]
mod tests {
    use coordinator_engine::{program::Program, scenario::FIRST};
    use coordinator_lab::TEMPLATES;

    use super::*;

    fn opened(received: &str) -> State {
        match open(received, received) {
            Opening::Playground(state) => *state,
            Opening::Page(page) => panic!("{received} leads to {page}"),
        }
    }

    #[test]
    fn a_watch_link_plays_unless_it_is_at_the_end() {
        for (cursor, plays) in [(None, true), (Some(7), true), (Some(39), false)] {
            let state = opened(&routes::watch(&Link { cursor, ..Link::new(FIRST.scenario()) }));
            assert_eq!((state.cursor, state.is_playing()), (cursor.unwrap_or(0), plays));
            assert_eq!(state.problem, None);
        }
        assert!(!opened("#/play/2pc-commit").is_playing());
    }

    #[test]
    fn a_check_reports_a_setting_that_it_ignores() {
        let warned = |query: &str| warning(&route(&format!("#/check/2pc-commit?{query}")));
        for word in ["cras", "crashes=", "crashes=2thanks", "votes=a…"] {
            let warning = warned(&format!("async&{word}")).expect(word);
            assert!(warning.contains(&format!("“{word}”")), "{warning}");
        }
        for query in ["", "crashes=99&votes=all&goal=up(C)&refusals=1"] {
            assert_eq!(warned(query), None);
        }
    }

    #[test]
    fn a_bad_address_opens_the_first_run_with_its_problem() {
        let state = opened("#/play/2pc-comit");
        assert_eq!(state.run, State::first_run().run);
        assert_eq!(state.problem.and_then(|it| it.suggestion), Some("2pc-commit"));
    }

    #[test]
    fn a_protocol_from_the_lab_is_said_to_be_played_there() {
        let program = Program::parse(TEMPLATES[0].source).expect("a template is right");
        let run = Draft::of_program(&program, 2).build().expect("it takes two participants");
        let Action::View(ViewChange::CannotOpen(problem)) = action(&Link::new(run).code(), false)
        else {
            panic!("it opened")
        };
        assert!(problem.why.contains("in the Lab"), "{}", problem.why);
    }

    #[test]
    fn an_address_of_a_search_opens_its_run_and_its_settings() {
        let state = opened("#/check/3pc-commit?crashes=2");
        assert_eq!((state.screen, state.settings.query().as_str()), (Screen::Check, "crashes=2"));
        let actions = actions("#/check/3pc-commit?crashes=2");
        let [
            Action::View(ViewChange::Ask(settings)),
            Action::View(ViewChange::Go(Screen::Check)),
            Action::Edit(Edit::Open { link, play: false }),
        ] = &actions[..]
        else {
            panic!("{actions:?}")
        };
        assert_eq!((settings, &link.scenario), (&state.settings, state.run.scenario()));
    }

    #[test]
    fn a_setting_with_two_values_opens_with_a_warning() {
        let url = "#/check/2pc-commit?crashes=2&crashes=0";
        let state = opened(url);
        assert_eq!((state.settings.budget.crashes, state.problem), (0, None));
        assert!(state.notice.is_some_and(|it| it.stays && it.words.contains("“crashes” twice")));
        assert!(matches!(actions(url).last(), Some(Action::View(ViewChange::Complain(_)))));
    }

    #[test]
    fn every_protocol_and_variant_can_be_checked_by_name() {
        for protocol in ProtocolId::all() {
            let info = protocol.info();
            for name in info.variants.iter().map(|variant| variant.id).chain([info.id]) {
                let state = opened(&format!("#/check/{name}?crashes=2"));
                assert_eq!(state.problem, None, "{name}");
                assert_eq!(state.run.scenario().protocol, protocol, "{name}");
                let budget = state.settings.budget;
                assert_eq!(
                    (budget.crashes, budget.all_votes),
                    (2, entry(name).is_none()),
                    "{name}"
                );
            }
        }
    }

    #[test]
    fn only_a_check_of_a_given_run_keeps_its_votes() {
        let all_votes = |url: &str| opened(url).settings.budget.all_votes;
        assert!(all_votes("#/check") && all_votes("#/play/2pc-abort"));
        let code = Link::new(FIRST.scenario()).code();
        assert!(!all_votes("#/check/2pc-abort") && !all_votes(&format!("#/check/{code}")));
    }
}
