//! Each lint speaks of a wrong text. That all are silent on the right ones, `templates` sees to.

use std::path::Path;

use coordinator_lab::Severity;

use crate::{changed, program, template, told};

/// A text with a mistake, and what is said of it.
fn warns(changes: &[(&str, &str)], expected: &[&str]) {
    let program = program(&changed(changes));
    assert_eq!(told(program.warnings()), expected);
    for warning in program.warnings() {
        assert_eq!(warning.severity, Severity::Warning);
        let concept = warning.concept.expect("a warning says where it is explained");
        let page = Path::new(env!("CARGO_MANIFEST_DIR"))
            .join(format!("../learn/course/concepts/{concept}.md"));
        assert!(page.exists(), "there is no page {concept}");
    }
}

#[test]
fn a_vote_before_its_record() {
    let (record, vote) = ("    force prepare\n", "    send YES to coordinator\n");
    warns(
        &[(&format!("{record}{vote}"), &format!("{vote}{record}"))],
        &[
            "118:5: `YES` is sent before any record is forced, so a crash makes the process forget its vote.",
        ],
    );
}

#[test]
fn a_vote_on_a_record_that_may_be_lost() {
    warns(
        &[("force prepare", "append prepare")],
        &[
            "118:5: `YES` is sent before this record is on disk, so a crash can make the process forget its vote. \
             Use `force` to wait for the write.",
        ],
    );
}

#[test]
fn a_vote_may_be_repeated_after_a_commit_but_not_after_an_abort() {
    let repeats = "on VOTE-REQ in READY {";
    warns(&[(repeats, "on VOTE-REQ in READY, COMMITTED {")], &[]);
    let ack = "on COMMIT in COMMITTED {";
    warns(
        &[(ack, &format!("on VOTE-REQ in COMMITTED {{ send YES to coordinator }}\n  {ack}"))],
        &[],
    );
    warns(
        &[("on VOTE-REQ in ABORTED { repeat NO", "on VOTE-REQ in ABORTED { repeat YES")],
        &[
            "148:28: `YES` is sent before any record is forced, so a crash makes the process forget its vote.",
        ],
    );
}

#[test]
fn a_decision_before_its_record() {
    let (record, decision) = ("      force commit\n", "      send COMMIT to silent\n");
    warns(
        &[(&format!("{record}{decision}"), &format!("{decision}{record}"))],
        &[
            "56:7: `COMMIT` is sent before any record is forced, so a crash makes the process forget its decision.",
        ],
    );
}

#[test]
fn an_acknowledgement_of_what_may_be_lost() {
    warns(
        &[("    force commit\n    goto COMMITTED", "    append commit\n    goto COMMITTED")],
        &["127:5: `ACK` is sent before this record is on disk, \
             so a crash can make the process forget what it acknowledged. Use `force` to wait for the write."],
    );
}

#[test]
fn a_record_that_nothing_reads() {
    warns(
        &[("  on boot when log has prepare { goto READY; inquire() }\n", "")],
        &[
            "118:5: `prepare` is never read after a crash: add `on boot when log has prepare { … }` to recover \
             from this record.",
        ],
    );
}

#[test]
fn a_variable_that_a_crash_empties() {
    warns(
        &[("    silent = participants\n    repeat COMMIT", "    repeat COMMIT")],
        &["87:3: A crash resets `silent`, but line 67 reads that variable in state `COMMIT`. \
             Restore its value in this handler."],
    );
}

#[test]
fn a_set_that_only_collects_processes_may_be_emptied_by_a_crash() {
    let source = changed(&[("    silent = participants\n    repeat COMMIT", "    repeat COMMIT")]);
    assert!(source.contains("silent -= "));
    let source = source.replace("silent = participants - no", "silent = participants");
    let collecting = program(&source.replace("silent -= ", "silent += "));
    assert!(collecting.warnings().iter().all(|it| !it.message.starts_with("A crash resets")));
}

#[test]
fn a_counter_without_a_bound() {
    let counts = (
        "on timeout decision in READY { inquire() }",
        "var asked = 0\n  on timeout decision in READY { asked += 1; inquire() }",
    );
    warns(
        &[counts],
        &["133:34: This handler sets no limit on `asked`. If it can run any number of times, \
             a search never finishes. Add a guard such as `if asked < 3 { … }`."],
    );
    let bounded = ("{ asked += 1;", "{ if asked < 3 { asked += 1 };");
    warns(&[counts, bounded], &[]);
    let tested_later = ("{ asked += 1;", "{ asked += 1; if asked == 3 { asked = 0 };");
    warns(&[counts, tested_later], &[]);
}

#[test]
fn timers_that_nothing_arms_or_answers() {
    warns(
        &[("  on timeout request in INITIAL { abort() }\n", "")],
        &["113:39: Timer `request` has no handler: add `on timeout request { … }`."],
    );
    warns(
        &[("goto INITIAL; arm request", "goto INITIAL")],
        &["110:9: Timer `request` is never armed, so it never fires."],
    );
}

#[test]
fn a_state_that_nothing_leads_to() {
    warns(
        &[("    WAIT: undecided\n", "    WAIT: undecided\n    SLEEP: undecided\n")],
        &["26:5: State `SLEEP` is unreachable: no handler enters it."],
    );
}

#[test]
fn who_waits_in_doubt() {
    warns(
        &[("on timeout decision in READY", "on timeout decision in ABORTED")],
        &[
            "106:5: If the decision is lost and not sent again, a process in state `READY` waits forever. Arm a timer, \
             and ask for the decision when the timer fires.",
        ],
    );
    warns(
        &[("READY: in doubt, locks", "READY: in doubt")],
        &["106:5: A process in state `READY` is in doubt and may still have to commit. \
             Add `locks` to the state so that other transactions cannot overwrite its changes."],
    );
    warns(
        &[(
            "on timeout decision in READY { inquire() }",
            "on timeout decision in READY { abort() }",
        )],
        &["138:5: A process in state `READY` is in doubt. It must not decide alone, \
             because the others may have decided differently."],
    );
}

#[test]
fn a_decision_that_is_reversed() {
    warns(
        &[(
            "on ABORT in INITIAL, PREPARING, READY",
            "on ABORT in INITIAL, PREPARING, READY, COMMITTED",
        )],
        &[
            "138:5: A process in state `COMMITTED` has already decided and must not change its decision.",
        ],
    );
}

#[test]
fn a_message_that_nothing_answers() {
    warns(
        &[("  ignore VOTE-REQ, COMMIT, ABORT, prepare", "  ignore VOTE-REQ, ABORT, prepare")],
        &[
            "125:3: `COMMIT` can arrive late or twice, but it is not handled in UNKNOWN, INITIAL, PREPARING, ABORTED. \
             If that is intended, add `ignore COMMIT in UNKNOWN, INITIAL, PREPARING, ABORTED`.",
        ],
    );
    warns(
        &[
            (
                "  on prepare no, prepare failed in PREPARING { abort(); send NO to coordinator }\n",
                "",
            ),
            ("prepare yes, prepare no", "prepare yes"),
        ],
        &["116:60: One possible result of `prepare` is not handled: add `on prepare no { … }`."],
    );
}

#[test]
fn a_variable_counts_as_restored_if_any_path_of_the_handler_assigns_it() {
    let tree = include_str!("../../../tests/protocols/verdicts/textbook/tree.lab");
    let resets = |source: &str| {
        told(program(source).warnings()).iter().filter(|it| it.contains("resets `parent`")).count()
    };
    assert_eq!(resets(tree), 0);
    assert_eq!(resets(&tree.replace("place(); goto PREPARED", "goto PREPARED")), 1);
}

#[test]
fn a_message_that_no_process_answers() {
    warns(
        &[
            ("  on INQUIRY from p in COMMIT { send COMMIT to p }\n", ""),
            ("  on INQUIRY from p in ABORT, INITIAL, END { send ABORT to p }\n", ""),
            ("  ignore INQUIRY in WAIT // there is no decision yet\n", ""),
        ],
        &[
            "138:23: No coordinator handles `INQUIRY`: add `on INQUIRY { … }` to the receiving role.",
        ],
    );
}

#[test]
fn a_message_that_no_process_sends() {
    warns(&[("  ACK: ack", "  HELLO: request\n  ACK: ack")], &["12:3: No process sends `HELLO`."]);
}

#[test]
fn a_handler_that_never_runs() {
    warns(
        &[("  on timeout votes in WAIT", "  ignore timeout votes\n  on timeout votes in WAIT")],
        &[
            "51:3: This handler never runs: line 50 already handles the same inputs in the same states.",
        ],
    );
}

/// A log that says only that the transaction has begun means ABORT, if that is on disk before anybody is asked.
#[test]
fn an_abort_that_the_record_of_the_beginning_stands_for() {
    for instead in ["append collecting", ""] {
        let wrong = template("2pc-pc").replace("force collecting", instead);
        let told = told(program(&wrong).warnings());
        assert!(told.iter().any(|it| it.contains("`ABORT` is sent before any record")), "{told:?}");
    }
}

/// Returns the warnings for a program whose service has these members.
fn warnings_of_service(members: &str) -> Vec<String> {
    let source = format!(
        "lab 1\nprotocol \"Test\"\njudge saga\nmessages {{ DO: forward }}\n\
         role orchestrator {{ states {{ RUNNING: undecided }}\n on start {{ send DO to services }} }}\n\
         role service {{\n{members}\n}}"
    );
    program(&source).warnings().iter().map(|it| it.message.clone()).collect()
}

#[test]
fn a_step_whose_result_is_not_handled() {
    let service = |results| {
        warnings_of_service(&format!("states {{ IDLE }}\non DO {{ perform step(0) }}\n{results}"))
    };
    assert_eq!(
        service("on step done { }"),
        ["One possible result of `step` is not handled: add `on step refused { … }`."]
    );
    assert_eq!(service("on step done { }\nignore step refused"), [""; 0]);
}

#[test]
fn a_state_that_an_earlier_handler_takes_changes_no_decision() {
    let service = |first: &str| {
        warnings_of_service(&format!(
            "states {{ DONE: decided commit; UNDONE: decided abort }}\nvar go = true\n\
             {first} {{ }}\non DO {{ goto UNDONE }}"
        ))
    };
    assert_eq!(service("on DO in DONE"), [""; 0]);
    assert_eq!(
        service("on DO in DONE when go"),
        ["A process in state `DONE` has already decided and must not change its decision."]
    );
}

#[test]
fn a_counter_that_something_else_bounds() {
    let count = |handlers: &str| {
        let members = format!("states {{ A; B }}\nvar id = 0\nvar left = 1\n{handlers}");
        warnings_of_service(&members).iter().filter(|it| it.contains("`id`")).count()
    };
    assert_eq!(count("on DO { if left > 0 { left -= 1; id += 1 } }"), 0);
    assert_eq!(count("on DO in A { id += 1; goto B }"), 0);
    assert_eq!(count("on boot { id += 1 }\nignore DO"), 0);
    assert_eq!(count("on DO { if left > 0 { id += 1 } }"), 1);
    assert_eq!(count("on DO { id += 1; goto B }"), 1);
}

#[test]
fn a_decision_that_a_handler_leaves_at_once() {
    let ends = "if silent == {} { end() } else { goto ABORT; arm acknowledgements }";
    warns(
        &[(ends, "goto ABORT; if silent == {} { end() } else { arm acknowledgements }")],
        &["63:7: The process decides abort here, although the handler ends in `END`. \
           If `ABORT` is only a default, enter it in the branch that stays there. \
           Otherwise end the handler in a decided state, so that the run shows the decision."],
    );

    let defaults =
        include_str!("../../../tests/protocols/verdicts/correct/overwrites-a-default.lab");
    assert!(!told(program(defaults).warnings()).concat().contains("The process decides"));
}
