//! The Lab's language for writing commit protocols and sagas as event handlers.
//!
//! A program defines how a process handles each input in each state: `on YES from p in WAIT { … }`.
//! Its declarations provide the information that diagrams and property checks need, such as a
//! message's phase, a record's purpose and whether a state is in doubt. [`Program::parse`] parses
//! and checks the source and reports its errors. The resulting [`Program`] maps inputs to effects,
//! like every built-in protocol.
//!
//! Programs can do nothing else. Loops range only over sets of processes, and there is no
//! recursion, clock, randomness or I/O. Every handler terminates. If one fails, its process is
//! marked *broken*, with a source position and a reason.
//!
//! The pipeline is `lexer` → `parser` (builds the `syntax` tree) → `check` (resolves names, checks
//! types and emits `code`) → `program`, which `evaluate` runs.

#![no_std]

extern crate alloc;

mod check;
mod code;
mod coverage;
mod declarations;
mod design;
mod diagnostic;
mod diagram;
mod editor;
mod evaluate;
mod format;
mod horizon;
mod lexer;
mod lint;
mod nearest;
mod numbers;
mod parser;
mod path;
mod process;
mod program;
mod syntax;
mod templates;
mod tla;
mod value;
mod vocabulary;
mod writes;

pub use coverage::Reached;
pub use declarations::{
    Assumption, Decision, Judge, MessageInfo, Outcome, Parameter, Phase, Purpose, RecordInfo, Role,
    RoleInfo, Standing, StateInfo, TimerInfo, VariableInfo, Vote,
};
pub use diagnostic::{Diagnostic, Fix, Position, Severity, Span};
pub use diagram::Transition;
pub use editor::{Class, classes, completions};
pub use format::format;
pub use nearest::nearest;
pub use process::{Context, Effect, Emitted, Failure, Input, Node, Note, Outbox, Reason, Work};
pub use program::Program;
pub use templates::{CommitPoint, PLAYED_TEMPLATES, TEMPLATES, Template};
pub use value::{Kind, Message, Processes, ProcessesIter, Record, Value};
pub use writes::{Saving, Write};
