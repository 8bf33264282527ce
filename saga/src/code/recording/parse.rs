//! Finds the recording in the output of a kit, and validates it.

use serde::Deserialize;

use super::{MAX_RECORDING, Node, PREFIX, Recording, Role, VERSION, Value, malformed};
use crate::{
    CodeError, Error, assumptions::MAX_ACCEPTED, code::tasks::MAX_FAILURES, error::printable,
};

const MAX_NODES: usize = 200_000;
const MAX_DECLARED: usize = 1_000;
const MAX_NOTES: usize = 100;
const MAX_VALUES: usize = 1_000_000;
/// The maximum size of a text among the values, in bytes.
const MAX_TEXT: usize = 8_192;

/// The fields that every version has.
#[derive(Deserialize)]
struct Header {
    #[serde(rename = "saga-code")]
    version: u64,
    error: Option<Fatal>,
}

#[derive(Deserialize)]
struct Fatal {
    file: Option<String>,
    #[serde(default)]
    line: u32,
    message: String,
}

impl Recording {
    /// Finds and parses the recording in the output of a kit.
    pub(in crate::code) fn parse(output: &str) -> Result<Self, CodeError> {
        if output.len() > MAX_RECORDING {
            let limit = MAX_RECORDING >> 20;
            let advice = "check a part of the saga, or allow fewer failures";
            return Err(CodeError::new(format!("the recording exceeds {limit} MiB: {advice}")));
        }

        // The program may have printed text without a line break before it.
        let mut lines = output.lines().filter_map(|line| Some(&line[line.find(PREFIX)?..]));
        let json = lines.next().ok_or_else(|| {
            CodeError::new(
                "the program printed no recording: declare a `Saga`, and call its `record()`",
            )
        })?;
        if lines.next().is_some() {
            let advice =
                "call `record()` for one saga, and check each other one in a run of its own";
            return Err(CodeError::new(format!(
                "the program printed several recordings: {advice}"
            )));
        }

        let Header { version, error } = serde_json::from_str(json).map_err(malformed)?;
        if !(1..=VERSION).contains(&version) {
            return Err(CodeError::new(format!(
                "the recording has version {version}, but this release reads versions up to {VERSION}: upgrade Coordinator"
            )));
        }
        if let Some(Fatal { file, line, message }) = error {
            let file = file.filter(|it| !it.is_empty()).map(|it| printable(&it));
            let message = if message.trim().is_empty() {
                "the kit reported an error without a message: run the program alone to see why"
            } else {
                &message
            };
            return Err(CodeError { file, error: Error::new(line, 0, message) });
        }

        let recording: Self = serde_json::from_str(json).map_err(malformed)?;
        if recording.branches.len() > MAX_ACCEPTED {
            return Err(CodeError::new(format!(
                "the runs leave more than {MAX_ACCEPTED} branches untried: declare the calls that lead into \
                 other code"
            )));
        }
        recording.validate().map_err(malformed)?;
        recording.validate_indices().map_err(malformed)?;
        Ok(recording)
    }

    /// Checks the values, and the indices that the matcher follows. The tree checks the edges.
    fn validate_indices(&self) -> Result<(), String> {
        for (index, value) in self.values.0.iter().enumerate() {
            let is_valid = match value {
                Value::Text(text) => text.len() <= MAX_TEXT,
                Value::List(items) => items.iter().all(|it| *it < index),
                _ => value.fields().all(|it| it.1 < index),
            };
            if !is_valid {
                return Err(format!(
                    "value {index} is too long, or has a part that is not an earlier value"
                ));
            }
        }

        let results = self.nodes.iter().map(Node::result);
        let used = self.calls.iter().map(|it| it.values.0).chain(results).chain([self.inputs.0]);
        if let Some(index) = used.flatten().find(|it| *it >= self.values.0.len()) {
            return Err(format!("value {index} does not exist"));
        }

        for (index, node) in self.nodes.iter().enumerate() {
            if node.starts.iter().any(|&call| call >= self.calls.len()) {
                return Err(format!("node {index} starts a call that does not exist"));
            }
        }
        Ok(())
    }

    /// Checks the limits and the names.
    fn validate(&self) -> Result<(), String> {
        for (count, limit, things) in [
            (self.nodes.len(), MAX_NODES, "nodes"),
            (self.calls.len(), MAX_NODES, "calls"),
            (self.declared.len(), MAX_DECLARED, "declared calls"),
            (self.values.0.len(), MAX_VALUES, "values"),
            (self.notes.len(), MAX_NOTES, "notes"),
            (self.replaced.len(), MAX_DECLARED, "replaced functions"),
        ] {
            if count > limit {
                return Err(format!("it has {count} {things}, but the limit is {limit}"));
            }
        }

        let has_role = |name: &Option<String>, role| {
            let Some(name) = name else { return true };
            self.declared(name).is_some_and(|linked| linked.role == role)
        };
        for (index, own) in self.declared.iter().enumerate() {
            let is_linked = own.compensation.is_some() || own.fallback.is_some();
            if self.declared[..index].iter().any(|it| it.name == own.name)
                || !has_role(&own.compensation, Role::Compensation)
                || !has_role(&own.fallback, Role::Step)
                || !has_role(&own.looks_up, Role::Step)
                || (own.looks_up.is_some() && own.role != Role::NoEffect)
                || (is_linked && own.role != Role::Step)
            {
                return Err(format!("the declaration of `{}` contradicts another", own.name));
            }
        }

        for call in &self.calls {
            match &call.name {
                Some(name) if self.declared(name).is_none() => {
                    return Err(format!("`{name}` is not declared"));
                }
                _ if call.attempts == Some(0) || call.failures.len() > MAX_FAILURES => {
                    return Err("a call has no attempt, or too many failures".into());
                }
                _ => {}
            }
        }
        Ok(())
    }
}
