//! Finds the inputs to which a process reacts differently in two runs of one protocol.

use alloc::vec::Vec;

use coordinator_engine::{event::Event, simulate::SourceLines, trace::Trace};
use coordinator_protocols::protocol::{Decision, ProcessId, Work, WorkOutcome};

use crate::story::facts::reaction::Reaction;

/// An input that a process handles in both runs, with different effects.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Difference<'a> {
    /// The index of the reaction in the first run.
    pub(crate) reaction: usize,
    /// The step of the first run in which the process takes the input, counted from 0.
    pub(crate) step: u32,
    /// The effects in the first run, except for the prefix and suffix that both reactions share.
    /// Each is a sent message, a log write, the start of local work or a decision, with its step.
    pub(crate) here: Vec<(u32, &'a Event)>,
    /// The effects in the second run, likewise.
    pub(crate) there: Vec<(u32, &'a Event)>,
}

/// An input, without the details that vary between runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Input<'a> {
    Message(ProcessId, &'a str),
    Timeout(u8),
    WorkEnded(Work, WorkOutcome),
    Restart,
}

/// An effect, without the details that vary between runs.
#[derive(PartialEq)]
enum Effect<'a> {
    Send(ProcessId, &'a str),
    Write(&'a str, bool),
    Work(Work),
    Decide(Decision),
}

/// Returns the differences between two runs that have the same processes, in the order of the first
/// run. The nth time that a process takes an input is compared with the nth time in the other run.
/// An input that only one run has is a consequence of an earlier difference, and is not reported.
pub(crate) fn differences<'a>(here: &'a Trace, there: &'a Trace) -> Vec<Difference<'a>> {
    let lines = SourceLines::default();
    let mut others = Reaction::all(there, &lines);
    let compare = |(reaction, own): (usize, Reaction<'a>)| {
        let is_twin = |other: &Reaction<'_>| {
            other.process == own.process && input(there, other.input) == input(here, own.input)
        };
        let other = others.remove(others.iter().position(is_twin)?);
        let step = own.step;
        let mut effects = [own.events, other.events];
        for events in &mut effects {
            events.retain(|(_, event)| effect(event).is_some());
        }

        // Remove the effects with which both reactions begin or end.
        let (mut here, mut there) = (&effects[0][..], &effects[1][..]);
        while let ([(_, one), rest @ ..], [(_, other), others @ ..]) = (here, there)
            && effect(one) == effect(other)
        {
            (here, there) = (rest, others);
        }
        while let ([rest @ .., (_, one)], [others @ .., (_, other)]) = (here, there)
            && effect(one) == effect(other)
        {
            (here, there) = (rest, others);
        }

        let differs = here.len() + there.len() > 0;
        differs.then(|| Difference { reaction, step, here: here.into(), there: there.into() })
    };

    Reaction::all(here, &lines).into_iter().enumerate().filter_map(compare).collect()
}

/// Returns the last input that a process takes before a step.
pub(crate) fn latest_input(trace: &Trace, process: ProcessId, step: u32) -> Option<Input<'_>> {
    let mut own =
        trace.events_until(step).iter().rev().filter(|event| event.process() == Some(process));
    own.find_map(|event| input(trace, event))
}

fn input<'a>(trace: &'a Trace, event: &Event) -> Option<Input<'a>> {
    Some(match event {
        Event::Received { message, .. } => {
            let message = &trace.messages[message.index()];
            Input::Message(message.from, &message.name)
        }
        Event::TimedOut { timer, .. } => Input::Timeout(timer.kind),
        Event::WorkEnded { work, outcome, .. } => Input::WorkEnded(*work, *outcome),
        Event::Recovered { .. } => Input::Restart,
        _ => return None,
    })
}

fn effect(event: &Event) -> Option<Effect<'_>> {
    Some(match event {
        Event::Sent { to, name, .. } => Effect::Send(*to, name),
        Event::Wrote { name, forced, .. } => Effect::Write(name, *forced),
        Event::WorkBegan { work, .. } => Effect::Work(*work),
        _ => Effect::Decide(event.new_decision()?),
    })
}
