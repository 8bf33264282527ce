//! Decides the verdict of a review, in the terms that every kind of check shares.

use coordinator_checker::CheckVerdict;

use crate::{MachineReview, Review, Verdict};

impl Review {
    /// Returns the most serious verdict of any state machine. A file passes only if all of them do.
    pub fn check_verdict(&self, is_strict: bool) -> CheckVerdict {
        let verdicts = self.machines.iter().map(|machine| machine.check_verdict(is_strict));
        verdicts.max().unwrap_or(CheckVerdict::Error)
    }
}

impl MachineReview {
    /// Returns the verdict, given whether the check was [strict](crate::Settings::strict).
    pub fn check_verdict(&self, is_strict: bool) -> CheckVerdict {
        match self.verdict {
            Verdict::Passed => CheckVerdict::Pass,
            Verdict::Defects => CheckVerdict::Fail,
            Verdict::Invalid => CheckVerdict::Error,
            Verdict::Inconclusive if is_strict && self.has_caveats() => CheckVerdict::Fail,
            Verdict::Inconclusive | Verdict::NotASaga => CheckVerdict::Inconclusive,
        }
    }
}
