//! The states that each built-in role lists are those that its processes take.

use std::collections::{BTreeMap, BTreeSet};

use coordinator_engine::{
    event::Event,
    scenario::{Entry, LIBRARY, Scenario},
    simulate::simulate,
};
use coordinator_explain::batch::{Batch, FaultRates};
use coordinator_protocols::protocol::Convention;

#[test]
fn each_role_has_exactly_the_listed_states_in_simulations() {
    let rates = FaultRates { lost: 100, crashed: 300, recover_after: Some(40) };
    let mut seen = BTreeMap::<_, BTreeSet<String>>::new();
    let library = LIBRARY.iter().map(Entry::scenario).filter(|run| run.is_built_in());
    let initiated = Scenario::from_text("protocol: 3pc\ninitiator: participant").unwrap();
    let re_elected = "protocol: 2pc-replicated\nat tick 1: crash Ca\nat tick 2: recover Ca";
    for scenario in library.chain([initiated, Scenario::from_text(re_elected).unwrap()]) {
        let batch = Batch::new(&scenario, rates, Convention::RStar).unwrap();
        for trace in (0..4).map(|seed| batch.run(seed)).chain([simulate(&scenario)]) {
            for event in &trace.events {
                let Event::Changed { process, status, .. } = event else { continue };
                let role = trace.setup.processes[process.index()].role;
                let listed = scenario.protocol.role_states(role).expect("every role is listed");
                if !matches!(status.state.as_ref(), "IDLE" | "RECOVERING") {
                    seen.entry(listed).or_default().insert(status.state.as_ref().into());
                }
            }
        }
    }

    seen.retain(|listed, found| *found != listed.iter().map(|name| (*name).into()).collect());
    assert!(seen.is_empty(), "{seen:?}");
}
