//! The protocol between the page and its worker. Each [`Request`] receives one or more replies, and
//! its type decides theirs.
//!
//! A message is an object `{version, body}` whose body encodes the request's ticket and the
//! payload. A browser may have cached a worker from another build, so the body is decoded only if
//! the versions match.

mod envelope;
mod reply;
pub mod request;

use coordinator_engine::explore::{Change, Grain};
use coordinator_learn::stage::Failure;
use coordinator_protocols::protocol::Convention;
use serde::{Deserialize, Serialize};

pub use coordinator_explain::job::{Checked, Figures, Remark, Verdict};
pub use envelope::{Unread, decode, encode};
pub use reply::{AnyReply, Json, Never, Reply};
pub use request::{AnyRequest, Request};

/// The version of the messages, which `build.rs` derives from the sources.
pub const VERSION: u32 = match u32::from_str_radix(env!("MESSAGES_VERSION"), 10) {
    Ok(version) => version,
    Err(_) => panic!("the build script writes a number"),
};

/// The convention by which Compare counts costs, in single runs and in a [`request::Batch`].
pub const CONVENTION: Convention = Convention::RStar;

/// A request id, which is repeated in each reply.
pub type Ticket = u32;

/// One of the release build's workers. Each links only the code of its own requests, which keeps
/// its download small.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WorkerKind {
    /// Searches and simulates runs.
    Search,
    /// Imports and exports runs, and checks designs.
    File,
    /// Checks users' sagas.
    Saga,
}

impl AnyRequest {
    /// Returns the worker that answers this request.
    pub const fn worker_kind(&self) -> WorkerKind {
        match self {
            Self::Stop(_) | Self::Search(_) => WorkerKind::Search,
            Self::File(_) => WorkerKind::File,
            #[cfg(feature = "saga")]
            Self::Saga(_) => WorkerKind::Saga,
        }
    }
}

/// A version of a search that has fewer states.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SmallerCase {
    /// The run to search.
    pub link: String,
    /// The crash granularity. The other settings are unchanged, so the page need not decode them.
    pub grain: Grain,
    /// The differences from the original search.
    pub changes: Vec<Change>,
}

/// The result of checking a program against a stage.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Judged {
    /// The failure, or `None` if the program passes.
    pub failure: Option<Failure>,
    /// The index of the matching known mistake, if any.
    pub mistake: Option<usize>,
    /// The code that none of the stage's schedules reaches, if the program passes.
    pub remarks: Vec<Remark>,
}

/// The result of analysing a program's log writes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Weighed {
    /// The total number of writes.
    pub writes: u32,
    /// The number of writes for which the analysis was inconclusive.
    pub unknown: u32,
    /// A sentence describing the bounds of the search.
    pub covered: String,
    /// The writes that could be removed or made lazy.
    pub remarks: Vec<Remark>,
}
