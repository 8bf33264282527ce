//! A run of a design claims only what it establishes, and takes bounded work.

use coordinator_design::pattern_source;
use coordinator_engine::{analysis::verdict::Verdict, scenario::Scenario, simulate::simulate};
use coordinator_explain::{
    batch::{self, Batch, FaultRates},
    compare::measures,
    design::check,
    story::{CrashMap, Ending, Explanation, MovedCrash},
};
use coordinator_protocols::protocol::Convention;

use super::{
    assert_round_trips,
    runs::{PING, finding, run},
};

fn titled(body: &str) -> String {
    format!("design 1 \"T\" {body}")
}

fn numbers(count: u32) -> String {
    format!("{:?}", (0..count).collect::<std::collections::BTreeSet<_>>())
}

#[test]
fn a_rule_that_is_true_throughout_a_cycle_is_not_broken_by_it() {
    let source = titled(
        r#"role A { saved n = 0 every "go" { either { n = 0 } or { n = 1 } } } eventually "E": A.n == 0"#,
    );
    assert_eq!(Ending::of_run(&run(&source, "")), Ending::Unknown);
    assert_eq!(Ending::of_run(&simulate(&finding(&source))), Ending::Violated);
}

#[test]
fn a_verdict_and_a_comparison_say_why_a_run_proves_nothing() {
    let risky = titled(
        r#"role A { saved n = 0 every "go" when n == 0 { either { n = 0 } or { n = 1 } } } eventually "E": A.n == 0"#,
    );
    let assuming = PING.replace("role C", "assume no crashes role C");
    for (source, lines, reason) in [
        (PING, "after step 2: crash C", "C is still down"),
        (PING, "cut the network from C to s1", "the network is still cut"),
        (&risky, "", "another order or branch"),
        (&assuming, "after step 2: crash C\nat tick 90: recover C", "assumptions of C rule out"),
    ] {
        let trace = run(source, lines);
        for text in [
            Verdict::at(&trace, trace.len()).property("EVENTUALLY").unwrap().why.clone(),
            Explanation::of(&trace).outcome,
            format!("{:?}", measures(&[&trace], Convention::RStar)),
        ] {
            assert!(text.contains(reason), "{text}");
        }
    }
}

#[test]
fn a_batch_keeps_to_the_assumptions_and_counts_undecided_runs() {
    let rates = FaultRates { lost: 300, crashed: 700, recover_after: None };
    let calm = run(&PING.replace("role C {", "role C { assume no crashes, no timeouts"), "");
    let batch = Batch::new(&calm.scenario, rates, Convention::RStar).unwrap();
    assert!((0..30).all(|seed| batch.run(seed).design_run().unwrap().contradiction().is_none()));
    let undecided = batch.statistics(0..30).tally.endings[&batch::Ending::Open];
    assert_eq!(Ending::of_run(&batch.run(undecided.seed)), Ending::Unknown);
}

#[test]
fn an_added_crash_leaves_a_finding_its_own_restart() {
    let trace = simulate(&finding(pattern_source("outbox-dual-write").unwrap()));
    let map = CrashMap::of(&trace, "Orders", true).unwrap();
    assert_eq!(map.moments[0].result, Ending::Violated, "{map}");
    assert!(map.moments.iter().all(|it| it.result != Ending::Unknown), "{map}");
}

#[test]
fn the_crash_of_one_handler_can_be_moved() {
    let trace = simulate(&finding(&titled(
        r#"assume no timeouts role A { saved lost = false
        once "go" { call INNER to A else { lost = true } } on INNER { return } } always "R": not A.lost"#,
    )));
    let moved = MovedCrash::of(&trace).unwrap();
    let broken = moved.map().unwrap().moments.into_iter().filter(|it| it.result != Ending::Holds);
    assert!(broken.map(|it| it.step).eq([moved.step()]));
    assert_eq!(simulate(&moved.scenario(moved.step()).unwrap()).events, trace.events);
}

#[test]
fn a_finding_replays_among_many_possible_jobs() {
    let ids = numbers(17);
    finding(&titled(&format!(
        r#"role A {{ saved n = 0 may "go" for a in {ids}, b in {ids} {{ n = 1 }} }} always "R": A.n == 0"#
    )));
}

#[test]
fn a_finding_that_is_too_long_says_so() {
    let report = check(&titled(
        r#"assume no crashes role A { saved a = 0, b = 0, c = 0
        every "go" { transaction { a += 1; if a == 12 { a = 0; b += 1 }; if b == 12 { b = 0; c += 1 } } } }
        always "R": A.c < 12"#,
    ));
    let doubt = &report.unwrap().doubts[0].sentence;
    assert!(doubt.contains("over 2000 steps"), "{doubt}");
}

#[test]
fn odd_role_names_survive_every_stored_form() {
    for (caller, callee) in [("coordinator", "p1"), ("Api", "api"), ("from", "the"), ("To", "From")]
    {
        assert_round_trips(&finding(&titled(&format!(
            r#"assume no crashes role {caller} {{ saved n = 0 once "go" {{ call ASK to {callee} else {{ n = 1 }} }} }}
            role {callee} {{ on ASK {{ return }} }} always "R": {caller}.n == 0"#
        ))));
    }
}

#[test]
fn a_schedule_must_fit_its_source() {
    let text = finding(pattern_source("outbox-dual-write").unwrap()).to_text();
    for (old, new) in [
        ("\"handler\":0", "\"handler\":1"),
        ("\"handler\":0", "\"handler\":9"),
        ("\"rule\":1", "\"rule\":2"),
        ("\"cycle\":0", "\"cycle\":9"),
    ] {
        let error = Scenario::from_text(&text.replace(old, new)).unwrap_err().to_string();
        assert!(error.contains("does not fit"), "{error}");
    }
}

#[test]
fn costly_code_ends_a_run_and_its_crash_map_early() {
    let costly =
        |all| format!("{{x in {all} where {{y in {all} where y + 1 in {all}}} == {{}}}} == {{}}");
    let source = |guard: &str, step: &str, rule: &str| {
        titled(&format!(
            r#"role A {{ saved n = 0, all = {} every "go" when {guard} {{ if {step} {{ n += 1 }} }} }} always "R": {rule}"#,
            numbers(80)
        ))
    };
    let traces = [
        source(&costly("all"), "true", "A.n >= 0"),
        source("true", &costly("all"), "A.n >= 0"),
        source("true", "true", &costly("A.all")),
    ]
    .map(|it| run(&it, ""));
    for told in traces.iter().map(Explanation::of) {
        assert!(
            told.result == Ending::Unknown && told.outcome.contains("too much work"),
            "{}",
            told.outcome
        );
    }
    let map = CrashMap::of(&traces[0], "A", true).unwrap();
    assert!(map.stride > 1, "{map}");
}

#[test]
fn a_partition_is_told_once() {
    let beats = Explanation::of(&run(PING, "cut the network between C and s1")).beats;
    assert!(
        beats.iter().any(|it| it.description() == "A partition separates C from s1."),
        "{beats:?}"
    );
}
