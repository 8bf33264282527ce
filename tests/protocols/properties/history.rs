//! The values that transactions read and write in random store runs, at every isolation level and under every fault
//! class.

use coordinator_engine::{
    analysis::history::{History, State, Verb, VersionState},
    scenario::{Link, Scenario},
    simulate::simulate,
};
use coordinator_explain::export;
use coordinator_protocols::protocol::{Decision, Level};
use coordinator_tests::draft;
use proptest::{collection::vec, prelude::*, sample::select};

use crate::strategies::{FaultClass, faulted};

/// Returns transactions on two keys. Each write adds its own power of two, so a value reveals its origin.
fn script() -> impl Strategy<Value = String> {
    let statement = (0..6u8, select(&["x", "y"][..]));
    vec(vec(statement, 1..=4), 2..=3).prop_map(|transactions| {
        let mut text = String::from("x = 0; y = 0");
        let mut amount = 1;
        for statements in transactions {
            text.push(';');
            let mut last = None;
            for (verb, key) in statements {
                amount *= 2;
                let statement = match (verb, last.replace(key)) {
                    (0 | 1, _) => format!(" r({key})"),
                    (2, _) => format!(" r({key} for update)"),
                    (3, _) => format!(" w({key} = {key} + {amount})"),
                    (_, Some(input)) => format!(" w({key} = {input} + {amount})"),
                    (_, None) => format!(" w({key} = {amount})"),
                };
                text += &statement;
            }
        }
        text
    })
}

fn run(variants: Vec<&'static str>) -> impl Strategy<Value = Scenario> {
    let drafts = (select(variants), 1..=2u8, script()).prop_map(|(variant, shards, script)| {
        draft(variant, shards).with_script(&script).expect("it is a script")
    });
    let drafts = drafts.boxed();
    select(&FaultClass::ALL[..]).prop_flat_map(move |class| faulted(drafts.clone(), class))
}

proptest! {
    #![proptest_config(ProptestConfig { cases: crate::cases(), ..ProptestConfig::default() })]

    #[test]
    fn with_locks_the_values_are_those_of_a_serial_order(scenario in run(vec!["kv", "kv-timeout"])) {
        let history = History::at(&simulate(&scenario), u32::MAX).expect("it is a store");
        prop_assert!(history.equivalent_serial_run().is_some(), "{}", Link::new(scenario));
    }

    #[test]
    fn a_finished_statement_has_a_value_that_never_changes_and_matches_the_transactions_outcome(
        scenario in run(Level::ALL.map(Level::variant).into()),
    ) {
        let (trace, link) = (simulate(&scenario), Link::new(scenario));
        let at = |cursor| History::at(&trace, cursor).expect("it is a store");
        let (middle, last) = (at(trace.len() / 2), at(trace.len()));
        for (before, after) in middle.transactions.iter().zip(&last.transactions) {
            for (before, after) in before.statements.iter().zip(&after.statements) {
                if before.state == State::Done {
                    prop_assert_eq!((before.state, before.value), (after.state, after.value), "{}", link);
                }
                let has_value = after.value.is_some() || after.verb == Verb::Commit;
                prop_assert!(after.state != State::Done || has_value, "{link}");
            }
            let is_done = after.statements.iter().all(|it| it.state == State::Done);
            prop_assert_eq!(is_done, after.outcome == Some(Decision::Commit), "{}", link);
            prop_assert!(after.outcome != Some(Decision::Abort) || after.failure().is_some(), "{link}");
        }
        for version in last.rows.iter().flat_map(|row| &row.versions) {
            let has_committed = version.writer.is_none_or(|it| last.committed().contains(it));
            let is_wrong = if has_committed { VersionState::Undone } else { VersionState::Committed };
            prop_assert!(version.value.is_some() && version.state != is_wrong, "{link}");
        }
        if let Ok(sql) = export::sql(&trace) {
            prop_assert!(sql.is_ascii(), "{sql}");
        }
    }
}
