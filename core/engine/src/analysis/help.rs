//! Finds who could end the wait of a blocked process without a repair.
//!
//! The verdict, the cause and the twins say that a process "must wait" only if this module finds nobody
//! who can help.

use alloc::{format, string::String, vec::Vec};

use coordinator_protocols::{
    protocol::{Note, OutcomeStatus, ProcessId, ProcessSet, WorkOutcome},
    vocabulary::commit::Keyword,
};

use super::{
    shortage::{Shortage, has_site_quorums, majority, peers, quorate, reachable},
    stored_votes::StoredVotes,
    verdict::Bound,
};
use crate::{event::Event, snapshot::Snapshot, trace::Trace};

/// The maximum number of groups whose help is described.
const MAX_GROUPS: usize = 3;

/// Running processes that some blocked ones can reach, and what they could do for them.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Help {
    means: Means,
    helpers: ProcessSet,
    waiting: ProcessSet,
    /// Whether a message between them needs another process to pass it on.
    is_indirect: bool,
    /// The processes that the waiting ones have asked, unless a helper is among them.
    asked: ProcessSet,
}

/// The ways to help, the most direct first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Means {
    Knows,
    /// The helpers are in doubt, but not blocked.
    WillKnow,
    HasNotVoted,
    /// A coordinator of 2PC is still collecting the votes.
    HasNotDecided,
    /// A coordinator of 2PC has no record of the transaction.
    Presumes,
    /// The helpers reach a majority of the acceptors.
    Elects,
    /// The helpers reach a quorum of Q3PC or E3PC, but the model has run out of elections.
    Retries,
    /// The helpers count as aborted, but only because their logs are empty. They cannot help, and a
    /// reader needs to be told why.
    HasForgotten,
}

impl Help {
    /// Returns the most direct help for each connected group of the `blocked` processes that has any.
    pub fn all(trace: &Trace, cursor: u32, blocked: ProcessSet) -> Vec<Self> {
        let is_spent = has_site_quorums(&trace.scenario) && Bound::reached(trace, cursor).is_some();
        let moment = Moment { trace, cursor, now: trace.snapshot(cursor), is_spent };
        if trace.setup.is_replicated() {
            return moment.between_groups(blocked).into_iter().collect();
        }

        let mut all = Vec::new();
        let mut rest = blocked;
        while let Some(first) = rest.into_iter().next() {
            let group = reachable(&trace.setup, &moment.now, first);
            let waiting = rest.intersection(group);
            rest = rest.without(group);

            if trace.setup.script.transactions.is_empty() {
                all.extend(moment.best(group, waiting, &|id| moment.means(id)));
                continue;
            }
            for client in trace.setup.leaders() {
                let shards = waiting.into_iter().filter(|id| moment.is_prepared(*id, client));
                all.extend(moment.best(group, shards.collect(), &|id| moment.of_shard(id, client)));
            }
        }
        all.dedup();
        all.truncate(MAX_GROUPS);
        all
    }

    /// Returns whether these processes could end the wait, rather than only seem able to.
    pub fn is_real(&self) -> bool {
        self.means != Means::HasForgotten
    }

    /// Returns whether only a limit of the model withholds this help.
    pub const fn is_beyond_model(self) -> bool {
        matches!(self.means, Means::Elects | Means::Retries)
    }

    /// Returns a sentence without its full stop.
    pub fn words(self, trace: &Trace) -> String {
        let setup = &trace.of_groups().setup;
        let who = setup.display_names(self.helpers);
        let agree = |one, many| if self.helpers.len() == 1 { one } else { many };
        let offer = match self.means {
            Means::Knows => agree("knows the outcome and could", "know the outcome and could"),
            Means::WillKnow => "will learn the outcome and could",
            Means::HasNotVoted => agree(
                "has not voted, so it could abort and",
                "have not voted, so they could abort and",
            ),
            Means::HasNotDecided => "has not decided, so it could abort and",
            Means::Presumes => "has no record, so it could presume the outcome and",
            Means::Elects => {
                return format!(
                    "{who} can reach a majority of the acceptors, so the published protocol would elect a leader that decides"
                );
            }
            Means::Retries => {
                return format!(
                    "{who} can reach a majority, so the published protocol would hold another election"
                );
            }
            Means::HasForgotten => {
                let lack = if is_2pc(trace) {
                    agree(
                        "it has no record, and cannot rule out that it only read",
                        "they have no records, and cannot rule out that they only read",
                    )
                } else {
                    agree("it has no record of its vote", "they have no records of their votes")
                };
                return format!("{who} cannot help: {lack}");
            }
        };

        let route = if self.is_indirect { " through another process" } else { "" };
        let obstacle = if self.asked.is_empty() {
            "does not pass the outcome on".into()
        } else {
            format!("asks only {}", setup.display_names(self.asked))
        };
        let waiting = setup.display_names(self.waiting);
        format!("{who} {offer} tell {waiting}{route}, but this protocol {obstacle}")
    }
}

fn is_2pc(trace: &Trace) -> bool {
    trace.scenario.info().id == "2pc"
}

/// A run after some steps.
struct Moment<'a> {
    trace: &'a Trace,
    cursor: u32,
    now: Snapshot,
    /// Whether a site of Q3PC or E3PC has run out of elections.
    is_spent: bool,
}

impl Moment<'_> {
    fn events(&self) -> impl Iterator<Item = &Event> {
        self.trace.events_until(self.cursor).iter()
    }

    /// Returns the members of a group that have the most direct means to help.
    fn best(
        &self,
        group: ProcessSet,
        waiting: ProcessSet,
        means_of: &dyn Fn(ProcessId) -> Option<Means>,
    ) -> Option<Help> {
        if waiting.is_empty() {
            return None;
        }

        let setup = &self.trace.setup;
        let means = group.into_iter().filter_map(means_of).min()?;
        let mut helpers: ProcessSet =
            group.into_iter().filter(|id| means_of(*id) == Some(means)).collect();
        // A majority is best described from those who wait for it.
        if !helpers.intersection(waiting).is_empty() {
            helpers = helpers.intersection(waiting);
        } else if means != Means::HasForgotten {
            helpers = self.nearest(helpers, waiting);
        }

        let is_apart = |id| peers(setup, &self.now, id).intersection(helpers).is_empty();
        let mut asked = self.asked_by(waiting);
        if !setup.is_built_in() || !asked.intersection(helpers).is_empty() {
            asked = ProcessSet::EMPTY;
        }
        Some(Help {
            means,
            helpers,
            waiting,
            is_indirect: waiting.into_iter().any(is_apart),
            asked,
        })
    }

    /// Returns the replicated participants that know the outcome, and the blocked ones that could
    /// hear and store it.
    fn between_groups(&self, blocked: ProcessSet) -> Option<Help> {
        let (setup, now) = (&self.trace.setup, &self.now);
        let groups = self.trace.of_groups().snapshot(self.cursor);
        let leadership = self.trace.leadership(self.cursor);
        let is_near = |waiting: ProcessId, helper: ProcessId| {
            let leader = leadership.leader_of(helper);
            let mut own = quorate(setup, now, waiting).into_iter();
            leader.is_some_and(|leader| own.any(|id| peers(setup, now, id).contains(leader)))
        };
        let knows = |id: &ProcessId| {
            let status = groups.status(*id).map(|status| status.outcome_status);
            matches!(status, Some(OutcomeStatus::Decided(_)))
        };

        let knowing: ProcessSet = setup.workers().into_iter().filter(knows).collect();
        let helps = |waiting| knowing.into_iter().filter(move |id| is_near(waiting, *id));
        let helpers: ProcessSet = blocked.into_iter().flat_map(helps).collect();
        let waiting = blocked.into_iter().filter(|id| helps(*id).next().is_some()).collect();
        let asked = setup.leaders();
        (!helpers.is_empty()).then_some(Help {
            means: Means::Knows,
            helpers,
            waiting,
            is_indirect: false,
            asked,
        })
    }

    /// Returns the helpers that have a link to all of the waiting processes, or else to some. If
    /// none has, it returns them all.
    fn nearest(&self, helpers: ProcessSet, waiting: ProcessSet) -> ProcessSet {
        let links = || waiting.into_iter().map(|id| peers(&self.trace.setup, &self.now, id));
        let to_all = links().fold(helpers, ProcessSet::intersection);
        let to_some = links().fold(ProcessSet::EMPTY, ProcessSet::union).intersection(helpers);
        [to_all, to_some].into_iter().find(|near| !near.is_empty()).unwrap_or(helpers)
    }

    fn asked_by(&self, waiting: ProcessSet) -> ProcessSet {
        let inquiries = self.trace.messages.iter().filter(|message| {
            waiting.contains(message.from)
                && message.sent_in < self.cursor
                && Keyword::of(&message.name) == Some(Keyword::Inquiry)
        });
        inquiries.map(|message| message.to).collect()
    }

    /// Returns the votes that a process has sent, each with its receiver.
    fn votes(&self, id: ProcessId) -> impl Iterator<Item = (ProcessId, WorkOutcome)> {
        self.events().filter_map(move |event| match *event {
            Event::Sent { from, to, vote: Some(vote), .. } if from == id => Some((to, vote)),
            _ => None,
        })
    }

    /// Returns what a process of a commit protocol could do.
    fn means(&self, id: ProcessId) -> Option<Means> {
        let Self { trace, cursor, ref now, is_spent } = *self;
        let setup = &trace.setup;
        let is_worker = setup.workers().contains(id);
        let coordinates_2pc = !is_worker && is_2pc(trace);
        let reaches_majority = || {
            let reached = peers(setup, now, id).intersection(setup.acceptors());
            reached.len() >= majority(setup.acceptors().len())
        };

        match now.processes[id.index()].status.outcome_status {
            OutcomeStatus::Decided(_) if !is_worker || !self.may_have_forgotten(id) => {
                Some(Means::Knows)
            }
            OutcomeStatus::InDoubt if !trace.blocked_at(cursor).contains(id) => {
                Some(Means::WillKnow)
            }
            OutcomeStatus::Undecided if is_worker && self.votes(id).next().is_none() => {
                Some(Means::HasNotVoted)
            }
            OutcomeStatus::Undecided if coordinates_2pc => Some(Means::HasNotDecided),
            OutcomeStatus::NotInvolved if coordinates_2pc => Some(Means::Presumes),
            _ if StoredVotes::applies(setup) && reaches_majority() => Some(Means::Elects),
            _ if is_spent && Shortage::of(trace, now, id).is_none() => Some(Means::Retries),
            OutcomeStatus::Decided(_) => Some(Means::HasForgotten),
            _ => None,
        }
    }

    /// Returns whether a participant counts as aborted only because it restarted with an empty log,
    /// although the others may have committed. In 2PC, it cannot rule out a read-only vote.
    fn may_have_forgotten(&self, id: ProcessId) -> bool {
        let has_consented = || self.votes(id).any(|(_, vote)| vote != WorkOutcome::Refused);
        self.now.processes[id.index()].log.is_empty()
            && self.events().any(|event| *event == Event::Recovered { process: id })
            && (is_2pc(self.trace) || has_consented())
    }

    fn has_noted(&self, shard: ProcessId, is_match: &dyn Fn(Note) -> bool) -> bool {
        self.events().any(|event| {
            matches!(*event, Event::Noted { process, note } if process == shard && is_match(note))
        })
    }

    fn has_ended(&self, shard: ProcessId, client: ProcessId) -> bool {
        self.has_noted(
            shard,
            &|note| matches!(note, Note::Ended { transaction, .. } if transaction == client.0),
        )
    }

    fn is_prepared(&self, shard: ProcessId, client: ProcessId) -> bool {
        self.votes(shard).any(|vote| vote == (client, WorkOutcome::Done))
            && !self.has_ended(shard, client)
    }

    /// Returns what a process of a store could do for the transaction of a client. A shard's status
    /// covers all of its transactions, so this reads its notes.
    fn of_shard(&self, id: ProcessId, client: ProcessId) -> Option<Means> {
        let status = self.now.processes[id.index()].status.outcome_status;
        let is_write =
            |note| matches!(note, Note::Wrote { transaction, .. } if transaction == client.0);

        if self.has_ended(id, client)
            || (id == client && matches!(status, OutcomeStatus::Decided(_)))
        {
            Some(Means::Knows)
        } else if self.is_prepared(id, client) {
            let is_free = !self.trace.blocked_at(self.cursor).contains(id);
            (is_free && status == OutcomeStatus::InDoubt).then_some(Means::WillKnow)
        } else {
            let has_voted = self.votes(id).any(|(to, _)| to == client);
            (!has_voted && status != OutcomeStatus::InDoubt && self.has_noted(id, &is_write))
                .then_some(Means::HasNotVoted)
        }
    }
}
