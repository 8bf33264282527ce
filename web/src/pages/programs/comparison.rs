//! Prepares the link that shows a solution and its baseline under the same faults.

use coordinator_engine::{
    fault::Nature,
    scenario::{Draft, Link, Scenario},
    simulate::is_recorded,
};
use coordinator_explain::compare::{Under, as_variant};

use super::{grading::TaskReport, requests::Program};
use crate::routes;

/// Returns the URL of the comparison, or `None` if a run is missing or cannot be recorded.
///
/// `baseline` is `None` for the built-in protocol. The faults come from the failing run, or else
/// from the first run that has any.
pub(super) async fn comparison(
    report: &TaskReport,
    solution: &Program,
    baseline: Option<&Program>,
) -> Option<String> {
    let runs: Vec<_> = report
        .outcome
        .checks
        .iter()
        .filter_map(|check| Some((check, Link::parse(check.link.as_ref()?).ok()?.scenario)))
        .collect();

    let failing = runs.iter().find(|(check, _)| Some(*check) == report.failure());
    let faulty = || {
        runs.iter()
            .find(|(_, run)| run.interventions.iter().any(|it| it.fault.nature() != Nature::Order))
    };
    let (check, leader) = failing.or_else(faulty).or_else(|| runs.last())?;

    let other = match (check.baseline, baseline) {
        (true, _) => record_under(solution, leader).await?,
        (false, Some(baseline)) => record_under(baseline, leader).await?,
        (false, None) => {
            Draft { interventions: vec![], ..as_variant(leader, "2pc")? }.build().ok()?
        }
    };
    Some(routes::compare::of_scenarios(&[leader, &other]))
}

/// Records a program under the faults of `leader`, translated in the way that Compare translates
/// them.
async fn record_under(program: &Program, leader: &Scenario) -> Option<Scenario> {
    let record = async |like: &Scenario| Link::parse(&program.run(Some(like)).await.ok()?).ok();
    let run = record(leader).await?.scenario;
    let under = Under::new(leader, &Draft { interventions: vec![], ..run.draft() }).ok()?.scenario;
    if is_recorded(&under) { Some(under) } else { Some(record(&under).await?.scenario) }
}
