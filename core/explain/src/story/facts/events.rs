//! Finds the notes, crashes and messages among the events of a run.

use coordinator_engine::{
    event::Event,
    trace::{Fate, MessageView, Trace},
};
use coordinator_protocols::protocol::{Note, ProcessId, ProcessSet};

pub(crate) const fn note_of(event: &Event) -> Option<Note> {
    if let Event::Noted { note, .. } = event { Some(*note) } else { None }
}

pub(crate) const fn is_parked(event: &Event) -> bool {
    matches!(event, Event::Noted { note: Note::Parked { .. }, .. })
}

/// Returns whether a note reports a client's read or write of a key.
pub(crate) fn is_access(note: Note, by: ProcessId, wanted: u8, writes: bool) -> bool {
    match note {
        Note::Read { transaction, key, .. } => (transaction, key, false) == (by.0, wanted, writes),
        Note::Wrote { transaction, key } => (transaction, key, true) == (by.0, wanted, writes),
        _ => false,
    }
}

/// Returns the processes that crash in these events.
pub(crate) fn crashed(events: &[Event]) -> ProcessSet {
    let crashes = events.iter().filter(|event| matches!(event, Event::Crashed { .. }));
    crashes.filter_map(Event::process).collect()
}

/// Returns the message that a step acts on.
pub(crate) fn message_at(trace: &Trace, step: u32) -> Option<&MessageView> {
    trace.messages.get(trace.events_of(step).iter().find_map(Event::message)?.index())
}

/// Returns the messages that a process has received before the step `end`, in the order of sending.
pub(crate) fn inbox(trace: &Trace, id: ProcessId, end: u32) -> impl Iterator<Item = &MessageView> {
    let own = trace.messages.iter().filter(move |message| message.to == id);
    own.filter(move |message| matches!(message.fate, Fate::Received(at) if at < end))
}
