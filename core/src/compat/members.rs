//! Old methods, constants and variants.
//!
//! A unit variant is a constant, which also works in patterns. A tuple variant is a function, which
//! does not.
#![allow(non_snake_case, non_upper_case_globals, reason = "these items replace enum variants")]

use alloc::vec::Vec;
use core::cmp::Ordering;

use crate::{
    analysis::verdict::Ruling,
    checker::Limits,
    event::MessageId,
    explore::{
        Condition, Goal, Query, QueryError, ScheduleStep,
        fault_matrix::{FaultClass, Row},
    },
    fault::Fault,
    protocol::{
        Context, Decision, Machine, OutcomeStatus, ProcessId, ProcessSet, ProtocolInfo, Timer,
    },
    protocols::ProtocolId,
    scenario::Draft,
    world::Action,
};

#[doc(hidden)]
impl Ruling {
    #[deprecated(note = "use `Pending`")]
    pub const Open: Self = Self::Pending;

    #[deprecated(note = "use `NotApplicable`")]
    pub const Silent: Self = Self::NotApplicable;
}

#[doc(hidden)]
impl OutcomeStatus {
    #[deprecated(note = "use `NotInvolved`")]
    pub const Released: Self = Self::NotInvolved;
}

#[doc(hidden)]
impl QueryError {
    #[deprecated(note = "use `BlockedWithTimeouts`")]
    pub const TimeoutsWhileBlocked: Self = Self::BlockedWithTimeouts;

    #[deprecated(note = "use `NotInterchangeable`")]
    pub const NotAlike: Self = Self::NotInterchangeable;

    #[deprecated(note = "use `SymmetryWithCrashes`")]
    pub const AlikeButForCrashes: Self = Self::SymmetryWithCrashes;

    #[deprecated(note = "use `SymmetryWithBlocked`")]
    pub const NamelessBlocked: Self = Self::SymmetryWithBlocked;
}

#[doc(hidden)]
impl Goal {
    #[deprecated(note = "use `NAMED`, which includes the newer goals")]
    pub const ALL: [Self; 10] = [
        Self::Violated,
        Self::Blocked,
        Self::Undecided,
        Self::Decided(Decision::Commit),
        Self::Decided(Decision::Abort),
        Self::Reached(Condition::EverybodyKnows),
        Self::Reached(Condition::NobodyKnows),
        Self::Reached(Condition::OneKnows),
        Self::Reached(Condition::Split),
        Self::Reached(Condition::LockedOut),
    ];
}

#[doc(hidden)]
impl Action {
    #[deprecated(note = "use `Fault(Fault::Heal)`")]
    pub const Heal: Self = Self::Fault(Fault::Heal);

    #[deprecated(note = "use `Fault(Fault::Drop)`")]
    pub const fn Drop(message: MessageId) -> Self {
        Self::Fault(Fault::Drop(message))
    }

    #[deprecated(note = "use `Fault(Fault::Duplicate)`")]
    pub const fn Duplicate(message: MessageId) -> Self {
        Self::Fault(Fault::Duplicate(message))
    }

    #[deprecated(note = "use `Fault(Fault::Crash)`")]
    pub const fn Crash(process: ProcessId) -> Self {
        Self::Fault(Fault::Crash(process))
    }

    #[deprecated(note = "use `Fault(Fault::Recover)`")]
    pub const fn Recover(process: ProcessId) -> Self {
        Self::Fault(Fault::Recover(process))
    }

    #[deprecated(note = "use `Fault(Fault::Rival)`")]
    pub const fn Rival(process: ProcessId) -> Self {
        Self::Fault(Fault::Rival(process))
    }

    #[deprecated(note = "use `Fault(Fault::Flush)`")]
    pub const fn Flush(process: ProcessId) -> Self {
        Self::Fault(Fault::Flush(process))
    }

    #[deprecated(note = "use `Fault(Fault::Cut)`")]
    pub const fn Cut(from: ProcessSet, to: ProcessSet) -> Self {
        Self::Fault(Fault::Cut { from, to, both_ways: false })
    }

    #[deprecated(note = "use `Fault(Fault::Fail)`")]
    pub const fn Fail(process: ProcessId, times: u16) -> Self {
        Self::Fault(Fault::Fail { process, times })
    }
}

#[doc(hidden)]
impl<L> ScheduleStep<L> {
    #[deprecated(note = "use `Fault(Fault::Heal)`")]
    pub const Heal: Self = Self::Fault(Fault::Heal);

    #[deprecated(note = "use `Fault(Fault::Drop)`")]
    pub const fn Drop(message: L) -> Self {
        Self::Fault(Fault::Drop(message))
    }

    #[deprecated(note = "use `Fault(Fault::Duplicate)`")]
    pub const fn Duplicate(message: L) -> Self {
        Self::Fault(Fault::Duplicate(message))
    }

    #[deprecated(note = "use `Fault(Fault::Recover)`")]
    pub const fn Recover(process: ProcessId) -> Self {
        Self::Fault(Fault::Recover(process))
    }

    #[deprecated(note = "use `Fault(Fault::Rival)`")]
    pub const fn Rival(process: ProcessId) -> Self {
        Self::Fault(Fault::Rival(process))
    }

    #[deprecated(note = "use `Fault(Fault::Crash)` or `FlushAndCrash`")]
    pub const fn Crash(process: ProcessId, flush: bool) -> Self {
        if flush { Self::FlushAndCrash(process) } else { Self::Fault(Fault::Crash(process)) }
    }

    #[deprecated(note = "use `fault().is_some()`")]
    pub const fn is_fault_or_repair(&self) -> bool {
        self.fault().is_some()
    }
}

#[doc(hidden)]
impl FaultClass {
    #[deprecated(note = "use `queries`")]
    pub fn questions(self, row: &Row, goal: Goal, limits: Limits) -> Vec<Query> {
        self.queries(row, goal, limits)
    }
}

#[doc(hidden)]
impl Timer {
    #[deprecated(note = "use `Timer::from`")]
    pub const fn new(kind: u8) -> Self {
        Self { kind, attempt: 0 }
    }
}

#[doc(hidden)]
impl<M: Machine> Context<'_, M> {
    #[deprecated(note = "use `config`")]
    pub fn option(self, place: usize) -> u8 {
        self.setup.options.get(place)
    }
}

#[doc(hidden)]
impl Draft {
    #[deprecated(note = "use `info`")]
    pub fn spec(&self) -> &'static ProtocolInfo {
        self.protocol.info()
    }
}

#[doc(hidden)]
impl ProtocolId {
    #[deprecated(note = "use `info`")]
    pub fn spec(self) -> &'static ProtocolInfo {
        self.info()
    }
}

/// Orders protocols as the registry does, followed by the others.
impl Ord for ProtocolId {
    fn cmp(&self, other: &Self) -> Ordering {
        let position = |id: &Self| Self::all().take_while(|it| it != id).count();
        let key = |id: &Self| (position(id), id.info().id, id.code_id());
        key(self).cmp(&key(other))
    }
}

impl PartialOrd for ProtocolId {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}
