//! Names the rules in which a run differs from its variant.

use alloc::{format, string::String, vec::Vec};

use coordinator_engine::scenario::Scenario;
use coordinator_protocols::{
    protocol::{OptionInfo, Options},
    vocabulary::sheet::Line,
};

use super::{RuleChoice, RuleId, menu, wording_of};

/// A mistake that a run makes, or a choice from a menu that is not part of the run's variant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ChangedRule {
    /// The change in a few words, such as `Abort alone` or `Retries per step: 0`.
    pub name: String,
    /// The line whose menu offers the change, unless other options keep it off the sheet.
    pub line: Option<RuleId>,
    /// Whether the change is a known mistake.
    pub is_mistake: bool,
    /// The choice that takes the change back.
    pub revert: RuleChoice,
}

impl ChangedRule {
    /// Returns the changed rules of a run, with its mistakes first. A run without a sheet has none.
    pub fn all(run: &Scenario) -> Vec<Self> {
        let info = run.info();
        let correct = run.protocol.without_mistakes(run.options);
        let usual = info.options_of(info.variant_of(&correct));
        // Views ask on every frame, and most runs have no change to word a sheet for.
        if run.options == usual {
            return Vec::new();
        }

        let Some(wording) = wording_of(run, &run.options) else { return Vec::new() };
        let changed = |name, is_mistake, line: Option<&Line>, restored: Options| {
            let shown = line.or_else(|| wording.lines().next())?;
            let revert = menu::restoring(run, &wording, shown, restored)?;
            Some(Self { name, line: line.map(|line| RuleId(line.clause)), is_mistake, revert })
        };

        let mut all = Vec::new();
        // Two settings can make the same mistake.
        let mut mistakes: Vec<_> = run.protocol.mistaken_settings(run.options).collect();
        while let Some(&mistake) = mistakes.first() {
            let mut restored = run.options;
            for setting in mistakes.extract_if(.., |other| other.info.id == mistake.info.id) {
                restored.set(setting.option, setting.right);
            }
            let line = wording.lines().find(|line| {
                line.made_mistake().is_some_and(|made| made.example == mistake.info.scenario)
            });
            all.extend(changed(mistake.name.into(), true, line, restored));
        }

        for (place, option) in info.options.iter().enumerate() {
            let mut restored = run.options;
            restored.set(place, usual.get(place));
            if correct.get(place) != usual.get(place)
                && let Some(line) = wording.lines().find(|line| line.offers.contains(&restored))
            {
                all.extend(changed(name(option, correct.get(place)), false, Some(line), restored));
            }
        }
        all
    }
}

/// Names a value as the settings do, without a remark in parentheses.
fn name(option: &OptionInfo, value: u8) -> String {
    let Some(choice) = option.choice_name(value) else {
        return format!("{}: {value}", option.name);
    };
    format!("{}: {}", option.name, choice.split_once(" (").map_or(choice, |(name, _)| name))
}
