//! `--symmetry` changes no verdict, and the report says whether it was used.
#![cfg(test)]

use serde_json::Value;

use crate::heard::{command, say, say_with};

/// Only the first receiver of GO can become in doubt before the coordinator forgets.
const SPLIT_BROADCAST: &str = r#"lab 1
protocol "A split broadcast"
judge commit
messages { GO: decision; STUCK: voting }
role coordinator {
  states { WAIT: undecided; END: decided abort, presumes commit }
  on STUCK in WAIT { send GO to participants; goto END }
  ignore STUCK
}
role participant {
  states { IDLE: undecided; REFUSED: undecided; READY: in doubt }
  on start { perform prepare }
  on prepare no { goto REFUSED; send STUCK to coordinator }
  on GO in REFUSED { goto READY }
  ignore GO, prepare yes, prepare failed
}"#;

/// A generated saga whose witness does not replay under other names.
const GENERATED_SAGA: &str = r#"lab 1
protocol "Random"
judge saga
messages { A, B, G: forward }
records { did(n: number): applies; undid(n: number): compensates; tomb(n: number): settles; hold(n: number): reserves; free(n: number): releases; mark: progress }
role orchestrator {
  states { S0: undecided; S1: parked; S2: decided commit; S3: undecided }
  timer t awaits {}
  on start {  }
  on A from p in S0 { send A to p; goto S1; send G to services }
  on G from p in S1 { send B to services; goto S3 }
  on timeout t in S1 { goto S2; append undid(0); send A to services; force tomb(1) }
  on B from p in S2 { goto S3; send B to p }
  on timeout t in S2 { send G to services; goto S3; force mark }
  on boot when log has did { send G to services; goto S2 }
}
role service {
  states { S0: undecided; S1: undecided, locks; S2: undecided, locks; S3: undecided, locks }
  timer t awaits {}
  on start { perform step(0); force mark }
  on A from p in S0 { send A to orchestrator; send A to p; goto S1; append hold(0) }
  on B from p in S0 { send A to orchestrator; for q in services - me { send A to q; send G to q }; arm t; goto S1 }
  on step done in S0 { send G to services - me; send B to orchestrator; force tomb(1); goto S1 }
  on step refused in S0 { goto S1; send G to orchestrator; append did(1) }
  on compensate done in S0 { send B to services - me; goto S2 }
  on B from p in S1 { send A to orchestrator; goto S3 }
  on G from p in S1 { perform step(0); send B to orchestrator; send A to services - me; goto S2 }
  on step done in S2 { force mark; goto S3 }
  on step refused in S2 { goto S3; append undid(0); force mark }
  on compensate done in S2 { for q in services - me { send B to q; send B to q }; force tomb(0); goto S3 }
  on boot when log has did { append tomb(0); goto S2 }
}"#;

fn check(input: &str, flags: &str) -> Value {
    let words = ["check", "-", "--json"].into_iter().chain(flags.split_whitespace());
    say_with(&words.collect::<Vec<_>>(), input).json()
}

fn mentions_giving_up(report: &Value) -> bool {
    report["bounds"].as_array().unwrap().iter().any(|bound| bound["name"] == "Symmetry")
}

/// Asserts that a check gives up symmetry, and reports the same search as without the flag.
fn assert_starts_again(input: &str, flags: &str) {
    let (plain, reduced) = (check(input, flags), check(input, &format!("{flags} --symmetry")));
    for field in ["check_status", "result", "states", "covered", "link", "properties"] {
        assert_eq!(reduced[field], plain[field], "{field} with {flags}");
    }
    assert!(mentions_giving_up(&reduced) && !mentions_giving_up(&plain), "{flags}");
}

#[test]
fn a_symmetry_search_restarts_without_symmetry_if_its_counterexample_does_not_replay() {
    assert_starts_again("protocol: 2pc-pc\nmistake: m2", "--votes all --goal commit");
    assert_starts_again(GENERATED_SAGA, "--work-failures 0 --timing async");
}

#[test]
fn a_partly_delivered_broadcast_makes_a_check_fall_back_to_a_search_without_symmetry() {
    assert_starts_again(SPLIT_BROADCAST, "--votes no,no --goal violated(AC1)");
}

#[test]
fn a_report_says_when_symmetry_reduction_was_used() {
    let report = check("protocol: 2pc\nparticipants: 2", "--crashes 0 --symmetry");
    assert!(report["covered"].as_str().unwrap().contains("symmetry reduction"), "{report}");
    assert!(!mentions_giving_up(&report));
}

#[test]
fn hints_never_suggest_flags_that_conflict_with_symmetry() {
    let out = command("check 2pc --participants 1 --symmetry").exits(0).out;
    assert!(out.contains("use `--crashes 1 --goal blocked` instead of `--symmetry`."), "{out}");

    let out = say(&["check", "2pc", "--participants", "1", "--symmetry", "--timeouts", "1"]).out;
    assert!(out.contains("blocked` instead of `--symmetry` and `--timeouts`."), "{out}");
}

#[test]
fn refusing_crashes_with_symmetry_suggests_the_grain_flag_only_where_it_helps() {
    let check = |protocol| format!("check {protocol} --participants 2 --crashes 1 --symmetry");
    command(&check("2pc")).is_refused_with(&["add `--grain step`"]);
    command(&(check("2pc") + " --grain step")).exits(0);

    let refusal = command(&check("saga-orchestrated"));
    refusal.is_refused_with(&["interchangeable"]);
    assert!(!refusal.err.contains("--grain"), "{}", refusal.err);
}
