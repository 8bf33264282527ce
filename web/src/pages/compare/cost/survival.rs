//! The result of a coordinator's crash in each variant, according to the fault matrix.

use coordinator_engine::explore::fault_matrix::{FaultClass, ROWS};
use coordinator_explain::report::CellReport;

use crate::{
    routes::variants::offered_for,
    run::model::commit_cost::{PARALLEL_COMMITS, REPLICATED},
};

/// The result of a coordinator's crash, in words.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Survival {
    pub(super) class: &'static str,
    pub(super) words: &'static str,
    pub(super) detail: &'static str,
}

impl Survival {
    pub(super) fn of(variant: &str) -> Self {
        let row = ROWS.iter().find(|row| row.variant == offered_for(variant));
        let cell = |class| CellReport::stored(row?, class);
        let blocks = cell(FaultClass::CrashStop).and_then(|report| report.blocking);
        let is_partition_safe = cell(FaultClass::Partition).and_then(|report| report.safe);

        // The searches of a saga do not cover whether it finishes, and the matrix has no template, so
        // tests replay those crashes.
        let (class, words, detail) = match (variant, blocks, is_partition_safe) {
            ("saga-orchestrated", ..) => ("is-waiting", "Waits half done", "and holds no locks"),
            ("saga-choreographed", ..) => {
                ("is-neutral", "Has none", "but waits for a crashed service")
            }
            (PARALLEL_COMMITS, ..) => ("is-safe", "Goes on", "if every database is up"),
            (REPLICATED, Some(false), Some(true)) => {
                ("is-safe", "Goes on", "with 2 of its 3 replicas")
            }
            (_, Some(true), _) => ("is-waiting", "Can block", ""),
            (_, Some(false), Some(false)) => {
                ("is-unsafe", "Goes on", "but a partition can split it")
            }
            (_, Some(false), Some(true)) => ("is-safe", "Goes on", "with 2 of its 3 acceptors"),
            _ => ("is-neutral", "Not searched", "in the fault matrix"),
        };
        Self { class, words, detail }
    }
}

#[cfg(test)]
mod tests {
    use coordinator_engine::{scenario::Scenario, simulate::simulate};
    use coordinator_explain::story::Ending;

    use super::*;
    use crate::run::model::commit_cost::CONTENDERS;

    #[test]
    fn the_words_follow_the_fault_matrix() {
        let rows = CONTENDERS.iter().map(|row| Survival::of(row.variant));
        let said: Vec<_> = rows.take(6).map(|row| (row.words, row.class)).collect();
        assert_eq!(said[..3], [("Can block", "is-waiting"); 3]);
        assert_eq!(
            said[3..],
            [("Goes on", "is-unsafe"), ("Goes on", "is-safe"), ("Not searched", "is-neutral")]
        );
    }

    #[test]
    fn a_saga_waits_after_a_crash() {
        for (variant, process) in [("saga-orchestrated", "O"), ("saga-choreographed", "s2")] {
            let text = format!(
                "protocol: {variant}\nparticipants: 3\njust after s1's 1st log write: crash {process}\n"
            );
            let trace = simulate(&Scenario::from_text(&text).expect("it is valid"));
            assert_eq!(Ending::of_run(&trace), Ending::Undecided, "{variant}");
        }
    }
}
