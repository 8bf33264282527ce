//! The faults that the runs of a comparison share.

use alloc::{format, string::String, sync::Arc, vec, vec::Vec};

use coordinator_engine::{
    analysis::narrate,
    scenario::{Draft, Intervention, Invalid, MAX_INTERVENTIONS, Notes, Scenario},
    simulate::{Translation, canonical, in_order_of_time, played, simulate_patiently, step_of},
    trace::{Tick, Trace},
};
use coordinator_protocols::num::bounded;

use super::{ListedFault, Under, absence};

/// A list of faults, each with its *origin*: the run in which it was made.
///
/// Every fault is translated from its origin, in the order of the list. A fault that does not fit a
/// run therefore has no effect on that run, or on the translation of the other faults.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FaultList {
    faults: Vec<SharedFault>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct SharedFault {
    origin: Arc<Origin>,
    /// The index among the origin's interventions.
    place: usize,
}

#[derive(Debug, PartialEq, Eq)]
struct Origin {
    trace: Trace,
    /// The same run, in the spelling from which it is translated.
    canonical: Trace,
}

impl Origin {
    fn new(scenario: &Scenario) -> Arc<Self> {
        let trace = played(scenario);
        Arc::new(Self { canonical: canonical(&trace), trace })
    }

    /// Returns whether a run differs from this one at most in its faults, notes and patience.
    fn has_settings_of(&self, run: &Draft) -> bool {
        let own = &self.trace.scenario;
        let interventions = own.interventions.clone();
        let mut other = Draft { interventions, notes: Notes::default(), ..run.clone() };
        other.environment.patience_ticks = own.environment.patience_ticks;
        other == **own
    }
}

impl FaultList {
    /// Returns the interventions of a scenario, in the order in which they happen.
    pub fn of(scenario: &Scenario) -> Self {
        let origin = Origin::new(&without_notes(scenario));
        let places = in_order_of_time(&origin.trace).into_iter();
        Self { faults: places.map(|place| SharedFault { origin: origin.clone(), place }).collect() }
    }

    /// Returns the origin of each fault, and the fault's index among its interventions.
    pub fn origins(&self) -> impl ExactSizeIterator<Item = (&Scenario, usize)> {
        self.faults.iter().map(|fault| (&fault.origin.trace.scenario, fault.place))
    }

    /// Returns the time at which a fault happens in its origin.
    pub fn time_of(&self, index: usize) -> Option<Tick> {
        let SharedFault { origin, place } = self.faults.get(index)?;
        Some(origin.trace.at(step_of(&origin.trace, *place)? + 1))
    }

    /// Inserts the intervention at index `place` of `origin` before the fault at `index`, or at the
    /// end if there is none.
    ///
    /// # Errors
    /// Returns the reason if `origin` has no such intervention, or the list already has
    /// [`MAX_INTERVENTIONS`] faults.
    pub fn insert(&mut self, index: usize, origin: &Scenario, place: usize) -> Result<(), String> {
        if place >= origin.interventions.len() {
            return Err("the run has no such fault".into());
        }
        if self.faults.len() == MAX_INTERVENTIONS {
            return Err(format!("a comparison has at most {MAX_INTERVENTIONS} faults"));
        }

        let origin = &without_notes(origin);
        let known = self.faults.iter().find(|fault| fault.origin.trace.scenario == *origin);
        let origin = known.map_or_else(|| Origin::new(origin), |fault| fault.origin.clone());
        self.faults.insert(index.min(self.faults.len()), SharedFault { origin, place });
        Ok(())
    }

    /// Removes the fault at `index`, if there is one.
    pub fn remove(&mut self, index: usize) {
        if index < self.faults.len() {
            self.faults.remove(index);
        }
    }

    /// Creates a run from `choices`, with these faults in place of its own.
    ///
    /// # Errors
    /// If `choices` is not a valid scenario.
    pub fn applied_to(&self, choices: &Draft) -> Result<Under, Invalid> {
        let calm = Draft { interventions: vec![], ..choices.clone() }.build()?;
        if let Some(under) = self.as_origin(&calm, &vec![Ok(0); self.faults.len()]) {
            return Ok(under);
        }

        let mut translation = Translation::new(&calm, self.faults.len());
        let places = self.add_to(&mut translation, &calm);
        if let Some(under) = self.as_origin(&calm, &places) {
            return Ok(under);
        }

        // A run that stopped just before a retry would seem to fail the test.
        let mut scenario = translation.draft().build()?;
        if !scenario.is_undisturbed() && scenario.setup().is_built_in() {
            scenario = simulate_patiently(&scenario).0.scenario;
        }
        Ok(self.listed(scenario, places))
    }

    /// Adds every fault that happens to a translation, and returns their places.
    fn add_to(&self, translation: &mut Translation, calm: &Scenario) -> Vec<Place> {
        let slots = || self.faults.iter().enumerate();
        let mut added: Vec<_> =
            slots().map(|(slot, fault)| fault.add_to(translation, slot, calm)).collect();

        // A later fault may have prevented an earlier one.
        for (slot, fault) in slots() {
            if added[slot].is_ok() {
                added[slot] = fault.confirm(translation, slot, calm);
            }
        }

        let place = |slot| bounded(translation.place_of(slot));
        added.into_iter().enumerate().map(|(slot, added)| added.map(|()| place(slot))).collect()
    }

    /// Returns an origin unchanged, if it has the settings of `calm`, all its faults are listed,
    /// and no other fault has a place.
    fn as_origin(&self, calm: &Scenario, places: &[Place]) -> Option<Under> {
        let first = places.iter().position(Result::is_ok).unwrap_or(0);
        let origin = &self.faults.get(first).filter(|it| it.origin.has_settings_of(calm))?.origin;
        let own = &origin.trace.scenario;

        let places = self.faults.iter().zip(places).map(|(fault, place)| match place {
            _ if fault.origin.trace.scenario == *own => Some(Ok(bounded(fault.place))),
            Ok(_) => None,
            Err(why) => Some(Err(why.clone())),
        });
        let places: Vec<Place> = places.collect::<Option<_>>()?;
        let is_whole =
            (0..own.interventions.len()).all(|place| places.contains(&Ok(bounded(place))));
        if !is_whole {
            return None;
        }

        let mut draft = Draft { interventions: own.interventions.clone(), ..calm.draft() };
        let patience = &mut draft.environment.patience_ticks;
        *patience = own.environment.patience_ticks.max(*patience);
        Some(self.listed(draft.build().ok()?, places))
    }

    /// Describes each fault in the words of `scenario`, or of its origin if it has no place there.
    fn listed(&self, scenario: Scenario, places: Vec<Place>) -> Under {
        let setup = scenario.setup();
        let describe = |(fault, place): (&SharedFault, Place)| {
            let origin = &fault.origin.canonical;
            let words = match place {
                Ok(place) => {
                    let translated = &scenario.interventions[usize::from(place)];
                    narrate::shown_intervention(&setup, scenario.info(), translated)
                }
                Err(_) => {
                    narrate::shown_intervention(&origin.setup, origin.scenario.info(), fault.own())
                }
            };
            ListedFault { words, nature: fault.own().fault.nature(), place }
        };

        Under { faults: self.faults.iter().zip(places).map(describe).collect(), scenario }
    }
}

fn without_notes(scenario: &Scenario) -> Scenario {
    Draft { notes: Notes::default(), ..scenario.draft() }.build().expect("notes are optional")
}

/// See [`ListedFault::place`].
type Place = Result<u16, String>;

impl SharedFault {
    fn own(&self) -> &Intervention {
        &self.origin.canonical.scenario.interventions[self.place]
    }

    fn add_to(
        &self,
        translation: &mut Translation,
        slot: usize,
        calm: &Scenario,
    ) -> Result<(), String> {
        let Self { origin, place } = self;
        if origin.has_settings_of(calm) && translation.add_unchanged(slot, &origin.trace, *place) {
            return Ok(());
        }

        let setup = &origin.trace.setup;
        let added = translation.add(slot, &origin.canonical, *place);
        added.map_err(|why| absence::no_place(setup, calm, &why))?;
        self.confirm(translation, slot, calm)
    }

    /// Removes the fault from its slot if it does not happen, and returns the reason.
    fn confirm(
        &self,
        translation: &mut Translation,
        slot: usize,
        calm: &Scenario,
    ) -> Result<(), String> {
        // A recording may lack the replies that lead to a fault, until it is recorded with it.
        if calm.setup().is_built_in()
            && let Some(why) = translation.remove_if_refused(slot)
        {
            return Err(absence::refused(&self.origin.trace.setup, &self.own().fault, calm, why));
        }
        Ok(())
    }
}
