//! Faults written as sentences, such as `crash p1 after it votes`.

mod ambiguity;
mod claims;
mod every_word;
mod exams;
mod families;
mod round_trip;
mod siblings;

use coordinator_engine::{
    event::Event,
    registry::ProtocolId,
    scenario::{Draft, Entry, Scenario, entry},
    simulate::simulate,
};
use coordinator_explain::fault_sentences::with_faults;
use coordinator_protocols::protocol::ProcessId;

use crate::{
    bad_input::file,
    heard::{say, say_with},
};

fn run(name: &str) -> Scenario {
    let of_protocol = || Scenario::from_text(&format!("protocol: {name}")).expect(name);
    entry(name).map_or_else(of_protocol, Entry::scenario)
}

/// Asserts that each row's lines, separated by ` & `, mean the lines of a scenario file.
#[track_caller]
fn means(name: &str, rows: &[(&str, &str)]) {
    let (base, mut wrong) = (run(name), Vec::new());
    let lines = |text: &str| text.split(" & ").map(String::from).collect::<Vec<_>>();
    for (typed, meant) in rows {
        let found = with_faults(&base, &lines(typed)).map(|it| it.to_text());
        if found != Ok(base.with_lines(&lines(meant)).expect(meant).to_text()) {
            wrong.push(format!("{typed}\n  {found:?}"));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn sentences_can_crash_a_participant_before_or_after_its_vote() {
    let after = "once the 1st YES from p1 to C is in flight: crash p1";
    let before = "just after p1's 1st log write: crash p1";
    let committed = "just after p1's 2nd log write: crash p1";
    means(
        "2pc",
        &[
            ("crash p1 after it votes", after),
            ("p1 crashes after it votes yes", after),
            ("What if P1 crashes right after voting YES?", after),
            ("after p1 votes: crash p1", after),
            ("After it has voted, Inventory crashes.", after),
            ("crash participant 1 after sending its vote", after),
            ("a participant fails after it sends its YES vote to the coordinator", after),
            ("p1 crashes after voting yes but before receiving the decision", after),
            ("crash p1 before it votes", before),
            ("crash p1 after it logs prepared, but before it votes", before),
            ("crash p1 after writing its prepare record to the log", before),
            ("crash p1 after its first log write", before),
            ("crash p1 after it commits", committed),
            ("crash p1 before it sends its acknowledgement", committed),
            ("crash C after p1 votes", "once the 1st YES from p1 to C is in flight: crash C"),
            (
                "crash p2 after it votes no & votes: yes, no",
                "votes: yes, no & once the 1st NO from p2 to C is in flight: crash p2",
            ),
        ],
    );
}

#[test]
fn sentences_can_crash_the_coordinator_before_or_after_its_decision() {
    let logged = "just after C's 1st log write: crash C";
    let unlogged = "just before C's 1st log write: crash C";
    let voted = "just after C receives its 3rd vote: crash C";
    let asked_one = "once the 1st VOTE-REQ from C to p1 is in flight: crash C";
    let told_one = "once the 1st COMMIT from C to p1 is in flight: crash C";
    let told_all = "once the 1st COMMIT from C to p3 is in flight: crash C";
    means(
        "2pc",
        &[
            ("the coordinator crashes after it logs commit", logged),
            ("crash C after C logs “commit”", logged),
            ("crash C after it decides", logged),
            ("crash C after logging the decision but before sending it to anyone", logged),
            ("crash C before it sends COMMIT", logged),
            ("crash C before it logs commit", unlogged),
            ("Checkout crashes before it decides", unlogged),
            ("crash C after it received YES from p3", voted),
            ("crash C after it receives all votes", voted),
            ("crash C after collecting the votes", voted),
            ("crash C after all three votes are received", voted),
            ("crash C after it gets two votes", "just after C receives its 2nd vote: crash C"),
            ("crash C before it receives all votes", "just after C receives its 2nd vote: crash C"),
            ("crash C after sending PREPARE to p1", asked_one),
            (
                "crash C after all participants vote yes",
                "once the 1st YES from p3 to C is in flight: crash C",
            ),
            ("crash C after receiving votes from three participants", voted),
            ("crash C after it sends COMMIT to p1 but not to p2", told_one),
            ("crash C after it sends COMMIT to some but not all participants", told_one),
            ("crash C after it sends COMMIT to p1, p2 and p3", told_all),
            (
                "crash C after it sends COMMIT to p1, and p1 crashes after it receives COMMIT",
                &format!("{told_one} & once the 1st COMMIT from C to p1 has arrived: crash p1"),
            ),
            ("crash C after sending commit to only one participant", told_one),
            ("crash C after sending COMMIT only to p1", told_one),
            ("crash C after it sends COMMIT to p1 but before it sends it to p2", told_one),
            ("crash C after it sends COMMIT to p1, before sending it to the others", told_one),
            ("crash C after it sends COMMIT", told_all),
            ("crash C after it sends the commit messages to all participants", told_all),
            (
                "crash C after it receives all acks",
                "once the 1st ACK from p3 to C has arrived: crash C",
            ),
        ],
    );
}

#[test]
fn a_restart_sentence_is_timed_relative_to_the_crash_of_its_process() {
    let crash = "just after C's 1st log write: crash C";
    let at_once = &format!("{crash} & just after C's 1st crash: recover C");
    let later = &format!("{crash} & at tick 130: recover C");
    means(
        "2pc",
        &[
            ("crash C after it logs commit & restart C", at_once),
            ("crash C after it logs commit & recover C", at_once),
            (&format!("{crash} & recover C"), at_once),
            ("C crashes after it logs commit and restarts", at_once),
            ("crash C after it logs commit; restart C", at_once),
            ("After it logs commit, C crashes and recovers", at_once),
            (
                "crash C after it logs commit, restart C later",
                &format!("{crash} & at tick 210: recover C"),
            ),
            ("crash C after it logs commit, then restart it 100 ticks later", later),
            ("crash C after it logs commit & C restarts at tick 130", later),
            (
                "restart C & crash C after it logs commit",
                &format!("just after C's 1st crash: recover C & {crash}"),
            ),
        ],
    );
}

#[test]
fn the_fault_labels_of_the_web_page_are_accepted_as_fault_sentences() {
    let on = |message: &str, verb: &str| format!("once {message} is in flight: {verb} {message}");
    let (vote, commit) = ("the 1st YES from p2 to C", "the 1st COMMIT from C to p1");
    means(
        "2pc",
        &[
            ("YES from Payment lost", &on(vote, "drop")),
            ("p2's vote is lost", &on(vote, "drop")),
            ("drop the 1st YES from p2 to C", &on(vote, "drop")),
            ("COMMIT to Inventory duplicated", &on(commit, "duplicate")),
            ("delay COMMIT to p1 by 50 ticks", &(on(commit, "delay") + " by 50 ticks")),
            (
                "Inventory cut off at tick 20",
                "at tick 20: cut the network between p1 and C, p2, p3",
            ),
            ("Link from Checkout to Payment cut", "at tick 0: cut the network from C to p2"),
            ("Network heals after step 9", "after step 9: heal the network"),
        ],
    );
    means("paxos-commit", &[("Checkout’s machine crashes at tick 20", "at tick 20: crash L")]);
}

#[test]
fn a_crash_after_voting_follows_all_vote_messages_of_the_process_in_every_protocol() {
    let mut tried = 0;
    for protocol in ProtocolId::all().filter(|it| !it.takes_program()) {
        for variant in protocol.info().variants {
            let options = protocol.info().options_of(variant);
            let base = Draft { options, ..Draft::new(protocol, 3) }.build().unwrap();
            for id in base.setup().workers() {
                let all = votes_sent(&base, id);
                let name = base.setup().name(id).to_owned();
                let crash = |when| with_faults(&base, &[format!("crash {name} {when} it votes")]);
                match crash("after") {
                    Ok(after) => {
                        assert_eq!(votes_sent(&after, id), all, "{} {name}", variant.id);
                        assert_eq!(votes_sent(&crash("before").unwrap(), id), 0);
                        tried += 1;
                    }
                    Err(why) => assert!(all == 0 || why.contains("ambiguous"), "{why}"),
                }
            }
        }
    }
    assert!(tried >= 30, "{tried}");
}

/// Counts the votes that a process sends until it crashes.
fn votes_sent(scenario: &Scenario, id: ProcessId) -> usize {
    let trace = simulate(scenario);
    assert_eq!(trace.refused, []);
    let is_vote =
        |it: &&Event| matches!(it, Event::Sent { from, vote: Some(_), .. } if *from == id);
    trace.events.iter().filter(is_vote).count()
}

#[test]
fn a_trigger_is_resolved_in_the_run_that_includes_the_earlier_faults() {
    let (early, late) = ("crash p1 before it votes", "crash C after it logs abort");
    for lines in [[early, late], [late, early]] {
        let trace = simulate(&with_faults(&run("2pc"), &lines).unwrap());
        let mut of_c = trace.events.iter().filter(|it| it.process() == Some(ProcessId(0))).rev();
        let last_write = of_c.find(|it| matches!(it, Event::Wrote { .. } | Event::Sent { .. }));
        assert!(matches!(last_write, Some(Event::Wrote { name, .. }) if name == "abort"));
    }

    // Resolved on its own, the first line would crash C after it logs abort.
    let why = with_faults(&run("2pc"), &["crash C after it logs commit", early]).unwrap_err();
    assert!(why.contains("C has no event `logs commit`") && why.contains("`logs abort`"), "{why}");
}

#[test]
fn a_missing_or_ambiguous_trigger_is_refused_with_the_valid_choices() {
    for (name, line, words) in [
        ("2pc", "crash p1 after it votes no", ["p1 has no event `votes no`", "`sends YES to C`"]),
        ("2pc", "crash C after it votes", ["C has no event `votes`", "`logs commit`"]),
        ("2pc", "crash C after it receives YES", ["ambiguous", "`receives YES from p2`"]),
        ("2pc", "crash C after it logs", ["ambiguous", "`logs commit`, `logs end`"]),
        ("2pc", "crash C after sending COMMIT only to p2", ["no event", "`sends COMMIT to p1, p2"]),
        ("2pc", "crash p1 after it commits but before it votes", ["not come before", "`logs"]),
        ("2pc", "crash p1 after lunch", ["unknown event `lunch`", "`logs prepare`"]),
        ("2pc", "crash p1 while it waits", ["unknown moment", "`crash p1 after it votes`"]),
        ("2pc", "crash p9 after it votes", ["unknown process `p9`", "C, p1, p2, p3"]),
        ("2pc", "crash C after p9 votes", ["unknown process `p9`", "C, p1, p2, p3"]),
        ("2pc", "crash C at tik 20", ["unknown trigger", "`at tick 20`"]),
        ("2pc", "crash C after it decides, then crash p1", ["`crash p1` needs a moment", "work"]),
        ("2pc", "crash C after sending COMMIT to p2 but not p1", ["not come before", "to p1"]),
        ("2pc", "restart C", ["C is not down", "add a crash"]),
        ("2pc", "drop COMMIT", ["ambiguous", "`COMMIT from C to p2`"]),
        ("2pc", "crash C for 0 ticks", ["`0` is not a duration", "from 1 to"]),
        ("2pc", "isolate p1 for 99999999999 ticks", ["is not a duration", "from 1 to"]),
        ("2pc", "COMMIT to p1 delayed", ["needs a length", "by 100 ticks"]),
        ("kv-lost-update", "crash s1 after it votes", ["ambiguous", "`sends YES to T2`"]),
        ("paxos-commit", "crash L after it logs commit", ["no event", "`decides commit`"]),
    ] {
        say(&["run", name, "--with", line]).is_refused_with(&words);
    }

    let why = with_faults(&run("2pc"), &["crash p1", "crash C after it receives all votes"]);
    assert!(why.unwrap_err().contains("p1"));
}

#[test]
fn a_free_form_sentence_in_a_scenario_file_is_reported_as_an_unknown_trigger() {
    say_with(&["run", "-"], "protocol: 2pc\ncrash p1 after it votes")
        .is_refused_with(&["unknown trigger `after it votes`", "`after step {number}`"]);
}

#[test]
fn a_random_sequence_of_words_either_adds_a_fault_or_is_refused() {
    let words = "crash restart drop p1 C it its after before but and then , : to from all 0 1st votes \
        logs sends receives COMMIT YES later ticks no. copy of the 's é participants only machine";
    let words: Vec<&str> = words.split_whitespace().collect();
    let (base, mut state, mut read) = (run("2pc"), 1_usize, 0);
    let mut next = || {
        state = (state * 1_103 + 12_345) % 1_000_003;
        state
    };
    for start in ["", "crash C after", "crash p1 before it", "drop"].repeat(300) {
        let rest: Vec<&str> = (0..=next() % 5).map(|_| words[next() % words.len()]).collect();
        let line = format!("{start} {}", rest.join(" "));
        if let Ok(changed) = with_faults(&base, &[&line]) {
            assert!(!changed.is_undisturbed(), "`{line}` adds no fault");
            read += 1;
        }
    }
    assert!(read > 0);
}

#[test]
fn run_explain_crash_map_and_lab_run_accept_a_fault_sentence() {
    let typed = "crash C after it receives all votes";
    let meant = "just after C receives its 3rd vote: crash C";
    let source = file("sentences.lab", say(&["lab", "new", "2pc"]).out.as_bytes());
    let commands: [&[&str]; 5] = [
        &["run", "2pc"],
        &["explain", "2pc"],
        &["explain", &source],
        &["crash-map", "2pc", "--process", "p1"],
        &["lab", "run", &source],
    ];
    for command in commands {
        let output = |line| say(&[command, &["--with", line]].concat()).exits(0).out;
        assert_eq!(output(typed), output(meant));
        assert_ne!(output(typed), say(command).out);
    }
}

#[test]
fn logged_and_saved_both_name_the_write_of_an_idempotency_key() {
    let meant = "just after s1's 2nd log write: crash s1";
    means(
        "m16-key-after-effect",
        &[
            ("crash s1 after it logged the request's key", meant),
            ("crash s1 after it saved the request's key", meant),
        ],
    );
}

#[test]
fn a_sentence_that_loses_a_log_takes_effect_after_the_crash_of_its_process() {
    let crash = "crash C after it sends COMMIT to p1";
    let lines = [crash, "C loses its log after it crashes", "restart C"];
    let meant = with_faults(&run("2pc-pa"), &lines).unwrap();
    for typed in [
        &[crash, "C loses its log", "restart C"][..],
        &["C loses its log", "restart C", crash],
        &[&format!("{crash}, then C loses its log, then restart C")],
    ] {
        let found = simulate(&with_faults(&run("2pc-pa"), typed).unwrap());
        assert_eq!(found.events, simulate(&meant).events, "{typed:?}");
    }

    let timed = [
        "at tick 100: crash p1",
        "the log of p1 is set back to length 1",
        "at tick 150: recover p1",
    ];
    assert_eq!(simulate(&with_faults(&run("2pc"), &timed).unwrap()).refused, []);
    let why = with_faults(&run("2pc"), &["C loses its log"]).unwrap_err();
    assert!(why.contains("add a crash of C"), "{why}");
}
