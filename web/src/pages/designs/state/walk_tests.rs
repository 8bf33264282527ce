//! A seeded random walk over the controls of the design view.

use coordinator_worker::design;

use super::*;
use crate::{
    editor::saved::Memory,
    pages::designs::verdict::summary,
    routes::{LAB_PAGE, lab::Opened},
    widgets::menu::tests::random_actions::{Random, check_run, logged, walks},
};

/// Designs whose checks are short.
const PATTERNS: [&str; 2] = ["outbox-dual-write", "outbox"];

fn action(state: &State, random: &mut Random) -> Option<Action> {
    Some(match random.below(14) {
        0 => Action::Type(logged(random.edit(state.document.text()))),
        1 => Action::Replace(
            coordinator_design::pattern_source(logged(random.one(PATTERNS)))?.into(),
        ),
        2..=4 if matches!(state.check, Check::Pending(_)) => Action::Heard(
            state.document.revision(),
            design::answer(state.document.text(), || 0.0, |_| {}).into(),
        ),
        5 => random.one([Action::Stop, Action::Retry, Action::Lasts(state.document.revision())]),
        6 => random.one([Action::NextHint, Action::HideHint]),
        7 => Action::Select(logged(
            random.one(Subject::all(state.report()?).map(Some).chain([None])),
        )),
        _ => Command::Run(logged(random.player_action(state.run.as_ref()?))).into(),
    })
}

#[test]
fn any_sequence_of_controls_leaves_a_page_that_renders_and_reopens() {
    walks(|random| {
        let content = Content::Pattern(random.one(PATTERNS).into());
        let mut state = Rc::new(State::open(Memory::new(), &content, true));
        for _ in 0..24 {
            let Some(action) = action(&state, random) else { continue };
            state = state.reduce(action);

            state.run.iter().for_each(|run| check_run(run));
            drop((summary(&state), state.title(), state.next_hint(), state.is_midway()));

            let url = state.share().unwrap().0;
            let Opened::Design(content) = lab::parse(url.trim_start_matches(LAB_PAGE)) else {
                panic!("{url}")
            };
            assert_eq!(
                State::open(Memory::new(), &content, false).document.text(),
                state.document.text()
            );
        }
    });
}
