//! Groups the steps of a run into beats.
//!
//! A beat is one round of messages: the work and log writes of the senders, the sends, and the deliveries. The next
//! beat begins when a receiver reacts, or when a timer fires. Each fault and the violation have their own beat,
//! and rounds that only repeat earlier messages are folded into one.

mod title;

use alloc::{collections::BTreeSet, string::String, vec::Vec};
use core::ops::Range;

use serde::Serialize;

use super::{caption::Caption, outcome};
use crate::{
    analysis::verdict::{Monitor, Verdict},
    event::Event,
    fault::{Fault, FaultKind, Nature},
    protocol::{Phase, ProcessId, ProcessSet, Role},
    trace::Trace,
};
use title::Title;

/// A range of steps that one caption describes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
#[non_exhaustive]
pub struct Beat {
    /// The first step, counted from 1.
    pub first_step: u32,
    /// The last step, which is included.
    pub last_step: u32,
    /// A title of one to three words, such as `Vote`.
    pub title: String,
    /// A description of at most 25 words.
    pub caption: String,
    #[serde(skip)]
    kind: BeatKind,
}

/// What a beat is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum BeatKind {
    /// A round of the protocol's own work and messages.
    Round,
    /// One injected fault or repair.
    Fault(FaultKind),
    /// The step that violates a property.
    Violation,
}

impl Beat {
    /// Returns the beats of a run. Unlike an [`Explanation`](super::Explanation), this needs no replay.
    pub fn all(trace: &Trace) -> Vec<Self> {
        let verdict = Verdict::at(trace, trace.len());
        let violation = violating_step(trace, &verdict);
        let is_alone =
            |step| violation.is_some_and(|(at, _)| at == step) || fault(trace, step).is_some();
        let beat = |steps: Range<u32>| {
            let violated = violation.filter(|(at, _)| *at == steps.start);
            let property = violated.map(|(_, id)| verdict.property(id).map_or(id, |it| it.name));
            let (kind, title) = match (property, fault(trace, steps.start)) {
                (Some(_), _) => (BeatKind::Violation, Title::Violation),
                (_, Some(fault)) => (BeatKind::Fault(fault.kind()), Title::Fault(fault)),
                _ => (BeatKind::Round, Title::of(trace, steps.clone())),
            };
            Self {
                first_step: steps.start + 1,
                last_step: steps.end,
                title: title.text(&trace.setup),
                caption: Caption::fitted(trace, steps, property).text(trace),
                kind,
            }
        };
        fold_retries(trace, rounds(trace, is_alone), is_alone).into_iter().map(beat).collect()
    }

    /// Returns what the beat is about.
    pub const fn kind(&self) -> BeatKind {
        self.kind
    }

    /// Returns the indices of the steps in the trace.
    pub(super) const fn steps(&self) -> Range<u32> {
        self.first_step - 1..self.last_step
    }
}

/// Returns the index of the step that violates the explanation's property, and its id. A liveness violation has no step.
pub(super) fn violating_step(trace: &Trace, verdict: &Verdict) -> Option<(u32, &'static str)> {
    let (id, mut monitor) = (outcome::violation(verdict)?.id, Monitor::at(trace, 0));
    let bit = monitor.properties().iter().position(|(info, _)| info.id == id)?;
    let is_violated = |step: &u32| {
        monitor.see_step(trace, *step);
        monitor.violated(&trace.setup) >> bit & 1 == 1
    };
    Some(((0..trace.len()).find(is_violated)?, id))
}

/// Returns the intervention that caused a step, unless it only chose the order of events.
pub(super) fn fault(trace: &Trace, step: u32) -> Option<Fault> {
    let place = trace.steps[step as usize].intervention?;
    let fault = trace.scenario.interventions[usize::from(place)].fault;
    let is_visible = matches!(fault, Fault::Delay { .. } | Fault::Fire { .. });
    (is_visible || fault.kind().info().nature != Nature::Order).then_some(fault)
}

fn rounds(trace: &Trace, is_alone: impl Fn(u32) -> bool) -> Vec<Range<u32>> {
    let (mut rounds, mut round) = (Vec::new(), Round::default());
    for step in 0..trace.len() {
        if step > round.start
            && (is_alone(step) || is_alone(step - 1) || round.ends_before(trace, step))
        {
            rounds.push(round.start..step);
            round = Round { start: step, ..Round::default() };
        }
        round.add(trace, step);
    }
    rounds.extend((!trace.is_empty()).then(|| round.start..trace.len()));
    rounds
}

#[derive(Default)]
struct Round {
    start: u32,
    /// The processes whose next action is a reaction to a message of this round.
    receivers: ProcessSet,
    has_timeout: bool,
    has_activity: bool,
    has_delivery: bool,
}

impl Round {
    fn ends_before(&self, trace: &Trace, step: u32) -> bool {
        trace.events_of(step).iter().any(|event| match event {
            // Timers that fire together belong to one round.
            Event::TimedOut { .. } => self.has_activity && (!self.has_timeout || self.has_delivery),
            _ => is_action(event) && event.process().is_some_and(|id| self.receivers.contains(id)),
        })
    }

    fn add(&mut self, trace: &Trace, step: u32) {
        for event in trace.events_of(step) {
            self.has_timeout |= matches!(event, Event::TimedOut { .. });
            self.has_delivery |= matches!(event, Event::Received { .. } | Event::Lost { .. });
            self.has_activity |= self.has_delivery || is_action(event);
            if let Event::Received { message, process } = event {
                let message = &trace.messages[message.index()];
                // A command of a saga or a transaction is described together with its reply.
                let is_command = matches!(message.phase, Phase::Forward | Phase::Compensation)
                    && matches!(
                        role(trace, message.from),
                        Role::Orchestrator | Role::Client | Role::Bus
                    );
                if message.sent_in >= self.start && !is_command && !message.local {
                    self.receivers.insert(*process);
                }
            }
        }
    }
}

fn role(trace: &Trace, id: ProcessId) -> Role {
    trace.setup.processes[id.index()].role
}

fn is_action(event: &Event) -> bool {
    matches!(event, Event::Sent { .. } | Event::WorkBegan { .. }) || is_progress(event)
}

fn is_progress(event: &Event) -> bool {
    matches!(event, Event::Wrote { .. }) || event.new_decision().is_some()
}

/// Joins each round that only repeats earlier messages to the round before it, if neither makes progress.
fn fold_retries(
    trace: &Trace,
    rounds: Vec<Range<u32>>,
    is_alone: impl Fn(u32) -> bool,
) -> Vec<Range<u32>> {
    let (mut folded, mut sent) = (Vec::<Range<u32>>::new(), BTreeSet::new());
    let mut is_waiting = false;
    for round in rounds {
        let (mut is_idle, mut is_repeat, mut has_timeout) = (!is_alone(round.start), true, false);
        for event in events(trace, round.clone()) {
            is_idle &= !is_progress(event);
            has_timeout |= matches!(event, Event::TimedOut { .. });
            if let Event::Sent { from, to, name, .. } = event {
                is_repeat &= !sent.insert((*from, *to, name));
            }
        }
        match folded.last_mut() {
            Some(last) if is_waiting && is_idle && is_repeat => last.end = round.end,
            _ => {
                is_waiting = is_idle && (has_timeout || is_waiting);
                folded.push(round);
            }
        }
    }
    folded
}

fn events(trace: &Trace, steps: Range<u32>) -> impl Iterator<Item = &Event> + Clone {
    steps.flat_map(|step| trace.events_of(step))
}
