//! Something that a worker does for the page, as far as the page knows of it.

use std::rc::Rc;

use coordinator_worker::messages::{Figures, Reply, Request};
use yew::Reducible;

use crate::platform::worker::Answer;

/// How far it is.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[allow(clippy::large_enum_variant, reason = "the page has some; large with 64-bit pointers only")]
pub enum Progress {
    /// Nothing was asked for.
    #[default]
    Idle,
    /// It goes on.
    Running(Figures),
    /// It ended.
    Done(Reply),
    /// It cannot be had: why, as the rest of a sentence.
    Failed(String),
}

/// What was asked for last, and what came of it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Job {
    /// What was asked for.
    pub asked: Option<Request>,
    /// What came of it.
    pub progress: Progress,
}

/// What happens to a [`Job`].
#[derive(Clone, Debug)]
#[allow(clippy::large_enum_variant, reason = "large with 64-bit pointers only")]
pub enum News {
    /// It begins.
    Asked(Request),
    /// The worker says something about it.
    Heard(Answer),
    /// It was stopped before it began, or nobody wants to know any more.
    Withdrawn,
}

impl Reducible for Job {
    type Action = News;

    fn reduce(self: Rc<Self>, news: News) -> Rc<Self> {
        let asked = self.asked.clone();
        let progress = match news {
            News::Asked(request) => {
                return Self {
                    asked: Some(request),
                    progress: Progress::Running(Figures::default()),
                }
                .into();
            }
            News::Withdrawn => return Rc::default(),
            News::Heard(Ok(Reply::Progress(figures))) => Progress::Running(figures),
            News::Heard(Ok(Reply::Failed(why)) | Err(why)) => Progress::Failed(why),
            News::Heard(Ok(reply)) => Progress::Done(reply),
        };
        Self { asked, progress }.into()
    }
}

impl Job {
    /// Whether it goes on.
    pub const fn is_running(&self) -> bool {
        matches!(self.progress, Progress::Running(_))
    }

    /// The link of a run that was found.
    pub fn found(&self) -> Option<String> {
        match &self.progress {
            Progress::Done(Reply::Checked(checked)) => checked.report.link.clone(),
            Progress::Done(Reply::Judged(judged)) => judged.failure.as_ref()?.run.clone(),
            _ => None,
        }
    }

    /// What came of a request, if that is what was asked for last.
    pub fn answer(&self, request: Option<&Request>) -> Option<&Reply> {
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
        let ask = |text: &str| Request::Read { text: text.into() };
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
