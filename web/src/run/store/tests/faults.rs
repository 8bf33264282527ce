//! Tests how injected faults survive edits, and how ineffective faults are reported.

use super::*;

#[test]
fn another_protocol_says_which_faults_it_has_no_place_for() {
    let crash = Action::Edit(Edit::Intervene(Fault::Crash(ProcessId(0))));
    let state = after(open("2pc-commit"), [Action::Move(Move::Seek(8)), crash]);
    let carry = |name: &str| {
        let protocol = ProtocolId::named(name).expect("it is in the registry");
        edit(&state, |draft| *draft = draft.carried_to(protocol))
    };
    let carried = after(state.clone(), [carry("3pc")]);
    assert_eq!((carried.run.scenario().interventions.len(), said(&carried)), (1, None));
    let left = after(state.clone(), [carry("saga-choreographed")]);
    assert!(
        said(&left).is_some_and(|words| {
            words.starts_with("Left out, for lack of a counterpart in this run: Checkout crashes.")
        }),
        "{:?}",
        said(&left)
    );
}

fn edit(state: &State, change: impl FnOnce(&mut Draft)) -> Action {
    let edited = edited(state.run.scenario(), change);
    let scenario = edited.draft.build().expect("it is valid");
    Action::Edit(Edit::Change(Box::new(scenario), edited.left_out.into()))
}

/// p2's vote is lost, and then the coordinator crashes, both by hand.
fn a_lost_vote_and_a_crash() -> Rc<State> {
    a_loss_and_a_crash(MessageRef::new(P2, ProcessId(0), 1))
}

fn a_loss_and_a_crash(lost: MessageRef) -> Rc<State> {
    let state = open("2pc-commit");
    let sent = state.run.trace.message(lost).expect("it is sent");
    let cursor = state.run.trace.messages[sent.index()].sent_in + 1;
    let acts = [
        Action::Move(Move::Seek(cursor)),
        Action::Edit(Edit::Intervene(Fault::Drop(lost))),
        Action::Edit(Edit::Intervene(Fault::Crash(ProcessId(0)))),
    ];
    after(state, acts)
}

fn words(state: &State) -> Vec<String> {
    let (setup, info) = (&state.run.trace.setup, state.run.scenario().info());
    let phrase = |it: &Intervention| narrate::intervention(setup, info, it);
    state.run.scenario().interventions.iter().map(phrase).collect()
}

#[test]
fn faults_by_hand_are_anchored_to_their_events_and_stay_there() {
    let state = a_lost_vote_and_a_crash();
    let expected = [
        "once the 1st YES from p2 to C is in flight: drop the 1st YES from p2 to C",
        "once the 1st YES from p2 to C is in flight: crash C",
    ];
    assert_eq!(words(&state), expected);
    assert_eq!(state.run.title(), "3 participants, 2 faults");
    let five = after(
        state.clone(),
        [edit(&state, |draft| {
            draft.votes.resize(5, WorkOutcome::Done);
        })],
    );
    assert_eq!((words(&five), said(&five)), (expected.map(String::from).to_vec(), None));
    assert_eq!(five.run.trace.refused, []);
    assert_eq!(five.run.title(), "5 participants, 2 faults");
}

#[test]
fn a_fault_that_does_not_happen_is_said_in_the_title_and_in_a_notice() {
    let state = a_loss_and_a_crash(MessageRef::new(P2, ProcessId(0), 2));
    let paxos = ProtocolId::named("paxos-commit").expect("it is in the registry");
    let carried = after(state.clone(), [edit(&state, |draft| *draft = draft.carried_to(paxos))]);
    assert!(
        carried.run.title().ends_with(", 1 of 2 faults does not happen here"),
        "{}",
        carried.run.title()
    );
    let words = said(&carried).expect("a notice");
    assert!(
        words
            .starts_with("1 of 2 faults does not happen here: ACK from Payment to Checkout lost ("),
        "{words}"
    );
}

#[test]
fn an_earlier_fault_keeps_the_later_ones_that_can_happen_and_names_the_others() {
    let crash = |process| {
        after(
            a_lost_vote_and_a_crash(),
            [Action::Move(Move::Seek(4)), Action::Edit(Edit::Intervene(Fault::Crash(process)))],
        )
    };
    assert_eq!(
        labels(&crash(P1)),
        ["Checkout crashes", "Inventory crashes", "YES from Payment lost"]
    );

    let silent = crash(P2);
    assert_eq!(labels(&silent), ["Checkout crashes", "Payment crashes"]);
    assert!(
        said(&silent).is_some_and(|words| words.starts_with("Removed “YES from Payment lost”"))
    );
}

#[test]
fn what_is_planned_for_later_is_said_in_passing() {
    let when = Trigger::BeforeWrite { process: P1, nth: 1 };
    let state = after(open("2pc-commit"), [Action::Edit(Edit::Plan(when, Fault::Crash(P1)))]);
    let words = state.notice.clone().expect("it is said").words;
    assert!(words.starts_with("Scheduled for step "), "{words}");
    assert_eq!(
        after(state.clone(), [Action::View(ViewChange::Forget("else".into()))]).notice,
        state.notice
    );
    assert_eq!(after(state, [Action::View(ViewChange::Forget(words))]).notice, None);
    let refused = after(open("2pc-commit"), [Action::Edit(Edit::Intervene(Fault::Recover(P1)))]);
    let why = refused.notice.clone().expect("it is up").words;
    assert_eq!(
        after(refused.clone(), [Action::View(ViewChange::Forget(why))]).notice,
        refused.notice,
        "it stays"
    );
}

#[test]
fn leaving_an_edited_store_says_that_its_transactions_are_left_out() {
    let store = open("kv-lost-update");
    let script =
        |draft: &mut Draft| *draft = draft.clone().with_script("T1: r(x)").expect("it is valid");
    let own = after(store.clone(), [edit(&store, script)]);

    let protocol = ProtocolId::named("2pc").expect("it is in the registry");
    let leave = |state: &Rc<State>| {
        after(state.clone(), [edit(state, |draft| *draft = draft.carried_to(protocol))])
    };
    assert_eq!(said(&leave(&store)), None);
    assert!(said(&leave(&own)).is_some_and(|words| words.contains("transactions are left out")));
}
