//! Puts the predicate of a reaction into words, in the past tense.

use alloc::{format, string::String, vec::Vec};

use coordinator_engine::{
    analysis::{
        narrate::{awaited_in, starts_scan},
        verdict::key,
    },
    program::SetupExt,
    trace::Trace,
};
use coordinator_protocols::protocol::{Note, ProcessId, ProcessSet, Work};

use super::predicate::{Action, Input, Knew, Predicate, Response};
use crate::story::{
    facts::{order::shop_action, saga},
    words::{group, list, message, paxos_noun},
};

impl Predicate<'_> {
    /// Like [`Self::words`], but does not mention that the process took no action.
    pub(super) fn acts(&self, trace: &Trace) -> String {
        match (&self.input, &self.response) {
            (Some(input), Response::Noted | Response::Ignored) => input.words(trace),
            _ => self.words(trace),
        }
    }

    /// Returns the words that follow the name of the process.
    pub(super) fn words(&self, trace: &Trace) -> String {
        let input = self.input.as_ref().map(|input| input.words(trace));
        let actions = match &self.response {
            Response::Acted(actions) => actions,
            Response::Started(state) => return format!("started in state {state}"),
            Response::Noted => return input.unwrap_or_default() + ", but sent and logged nothing",
            Response::Ignored => return input.unwrap_or_default() + ", but did nothing",
            Response::Presumed { inquiry, askers, answer, has_forgotten } => {
                let lack = if *has_forgotten {
                    "forgotten the transaction"
                } else {
                    "no record of a decision"
                };
                let askers = group(&trace.setup, *askers);
                let presumed = answer.to_ascii_lowercase();
                return format!(
                    "had {lack}, so it presumed {presumed} and answered {inquiry} from {askers} with {answer}"
                );
            }
        };

        let them = match self.input {
            Some(Input::Received { from, refusal: None, .. }) if from.len() > 1 => from,
            _ => ProcessSet::EMPTY,
        };
        let actions: Vec<_> = actions.iter().map(|action| action.words(trace, them)).collect();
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
            |state: Option<&str>| state.map_or_default(|name| format!(" in state {name}"));
        let knowing = |knew| match knew {
            None => String::new(),
            Some(Knew::Sent(name)) => format!(" after sending {name}"),
            Some(Knew::Received(name)) => format!(" after receiving {name}"),
            Some(Knew::Missed(name)) => format!(" without having received {name}"),
        };

        match *self {
            Self::Received { name, from, refusal, state, knew } => {
                let each = if from.len() > 1 && paxos_noun(trace, name).is_some() {
                    "each of "
                } else {
                    ""
                };
                let (name, from) = (message(trace, name), group(setup, from));
                let earlier = refusal.map_or_else(String::new, |(no, from)| {
                    format!("{} from {} and ", message(trace, no), group(setup, from))
                });
                format!(
                    "received {earlier}{name} from {each}{from}{}{}",
                    in_state(state),
                    knowing(knew)
                )
            }
            Self::TimedOut { timer, awaited: from, state, knew } => {
                let awaited = awaited_in(trace, timer);
                let event = if info.is_interrupt(timer) {
                    format!("was interrupted by {awaited}")
                } else if starts_scan(trace, timer) {
                    "began a recovery scan".into()
                } else if setup.program.is_some() && !from.is_empty() {
                    format!("timed out waiting for {}", group(setup, from))
                } else if setup.has_source() && setup.program.is_some() {
                    // A program names its timers, and a name need not be a noun.
                    format!("timed out on its timer “{awaited}”")
                } else {
                    format!("timed out waiting for {awaited}")
                };
                format!("{event}{}{}", in_state(state), knowing(knew))
            }
            Self::Worked { deed, is_own_step } => deed.words_of(trace, is_own_step),
            Self::CouldNotPrepare => "could not prepare".into(),
            Self::Restarted { state, last_record: None, .. } => {
                format!("restarted{} with an empty log", in_state(state))
            }
            Self::Restarted { state, last_record: Some(ref name), has_more } => {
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
                    (message(trace, name), again(is_retry), |set| group(setup, set));
                if lost.is_empty() {
                    let to = if to == them && !is_retry { "them".into() } else { names(to) };
                    format!("sent {name} to {to}{again}")
                } else if lost == to {
                    format!("sent {name} to {}{again} (a partition stopped it)", names(to))
                } else {
                    let (to, lost) = (names(to), names(lost));
                    format!("sent {name} to {to}{again} (a partition kept it from {lost})")
                }
            }
            Self::Voted { name, is_retry } => format!("voted {name}{}", again(is_retry)),
            Self::Began { work: Work::Prepare, .. } => "began to prepare".into(),
            Self::Began {
                work: work @ (Work::Step(step) | Work::Compensate(step)),
                is_own_step,
            } => {
                let label = saga::step_noun(trace, step, is_own_step);
                let undoes = work != Work::Step(step);
                match shop_action(trace, step, undoes) {
                    Some((verb, object)) => format!("began to {verb} {object}"),
                    None if undoes => format!("began to compensate {label}"),
                    None => format!("began {label}"),
                }
            }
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
            let value =
                of.map_or_else(|| "the initial".into(), |writer| format!("{}'s", name(writer)));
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
