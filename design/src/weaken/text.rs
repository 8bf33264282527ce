//! Edits a source token by token. No edit adds or removes a line break or a comment.

use alloc::{collections::BTreeMap, format, string::String, vec::Vec};
use core::ops::Range;

use coordinator_lab::Span;

use crate::compile::lexer::{self, Kind, Token};

/// A range of indices of tokens.
pub(super) type Tokens = Range<usize>;

#[derive(Clone, Default)]
struct Edit {
    before: String,
    replacement: Option<String>,
    after: String,
}

/// A source with pending edits.
#[derive(Clone)]
pub(super) struct Text<'a> {
    source: &'a str,
    /// The tokens that the compiler reads.
    pub(super) tokens: Vec<Token<'a>>,
    edits: BTreeMap<usize, Edit>,
    /// The names and labels that edits have introduced.
    introduced: Vec<String>,
}

impl<'a> Text<'a> {
    pub(super) fn new(source: &'a str) -> Self {
        let mut tokens = lexer::tokens(source);
        tokens.retain(|token| token.kind != Kind::Comment && token.text != ";");
        Self { source, tokens, edits: BTreeMap::new(), introduced: Vec::new() }
    }

    /// Returns the tokens of a span.
    pub(super) fn within(&self, span: Span) -> Tokens {
        let index = |offset| self.tokens.partition_point(|token| token.span.start < offset);
        index(span.start)..index(span.end)
    }

    /// Returns a token as it was written, or nothing beyond the end.
    pub(super) fn word(&self, token: usize) -> &'a str {
        self.tokens.get(token).map_or("", |token| token.text)
    }

    pub(super) fn line(&self, token: usize) -> u32 {
        self.tokens[token].span.at.line
    }

    /// Returns `wish`, with a number if it is already a name or a label.
    pub(super) fn fresh(&mut self, wish: &str) -> String {
        let is_taken = |name: &str| {
            self.introduced.iter().any(|other| other == name)
                || self.tokens.iter().any(|token| token.text.trim_matches('"') == name)
        };

        let mut name = String::from(wish);
        let mut number = 1;
        while is_taken(&name) {
            number += 1;
            name = format!("{wish}{number}");
        }
        self.introduced.push(name.clone());
        name
    }

    /// Inserts code before a token, and after anything that was inserted there earlier.
    pub(super) fn before(&mut self, token: usize, code: &str) {
        if !code.is_empty() {
            let space = if code == "(" { "" } else { " " };
            self.edits.entry(token).or_default().before.extend([code.trim_end(), space]);
        }
    }

    /// Inserts code after a token, and after anything that was inserted there earlier.
    pub(super) fn after(&mut self, token: usize, code: &str) {
        let space = if code.starts_with([',', ')', ';']) { "" } else { " " };
        self.edits.entry(token).or_default().after.extend([space, code.trim_end()]);
    }

    pub(super) fn replace(&mut self, token: usize, code: &str) {
        self.edits.entry(token).or_default().replacement = Some(code.into());
    }

    pub(super) fn remove(&mut self, tokens: Tokens) {
        tokens.for_each(|token| self.replace(token, ""));
    }

    /// Returns tokens on one line, with their replacements.
    pub(super) fn quote(&self, tokens: Tokens) -> String {
        let mut code = String::new();
        for index in tokens.clone() {
            if index > tokens.start
                && self.tokens[index - 1].span.end < self.tokens[index].span.start
            {
                code.push(' ');
            }
            let replacement = self.edits.get(&index).and_then(|edit| edit.replacement.as_deref());
            code.push_str(replacement.unwrap_or_else(|| self.word(index)));
        }
        code
    }

    /// Undoes the replacement of tokens.
    pub(super) fn restore(&mut self, tokens: Tokens) {
        self.edits.range_mut(tokens).for_each(|(_, edit)| edit.replacement = None);
    }

    /// Returns the edited source.
    pub(super) fn finish(&self) -> String {
        let mut result = String::new();
        let mut copied = 0;
        for (&index, edit) in &self.edits {
            let Token { text, span, .. } = self.tokens[index];
            let gap = &self.source[copied..span.start as usize];
            let text = edit.replacement.as_deref().unwrap_or(text);
            let is_gone = text.is_empty() && edit.before.is_empty();
            let keeps_apart = !self.source[span.end as usize..].starts_with(char::is_whitespace);
            result.push_str(if is_gone && !keeps_apart { gap.trim_end_matches(' ') } else { gap });

            // Tokens that were written without a space between them must not fuse with new code.
            let is_word = |letter: char| letter.is_alphanumeric() || letter == '_';
            if result.ends_with(is_word) && !is_gone {
                result.push(' ');
            }
            result.extend([&edit.before, text, &edit.after]);
            copied = span.end as usize;
            if result.ends_with(is_word) && self.source[copied..].starts_with(is_word) {
                result.push(' ');
            }
        }
        result + &self.source[copied..]
    }
}
