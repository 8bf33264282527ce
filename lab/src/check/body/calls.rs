//! Rejects recursion and limits call depth.

use alloc::{format, vec::Vec};

use super::MAX_CALLS;
use super::{Checker, MAX_DECLARATIONS};
use crate::{
    code::{self, Block, StatementKind as Code},
    syntax::RoleDeclaration,
};

/// Reports recursive functions and call chains that are too deep.
pub(in crate::check) fn check_calls(
    checker: &mut Checker<'_>,
    role: &RoleDeclaration<'_>,
    code: &[Block],
) {
    // Functions beyond the limit have already been reported.
    let direct: Vec<u64> = code.iter().take(MAX_DECLARATIONS).map(called).collect();
    let after = |calls: u64| {
        let callees = direct.iter().enumerate().filter(|(place, _)| calls & (1 << place) != 0);
        callees.fold(0, |all, (_, calls)| all | calls)
    };

    let mut circles = false;
    for (place, function) in role.functions.iter().enumerate().take(direct.len()) {
        let reached = direct.iter().fold(direct[place], |reached, _| reached | after(reached));
        if reached & (1 << place) != 0 {
            circles = true;
            checker.complain(
                function.name.span,
                format!("`{}` calls itself, but recursion is not allowed.", function.name.text),
            );
        }
    }

    let deepest = |place: usize| (0..MAX_CALLS).fold(direct[place], |calls, _| after(calls));
    let deep = role.functions.iter().enumerate().take(direct.len());
    for (_, function) in deep.filter(|(place, _)| !circles && deepest(*place) != 0) {
        let message = format!(
            "Calls from `{}` are nested more than {MAX_CALLS} levels deep.",
            function.name.text
        );
        checker.complain(function.name.span, message);
    }
}

/// Returns the functions that a block calls directly, as a bit set.
fn called(block: &Block) -> u64 {
    let of = |statement: &code::Statement| match &statement.kind {
        Code::Call { function, .. } => 1_u64.wrapping_shl(u32::from(*function)),
        Code::If { then, otherwise, .. } => called(then) | called(otherwise),
        Code::For { body, .. } => called(body),
        _ => 0,
    };
    block.iter().fold(0, |all, statement| all | of(statement))
}
