//! A rule sheet is the list of a built-in protocol's rules that `coordinator rules` prints. A solution that
//! follows the sheet passes, or is told how the task differs. A faulty variation of that solution fails.

use std::collections::BTreeMap;

use serde::Deserialize;

use super::{
    Project,
    rules::{check_rules, solution},
};

/// An entry of `sheets.toml`, which explains the fields.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Case {
    tasks: Vec<u8>,
    extends: Option<String>,
    edits: Vec<(String, String)>,
    breaks: Option<String>,
    difference: Option<String>,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Checks {
    Rules,
    All,
}

fn project(cases: &BTreeMap<String, Case>, name: &str, task: u8, checks: Checks) -> Project {
    let base = cases[name].extends.iter().flat_map(|base| &cases[base].edits);
    let edits: Vec<_> =
        base.chain(&cases[name].edits).map(|(old, new)| (old.as_str(), new.as_str())).collect();
    solution(&format!("sheet-{name}-{checks:?}"), task, &edits)
}

fn assert_verdicts(checks: Checks, is_chosen: impl Fn(&Case, u8) -> bool) {
    let cases: BTreeMap<String, Case> = toml::from_str(include_str!("sheets.toml")).unwrap();
    let mut wrong = Vec::new();
    for (name, case) in &cases {
        for &task in case.tasks.iter().filter(|task| is_chosen(case, **task)) {
            let project = project(&cases, name, task, checks);
            let heard = match checks {
                Checks::Rules => check_rules(&project, task),
                Checks::All => project.run(&format!("check --task {task} --json")),
            };
            let report = &heard.json()["task"];
            let (broken, warning) = (&report["broken_rule"], &report["warning"]);

            let what = broken["what"].as_str().unwrap_or_default();
            let difference = what.split_once("differs from the rule sheet").map(|(_, rest)| rest);
            let is_explained = match &case.difference {
                Some(words) => difference.is_some_and(|text| text.contains(words)),
                None => difference.is_none(),
            };
            let has_verdict = match &case.breaks {
                Some(rule) => heard.status == 1 && broken["rule"] == *rule,
                None => heard.status == 0 && warning.is_null(),
            };
            if !has_verdict || !is_explained {
                let (status, rule, warning) = (heard.status, &broken["rule"], &warning["what"]);
                wrong
                    .push(format!("{name}, task {task}: status {status}, {rule} {what} {warning}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

const QUICK_TASKS: [u8; 2] = [1, 11];

#[test]
fn tasks_1_and_11_accept_solutions_that_follow_the_rule_sheet_and_reject_faulty_variants() {
    assert_verdicts(Checks::Rules, |_, task| QUICK_TASKS.contains(&task));
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_other_tasks_reject_faulty_variants_of_solutions_that_follow_the_rule_sheet() {
    assert_verdicts(Checks::Rules, |case, task| {
        case.breaks.is_some() && case.difference.is_none() && !QUICK_TASKS.contains(&task)
    });
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn a_solution_that_follows_the_rule_sheet_passes_every_check_of_its_task() {
    assert_verdicts(Checks::All, |case, _| case.breaks.is_none());
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn a_failed_grade_explains_where_the_task_differs_from_the_rule_sheet() {
    assert_verdicts(Checks::All, |case, _| case.difference.is_some());
}
