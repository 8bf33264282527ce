//! Properties of free play, on a seeded sample of faults in every family. `COORDINATOR_CASES` sets
//! its size.

use coordinator_engine::{
    analysis::verdict::Verdict,
    trace::{End, Fate, MessageView},
};
use coordinator_protocols::num::bounded;

use super::*;
use crate::run::model::{
    at_cursor::AtCursor,
    next_actions::repairs_at,
    system::{Change, Family},
};

const CASES: u64 = 64;

/// A seeded linear congruential generator.
pub(super) struct Random(pub(super) u64);

impl Random {
    pub(super) fn pick<T>(&mut self, choices: impl IntoIterator<Item = T>) -> Option<T> {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        let mut choices: Vec<T> = choices.into_iter().collect();
        let index = bounded::<usize>(self.0 >> 33).checked_rem(choices.len())?;
        Some(choices.swap_remove(index))
    }

    /// Goes to a stop and chooses a fault or a repair that the picture offers there.
    pub(super) fn fault(&mut self, state: &Rc<State>) -> Rc<State> {
        let run = &state.run;
        let cursor = self.pick(run.timeline.stops()).unwrap();
        let id = self.pick(run.trace.setup.ids()).unwrap();

        let mut faults = vec![Fault::Crash(id), isolation(run, id)];
        faults.extend(repairs_at(run, cursor).into_iter().map(|(_, repair)| repair));
        if let Some(message) = self.pick(in_flight(run, cursor)) {
            faults.extend(MessageFault::ALL.map(|fault| fault.of(message.named())));
        }
        after(
            state.clone(),
            [
                Action::Move(Move::Seek(cursor)),
                Action::Edit(Edit::Intervene(self.pick(faults).unwrap())),
            ],
        )
    }
}

/// Returns a family's default run at a size, as the controls of Play make it.
fn system(family: Family, size: u8) -> Rc<State> {
    let change =
        |state: Rc<State>, change| after(state.clone(), (Acts::ALL.change)(&state.run, change));
    [Change::Family(family), Change::Participants(size)]
        .into_iter()
        .fold(open("2pc-commit"), change)
}

/// Returns runs of each family at several sizes, each with its own generator.
fn sample(families: &[Family]) -> impl Iterator<Item = (Rc<State>, Random)> {
    let cases = std::env::var("COORDINATOR_CASES").ok().and_then(|cases| cases.parse().ok());
    let sized = |size| families.iter().map(move |family| system(*family, size));
    let systems: Vec<_> = [3, 2, 5].into_iter().flat_map(sized).collect();
    systems.into_iter().cycle().zip((0..cases.unwrap_or(CASES)).map(Random))
}

/// Returns the messages between machines that the picture draws in flight.
fn in_flight(run: &Rc<Run>, cursor: u32) -> Vec<MessageView> {
    let at = AtCursor::new(run, cursor);
    let shown = at.shown().map(|(_, message)| message);
    shown
        .filter(|message| !message.local && at.fate_of(message) == Fate::InFlight)
        .cloned()
        .collect()
}

#[test]
fn the_messages_that_are_drawn_in_flight_are_those_in_the_network() {
    for (state, mut random) in sample(&Family::ALL) {
        let run = random.fault(&state).run.clone();
        for cursor in 0..=run.end() {
            let now = run.trace.snapshot(cursor);
            let all = (0..).map(MessageId).zip(&run.trace.messages);
            let sent = all.filter(|(id, message)| !message.local && now.flight(*id).is_some());
            assert!(
                sent.map(|(_, message)| message).eq(&in_flight(&run, cursor)),
                "{}@{cursor}",
                run.title()
            );
        }
    }
}

#[test]
fn playback_shows_each_message_in_flight_before_it_is_delivered() {
    let families = [Family::TwoPhase, Family::ThreePhase, Family::PaxosCommit, Family::Saga];
    let systems =
        families.into_iter().flat_map(|family| [2, 3, 8].map(|size| system(family, size)));

    for state in systems.chain(["saga-refused", "m21", "2pc-abort"].map(open)) {
        let run = &state.run;
        let shown: Vec<_> = run.timeline.stops().flat_map(|stop| in_flight(run, stop)).collect();
        for message in run.trace.messages.iter().filter(|message| !message.local && !message.again)
        {
            assert!(shown.contains(message), "{}: {message:?}", state.address());
        }
    }
}

#[test]
fn a_message_in_the_picture_is_never_received_after_a_fault_that_stops_it() {
    for (calm, mut random) in sample(&Family::ALL) {
        let disturbed = random.fault(&calm);
        let state = random.pick([calm, disturbed]).unwrap();
        let run = &state.run;
        let busy = (0..run.end()).filter(|cursor| !in_flight(run, *cursor).is_empty());
        let Some(cursor) = random.pick(busy) else { continue };
        let message = random.pick(in_flight(run, cursor)).unwrap();

        for fault in
            [Fault::Drop(message.named()), Fault::Crash(message.to), isolation(run, message.to)]
        {
            let broken = after(
                state.clone(),
                [Action::Move(Move::Seek(cursor)), Action::Edit(Edit::Intervene(fault))],
            );
            let trace = &broken.run.trace;
            let fate = trace.messages[trace.message(message.named()).unwrap().index()].fate;
            assert!(!matches!(fate, Fate::Received(_)), "{}: {fault:?}", broken.address());

            assert!(
                broken.run.only_intervenes(cursor..broken.cursor),
                "the fault is the last step"
            );

            let others = |run, cursor| {
                let all = in_flight(run, cursor).into_iter().map(|other| other.named());
                all.filter(|other| *other != message.named()).collect::<Vec<_>>()
            };
            assert_eq!(
                others(&broken.run, broken.cursor),
                others(run, cursor),
                "{}",
                broken.address()
            );
        }
    }
}

/// Drops a message where it is, or rewinds to it from the end.
fn dropping(state: Rc<State>, named: MessageRef, from_end: bool) -> Rc<State> {
    let fault = Fault::Drop(named);
    if !from_end {
        return after(state, [Action::Edit(Edit::Intervene(fault))]);
    }

    let trace = &state.run.trace;
    let cursor =
        state.run.timeline.stop_in_flight(&trace.messages[trace.message(named).unwrap().index()]);
    after(
        state,
        [Action::Move(Move::End), Action::Edit(Edit::InjectAt { cursor, fault, play: false })],
    )
}

#[test]
fn two_drops_at_one_stop_give_the_same_run_in_either_order() {
    for (state, mut random) in sample(&Family::ALL) {
        let run = &state.run;
        // An orchestrator has only one message in flight, and a store shows them only between its
        // stops.
        let is_busy = |cursor: &u32| in_flight(run, *cursor).len() > 1;
        let stop = random.pick(run.timeline.stops().filter(is_busy));
        let Some(stop) = stop.or_else(|| random.pick((0..run.end()).filter(is_busy))) else {
            continue;
        };

        let messages: Vec<_> = in_flight(run, stop).iter().map(MessageView::named).collect();
        let one = *random.pick(&messages).unwrap();
        let other = *random.pick(messages.iter().filter(|named| **named != one)).unwrap();
        let result = |first, second, from_end| {
            let start = after(state.clone(), [Action::Move(Move::Seek(stop))]);
            let end = dropping(dropping(start, first, from_end), second, from_end);
            (labels(&end), Verdict::at(&end.run.trace, end.run.end()).decisions)
        };

        let expected = result(one, other, false);
        assert_eq!(expected.0.len(), 2, "{}@{stop}", state.address());
        for (first, second, from_end) in
            [(other, one, false), (one, other, true), (other, one, true)]
        {
            assert_eq!(result(first, second, from_end), expected, "{}@{stop}", state.address());
        }
    }
}

#[test]
fn no_action_removes_a_fault_silently() {
    for (mut state, mut random) in sample(&Family::ALL) {
        for round in 0..6 {
            let voter = random.pick(state.run.trace.setup.workers()).unwrap();
            let next = match round {
                4 => {
                    after(state.clone(), [Action::Edit(Edit::SetVote(voter, WorkOutcome::Refused))])
                }
                5 => after(state.clone(), [Action::Edit(Edit::Remove(0))]),
                _ => random.fault(&state),
            };

            // In the last round, the user has asked for the removal of the first fault.
            for given in state.run.scenario().interventions.iter().skip(usize::from(round == 5)) {
                let label = fault_label(&state.run.trace, &given.fault);
                let is_named = said(&next).is_some_and(|words| words.contains(&label));
                assert!(
                    is_named || labels(&next).contains(&label),
                    "{label}: {} to {}",
                    state.address(),
                    next.address()
                );
            }
            state = next;
        }
    }
}

#[test]
fn the_offered_repairs_leave_nobody_waiting() {
    for (state, mut random) in sample(&[Family::TwoPhase, Family::PaxosCommit, Family::Saga]) {
        let mut state = (0..3).fold(state, |state, _| random.fault(&state));
        while let Some((label, repair)) = random.pick(repairs_at(&state.run, state.run.end())) {
            let repaired = after(
                state.clone(),
                [Action::Move(Move::End), Action::Edit(Edit::Intervene(repair))],
            );
            assert_ne!(repaired.run, state.run, "{label}: {}", state.address());
            state = repaired;
        }

        let run = &state.run;
        let is_waiting = run
            .trace
            .snapshot(run.end())
            .processes
            .iter()
            .any(|it| it.in_doubt() || it.status.locks)
            || run.trace.end != End::Quiet;
        let outcome = &run.explanation().outcome;
        assert!(
            !is_waiting || outcome.contains("has reached the limit of"),
            "{}: {outcome}",
            state.address()
        );
    }
}

#[test]
fn a_new_note_does_not_pause_playback() {
    let state = open("2pc-commit");
    assert!(
        after(state.clone(), [Action::Transport(Transport::Play), noted(&state, &[4])])
            .is_playing()
    );
}
