//! Suggests what to try after a search has run out of states or memory.

use coordinator_core::{
    explore::{Change, Grain, Method, Query, QueryLimit, SmallerCase},
    report::CheckReport,
    scenario::Link,
};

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
