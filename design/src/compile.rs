//! Turns a source into a [`Design`].
//!
//! The `lexer` splits the source into tokens, which a `cursor` reads. `declaration`, `statement`
//! and `expression` emit code as they parse, without a syntax tree. They run twice, because a
//! handler can be named before it is declared: the first pass only supplies signatures to the
//! second. Finally, `types` checks the code. `advice` words the errors.

mod advice;
mod cursor;
mod declaration;
mod expression;
mod highlight;
pub(crate) mod lexer;
mod names;
mod statement;
mod types;

use alloc::{format, string::String, vec, vec::Vec};

use coordinator_input::{Kind, SeparatorError, unix_line_ends};
use coordinator_lab::{Diagnostic, Position, Span};

pub use self::highlight::classes;
use self::{
    advice::{error, fixable},
    cursor::Cursor,
    lexer::Token,
};
use crate::{
    Design, Handler, Role,
    code::{Assumed, Op},
};

const MAX_HANDLERS: usize = 64;
const MAX_VALUES: usize = 32;
const MAX_LOCALS: usize = 32;
const MAX_RULES: usize = 32;
const MAX_DIGITS: usize = 6;
/// Bounds the recursion of the parser.
const MAX_NESTING: usize = 32;
/// With [`MAX_NESTING`], bounds the recursion of everything that walks an expression.
const MAX_OPERATORS: usize = 100;

type Compiled<T = ()> = Result<T, Diagnostic>;

impl Design {
    /// The maximum length of [`source`](Self::source) in bytes.
    pub const MAX_LENGTH: usize = 16 * 1024;
    /// The maximum number of roles.
    pub const MAX_ROLES: usize = 8;

    /// Parses a source, and checks its names and types. Stops at the first error.
    ///
    /// The spans of errors refer to `source` as given. A design keeps its source with `\n` line
    /// endings and without a byte order mark.
    pub fn parse(source: &str) -> Result<Self, Vec<Diagnostic>> {
        check_separators(source)?;
        Self::parse_stored(source)
    }

    /// Like [`Self::parse`], for the source in a stored run, whose comments may have any character.
    pub fn parse_stored(source: &str) -> Result<Self, Vec<Diagnostic>> {
        let normal = normalised(source).map_err(|error| vec![error])?;
        // Compile the source as given first, so that the spans of its errors refer to that text.
        if normal != source {
            compile(source).map_err(|error| vec![error])?;
        }
        compile(&normal).map_err(|error| vec![error])
    }
}

/// Refuses a design or a Lab program that has a [`SeparatorError`].
pub fn check_separators(source: &str) -> Result<(), Vec<Diagnostic>> {
    let Some(error) = SeparatorError::of(source, Kind::Design) else { return Ok(()) };
    let SeparatorError { start, end, line, column, .. } = error;
    let span = Span { at: Position { line, column }, start, end };
    Err(vec![fixable(span, format!("{error}."), "\n")])
}

/// Returns a piece of a source for quoting: without comments, and with at most one space between
/// tokens.
pub(crate) fn on_one_line(code: &str) -> String {
    let mut tokens = lexer::tokens(code);
    tokens.retain(|token| !matches!(token.kind, lexer::Kind::Comment | lexer::Kind::End));

    let (mut line, mut end) = (String::new(), 0);
    for token in tokens {
        line += if token.span.start > end { " " } else { "" };
        line += token.text;
        end = token.span.end;
    }
    line
}

fn normalised(source: &str) -> Compiled<String> {
    let text = unix_line_ends(source.trim_start_matches(lexer::BYTE_ORDER_MARK));
    if text.len() > Design::MAX_LENGTH {
        let span = Span { at: Position { line: 1, column: 1 }, start: 0, end: 0 };
        let limit = Design::MAX_LENGTH / 1024;
        let message = format!("A design can be at most {limit} KiB long. Shorten it or split it.");
        return Err(error(span, message));
    }
    Ok(text.into_owned())
}

fn compile(source: &str) -> Compiled<Design> {
    let mut tokens = lexer::tokens(source);
    tokens.retain(|token| token.kind != lexer::Kind::Comment && token.text != ";");

    let mut first = Compiler { cursor: Cursor::new(&tokens), ..Compiler::default() };
    let roles = first.design(source)?.roles;

    let outline = Some(Outline { roles: &roles, signatures: &first.signatures });
    let mut second = Compiler { cursor: Cursor::new(&tokens), outline, ..Compiler::default() };
    let design = second.design(source)?;

    types::check(&design)?;
    second.check_words(&design.roles)?;
    Ok(design)
}

/// The declarations that the first pass found.
#[derive(Clone, Copy)]
struct Outline<'a> {
    roles: &'a [Role],
    signatures: &'a [Signature<'a>],
}

/// The information needed to refer to a handler.
struct Signature<'a> {
    role: usize,
    name: Token<'a>,
    parameters: usize,
}

/// The state of one pass.
#[derive(Default)]
struct Compiler<'a> {
    cursor: Cursor<'a>,
    /// `None` in the first pass.
    outline: Option<Outline<'a>>,
    roles: Vec<Role>,
    handlers: Vec<Handler>,
    signatures: Vec<Signature<'a>>,
    /// The handlers that `running` names.
    watched: Vec<usize>,
    /// The position of each block's first statement, in ascending order.
    blocks: Vec<Position>,
    patient_blocks: Vec<u32>,
    assumed: Vec<Assumed>,
    /// The words in quotes outside comparisons.
    made_words: Vec<Token<'a>>,
    compared_words: Vec<Token<'a>>,
    /// The role that is being read, or `None` among the rules.
    role: Option<usize>,
    body: Body<'a>,
}

/// The state within one handler, initial value or rule.
#[derive(Default)]
struct Body<'a> {
    code: Vec<Op>,
    locals: Vec<&'a str>,
    temporaries: Vec<usize>,
    /// The names that the enclosing filters bind.
    members: Vec<&'a str>,
    /// The role and index of each value that the current statement or rule mentions.
    mentions: Vec<(usize, usize)>,
    /// The instruction that ends the open transaction.
    commit: Option<Op>,
    may_time_out: bool,
    is_in_guard: bool,
    nesting: usize,
    /// The number of operators in the current expression.
    operators: usize,
}

impl Compiler<'_> {
    /// Reads one or more items with commas between them.
    fn list<T>(&mut self, mut item: impl FnMut(&mut Self) -> Compiled<T>) -> Compiled<Vec<T>> {
        let mut items = vec![item(self)?];
        while self.cursor.eat(",") {
            items.push(item(self)?);
        }
        Ok(items)
    }

    /// Reads a list, which may be empty, and its closing bracket.
    fn list_until<T>(
        &mut self,
        close: &str,
        item: impl FnMut(&mut Self) -> Compiled<T>,
    ) -> Compiled<Vec<T>> {
        let items = if self.cursor.is(close) { Vec::new() } else { self.list(item)? };
        if self.cursor.eat(close) {
            Ok(items)
        } else {
            Err(self.cursor.expected_any(&[",", close]))
        }
    }

    fn nested<T>(&mut self, read: impl FnOnce(&mut Self) -> Compiled<T>) -> Compiled<T> {
        self.check_room(self.body.nesting, MAX_NESTING, "levels of nesting")?;
        self.body.nesting += 1;
        let result = read(self);
        self.body.nesting -= 1;
        result
    }

    /// Fails at the previous token if `count` has already reached `limit`.
    fn check_room(&self, count: usize, limit: usize, what: &str) -> Compiled {
        if count < limit {
            return Ok(());
        }
        let message = format!("A design can have at most {limit} {what}. Simplify it or split it.");
        Err(error(self.cursor.previous().span, message))
    }
}
