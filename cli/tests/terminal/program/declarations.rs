//! A program reports its own states and reads. Misleading reports must not hide a violation from the checker.

use coordinator_program::Language;

use super::{Project, edited, rules::solution};
use crate::heard::Heard;

const STORE: &str = include_str!("../sources/small_store.py.txt");

fn check_store(mistakes: &str, script: &str) -> Heard {
    let mode = format!("MODE = set({mistakes:?}.split())");
    let source = edited(STORE, &[("MODE = set()", mode)]);
    let name = format!("store-{mistakes}-{}", script.len());
    let flags = ["check", "--json", "--crashes", "0", "--participants", "1", "--script", script];
    Project::new(&name, Language::Python, &source).run_with(&flags)
}

#[track_caller]
fn assert_caveat(heard: Heard, subject: &str) {
    let report = heard.exits(3).json();
    let caveat = &report["caveats"][0];
    assert_eq!(caveat["kind"], "undeclared-decision", "{report}");
    assert!(caveat["sentence"].as_str().unwrap().starts_with(subject), "{caveat}");
}

#[test]
fn a_store_that_misses_a_transactions_own_earlier_write_violates_read_your_writes() {
    for script in ["T1: w(x) r(x)", "T1: r(x) w(x) r(x)"] {
        check_store("", script).exits(0);
        check_store("blind", script).finds("RYW");
        check_store("blind late-report", script).finds("RYW");
    }
}

#[test]
fn a_store_that_reports_reading_a_transactions_own_later_write_fails() {
    let script = "T1: r(x) w(x); T2: r(x) w(x)";
    check_store("", script).finds("SER");
    check_store("own-name", script).finds("RUNS");
}

#[test]
fn a_client_that_ends_without_a_decision_is_inconclusive() {
    check_store("drops", "T1: w(x)").finds("AC1");
    check_store("drops client-over", "T1: w(x)").finds("DURABLE");
    for mistakes in ["client-over", "client-over late-report"] {
        assert_caveat(check_store(mistakes, "T1: w(x)"), "A client");
    }
}

#[test]
fn a_participant_that_ends_without_a_decision_is_inconclusive() {
    let edits = [
        ("\"READY\":\n            self.ask()", "\"READY\":\n            self.finish(\"ABORT\")"),
        ("\"in doubt, locks\",", "\"in doubt, locks\", \"CLEAN\": \"not involved\","),
        ("else \"ABORTED\"\n", "else \"CLEAN\"\n"),
    ];
    let project = solution("aborts-unseen", 2, &edits);
    let check = "check --json --timing sync --participants 2 --losses 1 --goal violated(AC1)";
    assert_caveat(project.run(check), "A participant");
}

#[test]
fn a_coordinator_that_ends_without_a_decision_is_inconclusive() {
    let forgets = "        self.send(self.participants, outcome)
        self.disarm(\"replies\")
        self.append(\"end\")
        self.state = \"END\"";
    let project =
        solution("forgets-unseen", 2, &[("        self.begin_round(outcome, outcome)", forgets)]);
    assert_caveat(project.run("check --json --timing sync --participants 2"), "The coordinator");
}

#[test]
fn an_orchestrator_that_ends_without_a_decision_is_inconclusive() {
    let edits = [
        ("        if step < 0:", "        if True:"),
        ("\"PENDING\": \"undecided\",", "\"PENDING\": \"undecided\", \"OVER\": \"not involved\","),
        ("\"COMPLETED\" if last[\"type\"] == \"completed\" else \"COMPENSATED\"", "\"OVER\""),
        ("self.state = state\n        self.disarm", "self.state = \"OVER\"\n        self.disarm"),
    ];
    let check = "check --json --goal safety";
    solution("gives-up", 15, &edits[..1]).run(check).finds("S1");
    for flags in ["--timing sync", "--unbounded --participants 2"] {
        let project = solution("gives-up-unseen", 15, &edits);
        assert_caveat(project.run(&format!("{check} {flags}")), "The orchestrator");
    }
}

#[test]
fn an_orchestrator_that_leaves_before_its_saga_begins_is_inconclusive() {
    let leaves = "for step, service in enumerate(self.services):
            self.send(service, \"DO\", step=step)
        self.state = \"OVER\"";
    let edits = [
        ("\"PENDING\": \"undecided\",", "\"PENDING\": \"undecided\", \"OVER\": \"not involved\","),
        ("self.execute(0)", leaves),
    ];
    let check = "check --json --participants 2 --goal safety --timing sync";
    assert_caveat(solution("leaves-at-once", 15, &edits).run(check), "The orchestrator");
}

#[test]
fn a_service_that_confirms_a_reservation_after_releasing_it_fails() {
    let reserved = "        if self.state == \"RESERVED\":\n";
    let confirms = format!("{reserved}            self.save_and_reply(\"did\"");
    let releases = format!(
        "{reserved}            self.force(\"released\", step=step)\n            self.save_and_reply(\"did\""
    );
    solution("expires", 15, &[(&confirms, &releases)])
        .run("check --json --participants 2 --crashes 0")
        .finds("S4");
}
