//! Decides the verdict of a review, in the terms that every kind of check shares.

use coordinator_checker::{Certainty, CheckVerdict};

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
        let caveat = self.has_caveats().then_some(Certainty::Shown);
        match self.verdict {
            Verdict::Passed => CheckVerdict::of_pass(caveat, is_strict),
            Verdict::Defects => CheckVerdict::Fail,
            Verdict::Invalid => CheckVerdict::Error,
            // The caution would remain if the check were complete.
            _ if is_strict && !self.cautions.is_empty() && !self.has_guessed_roles => {
                CheckVerdict::RejectedCaveat
            }
            Verdict::Inconclusive | Verdict::NotASaga => CheckVerdict::Inconclusive,
        }
    }
}
