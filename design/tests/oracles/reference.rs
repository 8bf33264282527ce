//! Compares the unreduced search with the Python reference in tests/oracles/designs, and the reduced search with the
//! unreduced one, on the patterns and their mutants.
//!
//! `DESIGN_MUTANTS=n` compares that many mutants, in larger searches.

mod reductions;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Debug;
use std::path::Path;
use std::process::{Command, Stdio};
use std::{env, fs};

use coordinator_design::{Design, Doubt, Note, Report, Ruling};
use serde::Deserialize;

/// The reference's limit for a design that is not mutated.
const SEED_STATES: &str = "20000";

#[derive(Deserialize)]
struct Case {
    name: String,
    source: String,
    max_states: usize,
    expected: Result<Expected, Error>,
}

#[derive(Debug, Deserialize)]
struct Error {
    line: u32,
    text: String,
}

#[derive(Debug, Deserialize)]
struct Expected {
    /// The fewest faults that break each rule.
    faults: Vec<Option<usize>>,
    has_doubt: bool,
    has_limit: bool,
    states: usize,
    dead_lines: BTreeSet<u32>,
    never_false: usize,
    was_crowded: bool,
}

/// The class of an agreement, or the description of a difference.
type Comparison = Result<&'static str, String>;

fn same<T: Debug + PartialEq>(subject: &str, found: &T, expected: &T) -> Result<(), String> {
    if found == expected {
        return Ok(());
    }
    Err(format!("{subject}: {found:?}, but the reference has {expected:?}"))
}

fn compare(case: &Case) -> Comparison {
    let design = Design::parse(&case.source).map_err(|mut errors| errors.remove(0));
    // The reference finds a type error only when it runs the code.
    let class = if design.is_ok() { "error in a run" } else { "type error" };
    match (design.and_then(|it| it.search_one_way(case.max_states, false)), &case.expected) {
        (Ok(report), Ok(expected)) => compare_reports(&report, expected),
        (Err(error), Err(expected)) => {
            same("the line of the error", &error.span.at.line, &expected.line)?;
            Ok(class)
        }
        (Err(error), Ok(_)) => Err(format!("the reference has no error: {}", error.message)),
        (Ok(_), Err(error)) => Err(format!("only the reference has an error: {}", error.text)),
    }
}

fn compare_reports(report: &Report, expected: &Expected) -> Comparison {
    same("the fewest faults", &crate::fewest_faults(report), &expected.faults)?;
    for ruling in report.rules.iter().filter(|it| !matches!(it, Ruling::Broken(_))) {
        same("undecided", &matches!(ruling, Ruling::Undecided), &expected.has_doubt)?;
    }
    if expected.faults.iter().all(Option::is_some) {
        return Ok("every rule is broken");
    }
    let has_limit = matches!(report.doubt, Some(Doubt::Limit(_)));
    same("a limit was reached", &has_limit, &expected.has_limit)?;
    let is_broken = expected.faults.iter().any(Option::is_some);
    if has_limit {
        return Ok(if is_broken { "limit: a rule is broken" } else { "limit: inconclusive" });
    }
    same("states", &report.states, &expected.states)?;
    if is_broken || expected.has_doubt {
        return Ok(if is_broken { "complete: a rule is broken" } else { "complete: idle handler" });
    }
    let dead = report.notes.iter().filter(|it| matches!(it, Note::DeadBranch(_)));
    same("branches that never ran", &dead.filter_map(Note::line).collect(), &expected.dead_lines)?;
    let never_false = report.notes.iter().filter(|it| matches!(it, Note::NeverFalse(..)));
    same("rules that were never false", &never_false.count(), &expected.never_false)?;
    let was_crowded = report.notes.iter().any(|it| matches!(it, Note::Crowded));
    same("faults were withheld", &was_crowded, &expected.was_crowded)?;
    Ok("complete: pass")
}

fn compare_all(mutants: &str, mutant_states: &str) {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("design-reference");
    let output = Command::new("python3")
        .arg(concat!(env!("CARGO_MANIFEST_DIR"), "/../tests/oracles/designs/results.py"))
        .args([mutants, SEED_STATES, mutant_states])
        .arg(folder.join("cache"))
        .stderr(Stdio::inherit())
        .output()
        .expect("Python is installed");
    assert!(output.status.success(), "the reference failed");
    let (mut classes, mut differences) = (BTreeMap::<_, usize>::new(), Vec::new());
    for case in serde_json::Deserializer::from_slice(&output.stdout).into_iter::<Case>() {
        let case = case.expect("a result");
        match compare(&case).and_then(|class| Ok([class, reductions::compare(&case)?])) {
            Ok(both) => both.into_iter().for_each(|class| *classes.entry(class).or_default() += 1),
            Err(difference) => {
                let path = folder.join(case.name).with_extension("design");
                fs::write(&path, case.source).expect("a writable folder");
                differences.push(format!("{}: {difference}", path.display()));
            }
        }
    }
    println!("{classes:#?}");
    assert!(differences.is_empty(), "{}", differences.join("\n"));
    assert!(classes.contains_key("complete: pass"), "no pass was compared");
    assert!(classes.contains_key(reductions::PROVED), "no proof by slices was compared");
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_reference_agrees() {
    match env::var("DESIGN_MUTANTS") {
        Ok(mutants) => compare_all(&mutants, "3000"),
        Err(_) => compare_all("90", "300"),
    }
}
