//! Describes timeouts.

use alloc::{borrow::Cow, format, string::String};

use crate::{
    program::{Program, SetupExt},
    scenario::phrases::{self, Names, awaited},
    trace::Trace,
};
use coordinator_protocols::{
    protocol::{Protocol, TimerKind},
    two_phase::{TwoPhase, Wait},
};

/// Describes a timeout as a predicate, such as `times out waiting for votes`. It quotes the timer of
/// a program in another language, whose name need not be a noun.
pub fn timeout_in(trace: &Trace, timer: u8) -> String {
    let info = trace.scenario.info();
    if starts_scan(trace, timer) {
        "begins a recovery scan".into()
    } else if trace.setup.program().is_some_and(Program::is_external) && !info.is_interrupt(timer) {
        format!("times out on its timer “{}”", awaited(info, timer))
    } else {
        format!("{} {}", phrases::timer_verb(info, timer), awaited_in(trace, timer))
    }
}

/// Returns whether a timer is the period of XA's recovery scan. Its expiry is no sign of a failure.
pub fn starts_scan(trace: &Trace, timer: u8) -> bool {
    let scenario = &trace.scenario;
    scenario.is_built_in() && scenario.info().id == TwoPhase::INFO.id && timer == Wait::Scan.place()
}

/// Returns the event that a timer waits for, with display names.
pub fn awaited_in(trace: &Trace, timer: u8) -> Cow<'_, str> {
    phrases::awaited_by_name(Names { setup: &trace.setup, info: trace.scenario.info() }, timer)
}
