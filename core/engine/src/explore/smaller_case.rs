//! Suggests a smaller case when a search takes too long.

use alloc::{
    string::{String, ToString},
    vec::Vec,
};
use core::fmt::{self, Display, Formatter};

use coordinator_protocols::protocol::WorkOutcome;
use serde::{Deserialize, Serialize};

use super::{Goal, Grain, Query};
use crate::scenario::{Draft, Scenario};

/// A reduced version of a query, with the same protocol, goal and fault budget but fewer states.
/// Its result does not necessarily hold for the original query.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SmallerCase {
    /// The run to search, without interventions.
    pub scenario: Scenario,
    /// The points at which a crash may occur.
    pub grain: Grain,
    /// The differences from the original query.
    pub changes: Vec<Change>,
}

/// A difference between a smaller case and the original query.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Change {
    /// Crashes occur only between inputs. Any witness is also valid for the original query.
    Grain,
    /// The number of participants, or an option, is reduced.
    Value {
        /// The name of the setting.
        name: String,
        /// The smaller value.
        now: usize,
        /// The original value.
        before: usize,
    },
}

impl Change {
    /// Merges this change with an earlier change to the same setting.
    pub fn after(&self, earlier: &Self) -> Option<Self> {
        match (self, earlier) {
            (Self::Grain, Self::Grain) => Some(Self::Grain),
            (Self::Value { name, now, .. }, Self::Value { name: known, before, .. })
                if name == known =>
            {
                Some(Self::Value { name: name.clone(), now: *now, before: *before })
            }
            _ => None,
        }
    }
}

impl Display for Change {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::Grain => f.write_str("no crashes while handling an event"),
            Self::Value { name, now, before } => write!(f, "{name} reduced from {before} to {now}"),
        }
    }
}

/// The fewest participants for which a protocol still coordinates several processes.
pub(super) const FEWEST: usize = 2;

impl Query {
    /// Returns a case with fewer states: two participants, few retries
    /// ([`small_search`](coordinator_protocols::protocol::ProtocolInfo::small_search)), and crashes only between
    /// inputs. A query that is already this small is reduced to one participant; after that, the
    /// result is `None`.
    pub fn smaller_case(&self) -> Option<SmallerCase> {
        let mut draft = self.scenario.draft();
        draft.interventions.clear();
        let mut case =
            SmallerCase { scenario: draft.build().ok()?, grain: self.grain, changes: Vec::new() };

        for (place, least) in self.reducible_options() {
            let name = self.scenario.info().options[place].name.to_lowercase();
            let (now, before) = (least.into(), self.scenario.options.get(place).into());
            let change = Change::Value { name, now, before };
            self.reduce(&mut case, change, |draft| draft.options.set(place, least));
        }

        // A goal that may hold only briefly also depends on the states between two effects.
        let is_in_passing = matches!(self.goal, Goal::Reached(_) | Goal::Expression(_));
        let has_grain = self.budget.halts() && !self.budget.unbounded;
        if self.grain == Grain::Effect && has_grain && !is_in_passing {
            case.grain = Grain::Step;
            case.changes.push(Change::Grain);
        }

        self.leave_out_participants(&mut case, FEWEST);
        if case.changes.is_empty() {
            self.leave_out_participants(&mut case, 1);
        }

        (!case.changes.is_empty()).then_some(case)
    }

    /// Returns the index and smallest value of each option that bounds the retries and can still be
    /// lowered.
    pub(super) fn reducible_options(&self) -> Vec<(usize, u8)> {
        let info = self.scenario.info();
        let options =
            info.small_search.iter().filter_map(|(id, least)| Some((info.option(id)?, *least)));
        options.filter(|(place, least)| self.scenario.options.get(*place) > *least).collect()
    }

    /// Returns the size, at least `few`, without the trailing participants that vote YES. Any other
    /// vote is part of the query.
    pub(super) fn fewest_participants(&self, few: usize) -> usize {
        let (scenario, budget) = (&self.scenario, &self.budget);
        let is_usual = |vote: &&WorkOutcome| budget.all_votes || **vote == WorkOutcome::Done;
        let needed =
            scenario.votes.len() - scenario.votes.iter().rev().take_while(is_usual).count();
        needed.max(few).max(scenario.info().participants.0.into())
    }

    fn leave_out_participants(&self, case: &mut SmallerCase, few: usize) {
        let (votes, left) = (&self.scenario.votes, self.fewest_participants(few));
        if left < votes.len() {
            let name = "participants".to_string();
            let change = Change::Value { name, now: left, before: votes.len() };
            self.reduce(case, change, |draft| draft.votes.truncate(left));
        }
    }

    /// Applies a reduction, unless it would make the scenario or the goal invalid.
    fn reduce(&self, case: &mut SmallerCase, change: Change, reduce: impl FnOnce(&mut Draft)) {
        let mut draft = case.scenario.draft();
        reduce(&mut draft);
        if let Ok(scenario) = draft.build()
            && (Self { scenario: scenario.clone(), ..self.clone() }).check().is_ok()
        {
            case.scenario = scenario;
            case.changes.push(change);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        explore::{Budget, SearchSettings},
        registry::ProtocolId,
    };

    fn query(protocol: &str, votes: &[WorkOutcome]) -> Query {
        let protocol = ProtocolId::named(protocol).unwrap();
        let draft = Draft { votes: votes.into(), ..Draft::new(protocol, 1) };
        SearchSettings::default().of(draft.build().unwrap())
    }

    fn smaller(query: &Query) -> Option<(Query, Vec<String>)> {
        let SmallerCase { scenario, grain, changes } = query.smaller_case()?;
        let changes = changes.iter().map(Change::to_string).collect();
        Some((Query { scenario, ..query.clone() }.with_grain(grain), changes))
    }

    #[test]
    fn a_case_becomes_smaller_until_there_is_one_participant() {
        let query = query("paxos-commit", &[WorkOutcome::Done; 3]);
        let (query, changes) = smaller(&query).unwrap();
        assert_eq!(
            changes,
            [
                "ballots per leader reduced from 3 to 1",
                "no crashes while handling an event",
                "participants reduced from 3 to 2"
            ]
        );
        assert_eq!((query.scenario.votes.len(), query.grain), (2, Grain::Step));
        let (query, changes) = smaller(&query).unwrap();
        assert_eq!(changes, ["participants reduced from 2 to 1"]);
        assert!(smaller(&query).is_none());
    }

    #[test]
    fn what_the_query_is_about_stays() {
        let votes = [WorkOutcome::Done, WorkOutcome::Done, WorkOutcome::Refused, WorkOutcome::Done];
        let asked = query("2pc", &votes);
        assert_eq!(smaller(&asked).unwrap().0.scenario.votes, votes[..3]);
        let budget = Budget { all_votes: true, ..asked.budget };
        let asked = asked.with_budget(budget);
        assert_eq!(smaller(&asked).unwrap().0.scenario.votes.len(), 2);
        let goal = Goal::of_text("blocked(p3)");
        let asked = query("2pc", &[WorkOutcome::Done; 3]).with_goal(goal);
        assert_eq!(smaller(&asked), None, "p3 stays, and so do the states between two effects");
        // Without crashes, the grain is irrelevant and is not reduced.
        let asked = query("2pc", &[WorkOutcome::Done; 2]).with_budget(Budget::default());
        assert_eq!(smaller(&asked).unwrap().1, ["participants reduced from 2 to 1"]);
    }

    #[test]
    fn what_changes_twice_is_told_once() {
        let value = |name: &str, now, before| Change::Value { name: name.into(), now, before };
        let twice = value("participants", 1, 2).after(&value("participants", 2, 3));
        assert_eq!(twice.unwrap().to_string(), "participants reduced from 3 to 1");
        assert_eq!(value("participants", 1, 2).after(&value("retries", 2, 3)), None);
        assert_eq!(Change::Grain.after(&value("participants", 2, 3)), None);
    }

    #[test]
    fn every_protocol_has_a_smaller_case() {
        for protocol in ProtocolId::all() {
            let (least, greatest) = protocol.info().participants;
            let scenario = Draft::new(protocol, 4.clamp(least, greatest)).build().unwrap();
            let query = SearchSettings::default().fitting(protocol.info()).of(scenario);
            assert!(query.smaller_case().is_some(), "{}", protocol.info().id);
        }
    }
}
