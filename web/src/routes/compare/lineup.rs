//! The runs in a comparison, one of which supplies the shared fault list.

use coordinator_core::{
    compare::{MOST_RUNS, Under, as_variant},
    protocols::ProtocolId,
    scenario::{self, Draft, Invalid, InvalidNotes, Scenario},
    simulate::simulate,
};

/// Up to four runs under the faults of one of them. There are two at least, unless [`Self::new`] was given one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lineup {
    title: String,
    runs: Vec<Scenario>,
    source: usize,
}

/// How many runs there are at least where one is compared with others.
const FEWEST_RUNS: usize = 2;

impl Lineup {
    /// Runs under the faults of the one at a place; those of the others do not count. No more than [`MOST_RUNS`]
    /// are taken. Absent if there is no run at that place.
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

    /// What its author calls it; empty if it has no title.
    pub fn title(&self) -> &str {
        &self.title
    }

    /// Gives it a title, which is as long as that of a run at most.
    ///
    /// # Errors
    /// If it is longer.
    pub fn set_title(&mut self, title: &str) -> Result<(), InvalidNotes> {
        self.title = scenario::title(title)?;
        Ok(())
    }

    /// Whether the same is played in another one, whatever that is called.
    pub fn plays_as(&self, other: &Self) -> bool {
        (&self.runs, self.source) == (&other.runs, other.source)
    }

    /// The runs; only [`Self::source`] has its faults.
    pub fn runs(&self) -> &[Scenario] {
        &self.runs
    }

    /// The place of the run whose faults all have.
    pub const fn source(&self) -> usize {
        self.source
    }

    /// The run whose faults all have.
    pub fn faults_of(&self) -> &Scenario {
        &self.runs[self.source]
    }

    /// A run with the faults that it has from the source.
    pub fn under(&self, place: usize) -> Under {
        if place == self.source {
            return Under::its_own(self.runs[place].clone());
        }
        Under::new(self.faults_of(), &self.runs[place])
            .unwrap_or_else(|_| unreachable!("faults that do not fit valid choices are left out"))
    }

    /// Whether there is only one run.
    pub const fn is_alone(&self) -> bool {
        self.runs.len() < FEWEST_RUNS
    }

    /// Whether another run has room.
    pub const fn can_grow(&self) -> bool {
        self.runs.len() < MOST_RUNS
    }

    /// Whether a run can be left out.
    pub const fn can_shrink(&self) -> bool {
        self.runs.len() > FEWEST_RUNS
    }

    /// Adds a protocol of the same family that is not there yet, else a variant.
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

    /// Plays another variant at a place. Returns the faults that are lost by it, a phrase each.
    ///
    /// # Errors
    /// If the variant does not go with the participants and votes.
    pub fn choose(&mut self, place: usize, variant: &str) -> Result<Vec<String>, Invalid> {
        let Some(choices) = as_variant(self.faults_of(), variant) else { return Ok(vec![]) };
        let under = Under::new(self.faults_of(), &choices)?;
        if place == self.source {
            return Ok(self.lead(place, under));
        }
        self.runs[place] = Draft { interventions: vec![], ..choices }.build()?;
        Ok(vec![])
    }

    /// Leaves a run out. Returns the faults that are lost by it, a phrase each.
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

    /// Gives all runs what was done in one, which was `before` and is `after`. Returns the faults that are lost by it.
    pub fn act(&mut self, place: usize, before: &Under, after: &Scenario) -> Vec<String> {
        if after.votes != before.scenario.votes {
            self.vote(after);
        }
        if place == self.source {
            self.runs[place] = after.clone();
            return vec![];
        }
        if let Some(run) = self.with_last_of(after, before) {
            let was = core::mem::replace(&mut self.runs[self.source], run);
            // What was done must be there where it was done.
            if simulate(&self.under(place).scenario).digest() == simulate(after).digest() {
                return vec![];
            }
            self.runs[self.source] = was;
        }
        let faults = before.faults.clone();
        self.lead(place, Under { scenario: after.clone(), faults })
    }

    /// Gives every run the votes of one, where it knows such.
    fn vote(&mut self, of: &Scenario) {
        for run in &mut self.runs {
            let draft = Draft { votes: of.votes.clone(), ..run.draft() };
            if let Ok(voted) = draft.build() {
                *run = voted;
            }
        }
    }

    /// The source with the last fault of another run, if the other has no more than that one more than before.
    fn with_last_of(&self, after: &Scenario, before: &Under) -> Option<Scenario> {
        let source = self.faults_of();
        if after.interventions == before.scenario.interventions {
            return Some(source.clone());
        }
        let (_, rest) = after.interventions.split_last()?;
        if *rest != before.scenario.interventions {
            return None;
        }
        let there = Under::new(after, source).ok()?;
        let place = there.faults.last()?.place.clone().ok()?;
        let mut draft = source.draft();
        draft.interventions.push(there.scenario.interventions.get(usize::from(place))?.clone());
        draft.build().ok()
    }

    /// Makes a run the one whose faults all have.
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

/// The choices without a fault.
fn undisturbed(choices: Draft) -> Option<Scenario> {
    Draft { interventions: vec![], ..choices }.build().ok()
}
