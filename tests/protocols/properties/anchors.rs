//! A fault that is triggered by an event has the same effect as the fault at the equivalent step. After a change of
//! protocol or size, the fault takes effect or is reported.

use coordinator_engine::{
    analysis::{
        costs::{Counts, MeasuredCosts},
        verdict::{Ruling, Verdict},
    },
    registry::ProtocolId,
    scenario::{Draft, Link, Scenario},
    simulate::{anchored, edited, simulate},
    trace::Trace,
};
use coordinator_protocols::protocol::Convention;
use proptest::prelude::*;

use crate::{
    cases,
    strategies::{FaultClass, any_run, faulted, quorum_commit},
};

/// What a run comes to.
fn outcome(trace: &Trace) -> (u32, Counts, Vec<(&'static str, Ruling)>) {
    let costs = MeasuredCosts::of(trace, u32::MAX, Convention::GrayLamport).total;
    let verdict = Verdict::at(trace, u32::MAX);
    let rulings = verdict.properties.iter().map(|it| (it.id, it.ruling)).collect();
    (trace.len(), costs, rulings)
}

fn check_anchored(scenario: &Scenario) -> Result<(), TestCaseError> {
    let again = anchored(scenario);
    let (before, after) = (simulate(scenario), simulate(&again));
    let link = Link::new(again.clone());
    prop_assert_eq!(outcome(&before), outcome(&after), "{} and {}", scenario.to_text(), &link);
    prop_assert_eq!(before.snapshot(u32::MAX), after.snapshot(u32::MAX), "{}", &link);
    prop_assert_eq!(&before.refused, &after.refused, "{}", &link);
    prop_assert_eq!(Scenario::from_text(&again.to_text()), Ok(again.clone()));
    prop_assert_eq!(Link::parse(&link.code()), Ok(link));
    let unchanged = edited(scenario, |_| {});
    prop_assert_eq!(unchanged.left_out, []);
    prop_assert_eq!(unchanged.draft.interventions, again.draft().interventions);
    Ok(())
}

/// As many or as few participants, another protocol, or both.
fn check_edited(
    scenario: &Scenario,
    participants: usize,
    protocol: ProtocolId,
) -> Result<(), TestCaseError> {
    let after = edited(scenario, |draft: &mut Draft| {
        *draft = draft.carried_to(protocol);
        let (least, greatest) = protocol.info().participants;
        let kind = protocol.info().outcomes[0].outcome;
        draft.votes.resize(participants.clamp(least.into(), greatest.into()), kind);
    });
    let count = scenario.interventions.len();
    prop_assert_eq!(after.draft.interventions.len() + after.left_out.len(), count);
    let scenario = after.draft.build().map_err(|error| TestCaseError::fail(error.to_string()))?;
    let trace = simulate(&scenario);
    let happened = trace.steps.iter().filter(|step| step.intervention.is_some()).count();
    prop_assert_eq!(happened + trace.refused.len(), scenario.interventions.len());
    Ok(())
}

proptest! {
    #![proptest_config(ProptestConfig { cases: cases() / 2, ..ProptestConfig::default() })]

    #[test]
    fn anchoring_faults_to_events_does_not_change_the_result_of_a_run(scenario in any_run()) {
        check_anchored(&scenario)?;
    }

    #[test]
    fn anchoring_faults_to_events_does_not_change_the_result_of_a_quorum_3pc_run(
        scenario in faulted(quorum_commit(), FaultClass::Anything),
    ) {
        check_anchored(&scenario)?;
    }

    #[test]
    fn every_intervention_of_an_edited_run_takes_effect_or_is_reported(
        scenario in any_run(),
        participants in 1..9usize,
        protocol in any::<prop::sample::Index>(),
    ) {
        let protocols: Vec<ProtocolId> = ProtocolId::all().collect();
        check_edited(&scenario, participants, protocols[protocol.index(protocols.len())])?;
    }
}
