//! The source formatter: one item per line, two-space indentation and one space between words.
//!
//! A single-line block stays on one line if it fits. Comments are preserved, and consecutive blank
//! lines are merged.

use alloc::{format, string::String, vec, vec::Vec};

use crate::{
    Diagnostic, Program, Span,
    lexer::{self, Token, TokenKind},
    parser,
};

/// The maximum line width in characters, and the indentation of continuation lines.
const WIDTH: usize = 100;
const INDENT: usize = 2;
const CONTINUATION: usize = 4;

/// Formats `source` in the standard style. Formatting is idempotent.
///
/// # Errors
/// Returns the errors of [`Program::parse`] if the source is invalid, or an error if the result
/// would exceed [`Program::MAX_LENGTH`].
pub fn format(source: &str) -> Result<String, Vec<Diagnostic>> {
    Program::parse(source)?;

    let items = parser::parse(source).items;
    let mut tokens = lexer::tokens(source);
    tokens.retain(|token| token.text != ";" && token.kind != TokenKind::End);
    let braces = braces(&tokens);
    let begins_item =
        tokens.iter().map(|token| items.binary_search(&token.span.start).is_ok()).collect();

    let text =
        Printer { source, tokens, braces, begins_item, out: String::new(), column: 0 }.print();
    if text.len() > Program::MAX_LENGTH {
        let (length, limit) = (text.len(), Program::MAX_LENGTH);
        let message = format!(
            "The formatted source would be {length} bytes long, but the limit is {limit}: shorten it."
        );
        return Err(vec![Diagnostic::error(Span::default(), message)]);
    }

    Ok(text)
}

/// The syntactic role of a brace.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Brace {
    /// Not a brace.
    No,
    /// Delimits a set, such as `{p, q}`.
    Set,
    /// Opens a block that ends at this token.
    Opens(usize),
    /// Closes a block.
    Closes,
}

/// The tokens that precede an expression.
const LEADS: [&str; 22] = [
    "=", "+=", "-=", "==", "!=", "<", "<=", ">", ">=", "+", "-", "*", "&", "(", ",", "in", "to",
    "and", "or", "not", "when", "awaits",
];

fn braces(tokens: &[Token<'_>]) -> Vec<Brace> {
    let mut braces = vec![Brace::No; tokens.len()];
    let mut open = vec![];
    let mut before = "";
    for (place, token) in tokens.iter().enumerate() {
        match token.text {
            "{" if LEADS.contains(&before) => {
                braces[place] = Brace::Set;
                open.push(None);
            }
            "{" => open.push(Some(place)),
            "}" => match open.pop().flatten() {
                Some(opens) => {
                    (braces[opens], braces[place]) = (Brace::Opens(place), Brace::Closes);
                }
                None => braces[place] = Brace::Set,
            },
            _ => {}
        }

        if token.kind != TokenKind::Comment {
            before = token.text;
        }
    }
    braces
}

struct Printer<'a> {
    source: &'a str,
    /// The tokens, excluding semicolons, which are derived from the layout.
    tokens: Vec<Token<'a>>,
    braces: Vec<Brace>,
    /// Whether each token begins a declaration, a handler or a statement.
    begins_item: Vec<bool>,
    out: String,
    column: usize,
}

impl Printer<'_> {
    fn print(mut self) -> String {
        // Whether each enclosing block is laid out with one item per line.
        let mut open = vec![];
        // Whether the last closed block had one item per line. If so, its `else` block does too.
        let mut was_open = false;
        for place in 0..self.tokens.len() {
            let token = self.tokens[place];
            if self.braces[place] == Brace::Closes {
                was_open = open.pop() == Some(true);
            }
            if self.braces[place] == Brace::Closes && was_open {
                self.begin_line(open.iter().filter(|open| **open).count() * INDENT);
            } else {
                self.separate(place, &open);
            }

            self.write(token.text);
            if let Brace::Opens(end) = self.braces[place] {
                open.push(
                    (was_open && self.follows_else(place)) || !self.fits(place, self.end(end)),
                );
            }
        }

        self.out.push('\n');
        self.out
    }

    /// Writes the separator before a token.
    fn separate(&mut self, place: usize, open: &[bool]) {
        let Some(before) = place.checked_sub(1) else { return };
        let indent = open.iter().filter(|open| **open).count() * INDENT;
        let in_line = open.last() == Some(&false);
        let comment = self.tokens[place].kind == TokenKind::Comment;
        let lines = self.lines_before(place);
        let begins_item = self.begins_item[place];

        if (begins_item && !in_line) || (comment && lines > 0) {
            let opens = matches!(self.braces[before], Brace::Opens(_));
            if lines > 1 && !opens {
                self.out.push('\n');
            }
            return self.begin_line(indent);
        }

        if self.tokens[before].kind == TokenKind::Comment {
            return self.begin_line(indent + CONTINUATION);
        }

        if begins_item && !matches!(self.braces[before], Brace::Opens(_)) {
            self.write(";");
        }

        if self.has_blank_before(place) {
            if self.column + 1 + width(self.tokens[place].text) > WIDTH && !comment && !in_line {
                return self.begin_line(indent + CONTINUATION);
            }
            self.write(" ");
        }
    }

    /// Returns the number of line breaks before a token.
    fn lines_before(&self, place: usize) -> usize {
        let before = self.tokens[place - 1].span.end as usize;
        let between = &self.source[before..self.tokens[place].span.start as usize];
        between.matches('\n').count()
    }

    /// Returns whether a block belongs to an `else` or `else if`.
    fn follows_else(&self, place: usize) -> bool {
        let before = self.tokens[..place].iter().zip(&self.braces).rev();
        let since_a_block =
            before.take_while(|(_, brace)| matches!(brace, Brace::No | Brace::Set)).last();
        since_a_block.is_some_and(|(token, _)| token.text == "else")
    }

    /// Returns the end of the `if` chain whose first block ends at `end`.
    fn end(&self, end: usize) -> usize {
        let has_else = self.tokens.get(end + 1).is_some_and(|token| token.text == "else");
        let mut blocks = self.braces[end + 1..].iter().filter_map(|brace| match brace {
            Brace::Opens(end) => Some(*end),
            _ => None,
        });
        match blocks.next() {
            Some(next) if has_else => self.end(next),
            _ => end,
        }
    }

    /// Returns whether a block is on one line and can stay there.
    fn fits(&self, begin: usize, end: usize) -> bool {
        let places = begin + 1..=end;
        let length = |place: usize| {
            let semicolon = self.begins_item[place] && place > begin + 1;
            width(self.tokens[place].text)
                + usize::from(self.has_blank_before(place))
                + usize::from(semicolon)
        };

        places.clone().all(|place| self.lines_before(place) == 0)
            && self.column + places.map(length).sum::<usize>() <= WIDTH
    }

    fn has_blank_before(&self, place: usize) -> bool {
        let (before, token) = (self.tokens[place - 1], self.tokens[place]);
        let braces = (self.braces[place - 1], self.braces[place]);
        match (before.text, token.text) {
            (_, ")" | "," | ":") | ("(", _) | ("{", "}") => false,
            (name, "(") => before.kind != TokenKind::Name || LEADS.contains(&name) || name == "if",
            ("{", _) => braces.0 != Brace::Set,
            (_, "}") => braces.1 != Brace::Set,
            _ => true,
        }
    }

    fn begin_line(&mut self, indent: usize) {
        self.out.push('\n');
        self.out.extend(core::iter::repeat_n(' ', indent));
        self.column = indent;
    }

    fn write(&mut self, text: &str) {
        self.out.push_str(text);
        self.column += width(text);
    }
}

fn width(text: &str) -> usize {
    text.chars().count()
}
