//! Evaluates a protocol's cost formulas for a run.

use coordinator_protocols::{
    num::bounded,
    protocol::{Case, Convention, Costs, WorkOutcome},
};

use crate::{event::Event, scenario::Draft, trace::Trace};

/// Returns whether the formulas for a run were derived for Coordinator, rather than taken from the
/// convention's source.
///
/// The sources give figures for a commit in 2PC and Paxos Commit. R* adds the presumptions, and
/// Bernstein et al. add 3PC. The other formulas apply their counting rules to further protocols and
/// votes.
pub fn are_derived(run: &Draft, convention: Convention) -> bool {
    let has_presumption =
        run.info().option("presumption").is_some_and(|place| run.options.get(place) != 0);
    let is_covered = match run.info().id {
        "2pc" => convention == Convention::RStar || !has_presumption,
        "3pc" => convention == Convention::Bernstein,
        "paxos-commit" => convention == Convention::GrayLamport,
        _ => false,
    };
    !is_covered || run.votes.iter().any(|vote| *vote != WorkOutcome::Done)
}

/// Returns the costs that the formulas predict for a run. [`are_derived`] tells whether they are
/// published.
///
/// ```
/// use coordinator_protocols::protocol::Convention;
/// use coordinator_engine::{registry::ProtocolId, scenario::Draft, simulate::simulate, analysis::formulas::expected};
///
/// let protocol = ProtocolId::named("2pc").expect("it is in the registry");
/// let run = Draft::new(protocol, 5).build().expect("it is valid");
/// let costs = expected(&simulate(&run), Convention::RStar);
/// assert_eq!(costs.messages.map(|formula| (formula.expression, formula.value)), Some(("4N", 20)));
/// ```
pub fn expected(trace: &Trace, convention: Convention) -> Costs {
    let scenario = &trace.scenario;
    let unforeseen = |event: &Event| matches!(event, Event::TimedOut { .. } | Event::Lost { .. });
    let first_unsuccessful = scenario
        .votes
        .iter()
        .find(|vote| matches!(vote, WorkOutcome::Refused | WorkOutcome::Failed));
    let remark = if !scenario.is_undisturbed() {
        Some(
            "The formulas apply to failure-free runs, but this run has injected faults or other interventions.",
        )
    } else if trace.events.iter().any(unforeseen) {
        Some("The formulas apply to failure-free runs, but this run has a timeout.")
    } else if first_unsuccessful == Some(&WorkOutcome::Failed) {
        Some(
            "The formulas assume that each step succeeds or is refused, but a step in this run fails with an error.",
        )
    } else {
        None
    };
    if remark.is_some() {
        return Costs { remark, ..Costs::default() };
    }

    let votes = |wanted: WorkOutcome| {
        bounded(scenario.votes.iter().filter(|vote| **vote == wanted).count())
    };
    let case = Case {
        options: scenario.options,
        participants: bounded(scenario.votes.len()),
        no_votes: votes(WorkOutcome::Refused),
        read_only: votes(WorkOutcome::ReadOnly),
        refused_at: (1..)
            .zip(&scenario.votes)
            .find_map(|(place, vote)| (*vote == WorkOutcome::Refused).then_some(place)),
        convention,
    };
    (scenario.info().costs)(&case)
}
