//! Turns a reply that the simulator would reject into an error, in the learner's terms.

use coordinator_engine::program::wire;
use coordinator_protocols::protocol::Setup;
use serde_json::{Value, json};

use super::{body::record_of, process::effects_of};
use crate::Session;

/// The key of an error whose cause is a name that the program declares nowhere. Its value is that
/// name, which is probably misspelt.
pub(super) const UNKNOWN_NAME: &str = "unknown_name";
/// The key of an error that is about the new state. A reply has no line for that.
pub(super) const OF_STATE: &str = "of_state";
/// The kinds of local work.
const WORK: [&str; 3] = ["prepare", "step", "compensate"];

/// Returns the error that replaces the reply to a request, if that reply is invalid.
pub(super) fn error_of(
    session: &Session,
    setup: &Setup,
    request: &Value,
    reply: &Value,
) -> Option<Value> {
    if !reply["error"].is_null() {
        return None;
    }

    // A long log of the probe may take the variables beyond a limit that no run reaches.
    let mut bare = reply.clone();
    bare.as_object_mut()?.insert("state".into(), json!({}));
    let error = wire::rejection(setup, request["node"].as_str()?, &bare.to_string())?;
    let mut error: Value = serde_json::from_str(&error).ok()?;

    let greeting = session.declarations();
    let states = &greeting["roles"][request["role"].as_str()?];
    let names = if reply["is"].as_str().is_some_and(|state| states.get(state).is_some()) {
        let effects = effects_of(reply).iter().filter(|effect| effect["line"] == error["line"]);
        let effects: Vec<_> = effects.collect();
        if let Some(words) = effects.iter().find_map(|effect| wrong_argument(effect)) {
            error["error"] = words.into();
        }
        effects.into_iter().flat_map(names_in).collect()
    } else {
        error[OF_STATE] = true.into();
        vec![&reply["is"]]
    };

    let tables = [states, &greeting["messages"], &greeting["records"], &greeting["timers"]];
    let declared = tables.into_iter().filter_map(Value::as_object).flat_map(serde_json::Map::keys);
    let known: Vec<&str> = declared.map(String::as_str).chain(WORK).collect();
    let is_unknown = |name: &&str| {
        setup.named(name).is_none() && !known.iter().any(|it| it.eq_ignore_ascii_case(name))
    };
    if let Some(name) = names.into_iter().filter_map(Value::as_str).find(is_unknown) {
        error[UNKNOWN_NAME] = name.into();
    }
    Some(error)
}

/// Returns the message body or the record of an effect.
fn content(effect: &Value) -> Option<&Value> {
    record_of(effect).or_else(|| effect.get("body"))
}

fn names_in(effect: &Value) -> impl Iterator<Item = &Value> {
    let names = ["dest", "arm", "disarm", "perform"].map(|key| &effect[key]);
    names.into_iter().chain(content(effect).map(|content| &content["type"]))
}

/// Describes a call of the kit whose effect is malformed. The core would describe the wire format,
/// which the learner has never seen.
fn wrong_argument(effect: &Value) -> Option<String> {
    if effect.as_object()?.keys().all(|key| key == "line" || key == "step") {
        return Some("The first argument of this call is missing or undefined.".into());
    }

    let kind = content(effect)?.get("type").filter(|kind| !kind.is_string())?;
    Some(format!("The type must be a string, but it is `{kind}`. Pass any fields after the type."))
}
