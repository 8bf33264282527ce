//! A job that the queue runs in slices.

use super::JobQueue;
use crate::messages::{AnyReply, Figures, Reply, Request};

/// One kind of job.
pub(crate) trait Work: 'static {
    /// The request that starts it.
    type Request: Request;

    /// Searches one slice or simulates one run. Returns a reply if the job has finished or has a
    /// partial result. `age` returns the milliseconds since the job began.
    fn advance(
        &mut self,
        figures: &mut Figures,
        age: &dyn Fn() -> u64,
    ) -> Option<Reply<Self::Request>>;

    /// Returns the results to send in place of the next progress reply, if any.
    fn news(&mut self) -> Option<Reply<Self::Request>> {
        None
    }

    /// Returns the final reply of a job that was stopped.
    fn stopped(&self, _: Figures) -> Reply<Self::Request> {
        Reply::Failed("the search was stopped".into())
    }

    /// Leaves what later jobs can reuse in the queue.
    fn finish(self: Box<Self>, _: &mut JobQueue) {}
}

/// Any [`Work`], with encoded replies. A `match` on the kinds would link the code of all of them
/// into every worker.
pub(super) trait AnyWork {
    fn advance(&mut self, figures: &mut Figures, age: &dyn Fn() -> u64) -> Option<AnyReply>;
    fn news(&mut self) -> Option<AnyReply>;
    fn stopped(&self, figures: Figures) -> AnyReply;
    fn finish(self: Box<Self>, queue: &mut JobQueue);
}

impl<W: Work> AnyWork for W {
    fn advance(&mut self, figures: &mut Figures, age: &dyn Fn() -> u64) -> Option<AnyReply> {
        Work::advance(self, figures, age).map(Reply::encode)
    }

    fn news(&mut self) -> Option<AnyReply> {
        Work::news(self).map(Reply::encode)
    }

    fn stopped(&self, figures: Figures) -> AnyReply {
        Work::stopped(self, figures).encode()
    }

    fn finish(self: Box<Self>, queue: &mut JobQueue) {
        Work::finish(self, queue);
    }
}
