//! Applies a choice from the rule sheet.

use std::rc::Rc;

use coordinator_core::{
    rule_sheet::{RuleChange, RuleSheet},
    scenario::{LeftOut, Scenario},
};

use super::{Notice, State};
use crate::run::model::{rewind::Moment, run::Run};

impl State {
    /// Switches to the same run under other rules, and rewinds to the first difference that the
    /// user has already passed.
    pub(super) fn change_rule(
        &mut self,
        scenario: &Scenario,
        left_out: &[LeftOut],
        notice: Option<Rc<str>>,
    ) {
        let old = self.run.clone();
        let seen = self.cursor;
        self.edit(scenario, left_out);
        if let Some(words) = notice {
            self.add_notice(Notice::that_stays(words));
        }

        let Some(step) = RuleChange::between(&old.trace, &self.run.trace).first_difference else {
            return;
        };
        let earlier = self.run.timeline.previous_frame(step + 1);
        if earlier < seen {
            self.cursor = self.run.timeline.next_frame(step);
            self.rewind(earlier, Moment::BeforeNewRule);
        } else {
            self.cursor = seen;
        }
        // The user has not seen how the new run ends.
        self.furthest = self.cursor;
    }

    /// Returns the run that Undo restores, if the user made this one from it by changing a rule.
    pub(crate) fn before_rule_change(&self) -> Option<&Rc<Run>> {
        let previous = self.lineage.before(&self.run).last()?;
        let (old, new) = (previous.scenario(), self.run.scenario());
        let is_same_system = old.protocol == new.protocol && old.votes.len() == new.votes.len();
        if self.history.last() != Some(old) || !is_same_system || old.options == new.options {
            return None;
        }

        // Some options, such as the stock, are no rules.
        let (old, new) = (RuleSheet::of(old)?, RuleSheet::of(new)?);
        let is_reworded = old.lines().map(|line| &line.text).ne(new.lines().map(|line| &line.text));
        is_reworded.then_some(previous)
    }
}
