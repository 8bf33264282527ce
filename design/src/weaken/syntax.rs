//! Recovers the statements of a compiled design from its tokens and the spans of its instructions.

use alloc::{vec, vec::Vec};

use super::text::{Text, Tokens};
use crate::{
    Design, Handler, Role, Trigger,
    code::{Expr, ExprKind, OpKind},
    compile::lexer::Kind,
};

/// The handlers of a design as they are written.
pub(super) struct Syntax<'a> {
    pub(super) design: &'a Design,
    /// Roles that are declared together share one entry for each handler.
    pub(super) handlers: Vec<Written<'a>>,
    /// The value that each token names, if any.
    mentions: Vec<Option<Mention>>,
}

/// A use of a `saved` or `memory` value.
#[derive(Clone, Copy)]
pub(super) struct Mention {
    pub(super) token: usize,
    /// The index of the value in its role.
    pub(super) value: usize,
    pub(super) is_memory: bool,
    /// Whether it is the target of an assignment.
    pub(super) is_target: bool,
}

/// A handler as it is written.
pub(super) struct Written<'a> {
    pub(super) handler: &'a Handler,
    pub(super) index: usize,
    pub(super) role: &'a Role,
    /// The `for` and `when` of a job, which follow its label.
    pub(super) guard: Tokens,
    pub(super) body: Block,
}

pub(super) struct Block {
    /// The token after the opening brace and any assumptions.
    pub(super) first: usize,
    pub(super) statements: Vec<Statement>,
    /// The closing brace.
    pub(super) close: usize,
}

pub(super) struct Statement {
    pub(super) form: Form,
    pub(super) tokens: Tokens,
    /// The tokens before its first block, followed by those of each `if` that follows an `else`.
    pub(super) heads: Vec<Tokens>,
    pub(super) blocks: Vec<Block>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Form {
    Assignment,
    If,
    Either,
    Transaction,
    Send,
    Return,
    Fail,
}

impl<'a> Syntax<'a> {
    pub(super) fn new(design: &'a Design, text: &Text<'_>) -> Self {
        let mut syntax =
            Self { design, handlers: Vec::new(), mentions: vec![None; text.tokens.len()] };
        for (index, handler) in design.handlers.iter().enumerate() {
            let first = text.within(handler.code[0].span).start;
            if syntax.handlers.iter().any(|twin| twin.body.first == first) {
                continue;
            }

            let open = (0..first).rfind(|&token| text.word(token) == "{").unwrap_or(0);
            let guard = match (handler.ranges.first(), &handler.guard) {
                (Some(range), _) => text.within(range.span).start - ["for", "name", "in"].len(),
                (None, Some(condition)) => text.within(condition.span).start - 1,
                (None, None) => open,
            };
            let body = Reader { text, handler, next: open }.block();
            let role = &design.roles[handler.role];
            syntax.note_mentions(handler, text);
            syntax.handlers.push(Written { handler, index, role, guard: guard..open, body });
        }
        syntax
    }

    fn note_mentions(&mut self, handler: &Handler, text: &Text<'_>) {
        let variables = &self.design.roles[handler.role].variables;
        let mut note = |token: usize, value: usize, is_target| {
            let is_memory = variables[value].is_memory;
            self.mentions[token] = Some(Mention { token, value, is_memory, is_target });
        };

        for expr in expressions(handler) {
            if let ExprKind::Variable(value) = expr.kind {
                // The span includes any parentheses.
                let mut names =
                    text.within(expr.span).filter(|&token| text.tokens[token].kind == Kind::Name);
                names.next().into_iter().for_each(|token| note(token, value, false));
            }
        }
        for op in &handler.code {
            if let OpKind::Store { variable, .. } = op.kind {
                note(text.within(op.span).start, variable, true);
            }
        }
    }

    pub(super) fn mentions(&self, tokens: &Tokens) -> impl Iterator<Item = Mention> + use<'_> {
        self.mentions[tokens.clone()].iter().flatten().copied()
    }

    /// Returns whether tokens name a `memory` value or, if `is_memory` is false, a `saved` one.
    pub(super) fn touches(&self, tokens: &Tokens, is_memory: bool) -> bool {
        self.mentions(tokens).any(|mention| mention.is_memory == is_memory)
    }

    pub(super) fn is_mixed(&self, tokens: &Tokens) -> bool {
        self.touches(tokens, true) && self.touches(tokens, false)
    }

    /// Returns whether the first step of a divided head is on memory. A write is last, and reads go
    /// from left to right.
    pub(super) fn starts_in_memory(&self, head: &Tokens) -> Option<bool> {
        let first = self.mentions(head).next()?;
        Some(first.is_memory != (first.is_target && self.is_mixed(head)))
    }

    /// Returns the first statement that does more than set a local from other locals.
    pub(super) fn first_step<'b>(&self, body: &'b Block) -> Option<&'b Statement> {
        body.statements.iter().find(|statement| {
            statement.form != Form::Assignment || self.mentions(&statement.tokens).next().is_some()
        })
    }
}

impl Written<'_> {
    /// Returns whether two runs can be in progress at once.
    pub(super) fn can_overlap(&self) -> bool {
        self.handler.trigger == Trigger::On || !self.handler.ranges.is_empty()
    }

    /// Returns the first token after the assumptions of the role, and the names of the roles that
    /// share the code.
    pub(super) fn declaration<'t>(&self, text: &Text<'t>) -> (usize, Vec<&'t str>) {
        let keyword = (0..self.body.first).rfind(|&token| text.word(token) == "role").unwrap_or(0);
        let open = (keyword..self.body.first).find(|&token| text.word(token) == "{").unwrap_or(0);
        let is_item = |token: &usize| {
            matches!(text.word(*token), "saved" | "memory" | "on" | "every" | "once" | "may")
        };
        let first = (open..self.body.first).find(is_item).unwrap_or(open);
        (first, (keyword + 1..open).step_by(2).map(|token| text.word(token)).collect())
    }
}

/// Returns every expression of a handler, including those within others.
pub(super) fn expressions(handler: &Handler) -> Vec<&Expr> {
    let mut found: Vec<_> = handler.ranges.iter().chain(&handler.guard).collect();
    for op in &handler.code {
        match &op.kind {
            OpKind::Let { value, .. }
            | OpKind::Store { value, .. }
            | OpKind::If { condition: value, .. }
            | OpKind::Return(Some(value)) => found.push(value),
            OpKind::Publish(request) | OpKind::Call { request, .. } => {
                found.extend(&request.arguments);
            }
            _ => {}
        }
    }

    let mut next = 0;
    while let Some(&expr) = found.get(next) {
        match &expr.kind {
            ExprKind::Set(items) => found.extend(items),
            ExprKind::Filter { source: left, condition: right }
            | ExprKind::Binary(_, left, right) => {
                found.extend([&**left, &**right]);
            }
            ExprKind::Not(inner)
            | ExprKind::Count(inner)
            | ExprKind::Min(inner)
            | ExprKind::Max(inner) => {
                found.push(inner);
            }
            _ => {}
        }
        next += 1;
    }
    found
}

/// Reads the body of a handler, which is known to be valid.
struct Reader<'a> {
    text: &'a Text<'a>,
    handler: &'a Handler,
    next: usize,
}

impl Reader<'_> {
    fn eat(&mut self, word: &str) -> bool {
        let is_next = self.text.word(self.next) == word;
        self.next += usize::from(is_next);
        is_next
    }

    fn block(&mut self) -> Block {
        self.eat("{");
        while self.eat("assume") || self.eat(",") {
            self.next += ["no", "timeouts"].len();
        }

        let first = self.next;
        let mut statements = Vec::new();
        while !self.eat("}") {
            statements.push(self.statement());
        }
        Block { first, statements, close: self.next - 1 }
    }

    fn statement(&mut self) -> Statement {
        let start = self.next;
        let value = start + usize::from(self.text.word(start) == "let") + ["name", "="].len();
        let (form, keyword) = match self.text.word(start) {
            "if" => (Form::If, start),
            "either" => (Form::Either, start),
            "transaction" => (Form::Transaction, start),
            "call" | "publish" => (Form::Send, start),
            "return" => (Form::Return, start),
            "fail" => (Form::Fail, start),
            _ if self.text.word(value) == "call" => (Form::Send, value),
            _ => (Form::Assignment, start),
        };

        let mut heads = Vec::from([self.head(keyword)]);
        let mut blocks = Vec::new();
        if matches!(form, Form::If | Form::Either | Form::Transaction) {
            blocks.push(self.block());
        }
        while self.eat("else") || self.eat("or") {
            if self.text.word(self.next) == "if" {
                heads.push(self.head(self.next));
            }
            blocks.push(self.block());
        }
        Statement { form, tokens: start..self.next, heads, blocks }
    }

    /// Reads up to the end of the instruction that starts at `keyword`.
    fn head(&mut self, keyword: usize) -> Tokens {
        let start = self.next;
        let offset = self.text.tokens[keyword].span.start;
        let spans = self.handler.code.iter().map(|op| op.span).filter(|span| span.start == offset);
        self.next = spans.map(|span| self.text.within(span).end).max().unwrap_or(keyword + 1);
        start..self.next
    }
}
