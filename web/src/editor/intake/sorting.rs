//! Decides whether a text belongs in the open editor, and cleans it if it does.

use coordinator_engine::program::Program;
use coordinator_input::{IgnoredLines, Kind, Language, clean, inside_fence};
use coordinator_worker::input::Destination;

/// A text that belongs in another view.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Misplaced {
    pub(super) kind: Kind,
    pub(super) destination: Destination,
    /// The name of its file, or nothing.
    pub(super) name: String,
    pub(super) text: String,
    pub(super) extent: Extent,
}

/// The amount of a document that a text is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Extent {
    Whole,
    /// A part, which may resemble any language.
    Fragment,
}

/// Returns the text for another view, unless it may be meant for the editor of `home`.
pub(super) fn misplaced(
    home: Option<Destination>,
    name: &str,
    text: &str,
    extent: Extent,
) -> Option<Misplaced> {
    let kind = Kind::of(name, text);
    let has_own_language = matches!(home, Some(Destination::Lab | Destination::Design));
    let is_program = matches!(home, Some(Destination::Python | Destination::JavaScript));
    let is_certain = match kind {
        // Without its header, a Lab program or a design can resemble JavaScript.
        Kind::Code(_) if has_own_language && text.lines().any(|line| line.starts_with("role ")) => {
            false
        }
        _ if extent == Extent::Whole => true,
        _ if !text.trim().contains('\n') => false,
        Kind::Lab | Kind::Design => true,
        Kind::Code(_) | Kind::Assumptions | Kind::Progress => false,
        _ => has_own_language,
    };

    let destination = Destination::of(match kind {
        // An unfinished protocol may not import its kit yet.
        Kind::Code(language) if is_program => Kind::Program(language),
        kind => kind,
    })?;
    let is_misplaced = is_certain && Some(destination) != home && !is_valid(home, text);
    is_misplaced.then(|| Misplaced {
        kind,
        destination,
        name: name.into(),
        text: text.into(),
        extent,
    })
}

/// Cleans a text that arrives in the editor of `home`, unless it may be valid as it is.
pub(super) fn cleaned(home: Option<Destination>, name: &str, text: &str) -> String {
    let kind = syntax(home, name, text);
    let is_data = home == Some(Destination::Saga) && kind.language().is_none();
    clean(text, kind, |text| if is_data { may_be_valid_data(text) } else { is_valid(home, text) })
        .into_owned()
}

/// Cleans a text that the editor of `home` has rejected.
pub(super) fn repaired(home: Option<Destination>, text: &str) -> String {
    clean(text, syntax(home, "", text), |_| false).into_owned()
}

/// Returns the notice about the lines of a text that its `clean` form lacks. `name` is that of its
/// file, and may be empty.
pub(super) fn ignored_lines(name: &str, text: &str, clean: &str) -> Option<String> {
    if clean == text {
        return None;
    }
    let ignored = IgnoredLines::of(text)?;
    let place = if name.is_empty() { "the pasted text" } else { name };
    Some(format!("In {place}, the editor {ignored}. Add any line that belongs to the input."))
}

/// Returns whether a definition has neither a fence nor an unusual space as its indentation.
///
/// Anywhere else, such a space may belong to a YAML value without quotes. Only the parser knows,
/// and it is in a worker.
fn may_be_valid_data(text: &str) -> bool {
    let is_unusual = |first: char| first.is_whitespace() && !first.is_ascii();
    inside_fence(text).is_none() && !text.lines().any(|line| line.starts_with(is_unusual))
}

/// Returns the kind whose strings and comments a text has in the editor of `home`.
fn syntax(home: Option<Destination>, name: &str, text: &str) -> Kind {
    match home {
        Some(Destination::Lab) => Kind::Lab,
        Some(Destination::Design) => Kind::Design,
        Some(Destination::Python) => Kind::Program(Language::Python),
        Some(Destination::JavaScript) => Kind::Program(Language::JavaScript),
        _ => Kind::of(name, text),
    }
}

/// Returns whether the editor is known to accept a text. The parsers of the other editors are in
/// workers.
fn is_valid(home: Option<Destination>, text: &str) -> bool {
    home == Some(Destination::Lab) && Program::parse(text).is_ok()
}

#[cfg(not(playground))]
#[cfg(test)]
mod tests {
    use super::*;

    const DESIGN: &str = "design 1\nrole A {}\n";
    const SAGA: &str = "version: 1\nsteps:\n";
    const FUNCTION: &str = "def pay():\n    charge()\n";

    fn destination(home: Destination, text: &str, extent: Extent) -> Option<Destination> {
        misplaced(Some(home), "", text, extent).map(|found| found.destination)
    }

    #[test]
    fn a_whole_text_goes_to_the_view_of_its_kind() {
        for (home, text, expected) in [
            (Destination::Lab, DESIGN, Some(Destination::Design)),
            (Destination::Design, DESIGN, None),
            (Destination::Design, "let a = 1\nrole A {}\n", None),
            (Destination::Design, FUNCTION, Some(Destination::Saga)),
            (Destination::Python, FUNCTION, None),
            (Destination::JavaScript, FUNCTION, Some(Destination::Python)),
            (Destination::Saga, "from coordinator import serve\n", Some(Destination::Python)),
            (Destination::Saga, "#/play/2pc-commit", Some(Destination::Play)),
            (Destination::Design, "T1: r(x)\nT2: w(x)\n", Some(Destination::Play)),
            (Destination::Saga, "Milk\nEggs\n", None),
        ] {
            assert_eq!(destination(home, text, Extent::Whole), expected, "{home:?}: {text}");
        }
    }

    #[test]
    fn a_definition_is_cleaned_unasked_only_if_it_cannot_be_valid() {
        let home = Some(Destination::Saga);
        let valid = "name: Pay\u{a0}!\nsteps:\n";
        assert_eq!(cleaned(home, "", valid), valid);
        assert_eq!(repaired(home, valid), "name: Pay !\nsteps:\n");
        assert_eq!(cleaned(home, "", "steps:\n\u{a0} Pay: {}"), "steps:\n  Pay: {}");
        assert_eq!(cleaned(home, "", "```\nsteps:\n```"), "\nsteps:\n");
    }

    #[test]
    fn the_notice_names_the_lines_that_cleaning_has_removed() {
        let notice = |text: &str| {
            ignored_lines("a.yaml", text, &cleaned(Some(Destination::Saga), "a.yaml", text))
        };
        let words = notice("```\nsteps:\n```\n  UnlockBike:\n").unwrap();
        assert!(words.starts_with("In a.yaml, the editor ignored line 4, which"), "{words}");
        assert_eq!(notice("```\nsteps:\n```\n"), None);
    }

    #[test]
    fn a_fragment_stays_unless_it_cannot_be_meant_for_the_editor() {
        for (home, text, expected) in [
            (Destination::Lab, "let a = 1\nlet b = 2\n", None),
            (Destination::Lab, "design review", None),
            (Destination::Lab, SAGA, Some(Destination::Saga)),
            (Destination::Python, SAGA, None),
            (Destination::Saga, "protocol: http\nport: 80\n", None),
            (Destination::Saga, DESIGN, Some(Destination::Design)),
        ] {
            assert_eq!(destination(home, text, Extent::Fragment), expected, "{home:?}: {text}");
        }
    }
}
