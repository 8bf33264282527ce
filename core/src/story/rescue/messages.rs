//! Describes the retries of a run, and the repeated messages that did no harm.

use alloc::{format, string::String};

use crate::{
    event::{Event, MessageId},
    protocol::{Phase, WorkOutcome, vocabulary::saga::SagaMessage},
    story::{reaction::Reaction, statement::message},
    trace::{Fate, MessageView, Trace},
};

/// The maximum number of messages to examine, from the last one back.
const MAX_EXAMINED: usize = 100;

/// Describes the last retry that made up for a lost message, or else for a lost answer.
pub(super) fn retries(trace: &Trace, _: &[Reaction<'_>]) -> Option<String> {
    let arrived = trace.messages.iter().filter(|sent| {
        // A receipt or a reply is repeated only because its request is.
        let is_answer = matches!(sent.phase, Phase::Receipt | Phase::Acknowledgement)
            || matches!(trace.setup.saga_message(&sent.name), Some(SagaMessage::Reply(..)));
        sent.again && !is_answer && matches!(sent.fate, Fate::Received(_))
    });
    let mut retries = arrived.rev().take(MAX_EXAMINED);

    let is_first_arrival = |retry: &&MessageView| {
        let mut earlier = earlier_copies(trace, retry).peekable();
        earlier.peek().is_some() && earlier.all(|copy| matches!(copy.fate, Fate::Lost(..)))
    };
    let is_first_answered = |retry: &&MessageView| {
        let Some(first) = earlier_copies(trace, retry).next() else { return false };
        let mut arrivals = trace.messages.iter().filter_map(|answer| match answer.fate {
            Fate::Received(at) if (answer.from, answer.to) == (retry.to, retry.from) => Some(at),
            _ => None,
        });
        arrivals.find(|at| *at > first.sent_in).is_some_and(|at| at > retry.sent_in)
    };

    let name = |id| trace.setup.display_name(id);
    let (retry, end) = if let Some(retry) = retries.clone().find(is_first_arrival) {
        (retry, format!("it reached {}", name(retry.to)))
    } else {
        let retry = retries.find(is_first_answered)?;
        (retry, format!("it heard from {}", name(retry.to)))
    };
    Some(format!("{} kept sending {} until {end}.", name(retry.from), message(trace, &retry.name)))
}

fn earlier_copies<'a>(
    trace: &'a Trace,
    retry: &'a MessageView,
) -> impl Iterator<Item = &'a MessageView> {
    let earlier = trace.messages.iter().take_while(|other| other.sent_in < retry.sent_in);
    earlier
        .filter(|other| (other.from, other.to, &other.name) == (retry.from, retry.to, &retry.name))
}

/// Describes local work that failed, and succeeded at a later attempt.
pub(super) fn repeated_work(trace: &Trace, _: &[Reaction<'_>]) -> Option<String> {
    let who = trace.events.iter().enumerate().rev().find_map(|(index, event)| match *event {
        Event::WorkEnded { process, work, outcome: WorkOutcome::Failed } => {
            let success = Event::WorkEnded { process, work, outcome: WorkOutcome::Done };
            Some(trace.events[index..].contains(&success).then_some(process))
        }
        _ => None,
    })??;
    Some(format!(
        "The failed work of {} was tried again, and succeeded.",
        trace.setup.display_name(who)
    ))
}

/// Describes a duplicate for which its receiver neither worked nor logged anything.
pub(super) fn second_copy(trace: &Trace, reactions: &[Reaction<'_>]) -> Option<String> {
    let arrival = |id: MessageId| match trace.messages[id.index()].fate {
        Fate::Received(at) => Some(at),
        _ => None,
    };
    let step = trace.events.iter().find_map(|event| match *event {
        Event::Duplicated { message, copy } => Some(arrival(message)?.max(arrival(copy)?)),
        _ => None,
    })?;

    let second = reactions.iter().find(|reaction| reaction.step == step)?;
    let acts = |event: &Event| matches!(event, Event::Wrote { .. } | Event::WorkBegan { .. });
    let copy = second.message(trace)?;
    (!second.has(acts) && second.decision.is_none()).then(|| {
        let [who, from] = [copy.to, copy.from].map(|id| trace.setup.display_name(id));
        let name = message(trace, &copy.name);
        format!("{who} received {name} from {from} twice, but did not repeat any work.")
    })
}
