//! Chooses the orders of a script's statements to simulate, by bounding how often a transaction is
//! interrupted.

use alloc::vec::Vec;

use crate::program::Workload;

/// The most orders to simulate. The largest script has 1,176 orders with at most one interruption.
const MAX_ORDERS: usize = 1200;

/// Returns every order up to the highest number of interruptions that [`MAX_ORDERS`] allows, the
/// simplest first.
///
/// The orders with one number of interruptions are taken together, so the choice does not depend on
/// how the transactions are numbered.
pub(super) fn least_interrupted(workload: &Workload) -> Vec<Vec<u8>> {
    let turns: Vec<_> =
        workload.transactions().iter().map(|statements| statements.len() + 1).collect();
    let within = |interruptions| {
        let mut orders = Orders { turns: turns.clone(), prefix: Vec::new(), complete: Vec::new() };
        orders.extend(interruptions)?;
        Some(orders.complete)
    };

    let most: usize = turns.iter().sum();
    let mut orders = (0..=most).map_while(within).last().expect("the serial orders are few");
    orders.sort_by_key(|order| order.chunk_by(PartialEq::eq).count());
    orders
}

/// A depth-first enumeration of orders.
struct Orders {
    /// The turns that each transaction has left.
    turns: Vec<usize>,
    prefix: Vec<u8>,
    complete: Vec<Vec<u8>>,
}

impl Orders {
    /// Adds each order that continues the prefix with at most `interruptions`. Returns `None` once
    /// there are too many.
    fn extend(&mut self, interruptions: usize) -> Option<()> {
        if self.turns.iter().all(|turns| *turns == 0) {
            self.complete.push(self.prefix.clone());
            return (self.complete.len() <= MAX_ORDERS).then_some(());
        }

        let running = self.prefix.last().copied().filter(|last| self.turns[usize::from(*last)] > 0);
        for (next, index) in (0_u8..).zip(0..self.turns.len()) {
            let cost = usize::from(running.is_some_and(|running| running != next));
            if self.turns[index] > 0 && cost <= interruptions {
                self.turns[index] -= 1;
                self.prefix.push(next);
                self.extend(interruptions - cost)?;
                self.prefix.pop();
                self.turns[index] += 1;
            }
        }
        Some(())
    }
}
