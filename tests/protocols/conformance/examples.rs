//! Runs the core's examples as modules, which saves linking a test program for each.

#[path = "../../../core/examples/check.rs"]
mod check;
#[path = "../../../core/examples/explain.rs"]
mod explain;
#[path = "../../../core/examples/own_protocol.rs"]
pub(crate) mod own_protocol;
