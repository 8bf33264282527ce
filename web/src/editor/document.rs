//! The text in an editor: the user's saved work, or a read-only text that is shown in its place.

use std::rc::Rc;

use coordinator_input::unix_line_ends;

use super::saved::{BackupChange, SavedDocument};

/// The document of a view, whose reducer ends with [`Self::settle`].
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Document {
    /// The user's own text and its backups.
    pub(crate) saved: SavedDocument,
    /// A sentence about the last action.
    pub(crate) notice: Option<Rc<str>>,
    text: Rc<str>,
    is_read_only: bool,
    revision: Revision,
}

/// One state of a [`Document`]. A reply about another revision is out of date.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Revision(u32);

/// An action that concerns only the document.
#[derive(Clone, Debug)]
pub(crate) enum DocumentCommand {
    /// Shows a notice.
    Say(Rc<str>),
    /// Dismisses the notice.
    Hush,
    /// Reads the saved text again, because another tab may have changed it.
    Refresh,
    /// Changes the backups.
    Backups(BackupChange),
}

impl Document {
    pub(crate) fn new(saved: SavedDocument) -> Self {
        let text = normalised(saved.text());
        Self { saved, notice: None, text, is_read_only: false, revision: Revision::default() }
    }

    /// Returns the text that the editor shows, with Unix line endings.
    pub(crate) const fn text(&self) -> &Rc<str> {
        &self.text
    }

    /// Returns whether another text, such as that of a link, is shown instead of the user's own.
    pub(crate) const fn is_read_only(&self) -> bool {
        self.is_read_only
    }

    /// Returns the saved document, if the editor shows it.
    pub(crate) fn editable(&self) -> Option<&SavedDocument> {
        (!self.is_read_only).then_some(&self.saved)
    }

    pub(crate) const fn revision(&self) -> Revision {
        self.revision
    }

    /// Starts a revision even if the text is the same, because its check must be repeated.
    pub(crate) fn revise(&mut self) {
        self.follow_saved();
        self.revision.0 = self.revision.0.wrapping_add(1);
    }

    /// Ends an action. Any side effect of saving becomes the notice, since it matters more than the
    /// action's own.
    pub(crate) fn settle(&mut self) {
        if let Some(words) = self.saved.notice.take() {
            self.notice = Some(words.into());
        }
        self.follow_saved();
    }

    /// Shows the saved text, unless another is open.
    fn follow_saved(&mut self) {
        if !self.is_read_only && *self.saved.text() != self.text {
            self.set_text(normalised(self.saved.text()));
        }
    }

    /// Changes the saved document, and shows its text.
    pub(crate) fn update<T>(&mut self, change: impl FnOnce(&mut SavedDocument) -> T) -> T {
        let result = change(&mut self.saved);
        self.follow_saved();
        result
    }

    pub(crate) fn obey(&mut self, command: DocumentCommand) {
        match command {
            DocumentCommand::Say(words) => self.notice = Some(words),
            DocumentCommand::Hush => self.notice = None,
            DocumentCommand::Refresh => self.update(SavedDocument::refresh),
            DocumentCommand::Backups(change) => self.update(|it| it.change_backups(&change)),
        }
    }

    /// Saves an edit that was made at `now`, in milliseconds, unless the text is read-only.
    pub(crate) fn type_in(&mut self, text: &str, now: f64) {
        if !self.is_read_only {
            self.update(|saved| saved.edit(&normalised(text), now));
        }
    }

    /// Backs up the user's text and replaces it. Returns whether that has made a backup.
    pub(crate) fn replace(&mut self, text: &str, now: f64) -> bool {
        self.update(|saved| saved.replace(&normalised(text), now))
    }

    /// Shows a read-only text, and sets the user's own aside.
    pub(crate) fn read(&mut self, text: &str) {
        self.is_read_only = true;
        self.set_text(normalised(text));
    }

    /// Makes the read-only text the user's own, unless their previous text cannot be kept.
    pub(crate) fn adopt(&mut self, now: f64) {
        if self.is_read_only {
            self.replace(&self.text.clone(), now);
            if !self.saved.has_refused {
                self.put_away();
            }
        }
    }

    /// Closes the read-only text, and shows the user's own again.
    pub(crate) fn put_away(&mut self) {
        self.is_read_only = false;
        self.follow_saved();
    }

    fn set_text(&mut self, text: Rc<str>) {
        if text != self.text {
            self.text = text;
            self.revision.0 = self.revision.0.wrapping_add(1);
        }
    }
}

/// Returns a text as the editor and the parsers see it.
pub(crate) fn normalised(text: &str) -> Rc<str> {
    unix_line_ends(text.trim_start_matches('\u{feff}')).into()
}

#[cfg(not(playground))]
#[cfg(test)]
mod tests {
    use coordinator_lab::TEMPLATES;

    use super::*;
    use crate::editor::versions::Versions;

    fn own() -> String {
        format!("{}// Mine.\n", TEMPLATES[0].source)
    }

    fn document() -> Document {
        Document::new(SavedDocument::in_memory(Some(&own()), Versions::default()))
    }

    fn kept(document: &Document) -> Vec<&str> {
        document.saved.versions.all().iter().map(|version| &*version.text).collect()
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
        assert_eq!(document.saved.text(), &own);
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

    #[test]
    fn only_a_change_of_the_shown_text_starts_a_revision() {
        let mut document = document();
        let first = document.revision();
        document.type_in(&own(), 0.0);
        assert_eq!(document.revision(), first);

        document.read(TEMPLATES[1].source);
        let linked = document.revision();
        document.type_in("typed", 0.0);
        document.update(|saved| saved.set("from another tab".into()));
        assert!(linked != first && document.revision() == linked);

        document.put_away();
        assert!(document.revision() != linked && **document.text() == *"from another tab");
    }
}
