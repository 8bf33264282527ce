//! Parses source into a syntax tree. After an error, parsing resumes on the next line so that all
//! errors are reported.

mod declaration;
mod design;
mod expression;
mod statement;

use alloc::{format, vec, vec::Vec};

use crate::{
    Diagnostic, Fix, Program, Span,
    lexer::{self, Token, TokenKind},
    syntax::{Name, Protocol},
    vocabulary::{ELSEWHERE, OUTSIDE, Table, is_reserved, meaning},
};

/// The maximum nesting depth of brackets and blocks, and the maximum number of operators in an
/// expression. These bound the recursion of later passes.
const MAX_NESTING: u32 = 16;
const MAX_OPERATORS: u32 = 64;

/// The maximum duration of a timer, as a multiple of the environment's timeout.
const MAX_TIMEOUTS: u8 = 8;

/// Signals that an error was reported. Parsing resumes after the enclosing item.
struct Skip;

type Parsed<T> = Result<T, Skip>;

/// The parser's output.
pub(crate) struct Tree<'a> {
    pub(crate) protocol: Protocol<'a>,
    /// Whether every declaration was parsed. If not, an unresolved name may in fact be declared.
    pub(crate) declarations_are_whole: bool,
    /// The byte offset of each declaration, handler and statement, in source order.
    pub(crate) items: Vec<u32>,
    pub(crate) errors: Vec<Diagnostic>,
    /// A warning for each clause that replaces an earlier one of the same declaration.
    pub(crate) overrides: Vec<Diagnostic>,
}

/// Parses `source`.
pub(crate) fn parse(source: &str) -> Tree<'_> {
    let mut tokens = lexer::tokens(source);
    tokens.retain(|token| token.kind != TokenKind::Comment);

    let mut parser = Parser {
        tokens,
        place: 0,
        nesting: 0,
        operators: 0,
        whole: true,
        strayed: false,
        outdented: None,
        items: vec![],
        errors: vec![],
        overrides: vec![],
    };

    let protocol = parser.protocol();
    let Parser { whole, items, errors, overrides, .. } = parser;
    Tree { protocol, declarations_are_whole: whole, items, errors, overrides }
}

struct Parser<'a> {
    /// The tokens, excluding comments. The last one marks the end of input.
    tokens: Vec<Token<'a>>,
    place: usize,
    nesting: u32,
    operators: u32,
    whole: bool,
    /// Whether an extra brace closed a role early.
    strayed: bool,
    /// The opening line of the first block whose closing brace is outdented, and the span before
    /// that brace. Such a brace probably closes an enclosing block.
    outdented: Option<(u32, Span)>,
    items: Vec<u32>,
    errors: Vec<Diagnostic>,
    overrides: Vec<Diagnostic>,
}

/// Helpers shared by all grammar rules.
impl<'a> Parser<'a> {
    fn peek(&self) -> Token<'a> {
        self.tokens[self.place]
    }

    fn next(&mut self) -> Token<'a> {
        let token = self.peek();
        self.place = (self.place + 1).min(self.tokens.len() - 1);
        token
    }

    /// Returns whether the next token is `text`. Quoted words never match, because they include
    /// their quotes.
    fn sees(&self, text: &str) -> bool {
        self.peek().text == text && !text.is_empty()
    }

    fn eat(&mut self, text: &str) -> bool {
        let there = self.sees(text);
        if there {
            self.next();
        }
        there
    }

    fn fail<T>(&mut self, error: Diagnostic) -> Parsed<T> {
        // One mistake can end several nested blocks at the same place. Report it once.
        if self.errors.last().is_none_or(|last| last.span != error.span) {
            self.errors.push(error);
        }
        Err(Skip)
    }

    /// Reports that `what` was expected. If the line has ended, the error points to its end.
    fn missing<T>(&mut self, what: &str) -> Parsed<T> {
        let Token { kind, text, span } = self.peek();
        let ends_line = self.ends_line() && self.items.last() != Some(&span.start);

        let elsewhere = ELSEWHERE.iter().find(|(theirs, _)| *theirs == text && !ends_line);
        if let Some((_, ours)) = elsewhere {
            let error = Diagnostic::error(span, format!("Write `{ours}` instead of `{text}`."));
            return self.fail(error.instead(*ours));
        }

        let (span, found) = match (ends_line, kind) {
            (_, TokenKind::End) => (self.end_of_last(), "the end of the source".into()),
            (true, _) => (self.end_of_last(), "the end of the line".into()),
            _ if text.len() > 40 => (span, "this".into()),
            _ => (span, format!("`{text}`")),
        };
        self.fail(Diagnostic::error(span, format!("Expected {what}, found {found}.")))
    }

    /// Returns whether the previous token ended its line.
    fn ends_line(&self) -> bool {
        self.place > 0 && self.peek().span.at.line > self.tokens[self.place - 1].span.at.line
    }

    /// Returns the location just after the previous token.
    fn end_of_last(&self) -> Span {
        let Some(last) = self.place.checked_sub(1).map(|last| self.tokens[last]) else {
            return self.peek().span;
        };
        let mut span = Span { start: last.span.end, ..last.span };
        // A token is shorter than `MAX_LENGTH`, so its length fits.
        span.at.column += u32::try_from(last.text.chars().count()).unwrap_or(0);
        span
    }

    fn expect(&mut self, text: &'static str) -> Parsed<()> {
        if self.eat(text) {
            return Ok(());
        }

        let ends_line = self.ends_line();
        // Offer no fix before a symbol, where more than the missing word is wrong.
        let is_all = ends_line || self.peek().kind != TokenKind::Symbol;
        let result = self.missing(&format!("`{text}`"));

        if let Some(error) = self.errors.last_mut().filter(|error| error.fix.is_none() && is_all) {
            let span = Span { end: error.span.start, ..error.span };
            let text = if ends_line { format!(" {text}") } else { format!("{text} ") };
            error.fix = Some(Fix { span, text });
        }
        result
    }

    /// Parses a timer name, which must not be a reserved word.
    fn timer_name(&mut self) -> Parsed<Name<'a>> {
        if is_reserved(self.peek().text) { self.missing("a timer") } else { self.name("a timer") }
    }

    fn name(&mut self, what: &str) -> Parsed<Name<'a>> {
        let Token { kind, text, span } = self.peek();
        if kind != TokenKind::Name {
            return self.missing(what);
        }
        self.next();
        Ok(Name { text, span })
    }

    /// Parses one of the words in `table`.
    fn choose<T: Copy>(&mut self, what: &str, table: Table<T>) -> Parsed<T> {
        let word = self.name(&format!("a {what}"))?;
        match meaning(table, word.text) {
            Some(meaning) => Ok(meaning),
            None => {
                self.fail(Diagnostic::unknown(what, word, table.iter().map(|(known, _)| *known)))
            }
        }
    }

    fn quoted(&mut self) -> Option<&'a str> {
        let text = (self.peek().kind == TokenKind::Quoted).then(|| self.next().text)?;
        Some(&text[1..text.len() - 1])
    }

    fn number(&mut self) -> Parsed<u32> {
        let Token { kind, text, span } = self.peek();
        if kind != TokenKind::Number {
            return self.missing("a number");
        }

        self.next();
        if let Some(number) = text.parse().ok().filter(|number| *number <= Program::MAX_NUMBER) {
            Ok(number)
        } else {
            let message =
                format!("This number is too large: the maximum is {}.", Program::MAX_NUMBER);
            self.fail(Diagnostic::error(span, message))
        }
    }

    /// Parses a non-empty, comma-separated list.
    fn list<T>(&mut self, mut item: impl FnMut(&mut Self) -> Parsed<T>) -> Parsed<Vec<T>> {
        let mut items = vec![item(self)?];
        while self.eat(",") {
            items.push(item(self)?);
        }
        Ok(items)
    }

    /// Parses an optional list in parentheses.
    fn bracketed<T>(&mut self, item: impl FnMut(&mut Self) -> Parsed<T>) -> Parsed<Vec<T>> {
        if !self.eat("(") || self.eat(")") {
            return Ok(vec![]);
        }
        let items = self.list(item)?;
        self.expect(")")?;
        Ok(items)
    }

    /// Parses items up to the closing brace, recovering from errors, and returns `true` if all were
    /// valid. A line that starts with a word in `outside` ends the block even if braces are
    /// missing.
    fn braced(
        &mut self,
        outside: &[&str],
        mut item: impl FnMut(&mut Self) -> Parsed<()>,
    ) -> Parsed<bool> {
        let line = self.peek().span.at.line;
        // If the line ends here, assume that only the brace is missing and parse the block anyway.
        let mut whole = self.expect("{").is_ok();
        if !whole && !self.ends_line() {
            return Err(Skip);
        }

        loop {
            while self.eat(";") {}
            if self.sees("}") {
                self.see_indentation(line);
                self.next();
                return Ok(whole);
            }
            if self.peek().kind == TokenKind::End {
                return self.unended(line);
            }
            if self.ends_line() && self.declares(outside) {
                let _: Parsed<()> = self.unended(line);
                // The closing brace may still follow, where it must not be reported as extra.
                self.strayed = true;
                return Ok(whole);
            }

            let begin = self.place;
            self.begin_item();
            if item(self).and_then(|()| self.end_item()).is_err() {
                whole = false;
                self.skip(begin);
            }
        }
    }

    /// Returns whether a declaration starting with one of `words` follows, rather than a name with
    /// the same spelling.
    fn declares(&self, words: &[&str]) -> bool {
        let next = self.tokens.get(self.place + 1);
        words.contains(&self.peek().text)
            && next.is_some_and(|next| next.kind == TokenKind::Name || next.text == "{")
    }

    /// Records the block opened on `line` if the next brace's indentation does not match it.
    fn see_indentation(&mut self, line: u32) {
        if self.ends_line() && self.peek().span.at.column < self.column_of(line) {
            let before = self.end_of_last();
            self.outdented.get_or_insert((line, before));
        }
    }

    /// Returns the start column of the item that begins or continues on `line`.
    fn column_of(&self, line: u32) -> u32 {
        let behind = self.tokens.partition_point(|token| token.span.at.line <= line);
        let begins = |token: &&Token<'_>| self.items.binary_search(&token.span.start).is_ok();
        let begins_line = |place: &usize| {
            *place == 0 || self.tokens[*place].span.at.line > self.tokens[*place - 1].span.at.line
        };
        let mut lines = (0..behind).rev().filter(begins_line).map(|place| &self.tokens[place]);
        lines.find(|token| token.text == "}" || begins(token)).map_or(1, |it| it.span.at.column)
    }

    /// Reports that the block opened on `line` is unclosed, or an inner block if that one consumed
    /// the brace.
    fn unended<T>(&mut self, line: u32) -> Parsed<T> {
        let within = self.outdented.take().filter(|(inner, _)| *inner > line);
        let (line, behind) = within.unwrap_or_else(|| (line, self.end_of_last()));
        let message =
            format!("Missing `}}`: the block that starts on line {line} is never closed.");

        let error = Diagnostic::error(behind, message);
        let span = Span { end: error.span.start, ..error.span };
        let indent = " ".repeat(self.column_of(line) as usize - 1);
        let fix = Fix { span, text: format!("\n{indent}}}") };
        self.fail(Diagnostic { fix: Some(fix), ..error })
    }

    fn begin_item(&mut self) {
        self.items.push(self.peek().span.start);
    }

    /// Returns whether an item ends here.
    fn ends_item(&self) -> bool {
        let end = self.peek().kind == TokenKind::End;
        end || self.ends_line() || self.sees(";") || self.sees("}")
    }

    /// Expects an item separator: a semicolon or a line break.
    fn end_item(&mut self) -> Parsed<()> {
        if self.ends_item() { Ok(()) } else { self.missing("`;` or a new line") }
    }

    /// Like [`Self::braced`], but for declarations.
    fn declarations(&mut self, item: impl FnMut(&mut Self) -> Parsed<()>) -> Parsed<()> {
        self.whole &= self.braced(&[&OUTSIDE[..], &["var"]].concat(), item)?;
        Ok(())
    }

    /// Skips an invalid item, resuming at the next line or after the next semicolon in the same
    /// block.
    fn skip(&mut self, begin: usize) {
        let mut open = 0_u32;
        loop {
            let begins_line = self.place > begin && self.ends_line();
            match self.peek().text {
                _ if self.peek().kind == TokenKind::End => return,
                "}" | ";" if open == 0 => return,
                _ if begins_line && open == 0 => return,
                "{" => open += 1,
                "}" => open -= 1,
                _ => {}
            }
            self.next();
        }
    }

    fn nested<T>(&mut self, inner: impl FnOnce(&mut Self) -> Parsed<T>) -> Parsed<T> {
        if self.nesting == MAX_NESTING {
            let message = format!("Nesting is limited to {MAX_NESTING} levels.");
            return self.fail(Diagnostic::error(self.peek().span, message));
        }

        self.nesting += 1;
        let result = inner(self);
        self.nesting -= 1;
        result
    }

    /// Returns the span from `begin` to the last token consumed.
    fn span_from(&self, begin: Span) -> Span {
        let end = self.tokens[self.place.saturating_sub(1)].span.end;
        Span { end: end.max(begin.start), ..begin }
    }
}
