//! For each reduction, a protocol that would pass if the reduction were applied where its conditions do not hold.
#![cfg(not(playground))]

mod agreement;
mod strategy;

use coordinator_engine::{
    explore::{Method, Query, QueryError, QueryLimit, QueryResult, SearchSettings},
    fault::FaultKind,
    scenario::{Draft, Scenario},
};
use coordinator_tests::templates::{changed, program, source};
use coordinator_tests::{draft, explore_with};

/// Returns two-phase commit for two participants, as a Lab program with some changes.
fn two_phase(changes: &[(&str, &str)]) -> Scenario {
    let program = program(&changed(source("2pc"), changes));
    Draft::of_program(&program, 2).build().expect("it is valid")
}

fn query(scenario: &Scenario, settings: &str) -> Query {
    let settings =
        SearchSettings::parse(format!("crashes=0&goal=safety&{settings}").trim_end_matches('&'));
    settings.expect("the settings are valid").of(scenario.clone())
}

/// Returns the violated property, `blocked`, `holds` or `inconclusive`.
fn result(query: &Query, method: Method) -> &'static str {
    match explore_with(query, method).expect("the query is valid").finish().0 {
        QueryResult::Found(run) => run.property.unwrap_or("blocked"),
        QueryResult::None => "holds",
        QueryResult::Limit(_) | QueryResult::Unfinished => "inconclusive",
    }
}

/// Asserts the result of the exact and the reduced search. If it is a violation, the proof must not succeed.
#[track_caller]
fn assert_result(scenario: &Scenario, settings: &str, expected: &str) {
    let query = query(scenario, settings);
    for method in [Method::Exact, Method::Reduced, Method::Automatic] {
        assert_eq!(result(&query, method), expected, "{method:?}, {settings}");
    }
    if expected != "holds" {
        assert_ne!(result(&query, Method::Monotonic), "holds", "{settings}");
    }
}

const RESTART: &str = "crashes=1&recoveries=1";
const ON_BOOT: &str = "on boot when log has prepare { goto READY; inquire() }";
const REPEATS_VOTE: &str = "on VOTE-REQ in READY { repeat YES to coordinator }";
const VARIABLES: &str = "timer request awaits";
/// Declares the message POKE, and sends it to the first participant once, at the start.
const POKE: [(&str, &str); 2] = [
    ("INQUIRY: recovery", "INQUIRY, POKE: recovery"),
    ("    goto WAIT\n", "    goto WAIT\n    send POKE to first(participants)\n"),
];

#[test]
fn a_message_to_a_crashed_process_stays_in_flight_while_it_can_restart() {
    let wrong =
        two_phase(&[("UNKNOWN { send NO to coordinator }", "UNKNOWN { send YES to coordinator }")]);
    assert_result(&wrong, "crashes=1", "holds");
    assert_result(&wrong, &format!("{RESTART}&async"), "AC1");
}

#[test]
fn a_message_across_a_partition_stays_in_flight_while_it_can_heal() {
    // A timeout needs the partition, and the request that was sent before it must arrive afterwards.
    let late = "on VOTE-REQ in ABORTED { repeat YES to coordinator }";
    let wrong = two_phase(&[("on VOTE-REQ in ABORTED { repeat NO to coordinator }", late)]);
    assert_result(&wrong, "cuts=1", "holds");
    assert_result(&wrong, "cuts=1&heals=1", "AC1");
}

#[test]
fn the_reduction_keeps_a_message_that_is_ignored_now_but_handled_in_a_later_state() {
    let wrong = two_phase(&[POKE[0], POKE[1], (REPEATS_VOTE, "on POKE in READY { abort() }")]);
    assert_result(&wrong, "goal=violated(AC1)", "AC1");
}

#[test]
fn the_reduction_keeps_a_message_that_is_ignored_until_a_restart() {
    let wrong = two_phase(&[
        POKE[0],
        POKE[1],
        (VARIABLES, "var restarted = false\n  timer request awaits"),
        (ON_BOOT, "on boot when log has prepare { restarted = true; goto READY; inquire() }"),
        (REPEATS_VOTE, "on POKE in READY when restarted { abort() }"),
    ]);
    // Once the program is known to run everywhere else, nothing but the restart makes the message matter.
    assert_result(&wrong, "crashes=1&async", "holds");
    assert_result(&wrong, &format!("{RESTART}&async"), "AC1");
}

/// Returns a protocol whose participants abort when VOTE-REQ arrives for the `fatal`th time.
fn counting(fatal: u8) -> Scenario {
    let count = format!("on VOTE-REQ in READY {{ seen += 1; if seen == {fatal} {{ abort() }} }}");
    two_phase(&[(VARIABLES, "var seen = 1\n  timer request awaits"), (REPEATS_VOTE, &count)])
}

#[test]
fn states_that_differ_only_several_inputs_later_are_not_merged() {
    assert_result(&counting(4), "duplicates=2&goal=violated(AC1)", "holds");
    assert_result(&counting(4), "duplicates=3&goal=violated(AC1)", "AC1");
}

#[test]
fn logs_that_recover_identically_now_but_differently_after_another_record_are_not_merged() {
    let wrong = two_phase(&[
        POKE[0],
        POKE[1],
        ("end: end", "end, poked: end"),
        (REPEATS_VOTE, "on POKE in INITIAL { force poked }"),
        (
            ON_BOOT,
            &format!(
                "on boot when log ends with poked {{}}\n  on boot when log has poked {{ abort() }}\n  {ON_BOOT}"
            ),
        ),
    ]);
    assert_result(&wrong, "crashes=1", "holds");
    assert_result(&wrong, RESTART, "AC1");
}

/// Returns the number of faults of one kind in the counterexample of an unbounded search.
fn faults_needed(scenario: &Scenario, kind: FaultKind) -> usize {
    let query = query(scenario, "unbounded&goal=violated(AC1)");
    match explore_with(&query, Method::Automatic).expect("the query is valid").finish().0 {
        QueryResult::Found(run) => {
            run.scenario.interventions.iter().filter(|it| it.fault.kind() == kind).count()
        }
        other => panic!("{other:?}"),
    }
}

#[test]
fn an_unbounded_search_finds_a_violation_that_needs_many_duplicates() {
    assert_eq!(faults_needed(&counting(7), FaultKind::Duplicate), 6);
}

#[test]
fn an_unbounded_search_finds_a_violation_that_needs_many_crashes() {
    let boots = "on boot when log has twice { abort() }
  on boot when log has once { force twice; goto READY; inquire() }
  on boot when log has prepare { force once; goto READY; inquire() }";
    let wrong = two_phase(&[("end: end", "end, once, twice: end"), (ON_BOOT, boots)]);
    assert_result(&wrong, "crashes=2&recoveries=2&step", "holds");
    assert!(faults_needed(&wrong, FaultKind::Crash) >= 3);
}

#[test]
fn an_unbounded_search_finds_a_commit_that_comes_just_before_the_vote() {
    let wrong = two_phase(&[
        POKE[0],
        (
            "    force prepare\n    send YES",
            "    send POKE to coordinator\n    force prepare\n    send YES",
        ),
        ("on YES from p in WAIT", "on POKE from p in WAIT"),
    ]);
    assert_result(&wrong, "goal=violated(AC3)", "AC3");
    assert_eq!(result(&query(&wrong, "unbounded&goal=violated(AC3)"), Method::Automatic), "AC3");
}

#[test]
fn every_method_finds_a_decision_that_is_forgotten_while_another_process_is_in_doubt() {
    // Only an abort contradicts the presumption. That needs a failure, so the search of calm runs cannot find it.
    let wrong = two_phase(&[
        ("END: not involved, presumes abort", "END: not involved, presumes commit"),
        ("silent -= p\n    if silent == {} { end() }", "end()"),
        ("in ABORT, INITIAL, END { send", "in ABORT, INITIAL { send"),
    ]);
    assert_result(&wrong, "", "holds");
    assert_result(&wrong, "losses=1", "FORGET");
}

#[test]
fn an_unbounded_search_finds_a_needless_abort() {
    let wrong = two_phase(&[("if yes == participants {", "if yes == {} and yes != {} {")]);
    assert_result(&wrong, "", "AC4");
    assert_eq!(result(&query(&wrong, "unbounded"), Method::Automatic), "AC4");
}

#[test]
fn an_unbounded_search_finds_a_needless_abort_that_needs_many_duplicates() {
    let count = "on VOTE-REQ in INITIAL when seen == 3 { abort(); send NO to coordinator }
  on POKE in INITIAL when seen < 3 { seen += 1 }
  on VOTE-REQ in INITIAL {";
    let wrong = two_phase(&[
        POKE[0],
        POKE[1],
        (VARIABLES, "var seen = 0\n  timer request awaits"),
        ("on VOTE-REQ in INITIAL {", count),
    ]);
    assert_result(&wrong, "duplicates=1", "holds");
    assert_eq!(result(&query(&wrong, "unbounded"), Method::Automatic), "AC4");
}

#[test]
fn a_large_counter_or_a_long_handler_makes_an_unbounded_search_inconclusive() {
    let counter = [
        (VARIABLES, "var seen = 0\n  timer request awaits"),
        (
            REPEATS_VOTE,
            "on VOTE-REQ in READY { if seen < 2000 { seen += 1 } else { repeat YES to coordinator } }",
        ),
    ];
    let appends = "    append end\n    append mark\n".repeat(15);
    let long = [("end: end", "end, mark: end"), ("    append end\n", &appends[..])];
    for changes in [counter, long] {
        let mut search =
            explore_with(&query(&two_phase(&changes), "unbounded"), Method::Automatic).unwrap();
        assert_eq!(search.finish().0, QueryResult::Limit(QueryLimit::Tables));
    }
}

#[test]
fn symmetry_reduction_is_not_applied_to_participants_that_behave_differently() {
    for which in ["first", "last"] {
        let impatient = format!(
            "on timeout decision in READY {{ if me == {which}(participants) {{ abort() }} else {{ inquire() }} }}"
        );
        let wrong = two_phase(&[("on timeout decision in READY { inquire() }", &impatient)]);
        assert_result(&wrong, "async", "AC1");
        let careless = format!("if yes + {which}(participants) == participants {{");
        let wrong = two_phase(&[("if yes == participants {", &careless)]);
        assert_result(&wrong, "async&goal=violated(AC3)", "AC3");
    }
}

#[test]
fn the_proof_of_non_blocking_does_not_rely_on_a_message_that_can_be_lost() {
    let blocked = "goal=blocked&async&losses=1&votes=all";
    assert_eq!(result(&query(&two_phase(&[]), blocked), Method::Monotonic), "holds");
    let silent = [
        ("on timeout decision in READY { inquire() }", "on timeout decision in READY {}"),
        (
            "on timeout acknowledgements in COMMIT { repeat COMMIT to silent; arm acknowledgements again }",
            "",
        ),
        ("      goto COMMIT\n      arm acknowledgements", "      goto COMMIT"),
        ("COMMIT: decided commit, keeps", "COMMIT: decided commit"),
    ];
    // The only COMMIT may be lost.
    assert_result(&two_phase(&silent), blocked, "blocked");
}

#[test]
fn the_proof_of_non_blocking_does_not_rely_on_a_fault_to_make_progress() {
    // A participant in doubt works forever, and leaves only if the work fails.
    let works = "on prepare yes in READY { perform prepare }
  on prepare failed in READY { abort() }
  on COMMIT in READY {}
  on COMMIT in ABORTED { repeat ACK to coordinator }
  on COMMIT in READY {";
    let wrong = two_phase(&[
        (
            "    goto READY\n    arm decision",
            "    goto READY\n    arm decision\n    perform prepare",
        ),
        ("on COMMIT in READY {", works),
    ]);
    let query = query(&wrong, "goal=blocked&async&work-failures=1");
    assert_eq!(result(&query, Method::Monotonic), "inconclusive");
}

#[test]
fn a_state_with_an_extra_message_in_flight_is_not_subsumed_by_the_state_without_it() {
    // A restart returns the participant to the same state, with one more message in flight.
    let wrong = two_phase(&[
        POKE[0],
        (
            ON_BOOT,
            "on boot when log has prepare { goto READY; arm decision; send POKE to coordinator }",
        ),
        (
            "  ignore INQUIRY in WAIT",
            "  on POKE in COMMIT { goto ABORT }\n  ignore INQUIRY in WAIT",
        ),
    ]);
    assert_result(&wrong, &format!("{RESTART}&goal=violated(AC2)"), "AC2");
}

#[test]
fn the_monotonic_method_rejects_a_blocking_goal_with_crashes_partitions_or_synchronous_timing() {
    for settings in ["goal=blocked", "goal=blocked&async&crashes=1", "goal=blocked&async&cuts=1"] {
        let search = explore_with(&query(&two_phase(&[]), settings), Method::Monotonic);
        assert!(matches!(search, Err(QueryError::Conflict(_))), "{settings}");
    }
}

#[test]
fn an_unbounded_search_accepts_only_safety_goals() {
    for goal in
        ["blocked", "undecided", "commit", "violated(AC5)", "violated(AC4)", "safety&skip=1"]
    {
        let error = query(&two_phase(&[]), &format!("unbounded&goal={goal}")).check().unwrap_err();
        assert!(error.to_string().starts_with("an unbounded search"), "{goal}: {error}");
    }
}

#[test]
fn an_unbounded_search_with_little_memory_reports_the_memory_limit() {
    let mut query = query(&draft("2pc", 3).build().expect("it is valid"), "unbounded");
    query.settings.memory = 1;
    let mut search = explore_with(&query, Method::Automatic).expect("the query is valid");
    assert_eq!(search.finish().0, QueryResult::Limit(QueryLimit::Memory));
}

#[test]
fn infinite_state_tables_make_an_unbounded_search_inconclusive_but_not_a_bounded_search() {
    // A shard counts its restarts.
    let store = draft("kv", 2).build().expect("it is valid");
    assert_eq!(result(&query(&store, "unbounded"), Method::Automatic), "inconclusive");
    assert_eq!(result(&query(&store, RESTART), Method::Reduced), "holds");
}
