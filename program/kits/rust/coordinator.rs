//! Coordinator's kit for Rust. It implements version 1 of the wire protocol.
//!
//! Implement [`Process`] for each role and pass the roles to [`serve`]. [`typed`] has the same
//! interface with enums in place of strings, and is the one that the tasks of the course use.
//!
//! This module redirects `print!` and `println!` to standard error, because standard output carries
//! the replies.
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

/// The key that identifies each kind of input, and its handler.
const HANDLERS: [(&str, &str); 5] = [
    ("boot", "on_boot"),
    ("start", "on_start"),
    ("src", "on_message"),
    ("finished", "on_finished"),
    ("timeout", "on_timeout"),
];

/// Pairs of a name and its declaration, such as `("READY", "in doubt, locks")`.
pub type Table<T = &'static str> = &'static [(&'static str, T)];

/// A role. Its fields are its state, which is saved after a handler and lost in a crash.
///
/// The field `state` must serialise to one of [`Self::STATES`], or be a variant of that name with
/// data. Use `BTreeSet` and `BTreeMap`, because the order of a hash table varies between runs. Serde
/// restores each `Rc` separately, so refer to a shared value by its index or key.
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
    type_name: &'static str,
    /// Returns the reply to a request, or the text of an error.
    handle: fn(&Value) -> Result<Value, String>,
}

/// Returns the role that `P` implements.
pub fn role<P: Process>() -> Role {
    Role {
        name: P::ROLE,
        states: P::STATES,
        timers: P::TIMERS,
        type_name: std::any::type_name::<P>(),
        handle: |request| handle::<P>(request).map_err(|error| unsaved(&error)),
    }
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
fn line_of_handler(source: &str, role: &Role, handler: &str) -> Option<usize> {
    let name = role.type_name.rsplit("::").next()?;
    let (header, signature) = (format!("impl Process for {name} "), format!("fn {handler}("));
    let block = source.lines().zip(1..).skip_while(|(text, _)| !text.starts_with(&header));
    let mut block = block.take_while(|(text, _)| *text != "}");
    block.find(|(text, _)| text.contains(&signature)).map(|(_, line)| line)
}

/// The line of each handler, by its role and the key of its input.
type HandlerLines = BTreeMap<(&'static str, &'static str), usize>;

fn handler_lines(program: &Program) -> HandlerLines {
    let mut lines = HandlerLines::new();
    for role in &program.roles {
        for (key, handler) in HANDLERS {
            let line = line_of_handler(program.source, role, handler);
            lines.extend(line.map(|line| ((role.name, key), line)));
        }
    }
    lines
}

fn handle<P: Process>(request: &Value) -> serde_json::Result<Value> {
    let mut context = Context::deserialize(request)?;
    let cx = &mut context;
    let mut process = Option::<P>::deserialize(&request["state"])?.unwrap_or_default();
    match Input::deserialize(&request["input"])? {
        Input::Boot { boot } => process.on_boot(cx, &boot),
        Input::Start { .. } => process.on_start(cx),
        Input::Message { src, body } => process.on_message(cx, &src, &body),
        Input::Finished { finished, outcome, step } => {
            process.on_finished(cx, &finished, &outcome, step);
        }
        Input::Timeout { timeout, again } => process.on_timeout(cx, &timeout, again),
    }

    let awaited = |timer: &str| (timer.to_owned(), json!(process.awaits(cx, timer)));
    let awaits = P::TIMERS.iter().map(|(timer, _)| awaited(timer)).collect();
    let variables = serde_json::to_value(&process)?;
    Ok(reply(variant_name(&variables["state"]), variables, awaits, context.effects))
}

/// Returns the name of a serialised variant, which is the only key of an object if it has data.
fn variant_name(variant: &Value) -> Value {
    let object = variant.as_object().filter(|object| object.len() == 1);
    let name = object.and_then(|object| object.keys().next());
    name.map_or_else(|| variant.clone(), |name| name.as_str().into())
}

fn reply(state: Value, variables: Value, awaits: Map<String, Value>, effects: Vec<Value>) -> Value {
    let fields =
        [("is", state), ("state", variables), ("awaits", awaits.into()), ("do", effects.into())];
    fields.into_iter().collect()
}

fn unsaved(error: &serde_json::Error) -> String {
    format!("The state cannot be saved as JSON: {error}")
}

/// Calls a function of the program, and describes its panic as the wire protocol requires.
fn catch_panic<T>(function: impl FnOnce() -> T) -> Result<T, Value> {
    panic::catch_unwind(AssertUnwindSafe(function)).map_err(|_| match PANIC.take() {
        (message, Some(line)) => json!({ "error": message, "line": line }),
        (message, None) => json!({ "error": message }),
    })
}

fn respond(program: &Program, lines: &HandlerLines, request: &Value) -> io::Result<Value> {
    let role = program.roles.iter().find(|role| request["role"] == role.name);
    let role = role.ok_or_else(|| io::Error::other("the request names an unknown role"))?;
    let mut reply = match catch_panic(|| (role.handle)(request)) {
        Ok(Ok(reply)) => reply,
        Ok(Err(error)) => json!({ "error": error }),
        Err(panic) => panic,
    };

    let handler = HANDLERS.iter().find(|(key, _)| request["input"].get(key).is_some());
    let line = handler.and_then(|(key, _)| lines.get(&(role.name, *key)));
    if let (Some(&line), None) = (line, reply.get("line")) {
        reply["line"] = line.into();
    }
    reply["id"] = request["id"].clone();
    Ok(reply)
}

/// Returns the line and description of code that would silently have no effect. Serde and the
/// compiler give no access to either kind, so this reads the source, as `rustfmt` lays it out.
fn find_mistake(source: &str) -> Option<(usize, String)> {
    let lines = source.lines().map(|line| line.split("//").next().unwrap_or_default().trim_end());
    let lines: Vec<&str> = lines.collect();
    let code = lines.join("\n");
    let (mut item, mut is_skipped) = ("", false);
    for (line, number) in lines.into_iter().zip(1..) {
        if line.starts_with(char::is_alphabetic) {
            item = line;
        }
        let (attribute, rest) = match line.trim().strip_prefix("#[") {
            Some(attribute) => attribute.split_once(']').unwrap_or_default(),
            None => ("", line),
        };
        let mut words = attribute.split(['(', ')', ',', ' ']);
        is_skipped |= attribute.starts_with("serde")
            && words.any(|word| ["skip", "skip_serializing", "skip_deserializing"].contains(&word));
        if rest.trim().is_empty() {
            continue;
        }
        let (name, kind) = rest.split_once(": ").unwrap_or_default();
        let name = name.rsplit(' ').next().unwrap_or_default();
        let is_field = item.contains("struct ") && !name.is_empty();
        if std::mem::take(&mut is_skipped) && is_field && outlives_a_call(&code, name) {
            return Some((number, format!("serde skips the field `{name}`; remove the attribute")));
        }
        if is_field && kind.contains("Option<Option<") && code.contains(&format!(".{name}")) {
            let problem = "cannot be saved, because JSON cannot tell `Some(None)` from `None`";
            return Some((number, format!("the field `{name}` {problem}; use an enum")));
        }
        let is_inherent = item.starts_with("impl ") && !item.contains(" for ");
        for (_, name) in HANDLERS {
            let is_called = [".", "::"].iter().any(|it| code.contains(&format!("{it}{name}(")));
            if is_inherent && !is_called && line.contains(&format!("fn {name}(")) {
                return Some((
                    number,
                    format!("`{name}` is never called; move it to `impl Process`"),
                ));
            }
        }
    }
    None
}

/// Returns whether a field may change, and some function uses it without assigning it first.
fn outlives_a_call(code: &str, field: &str) -> bool {
    let name = format!(".{field}");
    let is_whole = |rest: &&str| !rest.starts_with(|it: char| it.is_alphanumeric() || it == '_');
    let changes = [".", "[", "\n", " = ", " += ", " -= ", " *= ", " |= ", " &= ", " ^= "];
    let may_change = code.contains(&format!("mut self{name}"))
        || changes.iter().any(|change| code.contains(&format!("{name}{change}")));
    let mut first_uses = code.split("fn ").filter_map(|it| it.split(&name).skip(1).find(is_whole));
    may_change && first_uses.any(|rest| !rest.starts_with(" = "))
}

/// A kind of fault that the full check leaves out.
#[derive(Clone, Copy, Serialize)]
pub enum Assumption {
    /// No message is lost, duplicated or cut off, and none is so late that a timer fires first.
    #[serde(rename = "reliable network")]
    ReliableNetwork,
    /// No process crashes.
    #[serde(rename = "no crashes")]
    NoCrashes,
}

/// The optional declarations of a program, for [`serve_with`].
#[derive(Clone, Copy, Default)]
pub struct Options {
    /// The faults that the full check leaves out.
    pub assume: &'static [Assumption],
    /// The steps of a saga that are refused only finitely often.
    pub retriable: &'static [usize],
    /// See [`serve_ignoring_repeats`].
    pub ignores_repeats: bool,
}

fn greet(program: &Program, options: Options) -> io::Result<Value> {
    if let Some((line, error)) = find_mistake(program.source) {
        return Ok(json!({ "error": error, "line": line }));
    }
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
    let log = if options.ignores_repeats { "ignores-repeats" } else { "full" };
    let mut greeting = json!({
        "wire": 1, "name": program.name, "judge": program.judge, "roles": roles, "timers": timers,
        "messages": object(program.messages), "records": object(program.records), "log": log,
    });
    if !options.assume.is_empty() {
        greeting["assume"] = json!(options.assume);
    }
    if !options.retriable.is_empty() {
        greeting["retriable"] = json!(options.retriable);
    }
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
    serve_with(program, Options::default())
}

/// Like [`serve`], and declares that [`Process::on_boot`] gives the same result if a record that
/// equals a later one is left out.
///
/// # Errors
/// Fails as [`serve`] does.
#[track_caller]
pub fn serve_ignoring_repeats(program: &Program) -> io::Result<()> {
    serve_with(program, Options { ignores_repeats: true, ..Options::default() })
}

/// Like [`serve`], with optional declarations.
///
/// # Errors
/// Fails as [`serve`] does.
#[track_caller]
pub fn serve_with(program: &Program, options: Options) -> io::Result<()> {
    MAIN.set(Location::caller().file());
    panic::set_hook(Box::new(|panic| {
        let message = format!("Panic: {}", panic.payload_as_str().unwrap_or("no message"));
        PANIC.set((message, panic.location().and_then(line_in_main)));
    }));

    let lines = handler_lines(program);
    for line in io::stdin().lines() {
        let request: Value = line?.parse()?;
        let reply = match request.get("hello") {
            Some(_) => greet(program, options)?,
            None => respond(program, &lines, &request)?,
        };
        io::stdout().write_all(format!("{reply}\n").as_bytes())?;
        io::stdout().flush()?;
    }
    Ok(())
}

/// The kit's interface with enums for messages, records, timers, states and outcomes.
///
/// The macros `messages!`, `records!`, `timers!` and `states!` each define an enum whose variants
/// are followed by their declarations. They derive `Serialize` and `Deserialize`, and
/// `#[serde(rename = "1a")]` gives a variant another name.
///
/// ```text
/// messages! {
///     #[derive(Clone, Copy)]
///     enum Message {
///         VoteReq => "voting",
///         Do { step: usize } => "forward",
///     }
/// }
/// ```
#[macro_use]
pub mod typed {
    use std::borrow::Borrow;
    use std::cell::{Cell, RefCell};
    use std::collections::BTreeSet;
    use std::marker::PhantomData;
    use std::{any, cmp, fmt, io, iter};

    use serde::de::value::{MapAccessDeserializer, MapDeserializer};
    use serde::de::{self, DeserializeOwned};
    use serde::{Deserialize, Deserializer, Serialize};
    use serde_json::{Map, Value, json};

    use super::{Assumption, Options, Program, Table, catch_panic, reply, unsaved, variant_name};

    /// Defines the messages, each with its phase or vote. `VoteReq` is named VOTE-REQ.
    macro_rules! messages {
        ($($item:tt)*) => {
            require_named_fields!($($item)*);
            declared_enum!(&'static str, [rename_all = "SCREAMING-KEBAB-CASE"] $($item)*);
        };
    }

    /// Defines the log records, each with its purpose. `PreCommit` is named `pre-commit`.
    macro_rules! records {
        ($($item:tt)*) => {
            require_named_fields!($($item)*);
            declared_enum!(&'static str, [rename_all = "kebab-case"] $($item)*);
        };
    }

    /// Defines the timers, each with its duration in timeouts. `Reply` is named `reply`.
    macro_rules! timers {
        ($(#[$attribute:meta])* $vis:vis enum $name:ident {
            $($(#[$note:meta])* $timer:ident => $duration:expr),* $(,)?
        }) => {
            declared_enum!(u8, [rename_all = "kebab-case"] $(#[$attribute])* $vis enum $name {
                $($(#[$note])* $timer => $duration),*
            });
        };
    }

    /// Defines the states of a role, each with its meaning. `PreCommitted` is named PRECOMMITTED.
    macro_rules! states {
        ($($item:tt)*) => {
            declared_enum!(&'static str, [rename_all = "UPPERCASE"] $($item)*);
        };
    }

    /// Rejects tuple variants, because a message or a record is a JSON object.
    macro_rules! require_named_fields {
        ($(#[$attribute:meta])* $vis:vis enum $name:ident {$(
            $(#[$note:meta])* $variant:ident $({ $($field:tt)* })? $(($($item:tt)*))? => $value:expr
        ),* $(,)?}) => {
            $($(compile_error!(concat!(
                "`", stringify!($name), "::", stringify!($variant), "(", stringify!($($item)*),
                ")` needs named fields; write `", stringify!($variant), " { name: Type }`"
            ));)?)*
        };
    }

    macro_rules! declared_enum {
        ($kind:ty, [$($format:tt)*] $(#[$attribute:meta])* $vis:vis enum $name:ident {$(
            $(#[$note:meta])* $variant:ident $({ $($field:tt)* })? $(($($item:tt)*))? => $value:expr
        ),* $(,)?}) => {
            #[derive(serde::Serialize, serde::Deserialize)]
            #[serde($($format)*)]
            $(#[$attribute])*
            $vis enum $name {
                $($(#[$note])* $variant $({ $($field)* })? $(($($item)*))?),*
            }

            impl $crate::coordinator::typed::Declared<$kind> for $name {
                const DECLARATIONS: &[$kind] = &[$($value),*];
            }
        };
    }

    /// An enum that `messages!`, `records!`, `timers!` or `states!` has defined.
    pub trait Declared<T: 'static = &'static str>: Serialize + DeserializeOwned {
        /// The declaration of each variant, in order.
        const DECLARATIONS: &[T];
    }

    /// The records or timers of a protocol that has none.
    #[derive(Serialize, Deserialize)]
    pub enum Never {}

    impl<T: 'static> Declared<T> for Never {
        const DECLARATIONS: &[T] = &[];
    }

    /// The types that the roles of a protocol share.
    pub trait Protocol {
        /// The name shown with a run.
        const NAME: &str;
        /// Whether [`Process::on_boot`] gives the same result if a record that equals a later one
        /// is left out.
        const IGNORES_REPEATS: bool = false;
        /// The faults that the full check leaves out.
        const ASSUME: &[Assumption] = &[];
        /// The steps of a saga that are refused only finitely often.
        const RETRIABLE: &[usize] = &[];

        /// [`commit::AtomicCommit`], [`saga::Saga`] or [`store::Store`].
        type Judge: Judge;
        /// The enum from `messages!`.
        type Message: Declared;
        /// The enum from `records!`, or [`Never`].
        type Record: Declared;
        /// The enum from `timers!`, or [`Never`].
        type Timer: Declared<u8>;
    }

    /// A kind of protocol, which selects the roles, the local work and the properties to check.
    pub trait Judge {
        /// The name in the wire protocol.
        const NAME: &str;

        /// The local work that a process can perform.
        type Work: Serialize + DeserializeOwned;
        /// The ways in which that work can end.
        type Outcome: DeserializeOwned;
    }

    type MessageOf<P> = <<P as Process>::Protocol as Protocol>::Message;
    type RecordOf<P> = <<P as Process>::Protocol as Protocol>::Record;
    type TimerOf<P> = <<P as Process>::Protocol as Protocol>::Timer;
    type JudgeOf<P> = <<P as Process>::Protocol as Protocol>::Judge;

    /// A role. Its fields are its variables, which are saved after a handler and lost in a crash.
    ///
    /// Use `BTreeSet` and `BTreeMap`, because the order of a hash table varies between runs.
    #[allow(unused_variables, reason = "the default handlers do nothing")]
    pub trait Process: Default + Serialize + DeserializeOwned {
        /// The role's name, such as `participant`.
        const ROLE: &str;

        /// The protocol that the role belongs to.
        type Protocol: Protocol;
        /// The enum from `states!`.
        type State: Declared;

        /// Returns the current state. The checker reads only the name of its variant.
        fn state(&self) -> Self::State;

        /// Recovers from `log`, starting from the default value. Must have no effects if `log` is
        /// empty.
        fn on_boot(&mut self, cx: &mut Context<Self::Protocol>, log: &[RecordOf<Self>]) {}

        /// Handles the start of the transaction. It is not called again after a crash.
        fn on_start(&mut self, cx: &mut Context<Self::Protocol>) {}

        /// Handles a message from the process `src`.
        fn on_message(
            &mut self,
            cx: &mut Context<Self::Protocol>,
            src: Node,
            message: MessageOf<Self>,
        ) {
        }

        /// Handles the end of local work that [`Context::perform`] started.
        fn on_finished(
            &mut self,
            cx: &mut Context<Self::Protocol>,
            work: <JudgeOf<Self> as Judge>::Work,
            outcome: <JudgeOf<Self> as Judge>::Outcome,
        ) {
        }

        /// Handles a timer. `again` is true if [`Context::rearm`] started it.
        fn on_timeout(
            &mut self,
            cx: &mut Context<Self::Protocol>,
            timer: TimerOf<Self>,
            again: bool,
        ) {
        }

        /// Returns the processes whose messages `timer` waits for. A role that arms a timer must
        /// implement it. The result, or a panic, counts only while that timer is running.
        fn awaits(&self, cx: &Context<Self::Protocol>, timer: TimerOf<Self>) -> BTreeSet<Node> {
            cx.lacks_awaits.set(true);
            BTreeSet::new()
        }
    }

    /// The name of a process. Names are ordered as in C, p1, p2. The default names no process.
    #[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Serialize)]
    pub struct Node(&'static str);

    impl Node {
        fn named(name: &str) -> Self {
            thread_local! {
                /// Keeps each of the few names for good, so that `Node` can be `Copy`.
                static NAMES: RefCell<BTreeSet<&'static str>> = RefCell::default();
            }

            NAMES.with_borrow_mut(|names| {
                let name = names.get(name).copied().unwrap_or_else(|| name.to_owned().leak());
                names.insert(name);
                Self(name)
            })
        }

        /// Returns the name, such as `p1`.
        pub fn as_str(self) -> &'static str {
            self.0
        }
    }

    impl Ord for Node {
        fn cmp(&self, other: &Self) -> cmp::Ordering {
            (self.0.len(), self.0).cmp(&(other.0.len(), other.0))
        }
    }

    impl PartialOrd for Node {
        fn partial_cmp(&self, other: &Self) -> Option<cmp::Ordering> {
            Some(self.cmp(other))
        }
    }

    impl fmt::Display for Node {
        fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
            formatter.pad(self.0)
        }
    }

    impl fmt::Debug for Node {
        fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
            formatter.pad(self.0)
        }
    }

    impl<'de> Deserialize<'de> for Node {
        fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
            String::deserialize(deserializer).map(|name| Self::named(&name))
        }
    }

    /// A [`Node`], or a collection or iterator of them.
    pub trait Recipients {
        /// Returns the processes, in the order in which a message is sent to them.
        fn into_nodes(self) -> Vec<Node>;
    }

    impl Recipients for Node {
        fn into_nodes(self) -> Vec<Node> {
            vec![self]
        }
    }

    impl<I: IntoIterator<Item: Borrow<Node>>> Recipients for I {
        fn into_nodes(self) -> Vec<Node> {
            self.into_iter().map(|node| *node.borrow()).collect()
        }
    }

    /// The outcome of a transaction.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(rename_all = "lowercase")]
    pub enum Decision {
        /// The transaction takes effect.
        Commit,
        /// The transaction leaves no effect.
        Abort,
    }

    /// Gives a handler the names of the processes, and collects its effects. The effects happen in
    /// order after the handler returns, and a crash can come between any two.
    pub struct Context<P> {
        untyped: super::Context,
        /// Whether the default of [`Process::awaits`] has been called.
        lacks_awaits: Cell<bool>,
        protocol: PhantomData<P>,
    }

    #[allow(clippy::needless_pass_by_value, reason = "callers build the value in the call")]
    impl<P: Protocol> Context<P> {
        /// Returns this process.
        pub fn me(&self) -> Node {
            Node::named(&self.untyped.me)
        }

        /// Sends a message to one process, or to each of several.
        #[track_caller]
        pub fn send(&mut self, dest: impl Recipients, message: P::Message) {
            let body = to_body(&message);
            for node in dest.into_nodes() {
                self.untyped.emit(json!({ "dest": node, "body": body }));
            }
        }

        /// Sends a message that counts as a retransmission.
        #[track_caller]
        pub fn resend(&mut self, dest: impl Recipients, message: P::Message) {
            let body = to_body(&message);
            for node in dest.into_nodes() {
                self.untyped.emit(json!({ "dest": node, "body": body, "again": true }));
            }
        }

        /// Writes a log record. Later effects happen only once it is on disk.
        #[track_caller]
        pub fn force(&mut self, record: P::Record) {
            self.untyped.emit(json!({ "force": to_body(&record) }));
        }

        /// Writes a log record that a crash may lose.
        #[track_caller]
        pub fn append(&mut self, record: P::Record) {
            self.untyped.emit(json!({ "append": to_body(&record) }));
        }

        /// Starts local work, whose outcome arrives later in [`Process::on_finished`].
        #[track_caller]
        pub fn perform(&mut self, work: <P::Judge as Judge>::Work) {
            self.untyped.emit(json!(work));
        }

        /// Starts or restarts a timer, which calls [`Process::on_timeout`] once.
        #[track_caller]
        pub fn arm(&mut self, timer: P::Timer) {
            self.untyped.emit(json!({ "arm": timer }));
        }

        /// Starts a timer for a retry, which waits longer.
        #[track_caller]
        pub fn rearm(&mut self, timer: P::Timer) {
            self.untyped.emit(json!({ "arm": timer, "again": true }));
        }

        /// Stops a timer if it is running.
        #[track_caller]
        pub fn disarm(&mut self, timer: P::Timer) {
            self.untyped.emit(json!({ "disarm": timer }));
        }

        fn nodes(&self, role: &str) -> BTreeSet<Node> {
            let names = self.untyped.nodes.get(role).into_iter().flatten();
            names.map(|name| Node::named(name)).collect()
        }

        fn only(&self, role: &str) -> Node {
            self.nodes(role).pop_first().unwrap_or_default()
        }
    }

    /// Serialises a message or a record. The kit reports a panic as an error of the handler.
    #[track_caller]
    fn to_body(value: &impl Serialize) -> Value {
        let value = serde_json::to_value(value).expect("a message or record must be valid JSON");
        let fields = value.as_object().and_then(|variant| variant.values().next()?.as_object());
        let mut body = fields.cloned().unwrap_or_default();

        let replaced = body.insert("type".into(), variant_name(&value));
        assert!(replaced.is_none(), "a message or record has a field named `type`; rename it");
        body.into()
    }

    /// Reads a message or a record. Serde's `tag = "type"` cannot read a map with integer keys.
    fn from_body<T: DeserializeOwned>(subject: &str, body: &Value) -> Result<T, String> {
        let mut fields = body.as_object().cloned().unwrap_or_default();
        let name = fields.remove("type").unwrap_or_default();
        let variant = json!({ name.as_str().unwrap_or_default(): fields });

        // A variant without fields is only its name.
        let value = T::deserialize(&name).or_else(|_| T::deserialize(&variant));
        value.map_err(|error| misfit(subject, body, &error))
    }

    /// Atomic commit, with the roles `coordinator`, `participant` and `acceptor`.
    pub mod commit {
        use super::{BTreeSet, Context, Deserialize, Judge, Node, Protocol, Serialize};

        /// The judge of a commit protocol.
        pub struct AtomicCommit;

        impl Judge for AtomicCommit {
            const NAME: &str = "commit";

            type Work = Work;
            type Outcome = Outcome;
        }

        /// The local work of a participant.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
        #[serde(tag = "perform", rename_all = "lowercase")]
        pub enum Work {
            /// Finds out whether the participant can commit.
            Prepare,
        }

        /// The result of preparing.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
        #[serde(rename_all = "lowercase")]
        pub enum Outcome {
            /// The participant can commit.
            Yes,
            /// The participant cannot commit.
            No,
            /// The participant has only read. This requires a message declared as `vote read`.
            Read,
            /// The work has hit an error.
            Failed,
        }

        impl<P: Protocol<Judge = AtomicCommit>> Context<P> {
            /// Returns the coordinator.
            pub fn coordinator(&self) -> Node {
                self.only("coordinator")
            }

            /// Returns the participants.
            pub fn participants(&self) -> BTreeSet<Node> {
                self.nodes("participant")
            }

            /// Returns the acceptors.
            pub fn acceptors(&self) -> BTreeSet<Node> {
                self.nodes("acceptor")
            }
        }
    }

    /// Sagas, with the role `service` and either `orchestrator` or `bus`.
    pub mod saga {
        use super::{Context, Deserialize, Judge, Node, Protocol, Serialize};

        /// The judge of a saga.
        pub struct Saga;

        impl Judge for Saga {
            const NAME: &str = "saga";

            type Work = Work;
            type Outcome = Outcome;
        }

        /// The local work of a service, with the number of its step.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
        #[serde(tag = "perform", content = "step", rename_all = "lowercase")]
        pub enum Work {
            /// Runs the step.
            Step(usize),
            /// Undoes the step.
            Compensate(usize),
        }

        /// The result of a step or a compensation.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
        #[serde(rename_all = "lowercase")]
        pub enum Outcome {
            /// The work has succeeded, and takes effect when its record is written.
            Done,
            /// The service has declined the step, and nothing has changed.
            Refused,
            /// The work has hit a temporary error, and nothing has changed.
            Failed,
        }

        impl<P: Protocol<Judge = Saga>> Context<P> {
            /// Returns the orchestrator.
            pub fn orchestrator(&self) -> Node {
                self.only("orchestrator")
            }

            /// Returns the bus.
            pub fn bus(&self) -> Node {
                self.only("bus")
            }

            /// Returns the services. The one at index `n` runs step `n`.
            pub fn services(&self) -> Vec<Node> {
                self.nodes("service").into_iter().collect()
            }
        }
    }

    /// Key-value stores, with the roles `client` and `shard`. A client's name is also that of its
    /// transaction.
    pub mod store {
        use super::{
            BTreeSet, Context, Decision, Deserialize, Judge, Never, Node, Protocol, Serialize, json,
        };

        /// The judge of a store, which has no local work.
        pub struct Store;

        impl Judge for Store {
            const NAME: &str = "store";

            type Work = Never;
            type Outcome = Never;
        }

        /// A key of the store.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
        #[serde(rename_all = "lowercase")]
        pub enum Key {
            /// The key `x`.
            X,
            /// The key `y`.
            Y,
            /// The key `z`.
            Z,
        }

        /// The kind of an operation on a key.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
        #[serde(rename_all = "lowercase")]
        pub enum Access {
            /// Reads the key.
            #[serde(alias = "r")]
            Read,
            /// Writes the key.
            #[serde(alias = "w")]
            Write,
        }

        impl<P: Protocol<Judge = Store>> Context<P> {
            /// Returns the clients, oldest first.
            pub fn clients(&self) -> BTreeSet<Node> {
                self.nodes("client")
            }

            /// Returns the shards.
            pub fn shards(&self) -> Vec<Node> {
                self.nodes("shard").into_iter().collect()
            }

            /// Returns the operations of a transaction, in order.
            pub fn script(&self, transaction: Node) -> Vec<(Access, Key)> {
                let operations = json!(self.untyped.script.get(transaction.as_str()));
                serde_json::from_value(operations).unwrap_or_default()
            }

            /// Reports that `transaction` read the value that `writer` wrote, or the initial value.
            #[track_caller]
            pub fn report_read(&mut self, transaction: Node, key: Key, writer: Option<Node>) {
                let effect = json!({ "read": key, "transaction": transaction, "writer": writer });
                self.untyped.emit(effect);
            }

            /// Reports that `transaction` wrote `key`.
            #[track_caller]
            pub fn report_write(&mut self, transaction: Node, key: Key) {
                self.untyped.emit(json!({ "write": key, "transaction": transaction }));
            }

            /// Reports that this shard ended `transaction`.
            #[track_caller]
            pub fn report_end(&mut self, transaction: Node, decision: Decision) {
                self.untyped.emit(json!({ "end": decision, "transaction": transaction }));
            }

            /// Reports that this shard lost the reads and writes of `transaction` in a crash.
            #[track_caller]
            pub fn report_undo(&mut self, transaction: Node) {
                self.untyped.report_undo(transaction.as_str());
            }
        }
    }

    /// A [`Process`] of the protocol `P`, with its type erased.
    pub struct Role<P>(io::Result<super::Role>, PhantomData<P>);

    /// Returns the role that `P` implements.
    pub fn role<P: Process>() -> Role<P::Protocol> {
        let erased = table::<P::State, _>().and_then(|states| {
            let (timers, type_name) = (table::<TimerOf<P>, _>()?, any::type_name::<P>());
            Ok(super::Role { name: P::ROLE, states, timers, type_name, handle: handle::<P> })
        });
        Role(erased, PhantomData)
    }

    /// Replies to Coordinator's requests until standard input closes. `source` is `source!()`.
    ///
    /// # Errors
    /// Fails if serde skips a variant or gives it an alias, a request is malformed, or a pipe breaks.
    #[track_caller]
    pub fn serve<P: Protocol>(
        source: &'static str,
        roles: impl IntoIterator<Item = Role<P>>,
    ) -> io::Result<()> {
        let program = Program {
            name: P::NAME,
            judge: P::Judge::NAME,
            roles: roles.into_iter().map(|role| role.0).collect::<io::Result<_>>()?,
            messages: table::<P::Message, _>()?,
            records: table::<P::Record, _>()?,
            source,
        };
        let options = Options {
            assume: P::ASSUME,
            retriable: P::RETRIABLE,
            ignores_repeats: P::IGNORES_REPEATS,
        };
        super::serve_with(&program, options)
    }

    /// Pairs the name of each variant with its declaration.
    fn table<E: Declared<T>, T: Copy>() -> io::Result<Table<T>> {
        let names = variant_names::<E>();
        if names.len() != E::DECLARATIONS.len() {
            return Err(io::Error::other(format!(
                "each variant of `{}` needs exactly one name; remove serde's `alias`, `other` and `skip`",
                any::type_name::<E>()
            )));
        }
        let rows = names.iter().copied().zip(E::DECLARATIONS.iter().copied());
        Ok(rows.collect::<Vec<_>>().leak())
    }

    /// Returns serde's names for the variants of an enum. Serde lists them only to reject another.
    fn variant_names<E: DeserializeOwned>() -> &'static [&'static str] {
        let unknown = MapDeserializer::<_, Expected>::new(iter::once(("", "")));
        E::deserialize(MapAccessDeserializer::new(unknown)).err().unwrap_or_default().0
    }

    /// An error that keeps only the variants that serde expected.
    #[derive(Debug, Default)]
    struct Expected(&'static [&'static str]);

    impl de::Error for Expected {
        fn custom<T: fmt::Display>(_message: T) -> Self {
            Self::default()
        }

        fn unknown_variant(_variant: &str, expected: &'static [&'static str]) -> Self {
            Self(expected)
        }
    }

    impl std::error::Error for Expected {}

    impl fmt::Display for Expected {
        fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
            write!(formatter, "expected one of {:?}", self.0)
        }
    }

    fn handle<P: Process>(request: &Value) -> Result<Value, String> {
        let untyped = read("request", request)?;
        let mut cx = Context { untyped, lacks_awaits: Cell::new(false), protocol: PhantomData };
        let mut process: P = restore(&request["state"]).map_err(|error| unsaved(&error))?;
        deliver(&mut process, &mut cx, &request["input"])?;

        let awaits = awaited(&process, &cx)?;
        let state = serde_json::to_value(process.state()).map_err(|error| unsaved(&error))?;
        let variables = save(&process).map_err(|error| unsaved(&error))?;
        Ok(reply(variant_name(&state), variables, awaits, cx.untyped.effects))
    }

    /// The only variable of a role without named fields, such as a newtype or an enum.
    const WHOLE: &str = "self";

    /// Returns the variables of a process, which the wire protocol requires to be an object.
    fn save(process: &impl Process) -> serde_json::Result<Value> {
        let value = serde_json::to_value(process)?;
        let has_fields = value.is_object() && value.get(WHOLE).is_none();
        Ok(if has_fields { value } else { json!({ WHOLE: value }) })
    }

    /// Reverses [`save`]. A process that is booting has no variables.
    fn restore<P: Process>(variables: &Value) -> serde_json::Result<P> {
        if variables.is_null() {
            return Ok(P::default());
        }
        P::deserialize(variables.get(WHOLE).unwrap_or(variables))
    }

    /// Calls the handler for an input.
    fn deliver<P: Process>(
        process: &mut P,
        cx: &mut Context<P::Protocol>,
        input: &Value,
    ) -> Result<(), String> {
        if let Some(log) = input.get("boot") {
            let records = log.as_array().into_iter().flatten().map(|it| from_body("record", it));
            process.on_boot(cx, &records.collect::<Result<Vec<_>, _>>()?);
        } else if let Some(src) = input.get("src") {
            process.on_message(cx, read("sender", src)?, from_body("message", &input["body"])?);
        } else if let Some(work) = input.get("finished") {
            let work = read("work", &json!({ "perform": work, "step": input["step"] }))?;
            process.on_finished(cx, work, read("outcome", &input["outcome"])?);
        } else if let Some(timer) = input.get("timeout") {
            process.on_timeout(cx, read("timer", timer)?, input["again"] == true);
        } else {
            process.on_start(cx);
        }
        Ok(())
    }

    /// Returns the processes that each timer waits for, or the error in their place.
    fn awaited<P: Process>(
        process: &P,
        cx: &Context<P::Protocol>,
    ) -> Result<Map<String, Value>, String> {
        let mut awaits = Map::new();
        for &name in variant_names::<TimerOf<P>>() {
            let timer = read("timer", &name.into())?;
            let nodes = match catch_panic(|| process.awaits(cx, timer)) {
                Ok(_) if cx.lacks_awaits.get() => {
                    json!({ "error": "the role does not implement it; add `fn awaits`" })
                }
                Ok(nodes) => json!(nodes),
                Err(panic) => panic,
            };
            awaits.insert(name.to_owned(), nodes);
        }
        Ok(awaits)
    }

    fn read<T: DeserializeOwned>(subject: &str, value: &Value) -> Result<T, String> {
        T::deserialize(value).map_err(|error| misfit(subject, value, &error))
    }

    fn misfit(subject: &str, value: &Value, error: &serde_json::Error) -> String {
        format!("The {subject} `{value}` does not fit its type: {error}")
    }
}
