//! The report above the rule sheet, as plain data.

use coordinator_engine::scenario::Scenario;
use coordinator_explain::{
    rule_sheet::{ChangedRule, Demonstration, RuleChange, RuleSheet},
    story::Ending,
};

use super::trail::{Trail, has_same_mistakes};
use crate::{routes::compare, run::model::run::Run};

/// The effect of a changed rule or a mistake on a run.
pub(crate) struct RuleReport {
    /// The outcomes under both rules.
    pub(crate) headline: String,
    /// The sentences about the customer, the cost and the mistake.
    pub(crate) details: String,
    /// The URL that compares the two runs of the headline.
    pub(crate) side_by_side: Option<String>,
    /// A run in which the mistake does harm, unless this run shows that already.
    pub(crate) demonstration: Option<Demonstration>,
}

impl RuleReport {
    /// Compares a run with the one before the user's change of a rule, or else with the correct
    /// rule. Returns `None` if there is neither a change nor a mistake.
    pub(crate) fn of(run: &Run, previous: Option<&Run>, trail: &Trail) -> Option<Self> {
        let mistake = ChangedRule::all(run.scenario()).into_iter().find(|rule| rule.is_mistake);
        let (change, baseline) = if let Some(old) = previous {
            (RuleChange::between(&old.trace, &run.trace), Some(old.scenario().clone()))
        } else if let Some(correct) = with_correct_rule(run, mistake.as_ref()?, trail) {
            (RuleChange::against_correct(&Run::of(&correct).trace, &run.trace), Some(correct))
        } else {
            (RuleChange::of_mistake(&run.trace)?, None)
        };
        let RuleChange { sentence, mut details, qualifications, .. } = change;

        // “Your run still blocks” needs no sentence that was already true of the previous run.
        let is_blocked = |run: &Run| run.explanation().result == Ending::Blocked;
        if let Some(old) = previous.filter(|old| is_blocked(old) && is_blocked(run)) {
            let known = RuleChange::between(&old.trace, &old.trace).details;
            details.retain(|detail| qualifications.contains(detail) || !known.contains(detail));
        }

        let demonstration = Demonstration::of(&run.trace);
        if let Some(ChangedRule { name, .. }) = mistake {
            let is_old =
                previous.is_some_and(|old| has_same_mistakes(old.scenario(), run.scenario()));
            // The details of an ordinary ending would bury the warning.
            let is_ordinary =
                matches!(run.explanation().result, Ending::Committed | Ending::Aborted);
            if is_ordinary && demonstration.is_some() {
                details = qualifications;
            }

            details.push(if is_old {
                format!("“{name}” is still a mistake.")
            } else if run.goes_wrong() {
                format!("“{name}” is a mistake.")
            } else {
                format!("But “{name}” is a mistake.")
            });
            details.extend(demonstration.iter().map(|shown| shown.sentence.clone()));
        }

        let side_by_side = baseline.map(|old| compare::of_pair(&old, run.scenario()));
        Some(Self { headline: sentence, details: details.join(" "), side_by_side, demonstration })
    }
}

/// Returns the run that the user gets by removing a mistake, unless it is too long to replay.
fn with_correct_rule(run: &Run, mistake: &ChangedRule, trail: &Trail) -> Option<Scenario> {
    let direct = RuleChange::corrected(&run.trace)?;
    if !trail.has_other_rules() {
        return Some(direct);
    }

    let mut settings = trail.settings_after(&mistake.revert, true);
    settings.options = RuleSheet::corrected(&settings)?;
    trail.replay(&trail.original(), &settings).draft.build().ok()
}
