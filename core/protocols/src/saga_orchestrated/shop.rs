//! The business logic of a checkout. Its three services manage stock, account balances and
//! shipments. Abstract steps have no business logic.
//!
//! The inventory service saves the stock level before each reservation, and restores that level to
//! compensate. This is correct only if no other saga has changed the stock in the meantime. The
//! semantic lock (Ri18 4.3.2) guarantees that: while a reservation is pending, other sagas must
//! retry later. Compensating by incrementing the stock would avoid lost updates without a lock, but
//! other sagas could still see a reservation that is later undone.

use alloc::{vec, vec::Vec};

use super::{Call, Cx, Direction, options::Business};
use crate::{
    protocol::{Fact, FactValue},
    vocabulary::saga::STOCK_FACT,
};

/// The price of an item.
const PRICE: u8 = 30;
/// A customer's initial balance.
const FUNDS: u8 = 100;
/// The initial balance of a customer whose payment is declined.
const TOO_LITTLE: u8 = 10;

/// The data of one service in the shop.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum Shop {
    /// No data, for abstract steps.
    Plain,
    /// The first service.
    Inventory {
        stock: u8,
        /// The saga that last wrote the stock, if any.
        writer: Option<u8>,
        /// The stock and writer that each saga read when it reserved.
        found: [Option<(u8, Option<u8>)>; 2],
        /// The unfinished saga that holds the item.
        pending: Option<u8>,
    },
    /// The second service, with the balance of each customer.
    Payment { balances: [u8; 2] },
    /// The third service.
    Shipping { shipments: u8 },
}

/// The result of checking a step against the business rules.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Answer {
    Admitted,
    Refused,
    Busy,
}

impl Shop {
    /// Returns the initial data of a service.
    pub(super) fn of(cx: Cx<'_>) -> Self {
        let step = cx.me.0.saturating_sub(cx.config.sagas);
        let declined = cx.config.declined;
        let funds = |customer| if declined == customer { TOO_LITTLE } else { FUNDS };

        match (cx.config.business, step) {
            (Business::Steps, _) => Self::Plain,
            (Business::Checkout, 0) => Self::Inventory {
                stock: cx.config.stock,
                writer: None,
                found: [None; 2],
                pending: None,
            },
            (Business::Checkout, 1) => Self::Payment { balances: [funds(1), funds(2)] },
            (Business::Checkout, _) => Self::Shipping { shipments: 0 },
        }
    }

    pub(super) fn asked(&self, cx: Cx<'_>, call: Call) -> Answer {
        match self {
            Self::Inventory { pending: Some(saga), .. }
                if *saga != call.saga && cx.config.has_lock() =>
            {
                Answer::Busy
            }
            Self::Inventory { stock: 0, .. } => Answer::Refused,
            Self::Payment { balances } if balances[customer(call)] < PRICE => Answer::Refused,
            _ => Answer::Admitted,
        }
    }

    /// Returns whether several sagas access this data.
    pub(super) fn is_shared(&self) -> bool {
        matches!(self, Self::Inventory { .. })
    }

    /// Returns the saga that wrote the current stock.
    pub(super) fn writer(&self) -> Option<u8> {
        match self {
            Self::Inventory { writer, .. } => *writer,
            Self::Plain | Self::Payment { .. } | Self::Shipping { .. } => None,
        }
    }

    pub(super) fn is_locked_by(&self, saga: u8) -> bool {
        matches!(self, Self::Inventory { pending, .. } if *pending == Some(saga))
    }

    /// Applies a command.
    pub(super) fn change(&mut self, call: Call) {
        let forward = call.direction == Direction::Forward;
        match self {
            Self::Plain => {}
            Self::Inventory { stock, writer, found, pending } => {
                if forward {
                    found[customer(call)] = Some((*stock, *writer));
                    *stock = stock.saturating_sub(1);
                    *writer = Some(call.saga);
                    *pending = Some(call.saga);
                    return;
                }

                if call.direction == Direction::Backward
                    && let Some(before) = found[customer(call)].take()
                {
                    (*stock, *writer) = before;
                }
                if *pending == Some(call.saga) {
                    *pending = None;
                }
            }
            Self::Payment { balances } => {
                let balance = &mut balances[customer(call)];
                *balance = if forward {
                    balance.saturating_sub(PRICE)
                } else {
                    balance.saturating_add(PRICE)
                };
            }
            Self::Shipping { shipments } => {
                *shipments =
                    if forward { shipments.saturating_add(1) } else { shipments.saturating_sub(1) };
            }
        }
    }

    pub(super) fn facts(&self, cx: Cx<'_>) -> Vec<Fact> {
        let number = |name, value: u8| Fact::new(name, FactValue::Number(u32::from(value)));
        match self {
            Self::Plain => vec![],
            Self::Inventory { stock, pending, .. } => {
                let mut facts = vec![number(STOCK_FACT, *stock)];
                if pending.is_some() && cx.config.has_lock() {
                    facts.push(Fact::new("item", FactValue::Word("PENDING".into())));
                }
                facts
            }
            Self::Payment { balances } => {
                let names = ["balance of customer 1", "balance of customer 2"];
                let customers = usize::from(cx.config.sagas);
                let known = names.into_iter().zip(balances).take(customers);
                known.map(|(name, balance)| number(name, *balance)).collect()
            }
            Self::Shipping { shipments } => vec![number("shipments", *shipments)],
        }
    }
}

/// Returns the customer of a call. Each customer has one saga.
fn customer(call: Call) -> usize {
    usize::from(call.saga).min(1)
}
