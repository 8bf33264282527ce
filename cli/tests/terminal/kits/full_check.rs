//! The full check of the programs that `program new` writes, with and without assumptions.

use std::fs;

use serde_json::json;

use super::{Instance, Project, validate};
use crate::heard::{Heard, say};

fn check(project: &Project, flags: &[&str]) -> Heard {
    let start = project.build();
    let start: Vec<_> = start.iter().map(String::as_str).collect();
    say(&[&["program", "check", "--reply-timeout", "120"], flags, &["--"], &start].concat())
}

/// Checks the example, and then declares an assumption and a retriable step with these edits.
pub(super) fn check_starter(language: &'static str, edits: &[(&str, &str)]) {
    let project = Project::new(language, "full-check");
    check(&project, &["--strict"]).exits(0);

    let source = fs::read_to_string(project.main()).unwrap();
    let declared = edits.iter().fold(source, |source, (old, new)| source.replace(old, new));
    fs::write(project.main(), declared).unwrap();

    let greeting = Instance::start(&project.build()).exchange(&json!({ "hello": 1 }));
    assert_eq!(greeting["assume"], json!(["no crashes"]));
    assert_eq!(greeting["retriable"], json!([2]));
    assert_eq!(validate(&[&format!("< {greeting}")]), [true]);
    check(&project, &[]).is_refused_with(&["`retriable` is allowed only in a saga"]);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_python_starter_passes_and_can_declare_assumptions() {
    check_starter("python", &[("judge=", r#"assume=["no crashes"], retriable=[2], judge="#)]);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_javascript_starter_passes_and_can_declare_assumptions() {
    check_starter("javascript", &[("judge:", "assume: ['no crashes'], retriable: [2], judge:")]);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_rust_starter_passes_and_can_declare_assumptions() {
    let options = "source!() }, coordinator::Options {
        assume: &[coordinator::Assumption::NoCrashes], retriable: &[2], ignores_repeats: false,";
    let edits = [("serve(&Program", "coordinator::serve_with(&Program"), ("source!(),", options)];
    check_starter("rust", &edits);
}
