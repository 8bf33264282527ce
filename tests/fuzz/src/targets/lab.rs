//! Sources in the Lab's language.

use std::hint::black_box;

use coordinator_engine::{
    program::Program,
    scenario::{Draft, Scenario},
};
use coordinator_lab::{self as lab, Diagnostic, Span, TEMPLATES};

use crate::{Target, checks, samples};

pub(crate) const TARGET: Target = Target { name: "lab", run, seeds, sources: &["lab/src"] };

fn run(input: &[u8]) -> bool {
    let source = &*String::from_utf8_lossy(input);
    for (span, _) in lab::classes(source) {
        check_span(source, span);
    }
    black_box(lab::completions(source, "a"));
    let program = match lab::Program::parse(source) {
        Ok(program) => program,
        Err(errors) => {
            assert!((1..=lab::Program::MAX_DIAGNOSTICS).contains(&errors.len()));
            check_diagnostics(source, &errors);
            return false;
        }
    };
    check_diagnostics(source, program.warnings());
    // Formatting fails if it would take the source over the length limit.
    if let Ok(formatted) = lab::format(source) {
        assert_eq!(lab::format(&formatted).as_ref(), Ok(&formatted));
        assert_eq!(without_layout(&formatted), without_layout(source));
    }
    checks::accepted(program.tla());
    black_box((program.transitions(0), program.writes()));
    checks::save_and_play(&scenario(source));
    true
}

pub(super) fn check_diagnostics(source: &str, diagnostics: &[Diagnostic]) {
    for diagnostic in diagnostics {
        assert_ne!(diagnostic.message, "");
        check_span(source, diagnostic.span);
        if let Some(fix) = &diagnostic.fix {
            check_span(source, fix.span);
        }
    }
}

pub(super) fn check_span(source: &str, span: Span) {
    let text = source.get(span.start as usize..span.end as usize);
    assert!(text.is_some(), "{span:?} is not a range of the source");
}

/// Removes the characters that the formatter may change.
fn without_layout(source: &str) -> String {
    source.replace(|character: char| character.is_whitespace() || character == ';', "")
}

fn scenario(source: &str) -> Scenario {
    let program = Program::parse(source).expect("the core accepts a valid source");
    Draft::of_program(&program, 2).build().expect("a program runs with two participants")
}

/// Returns a run of each template.
pub(crate) fn scenarios() -> impl Iterator<Item = Scenario> {
    TEMPLATES.iter().map(|template| scenario(template.source))
}

fn seeds() -> Vec<Vec<u8>> {
    let sources =
        ["lab/templates", "tests/protocols/verdicts"].map(|path| samples::files(path, "lab"));
    sources.into_iter().flatten().map(Vec::from).collect()
}
