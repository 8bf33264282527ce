//! Divides each step that touches both `saved` and `memory` values into steps that touch one kind.

use alloc::{format, string::String, vec::Vec};

use super::{
    Weakening, Weakness,
    syntax::{Block, Form, Statement, Syntax, Written},
    text::{Text, Tokens},
    transaction::{Division, Lock},
};
use crate::words::list_distinct;

/// The number of steps that are also divided one at a time, to find those that matter.
const MAX_PARTS: usize = 16;

/// A guard, a transaction or the head of another statement that touches both kinds of values.
struct Site {
    token: usize,
    condition: String,
    advice: &'static str,
}

const STEP: &str = "No step is atomic across a database and memory, and no `assume` makes it so. Write the reads and \
    writes as separate steps, in the order of your code. Then keep the values in one place, or use a version number to \
    reject a stale value.";
const TRANSACTION: &str = "A database transaction neither locks memory nor hides a change to it, and no `assume` makes \
    it so. Read memory before the transaction and change it after the commit, or make the value `saved`.";
const GUARD: &str = "No test is atomic across a database and memory, and no `assume` makes it so. Write the tests with \
    `if`, in the order of your code. Then keep the values in one place, or test again in the step that acts.";

/// Divides all mixed steps at once, since a bug can need several gaps, and one search then clears
/// them all.
pub(super) fn weakening(syntax: &Syntax<'_>, text: &Text<'_>) -> Option<Weakening> {
    let sites: Vec<_> =
        syntax.handlers.iter().flat_map(|written| sites(syntax, text, written)).collect();

    let weaken = |chosen: &[Site], condition, parts| {
        let divider =
            Divider::rewrite(syntax, text, chosen.iter().map(|site| site.token).collect());
        Weakening {
            weakness: Weakness::MixedStep,
            line: text.line(chosen[0].token),
            condition,
            legend: divider.legend(),
            advice: if let [site] = chosen { site.advice } else { STEP }.into(),
            assumption: None,
            source: divider.text.finish(),
            copies: None,
            parts,
            is_compound: false,
        }
    };
    let singles = sites.chunks(1).take(MAX_PARTS);
    let mut parts: Vec<_> =
        singles.map(|site| weaken(site, site[0].condition.clone(), Vec::new())).collect();
    if sites.len() < 2 {
        return parts.pop();
    }

    let lines = list_distinct(sites.iter().map(|site| format!("{}", text.line(site.token))));
    let noun = if lines.contains(' ') { "lines" } else { "line" };
    let condition =
        format!("the steps at {noun} {lines} are not atomic across `saved` and `memory` values");
    Some(weaken(&sites, condition, parts))
}

/// Returns the mixed steps of a handler.
fn sites(syntax: &Syntax<'_>, text: &Text<'_>, written: &Written<'_>) -> Vec<Site> {
    let mut sites = Vec::new();
    if syntax.has_mixed_guard(written) {
        let condition = format!(
            "“{}” tests and uses its `saved` and `memory` values in separate steps",
            written.handler.name
        );
        sites.push(Site { token: written.guard.start, condition, advice: GUARD });
    }
    find_sites(syntax, text, &written.body, &mut sites);
    sites
}

/// Returns whether a handler has a mixed step apart from its guard.
pub(super) fn is_in_body(syntax: &Syntax<'_>, text: &Text<'_>, written: &Written<'_>) -> bool {
    let mut sites = Vec::new();
    find_sites(syntax, text, &written.body, &mut sites);
    !sites.is_empty()
}

fn find_sites(syntax: &Syntax<'_>, text: &Text<'_>, block: &Block, sites: &mut Vec<Site>) {
    let add = |tokens: &Tokens, noun: &str, advice, sites: &mut Vec<Site>| {
        let first =
            |is_memory| syntax.mentions(tokens).find(|mention| mention.is_memory == is_memory);
        if let (Some(saved), Some(memory)) = (first(false), first(true)) {
            let condition = format!(
                "the {noun} at line {} is not atomic across `{}` (saved) and `{}` (memory)",
                text.line(tokens.start),
                text.word(saved.token),
                text.word(memory.token)
            );
            sites.push(Site { token: tokens.start, condition, advice });
        }
    };

    for statement in &block.statements {
        if statement.form == Form::Transaction {
            add(&statement.tokens, "transaction", TRANSACTION, sites);
        } else {
            statement.heads.iter().for_each(|head| add(head, "step", STEP, sites));
            statement.blocks.iter().for_each(|inner| find_sites(syntax, text, inner, sites));
        }
    }
}

/// Rewrites the chosen sites of a design.
pub(super) struct Divider<'a> {
    pub(super) syntax: &'a Syntax<'a>,
    pub(super) text: Text<'a>,
    /// The first token of each site to divide.
    chosen: Vec<usize>,
    pub(super) locks: Vec<Lock>,
    /// The first token of the assignment that the latest guard has put in a transaction.
    pub(super) enclosed: Option<usize>,
    /// The locals that have been introduced, by the name that was wished for.
    locals: Vec<(String, String)>,
}

impl<'a> Divider<'a> {
    fn rewrite(syntax: &'a Syntax<'a>, text: &Text<'a>, chosen: Vec<usize>) -> Self {
        let mut this = Self {
            syntax,
            text: text.clone(),
            chosen,
            locks: Vec::new(),
            enclosed: None,
            locals: Vec::new(),
        };
        for written in &syntax.handlers {
            this.find_locks(written, &written.body);
        }
        this.declare_locks();

        for written in &syntax.handlers {
            if !written.guard.is_empty() && this.chosen.contains(&written.guard.start) {
                this.guard(written);
            }
            this.block(written, &written.body, false);
        }
        this
    }

    /// Returns the plan for a statement, if it is a transaction to divide.
    pub(super) fn division<'b>(
        &self,
        written: &Written<'_>,
        statement: &'b Statement,
    ) -> Option<Division<'b>> {
        let is_chosen =
            statement.form == Form::Transaction && self.chosen.contains(&statement.tokens.start);
        is_chosen.then(|| Division::new(self.syntax, written, statement))?
    }

    /// Returns a name that the source does not use. Equal wishes share one, to stay within the
    /// limit on locals.
    pub(super) fn local(&mut self, wish: &str) -> String {
        if let Some((_, name)) = self.locals.iter().find(|(wished, _)| wished == wish) {
            return name.clone();
        }
        let name = self.text.fresh(wish);
        self.locals.push((wish.into(), name.clone()));
        name
    }

    /// Replaces the values of one kind with locals, and returns the statements that read them into
    /// those locals.
    pub(super) fn copy(&mut self, tokens: &Tokens, is_memory: bool, suffix: &str) -> Vec<String> {
        let mut reads = Vec::new();
        for mention in self.syntax.mentions(tokens).filter(|mention| mention.is_memory == is_memory)
        {
            let value = self.text.word(mention.token);
            let local = self.local(&format!("{value}_{suffix}"));
            self.text.replace(mention.token, &local);

            let read = format!("let {local} = {value};");
            if !reads.contains(&read) {
                reads.push(read);
            }
        }
        reads
    }

    pub(super) fn block(&mut self, written: &Written<'_>, block: &Block, is_atomic: bool) {
        for statement in &block.statements {
            match self.division(written, statement) {
                Some(division) => self.transaction(written, statement, &division),
                None => self.statement(written, statement, is_atomic),
            }
        }
    }

    pub(super) fn statement(
        &mut self,
        written: &Written<'_>,
        statement: &Statement,
        is_atomic: bool,
    ) {
        let last = statement.tokens.end - 1;
        let mut braces = 0;
        for (index, head) in statement.heads.iter().enumerate() {
            if self.chosen.contains(&head.start) {
                let is_memory = self.syntax.starts_in_memory(head) == Some(true);
                let reads = self.copy(head, is_memory, "read");
                if index > 0 {
                    self.text.before(head.start, "{");
                    braces += 1;
                }
                self.text.before(head.start, &one_step(&reads));
            }
        }

        let is_atomic = is_atomic || statement.form == Form::Transaction;
        let check = self.lock_check(written, &statement.heads[0]);
        if !check.is_empty() && !is_atomic && self.enclosed != Some(statement.tokens.start) {
            self.text.before(statement.tokens.start, "transaction {");
            braces += 1;
        }
        self.text.before(statement.tokens.start, &check);

        for inner in &statement.blocks {
            self.block(written, inner, is_atomic);
        }
        (0..braces).for_each(|_| self.text.after(last, "}"));
    }
}

/// Joins statements into one step.
pub(super) fn one_step(statements: &[String]) -> String {
    match statements {
        [] | [_] => statements.concat(),
        _ => format!("transaction {{ {} }}", statements.join(" ").trim_end_matches(';')),
    }
}
