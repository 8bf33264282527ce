//! Applies the faults of one run to another, and reports which of them occur.

use alloc::{format, string::String, vec::Vec};

use super::{FaultList, absence};
use crate::{
    analysis::narrate,
    fault::{Fault, Nature},
    num::bounded,
    protocol::WorkOutcome,
    protocols::ProtocolId,
    scenario::{Draft, Invalid, Scenario},
    simulate::edited,
    trace::Trace,
};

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
    if (info.check)(&options, bounded(carried.votes.len())).is_err() {
        options = info.options_of(variant);
    }
    let draft = if run.protocol == protocol { run.clone() } else { carried };
    Some(Draft { options, ..draft })
}

fn interventions(scenario: &Scenario) -> Vec<String> {
    let (setup, info) = (scenario.setup(), scenario.info());
    let phrase = |it| narrate::intervention(&setup, info, it);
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
    /// `2PC has no acceptors`. Returns `None` if it has every fault, repair and refusal that
    /// `other` has. Both runs must have the same fault list.
    pub fn difference_from(self, other: Side<'_>) -> Option<String> {
        let mut faults = self.faults.iter().zip(other.faults);
        let lacking = faults.find_map(|(own, theirs)| {
            let FaultFate::Happens(step) = other.fate(theirs) else { return None };
            let theirs = other.fault_in(step).filter(is_part_of_test)?;
            match self.fate(own) {
                FaultFate::Absent(why) => Some(why),
                FaultFate::Happens(step) => absence::other_machines(
                    (self.trace, self.fault_in(step)?),
                    (other.trace, theirs),
                ),
            }
        });
        lacking.or_else(|| self.lacking_refusal(other.trace))
    }

    fn fault_in(self, step: u32) -> Option<Fault> {
        let place = self.trace.steps.get(step as usize)?.intervention?;
        Some(self.trace.scenario.interventions.get(usize::from(place))?.fault)
    }

    fn lacking_refusal(self, other: &Trace) -> Option<String> {
        let run = &self.trace.scenario;
        let refuses = |run: &Scenario, nth| run.votes.get(nth) == Some(&WorkOutcome::Refused);
        let mut workers = other.setup.workers().into_iter().enumerate();
        let (_, id) =
            workers.find(|(nth, _)| refuses(&other.scenario, *nth) && !refuses(run, *nth))?;

        Some(format!("{} does not refuse in {}", other.setup.name(id), absence::name(run)))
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

/// Returns whether an intervention does more than choose among events that are due anyway.
fn is_part_of_test(fault: &Fault) -> bool {
    fault.nature() != Nature::Order || matches!(fault, Fault::Delay { .. } | Fault::Fire { .. })
}

#[cfg(test)]
mod tests {
    use alloc::vec;

    use super::*;
    use crate::{
        scenario::{LIBRARY, entry},
        simulate::simulate,
    };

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
            for variant in run.info().variants.iter().filter(|_| run.user_program().is_none()) {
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
