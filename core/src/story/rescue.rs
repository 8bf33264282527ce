//! Says how a run got past its faults, from its own events. A [`Safeguard`] says more, but needs a known mistake.

use alloc::{format, string::String};

use super::{
    Safeguard,
    reaction::Reaction,
    saga,
    statement::message,
    words::{agree, group},
};
use crate::{
    analysis::stored_votes::StoredVotes,
    protocol::{
        Phase, ProcessId, ProcessSet,
        vocabulary::{paxos::PaxosMessage, saga::SagaMessage},
    },
    simulate::SourceLines,
    trace::{Fate, MessageView, Trace},
};

/// The maximum number of retries to examine, from the last one back.
const MAX_RETRIES: usize = 100;

impl Safeguard {
    /// Returns a sentence about the majority or the retries that carried a run past its faults, for a run in which
    /// [`Self::all`] finds nothing. This replays nothing.
    ///
    /// ```
    /// use coordinator_core::{scenario::entry, simulate::simulate, story::Safeguard};
    ///
    /// let trace = simulate(&entry("paxos-commit-partition").expect("it is in the library").scenario());
    /// assert!(Safeguard::observed(&trace).is_some_and(|sentence| sentence.contains("majority")));
    /// ```
    pub fn observed(trace: &Trace) -> Option<String> {
        if !Self::may_apply(trace) {
            None
        } else if StoredVotes::applies(&trace.setup) {
            majority(trace)
        } else if saga::is_built_in(trace) {
            retries(trace)
        } else {
            None
        }
    }
}

/// Describes the first decision on the acceptors' confirmations, if some acceptors were out of reach at that time.
fn majority(trace: &Trace) -> Option<String> {
    let setup = &trace.setup;
    let is_confirmation = |received: &MessageView| {
        matches!(setup.paxos_message(&received.name), Some(PaxosMessage::Stored(_)))
    };
    let Reaction { step, process: learner, .. } =
        Reaction::all(trace, &SourceLines::of(trace)).into_iter().find(|reaction| {
            reaction.decision.is_some() && reaction.message(trace).is_some_and(is_confirmation)
        })?;

    let then = trace.snapshot(step);
    let has_confirmed = |id: ProcessId| {
        trace.messages.iter().any(|sent| {
            let has_arrived = matches!(sent.fate, Fate::Received(at) if at <= step);
            (sent.from, sent.to) == (id, learner) && has_arrived && is_confirmation(sent)
        })
    };
    let is_away = |id: &ProcessId| {
        // An acceptor that fails after its confirmation has left is still one of the majority.
        if has_confirmed(*id) {
            return false;
        }
        let is_linked = then.connected(learner, *id) && then.connected(*id, learner);
        !then.processes[id.index()].up || !(is_linked || setup.share_host(learner, *id))
    };
    let away: ProcessSet = setup.acceptors().into_iter().filter(is_away).collect();

    (!away.is_empty()).then(|| {
        format!(
            "A majority of the acceptors is enough, so {} could decide while {} {} out of reach.",
            setup.display_name(learner),
            group(setup, away),
            agree(away, "was", "were")
        )
    })
}

/// Describes the last message that arrived only as a retry, after an earlier copy was lost.
fn retries(trace: &Trace) -> Option<String> {
    let is_first_arrival = |retry: &&MessageView| {
        let mut earlier = trace
            .messages
            .iter()
            .take_while(|other| other.sent_in < retry.sent_in)
            .filter(|other| {
                (other.from, other.to, &other.name) == (retry.from, retry.to, &retry.name)
            })
            .peekable();
        earlier.peek().is_some() && earlier.all(|copy| matches!(copy.fate, Fate::Lost(..)))
    };
    let arrived = trace.messages.iter().filter(|sent| {
        // A receipt or a reply is repeated only because its request is.
        let is_answer = sent.phase == Phase::Receipt
            || matches!(trace.setup.saga_message(&sent.name), Some(SagaMessage::Reply(..)));
        sent.again && !is_answer && matches!(sent.fate, Fate::Received(_))
    });
    let retry = arrived.rev().take(MAX_RETRIES).find(is_first_arrival)?;

    Some(format!(
        "{} kept sending {} until it reached {}, so the saga could go on.",
        trace.setup.display_name(retry.from),
        message(trace, &retry.name),
        trace.setup.display_name(retry.to)
    ))
}
