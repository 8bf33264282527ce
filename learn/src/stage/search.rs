//! Grades a program against the checks of a stage.

use std::error::Error;

use coordinator_engine::{
    explore::QueryLimit,
    program::{Program, Reached},
    scenario::{Audience, Draft, Link},
};
use coordinator_explain::job::{Grader, Mark, Requirement};

use super::Failure;
use crate::blocks::Check;

/// The smallest number of participants that a stage searches with. See [`Check::sizes`].
pub const PARTICIPANTS: u8 = 2;
/// The state limit per search, which a browser reaches in a few seconds.
const MOST_STATES: u32 = 300_000;

/// An incremental search that runs a stage's checks in order until one fails.
pub struct StageSearch(Grader);

impl StageSearch {
    /// Prepares every check at each of its sizes.
    ///
    /// # Errors
    /// If a check does not apply to this protocol.
    pub fn new(program: &Program, checks: &[Check], audience: Audience) -> Result<Self, String> {
        let requirements: Result<_, _> =
            checks.iter().map(|it| requirement(program, it, audience)).collect();
        let grader = requirements.and_then(|requirements| Ok(Grader::new(requirements)?));
        grader.map(Self).map_err(|error| error.to_string())
    }

    /// Searches at most `states` further states. Returns the verdict once it is known.
    ///
    /// # Errors
    /// If a search is inconclusive. The message gives the reason.
    pub fn advance(&mut self, states: u32) -> Result<Option<Result<(), Failure>>, String> {
        if !self.0.advance(states) {
            return Ok(None);
        }

        let Some((check, grade)) = self.0.unmet() else { return Ok(Some(Ok(()))) };
        let why = grade.why.clone().unwrap_or_default();
        if grade.mark != Mark::Failed {
            let advice = if matches!(grade.limit, Some(QueryLimit::States | QueryLimit::Memory)) {
                ". Look for a variable that grows without bound, or for messages that this stage does not need"
            } else {
                ""
            };
            return Err(format!(
                "check {} has no result. {}{advice}",
                check + 1,
                why.trim_end_matches('.')
            ));
        }

        let (run, crashed) =
            (grade.run.as_ref().and_then(Link::shareable), grade.first_crash().map(Into::into));
        Ok(Some(Err(Failure { check, because: grade.because.clone(), why, run, crashed })))
    }

    /// Runs the search to completion.
    ///
    /// # Errors
    /// See [`Self::advance`].
    pub fn finish(&mut self) -> Result<Result<(), Failure>, String> {
        loop {
            if let Some(answer) = self.advance(MOST_STATES)? {
                return Ok(answer);
            }
        }
    }

    /// Returns the code covered by the checks that passed.
    pub const fn reached(&self) -> &Reached {
        self.0.reached()
    }

    /// Returns the number of states found by the finished searches.
    pub const fn states(&self) -> u64 {
        self.0.finished_states()
    }
}

fn requirement(
    program: &Program,
    check: &Check,
    audience: Audience,
) -> Result<Requirement, Box<dyn Error>> {
    let (mut requirement, mut queries) = (Requirement::default(), Vec::new());
    for size in check.sizes() {
        let mut query = check
            .settings()?
            .of(Draft::of_program(program, *size).addressed_to(audience).build()?);
        query.settings.states = Some(MOST_STATES);
        requirement = requirement.search(query.clone(), check.finds);
        queries.push(query);
    }
    Ok(if check.lean { requirement.necessary_writes(queries) } else { requirement })
}
