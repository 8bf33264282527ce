//! The stored results of the fault matrix, and the bounds of each cell in words.
//!
//! The checker generates `fault_matrix.tsv`, and a test fails if it is out of date. To regenerate
//! it, run `COORDINATOR_UPDATE=1 cargo test --test conformance stored_results -- --ignored`.

use alloc::{format, string::String, vec::Vec};

use coordinator_checker::Limits;
use coordinator_engine::explore::{
    Goal, Query,
    fault_matrix::{FaultClass, Row},
};
use coordinator_protocols::words::counted;

use super::CellReport;

const STORED: &str = include_str!("fault_matrix.tsv");

impl CellReport {
    /// Returns the stored result of a cell, or `None` if it is not a cell of
    /// [`ROWS`](coordinator_engine::explore::fault_matrix::ROWS).
    pub fn stored(row: &Row, class: FaultClass) -> Option<Self> {
        let start = format!("{}\t{}\t", row.variant, class.id());
        let mut fields = STORED.lines().find_map(|line| line.strip_prefix(&start))?.split('\t');
        let mut field = || fields.next().filter(|it| *it != "-");
        Some(Self {
            protocol: row.variant.into(),
            class: class.id().into(),
            safe: field().map(|it| it == "true"),
            blocking: field().map(|it| it == "true"),
            states: field()?.parse().ok()?,
            limited: field()? == "true",
            as_published: field()? == "true",
            link: field().map(String::from),
            why: field().map(String::from),
            faults: fields.map(String::from).collect(),
        })
    }

    /// Returns a sentence about the bounds within which the cell is safe, and one about those
    /// within which it is non-blocking. A cell that is unsafe or blocking has a run instead of that
    /// sentence.
    pub fn bounds(&self, row: &Row, class: FaultClass) -> Vec<String> {
        let searched = |goal| cases(&class.queries(row, goal, Limits::default()));
        let safety = match row.proof(Limits::default()) {
            Some(proof) => format!(
                "Safety is proved for {} participants, any combination of votes, and any number of crashes, network faults and timeouts.",
                proof.scenario.votes.len()
            ),
            None => format!("Safety is checked for {}.", searched(Goal::Safety)),
        };

        let blocking = || format!("Blocking is checked for {}.", searched(Goal::Blocked));
        let safety = (self.safe == Some(true)).then_some(safety);
        safety.into_iter().chain((self.blocking == Some(false)).then(blocking)).collect()
    }
}

/// Describes the largest budget for each number of participants.
fn cases(queries: &[Query]) -> String {
    let is_same_size = |one: &Query, other: &Query| one.scenario.votes == other.scenario.votes;
    let mut largest: Vec<&Query> = queries.chunk_by(is_same_size).filter_map(<[_]>::last).collect();
    largest.reverse();
    largest.dedup_by_key(|it| it.budget);

    let words = largest.iter().map(|query| {
        let (scenario, budget) = (&query.scenario, &query.budget);
        let faults = match budget.timeouts {
            _ if query.elects_early => " (one early election)".into(),
            Some(most) => format!(" ({budget}, and {})", counted(most.into(), "timeout")),
            None if budget.has_faults() => format!(" ({budget})"),
            None => String::new(),
        };
        counted(scenario.votes.len(), "participant") + &faults
    });
    words.collect::<Vec<_>>().join(" and ") + ", all voting YES"
}
