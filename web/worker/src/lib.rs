//! The web worker, which runs searches, simulations and exports off the main thread.
//!
//! [`JobQueue`] processes requests in time slices and can be tested without a browser. [`serve`]
//! connects it to the page's [`messages`] and handles new ones between slices.

pub mod messages;
#[cfg(feature = "saga")]
pub mod saga;

pub mod crash_map;
pub mod design;
mod files;
pub mod input;
mod job_queue;
pub mod safeguard;
mod serve;

pub use job_queue::{JobQueue, whole_ms};
#[cfg(feature = "saga")]
pub use serve::serve_sagas;
pub use serve::{serve, serve_files, serve_searches};
