//! The labels that the shop example displays for messages and log records.

use std::collections::BTreeMap;

use coordinator_engine::{
    event::Event,
    scenario::{Draft, LIBRARY},
    simulate::simulate,
    trace::Trace,
};
use coordinator_tests::library;

fn has_code(label: &str) -> bool {
    let is_step = |word: &str| {
        word.strip_prefix(['T', 'C']).is_some_and(|number| number.parse::<u8>().is_ok())
    };
    label.contains('(') || label.split([' ', ',']).any(is_step)
}

fn labels(trace: &Trace) -> Vec<String> {
    trace.messages.iter().map(|it| trace.setup.message_label(&it.name).into_owned()).collect()
}

#[test]
fn display_labels_of_sagas_and_paxos_commit_contain_no_protocol_codes() {
    let mut count = 0;
    for entry in LIBRARY {
        let scenario = entry.scenario();
        let id = scenario.info().id;
        if !id.starts_with("saga") && id != "paxos-commit" {
            continue;
        }
        let trace = simulate(&scenario).with_shop_names();
        let records = trace.events.iter().filter_map(|event| match event {
            Event::Wrote { name, .. } => Some(trace.setup.record_label(name).into_owned()),
            _ => None,
        });
        for label in records.chain(labels(&trace)) {
            assert!(!has_code(&label), "{}: {label}", entry.id);
            count += 1;
        }
    }
    assert!(count > 1000, "{count}");
}

#[test]
fn different_messages_of_a_saga_have_different_labels() {
    for id in ["saga-refused", "saga-events-refused-late"] {
        for services in [3, 5, 6] {
            let scenario = library(id);
            let mut draft = Draft::new(scenario.protocol, services);
            draft.votes[usize::from(services) - 1] =
                coordinator_protocols::protocol::WorkOutcome::Refused;
            let trace = simulate(&draft.build().expect("it is valid")).with_shop_names();
            let mut names = BTreeMap::new();
            for (label, message) in labels(&trace).into_iter().zip(&trace.messages) {
                assert!(!has_code(&label), "{label}");
                assert_eq!(*names.entry(label).or_insert(&message.name), &message.name);
            }
            assert_eq!(
                names.contains_key("Step 6 refused") || names.contains_key("Step 6 failed"),
                services == 6
            );
        }
    }
}

#[test]
fn shop_labels_replace_only_known_saga_names_and_only_when_display_names_are_on() {
    let trace = simulate(&library("m21-no-outbox"));
    assert_eq!(trace.setup.message_label("T2 done"), "T2 done");
    let setup = trace.with_shop_names().setup;
    assert_eq!(setup.message_label("T2 done"), "CardCharged");
    assert_eq!(setup.record_label("T2 and its event"), "Charge");
    for name in ["", "T", "T0", "T999", "é2 done", "T2 done twice", "2a(0, prepared)"] {
        assert_eq!(setup.message_label(name), name);
    }
    let setup = simulate(&library("2pc-commit")).with_shop_names().setup;
    assert_eq!(setup.message_label("T2"), "T2");
}
