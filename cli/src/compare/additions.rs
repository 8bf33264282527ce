//! Applies `--with` to the runs of a comparison.
//!
//! Every run reads the settings. The faults and votes are read in one run, their *origin*, and
//! translated to the others, as a fault that is made in one pane of the site is.

use coordinator_engine::{scenario::Scenario, simulate::simulate, trace::Trace};
use coordinator_explain::{
    compare::{Side, Under},
    fault_sentences::with_faults,
};
use coordinator_protocols::protocol::WorkOutcome;

use super::in_run;
use crate::{answer::Problem, input};

/// The faults and votes of `--with`, if it has any.
pub(super) struct Additions(Option<Events>);

/// The faults and votes that were added to the origin.
struct Events {
    /// The index of the origin among the runs.
    place: usize,
    /// The origin after the change.
    run: Scenario,
    /// The index of the first added intervention.
    first: usize,
    /// The indexes of the votes that were given.
    votes: Vec<usize>,
}

/// Divides the lines of `--with` into settings and events.
pub(super) fn split(lines: &[String], runs: &[Under]) -> (Vec<String>, Vec<String>) {
    let lines = lines.iter().flat_map(|text| text.lines()).map(String::from);
    lines.partition(|line| runs.iter().any(|run| run.scenario.is_setting(line)))
}

impl Additions {
    /// Reads the events, and returns them with the changed runs. `names` has one name for each run.
    pub(super) fn apply(
        lines: &[String],
        mut runs: Vec<Under>,
        names: &[String],
    ) -> Result<(Self, Vec<Under>), Problem> {
        if lines.is_empty() {
            return Ok((Self(None), runs));
        }

        let place = origin(&runs, lines);
        let before = &runs[place].scenario;
        let changed =
            with_lines(runs[place].clone(), lines).map_err(|why| in_run(&names[place], &why))?;
        let events = Events {
            place,
            run: changed.scenario.clone(),
            first: before.interventions.len(),
            votes: given_votes(before, &changed.scenario, lines),
        };

        for (_, (run, name)) in runs.iter_mut().zip(names).enumerate().filter(|it| it.0 != place) {
            *run = events.translated_to(run).map_err(|why| in_run(name, &Problem::new(why)))?;
        }
        runs[place] = changed;
        Ok((Self(Some(events)), runs))
    }

    /// Changes the run that supplies the shared faults. It may not be compared, so the events need
    /// not apply to it.
    pub(super) fn applied_to_model(&self, model: Scenario) -> Under {
        let model = Under::its_own(model);
        self.0.as_ref().and_then(|it| it.translated_to(&model).ok()).unwrap_or(model)
    }

    /// Returns, for each run, the reason why it lacks an added fault or a given vote.
    pub(super) fn differences(&self, runs: &[(Under, Trace)]) -> Vec<Option<String>> {
        let difference = |place: usize| {
            let events = self.0.as_ref()?;
            let count = events.run.interventions.len() - events.first;
            let [own, origin] = [place, events.place].map(|place| {
                let (Under { faults, .. }, trace) = &runs[place];
                Side { trace, faults: &faults[faults.len() - count..] }
            });
            let mut votes = events.votes.iter();
            own.lacking_fault(origin)
                .or_else(|| votes.find_map(|nth| own.lacking_vote(origin, *nth)))
        };
        (0..runs.len()).map(difference).collect()
    }
}

impl Events {
    /// Returns a run with the votes and faults that fit it.
    fn translated_to(&self, run: &Under) -> Result<Under, String> {
        let mut run = run.clone();
        for &nth in &self.votes {
            if let Some(voted) = with_vote(&run.scenario, nth, self.run.votes[nth]) {
                run.scenario = voted;
            }
        }

        if self.run.interventions.len() == self.first {
            return Ok(run);
        }
        run.with_added(&self.run, self.first)
    }
}

/// Returns the indexes of the votes that the lines give. A line may give a vote that the run
/// already has, which shows only if it is read again in a run with another vote.
fn given_votes(before: &Scenario, after: &Scenario, lines: &[String]) -> Vec<usize> {
    let is_restored = |nth: usize, vote: WorkOutcome| {
        let other =
            if vote == WorkOutcome::Done { WorkOutcome::Refused } else { WorkOutcome::Done };
        let Some(run) = with_vote(before, nth, other) else { return false };
        let mut changed = lines.iter().filter_map(|line| with_faults(&run, &[line]).ok());
        changed.any(|run| run.votes.get(nth) == Some(&vote))
    };
    let votes = before.votes.iter().zip(&after.votes).enumerate();
    let given = votes.filter(|(nth, (old, new))| old != new || is_restored(*nth, **new));
    given.map(|(nth, _)| nth).collect()
}

fn with_vote(run: &Scenario, nth: usize, vote: WorkOutcome) -> Option<Scenario> {
    let mut draft = run.draft();
    *draft.votes.get_mut(nth)? = vote;
    draft.build().ok()
}

/// Returns the index of the first run in which all the events happen, or else of the first that can
/// read them, or else 0.
fn origin(runs: &[Under], events: &[String]) -> usize {
    let readers = runs.iter().enumerate().filter_map(|(place, run)| {
        let first = run.scenario.interventions.len();
        let refused = simulate(&with_faults(&run.scenario, events).ok()?).refused;
        Some((refused.iter().any(|it| usize::from(it.intervention) >= first), place))
    });
    readers.min().map_or(0, |(_, place)| place)
}

/// Reads lines in one run, and lists the faults that they add.
pub(super) fn with_lines(mut under: Under, lines: &[String]) -> Result<Under, Problem> {
    if lines.is_empty() {
        return Ok(under);
    }
    let Under { scenario, faults } = Under::its_own(input::faults::apply(&under.scenario, lines)?);
    under.faults.extend(faults.into_iter().skip(under.scenario.interventions.len()));
    Ok(Under { scenario, ..under })
}
