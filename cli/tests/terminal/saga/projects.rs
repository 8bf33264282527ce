//! `coordinator saga check` on a repository that has other workflows too.

use serde_json::json;

use super::{ORDER, REPORT, assert_has, broken, fixed, folder, saga, saga_in, template};

/// Two writes without a rollback.
const WRITES: &str = "\
StartAt: ChargeCard
States:
  ChargeCard: { Type: Task, Resource: a, Next: BookSeat }
  BookSeat: { Type: Task, Resource: b, End: true }
";

#[test]
fn the_only_sagas_flag_skips_and_lists_workflows_with_at_most_one_effect() {
    let mixed = template(&[&fixed(), REPORT]);
    let folder = folder("only", &[("mixed.yaml", &mixed), ("report.yaml", REPORT)]);
    saga_in(&folder, "check .").exits(3);
    let listed = ["Skipped 2 workflows", "M1", "report.yaml:1"];
    assert_has(&saga_in(&folder, "check . --only-sagas").exits(0).out, &listed);
    assert_has(&saga_in(&folder, "check . --only-sagas --sarif").exits(0).err, &listed);
    let report = saga_in(&folder, "check . --only-sagas --json").exits(0).json();
    assert_eq!(
        report["skipped"][1],
        json!({ "file": "report.yaml", "name": "StateMachine", "line": 1 })
    );
}

#[test]
fn the_only_sagas_flag_keeps_named_declared_or_invalid_files_and_needs_at_least_one_saga() {
    let files = [
        ("plain/a.yaml", REPORT),
        ("saved/a.yaml", REPORT),
        ("saved/a.yaml.assumptions.yaml", "version: 1\nmachines:\n"),
        ("native/a.yaml", "version: 1\nsteps: { ChargeCard: {}, BookSeat: {} }"),
        ("invalid/a.yaml", &broken()),
    ];
    let folder = folder("only-kept", &files);
    let check = |paths: &str| saga_in(&folder, &format!("check --only-sagas {paths}"));
    assert_has(&check("plain").exits(3).err, &["no saga was checked"]);
    for paths in ["plain/a.yaml", "plain ./plain/a.yaml", "saved"] {
        assert!(!check(paths).exits(3).err.contains("no saga was checked"), "{paths}");
    }
    check("native").exits(1);
    check("invalid").exits(2);
}

#[test]
fn the_only_sagas_flag_does_not_hide_a_saga_without_a_rollback() {
    let folder = folder("only-no-rollback", &[("a.yaml", WRITES), ("b.yaml", &fixed())]);
    for command in ["check .", "check . --only-sagas", "check . --only-sagas --sarif"] {
        let out = saga_in(&folder, command).exits(3).out;
        assert_has(&out, &["Is this a saga?", "ChargeCard stays applied"]);
    }
}

#[test]
fn files_with_defects_are_reported_first() {
    let folder = folder("defects-first", &[("a.yaml", &fixed()), ("b.yaml", ORDER)]);
    let out = saga_in(&folder, "check .").exits(1).out;
    assert!(out.find("b.yaml:").unwrap() < out.find("a.yaml:").unwrap(), "{out}");
}

#[test]
fn a_slow_file_is_checked_after_the_others_are_reported() {
    let branch = |n| {
        format!(
            "{{ StartAt: BookSeat{n}, States: {{ BookSeat{n}: {{ Type: Task, Resource: r{n}, End: true }} }} }}"
        )
    };
    let branches = (0..18).map(branch).collect::<Vec<_>>().join(", ");
    let slow = format!(
        "StartAt: All\nStates:\n  All: {{ Type: Parallel, End: true, Branches: [{branches}] }}"
    );
    let folder = folder("slow", &[("a.yaml", &slow), ("b.yaml", ORDER)]);
    let heard = saga_in(&folder, "check . --memory 32 --step-failures 0");
    assert_has(&heard.err, &["Checked 1 file: 1 inconclusive. Now checking `a.yaml`"]);
    assert!(heard.out.starts_with("b.yaml:"), "{}", heard.out);
    assert_has(&heard.out, &["Checked 2 files", "a.yaml:1"]);
}

#[test]
fn the_links_never_flag_omits_links_from_the_text_of_saga_check() {
    assert_has(&saga("check", "", ORDER).out, &["#/play/"]);
    let out = saga("check", "--links=never", ORDER).exits(1).out;
    assert!(!out.contains("#/play/") && out.contains("use --links"), "{out}");
}

#[test]
fn a_workflow_with_one_write_per_run_is_not_a_saga_unless_the_write_can_repeat() {
    let verdict = |state: &str| {
        let router = format!(
            "StartAt: Route\nStates:\n  \
             Route: {{ Type: Choice, Default: BookSeat, Choices: [{{ Variable: $.a, IsNull: true, Next: ChargeCard }}] }}\n  \
             BookSeat: {{ Type: Task, Resource: a, End: true }}\n  ChargeCard: {{ {state} }}"
        );
        saga("check", "--json", &router).json()["machines"][0]["verdict"].clone()
    };
    assert_eq!(verdict("Type: Task, Resource: b, End: true"), "not-a-saga");
    for state in [
        "Type: Task, Resource: b, Next: BookSeat",
        "Type: Task, Resource: b, Next: Route",
        "Type: Task, Resource: b, End: true, Retry: [{ ErrorEquals: [States.ALL] }]",
        "Type: Task, Resource: b, End: true, Catch: [{ ErrorEquals: [Busy], Next: BookSeat }]",
        "Type: Map, End: true, Iterator: { StartAt: BookRoom, States: { BookRoom: { Type: Task, Resource: b, End: true } } }",
    ] {
        assert_eq!(verdict(state), "inconclusive", "{state}");
    }
}

#[test]
fn an_express_definition_is_checked_with_the_time_limits_of_its_template() {
    let definition = "StartAt: BookSeat\nStates:\n  \
        BookSeat: { Type: Task, Resource: '${Arn}', End: true, Catch: [{ ErrorEquals: [States.ALL], ResultPath: $.e, Next: CancelSeat }] }\n  \
        CancelSeat: { Type: Task, Resource: b, TimeoutSeconds: 3, Next: Failed, Retry: [{ ErrorEquals: [States.ALL] }] }\n  \
        Failed: { Type: Fail }\n";
    let template = |seconds: u32| {
        format!(
            "Resources:\n  F: {{ Type: 'AWS::Serverless::Function', Properties: {{ Timeout: {seconds} }} }}\n  \
             M: {{ Type: 'AWS::Serverless::StateMachine', Properties: {{ Type: EXPRESS, DefinitionUri: seat.tftpl, \
             DefinitionSubstitutions: {{ Arn: !GetAtt F.Arn }} }} }}"
        )
    };
    let saved =
        "version: 1\nanswers: { StateMachine: { an alarm watches failed executions: yes } }";
    let files = [
        ("seat.tftpl", definition),
        ("seat.tftpl.assumptions.yaml", saved),
        ("quick.yaml", &template(3)),
        ("slow.yaml", &template(600)),
    ];
    let folder = folder("express", &files);
    assert_has(&saga_in(&folder, "check seat.tftpl quick.yaml").exits(0).out, &["300 seconds"]);
    assert_has(
        &saga_in(&folder, "check seat.tftpl slow.yaml").exits(1).out,
        &["seat.tftpl:1: defect", "the deadline passes"],
    );
    // With two deployments, the function's timeout is unknown.
    assert_has(&saga_in(&folder, "check .").exits(3).out, &["always end within 300 seconds?"]);
    // A Standard deployment of the same file has neither of the other's limits.
    std::fs::write(folder.join("slow.yaml"), template(600).replace("EXPRESS", "STANDARD")).unwrap();
    assert_has(&saga_in(&folder, "check .").exits(2).err, &["quick.yaml", "Express workflow"]);
    let callback = definition.replace("${Arn}", "arn:aws:states:::lambda:invoke.waitForTaskToken");
    std::fs::write(folder.join("seat.tftpl"), callback).unwrap();
    assert_has(&saga_in(&folder, "check seat.tftpl quick.yaml").exits(2).err, &["task token"]);
}

#[test]
fn the_printed_acceptance_entry_suppresses_its_defect_and_warns_once_the_defect_is_fixed() {
    let out = saga("check", "--verbose", ORDER).out;
    let entry = out.lines().skip_while(|it| !it.starts_with("To accept")).skip(1).take(4);
    let blank = entry.collect::<Vec<_>>().join("\n");
    let alarm = "\n  answers: { StateMachine: { an alarm watches failed executions: yes } }";
    let saved = blank.replace(r#""""#, "Reconciled nightly") + alarm;
    let project = |source: &str, saved: &str| {
        folder("accepted", &[("a.yaml", source), ("a.yaml.assumptions.yaml", saved)])
    };
    saga_in(&project(ORDER, &blank), "check .").exits(2);

    let folder = project(ORDER, &saved);
    saga_in(&folder, "check a.yaml --save-assumptions").exits(2);
    let report = saga_in(&folder, "check a.yaml --json").json();
    let accepted = &report["machines"][0]["accepted"][0];
    assert_eq!(accepted["acceptance"]["reason"], "Reconciled nightly");
    assert!(accepted["finding"]["link"].is_string());
    let parts = ["1 with accepted defects", "a.yaml:10: accepted: ", "Reason: Reconciled nightly"];
    assert_has(&saga_in(&folder, "check .").exits(0).out, &parts);

    let out = saga_in(&project(&fixed(), &saved), "check .").exits(0).out;
    assert_has(&out, &["a.yaml.assumptions.yaml: warning: ", "passed, 1 warning"]);
}

#[test]
fn the_only_sagas_flag_keeps_a_workflow_in_which_a_task_may_be_a_compensation_or_a_second_effect() {
    let caught = "End: true, Catch: [{ ErrorEquals: [States.ALL], Next: LAST }] }";
    let chosen = "Next: Route }\n  Done: { Type: Succeed }\n  \
        Route: { Type: Choice, Default: LAST, Choices: [{ Variable: $.a, IsNull: true, Next: Done }] }";
    let queue = "arn:aws:states:::sqs:sendMessage";
    for (route, name, resource, is_kept) in [
        (caught, "SendRefundCommand", queue, true),
        (caught, "Enqueue", queue, true),
        (chosen, "Credit", "b", true),
        (chosen, "Gutschrift", "b", true),
        ("Next: LAST }", "Refund", "b", true),
        (caught, "NotifyCustomer", queue, false),
        ("Next: LAST }", "RemoveSpaces", "b", true),
        (chosen, "BookSeat", "b", true),
    ] {
        let text = format!(
            "StartAt: Debit\nStates:\n  Debit: {{ Type: Task, Resource: a, {route}\n  \
             LAST: {{ Type: Task, Resource: '{resource}', End: true }}"
        );
        let files = [("a.yaml", &*text.replace("LAST", name)), ("b.yaml", &fixed())];
        let heard =
            saga_in(&folder(&format!("only-{name}"), &files), "check . --only-sagas --json");
        assert_eq!(heard.json()["skipped"] == json!([]), is_kept, "{name}");
    }
}

#[test]
fn the_only_sagas_flag_asks_whether_a_workflow_with_an_unclear_rollback_is_a_saga() {
    let cleanup = "StartAt: CreateSnapshot\nStates:\n  \
        CreateSnapshot: { Type: Task, Resource: a, Next: CreateReplica }\n  \
        CreateReplica: { Type: Task, Resource: b, Next: DeleteSnapshot }\n  \
        DeleteSnapshot: { Type: Task, Resource: c, End: true }\n";
    let folder = folder("only-asked", &[("a.yaml", cleanup), ("b.yaml", &fixed())]);
    let report = saga_in(&folder, "check . --only-sagas --json").exits(3).json();
    let machine = &report["files"][0]["machines"][0];
    assert_eq!(machine["defects"], json!([]));
    assert_eq!(machine["questions"].as_array().unwrap().len(), 1);
    saga_in(&folder, "check a.yaml --only-sagas").exits(3);

    let out = saga_in(&folder, "check . --only-sagas").out;
    assert_has(&out, &["Is this a saga?", "a.yaml.assumptions.yaml"]);
    let lines = out.lines().skip_while(|line| !line.starts_with("To answer")).skip(1).take(4);
    let blank = lines.collect::<Vec<_>>().join("\n");
    for (answer, status) in [("yes", 1), ("no", 0)] {
        let saved = blank.replace("yes or no", answer);
        std::fs::write(folder.join("a.yaml.assumptions.yaml"), saved).unwrap();
        let out = saga_in(&folder, "check . --only-sagas").exits(status).out;
        assert!(!out.contains("warning") && !out.contains("Is this a saga?"), "{out}");
        saga_in(&folder, "check a.yaml").exits(if answer == "yes" { 1 } else { 3 });
    }
}
