//! `--participants` and `--votes`, which `run`, `check`, `explain`, `rules`, `crash-map` and the
//! Lab commands share.

use clap::Args as Arguments;
use coordinator_engine::scenario::Scenario;
use coordinator_explain::compare::resized;
use coordinator_protocols::protocol::WorkOutcome;

use super::{heading, numbers};
use crate::{
    answer::Problem,
    input::{is_path, with_lines},
};

/// The value of `--votes` that asks for every combination.
const ALL: &str = "all";

/// Overrides the size and the votes of a scenario.
#[derive(Debug, Arguments)]
pub(crate) struct Participants {
    /// The number of participants, or of services in a saga.
    ///
    /// A protocol has 3 by default, and a new --script 1. The flag removes the last participants of a run, or adds participants that vote
    /// YES. The faults of a library run or a link keep their moments; those of a file are read as written.
    /// Without the flag, the full check also tries your own program with more.
    #[arg(long = "participants", value_name = "N")]
    #[arg(help_heading = heading::SCENARIO)]
    #[arg(value_parser = numbers::participants())]
    count: Option<u32>,
    /// The vote of each participant, as in yes,no,read.
    ///
    /// A search also accepts `all`, for every combination.
    #[arg(long, value_name = "VOTES", help_heading = heading::SCENARIO)]
    votes: Option<String>,
}

impl Participants {
    /// Returns whether either flag sets the number of participants.
    pub(crate) const fn is_given(&self) -> bool {
        self.count.is_some() || self.votes.is_some()
    }

    /// Returns whether `--participants` is given.
    pub(crate) const fn has_count(&self) -> bool {
        self.count.is_some()
    }

    /// Returns whether every combination of votes is requested, or `None` without `--votes`.
    pub(crate) fn all_votes(&self) -> Option<bool> {
        self.votes.as_ref().map(|votes| votes.eq_ignore_ascii_case(ALL))
    }

    /// Returns the scenario to play. Its interventions must still name existing processes.
    pub(crate) fn for_run(&self, scenario: &Scenario) -> Result<Scenario, Problem> {
        with_votes(scenario, &self.votes_of_run(scenario)?)
    }

    /// Like [`Self::for_run`], but translates the interventions to the new size, unless the
    /// scenario's `argument` names a file.
    pub(crate) fn for_argument(
        &self,
        argument: &str,
        scenario: &Scenario,
    ) -> Result<Scenario, Problem> {
        let votes = self.votes_of_run(scenario)?;
        if is_path(argument) || votes.len() == scenario.votes.len() {
            return with_votes(scenario, &votes);
        }
        resized(scenario, &votes).map_err(Problem::new)
    }

    fn votes_of_run(&self, scenario: &Scenario) -> Result<Vec<WorkOutcome>, Problem> {
        if self.is_given() && !scenario.capabilities().has_settings() {
            return Err(Problem::new(
                "a service design has roles of its own: remove --participants and --votes",
            ));
        }
        if self.all_votes() == Some(true) {
            return Err(Problem::new(
                "a run has one set of votes: list them, as in `--votes yes,no`, or use `check` to search all",
            ));
        }

        Ok(self.apply(&undisturbed(scenario)?)?.draft().votes)
    }

    /// Returns the scenario to search. Interventions are kept only if it is still the same run.
    pub(crate) fn for_search(&self, scenario: &Scenario) -> Result<Scenario, Problem> {
        let changed = self.apply(&undisturbed(scenario)?)?;
        Ok(if changed.votes == scenario.votes { scenario.clone() } else { changed })
    }

    fn apply(&self, scenario: &Scenario) -> Result<Scenario, Problem> {
        if let Some(votes) = self.votes.as_ref().filter(|votes| !votes.eq_ignore_ascii_case(ALL)) {
            let listed = votes.split(',').count();
            if let Some(count) = self.count.filter(|count| *count as usize != listed) {
                return Err(Problem::new(format_args!(
                    "--participants is {count}, but --votes lists {listed}: give one vote for each participant"
                )));
            }
            return with_lines(scenario, &[format!("votes: {votes}")]);
        }

        let Some(count) = self.count else { return Ok(scenario.clone()) };
        let mut resized = with_lines(scenario, &[format!("participants: {count}")])?.draft();
        for (vote, own) in resized.votes.iter_mut().zip(&scenario.votes) {
            *vote = *own;
        }

        resized.build().map_err(Problem::new)
    }
}

/// Removes everything that refers to a particular process, so that the scenario can be resized.
fn undisturbed(scenario: &Scenario) -> Result<Scenario, Problem> {
    scenario.undisturbed_draft().build().map_err(Problem::new)
}

/// Replaces the votes, and keeps the interventions as they are written.
fn with_votes(scenario: &Scenario, votes: &[WorkOutcome]) -> Result<Scenario, Problem> {
    if votes == scenario.votes {
        return Ok(scenario.clone());
    }

    // Process numbers depend on the size. The text form refers to processes by name instead.
    let votes: Vec<&str> = votes.iter().copied().map(WorkOutcome::id).collect();
    with_lines(scenario, &[format!("votes: {}", votes.join(","))])
}
