//! Describes a pass of the full check: a headline, and a list of what was checked at each size.

use alloc::{format, string::String, vec::Vec};
use core::cmp::Reverse;

use coordinator_engine::{
    analysis::verdict::Promise,
    explore::{Goal, PlannedSearch, Query, Timing, full_check::FullCheck},
    scenario::Scenario,
};
use coordinator_protocols::words::{alternatives, counted};

use super::{assumed, largest, passed};
use crate::report::{
    bounds::{size, size_and_retries},
    grouped,
};

/// Returns the headline of a pass.
pub(super) fn headline(check: &FullCheck) -> String {
    let promise = check.query.promise();
    let promised = promise.map_or_default(|it| format!(" that {} promises", level(it)));
    let case = smaller_size(check).map_or_else(
        || format!("with {}", size(&check.query.scenario)),
        |size| format!("in a smaller case ({size})"),
    );

    let mut words = format!("No property{promised} is violated by the faults tried {case}");
    if !assumed(check).is_empty() {
        words.extend([", assuming ", &assumed(check)]);
    }
    if let Some(promise) = promise {
        words.extend([", but the level allows ", &promise.allowed_in_words()]);
    }
    words + "."
}

/// Describes the largest case that has met a crash or a network fault, if that is smaller than the
/// given one.
pub(super) fn smaller_size(check: &FullCheck) -> Option<String> {
    let is_disturbed = |query: &&Query| {
        query.budget.halts()
            || query.budget.disturbs_network()
            || query.timing == Timing::Asynchronous
    };
    let given = &check.query.scenario;
    let cases = passed(check).filter(is_disturbed).map(|query| &query.scenario);
    // A larger case has met only one lost message.
    let cases = cases.filter(|case| case.votes.len() <= given.votes.len());
    let case = cases.max_by_key(|case| extent(case))?;
    (extent(case) < extent(given)).then(|| described(case, given))
}

/// Returns a sentence for each size that has been searched, the largest first, and then the other
/// facts that qualify a pass.
pub(super) fn claims(check: &FullCheck) -> Vec<String> {
    let given = &check.query.scenario;
    let (proofs, mut searches): (Vec<_>, Vec<_>) =
        passed(check).partition(|query| query.budget.unbounded);
    searches.retain(|query| query.goal == Goal::Violated);
    searches.sort_by_key(|query| Reverse(extent(&query.scenario)));

    let by_size = searches.chunk_by(|one, other| extent(&one.scenario) == extent(&other.scenario));
    let mut claims: Vec<_> = by_size
        .map(|it| format!("Checked with {}: {}.", described(&it[0].scenario, given), kinds(it)))
        .collect();

    // Only the largest proof or search for safety adds anything.
    let safety = passed(check).filter(|it| it.goal == Goal::Safety && !it.budget.unbounded);
    let largest_case = |query: &&Query| extent(&query.scenario);
    if let Some(proof) = proofs.into_iter().max_by_key(largest_case) {
        let size = described(&proof.scenario, given);
        claims
            .push(format!("Proved with {size}: safety without rivals, for any number of faults."));
    } else if let Some(search) = safety.max_by_key(largest_case) {
        let size = described(&search.scenario, given);
        claims.push(format!("Checked for safety only with {size}: {}.", kinds(&[search])));
    }

    claims.extend(sampled(check));
    claims.extend(not_covered(check));

    let weak = Promise::of(&given.setup()).filter(|_| check.query.promise().is_none());
    claims.extend(weak.filter(|_| !searches.is_empty()).map(|weak| {
        let (level, allowed) = (level(weak), weak.allowed_in_words());
        format!("That holds only for these transactions: {level} allows {allowed}.")
    }));
    claims
}

/// Describes the random runs that have finished, if any.
fn sampled(check: &FullCheck) -> Option<String> {
    let cases = check.samples.iter().map(|it| &it.query.scenario);
    let largest = cases.max_by_key(|case| case.votes.len())?;
    let bound = if largest.votes.len() > check.query.scenario.votes.len() { "up to " } else { "" };
    let runs: u32 = check.samples.iter().filter_map(PlannedSearch::random_runs).sum();
    Some(format!(
        "Sampled with {bound}{}: {} random runs that mix the faults. A sample proves nothing.",
        size(largest),
        grouped(runs.into())
    ))
}

/// Names the sizes that a pass of a user's protocol says nothing about.
fn not_covered(check: &FullCheck) -> Option<String> {
    let given = &check.query.scenario;
    if !given.capabilities().has_source() || !check.is_finished() || check.unfinished().is_some() {
        return None;
    }

    let cases = passed(check).chain(check.samples.iter().map(|it| &it.query));
    let largest = cases.map(|it| &it.scenario).max_by_key(|case| case.votes.len())?;
    let why = if check.has_fixed_size {
        ". The program is written for that number, and fails with one more"
    } else {
        ""
    };
    Some(format!("Not checked with more than {}{why}.", size(largest)))
}

fn level(promise: Promise) -> String {
    promise.name().to_lowercase()
}

/// The numbers that the plan lowers to make a case smaller. It never raises one to lower another.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Extent {
    acceptors: usize,
    retries: Vec<u8>,
    participants: usize,
}

fn extent(case: &Scenario) -> Extent {
    let info = case.info();
    let retries = info.small_search.iter().filter_map(|(id, _)| info.option(id));
    Extent {
        acceptors: case.setup().acceptors().into_iter().count(),
        retries: retries.map(|place| case.options.get(place)).collect(),
        participants: case.votes.len(),
    }
}

/// Returns the size of a case, with the numbers in which it falls short of the given one.
fn described(case: &Scenario, given: &Scenario) -> String {
    let (own, given) = (extent(case), extent(given));
    let mut words = if own.retries == given.retries { size(case) } else { size_and_retries(case) };
    if own.acceptors != given.acceptors {
        words.extend([", ", &counted(own.acceptors, "acceptor")]);
    }
    words
}

/// Lists the kinds of fault in some searches of one size, as alternatives.
fn kinds(queries: &[&Query]) -> String {
    let budget = largest(queries.iter().copied());
    let has_restarts = |crashes| {
        queries.iter().any(|it| it.budget.crashes == crashes && it.budget.recoveries == crashes)
    };
    let crashes = match (budget.crashes, has_restarts(budget.crashes)) {
        (1, false) => "a crash",
        (1, true) => "a crash and restart",
        (2, false) => "two crashes",
        (_, false) => "three crashes",
        (_, true) => "two crashes and restarts",
    };

    let kinds = [
        (budget.crashes > 0, crashes),
        (budget.cuts > 0, "a partition"),
        (budget.losses > 0, "a lost message"),
        (budget.duplicates > 0, "a duplicate"),
        (
            queries.iter().any(|it| it.timing == Timing::Asynchronous && !it.elects_early),
            "early timeouts",
        ),
        (queries.iter().any(|it| it.elects_early), "one early election"),
        (budget.work_failures > 0, "failed work"),
    ];
    let kinds: Vec<_> = kinds.iter().filter(|(is_tried, _)| *is_tried).map(|it| it.1).collect();
    if kinds.is_empty() { "runs without faults".into() } else { alternatives(&kinds) }
}
