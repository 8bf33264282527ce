//! Finds the Lambda functions that tasks call in the template around a definition, for their
//! timeouts.

use std::collections::BTreeMap;

use super::{
    fields::number,
    resource::canonical,
    syntax::{Body, StateMachine},
    template::Source,
};
use crate::yaml::Node;

/// The default timeout of a function in CloudFormation and SAM, in seconds.
const DEFAULT_TIMEOUT: f64 = 3.0;
/// The default timeout of a function in the Serverless Framework, in seconds.
const SERVERLESS_TIMEOUT: f64 = 6.0;

/// Gives each task the timeout of its function, if the template defines that function.
pub(super) fn resolve(root: &Node, source: &Source<'_>, machine: &mut StateMachine) {
    let timeouts = timeouts(root);
    for state in &mut machine.states {
        let Body::Task(task) = &mut state.body else { continue };
        let Some(function) = &task.resource.function else { continue };
        // A literal ARN may belong to another stack's function with the same name.
        let reference = match function.split_once("${") {
            Some((_, rest)) => rest,
            None if function.starts_with("arn:") => continue,
            None => function,
        };
        let substituted = words(reference).find_map(|it| source.substitution(it)).map(canonical);
        let reference = substituted.as_deref().unwrap_or(reference);
        task.function_timeout = words(reference).find_map(|it| timeouts.get(it).copied());
    }
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|it: char| !it.is_ascii_alphanumeric() && !"_-".contains(it))
}

/// Returns the timeout of each function by its logical id. A function whose timeout is a
/// placeholder is left out.
fn timeouts(root: &Node) -> BTreeMap<String, f64> {
    let entries = |key| root.get(key).and_then(Node::as_mapping).unwrap_or_default();
    let seconds = |node: Option<&Node>, key| number(node?, key).unwrap_or(Some(f64::INFINITY));
    let global = seconds(root.get("Globals").and_then(|it| it.get("Function")), "Timeout");
    let mut timeouts = BTreeMap::new();

    for entry in entries("Resources") {
        let default = match entry.value.get("Type").and_then(Node::as_str) {
            Some("AWS::Serverless::Function") => global.unwrap_or(DEFAULT_TIMEOUT),
            Some("AWS::Lambda::Function") => DEFAULT_TIMEOUT,
            _ => continue,
        };
        let own = seconds(entry.value.get("Properties"), "Timeout");
        timeouts.insert(entry.key.clone(), own.unwrap_or(default));
    }

    let shared = seconds(root.get("provider"), "timeout").unwrap_or(SERVERLESS_TIMEOUT);
    for entry in entries("functions") {
        let timeout = seconds(Some(&entry.value), "timeout").unwrap_or(shared);
        let mut letters = entry.key.chars();
        let name: String =
            letters.next().map(|it| it.to_ascii_uppercase()).into_iter().chain(letters).collect();
        let id = name.replace('-', "Dash").replace('_', "Underscore") + "LambdaFunction";
        timeouts.extend([(entry.key.clone(), timeout), (id, timeout)]);
    }

    timeouts.retain(|_, it| it.is_finite());
    timeouts
}
