//! The failure-free costs of an orchestrated saga: a command and a reply for each step and
//! compensation.

use alloc::format;

use super::options::{Business, Config, Mistake};
use crate::protocol::{Case, Configuration, Costs, Formula};

/// Returns the formulas that apply to a case.
pub(super) fn costs(case: &Case) -> Costs {
    let config = Config::of(&case.options);
    let checkout = config.business == Business::Checkout;
    // Without its semantic lock, a single checkout costs the same as any other saga.
    let lock = config.has_lock();

    if !matches!(config.mistake, None | Some(Mistake::NoSemanticLock)) {
        return Costs::without(
            "There is no published formula for a protocol with an implementation \
                        mistake.",
        );
    }
    if config.sagas != 1 {
        return Costs::without("The formulas cover a single saga, but this run has two.");
    }

    let out_of_stock = (checkout && config.stock == 0).then_some(1);
    let declined = (checkout && config.declined == 1).then_some(2);
    let refused_at = [case.refused_at, out_of_stock, declined].into_iter().flatten().min();
    match refused_at {
        Some(k) if (1..=k).contains(&u32::from(config.retriable_from)) => Costs::without(
            "No formula applies, because a service refuses a retriable step and the orchestrator retries it forever.",
        ),
        Some(k) => refused(k),
        None => completed(case.participants, lock),
    }
}

fn completed(n: u32, lock: bool) -> Costs {
    let writes = || Formula::new("n + (n+1)", format!("{n} + ({n}+1)"), 2 * n + 1);
    let plain = Costs {
        messages: Some(Formula::new("2n", format!("2·{n}"), 2 * n)),
        delays: Some(Formula::new("2n", format!("2·{n}"), 2 * n)),
        forced_writes: Some(writes()),
        write_delays: Some(writes()),
        remark: Some(
            "Every counting convention gives the same cost for a saga, because no messages or forced writes follow the outcome.",
        ),
    };
    if !lock {
        return plain;
    }

    Costs {
        messages: Some(Formula::new("2n + 2", format!("2·{n} + 2"), 2 * n + 2)),
        forced_writes: Some(Formula::new("n + (n+1) + 1", format!("{n} + ({n}+1) + 1"), 2 * n + 2)),
        remark: Some(
            "Releasing the semantic lock adds a command, a reply and a local transaction \
             after the saga completes. These are counted under every convention.",
        ),
        ..plain
    }
}

fn refused(k: u32) -> Costs {
    let messages = || Formula::new("4k−2", format!("4·{k}−2"), 4 * k - 2);
    Costs {
        messages: Some(messages()),
        delays: Some(messages()),
        remark: Some(
            "There is no published formula for the writes of a saga that rolls back. The message count is the same under every convention.",
        ),
        ..Costs::default()
    }
}
