//! Definitions that are rejected, and the lines of their errors.

use coordinator_saga::{Assumptions, Model, read};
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

/// Returns a definition whose only state, on line 3, has these fields.
fn only_state(fields: &str) -> String {
    format!("StartAt: First\nStates:\n  First: {{ {fields} }}\n")
}

#[track_caller]
fn assert_refused(cases: &[(String, &str)]) {
    for (fields, expected) in cases {
        let (line, message) = error(&only_state(fields));
        assert!(line == 3 && message.contains(expected), "{fields}: {line}: {message}");
    }
}

#[track_caller]
fn assert_valid(fields: &str) {
    let model =
        read(&only_state(fields), &Assumptions::default()).unwrap().machines.remove(0).model;
    assert!(!matches!(model, Model::Invalid(_)), "{fields}: {model:?}");
}

#[test]
fn the_fields_of_a_task_are_validated() {
    let task = |fields: &str| format!("Type: Task, Resource: f, End: true, {fields}");
    let retrier = |fields: &str| task(&format!("Retry: [{{ ErrorEquals: [A], {fields} }}]"));
    let lambda = |fields: &str| {
        format!("Type: Task, End: true, Resource: 'arn:aws:states:::lambda:invoke', {fields}")
    };

    assert_refused(&[
        (task("TimeoutSeconds: 0"), "`TimeoutSeconds` must be a whole number from 1"),
        (task("HeartbeatSeconds: 1.5"), "`HeartbeatSeconds` must be a whole number"),
        (task("TimeoutSeconds: 1, TimeoutSecondsPath: $.a"), "exclude each other"),
        (task("HeartbeatSecondsPath: a"), "`HeartbeatSecondsPath` must be a path"),
        (task("InputPath: a"), "`InputPath` must be a path"),
        (task("OutputPath: [a]"), "`OutputPath` must be a path"),
        (task("Catch: [{ ErrorEquals: [A], Next: First, ResultPath: a }]"), "must be a path"),
        (task("Credentials: admin"), "`Credentials`"),
        (task("Credentials: {}"), "needs `RoleArn`"),
        ("Type: Task, End: true, Resource: TODO".into(), "`TODO` is a placeholder"),
        (
            "Type: Task, End: true, Resource: 'arn:aws:lambda:r:1:function:tbd'".into(),
            "placeholder",
        ),
        (lambda("Parameters: { FunctionName: '-' }"), "`-` is a placeholder"),
        (lambda("Parameters: { Payload: {} }"), "needs the parameter `FunctionName`"),
        (retrier("IntervalSeconds: 0"), "`IntervalSeconds` must be"),
        (retrier("MaxDelaySeconds: 0"), "`MaxDelaySeconds` must be"),
        (retrier("BackoffRate: 0.5"), "a number of at least 1"),
        (retrier("JitterStrategy: full"), "one of `FULL`, `NONE`"),
    ]);
    assert_valid(&task(
        "TimeoutSeconds: '${Timeout}', InputPath: null, Credentials: { RoleArn.$: $.a }",
    ));
    assert_valid(&retrier("JitterStrategy: !Ref Jitter, BackoffRate: 1"));
}

#[test]
fn the_fields_of_the_control_flow_are_validated() {
    let wait = |fields: &str| format!("Type: Wait, End: true, {fields}");
    let rule = |fields: &str| format!("Type: Choice, Choices: [{{ Next: First, {fields} }}]");
    let test = |fields: &str| rule(&format!("Variable: $.a, {fields}"));

    assert_refused(&[
        (wait(""), "`Wait` needs `Seconds` or"),
        (wait("Seconds: 0.5"), "`Seconds` must be a whole number"),
        (wait("Timestamp: soon"), "must be a timestamp"),
        (wait("Timestamp: '2030-01-31 12:00:00'"), "must be a timestamp"),
        (wait("Seconds: 1, TimestampPath: $.a"), "exclude each other"),
        ("Type: Fail, Error: A, ErrorPath: $.a".into(), "exclude each other"),
        ("Type: Fail, Cause: { a: b }".into(), "`Cause` must be a string"),
        (rule("Variable: a, IsNull: true"), "`Variable` must be a path"),
        (rule("And: []"), "`And` must be a list"),
        (rule("Not: [{ Variable: $.a, IsNull: true }]"), "`Not` must be an object"),
        (rule("Not: { Variable: $.a, IsNull: true, Next: First }"), "only the outermost rule"),
        (test("IsPresent: maybe"), "must be a Boolean"),
        (test("BooleanEquals: 1"), "must be a Boolean"),
        (test("NumericLessThan: few"), "must be a number"),
        (test("StringEquals: [a]"), "must be a string"),
        (test("TimestampEquals: today"), "must be a timestamp"),
        (test("StringEqualsPath: b"), "must be a path"),
    ]);
    assert_eq!(error("StartAt: A\nTimeoutSeconds: 0\nStates: { A: { Type: Succeed } }").0, 2);
    assert_valid(&wait("Seconds: 0"));
    assert_valid(&wait("Timestamp: '2030-01-31T12:00:00.25+01:00'"));
    assert_valid("Type: Pass, End: true, Result: 1, ResultPath: $.a");
}

#[test]
fn the_fields_of_a_map_are_validated() {
    let processor = |config: &str| {
        let states = "StartAt: In, States: { In: { Type: Succeed } }";
        format!(
            "Type: Map, End: true, ItemProcessor: {{ {states}, ProcessorConfig: {{ {config} }} }}"
        )
    };
    let map = |fields: &str| {
        format!("{}, {fields}", processor("Mode: DISTRIBUTED, ExecutionType: STANDARD"))
    };
    let reader =
        |config: &str| map(&format!("ItemReader: {{ Resource: r, ReaderConfig: {{ {config} }} }}"));
    let writer = |config: &str| map(&format!("ResultWriter: {{ WriterConfig: {{ {config} }} }}"));

    assert_refused(&[
        (processor("Mode: inline"), "`INLINE` or `DISTRIBUTED`"),
        (processor("Mode: DISTRIBUTED"), "needs `ExecutionType`"),
        (processor("Mode: DISTRIBUTED, ExecutionType: Express"), "`STANDARD`, `EXPRESS`"),
        (map("MaxConcurrency: 1.5"), "`MaxConcurrency` must be"),
        (map("ToleratedFailureCount: 0.5"), "`ToleratedFailureCount` must be"),
        (map("ToleratedFailurePercentage: 101"), "from 0 to 100"),
        (map("ItemSelector: {}, Parameters: {}"), "exclude each other"),
        (map("ItemBatcher: {}"), "needs `MaxItemsPerBatch`"),
        (map("ItemBatcher: { MaxItemsPerBatch: 0 }"), "`MaxItemsPerBatch` must be"),
        (map("ItemReader: { Parameters: {} }"), "needs `Resource`"),
        (map("ResultWriter: {}"), "needs `Resource` or `WriterConfig`"),
        (reader("InputType: XML"), "`InputType` must be one of"),
        (reader("ManifestType: S3"), "`ManifestType` must be one of"),
        (reader("CSVDelimiter: ','"), "`CSVDelimiter` must be one of"),
        (reader("CSVHeaderLocation: TOP"), "`CSVHeaderLocation` must be one of"),
        (reader("CSVHeaderLocation: GIVEN"), "needs `CSVHeaders`"),
        (reader("Transformation: FLATTEN"), "`LOAD_AND_FLATTEN`"),
        (reader("MaxItems: all"), "`MaxItems` must be"),
        (writer("Transformation: LOAD_AND_FLATTEN"), "`COMPACT`"),
        (writer("OutputType: CSV"), "`OutputType` must be one of"),
    ]);
    assert_valid(&reader("InputType: CSV, CSVHeaderLocation: GIVEN, CSVHeaders: [a]"));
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
