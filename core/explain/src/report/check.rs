//! The per-property results of a check, as reported by the web app, the CLI and the JavaScript API.

use alloc::{format, string::String, vec::Vec};

use coordinator_engine::{
    analysis::verdict::{PropertyKind, no_forgetting},
    explore::{Check, Finding, PropertyRow, Query, QueryResult, Target},
    program::SetupExt,
};
use coordinator_protocols::protocol::{PropertyId, ProtocolFamily, WorkOutcome};
use serde::{Deserialize, Serialize};

use super::{
    BoundReport, SearchReport, SearchResult,
    bounds::{bounds, size_and_retries},
    interventions,
    search::property_labels,
};

/// The result of a [`Check`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
pub struct CheckReport {
    /// The overall result, the first witness and the search statistics.
    #[serde(flatten)]
    pub search: SearchReport,
    /// The result for each property; empty if the goal is not about properties.
    pub properties: Vec<PropertyReport>,
    /// The assumptions under which the results hold.
    pub bounds: Vec<BoundReport>,
    /// The results for fewer participants or retries, the smallest first. Empty if the check itself is conclusive.
    pub smaller_cases: Vec<CaseReport>,
}

/// The result for a smaller case of a check, with the same goal, faults and timing.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify), tsify(missing_as_null))]
pub struct CaseReport {
    /// The size of the case, such as `3 participants, ballots per leader: 1`.
    pub size: String,
    /// Either `found` or `none`.
    pub result: SearchResult,
    /// The result as a sentence.
    pub sentence: String,
    /// A sentence explaining the witness.
    pub why: Option<String>,
    /// A link to the witness, if there is one and its program fits in a link.
    pub link: Option<String>,
}

impl CaseReport {
    /// Reports the smaller cases that a check has answered so far, the smallest first.
    pub fn all(check: &Check) -> Vec<Self> {
        let cases = check.smaller_cases().iter().filter_map(|(query, result, progress)| {
            let result = match result {
                QueryResult::Found(run) => &QueryResult::Found(run.minimised(query).into()),
                other => other,
            };
            let SearchReport { result, sentence, why, link, .. } =
                SearchReport::new(query, result, progress)?;
            Some(Self { size: size_and_retries(&query.scenario), result, sentence, why, link })
        });
        cases.collect()
    }
}

/// A row of the verdict table.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify), tsify(missing_as_null))]
pub struct PropertyReport {
    /// The code of the property, such as `AC1`.
    pub id: String,
    /// The display name of the property.
    pub name: String,
    /// Whether the property holds within the bounds.
    pub result: PropertyResult,
    /// A note that explains the violation, why the property was not checked, or which runs the result does not cover.
    pub why: Option<String>,
    /// A description of each intervention in the counterexample.
    pub faults: Vec<String>,
    /// A link to the counterexample. Unset if there is none, or if the Lab program is too long to fit in a link.
    pub link: Option<String>,
}

/// The result of a check for one property.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
#[serde(rename_all = "lowercase")]
pub enum PropertyResult {
    /// No schedule within the bounds violates the property.
    Holds,
    /// A run violates the property.
    Violated,
    /// The check has no result for the property.
    #[serde(rename = "not checked")]
    NotChecked,
}

impl PropertyResult {
    /// Returns `holds`, `violated` or `not checked`.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Holds => "holds",
            Self::Violated => "violated",
            Self::NotChecked => "not checked",
        }
    }
}

impl CheckReport {
    /// Creates the report for a check, or returns `None` if it has not finished.
    pub fn new(check: &Check) -> Option<Self> {
        check.is_finished().then(|| Self::stopped(check))
    }

    /// Reports what a check has established so far.
    pub fn stopped(check: &Check) -> Self {
        let Check { query, result, progress, .. } = check;
        let mut search = SearchReport::new(query, result, progress)
            .unwrap_or_else(|| SearchReport::stopped(query, progress));

        if let (true, QueryResult::Found(run)) = (check.is_replayed, result) {
            search.sentence = match run.property.filter(|_| search.is_violation()) {
                Some(id) => format!("The given run violates {}.", property_labels(query, &[id])),
                None => "The given run reaches the goal.".into(),
            };
        }

        Self {
            search,
            properties: check.properties.iter().map(|it| PropertyReport::new(check, it)).collect(),
            bounds: bounds(check).into_iter().map(BoundReport::new).collect(),
            smaller_cases: match result {
                QueryResult::Found(_) | QueryResult::None => Vec::new(),
                QueryResult::Unfinished | QueryResult::Limit(_) => CaseReport::all(check),
            },
        }
    }
}

impl PropertyReport {
    fn new(check: &Check, PropertyRow { info, kind, finding }: &PropertyRow) -> Self {
        let row = |result, why| Self {
            id: info.id.code().into(),
            name: info.name.into(),
            result,
            why,
            faults: Vec::new(),
            link: None,
        };

        let is_safety = check.target == Target::Safety;
        let why = match finding {
            Finding::Violated(run) => {
                let (faults, link) = (interventions(&run.scenario), run.link().shareable());
                return Self {
                    faults,
                    link,
                    ..row(PropertyResult::Violated, Some(run.why.clone()))
                };
            }
            Finding::Inconclusive(limit) => {
                &format!("Inconclusive: {}.", limit.explained(&check.query))
            }
            Finding::NotAsked if is_safety => {
                "This search checks safety only, not whether every run finishes."
            }
            Finding::NotAsked => "This search checks a different property.",
            Finding::Open if check.query.skip > 0 => {
                "This search excluded some faults in order to find a different example run."
            }
            Finding::Open if check.result == QueryResult::Unfinished => "The search was stopped.",
            Finding::Open => "The search ended early because another property is violated.",
            Finding::Holds => match untested(&check.query, info.id) {
                Some(why) => why,
                None if info.id == PropertyId::Forgetting
                    && check.query.scenario.setup().declares_no_forgetting() =>
                {
                    // A search for safety reports this property as partly checked.
                    let result =
                        if is_safety { PropertyResult::NotChecked } else { PropertyResult::Holds };
                    return row(result, Some(no_forgetting(&check.query.scenario.setup())));
                }
                None if is_safety && *kind == PropertyKind::Both => {
                    "Partly checked: the search found no safety violation, but did not check whether every run finishes."
                }
                None if *kind == PropertyKind::Liveness => {
                    return row(PropertyResult::Holds, unrepaired(&check.query).map(String::from));
                }
                None => return row(PropertyResult::Holds, None),
            },
        };

        row(PropertyResult::NotChecked, Some(why.into()))
    }
}

/// Returns the reason why no protocol at all could violate a property within the bounds, if there is one.
#[allow(clippy::enum_glob_use, reason = "every property is listed")]
pub(super) fn untested(query: &Query, id: PropertyId) -> Option<&'static str> {
    use PropertyId::*;
    let (scenario, budget) = (&query.scenario, &query.budget);
    let refuses = |it: &WorkOutcome| matches!(it, WorkOutcome::Refused | WorkOutcome::Failed);
    match (id, scenario.info().family) {
        (Isolation, ProtocolFamily::AtomicCommit) if budget.rivals == 0 => Some(
            "Isolation was not tested, because no other transaction competes for the same rows in this search.",
        ),
        (Isolation, ProtocolFamily::Saga) if scenario.setup().leaders().len() < 2 => {
            Some("Isolation was not tested, because this search has only one saga.")
        }
        (NonTriviality | NoNeedlessRollback, _)
            if !budget.all_votes && scenario.votes.iter().any(refuses) =>
        {
            Some(
                "This property applies only if every participant succeeds, but with the chosen votes at least one does not.",
            )
        }
        (
            Runs | Agreement | Stability | CommitValidity | NonTriviality | Termination | Isolation
            | Forgetting | Release | Serialisability | NoDirtyRead | ReadYourWrites | Durability
            | NoUncommittedRead | NoLostUpdate | NoReadSkew | NoWriteSkew | AllOrNone | AtMostOnce
            | ReverseOrder | NoLateStep | SagaTermination | SagaStability | TruthfulRecords
            | NoNeedlessRollback | Always | Eventually,
            _,
        ) => None,
    }
}

/// Returns a caveat if the budget has a fault without its repair: a run with that fault need not finish.
fn unrepaired(query: &Query) -> Option<&'static str> {
    let budget = &query.budget;
    if budget.halts() && budget.recoveries == 0 {
        Some(
            "Runs with a crash were not checked for this property, because this search allows no recoveries.",
        )
    } else {
        (budget.cuts > 0 && budget.heals == 0).then_some(
            "Runs with a partition were not checked for this property, because this search never heals the network.",
        )
    }
}
