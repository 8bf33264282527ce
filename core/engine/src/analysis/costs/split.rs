//! Separates the cost of reaching an outcome from the cost of closing the transaction.
//!
//! Paxos Commit is modelled without final acknowledgements, and its participants do not force the
//! outcome. Only the rest of a cost is therefore comparable between commit protocols.
//!
//! Only what the run's convention counts is split. The leading writes include the abort record of a
//! participant that votes NO, and the decision of one that replaces the coordinator. After a fault,
//! the acknowledgements can add several hops.

use alloc::{
    format,
    string::{String, ToString},
};

use coordinator_protocols::protocol::{Convention, Phase, ProcessSet, ProtocolFamily, Purpose};

use super::MeasuredCosts;
use crate::{event::Event, trace::Trace};

/// A count in two parts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Split {
    /// The part that it takes for the participants to learn the outcome.
    pub leading: u32,
    /// The final acknowledgements, their hop, or the participants' forced records of the outcome.
    pub closing: u32,
}

impl Split {
    /// Creates a count without a closing part.
    pub const fn whole(count: u32) -> Self {
        Self { leading: count, closing: 0 }
    }

    /// Returns both parts together, which is the figure in [`MeasuredCosts`].
    pub const fn sum(self) -> u32 {
        self.leading + self.closing
    }

    /// Formats both parts and their sum, as in `9 + 3 ACKs = 12`, or only the count if it has no
    /// closing part. `name` words that part, as [`ClosingWords::messages`] does.
    pub fn equation(self, name: impl FnOnce(u32) -> String) -> String {
        if self.closing == 0 {
            return self.leading.to_string();
        }
        format!("{} + {} = {}", self.leading, name(self.closing), self.sum())
    }
}

/// The messages, hops and forced writes that a convention counts. Only commit protocols have
/// closing parts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SplitCosts {
    /// The messages between machines.
    pub messages: Split,
    /// The message delays.
    pub hops: Split,
    /// The forced writes.
    pub writes: Split,
}

impl SplitCosts {
    /// Measures a whole run.
    pub fn of_run(trace: &Trace, convention: Convention) -> Self {
        Self::at(trace, trace.len(), &MeasuredCosts::of(trace, trace.len(), convention))
    }

    /// Splits `costs`, which must have been measured at `cursor`.
    pub fn at(trace: &Trace, cursor: u32, costs: &MeasuredCosts) -> Self {
        let is_commit = trace.scenario.info().family == ProtocolFamily::AtomicCommit;
        let split = |sum: u32, closing: u32| {
            if is_commit { Split { leading: sum - closing, closing } } else { Split::whole(sum) }
        };

        let phases = costs.by_phase.iter().filter(|(phase, _)| *phase == Phase::Acknowledgement);
        let acks = phases.map(|(_, counts)| counts.messages).sum();
        let records = outcome_records(trace, cursor, costs.convention);

        // Bernstein et al. differ from R* only in leaving out the acknowledgements.
        let all_hops = costs.total.delays;
        let to_outcome = match acks {
            0 => all_hops,
            _ => MeasuredCosts::of(trace, cursor, Convention::Bernstein).total.delays,
        };

        Self {
            messages: split(costs.total.messages, acks),
            hops: split(all_hops, all_hops.saturating_sub(to_outcome)),
            writes: split(costs.total.forced_writes, records),
        }
    }
}

/// Counts the participants' forced records of an outcome that they were told, if the convention
/// includes them.
fn outcome_records(trace: &Trace, cursor: u32, convention: Convention) -> u32 {
    if !convention.counts(Purpose::Decision, false) {
        return 0;
    }

    // A participant that votes NO or replaces the coordinator makes the outcome with its record.
    // The messages of a user's protocol need not say which of them are decisions.
    let participants = trace.setup.with_replicas(trace.setup.workers());
    let mut told = if trace.setup.is_built_in() { ProcessSet::EMPTY } else { participants };
    let mut records = 0;
    for event in trace.events_until(cursor) {
        match *event {
            Event::Received { process, message }
                if trace.messages[message.index()].phase == Phase::Decision =>
            {
                told = told.union(trace.setup.replicas_of(process));
            }
            Event::Wrote { process, purpose: Purpose::Decision, forced: true, .. } => {
                records += u32::from(told.intersection(participants).contains(process));
            }
            _ => {}
        }
    }
    records
}

/// The names of the closing parts of a run's messages and hops.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClosingWords {
    acknowledgement: String,
}

impl ClosingWords {
    /// Takes the name of the final acknowledgement from a run. In 3PC that is DONE, and its ACKs
    /// belong to the leading part.
    pub fn of(trace: &Trace) -> Self {
        let sent = trace.messages.iter().find(|message| message.phase == Phase::Acknowledgement);
        let acknowledgement = match sent {
            // Most of these messages replicate the records that the ACKs confirm.
            _ if trace.setup.is_replicated() => "closing message",
            // A user's protocol may have several such messages, with names of any length.
            Some(message) if trace.setup.is_built_in() => &*message.name,
            _ => "ACK",
        };
        Self { acknowledgement: acknowledgement.into() }
    }

    /// Returns the final acknowledgement in the plural, as in `ACKs`.
    pub fn acknowledgements(&self) -> String {
        format!("{}s", self.acknowledgement)
    }

    /// Names the closing part of the messages, as in `3 ACKs`.
    pub fn messages(&self, count: u32) -> String {
        if count == 1 {
            return format!("1 {}", self.acknowledgement);
        }
        format!("{count} {}", self.acknowledgements())
    }

    /// Names the closing part of the hops, as in `1 for ACKs`.
    pub fn hops(&self, count: u32) -> String {
        format!("{count} for {}", self.acknowledgements())
    }
}

/// Names the closing part of the messages of any protocol, as in `3 final ACKs`.
pub fn closing_messages(count: u32) -> String {
    format!("{count} final {}", if count == 1 { "ACK" } else { "ACKs" })
}

/// Names the closing part of the hops, as in `1 for ACKs`.
pub fn closing_hops(count: u32) -> String {
    format!("{count} for ACKs")
}

/// Names the closing part of the forced writes, as in `3 afterwards`.
pub fn closing_writes(count: u32) -> String {
    format!("{count} afterwards")
}
