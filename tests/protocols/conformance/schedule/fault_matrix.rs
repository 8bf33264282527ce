//! Tests every cell of the fault matrix against the literature and against the stored results.
#![cfg(not(playground))]

use coordinator_checker::Limits;
use coordinator_engine::{
    analysis::verdict::Verdict,
    explore::{
        Budget, Goal, Query, QueryResult, Timing, explore,
        fault_matrix::{Cell, CellSearch, FaultClass, ROWS, Row, SearchBounds},
    },
    registry::ProtocolId,
    scenario::Link,
    simulate::simulate,
};
use coordinator_explain::report::CellReport;

const STORED: &str =
    concat!(env!("CARGO_MANIFEST_DIR"), "/../core/explain/src/report/fault_matrix.tsv");

/// Searches every cell of a row.
fn searched(row: &Row, limits: Limits) -> Vec<Cell> {
    let mut search = CellSearch::new(row, FaultClass::None, limits).expect("the row is valid");
    let cells = FaultClass::ALL.map(|class| {
        search = search.in_same_row(class).expect("the row is valid");
        while search.advance(100_000).expect("the row is valid").is_some() {}
        search.cell().clone()
    });
    cells.into()
}

/// Searches each row on its own thread, and returns the reports of the conclusive cells.
fn confirmed(limits: Limits) -> Vec<CellReport> {
    std::thread::scope(|scope| {
        let rows: Vec<_> =
            ROWS.iter().map(|row| scope.spawn(move || confirmed_in(row, limits))).collect();
        rows.into_iter().flat_map(|row| row.join().expect("every cell is as published")).collect()
    })
}

fn confirmed_in(row: &Row, limits: Limits) -> Vec<CellReport> {
    let cells = FaultClass::ALL.into_iter().zip(searched(row, limits));
    let reports = cells.filter(|(_, cell)| !cell.limited).map(|(class, cell)| {
        let (name, published) =
            (format!("{} under {}", row.variant, class.id()), row.published(class));
        assert!(cell.done, "{name}");
        assert_eq!(cell.unsafe_run.is_none(), published.safe, "{name}: {:?}", cell.unsafe_run);
        if let Some(blocking) = published.blocking {
            assert_eq!(cell.blocking(), Some(blocking), "{name}: {:?}", cell.blocked_run);
        }
        confirm(&name, &cell);
        CellReport::new(row, class, &cell)
    });
    reports.collect()
}

/// Formats a report as a line of the stored results, without the line break.
fn stored_line(report: &CellReport) -> String {
    let known = |answer: Option<bool>| answer.map_or_else(|| "-".into(), |holds| holds.to_string());
    let text = |it: &Option<String>| it.clone().unwrap_or_else(|| "-".into());
    let fields = [
        report.protocol.clone(),
        report.class.clone(),
        known(report.safe),
        known(report.blocking),
        report.states.to_string(),
        report.limited.to_string(),
        report.as_published.to_string(),
        text(&report.link),
        text(&report.why),
    ];
    [&fields[..], &report.faults].concat().join("\t")
}

fn cells() -> impl Iterator<Item = (&'static Row, FaultClass)> {
    ROWS.iter().flat_map(|row| FaultClass::ALL.map(|class| (row, class)))
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_stored_results_of_the_fault_matrix_are_current_and_match_the_literature() {
    let reports = confirmed(Limits::default());
    assert_eq!(reports.len(), cells().count(), "every cell is conclusive");
    if std::env::var_os("COORDINATOR_UPDATE").is_some() {
        let lines: Vec<String> = reports.iter().map(stored_line).collect();
        return std::fs::write(STORED, lines.join("\n") + "\n").expect("the file can be written");
    }
    for ((row, class), report) in cells().zip(reports) {
        let hint = "COORDINATOR_UPDATE=1 cargo test --test conformance stored_results -- --ignored";
        assert_eq!(CellReport::stored(row, class), Some(report), "to regenerate: {hint}");
    }
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn fault_matrix_cells_with_few_states_match_the_stored_results() {
    let reports = confirmed(Limits { states: 10_000, ..Limits::default() });
    assert!(reports.len() > cells().count() / 2, "{} cells", reports.len());
    for report in reports {
        let class = FaultClass::ALL.into_iter().find(|it| it.id() == report.class);
        let stored = CellReport::stored(row(&report.protocol), class.expect("it is a class"));
        let stored = stored.expect("every cell is stored");
        assert_eq!((stored.safe, stored.blocking), (report.safe, report.blocking), "{report:?}");
    }
}

#[test]
fn every_cell_without_replicas_is_checked_with_three_participants_and_never_with_only_one() {
    for (row, class) in cells().filter(|(row, _)| row.extent != SearchBounds::Groups) {
        let sizes = |goal| -> Vec<usize> {
            let queries = class.queries(row, goal, Limits::default());
            queries.iter().map(|it| it.scenario.votes.len()).collect()
        };
        let name = format!("{} under {}", row.variant, class.id());
        assert!(sizes(Goal::Safety).contains(&3), "{name}");
        assert!(!sizes(Goal::Safety).contains(&1) && !sizes(Goal::Blocked).contains(&1), "{name}");
    }
}

#[test]
fn a_fault_matrix_cell_states_the_bounds_of_each_result_without_a_counterexample() {
    let bounds = |variant, class| {
        let report = CellReport::stored(row(variant), class).expect("every cell is stored");
        report.bounds(row(variant), class)
    };
    let proof = "Safety is proved for 3 participants, any combination of votes, and any number of crashes, network faults and timeouts.";
    assert_eq!(bounds("2pc", FaultClass::CrashStop), [proof]);
    let cases =
        "3 participants (at most 1 crash) and 2 participants (at most 2 crashes), all voting YES";
    assert_eq!(
        bounds("3pc", FaultClass::CrashStop),
        [format!("Safety is checked for {cases}."), format!("Blocking is checked for {cases}.")]
    );
    let blocking = "Blocking is checked for 2 participants, all voting YES.";
    assert_eq!(bounds("3pc", FaultClass::Asynchrony), [blocking]);
    assert_eq!(bounds("3pc-course-abort", FaultClass::CrashRecovery), [""; 0]);
    let election = "Safety is checked for 1 participant (one early election), all voting YES.";
    assert_eq!(bounds("2pc-replicated", FaultClass::Asynchrony), [election]);
}

#[test]
fn a_fault_matrix_cell_has_a_blocking_result_or_says_why_not() {
    for (row, class) in cells() {
        let report = CellReport::stored(row, class).expect("every cell is stored");
        let is_skipped =
            class.exception(row).is_some_and(|it| it.starts_with("Blocking is not checked"));
        assert_eq!(report.blocking.is_none(), is_skipped, "{report:?}");
    }
}

/// What was found is a run that opens as a link and shows it.
fn confirm(name: &str, cell: &Cell) {
    for (run, is_broken) in [(&cell.unsafe_run, true), (&cell.blocked_run, false)] {
        let Some(run) = run else {
            continue;
        };
        let address = Link::new(run.scenario.clone()).address();
        let link = Link::parse(&address).expect("it is a link");
        let trace = simulate(&link.scenario);
        assert!(trace.refused.is_empty(), "{name} {address}: {:?}", trace.refused);
        let broken = Verdict::at(&trace, trace.len()).violated().is_some();
        let blocked = !trace.blocked_at(trace.len()).is_empty();
        assert!(if is_broken { broken } else { blocked }, "{name}: {address}");
    }
}

/// The row says that one crash blocks nobody, since one acceptor of three may be down. The same query
/// with a single acceptor has another answer.
#[test]
fn one_crash_blocks_paxos_commit_with_one_acceptor_but_not_with_three() {
    let row = row("paxos-commit");
    let mut queries = FaultClass::CrashStop.queries(row, Goal::Blocked, Limits::default());
    let mut query = queries.pop().expect("it is asked");
    assert_eq!(query.budget, Budget { crashes: 1, ..Budget::default() });
    assert_eq!(answer(&query), QueryResult::None);
    let alone = query.scenario.draft().with_option("faults", 0);
    query.scenario = alone.build().expect("it is valid");
    assert!(matches!(answer(&query), QueryResult::Found(_)));
}

fn row(variant: &str) -> &'static Row {
    ROWS.iter().find(|row| row.variant == variant).expect("the table has it")
}

fn answer(query: &Query) -> QueryResult {
    explore(query).expect("it can be asked").finish().0
}

#[test]
fn every_fault_matrix_column_is_searched_with_the_faults_and_timing_of_its_class() {
    for row in ROWS {
        for class in FaultClass::ALL {
            let name = format!("{} under {}", row.variant, class.id());
            let safety = class.queries(row, Goal::Violated, Limits::default());
            let most = |count: fn(&Budget) -> u8| {
                safety.iter().map(|query| count(&query.budget)).max().expect("it is asked")
            };
            let faults = [
                most(|it| it.crashes),
                most(|it| it.recoveries),
                most(|it| it.losses),
                most(|it| it.cuts),
            ]
            .map(|most| most > 0);
            let (expected, timing) = match class {
                FaultClass::None => ([false; 4], Timing::Synchronous),
                FaultClass::CrashStop => ([true, false, false, false], Timing::Synchronous),
                FaultClass::CrashRecovery => ([true, true, false, false], Timing::Synchronous),
                FaultClass::Omission => ([false, false, true, false], Timing::Synchronous),
                FaultClass::Partition => ([false, false, false, true], Timing::Synchronous),
                FaultClass::Asynchrony => ([false; 4], Timing::Asynchronous),
                FaultClass::AsynchronyAndCrash => {
                    ([true, true, false, false], Timing::Asynchronous)
                }
            };
            assert_eq!(faults, expected, "{name}");
            assert!(safety.iter().all(|query| query.timing == timing), "{name}");
            let blocking = class.queries(row, Goal::Blocked, Limits::default());
            let is_published = row.published(class).blocking.is_some();
            assert!(!is_published || !blocking.is_empty(), "{name}: published and not asked");
        }
    }
}

#[test]
fn every_fault_matrix_row_names_a_distinct_existing_variant() {
    let mut seen = std::collections::BTreeSet::new();
    for row in ROWS {
        assert!(ProtocolId::variant(row.variant).is_some(), "{}", row.variant);
        assert!(seen.insert(row.variant), "{} stands twice", row.variant);
    }
}
