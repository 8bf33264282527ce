//! Separates the cost of reaching an outcome from the cost of closing the transaction.
//!
//! Paxos Commit is modelled without final acknowledgements, and its participants do not force the
//! outcome. Only the rest of a cost is therefore comparable between commit protocols.

#[cfg(test)]
mod tests;

use coordinator_core::{
    analysis::costs::MeasuredCosts,
    event::Event,
    num::bounded,
    protocol::{Convention, Phase, ProtocolFamily, Purpose},
    trace::Trace,
};

use super::labels;

/// A count in two parts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Split {
    /// The part that is comparable between commit protocols.
    pub(crate) leading: u32,
    /// The final acknowledgements, or the participants' forced records of the outcome.
    pub(crate) closing: u32,
}

impl Split {
    /// Creates a count without a closing part.
    pub(crate) const fn whole(count: u32) -> Self {
        Self { leading: count, closing: 0 }
    }

    pub(crate) const fn sum(self) -> u32 {
        self.leading + self.closing
    }
}

/// The messages and forced writes that a convention counts. Only commit protocols have closing
/// parts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct SplitCosts {
    pub(crate) messages: Split,
    pub(crate) writes: Split,
}

impl SplitCosts {
    /// Measures a whole run.
    pub(crate) fn of_run(trace: &Trace, convention: Convention) -> Self {
        Self::at(trace, trace.len(), &MeasuredCosts::of(trace, trace.len(), convention))
    }

    /// Splits `costs`, which must have been measured at `cursor`.
    pub(crate) fn at(trace: &Trace, cursor: u32, costs: &MeasuredCosts) -> Self {
        let is_commit =
            trace.scenario.capabilities().family() == Some(ProtocolFamily::AtomicCommit);
        let split = |sum: u32, closing: u32| {
            if is_commit { Split { leading: sum - closing, closing } } else { Split::whole(sum) }
        };

        let phases = costs.by_phase.iter().filter(|(phase, _)| *phase == Phase::Acknowledgement);
        let acks = phases.map(|(_, counts)| counts.messages).sum();
        let records = outcome_records(trace, cursor, costs.convention);

        Self {
            messages: split(costs.total.messages, acks),
            writes: split(costs.total.forced_writes, records),
        }
    }
}

/// Counts the participants' forced records of the outcome, if the convention includes them.
fn outcome_records(trace: &Trace, cursor: u32, convention: Convention) -> u32 {
    if !convention.counts(Purpose::Decision, false) {
        return 0;
    }

    let participants = trace.setup.workers();
    let is_record = |event: &&Event| {
        matches!(event, Event::Wrote { process, purpose: Purpose::Decision, forced: true, .. }
            if participants.contains(*process))
    };
    bounded(trace.events_until(cursor).iter().filter(is_record).count())
}

/// Names the closing part of the messages, as in `3 final ACKs`.
pub(crate) fn closing_messages(count: u32) -> String {
    labels::count(count as usize, "final ACK", "final ACKs")
}

/// Names the closing part of the forced writes, as in `3 afterwards`.
pub(crate) fn closing_writes(count: u32) -> String {
    format!("{count} afterwards")
}
