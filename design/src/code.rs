//! A compiled design. Its instructions only jump forwards, so every handler ends.

use alloc::{boxed::Box, string::String, vec::Vec};

use coordinator_lab::Span;

use crate::{Value, engine::Engine};

/// A design whose names are resolved and whose types are checked.
#[derive(Clone, Debug)]
pub struct Design {
    pub(crate) source: String,
    pub(crate) title: String,
    pub(crate) roles: Vec<Role>,
    pub(crate) handlers: Vec<Handler>,
    pub(crate) rules: Vec<Rule>,
    /// The line of each block's first statement. Roles that are declared together share their
    /// blocks.
    pub(crate) blocks: Vec<u32>,
    /// The lines of the blocks that assume `no timeouts`.
    pub(crate) patient_blocks: Vec<u32>,
    /// Every assumption as written, once for each role of a joint declaration.
    pub(crate) assumed: Vec<Assumed>,
    /// The number of identical calls that a search lets be late at once.
    pub(crate) late_copies: usize,
    /// The number of copies of one event that can be handled at once.
    pub(crate) event_copies: usize,
    pub(crate) engine: &'static Engine,
}

impl Design {
    /// Returns the source, to which lines and spans refer.
    pub fn source(&self) -> &str {
        &self.source
    }

    /// Returns the title, without quotes.
    pub fn title(&self) -> &str {
        &self.title
    }

    /// Returns the roles in source order.
    pub fn roles(&self) -> &[Role] {
        &self.roles
    }

    /// Returns the handlers and jobs of all roles in source order.
    pub fn handlers(&self) -> &[Handler] {
        &self.handlers
    }

    /// Returns the number of copies of one event that can be handled at once.
    pub fn event_copies(&self) -> usize {
        self.event_copies
    }

    /// Sets that number, for a run that a weakening with more copies has found.
    pub fn set_event_copies(&mut self, copies: usize) {
        self.event_copies = copies;
    }

    /// Returns the rules in source order.
    pub fn rules(&self) -> &[Rule] {
        &self.rules
    }
}

/// A service with its own database.
#[derive(Clone, Debug)]
pub struct Role {
    /// The declared name.
    pub name: String,
    /// The `saved` and `memory` values in source order.
    pub variables: Vec<Variable>,
    /// The role's own assumptions, and those for every role.
    pub(crate) assumptions: Vec<Assumption>,
}

impl Role {
    /// Returns whether an assumption applies to this role.
    pub fn assumes(&self, assumption: Assumption) -> bool {
        self.assumptions.contains(&assumption)
    }

    /// Returns whether the role has `memory` values, and therefore crashes as a whole.
    pub fn has_memory(&self) -> bool {
        self.variables.iter().any(|variable| variable.is_memory)
    }

    /// Returns the values at the start of a run.
    pub fn initial(&self) -> Vec<Value> {
        self.variables.iter().map(|variable| variable.initial.clone()).collect()
    }

    /// Combines the `saved` values of one list with the `memory` values of another.
    pub(crate) fn combine(&self, saved: &[Value], memory: &[Value]) -> Vec<Value> {
        let pairs = self.variables.iter().zip(saved.iter().zip(memory));
        pairs
            .map(|(it, (saved, memory))| if it.is_memory { memory } else { saved }.clone())
            .collect()
    }

    /// Returns the values that remain after a crash.
    pub fn restarted(&self, values: &[Value]) -> Vec<Value> {
        self.combine(values, &self.initial())
    }
}

/// A `saved` or `memory` value.
#[derive(Clone, Debug)]
pub struct Variable {
    /// The declared name.
    pub name: String,
    /// The value at the start of a run.
    pub initial: Value,
    /// Whether a crash resets the value.
    pub is_memory: bool,
}

/// A restriction of the faults or the concurrency of a role.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Assumption {
    /// Its handlers never die.
    NoCrashes,
    /// Its calls never time out.
    NoTimeouts,
    /// None of its calls runs after it has stopped waiting.
    NoLateCalls,
    /// It receives each event once, unless the handler crashes or fails.
    NoDuplicates,
    /// Its jobs and event handlers take turns.
    OneWorker,
    /// It handles events singly, in publishing order.
    InOrder,
}

impl Assumption {
    /// Every assumption, with the words that follow `assume`.
    pub(crate) const PHRASES: [(Self, &str); 6] = [
        (Self::NoCrashes, "no crashes"),
        (Self::NoTimeouts, "no timeouts"),
        (Self::NoLateCalls, "no late calls"),
        (Self::NoDuplicates, "no duplicates"),
        (Self::OneWorker, "one worker"),
        (Self::InOrder, "in order"),
    ];
}

/// An assumption in the source.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Assumed {
    pub(crate) assumption: Assumption,
    pub(crate) span: Span,
    pub(crate) place: Place,
    /// The offset at which its block, role or design ends.
    pub(crate) scope_end: u32,
}

/// The construct that starts with an `assume`, with the index of its role.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Place {
    Design,
    Role(usize),
    Block(usize),
}

/// The keywords that introduce a handler.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Trigger {
    /// Runs for each call or event.
    On,
    /// Runs again and again.
    Every,
    /// Runs once.
    Once,
    /// Runs any number of times, or never.
    May,
    /// Runs once, or never.
    MayOnce,
}

impl Trigger {
    /// Returns whether the job starts at most once for the same arguments.
    pub fn is_once(self) -> bool {
        matches!(self, Self::Once | Self::MayOnce)
    }

    /// Returns whether the job need never start.
    pub fn is_optional(self) -> bool {
        matches!(self, Self::May | Self::MayOnce)
    }
}

/// An `on` handler or a job.
#[derive(Clone, Debug)]
pub struct Handler {
    /// The index of its role.
    pub role: usize,
    /// The name of the message, or the job's label without quotes.
    pub name: String,
    /// The keywords that determine when it starts.
    pub trigger: Trigger,
    /// The line of its first keyword.
    pub line: u32,
    /// Whether a guard tests it with `running`.
    pub(crate) is_watched: bool,
    /// The name of each local. Parameters come first, and temporaries have empty names.
    pub(crate) locals: Vec<String>,
    /// The set for each parameter of a job, which may use the parameters before it.
    pub(crate) ranges: Vec<Expr>,
    pub(crate) guard: Option<Expr>,
    /// Begins with [`OpKind::Block`], and ends with [`OpKind::Return`].
    pub(crate) code: Vec<Op>,
}

/// The kind of a rule, which determines when it must hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum RuleKind {
    /// At the start and after every step.
    Always,
    /// From some point on, once faults and `may` jobs have stopped.
    Eventually,
}

/// A condition on the values of any roles.
#[derive(Clone, Debug)]
pub struct Rule {
    /// Whether it is an `always` or an `eventually` rule.
    pub kind: RuleKind,
    /// The label, without quotes.
    pub name: String,
    /// Its first and last line.
    pub lines: (u32, u32),
    /// The role and index of each value that it reads, in order of first mention.
    pub reads: Vec<(usize, usize)>,
    /// The number of `reads`, at the end, that a weakening added and a headline leaves out.
    pub(crate) added_reads: usize,
    /// [`ExprKind::Variable`] is an index into `reads` here.
    pub(crate) condition: Expr,
}

impl Handler {
    /// Returns whether a run can affect anything but its caller.
    pub(crate) fn has_effect(&self) -> bool {
        let is_effect = |op: &Op| {
            matches!(op.kind, OpKind::Store { .. } | OpKind::Publish(_) | OpKind::Call { .. })
        };
        self.is_watched || self.code.iter().any(is_effect)
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Op {
    pub(crate) span: Span,
    pub(crate) kind: OpKind,
}

/// An instruction. Only those between `Begin` and `Commit` use the role's values.
#[derive(Clone, Debug)]
pub(crate) enum OpKind {
    /// Records that the block with this index ran.
    Block(usize),
    Begin,
    /// `label` may be empty.
    Commit {
        label: String,
    },
    Let {
        local: usize,
        value: Expr,
    },
    Store {
        variable: usize,
        value: Expr,
    },
    If {
        condition: Expr,
        otherwise: usize,
    },
    Jump(usize),
    Either(Vec<usize>),
    Publish(Request),
    /// Continues with the next instruction after a reply, and at `otherwise` without one.
    Call {
        request: Request,
        result: Option<usize>,
        otherwise: usize,
        may_time_out: bool,
    },
    Return(Option<Expr>),
    /// `is_explicit` is false for the `else` of a call that has none.
    Fail {
        is_explicit: bool,
    },
}

#[derive(Clone, Debug)]
pub(crate) struct Request {
    pub(crate) handler: usize,
    pub(crate) arguments: Vec<Expr>,
}

#[derive(Clone, Debug)]
pub(crate) struct Expr {
    pub(crate) span: Span,
    pub(crate) kind: ExprKind,
}

#[derive(Clone, Debug)]
pub(crate) enum ExprKind {
    Constant(Value),
    Variable(usize),
    Local(usize),
    /// Reads a temporary and clears it, so that it does not distinguish states.
    Take(usize),
    /// The member that an enclosing filter is testing. The outermost filter is 0.
    Member(usize),
    Set(Vec<Expr>),
    Filter {
        source: Box<Expr>,
        condition: Box<Expr>,
    },
    Not(Box<Expr>),
    Count(Box<Expr>),
    /// The least member of a set. `min(a, b)` compiles to `min({a, b})`.
    Min(Box<Expr>),
    Max(Box<Expr>),
    /// Whether the handler with this index is in progress.
    Running(usize),
    Binary(Operator, Box<Expr>, Box<Expr>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Operator {
    Or,
    And,
    Equal,
    NotEqual,
    Less,
    AtMost,
    Greater,
    AtLeast,
    In,
    NotIn,
    Add,
    Subtract,
    Intersect,
}
