//! The state of a run and the data derived from it. This layer is pure and is tested without a
//! browser.

pub(crate) mod challenge;
pub mod diagram;
pub(crate) mod exercise;
pub mod model;
pub mod opening;
pub(crate) mod picture;
pub mod store;
