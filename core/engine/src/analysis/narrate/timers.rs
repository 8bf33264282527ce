//! Describes timeouts.

use alloc::{borrow::Cow, format, string::String};

use crate::{
    program::{Program, SetupExt},
    scenario::phrases::{self, Names, awaited},
    trace::Trace,
};

/// Describes a timeout as a predicate, such as `times out waiting for votes`. It quotes the timer of
/// a program in another language, whose name need not be a noun.
pub fn timeout_in(trace: &Trace, timer: u8) -> String {
    let info = trace.scenario.info();
    if trace.setup.program().is_some_and(Program::is_external) && !info.is_interrupt(timer) {
        format!("times out on its timer “{}”", awaited(info, timer))
    } else {
        format!("{} {}", phrases::timer_verb(info, timer), awaited_in(trace, timer))
    }
}

/// Returns the event that a timer waits for, with display names.
pub fn awaited_in(trace: &Trace, timer: u8) -> Cow<'_, str> {
    phrases::awaited_by_name(Names { setup: &trace.setup, info: trace.scenario.info() }, timer)
}
