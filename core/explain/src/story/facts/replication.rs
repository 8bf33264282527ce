//! Finds what each replica does in a step of a replicated run.

use alloc::{format, string::String, vec, vec::Vec};

use coordinator_engine::{
    event::{Event, Loss},
    trace::{MessageView, Trace},
};
use coordinator_protocols::{
    protocol::{Note, ProcessId, ProcessSet, Purpose, TimerKind, WorkOutcome},
    two_phase::replicated::{Clause, Wait},
    vocabulary::replication::{EMPTY_LOG, ReplicaMessage, Within},
};

/// Something that a replica does. A record is the last one of a log, or the name of an empty log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Deed<'a> {
    /// A timer of two-phase commit fires.
    TimesOut(Wait),
    /// It sends a message to another group.
    Sends {
        name: &'a str,
        vote: Option<WorkOutcome>,
        again: bool,
    },
    /// A leader forces a record of two-phase commit on its own disk.
    Logs(&'a str),
    /// A leader sends its log to its followers.
    Copies {
        record: &'a str,
        again: bool,
    },
    /// A follower forces its leader's log.
    Stores(&'a str),
    /// A leader learns that a majority has its record.
    Chooses(&'a str),
    /// A leader ignores another group's message, because it is storing a record.
    IsBusy(&'a str),
    Probes,
    /// A leader answers a probe or a pre-vote.
    Reassures,
    Canvasses,
    Agrees,
    /// It has a pre-vote, but the model has no further term.
    HasNoTerm,
    Stands {
        term: u8,
    },
    Promises,
    /// A candidate has won, and forces the log that it will lead with.
    Adopts {
        record: &'a str,
        has_asked: bool,
    },
    /// A majority has stored a new leader's log.
    TakesOver {
        term: u8,
        record: &'a str,
    },
    /// It tells a replica that its term is over.
    Refuses,
    StepsDown,
    /// A message that it sent is lost.
    Loses(Loss),
}

/// A deed, with the index of its step, its replica and the receiver of its message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Act<'a> {
    pub(crate) step: u32,
    pub(crate) by: ProcessId,
    pub(crate) to: Option<ProcessId>,
    pub(crate) deed: Deed<'a>,
}

/// Returns the acts of a run, in order.
pub(crate) fn acts(trace: &Trace) -> Vec<Act<'_>> {
    let mut acts = Vec::new();
    // The first clause that each replica has applied to its latest input.
    let mut clauses = vec![None; trace.setup.processes.len()];
    let mut citations = trace.citations.chunk_by(|a, b| (a.0, a.1) == (b.0, b.1)).peekable();

    for step in 0..trace.len() {
        let mut is_input = ProcessSet::EMPTY;
        while let Some([(_, id, first), ..]) = citations.next_if(|chunk| chunk[0].0 == step) {
            clauses[id.index()] = Some(first.clause);
            is_input.insert(*id);
        }

        for event in trace.events_of(step) {
            let message = event.message().map(|id| &trace.messages[id.index()]);
            let Some(by) = event.process().or_else(|| message.map(|it| it.from)) else { continue };
            let is_old = matches!(event, Event::Received { .. }) && !is_input.contains(by);
            let clause = clauses[by.index()].filter(|_| !is_old);

            let reader = Reader { trace, step, clause };
            let deed = reader.deed(event, message);
            let to = message.map(|message| message.to).filter(|to| *to != by);
            acts.extend(deed.map(|deed| Act { step, by, to, deed }));
        }
    }
    acts
}

/// Returns the last record that a replica has forced of its group's log before `cursor`.
pub(crate) fn stored(trace: &Trace, id: ProcessId, cursor: u32) -> Option<&str> {
    trace.events_until(cursor).iter().rev().find_map(|event| match event {
        Event::Wrote { process, name, purpose, forced: true }
            if *process == id && *purpose != Purpose::Promise =>
        {
            Some(&**name)
        }
        _ => None,
    })
}

/// Reads the events of one step at one replica.
#[derive(Clone, Copy)]
struct Reader<'a> {
    trace: &'a Trace,
    step: u32,
    clause: Option<u8>,
}

impl<'a> Reader<'a> {
    fn follows(self, clause: Clause) -> bool {
        self.clause == Some(clause.into())
    }

    fn has(self, is_match: impl Fn(&Event) -> bool) -> bool {
        self.trace.events_of(self.step).iter().any(is_match)
    }

    fn deed(self, event: &'a Event, message: Option<&'a MessageView>) -> Option<Deed<'a>> {
        let within = message.and_then(|message| self.trace.setup.replica_message(&message.name));
        match (event, within) {
            (Event::TimedOut { timer, .. }, _) => Wait::at(timer.kind)
                .filter(|wait| {
                    matches!(wait, Wait::Votes | Wait::Acks | Wait::Request | Wait::Decision)
                })
                .map(Deed::TimesOut),
            (Event::Sent { name, vote, again, .. }, None) => {
                Some(Deed::Sends { name, vote: *vote, again: *again })
            }
            (Event::Sent { again, .. }, Some(within)) => self.sent(within, *again),
            (Event::Wrote { name, purpose, forced: true, .. }, _)
                if *purpose != Purpose::Promise =>
            {
                Some(self.wrote(name))
            }
            (Event::Received { .. }, Some(within)) => self.received(within),
            (Event::Received { .. }, None) if self.follows(Clause::Busy) => {
                message.map(|message| Deed::IsBusy(&message.name))
            }
            (Event::Noted { note: Note::StepsDown, .. }, _) => Some(Deed::StepsDown),
            // Nobody misses the news that nothing is left to do.
            (Event::Lost { .. }, Some(Within { kind: ReplicaMessage::Settled, .. })) => None,
            (Event::Lost { why, .. }, _) => Some(Deed::Loses(*why)),
            _ => None,
        }
    }

    fn sent(self, Within { kind, term, record }: Within<'a>, again: bool) -> Option<Deed<'a>> {
        Some(match kind {
            ReplicaMessage::Store => {
                Deed::Copies { record: record?, again: again && self.follows(Clause::StoreAgain) }
            }
            ReplicaMessage::Probe => Deed::Probes,
            ReplicaMessage::Alive => Deed::Reassures,
            ReplicaMessage::Settled if self.follows(Clause::Reassure) => Deed::Reassures,
            ReplicaMessage::PreVote => Deed::Canvasses,
            ReplicaMessage::PreVoteOk => Deed::Agrees,
            ReplicaMessage::Elect => Deed::Stands { term },
            ReplicaMessage::Promise => Deed::Promises,
            ReplicaMessage::Newer => Deed::Refuses,
            ReplicaMessage::Stored | ReplicaMessage::Settled => return None,
        })
    }

    fn wrote(self, record: &'a str) -> Deed<'a> {
        if self.follows(Clause::Store) {
            Deed::Stores(record)
        } else if self.follows(Clause::Lead) || self.follows(Clause::Stand) {
            Deed::Adopts { record, has_asked: self.follows(Clause::Lead) }
        } else {
            Deed::Logs(record)
        }
    }

    fn received(self, Within { term, record, .. }: Within<'a>) -> Option<Deed<'a>> {
        if self.follows(Clause::Chosen) {
            let is_new = self.has(|it| matches!(it, Event::Noted { note: Note::Leads { .. }, .. }));
            let record = record?;
            return Some(if is_new {
                Deed::TakesOver { term, record }
            } else {
                Deed::Chooses(record)
            });
        }
        let plans = self.has(|event| matches!(event, Event::Planned { .. }));
        (self.follows(Clause::Stand) && !plans).then_some(Deed::HasNoTerm)
    }
}

/// Names a log by its last record.
pub(crate) fn quoted(record: &str) -> String {
    if record == EMPTY_LOG { "an empty log".into() } else { format!("“{record}”") }
}
