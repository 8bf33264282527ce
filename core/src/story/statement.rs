//! The statements of a cause. They are selected, compared and merged as data, and become sentences only at the end.

pub(super) mod predicate;
mod wording;

use alloc::{format, string::String, vec::Vec};

use predicate::{Action, Input, Predicate};

use super::{
    conflict::Conflict,
    counterfactual::Comparison,
    crash::Crashed,
    intervention::Disturbance,
    outcome, saga,
    words::{agree, list, subject},
};
use crate::{
    analysis::{narrate, verdict::Verdict},
    protocol::{ProcessId, ProcessSet},
    trace::Trace,
};

/// One fact about a run.
#[derive(Clone, PartialEq, Eq)]
pub(super) enum Statement<'a> {
    /// Equal reactions of some processes. `has_no_timer` says that the process then waits forever.
    Reacted {
        who: ProcessSet,
        predicate: Predicate<'a>,
        has_no_timer: bool,
    },
    /// The first half of a reaction whose actions are on another line of a program.
    Took {
        who: ProcessId,
        input: Input<'a>,
    },
    /// The second half of such a reaction.
    Continued {
        who: ProcessId,
        actions: Vec<Action<'a>>,
        has_no_timer: bool,
    },
    Crashed(Crashed<'a>),
    CrashedTogether(ProcessSet),
    Disturbed(Disturbance<'a>),
    MoreFaults(usize),
    Conflict(Conflict),
    Saga(saga::Fact),
    /// Processes were blocked until a process restarted, or else until the network healed.
    Unblocked {
        who: ProcessSet,
        ticks: u32,
        restart: Option<(ProcessId, Predicate<'a>)>,
    },
    Blocked,
    Compared(Comparison<'a>),
    Ended,
}

impl Statement<'_> {
    pub(super) fn sentence(&self, trace: &Trace, verdict: &Verdict) -> String {
        let setup = &trace.setup;
        let wait =
            |has_no_timer: &bool| if *has_no_timer { "; it has no timer running" } else { "" };
        match self {
            Self::Reacted { who, predicate, has_no_timer } => {
                format!(
                    "{} {}{}.",
                    subject(setup, *who),
                    predicate.words(trace),
                    wait(has_no_timer)
                )
            }
            Self::Took { who, input } => {
                format!("{} {}.", setup.display_name(*who), input.words(trace))
            }
            Self::Continued { who, actions, has_no_timer } => {
                let all: Vec<_> =
                    actions.iter().map(|it| it.words(trace, ProcessSet::EMPTY)).collect();
                format!("{} then {}{}.", setup.display_name(*who), list(&all), wait(has_no_timer))
            }
            Self::Crashed(crash) => crash.sentence(trace),
            Self::CrashedTogether(who) => format!("{} crashed.", subject(setup, *who)),
            Self::Disturbed(disturbance) => disturbance.sentence(trace),
            Self::MoreFaults(count) => format!("The run has {count} more faults or repairs."),
            Self::Conflict(conflict) => conflict.sentence(trace),
            Self::Saga(fact) => fact.sentence(trace),
            Self::Unblocked { who, ticks, restart } => {
                let until = restart.as_ref().map_or_else(
                    || "the network healed".into(),
                    |(id, it)| format!("{} {}", setup.display_name(*id), it.words(trace)),
                );
                let (were, who) = (agree(*who, "was", "were"), subject(setup, *who));
                let s = if *ticks == 1 { "" } else { "s" };
                format!("{who} {were} blocked for {ticks} tick{s}, until {until}.")
            }
            Self::Blocked => outcome::why_blocked(trace, verdict).unwrap_or_default(),
            Self::Compared(comparison) => comparison.sentence(),
            Self::Ended => narrate::end(trace),
        }
    }
}
