//! 3PC, elected termination, as it was played: `#/play/3pc-split-brain`.

use coordinator_core::{
    goal::{Expression, TraceCursor},
    scenario::Scenario,
    simulate::simulate,
};

const RUN: &str = r"protocol: 3pc
participants: 3
just after C's 6th message: cut the network between C, p1 and p2, p3
";

#[test]
fn it_comes_to_the_same_end() {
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
    check("decided(abort) by p3");
    check("not blocked");
    check("violated(AC1)");
}
