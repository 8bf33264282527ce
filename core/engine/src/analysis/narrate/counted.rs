//! Counts interventions by kind: faults, delays, repairs and reorderings.

use alloc::{format, string::String, vec::Vec};

use coordinator_protocols::words::list;

use crate::{
    fault::Nature,
    scenario::{Fault, Intervention},
};

/// The number of interventions of each kind.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Counted {
    faults: usize,
    delays: usize,
    repairs: usize,
    orders: usize,
}

impl Counted {
    /// Returns the counts without reorderings other than delays, as reported for a run.
    #[must_use]
    pub const fn without_orders(self) -> Self {
        Self { orders: 0, ..self }
    }

    /// Returns the total number of interventions.
    pub const fn total(self) -> usize {
        self.faults + self.delays + self.repairs + self.orders
    }

    /// Formats the counts relative to `all`, as in `1 of 2 faults and 1 repair`. Empty if they are
    /// zero.
    pub fn among(self, all: Self) -> String {
        let parts = [
            (self.faults, all.faults, "fault", "faults"),
            (self.delays, all.delays, "delay", "delays"),
            (self.repairs, all.repairs, "repair", "repairs"),
            (self.orders, all.orders, "change of order", "changes of order"),
        ];
        let parts = parts.into_iter().filter(|(some, ..)| *some > 0);
        let parts = parts.map(|(some, all, one, many)| {
            let noun = if all == 1 { one } else { many };
            if some == all { format!("{some} {noun}") } else { format!("{some} of {all} {noun}") }
        });
        list(&parts.collect::<Vec<_>>())
    }
}

impl<'a> FromIterator<&'a Intervention> for Counted {
    fn from_iter<I: IntoIterator<Item = &'a Intervention>>(these: I) -> Self {
        let mut counted = Self::default();
        for it in these {
            match it.fault.nature() {
                Nature::Fault => counted.faults += 1,
                Nature::Repair => counted.repairs += 1,
                Nature::Order if matches!(it.fault, Fault::Delay { .. }) => counted.delays += 1,
                Nature::Order => counted.orders += 1,
            }
        }
        counted
    }
}

/// Formats the counts, as in `2 faults and 1 repair`.
impl core::fmt::Display for Counted {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        f.write_str(&self.among(*self))
    }
}

#[cfg(test)]
mod tests {
    use alloc::string::ToString;

    use super::*;

    #[test]
    fn a_delay_is_reported_for_a_run() {
        let run = crate::scenario::entry("x13").expect("it is in the library").scenario();
        let counted = Counted::from_iter(&run.interventions).without_orders();
        assert_eq!(counted.to_string(), "1 fault and 1 delay");
    }

    #[test]
    fn each_nature_is_counted_apart() {
        let all = Counted { faults: 2, delays: 0, repairs: 1, orders: 6 };
        assert_eq!(all.to_string(), "2 faults, 1 repair and 6 changes of order");
        assert_eq!(all.without_orders().to_string(), "2 faults and 1 repair");
        let some = Counted { faults: 1, delays: 0, repairs: 0, orders: 2 };
        assert_eq!(some.among(all), "1 of 2 faults and 2 of 6 changes of order");
        assert_eq!(Counted::default().among(all), "");
    }
}
