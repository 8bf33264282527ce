//! Edits keep the layout of a file.

use coordinator_saga::Verdict;
use serde_json::Value;

use super::{fixed, samples, verdict};

/// Returns a mapping or a list as block YAML.
pub(crate) fn yaml(value: &Value, indent: &str) -> String {
    let line = |key: String, value: &Value| {
        let is_block = value.as_object().is_some_and(|it| !it.is_empty())
            || value.as_array().is_some_and(|it| !it.is_empty());
        match value.as_str() {
            _ if is_block && key == "-" => {
                format!("{indent}- {}", yaml(value, &format!("{indent}  ")).trim_start())
            }
            _ if is_block => format!("{indent}{key}\n{}", yaml(value, &format!("{indent}  "))),
            Some(text) if text.chars().all(char::is_alphabetic) => {
                format!("{indent}{key} {text}\n")
            }
            _ => format!("{indent}{key} {value}\n"),
        }
    };
    let entries =
        value.as_object().into_iter().flatten().map(|(key, it)| line(format!("{key}:"), it));
    entries.chain(value.as_array().into_iter().flatten().map(|it| line("-".into(), it))).collect()
}

/// Returns a Step Functions definition in each supported layout. Each comment is the word `note`.
fn layouts(definition: &Value) -> Vec<String> {
    let pretty = format!("{definition:#}\n");
    let header =
        "Resources: # note\n  Saga:\n    Type: AWS::Serverless::StateMachine\n    Properties:\n";
    let embedded = format!("        {}", pretty.trim_end().replace('\n', "\n        "));
    vec![
        definition.to_string(),
        format!("\u{FEFF}{}", pretty.replace("  ", "\t").replace('\n', "\r\n")),
        pretty
            .replace("],\n", "], // note\n")
            .replace("}\n", "} /* note, */\n")
            .replace(": 20", ": ${timeout}"),
        yaml(definition, "").replace("Task\n", "Task # note\n").replace('\n', "\r\n"),
        format!("{header}      Definition:\n{}      Role: é # note", yaml(definition, "        ")),
        format!("{header}      DefinitionString: !Sub |\n{embedded}\n      Role: é # note\n"),
        format!(
            "stepFunctions:\n  stateMachines:\n    saga:\n      definition: {definition} # note\n"
        ),
    ]
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn every_layout_gets_the_same_fixes() {
    let mut edited = 0;
    for (name, source) in samples() {
        let is_chosen = ["catcher-drops", "compensation-outage", "apology", "give-up", "unawaited"];
        if !is_chosen.iter().any(|it| name.starts_with(it)) {
            continue;
        }
        let definition: Value = serde_json::from_str(&source).unwrap();
        let titles =
            |source: &str| fixed(source).applied.into_iter().map(|it| it.title).collect::<Vec<_>>();
        let expected = titles(&definition.to_string());
        for source in layouts(&definition) {
            let result = fixed(&source);
            let after = &result.source;
            assert!(result.applied.iter().map(|it| &it.title).eq(&expected), "{name}: {after}");
            for text in ["note", "\u{FEFF}", "${timeout}", "Role: é"] {
                assert!(
                    after.matches(text).count() >= source.matches(text).count(),
                    "{text} in {after}"
                );
            }
            if source.contains('\r') {
                assert_eq!(after.matches('\n').count(), after.matches("\r\n").count(), "{after}");
            }
            assert_eq!(source.contains("\n "), after.contains("\n "), "{after}");
            let is_json =
                |it: &str| serde_json::from_str::<Value>(it.trim_start_matches('\u{FEFF}')).is_ok();
            assert_eq!(is_json(&source), is_json(after), "{after}");
            edited += usize::from(*after != source);
        }
    }
    assert!(edited >= 21, "{edited}");
}

const ORDER: &str = "\
StartAt: ReserveStock
States:
    ReserveStock:
        Type: Task
        Resource: !GetAtt Reserve.Arn
        Catch:
        - ErrorEquals: [States.ALL]
          ResultPath: $.problem
          Next: ReleaseStock
        Next: CheckFraud
    CheckFraud:
        Type: Task
        Resource: !GetAtt Check.Arn   # a comment
        End: true
    ReleaseStock:
        Type: Task
        Resource: !GetAtt Release.Arn
        Retry: [{ErrorEquals: [States.ALL], MaxAttempts: 99999999}]
        Next: Failed
    Failed: {Type: Fail}
";

#[test]
fn new_text_follows_the_style_of_the_file() {
    let catcher = "# a comment
        Catch:
        - ErrorEquals: [States.ALL]
          ResultPath: $.problem
          Next: ReleaseStock";
    let source = ORDER.replace(
        "[{ErrorEquals: [States.ALL], MaxAttempts: 99999999}]",
        "\n        - ErrorEquals: [States.ALL]\n          MaxAttempts: 99999999",
    );
    assert_eq!(fixed(&source).source, source.replace("# a comment", catcher));
}

#[test]
fn a_list_that_states_share_is_not_edited() {
    let source = ORDER
        .replace("Catch:", "Catch: &all")
        .replace("[States.ALL]\n", "[Busy]\n")
        .replace("End: true", "Catch: *all\n        End: true");
    let result = fixed(&source);
    assert_eq!((verdict(&result), result.source), (Verdict::Defects, source));
}

#[test]
fn a_state_with_a_merge_key_gets_its_own_keys() {
    let source = ORDER.replace(
        "Type: Task\n        Resource: !GetAtt Check",
        "<<: {Type: Task}\n        Resource: !GetAtt Check",
    );
    let deployed = fixed(&source).source.replace("REPLACE_WITH_YOUR_TOPIC_ARN", "operators");
    assert_eq!(verdict(&fixed(&deployed)), Verdict::Passed);
}

#[test]
fn a_definition_that_is_joined_from_parts_is_not_edited() {
    let (_, sample) = samples().find(|(name, _)| name.starts_with("catcher-drops")).unwrap();
    let (first, second) = sample.split_at(sample.find("\"ChargeDeposit\": ").unwrap());
    let properties =
        serde_json::json!({ "DefinitionString": { "Fn::Join": ["", [first, second]] } });
    let machine =
        serde_json::json!({ "Type": "AWS::StepFunctions::StateMachine", "Properties": properties });
    let source = serde_json::json!({ "Resources": { "Saga": machine } }).to_string();
    let result = fixed(&source);
    assert_eq!((verdict(&result), result.source), (Verdict::Defects, source));
}
