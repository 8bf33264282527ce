//! Telling definitions from other files.

use coordinator_saga::{Contents, TEMPLATES, contents, resembles_definition};

fn references(source: &str) -> Option<Vec<(String, String)>> {
    let Contents::Definition { references, .. } = contents(source) else { return None };
    Some(references)
}

#[test]
fn a_damaged_definition_is_still_a_definition() {
    for template in TEMPLATES {
        let source = template.source;
        for text in [source.into(), format!("{source}\n]: ["), format!("\u{fffd}{source}")] {
            assert_eq!(references(&text), Some(Vec::new()), "{}", template.id);
        }
    }
    for source in [
        "steps: { A: { timeout: 5s } }",
        "steps: [{ name: A, compensation: B }]",
        "version: 1\nstesp: {}",
        "States: { A: { Type: Task } }",
        "startAt: A\nstates: { A: { type: Task } }",
        "Resources: { A: { Type: 'AWS::Serverless::StateMachine' } }",
    ] {
        assert!(references(source).is_some(), "{source}");
    }
}

#[test]
fn other_files_are_not_definitions() {
    for source in [
        "",
        r#"{ "name": "shop", "version": "1.0.0", "scripts": {} }"#,
        r#"{ "States": ["Ohio"] }"#,
        "on: push\njobs: { test: { steps: [{ run: make }] } }",
        "steps: [{ name: docker, args: [build], timeout: 60s }]",
        "version: '1.0'\nsteps: { build: { image: node } }",
        "version: 1\nmachines: { A: { B: { role: compensation, undoes: [C] } } }",
        "Resources: { A: { Type: 'AWS::S3::Bucket' } }",
        "service: shop\nprovider: { name: aws }",
        "{{- if .Values.enabled }}\nkind: Service\n{{- end }}",
    ] {
        assert_eq!(contents(source), Contents::Other, "{source}");
    }
}

#[test]
fn a_definition_inside_another_file_is_recognised_by_its_keys() {
    for source in [
        "spec: { body: { StartAt: A, States: {} } }",
        r#"{ "body": ["{\"StartAt\": \"A\",", "\"States\": {}}"] }"#,
        "defaults: { steps: { A: { compensation: B } } }",
        "data: |\n  steps:\n    A: { pivot: true }",
        "{% raw %}\nsteps:\n  A: { pivot: true }",
    ] {
        assert_eq!(contents(source), Contents::Embedded, "{source}");
        assert!(resembles_definition(source), "{source}");
    }

    for source in [
        "{ StartAtLogin: true, Country: United States }",
        "properties: { steps: { type: array }, compensation: { type: string } }",
        "Offer: salary: high\ncompensation: none",
    ] {
        assert_ne!(contents(source), Contents::Embedded, "{source}");
        assert!(!resembles_definition(source), "{source}");
    }
    assert!(TEMPLATES.iter().all(|template| resembles_definition(template.source)));
}

#[test]
fn a_template_names_the_files_that_define_its_machines() {
    for source in [
        "Resources: { A: { Type: 'AWS::Serverless::StateMachine', Properties: { DefinitionUri: a.json } } }",
        "stepFunctions: { stateMachines: { A: { definition: '${file(a.json)}' } } }",
        "stepFunctions: { stateMachines: { A: '${file(a.json)}' } }",
    ] {
        assert_eq!(references(source), Some(vec![("A".into(), "a.json".into())]));
    }
}
