//! The votes that the user can change: a participant's YES or NO, and whether a saga's service
//! refuses its step.

use coordinator_engine::event::Event;
use coordinator_protocols::protocol::{ProcessId, WorkOutcome};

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

        let outcomes: &[WorkOutcome] = if can_refuse { &scenario.votes } else { &[] };
        let votes = run.trace.setup.workers().into_iter().zip(outcomes);
        votes.map(|(process, &outcome)| Self { process, outcome })
    }

    pub(crate) fn is_no(self) -> bool {
        self.outcome == WorkOutcome::Refused
    }

    pub(crate) fn is_yes(self) -> bool {
        self.outcome == WorkOutcome::Done
    }

    /// Returns YES for a NO, and NO for any other vote.
    pub(crate) fn flipped(self) -> Self {
        Self {
            outcome: if self.is_no() { WorkOutcome::Done } else { WorkOutcome::Refused },
            ..self
        }
    }

    /// Returns the label of the vote, such as `Payment votes NO`.
    pub(crate) fn label(self, run: &Run) -> String {
        let name = run.trace.setup.display_name(self.process);
        if self.is_yes() || self.is_no() {
            return format!("{name} {}", Words::of(run).predicates[usize::from(self.is_no())]);
        }

        let info = run.scenario().info();
        let verb = if info.family.info().has_steps { "" } else { "votes " };
        format!("{name} {verb}{}", info.outcome(self.outcome))
    }
}

/// Describes the votes that differ from YES in a clause, such as `Inventory refuses`.
pub(super) fn dissent(run: &Run) -> Option<String> {
    let (info, setup) = (run.scenario().info(), &run.trace.setup);
    let has_steps = info.family.info().has_steps;

    let votes = setup.workers().into_iter().zip(run.scenario().votes.iter().copied());
    let dissenting: Vec<_> = votes.filter(|(_, outcome)| *outcome != WorkOutcome::Done).collect();

    Some(match *dissenting {
        [] => return None,
        [(process, outcome)] => {
            let verb = if has_steps { "" } else { "votes " };
            format!("{} {verb}{}", setup.display_name(process), info.outcome(outcome))
        }
        _ if has_steps => format!("{} do not succeed", dissenting.len()),
        _ => format!("{} do not vote YES", dissenting.len()),
    })
}

/// Returns the step in which a process first finishes its local work, which decides its vote.
pub(crate) fn step_of_vote(run: &Run, id: ProcessId) -> Option<u32> {
    let is_vote =
        |event: &Event| matches!(event, Event::WorkEnded { process, .. } if *process == id);
    (0..run.end()).find(|step| run.trace.events_of(*step).iter().any(is_vote))
}

#[cfg(test)]
mod tests {
    use coordinator_engine::scenario::Scenario;

    use super::*;

    #[test]
    fn a_title_describes_the_votes_as_their_chips_do() {
        for (protocol, votes, clause) in [
            ("saga-orchestrated", "no, yes, yes", "Inventory refuses"),
            ("saga-choreographed", "no, yes, yes", "Inventory refuses"),
            ("saga-orchestrated", "no, no, yes", "2 do not succeed"),
            ("2pc", "no, yes, yes", "Inventory votes NO"),
            ("2pc", "no, no, yes", "2 do not vote YES"),
        ] {
            let text = format!("protocol: {protocol}\nvotes: {votes}\nseed: 7\n");
            let run = Run::of(&Scenario::from_text(&text).expect("it is valid"));
            assert_eq!(run.title(), format!("3 participants, {clause}, no fault"));
        }
    }
}
