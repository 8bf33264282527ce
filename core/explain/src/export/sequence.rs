//! The language-independent content of a sequence diagram.

use alloc::{format, string::String, vec::Vec};

use coordinator_design::Design;
use coordinator_engine::{
    analysis::{consequences, narrate},
    event::{Event, Loss},
    trace::{Fate, MessageView, Trace},
};
use coordinator_protocols::protocol::ProcessId;

use super::design;
use crate::story::Explanation;

/// A line of a sequence diagram.
pub(super) enum Line<'a> {
    /// A message, placed where it was sent. One that is not counted has a dotted line.
    Message { from: &'a str, to: &'a str, arrow: Arrow, is_dotted: bool, words: String },
    /// A note over the lanes from one process to another, or over one lane.
    Note { from: &'a str, to: &'a str, words: String },
}

/// How the arrow of a message ends.
pub(super) enum Arrow {
    Received,
    Lost,
    InFlight,
}

/// Returns the lines of a run in order, with its author's notes after the steps that they belong
/// to.
pub(super) fn lines(trace: &Trace) -> Vec<Line<'_>> {
    let (mut lines, mut notes) = (Vec::new(), trace.notes().into_iter().peekable());
    for cursor in 0..=trace.len() {
        while let Some((_, text)) = notes.next_if(|(at, _)| *at <= cursor) {
            lines.extend(over_all(trace, text.into()));
        }
        lines.extend(trace.events_of(cursor).iter().filter_map(|event| line(trace, event)));
        if let Some((id, _, words)) = design::mark(trace, cursor) {
            lines.push(Line::Note { from: lane(trace, id), to: lane(trace, id), words });
        }
    }

    if trace.design_run().is_some() {
        lines.extend(over_all(trace, Explanation::of(trace).outcome));
    }
    for it in consequences::at_end(trace) {
        let process = lane(trace, it.process);
        lines.push(Line::Note { from: process, to: process, words: it.text });
    }

    lines
}

/// Returns the id of a process in a diagram. The name of a design's role could be a keyword there,
/// such as `Note`.
pub(super) fn lane(trace: &Trace, id: ProcessId) -> &str {
    const ROLES: [&str; Design::MAX_ROLES] = ["r1", "r2", "r3", "r4", "r5", "r6", "r7", "r8"];
    if trace.design_run().is_some() { ROLES[id.index()] } else { trace.setup.name(id) }
}

/// Replaces each character that a diagram language could read as markup with its `escape`.
pub(super) fn escaped(text: &str, escape: fn(u32) -> String) -> String {
    let (mut escaped, mut previous) = (String::new(), None);
    for character in text.chars().flat_map(super::printable) {
        // A single hyphen or full stop is plain text, but two of them, or one at the start, can be
        // markup.
        let is_plain = match character {
            '-' | '.' | '\'' => previous.is_some_and(|it| it != character),
            _ => !character.is_ascii_punctuation() || ",()?".contains(character),
        };
        if is_plain {
            escaped.push(character);
        } else {
            escaped.push_str(&escape(character.into()));
        }
        previous = Some(character);
    }
    escaped
}

fn line<'a>(trace: &'a Trace, event: &Event) -> Option<Line<'a>> {
    let words = match event {
        Event::Sent { message, .. } => {
            let message = &trace.messages[message.index()];
            let (arrow, remark) = match message.fate {
                Fate::Received(_) => (Arrow::Received, ""),
                Fate::Lost(_, Loss::Dropped) => (Arrow::Lost, " (dropped)"),
                Fate::Lost(_, Loss::Cut) => (Arrow::Lost, " (link cut)"),
                Fate::Lost(_, Loss::ReceiverDown) => (Arrow::Lost, " (receiver down)"),
                Fate::InFlight => (Arrow::InFlight, " (in flight)"),
            };
            return Some(sent(trace, message, arrow, remark));
        }
        Event::Duplicated { copy, .. } => {
            let copy = &trace.messages[copy.index()];
            return Some(sent(trace, copy, Arrow::InFlight, " (a copy)"));
        }
        Event::Delayed { message } => {
            let message = &trace.messages[message.index()];
            let (from, to) = (lane(trace, message.from), lane(trace, message.to));
            return Some(Line::Note { from, to, words: format!("{} is delayed", message.name) });
        }
        Event::Cut { from, to } => {
            let (from, to) = (trace.setup.display_names(*from), trace.setup.display_names(*to));
            return over_all(trace, format!("partition blocks messages from {from} to {to}"));
        }
        Event::Healed => return over_all(trace, "the network heals".into()),
        Event::Wrote { name, .. } if trace.design_run().is_some() => format!("saves {name}"),
        Event::Wrote { name: record, forced, .. } => {
            let how = if *forced { "forced" } else { "lazy" };
            format!("logs {} ({how})", trace.setup.record_label(record))
        }
        Event::Crashed { .. } => "crashes".into(),
        Event::Recovered { .. } => "recovers".into(),
        Event::Fault { fault, .. } => fault.kind().info().mark?.into(),
        Event::TimedOut { timer, .. } => narrate::timeout_in(trace, timer.kind),
        Event::Changed { .. } => {
            let info = trace.scenario.info();
            format!("{} {}", info.family.info().unit, info.past_tense(event.new_decision()?))
        }
        Event::RivalWaits { .. } => "another transaction waits for the locks".into(),
        Event::RivalWrote { .. } => "another transaction writes".into(),
        Event::Began
        | Event::Planned { .. }
        | Event::Received { .. }
        | Event::Lost { .. }
        | Event::WorkBegan { .. }
        | Event::WorkEnded { .. }
        | Event::Armed { .. }
        | Event::Disarmed { .. }
        | Event::Noted { .. } => return None,
    };

    let process = lane(trace, event.process()?);
    Some(Line::Note { from: process, to: process, words })
}

fn sent<'a>(trace: &'a Trace, message: &MessageView, arrow: Arrow, remark: &str) -> Line<'a> {
    let (from, to) = (lane(trace, message.from), lane(trace, message.to));
    let is_dotted = message.is_uncounted();
    let uncounted = if is_dotted { " (not counted)" } else { "" };
    let words = format!("{}{remark}{uncounted}", message.name);
    Line::Message { from, to, arrow, is_dotted, words }
}

fn over_all(trace: &Trace, words: String) -> Option<Line<'_>> {
    let (first, last) = (trace.setup.ids().next()?, trace.setup.ids().last()?);
    Some(Line::Note { from: lane(trace, first), to: lane(trace, last), words })
}
