//! The published failure-free costs of two-phase commit.

use alloc::format;

use super::options::{
    Config,
    Presumption::{self, Abort, Commit, Nothing},
};
use crate::protocol::{Case, Configuration, Convention, Costs, Formula, Initiator};

/// Returns the published formulas that apply to a case, if any.
pub(super) fn costs(case: &Case) -> Costs {
    let Config { presumption, initiator, colocated, mistake, .. } = Config::of(&case.options);
    let by_participant = initiator == Initiator::Participant;
    if mistake.is_some() {
        return Costs::without(
            "There are no published cost formulas for a protocol with an implementation mistake.",
        );
    }

    // Only acknowledgements spare the coordinator its first scan.
    let is_acknowledged = presumption != Commit && case.no_votes + case.read_only == 0;
    if Config::of(&case.options).scans() && !is_acknowledged {
        return Costs::without("There is no published formula for a run with a recovery scan.");
    }

    match case.convention {
        Convention::GrayLamport if by_participant => gray_lamport(case, presumption, colocated),
        Convention::GrayLamport => Costs::without(
            "Gray and Lamport assume that a participant starts the transaction, but here the coordinator does.",
        ),
        Convention::RStar | Convention::Bernstein if by_participant || colocated => Costs::without(
            "The selected counting convention has formulas only for a coordinator that runs on its own machine.",
        ),
        Convention::RStar => r_star(case, presumption),
        Convention::Bernstein => bernstein(case, presumption),
    }
}

/// Returns the costs of a commit without its closing part. Only R*'s formulas include one, and under
/// presumed commit a participant neither forces nor acknowledges the outcome.
pub fn leading_costs(case: &Case) -> Costs {
    let whole = costs(case);
    let presumes_commit = Config::of(&case.options).presumption == Commit;
    if case.convention != Convention::RStar || presumes_commit || whole.messages.is_none() {
        return whole;
    }

    let n = case.participants;
    Costs {
        messages: Some(Formula::new("3N", format!("3·{n}"), 3 * n)),
        delays: Some(Formula::constant(3)),
        forced_writes: Some(Formula::new("N+1", format!("{n}+1"), n + 1)),
        ..whole
    }
}

/// GL06, section 3: commit only. Presumed commit is not in the paper: there the initiator may not
/// be ready before it is asked, so its first message is not a vote.
fn gray_lamport(case: &Case, presumption: Presumption, colocated: bool) -> Costs {
    let n = case.participants;
    if case.no_votes + case.read_only > 0 || presumption == Commit {
        return unpublished();
    }

    let messages = if colocated {
        Formula::new("3N−3", format!("3·{n}−3"), 3 * n - 3)
    } else {
        Formula::new("3N−1", format!("3·{n}−1"), 3 * n - 1)
    };

    // If the initiator is the only participant, no vote request or reply is needed.
    let (delays, writes) = match (n, colocated) {
        (1, true) => (0, 2),
        (1, false) => (2, 2),
        (_, true) => (3, 3),
        (_, false) => (4, 3),
    };

    Costs {
        messages: Some(messages),
        delays: Some(Formula::constant(delays)),
        forced_writes: Some(Formula::new("N+1", format!("{n}+1"), n + 1)),
        write_delays: Some(Formula::constant(writes)),
        remark: (n == 1).then_some(
            "This run has a single participant, which starts the commit itself. The coordinator does not need to \
                request a vote, which saves two message delays. Gray and Lamport do not cover this case.",
        ),
    }
}

/// R*: final acknowledgements and every forced write count.
fn r_star(case: &Case, presumption: Presumption) -> Costs {
    let n = case.participants;
    let k = case.no_votes;
    let r = case.read_only;

    let (messages, forced_writes) = match (presumption, k, r) {
        (Nothing | Abort, 0, 0) => (
            Formula::new("4N", format!("4·{n}"), 4 * n),
            Formula::new("2N+1", format!("2·{n}+1"), 2 * n + 1),
        ),
        (Commit, 0, 0) => (
            Formula::new("3N", format!("3·{n}"), 3 * n),
            Formula::new("N+2", format!("{n}+2"), n + 2),
        ),
        (Abort, 0, r) if r == n => {
            (Formula::new("2N", format!("2·{n}"), 2 * n), Formula::constant(0))
        }
        (Abort, 0, r) => (
            Formula::new("4N−2r", format!("4·{n}−2·{r}"), 4 * n - 2 * r),
            Formula::new("2(N−r)+1", format!("2·({n}−{r})+1"), 2 * (n - r) + 1),
        ),
        (Commit, 0, r) if r == n => {
            (Formula::new("2N", format!("2·{n}"), 2 * n), Formula::constant(1))
        }
        (Commit, 0, r) => (
            Formula::new("3N−r", format!("3·{n}−{r}"), 3 * n - r),
            Formula::new("(N−r)+2", format!("({n}−{r})+2"), n - r + 2),
        ),
        (Abort, k, 0) => (
            Formula::new("2N+(N−k)", format!("2·{n}+({n}−{k})"), 2 * n + (n - k)),
            Formula::new("N−k", format!("{n}−{k}"), n - k),
        ),
        (_, k, 0) => (
            Formula::new("2N+2(N−k)", format!("2·{n}+2·({n}−{k})"), 2 * n + 2 * (n - k)),
            Formula::new("1+2(N−k)+k", format!("1+2·({n}−{k})+{k}"), 1 + 2 * (n - k) + k),
        ),
        _ => return unpublished(),
    };

    let rounds = if presumption == Commit { 3 } else { 4 };
    Costs {
        messages: Some(messages),
        delays: (k == 0).then(|| Formula::constant(if r == n { 2 } else { rounds })),
        forced_writes: Some(forced_writes),
        ..Costs::default()
    }
}

/// BHG: three rounds of messages, no final acknowledgements; the book has no formula for writes.
fn bernstein(case: &Case, presumption: Presumption) -> Costs {
    let n = case.participants;
    let k = case.no_votes;
    let r = case.read_only;

    let messages = match (presumption, k, r) {
        (_, 0, 0) => Formula::new("3N", format!("3·{n}"), 3 * n),
        (Abort | Commit, 0, r) => Formula::new("3N−r", format!("3·{n}−{r}"), 3 * n - r),
        (_, k, 0) => Formula::new("2N+(N−k)", format!("2·{n}+({n}−{k})"), 2 * n + (n - k)),
        _ => return unpublished(),
    };

    Costs {
        messages: Some(messages),
        delays: (k == 0).then(|| Formula::constant(if r == n { 2 } else { 3 })),
        ..Costs::default()
    }
}

fn unpublished() -> Costs {
    Costs::without("There is no published formula for this combination of votes and presumption.")
}
