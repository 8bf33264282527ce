//! Finds a variable that an earlier reaction should have given another value, by trying other values.
//!
//! If an update is missing, the process never has the right variables in that situation, so there is
//! no correct reaction to compare the wrong one with.

use std::sync::Arc;

use serde_json::Value;

use crate::{
    Session,
    rules::{
        Finding, Probe, Step,
        body::record_of,
        probe::Sample,
        process::{Watched, effects_of},
    },
};

/// The maximum number of values that are tried for one variable after one reaction.
const MAX_VALUES: usize = 12;
/// The maximum number of reactions after which values are tried.
const MAX_ORIGINS: usize = 3;
/// The maximum number of situations in which one value is tested.
const MAX_SITUATIONS: usize = 16;

/// A variable for which another value makes the process follow the rules.
pub(in crate::rules) struct Repair {
    /// The index of the reaction after which the variable needs that value.
    pub(in crate::rules) step: usize,
    pub(in crate::rules) variable: String,
}

/// Returns the first repair since the latest reaction that had an effect.
pub(super) fn find(session: &Session, finding: &Finding, samples: &[Sample]) -> Option<Repair> {
    let history = &finding.history;
    let (_, earlier) = history.split_last().filter(|(last, _)| !last.is_restart())?;
    let first = earlier.iter().rposition(|step| !is_silent(step)).unwrap_or(0);
    let mut trial = Trial { probe: Probe::new(session, finding.task, &[]), session, finding };

    (first..earlier.len()).take(MAX_ORIGINS).find_map(|step| {
        let situation = &history[step + 1].before;
        let variables = situation.process.variables.as_object()?;
        // Another state often passes only because it skips what is left to do.
        let variable = variables.keys().filter(|name| *name != "state").find(|name| {
            values(name, &history[step], samples).into_iter().any(|value| {
                let mut repaired = situation.clone();
                Arc::make_mut(&mut repaired.process.variables)[*name] = value;
                trial.replays(&repaired, &history[step + 1..]) && trial.is_sound(repaired)
            })
        })?;
        Some(Repair { step, variable: variable.clone() })
    })
}

/// Returns whether a reaction has changed a variable.
pub(super) fn changes(step: &Step, variable: &str) -> bool {
    step.before.process.variables.get(variable) != step.reply["state"].get(variable)
}

fn is_silent(step: &Step) -> bool {
    effects_of(&step.reply).is_empty() && !step.is_restart()
}

/// Returns the values that a reaction might have given to a variable: the numbers in its messages
/// and records, their recipients, and the values that the variable has elsewhere.
fn values(variable: &str, step: &Step, samples: &[Sample]) -> Vec<Value> {
    let current = &step.reply["state"][variable];
    let effects = effects_of(&step.reply).iter().chain([&step.input]);
    let bodies = effects.filter_map(|it| record_of(it).unwrap_or_else(|| &it["body"]).as_object());
    let fields = bodies.flat_map(|body| body.values());
    let numbers = fields.filter(|field| field.is_number() && current.is_number());
    let known = samples.iter().filter_map(|sample| sample.after.process.variables.get(variable));

    let mut values = Vec::new();
    for value in numbers.chain(&recipients(step, current)).chain(known) {
        if value != current && !values.contains(value) && values.len() < MAX_VALUES {
            values.push(value.clone());
        }
    }
    values
}

/// Returns the recipients of a reaction's messages in the form of `collection`, if that is one.
fn recipients(step: &Step, collection: &Value) -> Option<Value> {
    let mut result = collection.clone();
    let items = match &mut result {
        // The kits for Python and JavaScript wrap a set in an object that names its type.
        Value::Object(wrapper) if wrapper.len() == 1 => wrapper.values_mut().next()?,
        items => items,
    };

    let recipients = effects_of(&step.reply).iter().filter_map(|effect| effect.get("dest"));
    *items.as_array_mut()? = recipients.cloned().collect();
    Some(result)
}

/// Judges the process of a finding in situations that it does not reach by itself.
struct Trial<'a> {
    probe: Probe,
    session: &'a Session,
    finding: &'a Finding,
}

impl Trial<'_> {
    /// Returns the reaction to each allowed input, if all of them are right.
    fn right_reactions(&mut self, situation: &Watched) -> Option<Vec<Sample>> {
        let samples = self.probe.reactions(self.session, self.finding, situation)?;
        samples.iter().all(|sample| !sample.is_wrong).then_some(samples)
    }

    /// Returns whether the inputs of these steps now get the right reactions.
    fn replays(&mut self, start: &Watched, steps: &[Step]) -> bool {
        let next = |situation: Watched, step: &Step| {
            let mut samples = self.right_reactions(&situation)?.into_iter();
            Some(samples.find(|sample| sample.step.input == step.input)?.after)
        };
        steps.iter().try_fold(start.clone(), next).is_some()
    }

    /// Returns whether every sequence of inputs is handled correctly up to its first effect. This
    /// rejects a value that only makes the process ignore an input. After an effect, the same update
    /// may be missing again.
    fn is_sound(&mut self, start: Watched) -> bool {
        let mut situations = vec![start];
        for at in 0..MAX_SITUATIONS {
            let Some(situation) = situations.get(at) else { break };
            let Some(samples) = self.right_reactions(situation) else { return false };
            for Sample { step, after, .. } in samples {
                if is_silent(&step) && !situations.contains(&after) {
                    situations.push(after);
                }
            }
        }
        true
    }
}
