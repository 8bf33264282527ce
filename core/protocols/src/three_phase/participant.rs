//! A participant, which votes and then follows the coordinator, or replaces the coordinator if it
//! is elected.

use alloc::vec;

use super::{
    COORDINATOR, Clause, Cx, INITIATOR, Message, Out, Record, ThreePhase, View, Wait, decision_of,
    election::{Lead, Roll, next_view, owner},
    info::ONLY_ASKS,
    inquire,
    options::Rule,
    others, recording, telling,
};
use crate::{
    protocol::{
        Decision, Fact, FactValue, Initiator, Input, OutcomeStatus, ProcessId, ProcessSet,
        RoleMachine, Status, Timer, Work, WorkOutcome, tally::Tally,
    },
    vocabulary::commit::three_phase,
};

/// The volatile state of a participant.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Participant {
    pub(super) state: State,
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
    /// Has voted YES (Sk81's state w, BHG's *uncertain*): another process may have aborted.
    Ready,
    /// Every vote is YES (Sk81's state p, BHG's *committable*): no process can have aborted.
    PreCommitted,
    Decided(Decision),
}

/// A participant's role in reaching the decision.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Part {
    /// Waits for the coordinator of this view.
    Follows(View),
    /// Is the coordinator.
    Leads(Lead),
    /// Has recovered from a crash, and only asks for the decision.
    Asks(Roll),
}

impl RoleMachine<ThreePhase> for Participant {
    /// Restart: resumes from the last record.
    fn boot(cx: Cx<'_>, log: &[Record], out: &mut Out) -> Self {
        let state = match log.last() {
            None => State::Unknown,
            Some(Record::Prepared) => State::Ready,
            Some(Record::PreCommitted) => State::PreCommitted,
            Some(Record::Commit) => State::Decided(Decision::Commit),
            Some(_) => State::Decided(Decision::Abort),
        };

        let in_doubt = matches!(state, State::Ready | State::PreCommitted);
        let mut this = Self { state, part: Part::Follows(0) };
        if !in_doubt {
            out.cite(if log.is_empty() { Clause::RecoverEmpty } else { Clause::RecoverDecided });
            return this;
        }

        out.cite(Clause::Recover);
        if cx.config.lets_recovered_vote() {
            out.arm(Wait::Decision);
        } else {
            this.part = Part::Asks(Roll::default());
            inquire(cx, Wait::Decision.into(), out);
        }

        this
    }

    fn step(&mut self, cx: Cx<'_>, input: Input<Message, Wait>, out: &mut Out) {
        match (self.state, input) {
            (State::Unknown, Input::Start) => self.start(cx, out),
            // BHG 7.5, timeout actions: abort before voting; after voting, run the termination
            // protocol.
            (State::Initial, Input::Timeout(_)) => {
                self.decide(Decision::Abort, out.cite(Clause::GiveUp));
            }
            (State::Preparing, Input::Finished { outcome, .. }) => self.vote(outcome, out),
            (State::Ready | State::PreCommitted, Input::Timeout(timer)) => {
                self.time_out(cx, timer, out);
            }
            (_, Input::Message { from, message }) => self.receive(cx, from, &message, out),
            _ => {}
        }
    }

    fn status(&self, cx: Cx<'_>) -> Status {
        let (state, outcome_status) = match self.state {
            State::Initial => ("INITIAL", OutcomeStatus::Undecided),
            State::Preparing => ("PREPARING", OutcomeStatus::Undecided),
            State::Ready => ("READY", OutcomeStatus::InDoubt),
            State::PreCommitted => (three_phase::PRE_COMMITTED, OutcomeStatus::InDoubt),
            State::Decided(Decision::Commit) => {
                ("COMMITTED", OutcomeStatus::Decided(Decision::Commit))
            }
            // A participant without a log record cannot have voted YES, so it counts as aborted.
            State::Unknown | State::Decided(Decision::Abort) => {
                ("ABORTED", OutcomeStatus::Decided(Decision::Abort))
            }
        };

        let process_fact = |name, id| Fact::new(name, FactValue::Processes(ProcessSet::one(id)));
        let facts = match self.part {
            Part::Follows(0) => vec![],
            Part::Follows(view) => vec![process_fact("follows", owner(cx, view))],
            Part::Leads(lead) => lead.facts(cx),
            Part::Asks(_) => vec![Fact::new(ONLY_ASKS, FactValue::Word("only asks".into()))],
        };

        let locks = !matches!(outcome_status, OutcomeStatus::Decided(_));
        Status { state: state.into(), outcome_status, locks, facts }
    }

    /// Returns the processes whose replies a timer waits for.
    fn awaits(&self, cx: Cx<'_>, timer: Wait) -> ProcessSet {
        match (timer, self.part) {
            (Wait::Decision, Part::Follows(view)) => ProcessSet::one(owner(cx, view)),
            (Wait::Decision, Part::Asks(_)) => others(cx),
            (Wait::Answers, Part::Leads(lead)) => lead.missing(cx),
            _ => ProcessSet::one(COORDINATOR),
        }
    }

    fn tally(&self, cx: Cx<'_>, _awaited: ProcessSet) -> Option<Tally> {
        let Part::Leads(lead) = self.part else { return None };
        lead.tally(cx)
    }
}

impl Participant {
    fn start(&mut self, cx: Cx<'_>, out: &mut Out) {
        if cx.config.initiator == Initiator::Participant && cx.me == INITIATOR {
            out.cite(Clause::Initiate);
            self.state = State::Preparing;
            out.perform(Work::Prepare);
        } else {
            self.state = State::Initial;
            out.arm(Wait::Request);
        }
    }

    /// Applies the configured rule, BHG's or another, to a timeout after voting YES.
    fn time_out(&mut self, cx: Cx<'_>, timer: Timer<Wait>, out: &mut Out) {
        match (self.part, cx.config.on_timeout(), self.state) {
            (Part::Asks(_), ..) => inquire(cx, timer, out.cite(Clause::AskAgain)),
            (Part::Leads(_), ..) => self.conclude(cx, out),
            (Part::Follows(view), Rule::Elected, _) => self.elect(cx, view, timer, out),
            (_, Rule::Naive, State::PreCommitted) => {
                self.decide(Decision::Commit, out.cite(Clause::EndSilence));
            }
            (_, Rule::Naive, _) => self.decide(Decision::Abort, out.cite(Clause::EndSilence)),
            (_, Rule::Course | Rule::CourseAbort, State::PreCommitted) => {
                self.announce(cx, Decision::Commit, out.cite(Clause::EndSilence));
            }
            (_, Rule::Course | Rule::CourseAbort, _) => {
                inquire(cx, timer, out.cite(Clause::Silence));
            }
        }
    }

    /// BHG 7.5, election: the coordinator is taken to have failed, and the next one takes over.
    fn elect(&mut self, cx: Cx<'_>, view: View, timer: Timer<Wait>, out: &mut Out) {
        match next_view(cx, view) {
            Some(next) if owner(cx, next) == cx.me => self.lead(cx, next, out),
            Some(next) => {
                out.cite(Clause::Silence);
                self.part = Part::Follows(next);
                out.arm(Wait::Decision);
            }
            None => inquire(cx, timer, out.cite(Clause::NoElection)),
        }
    }

    fn receive(&mut self, cx: Cx<'_>, from: ProcessId, message: &Message, out: &mut Out) {
        match (self.state, message) {
            (State::Initial, Message::VoteRequest) => {
                out.cite(Clause::VoteYes);
                out.disarm(Wait::Request);
                self.state = State::Preparing;
                out.perform(Work::Prepare);
            }
            (State::Unknown, Message::VoteRequest) => {
                out.cite(Clause::NoRecord).send(from, Message::No);
            }
            (State::Decided(Decision::Abort), Message::VoteRequest) => {
                out.cite(Clause::VoteAgain).send(from, Message::No);
            }
            (State::Ready | State::PreCommitted, Message::PreCommit(view)) => {
                self.pre_commit(cx, from, *view, out);
            }
            (State::Ready | State::PreCommitted, Message::Undecided(committable)) => {
                self.count_undecided(cx, from, *committable, out);
            }
            (_, Message::StateRequest(view)) => self.report_state(cx, from, *view, out),
            (_, Message::Inquiry) => self.answer_inquiry(from, out),
            (_, Message::Commit | Message::Abort) => self.receive_decision(cx, from, message, out),
            _ => self.receive_as_leader(cx, from, message, out),
        }
    }

    /// BHG 7.5, phase 1: the prepare record is on disk before YES leaves.
    fn vote(&mut self, outcome: WorkOutcome, out: &mut Out) {
        if outcome != WorkOutcome::Done {
            out.cite(Clause::VoteNo);
            return self.refuse(out);
        }

        out.cite(Clause::VoteYes);
        self.state = State::Ready;
        out.force(Record::Prepared);
        out.send(COORDINATOR, Message::Yes);
        out.arm(Wait::Decision);
    }

    fn refuse(&mut self, out: &mut Out) {
        self.decide(Decision::Abort, out);
        out.send(COORDINATOR, Message::No);
    }

    /// BHG 7.5, phase 2: pre-commits and acknowledges, except for an earlier coordinator (view
    /// rule) or after a crash (passive recovery).
    fn pre_commit(&mut self, cx: Cx<'_>, from: ProcessId, view: View, out: &mut Out) {
        let Some(known) = self.view() else {
            return;
        };
        if view < known {
            out.cite(Clause::Replaced);
            if cx.config.keeps_to_views() {
                return;
            }
        }

        let follows = matches!(self.part, Part::Follows(_));
        out.cite(if follows { Clause::AckPreCommit } else { Clause::AckAsLeader });
        if self.state == State::Ready {
            self.enter_pre_committed(cx, out);
        }
        out.send(from, Message::Ack(view));

        if follows {
            out.arm(Wait::Decision);
        }
    }

    pub(super) fn enter_pre_committed(&mut self, cx: Cx<'_>, out: &mut Out) {
        self.state = State::PreCommitted;
        if cx.config.pre_commit_unforced {
            out.append(Record::PreCommitted);
        } else {
            out.force(Record::PreCommitted);
        }
    }

    /// Returns the view that this participant follows or leads.
    pub(super) fn view(&self) -> Option<View> {
        match self.part {
            Part::Follows(view) => Some(view),
            Part::Leads(lead) => Some(lead.view),
            Part::Asks(_) => None,
        }
    }

    /// BHG 7.5, termination: answers an elected coordinator with its state. If it has not voted, it
    /// aborts first.
    fn report_state(&mut self, cx: Cx<'_>, from: ProcessId, view: View, out: &mut Out) {
        let report = match self.state {
            State::Ready => Message::Uncertain(view),
            State::PreCommitted => Message::PreCommitted(view),
            _ => return self.answer_inquiry(from, out),
        };
        let Some(known) = self.view() else {
            return;
        };

        if view >= known {
            let leads = matches!(self.part, Part::Leads(_));
            out.cite(if leads { Clause::StandDown } else { Clause::Report });
            out.disarm(Wait::Answers);
            self.part = Part::Follows(view);
            out.arm(Wait::Decision);
        } else {
            out.cite(Clause::Replaced);
            if cx.config.keeps_to_views() {
                return;
            }
        }

        out.send(from, report);
    }

    /// Answers an inquiry. A participant that has not voted aborts first, and so knows the outcome.
    fn answer_inquiry(&mut self, from: ProcessId, out: &mut Out) {
        match (self.state, self.part) {
            (State::Initial, _) => self.decide(Decision::Abort, out.cite(Clause::AbortForPeer)),
            (State::Preparing, _) => self.refuse(out.cite(Clause::AbortForPeer)),
            (State::Unknown, _) => {
                out.cite(Clause::NoRecord);
            }
            (State::Decided(decision), _) => {
                return out.cite(Clause::AnswerPeer).send(from, telling(decision));
            }
            (state, Part::Asks(_)) => {
                let answer = Message::Undecided(state == State::PreCommitted);
                return out.cite(Clause::AnswerUndecided).send(from, answer);
            }
            _ => return out.ignore(Clause::IgnorePeer),
        }
        out.send(from, Message::Abort);
    }

    /// Handles a received decision. A leader forwards it to its waiting followers.
    fn receive_decision(&mut self, cx: Cx<'_>, from: ProcessId, message: &Message, out: &mut Out) {
        let Some(told) = decision_of(message) else {
            return;
        };

        match self.state {
            State::Unknown if told == Decision::Abort => {
                out.cite(Clause::UnknownAbort);
            }
            State::Initial | State::Preparing if told == Decision::Abort => {
                self.decide(told, out.cite(Clause::AbortUnvoted));
            }
            State::Ready | State::PreCommitted => match self.part {
                Part::Follows(_) => self.decide(told, out.cite(Clause::Obey)),
                Part::Leads(_) => self.announce(cx, told, out.cite(Clause::Adopt)),
                Part::Asks(_) => self.decide(told, out.cite(Clause::ObeyRestarted)),
            },
            State::Decided(decision) if decision == told => {
                if from == COORDINATOR {
                    out.cite(Clause::DoneAgain);
                    out.repeat(ProcessSet::one(from), &Message::Done);
                }
                return;
            }
            _ => return,
        }

        if from == COORDINATOR {
            out.send(from, Message::Done);
        }
    }

    /// Records that another process has recovered without a decision.
    fn count_undecided(&mut self, cx: Cx<'_>, from: ProcessId, committable: bool, out: &mut Out) {
        let Part::Asks(roll) = &mut self.part else {
            return;
        };

        roll.committable |= self.state == State::PreCommitted;
        if let Some(decision) = roll.record(cx, from, committable) {
            out.cite(Clause::AllRestarted);
            self.decide(decision, out);
        }
    }

    pub(super) fn decide(&mut self, decision: Decision, out: &mut Out) {
        for timer in [Wait::Request, Wait::Decision, Wait::Answers] {
            out.disarm(timer);
        }

        out.force(recording(decision));
        self.state = State::Decided(decision);
        self.part = Part::Follows(0);
    }

    /// Decides, and tells every other process.
    pub(super) fn announce(&mut self, cx: Cx<'_>, decision: Decision, out: &mut Out) {
        self.decide(decision, out);
        out.broadcast(others(cx), &telling(decision));
    }
}
