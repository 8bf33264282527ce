//! Finds the names and links in text that was pasted from a spreadsheet or an e-mail.

mod wrapping;

use coordinator_input::repair_link;

use crate::hand_in::{self, MAX_NAME};
use wrapping::{Line, unwrapped};

/// The maximum number of submissions that are read from one paste.
pub const MAX_SUBMISSIONS: usize = 500;

/// The characters other than `\r\n` that end a line.
pub(super) const LINE_ENDS: [char; 7] =
    ['\n', '\r', '\u{b}', '\u{c}', '\u{85}', '\u{2028}', '\u{2029}'];
/// The characters that separate cells, or a name from its link.
const SEPARATORS: &str = ",;:|\"–—";

/// The submissions in a pasted text.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Paste {
    /// One for each link, and one for each line that has text but no link.
    pub submissions: Vec<Submission>,
    /// The line at which reading stopped, if there are more than [`MAX_SUBMISSIONS`].
    pub stopped_at: Option<usize>,
}

/// A link and the name beside it, or a line without a link.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Submission {
    pub(super) line: usize,
    pub(super) name: String,
    pub(super) target: Target,
}

/// The target of a link, with its link codes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Target {
    HandIn(String),
    /// The [address](crate::tour::Address) of a scene, which may have an answer.
    Tour(String),
    /// A run in Play.
    Run(String),
    /// Any other page.
    Other,
    /// The line has no link.
    Nothing,
}

/// A link on a line, and the name that stands beside it.
struct NamedLink {
    name: String,
    target: Target,
}

impl Paste {
    /// Reads a text with any line endings. Blank lines are skipped, but keep their numbers.
    pub fn read(text: &str) -> Self {
        // If a name is left over after such pairs, each name may instead belong to the link above it.
        let (paste, paired) = Self::read_pairing(text, true);
        let is_followed_by_name = |place: &usize| {
            paste.submissions.get(place + 1).is_some_and(|next| next.target == Target::Nothing)
        };
        let is_ambiguous = paired.len() > 1 && paired.iter().any(is_followed_by_name);
        if is_ambiguous { Self::read_pairing(text, false).0 } else { paste }
    }

    /// Also returns the places of the submissions that have their name from the line above their
    /// link, which none has unless it `pairs`.
    fn read_pairing(text: &str, pairs: bool) -> (Self, Vec<usize>) {
        let mut paired = Vec::new();
        let lines = text.split("\r\n").flat_map(|part| part.split(LINE_ENDS));
        let mut all: Vec<Submission> = Vec::new();
        let mut is_below_row = false;
        for Line { number, text, is_row } in unwrapped(lines) {
            for NamedLink { name, target } in read_line(&text) {
                let may_be_mail = pairs && name.is_empty() && !is_row && !is_below_row;
                match name_above(&mut all, number) {
                    Some(above) if may_be_mail => {
                        above.target = target;
                        paired.push(all.len() - 1);
                    }
                    _ => all.push(Submission { line: number, name, target }),
                }
            }
            is_below_row = is_row;
            if all.len() > MAX_SUBMISSIONS {
                break;
            }
        }

        let stopped_at = all.get(MAX_SUBMISSIONS).map(|unread| unread.line);
        all.truncate(MAX_SUBMISSIONS);
        (Self { submissions: all, stopped_at }, paired)
    }
}

/// Returns the name that stands alone above a line, unless it follows a link that has no name, and
/// so may belong to that one.
fn name_above(all: &mut [Submission], line: usize) -> Option<&mut Submission> {
    let (last, earlier) = all.split_last_mut()?;
    let may_be_signature = earlier.last().is_some_and(|link| link.name.is_empty());
    (last.target == Target::Nothing && last.line + 1 == line && !may_be_signature).then_some(last)
}

/// Returns the name and the target of each submission on a line.
fn read_line(mut rest: &str) -> Vec<NamedLink> {
    // At first, the name of each link is the text between that link and the previous link.
    let mut links: Vec<NamedLink> = Vec::new();
    let mut words = Vec::new();
    let mut has_other = false;

    while links.len() <= MAX_SUBMISSIONS
        && let Some(start) = link_start(rest)
    {
        let (before, link) = rest.split_at(start);
        let (link, after) = link.split_at(link.find(ends_link).unwrap_or(link.len()));
        words.push(before.trim_end_matches(['<', '(', '[', '\'']));
        rest = after.trim_start_matches(['>', ')', ']', '\'', '.']);

        match target(link) {
            // A link to a profile or a signature beside an answer is not a second submission.
            Target::Other => has_other = true,
            target => {
                let text = name(&std::mem::take(&mut words));
                // An e-mail may repeat a link after its text.
                if !text.is_empty() || links.last().is_none_or(|last| last.target != target) {
                    links.push(NamedLink { name: text, target });
                }
            }
        }
    }

    words.push(rest);
    let trailing = name(&words);
    match &mut links[..] {
        [] if has_other => links.push(NamedLink { name: trailing, target: Target::Other }),
        [] if trailing.is_empty() => {}
        [] => links.push(NamedLink { name: trailing, target: Target::Nothing }),
        [only] => only.name = name(&[&only.name, &trailing]),
        [first, ..] if first.name.is_empty() => name_by_text_after(&mut links, trailing),
        _ => name_by_text_before(&mut links),
    }
    links
}

/// Names the links of a line that starts with a link. Links with no text between them share a name.
fn name_by_text_after(links: &mut [NamedLink], trailing: String) {
    let mut text_after = trailing;
    for link in links.iter_mut().rev() {
        let text_before = std::mem::replace(&mut link.name, text_after.clone());
        if !text_before.is_empty() {
            text_after = text_before;
        }
    }
}

/// Names the links of a line that starts with a name. Links with no text between them share a name.
fn name_by_text_before(links: &mut [NamedLink]) {
    let mut latest_name = String::new();
    for link in links {
        if link.name.is_empty() {
            link.name.clone_from(&latest_name);
        }
        latest_name.clone_from(&link.name);
    }
}

/// Joins pieces of text, without the separators around them.
pub(super) fn name(pieces: &[&str]) -> String {
    let is_separator = |it: char| it.is_whitespace() || SEPARATORS.contains(it);
    let words = pieces.iter().flat_map(|it| it.trim_matches(is_separator).split_whitespace());
    let name = words.collect::<Vec<_>>().join(" ");
    name.trim_end_matches(" -").chars().take(MAX_NAME).collect()
}

fn ends_link(character: char) -> bool {
    !character.is_ascii_graphic() || ",;|\"'<>()[]".contains(character)
}

fn link_start(text: &str) -> Option<usize> {
    let starts = |index: &usize| {
        let rest = &text.as_bytes()[*index..];
        [&b"http://"[..], b"https://"].iter().any(|scheme| {
            rest.get(..scheme.len()).is_some_and(|it| it.eq_ignore_ascii_case(scheme))
        })
    };
    text.match_indices(['h', 'H']).map(|(index, _)| index).find(starts)
}

fn target(link: &str) -> Target {
    let link = repair_link(link);
    let Some((page, fragment)) = link.split_once('#') else { return Target::Other };
    let fragment = fragment.split('?').next().unwrap_or_default();
    if let Some(run) = fragment.strip_prefix("/play/") {
        return Target::Run(run.into());
    }
    if let Some(code) = fragment.strip_prefix(hand_in::ROUTE) {
        return Target::HandIn(code.into());
    }

    // The query of the page may have tracking parameters, but that of a mail filter has the link
    // itself.
    let page = page.rsplit("://").next().unwrap_or_default().split('?').next().unwrap_or_default();
    let is_task_page = page.trim_end_matches(".html").ends_with("/task");
    let address = fragment.strip_prefix("/task/").or_else(|| is_task_page.then_some(fragment));
    address.map_or(Target::Other, |address| Target::Tour(address.into()))
}
