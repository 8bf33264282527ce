//! A seeded random walk over the controls of the saga view. The controls stay usable while a check is
//! pending, so its replies arrive one at a time.

use std::collections::VecDeque;

use coordinator_saga::{Assumption, TaskRole};
use coordinator_worker::JobQueue;

use super::*;
use crate::{
    editor::saved::Memory,
    pages::sagas::headline,
    routes::lab::Opened,
    widgets::menu::tests::random_actions::{Random, check_run, logged, walks},
};

/// Sagas whose checks are short.
const SOURCES: [&str; 2] = [
    "version: 1
defaults: { retries: 1 }
steps:
  Reserve: { compensation: Release }
  Pay: { compensation: Refund }
",
    r#"{"StartAt": "Frob", "States": {
  "Frob": {"Type": "Task", "Resource": "${Frob}", "Next": "ReserveStock"},
  "ReserveStock": {"Type": "Task", "Resource": "${Reserve}", "End": true}}}"#,
];

/// Returns an action on a finding, a question or an assumption of the shown result.
fn on_result(state: &State, random: &mut Random) -> Option<Action> {
    let machine = state.check.machine()?;
    let finding = random.pick(&(0..machine.findings().count()).collect::<Vec<_>>());
    Some(match random.below(8) {
        0 => Action::SelectFinding(finding?),
        1 => Action::Watch(finding),
        2 => Action::ApplyFix(finding?),
        3 => Action::Accept(finding?, "It is rare.".into()),
        4 => Action::WatchRow(random.pick(&(0..machine.rows().len()).collect::<Vec<_>>())?),
        5 => {
            let answer = random.one([None, Some(false), Some(true)]);
            Action::Answer(random.pick(&machine.review.questions)?.claim, answer)
        }
        6 => {
            let row = random.pick(&machine.review.assumptions)?;
            let role = random.one([TaskRole::Step, TaskRole::Pivot, TaskRole::NoEffect]);
            Action::Assume(row.task, Assumption { role, ..row.assumption })
        }
        _ => random.one([Action::NextFinding, Action::UndoFix, Action::ResetAssumptions]),
    })
}

fn own_link(state: &State) -> Option<Action> {
    let url = state.share().ok()?.0;
    let Opened::Saga(content) = routes::lab::parse(url.trim_start_matches(routes::LAB_PAGE)) else {
        panic!("{url}")
    };
    Some(Action::Open(content))
}

fn action(state: &State, random: &mut Random) -> Option<Action> {
    Some(match random.below(16) {
        0 => Action::Paste(random.one(SOURCES).into()),
        1 => Action::Type(random.edit(&state.draft.source)),
        2 => Action::Configure(Settings { outage: !state.settings.outage, ..state.settings }),
        3 => Action::Front(random.one([Pane::Start, Pane::Source, Pane::Findings, Pane::Run])),
        4 => own_link(state)?,
        5..=8 => Command::Run(random.player_action(&state.played.as_ref()?.state)).into(),
        _ => on_result(state, random)?,
    })
}

#[test]
fn any_sequence_of_controls_leaves_a_page_that_renders_and_reopens() {
    walks(|random| {
        let mut state = State::load(Memory::new());
        state.update(Action::Paste(random.one(SOURCES).into()));
        let (mut revision, mut pending) = (None, VecDeque::new());

        for _ in 0..30 {
            if revision.replace(state.document.revision()) != Some(state.document.revision()) {
                pending = JobQueue::replies(request::Saga {
                    input: state.input(),
                    settings: state.settings,
                })
                .into();
            }
            let reply = if random.below(4) > 0 { pending.pop_front() } else { None };
            let heard = reply.map(|reply| Action::Heard(state.document.revision(), reply.into()));
            let Some(action) = heard.or_else(|| action(&state, random)) else { continue };
            state.update(logged(action));

            state.played.iter().for_each(|played| check_run(&played.state));
            drop((headline::of(&state), headline::report(&state), state.is_run_outside()));
        }

        if let Some(link) = own_link(&state) {
            let mut opened = State::load(Memory::new());
            opened.update(link);
            let digest = |state: &State| state.played.as_ref().map(|it| it.state.run.digest);
            assert_eq!(digest(&opened), digest(&state));
        }
    });
}
