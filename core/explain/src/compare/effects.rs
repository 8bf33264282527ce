//! Finds where the effects of processes diverge between runs. This is finer than comparing
//! outcomes, and suits protocols that should behave identically.

use alloc::{format, string::String, vec, vec::Vec};

use coordinator_engine::{
    analysis::narrate,
    event::Event,
    trace::{Tick, Trace},
};
use coordinator_protocols::{
    num::bounded,
    protocol::{Decision, Phase, ProcessId, ProcessSet, Purpose, Work, WorkOutcome},
};

/// The point at which a run diverges from the others.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Parting {
    /// The cursor at which the difference appears. If this run lacks the effect, the cursor marks
    /// the time at which it occurs in the other runs.
    pub cursor: u32,
    /// A description of the effect, or of its absence.
    pub sentence: String,
}

/// An effect, abstracted from the names that a program gives its messages and records.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Effect<'a> {
    /// A message. Within a phase, only decisions are distinguished by name, so renaming a decision
    /// counts as a difference.
    Send(Phase, Option<WorkOutcome>, &'a str),
    Write(Purpose, bool),
    Work(Work),
    /// A decision. Two commits differ if they follow different sets of received votes.
    Decide(Decision, ProcessSet),
}

/// An effect, and the cursor at which it first appears.
type Done<'a> = (u32, Effect<'a>);

/// A run, with its events grouped by process.
struct Run<'a> {
    trace: &'a Trace,
    /// The events of each process, with the cursors at which they first appear.
    events: Vec<Vec<(u32, &'a Event)>>,
}

impl<'a> Run<'a> {
    fn new(trace: &'a Trace) -> Self {
        let mut events = vec![Vec::new(); trace.setup.processes.len()];
        for step in 0..trace.len() {
            for event in trace.events_of(step) {
                if let Some(process) = event.process() {
                    events[process.index()].push((step + 1, event));
                }
            }
        }
        Self { trace, events }
    }
}

/// Returns the first effect that differs between runs, as seen in each, with the input that caused
/// it. Returns `None` if all shared processes behave alike.
///
/// Timing and repeated messages are ignored. The runs must have the same participants.
pub fn first_other_effect(traces: &[&Trace]) -> Option<Vec<Parting>> {
    let names: Vec<&str> = {
        let setup = &traces.first()?.setup;
        let is_common = |name: &&str| traces.iter().all(|it| it.setup.named(name).is_some());
        setup.ids().map(|id| setup.name(id)).filter(is_common).collect()
    };
    let runs: Vec<Run<'_>> = traces.iter().map(|trace| Run::new(trace)).collect();

    let mut first: Option<(Tick, Strand<'_>, Vec<Option<Done<'_>>>)> = None;
    for name in &names {
        let others = names.iter().filter(|other| *other != name).map(Some);
        for other in others.chain([None]) {
            let strand = Strand { name, towards: other.copied() };
            let done: Vec<Vec<Done<'_>>> = runs.iter().map(|it| strand.done(it)).collect();
            let Some(nth) = first_difference(&done) else { continue };
            let done: Vec<Option<Done<'_>>> = done.iter().map(|it| it.get(nth).copied()).collect();
            let times = done.iter().zip(traces).filter_map(|(it, trace)| Some(trace.at((*it)?.0)));
            if let Some(at) = times.min()
                && first.as_ref().is_none_or(|(earliest, ..)| at < *earliest)
            {
                first = Some((at, strand, done));
            }
        }
    }

    let (at, strand, done) = first?;
    let (_, other) = done.iter().flatten().next().copied()?;
    let told = runs.iter().zip(done).map(|(run, done)| match done {
        Some(done) => strand.told(run, done),
        None => strand.idle(run.trace, at, other),
    });
    Some(told.collect())
}

/// An ordered subsequence of a process's effects. With a peer, it holds the writes, work and
/// messages to that peer, because the order of recipients is irrelevant. Without one, it holds the
/// decisions.
#[derive(Clone, Copy, Debug)]
struct Strand<'a> {
    name: &'a str,
    towards: Option<&'a str>,
}

impl Strand<'_> {
    /// Returns the effects in a run, collapsing consecutive repeats.
    fn done<'a>(self, run: &Run<'a>) -> Vec<Done<'a>> {
        let effects = self.effects(run).map(|(cursor, effect, _)| (cursor, effect));
        let mut done: Vec<Done<'_>> = effects.collect();
        done.dedup_by_key(|(_, effect)| *effect);
        done
    }

    /// Returns the effects in a run, each with its cursor and its event.
    fn effects<'a>(self, run: &Run<'a>) -> impl Iterator<Item = (u32, Effect<'a>, &'a Event)> {
        let trace = run.trace;
        let process = trace.setup.named(self.name);
        let towards = self.towards.and_then(|other| trace.setup.named(other));
        let own = process.and_then(|process| run.events.get(process.index()));
        own.into_iter().flatten().filter_map(move |(cursor, event)| {
            let effect = match effect(event, towards)? {
                Effect::Decide(Decision::Commit, _) => {
                    Effect::Decide(Decision::Commit, heard(trace, process?, *cursor))
                }
                other => other,
            };
            Some((*cursor, effect, *event))
        })
    }

    /// Describes an input and the effect with which the process responds.
    fn told(self, run: &Run<'_>, (cursor, done): Done<'_>) -> Parting {
        let trace = run.trace;
        let process = trace.setup.named(self.name);
        let is_input = |event: &&Event| match event {
            Event::Began => true,
            Event::Received { .. }
            | Event::TimedOut { .. }
            | Event::WorkEnded { .. }
            | Event::Recovered { .. } => event.process() == process,
            _ => false,
        };
        let input = trace.events_until(cursor).iter().rfind(is_input);

        let event = self.effects(run).find(|(at, effect, _)| (*at, *effect) == (cursor, done));
        let events = input.into_iter().chain(event.map(|(.., event)| event));
        let sentences: Vec<String> =
            events.filter_map(|event| narrate::sentence(trace, event)).collect();
        Parting { cursor, sentence: sentences.join(" ") }
    }

    /// Describes the absence of an effect that other runs have at tick `at`.
    fn idle(self, trace: &Trace, at: Tick, other: Effect<'_>) -> Parting {
        let cursor = bounded(trace.steps.partition_point(|step| step.at <= at));
        let process = trace.setup.named(self.name);
        let is_up = process.is_some_and(|id| trace.snapshot(cursor).processes[id.index()].up);

        let does = match other {
            _ if !is_up => "is down".into(),
            Effect::Send(..) => {
                format!(
                    "sends no more messages to {}, other than retries",
                    self.towards.unwrap_or("others")
                )
            }
            Effect::Write(..) => "adds no new records to its log".into(),
            Effect::Work(_) => "does not begin this work".into(),
            Effect::Decide(..) => "does not decide".into(),
        };
        Parting { cursor, sentence: format!("{} {does}.", self.name) }
    }
}

fn effect(event: &Event, towards: Option<ProcessId>) -> Option<Effect<'_>> {
    match event {
        Event::Changed { .. } if towards.is_none() => {
            Some(Effect::Decide(event.new_decision()?, ProcessSet::EMPTY))
        }
        Event::Sent { to, phase, vote, name, .. } if towards == Some(*to) => {
            let name = if *phase == Phase::Decision { name } else { "" };
            Some(Effect::Send(*phase, *vote, name))
        }
        Event::Wrote { purpose, forced, .. } if towards.is_some() => {
            Some(Effect::Write(*purpose, *forced))
        }
        Event::WorkBegan { work, .. } if towards.is_some() => Some(Effect::Work(*work)),
        _ => None,
    }
}

/// Returns the processes whose votes `by` has received up to a cursor.
fn heard(trace: &Trace, by: ProcessId, cursor: u32) -> ProcessSet {
    let voter = |event: &Event| match event {
        Event::Received { message, process } if *process == by => {
            let message = &trace.messages[message.index()];
            message.vote.map(|_| message.from)
        }
        _ => None,
    };
    trace.events_until(cursor).iter().filter_map(voter).collect()
}

/// Returns the first index at which the lists differ or only some have ended, ignoring cursors.
fn first_difference<T: PartialEq>(lists: &[Vec<(u32, T)>]) -> Option<usize> {
    let longest = lists.iter().map(Vec::len).max()?;
    (0..longest).find(|nth| {
        let mut kinds = lists.iter().map(|it| it.get(*nth).map(|(_, kind)| kind));
        let first = kinds.next();
        kinds.any(|kind| Some(kind) != first)
    })
}

#[cfg(test)]
mod tests {
    use coordinator_engine::{
        scenario::{Draft, Latency, entry},
        simulate::simulate,
    };

    use super::*;
    use crate::compare::Under;

    /// A run of the library, and the same without its mistake.
    fn parted(run: &str) -> Option<Vec<String>> {
        let wrong = entry(run).expect("it is in the library").scenario();
        let options = wrong.info().options_of(wrong.info().variants.first().expect("there is one"));
        let right = Under::new(&wrong, &Draft { options, ..wrong.draft() }).expect("it is valid");
        let traces = [simulate(&wrong), simulate(&right.scenario)];
        let parted = first_other_effect(&traces.each_ref())?;
        Some(parted.into_iter().map(|it| it.sentence).collect())
    }

    #[test]
    fn the_order_of_a_write_and_a_message_is_a_difference() {
        let expected = [
            "p1 is ready to vote YES. p1 sends YES to C.",
            "p1 is ready to vote YES. p1 force-writes “prepare” to its log.",
        ];
        assert_eq!(parted("m1-yes-before-force"), Some(expected.map(String::from).into()));
    }

    #[test]
    fn when_something_is_done_does_not_count() {
        let run = entry("2pc-commit").expect("it is in the library").scenario();
        let mut slower = run.draft();
        (slower.environment.latency, slower.environment.force_ticks) = (Latency::Constant(5), 9);
        let traces = [simulate(&run), simulate(&slower.build().expect("it is valid"))];
        assert_ne!(traces[0].digest(), traces[1].digest());
        assert_eq!(first_other_effect(&traces.each_ref()), None);
    }

    #[test]
    fn who_does_less_is_told_what_is_missing() {
        let orphaned = entry("2pc-xa-orphan").expect("it is in the library").scenario();
        let calm = Draft { interventions: vec![], ..orphaned.draft() };
        let traces = [simulate(&orphaned), simulate(&calm.build().expect("it is valid"))];
        let parted = first_other_effect(&traces.each_ref()).expect("one decides");
        assert_eq!(parted[0].sentence, "p1 adds no new records to its log.");
    }
}
