//! Mistakes that the kits of compiled languages report.

use std::fs;

use super::Project;
use crate::heard::say;

/// Edits an example, and returns the line of the first edit and the output of a run that ends with `status`.
pub(super) fn run_edited(
    project: &Project,
    edits: &[(&str, &str)],
    status: i32,
) -> (usize, String) {
    let source = fs::read_to_string(project.main()).unwrap();
    let line = source.split_once(edits[0].0).unwrap().0.matches('\n').count() + 1;
    let source = edits.iter().fold(source, |text, (old, new)| text.replacen(old, new, 1));
    fs::write(project.main(), source).unwrap();
    let heard = say(&["program", "run", "--reply-timeout", "120", "--", &project.build()[0]]);
    let heard = heard.exits(status);
    (line, heard.out + &heard.err)
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_rust_kit_reports_fields_that_are_not_saved_and_handlers_that_are_never_called() {
    let project = || Project::new("rust", "fields");
    let field = "    yes: BTreeSet";
    let unused = "    fn abort(";
    let nested = ("cx.arm(\"votes\")", "self.last = Some(None)");
    for (edits, message) in [
        (&[(field, "    #[serde(skip)] yes: BTreeSet")][..], "serde skips the field `yes`"),
        (&[(field, "    last: Option<Option<u8>>, yes: BTreeSet"), nested], "the field `last`"),
    ] {
        let (line, text) = run_edited(&project(), edits, 2);
        assert!(text.contains(&format!("at line {line}: {message}")), "{text}");
    }
    let (line, text) = run_edited(&project(), &[(unused, "    fn on_start() {} fn abort(")], 2);
    assert!(text.contains(&format!("at line {line}: `on_start` is never called")), "{text}");

    let scratch = ("self.state = Phase::Wait;", "self.scratch = 1; self.state = Phase::Wait;");
    run_edited(
        &project(),
        &[(field, "    #[serde(skip)] scratch: u8,\n    yes: BTreeSet"), scratch],
        0,
    );
}
