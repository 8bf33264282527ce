//! A position in a list of tokens.

use alloc::format;

use coordinator_lab::Span;

use super::{
    Compiled,
    advice::error,
    lexer::{Kind, Token},
};

#[derive(Clone, Copy, Default)]
pub(super) struct Cursor<'a> {
    /// Ends with [`Kind::End`], which the cursor never passes.
    pub(super) tokens: &'a [Token<'a>],
    pub(super) index: usize,
}

impl<'a> Cursor<'a> {
    pub(super) fn new(tokens: &'a [Token<'a>]) -> Self {
        Self { tokens, index: 0 }
    }

    pub(super) fn peek(&self) -> Token<'a> {
        self.ahead(0)
    }

    pub(super) fn ahead(&self, distance: usize) -> Token<'a> {
        self.tokens[(self.index + distance).min(self.tokens.len() - 1)]
    }

    pub(super) fn previous(&self) -> Token<'a> {
        self.tokens[self.index.saturating_sub(1)]
    }

    /// Extends a span to the end of the previous token.
    pub(super) fn since(&self, start: Span) -> Span {
        Span { end: self.previous().span.end, ..start }
    }

    pub(super) fn is(&self, text: &str) -> bool {
        self.peek().text == text
    }

    pub(super) fn advance(&mut self) -> Token<'a> {
        let token = self.peek();
        self.index += usize::from(token.kind != Kind::End);
        token
    }

    /// Skips a phrase if it comes next. Spaces separate its tokens.
    pub(super) fn eat(&mut self, phrase: &str) -> bool {
        let mut after = *self;
        let is_next = phrase.split(' ').all(|text| after.advance().text == text);
        if is_next {
            *self = after;
        }
        is_next
    }

    /// Skips the first of some phrases that comes next, and returns its meaning.
    pub(super) fn choose<T: Copy>(&mut self, phrases: &[(T, &str)]) -> Option<T> {
        phrases.iter().find(|(_, phrase)| self.eat(phrase)).map(|&(meaning, _)| meaning)
    }

    pub(super) fn take(&mut self, text: &str) -> Compiled {
        if self.eat(text) { Ok(()) } else { Err(self.expected_any(&[text])) }
    }

    /// Reads the name of `what`, such as "a role".
    pub(super) fn name(&mut self, what: &str) -> Compiled<Token<'a>> {
        let Token { kind, text, span } = self.peek();
        match kind {
            Kind::Name => Ok(self.advance()),
            Kind::Keyword if span.at.line == self.previous().span.at.line => {
                Err(error(span, format!("`{text}` is a keyword. Write the name of {what} here.")))
            }
            Kind::Quoted => Err(error(span, format!("Write the name of {what} without quotes."))),
            _ => Err(self.expected(&format!("the name of {what}"), &[])),
        }
    }

    pub(super) fn quoted(&mut self, what: &str) -> Compiled<Token<'a>> {
        if self.peek().kind == Kind::Quoted {
            Ok(self.advance())
        } else {
            Err(self.expected(&format!("{what} in double quotes"), &[]))
        }
    }

    /// Returns the offset of the brace that closes the current block or role, or `u32::MAX` outside
    /// all braces.
    pub(super) fn scope_end(&self) -> u32 {
        let mut depth = 0;
        let close = self.tokens[self.index..].iter().find(|token| {
            depth += i32::from(token.text == "{") - i32::from(token.text == "}");
            depth < 0
        });
        close.map_or(u32::MAX, |token| token.span.start)
    }
}
