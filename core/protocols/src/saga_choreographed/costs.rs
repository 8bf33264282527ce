//! The failure-free costs of a choreographed saga.

use alloc::format;

use super::options::{Config, Delivery, Failure};
use crate::protocol::{Case, Configuration, Costs, Formula};

const POINT_TO_POINT: &str = "Only events are counted, not their transport-level acknowledgements. \
Sending events through a bus would add one message for every event except the last.";
const PUBLISHED: &str = "Each event counts as one message to the bus and one to its subscriber, except the last event, which has no subscriber. Transport-level acknowledgements are not counted.";

const FAN_OUT: &str = "If step k fails, the usual formula counts only the first k events. This run sends more: \
    the failure goes to the process that records the ending and to each of the k−1 earlier services, and each of \
    those reports its compensation to that process. Transport-level acknowledgements are not counted.";

/// Returns the formulas that apply to a case.
pub(super) fn costs(case: &Case) -> Costs {
    let config = Config::of(&case.options);
    if config.mistake.is_some() {
        return Costs::without(
            "There are no published cost formulas for a protocol with an implementation mistake.",
        );
    }

    let n = case.participants;
    let fanned_out = config.failure == Failure::FannedOut;
    let through_bus = config.delivery == Delivery::Bus;
    if let (Some(k), true) = (case.refused_at, fanned_out) {
        return failure_fanned_out(k, through_bus);
    }

    let messages = || match (case.refused_at, through_bus) {
        (None, false) => Formula::new("n", format!("{n}"), n),
        (None, true) => Formula::new("n + (n−1)", format!("{n} + ({n}−1)"), 2 * n - 1),
        (Some(k), false) => Formula::new("2k−1", format!("2·{k}−1"), 2 * k - 1),
        (Some(k), true) => {
            Formula::new("(2k−1) + (2k−2)", format!("(2·{k}−1) + (2·{k}−2)"), 4 * k - 3)
        }
    };
    let writes = || case.refused_at.is_none().then(|| Formula::new("n", format!("{n}"), n));

    Costs {
        messages: Some(messages()),
        delays: Some(messages()),
        forced_writes: writes(),
        write_delays: writes(),
        remark: Some(if through_bus { PUBLISHED } else { POINT_TO_POINT }),
    }
}

fn failure_fanned_out(k: u32, through_bus: bool) -> Costs {
    let messages = if through_bus {
        Formula::new("(2k−1) + (2k−2)", format!("(2·{k}−1) + (2·{k}−2)"), 4 * k - 3)
    } else {
        Formula::new("(k−1) + k + (k−1)", format!("({k}−1) + {k} + ({k}−1)"), 3 * k - 2)
    };

    // Every compensation is two messages away from the failure. If the first step fails, nothing is
    // compensated.
    let delays = match (k, through_bus) {
        (1, _) => Formula::constant(1),
        (_, false) => Formula::new("(k−1) + 2", format!("({k}−1) + 2"), k + 1),
        (_, true) => Formula::new("2(k−1) + 3", format!("2·({k}−1) + 3"), 2 * k + 1),
    };

    Costs {
        messages: Some(messages),
        delays: Some(delays),
        remark: Some(FAN_OUT),
        ..Costs::default()
    }
}
