//! Reports the stock of a checkout, and what the reservations say that it should be.

use alloc::vec::Vec;

use coordinator_protocols::{
    protocol::{Decision, FactValue, Note, ProcessId, Status, WorkOutcome},
    vocabulary::saga::{STOCK_FACT, ids},
};

use super::{SagaProgress, SagaState, option};
use crate::{event::Event, trace::Trace};

/// The stock of a checkout at one point in a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Stock {
    /// The service that holds the stock.
    pub service: ProcessId,
    /// Every count so far. The first is the initial stock, and the last is the current one.
    pub counts: Vec<u32>,
    /// The initial stock, less one for each order that holds a reservation and has not been rolled
    /// back. It is negative if the stock is oversold.
    pub expected: i64,
    /// The sagas that were refused because nothing was in stock.
    pub sold_out: Vec<u8>,
}

impl Stock {
    /// Returns the stock at a cursor, or `None` unless a built-in checkout runs. `sagas` must be
    /// those at `cursor`.
    pub fn at(trace: &Trace, cursor: u32, sagas: &[SagaProgress]) -> Option<Self> {
        if !trace.setup.is_built_in() {
            return None;
        }
        let service = trace.setup.workers().into_iter().next()?;
        let is_checkout = option(&trace.scenario, ids::BUSINESS) != 0;
        if !is_checkout {
            return None;
        }
        let initial = u32::from(option(&trace.scenario, ids::STOCK));

        let mut stock = Self {
            service,
            counts: Vec::from([initial]),
            expected: initial.into(),
            sold_out: Vec::new(),
        };

        // A count becomes observable later than the notes about it, so reservations are compared as
        // of the last count.
        let mut holders = Vec::new();
        let mut counted = Vec::new();
        let mut has_declined = false;
        for step in 0..cursor {
            let mut is_counted = false;
            for event in
                trace.events_of(step).iter().filter(|event| event.process() == Some(service))
            {
                match *event {
                    Event::Changed { ref status, .. } => {
                        is_counted |= count(status).is_some();
                        stock.counts.extend(count(status));
                    }
                    Event::WorkEnded { outcome, .. } => {
                        has_declined = outcome == WorkOutcome::Refused;
                    }
                    Event::Noted { note: Note::Applied { saga, .. }, .. } => holders.push(saga),
                    Event::Noted { note: Note::Compensated { saga, .. }, .. } => {
                        holders.retain(|holder| *holder != saga);
                    }
                    Event::Noted { note: Note::Refused { saga, .. }, .. } => {
                        let is_sold_out = !core::mem::take(&mut has_declined);
                        stock.sold_out.extend(is_sold_out.then_some(saga));
                    }
                    _ => {}
                }
            }
            if is_counted {
                counted.clone_from(&holders);
            }
        }

        stock.counts.dedup();
        for (saga, progress) in (0..).zip(sagas) {
            let is_rolled_back = progress.state == SagaState::Ended(Decision::Abort);
            stock.expected -= i64::from(counted.contains(&saga) && !is_rolled_back);
        }

        Some(stock)
    }
}

fn count(status: &Status) -> Option<u32> {
    status.facts.iter().find_map(|fact| match fact.value {
        FactValue::Number(count) if fact.name == STOCK_FACT => Some(count),
        _ => None,
    })
}
