//! Gives each branch a distinct label.

use coordinator_engine::{
    analysis::narrate,
    fault::Nature,
    scenario::{Scenario, entry_of},
};
use coordinator_protocols::protocol::WorkOutcome;

use super::labels;

/// The label of a run in the branch list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct BranchName {
    /// The protocol, and the title if there is one.
    pub(crate) title: String,
    /// The faults and the votes other than YES. Empty for a library run, whose title describes
    /// them.
    pub(crate) choices: Vec<String>,
}

impl BranchName {
    /// Names a run.
    pub(crate) fn of(scenario: &Scenario) -> Self {
        let info = scenario.info();
        let setup = scenario.setup();
        let protocol = info.variant_of(&scenario.options).name;
        if let Some(entry) = entry_of(scenario) {
            return Self { title: format!("{protocol} · {}", entry.title), choices: vec![] };
        }

        let title = match scenario.notes.title.as_str() {
            "" => labels::count(scenario.votes.len(), "participant", "participants"),
            title => title.into(),
        };

        let votes = setup.workers().into_iter().zip(&scenario.votes);
        let votes = votes.filter(|(_, vote)| **vote != WorkOutcome::Done);
        let votes = votes.map(|(id, vote)| format!("{}: {}", setup.name(id), info.outcome(*vote)));

        let faults = scenario.interventions.iter();
        let faults = faults.filter(|intervention| intervention.fault.nature() != Nature::Order);
        let faults = faults.map(|intervention| narrate::intervention(&setup, info, intervention));

        Self { title: format!("{protocol} · {title}"), choices: votes.chain(faults).collect() }
    }
}

#[cfg(test)]
mod tests {
    use coordinator_engine::scenario::{Fault, Trigger, entry};
    use coordinator_protocols::protocol::ProcessId;

    use super::*;

    #[test]
    fn runs_with_the_same_first_fault_have_different_names() {
        let run = entry("2pc-commit").expect("it is in the library").scenario();
        let crashes = |these: &[u8]| {
            let draft = these.iter().fold(run.draft(), |draft, id| {
                let process = ProcessId(*id);
                draft.with(Trigger::BeforeWrite { process, nth: 1 }, Fault::Crash(process))
            });
            BranchName::of(&draft.build().expect("it is valid"))
        };
        let (one, two) = (crashes(&[1]), crashes(&[1, 2]));
        assert_eq!(one.title, "2PC · 3 participants");
        assert_eq!(one.choices, ["just before p1's 1st log write: crash p1"]);
        assert_eq!(two.choices[0], one.choices[0]);
        assert_eq!(two.choices[1], "just before p2's 1st log write: crash p2");
        let calm = BranchName::of(&run);
        assert_eq!((calm.title.as_str(), calm.choices.len()), ("2PC · Everybody votes YES", 0));
    }
}
