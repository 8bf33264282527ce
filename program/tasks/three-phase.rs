//: version starter-3 = three-phase-without-round
//: version answer-3 = three-phase-round
//: version starter-6 = three-phase-without-election
//: version starter-7 = three-phase-without-decision
//: version answer-7 = three-phase-election
//: in starter-3 | //! Two-phase commit with the declarations of three-phase commit. Add the PRE-COMMIT round.
//: in answer-3 | //! The three rounds of three-phase commit. Without an election, a crash can still block it.
//: in starter-6 | //! Three-phase commit without its timeout and recovery rules. Write them at the comments.
//: in starter-7 | //! Three-phase commit whose elected leader never decides. Complete `end_round`.
//! Three-phase commit in which the participants elect a new leader if the coordinator fails. //: from answer-7
//: in starter-6 | #![allow(dead_code, unused_variables, reason = "the starter is unfinished")]
//: in starter-6 | #![allow(clippy::match_same_arms, clippy::unused_self, reason = "the starter is unfinished")]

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
        PreCommit => "pre-commit",
        Ack => "pre-commit",
        Commit => "decision",
        Abort => "decision",
        Done => "acknowledgement",
        Inquiry => "recovery",
        //: from starter-6
        StateReq => "recovery",
        Uncertain => "recovery",
        Committable => "recovery",
    }
}

records! {
    #[derive(Clone, Copy, Debug, PartialEq)]
    enum Record {
        Prepare => "prepare",
        PreCommit => "pre-commit",
        Commit => "decision",
        Abort => "decision",
        End => "end",
    }
}

timers! {
    #[derive(Clone, Copy, Debug, PartialEq)]
    enum Timer {
        /// The coordinator's timer.
        Replies => 1,
        /// A participant's timer.
        Silence => 2,
    }
}

struct ThreePhaseCommit;

impl Protocol for ThreePhaseCommit {
    const NAME: &str = "Three-phase commit";

    type Judge = AtomicCommit;
    type Message = Message;
    type Record = Record;
    type Timer = Timer;
}

type Context = typed::Context<ThreePhaseCommit>;

states! {
    /// The state of the coordinator.
    #[derive(Clone, Copy, Debug, Default, PartialEq)]
    enum Phase {
        #[default]
        //: before starter-6 | Initial => "not involved, presumes abort",
        Initial => "not involved", //: from starter-6
        Wait => "undecided",
        PreCommit => "undecided",
        Commit => "decided commit, keeps",
        Abort => "decided abort, keeps",
        //: before starter-6 | End => "not involved, presumes abort",
        End => "not involved", //: from starter-6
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

    type Protocol = ThreePhaseCommit;
    type State = Phase;

    fn state(&self) -> Phase {
        self.state
    }

    fn on_boot(&mut self, cx: &mut Context, log: &[Record]) {
        match log.last() {
            Some(Record::End) => self.state = Phase::End,
            Some(Record::Commit) => self.resume(cx, Phase::Commit),
            Some(Record::Abort) => self.resume(cx, Phase::Abort),
            _ => {}
        }
    }

    fn on_start(&mut self, cx: &mut Context) {
        self.begin_round(cx, Phase::Wait, Message::VoteReq);
    }

    fn on_message(&mut self, cx: &mut Context, src: Node, message: Message) {
        match (message, self.state) {
            (Message::Yes, Phase::Wait) => {
                self.missing.remove(&src);
                if self.missing.is_empty() {
                    //: in starter-3 | self.decide(cx, Decision::Commit); // No participant has been warned yet.
                    self.begin_round(cx, Phase::PreCommit, Message::PreCommit); //: from answer-3
                }
            }
            (Message::No, Phase::Wait) => self.decide(cx, Decision::Abort),
            //: in starter-3 | // ACK is not handled.
            (Message::Ack, Phase::PreCommit) => { //: from answer-3
                //: from answer-3
                self.missing.remove(&src);
                if self.missing.is_empty() {
                    self.decide(cx, Decision::Commit);
                }
            } //: from answer-3
            (Message::Done, Phase::Commit | Phase::Abort) => {
                self.missing.remove(&src);
                if self.missing.is_empty() {
                    cx.disarm(Timer::Replies);
                    cx.append(Record::End);
                    self.state = Phase::End;
                }
            }
            //: in starter-3 | // This also answers ABORT in PRECOMMIT.
            //: in starter-3 | (Message::Inquiry, state) if state != Phase::Wait => cx.send(src, self.decision()),
            //: in answer-3 | (Message::Inquiry, state) if !matches!(state, Phase::Wait | Phase::PreCommit) => {
            //: in answer-3 |     cx.send(src, self.decision());
            //: in answer-3 | }
            (Message::Inquiry, Phase::Commit | Phase::Abort) => cx.send(src, self.decision()), //: from starter-6
            (Message::Commit, Phase::Wait | Phase::PreCommit) => { //: from starter-6
                self.decide(cx, Decision::Commit); // An elected leader has committed. //: from starter-6
            } //: from starter-6
            (Message::Abort, Phase::Wait | Phase::PreCommit) => { //: from starter-6
                self.decide(cx, Decision::Abort); // An elected leader has aborted. //: from starter-6
            } //: from starter-6
            _ => {}
        }
    }

    fn on_timeout(&mut self, cx: &mut Context, _timer: Timer, _again: bool) {
        match self.state {
            //: in starter-6 | Phase::Wait | Phase::PreCommit => {
            //: in starter-6 |     // A missing vote and a missing ACK are not handled.
            //: in starter-6 | }
            Phase::Wait => self.decide(cx, Decision::Abort), //: not starter-6
            //: in starter-3 | // A timeout in PRECOMMIT is not handled.
            // The silent participants have voted YES. //: not starter-3 starter-6
            Phase::PreCommit => self.decide(cx, Decision::Commit), //: not starter-3 starter-6
            Phase::Commit | Phase::Abort => self.repeat_decision(cx),
            _ => {}
        }
    }

    fn awaits(&self, _cx: &Context, _timer: Timer) -> BTreeSet<Node> {
        self.missing.clone()
    }
}

impl Coordinator {
    fn decide(&mut self, cx: &mut Context, decision: Decision) {
        cx.force(record_of(decision));
        match decision {
            Decision::Commit => self.begin_round(cx, Phase::Commit, Message::Commit),
            Decision::Abort => self.begin_round(cx, Phase::Abort, Message::Abort),
        }
    }

    fn begin_round(&mut self, cx: &mut Context, state: Phase, message: Message) {
        self.state = state;
        self.missing = cx.participants();
        cx.send(cx.participants(), message);
        cx.arm(Timer::Replies);
    }

    fn resume(&mut self, cx: &mut Context, state: Phase) {
        self.state = state;
        self.missing = cx.participants();
        self.repeat_decision(cx);
    }

    fn repeat_decision(&self, cx: &mut Context) {
        cx.resend(&self.missing, self.decision());
        cx.rearm(Timer::Replies);
    }

    fn decision(&self) -> Message {
        if self.state == Phase::Commit { Message::Commit } else { Message::Abort }
    }
}

states! {
    /// The state of a participant.
    #[derive(Clone, Copy, Debug, Default, PartialEq)]
    enum State {
        /// Has no work, because it has not started or has crashed.
        #[default]
        Unknown => "decided abort",
        Initial => "undecided, locks",
        Ready => "in doubt, locks",
        PreCommitted => "in doubt, locks",
        /// Elected, and waiting for the others' states. //: from starter-6
        Collecting => "in doubt, locks", //: from starter-6
        /// Elected, and waiting for their ACKs. //: from starter-6
        Settling => "in doubt, locks", //: from starter-6
        /// Restarted, so it stays out of elections. //: from starter-6
        Asking => "in doubt, locks", //: from starter-6
        Committed => "decided commit",
        Aborted => "decided abort",
    }
}

#[derive(Debug, Default, Serialize, Deserialize)]
struct Participant {
    state: State,
    //: from starter-6
    leader: Node,
    /// Whether it knows that every vote was YES.
    committable: bool,
    /// As leader: the participants that have not replied yet.
    missing: BTreeSet<Node>,
}

impl Process for Participant {
    const ROLE: &str = "participant";

    type Protocol = ThreePhaseCommit;
    type State = State;

    fn state(&self) -> State {
        self.state
    }

    fn on_boot(&mut self, cx: &mut Context, log: &[Record]) {
        self.leader = cx.coordinator(); //: from starter-6
        match log.last() {
            Some(Record::Commit) => self.state = State::Committed,
            Some(Record::Abort) => self.state = State::Aborted,
            //: in starter-3 | // A pre-commit record is not handled.
            //: before starter-6 | Some(Record::Prepare) => {
            //: before starter-6 |     self.state = State::Ready;
            //: before starter-6 |     ask(cx);
            //: before starter-6 | }
            //: in answer-3 | Some(Record::PreCommit) => {
            //: in answer-3 |     self.state = State::PreCommitted;
            //: in answer-3 |     ask(cx);
            //: in answer-3 | }
            //: in starter-6 | Some(Record::Prepare | Record::PreCommit) => {
            //: in starter-6 |     // A restart in doubt is not handled.
            //: in starter-6 | }
            Some(Record::Prepare | Record::PreCommit) => self.ask(cx), //: from starter-7
            _ => {}
        }
    }

    fn on_start(&mut self, cx: &mut Context) {
        self.state = State::Initial;
        cx.arm(Timer::Silence);
    }

    fn on_message(&mut self, cx: &mut Context, src: Node, message: Message) {
        match (message, self.state) {
            (Message::VoteReq, State::Initial) => cx.perform(Work::Prepare),
            (Message::VoteReq, State::Unknown | State::Aborted) => cx.send(src, Message::No),
            //: in starter-3 | // PRE-COMMIT is not handled.
            //: in answer-3 | (Message::PreCommit, State::Ready) => {
            //: in answer-3 |     cx.force(Record::PreCommit);
            //: in answer-3 |     self.state = State::PreCommitted;
            //: in answer-3 |     cx.send(src, Message::Ack);
            //: in answer-3 |     cx.arm(Timer::Silence);
            //: in answer-3 | }
            (Message::Commit, _) => self.acknowledge(cx, src, Decision::Commit),
            (Message::Abort, _) => self.acknowledge(cx, src, Decision::Abort),
            (Message::StateReq | Message::Inquiry, State::Initial) => { //: from starter-6
                self.finish(cx, Decision::Abort); //: from starter-6
                cx.send(src, Message::Abort); //: from starter-6
            } //: from starter-6
            (Message::StateReq | Message::Inquiry, State::Unknown | State::Aborted) => { //: from starter-6
                cx.send(src, Message::Abort); //: from starter-6
            } //: from starter-6
            (Message::StateReq | Message::Inquiry, State::Committed) => { //: from starter-6
                cx.send(src, Message::Commit); //: from starter-6
            } //: from starter-6
            (_, State::Ready | State::PreCommitted | State::Collecting | State::Settling) => { //: from starter-6
                self.on_message_in_doubt(cx, src, message); //: from starter-6
            } //: from starter-6
            _ => {}
        }
    }

    fn on_finished(&mut self, cx: &mut Context, _work: Work, outcome: Outcome) {
        if self.state != State::Initial {
            return; // It has aborted while preparing.
        }

        if outcome == Outcome::Yes {
            cx.force(Record::Prepare);
            cx.send(cx.coordinator(), Message::Yes);
            self.state = State::Ready;
            cx.arm(Timer::Silence);
        } else {
            self.finish(cx, Decision::Abort);
            cx.send(cx.coordinator(), Message::No);
        }
    }

    fn on_timeout(&mut self, cx: &mut Context, _timer: Timer, _again: bool) {
        match self.state {
            //: in starter-6 | State::Initial => {
            //: in starter-6 |     // A timeout before the vote is not handled.
            //: in starter-6 | }
            State::Initial => self.finish(cx, Decision::Abort), //: not starter-6
            //: in starter-3 | State::Ready => ask(cx), // This ignores the state PRECOMMITTED.
            //: in answer-3 | State::Ready | State::PreCommitted => ask(cx),
            State::Ready | State::PreCommitted => self.elect(cx), //: from starter-6
            //: in starter-6 | State::Collecting | State::Settling => {
            //: in starter-6 |     // A timeout in a leader's round is not handled.
            //: in starter-6 | }
            // The silent participants have crashed. //: from starter-7
            State::Collecting | State::Settling => self.end_round(cx), //: from starter-7
            State::Asking => self.ask(cx), //: from starter-6
            _ => {}
        }
    }

    fn awaits(&self, cx: &Context, _timer: Timer) -> BTreeSet<Node> {
        //: before starter-6 | BTreeSet::from([cx.coordinator()])
        //: from starter-6
        if self.state == State::Asking {
            others(cx)
        } else if self.leader == cx.me() {
            self.missing.clone()
        } else {
            BTreeSet::from([self.leader])
        }
    }
}

impl Participant {
    fn acknowledge(&mut self, cx: &mut Context, src: Node, decision: Decision) {
        //: in starter-3 | // This ignores the state PRECOMMITTED.
        //: in starter-3 | if matches!(self.state, State::Initial | State::Ready) {
        //: in answer-3 | if matches!(self.state, State::Initial | State::Ready | State::PreCommitted) {
        if !matches!(self.state, State::Unknown | State::Committed | State::Aborted) { //: from starter-6
            self.finish(cx, decision);
        }
        //: before starter-6 | cx.send(src, Message::Done);
        //: from starter-6
        if src == cx.coordinator() {
            cx.send(src, Message::Done);
        }
    }

    //: from starter-6
    fn on_message_in_doubt(&mut self, cx: &mut Context, src: Node, message: Message) {
        //: in starter-6 | // This trusts every sender as its leader.
        //: in starter-6 | // Processes compare in the order C, p1, p2 and so on.
        //: in starter-6 | let is_current = true;
        // The view rule: ignore a leader that has been replaced. //: from starter-7
        let is_current = src >= self.leader; //: from starter-7
        match (message, self.state) {
            (Message::PreCommit, _) if is_current => {
                self.pre_commit(cx);
                self.follow(cx, src);
                cx.send(src, Message::Ack);
            }
            (Message::StateReq, _) if is_current => {
                self.follow(cx, src);
                let own = if self.committable { Message::Committable } else { Message::Uncertain };
                cx.send(src, own);
            }
            (Message::Committable, State::Collecting) => {
                self.pre_commit(cx);
                self.count_reply(cx, src);
            }
            (Message::Uncertain, State::Collecting) | (Message::Ack, State::Settling) => {
                self.count_reply(cx, src);
            }
            _ => {}
        }
    }

    //: from starter-6
    fn elect(&mut self, cx: &mut Context) {
        //: in starter-6 | // The leader has gone silent, and no successor is chosen.
        //: from starter-7
        let next = cx.participants().into_iter().find(|&node| node > self.leader);
        if let Some(next) = next.filter(|&next| next < cx.me()) {
            self.follow(cx, next);
        } else {
            self.leader = cx.me();
            self.begin_round(cx, State::Collecting, Message::StateReq);
        }
    }

    //: from starter-6
    fn follow(&mut self, cx: &mut Context, leader: Node) {
        self.leader = leader;
        self.missing.clear();
        self.state = if self.committable { State::PreCommitted } else { State::Ready };
        cx.arm(Timer::Silence);
    }

    //: from starter-6
    fn begin_round(&mut self, cx: &mut Context, state: State, message: Message) {
        self.state = state;
        self.missing = cx.participants();
        self.missing.remove(&cx.me());
        cx.send(&self.missing, message);
        cx.arm(Timer::Silence);
    }

    //: from starter-6
    fn count_reply(&mut self, cx: &mut Context, src: Node) {
        self.missing.remove(&src);
        if self.missing.is_empty() {
            self.end_round(cx);
        }
    }

    //: from starter-6
    fn end_round(&mut self, cx: &mut Context) {
        //: in starter-7 | // All have replied to this leader, or its timer has fired.
        //: before answer-7 | // Nothing follows the COLLECTING round or the SETTLING round.
        //: in starter-7 | self.ask(cx); // Replace this line, which only waits for someone else to decide.
        //: from answer-7
        if self.state == State::Settling {
            self.finish(cx, Decision::Commit);
        } else if self.committable {
            self.begin_round(cx, State::Settling, Message::PreCommit);
        } else {
            // Every survivor is in READY, so nobody has committed.
            self.finish(cx, Decision::Abort);
        }
    }

    //: from starter-6
    fn pre_commit(&mut self, cx: &mut Context) {
        if !self.committable {
            cx.force(Record::PreCommit);
            self.committable = true;
        }
    }

    //: from starter-6
    fn ask(&mut self, cx: &mut Context) {
        self.state = State::Asking;
        cx.send(others(cx), Message::Inquiry);
        cx.rearm(Timer::Silence);
    }

    fn finish(&mut self, cx: &mut Context, decision: Decision) {
        cx.disarm(Timer::Silence);
        cx.force(record_of(decision));
        //: before starter-6 | self.state = match decision {
        //: before starter-6 |     Decision::Commit => State::Committed,
        //: before starter-6 |     Decision::Abort => State::Aborted,
        //: before starter-6 | };

        //: from starter-6
        let (state, message) = match decision {
            Decision::Commit => (State::Committed, Message::Commit),
            Decision::Abort => (State::Aborted, Message::Abort),
        };
        if self.leader == cx.me() {
            cx.send(others(cx), message);
        }

        //: from starter-6
        // Clearing the variables leaves the checker fewer states to search.
        *self = Self { state, leader: cx.coordinator(), ..Self::default() };
    }
}

//: before starter-6 | fn ask(cx: &mut Context) {
//: before starter-6 |     cx.send(cx.coordinator(), Message::Inquiry);
//: before starter-6 |     cx.rearm(Timer::Silence);
//: before starter-6 | }
//: from starter-6
/// Returns the coordinator and the other participants.
fn others(cx: &Context) -> BTreeSet<Node> {
    let everyone = cx.participants().into_iter().chain([cx.coordinator()]);
    everyone.filter(|&node| node != cx.me()).collect()
}

fn record_of(decision: Decision) -> Record {
    match decision {
        Decision::Commit => Record::Commit,
        Decision::Abort => Record::Abort,
    }
}

fn main() -> std::io::Result<()> {
    serve(source!(), [role::<Coordinator>(), role::<Participant>()])
}
