//! Derives a run under other rules from the faults and settings that the user chose.
//!
//! A replay ties each fault to an event of the new rules, so a replay of a replay can move a crash.
//! The undo history has the originals, which therefore survive Undo and a reload.
//!
//! A mistake may change other options or votes as well. A run that was opened from a link has no
//! history, so those changes remain when its mistake is removed.

use coordinator_engine::{
    scenario::{Draft, Scenario, Trigger},
    simulate::{Edited, simulate},
};
use coordinator_explain::rule_sheet::{RuleChange, RuleChoice, RuleSheet};

use super::later_faults::tick_after;
use crate::run::model::{history::History, run::Run};

/// The number of times that the user may alternate between changing rules and changing faults
/// before the oldest faults count as new ones. Each costs a replay.
const MAX_ROUNDS: usize = 3;

/// The current run, followed by the runs from which the user made it, the latest first.
pub(crate) struct Trail(Vec<Scenario>);

impl Trail {
    pub(crate) fn of(run: &Run, history: &History) -> Self {
        Self(history.edits_to(run.scenario()))
    }

    /// Returns whether any of the edits changed an option.
    pub(super) fn has_other_rules(&self) -> bool {
        self.0.iter().any(|run| run.options != self.0[0].options)
    }

    /// Returns the run that the replays start from.
    pub(super) fn original(&self) -> Run {
        Run::of(&original(&self.0, MAX_ROUNDS))
    }

    /// Replays the [original](Self::original) with the options and votes of `settings`.
    pub(super) fn replay(&self, original: &Run, settings: &Draft) -> Edited {
        let Draft { options, votes, .. } = settings.clone();
        let target = Draft { options, votes, ..original.scenario().draft() };
        let replay = RuleChange::replay(&original.trace, &target);
        match self.known(settings) {
            Some(known) if known.interventions.len() == target.interventions.len() => {
                Edited { draft: known.draft(), left_out: Vec::new() }
            }
            Some(known) => Edited { draft: known.draft(), ..replay },
            None => replay,
        }
    }

    /// Returns the run in which the user has already seen the current faults under these rules.
    pub(super) fn known(&self, settings: &Draft) -> Option<&Scenario> {
        versions(&self.0).iter().find(|run| has_same_rules(run, settings))
    }

    /// Returns the settings after a choice, without the side effects of the rule that it replaces.
    /// A removal restores the line's earlier text, even if the choice has another.
    pub(super) fn settings_after(&self, choice: &RuleChoice, is_removal: bool) -> Draft {
        let direct = chosen(&self.0[0], choice);
        if !is_removal && let Some(settings) = self.chosen_earlier(choice, &direct) {
            return settings;
        }

        let only_corrects = RuleSheet::corrected(&self.0[0]) == Some(direct.options);
        match self.before_mistake() {
            Some(clean) if only_corrects => clean.draft(),
            _ => direct,
        }
    }

    /// Makes a choice in the settings that preceded the rule that it replaces.
    fn chosen_earlier(&self, choice: &RuleChoice, direct: &Draft) -> Option<Draft> {
        let now = &self.0[0];
        let id = RuleSheet::of(now)?.lines().find(|line| line.choices.contains(choice))?.id;
        let line_in = |run: &Scenario| RuleSheet::of(run)?.line(id).cloned();

        // Several sets of options give a line the same text, so prefer the one that the user left.
        let was_left = |run: &&Scenario| {
            has_same_mistakes(run, direct)
                && line_in(run).is_some_and(|line| {
                    line.text == choice.text
                        && line.choices.iter().any(|to| has_same_rules(&chosen(run, to), now))
                })
        };
        if let Some(left) = versions(&self.0).iter().find(was_left) {
            return Some(left.draft());
        }
        if has_same_mistakes(now, direct) {
            return None;
        }

        let clean = self.before_mistake()?;
        let line = line_in(&clean)?;
        let settings = chosen(&clean, line.choices.iter().find(|same| same.text == choice.text)?);
        has_same_mistakes(&settings, direct).then_some(settings)
    }

    /// Returns the current settings without the mistake, and without the options and votes that
    /// came with it. A value that the user has changed since then stays.
    pub(super) fn before_mistake(&self) -> Option<Scenario> {
        let mut clean = Draft { interventions: Vec::new(), ..self.0[0].draft() };
        let edits = self.0.iter().zip(&self.0[1..]);
        let edits = edits.take_while(|(new, _)| new.protocol.makes_mistake(new.options));

        for (new, old) in edits.filter(|(new, old)| !has_same_mistakes(new, old)) {
            for (place, value) in old.options.values().enumerate() {
                if clean.options.get(place) == new.options.get(place) {
                    clean.options.set(place, value);
                }
            }
            for (vote, (new, old)) in clean.votes.iter_mut().zip(new.votes.iter().zip(&old.votes)) {
                if vote == new {
                    *vote = *old;
                }
            }
        }
        clean.options = RuleSheet::corrected(&clean)?;
        clean.build().ok()
    }
}

/// Makes a choice in a run's settings, without the cost of carrying its faults.
pub(super) fn chosen(run: &Scenario, choice: &RuleChoice) -> Draft {
    let calm = Draft { interventions: Vec::new(), ..run.draft() }.build();
    choice.applied_to(calm.as_ref().unwrap_or(run)).draft
}

pub(super) fn has_same_rules(one: &Draft, other: &Draft) -> bool {
    one.options == other.options && one.votes == other.votes
}

pub(super) fn has_same_mistakes(one: &Draft, other: &Draft) -> bool {
    let ids = |run: &Draft| run.protocol.mistakes(run.options).map(|mistake| mistake.id);
    ids(one).eq(ids(other))
}

/// Returns the first run of a trail, and those that only changes of rules separate from it.
fn versions(runs: &[Scenario]) -> &[Scenario] {
    runs.chunk_by(|new, old| new.options != old.options).next().unwrap_or_default()
}

/// Returns the faults of a trail's first run, under the rules in which the user made the oldest.
fn original(runs: &[Scenario], rounds: usize) -> Scenario {
    let runs = &runs[versions(runs).len() - 1..];
    let edited = &runs[0];
    match runs.windows(2).position(|pair| pair[0].options != pair[1].options) {
        Some(change) if rounds > 0 => {
            let earlier = original(&runs[change..], rounds - 1);
            with_edits(&earlier, &runs[change], edited).unwrap_or_else(|| edited.clone())
        }
        _ => edited.clone(),
    }
}

/// Repeats in `original` the edits that turned its `replay` into `edited`. Returns `None` unless a
/// replay of the result gives `edited` again. A new fault may need the new rules, for example.
fn with_edits(original: &Scenario, replay: &Scenario, edited: &Scenario) -> Option<Scenario> {
    let has_old_fault = edited.interventions.iter().any(|own| replay.interventions.contains(own));
    if !has_old_fault || original.interventions.len() != replay.interventions.len() {
        return None;
    }

    // A new fault keeps its event if the old rules have that, and otherwise its time.
    let shown = Run::of(edited);
    let mut by_event = Draft { options: original.options, ..edited.draft() };
    let mut by_time = by_event.clone();
    for (place, own) in edited.interventions.iter().enumerate() {
        if let Some(old) = replay.interventions.iter().position(|old| old == own) {
            by_event.interventions[place] = original.interventions[old].clone();
            by_time.interventions[place] = original.interventions[old].clone();
        } else if !matches!(own.trigger, Trigger::Tick(_)) {
            by_time.interventions[place].trigger = tick_after(&shown, shown.step_of(place)?);
        }
    }

    [by_event, by_time].into_iter().filter_map(|draft| draft.build().ok()).find(|candidate| {
        let again = RuleChange::replay(&simulate(candidate), edited).draft.build();
        again.is_ok_and(|again| simulate(&again).events == shown.trace.events)
    })
}
