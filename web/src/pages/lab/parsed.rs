//! The program in the editor, and its diagnostics.

use std::rc::Rc;

use coordinator_engine::program::Program;
use coordinator_lab::Diagnostic;

use crate::editor::document::{Document, Revision};

/// The result of parsing one revision of the source.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Parsed {
    revision: Revision,
    /// The errors or, if there are none, the warnings, in source order.
    pub(crate) problems: Rc<[Diagnostic]>,
    /// The program, or `None` if the source has errors.
    pub(crate) program: Option<Program>,
}

impl Parsed {
    pub(super) fn of(document: &Document) -> Self {
        let (problems, program) = match Program::parse(document.text()) {
            Ok(program) => (program.warnings().into(), Some(program)),
            Err(errors) => (errors.into(), None),
        };
        Self { revision: document.revision(), problems, program }
    }

    /// Parses the source again if it has changed.
    pub(super) fn follow(&mut self, document: &Document) {
        if self.revision != document.revision() {
            *self = Self::of(document);
        }
    }
}

#[cfg(not(playground))]
#[cfg(test)]
mod tests {
    use super::*;
    use crate::editor::{saved::SavedDocument, versions::Versions};

    #[test]
    fn a_text_is_judged_as_it_is_typed() {
        let source = coordinator_lab::TEMPLATES[0].source;
        let mut document =
            Document::new(SavedDocument::in_memory(Some(source), Versions::default()));
        let mut parsed = Parsed::of(&document);
        assert!(parsed.program.is_some() && parsed.problems.is_empty());

        document.type_in(&source.replacen("goto WAIT", "goto WIAT", 1), 0.0);
        parsed.follow(&document);
        assert!(parsed.program.is_none());
        assert!(parsed.problems[0].message.contains("WIAT"), "{:?}", parsed.problems);
    }
}
