//! Detects a variable that grows without bound, such as a message counter.
//!
//! Such a variable multiplies the states of a search long before the table of replies becomes large, so each variable
//! is watched separately.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use super::describe::excerpt;

/// The number of values that a variable may have, in addition to one for each process.
const MAX_VALUES: usize = 32;
/// The number of values from which a variable is suspected when a search reaches a limit.
const SUSPICIOUS: usize = 4;

/// The values of each process's variables.
#[derive(Default)]
pub(super) struct Growth {
    /// The values seen, by process and variable.
    variables: BTreeMap<(String, String), Values>,
    /// The variable that has the most values relative to the number of processes.
    largest: Option<Largest>,
}

#[derive(Default)]
struct Values {
    numbers: BTreeSet<i64>,
    lengths: BTreeSet<usize>,
}

struct Largest {
    process: String,
    name: String,
    values: usize,
    /// The number of values beyond one for each process.
    excess: usize,
}

impl Growth {
    pub(super) fn observe(&mut self, request: &str, reply: &Value) {
        let request: Value = serde_json::from_str(request).unwrap_or_default();
        let process = request["node"].as_str().unwrap_or_default();
        let roles = request["nodes"].as_object().into_iter().flat_map(|it| it.values());
        let processes: usize = roles.filter_map(Value::as_array).map(Vec::len).sum();
        for (name, value) in reply["state"].as_object().into_iter().flatten() {
            let seen = self.variables.entry((process.into(), name.clone())).or_default();
            seen.add(value);
            let values = seen.numbers.len().max(seen.lengths.len());
            let excess = values.saturating_sub(processes);
            if excess > self.largest.as_ref().map_or(0, |it| it.excess) {
                let (process, name) = (process.into(), excerpt(name, 40));
                self.largest = Some(Largest { process, name, values, excess });
            }
        }
    }

    /// Returns an error message if a variable has too many values.
    pub(super) fn exceeded(&self) -> Option<String> {
        self.message(MAX_VALUES + 1)
    }

    /// Returns a message about the variable with the most values, if it has many.
    pub(super) fn hint(&self) -> Option<String> {
        self.message(SUSPICIOUS)
    }

    fn message(&self, least: usize) -> Option<String> {
        let Largest { process, name, values, .. } =
            self.largest.as_ref().filter(|it| it.excess >= least)?;
        Some(format!(
            "The variable `{name}` of {process} has had {values} values and keeps growing, so the search may never \
             end. Give it a maximum, or remove it."
        ))
    }
}

impl Values {
    fn add(&mut self, value: &Value) {
        match value {
            Value::Number(number) => self.numbers.extend(number.as_i64()),
            Value::Array(items) => {
                self.lengths.insert(items.len());
                for item in items {
                    self.add(item);
                }
            }
            Value::Object(fields) => {
                self.lengths.insert(fields.len());
                fields.values().for_each(|item| self.add(item));
            }
            Value::Null | Value::Bool(_) | Value::String(_) => {}
        }
    }
}
