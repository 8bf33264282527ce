//! The automatic choice of a search method, and how a check reports that choice.

use coordinator_checker::Limits;
use coordinator_engine::{
    explore::{Check, Exploration, Method, Query, QueryResult},
    scenario::Scenario,
};
use coordinator_explain::report::{CheckReport, PropertyResult, SearchResult};
use coordinator_tests::{draft, explore_with};

use super::{RESTART, query, two_phase};

fn report(query: &Query) -> CheckReport {
    let mut check = Check::new(query).expect("the query is valid");
    check.finish();
    CheckReport::new(&check).expect("the check has finished")
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn a_check_that_reaches_a_limit_reports_the_results_for_smaller_systems() {
    let paxos = draft("paxos-commit", 3).build().expect("it is valid");
    let limits = Limits { states: 100_000, ..Limits::default() };
    let report = report(&query(&paxos, "unbounded").with_limits(limits));
    assert_eq!(report.search.result, SearchResult::Limit);
    assert!(report.properties.iter().all(|it| it.result == PropertyResult::NotChecked));
    let cases: Vec<_> = report.smaller_cases.iter().map(|it| (&it.size[..], it.result)).collect();
    assert_eq!(cases, [("2 participants, ballots per leader: 1", SearchResult::None)]);
}

#[test]
fn a_check_reports_results_for_smaller_systems_even_if_it_reaches_its_limit_early() {
    let scenario = draft("2pc", 6).build().expect("it is valid");
    let limits = Limits { states: 3_000, ..Limits::default() };
    let report = report(&query(&scenario, &format!("goal=violated&{RESTART}")).with_limits(limits));
    assert_eq!(report.search.result, SearchResult::Limit);
    assert_eq!(report.smaller_cases.first().map(|it| &it.size[..]), Some("2 participants"));
}

#[test]
fn safety_is_proved_even_if_the_search_for_termination_is_too_large() {
    let scenario = draft("2pc", 3).build().expect("it is valid");
    let limits = Limits { states: 10_000, ..Limits::default() };
    let report =
        report(&query(&scenario, &format!("goal=violated&async&{RESTART}")).with_limits(limits));
    assert_eq!(report.search.result, SearchResult::Limit);
    let holding = report.properties.iter().filter(|it| it.result == PropertyResult::Holds);
    assert_eq!(holding.map(|it| &it.id[..]).collect::<Vec<_>>(), ["AC1", "AC2", "AC3"]);
    let proof = report.bounds.iter().find(|it| it.name == "Proof").expect("the proof is stated");
    assert!(
        proof.value.starts_with("AC1, AC2, AC3 also hold with any number of crashes,"),
        "{proof:?}"
    );
}

#[test]
fn the_search_result_does_not_depend_on_how_much_work_each_advance_call_does() {
    let query = query(&draft("3pc", 3).build().expect("it is valid"), "crashes=1&goal=blocked");
    let results = [1, 700, 100_000].map(|slice| {
        let mut search = explore_with(&query, Method::Automatic).expect("the query is valid");
        while search.answer() == QueryResult::Unfinished {
            search.advance(slice);
        }
        (search.answer(), search.advance(slice).states)
    });
    assert!(results.iter().all(|it| *it == results[0]), "{results:?}");
    assert!(results[0].1 < 1_600, "a tenth of the exact search: {results:?}");
}

#[test]
fn a_proof_states_the_faults_that_it_covers_and_reports_no_unused_handler_in_2pc() {
    let bound = |scenario: &Scenario, settings: &str, name: &str| {
        let bounds = report(&query(scenario, settings)).bounds;
        bounds.into_iter().find(|it| it.name == name).map(|it| it.value)
    };
    assert_eq!(bound(&two_phase(&[]), "unbounded&votes=all", "Never ran"), None);
    let scenario = draft("2pc", 3).build().expect("it is valid");
    let proof = bound(&scenario, &format!("{RESTART}&async&step"), "Proof").expect("it is proved");
    assert!(proof.contains("any number of crashes between events"), "{proof}");
}
