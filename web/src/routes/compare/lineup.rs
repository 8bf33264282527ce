//! The runs in a comparison, one of which supplies the shared fault list.

use coordinator_core::{
    compare::{MOST_RUNS, Under, as_variant},
    protocols::ProtocolId,
    scenario::{self, Draft, Invalid, InvalidNotes, Scenario},
    simulate::{is_recorded, simulate},
};

use crate::routes::lab::is_recording;

/// Up to four runs that share the faults of one. There are at least two, unless [`Self::new`]
/// received only one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lineup {
    title: String,
    runs: Vec<Scenario>,
    source: usize,
}

/// The minimum number of runs in a comparison.
const FEWEST_RUNS: usize = 2;

impl Lineup {
    /// Creates a lineup of at most [`MOST_RUNS`] runs that uses only the faults of run `source`.
    /// Returns `None` if `source` is out of range.
    pub fn new(mut runs: Vec<Scenario>, source: usize) -> Option<Self> {
        runs.truncate(MOST_RUNS);
        runs.get(source)?;
        for (place, run) in runs.iter_mut().enumerate() {
            if place != source {
                *run = undisturbed(run.draft())?;
            }
        }

        Some(Self { title: String::new(), runs, source })
    }

    /// Returns the title, which may be empty.
    pub fn title(&self) -> &str {
        &self.title
    }

    /// Sets the title.
    ///
    /// # Errors
    /// If it exceeds the length limit for a run's title.
    pub fn set_title(&mut self, title: &str) -> Result<(), InvalidNotes> {
        self.title = scenario::title(title)?;
        Ok(())
    }

    /// Returns whether two lineups are equal apart from their titles.
    pub fn plays_as(&self, other: &Self) -> bool {
        (&self.runs, self.source) == (&other.runs, other.source)
    }

    /// Returns the runs. Only [`Self::source`] includes the faults.
    pub fn runs(&self) -> &[Scenario] {
        &self.runs
    }

    /// Returns the index of the run that supplies the shared faults.
    pub const fn source(&self) -> usize {
        self.source
    }

    /// Returns the run that supplies the shared faults.
    pub fn faults_of(&self) -> &Scenario {
        &self.runs[self.source]
    }

    /// Returns run `place` with the shared faults applied.
    pub fn under(&self, place: usize) -> Under {
        if place == self.source {
            return Under::its_own(self.runs[place].clone());
        }
        Under::new(self.faults_of(), &self.runs[place])
            .unwrap_or_else(|_| unreachable!("faults that do not fit valid choices are left out"))
    }

    /// Returns whether any run is a recording.
    pub fn has_recording(&self) -> bool {
        self.runs.iter().any(is_recording)
    }

    /// Returns whether every recording covers the shared faults.
    pub fn is_recorded(&self) -> bool {
        !self.has_recording()
            || (0..self.runs.len()).all(|place| is_recorded(&self.under(place).scenario))
    }

    /// Returns whether there is only one run.
    pub const fn is_alone(&self) -> bool {
        self.runs.len() < FEWEST_RUNS
    }

    /// Returns whether a run can be added.
    pub const fn can_grow(&self) -> bool {
        self.runs.len() < MOST_RUNS
    }

    /// Returns whether a run can be removed.
    pub const fn can_shrink(&self) -> bool {
        self.runs.len() > FEWEST_RUNS
    }

    /// Adds an unused protocol of the same family or, failing that, a variant.
    pub fn add(&mut self) {
        let first = self.faults_of().clone();
        let family = first.info().family;
        let protocols: Vec<ProtocolId> =
            ProtocolId::all().filter(|it| it.info().family == family).collect();
        let plain = protocols.iter().filter_map(|it| it.info().variants.first());
        let variants = protocols.iter().flat_map(|it| it.info().variants);

        let added = plain.chain(variants).find_map(|variant| {
            let choices = undisturbed(as_variant(&first, variant.id)?)?;
            let alike =
                |run: &Scenario| (run.protocol, run.options) == (choices.protocol, choices.options);
            (!self.runs.iter().any(alike)).then_some(choices)
        });

        if self.can_grow() {
            self.runs.extend(added);
        }
    }

    /// Changes the variant of run `place`. Returns descriptions of the faults that were dropped.
    ///
    /// # Errors
    /// If the variant does not support the participants and votes.
    pub fn choose(&mut self, place: usize, variant: &str) -> Result<Vec<String>, Invalid> {
        let Some(choices) = as_variant(self.faults_of(), variant) else { return Ok(vec![]) };
        let under = Under::new(self.faults_of(), &choices)?;
        if place == self.source {
            return Ok(self.lead(place, under));
        }

        self.runs[place] = Draft { interventions: vec![], ..choices }.build()?;
        Ok(vec![])
    }

    /// Removes a run. Returns descriptions of the faults that were dropped.
    pub fn remove(&mut self, place: usize) -> Vec<String> {
        if !self.can_shrink() || place >= self.runs.len() {
            return vec![];
        }

        let mut lost = vec![];
        if place == self.source {
            let next = usize::from(place == 0);
            lost = self.lead(next, self.under(next));
        }

        self.runs.remove(place);
        self.source -= usize::from(self.source > place);
        lost
    }

    /// Propagates one run's edit, from `before` to `after`, to all runs. Returns the faults that
    /// were dropped.
    pub fn act(&mut self, place: usize, before: &Under, after: &Scenario) -> Vec<String> {
        if after.votes != before.scenario.votes {
            self.vote(after);
        }

        if place == self.source {
            self.runs[place] = after.clone();
            return vec![];
        }

        if let Some(run) = self.with_new_fault(after, before) {
            let was = core::mem::replace(&mut self.runs[self.source], run);
            // Keep the edit in the source run only if translating it back reproduces the edited
            // pane's run.
            if simulate(&self.under(place).scenario).digest() == simulate(after).digest() {
                return vec![];
            }
            self.runs[self.source] = was;
        }

        let faults = before.faults.clone();
        self.lead(place, Under { scenario: after.clone(), faults })
    }

    /// Copies the votes of one run to the others, where supported.
    fn vote(&mut self, of: &Scenario) {
        for run in &mut self.runs {
            let draft = Draft { votes: of.votes.clone(), ..run.draft() };
            if let Ok(voted) = draft.build() {
                *run = voted;
            }
        }
    }

    /// Returns the source run with the new fault of `after` added, if nothing else has changed.
    fn with_new_fault(&self, after: &Scenario, before: &Under) -> Option<Scenario> {
        let source = self.faults_of();
        if after.interventions == before.scenario.interventions {
            return Some(source.clone());
        }

        let old = &before.scenario.interventions;
        let new =
            old.iter().zip(&after.interventions).take_while(|(one, other)| one == other).count();
        if *after.interventions.get(new + 1..)? != old[new..] {
            return None;
        }

        let there = Under::new(after, source).ok()?;
        let place = there.faults.get(new)?.place.clone().ok()?;
        let mut draft = source.draft();
        draft.interventions.push(there.scenario.interventions.get(usize::from(place))?.clone());
        draft.build().ok()
    }

    /// Makes a run the source of the shared faults.
    fn lead(&mut self, place: usize, under: Under) -> Vec<String> {
        if place != self.source
            && let Some(run) = undisturbed(self.faults_of().draft())
        {
            self.runs[self.source] = run;
        }

        self.runs[place] = under.scenario;
        self.source = place;
        under.faults.into_iter().filter(|it| it.place.is_err()).map(|it| it.words).collect()
    }
}

/// Returns whether a run can be simulated with the faults of another, or with its own if there is
/// no other.
pub(super) fn is_recorded_under(run: &Scenario, faults_of: Option<&Scenario>) -> bool {
    if !is_recording(run) {
        return true;
    }
    let runs = faults_of.into_iter().chain([run]).cloned().collect();
    Lineup::new(runs, 0).is_some_and(|lineup| lineup.is_recorded())
}

/// Builds the scenario without its faults.
fn undisturbed(choices: Draft) -> Option<Scenario> {
    Draft { interventions: vec![], ..choices }.build().ok()
}
