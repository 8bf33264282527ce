//! Glossary links for the current event, and a link to a related run. They appear below the event
//! list because its rows cannot contain links.

use coordinator_engine::{
    event::Event,
    scenario::{Entry, entry},
    trace::Trace,
};
use coordinator_protocols::protocol::{OutcomeStatus, ProtocolFamily, Work};
use yew::prelude::*;

use crate::{
    routes,
    run::model::at_cursor::AtCursor,
    widgets::controls::term::{of_variant, term},
};

/// The ids of the library runs whose description refers to another run, each with the id of that
/// run.
const COMPARISONS: [(&str, &str); 1] = [("2pc-presumed-abort", "2pc-abort")];

/// Renders glossary links for the current event, or for the protocol before the first event. The
/// line is rendered even when empty, so that the list's height is stable.
pub(crate) fn event_terms(at: &AtCursor) -> Html {
    let trace = &at.run.trace;
    let events = at.cursor.checked_sub(1).map(|step| trace.events_of(step));
    let mut terms = Vec::new();

    if at.cursor == 0 && at.run.scenario().info().family != ProtocolFamily::Design {
        let scenario = at.run.scenario();
        let variant = scenario.info().variant_of(&scenario.options);
        terms.push((of_variant(variant.id), variant.name));
    }
    for found in events.into_iter().flatten().filter_map(|event| of_event(event, trace)) {
        if !terms.contains(&found) {
            terms.push(found);
        }
    }

    html! {
        <p class="event-terms">
            if !terms.is_empty() {
                { "Glossary: " }
            }
            for (nth, (concept, words)) in terms.into_iter().enumerate() {
                <>{ if nth == 0 { "" } else { ", " } }{ term(concept, words.to_owned()) }</>
            }
            if let Some((here, other)) = at.run.entry.and_then(|here| Some((here, compared_with(here)?))) {
                { " " }
                <a href={routes::compare::of_runs(&[other.id, here.id])}>
                    { "Compare the two runs" }
                </a>
            }
        </p>
    }
}

/// Returns the run with which this run's description compares it.
fn compared_with(here: &Entry) -> Option<&'static Entry> {
    COMPARISONS.iter().find(|(id, _)| *id == here.id).and_then(|(_, other)| entry(other))
}

/// Returns the glossary page and link text for an event.
fn of_event<'a>(event: &'a Event, trace: &'a Trace) -> Option<(&'static str, &'a str)> {
    let family = trace.scenario.info().family.info();
    Some(match event {
        Event::Began | Event::Sent { .. } | Event::Received { .. } | Event::Wrote { .. }
            if trace.scenario.info().family == ProtocolFamily::Design =>
        {
            return None;
        }
        Event::Began => (if family.has_steps { "saga" } else { "transactions" }, family.unit),
        Event::Sent { name, .. } => (of_message(name)?, name),
        Event::Received { message, .. } => {
            let name = &trace.messages[message.index()].name;
            (of_message(name)?, name)
        }
        Event::Wrote { forced: true, .. } => ("forced-write", "forced write"),
        Event::Wrote { forced: false, .. } => ("forced-write", "lazy write"),
        Event::WorkBegan { work: Work::Step(_), .. } => ("local-transaction", "local transaction"),
        Event::WorkBegan { work: Work::Compensate(_), .. } => ("compensation", "compensation"),
        Event::WorkEnded { work: Work::Prepare, .. } => ("vote", "vote"),
        Event::TimedOut { .. } => ("timeout-handling", "timeout"),
        Event::Changed { status, was, .. } if status.outcome_status != *was => {
            match status.outcome_status {
                OutcomeStatus::InDoubt => ("in-doubt", "in doubt"),
                OutcomeStatus::Decided(_) if !family.has_steps => ("decision", "decision"),
                _ => return None,
            }
        }
        Event::Crashed { .. } => ("crash", "crash"),
        Event::Recovered { .. } => ("failure-recovery", "recovery"),
        Event::Lost { .. } => ("message-loss", "lost message"),
        Event::Duplicated { .. } => ("duplicate-message", "duplicate"),
        Event::Cut { .. } | Event::Healed => ("network-partition", "partition"),
        Event::RivalWaits { .. } | Event::RivalWrote { .. } => ("rival", "another transaction"),
        _ => return None,
    })
}

/// Returns the glossary page for a message. Saga commands are named after their steps and have
/// none.
fn of_message(name: &str) -> Option<&'static str> {
    Some(match name.split('(').next().unwrap_or_default() {
        "VOTE-REQ" | "PREPARE" => "can-commit",
        "YES" | "NO" => "vote",
        "READ" => "read-only-vote",
        "COMMIT" | "ABORT" => "decision",
        "ACK" => "acknowledgement",
        "PRE-COMMIT" => "pre-commit",
        "STATE-REQ" => "elected-termination",
        "INQUIRY" => "inquiry",
        "BEGIN-COMMIT" => "initiator",
        "FORGET" => "forget",
        "1a" | "1b" => "ballot",
        "2a" => "proposer",
        "2b" => "acceptor",
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use coordinator_engine::{scenario::LIBRARY, simulate::simulate};

    use super::*;
    use crate::widgets::controls::term::tests::exists;

    #[test]
    fn a_run_that_is_to_be_compared_names_the_other() {
        let other = |id| entry(id).and_then(compared_with).map(|it| it.id);
        assert_eq!(other("2pc-presumed-abort"), Some("2pc-abort"));
        assert_eq!(other("2pc-commit"), None);
    }

    #[test]
    fn the_terms_of_every_event_of_the_library_have_their_concepts() {
        let mut terms = BTreeSet::new();
        for entry in LIBRARY {
            let trace = simulate(&entry.scenario());
            let found =
                trace.events_until(trace.len()).iter().filter_map(|it| of_event(it, &trace));
            terms.extend(found.map(|(concept, _)| concept));
        }
        for concept in &terms {
            assert!(exists(concept), "{concept}");
        }
        assert!(terms.len() > 20, "{terms:?}");
    }
}
