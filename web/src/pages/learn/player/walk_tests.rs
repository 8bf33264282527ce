//! A seeded random walk over the controls of an exercise's player, whose run is judged after each.

use coordinator_engine::scenario::LIBRARY;
use coordinator_learn::{judge, run};

use super::*;
use crate::run::store::Edit;
use crate::widgets::menu::tests::random_actions::{check_run, logged, walks};

#[test]
fn any_sequence_of_controls_leaves_an_attempt_that_renders_and_is_restored() {
    walks(|random| {
        let first = Link::new(random.one(LIBRARY.iter()).scenario());
        let rules = Rules::exercise(None, first.scenario.setup().leaders());
        let mut state = Rc::new(State::new(&first).with_rules(rules));

        for _ in 0..24 {
            let action = match random.below(12) {
                0 => Action::Edit(Edit::Open { link: first.clone().into(), play: false }),
                _ => random.player_action(&state),
            };
            state = state.reduce(logged(action));

            check_run(&state);
            drop(fault_row(&state, &Dispatch::Pane(Callback::noop())));
            judge::goal("decided(commit) and down", &state.run.trace, state.cursor).unwrap();
            assert_eq!(run::read(&state.code()).unwrap(), *state.run.scenario());
        }
    });
}
