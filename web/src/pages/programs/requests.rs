//! Sends requests to the runner.
//!
//! The user's program runs in the same sandbox as the runner and can forge a reply, so never render
//! one as HTML.

use std::rc::Rc;

use coordinator_engine::{
    explore::SearchSettings,
    scenario::{Link, Scenario},
};
use coordinator_explain::{job::JobReport, story::CrashMap};
use coordinator_learn::solution::{Language, MAX_SOURCE};
use coordinator_program::{Outcome, Request, TaskReport};
use coordinator_protocols::num::bounded;

use crate::{
    hooks::use_crash_map::MapQuery,
    platform::runner::{self, Error, Monitor, Owner},
};

/// A selection of a task's checks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Checks {
    Usual,
    /// The usual checks, and slower ones with wider bounds.
    Thorough,
    /// Only those that apply to the task's baseline.
    Baseline,
}

/// A source that the user has asked to run.
#[derive(Clone)]
pub(super) struct Program {
    pub(super) language: Language,
    pub(super) owner: Owner,
    pub(super) source: Rc<str>,
    /// The number of participants of a new run or check.
    pub(super) size: u8,
    pub(super) monitor: Monitor,
}

impl Program {
    /// Returns the link of a run with the votes and faults of `like`, or without faults.
    pub(super) async fn run(&self, like: Option<&Scenario>) -> Result<String, Error> {
        let link = like.map(|it| Link::new(it.clone()).to_string());
        let participants = like.map_or(self.size, |it| bounded(it.votes.len()));
        let reply = self.send(Request::Run { link, participants }).await?;
        if let Outcome::Run { link } = reply { Ok(link) } else { Err(wrong_reply()) }
    }

    /// Runs the full check or a single search.
    pub(super) async fn check(&self, settings: &SearchSettings) -> Result<JobReport, Error> {
        let query = settings.query();
        let reply = self.send(Request::Check { participants: self.size, query }).await?;
        if let Outcome::Check(report) = reply { Ok(*report) } else { Err(wrong_reply()) }
    }

    /// Runs some of the checks of a task.
    pub(super) async fn task(&self, number: u8, checks: Checks) -> Result<TaskReport, Error> {
        let (baseline, thorough) = (checks == Checks::Baseline, checks == Checks::Thorough);
        let reply = self.send(Request::Task { number, baseline, thorough }).await?;
        if let Outcome::Task(report) = reply { Ok(*report) } else { Err(wrong_reply()) }
    }

    /// Computes a crash map of a run that this program produced.
    pub(super) async fn crash_map(&self, query: &MapQuery) -> Result<CrashMap, Error> {
        let link = Link::new(query.run.scenario().clone()).to_string();
        let process = query.run.trace.setup.name(query.process).into();
        let reply = self.send(Request::CrashMap { link, process, restart: query.restart }).await?;
        if let Outcome::CrashMap(map) = reply { Ok(map) } else { Err(wrong_reply()) }
    }

    async fn send(&self, request: Request) -> Result<Outcome, Error> {
        if self.source.len() > MAX_SOURCE {
            return Err(Error::new("The program is larger than 64 KiB. Shorten it to run it."));
        }
        let request = serde_json::to_string(&request).expect("a request serialises");
        runner::execute(self.language, self.owner, &self.source, &request, &self.monitor).await
    }
}

fn wrong_reply() -> Error {
    Error::new("The runner replied to a different request. Reload the page.")
}
