//! Validates a reply against the program's declarations, and converts it to a state and effects.

mod effects;

use alloc::{borrow::Cow, format, string::String, sync::Arc, vec, vec::Vec};
use core::hash::{Hash, Hasher};

use coordinator_protocols::protocol::{
    Effect, Fact, FactValue, MessageInfo, Note, Phase, ProcessId, ProcessSet, Purpose, RecordInfo,
    Setup, Status, WorkOutcome,
};
use serde_json::Value;

use super::{
    Declarations,
    greeting::only_fields,
    json::{display, limited, quoted, set, shortened, sorted},
};

const MAX_EFFECTS: usize = 1_000;
/// The maximum number of characters shown of the name of a variable.
const MAX_NAME: usize = 40;
/// The maximum number of characters in the message of a [`Failure`].
const MAX_MESSAGE: usize = 400;

/// A message body or log record, with its label, kind and source line.
#[derive(Clone, Debug)]
pub struct Body<K> {
    pub(super) json: Arc<str>,
    label: Arc<str>,
    kind: K,
    line: Option<u32>,
}

pub(super) type Message = Body<(Phase, Option<WorkOutcome>)>;
pub(super) type Record = Body<Purpose>;

// The label and kind follow from the JSON, and no process sees the line.
impl<K> PartialEq for Body<K> {
    fn eq(&self, other: &Self) -> bool {
        self.json == other.json
    }
}

impl<K> Eq for Body<K> {}

impl<K> Hash for Body<K> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.json.hash(state);
    }
}

impl MessageInfo for Message {
    fn name(&self) -> Cow<'static, str> {
        Cow::Owned(self.label.as_ref().into())
    }

    fn phase(&self) -> Phase {
        self.kind.0
    }

    fn vote(&self) -> Option<WorkOutcome> {
        self.kind.1
    }

    fn line(&self) -> Option<u32> {
        self.line
    }
}

impl RecordInfo for Record {
    fn name(&self) -> Cow<'static, str> {
        Cow::Owned(self.label.as_ref().into())
    }

    fn purpose(&self) -> Purpose {
        self.kind
    }

    fn line(&self) -> Option<u32> {
        self.line
    }
}

/// The volatile state of a process.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct State {
    /// The variables, in canonical form.
    pub(crate) json: String,
    pub(crate) status: Status,
    /// The processes that each timer waits for.
    pub(crate) awaits: Vec<ProcessSet>,
}

impl State {
    /// Returns the facts of the status together with the empty variables, sorted by name.
    pub(crate) fn variables(&self) -> Vec<Fact> {
        let variables: Value = serde_json::from_str(&self.json).unwrap_or_default();
        let empty = variables
            .as_object()
            .into_iter()
            .flatten()
            .filter(|(_, value)| is_empty(value, &display(value)));
        let fact = |(name, value): (&String, _)| Fact {
            name: shortened(name, MAX_NAME).into(),
            value: FactValue::Word(display(value).into()),
        };

        let mut all: Vec<Fact> = empty.map(fact).chain(self.status.facts.clone()).collect();
        all.sort_by(|a, b| a.name.cmp(&b.name));
        all
    }
}

/// Returns whether a value, whose [`display`] is `shown`, is null, false or an empty collection.
fn is_empty(value: &Value, shown: &str) -> bool {
    !value.is_string() && ["null", "false", "{}", "[]"].contains(&shown)
}

/// An exception in a handler, or a reply that breaks a rule of the wire protocol.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Failure {
    pub(crate) line: Option<u32>,
    pub(crate) message: String,
}

/// A valid reply.
pub(crate) struct Reply {
    pub(crate) state: Arc<State>,
    pub(crate) effects: Vec<Effect<Message, Record>>,
    /// The notes to emit if the process has just entered its state.
    pub(crate) entry_notes: Vec<Note>,
    /// The source line of the handler.
    pub(crate) line: Option<u32>,
    /// The timers for which `awaits` has failed. Such a failure counts only if the reply leaves its
    /// timer running.
    pub(crate) awaits_failures: Vec<(u8, Failure)>,
}

/// The context needed to validate one process's reply.
#[derive(Clone, Copy)]
struct Reader<'a> {
    declarations: &'a Declarations,
    setup: &'a Setup,
    /// The attempt of a timer that is armed `again`.
    next_attempt: u8,
}

impl Reply {
    /// Parses the reply of process `me`. `attempt` is that of the timer that has fired, or else 0.
    pub(crate) fn parse(
        text: &str,
        declarations: &Declarations,
        (setup, me): (&Setup, ProcessId),
        attempt: u8,
    ) -> Result<Self, Failure> {
        let reply: Value = serde_json::from_str(text).unwrap_or_default();
        let at = |line| {
            move |message: String| Failure { line, message: shortened(&message, MAX_MESSAGE) }
        };
        let handler = line(&reply);

        if let Some(error) = reply.get("error").filter(|it| !it.is_null()) {
            return Err(at(handler)(display(error)));
        }

        let reader = Reader { declarations, setup, next_attempt: attempt.saturating_add(1) };
        let (state, entry_notes) = reader.state(&reply, me).map_err(at(handler))?;

        let mut effects = Vec::new();
        for effect in listed_effects(&reply).map_err(at(handler))? {
            let line = line(effect).or(handler);
            reader.effect(effect, line, &mut effects).map_err(at(line))?;
            if let Some(timer) = effect["arm"].as_str()
                && reply["awaits"].get(timer).is_none()
            {
                let message =
                    format!("The timer `{timer}` is armed, but `awaits` has no entry for it.");
                return Err(at(line)(message));
            }
        }

        let awaits_failures = reader.awaits_failures(&reply["awaits"], handler);
        Ok(Self { state: Arc::new(state), effects, entry_notes, line: handler, awaits_failures })
    }
}

fn line(value: &Value) -> Option<u32> {
    value["line"].as_u64().and_then(|line| u32::try_from(line).ok()).filter(|line| *line > 0)
}

fn listed_effects(reply: &Value) -> Result<&[Value], String> {
    match &reply["do"] {
        Value::Null => Ok(&[]),
        Value::Array(effects) if effects.len() <= MAX_EFFECTS => Ok(effects),
        _ => Err(format!("`do` must be a list of at most {MAX_EFFECTS} effects.")),
    }
}

impl Reader<'_> {
    fn state(self, reply: &Value, me: ProcessId) -> Result<(State, Vec<Note>), String> {
        only_fields(reply, &["is", "state", "awaits", "do", "line", "error"], "the reply")?;
        let role = self.declarations.role(self.setup.processes[me.index()].role);
        let known = role.map_or(&[][..], |role| &role.states);
        let (_, (name, declared)) = declared(known, &reply["is"], "state")?;
        let variables = reply["state"].as_object().ok_or("`state` must be an object.")?;
        let json = limited(&reply["state"], "The state")?;

        let shown =
            sorted(variables).into_iter().filter(|(key, value)| *key != "state" || *value != name);
        let status = Status {
            state: Cow::Owned(name.clone()),
            outcome_status: declared.outcome_status,
            locks: declared.locks,
            facts: shown.filter_map(|(name, value)| self.fact(name, value)).collect(),
        };

        let state = State { json, status, awaits: self.awaits(&reply["awaits"])? };
        Ok((state, declared.notes.clone()))
    }

    /// Returns a variable for display, unless it is null, false or empty.
    fn fact(self, name: &str, value: &Value) -> Option<Fact> {
        let shown = display(value);
        if is_empty(value, &shown) {
            return None;
        }

        let number = value.as_u64().and_then(|it| u32::try_from(it).ok()).map(FactValue::Number);
        let processes = set(value).and_then(|_| self.processes(value).ok());
        let value = number
            .or_else(|| processes.map(FactValue::Processes))
            .unwrap_or_else(|| FactValue::Word(shortened(&shown, 200).into()));
        Some(Fact { name: shortened(name, MAX_NAME).into(), value })
    }

    fn awaits(self, value: &Value) -> Result<Vec<ProcessSet>, String> {
        let entries =
            value.as_object().ok_or("`awaits` must be an object, even if it is empty.")?;

        let mut awaits = vec![ProcessSet::EMPTY; self.declarations.timers.len()];
        for (timer, processes) in entries {
            let processes = match processes["error"] {
                Value::String(_) => ProcessSet::EMPTY,
                _ => self.processes(processes)?,
            };
            awaits[usize::from(self.timer(&timer.as_str().into())?)] = processes;
        }
        Ok(awaits)
    }

    fn awaits_failures(self, awaits: &Value, handler: Option<u32>) -> Vec<(u8, Failure)> {
        let timers = (0..).zip(&self.declarations.timers);
        let failures = timers.filter_map(|(kind, (timer, _))| {
            let entry = &awaits[timer.as_str()];
            let error = entry["error"].as_str()?;
            let message =
                format!("The timer `{timer}` is running, so `awaits` was called: {error}");
            let message = shortened(&message, MAX_MESSAGE);
            Some((kind, Failure { line: line(entry).or(handler), message }))
        });
        failures.collect()
    }

    fn timer(self, name: &Value) -> Result<u8, String> {
        Ok(declared(&self.declarations.timers, name, "timer")?.0)
    }

    fn process(self, name: &Value) -> Result<ProcessId, String> {
        name.as_str().and_then(|name| self.setup.named(name)).ok_or_else(|| {
            let all = self.setup.names(self.setup.ids().collect());
            format!("There is no process {}; this run has {all}.", quoted(name))
        })
    }

    fn processes(self, value: &Value) -> Result<ProcessSet, String> {
        let names = value.as_array().or_else(|| set(value));
        let names =
            names.ok_or_else(|| format!("{} is not a list of processes.", quoted(value)))?;
        names.iter().map(|name| self.process(name)).collect()
    }
}

/// Returns the index and the entry of a declared name.
fn declared<'a, T>(
    table: &'a [(String, T)],
    name: &Value,
    kind: &str,
) -> Result<(u8, &'a (String, T)), String> {
    (0..).zip(table).find(|(_, (known, _))| name == known).ok_or_else(|| {
        let known: Vec<&str> = table.iter().map(|(name, _)| name.as_str()).collect();
        let known = if known.is_empty() { "none".into() } else { known.join(", ") };
        format!("The {kind} {} is not declared (declared: {known}).", quoted(name))
    })
}
