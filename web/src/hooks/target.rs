//! Tags elements with the process, message or link they show, so that one listener can serve a
//! whole drawing.

use coordinator_engine::{event::MessageId, trace::Trace};
use coordinator_protocols::protocol::{ProcessId, Setup};
use wasm_bindgen::JsCast as _;
use web_sys::{Element, Event};

use crate::run::store::{MenuRequest, Selection};

/// The attribute that holds a target.
pub(crate) const ATTRIBUTE: &str = "data-target";

/// The attribute in which the label of several messages lists them.
pub(crate) const SHARED: &str = "data-shared";

/// Encodes a selection as a value of [`ATTRIBUTE`].
pub(crate) fn code(target: Selection) -> String {
    match target {
        Selection::None => String::new(),
        Selection::Process(process) => format!("p{}", process.0),
        Selection::Message(message) => format!("m{}", message.0),
        Selection::Link(a, b) => format!("l{}-{}", a.0, b.0),
    }
}

/// Encodes messages as a value of [`SHARED`].
pub(crate) fn list(messages: &[MessageId]) -> String {
    messages.iter().map(|id| code(Selection::Message(*id)) + " ").collect()
}

/// Returns the request for the menu of a target's element, at a position in the window.
pub(crate) fn request(target: Selection, element: &Element, x: i32, y: i32) -> MenuRequest {
    let message = |code| match parse(code)? {
        Selection::Message(id) => Some(id),
        Selection::None | Selection::Process(_) | Selection::Link(..) => None,
    };
    let list = element.get_attribute(SHARED);
    let shared = list.as_ref().map(|list| list.split(' ').filter_map(message).collect());
    MenuRequest { target, x, y, shared }
}

/// Parses a value of [`ATTRIBUTE`].
pub(crate) fn parse(code: &str) -> Option<Selection> {
    let rest = code.get(1..)?;
    match code.get(..1)? {
        "p" => rest.parse().ok().map(|id| Selection::Process(ProcessId(id))),
        "m" => rest.parse().ok().map(|id| Selection::Message(MessageId(id))),
        "l" => {
            let (a, b) = rest.split_once('-')?;
            Some(Selection::Link(ProcessId(a.parse().ok()?), ProcessId(b.parse().ok()?)))
        }
        _ => None,
    }
}

/// Returns the target that an event hit, and its element.
pub(crate) fn of(event: &Event) -> Option<(Selection, Element)> {
    let hit: Element = event.target()?.dyn_into().ok()?;
    let element = hit.closest(&format!("[{ATTRIBUTE}]")).ok()??;
    let target = parse(&element.get_attribute(ATTRIBUTE)?)?;
    Some((target, element))
}

/// Returns the display name of a target, with its name in files and goals if that differs.
pub(crate) fn name(trace: &Trace, target: Selection) -> String {
    let setup: &Setup = &trace.setup;
    match target {
        Selection::None => String::new(),
        Selection::Process(process) => {
            let (name, short) = (setup.display_name(process), setup.name(process));
            let short = if name == short { String::new() } else { format!(" ({short})") };
            format!("Process {name}{short}, {}", setup.role_name(process))
        }
        Selection::Message(message) => match trace.messages.get(message.index()) {
            Some(message) => {
                let label = setup.message_label(&message.name);
                let real = if *label == *message.name {
                    String::new()
                } else {
                    format!(" ({})", message.name)
                };
                let (from, to) = (setup.display_name(message.from), setup.display_name(message.to));
                format!("Message {label}{real} from {from} to {to}")
            }
            None => "Message".into(),
        },
        Selection::Link(a, b) => {
            format!("Link between {} and {}", setup.display_name(a), setup.display_name(b))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_target_survives_its_attribute() {
        for target in [
            Selection::Process(ProcessId(7)),
            Selection::Message(MessageId(12_345)),
            Selection::Link(ProcessId(0), ProcessId(64)),
        ] {
            assert_eq!(parse(&code(target)), Some(target));
        }
        assert_eq!(parse(""), None);
        assert_eq!(parse("ü1"), None);
        assert_eq!(parse("p999"), None);
    }
}
