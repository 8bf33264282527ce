//! For each abstraction that the search makes, a Lab program whose verdict would be wrong if the abstraction were
//! unsound.
#![cfg(not(playground))]

use coordinator_engine::{
    analysis::verdict::Verdict,
    explore::{QueryLimit, QueryResult, SearchSettings, explore},
    scenario::{Draft, Scenario},
    simulate::simulate,
};
use coordinator_tests::templates::{changed, program, source};

fn scenario(template: &str, changes: &[(&str, &str)]) -> Scenario {
    Draft::of_program(&program(&changed(source(template), changes)), 2)
        .build()
        .expect("it is valid")
}

/// Returns the property that is violated, or the reason why the search is inconclusive.
fn search(scenario: &Scenario, settings: &str) -> Result<Option<&'static str>, QueryLimit> {
    let settings = SearchSettings::parse(&format!("crashes=0&goal=violated&{settings}"));
    let query = settings.expect("they are valid").of(scenario.clone());
    match explore(&query).expect("it can be searched").finish().0 {
        QueryResult::Found(run) => {
            Ok(run.property.or_else(|| (!run.who.is_empty()).then_some("blocked")))
        }
        QueryResult::Limit(limit) => Err(limit),
        QueryResult::None | QueryResult::Unfinished => Ok(None),
    }
}

const ON_TIMEOUT: &str = "on timeout decision in READY { inquire() }";

#[test]
fn the_search_finds_a_bug_at_the_ninth_timeout_and_the_digest_equals_that_of_the_correct_run() {
    let late = "on timeout decision in READY { if attempt < 9 { inquire() } else { abort() } }";
    let (right, wrong) = (scenario("2pc", &[]), scenario("2pc", &[(ON_TIMEOUT, late)]));
    assert_eq!(search(&wrong, "crashes=1"), Ok(Some("AC1")));
    let [right, wrong] = [right, wrong].map(|it| {
        let text = it.to_text() + "just after C's 1st log write: crash C\n";
        simulate(&Scenario::from_text(&text).expect("it is valid"))
    });
    assert_eq!(Verdict::at(&wrong, wrong.len()).violated().map(|it| it.id), Some("AC1"));
    assert!(wrong.events.starts_with(&right.events));
    assert_eq!(wrong.digest(), right.digest());
}

#[test]
fn a_wrong_awaits_declaration_does_not_hide_simultaneous_timeouts_from_the_search() {
    // The first participant to time out silences the other. If both time out together, they abort.
    let racing = "on timeout decision in READY { asked = true; send INQUIRY to participants - me }
  on INQUIRY in READY { if asked { abort() } else { disarm decision } }";
    for awaits in ["coordinator", "{}", "me", "all"] {
        let timer = format!("var asked = false\n  timer decision awaits {awaits}");
        let wrong =
            scenario("2pc", &[(ON_TIMEOUT, racing), ("timer decision awaits coordinator", &timer)]);
        assert_eq!(search(&wrong, "crashes=1"), Ok(Some("AC1")), "{awaits}");
    }
}

/// Two-phase commit that sends VOTE-REQ `sent` times, and whose participants abort when it arrives for the `fatal`th time.
fn counting(sent: usize, fatal: usize) -> Scenario {
    let sends =
        "send VOTE-REQ to first(participants)\n".repeat(sent - 1) + "send VOTE-REQ to participants";
    let count = format!("on VOTE-REQ in READY {{ seen += 1; if seen == {fatal} {{ abort() }} }}");
    scenario(
        "2pc",
        &[
            ("send VOTE-REQ to participants", &sends),
            ("timer request awaits", "var seen = 1\n  timer request awaits"),
            ("on VOTE-REQ in READY { repeat YES to coordinator }", &count),
        ],
    )
}

#[test]
fn the_search_counts_identical_messages_in_flight_up_to_a_limit() {
    for settings in ["goal=safety", "goal=safety&async&timeouts=0"] {
        assert_eq!(search(&counting(3, 3), settings), Ok(Some("AC1")), "{settings}");
        assert_eq!(search(&counting(3, 4), settings), Ok(None), "{settings}");
        assert_eq!(search(&counting(6, 6), settings), Err(QueryLimit::Copies), "{settings}");
    }
}

#[test]
fn the_search_tries_a_crash_that_keeps_only_a_prefix_of_the_lazy_records() {
    // The vote leaves after both records, so no crash between them can stand in for losing only the second.
    let torn = scenario(
        "2pc",
        &[
            ("end: end", "end, one, two: end"),
            ("    force prepare\n", "    force prepare\n    append one\n    append two\n"),
            (
                "on boot when log has prepare",
                "on boot when log ends with one { abort() }\n  on boot when log has prepare",
            ),
        ],
    );
    assert_eq!(search(&torn, "crashes=1&recoveries=1"), Ok(Some("AC1")));
}

#[test]
fn the_search_lets_other_processes_act_between_a_send_and_a_later_write_of_one_handler() {
    let hasty = scenario(
        "saga-orchestrated",
        &[("    force undid(n)", "    send UNDONE(n) to orchestrator\n    force undid(n)")],
    );
    assert_eq!(search(&hasty, "votes=all"), Ok(Some("S1")));
}

#[test]
fn the_search_finds_a_saga_step_that_a_crash_loses_with_its_lazy_record() {
    let lazy = scenario("saga-orchestrated", &[("force did(n)", "append did(n)")]);
    assert_eq!(search(&lazy, "votes=all"), Ok(None));
    assert_eq!(search(&lazy, "crashes=1"), Ok(Some("S1")));
}

#[test]
fn endless_messages_make_synchronous_timing_inconclusive() {
    let polling = scenario(
        "2pc",
        &[
            ("    goto READY\n", "    goto READY\n    send ACK to me\n"),
            (
                ON_TIMEOUT,
                "on timeout decision in READY { abort() }\n  on ACK in READY { send ACK to me }",
            ),
            ("decision awaits coordinator", "decision awaits {}"),
        ],
    );
    assert_eq!(search(&polling, "crashes=1"), Err(QueryLimit::Timing));
}

#[test]
fn the_search_tries_failed_writes_even_if_crashes_are_limited_to_between_handlers() {
    let hasty = scenario(
        "2pc",
        &[("    force prepare\n", "    send YES to coordinator\n    force prepare\n")],
    );
    assert_eq!(search(&hasty, "step&crashes=1&recoveries=1"), Ok(None));
    assert_eq!(search(&hasty, "step&failed-writes=1&recoveries=1"), Ok(Some("AC1")));
}

#[test]
fn a_participant_that_voted_yes_is_in_doubt_whatever_it_declares() {
    let mislabelled = scenario("2pc", &[("READY: in doubt, locks", "READY: not involved")]);
    assert_eq!(search(&mislabelled, "crashes=1&goal=blocked"), Ok(Some("blocked")));
    assert_eq!(search(&mislabelled, "rivals=1"), Ok(Some("ISO")));
}

#[test]
fn the_search_tries_one_way_partitions_only_on_request() {
    // Two inquiries after the decision mean that the participant can send, but not receive.
    let impatient = scenario(
        "2pc",
        &[
            ("var no = {}", "var no = {}\n  var asked = {}"),
            (
                "on INQUIRY from p in COMMIT { send COMMIT to p }",
                "on INQUIRY from p in COMMIT { if p in asked & silent { end() } else { asked += p } }",
            ),
        ],
    );
    assert_eq!(search(&impatient, "cuts=1"), Ok(None));
    assert_eq!(search(&impatient, "cuts=1&partial-cuts"), Ok(Some("FORGET")));
}

#[test]
fn the_search_of_a_program_whose_log_grows_forever_is_inconclusive() {
    let logging = "on timeout decision in READY { append end; append prepare; arm decision again }";
    let growing = scenario(
        "2pc",
        &[
            (ON_TIMEOUT, logging),
            ("    arm decision\n", "    if me == first(participants) { arm decision }\n"),
        ],
    );
    assert_eq!(search(&growing, "crashes=1&memory=64"), Err(QueryLimit::States));
}
