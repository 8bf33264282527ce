//! Definitions that are rejected, and the lines of their errors.

use coordinator_saga::Model;
use serde_json::{Value, json};

use crate::{branch, error, machine, task};

#[test]
fn an_error_in_a_state_has_its_line() {
    let task = "Type: Task, Resource: f, Next: Last";
    let inner = |state: &str| {
        format!(
            "Type: Parallel, Next: Last, Branches: [{{ StartAt: In, States: {{ In: {state} }} }}]"
        )
    };
    for (fields, expected) in [
        (
            "Type: Pass, Next: Lost".into(),
            "`Next` names `Lost`, which is not a state here; did you mean `Last`?",
        ),
        ("Type: Pass, Next: '${Target}'".into(), "`Next` is a placeholder"),
        ("Type: Pass, Next: !Ref Last".into(), "`Next` is a placeholder"),
        ("Type: Pass".into(), "exactly one of `Next` and `End: true`"),
        ("Type: Pass, Next: Last, End: true".into(), "exactly one of `Next` and `End: true`"),
        ("Type: Sleep, Next: Last".into(), "`Type` must be one of"),
        ("Type: Task, Next: Last".into(), "needs the key `Resource`"),
        ("Type: Pass, Next: Last, Catch: []".into(), "unknown key `Catch`"),
        ("Type: Choice, Choices: [], Default: Last".into(), "at least one rule"),
        ("Type: Map, Next: Last".into(), "`ItemProcessor`"),
        (format!("{task}, Cacth: []"), "did you mean `Catch`?"),
        (format!("{task}, TimeoutSeconds: soon"), "must be a number"),
        (format!("{task}, Catch: '${{self:custom.catch}}'"), "`Catch` is a placeholder"),
        (format!("{task}, Retry: !If [Production, [], []]"), "`Retry` is a placeholder"),
        (
            format!("{task}, Retry: [{{ ErrorEquals: ['${{Name}}'] }}]"),
            "an error name is a placeholder",
        ),
        (format!("{task}, Retry: [{{ ErrorEquals: [] }}]"), "is empty"),
        (format!("{task}, Retry: [{{ ErrorEquals: [A], MaxAttempts: -1 }}]"), "a whole number"),
        (
            format!("{task}, Retry: [{{ ErrorEquals: [A], MaxAttempt: 1 }}]"),
            "did you mean `MaxAttempts`?",
        ),
        (format!("{task}, Retry: [{{ ErrorEquals: [States.ALL, A] }}]"), "must be alone"),
        (
            format!("{task}, Retry: [{{ ErrorEquals: [States.ALL] }}, {{ ErrorEquals: [A] }}]"),
            "must be the last",
        ),
        (format!("{task}, Catch: [{{ ErrorEquals: [A] }}]"), "needs the key `Next`"),
        (inner("{ Type: Pass, Next: Last }"), "is in another branch"),
        (inner("{ Type: Succeed }, Last: { Type: Succeed }"), "is also named `Last`"),
    ] {
        let source = format!(
            "StartAt: First\nStates:\n  Last: {{ Type: Succeed }}\n  First: {{ {fields} }}\n"
        );
        let (line, message) = error(&source);
        assert!(line == 4 && message.contains(expected), "{fields}: {line}: {message}");
    }
}

#[test]
fn every_state_must_be_reachable() {
    let (line, message) =
        error("StartAt: A\nStates:\n  A: { Type: Succeed }\n  B: { Type: Fail }\n");
    assert_eq!(
        (line, &*message),
        (4, "no state leads to `B`: add a transition to it, or remove it")
    );
}

#[test]
fn nested_maps_are_refused_before_they_multiply() {
    let mut definition = branch("Book", task("", json!({})));
    for depth in 0..20 {
        definition = branch(
            &format!("Map{depth}"),
            json!({ "Type": "Map", "Iterator": definition, "End": true }),
        );
    }
    definition["States"]["Map19"]["Catch"] =
        json!([{ "ErrorEquals": ["States.ALL"], "Next": "Undo" }]);
    definition["States"]["Undo"] = task("", json!({}));
    assert!(error(&definition.to_string()).1.contains("counting each Map item"));
}

/// Returns a sequence of tasks that are called `verb` and a number.
fn sequence(verb: &str, tasks: usize) -> Value {
    let mut definition = json!({ "StartAt": format!("{verb}1") });
    for number in 1..=tasks {
        let next = if number < tasks { format!("{verb}{}", number + 1) } else { String::new() };
        definition["States"][format!("{verb}{number}")] = task(&next, json!({}));
    }
    definition
}

#[test]
fn too_many_tasks_are_refused_before_any_role_is_inferred() {
    let machine = machine(&sequence("Book", 251));

    let Model::Invalid(error) = machine.model else { panic!("the definition was accepted") };
    assert!(error.message.contains("more than 250 tasks"), "{error}");
    assert_eq!(machine.assumptions, []);
}

#[test]
fn a_machine_that_only_reads_is_skipped_whatever_its_size() {
    assert!(matches!(machine(&sequence("Get", 251)).model, Model::NotASaga(_)));
}
