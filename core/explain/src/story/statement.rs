//! The statements of a cause. They are selected, compared and merged as data, and become sentences
//! only at the end.

pub(super) mod blocked;
pub(super) mod comparison;
pub(super) mod consensus;
pub(super) mod crash;
pub(super) mod disturbance;
pub(super) mod predicate;
pub(super) mod recovery;
pub(super) mod saga;
pub(super) mod shortfall;
pub(super) mod store;
pub(super) mod three_phase;
mod wording;

use alloc::{format, string::String, vec::Vec};

use coordinator_engine::{analysis::narrate, trace::Trace};
use coordinator_protocols::{
    protocol::{Decision, ProcessId, ProcessSet},
    vocabulary::commit::Keyword,
    words::counted,
};

use super::words::{agree, by_machine, group, list, message, subject};
use blocked::Standstill;
use comparison::Comparison;
use crash::Crashed;
use disturbance::{Disturbance, OtherFaults};
use predicate::{Action, Input, Predicate, Response};
use recovery::Recovery;
use shortfall::Shortfall;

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
    /// A reaction, and an effect that it lacks.
    Deviated(ProcessSet, Predicate<'a>, Omitted<'a>),
    Crashed(Crashed<'a>),
    CrashedTogether(ProcessSet),
    /// Processes that crashed are running again.
    Restarted(ProcessSet),
    /// The partition just mentioned has ended.
    Healed,
    /// A process just mentioned missed this message, from these senders, while it was down. `who`
    /// names the process if several have crashed together.
    Missed {
        who: Option<ProcessId>,
        name: &'a str,
        from: ProcessSet,
    },
    /// The partition just mentioned stopped this message.
    Stopped {
        name: &'a str,
        from: ProcessSet,
        to: ProcessSet,
    },
    Disturbed(Disturbance<'a>),
    /// The run has a mistaken rule, but violates the same property under the right rules.
    SameUnderRightRules,
    OtherFaults(OtherFaults),
    /// These participants of a blocked run voted YES.
    Voted(ProcessSet),
    Store(store::Fact<'a>),
    Saga(saga::Fact<'a>),
    Consensus(consensus::Fact),
    ThreePhase(three_phase::Fact),
    Recovered(Recovery<'a>),
    /// Processes were blocked until a process restarted, or else until the network healed.
    Unblocked {
        who: ProcessSet,
        /// The length of the wait, unless it differed between them, or their doubt outlasted the repair.
        ticks: Option<u32>,
        restart: Option<(ProcessId, Predicate<'a>)>,
    },
    /// A participant that had not voted ignored an abort, and then held its locks for some ticks,
    /// or to the end of the run.
    IgnoredAbort {
        who: ProcessId,
        name: &'a str,
        from: ProcessId,
        ticks: Option<u32>,
    },
    /// A violation needs an unusual order of timeouts, in which this process is the first to act.
    TimerOrder(ProcessId),
    TooShort(Shortfall<'a>),
    Standstill(Standstill),
    Compared(Comparison<'a>),
    /// Statements that share one entry in the list.
    Several(Vec<Self>),
    Ended,
}

impl Statement<'_> {
    /// Returns the statements that this one consists of.
    #[cfg(test)]
    pub(super) fn parts(&self) -> &[Self] {
        if let Self::Several(parts) = self { parts } else { core::slice::from_ref(self) }
    }

    /// Returns whether another statement adds nothing to this one.
    pub(super) fn covers(&self, other: &Self) -> bool {
        match (self, other) {
            (
                Self::Reacted { who, predicate, .. },
                Self::Reacted { who: others, predicate: same, .. },
            ) => others.without(*who).is_empty() && predicate == same,
            _ => self == other,
        }
    }

    pub(super) fn sentence(&self, trace: &Trace) -> String {
        let setup = &trace.setup;
        let wait =
            |has_no_timer: &bool| if *has_no_timer { "; it has no timer running" } else { "" };

        let words = match self {
            Self::Reacted { who, predicate, has_no_timer } => {
                format!("{} {}{}", subject(setup, *who), predicate.words(trace), wait(has_no_timer))
            }
            Self::Took { who, input } => {
                format!("{} {}", setup.display_name(*who), input.words(trace))
            }
            Self::Continued { who, actions, has_no_timer } => {
                let all: Vec<_> =
                    actions.iter().map(|action| action.words(trace, ProcessSet::EMPTY)).collect();
                format!("{} then {}{}", setup.display_name(*who), list(&all), wait(has_no_timer))
            }
            Self::Deviated(who, predicate, omitted) => deviated(trace, *who, predicate, *omitted),
            Self::Crashed(crash) => crash.words(trace),
            Self::CrashedTogether(who) => format!("{} crashed", subject(setup, *who)),
            Self::Restarted(who) => {
                format!("{} restarted later", subject(setup, by_machine(setup, *who)))
            }
            Self::Missed { who, name, from } => {
                let (who, name) =
                    (who.map_or("it", |id| setup.display_name(id)), message(trace, name));
                format!("While {who} was down, it missed {name} from {}", group(setup, *from))
            }
            Self::Stopped { name, from, to } => {
                let (from, to) = (group(setup, *from), group(setup, *to));
                format!("It stopped {} from {from} to {to}", message(trace, name))
            }
            Self::SameUnderRightRules => SAME_UNDER_RIGHT_RULES.into(),
            Self::Healed => "It healed later".into(),
            Self::Disturbed(disturbance) => disturbance.words(trace),
            Self::OtherFaults(faults) => faults.words(trace),
            Self::Voted(who) => format!("{} voted YES", subject(setup, *who)),
            Self::Store(fact) => fact.words(),
            Self::Saga(fact) => fact.words(trace),
            Self::Consensus(fact) => fact.words(trace),
            Self::ThreePhase(fact) => fact.words(trace),
            Self::Recovered(recovery) => recovery.words(trace),
            Self::Unblocked { who, ticks, restart } => {
                unblocked(trace, *who, *ticks, &repair(trace, restart.as_ref()))
            }
            Self::IgnoredAbort { who, name, from, ticks } => {
                ignored_abort(trace, [*who, *from], name, *ticks)
            }
            Self::TimerOrder(who) => timer_order(setup.display_name(*who)),
            Self::TooShort(shortfall) => shortfall.words(trace),
            Self::Standstill(standstill) => standstill.words(trace),
            Self::Compared(comparison) => comparison.words(),
            Self::Several(all) => {
                return all.iter().map(|part| part.sentence(trace)).collect::<Vec<_>>().join(" ");
            }
            Self::Ended => return narrate::end(trace),
        };

        words + "."
    }
}

const SAME_UNDER_RIGHT_RULES: &str = "This run breaks the same guarantee under the right rules \
    too, so it does not show the harm of the changed rule";

/// Describes the restart that ended a wait, or else the end of the partition.
fn repair(trace: &Trace, restart: Option<&(ProcessId, Predicate<'_>)>) -> String {
    let setup = &trace.setup;
    let is_acceptor = |id| !setup.leaders().union(setup.workers()).contains(id);
    let has_acceptor = |id| setup.on_host_of(id).into_iter().any(is_acceptor);
    match restart {
        None => "the network healed".into(),
        // Any acceptor completes a majority, whatever its log holds.
        Some((id, _)) if setup.is_built_in() && has_acceptor(*id) => {
            format!("{} restarted", group(setup, setup.on_host_of(*id)))
        }
        // In one sentence, the actions would seem to be those of the blocked processes.
        Some((
            id,
            Predicate { input: Some(input), response: response @ Response::Acted(actions) },
        )) if !actions.is_empty() => {
            let (who, then) =
                (setup.display_name(*id), Predicate { input: None, response: response.clone() });
            format!("{who} {}. {who} then {}", input.words(trace), then.words(trace))
        }
        Some((id, did)) => format!("{} {}", setup.display_name(*id), did.words(trace)),
    }
}

fn unblocked(trace: &Trace, who: ProcessSet, ticks: Option<u32>, until: &str) -> String {
    let (were, who) = (agree(who, "was", "were"), subject(&trace.setup, who));
    let length = ticks.map(|n| format!(" for {},", counted(n as usize, "tick")));
    format!("{who} {were} blocked{} until {until}", length.unwrap_or_default())
}

fn ignored_abort(trace: &Trace, ends: [ProcessId; 2], name: &str, ticks: Option<u32>) -> String {
    let [who, from] = ends.map(|id| trace.setup.display_name(id));
    let length = ticks.map_or_else(
        || "to the end of the run".into(),
        |ticks| format!("for {}", counted(ticks as usize, "tick")),
    );
    format!(
        "{who} ignored {} from {from}, which arrived before it had voted, and then held its locks {length}",
        message(trace, name)
    )
}

fn timer_order(first: &str) -> String {
    format!(
        "No message was in flight, so any timer could fire next, and that of {first} did. The violation needs this order of timeouts"
    )
}

fn deviated(
    trace: &Trace,
    who: ProcessSet,
    predicate: &Predicate<'_>,
    omitted: Omitted<'_>,
) -> String {
    let has_no_log = matches!(predicate.input, Some(Input::Restarted { last_record: None, .. }));
    let link = if has_no_log { "so it" } else { "but" };
    let who = subject(&trace.setup, who);
    format!("{who} {}, {link} did not {}", predicate.acts(trace), omitted.words(trace))
}

/// A log write, or an effect of a restart, that only the replay under the right rules has.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Omitted<'a> {
    Decide(Decision),
    Send { name: &'a str, to: ProcessSet, is_retry: bool },
    Log(&'a str),
    Lock,
}

impl Omitted<'_> {
    /// Returns the words that follow `did not`.
    pub(super) fn words(self, trace: &Trace) -> String {
        match self {
            Self::Decide(decision) => decision.name().into(),
            Self::Send { name, to, is_retry } => {
                let whom = group(&trace.setup, to);
                if Keyword::of(name) == Some(Keyword::Inquiry) {
                    return format!("ask {whom} for the outcome");
                }
                let again = if is_retry { " again" } else { "" };
                format!("send {} to {whom}{again}", message(trace, name))
            }
            Self::Log(name) => format!("log “{}”", trace.setup.record_label(name)),
            Self::Lock => "take its locks again".into(),
        }
    }
}
