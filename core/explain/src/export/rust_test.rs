//! Exports a run as a Rust test that asserts its outcome, for bug reports and regression suites.

use alloc::{format, string::String, vec::Vec};
use core::fmt::Write;

use crate::story::Ending;
use coordinator_engine::{analysis::verdict::Verdict, scenario::Link, trace::Trace};
use coordinator_protocols::protocol::Decision;

/// Writes a test that asserts the [`crate::goal`] conditions that hold at the end of the run.
pub(super) fn rust_test(trace: &Trace) -> String {
    let scenario = &trace.scenario;
    let run = scenario.to_text();
    let mut text = String::new();
    let mut line = |line: &str| {
        // Writing to a string cannot fail.
        let _ = writeln!(text, "{line}");
    };

    let name = scenario.info().variant_of(&scenario.options).name;
    let name: String = name.chars().flat_map(super::printable).collect();
    line(&if scenario.protocol.is_custom() {
        format!(
            "//! {name}. Text cannot name a custom protocol, so build `run` with `Draft` before you run this test."
        )
    } else {
        format!("//! {name}, exported from this run: `{}`.", Link::new(scenario.clone()).address())
    });

    let is_design = trace.design_run().is_some();
    line(if is_design { DESIGN_HEAD } else { HEAD });
    line(&format!("const RUN: &str = {};\n", literal(&run)));
    line(TEST);
    if is_design {
        // A goal cannot name a design's rules.
        line(&format!(
            "    assert_eq!(Ending::of_run(&trace), Ending::{:?});",
            Ending::of_run(trace)
        ));
    } else {
        line(CHECK);
        for condition in conditions(trace) {
            line(&format!("    check(\"{condition}\");"));
        }
    }

    line("}");
    text
}

/// Returns a string literal for a text, which is a raw one if rustc accepts that.
fn literal(text: &str) -> String {
    let needs_escape =
        |it: char| (it.is_control() && !matches!(it, '\n' | '\t')) || super::changes_direction(it);
    let mut marks = (0..=u8::MAX).map(|count| "#".repeat(count.into()));
    match marks.find(|mark| !text.contains(&format!("\"{mark}"))) {
        Some(mark) if !text.contains(needs_escape) => format!("r{mark}\"{text}\"{mark}"),
        _ => format!("{text:?}"),
    }
}

const HEAD: &str = "
use coordinator_core::{
    goal::{Expression, TraceCursor},
    scenario::Scenario,
    simulate::simulate,
};
";

const DESIGN_HEAD: &str = "
use coordinator_core::{scenario::Scenario, simulate::simulate, story::Ending};
";

const TEST: &str = r#"#[test]
fn run_has_the_expected_outcome() {
    let run = Scenario::from_text(RUN).expect("it is a run");
    let trace = simulate(&run);"#;

const CHECK: &str = r#"    let end = TraceCursor::at_end(&trace);
    let check = |condition: &str| {
        let condition = Expression::parse(condition, &run).expect("it is a condition");
        assert!(condition.holds(&end), "{}", condition.sentence(&trace.setup));
    };"#;

/// Returns conditions for the run's decisions, blocked processes and violations.
fn conditions(trace: &Trace) -> Vec<String> {
    let verdict = Verdict::at(trace, trace.len());
    let name = |id| trace.setup.name(id);
    let decided = trace.setup.ids().zip(&verdict.decisions).filter_map(|(id, decision)| {
        let decision = match (*decision)? {
            Decision::Commit => "commit",
            Decision::Abort => "abort",
        };
        Some(format!("decided({decision}) by {}", name(id)))
    });

    let blocked: Vec<_> = verdict.blocked.into_iter().map(name).collect();
    let blocked = if blocked.is_empty() {
        "not blocked".into()
    } else {
        format!("blocked({})", blocked.join(", "))
    };

    let violated = verdict.violated();
    let violated =
        violated.map_or_else(|| "not violated".into(), |it| format!("violated({})", it.id));

    decided.chain([blocked, violated]).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use coordinator_engine::{
        goal::{Expression, TraceCursor},
        scenario::LIBRARY,
        simulate::simulate,
    };

    #[test]
    fn every_condition_holds_of_its_run() {
        for entry in LIBRARY {
            let trace = simulate(&entry.scenario());
            for condition in conditions(&trace) {
                let read = Expression::parse(&condition, &trace.scenario);
                let read =
                    read.unwrap_or_else(|error| panic!("{}: {condition}: {error}", entry.id));
                assert!(read.holds(&TraceCursor::at_end(&trace)), "{}: {condition}", entry.id);
            }
        }
    }
}
