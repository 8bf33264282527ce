//! The wording of errors. Advice is only sought after an error, so it reserves no names.

use alloc::{format, string::String, vec::Vec};

use coordinator_lab::{Diagnostic, Fix, Severity, Span, nearest};

use super::{
    cursor::Cursor,
    lexer::{FUNCTIONS, KEYWORDS, Kind, QUOTES, Token},
};
use crate::words::join;

/// Spellings from other languages, in lower case with spaces between them, and their equivalent.
const REPLACEMENTS: &[(&str, &str)] = &[
    ("&&", "and"),
    ("||", "or"),
    ("!", "not"),
    ("===", "=="),
    ("!== <> ≠", "!="),
    ("≤", "<="),
    ("≥", ">="),
    ("– — −", "-"),
    (":=", "="),
    ("++", "+= 1"),
    ("--", "-= 1"),
    ("elif elsif elseif", "else if"),
    ("throw raise rollback", "fail"),
    ("atomic", "transaction"),
    ("service", "role"),
    ("invariant", "always"),
];

/// Tokens, written as in [`REPLACEMENTS`], and the remedy when one is unexpected.
#[rustfmt::skip]
const REMEDIES: &[(&str, &str)] = &[
    ("[ ]", "A design has no lists, maps or indexing. Write a set as `{1, 2}`, and test it with `key in set`."),
    ("* / % ^", "The only arithmetic is `+` and `-`. Use small numbers, and add or subtract them."),
    ("|", "Join sets with `+`, and conditions with `or`."),
    ("=> implies", "Write \"a implies b\" as `not a or b`."),
    ("?", "A design has no conditional expressions. Use `if` and `else`."),
    (".", "Numbers are whole, and values have no fields or methods. Use `set += x`, `x in set` or `count(set)`."),
    ("/*", "Start each line of a comment with `//` or `#`."),
    ("while for foreach loop", "A handler has no loops. Repeat work with a job: `every \"label\" for x in set when condition { }`."),
    ("when", "Only a job can have `when`, after its label and any `for`. Elsewhere, use `if`."),
    ("null nil none undefined", "A design has no null. Use a word such as `\"none\"`, or the empty set `{}`."),
    ("send emit", "Write `publish NAME(a) to Role` for an event, or `call NAME(a) to Role` to wait for a reply."),
    ("var const", "Declare a value with `saved` or `memory` in a role, or with `let` in a handler."),
    ("try catch", "Handle a failed call with `call NAME(a) to Role else { }`."),
    ("sleep wait", "A design has no clocks. Any time can pass between two steps, so leave the wait out."),
    ("call", "A reply can only be assigned to a handler's local. Write `let reply = call NAME(a) to Role`, and then use `reply`."),
    ("assume", "Move `assume` to directly after the title, or to the start of a role or block."),
];

/// The keywords that cannot occur within a handler.
const DECLARATIONS: [&str; 8] =
    ["role", "saved", "on", "every", "once", "may", "always", "eventually"];

/// Creates an error. The message may quote the source, so its control characters are replaced.
pub(super) fn error(span: Span, message: impl AsRef<str>) -> Diagnostic {
    let message = message.as_ref().replace(char::is_control, "\u{fffd}");
    Diagnostic { severity: Severity::Error, span, message, fix: None, concept: None }
}

/// Creates an error whose fix replaces its span with `text`.
pub(super) fn fixable(span: Span, message: impl AsRef<str>, text: &str) -> Diagnostic {
    Diagnostic { fix: Some(Fix { span, text: text.into() }), ..error(span, message) }
}

/// Creates an error that suggests the nearest of `known`, or gives `remedy` if none is near.
pub(super) fn unknown<'a>(
    token: Token<'_>,
    known: impl Iterator<Item = &'a str> + Clone,
    problem: &str,
    remedy: &str,
) -> Diagnostic {
    let known = known.filter(|it| *it != token.text);
    let same = known.clone().find(|it| it.eq_ignore_ascii_case(token.text));
    match same.or_else(|| nearest(token.text, known)) {
        Some(near) => fixable(token.span, format!("{problem} Did you mean `{near}`?"), near),
        None => error(token.span, format!("{problem} {remedy}").trim_end()),
    }
}

/// Lists alternatives as code, with "or" before the last.
pub(super) fn alternatives(choices: &[&str]) -> String {
    if choices.is_empty() {
        return "``".into();
    }

    let quoted: Vec<String> = choices.iter().map(|choice| format!("`{choice}`")).collect();
    join(&quoted, " or ")
}

impl Cursor<'_> {
    pub(super) fn expected_any(&self, choices: &[&str]) -> Diagnostic {
        self.expected(&alternatives(choices), choices)
    }

    /// Explains why the next token is not `what`. It may be a misspelling of one of `choices`.
    pub(super) fn expected(&self, what: &str, choices: &[&str]) -> Diagnostic {
        self.unclosed_brace().or_else(|| self.habit()).unwrap_or_else(|| {
            let token = self.peek();
            let found = if token.kind == Kind::End {
                "the end".into()
            } else {
                format!("`{}`", token.text)
            };
            let remedy = match token.text {
                _ if self.previous().text == "," => "Complete the list, or remove its last comma.",
                "saved" | "memory" | "on" | "every" | "once" | "may" => {
                    "Values, handlers and jobs belong directly inside a role."
                }
                "role" | "always" | "eventually" => "Rules belong after the last role.",
                _ => "",
            };
            let problem = format!("Expected {what}, but found {found}.");
            unknown(token, choices.iter().copied(), &problem, remedy)
        })
    }

    /// Recognises the next token as a habit from another language or from a word processor.
    pub(super) fn habit(&self) -> Option<Diagnostic> {
        let Token { kind, text, span } = self.peek();
        let lower = text.to_ascii_lowercase();
        let find = |table: &[(&str, &'static str)]| {
            table.iter().find(|row| row.0.split(' ').any(|it| it == lower)).map(|row| row.1)
        };
        let is_keyword = KEYWORDS.contains(&lower.as_str())
            || FUNCTIONS.contains(&lower.as_str()) && self.ahead(1).text == "(";

        if kind == Kind::Misquoted {
            let message = "Put text between straight double quotes on one line, as in `\"paid\"`.";
            Some(match text.strip_prefix(QUOTES)?.strip_suffix(QUOTES) {
                Some(inner) => fixable(span, message, &format!("\"{inner}\"")),
                None => error(span, format!("This quote is not closed. {message}")),
            })
        } else if is_keyword && lower != text {
            Some(fixable(span, format!("Keywords are in lower case. Write `{lower}`."), &lower))
        } else if let Some(new) = find(REPLACEMENTS) {
            Some(fixable(span, format!("Write `{new}` instead of `{text}`."), &self.spaced(new)))
        } else if kind == Kind::Symbol && !text.starts_with(|it: char| it.is_ascii_graphic()) {
            let code = u32::from(text.chars().next()?);
            let problem = format!("The character U+{code:04X} can only be in quotes or a comment.");
            Some(error(span, problem + " Write names with ASCII letters, digits and `_`."))
        } else {
            find(REMEDIES).map(|remedy| error(span, remedy))
        }
    }

    /// Pads a replacement for the next token, so that it does not merge with its neighbours.
    fn spaced(&self, text: &str) -> String {
        let (before, span, after) = (self.previous(), self.peek().span, self.ahead(1));
        let gap = |touches: bool| if touches { " " } else { "" };
        let left = gap(before.span.end == span.start && before.text != "(");
        format!("{left}{text}{}", gap(span.end == after.span.start))
    }

    /// Finds the brace that should have been closed before the next token, using indentation as
    /// evidence.
    fn unclosed_brace(&self) -> Option<Diagnostic> {
        let count = |text| self.tokens.iter().filter(|it| it.text == text).count();
        let is_outer = self.peek().kind == Kind::End || DECLARATIONS.contains(&self.peek().text);
        if !is_outer || count("{") <= count("}") {
            return None;
        }

        let (mut open, mut line_start) = (Vec::new(), self.tokens[0].span.at);
        for token in &self.tokens[..self.index] {
            if token.span.at.line != line_start.line {
                line_start = token.span.at;
            }
            match token.text {
                "{" => open.push((token.span, line_start.column)),
                "}" if line_start.column < open.last()?.1 => break,
                "}" => _ = open.pop(),
                _ => {}
            }
        }

        Some(error(open.last()?.0, "This `{` is not closed. Add a `}` where its contents end."))
    }
}
