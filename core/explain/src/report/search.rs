//! Reports of searches and fault matrix cells, as plain data with English summaries.

use alloc::{
    format,
    string::{String, ToString},
    vec::Vec,
};

use coordinator_checker::{Progress, SearchOutcome};
use coordinator_engine::{
    analysis::{
        narrate::capitalized,
        verdict::{Anomaly, Promise},
    },
    explore::{
        Condition, Goal, Query, QueryError, QueryLimit, QueryResult, Target, Witness,
        fault_matrix::{Cell, FaultClass, Row},
    },
    scenario::Scenario,
};
use coordinator_protocols::protocol::{PropertyId, ProtocolFamily, WorkOutcome};
use serde::{Deserialize, Serialize};

use super::{
    bounds::{misses_simultaneous_timeouts, mistake, protocol, votes},
    interventions, ordering,
};

const SERIALISABILITY: &str = PropertyId::Serialisability.code();

/// The report of an exhaustive search.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify), tsify(missing_as_null))]
pub struct SearchReport {
    /// The result of the search.
    pub result: SearchResult,
    /// The number of distinct states found.
    pub states: u64,
    /// The number of transitions explored.
    pub transitions: u64,
    /// The length of the shortest path to the farthest state.
    pub depth: u32,
    /// The depth up to which all states were found.
    pub complete_depth: u32,
    /// The most bytes that the searches have held at once.
    pub bytes: u64,
    /// The goal of the search, serialised as its id.
    pub goal: Goal,
    /// The limit that ended the search, if one did.
    pub limit: Option<QueryLimit>,
    /// The result as a sentence.
    pub sentence: String,
    /// The list below the sentence of a full check that has found no violation: what it has checked at each size.
    pub claims: Vec<String>,
    /// The size for which a pass of the full check holds, if crashes and network faults were searched only in a case
    /// that is smaller than the given one.
    pub smaller_size: Option<String>,
    /// A sentence describing the bounds of the search.
    pub covered: String,
    /// The id of the property that the witness violates, if any.
    pub property: Option<String>,
    /// A sentence explaining the witness.
    pub why: Option<String>,
    /// A phrase for each intervention of the witness.
    pub faults: Vec<String>,
    /// The interventions that only reorder events.
    pub ordering: Vec<String>,
    /// A link to the witness, if there is one and its program fits in a link.
    pub link: Option<String>,
}

/// The result of a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
#[serde(rename_all = "lowercase")]
pub enum SearchResult {
    /// A run reaches the goal.
    Found,
    /// Every schedule within the budget was searched, and none reaches the goal.
    None,
    /// Inconclusive: the search reached a limit.
    Limit,
    /// Inconclusive: the search was stopped.
    Stopped,
}

impl SearchReport {
    /// Returns the ids of the properties whose violation the goal asked for, given the scenario of the witness. There are
    /// none if any violation would do.
    pub fn asked_properties(&self, scenario: &Scenario) -> Vec<&str> {
        match self.goal {
            Goal::Blocked | Goal::Undecided => self.property.as_deref().into_iter().collect(),
            // A weak level does not promise it, but its script must keep it.
            Goal::Violated | Goal::Safety if self.property.as_deref() == Some(SERIALISABILITY) => {
                [SERIALISABILITY].into()
            }
            _ => self.goal.properties(scenario),
        }
    }

    /// Creates the report for a search, or returns `None` if it has not finished.
    pub fn new(query: &Query, result: &QueryResult, progress: &Progress) -> Option<Self> {
        let (ending, witness, limit) = match result {
            QueryResult::Unfinished => return None,
            QueryResult::Found(witness) => (SearchResult::Found, Some(&**witness), None),
            QueryResult::None => (SearchResult::None, None, None),
            QueryResult::Limit(limit) => (SearchResult::Limit, None, Some(*limit)),
        };
        Some(Self::of(query, ending, progress, witness, limit))
    }

    /// Creates the report for a search that was stopped.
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
            sentence: sentence(query, result, witness, limit),
            claims: Vec::new(),
            smaller_size: None,
            covered: covered(query, result, progress),
            property: witness.and_then(|it| it.property).map(String::from),
            why: witness.map(|it| it.why.clone()),
            faults: witness.map_or_default(|it| interventions(&it.scenario)),
            ordering: witness.map_or_default(|it| ordering(&it.scenario)),
            link: witness.and_then(|it| it.link().shareable()),
        }
    }

    /// Returns whether the witness violates a property that the search checked.
    pub fn is_violation(&self) -> bool {
        // The run found for an expression names a property only if the expression is `violated(…)`.
        matches!(self.goal, Goal::Violated | Goal::Safety | Goal::Expression(_))
            && self.property.is_some()
    }
}

/// Describes a query's goal in English, without an initial capital or a full stop.
///
/// # Errors
/// If the goal is not searchable in the query's scenario.
pub fn goal_in_words(query: &Query) -> Result<String, QueryError> {
    query.check()?;
    // A sentence about a typed goal uses the names that the user has typed.
    let mut setup = query.scenario.setup();
    if query.goal.has_short_names(&setup) {
        setup.set_shop(false);
    }

    Ok(match query.target()? {
        Target::Expression(expression) if expression.is_about_violations() => {
            expression.sentence(&setup) + " (counting safety violations only)"
        }
        Target::Expression(expression) => expression.sentence(&setup),
        Target::Properties(ids) => format!("{} is violated", property_labels(query, &ids)),
        // Like the words for any other expression, these are a clause.
        Target::Reached(Condition::State(state)) if matches!(query.goal, Goal::Expression(_)) => {
            format!("a process is in state {state}")
        }
        _ => query.goal.name(),
    })
}

fn sentence(
    query: &Query,
    result: SearchResult,
    witness: Option<&Witness>,
    limit: Option<QueryLimit>,
) -> String {
    let is_found = match result {
        SearchResult::Found => true,
        SearchResult::None if query.skip > 0 => {
            return "No other run was found: every run that reaches the goal uses one of the excluded faults.".into();
        }
        SearchResult::None => false,
        SearchResult::Stopped => return "Inconclusive: the search was stopped early.".into(),
        SearchResult::Limit => {
            return format!(
                "Inconclusive: {}.",
                limit.unwrap_or(QueryLimit::Memory).explained(query)
            );
        }
    };

    let (a, can) = if is_found { ("A", "can") } else { ("No", "cannot") };
    let promise = if is_found { None } else { Promise::of(&query.scenario.setup()) };
    let claim = match query.target().expect("a search for it was begun") {
        Target::Properties(_) if matches!(query.goal, Goal::Violated | Goal::Safety) => {
            let kind = if query.goal == Goal::Safety { " safety" } else { "" };
            format!("{a}{kind} property can be violated")
        }
        target @ (Target::Violated | Target::Safety) if let Some(promise) = promise => {
            return weak_pass(query, &target, promise);
        }
        Target::Properties(_) if let Some(anomaly) = query.goal.anomaly() => {
            format!("{} ({}) {can} occur", capitalized(anomaly.phrase()), anomaly.id())
        }
        Target::Violated => format!("{a} property can be violated"),
        Target::Safety => format!("{a} safety property can be violated"),
        Target::Properties(ids) => {
            format!("The {} property {can} be violated", property_labels(query, &ids))
        }
        // This goal also finds a run that never ends, such as one in which an acknowledgement never
        // comes.
        Target::Blocked
            if query.scenario.info().family == ProtocolFamily::AtomicCommit
                && witness.is_some_and(|it| it.who.is_empty()) =>
        {
            let scope = scope(query, is_found);
            return format!("A run can fail to finish{scope}, although it has no blocked process.");
        }
        Target::Blocked => format!("{a} process can be blocked"),
        Target::Undecided => format!("{a} process can stay undecided forever"),
        Target::Decided(it) => format!("{a} process can decide {}", it.name()),
        Target::Reached(_) | Target::Expression(_) => {
            let words = goal_in_words(query).expect("a search for it was begun");
            let scope = if is_found { String::new() } else { scope(query, is_found) };
            let lead = if is_found { "Reachable" } else { "Unreachable" };
            return format!("{lead}{scope}: {words}.{}", caveat(query, promise));
        }
    };

    format!("{claim}{}.{}", scope(query, is_found), caveat(query, promise))
}

/// Returns a sentence that keeps a search of one script from clearing its level, unless the level promises the result.
fn caveat(query: &Query, promise: Option<Promise>) -> String {
    let is_open = |promise: &Promise| match query.target() {
        Ok(Target::Properties(ids)) => ids.iter().any(|id| {
            *id == SERIALISABILITY || Anomaly::named(id).is_some_and(|it| !promise.prevents(it))
        }),
        _ => false,
    };
    promise.filter(is_open).map_or_else(String::new, |it| {
        let (level, allowed) = (it.name().to_lowercase(), it.allowed_in_words());
        format!(" That holds only for these transactions: {level} allows {allowed}.")
    })
}

/// Returns the headline of a pass at a level that allows anomalies, which must not read as "safe".
fn weak_pass(query: &Query, target: &Target, promise: Promise) -> String {
    format!(
        "No {}property that {} promises can be violated{}, but the level allows {}.",
        if *target == Target::Safety { "safety " } else { "" },
        promise.name().to_lowercase(),
        scope(query, false),
        promise.allowed_in_words()
    )
}

/// Lists properties by name and code.
pub(super) fn property_labels(query: &Query, ids: &[&str]) -> String {
    let family = query.scenario.info().family;
    ids.iter().map(|id| family.property_label(id)).collect::<Vec<_>>().join(", ")
}

/// Returns the qualifier for a headline, such as " without faults" or " within these bounds".
fn scope(query: &Query, is_found: bool) -> String {
    let has_failures =
        query.scenario.program.as_ref().is_some_and(|it| !it.prescribed().is_empty());
    let mut scope = String::from(match (query.budget.can_fail(), is_found) {
        (false, _) if has_failures => " with only the run's own task errors and choices",
        (false, _) => " without faults",
        (true, false) if query.budget.unbounded => {
            " by any number of crashes, network faults and timeouts"
        }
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
        SearchResult::None if misses_simultaneous_timeouts(query) => {
            format!("{searched}: all {states} states explored.")
        }
        SearchResult::None => {
            format!("{searched}: all {states} states explored, in every order of events.")
        }
        SearchResult::Limit | SearchResult::Stopped
            if progress.outcome == SearchOutcome::Holds || progress.complete_depth == 0 =>
        {
            format!("{searched}: {states} states explored, without a conclusion.")
        }
        SearchResult::Limit | SearchResult::Stopped => format!(
            "{searched}: {states} states explored, including all states up to depth {}.",
            progress.complete_depth
        ),
    }
}

/// Returns the protocol with its mistake, and the votes that are not YES.
fn described(query: &Query) -> String {
    let (scenario, budget) = (&query.scenario, &query.budget);
    let (info, setup) = (scenario.info(), scenario.setup());
    let mut words = protocol(scenario);

    if let Some(mistake) = mistake(scenario) {
        words.extend([" with mistake ", mistake.id]);
    }
    for (id, vote) in setup.workers().into_iter().zip(&scenario.votes) {
        if *vote != WorkOutcome::Done && !budget.all_votes {
            words.extend([", ", setup.display_name(id), ": ", info.outcome(*vote)]);
        }
    }
    words
}

/// Formats a number with commas as thousands separators.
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

/// The search results for one cell of the fault matrix.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CellReport {
    /// The id of the variant.
    pub protocol: String,
    /// The id of the class of faults.
    pub class: String,
    /// Whether the protocol is safe. Unset if the search was inconclusive.
    pub safe: Option<bool>,
    /// Whether a process can block. Unset if the search was skipped or inconclusive.
    pub blocking: Option<bool>,
    /// States explored by all searches of the cell.
    pub states: u64,
    /// Whether a limit ended a search.
    pub limited: bool,
    /// Whether the results are consistent with the literature.
    pub as_published: bool,
    /// A sentence explaining the witness.
    pub why: Option<String>,
    /// A phrase for each intervention of the witness.
    pub faults: Vec<String>,
    /// A link to a run that violates a property, or else to one that blocks a process.
    pub link: Option<String>,
}

impl CellReport {
    /// Creates the report for one cell of the fault matrix.
    pub fn new(row: &Row, class: FaultClass, cell: &Cell) -> Self {
        let published = row.published(class);
        // A result that is unpublished or unknown contradicts nothing.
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
            faults: run.map_or_default(|run| interventions(&run.scenario)),
            link: run.map(|run| run.link().to_string()),
        }
    }
}
