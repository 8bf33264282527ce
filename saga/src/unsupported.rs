//! Explains why a file is not a definition that can be checked.

use crate::{Error, yaml::Node};

const FORMATS: &str = "a saga file, an AWS Step Functions definition or a Seata state machine";

/// Returns whether a text looks like BPMN, other XML, Terraform or CDK source code. The error for
/// such a file has advice for its format.
pub fn is_unsupported_format(source: &str) -> bool {
    by_text(source).is_some()
}

/// Returns the advice for a text that is no definition itself, if it contains a Step Functions
/// definition. The line is that of `StartAt`.
pub fn embedded_definition(text: &str) -> Option<Error> {
    let line_of = |key| (1..).zip(text.lines()).find(|(_, line)| has_whole_key(line, key));
    let (line, _) = line_of("StartAt")?;
    let advice = "a Step Functions definition starts here, but it is not read inside other code or \
        data: check the definition alone, as JSON or YAML";
    (line_of("States").is_some() && line_of("Type").is_some()).then(|| Error::new(line, 0, advice))
}

/// Returns whether a word, and not just the end of a longer name, is followed by `:` or `=`.
fn has_whole_key(line: &str, key: &str) -> bool {
    line.match_indices(key).any(|(at, _)| {
        let before = &line[..at];
        let after = line[at + key.len()..].trim_start_matches(['"', '\'', '\\', ' ', '\t']);
        !before.ends_with(|letter: char| letter.is_alphanumeric() || letter == '_')
            && after.starts_with([':', '='])
    })
}

/// Recognises a file that is not YAML or JSON by its text.
pub(crate) fn by_text(source: &str) -> Option<Error> {
    let line_of = |text: &str| {
        let offset = source.find(text)?;
        u32::try_from(source[..offset].split('\n').count()).ok()
    };
    if source.trim_start_matches('\u{FEFF}').trim_start().starts_with('<') {
        return Some(match line_of("omg.org/spec/BPMN").or_else(|| line_of("<bpmn")) {
            Some(line) => not_supported(line, "BPMN"),
            None => not_supported(1, "XML"),
        });
    }

    if let Some(line) = line_of("resource \"aws_sfn_state_machine\"") {
        let advice = "check the JSON file of its `definition`, \
            or the definition that AWS shows for the deployed state machine";
        return Some(Error::new(line, 0, format!("Terraform is not supported: {advice}")));
    }

    let modules = ["aws-stepfunctions", "aws_stepfunctions", "awscdk.services.stepfunctions"];
    let advice = "run `cdk synth` and check the template in `cdk.out`";
    let line = modules.into_iter().find_map(line_of)?;
    Some(Error::new(line, 0, format!("CDK source code is not supported: {advice}")))
}

/// Recognises both generations of the Serverless Workflow specification.
pub(crate) fn by_keys(root: &Node) -> Option<Error> {
    let is_old = root.get("states").is_some_and(|it| it.as_sequence().is_some())
        && ["specVersion", "start", "functions"].iter().any(|key| root.get(key).is_some());
    let is_new = root.get("document").is_some_and(|it| it.get("dsl").is_some());
    (is_old || is_new).then(|| not_supported(root.line, "Serverless Workflow"))
}

pub(crate) fn unknown(line: u32) -> Error {
    let keys = "`steps`, `StartAt` and `StartState`";
    Error::new(line, 0, format!("expected {FORMATS}, but found none of the keys {keys}"))
}

fn not_supported(line: u32, format: &str) -> Error {
    Error::new(line, 0, format!("{format} is not supported: use {FORMATS}"))
}
