//! Fires the timers of a solution whose task would otherwise never do so.
//!
//! A task that stops or loses something has timeouts of its own, and may rely on their timing, as
//! three-phase commit does. In any other task a timeout can only be early, and must do no harm.

use coordinator_engine::{
    explore::{Goal, Timing},
    program::Program,
};

use super::{Method, Runs, Task, TaskCheck};

/// The most participants whose combinations of votes all fit into a sample.
const MAX_SAMPLED: u8 = 5;

impl Task {
    /// Returns a check, followed by its versions with early timeouts if the program needs them.
    pub(crate) fn versions_of(&self, check: &TaskCheck, program: &Program) -> Vec<TaskCheck> {
        let mut versions = vec![check.clone()];
        if !program.info().timers.is_empty() && !self.fires_timers() {
            versions.extend(check.with_early_timeouts().unwrap_or_default());
        }
        versions
    }

    /// Returns whether some check has early timeouts, or a fault that makes a process wait.
    fn fires_timers(&self) -> bool {
        let mut methods = self.checks.iter().filter_map(|check| check.method().ok().flatten());
        methods.any(|Method { runs, settings, .. }| {
            let budget = settings.budget;
            let delays = budget.halts() || budget.losses > 0 || budget.cuts > 0;
            matches!(runs, Runs::All | Runs::Random(_))
                && (delays || settings.timing == Timing::Asynchronous)
        })
    }
}

impl TaskCheck {
    /// Returns the versions of a check that searches or samples the learner's program for violations.
    /// They ask only for safety, because a timeout is a valid reason to abort.
    fn with_early_timeouts(&self) -> Option<Vec<Self>> {
        let (query, Method { runs, settings, .. }) = (self.query.as_ref()?, self.method().ok()??);
        let is_about_violations = matches!(settings.goal, Goal::Violated | Goal::Safety);
        if !is_about_violations
            || self.finds
            || self.baseline
            || settings.budget.timeouts == Some(0)
        {
            return None;
        }

        let version = |more: &str| Self {
            query: Some(format!("{query}&async&goal=safety{more}")),
            ..self.clone()
        };
        match runs {
            // Retries multiply the states, so further timeouts are only sampled.
            Runs::All => {
                let mut sample = version("&random=250");
                sample.participants.retain(|size| *size <= MAX_SAMPLED);
                Some(vec![version("&timeouts=1&large"), sample])
            }
            Runs::Random(_) => Some(vec![version("")]),
            Runs::Directed(_) | Runs::Silence | Runs::Rules(_) => None,
        }
    }
}
