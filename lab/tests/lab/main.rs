//! The language as its users see it: texts in, programs, complaints and runs out.

mod design;
mod errors;
mod horizon;
mod lints;
mod manual;
mod properties;
mod runs;
mod templates;
mod tla;
mod world;

use coordinator_lab::{Diagnostic, Program, TEMPLATES};

/// A template by its id.
fn template(id: &str) -> &'static str {
    TEMPLATES.iter().find(|template| template.id == id).expect("there is such a template").source
}

/// Two-phase commit with a part replaced, which must be there.
fn changed(changes: &[(&str, &str)]) -> String {
    let mut source = template("2pc").to_owned();
    for (old, new) in changes {
        assert!(source.contains(old), "the template has no {old:?}");
        source = source.replacen(old, new, 1);
    }
    source
}

fn program(source: &str) -> Program {
    Program::parse(source).unwrap_or_else(|errors| panic!("{}", told(&errors).join("\n")))
}

fn told(diagnostics: &[Diagnostic]) -> Vec<String> {
    diagnostics.iter().map(ToString::to_string).collect()
}
