//! Tests where the cursor is, and whether the run plays, after the user has chosen a fault.

use coordinator_engine::trace::{Fate, MessageView};
use coordinator_protocols::protocol::ProcessSet;

use super::*;

const CHECKOUT: ProcessId = ProcessId(0);

fn menu() -> Action {
    Action::View(ViewChange::OpenMenu(MenuRequest::new(Selection::Process(P1), 0, 0)))
}

#[test]
fn choosing_pauses_and_only_a_run_that_was_playing_goes_on() {
    let crash = Action::Edit(Edit::Intervene(Fault::Crash(P1)));
    let vote = Action::Edit(Edit::SetVote(P1, WorkOutcome::Refused));

    for was_playing in [true, false] {
        let start = if was_playing {
            Action::Transport(Transport::Play)
        } else {
            Action::Transport(Transport::Pause)
        };
        let choosing = after(
            open("2pc-commit"),
            [Action::Move(Move::Seek(19)), start, menu(), Action::Transport(Transport::Release)],
        );
        assert!(!choosing.is_playing());

        for choice in [crash.clone(), vote.clone(), Action::View(ViewChange::Dismiss)] {
            assert_eq!(after(choosing.clone(), [choice]).playback.goes_on(), was_playing);
        }
    }
}

#[test]
fn a_run_that_has_played_to_its_end_plays_its_repair() {
    let restart = || Action::Edit(Edit::Intervene(Fault::Recover(CHECKOUT)));
    let blocked = open("2pc-coordinator-crash");
    let last = Action::Move(Move::Seek(blocked.run.end() - 1));

    let ended = after(
        blocked.clone(),
        [
            last,
            Action::Transport(Transport::Play),
            Action::Transport(Transport::Tick(1)),
            menu(),
            Action::View(ViewChange::CloseMenu),
        ],
    );
    assert!(ended.shows_outcome() && after(ended, [restart()]).is_playing());
    assert!(!after(blocked, [Action::Move(Move::End), restart()]).is_playing());
}

#[test]
fn a_crash_or_a_partition_after_the_end_rewinds_and_loses_a_message() {
    for name in ["2pc-commit", "paxos-commit-happy", "saga-completed", "kv-lost-update"] {
        let ended = after(open(name), [Action::Move(Move::End)]);
        let receivers: ProcessSet =
            ended.run.trace.messages.iter().map(|message| message.to).collect();

        for fault in
            receivers.into_iter().flat_map(|id| [Fault::Crash(id), isolation(&ended.run, id)])
        {
            let broken = after(ended.clone(), [Action::Edit(Edit::Intervene(fault))]);
            assert!(caption(&broken).starts_with("Back to "), "{name}: {fault:?}");
            assert_ne!(delivered(&broken), delivered(&ended), "{name}: {fault:?}");
        }
    }
}

fn delivered(state: &State) -> Vec<MessageRef> {
    let messages = state.run.trace.messages.iter();
    let delivered = messages.filter(|it| matches!(it.fate, Fate::Received(_)));
    delivered.map(MessageView::named).collect()
}

#[test]
fn an_exercise_neither_rewinds_nor_removes_its_own_faults() {
    let exercise = |name| Rc::new(State { rules: Rules::new(None, true), ..(*open(name)).clone() });
    let crash = || Action::Edit(Edit::Intervene(Fault::Crash(P2)));

    assert_eq!(after(exercise("2pc-commit"), [Action::Move(Move::End), crash()]).cursor, 40);
    assert_eq!(
        labels(&after(exercise("2pc-lost-vote"), [Action::Move(Move::Seek(4)), crash()])).len(),
        2
    );
}

#[test]
fn a_lost_vote_keeps_a_later_partition_and_its_repair() {
    let state = open("2pc-commit");
    let cut = Action::Edit(Edit::Intervene(isolation(&state.run, ProcessId(3))));
    let state = after(
        state,
        [
            Action::Move(Move::Seek(26)),
            cut,
            Action::Move(Move::End),
            Action::Edit(Edit::Intervene(Fault::Heal)),
        ],
    );

    let drop = Action::Edit(Edit::Intervene(Fault::Drop(MessageRef::new(P1, CHECKOUT, 1))));
    let state = after(state, [Action::Move(Move::Seek(19)), drop]);
    assert_eq!(
        labels(&state),
        [
            "Network heals",
            "Shipping cut off from Checkout, Inventory and Payment",
            "YES from Inventory lost"
        ]
    );
    assert_eq!(state.run.trace.refused, []);
}

#[test]
fn repeating_a_later_fault_shows_it_or_moves_it() {
    let crash_at = |state, cursor| {
        after(
            state,
            [
                Action::Move(Move::Seek(cursor)),
                Action::Edit(Edit::Intervene(Fault::Crash(CHECKOUT))),
            ],
        )
    };

    let same = crash_at(crash_at(open("2pc-commit"), 26), 26);
    assert_eq!((same.cursor, said(&same)), (27, None));
    assert_eq!(said(&crash_at(same, 19)), Some("Moved “Checkout crashes” to this earlier moment."));
}

#[test]
fn a_replay_hides_the_outcome_until_it_is_reached_again() {
    let replay = after(
        open("2pc-commit"),
        [Action::Move(Move::End), Action::Move(Move::Home), Action::Move(Move::NextPhase)],
    );
    assert!(!replay.shows_outcome());
    assert!(after(replay, [Action::Move(Move::End), Action::Move(Move::Seek(4))]).shows_outcome());
}

#[test]
fn another_run_closes_the_editor_of_a_store() {
    use crate::run::model::panel::{Column, Panel};

    let link = Box::new(Link::new(entry("kv-write-skew").unwrap().scenario()));
    let actions = [
        Action::View(ViewChange::ShowPanel(Panel::Setup.number())),
        Action::Edit(Edit::Open { link, play: false }),
    ];
    assert_eq!(after(open("kv-lost-update"), actions).column(), Column::Story);
}
