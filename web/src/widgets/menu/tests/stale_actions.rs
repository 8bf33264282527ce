//! Tests random actions from a view that still shows the previous run.

use std::rc::Rc;

use coordinator_engine::scenario::{Link, entry};
use yew::Reducible as _;

use super::random_actions::{Random, check_run, kinds, logged};
use crate::run::store::{Action, Edit, State};

/// A run with more processes than any of [`kinds`].
const LARGE: &str = "paxos-commit-happy";
const ACTIONS_PER_SWITCH: usize = 12;

fn after(state: Rc<State>, action: Action) -> Rc<State> {
    let state = state.reduce(logged(action));
    check_run(&state);
    assert!(state.playback.until().unwrap_or(0) <= state.run.end());
    state
}

#[test]
#[cfg_attr(playground, ignore)]
fn actions_from_the_previous_run_leave_a_state_that_renders() {
    let mut links: Vec<_> = kinds().map(|(_, link)| link).collect();
    links.push(Link::new(entry(LARGE).unwrap().scenario()));
    let open = |link: &Link| Action::Edit(Edit::Open { link: Box::new(link.clone()), play: false });
    let mut random = Random(1);

    for (place, first) in links.iter().enumerate() {
        let start = Rc::new(State::new(first));

        for second in links.iter().take(place) {
            let mut state = start.clone();
            let edit = Action::Edit(Edit::Change(Box::new(second.scenario.clone()), Rc::default()));
            let there = random.pick(&[open(second), edit]).unwrap();
            let back = random
                .pick(&[open(first), Action::Edit(Edit::Undo), Action::Edit(Edit::Switch(0))])
                .unwrap();

            for switch in [there, back] {
                let shown = state.clone();
                state = after(state, switch);
                for _ in 0..ACTIONS_PER_SWITCH {
                    if let Some(action) = random.picture_action(&shown) {
                        state = after(state, action);
                    }
                }
            }
        }
    }
}
