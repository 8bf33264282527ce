//! The source in the editor, with its diagnostics and earlier versions.

use std::rc::Rc;

use coordinator_engine::program::Program;
use coordinator_input::unix_line_ends;
use coordinator_lab::Diagnostic;

use crate::editor::{saved::SavedDocument, versions::Versions};

/// The text in the editor.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Document {
    /// The source, with Unix line endings.
    pub(crate) text: Rc<str>,
    /// The errors or, if there are none, the warnings, in source order.
    pub(crate) problems: Rc<[Diagnostic]>,
    /// The parsed program, or `None` if the source has errors.
    pub(crate) program: Option<Program>,
    /// The user's own source, set aside while the editor shows a read-only program from a link.
    pub(crate) own: Option<Rc<str>>,
    /// The earlier versions.
    pub(crate) versions: Rc<Versions>,
    /// The user's own source and its backups. Change it only through [`Self::update`].
    pub(super) saved: SavedDocument,
}

impl Document {
    /// Creates a document from `text`, or from the first template if it is `None`.
    #[cfg(test)]
    pub(crate) fn new(text: Option<&str>, versions: Versions) -> Self {
        Self::of(SavedDocument::in_memory(text, versions))
    }

    pub(super) fn of(saved: SavedDocument) -> Self {
        let (text, versions) = (unix(saved.text()), saved.versions.clone());
        let mut document = Self {
            text: text.clone(),
            problems: [].into(),
            program: None,
            own: None,
            versions,
            saved,
        };
        document.show(text);
        document
    }

    /// Changes the saved document, and shows the result unless a program from a link is open.
    pub(super) fn update(&mut self, change: impl FnOnce(&mut SavedDocument)) {
        change(&mut self.saved);
        self.versions = self.saved.versions.clone();
        let text = unix(self.saved.text());
        match &mut self.own {
            Some(own) => *own = text,
            None if text != self.text => self.show(text),
            None => {}
        }
    }

    /// Returns whether the document is read-only.
    pub(crate) const fn is_read_only(&self) -> bool {
        self.own.is_some()
    }

    /// Applies an edit made at `now`, in milliseconds. A large deletion saves a version first.
    pub(crate) fn type_in(&mut self, text: &str, now: f64) {
        self.update(|saved| saved.edit(&unix(text), now));
    }

    /// Shows a program from a link, setting the user's own source aside.
    pub(crate) fn read(&mut self, text: &str) {
        self.own.get_or_insert_with(|| self.text.clone());
        self.show(unix(text));
    }

    /// Makes the linked program editable, unless the user's previous source cannot be kept.
    pub(crate) fn adopt(&mut self, now: f64) {
        if self.is_read_only() {
            let text = self.text.clone();
            self.update(|saved| _ = saved.replace(&text, now));
            if !self.saved.has_refused {
                self.put_away();
            }
        }
    }

    /// Closes the linked program and restores the user's own source.
    pub(crate) fn put_away(&mut self) {
        if let Some(own) = self.own.take() {
            self.show(own);
        }
    }

    fn show(&mut self, text: Rc<str>) {
        let read = Program::parse(&text);
        self.text = text;
        (self.problems, self.program) = match read {
            Ok(program) => (program.warnings().into(), Some(program)),
            Err(errors) => (errors.into(), None),
        };
    }
}

fn unix(text: &str) -> Rc<str> {
    unix_line_ends(text).into()
}

#[cfg(not(playground))]
#[cfg(test)]
mod tests {
    use coordinator_lab::TEMPLATES;

    use super::*;

    fn own() -> String {
        format!("{}// Mine.\n", TEMPLATES[0].source)
    }

    fn document() -> Document {
        Document::new(Some(&own()), Versions::default())
    }

    fn kept(document: &Document) -> Vec<&str> {
        document.versions.all().iter().map(|version| &*version.text).collect()
    }

    #[test]
    fn a_text_is_judged_as_it_is_typed() {
        let mut document = document();
        assert!(document.program.is_some() && document.problems.is_empty());
        let wrong = document.text.replacen("goto WAIT", "goto WIAT", 1);
        document.type_in(&wrong, 0.0);
        assert!(document.program.is_none());
        assert!(document.problems[0].message.contains("WIAT"), "{:?}", document.problems);
    }

    #[test]
    fn what_is_deleted_at_once_or_bit_by_bit_is_kept() {
        let whole = own();
        let mut at_once = document();
        at_once.type_in("", 1.0);
        assert_eq!(kept(&at_once), [&whole]);
        let mut by_bits = document();
        for length in (0..whole.len()).rev().step_by(7) {
            by_bits.type_in(whole.get(..length).unwrap_or_default(), 1.0);
        }
        assert_eq!(kept(&by_bits), [&whole]);
        let mut pasted_over = document();
        pasted_over.type_in(TEMPLATES[1].source, 1.0);
        pasted_over.type_in(&whole, 2.0);
        assert_eq!(kept(&pasted_over), [&whole], "a template is no version");
    }

    #[test]
    fn small_changes_are_no_versions() {
        let mut document = document();
        for end in 0..50 {
            let text = format!("{}// {end}\n", document.text);
            document.type_in(&text, 1.0);
        }
        assert_eq!(kept(&document), [""; 0]);
    }

    #[test]
    fn a_text_from_a_link_leaves_the_own_one_alone_until_it_is_adopted() {
        let mut document = document();
        let own = document.text.clone();
        document.read(TEMPLATES[1].source);
        document.read(TEMPLATES[2].source);
        assert!(document.is_read_only());
        assert_eq!(document.own.as_ref(), Some(&own));
        let mut back = document.clone();
        back.put_away();
        assert_eq!((&back.text, back.is_read_only(), kept(&back).len()), (&own, false, 0));
        document.adopt(1.0);
        assert_eq!(&*document.text, TEMPLATES[2].source);
        assert_eq!((document.is_read_only(), kept(&document)), (false, vec![&*own]));
    }

    #[test]
    fn lines_end_as_in_unix() {
        let mut document = document();
        document.type_in("lab 1\r\n// A\rprotocol", 0.0);
        assert_eq!(&*document.text, "lab 1\n// A\nprotocol");
    }
}
