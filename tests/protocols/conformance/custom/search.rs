//! A search trusts no declaration of a custom protocol. Every declaration of [`Twisted`](super::twisted::Twisted) is
//! false.
#![cfg(not(playground))]

use coordinator_engine::{
    explore::{Method, QueryError},
    scenario::Scenario,
    simulate::simulate,
};
use coordinator_explain::report::{PropertyResult, SearchResult};
use coordinator_protocols::protocol::{
    Decision, Input, OutcomeStatus, ProcessId, Status, WorkOutcome,
};

use super::{
    check, finished, scenario,
    twisted::{Event, Out, twist},
};
use crate::examples::own_protocol::{Message, Record, State};

twist!(Unchanged {});

fn violated(scenario: Scenario, settings: &str) -> Option<&'static str> {
    finished(&check(scenario, settings)).witness()?.property
}

fn result(scenario: Scenario, settings: &str) -> SearchResult {
    finished(&check(scenario, settings)).report().check.search.result
}

#[test]
fn false_declarations_do_not_fail_a_correct_protocol() {
    for settings in ["crashes=1 recoveries=1", "losses=1 duplicates=1", "unbounded=true votes=all"]
    {
        assert_eq!(result(scenario::<Unchanged>(2), settings), SearchResult::None, "{settings}");
    }
}

#[test]
fn the_search_does_not_assume_that_participants_of_a_custom_protocol_are_interchangeable() {
    // The bug shows only if p1 votes NO and p2 votes YES, which symmetry would skip.
    twist!(IgnoresFirstVote {
        fn step(_: ProcessId, _: &mut State, mut input: Event, _: &mut Out) -> Option<Event> {
            if let Input::Message { from: ProcessId(1), message: Message::Vote(vote) } = &mut input {
                *vote = WorkOutcome::Done;
            }
            Some(input)
        }
    });
    let scenario = scenario::<IgnoresFirstVote>(2);
    for method in [Method::Exact, Method::Reduced, Method::Monotonic] {
        let job = finished(&check(scenario.clone(), "votes=all goal=safety").method(method));
        let votes = job.witness().map(|it| &it.scenario.votes[..]);
        assert_eq!(votes, Some(&[WorkOutcome::Refused, WorkOutcome::Done][..]), "{method:?}");
    }
    let refused = check(scenario, "symmetry=true goal=safety").start().err();
    assert_eq!(refused, Some(QueryError::NotInterchangeable));
}

#[test]
fn a_wrong_awaits_declaration_hides_no_timeout_from_the_search() {
    // Every process starts after a timeout, and a participant commits if another one fires while it prepares.
    twist!(Impatient {
        fn step(me: ProcessId, state: &mut State, input: Event, out: &mut Out) -> Option<Event> {
            match (&input, *state) {
                (Input::Start, _) => out.arm(me.0.min(1)),
                (Input::Timeout(_), State::Idle) if me.0 == 0 => return Some(Input::Start),
                (Input::Timeout(_), State::Preparing) => *state = State::Decided(Decision::Commit),
                _ => return Some(input),
            }
            None
        }
    });
    assert_eq!(violated(scenario::<Impatient>(1), "goal=violated(AC3)"), Some("AC3"));
}

#[test]
fn a_protocol_that_depends_on_the_attempt_number_of_a_timer_violates_the_runs_property() {
    twist!(GivesUp {
        fn step(_: ProcessId, state: &mut State, input: Event, _: &mut Out) -> Option<Event> {
            if matches!(input, Input::Timeout(timer) if timer.attempt == 200) {
                *state = State::Decided(Decision::Abort);
            }
            Some(input)
        }
    });
    for settings in ["crashes=1", "unbounded=true", "crashes=1 goal=violated(RUNS)"] {
        let job = finished(&check(scenario::<GivesUp>(1), settings));
        let witness = job.witness().expect(settings);
        assert_eq!(witness.property, Some("RUNS"));
        assert!(witness.why.contains("`Timer::attempt`"), "{}", witness.why);
    }
}

#[test]
fn a_search_is_inconclusive_if_an_invalid_effect_stopped_a_process() {
    // The coordinator is stopped at once, so nothing else ever happens.
    twist!(Stopped {
        fn step(me: ProcessId, _: &mut State, input: Event, out: &mut Out) -> Option<Event> {
            if me.0 == 0 {
                out.disarm(9);
            }
            Some(input)
        }
    });
    for settings in [
        "goal=blocked",
        "goal=blocked async=true",
        "goal=undecided",
        "goal=commit",
        "goal=diverged",
        "goal=in_doubt(p1)",
        "goal=violated(AC1)",
        "goal=violated(AC1) unbounded=true",
    ] {
        let search = finished(&check(scenario::<Stopped>(1), settings)).report().check.search;
        assert_eq!(search.result, SearchResult::Limit, "{settings}");
        assert!(search.sentence.contains("`violated(RUNS)`"), "{}", search.sentence);
    }
    let rows = finished(&check(scenario::<Stopped>(1), "goal=safety")).report().check.properties;
    assert_eq!((&*rows[0].id, rows[0].result), ("RUNS", PropertyResult::Violated));
    assert!(rows.iter().all(|it| it.result != PropertyResult::Holds), "{rows:?}");

    for settings in ["goal=blocked", "goal=diverged crashes=1", "goal=violated(AC1) unbounded=true"]
    {
        assert_eq!(result(scenario::<Unchanged>(1), settings), SearchResult::None, "{settings}");
    }
}

#[test]
fn a_protocol_that_reports_no_decision_violates_termination() {
    twist!(Silent {
        fn status(status: &mut Status) {
            status.outcome_status = OutcomeStatus::NotInvolved;
        }
    });
    assert_eq!(violated(scenario::<Silent>(1), ""), Some("AC5"));
}

#[test]
fn a_participant_that_voted_yes_counts_as_blocked_even_if_it_reports_not_involved() {
    twist!(Denies {
        fn status(status: &mut Status) {
            if status.outcome_status == OutcomeStatus::InDoubt {
                status.outcome_status = OutcomeStatus::NotInvolved;
            }
        }
    });
    let job = finished(&check(scenario::<Denies>(1), "crashes=1 goal=blocked"));
    let trace = simulate(&job.witness().expect("a crash blocks it").scenario);
    assert_eq!(trace.blocked_at(trace.len()).len(), 1);
}

#[test]
fn the_search_of_a_protocol_whose_log_grows_forever_is_inconclusive() {
    twist!(LogsRetries {
        fn step(_: ProcessId, state: &mut State, input: Event, out: &mut Out) -> Option<Event> {
            if matches!((&input, state), (Input::Timeout(_), State::Ready)) {
                out.force(Record::Prepared);
            }
            Some(input)
        }
    });
    let job = finished(&check(scenario::<LogsRetries>(1), "crashes=1").goal_only());
    assert_eq!(job.report().check.search.result, SearchResult::Limit);
}
