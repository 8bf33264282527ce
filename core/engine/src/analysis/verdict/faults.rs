//! Tracks unrepaired failures. A run is not required to terminate while one remains.

use alloc::{format, string::String};

use coordinator_protocols::protocol::ProcessSet;

use crate::{event::Event, trace::Trace};

/// The crashes and cuts currently in effect.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Faults {
    pub(super) down: ProcessSet,
    pub(super) cut: bool,
}

impl Faults {
    pub(super) fn observe(&mut self, event: &Event) {
        match event {
            Event::Crashed { process, .. } => self.down.set(*process, true),
            Event::Recovered { process } => self.down.set(*process, false),
            Event::Cut { .. } => self.cut = true,
            Event::Healed => self.cut = false,
            _ => {}
        }
    }

    /// Returns an unrepaired failure, if there is one. Crashes take precedence over network cuts.
    pub(super) fn unrepaired(&self) -> Option<Unrepaired> {
        match self {
            Self { down, .. } if !down.is_empty() => Some(Unrepaired::Down(*down)),
            Self { cut: true, .. } => Some(Unrepaired::Cut),
            Self { .. } => None,
        }
    }
}

/// A failure that has yet to be repaired.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unrepaired {
    /// These processes are down.
    Down(ProcessSet),
    /// Some links are cut.
    Cut,
    /// The local work of these processes keeps failing.
    Failing(ProcessSet),
}

impl Unrepaired {
    /// Returns the failure as a clause: `C is down`.
    pub(super) fn clause(self, trace: &Trace) -> String {
        match self {
            Self::Down(down) => {
                let verb = if down.len() == 1 { "is" } else { "are" };
                format!("{} {verb} down", trace.setup.display_names(down))
            }
            Self::Cut => "the network is partitioned".into(),
            Self::Failing(failing) => {
                let work = trace.scenario.info().family.work_verb();
                format!(
                    "attempts by {} to {work} keep failing",
                    trace.of_groups().setup.display_names(failing)
                )
            }
        }
    }
}
