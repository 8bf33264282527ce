//! Two-phase commit is safe under every fault class, and blocks no process under the classes for which the literature
//! claims it.

use coordinator_engine::{
    analysis::verdict::{Ruling, Verdict},
    scenario::Link,
    simulate::simulate,
};
use proptest::prelude::*;

use crate::strategies::{FaultClass, faulted, two_phase};

/// Where two-phase commit blocks nobody, whatever happens.
const NON_BLOCKING: [FaultClass; 3] =
    [FaultClass::None, FaultClass::Omission, FaultClass::Asynchrony];

proptest! {
    #![proptest_config(ProptestConfig { cases: crate::cases(), ..ProptestConfig::default() })]

    #[test]
    fn two_phase_commit_is_safe_under_every_fault_class_and_never_blocks_under_non_blocking_classes(
        (class, scenario) in proptest::sample::select(&FaultClass::ALL[..])
            .prop_flat_map(|class| (Just(class), faulted(two_phase(), class))),
    ) {
        let trace = simulate(&scenario);
        let verdict = Verdict::at(&trace, trace.len());
        let link = Link::new(scenario);
        for property in &verdict.properties {
            prop_assert!(
                property.ruling != Ruling::Violated,
                "{class:?}: {} {}\n{link}", property.id, property.why,
            );
        }
        if NON_BLOCKING.contains(&class) {
            prop_assert!(trace.blocked.iter().all(|(_, who)| who.is_empty()), "{class:?} {link}");
        }
    }
}
