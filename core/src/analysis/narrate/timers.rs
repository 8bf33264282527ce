//! Describes timeouts.

use alloc::{format, string::String};

use crate::{
    protocol::{Program, ProtocolInfo},
    scenario::phrases::{self, awaited},
    trace::Trace,
};

/// Describes a timeout as a predicate, such as `times out waiting for votes`.
pub fn timeout(info: &ProtocolInfo, timer: u8) -> String {
    format!("{} {}", phrases::timer_verb(info, timer), awaited(info, timer))
}

/// Like [`timeout`], but quotes the timer of a program in another language, whose name need not be
/// a noun.
pub(crate) fn timeout_in(trace: &Trace, timer: u8) -> String {
    let info = trace.scenario.info();
    if trace.setup.program.as_ref().is_some_and(Program::is_external) && !info.is_interrupt(timer) {
        format!("times out on its timer “{}”", awaited(info, timer))
    } else {
        timeout(info, timer)
    }
}
