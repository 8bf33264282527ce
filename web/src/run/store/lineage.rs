//! The runs that the user has made, one from another.

use std::rc::Rc;

use coordinator_engine::{fault::Nature, scenario::Link};

use super::Edit;
use crate::{routes, run::model::run::Run};

/// The maximum number of runs. The first one and the latest ones are kept.
const MAX_RUNS: usize = 8;

/// A sequence of runs, each of which the user made by changing the one before.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Lineage(Vec<Rc<Run>>);

impl Lineage {
    /// Returns the link codes of the runs, for [`Self::of_codes`].
    pub(super) fn codes(&self) -> Vec<String> {
        self.0.iter().map(|run| Link::new(run.scenario().clone()).code()).collect()
    }

    /// Restores a lineage that may contain the run `shown`. It is empty if a code is invalid.
    pub(super) fn of_codes(codes: &[String], shown: &Rc<Run>) -> Self {
        let run = |code: &String| {
            let scenario = routes::link::parse(code).ok()?.scenario;
            Some(if scenario == *shown.scenario() {
                shown.clone()
            } else {
                Run::of(&scenario).into()
            })
        };
        Self(codes.iter().take(MAX_RUNS).map(run).collect::<Option<_>>().unwrap_or_default())
    }

    /// Returns the runs from which the user made `run`, the oldest first.
    pub(crate) fn before(&self, run: &Rc<Run>) -> &[Rc<Run>] {
        &self.0[..self.0.iter().rposition(|known| known == run).unwrap_or(0)]
    }

    /// Treats a run that a suggested fault or repair has made like an example. The run stays the
    /// user's own if it follows up a fault of theirs, as the restart after their crash does.
    pub(super) fn disown(&mut self, run: &Rc<Run>) {
        let faults = |run: &Run| {
            let all = run.scenario().interventions.iter();
            all.filter(|intervention| intervention.fault.nature() == Nature::Fault).count()
        };

        let earlier = self.before(run);
        if let [starts @ .., last] = earlier
            && starts.iter().all(|start| faults(start) >= faults(last))
        {
            self.0.truncate(earlier.len());
        }
    }

    /// Records that the user has made one run from another.
    pub(super) fn record(&mut self, old: &Rc<Run>, new: &Rc<Run>) {
        self.0.truncate(self.before(old).len());
        self.0.extend([old.clone(), new.clone()]);
        if self.0.len() > MAX_RUNS {
            self.0.remove(1);
        }
    }
}

impl Edit {
    /// Returns whether the user changes the current run, rather than opens another or returns to one.
    pub(super) const fn changes_run(&self) -> bool {
        match self {
            Self::Change(..)
            | Self::Replace(..)
            | Self::ChangeRule { .. }
            | Self::OpenOwn { .. }
            | Self::Continue { .. }
            | Self::Intervene(_)
            | Self::InjectAt { .. }
            | Self::Plan(..)
            | Self::SetVote(..)
            | Self::TakeTurn { .. }
            | Self::Shrunk { .. }
            | Self::Remove(_) => true,
            Self::Undo
            | Self::Redo
            | Self::Retrace
            | Self::Switch(_)
            | Self::Resume(_)
            | Self::Open { .. }
            | Self::Detour { .. }
            | Self::Return => false,
        }
    }
}
