//! Traces a wrong reaction back to an earlier one that has left the variables wrong without
//! breaking a rule.

use crate::rules::{Step, probe::Sample, process::Watched};

/// Returns whether the rules expect the same of a process in two situations.
fn expects_same(one: &Watched, other: &Watched) -> bool {
    one.monitor == other.monitor
        && one.process.log.last() == other.process.log.last()
        && one.process.work == other.process.work
}

fn has_same_variables(one: &Watched, other: &Watched) -> bool {
    one.process.variables == other.process.variables
}

/// The situations in which some input gets a wrong reaction.
struct Spoiled(Vec<Watched>);

impl Spoiled {
    fn new(known: &Watched, samples: &[Sample]) -> Self {
        let mut spoiled = Self(vec![known.clone()]);
        for sample in samples.iter().filter(|sample| sample.is_wrong) {
            if !spoiled.contains(&sample.step.before) {
                spoiled.0.push(sample.step.before.clone());
            }
        }
        spoiled
    }

    fn contains(&self, situation: &Watched) -> bool {
        let is_same =
            |known| has_same_variables(known, situation) && expects_same(known, situation);
        self.0.iter().any(is_same)
    }
}

/// Returns the index of the reaction that has spoiled the variables, if they explain why the last
/// one is wrong.
///
/// They do if its input is handled correctly in a situation that differs either only in the
/// variables, or only in what the rules expect. In the second case, no handler could have told the
/// two apart.
pub(super) fn find(history: &[Step], samples: &[Sample]) -> Option<usize> {
    let (last, earlier) = history.split_last().filter(|(last, _)| !last.is_restart())?;
    samples.iter().filter(|sample| !sample.is_wrong).find(|Sample { step, .. }| {
        step.input == last.input
            && has_same_variables(&step.before, &last.before)
                != expects_same(&step.before, &last.before)
    })?;

    let spoiled = Spoiled::new(&last.before, samples);
    earlier.iter().rposition(|step| !spoiled.contains(&step.before))
}

/// Counts the reactions that spoil the variables as the wrong ones. `origin` is one of them, and
/// leads to `result`.
pub(super) fn blame(samples: &mut [Sample], origin: &Step, result: &Watched) {
    let spoiled = Spoiled::new(result, samples);
    for sample in samples {
        sample.is_wrong = sample.step.is_restart() == origin.is_restart()
            && spoiled.contains(&sample.after)
            && !spoiled.contains(&sample.step.before);
    }
}
