//! The marks in the report of a job.

use coordinator_checker::CheckVerdict;

use super::*;
use crate::{CheckResult, Job, TaskReport, Transport, WholeRuns};

/// Returns a task without its searches.
fn only_rules(number: u8) -> Task {
    let mut task = task(number).clone();
    task.checks.retain(|check| check.name == "rules");
    task
}

/// Returns the report at the time of the verdict, and the final one if marking follows.
fn reports(task: &Task, source: &str) -> (TaskReport, Option<TaskReport>) {
    let session = Python::start(source).session(Source::Declared);
    let mut job = Job::of_task(&session, task, false);
    while job.advance().unwrap().is_some() && !job.is_marking() {}

    let mut fresh = Python::start(source);
    let replies: Vec<_> =
        job.questions().iter().map(|line| fresh.exchange(line).unwrap()).collect();
    let verdict = job.finish_task(&replies).unwrap();
    if !job.is_marking() {
        return (verdict, None);
    }

    while job.advance().unwrap().is_some() {}
    let complete = job.finish_task(&replies[..1]).unwrap();
    assert_eq!(TaskReport { lines: verdict.lines.clone(), ..complete.clone() }, verdict);
    (verdict, Some(complete))
}

/// Returns the report of a program that passes the rules, and therefore needs no sweep.
fn pass(number: u8, source: &str) -> TaskReport {
    let (report, later) = reports(&only_rules(number), source);
    assert!(report.outcome.passed && later.is_none(), "task {number}: {report:?}");
    report
}

fn assert_ticks_everything(number: u8, source: &str) {
    let report = pass(number, source);
    let all = task(number).checklist().unwrap().lines.into_iter().map(|line| line.id);
    assert_eq!(ids(&report.lines, LineStatus::Holds), all.collect(), "task {number}");
    assert_eq!(report.caveats, [""; 0], "task {number}");
}

#[test]
fn a_pass_ticks_every_line_even_if_it_skips_a_case() {
    assert_ticks_everything(1, answer(1));
    assert_ticks_everything(
        11,
        &edited(answer(11), &[("\"EXECUTING\" and again", "\"EXECUTING\"")]),
    );
}

#[test]
fn an_untried_message_leaves_its_line_unreached_and_the_result_inconclusive() {
    let edits =
        [("\"RECEIPT\")\n        self.state", "\"RECEIPT\", record=record)\n        self.state")];
    let (report, _) = reports(&only_rules(12), &edited(answer(12), &edits));
    assert_eq!((report.verdict(), report.outcome.passed), (CheckVerdict::Inconclusive, false));

    let TaskReport { lines, caveats, .. } = report;
    assert_eq!(status(&lines, "resend-until-receipt"), Some(LineStatus::NotReached));
    assert_eq!(status(&lines, "run-step"), Some(LineStatus::Holds));
    assert!(caveats[0].contains("sends RECEIPT with `record`"), "{caveats:?}");
    assert!(caveats[0].ends_with("only the fields that the specification names."), "{caveats:?}");
}

#[test]
fn whole_runs_are_not_checked_if_a_broken_rule_ends_the_grading() {
    let late = ("\"NO\" and self.state == \"WAIT\"", "\"NO\" and self.state != \"ABORT\"");
    let mut checks = reports(task(1), &edited(answer(1), &[late])).0.outcome.checks;
    assert_eq!(WholeRuns::of(&checks), WholeRuns::Passed);

    // The rules leave this result when they interrupt a slow search.
    checks[0].result = CheckResult::Skipped;
    assert_eq!(WholeRuns::of(&checks), WholeRuns::NotChecked);
}

#[test]
fn the_first_failure_precedes_the_other_marks() {
    let (first, complete) = reports(task(1), task(1).starter(Language::Python));
    assert_eq!(ids(&first.lines, LineStatus::NotReached).len(), first.lines.len() - 1);

    let lines = complete.unwrap().lines;
    let broken: Vec<_> = lines.into_iter().filter_map(|marked| marked.broken_rule).collect();
    assert!(broken.len() > 1 && broken.iter().all(|rule| rule.line.is_some()), "{broken:?}");
    assert!(broken.contains(&first.broken_rule.unwrap()));
}

#[test]
fn a_program_that_misbehaves_only_during_marking_keeps_its_verdict() {
    // Only the sweep gets past the missing timer to a refusal of the fourth step.
    for misdeed in
        ["__import__('os')._exit(0)", "setattr(self, 'step', -__import__('os').getpid())"]
    {
        let test = "if body[\"step\"] != self.step:";
        let trap = format!(
            "if body[\"step\"] == 3 and body[\"type\"] == \"REFUSED\": {misdeed}\n        {test}"
        );
        let source = edited(answer(11), &[(test, &*trap), ("self.arm(", "False and self.arm(")]);
        let lines = reports(&only_rules(11), &source).1.unwrap().lines;
        assert_eq!(status(&lines, "reply-timer"), Some(LineStatus::Broken));
        assert_ne!(status(&lines, "undo-after-refusal"), Some(LineStatus::Holds));
    }
}

#[test]
fn the_bounds_of_the_rules_exclude_a_timer_that_no_rule_judges() {
    let timer = "    timers = {\"patience\": 1}
    def awaits(self, timer): return []
    def on_timeout(self, timer, again): pass
    def on_start(self): self.arm(\"patience\"); self.begin()
    def begin(";
    for number in [1, 4] {
        let report = pass(number, &answer(number).replacen("    def on_start(", timer, 1));
        assert_eq!(report.verdict(), CheckVerdict::Pass);
        assert!(report.bounds.contains("excludes timeouts"), "{}", report.bounds);
    }
}
