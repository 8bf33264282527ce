//! The sizes at which the questions are asked.

use alloc::{vec, vec::Vec};

use coordinator_engine::{
    analysis::verdict::Promise,
    explore::{Budget, Change, Query, SmallerCase},
    scenario::Scenario,
};
use coordinator_protocols::protocol::ProtocolFamily;

/// The option of Paxos Commit that limits the ballots. No search finishes quickly with more than
/// one per leader.
const BALLOTS: &str = "rounds";
/// The option of Paxos Commit that sets F.
const FAULTS: &str = "faults";
/// The option of replicated groups that limits their terms, and the value that allows one election.
const TERMS: (&str, u8) = ("terms", 2);
/// The most leaders of Paxos Commit with which a search finishes. F = 1 has that many.
const MAX_LEADERS: u32 = 2;

/// Returns the case to offer if the full check of `scenario` reaches a limit.
pub(super) fn smaller(scenario: &Scenario) -> Option<SmallerCase> {
    // The full check tries every vote, and chooses its own faults.
    let budget = Budget { all_votes: true, ..Budget::NONE };
    Query::new(scenario.clone()).with_budget(budget).smaller_case()
}

/// Returns the cases of "Can it block?", the largest first. There is at least one, and none is
/// larger than `scenario`.
pub(super) fn all(scenario: &Scenario) -> Vec<Scenario> {
    let mut draft = scenario.undisturbed().draft();
    if let Some(ballots) = scenario.info().option(BALLOTS) {
        draft.options.set(ballots, 1);
    }
    if let Some(terms) = scenario.info().option(TERMS.0) {
        draft.options.set(terms, draft.options.get(terms).min(TERMS.1));
    }
    if limits_faults(scenario)
        && let Some(faults) = scenario.info().option(FAULTS)
    {
        draft.options.set(faults, 1);
    }

    let full = draft.votes.len();
    // A workflow has the participants that its definition names.
    let (fewest, most) = match most_participants(scenario).min(full) {
        _ if draft.program.is_some() => (full, full),
        // Readers that take no locks allow too many orders for a quick search of two shards with a
        // crash.
        most if Promise::of(&scenario.setup()).is_some() => (1, most),
        most => (most.min(2), most),
    };

    let with_size = |size| {
        let mut draft = draft.clone();
        draft.votes.truncate(size);
        draft.build().ok()
    };
    let cases: Vec<Scenario> = (fewest..=most).rev().filter_map(with_size).collect();
    if !cases.is_empty() {
        return cases;
    }

    // Some options need more participants.
    vec![(most..=full).find_map(with_size).unwrap_or_else(|| scenario.clone())]
}

/// Returns the largest number of participants for which the question takes at most about four seconds
/// natively.
fn most_participants(scenario: &Scenario) -> usize {
    match scenario.info().variant_of(&scenario.options).id {
        _ if is_concurrent(scenario) || option(scenario, "stuck") > 0 => 2,
        "faster-paxos-commit" | "faster-paxos-commit-replicated" | "2pc-replicated" => 1,
        "3pc-quorum"
        | "e3pc"
        | "paxos-commit"
        | "paxos-commit-replicated"
        | "saga-choreographed-bus"
        | "saga-choreographed-fan-out" => 2,
        _ => 3,
    }
}

/// Returns whether the options are exactly those of a variant.
pub(super) fn has_usual_options(scenario: &Scenario) -> bool {
    let info = scenario.info();
    scenario.options == info.options_of(info.variant_of(&scenario.options))
}

/// Returns whether several transactions or sagas may run at once. That leaves too many states for
/// every combination of votes.
pub(super) fn is_concurrent(scenario: &Scenario) -> bool {
    scenario.info().family == ProtocolFamily::Transactions || option(scenario, "sagas") > 1
}

/// Returns whether the saga comes from a definition or a program. The searches do not try every
/// error of its steps.
pub(super) fn is_users_saga(scenario: &Scenario) -> bool {
    scenario.program.is_some() && scenario.info().family == ProtocolFamily::Saga
}

/// Returns whether the searches allow each leader only one ballot.
pub(super) fn limits_ballots(scenario: &Scenario) -> bool {
    scenario.info().option(BALLOTS).is_some()
}

/// Returns whether the searches lower F to 1.
pub(super) fn limits_faults(scenario: &Scenario) -> bool {
    option(scenario, FAULTS) > 1 && scenario.setup().leaders().len() > MAX_LEADERS
}

/// Returns the differences between one of the [cases](all) and its scenario.
pub(super) fn changes(scenario: &Scenario, case: &Scenario) -> Vec<Change> {
    let ballots = |scenario| usize::from(option(scenario, BALLOTS));
    let faults = |scenario| usize::from(option(scenario, FAULTS));
    let terms = |scenario| usize::from(option(scenario, TERMS.0));
    [
        ("participants", case.votes.len(), scenario.votes.len()),
        ("F", faults(case), faults(scenario)),
        ("ballots per leader", ballots(case), ballots(scenario)),
        ("terms", terms(case), terms(scenario)),
    ]
    .into_iter()
    .filter(|(_, now, before)| now < before)
    .map(|(name, now, before)| Change::Value { name: name.into(), now, before })
    .collect()
}

/// Returns the value of an option, or 0 if the protocol does not have it.
fn option(scenario: &Scenario, id: &str) -> u8 {
    scenario.info().option(id).map_or(0, |place| scenario.options.get(place))
}
