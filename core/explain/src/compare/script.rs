//! Applies the faults of one run to another, and reports which of them occur.

use alloc::{
    format,
    string::{String, ToString},
    vec::Vec,
};

use coordinator_engine::{
    analysis::narrate,
    fault::{Fault, Nature},
    registry::ProtocolId,
    scenario::{Draft, Invalid, Scenario},
    simulate::{Edited, edited},
    trace::{Tick, Trace},
};
use coordinator_protocols::{num::bounded, protocol::WorkOutcome};

use super::{FaultList, absence};

/// An entry of the fault list, translated to one of the compared runs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ListedFault {
    /// A description of the trigger and fault. It uses this run's names, or the original run's if
    /// the fault does not apply.
    pub words: String,
    /// Whether this is a fault, a repair or a reordering.
    pub nature: Nature,
    /// The index among the run's interventions, or a clause explaining why the fault does not
    /// apply.
    pub place: Result<u16, String>,
}

/// A scenario together with the fault list that was applied to it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Under {
    /// The scenario to simulate.
    pub scenario: Scenario,
    /// The fault list, translated to this run.
    pub faults: Vec<ListedFault>,
}

impl Under {
    /// Wraps a scenario, using its own interventions as the fault list.
    pub fn its_own(scenario: Scenario) -> Self {
        let faults = (0..).zip(interventions(&scenario)).zip(&scenario.interventions);
        let faults = faults.map(|((place, words), it)| {
            let nature = it.fault.nature();
            ListedFault { words, nature, place: Ok(place) }
        });
        Self { faults: faults.collect(), scenario }
    }

    /// Creates a run from `choices`, replacing its faults with those of `faults_of`.
    ///
    /// A translated scenario lists its faults in the order in which they happened. That of a
    /// built-in protocol omits those that do not happen, and gets enough patience to reach its end.
    ///
    /// # Errors
    /// If `choices` is not a valid scenario.
    pub fn new(faults_of: &Scenario, choices: &Draft) -> Result<Self, Invalid> {
        // Notes and a slow participant name processes too.
        let mut choices = choices.clone();
        if !choices.notes.list.is_empty() || choices.environment.slow.is_some() {
            choices = edited(faults_of, |draft| *draft = choices).draft;
        }

        let list = FaultList::of(faults_of);
        let Self { scenario, faults: by_time } = list.applied_to(&choices)?;

        let mut faults = by_time.clone();
        for ((_, place), fault) in list.origins().zip(by_time) {
            faults[place] = fault;
        }
        Ok(Self { scenario, faults })
    }

    /// Translates the interventions of `origin` from index `first` on, and lists them after this
    /// run's faults.
    ///
    /// # Errors
    /// Returns the reason if the run has no room for them.
    pub fn with_added(&self, origin: &Scenario, first: usize) -> Result<Self, String> {
        let own = self.scenario.interventions.len();
        let mut list = FaultList::of(&self.scenario);
        // The number of each entry of `list`: the run's interventions, and then the added ones.
        let mut numbers: Vec<usize> = list.origins().map(|(_, place)| place).collect();

        let added = FaultList::of(origin);
        for (nth, (_, place)) in added.origins().enumerate().filter(|(_, it)| it.1 >= first) {
            let time = added.time_of(nth);
            let later = (0..numbers.len()).find(|it| time.is_some() && list.time_of(*it) > time);
            let index = later.unwrap_or(numbers.len());
            list.insert(index, origin, place)?;
            numbers.insert(index, own + place - first);
        }

        let Self { scenario, faults: by_time } =
            list.applied_to(&self.scenario).map_err(|why| why.to_string())?;
        let mut numbered: Vec<_> = numbers.into_iter().zip(by_time).collect();
        numbered.sort_by_key(|(number, _)| *number);

        let kept = self.faults.iter().map(|fault| match fault.place {
            Ok(place) => &numbered[usize::from(place)].1,
            Err(_) => fault,
        });
        let faults = kept.chain(numbered[own..].iter().map(|(_, fault)| fault)).cloned().collect();
        Ok(Self { scenario, faults })
    }
}

/// Switches a draft to the protocol or variant `id`, keeping the participants, votes, initiator,
/// environment and seed where possible. Other options are reset. Returns `None` if the variant is
/// unknown.
pub fn as_variant(run: &Draft, id: &str) -> Option<Draft> {
    let (protocol, variant) = ProtocolId::variant(id)?;
    let info = protocol.info();
    let carried = run.carried_to(protocol);
    let mut options = carried.options;
    for (id, value) in variant.set {
        if let Some(place) = info.option(id) {
            options.set(place, *value);
        }
    }
    // F sets the number of replicated leaders, which the run's faults may name.
    let places_leaders = variant.set.iter().any(|(id, _)| *id == "machines");
    if places_leaders
        && run.protocol == protocol
        && let Some(faults) = info.option("faults")
    {
        options.set(faults, run.options.get(faults));
    }
    if (info.check)(&options, bounded(carried.votes.len())).is_err() {
        options = info.options_of(variant);
    }
    let draft = if run.protocol == protocol { run.clone() } else { carried };
    Some(Draft { options, ..draft })
}

/// Returns a run with one participant for each of `votes`, and its faults translated by [`edited`].
///
/// # Errors
/// Returns the reason if the votes are invalid, or the new run has no place for a fault or for the
/// slow participant.
pub fn resized(run: &Scenario, votes: &[WorkOutcome]) -> Result<Scenario, String> {
    let Edited { mut draft, left_out } = edited(run, |draft| draft.votes = votes.to_vec());
    draft.environment.slow = run.environment.slow;
    let scenario = draft.build().map_err(|why| why.to_string())?;

    let Some(lost) = left_out.first() else { return Ok(scenario) };
    let setup = run.setup();
    let fault = narrate::intervention(&setup, run.info(), &lost.intervention);
    let why = absence::no_place(&setup, &scenario, &lost.why);
    Err(format!("cannot keep `{fault}` at this size, where {why}: use more participants"))
}

fn interventions(scenario: &Scenario) -> Vec<String> {
    let (setup, info) = (scenario.setup(), scenario.info());
    let phrase = |it| narrate::shown_intervention(&setup, info, it);
    scenario.interventions.iter().map(phrase).collect()
}

/// One of the runs that are compared.
#[derive(Clone, Copy, Debug)]
pub struct Side<'a> {
    /// The trace of the run.
    pub trace: &'a Trace,
    /// The fault list, translated to this run.
    pub faults: &'a [ListedFault],
}

/// The result of applying a fault to one run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FaultFate {
    /// The fault occurs in this step.
    Happens(u32),
    /// The fault does not occur. Contains a clause that explains why.
    Absent(String),
}

impl Side<'_> {
    /// Returns the result of each fault in the list.
    pub fn fates(self) -> Vec<FaultFate> {
        self.faults.iter().map(|fault| self.fate(fault)).collect()
    }

    /// Returns a clause that says why this run is not the same test as `other`, such as
    /// `2PC has no acceptors`. Returns `None` if it has every fault, repair, refusal and failing
    /// step that `other` has. Both runs must have the same fault list. [`unequal_tests`] also
    /// compares the order of the faults.
    pub fn difference_from(self, other: Side<'_>) -> Option<String> {
        let mut places = 0..other.trace.scenario.votes.len();
        self.lacking_fault(other).or_else(|| places.find_map(|nth| self.lacking_vote(other, nth)))
    }

    /// Returns a clause that says why this run lacks a fault or a repair that `other` has.
    pub fn lacking_fault(self, other: Side<'_>) -> Option<String> {
        let mut faults = self.faults.iter().zip(other.faults);
        faults.find_map(|(own, theirs)| {
            let FaultFate::Happens(step) = other.fate(theirs) else { return None };
            let theirs = other.fault_in(step).filter(is_part_of_test)?;
            match self.fate(own) {
                FaultFate::Absent(why) => Some(why),
                FaultFate::Happens(step) => absence::other_machines(
                    (self.trace, self.fault_in(step)?),
                    (other.trace, theirs),
                ),
            }
        })
    }

    fn fault_in(self, step: u32) -> Option<Fault> {
        let place = self.trace.steps.get(step as usize)?.intervention?;
        Some(self.trace.scenario.interventions.get(usize::from(place))?.fault)
    }

    /// Returns a clause that says that the nth participant refuses or fails only in `other`.
    pub fn lacking_vote(self, other: Side<'_>, nth: usize) -> Option<String> {
        let (run, Trace { setup, scenario, .. }) = (&self.trace.scenario, other.trace);
        let (id, vote) = setup.workers().into_iter().zip(&scenario.votes).nth(nth)?;
        let verb = match vote {
            WorkOutcome::Refused => "refuse",
            WorkOutcome::Failed => "fail",
            WorkOutcome::Done | WorkOutcome::ReadOnly => return None,
        };
        (run.votes.get(nth) != Some(vote)).then(|| {
            format!("{} does not {verb} in {}", setup.display_name(id), absence::name(run))
        })
    }

    /// Returns the moment of each listed fault that happens and is part of the test.
    fn moments(self) -> Vec<Option<Moment>> {
        let moment = |fault| {
            let FaultFate::Happens(step) = self.fate(fault) else { return None };
            self.fault_in(step).filter(is_part_of_test)?;
            Some(Moment { step, tick: self.trace.at(step + 1) })
        };
        self.faults.iter().map(moment).collect()
    }

    fn fate(self, fault: &ListedFault) -> FaultFate {
        let trace = self.trace;
        let place = match &fault.place {
            Ok(place) => *place,
            Err(why) => return FaultFate::Absent(why.clone()),
        };

        let step = (0..).zip(&trace.steps).find(|(_, step)| step.intervention == Some(place));
        if let Some((step, _)) = step {
            return FaultFate::Happens(step);
        }

        let refused = trace.refused.iter().find(|it| it.intervention == place);
        let why = refused.map(|it| it.why.words(&trace.setup));
        FaultFate::Absent(why.unwrap_or_else(|| "the run ends before this point".into()))
    }
}

/// Returns, for each run, a clause that says why it is not the same test as the others, if it is not.
///
/// Such a run [lacks something](Side::difference_from) that another has, or has two faults in
/// another order than the run at index `source`. If that run lacks one of the two, the first run
/// with both sets their order. All runs must have the same fault list.
pub fn unequal_tests(sides: &[Side<'_>], source: usize) -> Vec<Option<String>> {
    let moments: Vec<_> = sides.iter().map(|side| side.moments()).collect();
    let references: Vec<_> =
        moments.get(source).into_iter().chain(&moments).map(Vec::as_slice).collect();

    let reasons = sides.iter().zip(&moments).map(|(side, own)| {
        sides.iter().find_map(|other| side.difference_from(*other)).or_else(|| {
            let name = absence::name(&side.trace.scenario);
            is_reordered(own, &references)
                .then(|| format!("the faults happen in another order in {name}"))
        })
    });
    reasons.collect()
}

/// The step and the time of a fault.
#[derive(Clone, Copy)]
struct Moment {
    step: u32,
    tick: Tick,
}

/// Returns whether two faults have another order than in the first reference that has both. Faults
/// that share a tick in both runs have no order.
fn is_reordered(own: &[Option<Moment>], references: &[&[Option<Moment>]]) -> bool {
    let mut pairs = (0..own.len()).flat_map(|second| (0..second).map(move |first| (first, second)));
    pairs.any(|(first, second)| {
        let both = |run: &[Option<Moment>]| run.get(first)?.zip(*run.get(second)?);
        let expected = references.iter().copied().find_map(both);

        both(own).zip(expected).is_some_and(|(here, there)| {
            let is_simultaneous = here.0.tick == here.1.tick && there.0.tick == there.1.tick;
            !is_simultaneous && (here.0.step < here.1.step) != (there.0.step < there.1.step)
        })
    })
}

/// Returns whether an intervention does more than choose among events that are due anyway.
fn is_part_of_test(fault: &Fault) -> bool {
    fault.nature() != Nature::Order || matches!(fault, Fault::Delay { .. } | Fault::Fire { .. })
}

#[cfg(test)]
mod tests {
    use alloc::vec;

    use coordinator_engine::{
        scenario::{LIBRARY, entry},
        simulate::simulate,
    };

    use super::*;

    /// Absent if the variant does not go with the run's participants.
    fn under(run: &str, variant: &str) -> Option<Under> {
        let run = entry(run).expect("it is in the library").scenario();
        Under::new(&run, &as_variant(&run, variant).expect("it is in the registry")).ok()
    }

    fn fates(under: &Under) -> Vec<FaultFate> {
        Side { trace: &simulate(&under.scenario), faults: &under.faults }.fates()
    }

    #[test]
    fn the_coordinator_of_one_is_the_leader_of_the_other() {
        let paxos = under("2pc-coordinator-recovers", "paxos-commit").expect("it goes");
        let words: Vec<&str> = paxos.faults.iter().map(|it| it.words.as_str()).collect();
        assert_eq!(words[1], "at tick 200: recover L");
    }

    #[test]
    fn a_crash_once_the_votes_are_in_is_one_in_every_protocol() {
        for (variant, words) in [
            ("3pc", "just after C receives its 3rd vote: crash C"),
            ("paxos-commit", "just after a1 receives its 3rd vote: crash L"),
            // Its first log write comes before the votes.
            ("2pc-pc", "just before C's 2nd log write: crash C"),
            ("2pc-pa", "just before C's 1st log write: crash C"),
        ] {
            let under = under("2pc-coordinator-crash", variant).expect("it goes");
            assert_eq!(under.faults[0].words, words);
            assert!(matches!(fates(&under)[..], [FaultFate::Happens(_)]), "{variant}");
        }
    }

    #[test]
    fn a_log_write_is_the_one_of_the_same_purpose() {
        for (run, variant, words) in [
            ("2pc-partition", "2pc-pc", "just after C's 2nd log write: "),
            ("2pc-write-fails", "2pc-pc", "just before C's 2nd log write: "),
            ("course-19-2-2-as-taught", "3pc", "just before C's 1st log write: "),
            ("course-19-2-2", "3pc-course", "just before C's 2nd log write: "),
        ] {
            let under = under(run, variant).expect("it goes");
            let told = under.faults.iter().find(|it| it.words.contains("log write"));
            let told = told.expect("it waits for a write");
            assert!(told.words.starts_with(words), "{run} under {variant}: {}", told.words);
        }
    }

    #[test]
    fn a_crash_after_the_votes_survives_the_way_there_and_back() {
        let paxos = under("2pc-coordinator-crash", "paxos-commit").expect("it goes").scenario;
        let back = Under::new(&paxos, &as_variant(&paxos, "2pc").expect("it is in the registry"));
        let back = back.expect("it goes");
        assert_eq!(back.faults[0].words, "just after C receives its 3rd vote: crash C");
        assert!(matches!(fates(&back)[..], [FaultFate::Happens(_)]));
    }

    #[test]
    fn a_fault_without_a_place_says_why() {
        let saga = under("2pc-coordinator-recovers", "saga-choreographed").expect("it goes");
        assert_eq!(saga.scenario.interventions, []);
        let why = "Saga (choreographed) has no coordinator";
        let absent = FaultFate::Absent(why.into());
        assert_eq!(fates(&saga), vec![absent.clone(), absent]);
        assert_eq!(saga.faults[0].words, "just before C's 1st log write: crash C");
    }

    #[test]
    #[ignore = "long: `cargo xtask test --all` runs it"]
    fn every_fault_of_the_library_is_told_under_every_variant_of_its_protocol() {
        for entry in LIBRARY {
            let run = entry.scenario();
            if run.program.is_some() {
                continue;
            }
            for variant in run.info().variants {
                let Some(under) = under(entry.id, variant.id) else { continue };
                assert_eq!(
                    under.faults.len(),
                    run.interventions.len(),
                    "{} {}",
                    entry.id,
                    variant.id
                );
                let placed = under.faults.iter().filter(|it| it.place.is_ok()).count();
                assert_eq!(
                    placed,
                    under.scenario.interventions.len(),
                    "{} {}",
                    entry.id,
                    variant.id
                );
            }
        }
    }
}
