//! A choice that is neither a mistake nor has a warning survives a crash and a restart, as the
//! protocol's default does.

use std::collections::BTreeMap;

use coordinator_engine::{
    explore::{Query, QueryResult, explore},
    registry::ProtocolId,
    scenario::{Draft, Scenario},
};
use coordinator_explain::rule_sheet::RuleSheet;
use coordinator_tests::protocol;

use super::with_sheets;

/// Returns a protocol's default, at a size whose search finishes. Paxos Commit has far more states
/// than the others, so it gets one acceptor, two ballots per leader and one participant fewer.
fn searchable(protocol: ProtocolId, participants: u8) -> Scenario {
    let draft = if protocol.info().id == "paxos-commit" {
        Draft::new(protocol, participants - 1).with_option("faults", 0).with_option("rounds", 2)
    } else {
        Draft::new(protocol, participants)
    };
    draft.build().expect("it is valid")
}

/// Returns a run, and those that up to `changes` unmarked choices lead to.
fn unmarked(default: Scenario, changes: usize) -> Vec<Scenario> {
    let mut runs = BTreeMap::from([(default.options, default)]);

    for _ in 0..changes {
        let next: Vec<_> = runs.values().flat_map(after_one_choice).collect();
        runs.extend(next.into_iter().map(|run| (run.options, run)));
    }
    runs.into_values().collect()
}

fn after_one_choice(run: &Scenario) -> Vec<Scenario> {
    let sheet = RuleSheet::of(run).expect("it has a sheet");
    let choices = sheet.lines().flat_map(|line| &line.choices);
    choices
        .filter(|choice| !choice.is_mistake && choice.warning.is_none())
        .map(|choice| choice.applied_to(run).draft.build().expect("the choice is valid"))
        .collect()
}

/// Searches every vote and schedule with one crash and one restart for a violated property.
fn search(run: &Scenario) -> QueryResult {
    let mut query = Query::new(run.clone());
    query.settings.budget.crashes = 1;
    query.settings.budget.recoveries = 1;
    query.settings.budget.all_votes = true;
    explore(&query).expect("the query is valid").finish().0
}

fn assert_survival(participants: u8, changes: usize) {
    let mut failures = Vec::new();
    // Every choice of replicated two-phase commit is a mistake.
    for protocol in with_sheets().filter(|it| it.info().id != "2pc-replicated") {
        let id = protocol.info().id;
        let runs = unmarked(searchable(protocol, participants), changes);
        assert!(runs.len() > 1, "{id} offers no choice");

        for run in runs {
            match search(&run) {
                QueryResult::None => {}
                QueryResult::Found(found) => {
                    failures.push(format!("{}{}", run.to_text(), found.why));
                }
                open => failures.push(format!("{}The search gave {open:?}.", run.to_text())),
            }
        }
    }
    assert!(failures.is_empty(), "these choices need a warning:\n\n{}", failures.join("\n\n"));
}

#[test]
#[cfg_attr(playground, ignore)]
fn each_rule_choice_without_a_warning_survives_a_crash_and_a_restart() {
    assert_survival(2, 1);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn rule_choices_without_a_warning_survive_a_restart_in_a_larger_system_and_in_pairs() {
    assert_survival(3, 1);
    assert_survival(2, 2);
}

#[test]
fn the_search_finds_a_counterexample_for_every_2pc_rule_choice_with_a_warning() {
    let run = searchable(protocol("2pc"), 2);
    let sheet = RuleSheet::of(&run).unwrap();
    let choices = sheet.lines().flat_map(|line| &line.choices);
    let warned: Vec<_> = choices.filter(|choice| choice.warning.is_some()).collect();
    assert_ne!(warned.len(), 0);

    for choice in warned {
        let changed = choice.applied_to(&run).draft.build().unwrap();
        assert!(matches!(search(&changed), QueryResult::Found(_)), "{:?}", choice.text);
    }
}
