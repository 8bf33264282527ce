//! Definitions inside SAM, CloudFormation and Serverless Framework templates.

use coordinator_saga::{Assumptions, MachineReview, Settings, Verdict, read};
use serde_json::json;

use crate::confirmed::review;
use crate::error;

/// A saga whose only defect is on its third line.
const LINES: [&str; 4] = [
    r#"{"StartAt": "Book", "States": {"#,
    concat!(
        r#""Book": {"Type": "Task", "Resource": "${Book.Arn}", "End": true, "#,
        r#""Catch": [{"ErrorEquals": ["States.ALL"], "ResultPath": null, "Next": "Undo"}]},"#,
    ),
    r#""Undo": {"Type": "Task", "Resource": "${Undo.Arn}", "End": true}"#,
    "}}",
];
const RESOURCE: &str =
    "Resources:\n  Trip:\n    Type: AWS::StepFunctions::StateMachine\n    Properties:\n";

fn lines(prefix: &str, suffix: &str) -> String {
    LINES.map(|line| format!("          {prefix}{line}{suffix}\n")).concat()
}

fn reports(source: &str) -> Vec<MachineReview> {
    review(source, &Assumptions::default(), Settings::default()).unwrap().machines
}

#[test]
fn findings_have_the_lines_of_the_template() {
    let plain = lines("", "");
    for source in [
        format!("{RESOURCE}      Definition:\n{plain}"),
        format!("{RESOURCE}      Definition:\n{plain}").replace("StepFunctions", "Serverless"),
        format!("{RESOURCE}      DefinitionString: |\n{plain}"),
        format!("{RESOURCE}      DefinitionString: !Sub |\n{plain}")
            .replace("\"${Book.Arn}\"", "${Book.Arn}"),
        format!(
            "{RESOURCE}      DefinitionString: !Sub\n        - |\n{plain}        - {{ A: b }}\n"
        ),
        format!("{RESOURCE}      DefinitionString:\n        Fn::Sub: >-\n{plain}"),
        format!("{RESOURCE}      DefinitionString:\n        Fn::ToJsonString:\n{plain}"),
        format!(
            "{RESOURCE}      DefinitionString: !Join\n        - ''\n        -\n{}",
            lines("- '", "'")
        )
        .replace("${Book.Arn}", "'\n          - !GetAtt Book.Arn\n          - '"),
        format!(
            "service: a\nstepFunctions:\n  stateMachines:\n    Trip:\n      definition:\n{plain}"
        ),
        format!("Trip:\n  definition:\n{plain}"),
    ] {
        let (line, _) =
            (1..).zip(source.lines()).find(|(_, text)| text.contains("\"Undo\": {")).unwrap();
        let [report] = &reports(&source)[..] else { panic!("expected one state machine") };
        let found: Vec<u32> = report.defects.iter().map(|it| it.line).collect();
        assert_eq!((&*report.name, found), ("Trip", vec![line]), "{source}\n{}", report.summary);
    }
}

#[test]
fn a_placeholder_may_be_a_number() {
    let retry = concat!(
        r#""TimeoutSeconds": ${Limit}, "#,
        r#""Retry": [{"ErrorEquals": ["States.ALL"], "MaxAttempts": ${Count}}], "End": true}"#,
    );
    let source = format!("{RESOURCE}      DefinitionString: !Sub |\n{}", lines("", ""));
    let report = reports(&source.replace("\"End\": true}", retry)).remove(0);
    assert_eq!(report.verdict, Verdict::Passed, "{}", report.summary);
    assert!(report.bounds.iter().any(|it| it.contains("`MaxAttempts` that is a placeholder")));
}

#[test]
fn an_express_workflow_has_a_deadline() {
    let source =
        format!("{RESOURCE}      StateMachineType: EXPRESS\n      Definition:\n{}", lines("", ""));
    assert!(
        reports(&source.replace(r#""End": true, "#, r#""End": true, "TimeoutSeconds": 300, "#))[0]
            .defects
            .iter()
            .any(|it| it.line == 5 && it.message.contains("deadline"))
    );
}

#[test]
fn a_definition_in_another_file_names_that_file() {
    for source in [
        format!("{RESOURCE}      DefinitionUri: flows/trip.json\n"),
        format!("{RESOURCE}      DefinitionS3Location: {{ Bucket: b, Key: flows/trip.json }}\n"),
        "stepFunctions:\n  stateMachines:\n    Trip:\n      definition: ${file(flows/trip.json)}\n"
            .into(),
        "stepFunctions:\n  stateMachines:\n    Trip: ${file(flows/trip.json):Trip}\n".into(),
        "stepFunctions: ${file(flows/trip.json)}\n".into(),
    ] {
        assert_eq!(
            error(&source).1,
            "the definition is in another file: open `flows/trip.json` instead"
        );
    }
}

#[test]
fn one_bad_state_machine_does_not_hide_the_others() {
    let bad = "  Bad: { Type: AWS::Serverless::StateMachine, Properties: { Definition: { StartAt: A } } }\n";
    let source = format!("{RESOURCE}      Definition:\n{}{bad}", lines("", ""));
    let verdicts: Vec<Verdict> = reports(&source).iter().map(|it| it.verdict).collect();
    assert_eq!(verdicts, [Verdict::Defects, Verdict::Invalid]);
}

#[test]
fn a_template_without_a_state_machine_says_so() {
    assert!(
        error("Resources:\n  Files: { Type: AWS::S3::Bucket }\n")
            .1
            .contains("has no state machine")
    );
}

#[test]
fn a_state_machine_is_found_without_any_other_sign_of_a_template() {
    let properties = json!({ "Definition": crate::order(json!({})) });
    let machine = json!({ "Order": { "Type": "AWS::StepFunctions::StateMachine", "Properties": properties } });
    for template in [
        json!({ "service": "shop", "resources": { "Resources": machine } }),
        json!({ "Resources": { "Fn::ForEach::Shops": ["Shop", ["a"], machine] } }),
    ] {
        let document = read(&template.to_string(), &Assumptions::default()).unwrap();
        assert_eq!(document.machines[0].name, "Order");
    }
}
