//! Represents the input and the effects of one reaction as data.

use alloc::{string::String, vec::Vec};

use coordinator_engine::{
    analysis::stored_votes::StoredVotes,
    event::{Event, Loss},
    program::SetupExt,
    trace::{Fate, MessageView, Trace},
};
use coordinator_protocols::{
    protocol::{Decision, Level, Note, Phase, ProcessSet, Purpose, Work, WorkOutcome},
    vocabulary::commit::Keyword,
};

use crate::story::{
    facts::{
        events::{crashed, inbox},
        faults::is_cut_off,
        reaction::Reaction,
        saga::{self, Deed},
    },
    words::push_new,
};

/// The maximum number of actions in one sentence, besides its input.
const MAX_ACTIONS: usize = 3;

/// The input of a reaction, and the response to it.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct Predicate<'a> {
    /// The input, unless it goes without saying.
    pub(crate) input: Option<Input<'a>>,
    pub(crate) response: Response<'a>,
}

/// An input. A `state` is given only for a program, whose reader needs it to find the branch that
/// ran.
#[derive(Clone, PartialEq, Eq)]
pub(crate) enum Input<'a> {
    /// `refusal` is an earlier NO and its senders, if the process decides on this vote.
    Received {
        name: &'a str,
        from: ProcessSet,
        refusal: Option<(&'a str, ProcessSet)>,
        state: Option<&'a str>,
        knew: Option<Knew<'a>>,
    },
    TimedOut {
        timer: u8,
        awaited: ProcessSet,
        state: Option<&'a str>,
        knew: Option<Knew<'a>>,
    },
    Worked {
        deed: Deed,
        is_own_step: bool,
    },
    CouldNotPrepare,
    Restarted {
        state: Option<&'a str>,
        last_record: Option<String>,
        has_more: bool,
    },
}

/// Whether a process had seen the message that its reaction depends on: PRE-COMMIT, under the name
/// that its protocol gives it, or an unanswered command.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Knew<'a> {
    Sent(&'a str),
    Received(&'a str),
    Missed(&'a str),
}

#[derive(Clone, PartialEq, Eq)]
pub(crate) enum Response<'a> {
    /// These actions, in order. There are none if the input says it all.
    Acted(Vec<Action<'a>>),
    Started(&'a str),
    /// Only variables or timers changed.
    Noted,
    Ignored,
    /// A coordinator answered an inquiry with an outcome that it neither remembered nor had logged.
    Presumed {
        inquiry: &'a str,
        askers: ProcessSet,
        answer: &'a str,
        /// Whether it had ended the transaction, and so discarded its decision.
        has_forgotten: bool,
    },
}

#[derive(Clone, PartialEq, Eq)]
pub(crate) enum Action<'a> {
    Decided { decision: Decision, leads: bool },
    Logged { name: &'a str, is_forced: bool },
    Sent { name: &'a str, to: ProcessSet, lost: ProcessSet, is_retry: bool },
    Voted { name: &'a str, is_retry: bool },
    Began { work: Work, is_own_step: bool },
    Noted(Note),
    Entered(&'a str),
    DidNotVote,
}

impl<'a> Predicate<'a> {
    /// Describes a reaction. `senders` are the processes to name as the senders of its message.
    pub(crate) fn of(trace: &'a Trace, reaction: &Reaction<'a>, senders: ProcessSet) -> Self {
        if let Some(response) = presumed_answer(trace, reaction, senders) {
            return Self { input: None, response };
        }

        let input = input(trace, reaction, senders);
        let mut actions = actions(trace, reaction);
        let has_routine = reaction.effects().any(|(_, event)| is_routine(trace, reaction, event));
        if actions.is_empty() && !reaction.is_restart() && !(has_routine && input.is_some()) {
            let has_changed = reaction.has(|event| {
                matches!(
                    event,
                    Event::Changed { .. } | Event::Armed { .. } | Event::Disarmed { .. }
                )
            });
            let state = reaction.states.1;
            match (&input, reaction.is_idle()) {
                (None, _) if *reaction.input == Event::Began => {
                    return Self { input, response: Response::Started(state) };
                }
                (None, _) => actions.push(Action::DidNotVote),
                (_, false) if reaction.states.0 == state => {}
                (_, false) => actions.push(Action::Entered(state)),
                (_, true) if has_changed => return Self { input, response: Response::Noted },
                (_, true) => return Self { input, response: Response::Ignored },
            }
        }
        Self { input, response: Response::Acted(actions) }
    }
}

pub(crate) fn input<'a>(
    trace: &'a Trace,
    reaction: &Reaction<'a>,
    from: ProcessSet,
) -> Option<Input<'a>> {
    if let Some(deed) = Deed::of(trace, reaction) {
        let is_own_step = saga::is_own_step(trace, reaction.process, deed.work());
        return Some(Input::Worked { deed, is_own_step });
    }

    let shown = |state| trace.setup.has_source().then_some(state);
    let state = shown(reaction.states.0);
    let knew = || pre_commit(trace, reaction);
    Some(match *reaction.input {
        Event::Received { .. } => {
            let name = &*reaction.message(trace)?.name;
            Input::Received {
                name,
                from,
                refusal: earlier_refusal(trace, reaction),
                state,
                knew: knew(),
            }
        }
        Event::TimedOut { timer, .. } => {
            let knew = knew().or_else(|| abandoned_command(trace, reaction).map(Knew::Sent));
            Input::TimedOut { timer: timer.kind, awaited: reaction.awaited, state, knew }
        }
        Event::WorkEnded {
            work: Work::Prepare,
            outcome: WorkOutcome::Refused | WorkOutcome::Failed,
            ..
        } => Input::CouldNotPrepare,
        Event::Recovered { process } => {
            let log = trace.snapshot(reaction.step).processes.swap_remove(process.index()).log;
            let last_record = log.last().map(|last| String::from(&*last.name));
            let state = shown(reaction.states.1).filter(|_| !reaction.shows_no_state());
            Input::Restarted { state, last_record, has_more: log.len() > 1 }
        }
        _ => return None,
    })
}

/// Returns the unanswered command of a program's saga, if a timeout does not send it again.
fn abandoned_command<'a>(trace: &'a Trace, timeout: &Reaction<'_>) -> Option<&'a str> {
    let mut earlier = trace.messages.iter().filter(|sent| sent.sent_in < timeout.step);
    let command = earlier.rfind(|sent| sent.from == timeout.process)?;
    let is_reply =
        |reply: &MessageView| reply.from == command.to && reply.sent_in > command.sent_in;

    let is_abandoned = trace.scenario.info().family.info().has_steps
        && timeout.awaited.contains(command.to)
        && !inbox(trace, command.from, timeout.step).any(is_reply)
        && timeout.sent(trace).all(|sent| sent.name != command.name);
    is_abandoned.then_some(&command.name)
}

/// Returns the NO votes that a process had received when another vote made it decide.
fn earlier_refusal<'a>(trace: &'a Trace, reaction: &Reaction<'_>) -> Option<(&'a str, ProcessSet)> {
    let is_no = |vote| matches!(vote, WorkOutcome::Refused | WorkOutcome::Failed);
    let last = reaction.message(trace)?;
    if reaction.decision.is_none() || last.vote.is_none_or(is_no) {
        return None;
    }

    let mut refusals =
        inbox(trace, last.to, reaction.step).filter(|message| message.vote.is_some_and(is_no));
    let first = refusals.next()?;
    let senders = refusals
        .filter(|message| message.name == first.name)
        .chain([first])
        .map(|message| message.from);
    Some((&first.name, senders.collect()))
}

/// Returns whether a process that decides on its own has seen PRE-COMMIT, which its decision
/// depends on.
fn pre_commit<'a>(trace: &'a Trace, reaction: &Reaction<'_>) -> Option<Knew<'a>> {
    // In a program, a reply that leads to a commit is reason enough.
    let is_alone = match reaction.message(trace) {
        Some(message) if message.phase != Phase::Recovery => false,
        Some(_) if trace.setup.has_source() => reaction.decision == Some(Decision::Abort),
        _ => reaction.decision.is_some(),
    };
    if !is_alone {
        return None;
    }

    let MessageView { name, .. } =
        trace.messages.iter().find(|message| message.phase == Phase::PreCommit)?;

    let id = reaction.process;
    let now = reaction.step;
    let mut all = trace.messages.iter().filter(|message| message.name == *name);
    Some(if all.any(|message| message.from == id && message.sent_in < now) {
        Knew::Sent(name)
    } else if inbox(trace, id, now).any(|message| message.name == *name) {
        Knew::Received(name)
    } else {
        Knew::Missed(name)
    })
}

/// Returns whether an effect of a built-in protocol is bookkeeping that no fault of the run makes
/// relevant.
fn is_routine(trace: &Trace, reaction: &Reaction<'_>, event: &Event) -> bool {
    match event {
        Event::Wrote { purpose: Purpose::Accept | Purpose::Promise, .. } => {
            StoredVotes::applies(&trace.setup)
        }
        Event::Wrote { purpose: Purpose::Decision, .. }
            if trace.setup.is_built_in() && reaction.decision.is_some() =>
        {
            true
        }
        Event::Wrote { forced, .. } if saga::is_built_in(trace) => {
            // The record of a saga's end has the name of its decision.
            let is_end = *forced && reaction.decision.is_some();
            let has_more = reaction.effects().nth(1).is_some() || reaction.decision.is_some();
            is_end || (has_more && !crashed(&trace.events).contains(reaction.process))
        }
        Event::Sent { message, .. } => {
            // With several sagas, the reply shows which of them the work was for.
            let reports_work = saga::is_built_in(trace)
                && trace.setup.leaders().len() == 1
                && Deed::of(trace, reaction).is_some();
            let MessageView { to, fate, .. } = trace.messages[message.index()];
            let is_read = |event: &Event| matches!(event, Event::Noted { note: Note::Read { transaction, .. }, .. } if *transaction == to.0);
            let reports_read = Level::of(&trace.setup).is_some() && reaction.has(is_read);
            (reports_work || reports_read) && matches!(fate, Fate::Received(_))
        }
        _ => false,
    }
}

/// Returns what a process did with its input, in order.
pub(crate) fn actions<'a>(trace: &Trace, reaction: &Reaction<'a>) -> Vec<Action<'a>> {
    let mut all = Vec::new();
    let has_more = reaction
        .effects()
        .any(|(_, event)| !matches!(event, Event::Sent { phase: Phase::Receipt, .. }));
    let leads = trace.setup.leaders().contains(reaction.process);
    let decided = reaction.decision.map(|decision| Action::Decided { decision, leads });
    // Beside another record, a program's decision record would seem to be missing unless it is
    // named.
    let mut writes =
        reaction.events.iter().filter(|(_, event)| matches!(event, Event::Wrote { .. }));
    let names_records = trace.setup.has_source() && writes.nth(1).is_some();

    for &(_, event) in &reaction.events {
        let action = match event {
            Event::Wrote { purpose: Purpose::Decision, .. }
                if is_routine(trace, reaction, event) =>
            {
                decided.clone()
            }
            _ if is_routine(trace, reaction, event) => None,
            // Receipts only confirm a delivery, but a program may send one too early.
            Event::Sent { phase: Phase::Receipt, .. } if reaction.handler.is_none() && has_more => {
                None
            }
            Event::Changed { .. } if event.new_decision().is_some() => decided.clone(),
            // The state changes only after the handler's last write, but this record is what
            // decides.
            Event::Wrote { purpose: Purpose::Decision, forced: true, .. }
                if decided.is_some() && !names_records =>
            {
                decided.clone()
            }
            Event::Wrote { name, forced, purpose, .. } => {
                push_new(&mut all, Action::Logged { name, is_forced: *forced });
                // A saga has no decision records, so its program is taken to name the record after
                // the state.
                let is_decision =
                    *purpose == Purpose::Decision || name.eq_ignore_ascii_case(reaction.states.1);
                if is_decision && trace.setup.has_source() { decided.clone() } else { None }
            }
            Event::Sent { name, .. } => Some(sent(trace, reaction, name)),
            Event::WorkBegan { work, .. } => Some(Action::Began {
                work: *work,
                is_own_step: saga::is_own_step(trace, reaction.process, *work),
            }),
            Event::Noted { note, .. } if is_told(trace, *note) => Some(Action::Noted(*note)),
            _ => None,
        };
        if let Some(action) = action {
            push_new(&mut all, action);
        }
    }

    // The last actions give way first, but the decision stays.
    while all.len() > MAX_ACTIONS + usize::from(names_records && decided.is_some()) {
        let is_last_needed = all.last() == decided.as_ref();
        all.remove(all.len() - 1 - usize::from(is_last_needed));
    }
    all
}

fn is_told(trace: &Trace, note: Note) -> bool {
    match note {
        Note::Parked { .. } | Note::Forgot { .. } | Note::Broken { .. } => true,
        Note::Read { .. } | Note::Wrote { .. } | Note::Waits { .. } | Note::Ended { .. } => {
            !trace.setup.script.transactions.is_empty()
        }
        _ => false,
    }
}

/// Returns one action for all messages of one name that a reaction sent.
fn sent<'a>(trace: &Trace, reaction: &Reaction<'_>, name: &'a str) -> Action<'a> {
    let all = || reaction.sent(trace).filter(|message| message.name == name);
    let is_retry = all().all(|message| message.again && message.phase != Phase::Receipt);
    if Keyword::of(name) == Some(Keyword::Vote) && all().any(|message| message.vote.is_some()) {
        return Action::Voted { name, is_retry };
    }

    // A partition is beside the point if it only cut off processes that were down.
    let is_missed = all().any(|message| is_cut_off(trace, message));
    let mut lost = ProcessSet::EMPTY;
    for MessageView { to, fate, phase, .. } in all() {
        // A dropped message has a statement of its own if it matters.
        let is_lost = is_missed && matches!(fate, Fate::Lost(_, Loss::Cut));
        lost.set(*to, is_lost && matches!(phase, Phase::Decision | Phase::PreCommit));
    }
    Action::Sent { name, to: all().map(|message| message.to).collect(), lost, is_retry }
}

fn presumed_answer<'a>(
    trace: &'a Trace,
    reaction: &Reaction<'a>,
    askers: ProcessSet,
) -> Option<Response<'a>> {
    let answer = &reaction.presumed(trace)?.name;
    let log = trace.snapshot(reaction.step).processes.swap_remove(reaction.process.index()).log;
    let has_forgotten =
        log.iter().any(|record| matches!(record.purpose, Purpose::Decision | Purpose::End));
    Some(Response::Presumed {
        inquiry: &reaction.message(trace)?.name,
        askers,
        answer,
        has_forgotten,
    })
}
