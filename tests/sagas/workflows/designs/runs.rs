//! Single runs of designs, and the general entry points that can receive one.

use coordinator_design::{Assumption, Design, SearchLimits, pattern_source};
use coordinator_engine::{
    analysis::verdict::{Monitor, Ruling, Verdict},
    explore::{Query, explore, shrink},
    goal::{Expression, TraceCursor},
    scenario::{Draft, Link, Scenario},
    simulate::{design_scenario, simulate, steer, witness_scenario},
    trace::{End, RuleStatus, Trace},
};
use coordinator_explain::{
    batch::{Batch, FaultRates},
    compare::{Under, as_variant, measures},
    job::Job,
    report::{Played, Run},
};
use coordinator_protocols::protocol::Convention;

use super::assert_round_trips;

pub(super) const PING: &str = r#"design 1 "Ping"
role C {
  saved gave_up = false
  once "ask" { call ASK to s1 else { gave_up = true }; publish TELL to s1 }
}
role s1 {
  saved asked = 0, told = 0
  on ASK { asked += 1 }
  on TELL { told += 1 }
}
eventually "Told": s1.told > 0
"#;

fn with(scenario: &Scenario, lines: &str) -> Trace {
    let calm = Draft { interventions: Vec::new(), ..scenario.draft() }.build().unwrap();
    let scenario = Scenario::from_text(&format!("{}\n{lines}", calm.to_text())).unwrap();
    assert_round_trips(&scenario);
    let trace = simulate(&scenario);
    assert_eq!(trace.refused, [], "{lines}");
    trace
}

pub(super) fn run(source: &str, lines: &str) -> Trace {
    with(&design_scenario(&Design::parse(source).unwrap()), lines)
}

pub(super) fn finding(source: &str) -> Scenario {
    let design = Design::parse(source).unwrap();
    let mut rules =
        design.search(SearchLimits::default(), &mut |_| {}).unwrap().rules.into_iter().enumerate();
    let found = rules.find_map(|(rule, ruling)| match ruling {
        coordinator_design::Ruling::Broken(it) => Some(witness_scenario(&design, rule, &it)),
        _ => None,
    });
    found.unwrap().unwrap()
}

fn ruling(trace: &Trace, id: &str) -> Ruling {
    Verdict::at(trace, trace.len()).property(id).unwrap().ruling
}

#[test]
fn a_run_carries_on_after_each_fault() {
    use RuleStatus::{Broken, Holds, Pending};
    for (lines, values, status) in [
        ("", "false 1 1", Holds),
        ("after step 2: drop the 1st ASK from C to s1", "true 0 1", Holds),
        ("after step 2: duplicate the 1st ASK from C to s1", "false 1 1", Holds),
        ("after step 2: delay the 1st ASK from C to s1 by 59 ticks", "false 1 1", Holds),
        ("after step 2: delay the 1st ASK from C to s1 by 500 ticks", "true 1 1", Holds),
        ("after step 3: the latest handler of s1 crashes", "true 0 1", Holds),
        ("after step 5: drop the 1st message from s1 to C", "true 1 1", Holds),
        ("after step 7: drop the 1st TELL from C to s1", "false 1 1", Holds),
        ("after step 7: duplicate the 1st TELL from C to s1", "false 1 2", Holds),
        ("just after s1's 2nd log write: crash s1\nat tick 900: recover s1", "false 1 2", Holds),
        ("just after s1's 2nd log write: crash s1", "false 1 1", Pending),
        ("cut the network from C to s1", "true 0 0", Pending),
        ("cut the network from C to s1\nat tick 900: heal the network", "true 0 1", Holds),
        ("after step 2: crash C", "false 1 0", Pending),
        ("after step 2: crash C\nat tick 900: recover C", "false 1 0", Broken),
    ] {
        let trace = run(PING, lines);
        let run = trace.design_run().unwrap();
        let found: Vec<_> =
            run.values(trace.len()).concat().iter().map(ToString::to_string).collect();
        assert_eq!((&*found.join(" "), run.status(0, trace.len())), (values, status), "{lines}");
        assert_eq!((run.status(0, trace.len() - 1), run.contradiction()), (Pending, None));
    }
}

#[test]
fn a_fault_that_an_assumption_rules_out_is_recognised() {
    use Assumption::{NoCrashes, NoDuplicates, NoLateCalls, NoTimeouts};
    for (words, lines, expected) in [
        ("crashes", "after step 2: crash s1", (1, NoCrashes)),
        ("timeouts", "after step 2: drop the 1st ASK from C to s1", (0, NoTimeouts)),
        ("late calls", "after step 2: crash C", (0, NoLateCalls)),
        (
            "late calls",
            "after step 2: delay the 1st ASK from C to s1 by 60 ticks",
            (0, NoLateCalls),
        ),
        ("duplicates", "after step 7: duplicate the 1st TELL from C to s1", (1, NoDuplicates)),
    ] {
        let trace = run(&PING.replace("role C", &format!("assume no {words}\nrole C")), lines);
        assert_eq!(
            trace.design_run().unwrap().contradiction().map(|it| (it.1, it.2)),
            Some(expected)
        );
    }
}

#[test]
fn one_handler_dies_while_another_lives() {
    let scenario = finding(
        r#"design 1 "Alone"
        role Api {
          saved lost = false
          once "outer" { assume no timeouts; call INNER to Api else { lost = true } }
          on INNER { return }
        }
        always "Answered": not Api.lost"#,
    );
    assert!(scenario.to_text().contains("the latest handler of Api crashes"));
    let outer = with(&scenario, "after step 3: handler 2 of Api crashes, counting from the latest");
    assert_eq!(ruling(&outer, "ALWAYS"), Ruling::Holds);
}

#[test]
fn a_may_job_survives_moving_the_crash() {
    let scenario = finding(pattern_source("outbox-dual-write").unwrap());
    for (step, expected) in [(1, Ruling::Holds), (2, Ruling::Violated), (3, Ruling::Holds)] {
        let trace = with(
            &scenario,
            &format!("after step {step}: crash Orders\nat tick 90: recover Orders"),
        );
        assert_eq!(ruling(&trace, "EVENTUALLY"), expected);
        assert_eq!(trace.messages.is_empty(), step == 2);
    }
}

#[test]
fn endless_growth_and_runtime_errors_end_a_run_without_a_pass() {
    for (value, runs) in [("n + 1", Ruling::Holds), ("min({n} - n)", Ruling::Violated)] {
        let source = format!(
            r#"design 1 "T" role A {{ saved n = 0 every "go" {{ n = {value} }} }} eventually "E": A.n >= 0"#
        );
        let trace = run(&source, "");
        assert_eq!(
            (trace.end, ruling(&trace, "RUNS"), ruling(&trace, "EVENTUALLY")),
            (End::StepLimit, runs, Ruling::Pending)
        );
    }
}

#[test]
fn a_file_can_hold_a_bare_source_and_explains_what_it_cannot_hold() {
    let text = format!(
        "protocol: design\nparticipants: 2\nprogram:\n    {}\n",
        PING.replace('\n', "\n    ")
    );
    let scenario = Scenario::from_text(&text).unwrap();
    let trace = simulate(&scenario).with_shop_names();
    assert_eq!(trace.setup.display_names(trace.setup.workers()), "C and s1");
    let error = |text: &str| Scenario::from_text(text).unwrap_err().to_string();
    assert!(
        error(&format!("{text}at tick 1: C loses its log"))
            .contains("only network faults and crashes")
    );
    assert!(
        error(&scenario.to_text().replace("\"design\":1", "\"design\":2"))
            .contains("newer release")
    );
}

#[test]
fn general_entry_points_judge_the_rules_or_refuse() {
    let scenario = finding(pattern_source("outbox-dual-write").unwrap());
    let trace = simulate(&scenario);
    for refusal in
        [explore(&Query::new(scenario.clone())).err(), Job::check(scenario.clone()).start().err()]
    {
        assert!(refusal.unwrap().to_string().contains("design check"));
    }
    assert!(steer(&scenario, &[]).is_err());
    assert_eq!(Monitor::at(&trace, trace.len()).broken(&trace.setup), Some("EVENTUALLY"));
    let goal = Expression::parse("violated and violated(EVENTUALLY) and holds(RUNS)", &scenario);
    assert!(goal.unwrap().holds(&TraceCursor::at_end(&trace)));
    assert!(Expression::parse("holds(AC1)", &scenario).is_err());
    assert_eq!(shrink(&scenario), scenario);
    assert!(Under::new(&scenario, &as_variant(&scenario, "2pc").unwrap()).is_ok());

    let rates = FaultRates { lost: 300, crashed: 900, recover_after: Some(20) };
    let calm = design_scenario(scenario.design().unwrap());
    let tally = Batch::new(&calm, rates, Convention::RStar).unwrap().statistics(0..60).tally;
    assert!(tally.endings.is_empty() && tally.violated.keys().eq(["EVENTUALLY"]));

    let played = Played::new(Link::new(scenario)).unwrap();
    let Run { properties, decisions, measures: costs, .. } = Run::of(&played);
    assert_eq!((costs.messages, costs.forced_writes), (0, 1));
    let text = format!("{properties:?} {decisions:?} {:?}", measures(&[&trace], Convention::RStar));
    for word in ["saga", "commit", "undecided", "all or nothing", "AC1"] {
        assert!(!text.contains(word), "{text}");
    }
}
