//! The runs that the user has made, one from another.

use std::rc::Rc;

use super::kind::Origin;
use crate::run::model::run::Run;

/// The maximum number of runs. The first one and the latest ones are kept.
const MAX_RUNS: usize = 8;

/// A sequence of runs, each of which the user made by changing the one before.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Lineage(Vec<Rc<Run>>);

impl Lineage {
    /// Returns the runs from which the user made `run`, the oldest first.
    pub(crate) fn before(&self, run: &Rc<Run>) -> &[Rc<Run>] {
        &self.0[..self.0.iter().rposition(|known| known == run).unwrap_or(0)]
    }

    /// Records the step from one run to another. Opening a run forgets nothing, so that the user's
    /// own run is still theirs after a look at another.
    pub(super) fn record(&mut self, origin: Origin, old: &Rc<Run>, new: &Rc<Run>) {
        match origin {
            Origin::Changed if old != new => {
                self.0.truncate(self.before(old).len());
                self.0.extend([old.clone(), new.clone()]);
                if self.0.len() > MAX_RUNS {
                    self.0.remove(1);
                }
            }
            Origin::Opened | Origin::Changed | Origin::Revisited => {}
        }
    }
}
