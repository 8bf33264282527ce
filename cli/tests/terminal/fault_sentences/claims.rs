//! A fault sentence is refused unless the numbers and the consequences that it states are true of its run.

use coordinator_engine::simulate::simulate;
use coordinator_explain::{fault_sentences::with_faults, story::Explanation};

use super::{means, run};
use crate::heard::say;

/// Asserts that each row's lines, separated by ` & `, get an error with the row's words.
#[track_caller]
pub(super) fn refuses(name: &str, rows: &[(&str, &str)]) {
    let (base, mut wrong) = (run(name), Vec::new());
    for (typed, words) in rows {
        match with_faults(&base, &typed.split(" & ").collect::<Vec<_>>()) {
            Err(why) if why.contains(words) => {}
            other => wrong.push(format!("{typed}\n  {:?}", other.map(|found| found.to_text()))),
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

fn told(peer: &str) -> String {
    format!("once the 1st COMMIT from C to {peer} is in flight: crash C")
}

#[test]
fn a_trigger_that_says_from_any_participant_still_counts_the_stated_number_of_votes() {
    let second = "just after C receives its 2nd vote: crash C";
    let third = "just after C receives its 3rd vote: crash C";
    means(
        "2pc",
        &[
            ("C crashes after it receives all votes from any participant", third),
            ("C crashes after it receives the last vote from a participant", third),
            ("C crashes after it receives its third YES from any participant", third),
            ("C crashes after it receives three votes from all participants", third),
            ("C crashes after it receives a vote from every participant", third),
            ("C crashes after it receives two votes from any participants", second),
            ("C crashes after it receives two votes from anyone", second),
            ("C crashes after it receives a second vote from any participant", second),
            ("C crashes after it receives a second vote from any of p1 and p2", second),
        ],
    );
}

#[test]
fn a_fault_sentence_with_conflicting_quantities_is_refused() {
    refuses(
        "2pc",
        &[
            ("C crashes after it receives all votes from some participants", "different numbers"),
            ("C crashes after it receives all votes from one participant", "different numbers"),
            ("C crashes after it receives all votes from p1 or p2", "different numbers"),
            ("C crashes after it receives two votes from all participants", "different numbers"),
            ("C crashes after it receives every second vote", "no event"),
            ("C crashes after it receives two of all votes", "no event"),
        ],
    );

    let line = "T3 fails & O crashes after it receives its second reply from any service";
    refuses("saga-orchestrated", &[(line, "ambiguous")]);
}

#[test]
fn a_total_in_a_fault_sentence_must_equal_the_real_number_of_participants_or_messages() {
    let sends = |peers| format!("C crashes after it sends COMMIT to {peers}");
    refuses(
        "2pc",
        &[
            (&sends("3 participants but not all"), "leaves none"),
            (&sends("two of the five participants"), "3, not 5"),
            (&sends("2 out of 5"), "3, not 5"),
            (&sends("the other two"), "3, not 2"),
            (&sends("p1 or 7 others"), "2, not 7"),
            (&sends("p1, before sending it to the other three"), "2, not 3"),
            (&sends("p1, before sending it to seven participants"), "no event"),
            ("C crashes after it receives two of the nine votes", "3, not 9"),
            ("C crashes after it receives all nine votes", "3, not 9"),
            ("C crashes after it receives both votes", "3, not 2"),
            ("C crashes after it receives the last of the two votes", "3, not 2"),
            ("drop the second of the nine COMMITs", "3, not 9"),
        ],
    );

    let down = "at tick 0: crash p3";
    means(
        "2pc",
        &[
            (&sends("2 participants but not all"), &told("p2")),
            (&sends("two of the three"), &told("p2")),
            (&sends("two of the three participants but not to p3"), &told("p2")),
            (&sends("p1, before sending it to the other two"), &told("p1")),
            (
                &format!("{down} & C crashes after it receives two of the three votes"),
                &format!("{down} & just after C receives its 2nd vote: crash C"),
            ),
        ],
    );
}

#[test]
fn the_word_only_in_a_trigger_requires_that_no_other_process_was_sent_the_message() {
    let sends = |peers| format!("C crashes after it sends COMMIT to only {peers}");
    refuses(
        "2pc",
        &[(&sends("one of p2 or p3"), "no event"), (&sends("two of p1 and p3"), "no event")],
    );
    means(
        "2pc",
        &[(&sends("one of p1 or p3"), &told("p1")), (&sends("either p1 or p3"), &told("p1"))],
    );
}

#[test]
fn a_consequence_stated_in_a_fault_sentence_must_be_caused_by_that_fault() {
    let logged = |aside| format!("C crashes after it logs commit{aside}");
    let cut = |aside| format!("A partition separated C from p1 after C decides, {aside}");
    refuses(
        "2pc",
        &[
            (&logged(" and stays down & restart C later"), "C restarts in this run"),
            (&logged(", and lost the unforced record commit"), "loses no record"),
            (&logged(", and lost 9 unforced records"), "loses no record"),
            (&logged(", and lost the records that were only in memory"), "loses no record"),
            (&logged(", so p1 missed VOTE-REQ"), "only a partition"),
            ("C crashes after it logs end, and lost 2 unforced records", "loses only `end`"),
            ("C crashes after it logs end, and lost the unforced record commit", "only `end`"),
            ("C crashes after p1 logs commit, and lost the unforced record end", "no record"),
            (&cut("so p3 missed PREPARE"), "stops `COMMIT from C to p1`"),
            (&cut("so p3 missed COMMIT"), "stops `COMMIT from C to p1`"),
            (&cut("so p1 and p2 missed COMMIT"), "stops `COMMIT from C to p1`"),
            (&cut("which missed PREPARE"), "stops `COMMIT from C to p1`"),
            (&cut("which missed COMMIT from p2"), "stops `COMMIT from C to p1`"),
            ("drop COMMIT to p1 and never recovers", "only a crash"),
            ("drop COMMIT to p1, and lost 2 unforced records", "only a crash"),
        ],
    );

    let line = "crash L at tick 20 & restart L later, taking a1 down with it";
    refuses("paxos-commit-replicated", &[(line, "only a crash")]);

    let untimed = "C crashed, and lost the unforced record “end”.";
    means("2pc", &[(untimed, "just after C's 2nd log write: crash C")]);

    // An earlier restart does not contradict the sentence.
    let earlier = "at tick 1: crash p1 & at tick 2: recover p1";
    let typed = format!("{earlier} & p1 crashes at tick 20 and stays down");
    means("2pc", &[(&typed, &format!("{earlier} & at tick 20: crash p1"))]);
}

#[test]
fn consequences_printed_by_explain_are_accepted_in_fault_sentences() {
    let mut tried = 0;
    for name in ["2pc", "3pc", "paxos-commit-replicated", "saga-orchestrated"] {
        let base = run(name);
        let (setup, length) = (base.setup(), simulate(&base).len());
        let [first, second] = [0, 1].map(|nth| setup.name(setup.ids().nth(nth).unwrap()));
        let faults = [format!("crash {first}"), format!("partition {first} from {second}")];

        for (step, fault) in (1..=length).flat_map(|step| faults.iter().map(move |f| (step, f))) {
            let line = format!("{fault} after step {step}");
            let scenario = with_faults(&base, &[&line]).unwrap();
            let causes = Explanation::of(&simulate(&scenario)).cause;
            let Some(cause) = causes.iter().find(|cause| cause.step == step + 1) else { continue };

            let sentence = cause.sentence.split_inclusive(". ").next().unwrap();
            let marks = [", and lost ", ", taking ", ", which missed ", ", so "];
            let Some(at) = marks.iter().find_map(|mark| sentence.find(mark)) else { continue };
            let timed = format!("{} after step {step}{}", &sentence[..at], &sentence[at..]);
            if sentence.starts_with("A partition") && !sentence.contains("(except") {
                assert_eq!(with_faults(&base, &[&timed]).err(), None);
                tried += 1;
            } else if sentence.contains(" crashed") {
                assert_eq!(with_faults(&base, &[line + &sentence[at..]]), Ok(scenario));
                tried += 1;
            }
        }
    }
    assert!(tried > 50, "{tried}");
}

#[test]
fn one_sentence_sets_how_often_a_compensation_fails_and_a_repeated_sentence_is_refused() {
    let next = "the next local work of s2 fails after step 2 completes";
    refuses(
        "saga-orchestrated",
        &[
            ("T3 fails & C2 fails & C2 fails", "`C2 fails twice`"),
            ("T3 fails & C2 keeps failing & C2 fails", "`C2 fails twice`"),
            (&format!("T3 fails & {next} & {next}"), "`C2 fails twice`"),
        ],
    );

    for (lines, count) in [
        (["C2 fails", "C1 fails"], 1),
        (["C2 fails twice", "C1 fails"], 2),
        (["C2 fails 2 times", "at tick 0: the next local work of s2 fails"], 2),
    ] {
        let [first, second] = lines;
        let heard = say(&[
            "run",
            "saga-orchestrated",
            "--with=T3 fails",
            "--with",
            first,
            "--with",
            second,
        ]);
        let failures = heard.out.matches("fails to compensate step 2").count();
        assert_eq!(failures, count, "{lines:?}: {}", heard.err);
    }
}

#[test]
fn a_sentence_that_fails_a_step_or_a_compensation_is_refused_if_it_has_a_trigger() {
    refuses(
        "saga-orchestrated",
        &[
            ("T3 fails & C2 fails at tick 100", "`C2 fails` takes no moment"),
            ("T3 fails & at tick 100: C2 keeps failing", "`C2 keeps failing` takes no moment"),
            ("T3 fails after step 2 completes", "`T3 fails` takes no moment"),
            ("make trouble", "A compensation fails with `C1 fails`"),
        ],
    );
}

#[test]
fn a_restart_with_an_empty_log_is_accepted_only_if_the_log_is_already_empty() {
    let restart = "C restarts with an empty log at tick 200";
    let typed = format!("at tick 2: crash C & {restart}");
    means("2pc", &[(&typed, "at tick 2: crash C & at tick 200: recover C")]);

    let typed = format!("crash C after it logs commit & {restart}");
    refuses("2pc", &[(&typed, "the log of C is not empty")]);
}

#[test]
fn a_partition_sentence_is_refused_if_a_count_leaves_the_members_of_a_side_unclear() {
    let cut = |other| {
        format!("participants: 8 & A partition separates C and 4 participants from {other}")
    };
    refuses(
        "2pc",
        &[
            (&cut("the other 4"), "name the processes"),
            (&cut("4 participants"), "name the processes"),
            ("partition C and p1 from the other 2", "name the processes"),
        ],
    );

    let all = "at tick 5: cut the network between C and p1, p2, p3";
    means("2pc", &[("A partition separates C from 3 participants at tick 5", all)]);
}

#[test]
fn a_partition_from_everyone_includes_the_coordinator() {
    means(
        "2pc",
        &[
            (
                "partition p1 from everyone at tick 5",
                "at tick 5: cut the network between p1 and C, p2, p3",
            ),
            (
                "partition everyone from p1 at tick 5",
                "at tick 5: cut the network between C, p2, p3 and p1",
            ),
        ],
    );
}

#[test]
fn a_negated_crash_sentence_is_refused() {
    let why = "can only add a fault";
    refuses("2pc", &[("C does not crash", why), ("p1 never crashes after it votes", why)]);
}
