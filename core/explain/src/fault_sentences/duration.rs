//! Reads `for N ticks` after a crash or a partition as its repair.

use alloc::{format, string::String, vec::Vec};

use coordinator_engine::{
    event::Event,
    scenario::{Fault, MAX_TICK},
    trace::Trace,
};

use super::{
    claims::Claim,
    grammar::{Request, When, begins_moment},
    template::{Words, fits, has_any, trimmed},
};

/// Returns a clause without its duration, and the number of ticks. A delay reads its own length.
pub(super) fn split_off(words: Words<'_>) -> Option<(Vec<&str>, Result<u32, String>)> {
    let at = words.windows(3).position(|phrase| fits("for * tick|ticks", phrase))?;
    let (before, after) = (trimmed(&words[..at]), trimmed(&words[at + 3..]));
    // In `after C has crashed for 50 ticks`, the duration belongs to the moment.
    let is_of_moment = fits("* has|have|had crashed", before);
    if is_of_moment
        || has_any(before, "delay|delays|delayed")
        || !after.is_empty() && !begins_moment(after, 0)
    {
        return None;
    }
    Some(([before, after].concat(), read_ticks(words[at + 1])))
}

fn read_ticks(word: &str) -> Result<u32, String> {
    let ticks = word.parse().ok().filter(|ticks| (1..=MAX_TICK).contains(ticks));
    ticks.ok_or_else(|| format!("`{word}` is not a duration; write a number from 1 to {MAX_TICK}"))
}

/// Adds a restart after each crash, or one heal after the last partition.
pub(super) fn with_repairs(requests: Vec<Request>, ticks: u32) -> Result<Vec<Request>, String> {
    let (faults, mut all) = (requests.len(), Vec::new());
    for (number, mut request) in (1..).zip(requests) {
        let repair = match request.fault {
            Fault::Crash(id) => Some(Fault::Recover(id)),
            Fault::Cut { .. } => (number == faults).then_some(Fault::Heal),
            _ => return Err("only a crash, a partition or a delay lasts for some ticks".into()),
        };
        let (when, is_optional) = (When::Ending(ticks), request.is_optional);
        request.claims.push(Claim::Lasts { ticks, faults });
        all.push(request);
        if let Some(fault) = repair {
            all.push(Request {
                fault,
                when,
                is_disk_error: false,
                is_optional,
                claims: Vec::new(),
            });
        }
    }
    Ok(all)
}

/// Returns whether a step has an event that passes a test.
pub(super) fn has_event(trace: &Trace, step: u32, test: impl Fn(&Event) -> bool) -> bool {
    trace.events_of(step).iter().any(test)
}

/// Returns an error unless the fault in a step is repaired after exactly `ticks`. A heal must end no
/// partitions but the `faults` of its own sentence.
pub(super) fn check(
    trace: &Trace,
    step: u32,
    fault: Fault,
    ticks: u32,
    faults: usize,
) -> Result<(), String> {
    let is_repair = |other: &u32| {
        has_event(trace, *other, |event| match fault.process() {
            Some(id) => matches!(event, Event::Recovered { process, .. } if process == id),
            None => matches!(event, Event::Healed),
        })
    };
    let end = (step..trace.len()).find(is_repair);
    let is_on_time = |end: &u32| trace.at(end + 1).0 - trace.at(step + 1).0 == ticks;
    let Some(end) = end.filter(is_on_time) else {
        return Err(format!(
            "the fault does not last {ticks} ticks with the other repairs of this run; give each restart or heal its own moment"
        ));
    };

    let start = (0..step).rfind(is_repair).unwrap_or(0);
    let is_cut = |other: &u32| has_event(trace, *other, |event| matches!(event, Event::Cut { .. }));
    if fault.process().is_none() && (start..end).filter(is_cut).count() > faults {
        return Err("a heal restores every link, so it would end another partition too; if it should, write `heal the network at tick N`".into());
    }
    Ok(())
}
