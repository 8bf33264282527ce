//! The captions of a user's program assume nothing from the names of its messages.

use coordinator_engine::{scenario::Draft, simulate::simulate};
use coordinator_explain::story::Explanation;
use coordinator_protocols::protocol::WorkOutcome;
use coordinator_tests::templates::{changed, program, source};

#[test]
fn a_caption_reports_the_coordinators_decision_even_if_a_vote_message_is_named_abort() {
    let renamed = [
        ("  NO: vote no\n", ""),
        ("on NO from", "on ABORT from"),
        (" NO to ", " ABORT to "),
        ("ignore YES, NO, ACK", "ignore YES, ABORT, ACK"),
    ];
    let draft = Draft {
        votes: vec![WorkOutcome::Done, WorkOutcome::Refused],
        ..Draft::of_program(&program(&changed(source("2pc"), &renamed)), 2)
    };

    let told = Explanation::of(&simulate(&draft.build().expect("the run is valid"))).to_string();
    assert!(told.contains("C logs the decision to abort"), "{told}");
}
