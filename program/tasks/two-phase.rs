//: version starter-1 = two-phase-without-decision
//: version answer-1 = two-phase-votes
//: version starter-2 = two-phase-without-log
//: version answer-2 = two-phase-recovery
//: in starter-1 | //! Two-phase commit. In task 1, you write only the coordinator.
//: in answer-1 | //! Two-phase commit, for a world in which nothing fails.
//: in starter-2 | //! Two-phase commit that forgets everything in a crash. Add the log and the timeouts.
//! Two-phase commit that recovers from crashes and lost messages. //: from answer-2
//: in starter-1 | #![allow(unused_variables, clippy::match_same_arms, reason = "the starter is unfinished")]
//: in starter-2 | #![allow(unused_variables, reason = "the starter is unfinished")]

mod coordinator;

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use coordinator::typed::commit::{AtomicCommit, Outcome, Work};
use coordinator::typed::{self, Decision, Node, Process, Protocol, role, serve};

messages! {
    #[derive(Clone, Copy, Debug, PartialEq)]
    enum Message {
        VoteReq => "voting",
        Yes => "vote yes",
        No => "vote no",
        Commit => "decision",
        Abort => "decision",
        Ack => "acknowledgement",
        Inquiry => "recovery", //: from starter-2
    }
}

//: from starter-2
records! {
    #[derive(Clone, Copy, Debug, PartialEq)]
    enum Record {
        Prepare => "prepare",
        Commit => "decision",
        Abort => "decision",
        End => "end",
    }
}

//: from starter-2
timers! {
    #[derive(Clone, Copy, Debug, PartialEq)]
    enum Timer {
        /// The coordinator's timer.
        Replies => 1,
        /// A participant's timer.
        Silence => 2,
    }
}

struct TwoPhaseCommit;

impl Protocol for TwoPhaseCommit {
    const NAME: &str = "Two-phase commit";

    type Judge = AtomicCommit;
    type Message = Message;
    //: before starter-2 | type Record = typed::Never;
    //: before starter-2 | type Timer = typed::Never;
    type Record = Record; //: from starter-2
    type Timer = Timer; //: from starter-2
}

type Context = typed::Context<TwoPhaseCommit>;

states! {
    /// The state of the coordinator.
    #[derive(Clone, Copy, Debug, Default, PartialEq)]
    enum Phase {
        #[default]
        Initial => "not involved, presumes abort",
        Wait => "undecided",
        Commit => "decided commit, keeps",
        Abort => "decided abort, keeps",
        End => "not involved, presumes abort",
    }
}

#[derive(Debug, Default, Serialize, Deserialize)]
struct Coordinator {
    state: Phase,
    /// The participants that have not replied yet.
    missing: BTreeSet<Node>,
}

impl Process for Coordinator {
    const ROLE: &str = "coordinator";

    type Protocol = TwoPhaseCommit;
    type State = Phase;

    fn state(&self) -> Phase {
        self.state
    }

    //: from starter-2
    fn on_boot(&mut self, cx: &mut Context, log: &[Record]) {
        //: in starter-2 | // A restart is not handled: the log is ignored.
        //: from answer-2
        match log.last() {
            Some(Record::End) => self.state = Phase::End,
            Some(Record::Commit) => self.resume(cx, Phase::Commit),
            Some(Record::Abort) => self.resume(cx, Phase::Abort),
            _ => {}
        }
    }

    fn on_start(&mut self, cx: &mut Context) {
        //: in starter-1 | self.state = Phase::Wait;
        //: in starter-1 | self.missing = cx.participants();
        //: in starter-1 | cx.send(cx.participants(), Message::VoteReq);
        self.begin_round(cx, Phase::Wait, Message::VoteReq); //: from answer-1
    }

    fn on_message(&mut self, cx: &mut Context, src: Node, message: Message) {
        match (message, self.state) {
            (Message::Yes, Phase::Wait) => {
                //: in starter-1 | // Count the vote. Once every participant has voted YES, commit.
                //: from answer-1
                self.missing.remove(&src);
                if self.missing.is_empty() {
                    self.decide(cx, Decision::Commit);
                }
            }
            //: in starter-1 | (Message::No, Phase::Wait) => {
            //: in starter-1 |     // Abort.
            //: in starter-1 | }
            (Message::No, Phase::Wait) => self.decide(cx, Decision::Abort), //: from answer-1
            (Message::Ack, Phase::Commit | Phase::Abort) => {
                //: in starter-1 | // Once every participant has acknowledged the decision, enter END.
                //: from answer-1
                self.missing.remove(&src);
                if self.missing.is_empty() {
                    //: in starter-2 | // Neither the log nor the timer knows that the transaction is finished.
                    cx.disarm(Timer::Replies); //: from answer-2
                    cx.append(Record::End); //: from answer-2
                    self.state = Phase::End;
                }
            }
            //: in starter-2 | // INQUIRY is not handled.
            (Message::Inquiry, state) if state != Phase::Wait => cx.send(src, self.decision()), //: from answer-2
            _ => {}
        }
    }

    //: from starter-2
    fn on_timeout(&mut self, cx: &mut Context, _timer: Timer, _again: bool) {
        //: in starter-2 | // A missing vote and a missing ACK are not handled.
        //: from answer-2
        match self.state {
            Phase::Wait => self.decide(cx, Decision::Abort),
            Phase::Commit | Phase::Abort => self.repeat_decision(cx),
            Phase::Initial | Phase::End => {}
        }
    }

    //: from starter-2
    fn awaits(&self, _cx: &Context, _timer: Timer) -> BTreeSet<Node> {
        self.missing.clone()
    }
}

//: from answer-1
impl Coordinator {
    fn decide(&mut self, cx: &mut Context, decision: Decision) {
        //: in starter-2 | // A crash would lose the decision.
        cx.force(record_of(decision)); //: from answer-2
        match decision {
            Decision::Commit => self.begin_round(cx, Phase::Commit, Message::Commit),
            Decision::Abort => self.begin_round(cx, Phase::Abort, Message::Abort),
        }
    }

    //: from answer-1
    fn begin_round(&mut self, cx: &mut Context, state: Phase, message: Message) {
        self.state = state;
        self.missing = cx.participants();
        cx.send(cx.participants(), message);
        //: in starter-2 | // Nothing limits this wait.
        cx.arm(Timer::Replies); //: from answer-2
    }

    //: from answer-2
    fn resume(&mut self, cx: &mut Context, state: Phase) {
        self.state = state;
        self.missing = cx.participants();
        self.repeat_decision(cx);
    }

    //: from answer-2
    fn repeat_decision(&self, cx: &mut Context) {
        cx.resend(&self.missing, self.decision());
        cx.rearm(Timer::Replies);
    }

    //: from answer-2
    fn decision(&self) -> Message {
        if self.state == Phase::Commit { Message::Commit } else { Message::Abort }
    }
} //: from answer-1

states! {
    /// The state of a participant.
    #[derive(Clone, Copy, Debug, Default, PartialEq)]
    enum State {
        /// Has no work, because it has not started or has crashed.
        #[default]
        Unknown => "decided abort",
        Initial => "undecided, locks",
        Ready => "in doubt, locks",
        Committed => "decided commit",
        Aborted => "decided abort",
    }
}

#[derive(Debug, Default, Serialize, Deserialize)]
struct Participant {
    state: State,
}

impl Process for Participant {
    const ROLE: &str = "participant";

    type Protocol = TwoPhaseCommit;
    type State = State;

    fn state(&self) -> State {
        self.state
    }

    //: from starter-2
    fn on_boot(&mut self, cx: &mut Context, log: &[Record]) {
        //: in starter-2 | // A restart is not handled: the log is ignored.
        //: from answer-2
        match log.last() {
            Some(Record::Commit) => self.state = State::Committed,
            Some(Record::Abort) => self.state = State::Aborted,
            Some(Record::Prepare) => {
                self.state = State::Ready;
                ask(cx);
            }
            _ => {}
        }
    }

    //: before starter-2 | fn on_start(&mut self, _cx: &mut Context) {
    fn on_start(&mut self, cx: &mut Context) { //: from starter-2
        self.state = State::Initial;
        //: in starter-2 | // Nothing limits this wait.
        cx.arm(Timer::Silence); //: from answer-2
    }

    fn on_message(&mut self, cx: &mut Context, src: Node, message: Message) {
        match (message, self.state) {
            (Message::VoteReq, State::Initial) => cx.perform(Work::Prepare),
            (Message::VoteReq, State::Unknown | State::Aborted) => cx.send(src, Message::No),
            (Message::Commit, _) => self.acknowledge(cx, src, Decision::Commit),
            (Message::Abort, _) => self.acknowledge(cx, src, Decision::Abort),
            _ => {}
        }
    }

    fn on_finished(&mut self, cx: &mut Context, _work: Work, outcome: Outcome) {
        if self.state != State::Initial {
            return; // It has aborted while preparing.
        }

        if outcome == Outcome::Yes {
            //: in starter-2 | // A crash would lose the vote.
            cx.force(Record::Prepare); //: from answer-2
            cx.send(cx.coordinator(), Message::Yes);
            self.state = State::Ready;
            //: in starter-2 | // No timer is started for the outcome.
            cx.arm(Timer::Silence); //: from answer-2
        } else {
            //: before starter-2 | self.finish(Decision::Abort);
            self.finish(cx, Decision::Abort); //: from starter-2
            cx.send(cx.coordinator(), Message::No);
        }
    }

    //: from starter-2
    fn on_timeout(&mut self, cx: &mut Context, _timer: Timer, _again: bool) {
        //: in starter-2 | // Silence is not handled, before the vote or after it.
        //: from answer-2
        match self.state {
            State::Initial => self.finish(cx, Decision::Abort),
            State::Ready => ask(cx),
            _ => {}
        }
    }

    //: from starter-2
    fn awaits(&self, cx: &Context, _timer: Timer) -> BTreeSet<Node> {
        BTreeSet::from([cx.coordinator()])
    }
}

impl Participant {
    fn acknowledge(&mut self, cx: &mut Context, src: Node, decision: Decision) {
        if matches!(self.state, State::Initial | State::Ready) {
            //: before starter-2 | self.finish(decision);
            self.finish(cx, decision); //: from starter-2
        }
        cx.send(src, Message::Ack);
    }

    //: before starter-2 | fn finish(&mut self, decision: Decision) {
    fn finish(&mut self, cx: &mut Context, decision: Decision) { //: from starter-2
        //: in starter-2 | // Neither the log nor the timer knows the outcome.
        cx.disarm(Timer::Silence); //: from answer-2
        cx.force(record_of(decision)); //: from answer-2
        self.state = match decision {
            Decision::Commit => State::Committed,
            Decision::Abort => State::Aborted,
        };
    }
}

//: from answer-2
fn ask(cx: &mut Context) {
    cx.send(cx.coordinator(), Message::Inquiry);
    cx.rearm(Timer::Silence);
}

//: from answer-2
fn record_of(decision: Decision) -> Record {
    match decision {
        Decision::Commit => Record::Commit,
        Decision::Abort => Record::Abort,
    }
}

fn main() -> std::io::Result<()> {
    serve(source!(), [role::<Coordinator>(), role::<Participant>()])
}
