//! The wire protocol for programs in other languages, as specified in `docs/wire.md`.
//!
//! A program is a function from a request to a reply. The core builds requests and validates
//! replies, but performs no I/O: it calls an implementation of [`Replies`]. That is either a
//! running program, which the caller connects, or a recording of the replies that one run needs.

mod greeting;
mod json;
mod parsed;
mod recording;
mod repeats;
mod reply;
mod request;
mod source;

use alloc::{
    string::{String, ToString},
    sync::Arc,
    vec::Vec,
};

use coordinator_protocols::protocol::Setup;

use crate::program::SetupExt;
pub(crate) use greeting::{ANY_EXTERNAL, Declarations, EXTERNAL, LogMode};
pub use json::canonical;
pub(crate) use parsed::{Occasion, ParsedReplies};
pub(super) use recording::Recording;
pub(crate) use repeats::{MAX_RECORD_COPIES, PROBED_COPIES, Repeat, Repeats};
pub use reply::Body;
pub(crate) use reply::{Failure, Reply, State};
pub(crate) use request::{boot_request, step_request};
pub use source::ProgramSource;

/// The version of the wire protocol.
pub const VERSION: u64 = 1;

/// A request and its reply, each in [canonical] form and without an `id`.
pub type Exchange = (Arc<str>, Arc<str>);

/// A source of a program's replies. Equal requests must get equal replies.
pub trait Replies: Send + Sync {
    /// Returns the reply to a request, or `None` if there is none. The process then halts.
    fn reply(&self, request: &str) -> Option<Arc<str>>;

    /// Returns the number of requests outside [`Self::speculate`] that got no reply. A run is cut
    /// off, and a search is inconclusive, if this number increases.
    fn misses(&self) -> u32;

    /// Calls `work`, and returns the distinct exchanges that it caused.
    fn record(&self, work: &mut dyn FnMut()) -> Vec<Exchange>;

    /// Calls `work`, which may make requests that no run makes, such as to count one message any
    /// number of times. Returns `false` if a reply was withheld to limit the cost. The results of
    /// `work` must then be discarded.
    fn speculate(&self, work: &mut dyn FnMut()) -> bool;

    /// Like [`Self::speculate`], for random runs. They have a limit of their own, because the tables
    /// of earlier searches may have spent the other.
    fn sample(&self, work: &mut dyn FnMut()) -> bool {
        self.speculate(work)
    }

    /// Like [`Self::speculate`], for work that no verdict depends on. Its replies need no
    /// determinism check.
    fn speculate_aside(&self, work: &mut dyn FnMut()) -> bool {
        self.speculate(work)
    }
}

/// The declarations and replies of a program in another language.
pub struct External {
    pub(crate) declarations: Declarations,
    pub(crate) replies: Arc<dyn Replies>,
    pub(crate) parsed: ParsedReplies,
    /// Whether the replies come from a recording, which lacks those that its run does not need.
    pub(crate) is_recording: bool,
    /// The number of steps after which a recording stops its run, if that run would never end.
    pub(crate) step_limit: Option<u32>,
    /// The message types that a recording sends without fields. Empty for a running program.
    pub(crate) bare_messages: Vec<String>,
    pub(crate) repeats: Repeats,
    /// The greeting, followed by the exchanges of a recording.
    pub(crate) text: String,
}

/// Returns the error that the simulator reads in place of a reply of the process `name`, in the form
/// of a reply. Returns `None` if the reply is valid, or the run has no such process or no program.
pub fn rejection(setup: &Setup, name: &str, reply: &str) -> Option<String> {
    let declarations = &setup.program()?.external()?.declarations;
    let Failure { line, message } =
        Reply::parse(reply, declarations, (setup, setup.named(name)?), 0).err()?;
    Some(serde_json::json!({ "error": message, "line": line }).to_string())
}
