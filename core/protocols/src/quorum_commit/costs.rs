//! The published failure-free costs of three-phase commit with quorums.

use alloc::format;

use crate::protocol::{Case, Convention, Costs, Formula};

/// Returns the messages and delays of three-phase commit, if they are published for this case.
pub(super) fn costs(case: &Case) -> Costs {
    let n = case.participants;
    if case.no_votes > 0 {
        return Costs::without(
            "There is no published formula for three-phase commit with a NO vote.",
        );
    }
    let (messages, delays) = match case.convention {
        Convention::RStar => (Formula::new("6N", format!("6·{n}"), 6 * n), 6),
        Convention::Bernstein => (Formula::new("5N", format!("5·{n}"), 5 * n), 5),
        Convention::GrayLamport => {
            return Costs::without(
                "Gray and Lamport assume that a participant starts the transaction, but here the coordinator does.",
            );
        }
    };
    Costs {
        messages: Some(messages),
        delays: Some(Formula::constant(delays)),
        remark: Some("There is no published formula for forced writes in the quorum protocols."),
        ..Costs::default()
    }
}

/// Returns the costs of a commit without its closing part. R* counts the final acknowledgements, and
/// otherwise agrees with BHG.
pub fn leading_costs(case: &Case) -> Costs {
    if case.convention != Convention::RStar {
        return costs(case);
    }
    costs(&Case { convention: Convention::Bernstein, ..*case })
}
