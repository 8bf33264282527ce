//! Probes a program that has already failed, to find every rule that it breaks.
//!
//! A wrong reaction ends its sequence, because the monitor and the process then disagree about the
//! situation. A missing timer or record does not make them disagree, so the sequence continues.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
};

use coordinator_engine::scenario::Scenario;
use serde_json::Value;

use super::{
    Breach, Coverage, Finding, Input, MAX_INPUTS, MAX_SITUATIONS, Probe, RoleCoverage, Search,
    Session, Step, Watched, coverage::case,
};
use crate::rules::{body::kind_of, process::effects_of, reaction::Lack, roles::logged_phase_after};

/// The number of situations after which a search continues only if that may tick another line.
const ENOUGH: usize = 120;
/// The number of situations after a restart or a timeout that a search tries before it stops early.
const AFTER_FAULTS: usize = 60;
/// The number of situations to try in one call of [`Sweep::advance`].
const SLICE: usize = 100;

/// A probe that continues after a broken rule.
pub(in crate::rules) struct Sweep {
    probe: Probe,
    /// The number of situations that the current search has tried.
    tried: usize,
}

/// The first breach of one rule in one case.
pub(in crate::rules) struct Witness {
    pub(in crate::rules) finding: Finding,
    /// The rule of an earlier breach in the same reaction, from which this one may only follow.
    pub(in crate::rules) cause: Option<&'static str>,
    /// Whether it breaks no line, because its sequence has a message without the fields that the
    /// program adds to it, or because its error is reported under another line.
    pub(in crate::rules) is_doubtful: bool,
    /// The phase that the reaction should have led to, unless the sweep has reached it anyway.
    pub(in crate::rules) next_phase: Option<String>,
    case: String,
}

/// The wrong reactions of a sweep.
#[derive(Default)]
pub(super) struct Witnesses {
    all: Vec<Witness>,
    /// The rule and the case of each, whether it follows a restart, and whether it has a cause.
    known: BTreeSet<(&'static str, String, bool, bool)>,
    /// The cases that were reached without a restart.
    fresh_cases: BTreeSet<String>,
    /// The fewest fields that each type of message has been sent with.
    widths: BTreeMap<String, usize>,
}

impl Sweep {
    /// Starts a sweep of the roles that an earlier probe has not found clean.
    pub(in crate::rules) fn new(
        session: &Session,
        task: u8,
        cases: &[Scenario],
        mut earlier: Coverage,
    ) -> Self {
        earlier.retain(|_, role| role.is_clean());
        let mut probe = Probe::new(session, task, cases);
        probe.pending.retain(|search| !earlier.contains_key(search.role()));
        probe.coverage = earlier;
        probe.witnesses = Some(Witnesses::default());
        Self { probe, tried: 0 }
    }

    /// Works for a short time, and returns whether the sweep has finished. `is_covered` tells
    /// whether all the required cases of a role have been tried.
    pub(in crate::rules) fn advance(
        &mut self,
        session: &Session,
        is_covered: impl Fn(&str, &RoleCoverage) -> bool,
    ) -> bool {
        let Some(mut search) = self.probe.pending.pop() else { return true };
        // A process that cannot boot never gets an input.
        if search.situations[0].watched.process.has_failed {
            self.probe.coverage_of(&search).is_partial = true;
            return false;
        }

        for _ in 0..SLICE {
            let Some(Reverse(place)) = search.queue.pop() else {
                self.conclude(search);
                return false;
            };

            self.tried += 1;
            let is_broken = self.findings().any(|finding| finding.role() == search.role());
            let coverage = self.probe.coverage_of(&search);
            let has_enough = self.tried.is_multiple_of(ENOUGH)
                && (is_broken || coverage.is_partial || is_covered(search.role(), coverage));
            let is_at_limit = place.1 >= MAX_INPUTS || search.seen.len() >= MAX_SITUATIONS;
            if has_enough || is_at_limit || self.probe.expand(session, &mut search, place).is_none()
            {
                self.probe.coverage_of(&search).is_partial = true;
            }
            if has_enough {
                self.stop_early(session, &mut search);
            }
        }

        self.probe.pending.push(search);
        false
    }

    /// Ends a search with the nearest situations after a restart or a timeout. They are last in its
    /// queue, so it may not have tried any.
    fn stop_early(&mut self, session: &Session, search: &mut Search) {
        let mut places: Vec<_> = search.queue.drain().map(|Reverse(place)| place).collect();
        places.retain(|&(_, _, index)| {
            search.origins(index).next().is_some_and(|(_, input, _)| {
                input.get("boot").is_some() || input.get("timeout").is_some()
            })
        });
        places.sort_by_key(|&(_, length, index)| (length, index));

        for place in places.into_iter().take(AFTER_FAULTS) {
            self.probe.expand(session, search, place);
        }
        search.queue.clear();
    }

    fn findings(&self) -> impl Iterator<Item = &Finding> {
        let witnesses = self.probe.witnesses.iter().flat_map(|witnesses| &witnesses.all);
        witnesses.map(|witness| &witness.finding)
    }

    /// Repeats a finished search without restarts, if that can get past a missing record or show
    /// that a breach needs no restart.
    fn conclude(&mut self, mut search: Search) {
        self.tried = 0;
        let may_differ = self.findings().any(|finding| {
            finding.role() == search.role()
                && (finding.needs_restart || finding.breach.lack == Some(Lack::Record))
        });
        if search.may_restart && may_differ {
            let first = search.situations.swap_remove(0).watched;
            let again = Search::new(search.scenario, search.request, first);
            self.probe.pending.push(Search { may_restart: false, ..again });
        }
    }

    /// Returns what was tried and what was broken, with the clearest breaches first.
    pub(in crate::rules) fn finish(self) -> (Coverage, Vec<Witness>) {
        let Witnesses { mut all, fresh_cases, widths, .. } =
            self.probe.witnesses.unwrap_or_default();
        all.sort_by_key(|Witness { finding, cause, .. }| {
            (finding.needs_restart, cause.is_some(), finding.history.len())
        });

        for witness in &mut all {
            // A restart is not to blame for a handler that nothing else has reached.
            witness.finding.needs_restart &= fresh_cases.contains(&witness.case);
            witness.is_doubtful = witness.finding.history.iter().any(|step| {
                let body = &step.input["body"];
                widths.get(kind_of(body)).is_some_and(|sent| width(body) < *sent)
            });
        }
        (self.probe.coverage, all)
    }
}

fn width(body: &Value) -> usize {
    body.as_object().map_or(0, serde_json::Map::len)
}

impl Witnesses {
    /// Records a reaction, whether it is right or wrong.
    pub(super) fn observe(&mut self, search: &Search, index: usize, input: &Input, reply: &Value) {
        if !search.may_restart {
            self.fresh_cases.insert(case(&search.situations[index].watched, input));
        }
        for body in effects_of(reply).iter().filter_map(|effect| effect.get("body")) {
            let fewest = self.widths.entry(kind_of(body).into()).or_insert(usize::MAX);
            *fewest = width(body).min(*fewest);
        }
    }

    /// Records the breaches of a wrong reaction, and returns whether its sequence may continue.
    pub(super) fn add(
        &mut self,
        (search, index): (&Search, usize),
        (input, step): (&Input, &Step),
        after: &Watched,
        mut breaches: Vec<Breach>,
    ) -> bool {
        breaches.retain(|breach| !breach.is_warning);
        // The other breaches of an error or a restart say nothing about their own lines.
        if after.process.has_failed || step.is_restart() {
            breaches.truncate(1);
        }

        let keeps_phase_in_log =
            after.monitor.as_ref().is_some_and(|monitor| monitor.role().keeps_phase_in_log());
        let may_continue = breaches.iter().all(|breach| match breach.lack {
            Some(Lack::Timer) => !step.is_restart(),
            Some(Lack::Record) => !search.may_restart && !keeps_phase_in_log,
            None => false,
        });

        let case = case(&step.before, input);
        let follows_restart =
            search.origins(index).any(|(_, input, _)| input.get("boot").is_some());
        let mut first_rule = None;
        for breach in breaches {
            let Breach { rule, lack, .. } = breach;
            if self.known.insert((rule, case.clone(), follows_restart, first_rule.is_some())) {
                let next_phase = if keeps_phase_in_log {
                    logged_phase_after(rule).map(Into::into)
                } else {
                    Some(after.phase(input))
                        .filter(|next| lack.is_none() && *next != step.before.phase(input))
                };
                self.all.push(Witness {
                    finding: search.finding(after.task, index, step.clone(), breach),
                    cause: first_rule,
                    is_doubtful: false,
                    next_phase,
                    case: case.clone(),
                });
            }
            if lack.is_none() {
                first_rule.get_or_insert(rule);
            }
        }
        may_continue
    }
}
