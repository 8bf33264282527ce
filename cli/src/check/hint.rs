//! Suggests what to try after a search has run out of states or memory.

use coordinator_core::{
    explore::{Change, Grain, Method, Query, SmallerCase},
    report::CheckReport,
    scenario::Link,
};

/// Returns advice for a search that was too large.
pub(super) fn after_limit(query: &Query, method: Method, report: &CheckReport) -> Option<String> {
    if method == Method::Exact {
        return Some("remove --no-reduction to search fewer states, or raise --memory".into());
    }
    // The command would repeat a result that the report already has.
    let smaller = if report.smaller_cases.is_empty() { smaller_case(query) } else { None };
    if !query.budget.unbounded {
        return smaller;
    }
    // A smaller case does not help if a process counts its restarts or retries without a limit.
    let budget = "if the protocol has an unlimited counter, replace --unbounded with a fault budget, such as \
        `--crashes 1 --recoveries 1`";
    Some(smaller.map_or_else(|| budget.into(), |smaller| format!("{smaller}; {budget}")))
}

/// Suggests a command that searches a smaller case.
fn smaller_case(query: &Query) -> Option<String> {
    let is_unbounded = query.budget.unbounded;
    // An unbounded search has only one grain, so that the case must become smaller in another way.
    let start =
        Query { grain: if is_unbounded { Grain::Step } else { query.grain }, ..query.clone() };
    let SmallerCase { scenario, grain, changes } = start.smaller_case()?;
    let search = match grain {
        _ if is_unbounded => " --unbounded",
        Grain::Step => " --grain step",
        Grain::Effect => "",
    };
    // A link has none of the defaults of a protocol name or a Lab source.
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
