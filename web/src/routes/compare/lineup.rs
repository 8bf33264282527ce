//! The runs in a comparison, and the faults that they share.

use std::ops::RangeInclusive;

use coordinator_engine::{
    registry::ProtocolId,
    scenario::{self, Draft, Invalid, InvalidNotes, Scenario},
    simulate::{edited, is_recorded},
    trace::Trace,
};
use coordinator_explain::compare::{FaultList, MOST_RUNS, Under, as_variant};
use coordinator_protocols::{num::bounded, protocol::WorkOutcome};

use super::origins::{self, MAX_ORIGINS};
use crate::routes::{
    lab::is_recording,
    variants::{offered, offered_for, with_mistake_of},
};

/// Up to four runs that share a list of faults. There are at least two, unless [`Self::new`]
/// received only one.
///
/// An edit drops the faults that no longer fit any run, and returns them. All runs are addressed
/// to the page.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Lineup {
    title: String,
    /// The settings of each run, without faults.
    runs: Vec<Scenario>,
    source: usize,
    faults: FaultList,
    /// Each run with the faults.
    translated: Vec<Under>,
    /// Whether a run is shown as it was given, and differs from its translation.
    is_exact: bool,
}

/// A fault that an edit has dropped.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Dropped {
    /// The run in which the fault was made, and its index among that run's interventions.
    pub(crate) origin: Scenario,
    pub(crate) place: usize,
}

/// The minimum number of runs in a comparison.
const FEWEST_RUNS: usize = 2;

impl Lineup {
    /// Creates a lineup of at most [`MOST_RUNS`] runs that uses only the faults of run `source`.
    /// Returns `None` if `source` is out of range.
    pub(crate) fn new(runs: Vec<Scenario>, source: usize) -> Option<Self> {
        let faults = FaultList::of(&runs.get(source)?.clone().for_page());
        Self::with_faults(runs, source, faults)
    }

    /// Like [`Self::new`], but with faults from other origins.
    pub(super) fn with_faults(
        runs: Vec<Scenario>,
        source: usize,
        faults: FaultList,
    ) -> Option<Self> {
        let runs = runs.into_iter().take(MOST_RUNS).map(|run| undisturbed(run.draft()));
        let runs: Vec<Scenario> = runs.collect::<Option<_>>()?;
        runs.get(source)?;

        let mut lineup = Self {
            title: String::new(),
            runs,
            source,
            faults,
            translated: vec![],
            is_exact: false,
        };
        lineup.translate();
        Some(lineup)
    }

    /// Shows the built-in runs as they are given, until the next edit.
    pub(super) fn keep_exact(&mut self, runs: &[Scenario]) {
        for (under, run) in self.translated.iter_mut().zip(runs) {
            if under.scenario != *run && run.program.is_none() {
                *under = listed_in(&run.clone().for_page(), &self.faults, under);
                self.is_exact = true;
            }
        }
    }

    pub(super) const fn is_exact(&self) -> bool {
        self.is_exact
    }

    /// Returns the title, which may be empty.
    pub(crate) fn title(&self) -> &str {
        &self.title
    }

    /// Sets the title.
    ///
    /// # Errors
    /// If it exceeds the length limit for a run's title.
    pub(crate) fn set_title(&mut self, title: &str) -> Result<(), InvalidNotes> {
        self.title = scenario::title(title)?;
        Ok(())
    }

    /// Returns whether two lineups are equal apart from their titles.
    pub(crate) fn plays_as(&self, other: &Self) -> bool {
        (&self.translated, self.source) == (&other.translated, other.source)
    }

    /// Returns the runs, without faults.
    pub(crate) fn runs(&self) -> &[Scenario] {
        &self.runs
    }

    /// Returns the index of the run that supplies the notes, and the settings of new runs.
    pub(crate) const fn source(&self) -> usize {
        self.source
    }

    /// Returns the run at [`Self::source`], with the faults that fit it.
    pub(crate) fn faults_of(&self) -> &Scenario {
        &self.translated[self.source].scenario
    }

    pub(super) const fn faults(&self) -> &FaultList {
        &self.faults
    }

    /// Returns run `place` with the shared faults applied.
    pub(crate) fn under(&self, place: usize) -> Under {
        self.translated[place].clone()
    }

    /// Returns the index of the run in which a fault was made, or else of the first that it fits.
    pub(crate) fn origin(&self, fault: usize) -> usize {
        let Some((origin, _)) = self.faults.origins().nth(fault) else { return self.source };
        let fitting = (0..self.runs.len()).filter(|place| self.fits(fault, *place));
        fitting
            .min_by_key(|place| !is_same_variant(&self.runs[*place], origin))
            .unwrap_or(self.source)
    }

    fn fits(&self, fault: usize, place: usize) -> bool {
        self.translated[place].faults[fault].place.is_ok()
    }

    /// Returns the numbers of participants that every run supports.
    pub(crate) fn sizes(&self) -> RangeInclusive<u8> {
        let size: u8 = bounded(self.runs[self.source].votes.len());
        let is_supported = |size: &u8| {
            self.runs.iter().all(|run| {
                let (least, greatest) = run.info().participants;
                (least..=greatest).contains(size)
                    && (run.info().check)(&run.options, *size).is_ok()
                    && !is_recording(run)
            })
        };

        let least = (1..size).rev().take_while(is_supported).last();
        let greatest = (size..=u8::MAX).take_while(is_supported).last();
        least.unwrap_or(size)..=greatest.unwrap_or(size)
    }

    /// Returns whether any run is a recording.
    pub(crate) fn has_recording(&self) -> bool {
        self.runs.iter().any(is_recording)
    }

    /// Returns whether every recording covers the shared faults.
    pub(crate) fn is_recorded(&self) -> bool {
        !self.has_recording() || self.translated.iter().all(|run| is_recorded(&run.scenario))
    }

    /// Returns whether there is only one run.
    pub(crate) const fn is_alone(&self) -> bool {
        self.runs.len() < FEWEST_RUNS
    }

    /// Returns whether a run can be added.
    pub(crate) const fn can_grow(&self) -> bool {
        self.runs.len() < MOST_RUNS
    }

    /// Returns whether a run can be removed.
    pub(crate) const fn can_shrink(&self) -> bool {
        self.runs.len() > FEWEST_RUNS
    }

    /// Adds an unused protocol of the same family or, failing that, a variant.
    pub(crate) fn add(&mut self) {
        let first = &self.runs[self.source];
        let family = first.info().family;
        let protocols: Vec<ProtocolId> =
            ProtocolId::all().filter(|it| it.info().family == family).collect();
        let plain = protocols.iter().filter_map(|protocol| offered(protocol.info()).next());
        let variants = protocols.iter().flat_map(|protocol| offered(protocol.info()));

        let added = plain.chain(variants).find_map(|variant| {
            let choices = undisturbed(as_variant(first, variant.id)?)?;
            let is_like = |run: &Scenario| {
                let own = run.info().variant_of(&run.options).id;
                let is_namesake = own != variant.id && offered_for(own) == variant.id;
                is_namesake || is_same_variant(run, &choices)
            };
            (!self.runs.iter().any(is_like)).then_some(choices)
        });

        if self.can_grow() {
            self.runs.extend(added);
            self.translate();
        }
    }

    /// Changes the variant of run `place`.
    ///
    /// # Errors
    /// If the variant does not support the participants and votes.
    pub(crate) fn choose(&mut self, place: usize, variant: &str) -> Result<Vec<Dropped>, Invalid> {
        let source = &self.runs[self.source];
        let Some(choices) = as_variant(source, variant) else { return Ok(vec![]) };
        let choices = with_mistake_of(&self.runs[place], choices);

        self.runs[place] = self.edited(self.source, |draft| *draft = choices)?;
        Ok(self.update())
    }

    /// Gives run `place` the options of `other`, and keeps the shared faults.
    pub(crate) fn take_options(
        &mut self,
        place: usize,
        other: &Draft,
    ) -> Result<Vec<Dropped>, Invalid> {
        self.runs[place] = self.edited(place, |draft| draft.options = other.options)?;
        Ok(self.update())
    }

    /// Removes a run. The faults that were made in it stay, if they fit another.
    pub(crate) fn remove(&mut self, place: usize) -> Vec<Dropped> {
        if !self.can_shrink() || place >= self.runs.len() {
            return vec![];
        }

        self.runs.remove(place);
        self.source = self.source.saturating_sub(usize::from(self.source >= place));
        self.update()
    }

    /// Gives every run this number of participants.
    pub(crate) fn resize(&mut self, size: u8) -> Result<Vec<Dropped>, Invalid> {
        let resize = |draft: &mut Draft| draft.votes.resize(size.into(), WorkOutcome::Done);
        let runs = (0..self.runs.len()).map(|place| self.edited(place, resize));

        self.runs = runs.collect::<Result<_, _>>()?;
        Ok(self.update())
    }

    /// Returns the settings of a run after an edit. Its notes may name events that only the faults
    /// cause, so the edit starts from the run with faults.
    fn edited(&self, place: usize, change: impl FnOnce(&mut Draft)) -> Result<Scenario, Invalid> {
        let mut draft = self.runs[place].draft();
        change(&mut draft);

        let draft = edited(&self.translated[place].scenario, |own| *own = draft).draft;
        Draft { interventions: vec![], ..draft }.build()
    }

    /// Sets the vote of the nth participant or service in every run. A run that has no such vote
    /// gets YES.
    pub(crate) fn vote(&mut self, nth: usize, vote: WorkOutcome) -> Vec<Dropped> {
        for run in &mut self.runs {
            let with_vote = |vote| {
                let mut draft = run.draft();
                *draft.votes.get_mut(nth)? = vote;
                draft.build().ok()
            };
            if let Some(voted) = with_vote(vote).or_else(|| with_vote(WorkOutcome::Done)) {
                *run = voted;
            }
        }
        self.update()
    }

    /// Shares the fault that was just made in run `place`, and changed it from `before` to `after`.
    ///
    /// # Errors
    /// Returns the reason if the comparison has no room for another fault.
    pub(crate) fn act(
        &mut self,
        place: usize,
        before: &Trace,
        after: &Trace,
    ) -> Result<Vec<Dropped>, String> {
        // The runs are the same up to the new fault.
        let made = |trace: &Trace, step: usize| {
            let place = usize::from(trace.steps.get(step)?.intervention?);
            Some((place, trace.scenario.interventions[place].fault))
        };
        let new = (0..after.steps.len()).find_map(|step| {
            let (new, fault) = made(after, step)?;
            made(before, step).is_none_or(|(_, old)| old != fault).then_some((step, new))
        });
        let Some((step, new)) = new else { return Ok(vec![]) };

        // It follows the earlier faults of this run, and those that only other runs have had by then.
        let listed = &self.translated[place].faults;
        let earlier: Vec<u16> =
            before.steps.iter().take(step).filter_map(|it| it.intervention).collect();
        let last = listed
            .iter()
            .rposition(|fault| fault.place.as_ref().is_ok_and(|place| earlier.contains(place)));
        let is_later = |index: &usize| {
            self.fits(*index, place) || self.faults.time_of(*index) > Some(after.steps[step].at)
        };
        let index = (last.map_or(0, |last| last + 1)..listed.len()).find(is_later);

        let mut faults = self.faults.clone();
        faults.insert(index.unwrap_or(listed.len()), &after.scenario.clone().for_page(), new)?;
        if origins::count(&faults) > MAX_ORIGINS {
            return Err(format!("at most {MAX_ORIGINS} faults can be added to a comparison"));
        }

        self.faults = faults;
        Ok(self.update())
    }

    /// Removes a fault from every run.
    pub(crate) fn remove_fault(&mut self, index: usize) -> Vec<Dropped> {
        self.faults.remove(index);
        self.update()
    }

    /// Replaces run `place`. If it has other faults than before, they replace the shared ones.
    pub(crate) fn replace(&mut self, place: usize, run: &Scenario) -> Vec<Dropped> {
        let Some(calm) = undisturbed(run.draft()) else { return vec![] };
        self.runs[place] = calm;

        let old = &self.translated[place];
        if run.interventions == old.scenario.interventions {
            return self.update();
        }

        let unfit = (0..old.faults.len()).filter(|index| !self.fits(*index, place));
        let lost = unfit.filter_map(|index| self.dropped(index)).collect();
        self.faults = FaultList::of(&run.clone().for_page());
        self.translate();
        lost
    }

    /// Translates the faults again, and drops those that fit no run.
    fn update(&mut self) -> Vec<Dropped> {
        self.translate();

        let mut lost = vec![];
        let count = self.faults.origins().len();
        for index in (0..count).rev() {
            if !(0..self.runs.len()).any(|place| self.fits(index, place)) {
                lost.splice(0..0, self.dropped(index));
                self.faults.remove(index);
            }
        }

        if !lost.is_empty() {
            self.translate();
        }
        lost
    }

    fn dropped(&self, index: usize) -> Option<Dropped> {
        let (origin, place) = self.faults.origins().nth(index)?;
        Some(Dropped { origin: origin.clone(), place })
    }

    fn translate(&mut self) {
        let translated = self.runs.iter().map(|run| {
            self.faults.applied_to(run).expect("faults that do not fit a valid run are left out")
        });
        self.translated = translated.collect();
        self.is_exact = false;
    }
}

/// Finds the shared faults among a run's own.
fn listed_in(run: &Scenario, shared: &FaultList, translated: &Under) -> Under {
    // Other options can renumber the processes, but their names stay.
    let target = |run: &Scenario, place: usize| {
        let (fault, setup) = (run.interventions[place].fault, run.setup());
        let name = |process| setup.name(process).to_owned();
        let ends = fault.message().map(|sent| [sent.from, sent.to].map(name));
        (fault.kind(), fault.process().copied().map(name), ends)
    };
    let own = Under::its_own(run.clone());
    let mut unlisted: Vec<_> = FaultList::of(run).origins().map(|(_, place)| place).collect();

    let mut faults = translated.faults.clone();
    for (listed, (origin, place)) in faults.iter_mut().zip(shared.origins()) {
        let wanted = target(origin, place);
        if let Some(found) = unlisted.iter().position(|own| target(run, *own) == wanted) {
            listed.clone_from(&own.faults[unlisted.remove(found)]);
        } else if listed.place.is_ok() {
            listed.place = Err("the moment of a fault does not occur under these rules".into());
        }
    }
    Under { faults, ..own }
}

fn is_same_variant(one: &Scenario, other: &Scenario) -> bool {
    (one.protocol, one.options) == (other.protocol, other.options)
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
    Draft { interventions: vec![], ..choices }.build().ok().map(Scenario::for_page)
}
