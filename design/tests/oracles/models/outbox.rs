//! Orders saves two orders, and tells Shipping by events.

use super::Kind::{Fault, May, Owed};
use super::{Steps, System, compare};

#[derive(Clone, Copy, Debug, Hash, PartialEq, Eq, PartialOrd, Ord)]
enum Variant {
    Fix,
    DualWrite,
    MarksFirst,
}

#[derive(Clone, Copy, Debug, Default, Hash, PartialEq, Eq, PartialOrd, Ord)]
#[expect(clippy::struct_excessive_bools, reason = "they vary independently")]
struct Order {
    is_placed: bool,
    is_in_outbox: bool,
    /// The job that publishes is between its two steps.
    is_halfway: bool,
    is_in_broker: bool,
    is_shipped: bool,
}

#[derive(Clone, Debug, Hash, PartialEq, Eq, PartialOrd, Ord)]
struct Shop {
    variant: Variant,
    orders: [Order; 2],
}

impl System for Shop {
    fn steps(&self, steps: &mut Steps<'_, Self>) {
        for (n, order) in self.orders.iter().enumerate() {
            let mut add = |kind, is_enabled, change: &dyn Fn(&mut Order)| {
                steps.add(kind, is_enabled, |shop| change(&mut shop.orders[n]));
            };
            add(May, !order.is_placed, &|it| {
                it.is_placed = true;
                match self.variant {
                    Variant::DualWrite => it.is_halfway = true,
                    Variant::Fix | Variant::MarksFirst => it.is_in_outbox = true,
                }
            });
            add(Owed, order.is_in_outbox || order.is_halfway, &|it| {
                // Only the fix publishes in its first step.
                if (self.variant == Variant::Fix) == it.is_halfway {
                    it.is_in_outbox = false;
                } else {
                    it.is_in_broker = true;
                }
                it.is_halfway = !it.is_halfway;
            });
            add(Fault, order.is_halfway, &|it| it.is_halfway = false);
            add(Owed, order.is_in_broker, &|it| (it.is_shipped, it.is_in_broker) = (true, false));
            // A duplicate, or a crash before the acknowledgement.
            add(Fault, order.is_in_broker, &|it| it.is_shipped = true);
        }
    }

    fn always(&self) -> bool {
        self.orders.iter().all(|it| it.is_placed || !it.is_shipped)
    }

    fn eventually(&self) -> bool {
        self.orders.iter().all(|it| it.is_placed == it.is_shipped)
    }
}

#[test]
fn stateright_agrees() {
    let start = |variant| Shop { variant, orders: Default::default() };
    compare("outbox", &start(Variant::Fix));
    compare("outbox-dual-write", &start(Variant::DualWrite));
    compare("outbox-marks-first", &start(Variant::MarksFirst));
}
