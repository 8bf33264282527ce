//! The random runs of a batch replay from their links, and the statistics do not depend on how the seeds are divided.

use coordinator_engine::{scenario::Link, simulate::simulate};
use coordinator_explain::batch::{Batch, FaultRates, MachineFaults};
use coordinator_protocols::protocol::Convention;
use proptest::prelude::*;

use crate::{cases, strategies::any_run};

fn rates() -> impl Strategy<Value = FaultRates> {
    let recovery = prop::option::of(1..2000u32);
    (0..=200u16, 0..=1000u16, recovery).prop_map(|(lost, crashed, recover_after)| FaultRates {
        lost,
        crashed,
        recover_after,
    })
}

proptest! {
    // A case plays up to a dozen runs.
    #![proptest_config(ProptestConfig { cases: cases().div_ceil(10), ..ProptestConfig::default() })]

    #[test]
    fn merged_statistics_of_two_seed_ranges_equal_those_of_the_whole_range(
        scenario in any_run(), rates in rates(), parts in [0..4u32, 0..4u32],
    ) {
        let batch = Batch::new(&scenario, rates, Convention::RStar).expect("the rates are possible");
        let [first, all] = [parts[0], parts[0] + parts[1]];
        let mut merged = batch.statistics(first..all);
        merged.merge(batch.statistics(0..first));
        prop_assert_eq!(merged.fates.values().map(|group| group.runs).sum::<u32>(), all);
        prop_assert_eq!(merged, batch.statistics(0..all));
    }

    #[test]
    fn the_link_of_a_random_run_replays_with_the_same_digest(
        scenario in any_run(),
        rates in rates(),
        partitioned in 0..=1000u16,
        per_machine in any::<bool>(),
        seed in any::<u32>(),
    ) {
        let batch = Batch::new(&scenario, rates, Convention::RStar).expect("the rates are possible");
        let machine_faults = MachineFaults::new(partitioned, per_machine);
        let batch = batch.with_machine_faults(machine_faults).expect("the rate is possible");
        let trace = batch.run(seed);
        let given = scenario.interventions.len();
        prop_assert!(trace.refused.iter().all(|it| usize::from(it.intervention) < given));
        let link = Link::parse(&Link::new(trace.scenario.clone()).code()).expect("it is a link");
        prop_assert_eq!(simulate(&link.scenario).digest(), trace.digest());
    }
}
