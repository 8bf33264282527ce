//! The resolved, type-checked code that the evaluator runs.

use alloc::{boxed::Box, vec, vec::Vec};
use core::cell::Cell;

use crate::{
    Decision, Outcome, Position, Role, Span, Value,
    syntax::{Operator, WorkKind},
    vocabulary::Builtin,
};

/// The code of a role.
#[derive(Clone, Debug, Default)]
pub(crate) struct RoleCode {
    /// The initial value of each variable.
    pub(crate) initial: Vec<(Position, Expression)>,
    /// The information reported to observers on entering each state.
    pub(crate) states: Vec<StateCode>,
    pub(crate) handlers: Vec<Handler>,
    pub(crate) functions: Vec<Block>,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct StateCode {
    pub(crate) keeps: bool,
    pub(crate) presumes: Option<Decision>,
}

#[derive(Clone, Debug)]
pub(crate) struct Handler {
    pub(crate) span: Span,
    pub(crate) events: Vec<Event>,
    /// Whether the input's arguments are bound to the first locals.
    pub(crate) names_arguments: bool,
    /// Whether the sender is bound to the next local.
    pub(crate) names_sender: bool,
    /// The states in which the handler applies, as a bit set.
    pub(crate) states: u64,
    pub(crate) guard: Option<Expression>,
    /// The body, or `None` for `ignore`.
    pub(crate) body: Option<Block>,
}

/// An input that triggers a handler.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Event {
    Boot,
    EmptyBoot,
    Start,
    Message(u8),
    Finished(WorkKind, Outcome),
    Timeout(u8),
}

pub(crate) type Block = Vec<Statement>;

#[derive(Clone, Debug)]
pub(crate) struct Statement {
    pub(crate) span: Span,
    pub(crate) kind: StatementKind,
}

#[derive(Clone, Debug)]
pub(crate) enum StatementKind {
    Send { again: bool, message: u8, arguments: Vec<Expression>, to: Expression },
    Write { forced: bool, record: u8, arguments: Vec<Expression> },
    Perform { work: WorkKind, step: Option<Expression> },
    Arm { timer: u8, again: bool },
    Disarm(u8),
    Goto(u8),
    Assign { place: Place, value: Expression },
    If { condition: Expression, then: Block, otherwise: Block },
    For { local: u8, set: Expression, body: Block },
    Call { function: u8, arguments: Vec<Expression> },
}

/// The storage location of a value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Place {
    /// A variable of the process, lost in a crash.
    Variable(u8),
    /// A local of the current handler or function.
    Local(u8),
}

#[derive(Clone, Debug)]
pub(crate) enum Expression {
    Constant(Value),
    Place(Place),
    Me,
    Attempt,
    Everyone,
    /// `coordinator`: the only process of a role.
    Only(Role),
    /// `participants`: every process of a role.
    All(Role),
    Set(Vec<Self>),
    /// Tests whether the log contains or ends with a record, and binds its arguments to locals
    /// starting at `first`.
    Log {
        last: bool,
        record: u8,
        first: Option<u8>,
    },
    Not(Box<Self>),
    Binary {
        operator: Operator,
        left: Box<Self>,
        right: Box<Self>,
    },
    Call {
        function: Builtin,
        arguments: Vec<Self>,
    },
}

impl RoleCode {
    /// Returns whether no statement depends on the order of processes.
    pub(crate) fn is_symmetric(&self) -> bool {
        let guards = self.handlers.iter().filter_map(|handler| handler.guard.as_ref());
        let initial = self.initial.iter().map(|(_, value)| value);
        let bodies = self.handlers.iter().filter_map(|handler| handler.body.as_ref());
        !guards.chain(initial).any(|value| value.any(&Expression::orders))
            && bodies.chain(&self.functions).all(is_symmetric)
    }
}

fn is_symmetric(block: &Block) -> bool {
    block.iter().all(|Statement { kind, .. }| {
        let ordered = kind.expressions().into_iter().any(|value| value.any(&Expression::orders));
        !ordered
            && match kind {
                StatementKind::If { then, otherwise, .. } => {
                    is_symmetric(then) && is_symmetric(otherwise)
                }
                // A loop visits processes in order, which is observable unless its body only sends
                // to each of them.
                StatementKind::For { body, .. } => {
                    let sends =
                        |inner: &Statement| matches!(inner.kind, StatementKind::Send { .. });
                    is_symmetric(body) && body.iter().all(sends)
                }
                _ => true,
            }
    })
}

impl StatementKind {
    /// Returns the blocks directly inside the statement.
    pub(crate) fn blocks(&self) -> Vec<&Block> {
        match self {
            Self::If { then, otherwise, .. } => vec![then, otherwise],
            Self::For { body, .. } => vec![body],
            _ => vec![],
        }
    }

    /// Returns the statement's expressions, excluding those in nested blocks.
    pub(crate) fn expressions(&self) -> Vec<&Expression> {
        match self {
            Self::Send { arguments, to, .. } => arguments.iter().chain([to]).collect(),
            Self::Write { arguments, .. } | Self::Call { arguments, .. } => {
                arguments.iter().collect()
            }
            Self::Perform { step, .. } => step.iter().collect(),
            Self::Assign { value, .. }
            | Self::If { condition: value, .. }
            | Self::For { set: value, .. } => vec![value],
            Self::Arm { .. } | Self::Disarm(_) | Self::Goto(_) => vec![],
        }
    }
}

impl Expression {
    /// Returns whether the expression depends on the order of processes.
    pub(crate) fn orders(&self) -> bool {
        matches!(self, Self::Call { function, .. } if *function != Builtin::Count)
    }

    /// Returns whether this expression or any subexpression satisfies the predicate.
    pub(crate) fn any(&self, is: &dyn Fn(&Self) -> bool) -> bool {
        is(self)
            || match self {
                Self::Set(parts) | Self::Call { arguments: parts, .. } => {
                    parts.iter().any(|part| part.any(is))
                }
                Self::Not(inner) => inner.any(is),
                Self::Binary { left, right, .. } => left.any(is) || right.any(is),
                Self::Constant(_)
                | Self::Place(_)
                | Self::Me
                | Self::Attempt
                | Self::Everyone
                | Self::Only(_)
                | Self::All(_)
                | Self::Log { .. } => false,
            }
    }

    /// Returns the variables that the expression reads, as a bit set.
    pub(crate) fn variables(&self) -> u64 {
        let read = Cell::new(0);
        self.any(&|part| {
            if let Self::Place(place) = part {
                read.set(read.get() | place.variable());
            }
            false
        });
        read.get()
    }
}

impl Place {
    /// Returns the bit mask of a variable, or 0 for a local.
    pub(crate) const fn variable(self) -> u64 {
        match self {
            Self::Variable(place) => 1_u64.wrapping_shl(place as u32),
            Self::Local(_) => 0,
        }
    }
}
