//! Applies a choice from the rule sheet.

use std::rc::Rc;

use coordinator_engine::{
    scenario::{Draft, LeftOut, Scenario},
    simulate::Edited,
};
use coordinator_explain::{
    rule_sheet::{ChangedRule, Demonstration, RuleChange, RuleChoice, RuleSheet},
    story::Ending,
};

use super::{
    Action, Edit, Notice, State, Trail,
    inject::Applied,
    notice::without_effect,
    trail::{chosen, has_same_mistakes, has_same_rules},
};
use crate::run::model::{rewind::Moment, run::Run};

impl Action {
    /// Returns the action that makes a choice from the sheet of the current run.
    pub(crate) fn choose_rule(choice: &RuleChoice) -> Self {
        Self::Edit(Edit::ChangeRule {
            choice: Rc::new(choice.clone()),
            is_removal: false,
            tells_verdict: false,
        })
    }

    /// Like [`Self::choose_rule`], with the verdict in a notice.
    pub(crate) fn choose_rule_with_notice(choice: &RuleChoice) -> Self {
        Self::Edit(Edit::ChangeRule {
            choice: Rc::new(choice.clone()),
            is_removal: false,
            tells_verdict: true,
        })
    }

    /// Returns the action that takes a change back.
    pub(crate) fn revert_rule(rule: &ChangedRule) -> Self {
        Self::Edit(Edit::ChangeRule {
            choice: Rc::new(rule.revert.clone()),
            is_removal: rule.is_mistake,
            tells_verdict: false,
        })
    }
}

impl State {
    /// Switches to the same run under another rule.
    pub(super) fn change_rule(
        &mut self,
        choice: &RuleChoice,
        is_removal: bool,
        tells_verdict: bool,
    ) -> Applied {
        let old = self.run.clone();
        if !offers(old.scenario(), choice) {
            return Ok(());
        }

        let seen = self.cursor;
        let trail = Trail::of(&old, &self.history);
        let settings = trail.settings_after(choice, is_removal);
        self.replay(&trail, &settings)?;
        if !has_same_rules(&settings, &chosen(old.scenario(), choice)) {
            self.add_notice(Notice::that_goes(
                "Also restored the settings that the previous rule had changed.",
            ));
        }
        if let Some(words) = &choice.notice {
            self.add_notice(Notice::that_stays(words.as_str()));
        }

        let change = RuleChange::between(&old.trace, &self.run.trace);
        if tells_verdict {
            self.add_notice(Notice::that_goes(change.sentence.as_str()));
            if choice.is_mistake {
                let harm = Demonstration::of(&self.run.trace)
                    .filter(|_| self.run.explanation().result != Ending::Violated)
                    .map_or_else(
                        || change.details.join(" "),
                        |shown| [&change.qualifications[..], &[shown.sentence]].concat().join(" "),
                    );
                self.add_notice(Notice::that_stays(format!("The rule is a mistake. {harm}")));
            }
        }
        if let Some(step) = change.first_difference {
            self.rewind_to_difference(step, seen);
        }
        Ok(())
    }

    /// Applies an edit from outside the sheet, which may change the rules too, as another variant
    /// does.
    pub(super) fn change_settings(&mut self, scenario: &Scenario, left_out: &[LeftOut]) {
        let run = self.run.clone();
        let old = run.scenario();
        if !run.has_rule_sheet() {
            return self.edit(scenario, left_out);
        }

        // The same mistake can have another name in another protocol.
        let kept: Vec<_> =
            scenario.protocol.mistakes(scenario.options).map(|made| made.id).collect();
        let mut mistakes = old.protocol.mistaken_settings(old.options);
        let removed = mistakes.find(|made| !kept.contains(&made.info.id)).map(|made| made.name);
        let trail = Trail::of(&run, &self.history);
        let changes_rules = old.protocol == scenario.protocol && old.options != scenario.options;

        if changes_rules && (trail.has_other_rules() || !has_same_mistakes(old, scenario)) {
            let mut settings = scenario.draft();
            if removed.is_some()
                && let Some(clean) = trail.before_mistake()
            {
                settings.votes.clone_from(&clean.votes);
            }
            if self.replay(&trail, &settings).is_err() {
                self.edit(scenario, left_out);
            }
        } else {
            self.edit(scenario, left_out);
        }

        if let Some(name) = removed {
            self.add_notice(Notice::that_stays(format!("Removed the mistake “{name}”.")));
        }
    }

    /// Switches to the user's original faults under other settings.
    fn replay(&mut self, trail: &Trail, settings: &Draft) -> Applied {
        let original = trail.original();
        let Edited { draft, left_out } = trail.replay(&original, settings);
        let scenario = draft.build().map_err(|invalid| invalid.to_string())?;
        let is_restored = trail.known(settings).is_some();
        let run = if is_restored { Run::of(&scenario) } else { Run::played_out(&scenario) };
        self.edit_to(run, &[]);
        self.notice = without_effect(&original, &self.run, &left_out);
        Ok(())
    }

    /// Rewinds to the first difference from the old run, if the user has already passed it.
    fn rewind_to_difference(&mut self, step: u32, seen: u32) {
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

/// Returns whether a choice belongs to this run, and not to the view of the previous one.
fn offers(run: &Scenario, choice: &RuleChoice) -> bool {
    RuleSheet::of(run).is_some_and(|sheet| sheet.lines().any(|line| line.choices.contains(choice)))
        || ChangedRule::all(run).iter().any(|rule| rule.revert == *choice)
}
