//! Fault metadata, as plain data for menus, budgets and searches.

use alloc::{vec, vec::Vec};

use coordinator_protocols::protocol::ProcessId;

use super::{DiskFault, FaultKind};

/// The metadata of a kind of fault.
#[derive(Clone, Copy, Debug)]
pub struct FaultInfo {
    /// The kind, which is also the index in the table.
    pub kind: FaultKind,
    /// The stable key in scenario files.
    pub id: &'static str,
    /// Whether this is a fault, a repair or a reordering.
    pub nature: Nature,
    /// The kind of target.
    pub target: Target,
    /// The label in diagrams, or `None` if diagrams already show the fault's effects.
    pub mark: Option<&'static str>,
    /// Whether the fault stops a machine, which can happen between any two effects of a process.
    pub halts: bool,
    /// The budget metadata, or `None` if searches never inject this kind or do not limit it.
    pub budget: Option<BudgetInfo>,
}

/// The category of an intervention.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Nature {
    /// A failure.
    Fault,
    /// The end of a failure.
    Repair,
    /// A change in the timing of an event that would have happened anyway.
    Order,
}

/// The kind of object that a fault affects.
#[derive(Clone, Copy, Debug)]
pub enum Target {
    /// A message.
    Message,
    /// Any process.
    Process,
    /// A process that does local work and holds rows.
    Worker {
        /// The error text shown after the process's name if the target does no local work.
        otherwise: &'static str,
    },
    /// The stable log of a process, modified while the process is down.
    Log {
        /// Creates the fault for a process and a record count.
        make: fn(ProcessId, u16) -> DiskFault,
        /// Whether the fault takes a record count, which can be any number less than the length of
        /// the log.
        numbered: bool,
    },
    /// The forced write that a process is about to carry out.
    Write {
        /// Creates the fault for a process.
        make: fn(ProcessId) -> DiskFault,
    },
    /// The links between processes.
    Network,
}

/// The metadata of one entry in a fault budget.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BudgetInfo {
    /// The kind of fault counted.
    pub kind: FaultKind,
    /// The stable id used on the command line and in URLs.
    pub id: &'static str,
    /// The stable key used in JavaScript.
    pub key: &'static str,
    /// The singular noun.
    pub one: &'static str,
    /// The plural noun.
    pub many: &'static str,
    /// A short description, in the plural.
    pub about: &'static str,
}

pub(super) const fn row(
    kind: FaultKind,
    id: &'static str,
    nature: Nature,
    target: Target,
) -> FaultInfo {
    FaultInfo { kind, id, nature, target, mark: None, halts: false, budget: None }
}

impl FaultInfo {
    /// Returns the possible faults of this kind for a log of length `records`. Empty unless the
    /// kind targets a disk.
    pub fn at_disk(&self, process: ProcessId, records: usize) -> Vec<DiskFault> {
        match self.target {
            Target::Log { make, numbered: true } => {
                // A fault stores its record count as a `u16`, so it keeps at most 65,534 records of
                // a longer log.
                let records = u16::try_from(records).unwrap_or(u16::MAX);
                (0..records).map(|number| make(process, number)).collect()
            }
            Target::Log { make, numbered: false } => vec![make(process, 0)],
            Target::Write { make } => vec![make(process)],
            Target::Message | Target::Process | Target::Worker { .. } | Target::Network => vec![],
        }
    }

    pub(super) const fn marked(self, mark: &'static str) -> Self {
        Self { mark: Some(mark), ..self }
    }

    pub(super) const fn keyed(self, key: &'static str) -> Self {
        match self.budget {
            Some(budget) => Self { budget: Some(BudgetInfo { key, ..budget }), ..self },
            None => self,
        }
    }

    pub(super) const fn halting(self) -> Self {
        Self { halts: true, ..self }
    }

    pub(super) const fn budgeted(
        self,
        id: &'static str,
        [one, many]: [&'static str; 2],
        about: &'static str,
    ) -> Self {
        let budget = Some(BudgetInfo { kind: self.kind, id, key: id, one, many, about });
        Self { budget, ..self }
    }
}
