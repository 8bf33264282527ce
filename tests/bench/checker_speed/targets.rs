//! Times the checks of real protocols at realistic sizes, with and without reductions.

use coordinator_engine::{
    explore::{Budget, Check, Exploration, Goal, Method, Query, QueryResult, Timing},
    scenario::Draft,
};
use coordinator_explain::report::CaseReport;
use coordinator_tests::{draft, explore_with};

use crate::measure::{SLICE, fastest};

/// The number of states after which a search without reductions is reported as unfinished.
pub(crate) const BASELINE_STATES: u32 = 2_000_000;
/// The time after which a search without reductions is reported as unfinished.
pub(crate) const BASELINE_MS: f64 = 3_000.0;
/// The time after which any other search is reported as unfinished.
const LONGEST_MS: f64 = 40_000.0;

const DEFAULT_PAXOS: &str = "default Paxos Commit N=3, one crash, safety";

fn query(draft: Draft, budget: Budget, goal: Goal) -> Query {
    Query::new(draft.build().expect("it is valid")).with_budget(budget).with_goal(goal)
}

/// Returns the queries by name. The last one is run as a [`Check`], which answers smaller cases first.
fn queries() -> [(&'static str, Query); 7] {
    let crash = Budget { crashes: 1, ..Budget::NONE };
    let any_faults = Budget { unbounded: true, all_votes: true, ..Budget::NONE };
    let blocked = |draft| query(draft, crash, Goal::Blocked);
    let unbounded = |draft| query(draft, any_faults, Goal::Safety);
    let one_ballot = || draft("paxos-commit", 3).with_option("rounds", 1);
    let any_votes = Budget { all_votes: true, ..crash };
    [
        ("3PC N=3, one crash, blocked", blocked(draft("3pc", 3))),
        ("2PC N=5, unbounded", unbounded(draft("2pc", 5))),
        ("E3PC N=3, unbounded", unbounded(draft("e3pc", 3))),
        ("Q3PC N=3, unbounded", unbounded(draft("3pc-quorum", 3))),
        ("Paxos Commit N=3, one ballot, unbounded", unbounded(one_ballot())),
        ("Paxos Commit N=3, one ballot, one crash, blocked", blocked(one_ballot())),
        (DEFAULT_PAXOS, query(draft("paxos-commit", 3), any_votes, Goal::Safety)),
    ]
}

/// Returns the queries for an engine without reductions. No such engine can search unbounded faults, so those are
/// replaced by one crash and one recovery under asynchronous timing.
pub(crate) fn baselines() -> [(&'static str, Query); 7] {
    queries().map(|(name, mut query)| {
        if query.budget.unbounded {
            query.settings.budget =
                Budget { unbounded: false, crashes: 1, recoveries: 1, ..query.budget };
            query.settings.timing = Timing::Asynchronous;
        }
        query.settings.states = Some(BASELINE_STATES);
        (name, query)
    })
}

/// The state of a search at some time.
#[derive(Clone, Copy, Default)]
struct Sample {
    states: u64,
    ms: f64,
    /// The most memory that the search has reported so far.
    peak_bytes: u64,
    has_result: bool,
}

impl Sample {
    /// Searches one more slice, and returns whether the search can continue.
    fn advance(&mut self, search: &mut dyn Exploration, elapsed_ms: impl Fn() -> f64) -> bool {
        let (progress, answer) = (search.advance(SLICE), search.answer());
        *self = Self {
            states: progress.states,
            ms: elapsed_ms(),
            peak_bytes: self.peak_bytes.max(progress.bytes),
            has_result: matches!(answer, QueryResult::None | QueryResult::Found(_)),
        };
        answer == QueryResult::Unfinished
    }

    fn line(self, who: &str, name: &str) -> String {
        let Self { states, ms, peak_bytes, has_result } = self;
        let unfinished = if has_result { "" } else { ", unfinished" };
        format!(
            "checker, {who}: {name}: {states} states, {ms:.1} ms, {} MiB peak{unfinished}",
            peak_bytes >> 20
        )
    }
}

fn searched(query: &Query, method: Method, limit_ms: f64, now_ms: &impl Fn() -> f64) -> Sample {
    let (ms, sample) = fastest(now_ms, || {
        let (start, mut sample) = (now_ms(), Sample::default());
        let mut search = explore_with(query, method).expect("the query is valid");
        while sample.advance(&mut *search, || now_ms() - start) && sample.ms < limit_ms {}
        sample
    });
    Sample { ms, ..sample }
}

/// Returns the samples at the first verdict of a check, at its first verdict for three participants, and at its end.
fn checked(query: &Query, now_ms: &impl Fn() -> f64) -> [Sample; 3] {
    let (start, mut sample) = (now_ms(), Sample::default());
    let mut check = Check::new(query).expect("the query is valid");
    let (mut first, mut full_size) = (None, None);
    while sample.advance(&mut check, || now_ms() - start) {
        let (cases, verdict) = (CaseReport::all(&check), Sample { has_result: true, ..sample });
        let is_full_size = cases.iter().any(|case| case.size.starts_with("3 participants"));
        first = first.or_else(|| (!cases.is_empty()).then_some(verdict));
        full_size = full_size.or_else(|| is_full_size.then_some(verdict));
        if sample.ms > LONGEST_MS {
            break;
        }
    }
    [first.unwrap_or(sample), full_size.unwrap_or(sample), sample]
}

/// Returns a line for each query, searched with the method that users get by default.
pub(crate) fn automatic(platform: &str, now_ms: impl Fn() -> f64) -> Vec<String> {
    let (who, mut lines) = (format!("{platform}, ours"), Vec::new());
    for (name, query) in queries() {
        if name == DEFAULT_PAXOS {
            let samples = checked(&query, &now_ms).into_iter().zip([
                ", first verdict",
                ", verdict for N=3",
                "",
            ]);
            lines.extend(samples.map(|(sample, part)| sample.line(&who, &format!("{name}{part}"))));
        } else {
            lines.push(searched(&query, Method::Automatic, LONGEST_MS, &now_ms).line(&who, name));
        }
    }
    lines
}

/// Returns a line for each of the [`baselines`], searched exactly.
pub(crate) fn exact(platform: &str, now_ms: impl Fn() -> f64) -> Vec<String> {
    let line = |(name, query)| {
        searched(&query, Method::Exact, BASELINE_MS, &now_ms)
            .line(&format!("{platform}, exact"), name)
    };
    baselines().map(line).into()
}

/// Returns the line for the memory that the operating system or the browser has counted.
pub(crate) fn total_memory(platform: &str, bytes: u64) -> String {
    format!("checker, {platform}, ours: all targets: {} MiB peak", bytes >> 20)
}
