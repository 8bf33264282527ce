//! A site, which votes and then follows the current leader, or becomes the leader if it is elected.

use alloc::vec;

use super::{
    COORDINATOR, Clause, Cx, Election, Lean, Message, Out, QuorumCommit, Record, Stand, Wait,
    last_election, next_election, options::ELECTIONS, others, owner, poll::Lead, recording,
    telling,
};
use crate::{
    protocol::{
        Decision, Fact, FactValue, Input, OutcomeStatus, ProcessId, ProcessSet, Role, RoleMachine,
        Status, Timer, Work, WorkOutcome,
        tally::{Tally, TallyKind},
    },
    vocabulary::commit::{three_phase, votes},
};

/// The volatile state of a site.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Site {
    pub(super) state: State,
    /// The election that the site follows or leads.
    pub(super) election: Election,
    /// E3PC: the latest logged election (`Last_Elected`). Always 0 in Q3PC, which logs none.
    pub(super) last_elected: Election,
    pub(super) part: Part,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum State {
    /// Has no record of the transaction: it has not begun, or the process crashed before voting
    /// YES.
    Unknown,
    /// Has done its part of the work, and waits to be asked for its vote.
    Initial,
    /// Prepares: its local work decides the vote.
    Preparing,
    /// Has voted YES, and may be in PC or PA. The coordinator logs no vote, and enters this state
    /// when it requests the votes.
    Voted(Stand),
    Decided(Decision),
}

/// A site's role in reaching the decision.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Part {
    /// Waits for the elected site.
    Follows,
    /// The coordinator: counts votes.
    Collects {
        yes: ProcessSet,
    },
    Leads(Lead),
}

const W: Stand = Stand { lean: None, attempt: 0 };

impl RoleMachine<QuorumCommit> for Site {
    /// Restart: resumes from the log. The coordinator logs nothing before PC, so with an empty log
    /// it has sent no PRE-COMMIT and has aborted.
    fn boot(cx: Cx<'_>, log: &[Record], out: &mut Out) -> Self {
        let mut state = State::Unknown;
        let mut last_elected = 0;
        for record in log {
            match record {
                Record::Prepared => state = State::Voted(W),
                Record::Leaning(lean, number) => {
                    let attempt = if cx.config.is_e3pc() { *number } else { 0 };
                    state = State::Voted(Stand { lean: Some(*lean), attempt });
                    last_elected = last_elected.max(attempt);
                }
                Record::Elected(number) => last_elected = last_elected.max(*number),
                Record::Commit => state = State::Decided(Decision::Commit),
                Record::Abort => state = State::Decided(Decision::Abort),
            }
        }

        if let State::Voted(_) = state {
            out.cite(Clause::Recover);
            out.arm(Wait::Decision);
        } else {
            out.cite(Clause::RestartSettled);
            last_elected = 0;
        }

        Self { state, election: last_elected.max(1), last_elected, part: Part::Follows }
    }

    fn step(&mut self, cx: Cx<'_>, input: Input<Message, Wait>, out: &mut Out) {
        match (self.state, input) {
            (State::Unknown, Input::Start) => self.start(cx, out),
            (State::Initial, Input::Timeout(_)) => {
                self.decide(Decision::Abort, out.cite(Clause::GiveUp));
            }
            (State::Preparing, Input::Finished { outcome, .. }) => self.vote(outcome, out),
            (State::Voted(stand), Input::Timeout(timer)) => self.time_out(cx, stand, timer, out),
            (_, Input::Message { from, message }) => self.receive(cx, from, &message, out),
            _ => {}
        }
    }

    fn status(&self, cx: Cx<'_>) -> Status {
        let coordinates = cx.me == COORDINATOR;
        let (state, outcome_status) = match self.state {
            State::Initial => ("INITIAL", OutcomeStatus::Undecided),
            State::Preparing => ("PREPARING", OutcomeStatus::Undecided),
            State::Voted(Stand { lean: Some(Lean::Commit), .. }) => {
                (three_phase::QUORUM_PRE_COMMITTED, OutcomeStatus::InDoubt)
            }
            State::Voted(Stand { lean: Some(Lean::Abort), .. }) => {
                (three_phase::QUORUM_PRE_ABORTED, OutcomeStatus::InDoubt)
            }
            State::Voted(_) if coordinates => ("WAIT", OutcomeStatus::Undecided),
            State::Voted(_) => ("W", OutcomeStatus::InDoubt),
            State::Decided(Decision::Commit) => {
                ("COMMITTED", OutcomeStatus::Decided(Decision::Commit))
            }
            // A site without a log record cannot have voted YES, so it counts as aborted.
            State::Unknown | State::Decided(Decision::Abort) => {
                ("ABORTED", OutcomeStatus::Decided(Decision::Abort))
            }
        };

        let mut facts = match self.part {
            Part::Follows => vec![],
            Part::Collects { yes } => {
                vec![Fact::new(votes::YES, FactValue::Processes(yes))]
            }
            Part::Leads(lead) => lead.facts(cx),
        };
        if self.election > 1 {
            let value = FactValue::Number(u32::from(self.election));
            facts.push(Fact::new("election", value));
        }
        let follows = matches!((self.state, self.part), (State::Voted(_), Part::Follows));
        if follows && next_election(cx, self.election).is_none() {
            facts.push(Fact::new("elections left", FactValue::Spent(&ELECTIONS)));
        }
        if let State::Voted(Stand { attempt: attempt @ 1.., .. }) = self.state {
            facts.push(Fact::new("attempt", FactValue::Number(u32::from(attempt))));
        }

        let locks = !coordinates && !matches!(outcome_status, OutcomeStatus::Decided(_));
        Status { state: state.into(), outcome_status, locks, facts }
    }

    /// Returns the processes whose replies a timer waits for.
    fn awaits(&self, cx: Cx<'_>, timer: Wait) -> ProcessSet {
        match (timer, self.part) {
            (Wait::Votes, Part::Collects { yes }) => others(cx).without(yes),
            (Wait::Answers, Part::Leads(lead)) => lead.missing(cx),
            (Wait::Decision, _) => ProcessSet::one(owner(cx, self.election)),
            _ => ProcessSet::one(COORDINATOR),
        }
    }

    fn tally(&self, cx: Cx<'_>, awaited: ProcessSet) -> Option<Tally> {
        let yes = match self.part {
            Part::Leads(lead) if !lead.missing(cx).is_empty() => return lead.tally(cx),
            Part::Collects { yes } => yes,
            Part::Leads(_) | Part::Follows => ProcessSet::EMPTY,
        };
        if cx.me != COORDINATOR || !matches!(self.state, State::Voted(Stand { lean: None, .. })) {
            return None;
        }
        Tally::of(TallyKind::Votes, yes, awaited.intersection(cx.setup.workers()))
    }
}

impl Site {
    fn start(&mut self, cx: Cx<'_>, out: &mut Out) {
        if cx.process().role == Role::Participant {
            self.state = State::Initial;
            return out.arm(Wait::Request);
        }

        out.cite(Clause::Ask);
        self.state = State::Voted(W);
        self.part = Part::Collects { yes: ProcessSet::EMPTY };
        out.broadcast(others(cx), &Message::VoteRequest);
        out.arm(Wait::Votes);
    }

    fn time_out(&mut self, cx: Cx<'_>, stand: Stand, timer: Timer<Wait>, out: &mut Out) {
        match self.part {
            Part::Leads(lead) => self.time_out_as_leader(cx, lead, timer, out),
            // No site leans to commit before the coordinator does.
            _ if cx.me == COORDINATOR && stand.lean.is_none() => {
                self.announce(cx, Decision::Abort, out.cite(Clause::Abort));
            }
            _ => self.elect(cx, stand, timer, out),
        }
    }

    /// Moves to the next election, because the elected site is silent.
    fn elect(&mut self, cx: Cx<'_>, stand: Stand, timer: Timer<Wait>, out: &mut Out) {
        let next = next_election(cx, self.election);
        self.election = next.unwrap_or(self.election);

        if owner(cx, self.election) == cx.me {
            // If no election is left, this happens only after a crash made the site forget that it
            // was elected.
            out.cite(Clause::TakeOver);
            self.lead(cx, stand, out);
        } else if next.is_some() {
            out.cite(Clause::Silence);
            out.arm(Wait::Decision);
        } else {
            out.cite(Clause::NoElection);
            out.repeat(others(cx), &Message::Inquiry);
            out.arm(timer.again());
        }
    }

    /// E3PC: an inquiring site has reached the last election and ignores earlier ones, so the
    /// leader of an earlier one must catch up. A follower gets there by itself. In Q3PC, sites
    /// forget their election in a crash, so none overtakes an election that is being led.
    fn catch_up(&mut self, cx: Cx<'_>, stand: Stand, out: &mut Out) {
        let last = last_election(cx);
        let leads_in_vain = matches!(self.part, Part::Leads(_)) && self.election < last;
        if !cx.config.is_e3pc() || !leads_in_vain {
            return;
        }

        out.cite(Clause::CatchUp);
        self.follow(last, out);
        if owner(cx, last) == cx.me {
            self.lead(cx, stand, out);
        } else {
            out.arm(Wait::Decision);
        }
    }

    fn receive(&mut self, cx: Cx<'_>, from: ProcessId, message: &Message, out: &mut Out) {
        match (self.state, message) {
            (State::Initial, Message::VoteRequest) => {
                out.cite(Clause::Vote);
                out.disarm(Wait::Request);
                self.state = State::Preparing;
                out.perform(Work::Prepare);
            }
            (State::Unknown, Message::VoteRequest) => {
                out.cite(Clause::NoRecord).send(from, Message::No);
            }
            (State::Decided(Decision::Abort), Message::VoteRequest) => {
                out.cite(Clause::Again).send(from, Message::No);
            }
            (State::Voted(stand), Message::Yes | Message::No) => {
                self.count(cx, stand, from, *message == Message::Yes, out);
            }
            (State::Voted(stand), Message::Prepare(lean, election)) => {
                self.prepare(cx, stand, from, (*lean, *election), out);
            }
            (State::Voted(stand), Message::StateRequest(election)) => {
                self.report_state(cx, stand, from, *election, out);
            }
            (State::Voted(stand), Message::Inquiry) => self.catch_up(cx, stand, out),
            (_, Message::StateRequest(_) | Message::Prepare(..) | Message::Inquiry) => {
                self.answer_inquiry(from, out);
            }
            (_, Message::Commit) => self.receive_decision(cx, from, Decision::Commit, out),
            (_, Message::Abort) => self.receive_decision(cx, from, Decision::Abort, out),
            (State::Voted(stand), Message::State(..) | Message::Ack(..)) => {
                self.receive_as_leader(cx, stand, from, message, out);
            }
            _ => {}
        }
    }

    /// Phase 1: the prepare record is on disk before YES leaves.
    fn vote(&mut self, outcome: WorkOutcome, out: &mut Out) {
        if outcome != WorkOutcome::Done {
            out.cite(Clause::VoteNo);
            return self.refuse(out);
        }

        out.cite(Clause::Vote);
        self.state = State::Voted(W);
        out.force(Record::Prepared);
        out.send(COORDINATOR, Message::Yes);
        out.arm(Wait::Decision);
    }

    fn refuse(&mut self, out: &mut Out) {
        self.decide(Decision::Abort, out);
        out.send(COORDINATOR, Message::No);
    }

    /// Counts a vote at the coordinator. The last YES ends phase 1, and phase 2 moves the sites to
    /// PC.
    fn count(&mut self, cx: Cx<'_>, stand: Stand, from: ProcessId, yes: bool, out: &mut Out) {
        let Part::Collects { yes: votes } = &mut self.part else {
            return;
        };
        if !yes {
            out.cite(Clause::Abort);
            return self.announce(cx, Decision::Abort, out);
        }

        votes.insert(from);
        if *votes == others(cx) {
            out.cite(Clause::PreCommit);
            out.disarm(Wait::Votes);
            self.lean(cx, stand, Lean::Commit, out);
            self.propose(cx, Lean::Commit, ProcessSet::one(cx.me), others(cx), out);
        }
    }

    /// Adopts and acknowledges PRE-COMMIT or PRE-ABORT, unless it is from an earlier election.
    /// Sk82: a site never switches between PC and PA.
    fn prepare(
        &mut self,
        cx: Cx<'_>,
        stand: Stand,
        from: ProcessId,
        (lean, election): (Lean, Election),
        out: &mut Out,
    ) {
        if election < self.election {
            return out.ignore(Clause::Replaced);
        }

        out.cite(Clause::TakeSide);
        let would_switch = !cx.config.is_e3pc() && stand.lean.is_some_and(|other| other != lean);
        self.follow(election, out);
        if !would_switch {
            self.lean(cx, stand, lean, out);
            out.send(from, Message::Ack(lean, election));
        }

        out.arm(Wait::Decision);
    }

    /// Enters PC or PA in the current election, which becomes `Last_Attempt` (KD98).
    pub(super) fn lean(&mut self, cx: Cx<'_>, stand: Stand, lean: Lean, out: &mut Out) {
        let attempt = if cx.config.is_e3pc() { self.election } else { 0 };
        let now = Stand { lean: Some(lean), attempt };
        if stand != now {
            self.state = State::Voted(now);
            self.last_elected = attempt;
            out.force(Record::Leaning(lean, attempt));
        }
    }

    /// KD98, `Last_Elected`: durably promises to ignore earlier elections.
    pub(super) fn promise(&mut self, cx: Cx<'_>, out: &mut Out) {
        if cx.config.is_e3pc() && self.last_elected != self.election {
            self.last_elected = self.election;
            out.force(Record::Elected(self.election));
        }
    }

    pub(super) fn follow(&mut self, election: Election, out: &mut Out) {
        out.disarm(Wait::Votes);
        out.disarm(Wait::Answers);
        self.election = election;
        self.part = Part::Follows;
    }

    /// Reports this site's state, unless the request is from an earlier election.
    fn report_state(
        &mut self,
        cx: Cx<'_>,
        stand: Stand,
        from: ProcessId,
        election: Election,
        out: &mut Out,
    ) {
        if election < self.election {
            return out.ignore(Clause::Replaced);
        }

        out.cite(Clause::Report);
        self.follow(election, out);
        self.promise(cx, out);
        out.send(from, Message::State(stand, election));
        out.arm(Wait::Decision);
    }

    /// Answers an inquiry. A site that has not voted aborts first, and so knows the outcome.
    fn answer_inquiry(&mut self, from: ProcessId, out: &mut Out) {
        match self.state {
            State::Initial => self.decide(Decision::Abort, out.cite(Clause::AbortForPeer)),
            State::Preparing => self.refuse(out.cite(Clause::AbortForPeer)),
            State::Unknown => return out.cite(Clause::NoRecord).send(from, Message::Abort),
            State::Decided(known) => return out.cite(Clause::Answer).send(from, telling(known)),
            State::Voted(_) => return,
        }
        out.send(from, Message::Abort);
    }

    /// Handles a received decision. A leader forwards it to its waiting followers.
    fn receive_decision(&mut self, cx: Cx<'_>, from: ProcessId, told: Decision, out: &mut Out) {
        match (self.state, self.part) {
            (State::Voted(_), Part::Follows) => self.decide(told, out.cite(Clause::Obey)),
            (State::Voted(_), _) => return self.announce(cx, told, out.cite(Clause::Adopt)),
            (State::Initial | State::Preparing, _) if told == Decision::Abort => {
                self.decide(told, out.cite(Clause::Obey));
            }
            (State::Decided(decision), _) if decision == told && from == COORDINATOR => {
                return out.cite(Clause::Again).repeat(ProcessSet::one(from), &Message::Done);
            }
            _ => return,
        }

        if from == COORDINATOR {
            out.send(from, Message::Done);
        }
    }

    pub(super) fn decide(&mut self, decision: Decision, out: &mut Out) {
        for timer in [Wait::Votes, Wait::Request, Wait::Decision, Wait::Answers] {
            out.disarm(timer);
        }

        out.force(recording(decision));
        *self = Self {
            state: State::Decided(decision),
            election: 1,
            last_elected: 0,
            part: Part::Follows,
        };
    }

    /// Decides, and tells every other site.
    pub(super) fn announce(&mut self, cx: Cx<'_>, decision: Decision, out: &mut Out) {
        self.decide(decision, out);
        out.broadcast(others(cx), &telling(decision));
    }
}
