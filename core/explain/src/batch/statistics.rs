//! Collects everything that is reported about a batch, and sums up several batches in words.

use alloc::{collections::BTreeMap, format, string::String, vec::Vec};

use coordinator_engine::analysis::costs::{
    SplitCosts, closing_hops, closing_messages, closing_writes,
};
use coordinator_protocols::{protocol::Convention, words::list};
use serde::{Deserialize, Serialize};

use super::{Distribution, Fate, Group, Quantity, RandomRun, Tally, Waits, tally::merge};
use crate::compare::{Run, SUMMED_LOCKS, measures_of};

/// The results of many runs.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Statistics {
    /// The decisions, violations and total costs of all runs.
    pub tally: Tally,
    /// The blocked runs, by cause.
    pub waits: Waits,
    /// All runs, in disjoint groups.
    pub fates: BTreeMap<Fate, Group>,
    /// The costs of the runs that reached a correct outcome. Messages, hops and forced writes are
    /// the leading parts of [`SplitCosts`], and the only lock time is the longest.
    pub costs: BTreeMap<Quantity, Distribution>,
    /// The closing parts of `costs`.
    closing: BTreeMap<Quantity, Distribution>,
}

impl Statistics {
    pub(super) fn of_run(seed: u32, random: &RandomRun, convention: Convention) -> Self {
        let trace = &random.trace;
        let run = Run::new(trace, convention);
        let mut one = Self::default();
        one.tally.count(seed, &run, &measures_of(core::slice::from_ref(&run)));
        if !run.verdict.blocked.is_empty() {
            one.tally.costs.retain(|quantity, _| quantity.id != "delays");
            one.waits.count(seed, trace);
        }

        let mut fate = Fate::of(&run, one.waits);
        if random.is_at_limit && fate != Fate::Wrong {
            fate = Fate::Limited;
            one.tally.endings.clear();
        }
        one.fates.insert(fate, Group { runs: 1, seed });
        if !fate.is_finished() {
            return one;
        }

        let split = SplitCosts::of_run(trace, convention);
        one.costs.clone_from(&one.tally.costs);
        one.costs.retain(|quantity, _| quantity.id != SUMMED_LOCKS);
        for (quantity, cost) in &mut one.costs {
            let parts = match &*quantity.id {
                "messages" => split.messages,
                "delays" => split.hops,
                "forced_writes" => split.writes,
                _ => continue,
            };
            *cost = Distribution::of(parts.leading, seed);
            one.closing.insert(quantity.clone(), Distribution::of(parts.closing, seed));
        }
        one
    }

    /// Adds the results of `other`, which must cover different seeds.
    pub fn merge(&mut self, other: Self) {
        self.tally.merge(other.tally);
        self.waits.merge(other.waits);
        merge(&mut self.fates, other.fates, Group::merge);
        merge(&mut self.costs, other.costs, Distribution::merge);
        merge(&mut self.closing, other.closing, Distribution::merge);
    }

    /// Says why [`Self::costs`] lacks a cost that another batch has.
    pub fn why_absent(&self) -> &'static str {
        if self.costs.is_empty() { "no finished run" } else { "not measured" }
    }

    /// Describes the median closing part of a cost, as in `+ 3 final ACKs`, unless it is 0.
    pub fn closing(&self, quantity: &Quantity) -> Option<String> {
        let median = self.closing.get(quantity)?.quantile(500);
        let words = match &*quantity.id {
            "messages" => closing_messages(median),
            "delays" => closing_hops(median),
            _ => closing_writes(median),
        };
        (median > 0).then(|| format!("+ {words}"))
    }

    /// Returns the share of the runs that have a fate, in units of 2⁻³², so that no run is rounded
    /// away.
    fn share(&self, fate: Fate) -> u64 {
        let runs = self.fates.get(&fate).map_or(0, |group| group.runs);
        (u64::from(runs) << 32) / u64::from(self.tally.runs.max(1))
    }
}

/// Says which of the named protocols went wrong, and which waited most often.
pub fn headline(protocols: &[(&str, &Statistics)]) -> String {
    let names: Vec<&str> = protocols.iter().map(|(name, _)| *name).collect();
    let reaching = |fate, least: u64| -> Vec<String> {
        let matches = (1..).zip(protocols).filter(|(_, (_, runs))| runs.share(fate) >= least);
        matches.map(|(position, (name, _))| label(name, position, &names)).collect()
    };

    let wrong = reaching(Fate::Wrong, 1);
    let safety = match wrong.len() {
        0 => "None of these runs went wrong.".into(),
        count if count < protocols.len() => format!("Only {} went wrong.", list(&wrong)),
        _ => format!("Runs of {} went wrong.", list(&wrong)),
    };

    let most = protocols.iter().map(|(_, runs)| runs.share(Fate::Waiting)).max().unwrap_or(0);
    if most == 0 {
        return safety;
    }

    let waiting = reaching(Fate::Waiting, most);
    if waiting.len() < protocols.len() {
        format!("{safety} {} waited most often.", list(&waiting))
    } else {
        format!("{safety} Runs of {} were left waiting.", list(&waiting))
    }
}

/// Names a protocol within a sentence. The words after a comma are left out, unless they tell it
/// from one of the `names` or have a warning in brackets. Equal names get their position.
fn label(name: &str, position: usize, names: &[&str]) -> String {
    let stem = name.split_once(", ").map_or(name, |(stem, _)| stem);
    let has_relative = names.iter().any(|other| other.starts_with(stem) && *other != name);
    let is_whole = stem != name && (has_relative || name.contains('('));
    let label = if is_whole { format!("“{name}”") } else { stem.into() };

    let namesakes = names.iter().filter(|other| **other == name);
    if namesakes.count() > 1 { format!("{label} ({position})") } else { label }
}

#[cfg(test)]
mod tests {
    use coordinator_engine::{
        scenario::{Scenario, entry},
        simulate::simulate,
    };

    use super::*;

    fn of(name: &str) -> Statistics {
        of_scenario(&entry(name).expect("it is in the library").scenario())
    }

    fn of_scenario(scenario: &Scenario) -> Statistics {
        let run = RandomRun { trace: simulate(scenario), is_at_limit: false };
        Statistics::of_run(0, &run, Convention::RStar)
    }

    #[test]
    fn a_saga_without_its_orchestrator_is_left_waiting() {
        let run = Scenario::from_text("protocol: saga-orchestrated\nat tick 30: crash O").unwrap();
        let fates = of_scenario(&run).fates;
        assert!(fates.contains_key(&Fate::Waiting), "{fates:?}");
    }

    #[test]
    fn a_saga_that_stops_before_its_first_step_is_named_apart_from_one_that_waits() {
        let run =
            Scenario::from_text("protocol: saga-orchestrated\nafter step 1: crash O").unwrap();
        let fates = of_scenario(&run).fates;
        let names: Vec<_> = fates.keys().map(|fate| fate.name(run.info().ended())).collect();
        assert_eq!(names, ["stopped without effect"]);
    }

    #[test]
    fn a_run_has_one_fate_and_has_costs_only_if_it_finished() {
        for (name, fate) in [
            ("2pc-commit", Fate::Committed),
            ("2pc-abort", Fate::Aborted),
            ("saga-refused", Fate::Aborted),
            ("2pc-coordinator-crash", Fate::Waiting),
            ("3pc-split-brain", Fate::Wrong),
        ] {
            let run = of(name);
            assert_eq!(run.costs.is_empty(), fate >= Fate::Waiting, "{name}");
            assert_eq!(run.fates.into_keys().collect::<Vec<_>>(), [fate], "{name}");
        }
    }

    #[test]
    fn a_cost_that_only_sagas_have_does_not_hide_the_finished_runs_of_2pc() {
        let [commit, saga] = ["2pc-commit", "saga-completed"].map(of);
        let lacking = saga.costs.keys().filter(|cost| !commit.costs.contains_key(cost));
        assert_eq!(lacking.map(|cost| &*cost.id).collect::<Vec<_>>(), ["semantic_lock_ticks"]);
        assert_eq!(commit.why_absent(), "not measured");
        assert_eq!(of("2pc-coordinator-crash").why_absent(), "no finished run");
    }

    #[test]
    fn the_headline_ranks_only_protocols_that_differ() {
        let [calm, blocked, wrong] =
            ["2pc-commit", "2pc-coordinator-crash", "3pc-split-brain"].map(of);
        assert_eq!(headline(&[("A", &calm)]), "None of these runs went wrong.");
        assert_eq!(headline(&[("A, b", &wrong)]), "Runs of A went wrong.");
        assert_eq!(headline(&[("A", &calm), ("A, b", &wrong)]), "Only “A, b” went wrong.");
        assert_eq!(
            headline(&[("A", &blocked), ("A", &wrong)]),
            "Only A (2) went wrong. A (1) waited most often."
        );
        assert_eq!(
            headline(&[("A, b (c) · d", &calm), ("A, b (c) · d", &wrong)]),
            "Only “A, b (c) · d” (2) went wrong."
        );
        assert!(
            headline(&[("A", &blocked), ("B", &blocked)]).ends_with("A and B were left waiting.")
        );
    }
}
