//! Describes a fault other than a crash, and names the faults that have no statement.

use alloc::{format, string::String, vec::Vec};

use coordinator_engine::{
    analysis::narrate,
    event::Event,
    scenario::Fault,
    trace::{Fate, MessageView, Trace},
};
use coordinator_protocols::protocol::{OutcomeStatus, Phase, ProcessId, ProcessSet, WorkOutcome};

use crate::story::{
    facts::{
        events::message_at,
        faults::{Taken, fault, stopped},
    },
    words::{fault_counts, fault_noun, group, list, message, other_group},
};

/// The maximum number of faults that the closing line names one by one.
const MAX_NAMED: usize = 3;

/// The faults that have no statement of their own.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct OtherFaults {
    pub(crate) steps: Vec<u32>,
    /// Whether to say that a replay without them has the same headline.
    pub(crate) are_needless: bool,
}

impl OtherFaults {
    pub(crate) fn words(&self, trace: &Trace) -> String {
        let steps = self.steps.iter();
        let names: Vec<_> = if steps.len() > MAX_NAMED {
            [fault_counts(steps.filter_map(|step| fault(trace, *step)))].into()
        } else {
            steps.filter_map(|step| noun(trace, *step)).collect()
        };

        if self.are_needless {
            format!("This outcome did not need {}", names.join(", or "))
        } else {
            format!("The run also included {}", list(&names))
        }
    }
}

/// Names the fault of a step, as in `the crash of C`. Its step tells it from similar faults.
fn noun(trace: &Trace, step: u32) -> Option<String> {
    let own = fault(trace, step)?;
    let name = |id| trace.setup.display_name(id);
    let words = match (Disturbance::at(trace, step)?, own.process()) {
        (Disturbance::Message { mishap, name: label, from, to, .. }, _) => {
            let kind = if mishap == Mishap::Lost { "loss" } else { fault_noun(own) };
            let to = group(&trace.setup, to);
            format!("{kind} of {} from {} to {to}", message(trace, label), name(from))
        }
        (_, Some(id)) => format!("{} of {}", fault_noun(own), name(*id)),
        _ => fault_noun(own).into(),
    };

    let is_similar = |other: u32| match (Disturbance::at(trace, other), own) {
        (Some(Disturbance::Partition { .. }), Fault::Cut { .. }) => true,
        (disturbance, _) => disturbance == Disturbance::at(trace, step),
    };
    let is_unique = Taken::all(trace).all(|other| other.step == step || !is_similar(other.step));
    let when = if is_unique { String::new() } else { format!(" at step {}", step + 1) };
    Some(format!("the {words}{when}"))
}

/// An intervention other than a crash or a restart.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Disturbance<'a> {
    /// `is_repeated` says that it happened more than once to the same receiver.
    Message { mishap: Mishap, name: &'a str, from: ProcessId, to: ProcessSet, is_repeated: bool },
    /// `missed` is the first message that the partition stopped.
    Partition { from: ProcessSet, to: ProcessSet, both_ways: bool, missed: Option<Missed<'a>> },
    /// A fault that its kind and its process describe.
    Other(Fault),
}

/// A message's name, its senders if they need naming, and the receivers that never got it from them.
type Missed<'a> = (&'a str, Option<ProcessSet>, ProcessSet);

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Mishap {
    Lost,
    Duplicated,
    Delayed,
    DuplicatedAndDelayed,
}

impl<'a> Disturbance<'a> {
    pub(crate) fn at(trace: &'a Trace, step: u32) -> Option<Self> {
        let of_message = |mishap| {
            let &MessageView { ref name, from, to, .. } = message_at(trace, step)?;
            Some(Self::Message { mishap, name, from, to: ProcessSet::one(to), is_repeated: false })
        };

        match fault(trace, step)? {
            Fault::Drop(_) => of_message(Mishap::Lost),
            Fault::Duplicate(_) => of_message(Mishap::Duplicated),
            Fault::Delay { .. } => of_message(Mishap::Delayed),
            Fault::Cut { from, to, both_ways } => {
                Some(Self::Partition { from, to, both_ways, missed: cut_off(trace, step) })
            }
            other => Some(Self::Other(other)),
        }
    }

    /// Merges this disturbance with a later one, if a single disturbance can describe both.
    pub(crate) fn merged(self, later: Self) -> Option<Self> {
        match (self, later) {
            (
                Self::Message { mishap, name, from, to, is_repeated },
                Self::Message { mishap: next, name: same, from: sender, to: other, .. },
            ) if (name, from) == (same, sender) => {
                let is_again = !to.intersection(other).is_empty();
                let (mishap, is_repeated) = match (mishap, next) {
                    (Mishap::Duplicated, Mishap::Delayed) if to == other => {
                        (Mishap::DuplicatedAndDelayed, is_repeated)
                    }
                    _ if mishap == next => (mishap, is_repeated || is_again),
                    _ => return None,
                };
                Some(Self::Message { mishap, name, from, to: to.union(other), is_repeated })
            }
            (
                Self::Partition { from, to, both_ways: true, missed },
                Self::Partition { from: one, to: other, missed: next, .. },
            ) if [(from, to), (to, from)].contains(&(one, other)) => {
                (next.is_none() || next == missed).then_some(self)
            }
            (Self::Other(one), Self::Other(other)) => {
                ((one.kind(), one.process()) == (other.kind(), other.process())).then_some(self)
            }
            _ => (self == later).then_some(self),
        }
    }

    pub(crate) fn words(self, trace: &Trace) -> String {
        let setup = &trace.setup;
        match self {
            Self::Message { mishap, name, from, to, is_repeated } => {
                let (verb, end) = match mishap {
                    Mishap::Lost => ("lost", ""),
                    Mishap::Duplicated => ("duplicated", ""),
                    Mishap::Delayed => ("delayed", ""),
                    Mishap::DuplicatedAndDelayed => ("duplicated", ", and delayed one copy"),
                };
                let (from, to) = (setup.display_name(from), group(setup, to));
                let times = if is_repeated { " more than once" } else { "" };
                format!(
                    "The network {verb} {} from {from} to {to}{times}{end}",
                    message(trace, name)
                )
            }
            Self::Partition { from, to, both_ways, missed } => {
                // The side that missed the message comes last, so that it is named only once.
                let is_reversed = both_ways && missed.is_some_and(|(.., who)| who == from);
                let (from, to) = if is_reversed { (to, from) } else { (from, to) };
                let effect = missed.map_or_else(String::new, |(name, senders, who)| {
                    let link =
                        if who == to { "which" } else { &format!("so {}", group(setup, who)) };
                    let source = senders.map(|senders| format!(" from {}", group(setup, senders)));
                    format!(
                        ", {link} missed {}{}",
                        message(trace, name),
                        source.unwrap_or_default()
                    )
                });

                let exception = narrate::local_exception(setup, from, to);
                let (from, to) = (group(setup, from), other_group(setup, to, from));
                let (verb, link) =
                    if both_ways { ("separated", "from") } else { ("blocked messages from", "to") };
                format!("A partition {verb} {from} {link} {to}{exception}{effect}")
            }
            Self::Other(fault) => other(trace, fault),
        }
    }
}

/// Returns the first message that a partition stops, if some of its receivers never get it. A
/// receipt counts only if nothing else is stopped, a NO comes before a YES, and a vote does not count
/// once its receiver has decided.
fn cut_off(trace: &Trace, step: u32) -> Option<Missed<'_>> {
    let awaited = || stopped(trace, step).filter(|message| !is_late_vote(trace, message));
    let first = awaited().min_by_key(|message| message.phase == Phase::Receipt)?;
    let mut refusals = awaited().filter(|sent| sent.vote == Some(WorkOutcome::Refused));
    let first = refusals.find(|no| first.vote.is_some() && no.to == first.to).unwrap_or(first);
    // A request that recovery repeats to others says little about the outcome.
    if first.phase == Phase::Recovery {
        return None;
    }

    let name = &*first.name;
    let copies = || trace.messages.iter().filter(|sent| sent.name == name);
    let missed = |from| {
        let arrived = copies().filter(|sent| matches!(sent.fate, Fate::Received(_)));
        let reached = arrived.filter(|sent| sent.from == from).map(|sent| sent.to).collect();
        let lost = stopped(trace, step).filter(|sent| sent.name == name && sent.from == from);
        lost.map(|sent| sent.to).collect::<ProcessSet>().without(reached)
    };

    let who = missed(first.from);
    if who.is_empty() {
        return None;
    }

    let is_ambiguous = first.vote.is_some() || copies().any(|sent| sent.from != first.from);
    let senders = is_ambiguous.then(|| trace.setup.ids().filter(|id| missed(*id) == who).collect());
    Some((name, senders, who))
}

/// Returns whether a message is a vote whose receiver had decided before the vote could arrive.
fn is_late_vote(trace: &Trace, message: &MessageView) -> bool {
    let is_decision = |event: &Event| {
        matches!(event, Event::Changed { process, status, .. }
            if *process == message.to && matches!(status.outcome_status, OutcomeStatus::Decided(_)))
    };
    message.vote.is_some()
        && message.fate.step().is_some_and(|step| trace.events_until(step).iter().any(is_decision))
}

fn other(trace: &Trace, fault: Fault) -> String {
    let name = |id| trace.setup.display_name(id);
    match fault {
        Fault::Heal => "The network healed".into(),
        Fault::Rival(id) if trace.setup.last_reader() == Some(id) => {
            format!("{} started to read every key back", name(id))
        }
        Fault::Rival(id) => format!("Another transaction asked for the rows of {}", name(id)),
        Fault::Fail { process, .. } => format!("The local work of {} began to fail", name(process)),
        Fault::Flush(id) => format!("The unforced log records of {} reached the disk", name(id)),
        Fault::LoseLog(id) => format!("{} lost its log", name(id)),
        Fault::SetBackLog { process, .. } => {
            format!("The log of {} was set back to an older copy", name(process))
        }
        _ => format!(
            "A fault occurred: {}",
            narrate::fault(&trace.setup, trace.scenario.info(), &fault)
        ),
    }
}
