//! Decides the verdict of a design.

use super::{DesignReport, DesignResult};
use crate::checker::{Certainty, CheckVerdict};

impl DesignReport {
    /// Returns the verdict of the check.
    pub fn verdict(&self, is_strict: bool) -> CheckVerdict {
        let caveats = self.caveats.iter().map(|caveat| Certainty::undecided_if(caveat.undecided));
        match self.result {
            DesignResult::Holds => CheckVerdict::of_pass(caveats, is_strict),
            DesignResult::Broken => CheckVerdict::Fail,
            DesignResult::Undecided => CheckVerdict::Inconclusive,
        }
    }
}
