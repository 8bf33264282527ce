//! Tests given runs against a goal, for faults that no search could reach in time.

use alloc::{boxed::Box, vec::Vec};

use super::{Query, QueryError, QueryLimit, QueryResult, Target, Witness, votes::voted_queries};
use crate::simulate::simulate;

/// The scenario of a query with its own interventions, once for each combination of votes that the
/// query covers.
pub struct Directed {
    target: Target,
    /// The runs that have not been played, last first.
    waiting: Vec<Query>,
    /// Whether every intervention has taken effect in some run.
    pub has_occurred: bool,
}

impl Directed {
    /// Prepares the search for the goal of a query.
    pub fn new(query: &Query) -> Result<Self, QueryError> {
        let target = query.target()?;
        let mut waiting = voted_queries(query, &target, false)?;
        waiting.reverse();
        Ok(Self { target, waiting, has_occurred: false })
    }

    /// Plays one more run.
    pub fn advance(&mut self) -> QueryResult {
        let Some(query) = self.waiting.pop() else { return QueryResult::None };
        let witness = Witness::of(&self.target, query.scenario.clone(), 0);
        self.has_occurred = self.has_occurred || simulate(&witness.scenario).refused.is_empty();

        if query.has_missing_reply() {
            QueryResult::Limit(QueryLimit::NoReply)
        } else if witness.reaches(&self.target) {
            QueryResult::Found(Box::new(witness))
        } else {
            QueryResult::Unfinished
        }
    }
}

impl Witness {
    /// Returns whether the run reaches the goal that it was [described](Self::of) for.
    pub(super) fn reaches(&self, target: &Target) -> bool {
        match target {
            Target::Violated | Target::Safety | Target::Properties(_) | Target::Undecided => {
                self.property.is_some()
            }
            Target::Blocked | Target::Decided(_) => self.property.is_some() || !self.who.is_empty(),
            Target::Reached(_) => self.cursor.is_some(),
            Target::Expression(it) => {
                self.cursor.is_some() || it.holds_in_the_end(&simulate(&self.scenario))
            }
        }
    }
}
