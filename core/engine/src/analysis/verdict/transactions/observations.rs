//! Collects the facts needed to check concurrent transactions from the events of a run. Each
//! transaction is identified by its client.

use alloc::{vec, vec::Vec};

use coordinator_protocols::protocol::{
    self, Decision, Note, OutcomeStatus, ProcessId, ProcessSet, Role, Setup,
};

use super::{
    Anomaly, Judged, Occurrence, TransactionReason, anomaly,
    conflicts::{Access, Conflict, Operation},
    read_back::ReadBack,
    versions,
};
use crate::{
    analysis::verdict::{Unfinished, decisions::DecisionTimes, faults::Faults},
    event::Event,
    heap,
};

/// The index of `w` among the verbs of a script.
const WRITE: u8 = 1;
const UNREPORTED: &str = "The transaction committed, but one of its reads or writes was never reported or was lost in a crash.";
const INVENTED: &str =
    "The transaction reported reading a value from a transaction that did not write that key.";
const FORESEEN: &str = "The transaction reported reading its own value of a key before its script had written that key.";

/// The step and process of a first occurrence.
type First = (u32, ProcessId);

/// The facts on which the properties of concurrent transactions depend.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(in super::super) struct Observations {
    /// The first commit and abort of each transaction, at any process.
    pub(in super::super) ends: Vec<DecisionTimes<First>>,
    /// The operations on each key in execution order, sorted by key.
    history: Vec<(u8, Vec<Operation>)>,
    /// The first commit after a read of uncommitted data, as (reader, key, writer, step).
    pub(super) dirty: Option<(ProcessId, u8, ProcessId, u32)>,
    /// The processes that hold locks or are in doubt.
    pub(super) unfinished: ProcessSet,
    pub(in super::super) faults: Faults,
    /// Whether the store's reads may return an old version.
    is_multiversion: bool,
    /// The properties to evaluate.
    pub(in super::super) judged: Judged,
    /// The anomalies so far, sorted. Those that are not judged are left out, so that they do not
    /// add states to a search. None is ever removed, even if a shard later forgets or repeats an
    /// operation.
    pub(in super::super) occurrences: Vec<Occurrence>,
    /// The clients of a user's store that have entered a decided state.
    concluded: ProcessSet,
    /// The other clients of a user's store that are `not involved`.
    absent: ProcessSet,
    read_back: ReadBack,
}

/// The reads of one key by one transaction, by whose value they return.
#[derive(Clone, Copy, Default)]
struct Reads {
    own: usize,
    foreign: usize,
}

impl Observations {
    pub(in super::super) fn new(setup: &Setup) -> Self {
        Self {
            ends: vec![DecisionTimes::NONE; setup.script.transactions.len()],
            history: vec![],
            dirty: None,
            unfinished: ProcessSet::EMPTY,
            faults: Faults::default(),
            is_multiversion: versions::apply_to(setup),
            judged: Judged::by_default(setup),
            occurrences: vec![],
            concluded: ProcessSet::EMPTY,
            absent: ProcessSet::EMPTY,
            read_back: ReadBack::new(setup),
        }
    }

    /// Receives only the events that `Monitor::depends_on` accepts, or in a reduced search their `Monitor::essence`.
    pub(in super::super) fn observe(&mut self, setup: &Setup, event: &Event, step: u32) {
        let is_over = || self.unfinished().is_none() && self.faults.unrepaired().is_none();
        self.read_back = self.read_back.after(event, is_over);
        self.faults.observe(event);

        match event {
            // A message can show the state in which that client has booted.
            Event::Changed { process, .. } if self.read_back == ReadBack::Waiting(*process) => {}
            Event::Changed { process, status, .. } => {
                let is_client = setup.processes[process.index()].role == Role::Client;
                if is_client && let OutcomeStatus::Decided(decision) = status.outcome_status {
                    self.end(*process, decision, (step, *process));
                }
                if is_client && !setup.is_built_in() {
                    self.follow_client(*process, status.outcome_status);
                }
                let is_in_doubt = status.outcome_status == OutcomeStatus::InDoubt;
                self.unfinished.set(*process, status.locks || is_in_doubt);
            }
            Event::Noted { process, note } => self.noted(*process, *note, step),
            Event::Crashed { process, .. } => self.unfinished.set(*process, false),
            _ => {}
        }
    }

    fn follow_client(&mut self, client: ProcessId, now: OutcomeStatus) {
        if matches!(now, OutcomeStatus::Decided(_)) {
            self.concluded.insert(client);
        }
        let is_absent = now == OutcomeStatus::NotInvolved && !self.concluded.contains(client);
        self.absent.set(client, is_absent);
    }

    /// See [`BlindSpots::undeclared_decider`](super::super::BlindSpots::undeclared_decider).
    pub(in super::super) fn undeclared_decider(&self) -> Option<Role> {
        // A client may wait in such a state until its transaction begins.
        let has_begun = |client: ProcessId| {
            let mut operations = self.history.iter().flat_map(|(_, operations)| operations);
            operations.any(|it| it.by == client) || !self.undecided().contains(client)
        };
        self.absent.into_iter().any(has_begun).then_some(Role::Client)
    }

    /// Judges the read-back. Its reads count once it has committed, since a store may validate them then.
    pub(super) fn durability(&self) -> TransactionReason {
        let ReadBack::Begun(reader) = self.read_back else { return TransactionReason::NoWriteLost };
        if self.deciders(Decision::Abort).contains(reader) {
            return TransactionReason::ReadBackAborted { reader };
        }

        let committed = self.deciders(Decision::Commit);
        let stale = self.history.iter().find_map(|(key, operations)| {
            let last = versions::order(operations, committed).pop();
            operations.iter().find_map(|it| match it.access {
                Access::Read(found) if it.by == reader && found != last => {
                    Some(TransactionReason::StaleReadBack { reader, key: *key, found, last })
                }
                _ => None,
            })
        });
        stale.filter(|_| committed.contains(reader)).unwrap_or(TransactionReason::NoWriteLost)
    }

    fn noted(&mut self, at: ProcessId, note: Note, step: u32) {
        match note {
            Note::Read { transaction, key, of } => {
                let access = Access::Read(of.map(ProcessId));
                self.record_access(key, Operation { by: ProcessId(transaction), at, access }, step);
            }
            Note::Wrote { transaction, key } => {
                let access = Access::Write;
                self.record_access(key, Operation { by: ProcessId(transaction), at, access }, step);
            }
            // A committed transaction stays in the history, even if a shard forgets it.
            Note::Undid { transaction }
                if self.is_multiversion
                    && self.deciders(Decision::Commit).contains(ProcessId(transaction)) => {}
            Note::Undid { transaction } => {
                let lost = |it: &Operation| it.by == ProcessId(transaction) && it.at == at;
                self.history.iter_mut().for_each(|(_, key)| key.retain(|it| !lost(it)));
            }
            Note::Ended { transaction, decision } => {
                self.end(ProcessId(transaction), decision, (step, at));
            }
            Note::Keeps
            | Note::Leads { .. }
            | Note::StepsDown
            | Note::Forgot { .. }
            | Note::Waits { .. }
            | Note::Applied { .. }
            | Note::Compensated { .. }
            | Note::Settled { .. }
            | Note::Marked { .. }
            | Note::Unmarked { .. }
            | Note::Refused { .. }
            | Note::Parked { .. }
            | Note::Broken { .. } => {}
        }
    }

    fn record_access(&mut self, key: u8, operation: Operation, step: u32) {
        match self.history.binary_search_by_key(&key, |(key, _)| *key) {
            Ok(place) => self.history[place].1.push(operation),
            Err(place) => self.history.insert(place, (key, vec![operation])),
        }

        let reader = operation.by;
        let committed = self.deciders(Decision::Commit);
        if let Access::Read(Some(writer)) = operation.access
            && writer != reader
            && !committed.contains(writer)
        {
            let anomaly = Anomaly::DirtyRead;
            self.record_occurrence(Occurrence {
                anomaly,
                reader,
                writer,
                key,
                other_key: None,
                step,
            });
        }

        if committed.contains(reader) {
            self.find_anomalies(step);
        }
    }

    fn find_anomalies(&mut self, step: u32) {
        for found in anomaly::among_committed(&self.history, self.deciders(Decision::Commit), step)
        {
            self.record_occurrence(found);
        }
    }

    fn record_occurrence(&mut self, new: Occurrence) {
        let place =
            self.occurrences.binary_search_by_key(&new, |it| Occurrence { step: new.step, ..*it });
        if let (Err(place), true) = (place, self.judged.includes(new.anomaly.id())) {
            self.occurrences.insert(place, new);
        }
    }

    fn end(&mut self, transaction: ProcessId, decision: Decision, first: First) {
        let Some(made) = self.ends.get_mut(transaction.index()) else {
            return;
        };
        if made.record(decision, first) && decision == Decision::Commit {
            self.find_dirty_commit(transaction, first.0);
            self.find_anomalies(first.0);
        }
    }

    /// Records a violation if `reader`, which has just committed, read from an uncommitted writer.
    fn find_dirty_commit(&mut self, reader: ProcessId, step: u32) {
        let committed = self.deciders(Decision::Commit);
        for (key, operations) in &self.history {
            for operation in operations.iter().filter(|it| it.by == reader) {
                if let Access::Read(Some(writer)) = operation.access
                    && !committed.contains(writer)
                {
                    self.dirty.get_or_insert((reader, *key, writer, step));
                }
            }
        }
    }

    /// Returns the transactions for which any process has made this decision.
    pub(in super::super) fn deciders(&self, decision: Decision) -> ProcessSet {
        let ends = (0..).map(ProcessId).zip(&self.ends);
        ends.filter(|(_, made)| made.of(decision).is_some()).map(|(id, _)| id).collect()
    }

    pub(super) fn undecided(&self) -> ProcessSet {
        let ends = (0..).map(ProcessId).zip(&self.ends);
        let has_begun = |id| self.read_back != ReadBack::Waiting(id);
        ends.filter(|(id, made)| has_begun(*id) && made.first().is_none())
            .map(|(id, _)| id)
            .collect()
    }

    /// Returns the transactions that are undecided, or else the processes that still hold locks.
    pub(in super::super) fn unfinished(&self) -> Option<Unfinished> {
        Unfinished::of(Unfinished::Undecided, self.undecided())
            .or_else(|| Unfinished::of(Unfinished::KeepsLocks, self.unfinished))
    }

    /// Returns a transaction that was both committed and aborted, with the process and step of each
    /// decision.
    #[expect(clippy::type_complexity, reason = "two of the same")]
    pub(super) fn torn(&self) -> Option<(ProcessId, (ProcessId, u32), (ProcessId, u32))> {
        (0..).map(ProcessId).zip(&self.ends).find_map(|(id, made)| {
            let ((commit, one), (abort, other)) = (made.commit?, made.abort?);
            Some((id, (one, commit), (other, abort)))
        })
    }

    /// Returns a committed transaction that did not read its own write, and the key.
    pub(super) fn unseen(&self, setup: &Setup) -> Option<(ProcessId, u8)> {
        let committed = self.deciders(Decision::Commit);
        for (key, operations) in &self.history {
            let mut wrote = ProcessSet::EMPTY;
            for Operation { by, access, .. } in operations {
                match access {
                    Access::Write => {
                        wrote.insert(*by);
                    }
                    Access::Read(of) => {
                        let own = *of == Some(*by);
                        if committed.contains(*by) && wrote.contains(*by) && !own {
                            return Some((*by, *key));
                        }
                    }
                }
            }
        }
        self.against_script(setup, |due, reported| {
            reported.own < due.own && reported.foreign > due.foreign
        })
    }

    /// Returns a committed transaction of a user's store and a key for which `is_wrong` holds, given
    /// the reads that the script makes due and those that were reported. A store may report a buffered
    /// write late, so only the script tells which reads follow it.
    fn against_script(
        &self,
        setup: &Setup,
        is_wrong: fn(Reads, Reads) -> bool,
    ) -> Option<(ProcessId, u8)> {
        if setup.is_built_in() {
            return None;
        }

        for transaction in self.deciders(Decision::Commit) {
            for (key, operations) in &self.history {
                let script = setup.script.transactions[transaction.index()].iter();
                let (mut due, mut has_written) = (Reads::default(), false);
                for statement in script.filter(|statement| statement.object == *key) {
                    match (statement.verb == WRITE, has_written) {
                        (true, _) => has_written = true,
                        (false, true) => due.own += 1,
                        (false, false) => due.foreign += 1,
                    }
                }

                let mut reported = Reads::default();
                for operation in operations.iter().filter(|it| it.by == transaction) {
                    match operation.access {
                        Access::Read(writer) if writer == Some(transaction) => reported.own += 1,
                        Access::Read(_) => reported.foreign += 1,
                        Access::Write => {}
                    }
                }

                if is_wrong(due, reported) {
                    return Some((transaction, *key));
                }
            }
        }
        None
    }

    /// Returns a committed transaction whose reported operations cannot be judged, and the reason.
    /// A store that reported nothing would otherwise be serialisable.
    pub(in super::super) fn misreported(&self, setup: &Setup) -> Option<(ProcessId, &'static str)> {
        let committed = self.deciders(Decision::Commit);
        let count = |by, key, is_write| {
            let operations = self.history.iter().filter(|it| it.0 == key).flat_map(|it| &it.1);
            operations.filter(|it| it.by == by && (it.access == Access::Write) == is_write).count()
        };
        let is_alike = |one: &protocol::Operation, other: &protocol::Operation| {
            one.object == other.object && (one.verb == WRITE) == (other.verb == WRITE)
        };

        let scripts = (0..).map(ProcessId).zip(&setup.script.transactions);
        let mut scripts = scripts.filter(|(id, _)| committed.contains(*id));
        let incomplete = scripts.find(|(id, script)| {
            script.iter().any(|it| {
                // A user's store may buffer the writes of a key, and install only the last.
                let may_merge = it.verb == WRITE && !setup.is_built_in();
                let alike = script.iter().filter(|other| is_alike(other, it));
                count(*id, it.object, it.verb == WRITE) < if may_merge { 1 } else { alike.count() }
            })
        });

        let invented = self.history.iter().find_map(|(key, operations)| {
            operations.iter().find(|it| {
                matches!(it.access, Access::Read(Some(writer))
                    if committed.contains(it.by) && committed.contains(writer) && count(writer, *key, true) == 0)
            })
        });

        if let Some((id, _)) = incomplete {
            return Some((id, UNREPORTED));
        }
        if let Some(operation) = invented {
            return Some((operation.by, INVENTED));
        }
        let foreseen = self.against_script(setup, |due, reported| reported.foreign < due.foreign);
        foreseen.map(|(id, _)| (id, FORESEEN))
    }

    /// Returns the conflicts between committed transactions.
    pub(super) fn conflicts(&self) -> Vec<Conflict> {
        let committed = self.deciders(Decision::Commit);
        let mut found = vec![];
        for (key, operations) in &self.history {
            if self.is_multiversion {
                found.extend(versions::conflicts(*key, operations, committed));
                continue;
            }

            let mut before: Vec<Operation> = vec![];
            for later in operations.iter().copied().filter(|it| committed.contains(it.by)) {
                found.extend(before.iter().filter_map(|it| Conflict::between(*it, later, *key)));
                before.push(later);
            }
        }
        found
    }

    /// Returns the bytes that this has allocated.
    pub(in super::super) fn heap_bytes(&self) -> usize {
        let history = heap::of_nested(&self.history, |(_, operations)| heap::of(operations));
        history + heap::of(&self.ends) + heap::of(&self.occurrences)
    }
}
