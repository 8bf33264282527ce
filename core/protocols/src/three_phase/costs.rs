//! The published failure-free costs of three-phase commit.

use alloc::format;

use super::options::Config;
use crate::protocol::{Case, Configuration, Convention, Costs, Formula, Initiator};

/// Returns the published formulas that apply to a case, if any.
pub(super) fn costs(case: &Case) -> Costs {
    let config = Config::of(&case.options);
    let by_participant = config.initiator == Initiator::Participant;
    if config.mistake.is_some() {
        return Costs::without(
            "There are no published cost formulas for a protocol with an implementation mistake.",
        );
    }
    if case.no_votes > 0 {
        return Costs::without(
            "There is no published formula for three-phase commit with a NO vote.",
        );
    }

    let costs = match case.convention {
        Convention::GrayLamport if by_participant => gray_lamport(case, config),
        Convention::GrayLamport => Costs::without(
            "Gray and Lamport assume that a participant starts the transaction, but here the coordinator does.",
        ),
        Convention::RStar | Convention::Bernstein if by_participant || config.colocated => {
            Costs::without(
                "The selected counting convention has formulas only for a coordinator that runs on its own machine.",
            )
        }
        Convention::RStar => r_star(case, config),
        Convention::Bernstein => bernstein(case),
    };

    if !config.rule.is_the_courses() || costs.messages.is_none() {
        return costs;
    }
    Costs {
        forced_writes: None,
        remark: Some(
            "No formula is shown for forced writes. With this timeout rule, the coordinator must also log that it has started sending PRE-COMMIT, and the usual formula omits that write.",
        ),
        ..costs
    }
}

/// Returns the costs of a commit without its closing part. Only R*'s formulas include one, without which
/// its messages and delays are those of BHG.
pub fn leading_costs(case: &Case) -> Costs {
    let whole = costs(case);
    if case.convention != Convention::RStar || whole.messages.is_none() {
        return whole;
    }

    let mut leading = Costs { remark: whole.remark, ..bernstein(case) };
    if whole.forced_writes.is_some() {
        leading.forced_writes = Some(writes_before_outcome(case, Config::of(&case.options)));
    }
    leading
}

/// Counts three rounds of requests and replies, and every forced write: the decision, and each
/// participant's prepare, pre-commit and outcome.
fn r_star(case: &Case, config: Config) -> Costs {
    let n = case.participants;
    let forced_writes = if config.pre_commit_unforced {
        Formula::new("2N+1", format!("2·{n}+1"), 2 * n + 1)
    } else {
        Formula::new("3N+1", format!("3·{n}+1"), 3 * n + 1)
    };

    Costs {
        messages: Some(Formula::new("6N", format!("6·{n}"), 6 * n)),
        delays: Some(Formula::constant(6)),
        forced_writes: Some(forced_writes),
        ..Costs::default()
    }
}

/// BHG: five rounds of messages, no final acknowledgements; writes are not counted there.
fn bernstein(case: &Case) -> Costs {
    let n = case.participants;
    Costs {
        messages: Some(Formula::new("5N", format!("5·{n}"), 5 * n)),
        delays: Some(Formula::constant(5)),
        ..Costs::default()
    }
}

/// Applies GL06's convention, although the paper does not cover three phases. It counts the
/// initiator's first message and the writes needed before the outcome is known.
fn gray_lamport(case: &Case, config: Config) -> Costs {
    let n = case.participants;
    let messages = if config.colocated {
        Formula::new("5N−5", format!("5·{n}−5"), 5 * n - 5)
    } else {
        Formula::new("5N−1", format!("5·{n}−1"), 5 * n - 1)
    };

    // If the initiator is the only participant, no vote request or reply is needed.
    let delays = match (n, config.colocated) {
        (1, true) => 0,
        (1, false) => 4,
        (_, true) => 5,
        (_, false) => 6,
    };

    Costs {
        messages: Some(messages),
        delays: Some(Formula::constant(delays)),
        forced_writes: Some(writes_before_outcome(case, config)),
        ..Costs::default()
    }
}

/// Counts the coordinator's decision, and each participant's prepare and pre-commit.
fn writes_before_outcome(case: &Case, config: Config) -> Formula {
    let n = case.participants;
    if config.pre_commit_unforced {
        Formula::new("N+1", format!("{n}+1"), n + 1)
    } else {
        Formula::new("2N+1", format!("2·{n}+1"), 2 * n + 1)
    }
}
