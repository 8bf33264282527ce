//! Checks protocols written in any language, over the wire protocol in `docs/wire.md`.
//!
//! A [`Session`] connects the core to a running program through a [`Transport`], and caches its
//! replies. A [`Job`] simulates a run, searches every schedule or evaluates a [`Task`] of the
//! course. Its [`Outcome`] is available only after a fresh instance of the program has given the
//! same replies.

mod job;
mod language;
mod rules;
mod saga_kit;
mod session;
mod task;
mod words;

pub use job::{
    CheckOutcome, CheckResult, Job, JobProgress, Outcome, Request, TaskOutcome, TaskReport,
    WholeRuns,
};
pub use language::Language;
pub use rules::{BrokenRule, LineStatus, MarkedLine};
pub use saga_kit::SagaKit;
pub use session::{Error, Session, Source, Transport};
pub use task::{Checklist, Hint, RuleLine, Task, TaskCheck, WrongAnswer};
