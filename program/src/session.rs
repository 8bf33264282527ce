//! The connection to a running program.

mod describe;
mod determinism;
mod endless;
mod growth;
mod repeats;
mod table;

use std::sync::Arc;

use coordinator_engine::{
    program::{
        Program, ProgramSource,
        wire::{self, Replies},
    },
    scenario::{Audience, Draft},
};
use serde::Deserialize;
use serde_json::{Value, json};

use crate::rules::clock_caveat;
use describe::excerpt;
use table::Shared;

/// The maximum length of a reply and of the greeting, in bytes.
const MAX_REPLY: usize = 64 * 1024;
const MAX_GREETING: usize = 256 * 1024;

/// The reason why a program gets no verdict, as one or more sentences for its author.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct Error(pub String);

/// A channel to one instance of a program.
pub trait Transport: Send {
    /// Sends one request and returns the reply. Neither includes a line ending.
    ///
    /// # Errors
    /// If the program has exited or does not reply in time. The session adds a sentence that names
    /// the request.
    fn exchange(&mut self, line: &str) -> Result<String, Error>;
}

/// The source file to include in recordings.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Source {
    /// The source in the program's greeting, if there is one.
    Declared,
    /// None.
    Omitted,
    /// This one.
    Given(ProgramSource),
}

/// A running program and its cached replies. Clones share both.
///
/// A result computed with [`Self::program`] is valid only after [`Self::confirm`] has succeeded.
#[derive(Clone)]
pub struct Session {
    table: Arc<Shared>,
    program: Program,
    /// The canonical greeting, without its source.
    greeting: String,
    /// The caveat about a clock in the source, even if recordings omit that source.
    pub(crate) clock_caveat: Option<String>,
    /// The front end for which the results of this program are described.
    pub audience: Audience,
}

impl Session {
    /// The maximum length of any line that a program may write, in bytes. A transport need not read
    /// more.
    pub const MAX_LINE: usize = MAX_GREETING;

    /// Greets a program.
    ///
    /// # Errors
    /// If the transport fails, or the greeting is invalid.
    pub fn start(mut transport: Box<dyn Transport>, source: Source) -> Result<Self, Error> {
        let (mut greeting, declared) = parse_greeting(&transport.exchange(&hello())?)?;
        let without_source = wire::canonical(&greeting);

        let clock_caveat = match &source {
            Source::Given(source) => clock_caveat(source),
            _ => ProgramSource::deserialize(&declared).ok().as_ref().and_then(clock_caveat),
        };
        let language = match &source {
            Source::Given(source) => source.language.clone(),
            _ => declared["language"].as_str().unwrap_or_default().into(),
        };
        greeting["source"] = match source {
            Source::Declared => declared,
            Source::Omitted => Value::Null,
            Source::Given(source) => json!(source),
        };

        let table = Arc::new(Shared::new(transport));
        table.lock().growth.language.clone_from(&language);
        table.lock().speculative_growth.language = language;

        let program = Program::connected(&greeting, table.clone())
            .map_err(|why| Error(format!("The program's declarations are invalid. {why}")))?;
        table.lock().repeats.is_declared = program.ignores_repeats();
        Ok(Self {
            table,
            program,
            greeting: without_source,
            clock_caveat,
            audience: Audience::default(),
        })
    }

    /// Returns the program, for use in scenarios.
    pub const fn program(&self) -> &Program {
        &self.program
    }

    /// Returns a run of the program without faults.
    pub(crate) fn draft(&self, participants: u8) -> Draft {
        Draft::of_program(&self.program, participants).addressed_to(self.audience)
    }

    /// Returns the source of the program's replies.
    pub(crate) fn replies(&self) -> Arc<dyn Replies> {
        self.table.clone()
    }

    pub(crate) fn reply(&self, request: &str) -> Option<Arc<str>> {
        self.table.reply(request)
    }

    /// Returns a program with the same declarations and other replies.
    pub(crate) fn with_replies(&self, replies: Arc<dyn Replies>) -> Option<Program> {
        Program::connected(&serde_json::from_str(&self.greeting).ok()?, replies).ok()
    }

    /// Returns the requests that the program has replied to.
    pub(crate) fn requests(&self) -> Vec<Arc<str>> {
        self.table.lock().rows.iter().map(|it| it.0.clone()).collect()
    }

    /// Returns the greeting, without its source.
    pub(crate) fn declarations(&self) -> Value {
        serde_json::from_str(&self.greeting).unwrap_or_default()
    }

    /// Returns whether `boot` receives repeated records too.
    pub(crate) fn wants_full_logs(&self) -> bool {
        self.declarations()["log"] != "ignores-repeats"
    }

    /// Returns the types of message that the program declares.
    pub(crate) fn message_types(&self) -> Vec<String> {
        self.declarations()["messages"]
            .as_object()
            .into_iter()
            .flat_map(serde_json::Map::keys)
            .cloned()
            .collect()
    }

    /// Returns the number of distinct requests that the program has replied to.
    pub fn calls(&self) -> usize {
        self.table.lock().rows.len()
    }

    /// Checks that the session can continue.
    ///
    /// # Errors
    /// If a request got no valid reply, a limit was reached, or the program is not deterministic.
    pub fn check(&self) -> Result<(), Error> {
        self.table.lock().failure.clone().map_or(Ok(()), Err)
    }

    /// Returns whether the session has failed because the program has too many states, rather than
    /// because of an error.
    pub fn is_at_limit(&self) -> bool {
        self.table.lock().is_at_limit
    }

    /// Returns a sentence about a possible reason why a search reached a limit: a variable with
    /// many values, or a false declaration that repeated records are ignored.
    pub fn growth_hint(&self) -> Option<String> {
        let table = self.table.lock();
        let in_tables =
            table.repeats.contradiction().or_else(|| table.speculative_growth.exceeded());
        in_tables.or_else(|| table.growth.hint())
    }

    /// Returns a message about a variable that has more values than a search allows.
    pub(crate) fn excessive_growth(&self) -> Option<String> {
        self.table.lock().growth.exceeded()
    }

    /// Calls `work`, during which a growing variable does not end the session. It must therefore
    /// have its own limit.
    pub(crate) fn allowing_growth<T>(&self, work: impl FnOnce() -> T) -> T {
        let outer = std::mem::replace(&mut self.table.lock().allows_growth, true);
        let result = work();
        self.table.lock().allows_growth = outer;
        result
    }

    /// Calls `work`, during which a run that never ends is cut off as it is recorded. Its recording
    /// stops early too. Without that, each replay would take seconds.
    pub(crate) fn cutting_endless_runs<T>(&self, work: impl FnOnce() -> T) -> T {
        let outer = std::mem::replace(&mut self.table.lock().endless.is_enabled, true);
        let result = work();
        self.table.lock().endless.is_enabled = outer;
        result
    }

    /// Returns a message about a run that has been cut off since the last call, if there is one.
    pub(crate) fn take_endless_run(&self) -> Option<String> {
        self.table.lock().endless.message.take()
    }

    /// Continues a session that a growing variable has ended, and returns the message about that
    /// variable. The caller must discard the work that was under way, because it may have missed
    /// replies.
    pub(crate) fn resume_after_growth(&self) -> Option<String> {
        self.table.lock().resume_after_growth()
    }
}

fn hello() -> String {
    format!(r#"{{"hello":{}}}"#, wire::VERSION)
}

/// Returns the greeting without its source, and the source.
fn parse_greeting(line: &str) -> Result<(Value, Value), Error> {
    let mut greeting = parse_line(line, MAX_GREETING)?;
    if let Some(error) = greeting.get("error") {
        let place = greeting["line"].as_u64().map(|line| format!(" at line {line}"));
        let error = excerpt(error.as_str().unwrap_or_default(), 400);
        return Err(Error(format!(
            "The program failed to start{}: {error}",
            place.unwrap_or_default()
        )));
    }

    let source = greeting.as_object_mut().and_then(|fields| fields.remove("source"));
    Ok((greeting, source.unwrap_or_default()))
}

/// Returns the canonical form of the reply to request `id`, without that field, and its value.
fn parse_reply(line: &str, id: usize) -> Result<(String, Value), Error> {
    let mut reply = parse_line(line, MAX_REPLY)?;
    let found = reply.as_object_mut().and_then(|fields| fields.remove("id"));
    if found != Some(id.into()) {
        let line = excerpt(line, 80);
        return Err(Error(format!(
            "The program wrote `{line}`, which does not have the request's `id`, {id}. Write exactly one line for \
             each request, and print to standard error."
        )));
    }

    Ok((wire::canonical(&reply), reply))
}

fn parse_line(line: &str, limit: usize) -> Result<Value, Error> {
    if line.len() > limit {
        let limit = limit / 1024;
        return Err(Error(format!(
            "The program wrote a line that is longer than the limit of {limit} KiB."
        )));
    }

    let value = serde_json::from_str(line.trim_start_matches('\u{feff}')).ok();
    value.filter(Value::is_object).ok_or_else(|| {
        let line = excerpt(line, 80);
        let line = if line.is_empty() { "an empty line".into() } else { format!("`{line}`") };
        Error(format!(
            "The program wrote {line}, which is not a JSON object. Print to standard error instead."
        ))
    })
}

/// Returns a reply without the text and line of any exception. The text may contain a memory
/// address.
fn without_exceptions(reply: &Value) -> Value {
    let exception = json!({ "error": "an exception" });
    if !reply["error"].is_null() {
        return exception;
    }

    let mut reply = reply.clone();
    let timers = reply.get_mut("awaits").and_then(Value::as_object_mut);
    for awaited in timers.into_iter().flat_map(|timers| timers.values_mut()) {
        if !awaited["error"].is_null() {
            *awaited = exception.clone();
        }
    }
    reply
}

/// Adds an `id` to a request.
fn numbered(request: &str, id: usize) -> String {
    format!(r#"{{"id":{id},{}"#, request.strip_prefix('{').unwrap_or(request))
}
