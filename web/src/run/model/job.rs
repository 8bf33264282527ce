//! The page's view of a job running in a worker.

use std::rc::Rc;

use coordinator_explain::report::CaseReport;
use coordinator_worker::messages::{Figures, Reply, Request};
use yew::Reducible;

use crate::platform::worker::Answer;

/// The status of a job.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[allow(clippy::large_enum_variant, reason = "the page has some; large with 64-bit pointers only")]
pub(crate) enum Progress {
    /// No job was requested.
    #[default]
    Idle,
    /// The job is running.
    Running(Figures),
    /// The job has finished.
    Done(Reply),
    /// The job failed. The reason is a sentence fragment.
    Failed(String),
}

/// The latest request and its status.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Job {
    /// The latest request.
    pub(crate) asked: Option<Request>,
    /// The status of that request.
    pub(crate) progress: Progress,
    /// The smaller cases that a check has answered, the smallest first. A conclusive result clears
    /// them.
    pub(crate) cases: Vec<CaseReport>,
}

/// An update to a [`Job`].
#[derive(Clone, Debug)]
#[allow(clippy::large_enum_variant, reason = "large with 64-bit pointers only")]
pub(crate) enum News {
    /// The job started.
    Asked(Request),
    /// The worker replied.
    Heard(Answer),
    /// The job was stopped before it started, or its result was discarded.
    Withdrawn,
}

impl Reducible for Job {
    type Action = News;

    fn reduce(self: Rc<Self>, news: News) -> Rc<Self> {
        let asked = self.asked.clone();
        let progress = match news {
            News::Asked(request) => {
                let progress = Progress::Running(Figures::default());
                return Self { asked: Some(request), progress, cases: vec![] }.into();
            }
            News::Heard(Ok(Reply::Cases(cases))) => {
                return Self { asked, progress: self.progress.clone(), cases }.into();
            }
            News::Withdrawn => return Rc::default(),
            News::Heard(Ok(Reply::Progress(figures))) => Progress::Running(figures),
            News::Heard(Ok(Reply::Failed(why)) | Err(why)) => Progress::Failed(why),
            News::Heard(Ok(reply)) => Progress::Done(reply),
        };

        let is_conclusive =
            matches!(&progress, Progress::Done(Reply::Checked(checked)) if checked.is_conclusive());
        let cases = if is_conclusive { vec![] } else { self.cases.clone() };
        Self { asked, progress, cases }.into()
    }
}

impl Job {
    /// Returns whether the job is running.
    pub(crate) const fn is_running(&self) -> bool {
        matches!(self.progress, Progress::Running(_))
    }

    /// Returns the link of the run that the job found, if any.
    pub(crate) fn found(&self) -> Option<String> {
        match &self.progress {
            Progress::Done(Reply::Checked(checked)) => checked.report.link.clone(),
            Progress::Done(Reply::Judged(judged)) => judged.failure.as_ref()?.run.clone(),
            _ => None,
        }
    }

    /// Returns the reply, if `request` is the latest request.
    pub(crate) fn answer(&self, request: Option<&Request>) -> Option<&Reply> {
        match &self.progress {
            Progress::Done(reply) if self.asked.as_ref() == request => Some(reply),
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn told(news: impl IntoIterator<Item = News>) -> Rc<Job> {
        news.into_iter().fold(Rc::default(), Reducible::reduce)
    }

    #[test]
    fn an_answer_belongs_to_what_was_asked() {
        let ask = |text: &str| Request::Read { name: String::new(), text: text.into() };
        let reply = Reply::Read("1a".into());
        let job = told([News::Asked(ask("a")), News::Heard(Ok(reply.clone()))]);
        assert_eq!(job.answer(Some(&ask("a"))), Some(&reply));
        assert_eq!(job.answer(Some(&ask("b"))), None, "something else was asked");
        assert_eq!(job.answer(None), None);
        let again = job.reduce(News::Asked(ask("a")));
        assert!(again.is_running() && again.answer(Some(&ask("a"))).is_none());
        let failed = again.reduce(News::Heard(Err("the worker stopped".into())));
        assert_eq!(failed.progress, Progress::Failed("the worker stopped".into()));
    }
}
