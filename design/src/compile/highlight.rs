//! The classes of tokens, for highlighting.

use alloc::vec::Vec;

use coordinator_lab::{Class, Span};

use super::{
    cursor::Cursor,
    lexer::{FUNCTIONS, Kind, Token, tokens},
    normalised,
};
use crate::Assumption;

/// Returns the span and class of every token, in order. The names of roles have [`Class::State`].
///
/// Accepts a source with errors, but returns an empty list if the source is too long.
pub fn classes(source: &str) -> Vec<(Span, Class)> {
    if normalised(source).is_err() {
        return Vec::new();
    }

    let tokens = tokens(source);
    let mut cursor = Cursor::new(&tokens);
    let mut classes = Vec::new();
    // The latest keyword or brace, and the index after the latest assumption.
    let (mut context, mut phrase_end) = ("", 0);

    loop {
        let (before, mut phrase) = (cursor.previous().text, cursor);
        if matches!(before, "assume" | ",") && phrase.choose(&Assumption::PHRASES).is_some() {
            phrase_end = phrase.index;
        }

        let Token { kind, text, span } = cursor.advance();
        let after = cursor.peek();
        let is_keyword = cursor.index <= phrase_end
            || FUNCTIONS.contains(&text) && after.text == "("
            || text == "memory" && after.kind == Kind::Name && after.span.at.line == span.at.line;
        let class = match kind {
            Kind::End => return classes,
            Kind::Comment => Class::Comment,
            Kind::Symbol => Class::Symbol,
            Kind::Number | Kind::Quoted | Kind::Misquoted => Class::Literal,
            Kind::Name if matches!(before, "on" | "call" | "publish") => Class::Message,
            Kind::Name if context == "running" && before == "(" => Class::Message,
            Kind::Name if context == "role" || before == "to" || after.text == "." => Class::State,
            Kind::Name if !is_keyword => Class::Name,
            Kind::Name | Kind::Keyword => Class::Keyword,
        };

        if class == Class::Keyword || text == "{" {
            context = text;
        }
        classes.push((span, class));
    }
}
