//! Decides the verdict of a design.

use coordinator_checker::CheckVerdict;

use super::{DesignReport, DesignResult};

impl DesignReport {
    /// Returns the verdict of the check. A design has no warnings, so a strict check has the same one.
    pub const fn verdict(&self, _is_strict: bool) -> CheckVerdict {
        match self.result {
            DesignResult::Holds => CheckVerdict::Pass,
            DesignResult::Broken => CheckVerdict::Fail,
            DesignResult::Undecided => CheckVerdict::Inconclusive,
        }
    }
}
