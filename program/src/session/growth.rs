//! Detects a value that grows without bound, such as a message counter.
//!
//! Such a value multiplies the states of a search long before the table of replies becomes large,
//! so each variable, and each field of a message or record, is watched separately.

use std::collections::{BTreeMap, BTreeSet};

use serde::Deserialize;
use serde_json::Value;

use super::describe::excerpt;

/// The number of values that a variable may have, in addition to one for each process.
const MAX_VALUES: usize = 32;
/// The number of values from which a variable is suspected when a search reaches a limit.
const SUSPICIOUS: usize = 4;

/// The values of all variables and fields.
#[derive(Default)]
pub(super) struct Growth {
    /// The values seen, by the process or the type of message or record, and by name.
    watched: BTreeMap<(String, String), Values>,
    /// The variable or field that has the most values relative to the number of processes.
    largest: Option<Largest>,
    /// The language in which to show a remedy, if the program's source is known.
    pub(super) language: String,
}

/// The values seen at one position of a JSON document, and at the positions inside it.
#[derive(Default)]
struct Values {
    numbers: BTreeSet<i64>,
    lengths: BTreeSet<usize>,
    items: Vec<Self>,
    fields: BTreeMap<String, Self>,
}

struct Largest {
    /// A phrase such as "The variable `n` of C".
    subject: String,
    values: usize,
    /// The number of values beyond one for each process.
    excess: usize,
    /// The name of the variable, if it is a plain counter.
    counter: Option<String>,
    /// The timer whose handler has produced the newest value, if one has.
    timer: Option<String>,
}

/// The fields of a request that name its processes. Parsing the others would take far longer.
#[derive(Default, Deserialize)]
struct Processes {
    node: Value,
    nodes: Value,
}

impl Growth {
    pub(super) fn observe(&mut self, text: &str, reply: &Value) {
        let request: Processes = serde_json::from_str(text).unwrap_or_default();
        let roles = request.nodes.as_object().into_iter().flat_map(|it| it.values());
        let processes: usize = roles.filter_map(Value::as_array).map(Vec::len).sum();

        let effects = reply["do"].as_array().into_iter().flatten();
        let bodies = effects.flat_map(|effect| ["body", "force", "append"].map(|key| &effect[key]));
        let bodies = bodies.map(|body| ("field", &body["type"], body));

        for (kind, owner, object) in bodies.chain([("variable", &request.node, &reply["state"])]) {
            let owner = owner.as_str().unwrap_or_default();
            let fields = object.as_object().into_iter().flatten();
            for (name, value) in fields.filter(|(_, value)| !value.is_string()) {
                let values =
                    self.watched.entry((owner.into(), name.clone())).or_default().add(value);
                let excess = values.saturating_sub(processes);
                if excess > self.largest.as_ref().map_or(0, |it| it.excess) {
                    let subject =
                        format!("The {kind} `{}` of {}", excerpt(name, 40), excerpt(owner, 40));
                    let is_counter = kind == "variable" && value.is_u64() && is_identifier(name);
                    let counter = is_counter.then(|| name.clone());
                    self.largest = Some(Largest {
                        subject,
                        values,
                        excess,
                        counter,
                        timer: fired_timer(text),
                    });
                }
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
        let Largest { subject, values, counter, timer, .. } =
            self.largest.as_ref().filter(|it| it.excess >= least)?;
        let occasion =
            timer.as_ref().map_or_default(|timer| format!(" when the timer `{timer}` fires"));
        let remedy = match counter {
            Some(name) => format!(
                "A search supports counters up to {MAX_VALUES}. Remove it, or compare it only with smaller numbers and give it a maximum above those, as in `{}`.",
                self.capped_increment(name)
            ),
            None => "Give it a maximum, or remove it.".into(),
        };
        Some(format!(
            "{subject} has had {values} values and keeps growing{occasion}, so the search may never end. {remedy}"
        ))
    }

    fn capped_increment(&self, name: &str) -> String {
        let (owner, min) = match self.language.as_str() {
            "python" => ("self.", "min"),
            "javascript" => ("this.", "Math.min"),
            "rust" => return format!("self.{name} = (self.{name} + 1).min(3)"),
            _ => ("", "min"),
        };
        format!("{owner}{name} = {min}({owner}{name} + 1, 3)")
    }
}

fn fired_timer(request: &str) -> Option<String> {
    let request: Value = serde_json::from_str(request).ok()?;
    Some(excerpt(request["input"]["timeout"].as_str()?, 40))
}

fn is_identifier(name: &str) -> bool {
    name.len() <= 40 && name.chars().all(|letter| letter.is_alphanumeric() || letter == '_')
}

impl Values {
    /// Adds a value, and returns the most numbers or lengths that any position in it has had.
    fn add(&mut self, value: &Value) -> usize {
        let inside = match value {
            Value::Number(number) => {
                self.numbers.extend(number.as_i64());
                None
            }
            Value::Array(items) => {
                self.lengths.insert(items.len());
                self.items.resize_with(self.items.len().max(items.len()), Self::default);
                self.items.iter_mut().zip(items).map(|(seen, item)| seen.add(item)).max()
            }
            Value::Object(fields) => {
                self.lengths.insert(fields.len());
                fields
                    .iter()
                    .map(|(key, item)| self.fields.entry(key.clone()).or_default().add(item))
                    .max()
            }
            Value::Null | Value::Bool(_) | Value::String(_) => None,
        };

        inside.unwrap_or(0).max(self.numbers.len()).max(self.lengths.len())
    }
}
