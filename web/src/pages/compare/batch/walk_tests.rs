//! A seeded random walk over the controls of Side by side and of its Many runs.

use std::rc::Rc;

use coordinator_engine::scenario::{LIBRARY, Latency, Link, Slow};
use coordinator_explain::compare::Lock;
use coordinator_worker::JobQueue;
use coordinator_worker::messages::request;
use yew::Reducible as _;

use super::{
    answer::{answer, sentence},
    results::results,
    state::{Counted, Counts, News},
};
use crate::{
    pages::compare::{
        headline::headline,
        live_line::live_line,
        shown,
        state::{Action, State},
        table::table,
    },
    routes::{self, Screen, compare::settings::Settings},
    run::store::{Action as RunAction, Edit, Move, Transport, ViewChange},
    widgets::menu::tests::random_actions::{Random, check_run, logged, walks},
};

const VARIANTS: [&str; 7] = [
    "2pc",
    "2pc-pa",
    "3pc",
    "paxos-commit",
    "saga-orchestrated",
    "saga-choreographed",
    "kv-snapshot",
];

/// Changes one control of the form, to a value that fits at least the first run.
fn edited_settings(state: &State, random: &mut Random) -> Option<Settings> {
    let (mut settings, run) = (state.batch_settings(), &state.panes[0].under.scenario);
    match random.below(6) {
        0 => settings.latency = random.one([Latency::Constant(1), Latency::Uniform(1, 40)]),
        1 => settings.rates.crashed = random.one([0, 500, 1_000]),
        2 => settings.has_listed_faults ^= true,
        _ => settings.slow = Some(Slow { participant: run.setup().participants, times: 10 }),
    }
    settings.apply(run).is_ok().then_some(settings)
}

fn action(state: &State, random: &mut Random) -> Option<Action> {
    let place = random.below(state.panes.len());
    Some(match random.below(16) {
        0 | 1 => Action::Resize(random.one([1, 2, 3, 4])),
        2 | 3 => Action::Batch(edited_settings(state, random)?),
        4 => Action::Choose(place, random.one(VARIANTS)),
        5 => random.one([Action::Add, Action::Remove(place), Action::Front(place)]),
        6 => Action::RemoveFault(random.below(state.panes[place].under.faults.len())),
        7 => Action::Lock(random.one(Lock::ALL)),
        8 => Action::All(random.one([RunAction::Edit(Edit::Undo), RunAction::Edit(Edit::Redo)])),
        9 => Action::All(random.one([
            RunAction::Move(Move::End),
            RunAction::Move(Move::Home),
            RunAction::Move(Move::NextPhase),
            RunAction::Move(Move::StepBack),
            RunAction::Transport(Transport::Play),
            RunAction::Transport(Transport::Tick(5)),
            RunAction::View(ViewChange::TogglePast),
            RunAction::View(ViewChange::Go(Screen::Present)),
            RunAction::View(ViewChange::Go(Screen::Play)),
        ])),
        _ => Action::In(place, random.player_action(&state.panes[place].state)),
    })
}

/// Starts a batch as its button does, and builds the results of each protocol's first run.
fn simulate_batch(state: &State) {
    let settings = state.batch_settings();
    let counted =
        state.panes.iter().map(|pane| Counted::new(&settings, pane.under.scenario.clone()));
    let protocols: Vec<_> = counted.collect();
    let mut counts =
        Rc::new(Counts::default()).reduce(News::Asked(settings, protocols.clone(), 0.0));

    let Settings { rates, machine_faults, .. } = settings;
    for (place, Counted { link, .. }) in protocols.into_iter().enumerate() {
        for reply in
            JobQueue::replies(request::Batch { link, rates, machine_faults, seeds: (0, 1) })
        {
            counts = counts.reduce(News::Heard(place, reply, 1.0));
        }
    }

    let (counts, caveats) = (counts.reduce(News::Ended), vec![None; state.panes.len()]);
    assert_eq!(counts.done() as usize, state.panes.len());
    drop((answer(&counts, &caveats), sentence(&counts, &caveats), results(&counts, &caveats)));
}

fn digests(state: &State) -> Vec<u32> {
    state.panes.iter().map(|pane| pane.state.run.digest).collect()
}

#[test]
fn any_sequence_of_controls_leaves_a_page_that_renders_and_reopens() {
    walks(|random| {
        let first = Link::new(random.one(LIBRARY.iter()).scenario()).code();
        let url = routes::comparison(&format!("{first},{}", random.one(VARIANTS)));
        let mut state = Rc::new(State::of(logged(&url)));

        for step in 1..=20 {
            if let Some(action) = action(&state, random) {
                state = state.reduce(logged(action));
            }
            drop((headline(&state), live_line(&state), table(&state), shown::told(&state)));
            state.panes.iter().for_each(|pane| check_run(&pane.state));

            if step % 5 == 0 {
                simulate_batch(&state);
                let url = state.address().to_string();
                let opened = State::of(&url);
                assert_eq!((digests(&opened), &opened.notice), (digests(&state), &None), "{url}");
                assert_eq!(opened.batch, state.batch, "{url}");
            }
        }
    });
}
