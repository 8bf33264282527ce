//! Generates the JSON Schema of scenario files from their Rust types.
//!
//! This module is compiled only for tests, to keep it out of the web app. The tests compare its
//! output with `docs/scenario.schema.json`, which
//! `COORDINATOR_UPDATE=1 cargo test --profile quick --lib schema` regenerates.

use alloc::{borrow::Cow, collections::BTreeMap, string::String, vec::Vec};

use coordinator_protocols::protocol::{
    BROADCAST_SHIFT, OptionKind, READ_BACK, REFUSALS, WorkOutcome,
};
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde_json::{Map, Value as Json, json};

use super::{VERSION, Vote};
use crate::registry::ProtocolId;

pub(super) fn version(_: &mut SchemaGenerator) -> Schema {
    json_schema!({ "const": VERSION })
}

/// Returns the ids of protocols and variants, each with its name.
pub(super) fn protocols(_: &mut SchemaGenerator) -> Schema {
    // Whether this build plays programs makes no difference to what a file may be.
    let mut names = BTreeMap::from([
        ("design", "Service design"),
        ("lab", "Protocol from the Lab"),
        ("program", "Recorded program"),
        ("workflow", "Saga workflow"),
    ]);
    for info in ProtocolId::all().map(ProtocolId::info) {
        names.insert(info.id, info.name);
        names.extend(info.variants.iter().map(|variant| (variant.id, variant.name)));
    }
    let each: Vec<Json> =
        names.into_iter().map(|(id, name)| json!({ "const": id, "title": name })).collect();
    json_schema!({ "oneOf": each })
}

/// Returns the schema for the options of all protocols. An id may have different values in different protocols. The
/// schema allows all of them, but the reader accepts only those of the file's protocol.
pub(super) fn options(_: &mut SchemaGenerator) -> Schema {
    let mut values: BTreeMap<&str, Vec<Json>> = BTreeMap::new();
    for option in ProtocolId::all().flat_map(|protocol| protocol.info().options).chain([
        &REFUSALS,
        &READ_BACK,
        &BROADCAST_SHIFT,
    ]) {
        let own = match option.kind {
            OptionKind::Choice(choices) => choices
                .iter()
                .map(|choice| json!({ "const": choice.id, "title": choice.name }))
                .collect(),
            OptionKind::Number { least, greatest } => {
                Vec::from([json!({ "type": "integer", "minimum": least, "maximum": greatest })])
            }
        };
        let all = values.entry(option.id).or_default();
        let new: Vec<Json> = own.into_iter().filter(|value| !all.contains(value)).collect();
        all.extend(new);
    }
    let properties: Map<String, Json> =
        values.into_iter().map(|(id, all)| (id.into(), json!({ "anyOf": all }))).collect();
    json_schema!({ "type": "object", "properties": properties, "additionalProperties": false })
}

impl JsonSchema for Vote {
    fn schema_name() -> Cow<'static, str> {
        "Vote".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({ "enum": Self::ALL.map(WorkOutcome::id) })
    }
}

#[cfg(test)]
mod tests {
    use alloc::string::ToString;
    use std::{env, fs};

    use schemars::schema_for;

    use super::super::File;

    const PATH: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs/scenario.schema.json");

    #[test]
    fn the_schema_is_that_of_the_types() {
        let mut schema = serde_json::to_string_pretty(&schema_for!(File)).expect("it is JSON");
        schema.push('\n');
        assert!(!schema.contains("::"), "a description names something of Rust");
        if ["COORDINATOR_UPDATE", "UPDATE_SCHEMA"].iter().any(|name| env::var_os(name).is_some()) {
            fs::write(PATH, &schema).expect("the file can be written");
        }
        let kept = fs::read_to_string(PATH).unwrap_or_else(|error| error.to_string());
        assert!(
            schema == kept,
            "docs/scenario.schema.json is not the schema of the types any more: \
             COORDINATOR_UPDATE=1 cargo test --profile quick --lib schema"
        );
    }
}
