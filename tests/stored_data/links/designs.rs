//! Links to runs of service designs.

use coordinator_design::{Design, Ruling, SearchLimits, pattern_source};
use coordinator_engine::simulate::design_scenario;
use coordinator_explain::design::{DesignReport, DesignResult};

#[test]
fn a_finding_that_does_not_replay_gets_no_link_and_is_no_pass() {
    let design = Design::parse(pattern_source("outbox-dual-write").unwrap()).unwrap();
    let mut search = design.search(SearchLimits::default(), &mut |_| {}).unwrap();
    assert_eq!(DesignReport::of(&design, &search).result, DesignResult::Broken);
    let Ruling::Broken(witness) = &mut search.rules[1] else { panic!("no order is lost") };
    witness.moves.clear();
    let report = DesignReport::of(&design, &search);
    assert_eq!(report.result, DesignResult::Undecided);
    assert_eq!(report.rules[1].counterexample, None);
    assert_eq!(report.doubts[0].line, Some(report.rules[1].line));
    assert_eq!(report.run.scenario(), Some(design_scenario(&design)));
}
