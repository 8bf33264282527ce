//! Collects the facts needed to check atomic commitment properties from the events of a run.

use alloc::{vec, vec::Vec};

use coordinator_protocols::protocol::{
    Decision, Names, Note, OutcomeStatus, ProcessId, ProcessSet, ProtocolInfo, Purpose, Role,
    Setup, Status, WorkOutcome,
};

use super::{
    NonTriviality,
    votes::{Votes, has_read_vote},
};
use crate::{
    analysis::verdict::{
        Summary, Unfinished, decisions::DecisionTimes, disturbance::Disturbance, faults::Faults,
    },
    event::Event,
    heap,
    leadership::Leadership,
    program::SetupExt,
};

/// The facts observed so far, including the process and step at which each violation first
/// occurred.
///
/// A violation that depends on more than one process must also be added to [`Summary`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(in super::super) struct Observations {
    pub(in super::super) decisions: Vec<DecisionTimes<u32>>,
    pub(in super::super) faults: Faults,
    pub(in super::super) disturbance: Disturbance,
    pub(in super::super) leadership: Leadership,
    /// The participants that have voted YES and never decided.
    pub(in super::super) promised: ProcessSet,
    pub(super) votes: Votes,
    /// The declared meaning of each process's state.
    standings: Vec<OutcomeStatus>,
    /// The processes that are restarting and have not reported their recovered state yet.
    booting: ProcessSet,
    /// Whether the next change of state is the placeholder that every restart shows first. Its name
    /// does not identify it, because a program may use the same name.
    expects_placeholder: bool,
    /// The processes whose state has a presumption.
    presuming: ProcessSet,
    /// The processes that rely on a leader's presumption, because they have sent a leader a message
    /// while undecided. The leaves of a tree never do. Only a program that presumes starts with none.
    askers: ProcessSet,
    /// The leaders of a user's protocol that have logged a decision, but have never decided.
    logged_only: ProcessSet,
    /// The role of a process that has left with [an undeclared decision](super::super::BlindSpots::undeclared_decider).
    pub(in super::super) undeclared_decider: Option<Role>,
    /// The coordinators that keep a decision until it is acknowledged. After a crash, the log
    /// determines this again.
    keeping: ProcessSet,
    /// The processes that hold locks.
    pub(super) locking: ProcessSet,
    /// The participants that have prepared, have not voted yet, and have since shown a state
    /// without locks.
    unprotected: ProcessSet,
    /// An `unprotected` participant whose rows were overwritten. It must prepare again before
    /// voting YES.
    overwritten: Option<(ProcessId, u32)>,
    /// Whether a process aborted without a [valid reason](Self::excuse). Failures after the abort
    /// do not count.
    pub(super) aborted_needlessly: bool,
    pub(super) reversed: Option<(ProcessId, u32)>,
    /// A commit, and the participants that had not voted for it.
    pub(super) unfounded: Option<(ProcessId, u32, ProcessSet)>,
    /// A commit, and the participants whose votes did not match their work.
    pub(super) unprepared: Option<(ProcessId, u32, ProcessSet)>,
    /// A process that voted READ-ONLY although its local work was not read-only.
    pub(super) false_read: Option<(ProcessId, u32)>,
    pub(super) committed_lost_work: Option<(ProcessId, u32)>,
    /// A participant whose rows were written by another transaction while it was in doubt.
    pub(super) trespass: Option<(ProcessId, u32)>,
    /// A coordinator that forgot a decision other than its presumption, and the processes that were
    /// in doubt.
    pub(super) forgotten: Option<(ProcessId, u32, ProcessSet)>,
}

impl Observations {
    pub(in super::super) fn new(info: &ProtocolInfo, setup: &Setup) -> Self {
        let processes = setup.processes.len();
        let tracks_askers = setup.program.is_some() && !setup.declares_no_forgetting();
        Self {
            decisions: vec![DecisionTimes::NONE; processes],
            faults: Faults::default(),
            disturbance: Disturbance::new(info, processes),
            leadership: Leadership::new(setup),
            promised: ProcessSet::EMPTY,
            votes: Votes::default(),
            standings: setup.processes.iter().map(|process| first_standing(process.role)).collect(),
            booting: ProcessSet::EMPTY,
            expects_placeholder: false,
            presuming: ProcessSet::EMPTY,
            askers: setup.ids().filter(|_| !tracks_askers).collect(),
            logged_only: ProcessSet::EMPTY,
            undeclared_decider: None,
            keeping: ProcessSet::EMPTY,
            locking: ProcessSet::EMPTY,
            unprotected: ProcessSet::EMPTY,
            overwritten: None,
            aborted_needlessly: false,
            reversed: None,
            unfounded: None,
            unprepared: None,
            false_read: None,
            committed_lost_work: None,
            trespass: None,
            forgotten: None,
        }
    }

    /// Receives only the events that `Monitor::depends_on` accepts, or in a reduced search their `Monitor::essence`.
    pub(in super::super) fn observe(&mut self, setup: &Setup, event: &Event, step: u32) {
        self.faults.observe(event);
        self.disturbance.observe(event, step);
        if !setup.is_replicated() {
            return self.observe_transaction(setup, event, step);
        }

        // Replicas fail and time out, but only their groups vote, lock and decide.
        let mut leadership = core::mem::take(&mut self.leadership);
        leadership.observe(setup, event, &mut |it| self.observe_transaction(setup, &it, step));
        self.leadership = leadership;
    }

    fn observe_transaction(&mut self, setup: &Setup, event: &Event, step: u32) {
        let is_participant = |id: ProcessId| setup.processes[id.index()].role == Role::Participant;
        // The simulator hides the decisions of every process that has sent READ, so a false READ is
        // a violation by itself.
        let is_read_vote = matches!(event, Event::Sent { vote: Some(WorkOutcome::ReadOnly), .. });
        if is_read_vote || event.process().is_some_and(is_participant) {
            self.votes.observe(event);
        }

        match *event {
            Event::Planned { process, ref plan } if has_read_vote(setup, plan) => {
                self.votes.plan_read(process);
            }
            Event::Noted { process, note: Note::Keeps } => self.keeping.set(process, true),
            Event::Noted { process, note: Note::Forgot { presumption } } => {
                self.keeping.remove(process);
                self.presume(setup, process, presumption, step);
            }
            Event::Wrote { process, purpose: Purpose::Decision, .. }
                if !setup.is_built_in() && setup.leaders().contains(process) =>
            {
                self.logged_only.set(process, self.decisions[process.index()].first().is_none());
            }
            Event::Sent { from, vote: Some(WorkOutcome::Done), .. } if is_participant(from) => {
                self.promised.set(from, self.decisions[from.index()].first().is_none());
                let overwritten = self.overwritten.filter(|(id, _)| *id == from);
                self.trespass = self.trespass.or(overwritten);
                self.unprotected.remove(from);
                // A participant that left before its vote had promised nothing at that time.
                if self.standings[from.index()] == OutcomeStatus::NotInvolved {
                    self.leave(setup, from);
                }
            }
            Event::Sent { from, .. }
                if is_read_vote && !self.votes.truly_read_only().contains(from) =>
            {
                self.false_read.get_or_insert((from, step));
            }
            Event::WorkEnded { process, .. } => {
                self.unprotected.remove(process);
                self.overwritten.take_if(|(id, _)| *id == process);
            }
            Event::RivalWrote { process } if self.unprotected.contains(process) => {
                self.overwritten.get_or_insert((process, step));
            }
            Event::Changed { process, ref status, .. } => self.change(setup, process, status, step),
            Event::Crashed { process, .. } => self.keeping.set(process, false),
            Event::Recovered { .. } => self.expects_placeholder = true,
            // The placeholder of a restart shows no locks, even if the recovered state holds them.
            Event::RivalWrote { process }
                if self.in_doubt().without(self.booting).contains(process) =>
            {
                self.trespass.get_or_insert((process, step));
            }
            _ => {}
        }

        // A process that has decided needs no answer, and recording its messages would only add states.
        if let Event::Sent { from, to, .. } = *event
            && setup.processes[to.index()].role.leads()
            && (self.decisions[from.index()].first().is_none() || self.in_doubt().contains(from))
        {
            self.askers.insert(from);
        }
    }

    fn change(&mut self, setup: &Setup, process: ProcessId, status: &Status, step: u32) {
        let now = status.outcome_status;
        let was = core::mem::replace(&mut self.standings[process.index()], now);
        self.locking.set(process, status.locks);

        // The protocol did not choose the placeholder, so it must not count as an end of doubt.
        if core::mem::take(&mut self.expects_placeholder) {
            self.booting.insert(process);
            self.presuming.remove(process);
            return self.unprotected.set(process, false);
        }
        self.booting.remove(process);
        self.unprotected.set(process, !status.locks && self.votes.is_about_to_vote(process));

        // A program stops keeping its decision by leaving its `keeps` state, even without a note.
        if !setup.may_keep_decision(process, &status.state) {
            self.keeping.remove(process);
        }

        // A READ vote is not logged, so after a restart the voter may presume the wrong outcome.
        if let OutcomeStatus::Decided(decision) = now
            && !self.votes.has_left(process)
        {
            self.decide(setup, process, decision, step);
        }

        // The note of a presumption can precede the decision of its own handler, and a restart
        // with an empty log has no note. A change of a variable alone forgets nothing.
        let presumption = setup.presumption(process, &status.state);
        let is_entry = now != was || !self.presuming.contains(process);
        self.presuming.set(process, presumption.is_some());
        if is_entry && let Some(presumption) = presumption {
            self.presume(setup, process, presumption, step);
        }

        // Only a decision may end doubt, so a return to `Undecided` can hide a decision.
        let ends_doubt = (was, now) == (OutcomeStatus::InDoubt, OutcomeStatus::Undecided);
        if now == OutcomeStatus::NotInvolved || presumption.is_some() || ends_doubt {
            self.leave(setup, process);
        }
    }

    /// Records a process that acts as if the transaction were over, if it should have declared a
    /// decision first.
    fn leave(&mut self, setup: &Setup, process: ProcessId) {
        // A coordinator that has only heard NO may end undecided, because nobody needs the outcome.
        let is_needed = self.logged_only.contains(process) && !self.in_doubt().is_empty();
        // Only a built-in protocol is trusted to show each of its decisions in a state.
        if !setup.is_built_in() && (self.promised.contains(process) || is_needed) {
            let role = setup.processes[process.index()].role;
            self.undeclared_decider.get_or_insert(role);
        }
    }

    fn decide(&mut self, setup: &Setup, process: ProcessId, decision: Decision, step: u32) {
        self.promised.remove(process);
        self.logged_only.remove(process);
        // A repeated commit counts too, because the work may have been lost since the first.
        if decision == Decision::Commit && self.votes.lost_work.contains(process) {
            self.committed_lost_work.get_or_insert((process, step));
        }

        let made = &mut self.decisions[process.index()];
        if !made.record(decision, step) {
            return;
        }
        if made.commit.is_some() && made.abort.is_some() {
            self.reversed.get_or_insert((process, step));
        }

        if decision == Decision::Abort {
            self.aborted_needlessly |= self.excuse().is_none();
            return self.votes.roll_back(process);
        }

        let participants = setup.with_role(Role::Participant);
        // A participant that decides needs no message to vote, provided that no crash can lose its work.
        // If a last resource can lose its work, a run with a crash shows the harm.
        if self.votes.is_durable(process)
            || (participants.contains(process) && setup.is_last_resource(process))
        {
            self.votes.yes.insert(process);
        }
        let missing = participants.without(self.votes.yes).without(self.votes.read);
        for (first, set) in
            [(&mut self.unfounded, missing), (&mut self.unprepared, self.votes.untrue())]
        {
            if !set.is_empty() {
                first.get_or_insert((process, step, set));
            }
        }
    }

    /// Judges a process that now answers with a presumption. If a process that relies on it is
    /// still in doubt, the presumption must match the forgotten decision.
    fn presume(&mut self, setup: &Setup, process: ProcessId, presumption: Decision, step: u32) {
        // A search has no times, so it cannot tell which of two decisions came first. A reversal
        // violates stability instead.
        let made = self.decisions[process.index()];
        let is_contradicted = made.first().is_some() && made.of(presumption).is_none();
        let mut in_doubt = self.in_doubt();
        if setup.processes[process.index()].role.leads() {
            in_doubt = in_doubt.intersection(self.askers);
        }
        if is_contradicted && !in_doubt.is_empty() {
            self.forgotten.get_or_insert((process, step, in_doubt));
        }
    }

    fn processes_where(&self, predicate: &dyn Fn(usize) -> bool) -> ProcessSet {
        (0..).map(ProcessId).take(self.standings.len()).filter(|id| predicate(id.index())).collect()
    }

    fn in_doubt(&self) -> ProcessSet {
        self.processes_where(&|index| self.standings[index] == OutcomeStatus::InDoubt)
            .union(self.promised)
    }

    /// Returns the processes that still have to decide, including those that are in doubt again
    /// after a restart.
    pub(in super::super) fn undecided(&self) -> ProcessSet {
        let open = self.processes_where(&|index| {
            self.standings[index].is_open() && self.decisions[index].first().is_none()
        });
        open.without(self.votes.read).union(self.in_doubt())
    }

    pub(in super::super) fn unacknowledged(&self) -> Option<Unfinished> {
        Unfinished::of(Unfinished::AwaitsAcknowledgements, self.keeping)
    }

    /// Returns the processes that have ever made this decision.
    pub(in super::super) fn deciders(&self, decision: Decision) -> ProcessSet {
        self.processes_where(&|index| self.decisions[index].of(decision).is_some())
    }

    /// Returns the reason why the transaction need not commit, if there is one.
    pub(in super::super) const fn excuse(&self) -> Option<NonTriviality> {
        self.disturbance.excuse_with(self.votes.refused)
    }

    /// Assumes that every process but `id` is in doubt. See [`Summary`].
    pub(in super::super) fn isolate(&mut self, setup: &Setup, id: ProcessId) {
        self.promised = setup.ids().filter(|other| *other != id).collect();
        self.askers = self.askers.union(self.promised);
    }

    /// Returns the [`Summary`] facts of an [isolated](Self::isolate) process, and removes the
    /// violations that were recorded only because of the assumptions about the others.
    pub(in super::super) fn summarise(&mut self, setup: &Setup, id: ProcessId) -> u16 {
        let has_voted = self.votes.yes.union(self.votes.read).without(self.votes.untrue());
        let lacks_vote = setup.with_role(Role::Participant).without(has_voted).contains(id);
        let leads = setup.processes[id.index()].role.leads();
        let facts = [
            (Summary::COMMITTED, self.decisions[id.index()].commit.is_some()),
            (Summary::ABORTED, self.decisions[id.index()].abort.is_some()),
            (Summary::LACKS_VOTE, lacks_vote),
            (
                if leads { Summary::LEADER_FORGOT } else { Summary::FORGOT },
                self.forgotten.is_some(),
            ),
            (Summary::IN_DOUBT, self.in_doubt().contains(id)),
            (Summary::KEEPS, self.keeping.contains(id)),
            (Summary::PARTICIPANT_LEFT, self.undeclared_decider == Some(Role::Participant)),
            (Summary::COORDINATOR_LEFT, self.undeclared_decider.is_some_and(Role::leads)),
            (Summary::RELIES_ON_LEADER, self.in_doubt().intersection(self.askers).contains(id)),
        ];

        for violation in [&mut self.unfounded, &mut self.unprepared, &mut self.forgotten] {
            violation.take_if(|(_, _, culprits)| !culprits.contains(id));
        }

        facts.iter().filter(|(_, holds)| *holds).map(|(fact, _)| fact).sum()
    }

    #[cfg(feature = "reference-model")]
    pub(in super::super) fn forget_states(&mut self) {
        self.standings.fill(OutcomeStatus::Undecided);
        [self.keeping, self.locking, self.booting, self.unprotected] = [ProcessSet::EMPTY; 4];
        [self.presuming, self.logged_only] = [ProcessSet::EMPTY; 2];
        self.votes.forget_work();
    }

    pub(in super::super) fn rename(&mut self, names: &Names) {
        // The pattern has no `..`, so that a new field cannot be forgotten.
        let Self {
            decisions,
            faults,
            disturbance,
            // Replicated groups are never interchangeable.
            leadership: _,
            promised,
            votes,
            standings,
            booting,
            expects_placeholder: _,
            presuming,
            askers,
            logged_only,
            undeclared_decider: _,
            keeping,
            locking,
            unprotected,
            overwritten,
            aborted_needlessly: _,
            reversed,
            unfounded,
            unprepared,
            false_read,
            committed_lost_work,
            trespass,
            forgotten,
        } = self;
        *standings = names.reordered(standings);
        *decisions = names.reordered(decisions);
        votes.rename(names);
        disturbance.rename(names);

        let down = &mut faults.down;
        for set in
            [promised, booting, presuming, logged_only, unprotected, keeping, locking, askers, down]
        {
            *set = names.of_all(*set);
        }

        for (id, _) in
            [reversed, trespass, overwritten, false_read, committed_lost_work].into_iter().flatten()
        {
            *id = names.of(*id);
        }

        for (id, _, set) in [unfounded, unprepared, forgotten].into_iter().flatten() {
            *id = names.of(*id);
            *set = names.of_all(*set);
        }
    }

    /// Returns the bytes that this has allocated.
    pub(in super::super) fn heap_bytes(&self) -> usize {
        heap::of(&self.decisions)
            + heap::of(&self.standings)
            + self.disturbance.heap_bytes()
            + self.leadership.heap_bytes()
    }
}

/// A group has the id of its first replica, so the others never have a standing of their own.
const fn first_standing(role: Role) -> OutcomeStatus {
    if matches!(role, Role::Replica) {
        OutcomeStatus::NotInvolved
    } else {
        OutcomeStatus::Undecided
    }
}
