//! The page's view of a job running in a worker.

use std::rc::Rc;

use coordinator_explain::report::CaseReport;
use coordinator_worker::messages::{Figures, Reply, Request, request};
use yew::Reducible;

/// The status of a request of the type `R`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) enum JobState<R: Request> {
    /// The job has not started.
    #[default]
    Idle,
    /// The job is running. The statistics are `None` until the first progress reply.
    Running(Option<Figures>),
    /// The job has finished.
    Done(R::Output),
    /// The job could not start or the worker stopped. The reason is a sentence fragment.
    Failed(String),
}

impl<R: Request> JobState<R> {
    /// Takes a reply of the worker, and returns its partial result if it is one.
    pub(crate) fn hear(&mut self, reply: Reply<R>) -> Option<R::Partial> {
        *self = match reply {
            Reply::Partial(part) => return Some(part),
            Reply::Progress(figures) => Self::Running(Some(figures)),
            Reply::Done(output) => Self::Done(output),
            Reply::Failed(why) => Self::Failed(why),
        };
        None
    }

    pub(crate) const fn is_running(&self) -> bool {
        matches!(self, Self::Running(_))
    }

    /// Returns the number of states that a running search has reported.
    pub(crate) fn states(&self) -> u64 {
        if let Self::Running(Some(figures)) = self { figures.states.into() } else { 0 }
    }

    /// Returns the result, once there is one.
    pub(crate) const fn output(&self) -> Option<&R::Output> {
        if let Self::Done(output) = self { Some(output) } else { None }
    }
}

/// The latest request and its status.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Job<R: Request> {
    /// The latest request.
    pub(crate) asked: Option<R>,
    /// The status of that request.
    pub(crate) state: JobState<R>,
    /// Its latest partial result.
    partial: Option<R::Partial>,
}

impl<R: Request> Default for Job<R> {
    fn default() -> Self {
        Self { asked: None, state: JobState::Idle, partial: None }
    }
}

/// An update to a [`Job`].
#[derive(Clone, Debug)]
pub(crate) enum News<R: Request> {
    /// The job started.
    Asked(R),
    /// The worker replied.
    Heard(Reply<R>),
    /// The job was stopped before it started, or its result was discarded.
    Withdrawn,
}

impl<R: Request> Reducible for Job<R> {
    type Action = News<R>;

    fn reduce(self: Rc<Self>, news: News<R>) -> Rc<Self> {
        Rc::new(match news {
            News::Asked(request) => {
                Self { asked: Some(request), state: JobState::Running(None), partial: None }
            }
            News::Heard(reply) => {
                let mut next = Rc::unwrap_or_clone(self);
                next.partial = next.state.hear(reply).or(next.partial);
                next
            }
            News::Withdrawn => Self::default(),
        })
    }
}

impl<R: Request> Job<R> {
    /// Returns whether the job is running.
    pub(crate) const fn is_running(&self) -> bool {
        self.state.is_running()
    }

    /// Returns the result, if `request` is the latest request.
    pub(crate) fn answer(&self, request: Option<&R>) -> Option<&R::Output> {
        self.state.output().filter(|_| self.asked.as_ref() == request)
    }
}

impl Job<request::Check> {
    /// Returns the smaller cases that the check has answered, the smallest first. A conclusive result
    /// replaces them.
    pub(crate) fn cases(&self) -> &[CaseReport] {
        let is_conclusive =
            self.state.output().is_some_and(coordinator_worker::messages::Checked::is_conclusive);
        self.partial.as_deref().filter(|_| !is_conclusive).unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_answer_belongs_to_what_was_asked() {
        let ask = |text: &str| request::CleanScript { text: text.into() };
        let output = String::from("T1: r(x)");
        let news = [News::Asked(ask("a")), News::Heard(Reply::Done(output.clone()))];
        let job = news.into_iter().fold(Rc::<Job<_>>::default(), Reducible::reduce);
        assert_eq!(job.answer(Some(&ask("a"))), Some(&output));
        assert_eq!(job.answer(Some(&ask("b"))), None, "something else was asked");
        assert_eq!(job.answer(None), None);
        let again = job.reduce(News::Asked(ask("a")));
        assert!(again.is_running() && again.answer(Some(&ask("a"))).is_none());
        let failed = again.reduce(News::Heard(Reply::Failed("the worker stopped".into())));
        assert_eq!(failed.state, JobState::Failed("the worker stopped".into()));
    }
}
