//! Tests that the explanations agree with the simulated runs.
//!
//! They are in this crate, so that an edit to an explanation compiles little else before they run.

mod advice;
mod captions;
mod cause;
mod conclusion;
mod decisive_acts;
mod ignored_abort;
mod omissions;
mod replicated;
mod story;
mod waiting;
