//! Warnings about a store's script that may not mean what its author intended.

use alloc::{format, string::String, vec::Vec};

use serde::{Deserialize, Serialize};

use super::{
    history::{History, State, Statement},
    narrate::capitalized,
};
use crate::{
    program::{
        SetupExt, Workload,
        workload::{Condition, ConditionalWrite},
    },
    scenario::Scenario,
    trace::Trace,
};

/// A warning to show beside a run. A check refuses a script that has one about [its text](Self::of_script).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
pub struct ScriptWarning {
    /// The subject of the warning.
    pub kind: ScriptWarningKind,
    /// The warning, as one or more sentences.
    pub sentence: String,
}

/// The subject of a [`ScriptWarning`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
pub enum ScriptWarningKind {
    /// A transaction without a label follows one with a label.
    UnlabelledTransaction,
    /// A key is not declared, although others are.
    UndeclaredKey,
    /// The run has a write whose condition is false.
    FalseCondition,
    /// A transaction and its retry have both committed.
    NeedlessRetry,
}

impl ScriptWarning {
    /// Returns the warnings about the text of a scenario's script.
    pub fn of_script(scenario: &Scenario) -> Vec<Self> {
        let setup = scenario.setup();
        let Some(workload) = setup.workload() else { return Vec::new() };

        let unlabelled = workload.missing_labels().map(|slip| {
            let sentence = capitalized(&format!("{slip}."));
            Self { kind: ScriptWarningKind::UnlabelledTransaction, sentence }
        });

        let undeclared = scenario.undeclared_keys().into_iter().map(|(key, near)| {
            let name = key.name();
            let initial = key.format(key.initial());
            let advice = near.map_or_else(
                || "Declare it, or correct its name.".into(),
                |near| format!("Did you mean “{near}”?"),
            );
            let sentence = format!(
                "The key “{name}” is not declared, so it is a separate key that starts at {initial}. {advice}"
            );
            Self { kind: ScriptWarningKind::UndeclaredKey, sentence }
        });

        unlabelled.chain(undeclared).collect()
    }

    /// Returns the warnings about a run's script, and about the writes in its first `cursor` steps.
    pub fn of_run(trace: &Trace, cursor: u32) -> Vec<Self> {
        let mut all = Self::of_script(&trace.scenario);
        all.extend(Self::of_false_conditions(trace, cursor));
        all.extend(Self::of_needless_retry(trace, cursor));
        all
    }

    fn of_needless_retry(trace: &Trace, cursor: u32) -> Option<Self> {
        let workload = trace.setup.workload()?;
        trace.setup.ids().find_map(|id| workload.original_of(id.index()))?;

        let history = History::at(trace, cursor)?;
        let committed = history.committed();
        let mut originals = committed.into_iter().filter_map(|client| history.original_of(client));
        let twice = originals.find(|original| committed.contains(original.client))?.client;
        let sentence = format!(
            "{} commits in this run, so its retry does the work twice. Remove “retry {}” from the script.",
            trace.setup.display_name(twice),
            trace.setup.name(twice)
        );
        Some(Self { kind: ScriptWarningKind::NeedlessRetry, sentence })
    }

    /// Returns a warning if the conditions of writes were false in the first `cursor` steps.
    pub fn of_false_conditions(trace: &Trace, cursor: u32) -> Option<Self> {
        let has_conditions = !trace.setup.workload()?.conditional_writes().is_empty();
        let history = has_conditions.then(|| History::at(trace, cursor))??;

        let name = |write: ConditionalWrite| {
            let client = trace.setup.display_name(history.transactions[write.transaction].client);
            format!("{client}'s {}", history.workload.write_name(write))
        };
        let names: Vec<String> = false_writes(&history).into_iter().map(name).collect();

        let verb = match names.len() {
            0 => return None,
            1 => "has a false condition, but still counts as a write",
            _ => "have false conditions, but still count as writes",
        };
        let sentence = format!(
            "{} {verb}, unlike an SQL UPDATE that matches no row. \
             That can cause or hide a wait, an abort or an anomaly in this run.",
            names.join(" and ")
        );
        Some(Self { kind: ScriptWarningKind::FalseCondition, sentence })
    }
}

/// Returns the writes that were sent with a false condition. One that waits or fails has a conflict
/// too.
pub(crate) fn false_writes(history: &History) -> Vec<ConditionalWrite> {
    let workload: &Workload = &history.workload;
    let is_false = |write: &ConditionalWrite| {
        let statements = &history.transactions[write.transaction].statements;
        let own = &statements[write.place];
        let expected = || holds_after(workload.condition(*write)?, &statements[..write.place]);
        own.sent_in.is_some() && own.condition_held.or_else(expected) == Some(false)
    };
    workload.conditional_writes().into_iter().filter(is_false).collect()
}

/// Evaluates a condition after the `earlier` statements of its transaction. Returns `None` unless
/// all of them are done.
pub(crate) fn holds_after(condition: &Condition, earlier: &[Statement]) -> Option<bool> {
    let seen = |key: u8| earlier.iter().rfind(|statement| statement.key == Some(key))?.value;
    let is_known = earlier.iter().all(|statement| statement.state == State::Done)
        && condition.keys().all(|key| seen(key).is_some());
    is_known.then(|| condition.holds(&|key| seen(key).expect("every key has a value")))
}
