//! A custom protocol is never confused with another protocol, whatever id it declares.

use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};

use coordinator_engine::{
    analysis::verdict::Verdict,
    explore::{Method, shrink},
    registry::ProtocolId,
    scenario::{Draft, LIBRARY, Link, LinkError, Scenario, entry_of},
    simulate::simulate,
};
use coordinator_explain::{
    batch::{Batch, FaultRates},
    compare::Under,
    export::{Format, tla},
    report::{Comparison, Played, Run, SearchResult, ShrinkReport},
    story::{CrashMap, Ending, Explanation},
};
use coordinator_protocols::{
    paxos_commit::PaxosCommit,
    protocol::{
        Convention, Decision, Input, OptionInfo, OptionKind, ProcessId, ProtocolInfo, Variant,
    },
    three_phase::ThreePhase,
    two_phase::TwoPhase,
};

use super::{
    check, finished, handle, scenario,
    twisted::{BASE, Event, Out, twist},
};
use crate::examples::own_protocol::{Message, State};

const AS_2PC: ProtocolInfo = ProtocolInfo {
    id: "2pc",
    name: "Two-phase commit",
    variants: &[Variant { id: "2pc", name: "2PC", set: &[("no-such-option", 9)] }],
    ..BASE
};

twist!(Honest {
    const INFO: ProtocolInfo = AS_2PC;
});

// The last participant aborts when it is told to commit.
twist!(Broken {
    const INFO: ProtocolInfo = AS_2PC;

    fn step(me: ProcessId, _: &mut State, mut input: Event, _: &mut Out) -> Option<Event> {
        if let (2, Input::Message { message: Message::Outcome(decision), .. }) = (me.0, &mut input) {
            *decision = Decision::Abort;
        }
        Some(input)
    }
});

#[test]
fn a_broken_protocol_called_2pc_fails_under_every_method() {
    for method in [Method::Automatic, Method::Exact, Method::Reduced, Method::Monotonic] {
        let result = |it| finished(&check(it, "goal=violated(AC1)").method(method));
        let broken = result(scenario::<Broken>(2));
        assert_eq!(broken.witness().map(|it| it.scenario.protocol), Some(handle::<Broken>()));
        let honest = result(scenario::<Honest>(2)).report().check;
        assert_eq!(honest.search.result, SearchResult::None, "{method:?}");
    }
}

#[test]
fn protocols_with_the_same_id_but_different_code_are_not_equal() {
    let built_in = ProtocolId::named("2pc").unwrap();
    let wrapped = ProtocolId::custom::<TwoPhase>().unwrap();
    let all = [built_in, wrapped, handle::<Honest>(), handle::<Broken>()];
    for (place, one) in all.iter().enumerate() {
        assert!(all[..place].iter().all(|other| other != one), "{place}");
    }
    let hash = |id| BuildHasherDefault::<DefaultHasher>::default().hash_one(id);
    assert_eq!(hash(all[2]), hash(handle::<Honest>()));
    assert_eq!(scenario::<Broken>(2), scenario::<Broken>(2));
    assert_ne!(scenario::<Broken>(2), scenario::<Honest>(2));
}

#[test]
fn a_custom_protocol_with_the_id_lab_or_workflow_is_not_treated_as_a_program() {
    twist!(Lab { const INFO: ProtocolInfo = ProtocolInfo { id: "lab", ..BASE }; });
    twist!(Flow { const INFO: ProtocolInfo = ProtocolInfo { id: "workflow", variants: &[], ..BASE }; });
    for scenario in [scenario::<Lab>(2), scenario::<Flow>(2)] {
        assert!(!scenario.protocol.takes_program());
        assert_eq!(scenario.info().ended().abort, "aborted");
        assert_eq!(Explanation::of(&simulate(&scenario)).result, Ending::Committed);
    }
}

#[test]
fn links_and_files_of_a_custom_protocol_do_not_open_as_a_built_in_protocol() {
    // With three participants and no faults, the built-in protocol has an empty link and a name in the library.
    let broken = scenario::<Broken>(3);
    let (trace, link) = (simulate(&broken), Link::new(broken.clone()));
    assert!(entry_of(&broken).is_none() && link.shareable().is_none());
    assert!(Scenario::from_text(&broken.to_text()).is_err());
    assert!(Scenario::from_json(&Format::Json.write(&trace)).is_err());
    assert!(Format::RustTest.write(&trace).contains("protocol: custom"));
    assert!(tla(&broken, None).is_err());
    assert!(Format::ALL.iter().all(|format| !format.write(&trace).contains("#/play/")));

    // These fields are not optional.
    let runs = [(Under::its_own(broken.clone()), trace)];
    for address in [
        Run::of(&Played::new(link).unwrap()).link,
        ShrinkReport::new(&broken, &shrink(&broken)).link,
        Comparison::new(&runs, Convention::RStar).runs.remove(0).link,
    ] {
        assert_eq!(Link::parse(&address), Err(LinkError::Protocol("custom".into())));
    }

    let report = finished(&check(broken, "")).report();
    assert_eq!(report.check.search.result, SearchResult::Found);
    assert!(!serde_json::to_string(&report).unwrap().contains("#/play/"));
}

#[test]
fn shrunk_random_and_compared_runs_keep_their_custom_protocol() {
    let broken = scenario::<Broken>(2).with_lines(&["at tick 900: crash p1"]).unwrap();
    let trace = simulate(&broken);
    let crashes = CrashMap::of(&trace, "p1", true).unwrap();
    let batch = Batch::new(&broken, FaultRates::default(), Convention::RStar).unwrap();
    let compared = Under::new(&scenario::<Honest>(2), &broken.draft()).unwrap();
    let last = crashes.moments.last().unwrap().step;
    for derived in [
        shrink(&broken),
        crashes.scenario(&trace, last).unwrap(),
        batch.run(7).scenario,
        compared.scenario,
    ] {
        assert_eq!(derived.protocol, broken.protocol);
        assert_eq!(Explanation::of(&simulate(&derived)).result, Ending::Violated);
    }
}

#[test]
fn a_custom_option_with_the_name_of_a_scenario_setting_is_reported_as_ambiguous() {
    const SEED: OptionInfo = OptionInfo {
        id: "seed",
        kind: OptionKind::Number { least: 0, greatest: 9 },
        ..OptionInfo::COLOCATED
    };
    twist!(Seeded { const INFO: ProtocolInfo = ProtocolInfo { options: &[SEED], ..BASE }; });
    let scenario = Draft::new(handle::<Seeded>(), 2).with_option("seed", 5).build().unwrap();
    assert!(scenario.with_lines(&["at tick 9: crash C"]).unwrap_err().contains("ambiguous"));
}

#[test]
fn a_built_in_protocol_keeps_its_verdicts_when_it_is_wrapped_as_a_custom_protocol() {
    let custom = |id| match id {
        "2pc" => ProtocolId::custom::<TwoPhase>().ok(),
        "3pc" => ProtocolId::custom::<ThreePhase>().ok(),
        "paxos-commit" => ProtocolId::custom::<PaxosCommit>().ok(),
        _ => None,
    };
    let mut compared = 0;
    for entry in LIBRARY {
        let built_in = entry.scenario();
        let Some(protocol) = custom(built_in.protocol.info().id) else { continue };
        // Only a built-in protocol can act when it restarts with an empty log, as a scan must.
        if built_in.info().variant_of(&built_in.options).id == "xa-scan" {
            continue;
        }
        let wrapped = match (Draft { protocol, ..built_in.draft() }).build() {
            Err(why) if why.to_string().contains("`host` of its own") => continue,
            result => result.unwrap(),
        };
        let [expected, found] = [built_in, wrapped].map(|scenario| {
            let trace = simulate(&scenario);
            let verdict = Verdict::at(&trace, trace.len());
            (verdict.violated().map(|it| it.id), verdict.blocked, verdict.decisions)
        });
        assert_eq!(found, expected, "{}", entry.id);
        compared += 1;
    }
    assert!(compared > 40, "{compared}");
}
