//! A replica, which stores its leader's log, and stands for election if that leader falls silent.

use alloc::{boxed::Box, vec, vec::Vec};

use super::{
    Clause, Cx, Log, Message, Out, Record,
    Replication::{
        self, Alive, Elect, Newer, PreVote, PreVoteOk, Probe, Promise, Settled, Store, Stored,
    },
    Wait,
    leader::Leader,
    options::{Mistake, TERMS},
    peers,
};
use crate::{
    protocol::{Fact, FactValue, Input, Note, OutcomeStatus, ProcessId, ProcessSet, Status, Timer},
    two_phase,
    vocabulary::replication::{CANDIDATE, ELECTED, FOLLOWER, TERM},
};

/// The volatile state of a replica.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Replica {
    /// The newest term that the replica knows of.
    term: u8,
    /// The leader or candidate of that term, as far as this replica knows.
    pub(super) leader: ProcessId,
    log: Log,
    state: State,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum State {
    /// Follows, and has no reason to expect anything from the leader.
    Resting,
    /// Follows, and expects news from the leader.
    Watching,
    /// Follows, and has asked whether the leader is there.
    Probing,
    /// Has lost the leader, and asks for a pre-vote. It is spent if only the limit on terms has kept
    /// it from standing.
    Canvassing {
        is_spent: bool,
    },
    /// Stands in its term, and waits for a promise.
    Standing,
    Leading(Box<Leader>),
}

impl Replica {
    /// Returns a follower with the state on its disk. A leader never resumes its term after a crash.
    pub(super) fn from_disk(cx: Cx<'_>, records: &[Record]) -> Self {
        let log = Log { term: 1, records: Vec::new() };
        let mut this =
            Self { term: 1, leader: cx.setup.group_of(cx.me), log, state: State::Resting };
        for record in records {
            match record {
                Record::Log { log, leader } => {
                    (this.term, this.leader, this.log) = (log.term, *leader, log.clone());
                }
                Record::Vote { term, leader } => (this.term, this.leader) = (*term, *leader),
            }
        }
        this
    }

    /// A restarted replica cannot tell what it has missed, so it looks for a leader.
    pub(super) fn restart(&mut self, cx: Cx<'_>, out: &mut Out) {
        self.probe(cx, out.cite(Clause::Restart));
    }

    /// Applies the rules to an input. Each match arm is one rule.
    pub(super) fn rule(&mut self, cx: Cx<'_>, input: Input<Message, Wait>, out: &mut Out) {
        match input {
            Input::Start if cx.me == self.leader => {
                self.state = State::Leading(Leader::first(cx, &self.log).into());
                self.serve(cx, Input::Start, out);
            }
            Input::Start => {}
            Input::Finished { work, outcome } => {
                self.serve(cx, Input::Finished { work, outcome }, out);
            }
            // Only a retry reaches a follower, so its leader may be gone.
            Input::Message { message: Message::Between(_), .. } if self.trusts_leader() => {
                self.probe(cx, out.cite(Clause::Probe));
            }
            Input::Message { from, message: Message::Between(message) } => {
                self.serve(cx, Input::Message { from, message }, out);
            }
            // Raft 3.3: a request of an earlier term is refused, so a deposed leader can complete
            // no write.
            Input::Message { from, message: Message::Within { term, message } }
                if term < self.term =>
            {
                if message.is_request() {
                    self.reply(from, Newer { leader: self.leader }, out.cite(Clause::Refuse));
                }
            }
            Input::Message { from, message: Message::Within { term, message } } => {
                self.hear(cx, from, term, message, out);
            }
            Input::Timeout(timer) => self.time_out(cx, timer, out),
        }
    }

    fn time_out(&mut self, cx: Cx<'_>, timer: Timer<Wait>, out: &mut Out) {
        match timer.kind {
            Wait::Copy => {
                out.cite(Clause::StoreAgain);
                out.repeat(peers(cx), &Store(self.log.clone()).in_term(self.term));
                out.arm(timer.again());
            }
            Wait::News => self.probe(cx, out.cite(Clause::Probe)),
            Wait::Probe => self.canvass(cx, Wait::Election.into(), out.cite(Clause::Canvass)),
            Wait::Election => self.canvass(cx, timer.again(), out.cite(Clause::CanvassAgain)),
            Wait::Votes | Wait::Acks | Wait::Request | Wait::Decision => {
                self.serve(cx, Input::Timeout(timer), out);
            }
        }
    }

    /// Applies the rules to a message of this term or a later one.
    fn hear(&mut self, cx: Cx<'_>, from: ProcessId, term: u8, message: Replication, out: &mut Out) {
        let is_newer = term > self.term;
        match (message, &mut self.state) {
            // Paxos 2.2, phase 2: the log is on disk before STORED leaves.
            (Store(log), _) => self.store(from, log, out.cite(Clause::Store)),
            (Stored(log), State::Leading(leader)) => leader.count(cx, &mut self.log, &log, out),
            (Settled(log), _) if !self.log.is_newer_than(&log) => {
                self.follow(term, from, State::Resting, out.cite(Clause::Rest));
                if log != self.log {
                    self.log = log.clone();
                    out.append(Record::Log { log, leader: from });
                }
            }
            (Probe | PreVote, State::Leading(leader)) if !is_newer => {
                leader.reassure(cx, &self.log, from, out);
            }
            (Alive, State::Probing | State::Canvassing { .. }) => {
                self.follow(term, from, State::Watching, out.cite(Clause::KeepFollowing));
                out.arm(Timer::from(Wait::News).again());
            }
            (Newer { leader }, _) if is_newer => {
                self.follow(term, leader, State::Resting, out.cite(Clause::StepDown));
                self.probe(cx, out);
            }
            (PreVote, _) => self.answer_pre_vote(cx, from, term, out),
            (PreVoteOk, State::Canvassing { .. }) if !is_newer => self.stand(cx, out),
            // Paxos 2.2, phase 1, and Raft 3.4: one vote in each term, which is on disk before the
            // promise leaves.
            (Elect, _) if is_newer => {
                self.follow(term, from, State::Watching, out.cite(Clause::Promise));
                out.force(Record::Vote { term, leader: from });
                out.send(from, Promise(self.log.clone()).in_term(term));
                out.arm(Wait::News);
            }
            // VR 4.2: every chosen record is in the newest log of any majority.
            (Promise(log), State::Standing) => {
                if log.is_newer_than(&self.log) {
                    self.log = log;
                }
                self.lead(cx, out.cite(Clause::Lead));
            }
            _ => {}
        }
    }

    fn store(&mut self, leader: ProcessId, log: Log, out: &mut Out) {
        let (term, is_news) = (log.term, log.is_newer_than(&self.log));
        if is_news || !self.trusts_leader() {
            self.follow(term, leader, State::Watching, out);
            out.arm(Wait::News);
        }
        if is_news {
            self.log = log.clone();
            out.force(Record::Log { log: log.clone(), leader });
        }
        self.reply(leader, Stored(log), out);
    }

    /// Raft 9.6: a replica agrees to an election only if it has lost its leader too, so one that is
    /// cut off uses up no terms. Of two that canvass, the earlier in the group stands.
    fn answer_pre_vote(&mut self, cx: Cx<'_>, from: ProcessId, term: u8, out: &mut Out) {
        if term > self.term {
            self.follow(term, from, State::Resting, out);
        }
        match self.state {
            State::Canvassing { .. } if from > cx.me => {
                self.reply(from, PreVote, out.cite(Clause::AskBack));
            }
            State::Canvassing { .. } => self.reply(from, PreVoteOk, out.cite(Clause::Agree)),
            // A leader that canvasses has given up its term.
            _ if from == self.leader => self.reply(from, PreVoteOk, out.cite(Clause::Agree)),
            _ if self.trusts_leader() => self.probe(cx, out.cite(Clause::Probe)),
            _ => {}
        }
    }

    fn probe(&mut self, cx: Cx<'_>, out: &mut Out) {
        if self.leader == cx.me {
            return self.canvass(cx, Wait::Election.into(), out);
        }
        self.enter(State::Probing, out);
        self.reply(self.leader, Probe, out);
        out.arm(Wait::Probe);
    }

    fn canvass(&mut self, cx: Cx<'_>, timer: Timer<Wait>, out: &mut Out) {
        let is_spent = self.state == State::Canvassing { is_spent: true };
        self.enter(State::Canvassing { is_spent }, out);
        out.repeat(peers(cx), &PreVote.in_term(self.term));
        out.arm(timer);
    }

    /// Raft 3.4: a candidate votes for itself in the next term.
    fn stand(&mut self, cx: Cx<'_>, out: &mut Out) {
        out.cite(Clause::Stand);
        if self.term >= cx.config.terms {
            self.state = State::Canvassing { is_spent: true };
            return;
        }

        (self.term, self.leader) = (self.term + 1, cx.me);
        if cx.config.makes(Mistake::LeadsUnasked) {
            return self.lead(cx, out);
        }
        self.enter(State::Standing, out);
        out.force(Record::Vote { term: self.term, leader: cx.me });
        out.broadcast(peers(cx), &Elect.in_term(self.term));
        out.arm(Wait::Election);
    }

    fn lead(&mut self, cx: Cx<'_>, out: &mut Out) {
        self.enter(State::Resting, out);
        self.log.term = self.term;
        self.state = State::Leading(Leader::elected(cx, &self.log, out).into());
    }

    fn follow(&mut self, term: u8, leader: ProcessId, state: State, out: &mut Out) {
        (self.term, self.leader) = (term, leader);
        self.enter(state, out);
    }

    /// Changes the state, and stops the timers of the old one.
    fn enter(&mut self, state: State, out: &mut Out) {
        let timers: &[Wait] = match core::mem::replace(&mut self.state, state) {
            State::Resting => &[],
            State::Watching => &[Wait::News],
            State::Probing => &[Wait::Probe],
            State::Canvassing { .. } | State::Standing => &[Wait::Election],
            State::Leading(_) => {
                out.note(Note::StepsDown);
                &[Wait::Votes, Wait::Acks, Wait::Request, Wait::Decision, Wait::Copy]
            }
        };
        for timer in timers {
            out.disarm(*timer);
        }
    }

    /// Sends a message that the receiver may have had before.
    fn reply(&self, to: ProcessId, message: Replication, out: &mut Out) {
        out.repeat(ProcessSet::one(to), &message.in_term(self.term));
    }

    /// Returns whether no rule will ever apply to a message. Terms and logs only grow, and a replica
    /// stands only once in each term.
    pub(super) fn is_obsolete(&self, message: &Message) -> bool {
        let Message::Within { term, message } = message else { return false };
        match (message, &self.state) {
            _ if *term != self.term => *term < self.term && !message.is_request(),
            (Stored(log), State::Leading(leader)) => {
                self.log.is_newer_than(log) || (self.log == *log && !leader.is_waiting())
            }
            (Stored(_) | Promise(_), state) => *state != State::Standing,
            (Settled(log), _) => self.log.is_newer_than(log),
            (Newer { .. }, _) => true,
            (Store(_) | Probe | Alive | PreVote | PreVoteOk | Elect, _) => false,
        }
    }

    const fn trusts_leader(&self) -> bool {
        matches!(self.state, State::Resting | State::Watching)
    }

    /// Passes an input to the rules of two-phase commit, if this replica leads.
    fn serve(&mut self, cx: Cx<'_>, input: Input<two_phase::Message, Wait>, out: &mut Out) {
        if let State::Leading(leader) = &mut self.state {
            leader.serve(cx, &mut self.log, input, out);
        }
    }

    pub(super) fn leading(&self) -> Option<&Leader> {
        if let State::Leading(leader) = &self.state { Some(leader) } else { None }
    }

    pub(super) fn forget_display(&mut self) {
        if let State::Leading(leader) = &mut self.state {
            leader.forget_display();
        }
    }

    /// Only a leader that has stored its log has a part in the transaction.
    pub(super) fn status(&self, cx: Cx<'_>) -> Status {
        let aside = |state: &'static str| Status {
            state: state.into(),
            outcome_status: OutcomeStatus::NotInvolved,
            locks: false,
            facts: vec![],
        };
        let mut status = match &self.state {
            State::Resting | State::Watching | State::Probing => aside(FOLLOWER),
            State::Canvassing { .. } | State::Standing => aside(CANDIDATE),
            State::Leading(leader) => leader.status(cx).unwrap_or_else(|| aside(ELECTED)),
        };

        status.facts.push(Fact::new(TERM, FactValue::Number(self.term.into())));
        if self.state == (State::Canvassing { is_spent: true }) {
            status.facts.push(Fact::new("no term left", FactValue::Spent(&TERMS)));
        }
        status
    }
}
