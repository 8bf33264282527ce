//! The link of a fix or a safeguard of a random run replays with the outcome that the advice claims.

use coordinator_engine::{
    fault::{Fault, FaultKind},
    scenario::{Draft, Link, Scenario},
    simulate::simulate,
    trace::Trace,
};
use coordinator_explain::story::{Advice, Ending};
use coordinator_tests::draft;
use proptest::{prelude::*, test_runner::RngSeed};

use crate::strategies::{FaultClass, faulted};

const PROTOCOLS: [&str; 5] =
    ["2pc", "3pc", "paxos-commit", "saga-orchestrated", "saga-choreographed"];

/// Returns runs with several faults, of which about half have a mistake.
fn runs() -> impl Strategy<Value = Scenario> {
    let drafts =
        (0..PROTOCOLS.len(), any::<bool>(), any::<u8>()).prop_map(|(nth, is_wrong, mistake)| {
            let right = draft(PROTOCOLS[nth], 3);
            let count = u8::try_from(right.info().mistakes.len()).expect("there are few");
            let wrong = right.clone().with_option("mistake", 1 + mistake % count);
            if is_wrong && wrong.clone().build().is_ok() { wrong } else { right }
        });
    faulted(drafts, FaultClass::Anything)
}

/// Returns the kinds of the faults and repairs that take effect, in the order of the scenario.
fn faults(trace: &Trace) -> Vec<FaultKind> {
    let mut places: Vec<_> = trace.steps.iter().filter_map(|it| it.intervention).collect();
    places.sort_unstable();
    let all =
        places.into_iter().map(|place| trace.scenario.interventions[usize::from(place)].fault);
    all.filter(|it| {
        !matches!(it, Fault::Deliver(_) | Fault::Advance(_) | Fault::Finish(_) | Fault::Flush(_))
    })
    .map(|it| it.kind())
    .collect()
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: crate::cases() / 8, rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default()
    })]

    #[test]
    fn the_links_of_fixes_and_safeguards_replay_with_the_claimed_outcomes(scenario in runs()) {
        let trace = simulate(&scenario);
        let (Advice { fix, safeguards, .. }, own) = (Advice::of(&trace), Ending::of_run(&trace));
        let opened = |link: &str| simulate(&Link::parse(link).expect("it is a link").scenario);
        if let Some(fix) = fix {
            let fixed = opened(&fix.link);
            prop_assert!(matches!(own, Ending::Violated | Ending::Blocked));
            prop_assert!(![own, Ending::Violated, Ending::Unknown].contains(&Ending::of_run(&fixed)));
            prop_assert!(fixed.refused.is_empty());

            let absent = fix.sentence.matches(" at step ").count();
            let mut original = faults(&trace).into_iter();
            prop_assert_eq!(faults(&fixed).len() + absent, original.len());
            prop_assert!(faults(&fixed).into_iter().all(|kind| original.any(|own| own == kind)));
        }
        for broken in safeguards.iter().map(|it| opened(&it.link)) {
            prop_assert_ne!(own, Ending::Violated);
            prop_assert_eq!((Ending::of_run(&broken), faults(&broken)), (Ending::Violated, faults(&trace)));
            let calm = Draft { interventions: vec![], ..broken.scenario.draft() }.build().expect("it is valid");
            prop_assert_ne!(Ending::of_run(&simulate(&calm)), Ending::Violated);
        }
    }
}
