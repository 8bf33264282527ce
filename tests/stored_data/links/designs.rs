//! Links to runs of service designs. Add lines to `designs.jsonl`, but never change one.

use coordinator_core::{
    design::{DesignReport, DesignResult, check},
    scenario::{Link, Scenario},
    simulate::{design_scenario, simulate},
};
use coordinator_design::{Design, Ruling, pattern_source};
use serde_json::{Value, json};

#[test]
fn frozen_designs_keep_their_runs_and_verdicts() {
    for line in include_str!("designs.jsonl").lines() {
        let frozen: Value = serde_json::from_str(line).unwrap();
        let field = |key: &str| frozen[key].as_str().unwrap();
        let name = field("name");
        let Link { scenario, check: digest, .. } = Link::parse(field("link")).expect(name);
        assert_eq!(Scenario::from_json(&frozen["file"].to_string()).expect(name), scenario);
        assert_eq!(Scenario::from_text(field("text")).expect(name), scenario);

        let trace = simulate(&scenario);
        assert_eq!(Some(trace.digest()), digest, "{name}");
        let (design, run) = (scenario.design().unwrap(), trace.design_run().unwrap());
        let status = |rule| format!("{:?}", run.status(rule, trace.len())).to_lowercase();
        let in_run: Vec<_> = (0..design.rules().len()).map(status).collect();
        assert_eq!(json!(in_run), frozen["in_run"], "{name}");
        let rules = check(design.source()).expect(name).rules;
        let in_check: Vec<_> = rules.iter().map(|it| it.result).collect();
        assert_eq!(json!(in_check), frozen["in_check"], "{name}");
    }
}

#[test]
fn a_finding_that_does_not_replay_gets_no_link_and_is_no_pass() {
    let design = Design::parse(pattern_source("outbox-dual-write").unwrap()).unwrap();
    let mut search = design.search().unwrap();
    assert_eq!(DesignReport::of(&design, &search).result, DesignResult::Broken);
    let Ruling::Broken(witness) = &mut search.rules[1] else { panic!("no order is lost") };
    witness.moves.clear();
    let report = DesignReport::of(&design, &search);
    assert_eq!(report.result, DesignResult::Undecided);
    assert_eq!(report.rules[1].counterexample, None);
    assert_eq!(report.doubts[0].line, Some(report.rules[1].line));
    assert_eq!(report.run.scenario(), Some(design_scenario(&design)));
}
