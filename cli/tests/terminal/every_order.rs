//! A passing check covers every order of events, and never contradicts the run that it was given.
#![cfg(test)]

use coordinator_engine::{
    registry::ProtocolId,
    scenario::{Draft, Environment, entry},
};

use crate::{
    heard::{Heard, command, say, say_with},
    strict::{BROKEN, assert_verdicts},
};

const START_RACE: &str = include_str!("../../../tests/protocols/verdicts/wrong/start-race.lab");
const EARLY_FLUSH: &str = include_str!("../../../tests/protocols/verdicts/wrong/early-flush.lab");

/// Two processes are pre-committed and two pre-aborted, and a majority is three.
const TIE: &str = "protocol: 3pc-quorum
participants: 3
just after C's 6th message: cut the network between C and p1, p2, p3
at tick 160: crash p3
at tick 205: heal the network
at tick 215: recover p3";
/// Two of three processes are pre-committed, so a second election would commit.
const OUT_OF_ELECTIONS: &str = "protocol: 3pc-quorum
participants: 2
just after C's 4th message: cut the network between C and p1, p2
at tick 35: crash p1
at tick 200: recover p1
at tick 300: crash p1
at tick 440: recover p1
at tick 440: heal the network
once the 1st ACK from p1 to C is in flight: drop the 1st ACK from p1 to C";

fn check(input: &str, flags: &str) -> Heard {
    let words = ["check", "-", "--json"].into_iter().chain(flags.split_whitespace());
    say_with(&words.collect::<Vec<_>>(), input)
}

fn is_reachable(input: &str, goal: &str) -> bool {
    say_with(&["check", "-", "--json", "--goal", goal], input).json()["result"] == "found"
}

#[test]
fn check_finds_a_race_between_the_start_handlers_of_different_processes() {
    check(START_RACE, "--participants 2 --work-failures 0").finds("RELEASE");

    // The slow service now applies its step after the saga has been cancelled.
    let late = START_RACE.replace("force hold(n); perform", "if n == 1 { force did(n) }; perform");
    let late = late
        .replace("for s in services { force free(count(before(s, services))) }", "force undid(1)");
    let late = late.replace("  did(step", "  undid(step: number): settles\n  did(step");
    check(&late, "--participants 2 --work-failures 0 --unbounded").finds("S4");
}

#[test]
fn check_finds_a_vote_that_overtakes_its_log_write_on_a_shared_machine() {
    let run =
        "protocol: 2pc\nmistake: m1\ncolocated: yes\ninitiator: participant\nvotes: yes, read";
    check(run, "--crashes 1 --recoveries 1").finds("AC1");
}

#[test]
fn a_participant_can_commit_before_the_coordinator_only_if_commit_is_sent_before_logging() {
    let run = "protocol: 2pc-pc\nparticipants: 2\nmistake: m2";
    let correct = "protocol: 2pc-pc\nparticipants: 2";
    for goal in [
        "decided(commit) by p1 and not decided(commit) by C",
        "state(p1) = COMMITTED and state(C) = WAIT",
    ] {
        assert!(is_reachable(run, goal) && !is_reachable(correct, goal), "{goal}");
    }
}

#[test]
fn a_prepare_record_written_before_the_local_work_does_not_make_that_work_durable() {
    for grain in ["effect", "step"] {
        let flags =
            format!("--participants 1 --crashes 1 --recoveries 1 --goal safety --grain {grain}");
        check(EARLY_FLUSH, &flags).finds("AC3");

        let swapped = EARLY_FLUSH.replace("append prepare; perform prepare", "perform prepare");
        let swapped =
            swapped.replace("on prepare yes { send", "on prepare yes { append prepare; send");
        assert_eq!(check(&swapped, &flags).property("AC3")["result"], "holds");
    }
}

#[test]
fn one_service_may_log_a_step_as_done_while_another_service_refuses_the_same_step() {
    let source = r#"lab 1
protocol "Two try one step"
judge saga
records { did(step: number): applies }
role orchestrator { states { RUNNING: undecided } }
role service {
  states { RUNNING }
  on start { perform step(0) }
  on step done { force did(0) }
  ignore step refused, step failed
}"#;
    let run = say_with(&["run", "-", "--votes", "yes,no", "--json"], source);
    assert_eq!(run.property("S7")["ruling"], "holds");

    let careless =
        source.replace("ignore step refused,", "on step refused { force did(0) }\n ignore");
    check(&careless, "--votes yes,no --crashes 0").finds("S7");
}

#[test]
fn quorum_3pc_violates_termination_on_a_tie_but_not_when_it_runs_out_of_elections() {
    let run = |text| say_with(&["run", "-", "--json"], text);
    assert_eq!(run(TIE).exits(1).property("AC5")["ruling"], "violated");
    assert_eq!(run(OUT_OF_ELECTIONS).exits(0).property("AC5")["ruling"], "pending");
}

#[test]
fn an_enabled_mistake_fails_the_full_check_but_not_a_single_search_that_cannot_expose_it() {
    let with = |flags: &str| {
        let words = ["check", "2pc", "--participants", "2", "--with", "mistake: m7"];
        say(&words.into_iter().chain(flags.split_whitespace()).collect::<Vec<_>>())
    };
    assert_verdicts("m7", BROKEN, with);
    with("--crashes 1 --recoveries 1 --rivals 1 --json").finds("ISO");

    let out = with("--crashes 1 --recoveries 1").exits(0).out;
    assert!(out.contains("This was a single search"), "{out}");
}

#[test]
fn a_mistake_that_needs_an_early_timeout_fails_the_full_check_but_not_a_synchronous_search() {
    for mistake in ["m14", "m17"] {
        let run = format!("protocol: saga-orchestrated\nparticipants: 2\nmistake: {mistake}");
        check(&run, "").exits(1);
        check(&run, "--strict --timing sync").exits(0);
    }
}

#[test]
fn the_full_check_exposes_each_mistake() {
    let mut exposed = 0;
    let unnamed = ProtocolId::variant("3pc-course-abort").unwrap();
    let unnamed = unnamed.0.mistakes(unnamed.0.info().options_of(unnamed.1));
    for mistake in ProtocolId::all().flat_map(|it| it.info().mistakes).chain(unnamed) {
        let example = entry(mistake.scenario).unwrap().scenario();
        let calm =
            Draft { interventions: vec![], environment: Environment::default(), ..example.draft() };
        let report = check(&calm.build().unwrap().to_json(), "").exits(1).json();
        let run = say(&["run", report["link"].as_str().unwrap(), "--json"]);
        assert_eq!(run.property(mistake.breaks.code())["ruling"], "violated", "{}", mistake.id);
        exposed += 1;
    }
    assert!(exposed > 25, "{exposed}");
}

#[test]
fn a_goal_that_names_a_state_of_another_role_is_an_error() {
    for (input, slip, own) in [
        ("protocol: 3pc\nparticipants: 1", "state(p1) = END", "down(p1) and state(C) = END"),
        (EARLY_FLUSH, "state(p1) = WAIT", "down(p1) and state(C) = WAIT"),
    ] {
        let unreached = |goal, flags: &[&str]| {
            say_with(&[&["check", "-", "--expect", "none", "--goal", goal], flags].concat(), input)
        };
        unreached(slip, &[]).is_refused_with(&["p1 has no state "]);
        unreached(own, &[]).exits(0);

        let negated = format!("not {slip}");
        say_with(&["check", "-", "--expect", "found", "--goal", &negated], input).exits(2);
    }
}

#[test]
fn a_synchronous_search_says_that_it_can_miss_simultaneous_timeouts() {
    let run = "protocol: saga-orchestrated\nvotes: fail\nsagas: 2\nretries: 0\nstock: 0";
    let goal = "state(O1) = COMPENSATING and state(O2) = COMPENSATING";
    let search = |timing| say_with(&["check", "-", "--goal", goal, "--timing", timing], run).out;
    let limit = "simultaneous timeouts are not all covered";

    let out = search("sync");
    assert!(!out.starts_with("Reachable") && out.contains(limit), "{out}");
    let out = search("async");
    assert!(out.starts_with("Reachable") && !out.contains(limit), "{out}");
}

#[test]
fn a_report_claims_every_order_of_events_only_if_the_search_covered_every_order() {
    let claims = |input, flags| {
        let report = check(input, &format!("--participants 1 --goal down {flags}")).json();
        report["covered"].as_str().unwrap().contains("in every order of events")
    };
    assert!(!claims("protocol: 2pc", ""));
    assert!(claims("protocol: 2pc", "--timing async") && claims(EARLY_FLUSH, ""));
}

#[test]
fn a_search_that_misses_a_goal_reports_the_input_run_if_that_reaches_it() {
    let run = "protocol: saga-orchestrated\nvotes: fail\nsagas: 2\nretries: 0";
    let goal = "state(O1) = COMPENSATING and state(O2) = COMPENSATING";

    // A fault after the goal has been reached is no excuse.
    for run in [run, &format!("{run}\nat tick 500: crash s1")] {
        say_with(&["run", "-", "--assert", &format!("ever ({goal})")], run).exits(0);
        let out = say_with(&["check", "-", "--goal", goal, "--expect", "none"], run).exits(1).out;
        assert!(out.starts_with("The given run reaches the goal"), "{out}");
    }

    let early = "protocol: 2pc\nparticipants: 1\nwork-ticks: 100";
    assert_eq!(check(early, "--goal abort").exits(0).json()["result"], "found");
    assert_eq!(check(early, "--goal abort --timing async").json()["result"], "found");
}

#[test]
fn a_goal_is_found_if_the_input_run_reaches_it_with_more_faults_than_the_search_allows() {
    for (run, goal) in [
        ("2pc-coordinator-crash", "blocked"),
        ("2pc-coordinator-crash", "locks-orphaned"),
        ("2pc-coordinator-crash", "down(C)"),
        ("m1", "abort"),
        ("m30", "blocked"),
    ] {
        let words = ["check", run, "--goal", goal, "--expect", "none"];
        let out = say(&words).exits(1).out;
        assert!(out.starts_with("The given run reaches the goal."), "{out}");
    }

    command("check 2pc-coordinator-crash --goal down(p1) --expect none --strict").exits(0);
}

#[test]
fn the_input_run_counts_as_reaching_undecided_or_blocked_only_if_it_cannot_finish() {
    assert_eq!(check(TIE, "--goal undecided").json()["result"], "found");
    check(OUT_OF_ELECTIONS, "--goal undecided --expect none --strict").exits(0);

    // This saga ends, although it keeps a reservation forever.
    command("check course-19-3-4-as-taught --goal blocked --expect none --strict").exits(0);
}
