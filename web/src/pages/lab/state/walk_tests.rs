//! A seeded random walk over the controls of the view for the Lab's language.

use coordinator_worker::JobQueue;
use coordinator_worker::messages::request;

use super::*;
use crate::{
    editor::saved::Memory,
    pages::lab::{beside::control_name, problems::problems, requests::Requests, state_diagram},
    routes::LAB_PAGE,
    run::model::at_cursor::AtCursor,
    widgets::menu::tests::random_actions::{Random, check_run, logged, walks},
};

fn own_link(state: &State) -> Action {
    Action::Open(lab::parse(state.share().unwrap().0.trim_start_matches(LAB_PAGE)))
}

/// Returns the run that a short search finds.
fn found(state: &State) -> Option<String> {
    let request::Check { link, settings } = Requests::new(state, None).search?;
    let settings = SearchSettings { states: Some(200), ..settings };
    JobQueue::replies(request::Check { link, settings }).pop()?.result()?.ok()?.report.link
}

fn action(state: &State, random: &mut Random) -> Option<Action> {
    Some(match random.below(18) {
        0 => Action::Replace(random.one(TEMPLATES.iter()).source.into(), 0.0),
        1 => Action::Type(random.edit(state.document.text()), 0.0),
        2 | 3 => Action::Replay,
        4 => Action::Resize(random.one([1, 2, 3, 4])),
        5 | 6 => Action::Ask(random.search(state.checked_run(), &state.settings)),
        7 => Action::ShowFound(found(state)?),
        8 => own_link(state),
        9 => random.one([Action::Adopt(0.0), Action::PutAway, Action::Open(Opened::Own)]),
        10 => Action::DrawModel,
        11 => {
            let Drawing::WithModel(both) = &state.drawing else { return None };
            let seek = Action::SeekModel(random.one(0..=both.run.end()));
            random.one([seek, Action::ShowParting, Action::Draw(Drawing::States)])
        }
        _ => Action::Run(random.player_action(&state.run)),
    })
}

#[test]
fn any_sequence_of_controls_leaves_a_page_that_renders_and_reopens() {
    walks(|random| {
        let mut state = Rc::new(State::load(Memory::new()));
        for _ in 0..24 {
            let Some(action) = action(&state, random) else { continue };
            state = state.reduce(logged(action));

            check_run(&state.run);
            drop(state_diagram::view(&AtCursor::new(&state.run.run, state.run.cursor), None));
            drop((
                problems(&state, &state.parsed.problems, &[]),
                control_name(&state),
                state.acting_line(),
            ));
        }

        let state = state.reduce(Action::Replay);
        let opened = Rc::new(State::load(Memory::new())).reduce(own_link(&state));
        assert_eq!(opened.document.text(), state.document.text());
        assert_eq!(opened.setup().query(), state.setup().query());
        assert!(!state.is_followed() || opened.run.run.digest == state.run.run.digest);
    });
}
