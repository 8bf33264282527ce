//! Rejects the flags that `--unbounded` or `--no-reduction` would override.

use coordinator_engine::{
    explore::Budget,
    fault::{BUDGET_KINDS, BudgetInfo},
};

use super::search::{GrainName, Schedules, Settings, TimingName};
use crate::answer::Problem;

impl Settings {
    /// Returns an error for the first flag that contradicts another.
    pub(super) fn check_conflicts(&self) -> Result<(), Problem> {
        let conflict = if self.unbounded {
            self.overridden_flag().or_else(|| self.overridden_count())
        } else {
            (self.no_reduction && self.schedules.symmetry)
                .then(|| "--symmetry is a reduction: remove --no-reduction or --symmetry".into())
        };
        conflict.map_or(Ok(()), |why| Err(Problem::new(why)))
    }

    fn overridden_flag(&self) -> Option<String> {
        let Schedules { budget, timing, grain, symmetry, .. } = &self.schedules;
        let flags = [
            (self.no_reduction, "needs reductions", "--no-reduction"),
            (*symmetry, "finds symmetries automatically", "--symmetry"),
            (budget.given.timeouts.is_some(), "allows any number of timeouts", "--timeouts"),
            (matches!(timing, Some(TimingName::Sync)), "uses asynchronous timing", "--timing sync"),
            (
                matches!(grain, GrainName::Step),
                "allows a crash between any two effects",
                "--grain step",
            ),
        ];
        let (_, why, flag) = flags.into_iter().find(|it| it.0)?;
        Some(format!("--unbounded {why}: remove {flag} or --unbounded"))
    }

    fn overridden_count(&self) -> Option<String> {
        let unlimited = Budget { unbounded: true, ..Budget::NONE }.with_counts();
        BUDGET_KINDS.iter().find_map(|BudgetInfo { kind, id, many, .. }| {
            let count = self.schedules.budget.count(*kind)?;
            if unlimited.count(*kind) > 0 {
                Some(format!("--unbounded allows any number of {many}: remove --{id} or --unbounded"))
            } else {
                (count > 1).then(|| {
                    format!("--unbounded cannot limit the number of {many}: use --{id} 1 to allow any number")
                })
            }
        })
    }
}
