//! Line ends, YAML and JSON syntax, limits, and files in other formats.

use std::fmt::Write;

use coordinator_saga::{Assumptions, MAX_BYTES, TEMPLATES, Verdict, read};

use crate::{assert_error, checked, template};

fn task_names(source: &str) -> Vec<String> {
    let document = read(source, &Assumptions::default()).unwrap();
    let tasks = &document.machines[0].workflow().unwrap().definition().tasks;
    tasks.iter().map(|it| it.name.clone()).collect()
}

#[test]
fn a_byte_order_mark_and_line_endings_change_nothing() {
    for source in TEMPLATES.iter().map(|it| it.source) {
        let expected = read(source, &Assumptions::default());
        for ending in ["\n", "\r\n", "\r"] {
            for mark in ["", "\u{FEFF}"] {
                let text = format!("{mark}{}", source.replace('\n', ending));
                assert_eq!(read(&text, &Assumptions::default()), expected);
            }
        }
    }
}

#[test]
fn a_nul_is_refused_with_its_line() {
    assert_error("version: 1\nsteps: {A: {}}\n\0deadline: 1s", 3, "NUL");
}

#[test]
fn json_may_have_tabs_comments_and_every_escape() {
    let source = "// An order\n{\n\t\"version\":\t1, /* the\nformat */\n\t\"steps\": {\n\
                  \t\t\"\\ud83d\\ude00 \\u00e9\\/\\\"\\\\ // ${x}\":{}, // first\n\t\t\"\\ud83d\": {}\n\t}\n}";
    assert_eq!(task_names(source), ["😀 é/\"\\ // ${x}", "\u{FFFD}"]);
    assert_eq!(checked(source).defects[0].line, 6);
    let tabbed = template("seata").replace("  ", "\t");
    assert_eq!(checked(&tabbed), checked(template("seata")));
}

#[test]
fn a_json_string_may_have_the_control_characters_that_json_allows() {
    // UTF-8 that is read as Latin-1 turns an apostrophe into such characters.
    for text in ["itâ\u{80}\u{99}s", "a\u{7F}b"] {
        let source = format!(
            r#"{{"version": 1, "steps": {{"A": {{}}, "B": {{}}}}, "description": "{text}"}}"#
        );
        assert_eq!(task_names(&source), ["A", "B"]);
    }
}

#[test]
fn a_quoted_item_may_continue_at_the_indentation_of_its_dash() {
    let source = "version: 1\nsteps:\n  a b: {}\n  C:\n    after:\n    - 'a\n    b'\n";
    assert_eq!(task_names(source), ["a b", "C"]);
}

#[test]
fn flow_yaml_is_not_mistaken_for_json() {
    let source = "{version: 1, # it's \"one\n steps: {'a // b': {}, http://: {}, it's: {}}}";
    assert_eq!(task_names(source), ["a // b", "http://", "it's"]);
}

#[test]
fn names_that_look_like_other_types_stay_text() {
    assert_eq!(
        task_names("version: 1\nsteps: {no: {}, 007: {}, 1e3: {after: 007}}"),
        ["no", "007", "1e3"]
    );
}

#[test]
fn own_keys_and_earlier_mappings_win_a_merge() {
    let source = |merge: &str| {
        format!(
            "version: 1\nservices:\n  A: &patient {{timeout: none, retries: 1}}\n  B: &strict {{timeout: 1s}}\n\
             steps:\n  Pay: {{ {merge}, compensation: {{ <<: [*strict, *patient], name: Refund }} }}"
        )
    };
    for (merge, verdict) in [
        ("<<: *patient", Verdict::Defects),
        ("<<: *patient, timeout: 1s", Verdict::Passed),
        ("timeout: 1s, <<: *patient", Verdict::Passed),
        ("<<: [*strict, *patient]", Verdict::Passed),
        ("<<: [*patient, *strict]", Verdict::Defects),
    ] {
        assert_eq!(checked(&source(merge)).verdict, verdict, "{merge}");
    }
}

#[test]
fn brackets_may_close_at_the_indentation_of_their_key() {
    let source = "version: 1\nsteps:\n  A: {\n    timeout: 1s\n  }\n  B:\n    after: [\n    A,\n    ]\n  \
        C: {\n  timeout: 1s,\n}\n";
    assert_eq!(task_names(source), ["A", "B", "C"]);
    assert_error(
        "version: 1\nsteps:\n  A: {\n    timeout: 1s\n  }\n  B:\n    retries: x",
        7,
        "`retries`",
    );
}

#[test]
fn syntax_errors_have_a_line() {
    for (source, line, text) in [
        ("steps:\n  A: {}\n  A: {}", 3, "duplicate key `A`: it is already on line 2"),
        ("{\"steps\": 1,\n\"st\\u0065ps\": 2}", 2, "duplicate key `steps`"),
        ("steps:\n  Comment: a\n  Comment: b", 3, "duplicate key `Comment`"),
        ("States:\n  Next: {}\n  Comment: {}\n  Comment: {}", 4, "duplicate key `Comment`"),
        ("{\"a\": \"b\"\n\"steps\": 2}", 2, "invalid JSON"),
        ("steps:\n  A: {}\n\tB: {}", 3, "indent with spaces"),
        ("name:\u{A0}A\nsteps: {}", 2, "non-breaking"),
        ("```yaml\nsteps: {}\n```", 1, "Markdown fence"),
        ("steps:\n  A: *missing", 2, "invalid YAML"),
        ("steps: &a\n  A: *a", 2, "inside its own anchor"),
        ("steps:\n  <<: 3", 2, "`<<` must be a mapping"),
        ("steps:\n  A: {{ x }}", 2, "a key must be text"),
        ("", 1, "empty"),
        ("# nothing\n---\n", 1, "empty"),
    ] {
        assert_error(source, line, text);
    }
}

#[test]
fn every_document_is_read() {
    let source = format!("---\n{}---\n---\n{}", template("order"), template("cancellation"));
    let document = read(&source, &Assumptions::default()).unwrap();
    let machines: Vec<_> = document.machines.iter().map(|it| (&*it.name, it.line)).collect();
    assert_eq!(machines, [("Order", 3), ("Trip", 27)]);
    let after_order = |rest: &str| format!("{}---\n{rest}", template("order"));
    assert_error(&after_order(template("order")), 25, "also named `Order`");
    assert_error(&after_order(template("seata")), 24, "mixes two formats");
    assert_error(&after_order("a: b"), 24, "none of the keys");
}

#[test]
fn embedded_definitions_have_the_lines_of_the_file() {
    let lines = [
        "{\"StartAt\": \"A\",",
        "\"States\": {",
        "",
        "\"A\": {\"Type\": \"Pass\",",
        "\"Next\": \"B\"}}}",
    ];
    let body = lines.join("\n        ");
    for (scalar, line) in [
        (format!("|\n        {body}"), 10),
        (format!("!Sub >- # folded\n\n        {body}"), 11),
        (format!("'{body}'"), 9),
        (format!("\"{}\"", body.replace('"', "\\\"")), 9),
    ] {
        let source = format!(
            "Resources:\n  M:\n    Type: AWS::StepFunctions::StateMachine\n    Properties:\n      \
             DefinitionString: {scalar}\n"
        );
        assert_error(&source, line, "`B`");
    }
}

#[test]
fn limits_refuse_large_deep_and_expanding_files() {
    assert_error(&" ".repeat(MAX_BYTES + 1), 0, "larger than 2 MiB");
    for opening in ["[", "{\"a\":", "- ", "? "] {
        assert_error(&opening.repeat(50_000), 1, "nested more than 100 levels");
    }
    let chain = |levels: usize, width: usize| {
        (1..levels).fold(String::from("a0: &a0 x\n"), |mut text, level| {
            let aliases = vec![format!("*a{}", level - 1); width].join(", ");
            writeln!(text, "a{level}: &a{level} [{aliases}]").unwrap();
            text
        })
    };
    assert_error(&chain(30, 10), 6, "aliases expand");
    assert_error(&chain(300, 1), 101, "nested more than");
    let long_text = format!("a: &a {}\nb: [{}]", "x".repeat(64_000), "*a,".repeat(1_000));
    assert_error(&long_text, 2, "aliases expand");
}

#[test]
fn other_formats_are_named() {
    for (source, line, text) in [
        (
            "<?xml version=\"1.0\"?>\n<definitions xmlns=\"http://www.omg.org/spec/BPMN/20100524/MODEL\"/>",
            2,
            "BPMN is not supported",
        ),
        ("<process id=\"a: b: c\"/>", 1, "XML is not supported"),
        ("specVersion: '0.8'\nstates: [{name: A}]", 1, "Serverless Workflow is not supported"),
        ("document: {dsl: 1.0.0}\ndo: []", 1, "Serverless Workflow is not supported"),
        ("\nresource \"aws_sfn_state_machine\" \"a\" {\n  name = \"a\"\n}", 2, "Terraform"),
        (
            "shop:\n  order:\n    StartAt: A\n    States: {A: {Type: Succeed}}\n",
            3,
            "check the definition alone",
        ),
        ("import * as sfn from 'aws-cdk-lib/aws-stepfunctions';", 1, "cdk synth"),
        ("Dear reader", 1, "expected a saga file"),
    ] {
        assert_error(source, line, text);
    }
}
