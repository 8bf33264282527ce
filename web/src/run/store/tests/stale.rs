//! Tests the actions and the state that refer to a run that has been replaced.

use coordinator_protocols::protocol::ProcessSet;

use super::*;

#[test]
fn an_action_on_something_that_the_run_lacks_is_ignored() {
    let state = after(
        open("2pc-commit"),
        [Action::Move(Move::Seek(5)), Action::Transport(Transport::Play)],
    );
    let gone = ProcessId(4);
    let link = MenuRequest::new(Selection::Link(P1, gone), 0, 0);
    let cut = Fault::Cut { from: ProcessSet::one(P1), to: ProcessSet::one(gone), both_ways: true };
    let inject = |cursor, fault| Action::Edit(Edit::InjectAt { cursor, fault, play: true });

    for action in [
        Action::View(ViewChange::OpenMenu(link.clone())),
        Action::View(ViewChange::OpenFaultMenu(FaultButton::Partition, link)),
        Action::View(ViewChange::Select(Selection::Process(gone))),
        Action::View(ViewChange::Select(Selection::Message(MessageId(500)))),
        Action::View(ViewChange::ShowPast(Some(gone))),
        Action::Edit(Edit::Intervene(cut)),
        Action::Edit(Edit::Plan(Trigger::Tick(50), Fault::Drop(MessageRef::new(P1, gone, 1)))),
        inject(9, Fault::Crash(gone)),
        inject(state.run.end() + 1, Fault::Crash(P1)),
        Action::Edit(Edit::SetVote(gone, WorkOutcome::Refused)),
        Action::Edit(Edit::Remove(0)),
        Action::Edit(Edit::Switch(7)),
    ] {
        assert!(Rc::ptr_eq(&state.clone().reduce(action.clone()), &state), "{action:?}");
    }
}

#[test]
fn a_process_stays_selected_only_if_its_id_keeps_its_meaning() {
    let paxos = |participants| {
        let protocol = entry("paxos-commit-happy").unwrap().scenario().protocol;
        Draft::new(protocol, participants).build().unwrap()
    };
    let start = Rc::new(State::new(&Link::new(paxos(2))));
    let larger = Action::Edit(Edit::Change(Box::new(paxos(3)), Rc::default()));
    let setup = Run::of(&paxos(3)).trace.setup;

    for process in start.run.trace.setup.ids() {
        let select = [
            Action::View(ViewChange::Select(Selection::Process(process))),
            Action::View(ViewChange::TogglePast),
        ];
        let state = after(start.clone(), select).reduce(larger.clone());

        let is_same = setup.name(process) == start.run.trace.setup.name(process);
        let kept = is_same.then_some(process);
        assert_eq!(state.past_of, kept);
        assert_eq!(state.selection, kept.map_or(Selection::None, Selection::Process));
    }
}
