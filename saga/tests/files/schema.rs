//! Compares `docs/saga.schema.json` with the reader.

#[path = "../../../tests/stored_data/links/schema.rs"]
mod validator;

use coordinator_saga::{Assumptions, Model, TEMPLATES, read};
use saphyr_parser::{Event, Parser};
use serde_json::{Value, json};

use crate::{Random, native_fixes::random_saga};

/// Returns the schema without the pattern of durations, which the validator cannot evaluate.
fn schema() -> Value {
    let mut schema: Value =
        serde_json::from_str(include_str!("../../../docs/saga.schema.json")).unwrap();
    schema["$defs"]["duration"]["anyOf"][1].as_object_mut().unwrap().remove("pattern").unwrap();
    schema
}

/// Converts the next YAML value, or returns `None` at the end of a collection.
fn to_json(events: &mut dyn Iterator<Item = Event<'_>>) -> Option<Value> {
    match events.next()? {
        Event::Scalar(text, ..) => {
            Some(serde_json::from_str(&text).unwrap_or_else(|_| json!(text)))
        }
        Event::SequenceStart(..) => Some(std::iter::from_fn(|| to_json(events)).collect()),
        Event::MappingStart(..) => {
            let entry = || Some((to_json(events)?.as_str()?.to_owned(), to_json(events)?));
            Some(std::iter::from_fn(entry).collect())
        }
        Event::SequenceEnd | Event::MappingEnd => None,
        _ => to_json(events),
    }
}

fn error(saga: &Value) -> Option<String> {
    match read(&saga.to_string(), &Assumptions::default()).map(|mut it| it.machines.remove(0).model)
    {
        Err(error) | Ok(Model::Invalid(error)) => Some(error.message),
        Ok(_) => None,
    }
}

#[test]
fn valid_files_match_the_schema() {
    let templates = TEMPLATES.iter().filter(|template| template.file_name.ends_with(".saga.yaml"));
    let templates = templates.map(|template| {
        let mut events = Parser::new_from_str(template.source).map(|event| event.unwrap().0);
        to_json(&mut events).unwrap()
    });
    let (schema, mut random) = (schema(), Random(1));
    let generated = (0..50).map(|_| random_saga(&mut random));
    for saga in templates.chain(generated.inspect(|it| assert_eq!(error(it), None))) {
        assert_eq!(validator::check(&schema, &saga), Ok(()));
    }
}

#[test]
fn both_reject_a_wrong_value() {
    let top = [
        ("version", json!(2)),
        ("steps", json!(["A"])),
        ("defaults", json!({ "pivot": true })),
        ("services", json!("S")),
        ("compensate", json!("none")),
        ("handover", json!({ "retries": 1 })),
        ("deadline", json!({ "compensate": "none" })),
        ("cancellation", json!({ "compensate": "all" })),
    ];
    let steps = [
        json!({ "retries": -1 }),
        json!({ "retries": "often" }),
        json!({ "timeout": 0 }),
        json!({ "pivot": "maybe" }),
        json!({ "after": {} }),
        json!({ "compensation": { "name": "B", "after": [] } }),
    ];
    for (key, value) in top.into_iter().chain(steps.map(|it| ("steps", json!({ "A": it })))) {
        let mut saga = json!({ "version": 1, "steps": { "A": null } });
        saga[key] = value;
        assert!(validator::check(&schema(), &saga).is_err() && error(&saga).is_some(), "{saga}");
    }
}

#[test]
fn both_have_the_same_keys() {
    let unknown = json!({ "zzz": 1 });
    for (pointer, saga) in [
        ("", json!({ "steps": 1, "zzz": 1 })),
        ("/$defs/step", json!({ "version": 1, "steps": { "A": unknown } })),
        ("/$defs/policy", json!({ "version": 1, "steps": 1, "defaults": unknown })),
        (
            "/properties/handover/anyOf/1",
            json!({ "version": 1, "steps": { "A": null }, "handover": unknown }),
        ),
        (
            "/$defs/step/properties/compensation/anyOf/1",
            json!({ "version": 1, "steps": { "A": { "compensation": unknown } } }),
        ),
    ] {
        let (schema, message) = (schema(), error(&saga).unwrap());
        let mut keys: Vec<&str> =
            message.split_once("the keys are").unwrap().1.split('`').skip(1).step_by(2).collect();
        let mut listed: Vec<&String> =
            schema.pointer(pointer).unwrap()["properties"].as_object().unwrap().keys().collect();
        keys.sort_unstable();
        listed.sort();
        assert_eq!(listed, keys);
    }
}
