//! Exports a run as a Mermaid sequence diagram.

use alloc::{format, string::String};
use core::fmt::Write;

use coordinator_engine::trace::Trace;

use super::sequence::{Arrow, Line, escaped, lane, lines};

/// Writes the diagram, with messages in sending order. A lost message ends in a cross and shows the
/// cause.
pub(super) fn mermaid(trace: &Trace) -> String {
    let mut text = String::from("sequenceDiagram\n");
    let title = &trace.scenario.notes.title;
    if !title.is_empty() {
        put(&mut text, format_args!("title {}", plain(title)));
    }
    for id in trace.setup.ids() {
        match (lane(trace, id), trace.setup.display_name(id)) {
            (name, shown) if name == shown => put(&mut text, format_args!("participant {name}")),
            (name, shown) => put(&mut text, format_args!("participant {name} as {}", plain(shown))),
        }
    }
    for line in lines(trace) {
        match line {
            Line::Message { from, to, arrow, is_dotted, words } => {
                let dots = if is_dotted { "-" } else { "" };
                let arrow = match arrow {
                    Arrow::Received => "->>",
                    Arrow::Lost => "-x",
                    Arrow::InFlight => "-)",
                };
                put(&mut text, format_args!("{from}{dots}{arrow}{to}: {}", plain(&words)));
            }
            Line::Note { from, to, words } if from == to => {
                put(&mut text, format_args!("Note over {from}: {}", plain(&words)));
            }
            Line::Note { from, to, words } => {
                put(&mut text, format_args!("Note over {from},{to}: {}", plain(&words)));
            }
        }
    }
    text
}

fn put(text: &mut String, line: core::fmt::Arguments<'_>) {
    writeln!(text, "    {line}").expect("a string takes every text");
}

fn plain(text: &str) -> String {
    escaped(text, |code| format!("#{code};"))
}
