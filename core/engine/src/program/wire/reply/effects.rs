//! Validates the effects of a reply.

use alloc::{format, string::String, vec::Vec};

use coordinator_protocols::protocol::{Decision, Effect, Note, ProtocolFamily, Role, Timer, Work};
use serde_json::Value;

use super::{Body, Message, Reader, Record, declared};
use crate::program::wire::{
    greeting::{SCRIPT, Words, only_fields, word},
    json::{display, limited, quoted, shortened, sorted},
};

type Effects = Vec<Effect<Message, Record>>;

/// The key that identifies each kind of effect, and its other keys.
const KINDS: Words<&[&str]> = &[
    ("dest", &["body", "again"]),
    ("force", &[]),
    ("append", &[]),
    ("perform", &["step"]),
    ("arm", &["again"]),
    ("disarm", &[]),
    ("read", &["transaction", "writer"]),
    ("write", &["transaction"]),
    ("end", &["transaction"]),
    ("undo", &["transaction"]),
];

const DECISIONS: Words<Decision> = &[("commit", Decision::Commit), ("abort", Decision::Abort)];

/// The maximum number of characters in the label of a message or record.
const MAX_LABEL: usize = 48;

impl Reader<'_> {
    /// Appends an effect, and the note that it implies.
    pub(super) fn effect(
        self,
        effect: &Value,
        line: Option<u32>,
        out: &mut Effects,
    ) -> Result<(), String> {
        let Some(&(kind, others)) = KINDS.iter().find(|(key, _)| effect.get(key).is_some()) else {
            let keys: Vec<&str> = KINDS.iter().map(|(key, _)| *key).collect();
            let (effect, keys) = (quoted(effect), keys.join(", "));
            return Err(format!("{effect} is not an effect; expected one of the keys {keys}."));
        };
        only_fields(effect, &[&[kind, "line"], others].concat(), "an effect")?;

        let (value, again) = match &effect["again"] {
            Value::Null => (&effect[kind], false),
            Value::Bool(again) => (&effect[kind], *again),
            other => return Err(format!("`again` is {}; expected true or false.", quoted(other))),
        };

        match kind {
            "dest" => {
                let to = self.process(value)?;
                let message = body(&self.declarations.messages, &effect["body"], "message", line)?;
                out.push(Effect::Send { to, message, again });
            }
            "force" | "append" => {
                let Body { json, label, kind: (purpose, note), line } =
                    body(&self.declarations.records, value, "record", line)?;
                let record = Body { json, label, kind: purpose, line };
                out.push(if kind == "force" {
                    Effect::Force(record)
                } else {
                    Effect::Append(record)
                });
                if let Some(note) = note {
                    out.push(Effect::Note(note(self.step(value)?)));
                }
            }
            "perform" => out.push(Effect::Perform(self.work(effect)?)),
            "arm" => {
                let attempt = if again { self.next_attempt } else { 0 };
                out.push(Effect::Arm(Timer { kind: self.timer(value)?, attempt }));
            }
            "disarm" => out.push(Effect::Disarm(self.timer(value)?)),
            _ => out.push(Effect::Note(self.report(kind, effect)?)),
        }
        Ok(())
    }

    fn work(self, effect: &Value) -> Result<Work, String> {
        let is_saga = self.declarations.family == ProtocolFamily::Saga;
        match (effect["perform"].as_str(), is_saga) {
            (Some("prepare"), false) => Ok(Work::Prepare),
            (Some("step"), true) => self.step(effect).map(Work::Step),
            (Some("compensate"), true) => self.step(effect).map(Work::Compensate),
            _ => {
                let known = if is_saga { "`step` or `compensate`" } else { "`prepare`" };
                Err(format!("Cannot perform {}; expected {known}.", quoted(&effect["perform"])))
            }
        }
    }

    /// Returns the `step` field of an effect or record.
    fn step(self, value: &Value) -> Result<u8, String> {
        if self.declarations.family != ProtocolFamily::Saga {
            return Err("This record is declared with a purpose that only a saga can use: \
                declare another purpose."
                .into());
        }

        let step = value["step"].as_u64().and_then(|step| u8::try_from(step).ok());
        step.filter(|step| *step < self.setup.participants).ok_or_else(|| {
            let (found, last) = (quoted(&value["step"]), self.setup.participants.saturating_sub(1));
            format!("`step` is {found}, but the steps of this saga are 0 to {last}.")
        })
    }

    /// Converts a store's report of a read, a write or the end of a transaction.
    fn report(self, kind: &str, effect: &Value) -> Result<Note, String> {
        if self.declarations.family != ProtocolFamily::Transactions {
            return Err(format!("The effect `{kind}` is allowed only if `judge` is `store`."));
        }

        let transaction = self.transaction(&effect["transaction"])?;
        let key = || {
            let found = (0..).zip(SCRIPT.objects).find(|(_, key)| effect[kind] == **key);
            found.map(|(index, _)| index).ok_or_else(|| {
                let known = SCRIPT.objects.join(", ");
                format!("There is no key {}; expected one of {known}.", quoted(&effect[kind]))
            })
        };

        Ok(match kind {
            "read" => {
                let writer = Some(&effect["writer"]).filter(|it| !it.is_null());
                let of = writer.map(|it| self.transaction(it)).transpose()?;
                Note::Read { transaction, key: key()?, of }
            }
            "write" => Note::Wrote { transaction, key: key()? },
            "end" => {
                Note::Ended { transaction, decision: word(DECISIONS, &effect[kind], "`end`")? }
            }
            _ => Note::Undid { transaction },
        })
    }

    /// Returns the number of a transaction, which equals that of its client.
    fn transaction(self, name: &Value) -> Result<u8, String> {
        let clients = self.setup.with_role(Role::Client);
        let client = self.process(name).ok().filter(|id| clients.contains(*id));
        client.map(|id| id.0).ok_or_else(|| {
            let known = self.setup.names(clients);
            format!("There is no transaction {}; this run has {known}.", quoted(name))
        })
    }
}

/// Validates a message body or record. Its label is its type, followed by the values of its other
/// fields.
fn body<K: Copy>(
    table: &[(String, K)],
    value: &Value,
    noun: &str,
    line: Option<u32>,
) -> Result<Body<K>, String> {
    let fields =
        value.as_object().ok_or_else(|| format!("A {noun} must be an object with a `type`."))?;
    let (_, (name, kind)) = declared(table, &value["type"], &format!("{noun} type"))?;
    let json = limited(value, &format!("The {noun}"))?.into();

    let others = sorted(fields).into_iter().filter(|(key, _)| *key != "type");
    let values: Vec<String> = others.map(|(_, value)| display(value)).collect();
    let label = if values.is_empty() {
        name.clone()
    } else {
        format!("{name}({})", shortened(&values.join(", "), MAX_LABEL - name.len() - 2))
    };
    Ok(Body { json, label: label.into(), kind: *kind, line })
}
