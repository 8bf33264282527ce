//! The verdict table reports that a property holds only if the search covered that property.

use coordinator_checker::Limits;
use coordinator_engine::{
    analysis::verdict::{Ruling, Verdict},
    explore::{
        Budget, Check, Exploration, Query, QueryError, QueryLimit, QueryResult, SearchSettings,
        Timing, explore,
    },
    fault::Fault,
    registry::ProtocolId,
    scenario::{Draft, LIBRARY, Link, Scenario},
    simulate::simulate,
};
use coordinator_explain::report::{
    CheckReport,
    PropertyResult::{self, Holds, NotChecked, Violated},
};
use coordinator_protocols::protocol::{PropertyId, ProtocolFamily};
use coordinator_tests::library;

fn query(scenario: Scenario, settings: &str) -> Query {
    let settings = SearchSettings::parse(&format!("crashes=0&goal=violated&{settings}"));
    settings.expect("they are valid").of(scenario)
}

fn report(query: &Query) -> CheckReport {
    let mut check = Check::new(query).expect("it can be searched");
    check.finish();
    CheckReport::new(&check).expect("it has finished")
}

fn ids(report: &CheckReport, result: PropertyResult) -> Vec<&str> {
    report.properties.iter().filter(|it| it.result == result).map(|it| it.id.as_str()).collect()
}

fn faults_of(scenario: &Scenario) -> Budget {
    let mut budget = Budget::NONE;
    for fault in scenario.interventions.iter().map(|it| it.fault) {
        if let Some(count) = budget.count_mut(fault.kind()) {
            *count += match fault {
                Fault::Fail { times, .. } => u8::try_from(times.max(1)).expect("they are few"),
                _ => 1,
            };
        }
    }
    budget
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn no_library_run_with_a_violation_passes_a_search_with_its_own_fault_budget() {
    let (mut found, mut inconclusive) = (0, 0);
    for entry in LIBRARY {
        let scenario = entry.scenario();
        let trace = simulate(&scenario);
        if Verdict::at(&trace, trace.len()).violated().is_none() {
            continue;
        }
        let limits = Limits { states: 30_000, ..Limits::default() };
        let faults = faults_of(&scenario);
        let query = Query::new(scenario).with_budget(faults).with_limits(limits);
        // A check would report the run itself, so the search has to do without it.
        match explore(&query).expect("it can be searched").finish().0 {
            QueryResult::Found(_) => found += 1,
            QueryResult::None => {
                let budget = Budget { total_failure: true, partial_cuts: true, ..query.budget };
                let wider = query.with_budget(budget).with_timing(Timing::Asynchronous);
                let (result, _) = explore(&wider).expect("it can be searched").finish();
                assert_ne!(result, QueryResult::None, "{}", entry.id);
                inconclusive += 1;
            }
            QueryResult::Limit(_) | QueryResult::Unfinished => inconclusive += 1,
        }
    }
    println!("{found} found, {inconclusive} inconclusive");
    assert!(found > 2 * inconclusive);
}

#[test]
fn each_violated_property_in_a_report_links_to_a_run_that_violates_it() {
    let report = report(&query(library("2pc-xa-orphan"), "losses=1&votes=all"));
    assert_eq!(ids(&report, Violated), ["AC5", "RELEASE"]);
    assert_eq!(ids(&report, Holds), ["AC1", "AC2", "AC3", "AC4", "FORGET"]);
    for row in report.properties.iter().filter(|it| it.result == Violated) {
        let link = Link::parse(row.link.as_ref().expect("it has a run")).expect("it opens");
        let trace = simulate(&link.scenario);
        let verdict = Verdict::at(&trace, trace.len());
        assert_eq!(verdict.property(&row.id).map(|it| it.ruling), Some(Ruling::Violated));
    }
}

#[test]
fn narrower_searches_leave_termination_unchecked() {
    let report = |settings| report(&query(library("2pc-commit"), settings));
    assert_eq!(ids(&report("goal=safety"), Holds), ["AC1", "AC2", "AC3"]);
    assert_eq!(ids(&report("goal=violated(AC2)"), Holds), ["AC2"]);
    assert!(report("goal=violated+and+up").search.sentence.contains("safety violations only"));
    let bounded = report("losses=1&timeouts=0");
    assert_eq!(bounded.search.limit, Some(QueryLimit::Bound));
    assert_eq!(ids(&bounded, NotChecked), ["AC5", "ISO", "FORGET", "RELEASE"]);
}

#[test]
#[cfg_attr(playground, ignore)]
fn no_property_is_reported_as_holding_before_the_search_has_finished() {
    let mut check =
        Check::new(&query(library("2pc-commit"), "losses=1&votes=all")).expect("it is valid");
    while check.answer() == QueryResult::Unfinished {
        assert_eq!(ids(&CheckReport::stopped(&check), Holds), [""; 0]);
        check.advance(500);
    }
    assert_eq!(ids(&CheckReport::stopped(&check), NotChecked), ["ISO"]);
}

#[test]
fn too_many_combinations_of_votes_are_an_error() {
    let many =
        Draft::new(ProtocolId::named("2pc").expect("it exists"), 13).build().expect("it is valid");
    let error = Check::new(&query(many, "crashes=1&votes=all")).err();
    assert_eq!(error, Some(QueryError::Votes(4_096)));
}

#[test]
fn a_saga_that_aborts_because_of_a_semantic_lock_is_not_a_needless_abort() {
    let impatient = library("checkout-last-item").draft().with_option("retries", 0);
    let report = report(&query(impatient.build().expect("it is valid"), "goal=violated(S8)"));
    assert_eq!(ids(&report, Holds), ["S8"]);
}

#[test]
fn a_check_says_when_its_fault_budget_cannot_test_a_property() {
    let error = Check::new(&query(library("m7"), "goal=violated(ISO)")).err();
    assert!(error.expect("it is refused").to_string().contains("`rivals`"));
    let repairs = report(&query(library("2pc-commit"), "recoveries=1&log-losses=1"));
    assert!(repairs.search.sentence.contains("without faults"));
    let rows = report(&query(library("m21").undisturbed(), "crashes=1")).properties;
    let why = rows.into_iter().find(|it| it.id == "S5").and_then(|it| it.why);
    assert!(why.expect("it has a caveat").contains("no recoveries"));
}

#[test]
fn the_manual_lists_every_property() {
    let concepts = include_str!("../../../docs/concepts.md");
    for id in PropertyId::ALL {
        assert!(concepts.contains(&format!("`{id}`")), "docs/concepts.md lacks {id}");
    }

    let lab = include_str!("../../../learn/course/reference/lab.md");
    let families = [ProtocolFamily::AtomicCommit, ProtocolFamily::Saga];
    for id in families.iter().flat_map(|it| it.info().properties).map(|it| it.id) {
        assert!(lab.contains(&format!("\n| {id} |")), "lab.md has no row for {id}");
    }
}
