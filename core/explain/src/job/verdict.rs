//! Decides the verdict of a check.

use coordinator_checker::CheckVerdict;
use coordinator_engine::explore::Query;

use super::{Caveat, JobReport};
use crate::report::SearchResult;

impl JobReport {
    /// Returns the verdict of the check of `query`, or `None` if it has finished without showing
    /// whether the properties hold, as a search for blocking does. A strict check fails on a warning.
    pub fn verdict(&self, query: &Query, is_strict: bool) -> Option<CheckVerdict> {
        let is_about_properties = query.target().is_ok_and(|target| target.is_about_properties());
        let verdict = self.verdict_of_result(is_about_properties, is_strict)?;

        // The runs that were skipped violate a property.
        (query.skip == 0 || !verdict.is_pass()).then_some(verdict)
    }

    /// Like [`Self::verdict`], for a caller that lacks the query and has skipped no run.
    pub fn verdict_of_result(
        &self,
        is_about_properties: bool,
        is_strict: bool,
    ) -> Option<CheckVerdict> {
        let search = &self.check.search;
        match search.result {
            SearchResult::Limit | SearchResult::Stopped => Some(CheckVerdict::Inconclusive),
            SearchResult::Found => search.is_violation().then_some(CheckVerdict::Fail),
            // The run of a caveat fails a check only if it violates a property.
            SearchResult::None => self
                .verdict_of_unreached_goal(is_strict)
                .filter(|verdict| is_about_properties || *verdict == CheckVerdict::Inconclusive),
        }
    }

    /// Returns the verdict on the claim that no run reaches the goal, or `None` unless the search
    /// has shown that.
    pub fn verdict_of_unreached_goal(&self, is_strict: bool) -> Option<CheckVerdict> {
        let has_warnings = !self.warnings.is_empty() || !self.lints.is_empty();
        let own = if has_warnings { CheckVerdict::PassWithWarnings } else { CheckVerdict::Pass };
        let verdict = self.caveats.iter().map(Caveat::verdict).fold(own, Ord::max);
        (self.check.search.result == SearchResult::None).then(|| verdict.strict_if(is_strict))
    }

    /// Returns the caveat that keeps a search which found nothing from passing, if there is one.
    pub fn deciding_caveat(&self) -> Option<&Caveat> {
        // Of several maximums, `max_by_key` returns the last.
        let worst = self.caveats.iter().rev().max_by_key(|caveat| caveat.verdict());
        worst.filter(|caveat| !caveat.verdict().is_pass())
    }
}
