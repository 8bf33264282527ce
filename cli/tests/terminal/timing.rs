//! The notes that say which assumptions about timing a verdict depends on.
#![cfg(test)]

use coordinator_engine::{registry::ProtocolId, scenario::Draft};
use coordinator_explain::job::{Job, JobBuilder};
use coordinator_lab::TEMPLATES;
use serde_json::Value;

use crate::heard::{Heard, command, say, say_with};

const WAITS: &str = "on timeout decision in READY { inquire() }";
const UNANIMOUS: &str = "if yes == participants {";

/// Edits of a template that are harmless under synchronous timing, with the property that an early timeout violates.
const BUGS: [(&str, &str, &str, &str); 11] = [
    ("2pc", WAITS, "on timeout decision in READY { abort() }", "AC1"),
    (
        "2pc",
        WAITS,
        "on timeout decision in READY { if attempt < 2 { inquire() } else { abort() } }",
        "AC1",
    ),
    ("2pc", UNANIMOUS, "if no == {} {", "AC3"),
    ("2pc", UNANIMOUS, "if no == {} and count(yes) > count(participants - yes) {", "AC3"),
    ("2pc", "on VOTE-REQ in INITIAL {", "on VOTE-REQ in INITIAL, ABORTED {", "AC1"),
    ("2pc", "from p in ABORT, INITIAL, END", "from p in ABORT, INITIAL, END, WAIT", "AC1"),
    ("2pc", "on YES from p in WAIT {", "on YES from p in WAIT, ABORT {", "AC1"),
    ("2pc", "{ repeat COMMIT to silent; arm acknowledgements again }", "{ end() }", "FORGET"),
    ("saga-orchestrated", "    force tombstone(n)\n    goto UNDONE\n", "", "S1"),
    ("saga-orchestrated", "compensate(step + 1)", "compensate(step)", "S1"),
    ("saga-orchestrated", "on DO(n) in IDLE {", "on DO(n) in IDLE, DONE {", "S1"),
];

fn edited(id: &str, old: &str, new: &str) -> String {
    let source = TEMPLATES.iter().find(|it| it.id == id).unwrap().source;
    assert!(source.contains(old), "{old}");
    source.replacen(old, new, 1)
}

fn lab_check(source: &str, flags: &str) -> Heard {
    let words = "lab check -".split(' ').chain(flags.split_whitespace());
    say_with(&words.collect::<Vec<_>>(), source)
}

/// Returns the kind of each note.
fn kinds(heard: &Heard) -> Vec<Value> {
    heard.json()["notes"].as_array().unwrap().iter().map(|it| it["kind"].clone()).collect()
}

#[test]
fn a_bug_that_needs_an_early_timeout_passes_with_a_note_whose_run_shows_it() {
    for (template, old, new, property) in BUGS {
        let heard = lab_check(&edited(template, old, new), "--work-failures 0 --json").exits(0);
        assert_eq!(kinds(&heard), ["early-timeout"], "{old} -> {new}");
        let note = &heard.json()["notes"][0];
        assert!(note["sentence"].as_str().unwrap().contains(property), "{note}");
        let run = say(&["run", note["link"].as_str().unwrap(), "--json"]).exits(1);
        assert_eq!(run.property(property)["ruling"], "violated");
    }
}

#[test]
fn a_bug_that_needs_a_peer_and_several_early_timeouts_is_a_warning() {
    let small = include_str!("sources/peers-commit.lab");
    let asks_later = small.replace("var peers = {}", "var peers = {}\n  var has_waited = false").replace(
        "{ send ASK to participants - me }",
        "{ if has_waited { send ASK to participants - me } else { has_waited = true; arm outcome } }",
    );

    // The template's other timers and retries put the same bug behind many more states.
    let asks_peers = "on timeout decision in READY { inquire(); send ASK to participants - me }
        on ASK from p in READY { send PREPARED to p }
        on PREPARED from p in READY {
          peers += p
          if peers + me == participants { disarm decision; force commit; goto COMMITTED }
        }
        ignore ASK, PREPARED";
    let in_template = edited("2pc", WAITS, asks_peers)
        .replace("INQUIRY: recovery", "INQUIRY, ASK, PREPARED: recovery")
        .replace("  timer request", "  var peers = {}\n  timer request");

    for source in [small, &asks_later, &in_template] {
        let heard = lab_check(source, "--participants 2 --crashes 0 --strict --json").exits(1);
        assert_eq!(kinds(&heard), ["early-timeout"], "{source}");
        let report = heard.json();
        assert_eq!(report["caveats"][0]["kind"], "early-timeout");
        let run = say(&["run", report["notes"][0]["link"].as_str().unwrap(), "--json"]).exits(1);
        assert_eq!(run.property("AC1")["ruling"], "violated");
    }

    let trusting = lab_check(small, "--participants 2 --timing sync --json").exits(0).json();
    assert_eq!(trusting["caveats"], serde_json::json!([]));
}

#[test]
fn the_early_timeout_warning_prints_the_steps_and_the_link_of_its_run() {
    let out = lab_check(&edited("2pc", UNANIMOUS, "if no == {} {"), "--crashes 0").exits(0).out;
    assert!(out.contains("\nWarning: This result assumes that no timer fires early."), "{out}");
    let (_, steps) = out.split_once("The run with an early timeout:").unwrap();
    assert!(steps.contains("C times out waiting for votes"), "{steps}");

    let out =
        command("check 3pc --participants 2 --crashes 0 --base-url http://localhost/").exits(0).out;
    assert!(out.contains("\n  Run: http://localhost/#/play/"), "{out}");
    assert!(out.contains("timer lengths are ignored"), "{out}");
    assert!(out.contains("a live leader times out before the processes that wait"), "{out}");
}

#[test]
fn the_search_for_early_timeout_bugs_also_uses_the_faults_of_the_check() {
    // Releasing the locks after a timeout does harm only if another transaction wants them.
    let source = edited("2pc", WAITS, "on timeout decision in READY { goto UNLOCKED }")
        .replace("    COMMITTED:", "    UNLOCKED: in doubt\n    COMMITTED:");
    let check = |faults| lab_check(&source, &format!("--participants 1 --json {faults}")).exits(0);
    assert_eq!(kinds(&check("--rivals 0")), [""; 0]);
    let report = check("--rivals 1").json();
    assert!(report["notes"][0]["sentence"].as_str().unwrap().contains("the same faults"));
}

#[test]
fn a_check_has_no_timing_note_unless_an_early_timeout_causes_a_violation() {
    for line in [
        "check 2pc --participants 2 --crashes 0",
        "check saga-orchestrated --participants 2 --crashes 0",
        "check 3pc --participants 2 --timeouts 0 --goal safety",
        "check 3pc --participants 2 --goal blocked",
        "check 2pc --crashes 1 --goal blocked",
        "check m4 --losses 1 --goal violated(AC1)",
    ] {
        assert_eq!(kinds(&command(&format!("{line} --json"))), [""; 0], "{line}");
    }
    // With fewer than three participants, this aborts needlessly without any timeout.
    let source = edited("2pc", UNANIMOUS, "if count(yes) == 3 {");
    assert_eq!(kinds(&lab_check(&source, "--crashes 0 --json").exits(0)), [""; 0]);
}

#[test]
fn a_counterexample_says_that_a_longer_timer_fires_first() {
    let source = include_str!("sources/short-and-long-timer.lab");
    let flags = "--participants 2 --votes yes,yes --crashes 1 --grain step --goal safety";
    let out = lab_check(source, flags).exits(1).out;
    let timers = "“patience” (length 8) fires before C's timer for “reply” (length 1)";
    assert!(out.contains(timers), "{out}");
    let equal = lab_check(&source.replace(" for 8 timeouts", ""), &format!("{flags} --json"));
    assert_eq!(kinds(&equal.exits(1)), ["false-suspicion"]);
}

#[test]
fn a_counterexample_says_that_it_suspects_a_live_process() {
    let line = "check 3pc --votes yes,yes --crashes 0 --timing async --goal violated(AC1)";
    let out = command(line).exits(1).out;
    assert!(out.contains("Note: This run relies on suspecting a live process"), "{out}");
    assert!(out.contains("is up and reachable"), "{out}");
}

#[test]
fn the_early_timeout_search_changes_only_the_notes_and_is_skipped_in_goal_only_jobs() {
    let scenario = Draft::new(ProtocolId::named("3pc").unwrap(), 2).build().unwrap();
    let finished = |builder: JobBuilder, slice| {
        let mut job = builder.start().unwrap();
        while !job.advance(slice) {}
        job.report()
    };
    let report = finished(Job::check(scenario.clone()).crashes(0), 100_000);
    assert_eq!(report.notes.len(), 1);
    assert_eq!(finished(Job::check(scenario.clone()).crashes(0), 1), report);
    let alone = finished(Job::check(scenario).goal_only(), 100_000);
    assert_eq!((alone.check.search, alone.notes), (report.check.search, vec![]));
}

#[test]
fn a_limit_of_the_model_is_not_blamed_on_the_protocol() {
    let search = command("check e3pc --participants 2 --crashes 1 --losses 1 --goal blocked");
    let run = "protocol: paxos-commit\nat tick 15: crash L\nat tick 16: crash L2\n";

    for Heard { out, .. } in [search, say_with(&["run", "-"], run)] {
        assert!(out.contains("a limit of this model"), "{out}");
        assert!(!out.contains("until a failure is repaired"), "{out}");
    }
}

#[test]
fn a_paxos_commit_run_that_loses_all_leaders_suggests_replicated_machines() {
    let explain = |machines| {
        let faults = "at tick 30: crash L\nat tick 31: crash L2";
        let run = format!("protocol: paxos-commit\nfaults: 2\nmachines: {machines}\n{faults}\n");
        say_with(&["explain", "-"], &run).exits(0).out
    };

    assert!(explain("shared").contains("`machines: replicated`"));
    assert!(explain("replicated").starts_with("The transaction is committed"));
}
