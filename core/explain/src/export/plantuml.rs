//! Exports a run as a PlantUML sequence diagram.

use alloc::{format, string::String};
use core::fmt::Write;

use coordinator_engine::trace::Trace;

use super::sequence::{Arrow, Line, escaped, lane, lines};

/// Writes the diagram, with messages in sending order. A lost message ends in a cross and shows the
/// cause.
pub(super) fn plantuml(trace: &Trace) -> String {
    let mut text = String::from("@startuml\n");
    let mut put = |line: core::fmt::Arguments<'_>| {
        writeln!(text, "{line}").expect("a string takes every text");
    };

    let title = plain(&trace.scenario.notes.title);
    let mut rest = title.chars();
    if title.contains(|it: char| it.is_ascii_alphanumeric()) {
        put(format_args!("title {title}"));
    } else if let Some(first) = rest.next() {
        // PlantUML rejects a title without a letter or a digit, and an escape has both.
        put(format_args!("title {}{}", escape(first.into()), rest.as_str()));
    }
    for id in trace.setup.ids() {
        match (lane(trace, id), trace.setup.display_name(id)) {
            (name, shown) if name == shown => put(format_args!("participant {name}")),
            (name, shown) => put(format_args!("participant \"{}\" as {name}", plain(shown))),
        }
    }

    for line in lines(trace) {
        match line {
            Line::Message { from, to, arrow, is_dotted, words } => {
                let dots = if is_dotted { "-" } else { "" };
                let arrow = match arrow {
                    Arrow::Received => "->",
                    Arrow::Lost => "->x",
                    Arrow::InFlight => "->>",
                };
                put(format_args!("{from} {dots}{arrow} {to} : {}", plain(&words)));
            }
            Line::Note { from, to, words } if from == to => {
                put(format_args!("note over {from} : {}", plain(&words)));
            }
            Line::Note { from, to, words } => {
                put(format_args!("note over {from}, {to} : {}", plain(&words)));
            }
        }
    }

    put(format_args!("@enduml"));
    text
}

fn plain(text: &str) -> String {
    escaped(text, escape)
}

fn escape(code: u32) -> String {
    format!("<U+{code:04X}>")
}
