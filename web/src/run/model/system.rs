//! The system that a run executes: its family of protocols, its variant and its number of
//! participants.

use coordinator_engine::{
    registry::ProtocolId,
    scenario::{Draft, Fault, Scenario, entry},
    simulate::{Edited, at_level, edited},
};
use coordinator_explain::{rule_sheet::RuleSheet, story::Retry};
use coordinator_protocols::protocol::{Level, Variant, WorkOutcome};

use super::{labels, run::Run};
use crate::routes::variants::{offered, with_mistake_of};

/// The library run whose transactions a new store starts with.
const FIRST_STORE: &str = "kv-lost-update";
/// The number of participants after leaving a store, which often has a single shard.
const PARTICIPANTS: usize = 3;

/// A group of built-in protocols that Play offers as one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Family {
    TwoPhase,
    ThreePhase,
    PaxosCommit,
    Saga,
    Isolation,
}

impl Family {
    pub(crate) const ALL: [Self; 5] =
        [Self::TwoPhase, Self::ThreePhase, Self::PaxosCommit, Self::Saga, Self::Isolation];

    /// Returns the family of a run, or `None` if the user wrote its protocol.
    pub(crate) fn of(scenario: &Scenario) -> Option<Self> {
        if scenario.program.is_some() {
            return None;
        }

        let id = scenario.info().id;
        Self::ALL.into_iter().find(|family| family.protocols().contains(&id))
    }

    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::TwoPhase => "2PC",
            Self::ThreePhase => "3PC",
            Self::PaxosCommit => "Paxos Commit",
            Self::Saga => "Saga",
            Self::Isolation => "Isolation",
        }
    }

    /// Returns the problem that the family solves. It is true of every variant and size, and fits
    /// two lines on a phone.
    pub(crate) const fn problem(self) -> &'static str {
        match self {
            Self::TwoPhase => {
                "An order must commit in every database or in none. Two-phase commit has them vote first."
            }
            Self::ThreePhase => {
                "2PC blocks if its coordinator fails. 3PC adds a PRE-COMMIT round, so that the others can finish."
            }
            Self::PaxosCommit => {
                "2PC blocks if its coordinator fails. Here acceptors store the votes, and any majority can finish."
            }
            Self::Saga => {
                "2PC locks rows until all agree. A saga commits each step at once, and undoes it if a later one fails."
            }
            Self::Isolation => {
                "Isolation keeps concurrent transactions from spoiling each other's work."
            }
        }
    }

    /// Returns the word for a participant.
    pub(crate) const fn participant(self) -> &'static str {
        match self {
            Self::TwoPhase | Self::ThreePhase | Self::PaxosCommit => "database",
            Self::Saga => "service",
            Self::Isolation => "shard",
        }
    }

    /// Returns the ids of the protocols. They are not handles, which would link every protocol into
    /// the first load.
    const fn protocols(self) -> &'static [&'static str] {
        match self {
            Self::TwoPhase => &["2pc", "2pc-replicated"],
            Self::ThreePhase => &["3pc", "3pc-quorum"],
            Self::PaxosCommit => &["paxos-commit"],
            Self::Saga => &["saga-orchestrated", "saga-choreographed"],
            Self::Isolation => &["kv", "kv-read-committed"],
        }
    }

    /// Returns the variants that Play offers. Mistakes are chosen in the rule sheet instead.
    pub(super) fn variants(self) -> impl Iterator<Item = &'static Variant> {
        let own = ProtocolId::all().filter(move |id| self.protocols().contains(&id.info().id));
        own.flat_map(|id| offered(id.info()).filter(move |variant| is_correct(id, variant)))
    }

    /// Returns the name of a variant without that of the family, which is shown beside it.
    pub(crate) fn label(self, variant: &str) -> String {
        match variant.strip_prefix(self.name()) {
            Some("") => "Standard".into(),
            Some(rest) => labels::capitalized(rest.trim_start_matches([',', ' '])),
            None => variant.into(),
        }
    }
}

fn is_correct(protocol: ProtocolId, variant: &Variant) -> bool {
    let options = protocol.info().options_of(variant);
    let run = Draft { options, ..Draft::new(protocol, 1) };
    RuleSheet::corrected(&run).is_none_or(|correct| correct == options)
}

/// A change to the system of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Change {
    Family(Family),
    /// Switches to the variant with this id.
    Variant(&'static str),
    Level(Level),
    Participants(u8),
}

/// The variants of a run's family, or the levels of a store.
pub(crate) struct Variants {
    /// The label of each entry, and the change that selects it. An entry without one stands for the
    /// run's own options.
    pub(crate) entries: Vec<(String, Option<Change>)>,
    /// The index of the run's entry.
    pub(crate) chosen: usize,
    /// The label of the run's variant or level, without its changes.
    pub(crate) name: String,
}

impl Variants {
    pub(crate) fn of(run: &Run, family: Family) -> Self {
        if let Some(current) = Level::of(&run.trace.setup) {
            return Self::of_store(current, run.trace.setup.participants);
        }

        let scenario = run.scenario();
        let correct = RuleSheet::corrected(scenario).unwrap_or(scenario.options);
        let own = scenario.info().variant_of(&correct);
        let mut entries: Vec<_> = family
            .variants()
            .map(|variant| (family.label(variant.name), Some(Change::Variant(variant.id))))
            .collect();

        let name = family.label(own.name);
        let is_exact = scenario.info().options_of(own) == scenario.options;
        let exact = family.variants().position(|variant| is_exact && variant.id == own.id);
        let chosen = exact.unwrap_or(entries.len());
        if exact.is_none() {
            let difference = match (correct != scenario.options, is_exact) {
                (true, _) => "with a mistake",
                // Only the variants of Paxos Commit with two leaders are not offered.
                (false, true) => "separate standby",
                (false, false) => "modified",
            };
            entries.push((format!("{name}, {difference}"), None));
        }
        Self { entries, chosen, name }
    }

    fn of_store(current: Level, shards: u8) -> Self {
        let levels = levels(current, shards);
        let chosen = levels.iter().position(|(level, _)| *level == current).unwrap_or(0);
        let name = levels[chosen].1.into();
        let entries =
            levels.into_iter().map(|(level, label)| (label.into(), Some(Change::Level(level))));
        Self { entries: entries.collect(), chosen, name }
    }
}

/// Returns the levels to offer, with their labels. With one shard the two snapshots behave alike,
/// so only one is offered.
pub(crate) fn levels(current: Level, shards: u8) -> Vec<(Level, &'static str)> {
    let hidden =
        if current == Level::ShardSnapshot { Level::Snapshot } else { Level::ShardSnapshot };
    let label = |level: Level| match level {
        Level::ShardSnapshot if shards == 1 => Level::Snapshot.name(),
        _ => level.name_with(shards),
    };

    let levels = Level::ALL.into_iter().filter(|level| shards > 1 || *level != hidden);
    levels.map(|level| (level, label(level))).collect()
}

/// Applies a change, and keeps the faults that still have a meaning. Returns `None` if it does not
/// apply to the run.
pub(crate) fn changed(run: &Run, change: Change) -> Option<Edited> {
    let scenario = run.scenario();
    let own = Family::of(scenario);

    let target = match change {
        Change::Level(level) => {
            // At another level, the first attempt may commit.
            return at_level(Retry::removed_from(&run.trace).as_ref().unwrap_or(&run.trace), level);
        }
        Change::Family(family) if Some(family) == own => return None,
        Change::Family(Family::Isolation) => {
            let Draft { environment, seed, .. } = **scenario;
            Draft { environment, seed, ..entry(FIRST_STORE)?.built_in_scenario()?.draft() }
        }
        Change::Family(family) => {
            let mut draft = in_variant(scenario, family.variants().next()?.id)?;
            if own == Some(Family::Isolation) {
                draft.votes = vec![WorkOutcome::Done; PARTICIPANTS];
            }
            draft
        }
        Change::Variant(id) => in_variant(scenario, id)?,
        Change::Participants(count) => {
            let resize = |draft: &mut Draft| draft.votes.resize(count.into(), WorkOutcome::Done);
            return Some(without_idle_heals(edited(scenario, resize)));
        }
    };

    let replace = |draft: &mut Draft| *draft = Draft { notes: scenario.notes.clone(), ..target };
    Some(without_idle_heals(edited(scenario, replace)))
}

/// Drops the heals of a run that has lost all its partitions. A heal names no process, so every
/// edit keeps it.
fn without_idle_heals(mut edited: Edited) -> Edited {
    let all = &mut edited.draft.interventions;
    if !all.iter().any(|kept| matches!(kept.fault, Fault::Cut { .. })) {
        all.retain(|kept| kept.fault != Fault::Heal);
    }
    edited
}

/// Converts a run to a variant with that variant's own options, so that it costs the same however
/// it was reached. It keeps its mistake if that variant can make it too.
fn in_variant(scenario: &Scenario, id: &str) -> Option<Draft> {
    let (protocol, variant) = ProtocolId::variant(id)?;
    let options = protocol.info().options_of(variant);
    Some(with_mistake_of(scenario, Draft { options, ..scenario.carried_to(protocol) }))
}

#[cfg(test)]
mod tests {
    use coordinator_engine::{
        analysis::verdict::{Ruling, Verdict},
        scenario::LIBRARY,
    };
    use coordinator_explain::story::Ending;

    use super::*;

    fn library(id: &str) -> Run {
        Run::of(&entry(id).expect("it is in the library").scenario())
    }

    fn after(run: &Run, change: Change) -> Run {
        let edited = changed(run, change).expect("the change applies");
        Run::of(&edited.draft.build().unwrap_or_else(|error| panic!("{change:?}: {error}")))
    }

    #[test]
    fn every_protocol_is_in_one_family() {
        for protocol in ProtocolId::all() {
            let id = protocol.info().id;
            let families = Family::ALL.iter().filter(|family| family.protocols().contains(&id));
            assert_eq!(families.count(), 1, "{id}");
        }
    }

    #[test]
    fn every_family_is_reached_from_every_other_and_returns_to_the_first_run() {
        let first = Run::first();
        for from in &Family::ALL[1..] {
            let run = after(&first, Change::Family(*from));
            for to in Family::ALL.into_iter().filter(|family| family != from) {
                assert_eq!(Family::of(after(&run, Change::Family(to)).scenario()), Some(to));
            }
            assert_eq!(after(&run, Change::Family(Family::TwoPhase)).digest, first.digest);
        }
    }

    #[test]
    fn every_variant_can_be_chosen_and_is_then_the_chosen_one() {
        for id in ["2pc-commit", "3pc-split-brain", "paxos-commit-happy", "m18", "kv-write-skew"] {
            let run = library(id);
            let family = Family::of(run.scenario()).expect("it is built in");
            for (label, change) in Variants::of(&run, family).entries {
                let Some(change) = change else { continue };
                let variants = Variants::of(&after(&run, change), family);
                let chosen = &variants.entries[variants.chosen].0;
                assert_eq!(chosen.trim_end_matches(", with a mistake"), label);
            }
        }
    }

    #[test]
    fn a_crash_of_the_coordinator_happens_in_the_other_commit_protocols() {
        let blocked = library("2pc-coordinator-crash");
        for family in [Family::ThreePhase, Family::PaxosCommit] {
            let run = after(&blocked, Change::Family(family));
            assert!(matches!(run.scenario().interventions[0].fault, Fault::Crash(_)));
            assert!(run.step_of(0).is_some(), "{family:?}");
            assert_ne!(run.explanation().result, Ending::Blocked, "{family:?}");
        }
    }

    #[test]
    fn a_fault_of_a_removed_participant_is_reported() {
        let edited = changed(&library("2pc-participant-crash"), Change::Participants(1));
        assert_eq!(edited.expect("the change applies").left_out.len(), 2);
    }

    #[test]
    fn the_title_the_notes_and_the_timing_survive_a_change() {
        let mut draft = Run::first().scenario().draft();
        draft.notes.title = "My lecture".into();
        draft.environment.timeout_ticks += 7;
        let run = Run::of(&draft.clone().build().expect("it is valid"));

        let families = Family::ALL[1..].iter().copied().map(Change::Family);
        for change in families.chain([Change::Variant("2pc-pa"), Change::Participants(2)]) {
            let new = after(&run, change).scenario().draft();
            assert_eq!((new.notes, new.environment), (draft.notes.clone(), draft.environment));
        }
    }

    #[test]
    fn a_heal_leaves_with_its_partition() {
        let saga = after(&library("2pc-partition"), Change::Variant("saga-choreographed"));
        assert!(saga.scenario().is_undisturbed());
    }

    #[test]
    fn a_saga_without_keys_repeats_its_work_in_both_styles() {
        let lost_reply = "protocol: checkout\nmistake: m14\n\
            once the 1st message from s2 to O is in flight: drop the 1st message from s2 to O";
        let lost_reply = Run::of(&Scenario::from_text(lost_reply).expect("it is valid"));
        let repeats = |run: &Run| {
            let verdict = Verdict::at(&run.trace, run.trace.len());
            verdict.property("S2").is_some_and(|it| it.ruling == Ruling::Violated)
        };

        for run in [lost_reply, library("x13-charged-twice"), library("m14-refunded-twice")] {
            for variant in ["saga-choreographed", "saga-choreographed-bus"] {
                let events = after(&run, Change::Variant(variant));
                assert!(repeats(&events), "{}", events.scenario().to_text());
                assert!(repeats(&after(&events, Change::Variant("saga-orchestrated"))));
            }
        }

        for (id, variant) in [("m14-no-inbox", "saga-choreographed"), ("m18", "saga-choreographed")]
        {
            let run = after(&library(id), Change::Variant(variant));
            assert!(!run.scenario().protocol.makes_mistake(run.scenario().options), "{id}");
        }
    }

    #[test]
    fn a_mistake_follows_its_run_to_each_other_variant_that_can_make_it() {
        for (id, variant, mistake) in [
            ("m14-no-inbox", "saga-choreographed-bus", Some("M14")),
            ("m18", "checkout", Some("M18")),
            ("m2-commit-before-force", "2pc-pa", Some("M2")),
            ("m6-no-collecting-record", "2pc-pa", None),
            ("checkout-no-lock", "saga-orchestrated", None),
            ("checkout-no-lock", "checkout", None),
        ] {
            let run = after(&library(id), Change::Variant(variant));
            let mut mistakes = run.scenario().protocol.mistakes(run.scenario().options);
            assert_eq!(mistakes.next().map(|made| made.id), mistake, "{id} as {variant}");
        }
    }

    #[test]
    fn xa_is_a_variant_of_two_phase_commit() {
        let variants = Variants::of(&library("2pc-xa-orphan"), Family::TwoPhase);
        assert_eq!(
            variants.entries[variants.chosen],
            ("XA without a recovery scan".into(), Some(Change::Variant("xa")))
        );
    }

    #[test]
    fn a_mistake_is_named_beside_its_variant() {
        let variants = Variants::of(&library("m18"), Family::Saga);
        assert_eq!(
            variants.entries[variants.chosen],
            ("Orchestrated, with a mistake".into(), None)
        );

        // This run's mistake is a setting, and has a variant of its own.
        let variants = Variants::of(&library("3pc-naive-crash"), Family::ThreePhase);
        let (own, offered) = variants.entries.split_last().expect("there are variants");
        assert_eq!(own.0, "Elected termination, with a mistake");
        assert!(offered.iter().all(|(label, _)| !label.contains("mistake")), "{offered:?}");
    }

    #[test]
    fn every_library_run_without_a_program_has_a_family() {
        for scenario in LIBRARY.iter().map(coordinator_engine::scenario::Entry::scenario) {
            assert_eq!(Family::of(&scenario).is_some(), scenario.program.is_none());
        }
    }

    #[test]
    fn one_shard_has_one_snapshot_and_the_current_level_is_always_offered() {
        for level in Level::ALL {
            let (offered, labels): (Vec<_>, Vec<_>) = levels(level, 1).into_iter().unzip();
            assert_eq!(labels, ["No isolation", "Read committed", "Snapshot", "Serialisable"]);
            assert!(offered.contains(&level));

            let labels: Vec<_> = levels(level, 2).into_iter().map(|(_, label)| label).collect();
            assert_eq!(labels[2..4], ["Snapshot per shard", "Global snapshot"]);
        }
    }
}
