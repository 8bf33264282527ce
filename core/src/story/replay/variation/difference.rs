//! Finds the inputs to which a process reacts differently in two runs of one protocol.

use alloc::vec::Vec;

use crate::{
    event::Event,
    protocol::{Decision, ProcessId, Work, WorkOutcome},
    trace::Trace,
};

/// An input that a process handles in both runs, with different effects.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Difference<'a> {
    pub(crate) process: ProcessId,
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
    Start,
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

struct Reaction<'a> {
    process: ProcessId,
    input: Input<'a>,
    step: u32,
    effects: Vec<(u32, &'a Event)>,
}

/// Returns the differences between two runs that have the same processes, in the order of the first
/// run. The nth time that a process takes an input is compared with the nth time in the other run.
/// An input that only one run has is a consequence of an earlier difference, and is not reported.
pub(crate) fn differences<'a>(here: &'a Trace, there: &'a Trace) -> Vec<Difference<'a>> {
    let mut others = reactions(there);
    let compare = |own: Reaction<'a>| {
        let is_twin = |it: &Reaction<'_>| (it.process, it.input) == (own.process, own.input);
        let other = others.remove(others.iter().position(is_twin)?);

        // Remove the effects with which both reactions begin or end.
        let (mut here, mut there) = (&own.effects[..], &other.effects[..]);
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

        let Reaction { process, step, .. } = own;
        (here.len() + there.len() > 0).then(|| Difference {
            process,
            step,
            here: here.into(),
            there: there.into(),
        })
    };

    reactions(here).into_iter().filter_map(compare).collect()
}

/// Returns the last input that a process takes before a step.
pub(crate) fn latest_input(trace: &Trace, process: ProcessId, step: u32) -> Input<'_> {
    let mut own = trace.events_until(step).iter().rev().filter(|it| it.process() == Some(process));
    own.find_map(|it| input(trace, it)).unwrap_or(Input::Start)
}

fn reactions(trace: &Trace) -> Vec<Reaction<'_>> {
    let new = |process, input, step| Reaction { process, input, step, effects: Vec::new() };
    let mut all: Vec<_> = trace.setup.ids().map(|id| new(id, Input::Start, 0)).collect();
    let mut latest: Vec<usize> = (0..all.len()).collect();

    for step in 0..trace.len() {
        for event in trace.events_of(step) {
            let Some(process) = event.process() else { continue };
            if let Some(input) = input(trace, event) {
                latest[process.index()] = all.len();
                all.push(new(process, input, step));
            } else if effect(event).is_some() {
                all[latest[process.index()]].effects.push((step, event));
            }
        }
    }
    all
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
