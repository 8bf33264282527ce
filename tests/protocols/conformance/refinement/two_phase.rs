//! Two-phase commit, with its disks, crashes and presumptions, refines the specification `TwoPhase`.
//!
//! These parts of the mapping are not obvious:
//!
//! - **A participant is prepared once its YES leaves**, not once its record is written. In the specification both are
//!   one step, so a participant that has logged but not voted counts as working, and may still abort.
//! - **A participant that has not voted YES aborts alone** if it votes NO, times out waiting for the request, or finds
//!   its log empty after a crash.
//! - **A participant's decision is final,** although a crash may lose the lazy record. The participant is then in doubt
//!   again, and the specification allows only the same decision.
//! - **The transaction manager aborts spontaneously,** at the latest when it announces the abort. A coordinator with an
//!   empty log is undecided until it presumes abort to answer an inquiry.
//! - **A YES that arrives in the step that aborts counts as never received.** The coordinator counts the last vote and
//!   aborts in one step, because another participant voted NO.
//! - **An answer of a coordinator that has ended the transaction is not a decision.** The coordinator answers a late
//!   inquiry by presumption, which may be wrong, but every participant that could be misled has already acknowledged.
//!   If a participant acted on the answer, the specification would not allow that step.

use coordinator_engine::{
    explore::{
        Budget, ScheduleStep,
        reference_model::{State, Step},
    },
    scenario::Draft,
    tla_models::{Instance, RmState, Seen, Specification, TmState, TwoPhase as Spec},
};
use coordinator_protocols::{
    protocol::{Decision, OutcomeStatus, ProcessId, WorkOutcome},
    two_phase::{Message, TwoPhase},
};

use super::{Covered, Mapping, NO, YES, draft, refined, said};

const COORDINATOR: ProcessId = ProcessId(0);

struct Mapped {
    specification: Spec,
    participants: usize,
}

/// The place of a participant among the resource managers.
fn resource_manager(id: ProcessId) -> Option<usize> {
    id.index().checked_sub(1)
}

impl Mapping for Mapped {
    type Protocol = TwoPhase;
    type Specification = Spec;
    type Seen = Seen;
    const MOST_ACTIONS: usize = 1;

    fn specification(&mut self) -> &mut Spec {
        &mut self.specification
    }

    fn initial(&self) -> Seen {
        Seen::initial(self.participants)
    }

    fn seen_after(
        &self,
        (before, seen): (&State<TwoPhase>, &Seen),
        step: &Step<TwoPhase>,
        after: &State<TwoPhase>,
    ) -> Option<Seen> {
        let mut seen = seen.clone();
        if let (ScheduleStep::Advance(id), Some(message)) = (step, said(before, step)) {
            say(&mut seen, *id, message);
        }
        decide(&mut seen, after);
        if let ScheduleStep::Deliver(letter) = step
            && (letter.to, &letter.message) == (COORDINATOR, &Message::Yes)
            && let Some(rm) = resource_manager(letter.from)
        {
            let coordinator = before.node(COORDINATOR);
            let counts = coordinator.running.is_some() && coordinator.status.state == "WAIT";
            if counts && seen.tm_state == TmState::Init {
                seen.tm_prepared[rm] = true;
            }
        }
        Some(seen)
    }

    fn mapped(&self, seen: &Seen) -> u64 {
        self.specification.state(seen)
    }
}

fn say(seen: &mut Seen, id: ProcessId, message: &Message) {
    match (resource_manager(id), message) {
        (Some(rm), Message::Yes) => {
            seen.sent[rm] = true;
            if seen.rm_state[rm] == RmState::Working {
                seen.rm_state[rm] = RmState::Prepared;
            }
        }
        (None, Message::Commit) if seen.tm_state == TmState::Init => {
            seen.tm_state = TmState::Committed;
        }
        (None, Message::Abort) if seen.tm_state == TmState::Init => {
            seen.tm_state = TmState::Aborted;
        }
        _ => {}
    }
}

fn decide(seen: &mut Seen, after: &State<TwoPhase>) {
    for (place, node) in after.nodes.iter().enumerate() {
        let (Some(_), OutcomeStatus::Decided(decision)) =
            (&node.running, node.status.outcome_status)
        else {
            continue;
        };
        match (place.checked_sub(1), decision) {
            (Some(rm), Decision::Commit) => seen.rm_state[rm] = RmState::Committed,
            (Some(rm), Decision::Abort) => seen.rm_state[rm] = RmState::Aborted,
            (None, Decision::Commit) => seen.tm_state = TmState::Committed,
            (None, Decision::Abort) => seen.tm_state = TmState::Aborted,
        }
    }
}

fn followed(draft: Draft, faults: Budget) -> Covered {
    let participants = draft.votes.len();
    let resource_managers = u32::try_from(participants).expect("there are few");
    let instance = Instance { resource_managers, ..Instance::of(Specification::TwoPhase) };
    let specification = Spec::new(&instance).expect("there are few");
    refined(Mapped { specification, participants }, draft, faults)
}

/// A crash and a recovery, at most.
fn crash() -> Budget {
    Budget { crashes: 1, recoveries: 1, ..Budget::default() }
}

/// Holds a variant against the specification in every state, and looks for these actions of it.
fn refines(variant: &str, votes: &[WorkOutcome], faults: Budget, actions: &[&str]) {
    let covered = followed(draft(variant, votes), faults);
    assert_eq!(covered.stray, None, "{variant} {votes:?}");
    assert!(covered.states > 1_000, "{variant} {votes:?} {}", covered.states);
    assert!(covered.actions.iter().eq(actions), "{variant} {votes:?} {:?}", covered.actions);
}

const VARIANTS: [&str; 3] = ["2pc", "2pc-pa", "2pc-pc"];
const ALL: [&str; 7] = [
    "RMChooseToAbort",
    "RMPrepare",
    "RMRcvAbortMsg",
    "RMRcvCommitMsg",
    "TMAbort",
    "TMCommit",
    "TMRcvPrepared",
];

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn presumed_nothing_refines_the_specification() {
    refines("2pc", &[YES, YES], crash(), &ALL);
}

#[test]
fn presumed_abort_refines_the_specification() {
    refines("2pc-pa", &[YES, YES], crash(), &ALL);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn presumed_commit_refines_the_specification() {
    refines("2pc-pc", &[YES, YES], crash(), &ALL);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn two_phase_commit_with_a_no_vote_refines_the_specification_without_a_commit_action() {
    let without_commit = ALL.into_iter().filter(|name| !name.contains("Commit"));
    let without_commit: Vec<&str> = without_commit.collect();
    for variant in VARIANTS {
        refines(variant, &[YES, NO], crash(), &without_commit);
    }
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn two_phase_commit_with_three_participants_refines_the_specification() {
    let patient = Budget { timeouts: Some(0), ..crash() };
    let impatient = Budget { timeouts: Some(2), ..Budget::default() };
    for variant in VARIANTS {
        refines(variant, &[YES; 3], patient, &ALL);
    }
    refines("2pc-pa", &[YES; 3], impatient, &ALL);
    refines("2pc-pa", &[YES; 3], Budget { timeouts: Some(1), ..crash() }, &ALL);
}

#[test]
fn two_phase_commit_with_a_mistake_does_not_refine_the_specification() {
    for (mistake, strays) in [
        // The promise was not on disk, and is forgotten.
        (1, "Fault(Recover("),
        // Who is in doubt aborts, and the TM has not.
        (4, "Advance("),
    ] {
        let wrong = draft("2pc", &[YES, YES]).with_option("mistake", mistake);
        let stray = followed(wrong, crash()).stray.expect("it is no refinement");
        assert!(stray.starts_with(strays), "M{mistake}: {stray}");
        let (from, to) = stray.split_once("\nto ").expect("it leads somewhere");
        assert!(from.contains("prepared") && from.contains("TM init"), "M{mistake}: {stray}");
        assert!(to.starts_with("r1 aborted, r2 aborted; TM init"), "M{mistake}: {stray}");
    }
}
