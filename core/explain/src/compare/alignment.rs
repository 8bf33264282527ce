//! Aligns the cursors of several runs.

use alloc::{vec, vec::Vec};

use coordinator_engine::{event::Event, trace::Trace};
use coordinator_protocols::{num::bounded, protocol::Phase};

use super::{MOST_RUNS, Side};

/// One cursor per run, in order. Unused entries are 0.
pub type Cursors = [u32; MOST_RUNS];

/// The criterion by which runs are aligned.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Lock {
    /// The simulated time.
    #[default]
    Time,
    /// The latest phase that has started, in the order of [`Phase::ALL`].
    Phase,
    /// The position in the fault list.
    Fault,
}

impl Lock {
    /// All criteria.
    pub const ALL: [Self; 3] = [Self::Time, Self::Phase, Self::Fault];

    /// Returns the id used in URLs.
    pub const fn id(self) -> &'static str {
        match self {
            Self::Time => "time",
            Self::Phase => "phase",
            Self::Fault => "fault",
        }
    }
}

/// Returns rows of aligned cursors from the start of the runs to their end. Between rows, each run
/// either takes a step or waits. Only the first [`MOST_RUNS`] runs are considered.
pub fn aligned(sides: &[Side<'_>], lock: Lock) -> Vec<Cursors> {
    let stretches: Vec<Vec<u32>> =
        sides.iter().take(MOST_RUNS).map(|side| stretches(*side, lock)).collect();
    let mut cursors = Cursors::default();
    let mut rows = vec![cursors];

    loop {
        let next = |(run, steps): (usize, &Vec<u32>)| steps.get(cursors[run] as usize).copied();
        let Some(first) = stretches.iter().enumerate().filter_map(next).min() else {
            return rows;
        };

        let now: Vec<bool> =
            stretches.iter().enumerate().map(|it| next(it) == Some(first)).collect();
        for (cursor, goes) in cursors.iter_mut().zip(now) {
            *cursor += u32::from(goes);
        }
        rows.push(cursors);
    }
}

/// Returns the segment number of each step. The numbers never decrease.
fn stretches(side: Side<'_>, lock: Lock) -> Vec<u32> {
    let trace = side.trace;
    let mut furthest = 0;
    (0..trace.len())
        .map(|step| {
            furthest = furthest.max(match lock {
                Lock::Time => trace.steps[step as usize].at.0,
                Lock::Phase => phase_of(trace, step),
                Lock::Fault => fault_of(side, step),
            });
            furthest
        })
        .collect()
}

/// Returns the latest phase among the messages that a step sends, counted from 1.
fn phase_of(trace: &Trace, step: u32) -> u32 {
    let place = |event: &Event| match event {
        // A receipt belongs to the phase of the message that it acknowledges.
        Event::Sent { phase: Phase::Receipt, .. } => None,
        Event::Sent { phase, .. } => Phase::ALL.iter().position(|it| it == phase),
        _ => None,
    };
    trace.events_of(step).iter().filter_map(place).max().map_or(0, |place| bounded(place + 1))
}

/// Returns the position of a step's fault in the fault list, counted from 1.
fn fault_of(side: Side<'_>, step: u32) -> u32 {
    let Some(intervention) = side.trace.steps[step as usize].intervention else { return 0 };
    let place = side.faults.iter().position(|it| it.place == Ok(intervention));
    place.map_or(0, |place| bounded(place + 1))
}

#[cfg(test)]
mod tests {
    use coordinator_engine::{scenario::entry, simulate::simulate};

    use super::*;
    use crate::compare::{Under, as_variant};

    /// The coordinator crashes and comes back, in three protocols.
    fn rows(lock: Lock) -> (Vec<Trace>, Vec<Cursors>) {
        let run = entry("2pc-coordinator-recovers").expect("it is in the library").scenario();
        let under = ["2pc", "3pc", "paxos-commit"].map(|id| {
            let choices = as_variant(&run, id).expect("it is in the registry");
            Under::new(&run, &choices).expect("it is valid")
        });
        let traces = under.each_ref().map(|it| simulate(&it.scenario));
        let sides: Vec<Side<'_>> = traces
            .iter()
            .zip(&under)
            .map(|(trace, under)| Side { trace, faults: &under.faults })
            .collect();
        let rows = aligned(&sides, lock);
        (traces.into(), rows)
    }

    #[test]
    fn every_run_is_gone_through_step_by_step_to_its_end() {
        for lock in Lock::ALL {
            let (traces, rows) = rows(lock);
            assert_eq!(rows[0], [0; 4]);
            for pair in rows.windows(2) {
                let steps = pair[0].iter().zip(&pair[1]).map(|(now, next)| next - now);
                let steps: Vec<u32> = steps.collect();
                assert!(
                    steps.iter().all(|it| *it <= 1) && steps.contains(&1),
                    "{lock:?}: {pair:?}"
                );
            }
            let ends: Vec<u32> = traces.iter().map(Trace::len).collect();
            assert_eq!(rows.last().expect("there is a first")[..3], ends[..], "{lock:?}");
        }
    }

    #[test]
    fn no_run_is_ahead_of_its_time() {
        let (traces, rows) = rows(Lock::Time);
        for cursors in rows {
            let now = traces.iter().zip(cursors).map(|(trace, cursor)| trace.at(cursor)).max();
            for (trace, cursor) in traces.iter().zip(cursors) {
                let next = trace.steps.get(cursor as usize).map(|step| step.at);
                assert!(next.is_none_or(|next| Some(next) >= now), "{cursors:?}");
            }
        }
    }

    #[test]
    fn runs_are_together_where_the_same_fault_has_just_happened() {
        let (traces, rows) = rows(Lock::Fault);
        let recovered = |trace: &Trace| {
            let step = trace.steps.iter().position(|step| step.intervention == Some(1));
            bounded::<u32>(step.expect("it recovers")) + 1
        };
        let both = [recovered(&traces[0]), recovered(&traces[1])];
        assert!(rows.iter().any(|cursors| cursors[..2] == both), "{both:?}");
    }
}
