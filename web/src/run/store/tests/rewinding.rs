//! Tests that a change in the past first shows that moment, and then the change.

use super::*;

const CHECKOUT: ProcessId = ProcessId(0);

fn is_up(state: &State) -> bool {
    state.run.trace.snapshot(state.cursor).processes[CHECKOUT.index()].up
}

fn crashed_after(ending: impl IntoIterator<Item = Action>) -> Rc<State> {
    after(
        after(open("2pc-commit"), ending),
        [Action::Edit(Edit::Intervene(Fault::Crash(CHECKOUT)))],
    )
}

#[test]
fn the_earlier_moment_comes_before_the_fault() {
    let rewound = crashed_after([Action::Move(Move::End)]);
    assert_eq!(caption(&rewound), "Back to before Checkout decided.");
    assert_eq!((rewound.cursor, is_up(&rewound), said(&rewound)), (22, true, None));
    assert!(rewound.is_playing() && !rewound.shows_outcome());

    let shown = after(rewound, [Action::Transport(Transport::Tick(9))]);
    assert_eq!((shown.cursor, is_up(&shown), shown.is_playing()), (23, false, false));
}

#[test]
fn a_run_that_played_to_its_end_goes_on_after_the_fault() {
    let shown = after(
        crashed_after([Action::Transport(Transport::Play), Action::Transport(Transport::Tick(99))]),
        [Action::Transport(Transport::Tick(9))],
    );
    assert_eq!((shown.cursor, shown.playback), (23, Playback::PLAYING));
}

#[test]
fn a_press_during_a_rewind_still_leads_to_the_fault_and_no_further() {
    let pressed = [
        Action::Transport(Transport::Hold(22)),
        Action::Transport(Transport::Release),
        Action::Transport(Transport::Tick(9)),
    ];
    let shown = after(crashed_after([Action::Move(Move::End)]), pressed);
    assert_eq!((shown.cursor, shown.is_playing()), (23, false));
}

#[test]
fn repeating_the_fault_during_a_rewind_adds_nothing() {
    let again = [
        Action::Transport(Transport::Hold(22)),
        Action::Edit(Edit::Intervene(Fault::Crash(CHECKOUT))),
    ];
    let shown = after(crashed_after([Action::Move(Move::End)]), again);
    assert_eq!((labels(&shown), is_up(&shown)), (vec!["Checkout crashes".into()], false));
}

#[test]
fn a_lost_message_is_first_shown_in_flight() {
    let fault = Fault::Drop(MessageRef::new(P2, CHECKOUT, 1));
    let drop = Action::Edit(Edit::InjectAt { cursor: 19, fault, play: false });
    let rewound = after(open("2pc-commit"), [Action::Move(Move::End), drop]);
    assert_eq!(caption(&rewound), "Back to when “YES” was on its way to Checkout.");
}

#[test]
fn another_fault_during_a_rewind_leaves_a_paused_run_paused() {
    let held =
        after(crashed_after([Action::Move(Move::End)]), [Action::Transport(Transport::Hold(22))]);
    assert_eq!(caption(&held), "Back to before Checkout decided.");
    assert!(!after(held, [Action::Edit(Edit::Intervene(Fault::Crash(P1)))]).is_playing());
}
