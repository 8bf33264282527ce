use std::rc::Rc;

use coordinator_engine::{
    analysis::narrate,
    event::MessageId,
    explore::{Goal, SearchSettings},
    registry::ProtocolId,
    scenario::{Draft, Fault, Intervention, LIBRARY, Link, MessageRef, Scenario, Trigger, entry},
    simulate::edited,
};
use coordinator_protocols::protocol::{Convention, ProcessId, WorkOutcome};
use yew::Reducible;

use super::*;
use crate::{
    routes::{Route, Screen},
    run::model::{
        at_cursor::AtCursor, branches::BranchName, caption::Caption, fault_label::fault_label,
        notes::with_text_at, run::Run,
    },
};

mod choosing;
mod detours;
mod early;
mod faults;
mod free_play;
mod lit_line;
mod rewinding;
mod rule_changes;
#[cfg(not(playground))]
mod rule_properties;
mod stale;
mod stops;

fn open(name: &str) -> Rc<State> {
    let entry = entry(name).expect("it is in the library");
    Rc::new(State::new(&Link::new(entry.scenario())))
}

fn after(state: Rc<State>, actions: impl IntoIterator<Item = Action>) -> Rc<State> {
    actions.into_iter().fold(state, Reducible::reduce)
}

fn said(state: &State) -> Option<&str> {
    state.notice.as_ref().map(|notice| &*notice.words)
}

fn caption(state: &State) -> String {
    Caption::of(&AtCursor::new(&state.run, state.cursor), state.playback).text
}

/// Returns the labels of a run's faults, sorted.
fn labels(state: &State) -> Vec<String> {
    let faults = state.run.scenario().interventions.iter();
    let mut labels: Vec<_> = faults.map(|it| fault_label(&state.run.trace, &it.fault)).collect();
    labels.sort();
    labels
}

/// Returns the partition between a process's machine and all others.
fn isolation(run: &Run, id: ProcessId) -> Fault {
    let from = run.trace.setup.on_host_of(id);
    let to = run.trace.setup.ids().filter(|other| !from.contains(*other)).collect();
    Fault::Cut { from, to, both_ways: true }
}

const P1: ProcessId = ProcessId(1);
const P2: ProcessId = ProcessId(2);

#[test]
fn after_a_reload_an_act_does_what_it_would_have_done() {
    let crash = |process| Action::Edit(Edit::Intervene(Fault::Crash(process)));
    let state = after(
        open("2pc-commit"),
        [Action::Move(Move::Seek(17)), crash(P2), Action::Move(Move::Seek(10))],
    );
    let reloaded = Rc::new(State::new(&state.link()));
    let reloaded = after(reloaded, [Action::Edit(Edit::Resume(state.visit().into()))]);
    let [one, other] = [state, reloaded].map(|state| after(state, [crash(P1)]));
    assert_eq!(one.run, other.run);
    assert_eq!(one.history, other.history);
}

#[test]
fn playing_ends_at_the_end() {
    let state = after(open("2pc-commit"), [Action::Transport(Transport::Play)]);
    let steps = state.run.end();
    let state = after(state, (0..steps + 5).map(|_| Action::Transport(Transport::Tick(1))));
    assert_eq!(state.cursor, steps);
    assert!(!state.is_playing());
    assert_eq!(after(state, [Action::Transport(Transport::Play)]).cursor, 0);
}

/// A run with notes at these cursors.
fn noted(state: &State, cursors: &[u32]) -> Action {
    let said = cursors.iter().fold(state.run.scenario().clone(), |scenario, cursor| {
        let notes = with_text_at(&Run::of(&scenario), *cursor, "Look.");
        Draft { notes, ..scenario.draft() }.build().expect("it is valid")
    });
    Action::Edit(Edit::Change(said.into(), [].into()))
}

#[test]
fn playing_stops_at_a_note_and_goes_on_from_there() {
    let state = open("2pc-commit");
    let state =
        after(state.clone(), [noted(&state, &[0, 4, 9]), Action::Transport(Transport::Play)]);
    let state = after(
        state,
        [Action::Transport(Transport::Tick(2)), Action::Transport(Transport::Tick(20))],
    );
    assert_eq!((state.cursor, state.is_playing()), (4, false));
    let state = after(
        state,
        [
            Action::Transport(Transport::Play),
            Action::Transport(Transport::Tick(1)),
            Action::Transport(Transport::Tick(1)),
        ],
    );
    assert_eq!((state.cursor, state.is_playing()), (6, true));
    let state = after(state, [Action::Move(Move::NextMarker)]);
    assert_eq!(state.run.note_at(state.cursor), "Look.");
}

#[test]
fn a_note_can_be_undone_and_leaves_alone_what_was_done_by_hand() {
    let broken = after(
        open("2pc-commit"),
        [Action::Move(Move::Seek(10)), Action::Edit(Edit::Intervene(Fault::Crash(P1)))],
    );
    let state = after(broken.clone(), [noted(&broken, &[3])]);
    assert_eq!((state.run.notes.len(), state.run.digest), (1, broken.run.digest));
    let earlier = [Action::Move(Move::Seek(2)), Action::Edit(Edit::Intervene(Fault::Crash(P2)))];
    let earlier = after(state.clone(), earlier);
    assert_eq!(earlier.run.scenario().interventions.len(), 2, "the later crash stays");
    assert_eq!(after(state, [Action::Edit(Edit::Undo)]).run, broken.run);
}

#[test]
fn what_changes_nothing_renders_nothing() {
    let state = open("2pc-commit");
    let same = after(state.clone(), [Action::Move(Move::StepBack)]);
    assert!(Rc::ptr_eq(&state, &same));
}

#[test]
fn an_act_stands_just_after_itself_and_can_be_taken_back() {
    let state = after(
        open("2pc-commit"),
        [Action::Move(Move::Seek(10)), Action::Edit(Edit::Intervene(Fault::Crash(P1)))],
    );
    assert_eq!(state.run.scenario().interventions.len(), 1);
    assert_eq!(state.run.step_of(0), Some(10));
    assert_eq!(state.cursor, 11, "the other processes stay as they were shown");
    assert!(!state.run.trace.snapshot(state.cursor).processes[1].up);
    let back = after(state.clone(), [Action::Edit(Edit::Undo)]);
    assert!(back.run.scenario().is_undisturbed());
    assert_eq!(back.cursor, 10);
    let again = after(back, [Action::Edit(Edit::Redo)]);
    assert_eq!(again.run, state.run);
}

#[test]
fn to_restart_at_the_beginning_keeps_what_can_be_redone() {
    let at_nine = after(open("2pc-commit"), [Action::Move(Move::Seek(9))]);
    let undone = after(at_nine, [Action::Move(Move::Restart), Action::Edit(Edit::Undo)]);
    assert!(undone.history.can_redo());
    let start = after(
        undone,
        [Action::Edit(Edit::Redo), Action::Move(Move::Restart), Action::Move(Move::Restart)],
    );
    assert_eq!(start.cursor, 0);
    assert_eq!(after(start, [Action::Edit(Edit::Undo)]).cursor, 9, "one restart, one way back");
    assert!(!after(open("2pc-commit"), [Action::Move(Move::Restart)]).history.can_undo());
}

#[test]
fn a_run_that_is_shrunk_twice_is_shrunk() {
    let crash = Action::Edit(Edit::Intervene(Fault::Crash(P1)));
    let state = after(open("2pc-commit"), [Action::Move(Move::Seek(10)), crash]);
    let of: Box<Scenario> = Box::new(state.run.scenario().clone());
    let to: Box<Scenario> = Box::new(open("2pc-commit").run.scenario().clone());
    let shrunk =
        || Action::Edit(Edit::Shrunk { of: of.clone(), to: to.clone(), words: "Shrunk.".into() });
    let twice = after(state, [shrunk(), shrunk()]);
    assert!(twice.run.scenario().is_undisturbed());
    assert_eq!(said(&twice), Some("Shrunk."));
    let elsewhere = after(open("2pc-abort"), [shrunk()]);
    assert_ne!(said(&elsewhere), Some("Shrunk."), "of another run");
}

#[test]
#[cfg_attr(playground, ignore)]
fn undoing_comes_back_to_the_branch_however_many_were_opened() {
    let opened = LIBRARY.iter().filter(|entry| entry.id != "2pc-commit").take(60).map(|entry| {
        Action::Edit(Edit::Open { link: Box::new(Link::new(entry.scenario())), play: false })
    });
    let state = after(after(open("2pc-commit"), opened), (0..58).map(|_| Action::Edit(Edit::Undo)));
    let current = state.history.current();
    assert!(state.history.branches().iter().any(|branch| branch.id == current));
}

#[test]
fn an_earlier_fault_keeps_the_old_run_as_a_branch() {
    let first = [Action::Move(Move::Seek(20)), Action::Edit(Edit::Intervene(Fault::Crash(P1)))];
    let second = [Action::Move(Move::Seek(8)), Action::Edit(Edit::Intervene(Fault::Crash(P2)))];
    let state = after(after(open("2pc-commit"), first), second);
    let acts = &state.run.scenario().interventions;
    assert_eq!(acts.len(), 2);
    assert_eq!(acts[0].fault, Fault::Crash(P2));
    assert_eq!(state.history.branches().len(), 2);
    let old = after(state, [Action::Edit(Edit::Switch(0))]);
    assert_eq!(old.run.scenario().interventions[0].fault, Fault::Crash(P1));
}

#[test]
fn plans_for_later_do_not_displace_each_other() {
    let before_write = Trigger::BeforeWrite { process: P1, nth: 2 };
    let after_send = Trigger::AfterSend { process: P2, nth: 1 };
    let plans = [
        Action::Edit(Edit::Plan(before_write, Fault::Crash(P1))),
        Action::Edit(Edit::Plan(after_send, Fault::Crash(P2))),
    ];
    let state = after(open("2pc-commit"), plans);
    assert_eq!(state.run.scenario().interventions.len(), 2);
    assert_eq!(state.cursor, 0, "they happen later");
}

#[test]
fn what_is_refused_changes_nothing_and_says_why() {
    let state = open("2pc-commit");
    let refused = after(
        state.clone(),
        [Action::Move(Move::Seek(5)), Action::Edit(Edit::Intervene(Fault::Recover(P1)))],
    );
    assert_eq!(refused.run, state.run);
    assert!(refused.notice.is_some());
    let never = Trigger::AfterWrite { process: P1, nth: 900 };
    let refused = after(state.clone(), [Action::Edit(Edit::Plan(never, Fault::Crash(P1)))]);
    assert_eq!(refused.run, state.run);
    assert!(refused.notice.is_some());
}

#[test]
fn changing_a_vote_rewinds_only_if_it_has_been_cast() {
    let state = after(
        open("2pc-commit"),
        [Action::Move(Move::Seek(5)), Action::Edit(Edit::SetVote(P2, WorkOutcome::Refused))],
    );
    assert_eq!(state.run.scenario().votes[1], WorkOutcome::Refused);
    assert_eq!(state.cursor, 5);
    let state = after(
        state,
        [Action::Move(Move::End), Action::Edit(Edit::SetVote(P1, WorkOutcome::Refused))],
    );
    assert_eq!(state.run.scenario().votes[0], WorkOutcome::Refused);
    assert_eq!(caption(&state), "Back to before Inventory answered.");
    let state = after(state, [Action::Transport(Transport::Tick(1))]);
    assert_eq!(
        state
            .run
            .trace
            .messages
            .iter()
            .find(|it| it.from == P1)
            .map(|it| state.run.timeline.stop_in_flight(it)),
        Some(state.cursor)
    );
}

#[test]
fn removing_a_crash_removes_its_restart_and_keeps_the_later_faults() {
    let draft = open("2pc-commit").run.scenario().draft();
    let draft = draft
        .with(Trigger::Step(8), Fault::Crash(P1))
        .with(Trigger::Step(15), Fault::Recover(P1))
        .with(Trigger::Step(17), Fault::Crash(P2));
    let link = Link::new(draft.build().expect("it is valid"));
    let state = after(Rc::new(State::new(&link)), [Action::Edit(Edit::Remove(0))]);
    assert_eq!(labels(&state), ["Payment crashes"]);
    assert_eq!(said(&state), Some("Also removed its repair, “Inventory restarts”."));
}

#[test]
fn markers_are_visited_one_by_one_both_ways() {
    let mut state = open("2pc-coordinator-crash");
    let mut seen = vec![];
    while state.cursor < state.run.end() {
        state = after(state, [Action::Move(Move::NextMarker)]);
        seen.push(state.cursor);
    }
    assert!(seen.len() > 1);
    assert!(seen.windows(2).all(|pair| pair[0] < pair[1]));
    let back = after(state, [Action::Move(Move::PrevMarker)]);
    assert!(back.cursor < back.run.end());
}

#[test]
fn beats_are_visited_one_by_one_both_ways() {
    let mut state = after(open("2pc-commit"), [Action::Move(Move::Seek(3))]);
    let mut go = |action: Action| {
        state = after(state.clone(), [action]);
        state.cursor
    };
    assert_eq!([(); 6].map(|()| go(Action::Move(Move::NextPhase))), [4, 19, 26, 35, 39, 39]);
    assert_eq!([(); 6].map(|()| go(Action::Move(Move::PrevPhase))), [35, 26, 19, 4, 0, 0]);
}

#[test]
fn the_address_brings_the_same_page_back() {
    let acts = [
        Action::Move(Move::Seek(9)),
        Action::Edit(Edit::Intervene(Fault::Crash(P1))),
        Action::View(ViewChange::Count(Convention::GrayLamport)),
        Action::View(ViewChange::ShowPanel(2)),
    ];
    let state = after(open("2pc-commit"), acts);
    let link = Link::parse(&state.link().address()).expect("our own link is good");
    let other = State::new(&link);
    assert_eq!(other.run, state.run);
    assert_eq!((other.cursor, other.view), (state.cursor, state.view));
    assert_eq!(other.notice, None);
}

#[test]
fn a_link_from_another_version_says_so() {
    let entry = entry("2pc-commit").expect("it is in the library");
    let link = Link { check: Some(1), ..Link::new(entry.scenario()) };
    assert!(State::new(&link).notice.is_some());
}

#[test]
fn the_outcome_stays_while_the_user_looks_back_but_not_during_playback() {
    let state = open("2pc-commit");
    assert!(!state.shows_outcome());
    let state = after(state, [Action::Move(Move::End), Action::Move(Move::PrevPhase)]);
    assert!(state.shows_outcome());
    assert!(!after(state.clone(), [Action::Transport(Transport::Play)]).shows_outcome());
    assert!(
        !after(
            state,
            [Action::Move(Move::Seek(3)), Action::Edit(Edit::Intervene(Fault::Crash(P1)))]
        )
        .shows_outcome()
    );
}

#[test]
fn a_shrunk_run_can_be_taken_back_and_replaces_no_other() {
    let state = after(
        open("2pc-commit"),
        [Action::Move(Move::Seek(10)), Action::Edit(Edit::Intervene(Fault::Crash(P1)))],
    );
    let (of, to) = (state.run.scenario().clone(), open("2pc-commit").run.scenario().clone());
    let shrunk = Action::Edit(Edit::Shrunk {
        of: of.clone().into(),
        to: to.clone().into(),
        words: "0".into(),
    });
    let state = after(state, [shrunk.clone()]);
    assert_eq!((state.run.scenario(), said(&state)), (&to, Some("0")));
    let state = after(state, [Action::Edit(Edit::Undo)]);
    assert_eq!(*state.run.scenario(), of);
    let other = after(open("2pc-abort"), [shrunk]);
    assert_eq!(other.run.scenario(), open("2pc-abort").run.scenario());
    assert!(other.notice.is_some());
}

#[test]
fn the_screen_and_what_is_asked_stand_in_the_address() {
    let state = after(
        open("2pc-commit"),
        [Action::Transport(Transport::Play), Action::View(ViewChange::Go(Screen::Check))],
    );
    assert!(!state.is_playing(), "nothing plays where nobody sees it");
    assert_eq!(state.address(), "#/check/2pc-commit?votes=all");
    let settings = SearchSettings { symmetry: true, ..SearchSettings::default() };
    let state = after(state, [Action::View(ViewChange::Ask(settings))]);
    assert_eq!(state.address(), "#/check/2pc-commit?symmetry");
    let goal = Goal::of_text("up(C) and down");
    let settings = SearchSettings { goal, ..SearchSettings::default() };
    let state = after(state, [Action::View(ViewChange::Ask(settings.clone()))]);
    assert_eq!(state.address(), "#/check/2pc-commit?goal=up(C)+and+down");
    assert_eq!(Route::parse(&state.address()).settings(), Some(settings));
    assert_eq!(
        after(state, [Action::View(ViewChange::Go(Screen::Play))]).address(),
        "#/play/2pc-commit"
    );
}

fn opening(name: &str) -> Action {
    let entry = entry(name).expect("it is in the library");
    Action::Edit(Edit::Open { link: Box::new(Link::new(entry.scenario())), play: false })
}

#[test]
fn a_run_that_is_opened_again_is_the_branch_that_it_was() {
    let names = ["2pc-abort", "2pc-commit", "2pc-abort"];
    let state = after(open("2pc-commit"), names.map(opening));
    let branches = state.history.branches().iter();
    let names: Vec<String> = branches.map(|it| BranchName::of(&it.scenario).title).collect();
    assert_eq!(names, ["2PC · Everybody votes YES", "2PC · One participant votes NO"]);
    assert_eq!(state.history.current(), state.history.branches()[1].id);
    assert_eq!(state.opened, 3, "each is a place of its own in the browser's history");
    let undone = after(state, [Action::Edit(Edit::Undo)]);
    assert_eq!(undone.run.entry.map(|it| it.id), Some("2pc-commit"));
}

#[test]
fn what_is_picked_out_is_let_go_with_its_run() {
    let state =
        after(open("2pc-commit"), [Action::View(ViewChange::Select(Selection::Process(P2)))]);
    assert_eq!(after(state, [opening("paxos-commit-happy")]).selection, Selection::None);
}

#[test]
fn a_causal_past_stays_while_one_looks_around_and_is_closed_first() {
    let state = open("2pc-commit");
    let state = after(
        state,
        [
            Action::View(ViewChange::Select(Selection::Process(P2))),
            Action::View(ViewChange::TogglePast),
        ],
    );
    assert_eq!(state.past_of, Some(P2));
    let state = after(
        state,
        [Action::Move(Move::StepOn), Action::View(ViewChange::Select(Selection::Process(P1)))],
    );
    assert_eq!(state.past_of, Some(P2));
    let closed = after(state.clone(), [Action::View(ViewChange::Dismiss)]);
    assert_eq!((closed.past_of, closed.selection), (None, Selection::Process(P1)));
    assert_eq!(after(state.clone(), [Action::View(ViewChange::TogglePast)]).past_of, None);
    let crashed = after(state, [Action::Edit(Edit::Intervene(Fault::Crash(P1)))]);
    assert_eq!(crashed.past_of, Some(P2), "what was done is looked at from where one was");
    let other = Link::new(entry("saga-completed").expect("it is in the library").scenario());
    let opened = after(crashed, [Action::Edit(Edit::Open { link: Box::new(other), play: false })]);
    assert_eq!(opened.past_of, None);
}

#[test]
fn without_a_selection_the_past_is_that_of_who_acted_last() {
    let state = open("2pc-commit");
    let sent = state.run.trace.messages.iter().find(|it| it.from == P1).expect("it votes").sent_in;
    let state =
        after(state, [Action::Move(Move::Seek(sent + 1)), Action::View(ViewChange::TogglePast)]);
    assert_eq!(state.past_of, Some(P1));
}

#[test]
fn a_message_is_followed_from_one_end_to_the_other() {
    let state = open("2pc-lost-vote");
    for (message, id) in state.run.trace.messages.iter().zip(0..) {
        let Some(ended) = message.fate.step() else { continue };
        let selected = Selection::Message(MessageId(id));
        let sent = after(
            state.clone(),
            [Action::Move(Move::Seek(message.sent_in + 1)), Action::Move(Move::Follow)],
        );
        assert_eq!((sent.cursor, sent.selection), (ended + 1, selected), "{message:?}");
        let back = after(sent, [Action::Move(Move::Follow)]);
        assert_eq!(back.cursor, message.sent_in + 1);
        // A selected message can be followed from any step.
        let before = after(
            state.clone(),
            [Action::View(ViewChange::Select(selected)), Action::Move(Move::Follow)],
        );
        assert_eq!(before.cursor, message.sent_in + 1);
    }
}

#[test]
fn where_no_message_is_there_is_nothing_to_follow() {
    let state = open("2pc-commit");
    assert!(Rc::ptr_eq(&after(state.clone(), [Action::Move(Move::Follow)]), &state));
}

#[test]
fn a_convention_stays_with_its_run_and_that_runs_edits() {
    let counted =
        || after(open("2pc-commit"), [Action::View(ViewChange::Count(Convention::GrayLamport))]);
    let opening =
        |name| Action::Edit(Edit::Open { link: Box::new(open(name).link()), play: false });
    let crash = Action::Edit(Edit::Intervene(Fault::Crash(P1)));
    assert_eq!(
        after(counted(), [crash, Action::Edit(Edit::Undo)]).view.convention,
        Convention::GrayLamport
    );

    for name in ["2pc-commit", "2pc-abort"] {
        assert_eq!(after(counted(), [opening(name)]).view.convention, Convention::RStar, "{name}");
    }

    let link = Box::new(counted().link());
    let watched = after(open("2pc-abort"), [Action::Edit(Edit::Open { link, play: false })]);
    assert_eq!(watched.view.convention, Convention::GrayLamport);
    assert_eq!(after(watched, [Action::Edit(Edit::Undo)]).view.convention, Convention::RStar);
}

#[test]
fn undo_keeps_its_order_after_back_and_forward() {
    let first = after(open("2pc-commit"), [Action::Move(Move::Seek(9))]);
    let second = after(first.clone(), [Action::Edit(Edit::Intervene(Fault::Crash(P1)))]);
    let third = after(second.clone(), [Action::Edit(Edit::Intervene(Fault::Crash(P2)))]);
    let visit = |state, to: &State| {
        after(
            state,
            [
                Action::Edit(Edit::Open { link: Box::new(to.link()), play: false }),
                Action::Edit(Edit::Retrace),
            ],
        )
    };

    let mut state = visit(visit(third.clone(), &first), &third);
    for expected in [second, first] {
        state = after(state, [Action::Edit(Edit::Undo)]);
        assert_eq!(state.run, expected.run);
    }
    assert!(!state.history.can_undo());
}
