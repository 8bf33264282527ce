//! 2PC, exported from this run: `#/play/2pc-log-lost`.

use coordinator_core::{
    goal::{Expression, TraceCursor},
    scenario::Scenario,
    simulate::simulate,
};

const RUN: &str = r"protocol: 2pc
participants: 2
just after C's 3rd message: crash C
just after C's 3rd message: C loses its log
at tick 200: recover C
";

#[test]
fn run_has_the_expected_outcome() {
    let run = Scenario::from_text(RUN).expect("it is a run");
    let trace = simulate(&run);
    let end = TraceCursor::at_end(&trace);
    let check = |condition: &str| {
        let condition = Expression::parse(condition, &run).expect("it is a condition");
        assert!(condition.holds(&end), "{}", condition.sentence(&trace.setup));
    };
    check("decided(commit) by C");
    check("decided(commit) by p1");
    check("decided(abort) by p2");
    check("not blocked");
    check("violated(AC1)");
}
