//! The note on early timeouts, for programs in other languages.

use super::Project;
use crate::strict::{BROKEN, INCONCLUSIVE, SOUND, WARNING, assert_verdicts};

const GUARD: &str = "        if self.state != \"PREPARING\":\n            return\n";

#[test]
fn a_bug_that_needs_an_early_timeout_is_a_warning_whose_run_replays_without_the_program() {
    let edits = [
        (GUARD, ""),
        ("            self.disarm(\"request\")\n            self.state = \"PREPARING\"\n", ""),
    ];
    let project = Project::example("votes-after-timeout", &edits);
    let report = project.run("check --participants 2 --crashes 0 --json").exits(0).json();
    let run = crate::heard::say(&["run", report["notes"][0]["link"].as_str().unwrap(), "--json"]);
    assert_eq!(run.exits(1).property("AC1")["ruling"], "violated");
    let out = project.run("check --participants 2 --crashes 0").exits(0).out;
    assert!(out.contains("Warning: ") && out.contains("\nRun: #/play/"), "{out}");
    assert!(out.starts_with("Pass. "), "{out}");
}

#[test]
fn an_early_timeout_fails_the_full_check_and_is_a_warning_of_a_single_search() {
    let project =
        Project::example("aborts-after-timeout", &[("self.inquire(again)", "self.abort()")]);
    for (arguments, expected) in [
        ("", BROKEN),
        ("--crashes 0", WARNING),
        ("--timing sync", SOUND),
        ("--timing async", BROKEN),
        ("--states 2", INCONCLUSIVE),
    ] {
        assert_verdicts(arguments, expected, |flags| {
            project.run(&format!("check --votes yes {arguments} {flags}"))
        });
    }
}

#[test]
fn a_counter_that_only_early_timeouts_increase_does_not_prevent_a_pass() {
    let counting = "self.inquiries = getattr(self, \"inquiries\", 0) + 1; self.inquire(again)";
    let project = Project::example("counts-timeouts", &[("self.inquire(again)", counting)]);
    let report = project.run("check --participants 2 --crashes 0 --json").exits(0).json();
    assert_eq!((&report["result"], &report["notes"]), (&"none".into(), &serde_json::json!([])));
}

#[test]
fn a_program_that_exits_only_after_an_early_timeout_passes_a_synchronous_search() {
    let edits = [("self.inquire(again)", "__import__(\"os\")._exit(1)")];
    let project = Project::example("exits-after-timeout", &edits);
    project.run("check --participants 2 --crashes 0").exits(0);
    project.run("check --participants 2 --timing async").exits(2);
}

#[test]
fn a_program_that_is_random_only_after_an_early_timeout_passes_a_synchronous_search() {
    let edits = [("self.inquire(again)", "self.jitter = __import__(\"random\").randrange(10**9)")];
    let project = Project::example("jitter-after-timeout", &edits);
    project.run("check --participants 2 --crashes 0").exits(0);
    project.run("check --participants 2 --timing async").exits(2);
}
