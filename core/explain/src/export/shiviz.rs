//! Exports a run as a vector-clock log in the default format of
//! [ShiViz](https://bestchai.bitbucket.io/shiviz/): a description line, then the host and its
//! clock.

use alloc::{format, string::String, vec, vec::Vec};
use core::fmt::Write;

use coordinator_engine::{
    analysis::narrate,
    event::{Event, MessageId},
    trace::Trace,
};
use coordinator_protocols::protocol::{ProcessId, ProcessSet};

/// A vector clock with one entry per host, the network last.
type Clock = Vec<u32>;

/// The pseudo-host for losses, duplicates and partitions.
const NETWORK: &str = "network";

/// Writes one event per step and affected process. The clocks follow Fidge and Mattern: an event
/// increments its own entry, and a receiver merges the sender's clock.
pub(super) fn shiviz(trace: &Trace) -> String {
    // An uploaded file starts with two lines of regular expressions; empty ones select the
    // defaults.
    let mut text = String::from("\n\n");
    let network = if trace.setup.named(NETWORK).is_some() { "the-network" } else { NETWORK };
    for Entry { host, clock, step } in log(trace) {
        let hosts = trace.setup.processes.iter().map(|process| &*process.name).chain([network]);
        let hosts: Vec<&str> = hosts.collect();
        let known = hosts.iter().zip(&clock).filter(|(_, count)| **count > 0);
        let known: Vec<String> = known.map(|(host, count)| format!("\"{host}\":{count}")).collect();
        let words: String = narrate::step(trace, step).chars().flat_map(super::printable).collect();
        let host = hosts[host];
        // Without the prefix, ShiViz would take a description such as `Stock {eu}` for a clock.
        writeln!(text, "Step {}: {words}\n{host} {{{}}}", step + 1, known.join(", "))
            .expect("a string takes every text");
    }
    text
}

/// The log entry of one host in one step.
struct Entry {
    host: usize,
    clock: Clock,
    step: u32,
}

fn log(trace: &Trace) -> Vec<Entry> {
    let network = trace.setup.processes.len();
    let mut clocks: Vec<Clock> = vec![vec![0; network + 1]; network + 1];
    // The vector clock attached to each message, indexed by message id.
    let mut carried: Vec<Clock> = vec![vec![]; trace.messages.len()];
    let mut log = Vec::new();

    for step in 0..trace.len() {
        if narrate::step(trace, step).is_empty() {
            continue;
        }

        let events = trace.events_of(step);
        let processes: ProcessSet = events.iter().filter_map(Event::process).collect();
        let mut hosts: Vec<usize> = processes.into_iter().map(ProcessId::index).collect();
        if hosts.is_empty() {
            hosts.push(network);
        }

        for host in hosts {
            // Merge the clocks of incoming messages, tick, and stamp the outgoing messages.
            for message in events.iter().filter_map(|event| heard(event, host, network)) {
                merge(&mut clocks[host], &carried[message.index()]);
            }
            clocks[host][host] += 1;
            for event in events {
                match event {
                    Event::Sent { message, from, .. } if from.index() == host => {
                        carried[message.index()].clone_from(&clocks[host]);
                    }
                    Event::Duplicated { copy, .. } => {
                        carried[copy.index()].clone_from(&clocks[host]);
                    }
                    _ => {}
                }
            }
            log.push(Entry { host, clock: clocks[host].clone(), step });
        }
    }

    log
}

/// Returns the message that an event brings to a host.
fn heard(event: &Event, host: usize, network: usize) -> Option<MessageId> {
    match event {
        Event::Received { message, process } if process.index() == host => Some(*message),
        Event::Lost { message, .. }
        | Event::Duplicated { message, .. }
        | Event::Delayed { message }
            if host == network =>
        {
            Some(*message)
        }
        _ => None,
    }
}

fn merge(clock: &mut Clock, other: &Clock) {
    for (count, theirs) in clock.iter_mut().zip(other) {
        *count = (*count).max(*theirs);
    }
}

#[cfg(test)]
mod tests {
    use coordinator_engine::{
        scenario::{LIBRARY, entry},
        simulate::simulate,
    };

    use super::*;

    /// A clock is less than another exactly if the trace has a way from the one step to the other.
    #[test]
    fn clocks_tell_what_follows_from_what() {
        for id in ["2pc-commit", "2pc-coordinator-recovers", "paxos-commit-two-leaders"] {
            let trace = simulate(&entry(id).expect("it is in the library").scenario());
            let mut before: Vec<Vec<bool>> = vec![];
            for (place, step) in trace.steps.iter().enumerate() {
                let mut all = vec![false; trace.steps.len()];
                for cause in step.causes.iter().map(|cause| *cause as usize) {
                    all[cause] = true;
                    (0..place).for_each(|earlier| all[earlier] |= before[cause][earlier]);
                }
                before.push(all);
            }
            let network = trace.setup.processes.len();
            let log: Vec<Entry> = log(&trace).into_iter().filter(|it| it.host != network).collect();
            // Skip steps that involve several processes: the start of the run, and the crash of a
            // shared machine.
            let alone = |entry: &&Entry| log.iter().filter(|it| it.step == entry.step).count() == 1;
            let entries: Vec<&Entry> = log.iter().filter(alone).collect();
            assert!(entries.len() > 20, "{id}");
            for later in &entries {
                for earlier in entries.iter().filter(|it| it.step < later.step) {
                    let is_less = earlier.clock.iter().zip(&later.clock).all(|(a, b)| a <= b);
                    let follows = before[later.step as usize][earlier.step as usize];
                    assert_eq!(is_less, follows, "{id}: steps {} and {}", earlier.step, later.step);
                }
            }
        }
    }

    #[test]
    fn each_host_counts_its_events_from_one() {
        for entry in LIBRARY {
            let trace = simulate(&entry.scenario());
            let mut last: Clock = vec![0; trace.setup.processes.len() + 1];
            for Entry { host, clock, .. } in log(&trace) {
                assert_eq!(clock[host], last[host] + 1, "{}", entry.id);
                last[host] = clock[host];
            }
        }
    }
}
