//! Parses the `scenario` argument.

use coordinator_engine::{
    registry::ProtocolId,
    scenario::{Draft, Link, Scenario, entry},
};
use coordinator_input::{Kind, clean, repair_link};
use wasm_bindgen::prelude::*;

use crate::text;

/// The number of participants of a protocol that is given by name.
const PARTICIPANTS: u8 = 3;

/// Returns the failure-free run of a protocol or variant, unless a library run has the same name.
pub(crate) fn protocol(scenario: &JsValue) -> Option<Draft> {
    let name = scenario.as_string().filter(|name| entry(name.trim()).is_none())?;
    let (protocol, variant) = ProtocolId::variant(name.trim())?;
    Some(Draft {
        options: protocol.info().options_of(variant),
        ..Draft::new(protocol, PARTICIPANTS)
    })
}

/// Returns whether the argument is the name of a protocol, even if a library run shares it.
pub(crate) fn names_protocol(scenario: &JsValue) -> bool {
    scenario.as_string().is_some_and(|name| ProtocolId::variant(name.trim()).is_some())
}

/// Parses a link, a link's code, the name of a library run or protocol, or a scenario file as text or as an object.
pub(crate) fn read(scenario: &JsValue) -> Result<Link, JsError> {
    if let Some(draft) = protocol(scenario) {
        return Ok(Link::new(draft.build()?));
    }
    let given = scenario.as_string().map(|text| cleaned(&text));
    match &given {
        Some(link) if !link.trim_start().starts_with('{') => {
            return Ok(Link::parse(&repair_link(link))?);
        }
        _ => {}
    }
    let file = given.or_else(|| scenario.is_object().then(|| text(scenario)).flatten());
    let file = file.ok_or_else(|| {
        JsError::new(
            "a scenario must be a link, a code, the name of a library run or a protocol, or an object in the shape \
                of a scenario file",
        )
    })?;
    Ok(Link::new(Scenario::from_json(&file)?))
}

/// Returns whether [`read`] takes its argument for a scenario file.
pub(crate) fn is_file(scenario: &JsValue) -> bool {
    scenario.as_string().is_none_or(|text| cleaned(&text).trim_start().starts_with('{'))
}

fn cleaned(text: &str) -> String {
    // Node's `readFile` keeps a byte order mark.
    let text = text.trim_start_matches('\u{feff}');
    clean(text, Kind::Scenario, |text| Scenario::from_json(text).is_ok()).into_owned()
}
