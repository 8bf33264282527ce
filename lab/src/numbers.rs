//! Finds the numbers in a program's source, which hint at the sizes that it is written for.

use alloc::{collections::BTreeSet, vec::Vec};
use core::cell::RefCell;

use crate::{
    Program, Value,
    code::{Block, Expression},
    syntax::Operator,
    vocabulary::Builtin,
};

impl Program {
    /// Returns every number in the code of the roles.
    pub fn numbers(&self) -> BTreeSet<u32> {
        let numbers = RefCell::new(BTreeSet::new());
        self.has_expression(&|part| {
            numbers.borrow_mut().extend(number(part));
            false
        });
        numbers.into_inner()
    }

    /// Returns whether the code counts to `size`, as `next == 3` and `nth(services, 2)` count to 3.
    /// A test such as `tries < 3` does not, because it usually limits retries or fills a page.
    pub fn counts_to(&self, size: u32) -> bool {
        let is_size = |part: &Expression| number(part) == Some(size);
        let is_last =
            |part: &Expression| number(part).is_some_and(|it| it.checked_add(1) == Some(size));
        self.has_expression(&|part| match part {
            Expression::Call { function: Builtin::Nth, arguments } => arguments.iter().any(is_last),
            Expression::Binary { operator, left, right } => match operator {
                Operator::Equal | Operator::Unequal => {
                    [left, right].into_iter().any(|it| is_size(it) || is_last(it))
                }
                Operator::AtLeast => is_size(right),
                Operator::Greater => is_last(right),
                _ => false,
            },
            _ => false,
        })
    }

    fn has_expression(&self, is: &dyn Fn(&Expression) -> bool) -> bool {
        self.code.iter().any(|code| {
            let guards = code.handlers.iter().filter_map(|handler| handler.guard.as_ref());
            let initial = code.initial.iter().map(|(_, value)| value);
            let bodies = code.handlers.iter().filter_map(|handler| handler.body.as_ref());
            let statements = bodies.chain(&code.functions).flat_map(expressions);
            guards.chain(initial).chain(statements).any(|value| value.any(is))
        })
    }
}

/// Returns the expressions of a block, including those in nested blocks.
fn expressions(block: &Block) -> Vec<&Expression> {
    let own = block.iter().flat_map(|statement| statement.kind.expressions());
    let nested = block.iter().flat_map(|statement| statement.kind.blocks()).flat_map(expressions);
    own.chain(nested).collect()
}

const fn number(expression: &Expression) -> Option<u32> {
    if let Expression::Constant(Value::Number(number)) = expression { Some(*number) } else { None }
}
