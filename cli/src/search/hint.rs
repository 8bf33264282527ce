//! Suggests what to try after a search has passed, or has run out of states or memory.

use std::env;

use coordinator_engine::{
    explore::{Change, Goal, Grain, Method, Query, QueryLimit, Scope, SmallerCase},
    scenario::Link,
};
use coordinator_explain::{
    job::{Job, JobReport},
    report::{CheckReport, SearchResult},
};

/// The flag that advice removes, because it is refused with most crashes and with a search for blocking.
const SYMMETRY: &str = "--symmetry";

/// Returns a line of advice for each thing that a pass has not covered.
pub(super) fn after_pass(job: &Job, report: &JobReport) -> Vec<String> {
    let query = job.query();
    let is_pass = report.check.search.result == SearchResult::None && query.skip == 0;
    if !is_pass || report.check.properties.is_empty() {
        return Vec::new();
    }

    let single = (report.scope == Scope::Single).then(|| {
        "This was a single search, with only the faults that you chose. \
         For the full check, leave out the fault flags, --timing and --goal."
            .into()
    });
    single.into_iter().chain(unasked_blocking(query, report.scope)).collect()
}

/// Returns advice if the protocol may block, which violates no property.
fn unasked_blocking(query: &Query, scope: Scope) -> Option<String> {
    let (scenario, budget, goal) = (&query.scenario, &query.budget, &query.goal);
    scenario.capabilities().can_have_goal().ok()?;
    let family = scenario.info().family.info();
    // A saga is never in doubt, and a store without faults is checked for its isolation.
    let has_faults = scope == Scope::Full || budget.can_fail();
    let is_relevant = family.participants_decide || !family.has_steps && has_faults;
    if !is_relevant || !matches!(goal, Goal::Violated | Goal::Safety) {
        return None;
    }

    let can_block = !budget.unbounded && (budget.halts() || budget.cuts > 0);
    let flags = if can_block { "--goal blocked" } else { "--crashes 1 --goal blocked" };
    let instead = instead_of(&["--unbounded", SYMMETRY, "--timeouts"]);
    Some(format!("Blocking was not checked. To search for it, use `{flags}`{instead}."))
}

/// Returns a phrase that names those of the `conflicting` flags that this command has, if any.
fn instead_of(conflicting: &[&str]) -> String {
    let is_given = |flag: &&&str| {
        let mut words = env::args_os().take_while(|word| word != "--");
        words.any(|word| word.to_string_lossy().split('=').next() == Some(flag))
    };
    let given: Vec<_> = conflicting.iter().filter(is_given).copied().collect();
    if given.is_empty() {
        String::new()
    } else {
        format!(" instead of `{}`", given.join("` and `"))
    }
}

/// Returns advice for a search that was too large.
pub(super) fn after_limit(query: &Query, method: Method, report: &CheckReport) -> Option<String> {
    if method == Method::Exact {
        let is_count = report.search.limit == Some(QueryLimit::States);
        let limit = if is_count { "--states" } else { "--memory" };
        return Some(format!("remove --no-reduction to search fewer states, or raise {limit}"));
    }
    // Suggest a smaller case only if the report does not already include one.
    report.smaller_cases.is_empty().then(|| smaller_case(query)).flatten()
}

/// Suggests a command that searches a smaller case.
fn smaller_case(query: &Query) -> Option<String> {
    let is_unbounded = query.budget.unbounded;
    let SmallerCase { scenario, grain, changes } = query.smaller_case()?;
    let search = match grain {
        _ if is_unbounded => " --unbounded",
        Grain::Step => " --grain step",
        Grain::Effect => "",
    };
    // Spell these flags out, because a link does not get the defaults that a protocol name or a Lab source does.
    let votes = if query.budget.all_votes { " --votes all" } else { "" };
    let work = match query.budget.work_failures {
        0 => String::new(),
        count => format!(" --work-failures {count}"),
    };
    let link = Link::new(scenario);
    // A program that is too long for a link is also too long for an argument.
    link.shareable()?;
    let changes: Vec<String> = changes.iter().map(Change::to_string).collect();
    let same = if is_unbounded { "faults and goal" } else { "faults, timing and goal" };
    Some(format!(
        "`coordinator check {}{search}{votes}{work}` with the same {same} searches a smaller case, with {}",
        link.code(),
        changes.join(", ")
    ))
}
