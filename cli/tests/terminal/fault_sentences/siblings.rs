//! Related faults accept the same wordings, and an error suggests a sentence for the same kind of fault.

use coordinator_explain::fault_sentences::with_faults;

use super::{claims::refuses, means, run};
use crate::heard::{Heard, say};

const VOTED: &str = "once the 1st YES from p1 to C is in flight";
const P1_APART: &str = "cut the network between p1 and C, p2, p3";

/// Runs a command with the lines that ` & ` separates.
fn with(command: &str, name: &str, lines: &str) -> Heard {
    let flags = lines.split(" & ").flat_map(|line| ["--with", line]);
    say(&[command, name].into_iter().chain(flags).collect::<Vec<_>>())
}

#[test]
fn sentences_about_groups_heals_and_transient_failures_give_the_expected_outcome() {
    for (name, lines, outcome) in [
        ("3pc", "everyone crashes at tick 30", "no outcome"),
        ("2pc", "C, p1, p2 and p3 crash at tick 35 & restart everyone at tick 200", "committed"),
        ("e3pc", "isolate each participant at tick 20", "all three participants are blocked"),
        ("2pc", "isolate p1 after it votes & heal the partition later", "aborted"),
        ("2pc", "isolate each participant after it votes & heal the network", "committed"),
        ("saga-orchestrated", "step 2 fails once", "completed"),
        ("saga-choreographed", "T2 fails twice", "completed"),
    ] {
        let out = with("explain", name, lines).exits(0).out;
        assert!(out.lines().next().unwrap().contains(outcome), "{lines}: {out}");
    }
}

#[test]
fn the_word_everyone_means_each_process_that_the_fault_can_affect() {
    let apart = "isolate p1 & isolate p2 & isolate p3";
    let asks = "termination: cooperative & crash C at tick 30";
    for (typed, meant) in [
        ("everyone crashes at tick 30", "crash C, p1, p2 and p3 at tick 30"),
        ("crash p1 & crash everybody at tick 9", "crash p1 & crash C, p2 and p3 at tick 9"),
        (
            "crash p1 & crash everyone after p2 votes",
            "crash p1 & crash C, p2 and p3 after p2 votes",
        ),
        (
            "crash p1 & crash everyone at tick 9 for 5 ticks",
            "crash p1 & crash C, p2 and p3 at tick 9 for 5 ticks",
        ),
        ("crash C and p2 & restart everyone later", "crash C and p2 & restart C and p2 later"),
        ("crash p2 & restart everyone at tick 90", "crash p2 & restart p2 at tick 90"),
        ("drop COMMIT to everyone", "drop COMMIT to p1, p2 and p3"),
        (
            &format!("{asks} & drop INQUIRY from p1 to everyone"),
            &format!("{asks} & drop INQUIRY from p1 to C, p2 and p3"),
        ),
        ("everyone votes no", "votes: no, no, no"),
        ("isolate each participant", apart),
        ("partition every participant from the others", apart),
        ("isolate everyone", &format!("isolate C & {apart}")),
    ] {
        let text = |lines: &str| {
            with_faults(&run("2pc"), &lines.split(" & ").collect::<Vec<_>>()).unwrap().to_text()
        };
        assert_eq!(text(typed), text(meant), "{typed}");
    }
    refuses(
        "2pc",
        &[
            ("restart everyone", "is not down"),
            ("restart everyone at tick 9", "affects no process"),
            ("drop ABORT to everyone", "no such message"),
            ("everyone crashes after it votes", "`all participants`"),
            ("isolate C and every participant", "who stays together"),
        ],
    );
}

#[test]
fn a_partition_from_the_others_keeps_processes_of_the_same_machine_together() {
    let text = |line| with_faults(&run("paxos-commit"), &[line]).unwrap().to_text();
    assert_eq!(text("partition L from the others"), text("isolate L"));
}

#[test]
fn a_heal_sentence_is_timed_relative_to_its_partition() {
    let cut = &format!("{VOTED}: {P1_APART}");
    let later = &format!("{cut} & at tick 196: heal the network");
    let at_once = &format!("at tick 20: {P1_APART} & after step 20: heal the network");
    means(
        "2pc",
        &[
            ("partition p1 from the others after it votes", cut),
            (
                "partition p1 from the other participants after it votes",
                &format!("{VOTED}: cut the network between p1 and p2, p3"),
            ),
            ("isolate p1 after it votes & heal the partition later", later),
            ("isolate p1 after it votes & the network heals later", later),
            ("isolate p1 after it votes, and the network heals 180 ticks later", later),
            ("isolate p1 at tick 20 & the network heals", at_once),
            ("isolate p1 at tick 20 & heal the network", at_once),
            (
                "isolate p1 at tick 20, then heal at tick 300",
                &format!("at tick 20: {P1_APART} & at tick 300: heal the network"),
            ),
        ],
    );
    refuses("2pc", &[("the network heals later", "no partition")]);
}

#[test]
fn a_crash_partition_or_delay_lasts_for_the_stated_number_of_ticks() {
    let down = "at tick 30: crash C & at tick 130: recover C";
    means(
        "2pc",
        &[
            ("crash C at tick 30 for 100 ticks", down),
            ("C is down for 100 ticks at tick 30", down),
            ("at tick 30: crash C for 100 ticks", down),
            (
                "crash C at tick 140 for 5 ticks & crash C at tick 30 for 100 ticks",
                &format!("at tick 140: crash C & at tick 145: recover C & {down}"),
            ),
            (
                "isolate p1 after it votes for 100 ticks",
                &format!("{VOTED}: {P1_APART} & at tick 116: heal the network"),
            ),
            (
                "delay p1's vote for 100 ticks",
                &format!("{VOTED}: delay the 1st YES from p1 to C by 100 ticks"),
            ),
        ],
    );
    refuses(
        "2pc",
        &[
            ("isolate p2 & isolate p1 for 50 ticks", "another partition"),
            ("crash C for 50 ticks & restart C at tick 9", "does not last 50 ticks"),
            ("crash C & crash p1 after C has crashed for 50 ticks", "unknown event"),
            ("drop p1's vote for 50 ticks", "only a crash, a partition or a delay"),
        ],
    );
}

#[test]
fn a_sentence_can_make_a_saga_step_fail_a_given_number_of_times() {
    let twice = "at tick 0: the next 2 pieces of local work of s2 fail";
    means(
        "saga-orchestrated",
        &[
            ("step 2 fails once", "at tick 0: the next local work of s2 fails"),
            ("step 2 fails twice", twice),
            ("T2 fails twice", twice),
            ("the second step fails 2 times", twice),
        ],
    );
    refuses(
        "saga-orchestrated",
        &[
            ("step 2 fails once at tick 5", "`step 2 fails once` takes no moment"),
            ("step 2 fails until tick 90", "`step 2 fails once` for a failure that is retried"),
            ("step 2 fails once & T2 fails once", "`step 2 fails twice`"),
            ("step 1 fails & step 2 fails once", "never begins"),
        ],
    );
}

#[test]
fn an_error_suggests_no_sentence_that_would_drop_a_negation_or_split_a_group() {
    for line in [
        "C does not crash",
        "everyone except C crashes at tick 30",
        "isolate p1 and p2 after it votes",
    ] {
        let why = with_faults(&run("2pc"), &[line]).unwrap_err();
        assert!(!why.contains("of this kind"), "{why}");
    }
}

#[test]
fn an_error_suggests_no_sentence_that_would_drop_or_change_the_trigger() {
    let refusal = |line| with_faults(&run("2pc"), &[line]).unwrap_err();
    let in_state = refusal("the coordinator crashes in the WAIT state");
    assert!(in_state.to_lowercase().contains("works is `crash c in state wait`"), "{in_state}");

    for line in [
        "the coordinator crashes during lunch",
        "crash p1 when the moon rises",
        "crash C on receiving YES",
        "crash C as it commits",
        "C crashes having logged commit",
        "the coordinator crashes mid-commit",
        "crash C between its two sends",
        "p1 dies upon voting",
        "C crashes after it logs commit, then p1 crashes 50 ticks later",
    ] {
        assert!(!refusal(line).contains("of this kind"), "{}", refusal(line));
    }
}

/// The protocol, the earlier line, the refused sentence, and the example in its error.
const REFUSED: &str = "\
2pc||delay p1's vote by 100|delay YES from p1 to C by 100 ticks
2pc||p1's vote arrives twice|duplicate YES from p1 to C
2pc||crash C after 30 ticks|crash C at tick 30
2pc||C crashes after it logs commit and never comes back|crash C after it logs commit
2pc||disconnect p1 after it votes|partition p1 from the others after it votes
2pc||disconnect p1 for 50 ticks|partition p1 from the others for 50 ticks
2pc||drop COMMIT|drop COMMIT from C to p1
2pc||p1 is partitioned after it votes|partition p1 from the others after it votes
2pc||cut the link between C and p2 at tick 20|partition C from p2 at tick 20
2pc|crash p1 after it votes & |reboot p1|restart p1
saga-orchestrated|shipping refuses & |the refund fails|C1 fails
saga-orchestrated||duplicate the request to s2|duplicate T2 from O to s2";

#[test]
fn a_refused_sentence_gets_a_valid_example_for_the_same_kind_of_fault() {
    for row in REFUSED.lines() {
        let [name, earlier, typed, shown] = row.split('|').collect::<Vec<_>>()[..] else {
            panic!("{row}")
        };
        with("run", name, &format!("{earlier}{typed}")).is_refused_with(&[&format!("`{shown}`")]);
        with("run", name, &format!("{earlier}{shown}")).exits(0);
    }
}
