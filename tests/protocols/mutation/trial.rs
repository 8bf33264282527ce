//! Compares the violations in random runs of one protocol with the results of the search.

use std::collections::{BTreeMap, BTreeSet};

use coordinator_checker::Limits;
use coordinator_engine::{
    analysis::verdict::{Ruling, Verdict},
    explore::{Budget, Goal, Method, Query, QueryLimit, QueryResult, Witness, explore},
    fault::{BUDGET_KINDS, Fault},
    scenario::{Link, Scenario},
    simulate::simulate,
};
use coordinator_tests::{disagreements, explore_with};

use crate::{random::Random, runs};

pub(crate) const ONE_WAY_CUT: &str = "one-way cut";

#[derive(Default)]
pub(crate) struct Trial {
    pub(crate) runs: usize,
    /// The ids of the fault kinds that were played.
    pub(crate) played: BTreeSet<&'static str>,
    /// For each property that a run violated, the first such run and the reason.
    pub(crate) violations: BTreeMap<&'static str, (Scenario, String)>,
    /// Whether the search for any violation finished and found none.
    pub(crate) passed: bool,
    pub(crate) witnesses: usize,
    /// The number of results that were compared with those of another method.
    pub(crate) comparisons: usize,
    pub(crate) inconclusive: Vec<(Goal, QueryLimit)>,
    pub(crate) disagreements: Vec<String>,
}

impl Trial {
    pub(crate) fn play(query: &Query, random: &mut Random) -> Self {
        let mut trial = Self::default();
        runs::play(query, random, |trace| {
            trial.runs += 1;
            trial.played.extend(trace.scenario.interventions.iter().map(|it| match it.fault {
                Fault::Cut { both_ways: false, .. } => ONE_WAY_CUT,
                fault => fault.kind().info().id,
            }));
            for property in Verdict::at(trace, trace.len()).properties {
                if property.ruling == Ruling::Violated {
                    trial
                        .violations
                        .entry(property.id)
                        .or_insert_with(|| (trace.scenario.clone(), property.why));
                }
            }
        });
        trial
    }

    /// Searches with the default goal, and then for each property that a run violated.
    pub(crate) fn search(&mut self, query: &Query) {
        let properties: Vec<_> = self.violations.keys().copied().map(Some).collect();
        for property in [None].into_iter().chain(properties) {
            let goal =
                property.map_or(Goal::Violated, |id| Goal::of_text(&format!("violated({id})")));
            let query = query.clone().with_goal(goal.clone());
            match explore(&query).expect("the query is valid").finish().0 {
                QueryResult::None if self.violations.is_empty() => self.passed = true,
                QueryResult::None => {
                    self.disagreements.push(format!("`{goal}` passes, but a run violates it"));
                }
                QueryResult::Found(witness) => {
                    self.witnesses += 1;
                    if let Err(why) = replay(&query, &witness, property) {
                        let link = witness.link().address();
                        self.disagreements.push(format!("the witness of `{goal}` {why}\n{link}"));
                    }
                }
                QueryResult::Limit(limit) => self.inconclusive.push((goal, limit)),
                QueryResult::Unfinished => unreachable!("`finish` searches to the end"),
            }
        }
    }

    /// Tests the reductions against the exact search, and the unbounded search against the runs.
    pub(crate) fn compare_methods(&mut self, query: &Query) {
        let limits = Limits { states: query.limits().states / 5, ..query.limits() };
        for goal in [Goal::Violated, Goal::Safety, Goal::Blocked] {
            let query = query.clone().with_goal(goal).with_limits(limits);
            let is_found =
                match explore_with(&query, Method::Exact).expect("the query is valid").finish().0 {
                    QueryResult::Found(_) => true,
                    QueryResult::None => false,
                    _ => continue,
                };
            self.comparisons += 1;
            let found = disagreements(&query, is_found).into_iter();
            self.disagreements.extend(found.map(|why| format!("`{}`: {why}", query.goal)));
        }
        let budget = Budget { unbounded: true, ..query.budget };
        for id in self.violations.keys() {
            let goal = Goal::of_text(&format!("violated({id})"));
            // The query is refused unless the property is purely about safety.
            let Ok(mut search) =
                explore(&query.clone().with_budget(budget).with_goal(goal).with_limits(limits))
            else {
                continue;
            };
            self.comparisons += 1;
            if search.finish().0 == QueryResult::None {
                self.disagreements
                    .push(format!("{id} is proved without bounds, but a run violates it"));
            }
        }
    }
}

/// Checks that a witness, opened from its link, stays within the budget and violates the property it names.
fn replay(query: &Query, witness: &Witness, wanted: Option<&str>) -> Result<(), String> {
    let named = witness.property.ok_or("names no property")?;
    if wanted.is_some_and(|wanted| wanted != named) {
        return Err(format!("names {named}"));
    }
    let link = Link::parse(&witness.link().address())
        .map_err(|why| format!("has a broken link: {why}"))?;
    let trace = simulate(&link.scenario);
    if link.scenario != witness.scenario || link.check != Some(trace.digest()) {
        return Err("has a link to a different run".into());
    }
    if let Some(refused) = trace.refused.first() {
        return Err(format!("has an impossible intervention: {refused:?}"));
    }
    for info in BUDGET_KINDS {
        let used = link.scenario.interventions.iter().filter(|it| it.fault.kind() == info.kind);
        if used.count() > query.budget.count(info.kind).into() {
            return Err(format!("exceeds the budget of {}", info.id));
        }
    }
    match Verdict::at(&trace, trace.len()).property(named).map(|property| property.ruling) {
        Some(Ruling::Violated) => Ok(()),
        ruling => Err(format!("names {named}, which replays as {ruling:?}")),
    }
}
