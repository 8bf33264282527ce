//! Gives each statement in a store's run a beat, which includes the messages that execute it.
//!
//! Faults, and the retries, votes and recovery that follow them, get the same beats as in any other
//! protocol.

use alloc::{format, string::String, vec::Vec};
use core::ops::Range;

use super::{
    Beat, BeatKind, Finale, act::Act, breach::Breach, caption::is_quiet, events, ranges,
    within_limit,
};
use crate::{
    event::Event,
    protocol::{Phase, ProcessId},
    story::{facts::faults::fault, outcome::store::Store},
    trace::Trace,
};

/// Returns the beats of a run. `breach` is a violation that is not an anomaly.
pub(super) fn all(store: &Store<'_>, breach: Option<&Breach>, finale: Finale<'_>) -> Vec<Beat> {
    let trace = store.trace;
    let is_alone = |step| fault(trace, step).is_some() || breach.is_some_and(|it| it.step == step);
    let acts: Vec<Act> = Act::all(store).into_iter().filter(|it| !is_alone(it.step)).collect();
    let acts: Vec<&[Act]> = acts.chunk_by(|a, b| a.step == b.step).collect();
    let stops = stops(trace, &acts, is_alone);
    let mut spans = spans(trace, &acts, &stops).into_iter().zip(acts).peekable();

    let rounds = ranges(trace, breach.map(|it| it.step));
    let (mut parts, mut start) = (Vec::<(Range<u32>, &[Act])>::new(), 0);
    while start < trace.len() {
        let (range, acts) = spans.next_if(|(it, _)| it.start == start).unwrap_or_else(|| {
            let round = rounds.iter().map(|it| it.end).find(|end| *end > start);
            let end = round.into_iter().chain(spans.peek().map(|(it, _)| it.start)).min();
            (start..end.unwrap_or_else(|| trace.len()), &[])
        });
        start = range.end;

        let is_idle = acts.is_empty() && !is_alone(range.start) && is_quiet(trace, range.clone());
        match parts.last_mut() {
            Some((last, _)) if is_idle && !is_alone(last.start) => last.end = range.end,
            _ => parts.push((range, acts)),
        }
    }

    let beat = |(steps, acts): (Range<u32>, &[Act])| {
        let breach = breach.filter(|it| it.step == steps.start);
        let is_last = steps.end == trace.len();
        let mut beat = match acts {
            [] => Beat::of(trace, steps, breach, finale),
            [first, ..] => of_acts(store, steps, *first, acts, finale.remains),
        };

        let mechanism = store.harm.as_ref().filter(|_| is_last).and_then(|it| it.mechanism(store));
        beat.remark =
            mechanism.map(String::from).or_else(|| beat.remark.take().filter(|_| !is_last));
        beat
    };
    parts.into_iter().map(beat).collect()
}

fn of_acts(store: &Store<'_>, steps: Range<u32>, first: Act, all: &[Act], remains: &str) -> Beat {
    let sentences: Vec<_> = all.iter().map(|it| format!("{}.", it.heading(store))).collect();
    let own = within_limit(&sentences.iter().map(String::as_str).collect::<Vec<_>>());
    let is_last = steps.end == store.trace.len();
    let is_harmful = all.iter().any(|it| it.is_harmful(store));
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
    }
}

/// Returns the steps that a statement's beat must not span: faults, the timeouts and losses after a
/// fault, and the start of a commit that one of those interrupts.
fn stops(trace: &Trace, acts: &[&[Act]], is_alone: impl Fn(u32) -> bool) -> Vec<u32> {
    let first = (0..trace.len()).find(|it| is_alone(*it)).unwrap_or_else(|| trace.len());
    let is_upset = |it: &Event| matches!(it, Event::TimedOut { .. } | Event::Lost { .. });
    let is_stop = |step: &u32| is_alone(*step) || trace.events_of(*step).iter().any(is_upset);
    let mut stops: Vec<u32> = (first..trace.len()).filter(is_stop).collect();

    let interrupted = |client: ProcessId| {
        let start = (0..trace.len()).find(|it| sends(trace, *it, client) == Some(Phase::Voting))?;
        let mut own = acts.iter().flat_map(|it| *it).filter(|it| it.place.0 == client);
        let end = own.find(|it| it.step > start).map_or_else(|| trace.len(), |it| it.step);
        stops.iter().any(|it| (start..end).contains(it)).then_some(start)
    };
    let commits: Vec<u32> = trace.setup.leaders().into_iter().filter_map(interrupted).collect();
    stops.extend(commits);

    stops.retain(|step| acts.iter().all(|it| it[0].step != *step));
    stops
}

/// Returns the steps of each act's beat. A beat begins with the client's request if that request
/// follows the previous act.
fn spans(trace: &Trace, acts: &[&[Act]], stops: &[u32]) -> Vec<Range<u32>> {
    let mut spans = Vec::<Range<u32>>::new();
    let mut earliest = 0;
    for Act { step, place, .. } in acts.iter().map(|it| it[0]) {
        let stop = stops.iter().filter(|it| (earliest..step).contains(it)).max();
        let is_request =
            |it: &u32| sends(trace, *it, place.0).is_some_and(|it| it != Phase::Decision);
        let start = match stop {
            None if spans.is_empty() => 0,
            None => (earliest..step).find(is_request).unwrap_or(step),
            Some(stop) => (stop + 1..step).find(is_request).unwrap_or(step),
        };

        if let Some(last) = spans.last_mut() {
            last.end = last.end.min(start);
        }
        let end = stops.iter().copied().filter(|it| *it > step).min();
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
