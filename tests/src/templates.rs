//! The Lab's templates, and programs that are made from them.

use coordinator_engine::program::Program;
use coordinator_lab::TEMPLATES;

/// Returns the source of a template.
///
/// # Panics
/// If no template has this id.
pub fn source(id: &str) -> &'static str {
    TEMPLATES.iter().find(|template| template.id == id).expect("it is a template").source
}

/// Compiles a source.
///
/// # Panics
/// If the source has an error.
pub fn program(source: &str) -> Program {
    Program::parse(source).unwrap_or_else(|errors| panic!("{errors:?}\n{source}"))
}

/// Returns a source in which each old text is replaced by the new one.
///
/// # Panics
/// If the source lacks an old text.
pub fn changed(text: &str, changes: &[(&str, &str)]) -> String {
    changes.iter().fold(text.to_owned(), |text, (old, new)| {
        assert!(text.contains(old), "the template has no `{old}` any more");
        text.replace(old, new)
    })
}
