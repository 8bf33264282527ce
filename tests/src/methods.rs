//! Compares the search methods with each other.

use coordinator_engine::explore::{
    Exploration, Method, Query, QueryError, QueryLimit, QueryResult, explore,
};

/// Starts the search for a query with a chosen method.
pub fn explore_with(query: &Query, method: Method) -> Result<Box<dyn Exploration>, QueryError> {
    explore(&Query { method, ..query.clone() })
}

/// Returns how the reduced search and the monotonic proof contradict the exact search, which has found a run or has
/// finished without one.
///
/// # Panics
/// If the query is invalid.
pub fn disagreements(query: &Query, is_found: bool) -> Vec<String> {
    let mut disagreements = Vec::new();
    match explore_with(query, Method::Reduced).expect("the query is valid").finish().0 {
        QueryResult::Found(_) if is_found => {}
        QueryResult::None if !is_found => {}
        QueryResult::Limit(QueryLimit::States) => {}
        QueryResult::Found(run) => {
            disagreements.push(format!("only the reduced search finds {}", run.link().address()));
        }
        other => disagreements.push(format!("the reduced search ends with {other:?}")),
    }
    // A proof covers more runs than the budget, so it may fail where the search finds nothing.
    if is_found
        && let Ok(mut proof) = explore_with(query, Method::Monotonic)
        && proof.finish().0 == QueryResult::None
    {
        disagreements.push("the proof succeeds, but the exact search finds a run".into());
    }
    disagreements
}
