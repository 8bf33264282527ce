//! Explains why processes are blocked, or why none is.

use alloc::{format, string::String};

use coordinator_protocols::protocol::{FactValue, OptionInfo, ProcessId, ProcessSet};

use super::{Unrepaired, faults::Faults, subject};
use crate::{
    analysis::{help::Help, shortage::Shortage},
    trace::Trace,
};

/// The blocked processes and the cause of blocking.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Blocking {
    /// Not computed, because the run has too many interventions.
    Unknown,
    /// No process is blocked.
    None,
    /// Protocols of this family cannot block, because their processes are never in doubt.
    Impossible,
    /// These processes are in doubt and do not learn the outcome as the run continues.
    Blocked {
        /// The blocked processes, at least one.
        processes: ProcessSet,
        /// The failure that prevents them from learning the outcome, if any.
        fault: Option<Unrepaired>,
        /// The configured limit that prevents a process from continuing, if any.
        bound: Option<Bound>,
    },
}

/// A limit that a process has reached, imposed by an option rather than by the protocol.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Bound {
    /// The process that has reached the limit.
    pub process: ProcessId,
    /// The option that sets the bound.
    pub option: &'static OptionInfo,
}

impl Bound {
    /// Returns the first bound that a running process has reached.
    pub fn reached(trace: &Trace, cursor: u32) -> Option<Self> {
        let snapshot = trace.snapshot(cursor);
        let up = trace.setup.ids().zip(&snapshot.processes).filter(|(_, view)| view.up);
        up.flat_map(|(id, view)| view.status.facts.iter().map(move |fact| (id, &fact.value)))
            .find_map(|(process, value)| match value {
                FactValue::Spent(option) => Some(Self { process, option }),
                _ => None,
            })
    }

    /// Returns whether a bound can be the reason for a wait. More attempts would not help processes
    /// that lack a quorum.
    pub(super) fn may_explain(trace: &Trace, cursor: u32) -> bool {
        let (blocked, now) = (trace.blocked_at(cursor), trace.snapshot(cursor));
        blocked.is_empty() || blocked.into_iter().any(|id| Shortage::of(trace, &now, id).is_none())
    }

    pub(super) fn clause(self, trace: &Trace) -> String {
        format!(
            "{} stopped at the limit set by the option “{}”; a real implementation would keep trying",
            trace.setup.display_name(self.process),
            self.option.name,
        )
    }
}

impl Blocking {
    pub(super) fn at(trace: &Trace, faults: &Faults, cursor: u32) -> Self {
        if cursor > trace.blocked_until {
            return Self::Unknown;
        }

        let processes = trace.blocked_at(cursor);
        if processes.is_empty() {
            return Self::None;
        }

        let bound = Bound::reached(trace, cursor);
        Self::Blocked { processes, fault: faults.unrepaired(), bound }
    }

    /// Returns the processes known to be blocked.
    pub fn processes(self) -> ProcessSet {
        match self {
            Self::Unknown | Self::None | Self::Impossible => ProcessSet::EMPTY,
            Self::Blocked { processes, .. } => processes,
        }
    }

    /// Returns the reason as a sentence. `prepared` describes what the blocked processes have done.
    pub(super) fn sentence(self, trace: &Trace, cursor: u32, prepared: &str) -> String {
        let (processes, fault, bound) = match self {
            Self::Unknown => {
                return "Blocking was not checked, because this run has too many faults, repairs and reorderings."
                    .into();
            }
            Self::None => return "No process is blocked.".into(),
            Self::Impossible => {
                return "No process can be blocked: services are never in doubt, and they hold locks only during a local transaction."
                    .into();
            }
            Self::Blocked { processes, fault, bound } => (processes, fault, bound),
        };

        let bound = bound.filter(|_| Bound::may_explain(trace, cursor));

        let mut help = Help::all(trace, cursor, processes);
        let is_helpless = !help.iter().any(Help::is_real) && bound.is_none();
        // The clause about the bound says what the published protocol would do.
        help.retain(|help| bound.is_none() || !help.is_beyond_model());

        let outlook = match (fault, is_helpless, processes.len()) {
            (None, true, _) => "The outcome cannot be learned in the rest of this run",
            (None, false, _) => "The outcome is not learned in the rest of this run",
            (Some(_), true, 1) => "It must wait until a failure is repaired",
            (Some(_), true, _) => "They must wait until a failure is repaired",
            (Some(_), false, 1) => "It waits until a failure is repaired",
            (Some(_), false, _) => "They wait until a failure is repaired",
        };
        let who = subject(trace, processes, "has", "have");
        let mut why = format!("{who} {prepared}. {outlook}");
        for (separator, clause) in [
            (": ", fault.map(|fault| fault.clause(trace))),
            (". ", bound.map(|bound| bound.clause(trace))),
        ] {
            why.extend(clause.iter().flat_map(|clause| [separator, clause.as_str()]));
        }
        why.extend(help.iter().flat_map(|help| [". ".into(), help.words(trace)]));
        why.push('.');
        why
    }
}
