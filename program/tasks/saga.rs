//: version starter-4 = saga-starter
//: version answer-4 = saga-in-order
//: version starter-11 = saga-timeouts-starter
//: version answer-11 = saga-timeouts
//: version starter-13 = saga-log-starter
//: version answer-13 = saga-log
//: version starter-14 = saga-idempotency-starter
//: version answer-14 = saga-idempotency
//: version starter-15 = checkout-starter
//: version answer-15 = checkout
//: before starter-11 | //! A saga that runs its steps in order and undoes them after a refusal.
//: in starter-11 answer-11 | //! A saga that also undoes a step whose outcome is unknown.
//: in starter-13 answer-13 | //! A saga whose orchestrator recovers from its log.
//: in starter-14 answer-14 | //! A saga whose services receive repeated and late commands.
//! A checkout. Inventory (s1) reserves an item, Payment (s2) charges, and Shipping (s3) ships. //: from starter-15
//: in starter-4 starter-11 starter-13 starter-14 | #![allow(unused_variables, reason = "the starter is unfinished")]

mod coordinator;

//: from starter-11
use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use coordinator::typed::saga::{Outcome, Saga, Work};
use coordinator::typed::{self, Node, Process, Protocol, role, serve};

//: from answer-15
/// The step that reserves the item.
const INVENTORY: usize = 0;

messages! {
    #[derive(Clone, Copy, Debug, PartialEq)]
    enum Message {
        Do { step: usize } => "forward",
        Done { step: usize } => "forward",
        Refused { step: usize } => "forward",
        Confirm { step: usize } => "forward", //: from starter-15
        Confirmed { step: usize } => "forward", //: from starter-15
        Undo { step: usize } => "compensation",
        Undone { step: usize } => "compensation",
    }
}

records! {
    #[derive(Clone, Copy, Debug, PartialEq)]
    enum Record {
        Executing { step: usize } => "progress", //: from starter-13
        Confirming => "progress", //: from starter-15
        Compensating { step: usize } => "progress", //: from starter-13
        Completed => "progress", //: from starter-13
        Compensated => "progress", //: from starter-13
        Reserved { step: usize } => "reserves", //: from starter-15
        Released { step: usize } => "releases", //: from starter-15
        Did { step: usize } => "applies",
        Refused { step: usize } => "refuses",
        Undid { step: usize } => "compensates",
        Tombstone { step: usize } => "settles",
    }
}

//: from starter-11
timers! {
    #[derive(Clone, Copy, Debug, PartialEq)]
    enum Timer {
        Reply => 1,
    }
}

struct OrchestratedSaga;

impl Protocol for OrchestratedSaga {
    //: before starter-15 | const NAME: &str = "Orchestrated saga";
    const NAME: &str = "Checkout"; //: from starter-15

    type Judge = Saga;
    type Message = Message;
    type Record = Record;
    //: before starter-11 | type Timer = typed::Never;
    type Timer = Timer; //: from starter-11
}

type Context = typed::Context<OrchestratedSaga>;

states! {
    /// The state of the orchestrator.
    #[derive(Clone, Copy, Debug, Default, PartialEq)]
    enum Phase {
        #[default]
        Pending => "undecided",
        Executing => "undecided",
        Confirming => "undecided", //: from starter-15
        Compensating => "undecided",
        Completed => "decided commit",
        Compensated => "decided abort",
    }
}

//: in starter-14 | /// Complete. It retries step 0 and every compensation forever, and any other step once.
#[derive(Debug, Default, Serialize, Deserialize)]
struct Orchestrator {
    state: Phase,
    /// The step whose reply is awaited.
    step: usize,
}

impl Process for Orchestrator {
    const ROLE: &str = "orchestrator";

    type Protocol = OrchestratedSaga;
    type State = Phase;

    fn state(&self) -> Phase {
        self.state
    }

    //: from starter-13
    fn on_boot(&mut self, cx: &mut Context, log: &[Record]) {
        //: in starter-13 | // TODO: if the log is not empty, continue from its last record.
        //: from answer-13
        match log.last() {
            Some(&Record::Executing { step }) => self.begin(cx, Phase::Executing, step),
            Some(Record::Confirming) => self.begin(cx, Phase::Confirming, INVENTORY), //: from answer-15
            Some(&Record::Compensating { step }) => self.begin(cx, Phase::Compensating, step),
            Some(Record::Completed) => self.state = Phase::Completed,
            Some(Record::Compensated) => self.state = Phase::Compensated,
            _ => {}
        }
    }

    fn on_start(&mut self, cx: &mut Context) {
        //: in starter-4 | self.state = Phase::Executing;
        //: in starter-4 | cx.send(cx.services()[0], Message::Do { step: 0 });
        self.execute(cx, 0); //: from answer-4
    }

    //: in starter-4 | fn on_message(&mut self, cx: &mut Context, src: Node, message: Message) {
    fn on_message(&mut self, cx: &mut Context, _src: Node, message: Message) { //: from answer-4
        //: in starter-4 | // TODO: the reply DONE is not handled.
        //: in starter-4 | // TODO: the replies REFUSED and UNDONE are not handled.
        //: from answer-4
        match (message, self.state) {
            (Message::Done { step }, Phase::Executing) if step == self.step => {
                self.execute(cx, step + 1);
            }
            (Message::Refused { step }, Phase::Executing) if step == self.step => {
                // A refused step has changed nothing, so it needs no compensation.
                self.compensate(cx, step.checked_sub(1));
            }
            (Message::Undone { step }, Phase::Compensating) if step == self.step => {
                self.compensate(cx, step.checked_sub(1));
            }
            (Message::Confirmed { .. }, Phase::Confirming) => { //: from answer-15
                cx.force(Record::Completed); //: from answer-15
                self.finish(cx, Phase::Completed); //: from answer-15
            } //: from answer-15
            _ => {} // A late reply to an earlier command.
        }
    }

    //: from starter-11
    fn on_timeout(&mut self, cx: &mut Context, _timer: Timer, again: bool) {
        //: in starter-11 | // TODO: give up on a step that gets no reply, and retry a compensation.
        //: from answer-11
        //: in starter-14 answer-14 | if self.state == Phase::Executing && again && self.step > 0 {
        if self.state == Phase::Executing && again { //: not starter-14 answer-14
            // The step may have run even though no reply arrived.
            self.compensate(cx, Some(self.step));
        } else {
            cx.resend(cx.services()[self.step], self.command());
            cx.rearm(Timer::Reply);
        }
    }

    //: from starter-11
    fn awaits(&self, cx: &Context, _timer: Timer) -> BTreeSet<Node> {
        BTreeSet::from([cx.services()[self.step]])
    }
}

//: from answer-4
impl Orchestrator {
    fn execute(&mut self, cx: &mut Context, step: usize) {
        //: in starter-13 | // TODO: log the saga's progress, here and in `compensate`.
        if step == cx.services().len() {
            //: before answer-11 | self.state = Phase::Completed;
            //: in starter-15 | // TODO: confirm the reservation before completing.
            //: from answer-13, before answer-15 | cx.force(Record::Completed);
            //: from answer-11, before answer-15 | self.finish(cx, Phase::Completed);
            cx.force(Record::Confirming); // The point of no return. //: from answer-15
            self.begin(cx, Phase::Confirming, INVENTORY); //: from answer-15
        } else {
            cx.force(Record::Executing { step }); //: from answer-13
            self.begin(cx, Phase::Executing, step);
        }
    }

    //: from answer-4
    /// Undoes `step`, or ends the saga if no step is left.
    fn compensate(&mut self, cx: &mut Context, step: Option<usize>) {
        if let Some(step) = step {
            cx.force(Record::Compensating { step }); //: from answer-13
            self.begin(cx, Phase::Compensating, step);
        } else {
            //: before answer-11 | self.state = Phase::Compensated;
            cx.force(Record::Compensated); //: from answer-13
            self.finish(cx, Phase::Compensated); //: from answer-11
        }
    }

    //: from answer-4
    fn begin(&mut self, cx: &mut Context, state: Phase, step: usize) {
        self.state = state;
        self.step = step;
        cx.send(cx.services()[step], self.command());
        //: in starter-11 | // TODO: arm the timer, and disarm it when the saga ends.
        cx.arm(Timer::Reply); //: from answer-11
    }

    //: from answer-4
    /// Returns the command whose reply is awaited.
    fn command(&self) -> Message {
        match self.state {
            Phase::Executing => Message::Do { step: self.step },
            Phase::Confirming => Message::Confirm { step: self.step }, //: from answer-15
            _ => Message::Undo { step: self.step },
        }
    }

    //: from answer-11
    fn finish(&mut self, cx: &mut Context, state: Phase) {
        self.state = state;
        cx.disarm(Timer::Reply);
    }
} //: from answer-4

states! {
    /// The state of a service.
    #[derive(Clone, Copy, Debug, Default, PartialEq)]
    enum State {
        #[default]
        Idle => "not involved",
        Working => "not involved",
        Reserved => "not involved", //: from starter-15
        Released => "not involved", //: from starter-15
        Done => "not involved",
        Refused => "not involved",
        Undoing => "not involved",
        Undone => "not involved",
        /// UNDO arrived before the step ran.
        Cancelled => "not involved",
    }
}

//: in starter-4 starter-11 starter-13 | /// Complete. It runs one step, and handles repeated and late commands.
#[derive(Debug, Default, Serialize, Deserialize)]
struct Service {
    state: State,
}

impl Process for Service {
    const ROLE: &str = "service";

    type Protocol = OrchestratedSaga;
    type State = State;

    fn state(&self) -> State {
        self.state
    }

    fn on_boot(&mut self, _cx: &mut Context, log: &[Record]) {
        //: in starter-14 | // TODO: restore the state from the log.
        //: not starter-14
        if let Some(&record) = log.last() {
            self.apply(record);
        }
    }

    fn on_message(&mut self, cx: &mut Context, _src: Node, message: Message) {
        //: in starter-14 | // TODO: answer a repeated command without repeating its work.
        //: in starter-14 | // TODO: handle an UNDO for a step that has not run, and a DO that arrives after it.
        // A busy service ignores commands. The orchestrator will retry. //: not starter-14
        match message {
            //: in starter-14 | Message::Do { step } => cx.perform(Work::Step(step)),
            //: in starter-14 | Message::Undo { step } => cx.perform(Work::Compensate(step)),
            Message::Do { step } => self.run(cx, step), //: not starter-14
            Message::Undo { step } => self.undo(cx, step), //: not starter-14
            //: in starter-15 | // TODO: handle CONFIRM.
            Message::Confirm { step } => self.confirm(cx, step), //: from answer-15
            _ => {}
        }
    }

    fn on_finished(&mut self, cx: &mut Context, work: Work, outcome: Outcome) {
        //: in starter-14 | // TODO: handle `Outcome::Failed`, keep track of the state, and let no crash lose a refusal.
        match (work, outcome) {
            //: in starter-14 | (Work::Compensate(step), _) => {
            //: in starter-14 |     cx.force(Record::Undid { step });
            //: in starter-14 |     cx.send(cx.orchestrator(), Message::Undone { step });
            //: in starter-14 | }
            //: in starter-14 | (Work::Step(step), Outcome::Refused) => {
            //: in starter-14 |     cx.send(cx.orchestrator(), Message::Refused { step });
            //: in starter-14 | }
            //: in starter-14 | (Work::Step(step), _) => {
            //: in starter-14 |     cx.force(Record::Did { step });
            //: in starter-14 |     cx.send(cx.orchestrator(), Message::Done { step });
            //: in starter-14 | }
            //: not starter-14
            (Work::Step(_), Outcome::Failed) => self.state = State::Idle,
            (Work::Compensate(_), Outcome::Failed) => self.state = State::Done,
            (Work::Compensate(step), _) => {
                self.save_and_reply(cx, Record::Undid { step }, Message::Undone { step });
            }
            (Work::Step(step), Outcome::Refused) => {
                self.save_and_reply(cx, Record::Refused { step }, Message::Refused { step });
            }
            (Work::Step(step @ INVENTORY), Outcome::Done) => { //: from answer-15
                self.save_and_reply(cx, Record::Reserved { step }, Message::Done { step }); //: from answer-15
            } //: from answer-15
            (Work::Step(step), Outcome::Done) => {
                //: in starter-15 | // TODO: Inventory (step 0) must only reserve the item.
                self.save_and_reply(cx, Record::Did { step }, Message::Done { step });
            }
        }
    }
}

//: not starter-14
impl Service {
    fn run(&mut self, cx: &mut Context, step: usize) {
        match self.state {
            State::Idle => {
                self.state = State::Working;
                cx.perform(Work::Step(step));
            }
            //: before answer-15 | State::Done => cx.resend(cx.orchestrator(), Message::Done { step }),
            State::Reserved | State::Done => cx.resend(cx.orchestrator(), Message::Done { step }), //: from answer-15
            //: before answer-15 | State::Refused | State::Undone | State::Cancelled => {
            State::Refused | State::Released | State::Undone | State::Cancelled => { //: from answer-15
                cx.resend(cx.orchestrator(), Message::Refused { step });
            }
            _ => {}
        }
    }

    //: not starter-14
    fn undo(&mut self, cx: &mut Context, step: usize) {
        let undone = Message::Undone { step };
        match self.state {
            State::Done => {
                self.state = State::Undoing;
                cx.perform(Work::Compensate(step));
            }
            //: in starter-15 | // TODO: release a reservation.
            State::Reserved => self.save_and_reply(cx, Record::Released { step }, undone), //: from answer-15
            // The tombstone stops a late DO.
            State::Idle => self.save_and_reply(cx, Record::Tombstone { step }, undone),
            //: before answer-15 | State::Refused | State::Undone | State::Cancelled => {
            State::Refused | State::Released | State::Undone | State::Cancelled => { //: from answer-15
                cx.resend(cx.orchestrator(), undone);
            }
            _ => {}
        }
    }

    //: from answer-15
    fn confirm(&mut self, cx: &mut Context, step: usize) {
        let confirmed = Message::Confirmed { step };
        match self.state {
            State::Reserved => self.save_and_reply(cx, Record::Did { step }, confirmed),
            State::Done => cx.resend(cx.orchestrator(), confirmed),
            _ => {}
        }
    }

    //: not starter-14
    fn save_and_reply(&mut self, cx: &mut Context, record: Record, reply: Message) {
        cx.force(record);
        self.apply(record);
        cx.send(cx.orchestrator(), reply);
    }

    //: not starter-14
    /// Enters the state that follows a record.
    fn apply(&mut self, record: Record) {
        match record {
            Record::Reserved { .. } => self.state = State::Reserved, //: from answer-15
            Record::Released { .. } => self.state = State::Released, //: from answer-15
            Record::Did { .. } => self.state = State::Done,
            Record::Refused { .. } => self.state = State::Refused,
            Record::Undid { .. } => self.state = State::Undone,
            Record::Tombstone { .. } => self.state = State::Cancelled,
            _ => {} //: from starter-13
        }
    }
} //: not starter-14

fn main() -> std::io::Result<()> {
    serve(source!(), [role::<Orchestrator>(), role::<Service>()])
}
