//! Implements a small two-phase commit, simulates it, and checks a correct and a wrong version.
//!
//! Run it with `cargo run -p coordinator-core --example own_protocol`.

use std::{borrow::Cow, error::Error};

use coordinator_core::{
    job::Job,
    protocol::{
        Context, Decision, Input, Machine, MessageInfo, Outbox, OutcomeStatus, Phase, Process,
        ProcessId, ProcessSet, Protocol, ProtocolInfo, Purpose, RecordInfo, Role, Status,
        TimerInfo, Work, WorkOutcome,
    },
    protocols::ProtocolId,
    scenario::Draft,
    simulate::simulate,
    story::{Ending, Explanation},
};

fn main() -> Result<(), Box<dyn Error>> {
    let correct = Draft::new(ProtocolId::custom::<PresumedAbort<true>>()?, 2).build()?;
    let wrong = Draft::new(ProtocolId::custom::<PresumedAbort<false>>()?, 2).build()?;

    // Without a fault, both versions commit.
    for scenario in [&correct, &wrong] {
        assert_eq!(Explanation::of(&simulate(scenario)).result, Ending::Committed);
    }

    Job::check(correct).start()?.assert_passes();
    println!("The correct version passes.");

    let mut job = Job::check(wrong).start()?;
    job.finish();
    let witness = job.witness().ok_or("no run violates a property")?;
    println!("\nWrong version: {}", Explanation::of(&simulate(&witness.scenario)).summary());
    assert_eq!(witness.property, Some("AC1"));
    Ok(())
}

/// Two-phase commit in which a coordinator without a record answers ABORT. Unless `LOGS_FIRST`
/// is set, the coordinator announces COMMIT before it logs that decision.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct PresumedAbort<const LOGS_FIRST: bool>;

const COORDINATOR: ProcessId = ProcessId(0);
/// The timers, as indices into `ProtocolInfo::timers`.
const VOTES: u8 = 0;
const DECISION: u8 = 1;

/// The volatile state of a process, which a crash discards.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum State {
    Idle,
    /// The coordinator waits for the votes of these participants.
    Collecting(ProcessSet),
    Preparing,
    Ready,
    Decided(Decision),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Message {
    Prepare,
    Vote(WorkOutcome),
    Inquiry,
    Outcome(Decision),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Record {
    Prepared,
    Outcome(Decision),
}

impl<const LOGS_FIRST: bool> Protocol for PresumedAbort<LOGS_FIRST> {
    const INFO: ProtocolInfo = ProtocolInfo {
        name: "Presumed abort",
        timers: Cow::Borrowed(&[
            TimerInfo { awaits: Cow::Borrowed("the votes"), timeouts: 1 },
            TimerInfo { awaits: Cow::Borrowed("the decision"), timeouts: 2 },
        ]),
        ..ProtocolInfo::CUSTOM
    };

    fn processes((): &(), participants: u8) -> Vec<Process> {
        let coordinator = Process { name: "C".into(), role: Role::Coordinator, host: 0 };
        let participant =
            |host| Process { name: format!("p{host}").into(), role: Role::Participant, host };
        [coordinator].into_iter().chain((1..=participants).map(participant)).collect()
    }
}

impl<const LOGS_FIRST: bool> Machine for PresumedAbort<LOGS_FIRST> {
    type Config = ();
    type Node = State;
    type Message = Message;
    type Record = Record;
    type Timer = u8;

    fn boot(_: Context<'_, Self>, log: &[Record], out: &mut Outbox<Self>) -> State {
        match log.last() {
            None => State::Idle,
            Some(Record::Prepared) => {
                out.arm(DECISION);
                State::Ready
            }
            Some(Record::Outcome(decision)) => State::Decided(*decision),
        }
    }

    fn step(
        cx: Context<'_, Self>,
        state: &mut State,
        input: Input<Message, u8>,
        out: &mut Outbox<Self>,
    ) {
        *state = if cx.me == COORDINATOR {
            Self::coordinator(cx.setup.workers(), *state, &input, out)
        } else {
            Self::participant(*state, &input, out)
        };
    }

    fn status(_: Context<'_, Self>, state: &State) -> Status {
        let (name, outcome_status) = match *state {
            State::Idle => ("IDLE", OutcomeStatus::NotInvolved),
            State::Collecting(_) => ("WAIT", OutcomeStatus::Undecided),
            State::Preparing => ("PREPARING", OutcomeStatus::Undecided),
            State::Ready => ("READY", OutcomeStatus::InDoubt),
            State::Decided(decision) => (label(decision), OutcomeStatus::Decided(decision)),
        };
        let locks = matches!(state, State::Preparing | State::Ready);
        Status { state: name.into(), outcome_status, locks, facts: Vec::new() }
    }

    fn awaits(_: Context<'_, Self>, state: &State, _timer: u8) -> ProcessSet {
        match state {
            State::Collecting(missing) => *missing,
            _ => ProcessSet::one(COORDINATOR),
        }
    }
}

impl<const LOGS_FIRST: bool> PresumedAbort<LOGS_FIRST> {
    fn coordinator(
        participants: ProcessSet,
        state: State,
        input: &Input<Message, u8>,
        out: &mut Outbox<Self>,
    ) -> State {
        let decision = match (state, input) {
            (_, Input::Start) => {
                out.broadcast(participants, &Message::Prepare);
                out.arm(VOTES);
                return State::Collecting(participants);
            }
            (
                State::Collecting(mut missing),
                Input::Message { from, message: Message::Vote(WorkOutcome::Done) },
            ) => {
                missing.remove(*from);
                if !missing.is_empty() {
                    return State::Collecting(missing);
                }
                Decision::Commit
            }
            (
                State::Collecting(_),
                Input::Timeout(_) | Input::Message { message: Message::Vote(_), .. },
            )
            | (State::Idle, Input::Message { message: Message::Inquiry, .. }) => Decision::Abort,
            (State::Decided(decision), Input::Message { from, message: Message::Inquiry }) => {
                out.send(*from, Message::Outcome(decision));
                return state;
            }
            _ => return state,
        };
        // Effects happen in order, and the process can crash between any two of them.
        out.disarm(VOTES);
        if LOGS_FIRST {
            out.force(Record::Outcome(decision));
            out.broadcast(participants, &Message::Outcome(decision));
        } else {
            out.broadcast(participants, &Message::Outcome(decision));
            out.force(Record::Outcome(decision));
        }
        State::Decided(decision)
    }

    fn participant(state: State, input: &Input<Message, u8>, out: &mut Outbox<Self>) -> State {
        match (state, input) {
            (State::Idle, Input::Message { message: Message::Prepare, .. }) => {
                out.perform(Work::Prepare);
                State::Preparing
            }
            (State::Preparing, Input::Finished { outcome: WorkOutcome::Done, .. }) => {
                out.force(Record::Prepared);
                out.send(COORDINATOR, Message::Vote(WorkOutcome::Done));
                out.arm(DECISION);
                State::Ready
            }
            (State::Preparing, Input::Finished { .. }) => {
                out.force(Record::Outcome(Decision::Abort));
                out.send(COORDINATOR, Message::Vote(WorkOutcome::Refused));
                State::Decided(Decision::Abort)
            }
            (State::Ready, Input::Timeout(timer)) => {
                out.send(COORDINATOR, Message::Inquiry);
                out.arm(timer.again());
                state
            }
            (
                State::Idle | State::Preparing | State::Ready,
                Input::Message { message: Message::Outcome(decision), .. },
            ) => {
                out.disarm(DECISION);
                out.force(Record::Outcome(*decision));
                State::Decided(*decision)
            }
            _ => state,
        }
    }
}

impl MessageInfo for Message {
    fn name(&self) -> Cow<'static, str> {
        Cow::Borrowed(match self {
            Self::Prepare => "PREPARE",
            Self::Vote(outcome) => outcome.vote(),
            Self::Inquiry => "INQUIRY",
            Self::Outcome(decision) => label(*decision),
        })
    }

    fn phase(&self) -> Phase {
        match self {
            Self::Prepare | Self::Vote(_) => Phase::Voting,
            Self::Inquiry => Phase::Recovery,
            Self::Outcome(_) => Phase::Decision,
        }
    }

    // The properties know of a vote only through this method.
    fn vote(&self) -> Option<WorkOutcome> {
        if let Self::Vote(outcome) = self { Some(*outcome) } else { None }
    }
}

impl RecordInfo for Record {
    fn name(&self) -> Cow<'static, str> {
        Cow::Borrowed(match self {
            Self::Prepared => "prepared",
            Self::Outcome(decision) => decision.name(),
        })
    }

    fn purpose(&self) -> Purpose {
        match self {
            Self::Prepared => Purpose::Prepare,
            Self::Outcome(_) => Purpose::Decision,
        }
    }
}

const fn label(decision: Decision) -> &'static str {
    match decision {
        Decision::Commit => "COMMIT",
        Decision::Abort => "ABORT",
    }
}

#[test]
#[cfg_attr(playground, ignore)]
fn runs() -> Result<(), Box<dyn Error>> {
    main()
}
