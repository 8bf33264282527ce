//! The crash map of a running program, and the JSON interface of the browser's runner.

use coordinator_engine::{
    scenario::{Draft, Link, Scenario},
    simulate::simulate,
};
use coordinator_explain::story::CrashMap;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::{Job, JobProgress, sentence};
use crate::{Error, Session, Task};

/// The key of a [`CrashMapRequest`] and of its reply.
const KEY: &str = "crash_map";

/// A request for the crash map of a run, which a [`JsonJob`] answers with a [`CrashMapReply`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CrashMapRequest {
    link: String,
    process: String,
    #[serde(default)]
    restart: bool,
}

/// The reply to a [`CrashMapRequest`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CrashMapReply {
    /// The map. Its sentences use the names of the shop.
    pub crash_map: CrashMap,
}

impl CrashMapRequest {
    /// Creates a request for a recorded run of the program, with the arguments of [`CrashMap::of`].
    pub fn new(run: &Scenario, process: &str, restart: bool) -> Self {
        Self { link: Link::new(run.clone()).to_string(), process: process.into(), restart }
    }

    /// Returns the request in the format of [`JsonJob::new`].
    pub fn to_json(&self) -> String {
        json!({ KEY: self }).to_string()
    }

    fn answer(&self, session: &Session) -> Result<CrashMapReply, Error> {
        let run = session.resume(&Link::parse(&self.link).map_err(sentence)?.scenario)?;
        let map = CrashMap::of(&simulate(&run).with_shop_names(), &self.process, self.restart);
        session.check()?;
        Ok(CrashMapReply { crash_map: map.map_err(sentence)? })
    }
}

impl Session {
    /// Returns a recorded run with this program in place of its recording, so that it can be
    /// replayed with other faults.
    ///
    /// # Errors
    /// If the session fails, or the program does not repeat the recorded run.
    pub fn resume(&self, recorded: &Scenario) -> Result<Scenario, Error> {
        let run = Draft { program: Some(self.program().clone()), ..recorded.draft() }.build().ok();
        let run = run.filter(|run| simulate(run).events == simulate(recorded).events);
        self.check()?;
        run.ok_or_else(|| {
            Error("This run is of another program, or of another version of it. Run the program again.".into())
        })
    }
}

/// A [`Job`] or a crash map, whose request and result are JSON.
pub struct JsonJob(Work);

enum Work {
    Job(Job),
    CrashMap(Session, CrashMapReply),
}

impl JsonJob {
    /// Starts a [`Request`](super::Request), or computes the map of a [`CrashMapRequest`]. The
    /// request `{"task":{"number":2,"thorough":true}}` starts the [thorough](Task::thorough) checks
    /// of task 2.
    ///
    /// # Errors
    /// If the request is invalid or does not apply to the program, or the session has failed.
    pub fn new(session: &Session, request: &str) -> Result<Self, Error> {
        let invalid =
            |error| Error(format!("The request is not valid ({error}). Reload the page."));
        let request: Value = serde_json::from_str(request).map_err(invalid)?;

        if request["task"]["thorough"] == true {
            let number = u8::deserialize(&request["task"]["number"]).map_err(invalid)?;
            let task = Task::numbered(number)?.thorough()?;
            return Ok(Self(Work::Job(Job::of_task(session, &task, false))));
        }

        Ok(Self(match request.get(KEY) {
            Some(request) => {
                let request = CrashMapRequest::deserialize(request).map_err(invalid)?;
                Work::CrashMap(session.clone(), request.answer(session)?)
            }
            None => {
                Work::Job(Job::new(session, &serde_json::from_value(request).map_err(invalid)?)?)
            }
        }))
    }

    /// Works for a short time, as [`Job::advance`] does.
    pub fn advance(&mut self) -> Result<Option<JobProgress>, Error> {
        match &mut self.0 {
            Work::Job(job) => job.advance(),
            Work::CrashMap(..) => Ok(None),
        }
    }

    /// Returns whether [`Self::finish`] already has a task's verdict, as [`Job::is_marking`] does.
    pub const fn is_marking(&self) -> bool {
        matches!(&self.0, Work::Job(job) if job.is_marking())
    }

    /// Returns the requests to send to a fresh instance of the program.
    pub fn questions(&self) -> Vec<String> {
        match &self.0 {
            Work::Job(job) => job.questions(),
            Work::CrashMap(session, _) => session.questions(),
        }
    }

    /// Returns the result as JSON, given the replies to [`Self::questions`].
    ///
    /// # Errors
    /// As for [`Job::finish`].
    pub fn finish(&self, replies: &[String]) -> Result<String, Error> {
        let result = match &self.0 {
            Work::Job(job) if job.report.is_some() => {
                serde_json::to_string(&json!({ "task": job.finish_task(replies)? }))
            }
            Work::Job(job) => serde_json::to_string(&job.finish(replies)?),
            Work::CrashMap(session, reply) => {
                session.confirm(replies)?;
                serde_json::to_string(reply)
            }
        };
        result.map_err(sentence)
    }
}
