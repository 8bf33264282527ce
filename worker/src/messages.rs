//! The protocol between the page and its worker. Each [`Request`] receives one or more replies;
//! [`Reply::is_last`] identifies the final one.
//!
//! A message is an object `{version, body}` whose body encodes the request's ticket and the payload. A browser may
//! have cached a worker from another build, so the body is decoded only if the versions match.

use coordinator_core::{
    batch::{FaultRates, Tally},
    checker::{Progress, SearchOutcome},
    explore::{Change, Grain, SearchSettings},
    protocol::Convention,
    report::{BoundReport, CellReport, CheckReport, PropertyReport, SearchReport, ShrinkReport},
};
use coordinator_learn::{
    blocks::Check,
    stage::{Failure, KnownMistake},
};
use js_sys::{Object, Reflect, Uint8Array};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use thiserror::Error;
use wasm_bindgen::{JsCast as _, JsValue};

/// The version of the messages. Raise it with every change of [`Request`] or [`Reply`], and of what
/// a link can hold.
pub const VERSION: u32 = 16;

/// The convention by which Compare counts costs, in single runs and in a [`Request::Batch`].
pub const CONVENTION: Convention = Convention::RStar;

/// The number of a request; its replies carry it too.
pub type Ticket = u32;

/// What the page wants.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Request {
    /// The run of a link as a text for other tools.
    Write {
        /// The run, as [`coordinator_core::scenario::Link::code`] writes it.
        link: String,
        /// The id of an [export format](coordinator_core::export::Format).
        format: String,
    },
    /// The run that a JSON file describes.
    Read {
        /// The file.
        text: String,
    },
    /// A search through every schedule.
    Check {
        /// The run to vary, with its interventions: if it violates a property within the budget, the check fails.
        link: String,
        /// Fault budget, goal and limits.
        settings: SearchSettings,
    },
    /// What the goal of a search says, if it can be searched for.
    Goal {
        /// The run whose protocol, options and votes count.
        link: String,
        /// Fault budget, goal and limits.
        settings: SearchSettings,
    },
    /// What to search instead of a search that takes too long.
    SmallerCase {
        /// The run whose protocol, options and votes count.
        link: String,
        /// Fault budget, goal and limits.
        settings: SearchSettings,
    },
    /// The same run with the fewest interventions that come to the same.
    Shrink {
        /// The run.
        link: String,
    },
    /// A cell of the fault matrix.
    Cell {
        /// The variant of its row.
        variant: String,
        /// The id of its class of faults.
        class: String,
        /// How much memory each of its searches may take, in MiB.
        memory: u32,
    },
    /// Whether a protocol that is written as a text passes a stage of Learn.
    Judge {
        /// The text.
        text: String,
        /// What is asked of every schedule.
        checks: Vec<Check>,
        /// What is known to go wrong.
        mistakes: Vec<KnownMistake>,
    },
    /// Which log writes of a protocol are needed that is written as a text.
    Writes {
        /// The run that carries it.
        link: String,
        /// Fault budget and limits.
        settings: SearchSettings,
    },
    /// Runs that differ by their seed, played and counted.
    Batch {
        /// The run that they are of.
        link: String,
        /// What happens by chance.
        rates: FaultRates,
        /// The first seed, and the one after the last.
        seeds: (u32, u32),
    },
    /// The end of a search. The search answers with what it knows; this request itself gets no reply.
    Stop {
        /// The request that began the search.
        ticket: Ticket,
    },
}

/// What the worker answers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reply {
    /// It runs, and takes requests from now on. It says so unasked, with ticket 0.
    Ready,
    /// The text that [`Request::Write`] asked for.
    Written(String),
    /// The link of the run that [`Request::Read`] asked for.
    Read(String),
    /// How far a search has come; more follows.
    Progress(Figures),
    /// What came of [`Request::Check`].
    Checked(Checked),
    /// What [`Request::Goal`] asked for: a sentence without its capital and its stop.
    Goal(String),
    /// What [`Request::SmallerCase`] asked for, if there is one.
    SmallerCase(Option<SmallerCase>),
    /// What [`Request::Shrink`] asked for.
    Shrunk(ShrinkReport),
    /// What [`Request::Cell`] asked for.
    Cell(CellReport),
    /// What came of [`Request::Judge`].
    Judged(Judged),
    /// What came of [`Request::Writes`], as far as it is known.
    Weighed(Weighed),
    /// What came of runs of [`Request::Batch`]: of those that were not told before.
    Tallied {
        /// What came of them.
        tally: Tally,
        /// Whether these were the last.
        ended: bool,
    },
    /// What was asked for cannot be had; the reason, as the rest of a sentence.
    Failed(String),
}

impl Reply {
    /// Whether nothing follows it.
    pub const fn is_last(&self) -> bool {
        !matches!(self, Self::Progress(_) | Self::Tallied { ended: false, .. })
    }
}

/// The figures of a search.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Figures {
    /// How many distinct states were found.
    pub states: u32,
    /// How many steps between them were tried.
    pub transitions: u64,
    /// How many states lie on the shortest way to the farthest one.
    pub depth: u32,
    /// Up to which depth every state was found.
    pub complete_depth: u32,
    /// How many states were found whose successors were not looked for yet.
    pub frontier: u32,
    /// How many bytes are allocated.
    pub bytes: u64,
    /// How many states a second were found, from the beginning on.
    pub per_second: u32,
    /// Whether every state is known and the backward pass runs, which finds the blocked processes.
    pub backwards: bool,
}

impl Figures {
    /// Those of which only the number of states is known.
    pub fn of_states(states: u64) -> Self {
        // Several searches together may find more states than a number of the page holds.
        Self { states: u32::try_from(states).unwrap_or(u32::MAX), ..Self::default() }
    }

    /// The figures of a search that has gone on for `passed_ms`, after `before` states of others.
    pub fn new(progress: &Progress, before: u64, passed_ms: f64) -> Self {
        // Several searches together may find more states than a number of the page holds.
        let saturated = |number: u64| u32::try_from(number).unwrap_or(u32::MAX);
        let states = before + progress.states;
        #[expect(
            clippy::cast_possible_truncation,
            clippy::cast_sign_loss,
            reason = "times are positive"
        )]
        let passed = passed_ms.max(1.0) as u64;
        Self {
            states: saturated(states),
            transitions: progress.transitions,
            depth: progress.depth,
            complete_depth: progress.complete_depth,
            frontier: saturated(progress.frontier),
            bytes: progress.bytes,
            per_second: saturated(states * 1_000 / passed),
            backwards: progress.outcome == SearchOutcome::Holds,
        }
    }
}

/// A search with fewer states than another one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SmallerCase {
    /// Its run.
    pub link: String,
    /// Where a crash may fall. The other settings are the same: the page need not read them.
    pub grain: Grain,
    /// What differs from the other search.
    pub changes: Vec<Change>,
}

/// A search that has ended. It holds the fields of a [`CheckReport`] separately because postcard cannot encode a
/// flattened struct.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Checked {
    /// What came of it.
    pub report: SearchReport,
    /// The result for each property; empty if the goal is not about properties.
    pub properties: Vec<PropertyReport>,
    /// The bounds within which the result holds.
    pub bounds: Vec<BoundReport>,
    /// The figures at the end.
    pub figures: Figures,
    /// What no schedule runs of a protocol that is written as a text, if every schedule was searched.
    pub remarks: Vec<Remark>,
}

impl Checked {
    /// Creates the reply for a report.
    pub fn new(report: CheckReport, figures: Figures, remarks: Vec<Remark>) -> Self {
        let CheckReport { search, properties, bounds } = report;
        Self { report: search, properties, bounds, figures, remarks }
    }
}

/// What a search has to say of a place in the text of a protocol.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Remark {
    /// Its line, counted from 1.
    pub line: u32,
    /// Where it begins, in bytes.
    pub start: u32,
    /// Where it ends, in bytes.
    pub end: u32,
    /// A sentence.
    pub words: String,
}

/// A protocol that was judged by a stage.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Judged {
    /// Why it does not pass, if it does not.
    pub failure: Option<Failure>,
    /// The known mistake that it makes, by its place.
    pub mistake: Option<usize>,
    /// What none of the stage's schedules runs, if it passes.
    pub remarks: Vec<Remark>,
}

/// The log writes of a protocol, judged.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Weighed {
    /// How many there are.
    pub writes: u32,
    /// Of how many it is not known whether they are needed.
    pub unknown: u32,
    /// What was searched, as a sentence.
    pub covered: String,
    /// Those that nothing needs, or that no process has to wait for.
    pub remarks: Vec<Remark>,
}

/// Why a message cannot be read. Each says what to do.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
pub enum Unread {
    /// It is of another version.
    #[error(
        "the page and its worker have different versions ({0} and {VERSION}); reload the page to update both"
    )]
    Version(u32),
    /// It is of this version and makes no sense.
    #[error("the worker sent an invalid reply; reload the page and try again")]
    Garbled,
}

/// A message as an object that can be posted.
///
/// # Panics
///
/// Never: every message serialises, and a plain object takes every property.
pub fn encode<T: Serialize>(ticket: Ticket, message: &T) -> JsValue {
    let body = postcard::to_allocvec(&(ticket, message)).expect("every message serialises");
    let envelope = Object::new();
    for (name, value) in [("version", VERSION.into()), ("body", Uint8Array::from(&body[..]).into())]
    {
        Reflect::set(&envelope, &name.into(), &value).expect("a plain object takes every property");
    }
    envelope.into()
}

/// The ticket of a message and what it says.
pub fn decode<T: DeserializeOwned>(message: &JsValue) -> Result<(Ticket, T), Unread> {
    match version(message) {
        Some(VERSION) => body(message).ok_or(Unread::Garbled),
        Some(other) => Err(Unread::Version(other)),
        None => Err(Unread::Garbled),
    }
}

fn version(message: &JsValue) -> Option<u32> {
    let number = Reflect::get(message, &"version".into()).ok()?.as_f64()?;
    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "what does not fit comes out as another number"
    )]
    let whole = number as u32;
    f64::from(whole).total_cmp(&number).is_eq().then_some(whole)
}

fn body<T: DeserializeOwned>(message: &JsValue) -> Option<T> {
    let body = Reflect::get(message, &"body".into()).ok()?.dyn_into::<Uint8Array>().ok()?;
    postcard::from_bytes(&body.to_vec()).ok()
}
