//! Code coverage for programs.

use alloc::{collections::BTreeSet, vec, vec::Vec};

use crate::{
    Context, Input, Node, Outbox, Position, Program, Record, Span,
    code::{Block, RoleCode, StatementKind},
};

/// The start positions of the handlers and statements that have run.
pub type Reached = BTreeSet<Position>;

impl Program {
    /// Returns the code that `input` would execute, without changing the process.
    pub fn reached_by_step(&self, context: &Context, node: &Node, input: Input<'_>) -> Reached {
        let (mut node, mut out, mut reached) = (node.clone(), Outbox::new(), Reached::new());
        if node.failure().is_none()
            && let Some(run) = self.run(context, &mut node, &[], &mut out)
        {
            // If the handler fails, the code that ran before the failure still counts as reached.
            let _ = run.watched(&mut reached).step(input);
        }
        reached
    }

    /// Returns the code that a process executes when it restarts with `log`.
    pub fn reached_by_boot(&self, context: &Context, log: &[Record]) -> Reached {
        let (mut out, mut reached) = (Outbox::new(), Reached::new());
        let mut node = self.boot(context, &[], &mut out);
        if let Some(run) = self.run(context, &mut node, log, &mut out) {
            let _ = run.watched(&mut reached).boot();
        }
        reached
    }

    /// Returns the spans of unreached code in source order: the first words of a handler, or the
    /// first statement of a branch or function. Code nested in an unreached part is omitted, as are
    /// `ignore` handlers.
    pub fn unreached(&self, reached: &Reached) -> Vec<Span> {
        let mut unreached = vec![];
        for RoleCode { handlers, functions, .. } in &self.code {
            for handler in handlers {
                match &handler.body {
                    Some(body) if reached.contains(&handler.span.at) => {
                        add_unreached(body, reached, &mut unreached);
                    }
                    Some(_) => unreached.push(handler.span),
                    None => {}
                }
            }
            for body in functions {
                add_unreached(body, reached, &mut unreached);
            }
        }

        unreached.sort_by_key(|span| span.start);
        unreached
    }
}

/// Collects unreached spans. A block is unreached if its first statement is.
fn add_unreached(block: &Block, reached: &Reached, unreached: &mut Vec<Span>) {
    match block.first() {
        Some(first) if !reached.contains(&first.span.at) => return unreached.push(first.span),
        _ => {}
    }
    for statement in block {
        match &statement.kind {
            StatementKind::If { then, otherwise, .. } => {
                add_unreached(then, reached, unreached);
                add_unreached(otherwise, reached, unreached);
            }
            StatementKind::For { body, .. } => add_unreached(body, reached, unreached),
            _ => {}
        }
    }
}
