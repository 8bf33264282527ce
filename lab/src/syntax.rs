//! The tree of a text, as it is written: names are not looked up yet.

use alloc::{boxed::Box, vec::Vec};

use crate::{Decision, Judge, Kind, Outcome, Phase, Purpose, Role, Span, Standing, Vote};

/// A name, and where it stands.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Name<'a> {
    pub(crate) text: &'a str,
    pub(crate) span: Span,
}

/// A whole text.
#[derive(Debug, Default)]
pub(crate) struct Protocol<'a> {
    /// Without its quotes.
    pub(crate) name: Option<Name<'a>>,
    /// With the place of its word.
    pub(crate) judge: Option<(Judge, Span)>,
    pub(crate) messages: Vec<MessageDeclaration<'a>>,
    pub(crate) records: Vec<RecordDeclaration<'a>>,
    pub(crate) roles: Vec<RoleDeclaration<'a>>,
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
    /// What the text says; nothing where the judge has no use for it.
    pub(crate) standing: Option<Standing>,
    pub(crate) locks: bool,
    /// Whether a decision is kept until it is acknowledged.
    pub(crate) keeps: bool,
    /// What an inquiry is answered once the transaction is forgotten.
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
    /// Where it applies; everywhere if empty.
    pub(crate) states: Vec<Name<'a>>,
    pub(crate) guard: Option<Expression<'a>>,
    /// None of an `ignore`.
    pub(crate) body: Option<Vec<Statement<'a>>>,
}

/// What a handler answers.
#[derive(Clone, Debug)]
pub(crate) struct Event<'a> {
    pub(crate) span: Span,
    pub(crate) kind: EventKind<'a>,
    /// Names for what it carries.
    pub(crate) arguments: Vec<Name<'a>>,
}

#[derive(Clone, Copy, Debug)]
pub(crate) enum EventKind<'a> {
    Boot,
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
    /// A word in quotes, without them.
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
