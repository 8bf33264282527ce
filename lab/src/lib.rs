//! The Lab's language: a commit protocol or a saga, written as handlers.
//!
//! A text says what a process does on which input in which state: "on YES from p in WAIT { … }". Its
//! declarations carry what diagrams and judges need: what a message is for, what a record promises, whether a
//! state is in doubt. [`Program::parse`] reads and checks a text, and says everything that is wrong with it;
//! a [`Program`] then answers inputs by effects, as every protocol of Coordinator does.
//!
//! Nothing in a text can do anything but that. There is no loop but over a set of processes, no recursion, no
//! clock, no randomness, no I/O; each handler ends, and one that fails leaves a process that is *broken*, at a
//! line and with a reason.
//!
//! The way of a text: `lexer` → `parser` (makes a tree, `syntax`) → `check` (looks up names, finds kinds, makes
//! `code`) → `program`, which `evaluate` runs.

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
    Decision, Judge, MessageInfo, Outcome, Parameter, Phase, Purpose, RecordInfo, Role, RoleInfo,
    Standing, StateInfo, TimerInfo, VariableInfo, Vote,
};
pub use diagnostic::{Diagnostic, Fix, Position, Severity, Span};
pub use diagram::Transition;
pub use editor::{Class, classes, completions};
pub use format::format;
#[doc(hidden)] // Only for coordinator-core.
pub use nearest::nearest;
pub use process::{Context, Effect, Emitted, Failure, Input, Node, Note, Outbox, Reason, Work};
pub use program::Program;
pub use templates::{TEMPLATES, Template};
pub use value::{Kind, Message, Processes, ProcessesIter, Record, Value};
pub use writes::{Saving, Write};
