//! The syntax tree, before name resolution.

use alloc::{boxed::Box, vec::Vec};

use crate::{
    Assumption, Decision, Judge, Kind, Outcome, Phase, Purpose, Role, Span, Standing, Vote,
};

/// A name and its span.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Name<'a> {
    pub(crate) text: &'a str,
    pub(crate) span: Span,
}

/// The root of the syntax tree.
#[derive(Debug, Default)]
pub(crate) struct Protocol<'a> {
    /// The protocol's name, without quotes.
    pub(crate) name: Option<Name<'a>>,
    /// The judge and the span of its name.
    pub(crate) judge: Option<(Judge, Span)>,
    pub(crate) messages: Vec<MessageDeclaration<'a>>,
    pub(crate) records: Vec<RecordDeclaration<'a>>,
    pub(crate) roles: Vec<RoleDeclaration<'a>>,
    pub(crate) assumptions: Vec<Assumption>,
    pub(crate) steps: Vec<StepDeclaration>,
    pub(crate) last_resource: Option<Expression<'a>>,
}

/// `independent 0, 1`
#[derive(Clone, Copy, Debug)]
pub(crate) struct StepDeclaration {
    /// The first word.
    pub(crate) span: Span,
    pub(crate) clause: StepClause,
    /// Bit `n` stands for step `n`.
    pub(crate) steps: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum StepClause {
    Independent,
    ReadOnly,
    Retriable,
}

/// `YES: voting, vote yes`
#[derive(Clone, Debug)]
pub(crate) struct MessageDeclaration<'a> {
    pub(crate) name: Name<'a>,
    pub(crate) parameters: Vec<Parameter<'a>>,
    pub(crate) phase: Phase,
    pub(crate) vote: Option<Vote>,
}

/// `commit(told: processes): decision`
#[derive(Clone, Debug)]
pub(crate) struct RecordDeclaration<'a> {
    pub(crate) name: Name<'a>,
    pub(crate) parameters: Vec<Parameter<'a>>,
    pub(crate) purpose: Purpose,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Parameter<'a> {
    pub(crate) name: Name<'a>,
    pub(crate) kind: Kind,
}

/// `role coordinator { … }`
#[derive(Debug)]
pub(crate) struct RoleDeclaration<'a> {
    pub(crate) role: Role,
    pub(crate) span: Span,
    pub(crate) states: Vec<StateDeclaration<'a>>,
    pub(crate) variables: Vec<Variable<'a>>,
    pub(crate) timers: Vec<TimerDeclaration<'a>>,
    pub(crate) handlers: Vec<Handler<'a>>,
    pub(crate) functions: Vec<Function<'a>>,
}

/// `READY: in doubt, locks`
#[derive(Clone, Copy, Debug)]
pub(crate) struct StateDeclaration<'a> {
    pub(crate) name: Name<'a>,
    /// The declared standing, or `None` if the judge does not need one.
    pub(crate) standing: Option<Standing>,
    pub(crate) locks: bool,
    /// Whether a decision is kept until it is acknowledged.
    pub(crate) keeps: bool,
    /// The outcome presumed once the transaction is forgotten.
    pub(crate) presumes: Option<Decision>,
}

/// `var yes = {}`
#[derive(Debug)]
pub(crate) struct Variable<'a> {
    pub(crate) name: Name<'a>,
    pub(crate) initial: Expression<'a>,
}

/// `timer votes awaits participants - yes for 2 timeouts`
#[derive(Debug)]
pub(crate) struct TimerDeclaration<'a> {
    pub(crate) name: Name<'a>,
    pub(crate) awaits: Expression<'a>,
    pub(crate) timeouts: u8,
}

/// `on YES from p in WAIT when … { … }`, or `ignore YES in WAIT`.
#[derive(Debug)]
pub(crate) struct Handler<'a> {
    pub(crate) span: Span,
    pub(crate) events: Vec<Event<'a>>,
    pub(crate) from: Option<Name<'a>>,
    /// The states in which the handler applies. Empty means all states.
    pub(crate) states: Vec<Name<'a>>,
    pub(crate) guard: Option<Expression<'a>>,
    /// The body, or `None` for `ignore`.
    pub(crate) body: Option<Vec<Statement<'a>>>,
}

/// An input that triggers a handler.
#[derive(Clone, Debug)]
pub(crate) struct Event<'a> {
    pub(crate) span: Span,
    pub(crate) kind: EventKind<'a>,
    /// The names bound to the input's arguments.
    pub(crate) arguments: Vec<Name<'a>>,
}

#[derive(Clone, Copy, Debug)]
pub(crate) enum EventKind<'a> {
    Boot,
    /// `boot when log is empty`
    EmptyBoot,
    Start,
    Timeout(Name<'a>),
    Finished(WorkKind, Outcome),
    Message(Name<'a>),
}

/// Local work, without the step that it belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum WorkKind {
    Prepare,
    Step,
    Compensate,
}

/// `fn commit(told: processes) { … }`
#[derive(Debug)]
pub(crate) struct Function<'a> {
    pub(crate) name: Name<'a>,
    pub(crate) parameters: Vec<Parameter<'a>>,
    pub(crate) body: Vec<Statement<'a>>,
}

#[derive(Debug)]
pub(crate) struct Statement<'a> {
    pub(crate) span: Span,
    pub(crate) kind: StatementKind<'a>,
}

#[derive(Debug)]
pub(crate) enum StatementKind<'a> {
    /// `send COMMIT to participants`; `repeat` if `again`.
    Send {
        again: bool,
        message: Call<'a>,
        to: Expression<'a>,
    },
    /// `force commit`, or `append end`.
    Write {
        forced: bool,
        record: Call<'a>,
    },
    /// `perform step(n)`
    Perform {
        work: WorkKind,
        arguments: Vec<Expression<'a>>,
    },
    /// `arm votes again`
    Arm {
        timer: Name<'a>,
        again: bool,
    },
    Disarm(Name<'a>),
    Goto(Name<'a>),
    /// `let x = …`
    Let {
        name: Name<'a>,
        value: Expression<'a>,
    },
    /// `x = …`; with an operator `x += …` or `x -= …`.
    Assign {
        name: Name<'a>,
        operator: Option<Operator>,
        value: Expression<'a>,
    },
    If {
        condition: Expression<'a>,
        then: Vec<Statement<'a>>,
        otherwise: Vec<Statement<'a>>,
    },
    For {
        name: Name<'a>,
        set: Expression<'a>,
        body: Vec<Statement<'a>>,
    },
    Call(Call<'a>),
}

/// A name with arguments: a message, a record, a function.
#[derive(Debug)]
pub(crate) struct Call<'a> {
    pub(crate) name: Name<'a>,
    pub(crate) arguments: Vec<Expression<'a>>,
}

#[derive(Debug)]
pub(crate) struct Expression<'a> {
    pub(crate) span: Span,
    pub(crate) kind: ExpressionKind<'a>,
}

#[derive(Debug)]
pub(crate) enum ExpressionKind<'a> {
    Number(u32),
    Truth(bool),
    /// A quoted word, with the quotes removed.
    Word(&'a str),
    Name(&'a str),
    /// `{p, q}`
    Set(Vec<Expression<'a>>),
    /// `log has commit(told)`, or `log ends with …` if `last`.
    Log {
        last: bool,
        record: Name<'a>,
        arguments: Vec<Name<'a>>,
    },
    Not(Box<Expression<'a>>),
    Binary {
        operator: Operator,
        left: Box<Expression<'a>>,
        right: Box<Expression<'a>>,
    },
    Call(Call<'a>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Operator {
    Or,
    And,
    Equal,
    Unequal,
    Less,
    AtMost,
    Greater,
    AtLeast,
    In,
    Add,
    Subtract,
    Common,
    Multiply,
}
