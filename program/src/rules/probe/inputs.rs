//! Turns the inputs that a monitor allows into inputs of the wire protocol.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};

use super::{Input, Probe, Search, Session, Watched};
use crate::{
    rules::body::{has_fields, kind_of},
    words::listed,
};

/// The most bodies that are tried for one message.
const MAX_BODIES: usize = 8;

pub(super) type Bodies = BTreeMap<[String; 3], Vec<Value>>;

impl Probe {
    /// Returns each input that is possible in a situation, with its form in the wire protocol.
    pub(super) fn inputs(&mut self, search: &Search, index: usize) -> Vec<(Input, Value)> {
        let Watched { process, monitor: Some(monitor), .. } = &search.situations[index].watched
        else {
            return Vec::new();
        };
        if index == 0 {
            return vec![(Input::Start, json!({ "start": true }))];
        }

        let mut inputs = Vec::new();
        for allowed in monitor.role().inputs(process) {
            let input = match &allowed {
                Input::Message(_, kind, _)
                    if monitor.role().optional_message() == Some(kind)
                        && !self.declared.iter().any(|declared| declared == kind) =>
                {
                    None
                }
                Input::Message(from, kind, fields) => {
                    let bodies = self.bodies_of([from, search.name()], kind, fields);
                    if bodies.is_empty() {
                        self.untried.insert(kind);
                        self.coverage_of(search).is_partial = true;
                    } else if bodies.len() > 1 {
                        self.varied.insert(kind);
                    }
                    let message = |body| (allowed.clone(), json!({ "src": from, "body": body }));
                    inputs.extend(bodies.into_iter().map(message));
                    None
                }
                Input::Finished(work, outcome) => {
                    process.work.iter().find(|it| it.0 == *work).map(|(_, step)| match step {
                        Value::Null => json!({ "finished": work, "outcome": outcome }),
                        step => json!({ "finished": work, "outcome": outcome, "step": step }),
                    })
                }
                _ => None,
            };
            inputs.extend(input.map(|it| (allowed, it)));
        }

        let timeout = |(name, again)| (Input::Timeout, json!({ "timeout": name, "again": again }));
        inputs.extend(process.timers.iter().map(timeout));
        self.has_unjudged_timer |= !monitor.role().judges_timeouts() && !process.timers.is_empty();

        if search.may_restart && monitor.role().may_restart() {
            let lengths = process.stable..=process.log.len();
            inputs
                .extend(lengths.map(|length| (Input::Restart, self.boot(&process.log[..length]))));
        }

        inputs
    }

    /// Returns the bodies with which a message is tried. If the program adds fields of its own, only
    /// it knows their values, so these are the bodies that this sender has sent in runs.
    pub(super) fn bodies_of(
        &self,
        [from, to]: [&str; 2],
        kind: &str,
        fields: &Value,
    ) -> Vec<Value> {
        let mut plain = fields.clone();
        plain["type"] = kind.into();

        let names = |it: &Value| it.as_object().map_or(0, serde_json::Map::len);
        if self.sent(kind).all(|it| names(it) <= names(&plain)) {
            return vec![plain];
        }

        let sent = self.bodies.get(&[from, to, kind].map(String::from)).into_iter().flatten();
        let bodies: Vec<_> = sent.filter(|it| has_fields(it, fields)).cloned().collect();
        if bodies.len() > MAX_BODIES { Vec::new() } else { bodies }
    }

    fn sent(&self, kind: &str) -> impl Iterator<Item = &Value> {
        self.bodies.iter().filter(move |([.., sent], _)| sent == kind).flat_map(|(_, all)| all)
    }

    /// Lists the fields with which the program has sent a type of message.
    pub(crate) fn field_names(&self, kind: &str) -> String {
        let names = self.sent(kind).filter_map(Value::as_object).flat_map(serde_json::Map::keys);
        let names: BTreeSet<_> = names.filter(|name| *name != "type").collect();
        listed(&names.iter().map(|name| format!("`{name}`")).collect::<Vec<_>>(), "and")
    }
}

/// Returns the messages that earlier searches have delivered.
pub(super) fn bodies(session: &Session) -> Bodies {
    // The keys of a request are sorted, so its input and its receiver come first.
    let head = |request: &str| Some(format!("{}}}", request.split_once(r#","nodes":{"#)?.0));
    let heads: BTreeSet<_> = session.requests().iter().filter_map(|it| head(it)).collect();

    let mut bodies = Bodies::new();
    for request in heads.iter().filter_map(|it| serde_json::from_str::<Value>(it).ok()) {
        let (input, to) = (&request["input"], &request["node"]);
        if let Some((from, to)) = input["src"].as_str().zip(to.as_str()) {
            bodies
                .entry([from, to, kind_of(&input["body"])].map(String::from))
                .or_default()
                .push(input["body"].clone());
        }
    }

    bodies
}
