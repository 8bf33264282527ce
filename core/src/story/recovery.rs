//! Finds how a commit protocol got over a fault that it tolerated.

use alloc::{format, string::String};

use super::{beats::fault, cause::Link, reaction::Reaction, statement::Statement, suspects::Run};
use crate::{
    event::Event,
    fault::Fault,
    protocol::{Decision, Phase, ProcessId},
    trace::{Fate, Trace},
};

/// The way in which a process that had missed the decision learned it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Recovery<'a> {
    who: ProcessId,
    from: ProcessId,
    decision: Decision,
    means: Means<'a>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Means<'a> {
    AskedAfterRestart,
    AskedAfterTimeout,
    Resent(&'a str),
}

/// Returns how a process learned a decision that it had missed, or else the retry that made up for a lost message.
pub(super) fn of<'a>(run: Run<'a>, faults: &[u32]) -> Option<Link<'a>> {
    learned(run)
        .filter(|_| !faults.is_empty())
        .or_else(|| faults.iter().find_map(|it| retried(run, *it)))
}

pub(super) fn learned(Run { trace, reactions, .. }: Run<'_>) -> Option<Link<'_>> {
    reactions.iter().enumerate().find_map(|(index, it)| {
        let (who, decision) = (it.process, it.decision.filter(|_| it.obeys(trace))?);
        let (message, answer) = (it.message(trace)?, &reactions[it.trigger?]);
        let has_missed = trace.messages.iter().any(|lost| {
            (lost.to, lost.phase) == (who, Phase::Decision)
                && matches!(lost.fate, Fate::Lost(at, _) if at < it.step)
        });
        let question = answer.trigger.map(|it| &reactions[it]).filter(|it| it.process == who);
        let means = match question {
            _ if !has_missed || trace.setup.has_source() => return None,
            Some(question) if question.is_restart() => Means::AskedAfterRestart,
            Some(question) if question.is_timeout() => Means::AskedAfterTimeout,
            _ if message.again => Means::Resent(&message.name),
            _ => return None,
        };
        let recovery = Recovery { who, from: message.from, decision, means };
        Some(Link::Fact(index, it.main_step(), Statement::Recovered(recovery)))
    })
}

/// Returns the first timeout at which either end of a lost message sends something to the other.
fn retried(Run { trace, reactions, .. }: Run<'_>, step: u32) -> Option<Link<'_>> {
    let Fault::Drop(lost) = fault(trace, step)? else { return None };
    let joins = |event: &Event| matches!(*event, Event::Sent { from, to, .. } if [(from, to), (to, from)].contains(&(lost.from, lost.to)));
    let is_retry = |it: &Reaction<'_>| {
        it.step > step && it.is_timeout() && it.decision.is_none() && it.has(joins)
    };
    reactions.iter().position(is_retry).map(Link::Reaction)
}

impl Recovery<'_> {
    pub(super) fn words(self, trace: &Trace) -> String {
        let (who, from) = (trace.setup.display_name(self.who), trace.setup.display_name(self.from));
        let ended = trace.scenario.info().past_tense(self.decision);
        match self.means {
            Means::AskedAfterRestart => {
                format!("{who} restarted from its log, asked {from} for the outcome, and {ended}")
            }
            Means::AskedAfterTimeout => {
                format!("{who} timed out, asked {from} for the outcome, and {ended}")
            }
            Means::Resent(name) => format!("{from} sent {name} again, and {who} then {ended}"),
        }
    }
}
