//! Gives each statement in a store's run a beat, which includes the messages that execute it.
//!
//! Faults, and the retries, votes and recovery that follow them, get the same beats as in any other
//! protocol.

use alloc::{format, string::String, vec::Vec};
use core::ops::Range;

use coordinator_engine::{event::Event, trace::Trace};
use coordinator_protocols::protocol::{Phase, ProcessId};

use super::{
    Beat, BeatKind, Finale, act::Act, breach::Landmark, caption::is_quiet, events, ranges,
    within_limit,
};
use crate::story::{facts::faults::fault, outcome::store::Store};

/// Returns the beats of a run. `breach` is a violation that is not an anomaly.
pub(super) fn all(store: &Store<'_>, breach: Option<&Landmark>, finale: Finale<'_>) -> Vec<Beat> {
    let trace = store.trace;
    let is_alone =
        |step| fault(trace, step).is_some() || breach.is_some_and(|breach| breach.step == step);
    let acts: Vec<Act> = Act::all(store).into_iter().filter(|act| !is_alone(act.step)).collect();
    let acts: Vec<&[Act]> = acts.chunk_by(|a, b| a.step == b.step).collect();
    let stops = stops(trace, &acts, is_alone);
    let mut spans = spans(trace, &acts, &stops).into_iter().zip(acts).peekable();

    let rounds = ranges(trace, breach.map(|breach| breach.step));
    let (mut parts, mut start) = (Vec::<(Range<u32>, &[Act])>::new(), 0);
    while start < trace.len() {
        let (range, acts) = spans.next_if(|(span, _)| span.start == start).unwrap_or_else(|| {
            let round = rounds.iter().map(|round| round.end).find(|end| *end > start);
            let end = round.into_iter().chain(spans.peek().map(|(span, _)| span.start)).min();
            (start..end.unwrap_or_else(|| trace.len()), &[])
        });
        start = range.end;

        let is_idle = acts.is_empty() && !is_alone(range.start) && is_quiet(trace, range.clone());
        match parts.last_mut() {
            Some((last, _)) if is_idle && !is_alone(last.start) => last.end = range.end,
            _ => parts.push((range, acts)),
        }
    }

    let mut beats = Vec::new();
    for (steps, acts) in parts {
        let breach = breach.filter(|breach| breach.step == steps.start);
        beats.push(match acts {
            [] => Beat::of(trace, steps, breach, finale),
            [first, ..] => of_acts(store, steps, *first, acts, finale.remains),
        });
    }

    // The last beat explains how the level allowed the harm, rather than its own statement.
    if let Some(last) = beats.last_mut() {
        last.remark = store.harm.as_ref().and_then(|harm| harm.mechanism(store)).map(String::from);
    }
    beats
}

fn of_acts(store: &Store<'_>, steps: Range<u32>, first: Act, all: &[Act], remains: &str) -> Beat {
    let sentences: Vec<_> = all.iter().map(|act| format!("{}.", act.heading(store))).collect();
    let own = within_limit(&sentences.iter().map(String::as_str).collect::<Vec<_>>());
    let is_last = steps.end == store.trace.len();
    let is_harmful = all.iter().any(|act| act.is_harmful(store));
    Beat {
        first_step: steps.start + 1,
        last_step: steps.end,
        title: first.title(store),
        caption: if is_last { within_limit(&[&own, remains]) } else { own.clone() },
        kind: if is_harmful { BeatKind::Violation } else { BeatKind::Round },
        is_milestone: true,
        heading: Some(first.heading(store)),
        remark: Some(first.remark(store)),
        closing: is_last.then(|| [own, remains.into()]),
        complete_at: first.step + 1,
        verdict: None,
        parts: None,
    }
}

/// Returns the steps that a statement's beat must not span: faults, the timeouts and losses after a
/// fault, and the start of a commit that one of those interrupts.
fn stops(trace: &Trace, acts: &[&[Act]], is_alone: impl Fn(u32) -> bool) -> Vec<u32> {
    let first = (0..trace.len()).find(|step| is_alone(*step)).unwrap_or_else(|| trace.len());
    let is_upset = |event: &Event| matches!(event, Event::TimedOut { .. } | Event::Lost { .. });
    let is_stop = |step: &u32| is_alone(*step) || trace.events_of(*step).iter().any(is_upset);
    let mut stops: Vec<u32> = (first..trace.len()).filter(is_stop).collect();

    let interrupted = |client: ProcessId| {
        let start =
            (0..trace.len()).find(|step| sends(trace, *step, client) == Some(Phase::Voting))?;
        let mut own = acts.iter().copied().flatten().filter(|act| act.place.0 == client);
        let end = own.find(|act| act.step > start).map_or_else(|| trace.len(), |act| act.step);
        stops.iter().any(|stop| (start..end).contains(stop)).then_some(start)
    };
    let commits: Vec<u32> = trace.setup.leaders().into_iter().filter_map(interrupted).collect();
    stops.extend(commits);

    stops.retain(|step| acts.iter().all(|group| group[0].step != *step));
    stops
}

/// Returns the steps of each act's beat. A beat begins with the client's request if that request
/// follows the previous act.
fn spans(trace: &Trace, acts: &[&[Act]], stops: &[u32]) -> Vec<Range<u32>> {
    let mut spans = Vec::<Range<u32>>::new();
    let mut earliest = 0;
    for Act { step, place, .. } in acts.iter().map(|group| group[0]) {
        let stop = stops.iter().filter(|stop| (earliest..step).contains(stop)).max();
        let is_request =
            |at: &u32| sends(trace, *at, place.0).is_some_and(|phase| phase != Phase::Decision);
        let start = match stop {
            None if spans.is_empty() => 0,
            None => (earliest..step).find(is_request).unwrap_or(step),
            Some(stop) => (stop + 1..step).find(is_request).unwrap_or(step),
        };

        if let Some(last) = spans.last_mut() {
            last.end = last.end.min(start);
        }
        let end = stops.iter().copied().filter(|stop| *stop > step).min();
        spans.push(start..end.unwrap_or_else(|| trace.len()));
        earliest = step + 1;
    }
    spans
}

/// Returns the phase of the message that a client sends for the first time in a step.
fn sends(trace: &Trace, step: u32, client: ProcessId) -> Option<Phase> {
    events(trace, step..step + 1).find_map(|event| match *event {
        Event::Sent { from, phase, again: false, .. } if from == client => Some(phase),
        _ => None,
    })
}
