mod shared_faults;

use coordinator_engine::scenario::{Draft, Fault, Intervention, Trigger, entry};
use coordinator_protocols::protocol::ProcessId;

use super::*;
use crate::run::store::{Edit, Move, Transport, ViewChange};
use crate::run::{
    model::{notes::with_text_at, run::Run},
    store::Selection,
};

fn open(address: &str) -> Rc<State> {
    Rc::new(State::of(address))
}

fn outcomes(state: &State) -> Vec<String> {
    let row = state.measures.iter().find(|it| it.id == "outcome").expect("it is measured");
    row.values.iter().map(coordinator_explain::compare::Value::text).collect()
}

/// The code of a run of the library whose author says “Look.” at a cursor.
pub(in crate::pages::compare) fn noted(id: &str, cursor: u32) -> String {
    let run = Run::of(&entry(id).expect("it is in the library").scenario());
    let notes = with_text_at(&run, cursor, "Look.");
    let draft = Draft { notes, ..run.scenario().draft() };
    Link::new(draft.build().expect("it is valid")).code()
}

const CRASH: Fault = Fault::Crash(ProcessId(0));

#[test]
fn what_is_done_in_one_run_is_done_in_all() {
    for place in 0..3 {
        let state = open("#/compare/2pc-commit,3pc,2pc-pa");
        assert_eq!(outcomes(&state), ["committed"; 3]);
        let voted = Trigger::AfterVote { process: ProcessId(0), nth: 3 };
        let acted = state.reduce(Action::In(place, RunAction::Edit(Edit::Plan(voted, CRASH))));
        assert_eq!(outcomes(&acted), ["undecided", "aborted", "undecided"], "in {place}");
        let undone = acted.reduce(Action::All(RunAction::Edit(Edit::Undo)));
        assert_eq!(outcomes(&undone), ["committed"; 3]);
        let again = undone.reduce(Action::All(RunAction::Edit(Edit::Redo)));
        assert_eq!(outcomes(&again)[0], "undecided");
    }
}

#[test]
fn a_run_of_another_size_says_so_until_n_is_changed() {
    let caveats = |state: &State| -> Vec<_> {
        state.panes.iter().map(crate::pages::compare::caveat).collect()
    };
    let state = open("#/compare/2pc-commit,3pc-commit,paxos-commit-replicated");
    assert_eq!(caveats(&state), [None, Some("Different size: N = 2 here, not 3.".into()), None]);
    assert_eq!(caveats(&state.reduce(Action::Resize(4))), [None, None, None]);
}

#[test]
fn the_coordinator_crashes_at_the_same_moment_in_the_first_comparison() {
    let state = open("");
    assert!(state.panes.iter().all(|it| matches!(it.fates[..], [FaultFate::Happens(_)])));
    assert_eq!(outcomes(&state), ["undecided", "aborted", "committed"]);
}

#[test]
fn a_causal_past_is_shown_of_the_same_process_in_all_runs_and_closed_in_all() {
    let shown = |state: &State| -> Vec<Option<String>> {
        let panes = state.panes.iter().map(|it| &it.state);
        panes.map(|it| Some(it.run.trace.setup.name(it.past_of?).into())).collect()
    };
    let state = open("#/compare/2pc-commit,paxos-commit,saga-choreographed");
    let c = Selection::Process(ProcessId(0));
    let state = state.reduce(Action::In(0, RunAction::View(ViewChange::Select(c))));
    let state = state.reduce(Action::All(RunAction::View(ViewChange::TogglePast)));
    assert_eq!(shown(&state), [Some("C".into()), Some("L".into()), None]);
    assert!(state.diagram, "it is drawn over the diagrams");
    let acted = state.clone().reduce(Action::In(1, RunAction::Edit(Edit::Intervene(CRASH))));
    assert_eq!(shown(&acted), shown(&state), "it stays when the runs change");
    for close in [RunAction::View(ViewChange::Dismiss), RunAction::View(ViewChange::TogglePast)] {
        assert_eq!(shown(&acted.clone().reduce(Action::All(close))), [None, None, None]);
    }
    let p2 = RunAction::View(ViewChange::ShowPast(Some(ProcessId(2))));
    assert_eq!(shown(&acted.reduce(Action::In(0, p2)))[1], Some("p2".into()));
}

#[test]
fn the_keys_of_beats_and_messages_work_in_all_runs() {
    let press = |state: Rc<State>, action| state.reduce(Action::All(action));
    let state = press(open("#/compare/2pc-commit,3pc"), RunAction::Move(Move::NextPhase));
    let first = state.row;
    let followed = press(state.clone(), RunAction::Move(Move::Follow));
    assert!(followed.row > first, "a stop follows a send, so it goes to the delivery");
    assert_ne!(followed.panes[0].state.selection, Selection::None, "the message stays picked out");
    let second = press(state, RunAction::Move(Move::NextPhase));
    assert!(0 < first && first < second.row && second.row < second.end());
    assert_eq!(press(second, RunAction::Move(Move::PrevPhase)).row, first);
}

#[test]
fn a_process_that_only_one_run_has_can_crash_there() {
    let state = open("#/compare/2pc-commit,paxos-commit");
    let setup = &state.panes[1].state.run.trace.setup;
    let acceptor = setup.named("a2").expect("there is one");
    let acted =
        state.reduce(Action::In(1, RunAction::Edit(Edit::Intervene(Fault::Crash(acceptor)))));
    assert!(matches!(acted.panes[1].fates[..], [FaultFate::Happens(_)]));
    assert_eq!(acted.panes[0].difference.as_deref(), Some("2PC has no acceptors"));
    assert_eq!((&acted.panes[1].difference, acted.lineup.origin(0)), (&None, 1));
}

#[test]
fn a_vote_is_the_same_in_all() {
    let state = open("#/compare/2pc-commit,3pc");
    let no = RunAction::Edit(Edit::SetVote(
        ProcessId(2),
        coordinator_protocols::protocol::WorkOutcome::Refused,
    ));
    assert_eq!(outcomes(&state.reduce(Action::In(1, no))), ["aborted"; 2]);
}

#[test]
fn cursors_stay_together() {
    let mut state = open("#/compare/2pc-coordinator-crash,3pc,paxos-commit");
    let together = |state: &State| {
        let cursors: Vec<u32> = state.panes.iter().map(|it| it.state.cursor).collect();
        assert_eq!(cursors, state.rows[state.row][..cursors.len()]);
    };
    for action in [
        RunAction::Move(Move::StepOn),
        RunAction::Move(Move::NextMarker),
        RunAction::Move(Move::End),
        RunAction::Move(Move::PrevMarker),
    ] {
        state = state.reduce(Action::All(action));
        together(&state);
    }
    let before = state.at();
    for lock in [Lock::Phase, Lock::Fault, Lock::Time] {
        state = state.reduce(Action::Lock(lock));
        together(&state);
    }
    assert!(state.at() <= before);
    state = state.reduce(Action::In(2, RunAction::Move(Move::Seek(9))));
    together(&state);
    assert_eq!(state.panes[2].state.cursor, 9);
    assert_eq!(state.front, 2, "the keys go on where one has clicked");
}

#[test]
fn runs_come_and_go_and_the_faults_stay() {
    let state = open("#/compare/2pc-coordinator-crash,3pc");
    let state = state.reduce(Action::Add);
    assert_eq!(state.panes.len(), 3);
    let state = state.reduce(Action::Remove(0));
    assert_eq!(state.panes.len(), 2);
    assert_eq!(state.lineup.faults_of().interventions.len(), 1, "3PC has them now");
    let state = state.reduce(Action::Choose(1, "2pc"));
    assert_eq!(outcomes(&state), ["aborted", "undecided"]);
    assert_eq!(state.reduce(Action::Remove(0)).panes.len(), 2, "two are the least");
}

#[test]
fn a_title_is_undone_and_moves_nothing() {
    let state = open("#/compare/2pc-coordinator-crash,3pc?at=23");
    assert_eq!(state.title(), "The coordinator crashes after the votes");
    let titled = state.clone().reduce(Action::Title(" Who\nwaits? ".into()));
    assert_eq!((titled.title().as_str(), titled.row), ("Who waits?", 23));
    assert_eq!(open(&titled.address().to_string()).title(), "Who waits?");
    let undone = titled.clone().reduce(Action::All(RunAction::Edit(Edit::Undo)));
    assert_eq!((undone.title(), undone.row), (state.title(), 23));
    let long = titled.reduce(Action::Title("x".repeat(121)));
    assert_eq!(long.title(), "Who waits?");
    assert!(long.notice.as_ref().is_some_and(|it| it.words.contains("at most 120")));
}

#[test]
fn without_an_author_it_is_called_by_its_faults_that_happen_in_the_names_of_the_pictures() {
    let of_code = |code: &str| open(&format!("#/compare/{code},3pc"));
    assert_eq!(of_code("2pc-commit").title(), "A run without faults");
    let crashed = entry("2pc-coordinator-crash").expect("it is in the library").scenario();
    // C receives three votes, never a 99th.
    let never = Trigger::AfterVote { process: ProcessId(0), nth: 99 };
    let refused = Intervention { trigger: never, fault: CRASH };
    let both = [&crashed.interventions[..], std::slice::from_ref(&refused)].concat();
    for (interventions, is_named) in [(vec![refused], false), (both, true)] {
        let draft = Draft { interventions, ..crashed.draft() };
        let state = of_code(&Link::new(draft.build().expect("it is valid")).code());
        assert!(matches!(state.panes[0].fates.last(), Some(FaultFate::Absent(_))));
        assert_eq!(state.title() == "Checkout crashes", is_named, "{}", state.title());
    }
}

#[test]
fn the_listed_faults_have_the_names_of_the_pictures() {
    let state = open("#/compare/2pc-coordinator-crash,saga-orchestrated,saga-choreographed");
    let words: Vec<_> =
        state.panes.iter().map(|pane| pane.under.faults[0].words.as_str()).collect();
    let before_write = "just before Checkout's 1st log write: crash Checkout";
    let at_charge = "once the 1st Charge from Checkout to Payment is in flight: crash Checkout";
    assert_eq!(words, [before_write, at_charge, before_write]);
}

#[test]
fn a_fault_does_not_end_a_presentation() {
    let state = open("#/compare/2pc-commit,saga-orchestrated?at=20&screen=present");
    let crashed = state.reduce(Action::In(0, RunAction::Edit(Edit::Intervene(CRASH))));
    assert_eq!((crashed.title().as_str(), crashed.is_presented()), ("Checkout crashes", true));
    assert!(crashed.reduce(Action::RemoveFault(0)).is_presented());
}

#[test]
fn a_note_is_only_told_under_the_run_that_it_is_about() {
    let code = noted("2pc-commit", 4);
    for (address, said) in [
        (format!("{code},{code}"), ["Look.", ""]),
        (format!("{code},{code}?faults=2"), ["", "Look."]),
    ] {
        let state = open(&format!("#/compare/{address}"));
        let state = state.reduce(Action::In(0, RunAction::Move(Move::Seek(4))));
        assert_eq!([0, 1].map(|place| state.note_of(place)), said);
    }
}

#[test]
fn before_an_audience_all_runs_stop_at_a_note() {
    let press = |state: Rc<State>, action| state.reduce(Action::All(action));

    let state = open(&format!("#/compare/{},3pc", noted("2pc-commit", 4)));
    let shown = press(state, RunAction::View(ViewChange::Go(Screen::Present)));
    assert!(shown.is_presented());
    assert!(open(&shown.address().to_string()).is_presented());
    let played = press(
        press(shown, RunAction::Transport(Transport::Play)),
        RunAction::Transport(Transport::Tick(1_000)),
    );
    assert_eq!((played.panes[0].state.cursor, played.is_playing()), (4, false));
    let end = press(played.clone(), RunAction::Move(Move::NextNote));
    assert_eq!(end.row, end.end());
    assert_eq!(press(end, RunAction::Move(Move::PrevNote)).row, played.row);
    assert!(!press(played, RunAction::View(ViewChange::Go(Screen::Play))).is_presented());
}

#[test]
fn a_process_of_a_replaced_run_is_ignored() {
    let state = open("#/compare/2pc-commit,3pc");
    let past = RunAction::View(ViewChange::ShowPast(Some(ProcessId(6))));
    assert_eq!(state.clone().reduce(Action::In(0, past)), state);
}

#[test]
fn a_saga_that_changes_its_style_keeps_its_mistake_and_its_link_says_so() {
    let state = open("#/compare/x13-charged-twice,2pc");
    let mistakes = |place| {
        let changed = state.clone().reduce(Action::Choose(place, "saga-choreographed"));
        let run = open(&changed.address().to_string()).panes[place].under.scenario.clone();
        run.protocol.mistakes(run.options).count()
    };
    assert_eq!([0, 1].map(mistakes), [1, 0]);
}

#[test]
fn a_choice_for_a_removed_run_is_ignored() {
    let state = open("#/compare/2pc-commit,3pc,2pc-pa").reduce(Action::Remove(2));
    assert_eq!(state.clone().reduce(Action::Choose(2, "2pc-pc")), state);
}

#[test]
fn a_fault_that_rewinds_another_run_says_so() {
    let next = |state: Rc<State>, _| state.reduce(Action::All(RunAction::Move(Move::NextPhase)));
    let state = (0..3).fold(open("#/compare/2pc-commit,3pc"), next);
    let crashed = state.reduce(Action::In(0, RunAction::Edit(Edit::Intervene(CRASH))));
    assert!(crashed.notice.as_ref().is_some_and(|notice| notice.words.contains("rewound")));
}

#[test]
fn a_fault_after_the_end_first_shows_the_earlier_moment_in_every_run() {
    let are_up = |state: &State| -> Vec<bool> {
        let runs = state.panes.iter().map(|pane| &pane.state);
        runs.map(|it| it.run.trace.snapshot(it.cursor).processes[0].up).collect()
    };

    let ended = open("#/compare/2pc-commit,3pc").reduce(Action::All(RunAction::Move(Move::End)));
    let rewound = ended.reduce(Action::In(0, RunAction::Edit(Edit::Intervene(CRASH))));
    assert_eq!(are_up(&rewound), [true, true]);
    assert!(rewound.panes.iter().all(|pane| matches!(pane.state.playback, Playback::Rewound(_))));

    let shown = rewound.reduce(Action::All(RunAction::Transport(Transport::Tick(1))));
    assert_eq!((are_up(&shown)[0], shown.is_playing()), (false, false));
}
