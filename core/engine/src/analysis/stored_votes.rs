//! The votes that the acceptors of Paxos Commit hold, and the values that they have chosen.
//!
//! A value is chosen for a participant once a majority of the acceptors has accepted it in one
//! ballot. It stays chosen whatever they accept or forget later, so the result depends on the whole
//! run up to the cursor.
//!
//! ```
//! use coordinator_engine::{analysis::stored_votes::StoredVotes, scenario, simulate::simulate};
//!
//! let trace = simulate(&scenario::entry("paxos-commit-two-leaders").unwrap().scenario());
//! let votes = StoredVotes::at(&trace, trace.len()).unwrap();
//! let chosen = votes.chosen(trace.setup.named("p2").unwrap());
//! assert_eq!((chosen.len(), chosen[0].is_yes, chosen[0].ballot), (1, false, 2));
//! ```

use alloc::{collections::BTreeMap, vec::Vec};

use coordinator_protocols::{
    num::bounded,
    protocol::{
        Decision, FactValue, OutcomeStatus, ProcessId, ProcessSet, Purpose, Role, Setup, Status,
        WorkOutcome,
    },
    vocabulary::paxos::{PaxosMessage, facts, leading},
};

use crate::{
    event::{Event, MessageId, Planned},
    fault::Fault,
    trace::Trace,
};

/// The state of the consensus on each participant's vote, at one cursor.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StoredVotes {
    acceptors: Vec<(ProcessId, Acceptor)>,
    leaders: Vec<Leader>,
    /// Everything that each acceptor has ever accepted.
    acceptances: Vec<(ProcessId, Values)>,
    /// The votes that the participants have sent.
    cast: Values,
    /// The values that each message asks an acceptor to accept.
    proposals: BTreeMap<MessageId, Values>,
}

/// A value for one participant in one ballot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Vote {
    /// The ballot. In ballot 0, a participant proposes its own vote.
    pub ballot: u8,
    /// Whether the value is `prepared` rather than `aborted`.
    pub is_yes: bool,
}

/// The way in which an acceptor has a vote.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Custody {
    /// It has received the vote. It is writing it, or waits for the others so that one write stores
    /// them all.
    Received,
    /// It has confirmed the vote, which is not yet in its log.
    Unsaved,
    /// The vote is in its log.
    Stored,
    /// It had accepted the vote, and has lost it.
    Lost,
}

/// An acceptor.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Acceptor {
    /// The ballot below which it accepts nothing.
    pub promised: u8,
    /// A ballot that it had promised when it accepted a lower one.
    pub broken_promise: Option<u8>,
    /// Whether it has lost records that were on disk.
    pub lost_log: bool,
    /// Whether it crashed after confirming votes and before writing them.
    pub lost_unsaved: bool,
    /// Whether it has restarted.
    pub has_restarted: bool,
    stored: Values,
    received: Values,
    unsaved: Values,
    lost: Values,
    /// The values that it accepts if it confirms the message that it is handling.
    offered: Values,
    records: u32,
    /// Its promise and its values at each length of its log.
    saved: Vec<(u32, u8, Values)>,
}

/// A leader.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Leader {
    /// The process.
    pub id: ProcessId,
    /// The leader's activity, or its last one if it is down.
    pub activity: Activity,
    /// The last ballot that it started.
    pub ballot: Option<u8>,
    proposal: Values,
    /// The role of the process whose message it handled last.
    informant: Option<Role>,
}

/// The activity of a leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Activity {
    /// It does nothing until a participant asks for the outcome.
    Spare,
    /// It waits for the result of ballot 0.
    Collecting,
    /// It has asked for the votes, and the acceptors report them to the participants (Faster Paxos
    /// Commit).
    Asked,
    /// It asks the acceptors for their promises and their votes (phase 1).
    Reading,
    /// It asks the acceptors to accept its values (phase 2).
    Proposing,
    /// It has given up its ballot for a higher one.
    Overtaken,
    /// It has concluded the outcome from the acceptors' confirmations.
    Decided(Decision),
    /// It has aborted because a participant sent it a NO vote.
    Refused,
    /// The other leader has told it the outcome.
    Told(Decision),
}

/// The values of several participants in one ballot.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Values {
    ballot: u8,
    yes: ProcessSet,
    no: ProcessSet,
}

impl StoredVotes {
    /// Returns whether a run is of the built-in Paxos Commit. The variables of a program have no
    /// known meaning.
    pub fn applies(setup: &Setup) -> bool {
        setup.is_built_in() && !setup.acceptors().is_empty()
    }

    /// Returns the state after `cursor` steps, or `None` unless the run is of the built-in Paxos
    /// Commit.
    pub fn at(trace: &Trace, cursor: u32) -> Option<Self> {
        let setup = Some(&trace.setup).filter(|it| Self::applies(it))?;
        let acceptor = |id| (id, Acceptor::default());
        let leader = |id| Leader {
            id,
            activity: Activity::Spare,
            ballot: None,
            proposal: Values::default(),
            informant: None,
        };
        let mut votes = Self {
            acceptors: setup.acceptors().into_iter().map(acceptor).collect(),
            leaders: setup.leaders().into_iter().map(leader).collect(),
            acceptances: Vec::new(),
            cast: Values::default(),
            proposals: BTreeMap::new(),
        };

        for event in trace.events_until(cursor.min(trace.len())) {
            votes.apply(trace, event);
        }
        Some(votes)
    }

    /// Returns the acceptors.
    pub fn acceptors(&self) -> &[(ProcessId, Acceptor)] {
        &self.acceptors
    }

    /// Returns the leaders, the initial one first.
    pub fn leaders(&self) -> &[Leader] {
        &self.leaders
    }

    /// Returns the size of a majority of the acceptors.
    pub const fn quorum(&self) -> usize {
        self.acceptors.len() / 2 + 1
    }

    /// Returns whether the vote that a participant has sent is YES, or `None` if it has sent none.
    pub fn cast_by(&self, participant: ProcessId) -> Option<bool> {
        self.cast.of(participant).map(|it| it.is_yes)
    }

    /// Returns whether a majority has accepted this value in this ballot, at any time so far.
    pub fn has_quorum(&self, participant: ProcessId, vote: Vote) -> bool {
        let same =
            self.acceptances.iter().filter(|(_, values)| values.of(participant) == Some(vote));
        same.map(|(id, _)| *id).collect::<ProcessSet>().len() as usize >= self.quorum()
    }

    /// Returns the values that are chosen for a participant, each with the first ballot that chose
    /// it. There are two only if Paxos's rules were broken.
    pub fn chosen(&self, participant: ProcessId) -> Vec<Vote> {
        let mut chosen: Vec<Vote> = Vec::new();
        for vote in self.acceptances.iter().filter_map(|(_, values)| values.of(participant)) {
            let is_new = chosen.iter().all(|it| it.is_yes != vote.is_yes);
            if is_new && self.has_quorum(participant, vote) {
                chosen.push(vote);
            }
        }
        chosen
    }

    fn apply(&mut self, trace: &Trace, event: &Event) {
        let mut leader = self.leaders.iter_mut().find(|it| Some(it.id) == event.process());
        match (event, &mut leader) {
            (Event::Sent { message, from, vote: Some(vote), .. }, _) => {
                let voter = ProcessSet::one(*from);
                let values = if *vote == WorkOutcome::Done {
                    Values { yes: voter, ..Values::default() }
                } else {
                    Values { no: voter, ..Values::default() }
                };
                self.cast = self.cast.and(values);
                self.proposals.insert(*message, values);
            }
            (Event::Sent { message, .. }, Some(leader)) => {
                self.proposals.insert(*message, leader.proposal);
            }
            (Event::Duplicated { message, copy }, _) => {
                let values = self.proposals.get(message).copied().unwrap_or_default();
                self.proposals.insert(*copy, values);
            }
            (Event::Received { message, .. }, Some(leader)) => {
                let sender = trace.messages[message.index()].from;
                leader.informant = Some(trace.setup.processes[sender.index()].role);
            }
            (Event::Changed { status, .. }, Some(leader)) => leader.change(status),
            _ => {}
        }

        let Some((id, acceptor)) =
            self.acceptors.iter_mut().find(|it| Some(it.0) == event.process())
        else {
            return;
        };
        let proposal = event.message().and_then(|it| self.proposals.get(&it));
        acceptor.apply(&trace.setup, event, proposal.copied().unwrap_or_default());
        for values in [acceptor.stored, acceptor.unsaved] {
            if !values.is_empty() && !self.acceptances.contains(&(*id, values)) {
                self.acceptances.push((*id, values));
            }
        }
    }
}

impl Acceptor {
    /// Returns the acceptor's latest vote for a participant.
    pub fn vote(&self, participant: ProcessId) -> Option<(Vote, Custody)> {
        [
            (self.unsaved, Custody::Unsaved),
            (self.stored, Custody::Stored),
            (self.received, Custody::Received),
            (self.lost, Custody::Lost),
        ]
        .into_iter()
        .find_map(|(values, custody)| Some((values.of(participant)?, custody)))
    }

    fn apply(&mut self, setup: &Setup, event: &Event, proposal: Values) {
        match event {
            Event::Received { .. } if proposal.ballot > 0 => self.offered = proposal,
            Event::Received { .. } => self.offered = self.stored.and(self.received).and(proposal),
            // A new state becomes visible when it is written, so an earlier confirmation is the
            // only sign of it.
            Event::Sent { name, .. } if !self.offered.is_empty() && self.offered != self.stored => {
                if let Some(PaxosMessage::Stored(_)) = setup.paxos_message(name) {
                    self.unsaved = self.offered;
                }
            }
            Event::Planned { plan, .. }
                if plan.iter().any(|it| matches!(it, Planned::Write { .. }))
                    && !self.offered.is_empty() =>
            {
                self.received = self.offered;
            }
            Event::Recovered { .. } => self.has_restarted = true,
            // The record counts even if a crash prevents the new state from being seen.
            Event::Wrote { purpose: Purpose::Accept, forced: true, .. } => {
                self.stored = self.offered;
                self.unsaved = Values::default();
                self.records += 1;
            }
            Event::Wrote { .. } => self.records += 1,
            Event::Changed { status, .. } if status.state != Status::RECOVERING => {
                let stored = Values::read(
                    status,
                    facts::ACCEPTED_BALLOT,
                    facts::ACCEPTED_YES,
                    facts::ACCEPTED_NO,
                );
                let promised = number(status, facts::PROMISED);
                if promised < self.promised {
                    self.broken_promise = Some(self.promised);
                }

                self.stored = stored;
                self.promised = promised;
                // A NO vote is accepted at once, so only YES votes wait.
                self.received =
                    Values { yes: processes(status, facts::RECEIVED), ..Values::default() };
                (self.unsaved, self.offered) = Default::default();
                self.saved.push((self.records, self.promised, stored));
            }
            Event::Crashed { lost_records, .. } => {
                if !self.unsaved.is_empty() {
                    self.lost = self.unsaved;
                    self.lost_unsaved = true;
                }
                (self.received, self.unsaved, self.offered) = Default::default();
                self.records = self.records.saturating_sub(*lost_records);
            }
            Event::Fault { fault: Fault::LoseLog(_), .. } => self.set_back(0),
            Event::Fault { fault: Fault::SetBackLog { records, .. }, .. } => {
                self.set_back((*records).into());
            }
            _ => {}
        }
    }

    fn set_back(&mut self, records: u32) {
        self.lost_log |= records < self.records;
        self.records = self.records.min(records);
        self.saved.retain(|(length, ..)| *length <= records);
        if !self.stored.is_empty() {
            self.lost = self.stored;
        }
        (_, self.promised, self.stored) = self.saved.last().copied().unwrap_or_default();
    }
}

impl Leader {
    /// Returns the participants for which the leader is proposing Abort.
    pub const fn proposed_aborts(&self) -> ProcessSet {
        self.proposal.no
    }

    fn change(&mut self, status: &Status) {
        self.proposal =
            Values::read(status, facts::BALLOT, facts::PROPOSES_YES, facts::PROPOSES_NO);
        self.activity = match (status.outcome_status, &*status.state) {
            (OutcomeStatus::Decided(decision), _) => match self.informant {
                Some(Role::Acceptor) => Activity::Decided(decision),
                Some(Role::Participant) => Activity::Refused,
                _ => Activity::Told(decision),
            },
            (OutcomeStatus::NotInvolved, leading::VOTING) => Activity::Asked,
            (_, leading::INITIAL | leading::VOTING) => Activity::Collecting,
            (_, leading::PHASE_1) => Activity::Reading,
            (_, leading::PHASE_2) => Activity::Proposing,
            (_, leading::SUPERSEDED) => Activity::Overtaken,
            _ => Activity::Spare,
        };

        if self.activity == Activity::Reading {
            self.ballot = Some(self.proposal.ballot);
        }
    }
}

impl Values {
    /// Reads the values from the facts with these names.
    fn read(status: &Status, ballot: &str, yes: &str, no: &str) -> Self {
        Self {
            ballot: number(status, ballot),
            yes: processes(status, yes),
            no: processes(status, no),
        }
    }

    const fn is_empty(self) -> bool {
        self.yes.is_empty() && self.no.is_empty()
    }

    fn of(self, participant: ProcessId) -> Option<Vote> {
        let is_yes = self.yes.contains(participant);
        (is_yes || self.no.contains(participant)).then_some(Vote { ballot: self.ballot, is_yes })
    }

    /// Merges two sets of values, with `later` taking precedence.
    const fn and(self, later: Self) -> Self {
        Self {
            ballot: later.ballot,
            yes: self.yes.without(later.no).union(later.yes),
            no: self.no.without(later.yes).union(later.no),
        }
    }
}

fn fact<'a>(status: &'a Status, name: &str) -> Option<&'a FactValue> {
    status.facts.iter().find(|it| it.name == name).map(|it| &it.value)
}

fn number(status: &Status, name: &str) -> u8 {
    if let Some(FactValue::Number(number)) = fact(status, name) { bounded(*number) } else { 0 }
}

fn processes(status: &Status, name: &str) -> ProcessSet {
    if let Some(FactValue::Processes(set)) = fact(status, name) { *set } else { ProcessSet::EMPTY }
}
