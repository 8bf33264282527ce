//! Finds the fenced block of a Markdown text, and removes everything around it.

use alloc::{borrow::Cow, string::String, vec::Vec};
use core::{
    fmt::{self, Display, Formatter},
    ops::{Range, RangeInclusive},
};

use crate::{
    is_link,
    prose::{first_other_line, has_code},
    spaces::is_blank,
};

const LINE_BREAKS: [char; 2] = ['\n', '\r'];
/// The labels of a fence that a title or the input's first line may follow.
const LABELS: &str =
    "design javascript js json jsonc lab mjs plaintext py python text txt yaml yml";
/// The number of characters of a title that a warning quotes.
const QUOTED_LENGTH: usize = 60;

/// The reason why a text with a Markdown fence was not reduced to the fenced block.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FenceError {
    block: Block,
    obstacle: Obstacle,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Obstacle {
    SecondBlock(Block),
    /// The index of a line outside the block that may be part of the input.
    NotProse(usize),
}

/// The indices of the lines that open and close a fence, which may be the same line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Block {
    opening: usize,
    closing: usize,
    /// The number of bytes that precede the closing marks, if these end a line of the input.
    last_length: usize,
}

impl FenceError {
    /// Returns the error for a text that has more than prose around its first fenced block.
    ///
    /// Call it only after a reader has rejected the [cleaned](crate::clean()) text.
    pub fn of(text: &str) -> Option<Self> {
        let lines = lines(text);
        let block = next_block(&lines, 0)?;
        let obstacle = match first_other_line(&lines[..block.opening]) {
            Some(_) if may_be_in_string(&lines, block) => return None,
            Some(index) => Obstacle::NotProse(index),
            None => obstacle(&lines, block)?,
        };
        Some(Self { block, obstacle })
    }
}

impl Display for FenceError {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let first = self.block;
        match self.obstacle {
            Obstacle::SecondBlock(second) => write!(
                f,
                "the text has one Markdown fence on {first}, and another on {second}: \
                 keep only the block that you mean"
            ),
            Obstacle::NotProse(index) => write!(
                f,
                "line {} may be part of the input, but is outside the Markdown fence on {first}: \
                 move it inside, or remove it",
                index + 1
            ),
        }
    }
}

impl core::error::Error for FenceError {}

impl Display for Block {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        if self.opening == self.closing {
            return write!(f, "line {}", self.opening + 1);
        }
        write!(f, "lines {} to {}", self.opening + 1, self.closing + 1)
    }
}

/// The title of a Markdown fence and the lines of prose around it, which
/// [`clean`](crate::clean()) removes.
///
/// A line of the input can look like prose, so the user should be told about them.
///
/// ```
/// use coordinator_input::IgnoredLines;
///
/// let ignored = IgnoredLines::of("```\nprotocol: 2pc\n```\nAt tick 15: crash C.").unwrap();
/// assert_eq!(
///     ignored.to_string(),
///     "ignored line 4, which is outside the Markdown fence on lines 1 to 3"
/// );
/// ```
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct IgnoredLines {
    block: Block,
    title: Option<String>,
    /// The numbers of the first and the last line with text, for each side of the block that has
    /// any.
    spans: Vec<RangeInclusive<usize>>,
}

impl IgnoredLines {
    /// Returns the lines that cleaning removes from a text, or `None` if it removes only blank
    /// lines and a fence without a title.
    pub fn of(text: &str) -> Option<Self> {
        let lines = lines(text);
        let block = only_block(&lines)?;

        let span = |side: Range<usize>| {
            let mut filled = side.filter(|index| !lines[*index].chars().all(is_blank));
            let first = filled.next()?;
            Some(first + 1..=filled.next_back().unwrap_or(first) + 1)
        };
        let sides = [0..block.opening, block.closing + 1..lines.len()];
        let spans: Vec<_> = sides.into_iter().filter_map(span).collect();
        let title = match block.info(&lines) {
            Info::Title(title) => Some(title.into()),
            Info::Input(_) | Info::Label => None,
        };
        (title.is_some() || !spans.is_empty()).then_some(Self { block, title, spans })
    }
}

impl Display for IgnoredLines {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.write_str("ignored ")?;
        if let Some(title) = &self.title {
            let start: String = title.chars().take(QUOTED_LENGTH).collect();
            let ellipsis = if start.len() < title.len() { "…" } else { "" };
            write!(f, "the title `{start}{ellipsis}` ")?;
            if self.spans.is_empty() {
                return write!(f, "of the Markdown fence on {}", self.block);
            }
            f.write_str("and ")?;
        }

        let is_one = matches!(&self.spans[..], [only] if only.start() == only.end());
        let (noun, verb) = if is_one { ("line", "is") } else { ("lines", "are") };

        f.write_str(noun)?;
        for (separator, span) in [" ", " and "].into_iter().zip(&self.spans) {
            write!(f, "{separator}{}", span.start())?;
            if span.start() != span.end() {
                write!(f, " to {}", span.end())?;
            }
        }
        write!(f, ", which {verb} outside the Markdown fence on {}", self.block)
    }
}

/// Returns the bytes inside a Markdown fence, if the rest of the text is blank or prose. They start
/// on the fence's first line if that has more than a label or a title, and may end in the middle of
/// a line. [`clean`](crate::clean()) keeps only this part.
pub fn inside_fence(text: &str) -> Option<Range<usize>> {
    let lines = lines(text);
    Some(only_block(&lines)?.inside(&lines))
}

/// Empties the lines of a text's only fence, and the prose around it.
pub(crate) fn without_fence(text: &str) -> Cow<'_, str> {
    let Some(inside) = inside_fence(text) else { return Cow::Borrowed(text) };
    let breaks = |part: &str| part.matches(LINE_BREAKS).collect::<String>();
    Cow::Owned(breaks(&text[..inside.start]) + &text[inside.clone()] + &breaks(&text[inside.end..]))
}

/// Returns the first fenced block if only prose precedes it, and otherwise the whole text.
pub(crate) fn first_part(text: &str) -> &str {
    let lines = lines(text);
    first_block(&lines).map_or(text, |block| &text[block.inside(&lines)])
}

impl Block {
    fn inside(self, lines: &[&str]) -> Range<usize> {
        let offset = |index: usize| lines[..index].iter().map(|line| line.len()).sum::<usize>();
        let mut start = offset(self.opening) + self.opening_line(lines).len();
        if let Info::Input(first_line) = self.info(lines) {
            start -= first_line.len();
        }
        start..offset(self.closing) + self.last_length
    }

    /// Returns the opening line, without the closing marks if it has them too.
    fn opening_line<'a>(self, lines: &[&'a str]) -> &'a str {
        let line = lines[self.opening];
        if self.opening == self.closing { &line[..self.last_length] } else { line }
    }

    fn info<'a>(self, lines: &[&'a str]) -> Info<'a> {
        let line = self.opening_line(lines).trim_start_matches(is_blank);
        let info = line.trim_start_matches(['`', '~']).trim_start_matches([' ', '\t']);
        let after_label = info.split_once(is_blank).filter(|(label, _)| {
            !has_header(info) && LABELS.split(' ').any(|known| known.eq_ignore_ascii_case(label))
        });
        let rest = after_label.map_or(info, |(_, rest)| rest.trim_start_matches(is_blank));
        let text = rest.trim_end();

        // A fence of one line has nothing else that could be the input.
        if is_input(text) || self.opening == self.closing {
            Info::Input(rest)
        } else if after_label.is_some() && !text.is_empty() && !has_code(text) {
            Info::Title(text)
        } else if is_sentence(text) {
            Info::Input(rest)
        } else {
            Info::Label
        }
    }
}

/// The meaning of the text that follows a fence's opening marks.
enum Info<'a> {
    /// The input's first line with its line break, as in a text from a chat.
    Input(&'a str),
    /// Plain words after a known label.
    Title(&'a str),
    /// At most a label and its attributes, which can have almost any form.
    Label,
}

/// Returns whether a line starts like `lab 1`. The title in `lab 2PC` is no version.
fn has_header(line: &str) -> bool {
    let rest = line.strip_prefix("lab ").or_else(|| line.strip_prefix("design "));
    let ends_word = |next: char| !next.is_alphanumeric() && next != '-';
    let version = rest.and_then(|rest| rest.split(ends_word).next());
    version.is_some_and(|version| version.parse::<u32>().is_ok())
}

/// Returns the part of a line before its first quotation mark.
fn unquoted(line: &str) -> &str {
    line.split(['"', '\'']).next().unwrap_or(line)
}

/// Returns whether a line has too many words for a label, and no attribute.
fn is_sentence(line: &str) -> bool {
    let unquoted = unquoted(line);
    unquoted.split(' ').count() > 2 && !unquoted.contains(['=', '{'])
}

/// Returns whether a line is a header, a setting, a link or code.
fn is_input(line: &str) -> bool {
    let is_json = line
        .strip_prefix('{')
        .is_some_and(|rest| rest.is_empty() || rest.trim_start().starts_with('"'));

    has_header(line)
        || is_json
        || is_link(line)
        || line.starts_with("from ") && line.contains(" import ")
        || line.ends_with([':', '{', '['])
        || [": ", " = "].iter().any(|mark| unquoted(line).contains(mark))
        || ["#", "//", "/*", "\"\"\"", "@", "import "].iter().any(|start| line.starts_with(start))
}

/// Splits a text after each LF, CRLF or CR.
fn lines(text: &str) -> Vec<&str> {
    let mut lines = Vec::new();
    let mut rest = text;
    while !rest.is_empty() {
        let end = rest.find(LINE_BREAKS).map_or(rest.len(), |start| {
            start + if rest[start..].starts_with("\r\n") { 2 } else { 1 }
        });
        let (line, after) = rest.split_at(end);
        lines.push(line);
        rest = after;
    }
    lines
}

/// Returns the first block if only prose precedes it. After anything else, a fence belongs to the
/// input, as in a docstring or a block scalar.
fn first_block(lines: &[&str]) -> Option<Block> {
    next_block(lines, 0).filter(|block| first_other_line(&lines[..block.opening]).is_none())
}

/// Returns the first block if the rest of the text is blank or prose.
fn only_block(lines: &[&str]) -> Option<Block> {
    first_block(lines).filter(|block| obstacle(lines, *block).is_none())
}

/// Returns whether a fence may be inside a block scalar, a docstring or a comment.
fn may_be_in_string(lines: &[&str], block: Block) -> bool {
    let opens_string = |line: &&str| ["\"\"\"", "'''", "/*"].iter().any(|mark| line.contains(mark));
    lines[block.opening].starts_with([' ', '\t']) || lines[..block.opening].iter().any(opens_string)
}

fn next_block(lines: &[&str], start: usize) -> Option<Block> {
    let (opening, marks) =
        (start..lines.len()).find_map(|index| Some((index, opening_marks(lines[index])?)))?;

    let is_closing = |line: &str| {
        let line = line.trim_matches(is_blank);
        line.starts_with(marks) && line.chars().all(|character| marks.starts_with(character))
    };

    if let Some(closing) = (opening + 1..lines.len()).find(|index| is_closing(lines[*index])) {
        return Some(Block { opening, closing, last_length: 0 });
    }

    // Chats put the marks at the end of the last line. A comment may end with them too, so this
    // applies only to a fence that no line of its own closes.
    (opening..lines.len()).find_map(|closing| {
        let last = lines[closing].trim_end_matches(is_blank).strip_suffix(marks)?;
        let follows_opening = closing > opening || opening_marks(last) == Some(marks);
        follows_opening.then_some(Block { opening, closing, last_length: last.len() })
    })
}

/// Returns the three or more backticks or tildes that a line starts with.
fn opening_marks(line: &str) -> Option<&str> {
    let line = line.trim_start_matches(is_blank);
    let mark = line.chars().next().filter(|first| matches!(first, '`' | '~'))?;
    let length = line.len() - line.trim_start_matches(mark).len();
    (length >= 3).then(|| &line[..length])
}

fn obstacle(lines: &[&str], block: Block) -> Option<Obstacle> {
    let after = block.closing + 1;
    let stray = || Some(Obstacle::NotProse(after + first_other_line(&lines[after..])?));
    next_block(lines, after).map(Obstacle::SecondBlock).or_else(stray)
}

#[cfg(test)]
mod tests {
    use alloc::string::ToString;

    use super::*;

    #[test]
    fn an_error_names_the_lines_of_the_fences() {
        for (text, expected) in [
            (
                "Either:\n```\na: 1\n```\nOr:\n~~~\nb: 2\n~~~",
                "fence on lines 2 to 4, and another on lines 6 to 8",
            ),
            ("```\na: 1\n```\nAlso:\nb: 2", "line 5 may be part of the input"),
            ("Here it is (v=2):\n```\na: 1\n```", "line 1 may be part of the input"),
            ("```\na: 1\n```\n~~~\nB\n", "line 4 may be part of the input"),
            ("```a: 1\nb: 2```\nOr:\n```a: 3```", "fence on lines 1 to 2, and another on line 4"),
        ] {
            for ending in ["\n", "\r\n", "\r"] {
                let error = FenceError::of(&text.replace('\n', ending)).unwrap().to_string();
                assert!(error.contains(expected), "{error}");
            }
        }
    }

    #[test]
    fn the_ignored_lines_are_those_with_text() {
        for (text, expected) in [
            ("Here it is:\n\n```\na: 1\n```\n", Some("line 1, which is")),
            ("```\na: 1\n```\n\n  UnlockBike:\n\nThanks!\n", Some("lines 5 to 7, which are")),
            ("# A\nB:\n```\na: 1\n```\nDone.", Some("lines 1 to 2 and 6, which are")),
            ("\u{feff}\n```\na: 1\n```\n \u{a0}\u{200b}\n", None),
            ("```\na: 1\n```\nb: 2", None),
            ("No fence.", None),
        ] {
            for ending in ["\n", "\r\n", "\r"] {
                let ignored = IgnoredLines::of(&text.replace('\n', ending));
                let ignored = ignored.map(|lines| lines.to_string());
                let lines = ignored.as_ref().and_then(|it| it.split(" outside").next());
                assert_eq!(lines.and_then(|it| it.strip_prefix("ignored ")), expected, "{text}");
            }
        }
    }

    #[test]
    fn the_warning_quotes_a_title() {
        let warning = |text: &str| IgnoredLines::of(text).map(|ignored| ignored.to_string());

        assert_eq!(
            warning("```text crash C \r\na: 1\r\n```").unwrap(),
            "ignored the title `crash C` of the Markdown fence on lines 1 to 3"
        );
        assert_eq!(
            warning("Try:\n```yaml My first saga\na: 1```").unwrap(),
            "ignored the title `My first saga` and line 1, which is outside the Markdown fence on \
             lines 2 to 3"
        );

        let long = warning(&["```text ", &"é".repeat(500), "\n```"].concat()).unwrap();
        assert!(long.contains("é…`") && long.len() < 250, "{long}");

        for opening in ["yaml", "yaml ", "yaml a: 1", "js {1,3}", "lab title=\"A b\"", "c++"] {
            assert_eq!(warning(&["```", opening, "\nb: 2\n```"].concat()), None, "{opening}");
        }
    }

    #[test]
    fn fences_inside_the_input_are_no_error() {
        let text = "Comment: |\n  ```\n  a\n  ```\n  ```\n  b\n  ```\nStartAt: [";
        assert_eq!(FenceError::of(text), None);
        assert_eq!(FenceError::of("Try this:\n```\na: 1\n```\nGood luck!"), None);
    }
}
