//! Describes a request for a lock that another transaction holds in the built-in key-value store.

use alloc::{format, string::String};

use super::reaction::Reaction;
use crate::{
    analysis::verdict::key,
    event::Event,
    protocol::{Note, ProcessId, ProcessSet, vocabulary::commit::Keyword},
    trace::Trace,
};

/// A lock that a shard did not grant at once.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Conflict {
    shard: ProcessId,
    /// The step of the request.
    step: u32,
    transaction: u8,
    key: u8,
    is_refused: bool,
}

impl Conflict {
    /// Returns the conflict in a shard's reaction, if any.
    pub(super) fn of(trace: &Trace, reaction: &Reaction<'_>) -> Option<Self> {
        if trace.setup.has_source() || trace.setup.script.transactions.is_empty() {
            return None;
        }
        let (shard, step) = (reaction.process, reaction.step);
        reaction.events.iter().find_map(|(_, event)| match **event {
            Event::Noted { note: Note::Waits { transaction, key }, .. } => {
                Some(Self { shard, step, transaction, key, is_refused: false })
            }
            Event::Sent { ref name, to, .. } if Keyword::of(name) == Some(Keyword::Die) => {
                let (_, wanted) = reaction.message(trace)?.name.split_once(' ')?;
                let key = (0..=u8::MAX).find(|it| key(trace, *it) == wanted)?;
                Some(Self { shard, step, transaction: to.0, key, is_refused: true })
            }
            _ => None,
        })
    }

    pub(super) fn words(self, trace: &Trace) -> String {
        let (setup, shard) = (&trace.setup, self.shard);
        let (who, key) = (setup.display_name(ProcessId(self.transaction)), key(trace, self.key));
        let (holders, verb) = self.holders(trace);
        let mut lock = format!("the lock on {key}");
        if !holders.is_empty() {
            lock = format!("{lock}, which {} had {verb}", setup.display_names(holders));
        }
        if self.is_refused {
            return format!("{} refused {who} {lock}", setup.display_name(shard));
        }
        let until = self.release(trace, holders).unwrap_or_default();
        format!("{who} had to wait for {lock}{until}")
    }

    /// Returns the unfinished transactions that had written the key, or else those that had read it.
    fn holders(self, trace: &Trace) -> (ProcessSet, &'static str) {
        let (mut readers, mut writers) = (ProcessSet::EMPTY, ProcessSet::EMPTY);
        for note in notes(trace.events_until(self.step), self.shard) {
            match note {
                Note::Read { transaction, key, .. } if key == self.key => {
                    readers.insert(ProcessId(transaction));
                }
                Note::Wrote { transaction, key } if key == self.key => {
                    writers.insert(ProcessId(transaction));
                }
                Note::Ended { transaction, .. } | Note::Undid { transaction } => {
                    readers.remove(ProcessId(transaction));
                    writers.remove(ProcessId(transaction));
                }
                _ => {}
            }
        }
        let own = ProcessSet::one(ProcessId(self.transaction));
        let (readers, writers) = (readers.without(own), writers.without(own));
        if writers.is_empty() { (readers, "read") } else { (writers, "written") }
    }

    /// Returns a clause for the end of a holder, if the shard granted the lock right after it.
    fn release(self, trace: &Trace, of: ProcessSet) -> Option<String> {
        let later = &trace.events[trace.events_until(self.step).len()..];
        let is_granted = |note: &Note| match *note {
            Note::Read { transaction, key, .. } | Note::Wrote { transaction, key } => {
                (transaction, key) == (self.transaction, self.key)
            }
            _ => false,
        };
        let all = || notes(later, self.shard);
        let (before, _) = all().zip(all().skip(1)).find(|(_, next)| is_granted(next))?;
        let Note::Ended { transaction, decision } = before else { return None };
        let (id, ended) = (ProcessId(transaction), trace.scenario.info().past_tense(decision));
        of.contains(id).then(|| format!(", until {} {ended}", trace.setup.display_name(id)))
    }
}

fn notes(events: &[Event], id: ProcessId) -> impl Iterator<Item = Note> {
    events.iter().filter_map(move |event| match *event {
        Event::Noted { process, note } if process == id => Some(note),
        _ => None,
    })
}
