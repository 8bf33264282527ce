//! The votes that the user can change: a participant's YES or NO, and whether a saga's service
//! refuses its step.

use coordinator_core::{
    event::Event,
    protocol::{ProcessId, WorkOutcome},
};

use super::run::Run;
use crate::routes;

/// A process's vote in a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Vote {
    pub(crate) process: ProcessId,
    pub(crate) outcome: WorkOutcome,
}

/// The words for a negative vote in one family of protocols.
pub(crate) struct Words {
    /// The name of the fault button.
    pub(crate) button: &'static str,
    /// The predicates of a process that agrees, and of one that does not.
    pub(crate) predicates: [&'static str; 2],
    /// The two positions of a switch.
    pub(crate) positions: [&'static str; 2],
}

impl Words {
    pub(crate) fn of(run: &Run) -> Self {
        if run.scenario().info().family.info().has_steps {
            Self {
                button: "Refuse",
                predicates: ["accepts", "refuses"],
                positions: ["OK", "Refuse"],
            }
        } else {
            Self {
                button: "Vote NO",
                predicates: ["votes YES", "votes NO"],
                positions: ["YES", "NO"],
            }
        }
    }
}

impl Vote {
    /// Returns the votes of a run. A design has none, and a user's workflow has its own errors
    /// instead.
    pub(crate) fn all(run: &Run) -> impl Iterator<Item = Self> {
        let scenario = run.scenario();
        let can_refuse = run.capabilities().has_settings()
            && !routes::lab::is_workflow(scenario)
            && scenario.info().outcomes.iter().any(|known| known.outcome == WorkOutcome::Refused);

        let votes = run.trace.setup.workers().into_iter().zip(scenario.votes.iter().copied());
        votes.filter(move |_| can_refuse).map(|(process, outcome)| Self { process, outcome })
    }

    pub(crate) fn is_no(self) -> bool {
        self.outcome == WorkOutcome::Refused
    }

    /// Returns YES for a NO, and NO for any other vote.
    pub(crate) fn flipped(self) -> Self {
        Self {
            outcome: if self.is_no() { WorkOutcome::Done } else { WorkOutcome::Refused },
            ..self
        }
    }

    /// Returns the label of a YES or a NO, such as `Payment votes NO`.
    pub(crate) fn label(self, run: &Run) -> String {
        let predicate = Words::of(run).predicates[usize::from(self.is_no())];
        format!("{} {predicate}", run.trace.setup.display_name(self.process))
    }
}

/// Returns the step in which a process first finishes its local work, which decides its vote.
pub(crate) fn step_of_vote(run: &Run, id: ProcessId) -> Option<u32> {
    let is_vote =
        |event: &Event| matches!(event, Event::WorkEnded { process, .. } if *process == id);
    (0..run.end()).find(|step| run.trace.events_of(*step).iter().any(is_vote))
}
