//! Code coverage for programs.

use alloc::{collections::BTreeSet, vec, vec::Vec};

use crate::{
    Context, Input, Node, Outbox, Position, Program, Record, Role, Span,
    code::{Block, RoleCode},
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
        if log.is_empty() {
            return self.reached_by_step(context, &node, Input::EmptyRestart);
        }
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

    /// Returns the statements and handlers with a condition that the `size` alone decides, in source
    /// order. Each comes with the nearest size up to `greatest` that reverses the condition.
    pub fn size_conditions(
        &self,
        reached: &Reached,
        size: u8,
        greatest: u8,
        context: &dyn Fn(u8) -> Context,
    ) -> Vec<(Span, u8)> {
        let mut found: Vec<(Span, u8)> = vec![];
        for info in self.roles() {
            let sides = |size| self.sides(info.role, context(size), reached);
            let mut taken = sides(size);
            let others =
                (1..greatest).flat_map(|gap| [size.saturating_sub(gap), size.saturating_add(gap)]);
            for other in others.filter(|other| (1..=greatest).contains(other)) {
                if taken.iter().all(|(_, [no, yes])| no == yes) {
                    break;
                }
                for ((span, [no, yes]), (_, there)) in taken.iter_mut().zip(sides(other)) {
                    if no != yes && there[usize::from(!*yes)] {
                        (*no, *yes) = (true, true);
                        let place = found.partition_point(|(known, _)| known.start <= span.start);
                        found.insert(place, (*span, other));
                    }
                }
            }
        }

        found.dedup();
        found
    }

    /// Returns whether each fixed condition is false for some process of a role, and whether it is
    /// true for some.
    fn sides(&self, role: Role, mut context: Context, reached: &Reached) -> Vec<(Span, [bool; 2])> {
        let mut sides = vec![];
        for me in context.with_role(role) {
            context.me = me;
            let mut out = Outbox::new();
            let mut node = self.boot(&context, &[], &mut out);
            let Some(run) = self.run(&context, &mut node, &[], &mut out) else { continue };

            let conditions = run.fixed_conditions(reached);
            sides.resize(conditions.len(), (Span::default(), [false; 2]));
            for (side, (span, value)) in sides.iter_mut().zip(conditions) {
                side.0 = span;
                if let Some(value) = value {
                    side.1[usize::from(value)] = true;
                }
            }
        }
        sides
    }
}

/// Collects unreached spans. A block is unreached if its first statement is.
fn add_unreached(block: &Block, reached: &Reached, unreached: &mut Vec<Span>) {
    match block.first() {
        Some(first) if !reached.contains(&first.span.at) => return unreached.push(first.span),
        _ => {}
    }
    for inner in block.iter().flat_map(|statement| statement.kind.blocks()) {
        add_unreached(inner, reached, unreached);
    }
}
