//! Divides a transaction as a database with locks would run it.
//!
//! The uses of memory that precede every `saved` value become a step of their own. If the rest uses
//! memory too, it becomes three steps: one copies the `saved` values to locals, one runs the code,
//! and one commits the copies.
//!
//! From the copy to the commit, a database would make other writers of those values wait. A handler
//! cannot wait, so a writer that should have waited sets a flag instead, which excuses every rule.
//! The run in which it comes later is searched too.

use alloc::{format, string::String, vec::Vec};

use super::{
    mixed::{Divider, one_step},
    syntax::{Block, Form, Mention, Statement, Syntax, Written},
    text::Tokens,
};

/// The plan for one transaction.
pub(super) struct Division<'a> {
    /// Whether a step on memory precedes the rest.
    pub(super) starts_in_memory: bool,
    /// The statements that remain, and their tokens.
    rest: &'a [Statement],
    tokens: Tokens,
    /// The closing brace of the transaction, and of each `if` around the rest.
    closes: Vec<usize>,
    /// The head of the rest, if the first step reads its `memory` values.
    early: Option<Tokens>,
    /// Whether the rest uses memory.
    is_mixed: bool,
    /// One mention of each `saved` value that the rest writes.
    writes: Vec<Mention>,
    /// The `saved` values that the rest uses, and those of a guard that is atomic with it.
    values: Vec<usize>,
}

/// The values that an open transaction keeps others from writing.
pub(super) struct Lock {
    role: usize,
    /// The tokens that run while the lock is held.
    tokens: Tokens,
    values: Vec<usize>,
    /// The `memory` value that counts the holders, so that a crash releases the lock.
    holders: String,
}

impl<'a> Division<'a> {
    /// Returns `None` unless the transaction is mixed.
    pub(super) fn new(
        syntax: &Syntax<'_>,
        written: &Written<'_>,
        transaction: &'a Statement,
    ) -> Option<Self> {
        if !syntax.is_mixed(&transaction.tokens) {
            return None;
        }
        let body = &transaction.blocks[0];
        let is_first = syntax
            .first_step(&written.body)
            .is_some_and(|first| first.tokens == transaction.tokens);
        let guard = if is_first { written.guard.clone() } else { 0..0 };

        let (mut rest, mut closes) = cut(syntax, body)?;
        let head = &rest[0].heads[0];
        let mut early = (syntax.starts_in_memory(head) == Some(true)).then(|| head.clone());
        let has_prefix = early.is_some() || syntax.touches(&(body.first..head.start), true);
        // A guard on `saved` values is the transaction's first read.
        let is_guarded = syntax.touches(&guard, false) && !syntax.is_mixed(&guard);
        let starts_in_memory = has_prefix && !is_guarded;
        if !starts_in_memory {
            (rest, closes, early) = (&body.statements, Vec::from([body.close]), None);
        }

        let tokens = rest[0].tokens.start..*closes.last()?;
        let late = early.as_ref().map_or(tokens.start, |head| head.end)..tokens.end;
        let saved = || syntax.mentions(&tokens).filter(|mention| !mention.is_memory);
        let mut writes: Vec<_> = saved().filter(|mention| mention.is_target).collect();
        writes.sort_by_key(|mention| mention.value);
        writes.dedup_by_key(|mention| mention.value);
        let mut values: Vec<_> = saved().map(|mention| mention.value).collect();
        if is_guarded {
            values.extend(syntax.mentions(&guard).map(|mention| mention.value));
        }
        let is_mixed = syntax.touches(&late, true);
        Some(Self { starts_in_memory, rest, tokens, closes, early, is_mixed, writes, values })
    }
}

/// Returns the statements from the first use of a `saved` value, and the closing braces around
/// them.
fn cut<'a>(syntax: &Syntax<'_>, body: &'a Block) -> Option<(&'a [Statement], Vec<usize>)> {
    let mut block = body;
    let mut closes = Vec::new();
    loop {
        closes.push(block.close);
        let first = block
            .statements
            .iter()
            .position(|statement| syntax.touches(&statement.tokens, false))?;
        match &block.statements[first..] {
            [Statement { form: Form::If, heads, blocks, .. }]
                if blocks.len() == 1 && !syntax.touches(&heads[0], false) =>
            {
                block = &blocks[0];
            }
            rest => return Some((rest, closes)),
        }
    }
}

impl Divider<'_> {
    /// Creates a lock for each divided transaction that writes, and whose values another run can
    /// write.
    pub(super) fn find_locks(&mut self, written: &Written<'_>, block: &Block) {
        for statement in &block.statements {
            statement.blocks.iter().for_each(|inner| self.find_locks(written, inner));
            let Some(Division { tokens, values, writes, is_mixed: true, .. }) =
                self.division(written, statement)
            else {
                continue;
            };

            let role = written.handler.role;
            let mut rivals = self.syntax.handlers.iter().filter(|other| {
                other.handler.role == role
                    && (other.index != written.index || written.can_overlap())
            });
            let is_contended = rivals.any(|other| {
                let mut mentions = self.syntax.mentions(&(other.body.first..other.body.close));
                mentions.any(|mention| mention.is_target && values.contains(&mention.value))
            });
            if is_contended && !writes.is_empty() {
                self.locks.push(Lock {
                    role,
                    tokens,
                    values,
                    holders: self.text.fresh("open_transactions"),
                });
            }
        }
    }

    /// Declares the values of the locks, and lets a run that ignores a lock keep every rule.
    pub(super) fn declare_locks(&mut self) {
        let flag = self.local("ignored_lock");
        let mut excuses = Vec::new();
        for locks in self.locks.chunk_by(|lock, next| lock.role == next.role) {
            let mut handlers = self.syntax.handlers.iter();
            let Some(written) = handlers.find(|written| written.handler.role == locks[0].role)
            else {
                continue;
            };
            let (start, roles) = written.declaration(&self.text);
            let counters: Vec<_> =
                locks.iter().map(|lock| format!("{} = 0", lock.holders)).collect();
            self.text
                .before(start, &format!("memory {}; saved {flag} = false;", counters.join(", ")));
            excuses.extend(roles.iter().map(|role| format!("{role}.{flag}")));
        }

        if excuses.is_empty() {
            return;
        }
        for rule in &self.syntax.design.rules {
            let last = self.text.within(rule.condition.span).end - 1;
            self.text.after(last, &format!("or {}", excuses.join(" or ")));
        }
    }

    /// Explains the counters of the locks, which appear in a story.
    pub(super) fn legend(&self) -> Option<String> {
        let counter = &self.locks.first()?.holders;
        let subject = if self.locks.len() == 1 { "value" } else { "values such as" };
        let verb = if self.locks.len() == 1 { "counts" } else { "count" };
        Some(format!(
            "The added {subject} `{counter}` {verb} the transactions that hold locks and have not committed."
        ))
    }

    /// Returns the code that precedes a head if it writes a value that another run can have locked.
    pub(super) fn lock_check(&mut self, written: &Written<'_>, head: &Tokens) -> String {
        let Some(target) = self.syntax.mentions(head).find(|mention| mention.is_target) else {
            return String::new();
        };
        let flag = self.local("ignored_lock");
        let locks = self.locks.iter().filter(|lock| {
            let is_own = lock.tokens.contains(&target.token);
            lock.role == written.handler.role
                && lock.values.contains(&target.value)
                && (!is_own || written.can_overlap())
        });
        let is_taken = |lock: &Lock| {
            format!("{} > {}", lock.holders, u8::from(lock.tokens.contains(&target.token)))
        };
        let tests: Vec<_> = locks.map(is_taken).collect();
        if tests.is_empty() {
            String::new()
        } else {
            format!("if {} {{ {flag} = true }}", tests.join(" or "))
        }
    }

    pub(super) fn transaction(
        &mut self,
        written: &Written<'_>,
        statement: &Statement,
        division: &Division<'_>,
    ) {
        let head = &statement.heads[0];
        let header = self.text.quote(head.clone());
        self.text.remove(head.start + 1..head.end);

        let start = if division.starts_in_memory {
            self.end_first_step(statement, division);
            division.tokens.start
        } else {
            head.start
        };
        if !division.is_mixed {
            self.text.before(start, &format!("{header} {{"));
            division.rest.iter().for_each(|inner| self.statement(written, inner, true));
            return;
        }

        let mut begin = self.copy(&division.tokens, false, "copy");
        let lock = self.locks.iter().find(|lock| lock.tokens == division.tokens);
        begin.extend(lock.map(|lock| format!("{} += 1;", lock.holders)));
        let unlock = lock.map_or_default(|lock| format!("{} -= 1;", lock.holders));
        self.text.before(start, &one_step(&begin));

        let is_deferred = !division.writes.is_empty();
        if is_deferred && division.tokens.clone().any(|token| self.text.word(token) == "return") {
            let declaration = format!("let {} = 0;", self.local("exit"));
            self.text.before(start, &declaration);
        }
        if division.starts_in_memory {
            self.text.before(start, "transaction {");
        }

        let mut exits = Exits { is_deferred, unlock, returns: Vec::new() };
        self.uncommitted(written, division.rest, division.tokens.end, &mut exits);
        if exits.is_deferred {
            self.commit(written, &header, division, &exits);
        }
    }

    /// Ends the step on memory before the rest, which then runs only if that step reached it.
    fn end_first_step(&mut self, statement: &Statement, division: &Division<'_>) {
        let start = division.tokens.start;
        if let Some(head) = &division.early {
            let reads = self.copy(head, true, "read");
            self.text.before(start, &reads.join(" "));
        }

        let depth = division.closes.len();
        if depth == 1 {
            return self.text.before(start, "}");
        }
        let flag = self.local("goes_on");
        self.text.before(statement.tokens.start, &format!("let {flag} = false;"));
        self.text.before(start, &format!("{flag} = true {}if {flag} {{", "} ".repeat(depth)));
        division.closes[..depth - 2].iter().for_each(|&close| self.text.replace(close, ""));
    }

    /// Rewrites the statements that run between the copy and the commit. Returns whether one of
    /// them returns.
    fn uncommitted(
        &mut self,
        written: &Written<'_>,
        statements: &[Statement],
        close: usize,
        exits: &mut Exits,
    ) -> bool {
        let mut returns = false;
        let mut is_skipped = false;
        for statement in statements {
            let start = statement.tokens.start;
            if core::mem::take(&mut is_skipped) {
                let test = format!("if {} == 0 {{", self.local("exit"));
                self.text.before(start, &test);
                self.text.before(close, "}");
            }

            let check = self.lock_check(written, &statement.heads[0]);
            self.text.before(start, &check);
            if statement.form == Form::Fail {
                self.text.before(start, &exits.unlock);
            } else if statement.form == Form::Return && exits.is_deferred {
                self.defer_return(statement, exits);
                is_skipped = true;
            }
            for inner in &statement.blocks {
                is_skipped |= self.uncommitted(written, &inner.statements, inner.close, exits);
            }
            returns |= is_skipped;
        }
        returns
    }

    /// Replaces a `return` with code that remembers it until after the commit.
    fn defer_return(&mut self, statement: &Statement, exits: &mut Exits) {
        let exit = self.local("exit");
        let reply = self.local("reply");
        let has_value = statement.tokens.len() > 1;
        let number = 1 + u8::from(has_value);
        let (keep, code) = if has_value {
            (format!("{exit} = {number}; let {reply} ="), format!("return {reply}"))
        } else {
            (format!("{exit} = {number}"), "return".into())
        };
        self.text.replace(statement.tokens.start, &keep);

        let code = format!("if {exit} == {number} {{ {code} }}");
        if !exits.returns.contains(&code) {
            exits.returns.push(code);
        }
    }

    fn commit(
        &mut self,
        written: &Written<'_>,
        header: &str,
        division: &Division<'_>,
        exits: &Exits,
    ) {
        let mut code = Vec::new();
        for write in &division.writes {
            let value = self.text.word(write.token);
            let copy = self.local(&format!("{value}_copy"));
            let check = self.lock_check(written, &(write.token..write.token + 1));
            code.push(if check.is_empty() {
                format!("{value} = {copy};")
            } else {
                format!("if {value} != {copy} {{ {check} {value} = {copy} }}")
            });
        }
        code.push(exits.unlock.clone());

        let code = code.join(" ");
        let code = code.trim_end_matches([' ', ';']);
        self.text.after(
            division.tokens.end,
            &format!("{header} {{ {code} }} {}", exits.returns.join(" ")),
        );
    }
}

/// The ways out of a divided transaction.
struct Exits {
    /// Whether a commit must precede each `return`.
    is_deferred: bool,
    /// The statement that releases the lock, if there is one.
    unlock: String,
    /// The statements that return after the commit.
    returns: Vec<String>,
}
