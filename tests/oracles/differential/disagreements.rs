//! The known differences from the reference interpreter. The comparison avoids them or filters them out.
//!
//! In each case we follow the Step Functions guide or the States Language specification. A test fails if either
//! interpreter changes.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use crate::{
    case::{Case, Ours, Reply, Round, import, reference},
    generator::{STEP, TIMEOUT, map, saga, task},
};

/// Runs a state named `Main` until a task fails. Returns what we and the reference then do.
fn after_failure(mut main: Value, failing: &str, error: &str) -> [Vec<String>; 2] {
    main["End"] = json!(true);
    let definition = saga("Main", json!({ "Main": main, "Caught": { "Type": "Fail" } }));
    let reply =
        |task: &str, error: Option<&str>| Reply { task: task.into(), error: error.map(Into::into) };
    let replies = [None, Some(reply(STEP, None)), Some(reply(failing, Some(error)))];
    let rounds = Vec::from(replies.map(|reply| Round { reply, rules: BTreeMap::new() }));
    let mut ours = Ours::new(&definition, &import(&definition));
    for round in &rounds {
        ours.play(round);
    }
    let ours = ours.trace();
    let case = Case { definition, rounds, validates: true, keeps_strays: true };
    [ours, reference(&[case]).remove(0)].map(|mut trace| trace.rounds.pop().unwrap())
}

fn catch(error: &str) -> Value {
    json!([{ "ErrorEquals": [error], "ResultPath": null, "Next": "Caught" }])
}

fn one_task(name: &str) -> Value {
    json!({ "StartAt": name, "States": { name: task(json!({ "End": true })) } })
}

/// The specification terminates all iterations when one fails.
#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn a_failed_map_starts_no_further_iteration() {
    let (body, catch) = (one_task("Book"), catch("States.ALL"));
    let main = map(json!({ "ItemProcessor": body, "MaxConcurrency": 1, "Catch": catch }));
    let [ours, theirs] = after_failure(main, "Book[1]", "Busy");
    assert_eq!(ours, ["enter Caught"]);
    assert_eq!(theirs, ["call Book[2]", "enter Book[2]", "enter Caught"]);
}

/// The specification terminates all branches when one fails. The package raises an error in them, which they may retry.
#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn a_terminated_branch_is_not_retried() {
    let retry = json!([{ "ErrorEquals": ["States.ALL"], "MaxAttempts": 1 }]);
    let inner =
        json!({ "Type": "Parallel", "Branches": [one_task("Ship")], "Retry": retry, "End": true });
    let branches = [one_task("Book"), json!({ "StartAt": "Inner", "States": { "Inner": inner } })];
    let main = json!({ "Type": "Parallel", "Branches": branches, "Catch": catch("States.ALL") });
    let [ours, theirs] = after_failure(main, "Book", "Busy");
    assert_eq!(ours, ["enter Caught"]);
    assert_eq!(theirs, ["call Ship", "enter Caught", "enter Ship"]);
}

/// The guide makes `States.TaskFailed` a wildcard in any retrier or catcher. The package does so only in Task states.
#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn task_failed_is_a_wildcard_in_a_parallel_state() {
    let catch = catch("States.TaskFailed");
    let main = json!({ "Type": "Parallel", "Branches": [one_task("Book")], "Catch": catch });
    let [ours, theirs] = after_failure(main, "Book", "Busy");
    assert_eq!(ours, ["enter Caught"]);
    assert_eq!(theirs, [""; 0]);
}

/// The package takes the specification's default of 60 seconds. The guide's default is longer than any execution.
#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn only_a_task_with_timeout_seconds_raises_a_timeout() {
    let raises_timeout = |fields: Value| {
        let states = json!({ "Main": task(fields), "Caught": { "Type": "Fail" } });
        let workflow = import(&saga("Main", states));
        let main = workflow.definition().tasks.iter().find(|it| it.name == "Main").unwrap();
        main.failures.iter().any(|it| it.error.as_deref() == Some(TIMEOUT))
    };
    assert!(raises_timeout(json!({ "Catch": catch(TIMEOUT), "End": true, "TimeoutSeconds": 9 })));
    assert!(!raises_timeout(json!({ "Catch": catch(TIMEOUT), "End": true })));
    let [_, theirs] = after_failure(task(json!({ "Catch": catch(TIMEOUT) })), "Main", TIMEOUT);
    assert_eq!(theirs, ["enter Caught"]);
}
