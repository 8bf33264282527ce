//! Applies `--with` to the runs of a comparison.
//!
//! Every run reads the settings. The faults and votes are read in one run, their *origin*, and
//! translated to the others, as a fault that is made in one pane of the site is.

use coordinator_core::{
    compare::{Side, Under},
    protocol::WorkOutcome,
    scenario::Scenario,
    simulate::simulate,
    story::with_faults,
    trace::Trace,
};

use super::in_run;
use crate::{answer::Problem, input};

/// The meaning of the lines of `--with`.
pub(super) struct Additions {
    settings: Vec<String>,
    events: Option<Events>,
}

/// The faults and votes that were added to the origin.
struct Events {
    /// The index of the origin among the runs.
    place: usize,
    before: Scenario,
    after: Scenario,
}

impl Additions {
    /// Reads the lines, and returns them with the changed runs. `names` has one name for each run.
    pub(super) fn apply(
        lines: &[String],
        runs: Vec<Under>,
        names: &[String],
    ) -> Result<(Self, Vec<Under>), Problem> {
        let lines = lines.iter().flat_map(|text| text.lines()).map(String::from);
        let (settings, events): (Vec<_>, Vec<_>) =
            lines.partition(|line| runs.iter().any(|run| run.scenario.is_setting(line)));

        let set = |(run, name): (Under, &String)| {
            with_lines(run, &settings).map_err(|why| in_run(name, &why))
        };
        let mut runs: Vec<_> = runs.into_iter().zip(names).map(set).collect::<Result<_, _>>()?;
        if events.is_empty() {
            return Ok((Self { settings, events: None }, runs));
        }

        let place = origin(&runs, &events);
        let before = runs[place].scenario.clone();
        let changed =
            with_lines(runs[place].clone(), &events).map_err(|why| in_run(&names[place], &why))?;
        let events = Events { place, before, after: changed.scenario.clone() };

        for (_, (run, name)) in runs.iter_mut().zip(names).enumerate().filter(|it| it.0 != place) {
            *run = events.translated_to(run).map_err(|why| in_run(name, &Problem::new(why)))?;
        }
        runs[place] = changed;
        Ok((Self { settings, events: Some(events) }, runs))
    }

    /// Changes the run that supplies the shared faults. It may not be compared, so the lines need
    /// not apply to it.
    pub(super) fn applied_to_model(&self, model: Scenario) -> Under {
        let model = Under::its_own(with_faults(&model, &self.settings).unwrap_or(model));
        self.events.as_ref().and_then(|it| it.translated_to(&model).ok()).unwrap_or(model)
    }

    /// Returns, for each run, the reason why it lacks an added fault or a vote of the origin.
    pub(super) fn differences(&self, runs: &[(Under, Trace)]) -> Vec<Option<String>> {
        let difference = |place: usize| {
            let events = self.events.as_ref()?;
            let count = events.after.interventions.len() - events.before.interventions.len();
            let [own, origin] = [place, events.place].map(|place| {
                let (Under { faults, .. }, trace) = &runs[place];
                Side { trace, faults: &faults[faults.len() - count..] }
            });
            own.difference_from(origin)
        };
        (0..runs.len()).map(difference).collect()
    }
}

impl Events {
    /// Returns a run with the votes and faults that fit it.
    fn translated_to(&self, run: &Under) -> Result<Under, String> {
        let mut run = run.clone();
        for (nth, (old, new)) in self.before.votes.iter().zip(&self.after.votes).enumerate() {
            if let Some(voted) = (old != new).then(|| with_vote(&run.scenario, nth, *new)).flatten()
            {
                run.scenario = voted;
            }
        }

        let first = self.before.interventions.len();
        if self.after.interventions.len() == first {
            return Ok(run);
        }
        run.with_added(&self.after, first)
    }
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
fn with_lines(mut under: Under, lines: &[String]) -> Result<Under, Problem> {
    if lines.is_empty() {
        return Ok(under);
    }
    let Under { scenario, faults } = Under::its_own(input::faults::apply(&under.scenario, lines)?);
    under.faults.extend(faults.into_iter().skip(under.scenario.interventions.len()));
    Ok(Under { scenario, ..under })
}
