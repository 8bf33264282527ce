//! Puts the predicate of a reaction into words, in the past tense.

use alloc::{format, string::String, vec::Vec};

use super::predicate::{Action, Input, Knew, Predicate, Response};
use crate::{
    analysis::verdict::key,
    protocol::{Note, ProcessId, ProcessSet, Work},
    story::{
        noun::noun,
        words::{agree, group, list},
    },
    trace::Trace,
};

impl Predicate<'_> {
    /// Returns the words that follow the name of the process.
    pub(in crate::story) fn words(&self, trace: &Trace) -> String {
        let input = self.input.as_ref().map(|it| it.words(trace));
        let actions = match &self.response {
            Response::Acted(actions) => actions,
            Response::Started(state) => return format!("started in state {state}"),
            Response::Noted => return input.unwrap_or_default() + ", but sent and logged nothing",
            Response::Ignored => return input.unwrap_or_default() + ", but did nothing",
            Response::Presumed { inquiry, asker, answer } => {
                let asker = trace.setup.display_names(*asker);
                return format!(
                    "had no record of a decision, so it answered {inquiry} from {asker} with {answer}"
                );
            }
        };
        let them = match self.input {
            Some(Input::Received { from, .. }) if from.len() > 1 => from,
            _ => ProcessSet::EMPTY,
        };
        let actions: Vec<_> = actions.iter().map(|it| it.words(trace, them)).collect();
        match input {
            Some(input) if actions.len() == 1 => format!("{input}, and {}", actions[0]),
            input => list(&input.into_iter().chain(actions).collect::<Vec<_>>()),
        }
    }
}

impl Input<'_> {
    pub(super) fn words(&self, trace: &Trace) -> String {
        let (setup, info) = (&trace.setup, trace.scenario.info());
        let in_state =
            |state: Option<&str>| state.map(|it| format!(" in state {it}")).unwrap_or_default();
        let knowing = |knew| match knew {
            None => String::new(),
            Some(Knew::Sent(name)) => format!(" after sending {name}"),
            Some(Knew::Received(name)) => format!(" after receiving {name}"),
            Some(Knew::Missed(name)) => format!(" without having received {name}"),
        };
        match *self {
            Self::Received { name, from, state, knew } => {
                let (name, from) = (noun(trace, name), group(setup, from));
                format!("received {name} from {from}{}{}", in_state(state), knowing(knew))
            }
            Self::TimedOut { timer, state, knew } => {
                let awaited =
                    info.timers.get(usize::from(timer)).map_or("an answer", |it| &it.awaits);
                let verb = if info.is_interrupt(timer) {
                    "was interrupted by"
                } else {
                    "timed out waiting for"
                };
                format!("{verb} {awaited}{}{}", in_state(state), knowing(knew))
            }
            Self::Worked(deed) => deed.words(trace),
            Self::CouldNotPrepare => "could not prepare".into(),
            Self::Restarted { state, last_record: None, .. } => {
                format!("restarted{} with an empty log", in_state(state))
            }
            Self::Restarted { state, last_record: Some(name), has_more } => {
                let (name, last) = (setup.record_label(name), if has_more { " last" } else { "" });
                format!("restarted{} with “{name}”{last} in its log", in_state(state))
            }
        }
    }
}

impl Action<'_> {
    /// Returns the action in words. `them` is a group that the sentence has just named.
    pub(super) fn words(&self, trace: &Trace, them: ProcessSet) -> String {
        let (setup, info) = (&trace.setup, trace.scenario.info());
        let again = |is_retry| if is_retry { " again" } else { "" };
        let label = |step| setup.step_label("step", step);
        match *self {
            Self::Decided { decision, .. } if info.family.info().has_steps => {
                format!("marked the saga as {}", info.past_tense(decision))
            }
            Self::Decided { decision, leads: true } => format!("decided to {}", decision.name()),
            Self::Decided { decision, leads: false } => decision.past_tense(info.family).into(),
            Self::Logged { name, is_forced } => {
                let lazily = if is_forced { "" } else { " without forcing it" };
                format!("logged “{}”{lazily}", setup.record_label(name))
            }
            Self::Sent { name, to, lost, is_retry } => {
                let (name, again, names) =
                    (noun(trace, name), again(is_retry), |set| group(setup, set));
                if lost.is_empty() {
                    let to = if to == them && !is_retry { "them".into() } else { names(to) };
                    format!("sent {name} to {to}{again}")
                } else if lost == to {
                    let fate = agree(lost, "it was lost", "every copy was lost");
                    format!("sent {name} to {}{again} ({fate})", names(to))
                } else {
                    let (copies, were) =
                        (agree(lost, "copy", "copies"), agree(lost, "was", "were"));
                    let (reached, lost) = (names(to.without(lost)), names(lost));
                    format!("sent {name} to {reached}{again} (the {copies} for {lost} {were} lost)")
                }
            }
            Self::Voted { name, is_retry } => format!("voted {name}{}", again(is_retry)),
            Self::Consensus(send) => send.words(trace),
            Self::Began(Work::Prepare) => "began to prepare".into(),
            Self::Began(Work::Step(step)) => format!("began {}", label(step)),
            Self::Began(Work::Compensate(step)) => format!("began to compensate {}", label(step)),
            Self::Noted(note) => noted(trace, note),
            Self::Entered(state) => format!("entered state {state}"),
            Self::DidNotVote => "prepared, but did not vote".into(),
        }
    }
}

fn noted(trace: &Trace, note: Note) -> String {
    let family = trace.scenario.info().family;
    let name = |transaction: u8| trace.setup.display_name(ProcessId(transaction));
    match note {
        Note::Parked { .. } => "handed the saga to an operator".into(),
        Note::Forgot { .. } => "forgot the transaction".into(),
        Note::Read { transaction, key: at, of } => {
            let value = of.map_or_else(|| "the initial".into(), |it| format!("{}'s", name(it)));
            format!("let {} read {value} value of {}", name(transaction), key(trace, at))
        }
        Note::Wrote { transaction, key: at } => {
            format!("let {} write {}", name(transaction), key(trace, at))
        }
        Note::Waits { transaction, key: at } => {
            format!("made {} wait for {}", name(transaction), key(trace, at))
        }
        Note::Ended { transaction, decision } => {
            format!("{} {}", decision.past_tense(family), name(transaction))
        }
        _ => "failed with an error".into(),
    }
}
