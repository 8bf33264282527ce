//! Describes a fault other than a crash as a sentence in the past tense.

use alloc::{format, string::String};

use super::{beats::fault, noun::noun, words::group};
use crate::{
    analysis::narrate,
    event::{Event, Loss},
    fault::Fault,
    protocol::{ProcessId, ProcessSet},
    trace::{Fate, MessageView, Trace},
};

/// An intervention other than a crash or a restart.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Disturbance<'a> {
    Message {
        mishap: Mishap,
        name: &'a str,
        from: ProcessId,
        to: ProcessId,
    },
    /// `missed` is the first message that the partition stopped, and the receivers that never got it.
    Partition {
        from: ProcessSet,
        to: ProcessSet,
        both_ways: bool,
        missed: Option<(&'a str, ProcessSet)>,
    },
    /// The intervention of this step.
    Other(u32),
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Mishap {
    Lost,
    Duplicated,
    Delayed,
}

impl<'a> Disturbance<'a> {
    pub(super) fn at(trace: &'a Trace, step: u32) -> Self {
        let message = trace.events_of(step).iter().find_map(Event::message);
        let of_message = |mishap| {
            message.map_or(Self::Other(step), |id| {
                let MessageView { name, from, to, .. } = &trace.messages[id.index()];
                Self::Message { mishap, name, from: *from, to: *to }
            })
        };
        match fault(trace, step) {
            Some(Fault::Drop(_)) => of_message(Mishap::Lost),
            Some(Fault::Duplicate(_)) => of_message(Mishap::Duplicated),
            Some(Fault::Delay { .. }) => of_message(Mishap::Delayed),
            Some(Fault::Cut { from, to, both_ways }) => {
                Self::Partition { from, to, both_ways, missed: cut_off(trace, step) }
            }
            _ => Self::Other(step),
        }
    }

    pub(super) fn sentence(self, trace: &Trace) -> String {
        let setup = &trace.setup;
        match self {
            Self::Message { mishap, name, from, to } => {
                let verb = match mishap {
                    Mishap::Lost => "lost",
                    Mishap::Duplicated => "duplicated",
                    Mishap::Delayed => "delayed",
                };
                let (from, to) = (setup.display_name(from), setup.display_name(to));
                format!("The network {verb} {} from {from} to {to}.", noun(trace, name))
            }
            Self::Partition { from, to, both_ways, missed } => {
                let (from, to) = (group(setup, from), group(setup, to));
                let effect = missed.map(|(name, who)| {
                    format!(", so {} never received {}", group(setup, who), noun(trace, name))
                });
                let effect = effect.unwrap_or_default();
                if both_ways {
                    format!("A partition separated {from} from {to}{effect}.")
                } else {
                    format!("A partition blocked messages from {from} to {to}{effect}.")
                }
            }
            Self::Other(step) => other(trace, step).unwrap_or_else(|| narrate::step(trace, step)),
        }
    }
}

/// Returns the first message that a partition stops, if some of its receivers never get it.
fn cut_off(trace: &Trace, step: u32) -> Option<(&str, ProcessSet)> {
    let later = trace.events[trace.events_until(step + 1).len()..].iter();
    let mut lasting = later.take_while(|it| !matches!(it, Event::Cut { .. } | Event::Healed));
    let first = lasting.find(|it| matches!(it, Event::Lost { why: Loss::Cut, .. }))?;
    let name = &trace.messages[first.message()?.index()].name;
    let receivers = |is_match: fn(Fate) -> bool| -> ProcessSet {
        let all = trace.messages.iter().filter(|it| it.name == *name && is_match(it.fate));
        all.map(|it| it.to).collect()
    };
    let missed = receivers(|it| matches!(it, Fate::Lost(_, Loss::Cut)))
        .without(receivers(|it| matches!(it, Fate::Received(_))));
    (!missed.is_empty()).then_some((name, missed))
}

fn other(trace: &Trace, step: u32) -> Option<String> {
    let name = |id| trace.setup.display_name(id);
    Some(match fault(trace, step)? {
        Fault::Heal => "The network healed.".into(),
        Fault::Rival(id) => format!("Another transaction asked for the rows of {}.", name(id)),
        Fault::Fail { process, .. } => {
            format!("The local work of {} began to fail.", name(process))
        }
        Fault::Flush(id) => format!("The unforced log records of {} reached the disk.", name(id)),
        Fault::LoseLog(id) => format!("{} lost its log.", name(id)),
        Fault::SetBackLog { process, .. } => {
            format!("The log of {} was set back to an older copy.", name(process))
        }
        _ => return None,
    })
}
