//! Reports how long blocked processes have been in doubt, which locks they hold and who knows the
//! outcome.

use alloc::{format, string::String, vec, vec::Vec};

use coordinator_protocols::protocol::{OutcomeStatus, ProcessId, ProcessSet, Purpose, Setup};

use crate::{
    event::Event,
    snapshot::{ProcessView, Snapshot},
    trace::Trace,
};

/// Returns sentences about the processes that are blocked after `cursor` steps, if any.
///
/// ```
/// use coordinator_engine::{analysis::doubt, scenario, simulate::simulate};
///
/// let blocks = scenario::entry("2pc-coordinator-crash").expect("it is in the library");
/// let trace = simulate(&blocks.scenario());
/// let details = doubt::details(&trace, trace.len());
/// assert_eq!(details[1], "p1, p2 and p3 hold their locks.");
/// ```
pub fn details(trace: &Trace, cursor: u32) -> Vec<String> {
    let blocked = trace.blocked_at(cursor);
    if blocked.is_empty() {
        return vec![];
    }

    // The log of a group's leader does not show whether a record is chosen.
    let has_groups = trace.setup.is_replicated();
    let trace = trace.of_groups();
    let setup = &trace.setup;
    let now = trace.snapshot(cursor);

    let since: Vec<String> = blocked
        .into_iter()
        .filter_map(|id| {
            Some(format!(
                "{} since step {}",
                setup.display_name(id),
                in_doubt_since(trace, id, cursor)?
            ))
        })
        .collect();
    let mut sentences = vec![format!("In doubt: {}.", since.join(", "))];

    let locked: ProcessSet =
        blocked.into_iter().filter(|id| now.processes[id.index()].status.locks).collect();
    if !locked.is_empty() {
        let verb = if locked.len() == 1 { "holds its locks" } else { "hold their locks" };
        sentences.push(format!("{} {verb}.", setup.display_names(locked)));
    }

    sentences.extend(knowledge(setup, &now, has_groups));
    sentences
}

/// Says who knows the outcome.
fn knowledge(setup: &Setup, now: &Snapshot, has_groups: bool) -> Vec<String> {
    let processes_where = |wanted: &dyn Fn(&ProcessView) -> bool| -> ProcessSet {
        let wanted = setup.ids().zip(&now.processes).filter(|(_, process)| wanted(process));
        wanted.map(|(id, _)| id).collect()
    };

    let decided =
        |process: &ProcessView| matches!(process.status.outcome_status, OutcomeStatus::Decided(_));
    let remembers = |process: &ProcessView| {
        process.log.iter().any(|record| record.stable && record.purpose == Purpose::Decision)
    };
    let up = processes_where(&|process| process.up && decided(process));
    let down = processes_where(&|process| !has_groups && !process.up && remembers(process));

    let mut sentences = Vec::new();
    let verb_for = |set: ProcessSet, one, many| if set.len() == 1 { one } else { many };
    if !up.is_empty() {
        sentences.push(format!(
            "{} {} the outcome.",
            setup.display_names(up),
            verb_for(up, "knows", "know")
        ));
    }
    if !down.is_empty() {
        let verb = verb_for(
            down,
            "is down, with the outcome in its log",
            "are down, with the outcome in their logs",
        );
        sentences.push(format!("{} {verb}.", setup.display_names(down)));
    }
    if up.is_empty() && down.is_empty() {
        sentences.push(String::from(if has_groups {
            "No group has a leader that knows the outcome."
        } else {
            "No process knows the outcome, and no log records it."
        }));
    }

    sentences
}

/// Returns the step, counted from 1, since which a process has been in doubt.
fn in_doubt_since(trace: &Trace, id: ProcessId, cursor: u32) -> Option<u32> {
    let comes_into_doubt = |event: &Event| {
        matches!(event, Event::Changed { process, status, was }
            if *process == id && status.outcome_status == OutcomeStatus::InDoubt && *was != OutcomeStatus::InDoubt)
    };
    (0..cursor)
        .rev()
        .find(|step| trace.events_of(*step).iter().any(comes_into_doubt))
        .map(|step| step + 1)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{scenario, simulate::simulate};

    fn at_the_end(id: &str) -> Vec<String> {
        let trace = simulate(&scenario::entry(id).expect("in the library").scenario());
        details(&trace, trace.len())
    }

    #[test]
    fn nothing_is_said_where_no_process_is_blocked() {
        assert_eq!(at_the_end("2pc-commit"), [""; 0]);
    }

    #[test]
    fn every_blocked_process_of_the_library_came_into_doubt_at_a_step() {
        for entry in scenario::LIBRARY {
            let trace = simulate(&entry.scenario());
            for id in trace.blocked_at(trace.len()) {
                assert!(in_doubt_since(&trace, id, trace.len()).is_some(), "{}", entry.id);
            }
        }
    }
}
