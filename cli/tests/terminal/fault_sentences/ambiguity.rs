//! An ambiguous fault sentence is refused, and a sentence that is easy to misread gets a note.

use coordinator_explain::fault_sentences::with_faults;

use super::{means, run};
use crate::heard::say;

/// A run, a sentence, and a part of its error.
const REFUSED: &str = "\
2pc | drop two COMMIT messages | one message
2pc | drop 2 acks | one message
2pc | duplicate the first two votes | one message
2pc | drop the ACKs from p2 | one message
2pc | drop every ACK from p2 | one message
2pc | all commit messages are lost | one message
2pc | messages from p2 are lost | one message
2pc | p2 votes no, then C crashes | needs a moment
2pc | p2 votes no and crash C | needs a moment
2pc | p2 crashes before the decision | `before C decides commit`
2pc | p2 crashes after commit is logged | `after C logs commit`
2pc | p1 crashes after the decision is written | `after C logs commit`
2pc | p2 crashes after all votes are sent | name the process
2pc | C crashes before sending the last COMMIT | `sends COMMIT to p3`
2pc | C crashes before sending COMMIT to all participants | single message
2pc | C crashes before receiving YES from p1 and p2 | single message
2pc | C crashes after sending the last two COMMITs | no event
2pc | C crashes before the participants vote | single process
2pc | C crashes before p1 and p2 receive COMMIT | single process
2pc | partition C and p1 after p1 votes | `isolate C and p1`
2pc | isolate p1 and p2 after it votes | no single process
3pc | crash C after a participant receives PRE-COMMIT | `after p3 receives PRE-COMMIT from C`
3pc | C crashes after one participant pre-commits | name the process
3pc | crash C after it sends PRE-COMMIT to p1 only | `sends PRE-COMMIT to p3, p2 and p1`
2pc-cooperative | crash C after it sends COMMIT to p1 | already has
saga-orchestrated | step 3 fails, then O crashes | needs a moment
saga-orchestrated | C2 fails | never compensated
saga-orchestrated | the compensation fails | C1 to C3
saga-orchestrated | payment fails | `payment refuses its step`";

#[test]
fn an_ambiguous_fault_sentence_is_refused() {
    for row in REFUSED.lines() {
        let cells: Vec<_> = row.split(" | ").collect();
        say(&["run", cells[0], "--with", cells[1]]).is_refused_with(&cells[1..]);
    }
}

#[test]
fn an_unambiguous_fault_sentence_adds_exactly_the_intended_fault() {
    let voted = "once the 1st YES from p1 to C is in flight";
    let lost = |to| {
        format!(
            "once the 1st COMMIT from C to {to} is in flight: drop the 1st COMMIT from C to {to}"
        )
    };
    means(
        "2pc",
        &[
            ("drop the second COMMIT", &lost("p2")),
            ("drop the COMMIT messages to p1 and p2", &format!("{} & {}", lost("p1"), lost("p2"))),
            ("C crashes before the decision", "just before C's 1st log write: crash C"),
            ("p1 crashes after its vote is sent", &format!("{voted}: crash p1")),
            ("C crashes after a participant votes", &format!("{voted}: crash C")),
            (
                "partition p1 from the coordinator after it votes",
                &format!("{voted}: cut the network between p1 and C"),
            ),
            (
                "partition p1 after it votes",
                &format!("{voted}: cut the network between p1 and C, p2, p3"),
            ),
        ],
    );
}

#[test]
fn a_sentence_makes_the_named_compensation_fail_once_or_always() {
    for name in ["saga-orchestrated", "saga-choreographed", "checkout"] {
        for line in ["C2 fails", "the compensation of step 2 fails"] {
            let heard = say(&["run", name, "--with", "T3 fails", "--with", line]);
            assert!(heard.out.contains("fails to compensate step 2"), "{name}: {}", heard.err);
        }
    }

    let text =
        |line| with_faults(&run("saga-orchestrated"), &["T3 fails", line]).unwrap().to_text();
    assert_eq!(text("C2 fails"), text("the next local work of s2 fails after step 2 completes"));
    assert_eq!(text("C2 keeps failing"), text("all local work of s2 fails after step 2 completes"));
}

#[test]
fn a_fault_sentence_gets_a_note_about_earlier_recipients_and_faults_already_in_the_run() {
    let note = |name, line| say(&["run", name, "--with", line]).err;
    assert!(
        note("3pc", "crash C after it sends PRE-COMMIT to p1").contains("sent it to p3 and p2;")
    );
    assert!(
        note("3pc", "crash C after it sends PRE-COMMIT to p1 and p2").contains("sent it to p3.")
    );
    assert_eq!(note("3pc", "crash C after it sends PRE-COMMIT to p3"), "");
    assert_eq!(note("3pc", "crash C after it sends PRE-COMMIT"), "");

    assert!(note("2pc-cooperative", "crash p1 after it votes").contains("3rd message: crash C`"));
    assert_eq!(note("2pc-cooperative", "restart C later"), "");
}
