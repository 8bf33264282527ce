//! Coordinator's kit for Rust. It implements version 1 of the wire protocol.
//!
//! Implement [`Process`] for each role and pass the roles to [`serve`]. This module redirects
//! `print!` and `println!` to standard error, because standard output carries the replies.
#![macro_use]
#![allow(dead_code, unused_macros, reason = "a program uses only part of the kit")]

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Write};
use std::panic::{self, AssertUnwindSafe, Location};

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};

macro_rules! print {
    ($($argument:tt)*) => { eprint!($($argument)*) };
}

macro_rules! println {
    ($($argument:tt)*) => { eprintln!($($argument)*) };
}

/// Expands to the text of the current file, for [`Program::source`].
macro_rules! source {
    () => {
        include_str!(concat!(env!("CARGO_MANIFEST_DIR"), "/", file!()))
    };
}

const MAX_SOURCE_BYTES: usize = 64 * 1024;

/// Pairs of a name and its declaration, such as `("READY", "in doubt, locks")`.
pub type Table<T = &'static str> = &'static [(&'static str, T)];

/// A role. Its fields are its state, which is saved after a handler and lost in a crash.
///
/// The field `state` must serialise to one of [`Self::STATES`]. Use `BTreeSet` and `BTreeMap`,
/// because the order of a hash table varies between runs.
#[allow(unused_variables, reason = "the default handlers do nothing")]
pub trait Process: Default + Serialize + DeserializeOwned {
    /// The role's name, such as `participant`.
    const ROLE: &str;
    /// The meaning of each state.
    const STATES: Table;
    /// The duration of each timer, in timeouts.
    const TIMERS: Table<u8> = &[];

    /// Recovers from `log`. Must have no effects if `log` is empty.
    fn on_boot(&mut self, cx: &mut Context, log: &[Body]) {}
    /// Handles the start of the transaction. It is not called again after a crash.
    fn on_start(&mut self, cx: &mut Context) {}
    /// Handles a message from the process `src`.
    fn on_message(&mut self, cx: &mut Context, src: &str, body: &Body) {}
    /// Handles the end of local work that [`Context::perform`] started.
    fn on_finished(&mut self, cx: &mut Context, work: &str, outcome: &str, step: Option<u8>) {}
    /// Handles a timer. `again` is true if [`Context::rearm`] started it.
    fn on_timeout(&mut self, cx: &mut Context, timer: &str, again: bool) {}
    /// Returns the processes whose messages `timer` waits for.
    fn awaits(&self, cx: &Context, timer: &str) -> BTreeSet<String>;
}

/// A message or a log record. A `&str` converts to one without fields.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Body {
    /// The declared type, such as `YES`.
    #[serde(rename = "type")]
    pub kind: String,
    #[serde(flatten)]
    fields: Map<String, Value>,
}

impl From<&str> for Body {
    fn from(kind: &str) -> Self {
        Self { kind: kind.to_owned(), fields: Map::new() }
    }
}

impl Body {
    /// Adds a field.
    ///
    /// # Panics
    /// Panics if `value` cannot be written as JSON.
    #[must_use]
    #[track_caller]
    pub fn with(mut self, field: &str, value: impl Serialize) -> Self {
        let value = serde_json::to_value(value).expect("a field must serialise to JSON");
        self.fields.insert(field.to_owned(), value);
        self
    }

    /// Returns a field, or `None` if it is missing or has another type.
    pub fn get<T: DeserializeOwned>(&self, field: &str) -> Option<T> {
        T::deserialize(self.fields.get(field)?).ok()
    }
}

/// Gives a handler the names of the processes, and collects its effects.
#[derive(Deserialize)]
pub struct Context {
    /// The name of this process.
    #[serde(rename = "node")]
    pub me: String,
    /// The operations of each transaction of a store, such as `("r", "x")`.
    #[serde(default)]
    pub script: BTreeMap<String, Vec<(String, String)>>,
    nodes: BTreeMap<String, BTreeSet<String>>,
    #[serde(skip)]
    effects: Vec<Value>,
}

impl Context {
    /// Returns the processes of a role, such as `participant`.
    pub fn nodes(&self, role: &str) -> BTreeSet<String> {
        self.nodes.get(role).cloned().unwrap_or_default()
    }

    /// Sends a message to each process in `dest`.
    #[track_caller]
    pub fn send(&mut self, dest: impl IntoIterator<Item: AsRef<str>>, body: impl Into<Body>) {
        let body = body.into();
        for name in dest {
            self.emit(json!({ "dest": name.as_ref(), "body": body }));
        }
    }

    /// Sends a message that counts as a retransmission.
    #[track_caller]
    pub fn resend(&mut self, dest: impl IntoIterator<Item: AsRef<str>>, body: impl Into<Body>) {
        let body = body.into();
        for name in dest {
            self.emit(json!({ "dest": name.as_ref(), "body": body, "again": true }));
        }
    }

    /// Writes a log record. Later effects happen only once it is on disk.
    #[track_caller]
    pub fn force(&mut self, record: impl Into<Body>) {
        self.emit(json!({ "force": record.into() }));
    }

    /// Writes a log record that a crash may lose.
    #[track_caller]
    pub fn append(&mut self, record: impl Into<Body>) {
        self.emit(json!({ "append": record.into() }));
    }

    /// Starts local work: `prepare`, or a saga's `step` or `compensate` with its number.
    #[track_caller]
    pub fn perform(&mut self, work: &str, step: Option<u8>) {
        self.emit(match step {
            Some(step) => json!({ "perform": work, "step": step }),
            None => json!({ "perform": work }),
        });
    }

    /// Starts a timer.
    #[track_caller]
    pub fn arm(&mut self, timer: &str) {
        self.emit(json!({ "arm": timer }));
    }

    /// Starts a timer for a retry, which waits longer.
    #[track_caller]
    pub fn rearm(&mut self, timer: &str) {
        self.emit(json!({ "arm": timer, "again": true }));
    }

    /// Stops a timer if it is running.
    #[track_caller]
    pub fn disarm(&mut self, timer: &str) {
        self.emit(json!({ "disarm": timer }));
    }

    /// Reports that `transaction` read the value that `writer` wrote, or the initial value.
    #[track_caller]
    pub fn report_read(&mut self, transaction: &str, key: &str, writer: Option<&str>) {
        self.emit(json!({ "read": key, "transaction": transaction, "writer": writer }));
    }

    /// Reports that `transaction` wrote `key`.
    #[track_caller]
    pub fn report_write(&mut self, transaction: &str, key: &str) {
        self.emit(json!({ "write": key, "transaction": transaction }));
    }

    /// Reports that this shard ended `transaction` with `commit` or `abort`.
    #[track_caller]
    pub fn report_end(&mut self, transaction: &str, decision: &str) {
        self.emit(json!({ "end": decision, "transaction": transaction }));
    }

    /// Reports that this shard lost the reads and writes of `transaction` in a crash.
    #[track_caller]
    pub fn report_undo(&mut self, transaction: &str) {
        self.emit(json!({ "undo": true, "transaction": transaction }));
    }

    #[track_caller]
    fn emit(&mut self, mut effect: Value) {
        if let Some(line) = line_in_main(Location::caller()) {
            effect["line"] = line.into();
        }
        self.effects.push(effect);
    }
}

/// The declaration of a protocol.
pub struct Program {
    /// The name shown with a run.
    pub name: &'static str,
    /// `commit`, `saga` or `store`.
    pub judge: &'static str,
    /// The result of [`role`] for each [`Process`].
    pub roles: Vec<Role>,
    /// The phase of each message type.
    pub messages: Table,
    /// The purpose of each log record type.
    pub records: Table,
    /// The text of the file that calls [`serve`]: `source!()`.
    pub source: &'static str,
}

/// A [`Process`] with its type erased.
pub struct Role {
    name: &'static str,
    states: Table,
    timers: Table<u8>,
    handle: fn(&Value, &str) -> serde_json::Result<Value>,
}

/// Returns the role that `P` implements.
pub fn role<P: Process>() -> Role {
    Role { name: P::ROLE, states: P::STATES, timers: P::TIMERS, handle: handle::<P> }
}

#[derive(Deserialize)]
#[serde(untagged)]
enum Input {
    Boot { boot: Vec<Body> },
    Start { start: bool },
    Message { src: String, body: Body },
    Finished { finished: String, outcome: String, step: Option<u8> },
    Timeout { timeout: String, again: bool },
}

thread_local! {
    /// The file that called `serve`.
    static MAIN: Cell<&'static str> = const { Cell::new("") };
    /// The message and the line of the latest panic.
    static PANIC: Cell<(String, Option<u32>)> = const { Cell::new((String::new(), None)) };
}

fn line_in_main(location: &Location<'_>) -> Option<u32> {
    (location.file() == MAIN.get()).then_some(location.line())
}

/// Searches the source for a handler, because Rust cannot report the line of a function.
fn line_of_handler<P>(source: &str, handler: &str) -> Option<usize> {
    let name = std::any::type_name::<P>().rsplit("::").next()?;
    let (header, signature) = (format!("impl Process for {name} "), format!("fn {handler}("));
    let block = source.lines().zip(1..).skip_while(|(text, _)| !text.starts_with(&header));
    let mut block = block.take_while(|(text, _)| *text != "}");
    block.find(|(text, _)| text.contains(&signature)).map(|(_, line)| line)
}

fn handle<P: Process>(request: &Value, source: &str) -> serde_json::Result<Value> {
    let cx = &mut Context::deserialize(request)?;
    let mut process = Option::<P>::deserialize(&request["state"])?.unwrap_or_default();
    let (handler, ()) = match Input::deserialize(&request["input"])? {
        Input::Boot { boot } => ("on_boot", process.on_boot(cx, &boot)),
        Input::Start { .. } => ("on_start", process.on_start(cx)),
        Input::Message { src, body } => ("on_message", process.on_message(cx, &src, &body)),
        Input::Finished { finished, outcome, step } => {
            ("on_finished", process.on_finished(cx, &finished, &outcome, step))
        }
        Input::Timeout { timeout, again } => {
            ("on_timeout", process.on_timeout(cx, &timeout, again))
        }
    };
    let state = serde_json::to_value(&process)?;
    let awaits: BTreeMap<_, _> =
        P::TIMERS.iter().map(|(timer, _)| (timer, process.awaits(cx, timer))).collect();
    let mut reply =
        json!({ "is": state["state"], "state": state, "awaits": awaits, "do": cx.effects });
    if let Some(line) = line_of_handler::<P>(source, handler) {
        reply["line"] = line.into();
    }
    Ok(reply)
}

fn respond(program: &Program, request: &Value) -> io::Result<Value> {
    let role = program.roles.iter().find(|role| request["role"] == role.name);
    let role = role.ok_or_else(|| io::Error::other("the request names an unknown role"))?;
    let outcome = panic::catch_unwind(AssertUnwindSafe(|| (role.handle)(request, program.source)));
    let mut reply = match outcome.map_err(|_| PANIC.take()) {
        Ok(Ok(reply)) => reply,
        Ok(Err(error)) => json!({ "error": format!("the state cannot be saved as JSON: {error}") }),
        Err((message, Some(line))) => json!({ "error": message, "line": line }),
        Err((message, None)) => json!({ "error": message }),
    };
    reply["id"] = request["id"].clone();
    Ok(reply)
}

fn greet(program: &Program) -> io::Result<Value> {
    let object = |table: Table| table.iter().copied().collect::<BTreeMap<_, _>>();
    let roles: BTreeMap<_, _> =
        program.roles.iter().map(|role| (role.name, object(role.states))).collect();
    let mut timers = BTreeMap::new();
    for (timer, duration) in program.roles.iter().flat_map(|role| role.timers) {
        if timers.insert(timer, duration).is_some_and(|other| other != duration) {
            let text = format!("the timer `{timer}` has two durations; rename it in one role");
            return Err(io::Error::other(text));
        }
    }
    let mut greeting = json!({
        "wire": 1, "name": program.name, "judge": program.judge, "roles": roles, "timers": timers,
        "messages": object(program.messages), "records": object(program.records),
    });
    if program.source.len() <= MAX_SOURCE_BYTES {
        let name = MAIN.get().rsplit(['/', '\\']).next();
        greeting["source"] = json!({ "name": name, "language": "rust", "text": program.source });
    }
    Ok(greeting)
}

/// Replies to Coordinator's requests until standard input closes.
///
/// # Errors
/// Fails if a timer has two durations, a request is malformed, or a pipe breaks.
#[track_caller]
pub fn serve(program: &Program) -> io::Result<()> {
    MAIN.set(Location::caller().file());
    panic::set_hook(Box::new(|panic| {
        let message = format!("panic: {}", panic.payload_as_str().unwrap_or("no message"));
        PANIC.set((message, panic.location().and_then(line_in_main)));
    }));
    for line in io::stdin().lines() {
        let request: Value = serde_json::from_str(&line?)?;
        let reply = match request.get("hello") {
            Some(_) => greet(program)?,
            None => respond(program, &request)?,
        };
        writeln!(io::stdout(), "{reply}")?;
        io::stdout().flush()?;
    }
    Ok(())
}
