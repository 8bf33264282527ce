//! Presses that come before the code for new runs.

use super::*;

fn reduced(state: State, actions: impl IntoIterator<Item = Action>) -> Rc<State> {
    actions.into_iter().fold(Rc::new(state), Reducible::reduce)
}

#[test]
fn early_presses_have_the_effect_of_the_same_presses_on_a_loaded_page() {
    let crash = |id| Action::Edit(Edit::Intervene(Fault::Crash(ProcessId(id))));
    let refuse = Action::Edit(Edit::SetVote(ProcessId(2), WorkOutcome::Refused));
    let enable = || [Action::View(ViewChange::Enable(Acts::ALL))];

    for presses in [vec![crash(0)], vec![refuse.clone()], vec![crash(1), refuse, crash(0)]] {
        for (playing, steps) in [(false, 0), (true, 0), (true, 7), (true, 24), (true, u32::MAX)] {
            let start = || {
                (*reduced(State::first_visit(playing), [Action::Transport(Transport::Tick(steps))]))
                    .clone()
            };
            let loaded = reduced(start(), enable().into_iter().chain(presses.clone()));

            // An impatient user repeats each press, and the timer goes on.
            let impatient = presses.iter().flat_map(|press| {
                [
                    press.clone(),
                    Action::Transport(Transport::Release),
                    Action::Transport(Transport::Tick(1)),
                    press.clone(),
                ]
            });
            let waiting = reduced(start(), impatient);
            assert_eq!(waiting.cursor, start().cursor);
            assert!(waiting.notice.as_ref().unwrap().words.starts_with("Loading"));

            assert_ne!(loaded.run, start().run);
            assert!(reduced((*waiting).clone(), enable()) == loaded, "{presses:?} after {steps}");
        }
    }
}

#[test]
fn an_early_press_keeps_its_moment_if_the_user_moves_on() {
    let press =
        [Action::Move(Move::Seek(7)), Action::Edit(Edit::Intervene(Fault::Crash(ProcessId(0))))];
    let later = [Action::Move(Move::Seek(30)), Action::View(ViewChange::Enable(Acts::ALL))];

    let early = reduced(State::first_visit(false), press.clone().into_iter().chain(later));
    assert_eq!(early.run.scenario(), reduced(State::first_run(), press).run.scenario());
}
