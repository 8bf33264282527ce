//! Judges replicated two-phase commit on random runs.
//!
//! The adversary and the judge are written here, from the papers. They use the world only to carry
//! out actions, and read only what the replicas put on their disks and on the wire. In particular,
//! they trust no status, note or verdict of the code under test.

use std::collections::{BTreeMap, BTreeSet};

use coordinator_engine::{
    fault::Fault,
    scenario::Scenario,
    world::{Action, World},
};
use coordinator_protocols::{
    protocol::{ProcessId, ProcessSet, Setup, Work, WorkOutcome},
    two_phase::{
        Message as Between, Record as Entry,
        replicated::{Message, Record, Replicated, Replication},
    },
};

/// The limit on terms. A run that reaches it need not end.
const TERMS: u8 = 16;

/// A log, and the replicas that have had it.
type Holders = (Vec<Entry>, BTreeSet<ProcessId>);

/// The generator `SplitMix64`.
struct Dice(u64);

impl Dice {
    fn below(&mut self, bound: usize) -> usize {
        self.0 = self.0.wrapping_add(0x9E37_79B9_7F4A_7C15);
        let mut mixed = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
        mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94D0_49BB_1331_11EB);
        usize::try_from((mixed ^ (mixed >> 31)) % bound as u64).unwrap()
    }

    fn one<T: Clone>(&mut self, items: &[T]) -> Option<T> {
        (!items.is_empty()).then(|| items[self.below(items.len())].clone())
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Flaw {
    TwoLeaders,
    ChosenRecordLost,
    TwoOutcomes,
    NoEnd,
}

struct Run {
    setup: Setup,
    world: World<Replicated>,
    dice: Dice,
    votes: Vec<WorkOutcome>,
    /// The replicas of each group, found by their names. The coordinator's come first.
    groups: Vec<Vec<ProcessId>>,
    /// The sender of STORE in each group and term.
    leaders: BTreeMap<(usize, u8), ProcessId>,
    /// The replicas that have ever had each log on disk, by group and term.
    holders: BTreeMap<(usize, u8), Vec<Holders>>,
    /// Whether a commit or an abort has been chosen, or announced by the coordinator.
    outcomes: BTreeSet<bool>,
    seen: Option<u32>,
}

impl Run {
    fn new(seed: u64, mistake: &str) -> Self {
        let mut dice = Dice(seed);
        let participants = 1 + dice.below(3);
        let text = format!(
            "protocol: 2pc-replicated\nparticipants: {participants}\nterms: {TERMS}\nmistake: {mistake}"
        );
        let setup = Scenario::from_text(&text).unwrap().setup();

        let names =
            ["C".to_owned()].into_iter().chain((1..=participants).map(|nth| format!("p{nth}")));
        let replicas = |name: String| {
            ["a", "b", "c"].map(|letter| setup.named(&format!("{name}{letter}")).unwrap()).to_vec()
        };
        let vote = |_| if dice.below(10) == 0 { WorkOutcome::Refused } else { WorkOutcome::Done };
        Self {
            votes: (0..=participants).map(vote).collect(),
            groups: names.map(replicas).collect(),
            world: World::new(&setup),
            setup,
            dice,
            leaders: BTreeMap::new(),
            holders: BTreeMap::new(),
            outcomes: BTreeSet::new(),
            seen: None,
        }
    }

    fn group_of(&self, id: ProcessId) -> usize {
        self.groups.iter().position(|group| group.contains(&id)).unwrap()
    }

    fn is_up(&self, id: ProcessId) -> bool {
        self.world.node(id).running.is_some()
    }

    /// Carries out an action if it is possible, and judges the result.
    fn apply(&mut self, action: &Action) -> Result<(), Flaw> {
        if self.world.apply(&self.setup, action, &mut ()).is_ok() {
            self.read_wire()?;
            if let Action::Advance(id) = action {
                self.read_disk(*id);
            }
            self.judge_logs()?;
        }
        Ok(())
    }

    fn read_wire(&mut self) -> Result<(), Flaw> {
        let Some(flight) = self.world.network().flights().back().cloned() else { return Ok(()) };
        if self.seen.replace(flight.id.0.max(self.seen.unwrap_or(0))) >= Some(flight.id.0) {
            return Ok(());
        }

        let group = self.group_of(flight.from);
        match flight.message {
            Message::Within { term, message: Replication::Store(_) } => {
                if *self.leaders.entry((group, term)).or_insert(flight.from) != flight.from {
                    return Err(Flaw::TwoLeaders);
                }
            }
            Message::Between(Between::Commit) => _ = self.outcomes.insert(true),
            Message::Between(Between::No) => _ = self.outcomes.insert(false),
            // The coordinator may answer a stale inquiry with ABORT after it has forgotten a commit.
            Message::Between(Between::Abort) if !self.may_forget() => {
                self.outcomes.insert(false);
            }
            _ => {}
        }
        Ok(())
    }

    /// Returns whether every participant has logged an outcome after its prepare record.
    fn may_forget(&self) -> bool {
        (1..self.groups.len()).all(|group| self.chosen(group).len() == 2)
    }

    /// Returns the last log that would survive a crash of a replica, with its term.
    fn disk(&self, id: ProcessId) -> Option<(u8, Vec<Entry>)> {
        let log = &self.world.node(id).log;
        log.records()[..log.stable()].iter().rev().find_map(|record| match record {
            Record::Log { log, .. } => Some((log.term, log.records.clone())),
            Record::Vote { .. } => None,
        })
    }

    fn read_disk(&mut self, id: ProcessId) {
        let Some((term, records)) = self.disk(id) else { return };
        let known = self.holders.entry((self.group_of(id), term)).or_default();
        for length in 0..=records.len() {
            match known.iter_mut().find(|(log, _)| *log == records[..length]) {
                Some((_, holders)) => _ = holders.insert(id),
                None => known.push((records[..length].to_vec(), [id].into())),
            }
        }
    }

    /// Returns every log that two replicas of a group have stored in one term, with that term.
    fn all_chosen(&self, group: usize) -> impl Iterator<Item = (u8, &Vec<Entry>)> {
        let terms = self.holders.range((group, 0)..=(group, u8::MAX));
        terms.flat_map(|((_, term), logs)| {
            logs.iter().filter(|(_, holders)| holders.len() >= 2).map(|(log, _)| (*term, log))
        })
    }

    fn chosen(&self, group: usize) -> Vec<Entry> {
        self.all_chosen(group)
            .map(|(_, log)| log)
            .max_by_key(|log| log.len())
            .cloned()
            .unwrap_or_default()
    }

    fn judge_logs(&mut self) -> Result<(), Flaw> {
        for group in 0..self.groups.len() {
            // Every log of a later term extends a chosen one. A lost `end` only repeats some messages.
            for (term, chosen) in self.all_chosen(group) {
                let chosen = chosen.strip_suffix(&[Entry::End]).unwrap_or(chosen);
                let later = self.groups[group].iter().filter_map(|id| self.disk(*id));
                if later.filter(|(other, _)| *other > term).any(|(_, log)| !log.starts_with(chosen))
                {
                    return Err(Flaw::ChosenRecordLost);
                }
            }

            // A participant that starts a later term with an empty log has aborted.
            let is_void = group > 0
                && self.chosen(group).is_empty()
                && self.all_chosen(group).any(|(term, _)| term > 1);
            self.outcomes.extend(is_void.then_some(false));
            for entry in self.chosen(group) {
                self.outcomes.extend(match entry {
                    Entry::Commit(_) => Some(true),
                    Entry::Abort(_) => Some(false),
                    _ => None,
                });
            }
        }
        if self.outcomes.len() > 1 { Err(Flaw::TwoOutcomes) } else { Ok(()) }
    }

    /// Returns the actions that need neither a timeout nor a fault.
    fn ordinary(&self) -> Vec<Action> {
        let mut actions = Vec::new();
        for id in self.setup.ids() {
            let Some(running) = &self.world.node(id).running else { continue };
            if !running.queue.is_empty() {
                actions.push(Action::Advance(id));
            } else if !running.work.is_empty() {
                actions.push(Action::Finish(id, Work::Prepare, self.votes[self.group_of(id)]));
            }
        }
        let flights = self.world.network().flights().iter();
        let due =
            flights.filter(|flight| !self.is_up(flight.to) || self.world.node(flight.to).is_idle());
        actions.extend(due.map(|flight| Action::Deliver(flight.id)));
        actions
    }

    fn timers(&self) -> Vec<Action> {
        let of = |id| {
            self.world
                .node(id)
                .running
                .iter()
                .flat_map(|it| &it.timers)
                .map(move |timer| Action::Fire(id, timer.kind))
        };
        self.setup.ids().flat_map(of).collect()
    }

    fn fault(&mut self) -> Option<Action> {
        let ids: Vec<_> = self.setup.ids().collect();
        let down: Vec<_> = ids.iter().copied().filter(|id| !self.is_up(*id)).collect();
        let flights: Vec<_> =
            self.world.network().flights().iter().map(|flight| flight.id).collect();
        let leaders: Vec<_> = self.leaders.values().copied().collect();
        let timers = self.timers();

        Some(Action::Fault(match self.dice.below(11) {
            0 => Fault::Crash(self.dice.one(&ids)?),
            1 | 2 => Fault::Crash(self.dice.one(&leaders)?),
            3 => Fault::Recover(self.dice.one(&down)?),
            4 | 5 => Fault::Drop(self.dice.one(&flights)?),
            6 => Fault::Duplicate(self.dice.one(&flights)?),
            7 => {
                let from: ProcessSet =
                    ids.iter().copied().filter(|_| self.dice.below(3) == 0).collect();
                let to = ids.iter().copied().collect::<ProcessSet>().without(from);
                Fault::Cut { from, to, both_ways: self.dice.below(4) > 0 }
            }
            8 => Fault::Heal,
            9 => Fault::Flush(self.dice.one(&ids)?),
            _ => return self.dice.one(&timers),
        }))
    }

    /// Takes steps in any order, with faults and early timeouts at a rate that depends on the seed.
    fn storm(&mut self) -> Result<(), Flaw> {
        let rate = [6, 15, 40][self.dice.below(3)];
        let calm = self.dice.below(30 * self.groups.len());
        for step in 0..calm + self.dice.below(400) {
            let (ordinary, timers) = (self.ordinary(), self.timers());
            let action = if step >= calm && self.dice.below(rate) == 0 {
                self.fault()
            } else {
                self.dice.one(if ordinary.is_empty() { &timers } else { &ordinary })
            };
            action.map_or(Ok(()), |action| self.apply(&action))?;
        }
        Ok(())
    }

    /// Leaves each group a connected majority, and no more than that unless the dice say so.
    fn repair(&mut self) -> Result<(), Flaw> {
        self.apply(&Action::Fault(Fault::Heal))?;
        let mut apart = ProcessSet::EMPTY;
        for group in self.groups.clone() {
            let spared = self.dice.one(&group).filter(|_| self.dice.below(3) > 0);
            apart = apart.union(spared.into_iter().collect());
            for id in group.into_iter().filter(|id| Some(*id) != spared) {
                self.apply(&Action::Fault(Fault::Recover(id)))?;
            }
        }

        if self.dice.below(2) == 0 {
            let to = self.setup.ids().collect::<ProcessSet>().without(apart);
            self.apply(&Action::Fault(Fault::Cut { from: apart, to, both_ways: true }))?;
        }
        Ok(())
    }

    /// Returns whether no database has promised to commit without having logged the outcome, and
    /// every commit has reached them all.
    fn has_ended(&self) -> bool {
        let is_committed = self.outcomes.contains(&true);
        (1..self.groups.len()).map(|group| self.chosen(group)).all(|log| match log[..] {
            [Entry::Prepared] => false,
            [] => !is_committed,
            _ => true,
        })
    }

    /// Fires each timer in turn, and only when nothing else can happen. Returns the highest term.
    fn finish(&mut self) -> Result<u8, Flaw> {
        for _ in 0..24 {
            for timer in [None].into_iter().chain(self.timers().into_iter().map(Some)) {
                timer.map_or(Ok(()), |timer| self.apply(&timer))?;
                while let Some(action) = {
                    let ordinary = self.ordinary();
                    self.dice.one(&ordinary)
                } {
                    self.apply(&action)?;
                }
            }
            if self.has_ended() {
                break;
            }
        }

        let terms =
            self.setup.ids().flat_map(|id| self.world.node(id).log.records()).map(|record| {
                match record {
                    Record::Log { log, .. } => log.term,
                    Record::Vote { term, .. } => *term,
                }
            });
        let highest = terms.max().unwrap_or(1);
        if self.has_ended() || highest == TERMS { Ok(highest) } else { Err(Flaw::NoEnd) }
    }

    fn play(&mut self) -> Result<u8, Flaw> {
        self.apply(&Action::Begin)?;
        self.storm()?;
        self.repair()?;
        self.finish()
    }
}

/// Judges the first seeds, and checks that they are not all harmless.
fn judge(runs: u64) {
    let (mut commits, mut commits_after_elections, mut aborts, mut spent) = (0, 0, 0, 0);
    for seed in 0..runs {
        let mut run = Run::new(seed, "none");
        let term = run.play().unwrap_or_else(|flaw| panic!("seed {seed}: {flaw:?}"));
        let is_committed = run.outcomes.contains(&true);
        commits += u64::from(is_committed);
        commits_after_elections += u64::from(is_committed && term > 1);
        aborts += u64::from(run.outcomes.contains(&false));
        spent += u64::from(term == TERMS);
    }
    println!(
        "{commits} commits, {commits_after_elections} after elections, {aborts} aborts, {spent} at the limit"
    );
    assert!(commits_after_elections > runs / 10 && aborts > runs / 10 && spent <= runs / 100);
}

#[test]
fn replicated_runs_have_one_leader_per_term_lose_nothing_agree_and_end() {
    judge(if cfg!(playground) { 50 } else { 500 });
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn ten_thousand_replicated_runs_pass_the_judge() {
    judge(10_000);
}

#[test]
#[cfg_attr(playground, ignore)]
fn the_judge_finds_each_mistake_of_replication() {
    for (mistake, flaw) in
        [("m38", Flaw::TwoOutcomes), ("m39", Flaw::ChosenRecordLost), ("m39", Flaw::TwoLeaders)]
    {
        assert!(
            (0..3_000).any(|seed| Run::new(seed, mistake).play() == Err(flaw)),
            "{mistake}: {flaw:?}"
        );
    }
}
