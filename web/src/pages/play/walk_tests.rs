//! A seeded random walk over the controls of Play.

use std::rc::Rc;

use coordinator_engine::scenario::{LIBRARY, Link, query::decoded};
use coordinator_explain::rule_sheet::RuleSheet;
use coordinator_protocols::protocol::Convention;
use yew::Reducible as _;

use crate::{
    routes::Screen,
    run::{
        model::system::{Change, Family, Variants},
        opening::{self, Opening},
        store::{Action, Acts, Edit, State, ViewChange},
    },
    widgets::menu::tests::random_actions::{Random, check_run, kinds, logged, walks},
};

fn link(random: &mut Random) -> Link {
    if random.below(3) == 0 {
        random.one(kinds()).1
    } else {
        Link::new(random.one(LIBRARY.iter()).scenario())
    }
}

fn action(state: &State, random: &mut Random) -> Option<Action> {
    let family = Family::of(state.run.scenario());
    let change = |change| (Acts::ALL.change)(&state.run, change);

    Some(match random.below(20) {
        0 => change(Change::Family(random.one(Family::ALL)))?,
        1 | 2 => change(random.one(Variants::of(&state.run, family?).entries).1?)?,
        3 | 4 => change(Change::Participants(family.map(|_| random.one([1, 2, 3, 5]))?))?,
        5 | 6 => {
            let sheet = RuleSheet::of(state.run.scenario())?;
            let choices: Vec<_> = sheet.lines().flat_map(|line| line.choices.clone()).collect();
            Action::choose_rule(&random.pick(&choices)?)
        }
        7 => Action::Edit(Edit::Open { link: link(random).into(), play: false }),
        8 => Action::Edit(Edit::Detour { link: link(random).into(), play: true, twins: None }),
        9 => random.one([
            Action::Edit(Edit::Return),
            Action::Edit(Edit::Switch(0)),
            Action::View(ViewChange::Go(Screen::Present)),
            Action::View(ViewChange::Go(Screen::Play)),
            Action::View(ViewChange::Count(Convention::GrayLamport)),
        ]),
        _ => random.player_action(state),
    })
}

#[test]
fn any_sequence_of_controls_leaves_a_page_that_renders_and_reopens() {
    walks(|random| {
        let mut state = Rc::new(State::new(&link(random)));
        for _ in 0..30 {
            let Some(action) = action(&state, random) else { continue };
            state = state.reduce(logged(action));
            check_run(&state);

            // A run that belongs to the Lab opens there.
            let url = state.address();
            if let Opening::Playground(opened) = opening::open(&url, &decoded(&url)) {
                assert_eq!(opened.problem, None, "{url}");
                assert!(state.detour.is_some() || opened.run.digest == state.run.digest, "{url}");
            }
        }
    });
}
