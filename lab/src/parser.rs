//! Makes a tree of a text. After a mistake it goes on at the next line, so that every mistake is told.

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

/// How deep brackets and blocks may nest, and how many operators an expression may have: what reads the tree
/// goes down into it.
const MAX_NESTING: u32 = 16;
const MAX_OPERATORS: u32 = 64;

/// The greatest number of the environment's timeouts that a timer may run.
const MAX_TIMEOUTS: u8 = 8;

/// A mistake was told; whoever began something that can be skipped goes on behind it.
struct Skip;

type Parsed<T> = Result<T, Skip>;

/// What the parser made of a text.
pub(crate) struct Tree<'a> {
    pub(crate) protocol: Protocol<'a>,
    /// Whether every declaration could be read. If not, names that seem unknown may be declared.
    pub(crate) declarations_are_whole: bool,
    /// Where each declaration, handler and statement begins, in bytes, in the order of the text.
    pub(crate) items: Vec<u32>,
    pub(crate) errors: Vec<Diagnostic>,
}

/// Reads a text.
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
    };
    let protocol = parser.protocol();
    let Parser { whole, items, errors, .. } = parser;
    Tree { protocol, declarations_are_whole: whole, items, errors }
}

struct Parser<'a> {
    /// Without comments; the last one is the end.
    tokens: Vec<Token<'a>>,
    place: usize,
    nesting: u32,
    operators: u32,
    whole: bool,
    /// Whether a brace too many has ended a role before its end.
    strayed: bool,
    /// The line of the first block whose closing brace stands further left than that line, and what comes before the brace: this
    /// probably ends a block around it.
    outdented: Option<(u32, Span)>,
    items: Vec<u32>,
    errors: Vec<Diagnostic>,
}

/// What every rule needs.
impl<'a> Parser<'a> {
    fn peek(&self) -> Token<'a> {
        self.tokens[self.place]
    }

    fn next(&mut self) -> Token<'a> {
        let token = self.peek();
        self.place = (self.place + 1).min(self.tokens.len() - 1);
        token
    }

    /// Whether a keyword or symbol comes next. Nothing in quotes equals one, since its quotes belong to it.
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
        // A block that ends too early ends those around it, too: one complaint is enough.
        if self.errors.last().is_none_or(|last| last.span != error.span) {
            self.errors.push(error);
        }
        Err(Skip)
    }

    /// Complains that something else should stand here. What is missing in a line is missing at its end.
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

    /// Whether the last token ended its line.
    fn ends_line(&self) -> bool {
        self.place > 0 && self.peek().span.at.line > self.tokens[self.place - 1].span.at.line
    }

    /// The place behind the last token.
    fn end_of_last(&self) -> Span {
        let Some(last) = self.place.checked_sub(1).map(|last| self.tokens[last]) else {
            return self.peek().span;
        };
        let mut span = Span { start: last.span.end, ..last.span };
        // A token is shorter than MAX_LENGTH.
        span.at.column += u32::try_from(last.text.chars().count()).unwrap_or(0);
        span
    }

    fn expect(&mut self, text: &'static str) -> Parsed<()> {
        if self.eat(text) {
            return Ok(());
        }
        let ends_line = self.ends_line();
        // Before a sign, more than this word is wrong.
        let is_all = ends_line || self.peek().kind != TokenKind::Symbol;
        let result = self.missing(&format!("`{text}`"));
        if let Some(error) = self.errors.last_mut().filter(|error| error.fix.is_none() && is_all) {
            let span = Span { end: error.span.start, ..error.span };
            let text = if ends_line { format!(" {text}") } else { format!("{text} ") };
            error.fix = Some(Fix { span, text });
        }
        result
    }

    /// The name of a timer, which no word of the language can be.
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

    /// One of the words of a table.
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

    /// At least one, with commas between them.
    fn list<T>(&mut self, mut item: impl FnMut(&mut Self) -> Parsed<T>) -> Parsed<Vec<T>> {
        let mut items = vec![item(self)?];
        while self.eat(",") {
            items.push(item(self)?);
        }
        Ok(items)
    }

    /// A list in brackets, or nothing.
    fn bracketed<T>(&mut self, item: impl FnMut(&mut Self) -> Parsed<T>) -> Parsed<Vec<T>> {
        if !self.eat("(") || self.eat(")") {
            return Ok(vec![]);
        }
        let items = self.list(item)?;
        self.expect(")")?;
        Ok(items)
    }

    /// Everything up to the closing brace; a mistake in one item leaves the others. Tells whether there was one. A line
    /// that begins with one of the words `outside` stands outside, whatever braces are missing before it.
    fn braced(
        &mut self,
        outside: &[&str],
        mut item: impl FnMut(&mut Self) -> Parsed<()>,
    ) -> Parsed<bool> {
        let line = self.peek().span.at.line;
        // At the end of a line, the brace alone is missing, and the block is there.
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
                // The brace may stand further down, and is one too many there.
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

    /// Whether a declaration comes next that begins with one of these words. What has such a name is used otherwise.
    fn declares(&self, words: &[&str]) -> bool {
        let next = self.tokens.get(self.place + 1);
        words.contains(&self.peek().text)
            && next.is_some_and(|next| next.kind == TokenKind::Name || next.text == "{")
    }

    /// Notes a block that begins in a line, if the brace that comes next does not look like its own.
    fn see_indentation(&mut self, line: u32) {
        if self.ends_line() && self.peek().span.at.column < self.column_of(line) {
            let before = self.end_of_last();
            self.outdented.get_or_insert((line, before));
        }
    }

    /// The column in which the item begins that goes on in a line, or begins there.
    fn column_of(&self, line: u32) -> u32 {
        let behind = self.tokens.partition_point(|token| token.span.at.line <= line);
        let begins = |token: &&Token<'_>| self.items.binary_search(&token.span.start).is_ok();
        let begins_line = |place: &usize| {
            *place == 0 || self.tokens[*place].span.at.line > self.tokens[*place - 1].span.at.line
        };
        let mut lines = (0..behind).rev().filter(begins_line).map(|place| &self.tokens[place]);
        lines.find(|token| token.text == "}" || begins(token)).map_or(1, |it| it.span.at.column)
    }

    /// Complains that nothing ends the block that begins in a line, or one in it that is ended by the brace of another.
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

    /// Whether an item ends here.
    fn ends_item(&self) -> bool {
        let end = self.peek().kind == TokenKind::End;
        end || self.ends_line() || self.sees(";") || self.sees("}")
    }

    /// Between two items stands a semicolon or the end of a line.
    fn end_item(&mut self) -> Parsed<()> {
        if self.ends_item() { Ok(()) } else { self.missing("`;` or a new line") }
    }

    /// As [`Self::braced`], for declarations.
    fn declarations(&mut self, item: impl FnMut(&mut Self) -> Parsed<()>) -> Parsed<()> {
        self.whole &= self.braced(&[&OUTSIDE[..], &["var"]].concat(), item)?;
        Ok(())
    }

    /// Goes on at the next line, or behind the next semicolon, of the block in which something began that has a
    /// mistake in it.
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

    /// The text since a token.
    fn span_from(&self, begin: Span) -> Span {
        let end = self.tokens[self.place.saturating_sub(1)].span.end;
        Span { end: end.max(begin.start), ..begin }
    }
}
