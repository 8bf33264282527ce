//! Names a beat after what happens in it.

use alloc::string::String;
use core::ops::Range;

use super::{events, is_progress, role};
use crate::{
    analysis::narrate::capitalized,
    event::Event,
    fault::Fault,
    protocol::{Decision, Phase, Role, Setup, Work, WorkOutcome},
    trace::{End, Trace},
};

/// The main thing that happens in a beat.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Title {
    Violation,
    Fault(Fault),
    Step { step: u8, undoes: bool },
    Refusal,
    Failure,
    Begin,
    Vote,
    Accept,
    PreAbort,
    Decide,
    Adopt(Decision),
    Phase(Phase),
    Timeout,
    Retry,
    RetryForever,
    Log,
    Loss,
    Continue,
    Finish,
}

impl Title {
    /// Returns the title of a round.
    pub(super) fn of(trace: &Trace, steps: Range<u32>) -> Self {
        of_saga(trace, steps.clone()).unwrap_or_else(|| of_round(trace, steps))
    }

    pub(super) fn text(self, setup: &Setup) -> String {
        String::from(match self {
            Self::Violation => "Violation",
            Self::Fault(fault) => fault_title(fault),
            Self::Step { step, undoes } => match setup.shop_action(step, undoes) {
                Some((verb, _)) => return capitalized(verb),
                None => return setup.step_label("Step", step),
            },
            Self::Refusal => "Refusal",
            Self::Failure => "Failure",
            Self::Begin => "Begin",
            Self::Vote => "Vote",
            Self::Accept => "Accept",
            Self::PreAbort => "Pre-abort",
            Self::Decide => "Decide",
            Self::Adopt(Decision::Commit) => "Commit",
            Self::Adopt(Decision::Abort) => "Abort",
            Self::Phase(Phase::Request) => "Request",
            Self::Phase(Phase::Voting) => "Prepare",
            Self::Phase(Phase::PreCommit) => "Pre-commit",
            Self::Phase(Phase::Decision) => "Announce",
            Self::Phase(Phase::Acknowledgement | Phase::Receipt) => "Acknowledge",
            Self::Phase(Phase::Recovery) => "Recovery",
            Self::Phase(Phase::Forward) => "Execute",
            Self::Phase(Phase::Compensation) => "Compensate",
            Self::Timeout => "Timeout",
            Self::Retry => "Retry",
            Self::RetryForever => "Retry forever",
            Self::Log => "Log",
            Self::Loss => "Loss",
            Self::Continue => "Continue",
            Self::Finish => "Finish",
        })
    }
}

/// Names a round after the one step of a saga that it executes or compensates.
fn of_saga(trace: &Trace, steps: Range<u32>) -> Option<Title> {
    let mut ends = events(trace, steps).filter_map(|event| match event {
        Event::WorkEnded { work, outcome, .. } => Some((*work, *outcome)),
        _ => None,
    });
    let (step, undoes) = match ends.next().filter(|_| ends.next().is_none())? {
        (Work::Prepare, _) => return None,
        (_, WorkOutcome::Refused) => return Some(Title::Refusal),
        (_, WorkOutcome::Failed) => return Some(Title::Failure),
        (Work::Step(step), _) => (step, false),
        (Work::Compensate(step), _) => (step, true),
    };
    let has_name =
        trace.setup.shop_action(step, undoes).is_some() || trace.setup.task(step).is_some();
    has_name.then_some(Title::Step { step, undoes })
}

fn of_round(trace: &Trace, steps: Range<u32>) -> Title {
    let has_steps = trace.scenario.info().family.info().has_steps;
    let mut events = events(trace, steps.clone());
    let decider = events.clone().find_map(|it| Some((it.process()?, it.new_decision()?)));
    let leaders = trace.setup.leaders();
    let has_leader_decided = events.clone().any(|it| {
        it.new_decision().is_some() && it.process().is_some_and(|id| leaders.contains(id))
    });
    let sends = events.clone().filter_map(|event| match event {
        Event::Sent { from, phase, vote, again, .. } => {
            Some((role(trace, *from), *phase, vote.is_some(), *again))
        }
        _ => None,
    });
    let is_last = steps.end == trace.len();
    let is_waiting = !events.clone().any(is_progress)
        && events.clone().any(|it| matches!(it, Event::TimedOut { .. }));
    let names_abort = |it: &Event| matches!(it, Event::Sent { name, .. } if name.contains("ABORT"));
    match (decider, sends.min_by_key(|(_, phase, ..)| *phase == Phase::Receipt)) {
        (Some(_), _) if has_steps => Title::Finish,
        (None, Some(_)) if is_last && trace.end == End::Patience && is_waiting => {
            Title::RetryForever
        }
        _ if has_leader_decided => Title::Decide,
        (_, Some((_, _, true, false))) => Title::Vote,
        (Some((_, Decision::Commit)), _) => Title::Adopt(Decision::Commit),
        (Some((_, Decision::Abort)), _) => Title::Adopt(Decision::Abort),
        (_, Some((.., true))) => Title::Retry,
        _ if events.clone().any(|it| matches!(it, Event::TimedOut { .. })) => Title::Timeout,
        (_, Some((Role::Acceptor, Phase::Voting, ..))) => Title::Accept,
        (_, Some((_, Phase::PreCommit, ..))) if events.clone().any(names_abort) => Title::PreAbort,
        (_, Some((_, phase, ..))) => Title::Phase(phase),
        _ if steps.start == 0 => Title::Begin,
        _ if events.clone().any(is_progress) => {
            if is_last {
                Title::Finish
            } else {
                Title::Log
            }
        }
        _ if events.any(|it| matches!(it, Event::Lost { .. })) => Title::Loss,
        _ => Title::Continue,
    }
}

const fn fault_title(fault: Fault) -> &'static str {
    match fault {
        Fault::Crash(_) => "Crash",
        Fault::Recover(_) => "Restart",
        Fault::Drop(_) => "Loss",
        Fault::Duplicate(_) => "Duplicate",
        Fault::Delay { .. } | Fault::Deliver(_) | Fault::Advance(_) | Fault::Finish(_) => "Delay",
        Fault::Fire { .. } => "Timeout",
        Fault::Cut { .. } => "Partition",
        Fault::Heal => "Heal",
        Fault::Rival(_) => "Conflict",
        Fault::Fail { .. } => "Failure",
        Fault::Flush(_) => "Flush",
        Fault::LoseLog(_)
        | Fault::SetBackLog { .. }
        | Fault::FailWrite(_)
        | Fault::UncertainWrite(_) => "Disk fault",
    }
}
