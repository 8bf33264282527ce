//! Searches, cells of the fault matrix and minimised runs as plain data, with their sentences.

use alloc::{
    format,
    string::{String, ToString},
    vec::Vec,
};

use serde::{Deserialize, Serialize};

use super::{
    bounds::{mistake, protocol, votes},
    interventions, ordering,
};
use crate::{
    analysis::{narrate::Counted, verdict::Verdict},
    checker::{Progress, SearchOutcome},
    explore::{
        Goal, Query, QueryError, QueryLimit, QueryResult, Symptom, Target, Witness,
        fault_matrix::{Cell, FaultClass, Row},
    },
    protocol::WorkOutcome,
    scenario::{Link, Scenario},
    simulate::simulate,
};

/// A search through every schedule.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify), tsify(missing_as_null))]
pub struct SearchReport {
    /// How it ended.
    pub result: SearchResult,
    /// Distinct states found.
    pub states: u64,
    /// Transitions between them tried.
    pub transitions: u64,
    /// Steps on the shortest way to the farthest state.
    pub depth: u32,
    /// Up to which depth every state was found.
    pub complete_depth: u32,
    /// Bytes allocated.
    pub bytes: u64,
    /// The goal, by its id.
    pub goal: Goal,
    /// The limit that ended the search, if one did.
    pub limit: Option<QueryLimit>,
    /// The result as a sentence.
    pub sentence: String,
    /// What was searched, as a sentence.
    pub covered: String,
    /// The id of the property that the run found violates, if it violates one.
    pub property: Option<String>,
    /// What the run found shows, as a sentence.
    pub why: Option<String>,
    /// The interventions of the run found, a phrase each.
    pub faults: Vec<String>,
    /// Those of them that only order events.
    pub ordering: Vec<String>,
    /// Opens the run found; absent as well if its program is too long for a link.
    pub link: Option<String>,
}

/// What [`SearchReport::covered`] leaves out, if several runs were searched as one.
pub const EVERY_VOTE: &str = " Every combination of votes was searched.";

/// How a search ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
#[serde(rename_all = "lowercase")]
pub enum SearchResult {
    /// With a run that shows the goal.
    Found,
    /// Every schedule within the budget was searched, and none shows the goal.
    None,
    /// At a limit: inconclusive.
    Limit,
    /// It was stopped: inconclusive.
    Stopped,
}

impl SearchReport {
    /// Reports a search; nothing of one that goes on.
    pub fn new(query: &Query, result: &QueryResult, progress: &Progress) -> Option<Self> {
        let (ending, witness, limit) = match result {
            QueryResult::Unfinished => return None,
            QueryResult::Found(witness) => (SearchResult::Found, Some(&**witness), None),
            QueryResult::None => (SearchResult::None, None, None),
            QueryResult::Limit(limit) => (SearchResult::Limit, None, Some(*limit)),
        };
        Some(Self::of(query, ending, progress, witness, limit))
    }

    /// Reports a search that was stopped.
    pub fn stopped(query: &Query, progress: &Progress) -> Self {
        Self::of(query, SearchResult::Stopped, progress, None, None)
    }

    fn of(
        query: &Query,
        result: SearchResult,
        progress: &Progress,
        witness: Option<&Witness>,
        limit: Option<QueryLimit>,
    ) -> Self {
        Self {
            result,
            states: progress.states,
            transitions: progress.transitions,
            depth: progress.depth,
            complete_depth: progress.complete_depth,
            bytes: progress.bytes,
            goal: query.goal.clone(),
            limit,
            sentence: sentence(query, result, limit),
            covered: covered(query, result, progress),
            property: witness.and_then(|it| it.property).map(String::from),
            why: witness.map(|it| it.why.clone()),
            faults: witness.map(|it| interventions(&it.scenario)).unwrap_or_default(),
            ordering: witness.map(|it| ordering(&it.scenario)).unwrap_or_default(),
            link: witness.and_then(|it| it.link().shareable()),
        }
    }

    /// Whether the run found violates a property that was searched for.
    pub fn is_violation(&self) -> bool {
        // The run found for an expression names a property only if the expression is `violated(…)`.
        matches!(self.goal, Goal::Violated | Goal::Safety | Goal::Expression(_))
            && self.property.is_some()
    }
}

/// What a query looks for, as a sentence without its capital and its stop; an expression in words.
///
/// # Errors
/// If the goal cannot be searched for in the run of the query.
pub fn goal_in_words(query: &Query) -> Result<String, QueryError> {
    query.check()?;
    Ok(match query.target()? {
        Target::Expression(expression) if expression.is_about_violations() => {
            expression.sentence(&query.scenario.setup()) + " (counting safety violations only)"
        }
        Target::Expression(expression) => expression.sentence(&query.scenario.setup()),
        Target::Properties(ids) => format!("{} is violated", property_labels(query, &ids)),
        _ => query.goal.name(),
    })
}

fn sentence(query: &Query, result: SearchResult, limit: Option<QueryLimit>) -> String {
    let is_found = match result {
        SearchResult::Found => true,
        SearchResult::None if query.skip > 0 => {
            return "No other run was found: every run that reaches this goal needs one of the excluded faults.".into();
        }
        SearchResult::None => false,
        SearchResult::Stopped => return "Inconclusive: the search was stopped early.".into(),
        SearchResult::Limit => {
            return format!("Inconclusive: {}.", limit.unwrap_or(QueryLimit::Memory));
        }
    };
    let (a, can) = if is_found { ("A", "can") } else { ("No", "cannot") };
    let claim = match query.target().expect("a search for it was begun") {
        Target::Violated => format!("{a} property can be violated"),
        Target::Safety => format!("{a} safety property can be violated"),
        Target::Properties(ids) => {
            format!("The {} property {can} be violated", property_labels(query, &ids))
        }
        Target::Blocked => format!("{a} process can be blocked"),
        Target::Undecided => format!("{a} process can stay undecided forever"),
        Target::Decided(it) => format!("{a} process can decide {}", it.name()),
        Target::Reached(_) | Target::Expression(_) => {
            let words = goal_in_words(query).expect("a search for it was begun");
            let scope = if is_found { String::new() } else { scope(query, is_found) };
            return format!(
                "{}{scope}: {words}.",
                if is_found { "Reachable" } else { "Unreachable" }
            );
        }
    };
    format!("{claim}{}.", scope(query, is_found))
}

/// Lists properties by name and code.
pub(super) fn property_labels(query: &Query, ids: &[&str]) -> String {
    let family = query.scenario.info().family;
    ids.iter().map(|id| family.property_label(id)).collect::<Vec<_>>().join(", ")
}

/// Returns the restrictions that belong in a headline. A run that was found needs few of them.
fn scope(query: &Query, is_found: bool) -> String {
    let mut scope = String::from(match (query.budget.can_fail(), is_found) {
        (false, _) => " without faults",
        (true, false) => " within these bounds",
        (true, true) => "",
    });
    if !is_found && !query.budget.all_votes {
        scope.extend([", with the votes ", &votes(&query.scenario)]);
    }
    scope
}

fn covered(query: &Query, result: SearchResult, progress: &Progress) -> String {
    let states = grouped(progress.states);
    let searched = format!("{}, {query}", described(query));
    match result {
        SearchResult::Found => format!("{searched}: {states} states explored."),
        SearchResult::None => {
            format!("{searched}: all {states} states explored, in every order of events.")
        }
        SearchResult::Limit | SearchResult::Stopped if progress.outcome == SearchOutcome::Holds => {
            format!("{searched}: {states} states explored, without a conclusion.")
        }
        SearchResult::Limit | SearchResult::Stopped => format!(
            "{searched}: {states} states explored, including all states up to depth {}.",
            progress.complete_depth
        ),
    }
}

/// Returns the protocol with its mistake, and the votes that are not YES.
fn described(Query { scenario, budget, .. }: &Query) -> String {
    let (info, setup) = (scenario.info(), scenario.setup());
    let mut words = protocol(scenario);
    if let Some(mistake) = mistake(scenario) {
        words.extend([" with mistake ", mistake.id]);
    }
    for (id, vote) in setup.workers().into_iter().zip(&scenario.votes) {
        if *vote != WorkOutcome::Done && !budget.all_votes {
            words.extend([", ", setup.name(id), ": ", info.outcome(*vote)]);
        }
    }
    words
}

/// A number with a comma at every thousand.
pub fn grouped(number: u64) -> String {
    let digits = number.to_string();
    let mut words = String::new();
    for (place, digit) in digits.chars().enumerate() {
        if place > 0 && (digits.len() - place).is_multiple_of(3) {
            words.push(',');
        }
        words.push(digit);
    }
    words
}

/// A cell of the fault matrix that was searched.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CellReport {
    /// The id of the variant.
    pub protocol: String,
    /// The id of the class of faults.
    pub class: String,
    /// Whether no property can be violated; absent where a limit ended the search before it was known.
    pub safe: Option<bool>,
    /// Whether a process can be blocked; absent where it was not searched, or a limit ended the search.
    pub blocking: Option<bool>,
    /// States explored by all searches of the cell.
    pub states: u64,
    /// Whether a limit ended a search.
    pub limited: bool,
    /// Whether nothing found contradicts the literature.
    pub as_published: bool,
    /// What the run found shows, as a sentence.
    pub why: Option<String>,
    /// The interventions of the run found, a phrase each.
    pub faults: Vec<String>,
    /// Opens a run that violates a property, or else one in which a process is blocked.
    pub link: Option<String>,
}

impl CellReport {
    /// Reports a cell.
    pub fn new(row: &Row, class: FaultClass, cell: &Cell) -> Self {
        let published = row.published(class);
        // What was not published, or is not known, contradicts nothing.
        let agree = |found: Option<bool>, known: Option<bool>| {
            found.zip(known).is_none_or(|(found, known)| found == known)
        };
        let (safe, blocking) = (cell.safe(), cell.blocking());
        let run = cell.unsafe_run.as_ref().or(cell.blocked_run.as_ref());
        Self {
            protocol: row.variant.into(),
            class: class.id().into(),
            safe,
            blocking,
            states: cell.states,
            limited: cell.limited,
            as_published: agree(safe, Some(published.safe)) && agree(blocking, published.blocking),
            why: run.map(|run| run.why.clone()),
            faults: run.map(|run| interventions(&run.scenario)).unwrap_or_default(),
            link: run.map(|run| run.link().to_string()),
        }
    }
}

/// A run with the fewest interventions that lead to the same outcome.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ShrinkReport {
    /// The outcome that was kept.
    pub outcome: String,
    /// How many interventions there were.
    pub before: usize,
    /// How many are enough.
    pub after: usize,
    /// Those, a phrase each.
    pub interventions: Vec<String>,
    /// Those of them that only order events.
    pub ordering: Vec<String>,
    /// How many are enough, as a sentence.
    pub sentence: String,
    /// What the run shows, as a sentence; absent if it is only decisions.
    pub why: Option<String>,
    /// Opens it.
    pub link: String,
}

impl ShrinkReport {
    /// Reports what [`shrink`](crate::explore::shrink) made of a run.
    pub fn new(before: &Scenario, least: &Scenario) -> Self {
        let trace = simulate(least);
        let verdict = Verdict::at(&trace, trace.len());
        let (outcome, why) = match Symptom::of(&trace) {
            Symptom::Violated(id) => {
                (format!("{id} is violated"), verdict.property(id).map(|it| it.why.clone()))
            }
            Symptom::Blocked => ("a process is blocked".into(), Some(verdict.blocked_why)),
            Symptom::Decided(_) => ("the same decisions".into(), None),
        };
        let (many, few) = (before.interventions.len(), least.interventions.len());
        let counted = |it: &Scenario| Counted::from_iter(&it.interventions);
        let sentence = match few {
            0 => "The outcome is the same without any intervention.".into(),
            _ if few == many => {
                "Every intervention is needed: removing any of them changes the outcome.".into()
            }
            _ => {
                let be = if few == 1 { "is" } else { "are" };
                let enough = counted(least).among(counted(before));
                format!("{enough} {be} enough for the same outcome.")
            }
        };
        Self {
            outcome,
            before: many,
            after: few,
            interventions: interventions(least),
            ordering: ordering(least),
            sentence,
            why,
            link: Link { check: Some(trace.digest()), ..Link::new(least.clone()) }.to_string(),
        }
    }
}
