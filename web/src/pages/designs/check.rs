//! The status of the check of a design, as the worker's replies advance it.

use std::rc::Rc;

use coordinator_design::Design;
use coordinator_explain::design::DesignReport;
use coordinator_lab::Diagnostic;
use coordinator_worker::messages::{Json, Reply, request};

/// The status of the check of the editor's text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Check {
    Invalid(Rc<[Diagnostic]>),
    Pending(Progress),
    /// The user ended the check.
    Stopped(Progress),
    /// The search reached an error at this line.
    Halted(u32, String),
    /// The worker failed.
    Failed(String),
    Done(Rc<DesignReport>),
}

/// The part of a check that is done.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Progress {
    /// Whether the check has lasted long enough to show its size and Stop, which would flicker for
    /// a short one.
    pub(super) is_long: bool,
    /// The number of states that the searches of the current design, or of its weakening, have
    /// found.
    pub(super) states: u32,
    /// The report without its caveats, once every rule is known to hold as written.
    pub(super) as_written: Option<Rc<DesignReport>>,
}

impl Check {
    /// Returns the status of a text that has not been searched.
    pub(super) fn of(text: &str) -> Self {
        match Design::parse(text) {
            Ok(_) => Self::Pending(Progress::default()),
            Err(errors) => Self::Invalid(errors.into()),
        }
    }

    pub(super) const fn is_pending(&self) -> bool {
        matches!(self, Self::Pending(_))
    }

    /// Notes that a pending check is long.
    pub(super) const fn prolong(&mut self) {
        if let Self::Pending(progress) = self {
            progress.is_long = true;
        }
    }

    pub(super) fn stop(&mut self) {
        if let Self::Pending(progress) = self {
            *self = Self::Stopped(progress.clone());
        }
    }
}

impl Progress {
    /// Returns the status after a reply of the worker.
    pub(super) fn after(self, reply: Reply<request::Design>) -> Check {
        match reply {
            Reply::Progress(figures) => Check::Pending(Self { states: figures.states, ..self }),
            Reply::Partial(Json(report)) => {
                Check::Pending(Self { as_written: Some(Rc::new(report)), states: 0, ..self })
            }
            Reply::Done(Json(Ok(report))) => Check::Done(report.into()),
            Reply::Done(Json(Err((line, message)))) => Check::Halted(line, message),
            Reply::Failed(why) => Check::Failed(why),
        }
    }
}
