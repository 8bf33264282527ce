//! Replays candidates until each answer to a doubt has a verified twin.

use alloc::vec::Vec;

use coordinator_engine::{
    analysis::verdict::Verdict,
    scenario::{Draft, Fault, Scenario, Trigger},
    simulate::{played, simulate_prefix, simulate_to_end},
    trace::{End, Trace},
};

use super::{
    candidates::{Original, Silence, keeping},
    doubt::Doubt,
    view::Clue,
};
use crate::story::words::push_new;

/// The limit on the work for one doubt, in the unit of [`simulate_to_end`].
const MAX_WORK: u64 = 1_000_000;
/// The number of steps at which a candidate is abandoned.
const MAX_STEPS: u32 = 4_000;
/// The maximum number of messages that are stopped to hide one candidate.
const MAX_SILENCES: u8 = 4;
/// The patience that lets a run finish after its repairs, in ticks.
const PATIENCE_AFTER_REPAIR: u32 = 2_000;

struct Candidate {
    draft: Draft,
    way: Silence,
    silences: u8,
}

pub(super) struct Search {
    original: Original,
    /// The candidates that remain, the next one last.
    pending: Vec<Candidate>,
    /// The twins in which the answer is no and yes.
    found: [Option<Trace>; 2],
    work: u64,
}

impl Search {
    pub(super) fn new(trace: &Trace, doubt: Doubt) -> Option<Self> {
        // A twin changes one process, which cannot hide a record that a majority has stored.
        if trace.setup.is_replicated() {
            return None;
        }

        let original = Original::new(trace, doubt)?;
        let bases = original.bases();
        let mut search = Self { original, pending: Vec::new(), found: [None, None], work: 0 };

        if let Some(answer) = doubt.answer(trace)
            && search.survives_repair(&trace.scenario)
        {
            search.found[usize::from(answer)] = Some(trace.clone());
        }

        let mut drafts = bases.clone();
        for base in bases.iter().rev() {
            let Some(replay) = search.replay(base) else { continue };
            for draft in search.original.setbacks(base, &replay) {
                push_new(&mut drafts, draft);
            }
        }
        for draft in drafts.iter().rev() {
            let candidate = |way| Candidate { draft: draft.clone(), way, silences: 0 };
            search.pending.extend([Silence::Partition, Silence::Familiar].map(candidate));
        }
        Some(search)
    }

    /// Tries the next candidate. Returns `false` if the search has ended.
    pub(super) fn advance(&mut self) -> bool {
        if self.work >= MAX_WORK || self.found.iter().all(Option::is_some) {
            return false;
        }
        let Some(Candidate { draft, way, silences }) = self.pending.pop() else { return false };
        let Some(replay) = self.replay(&draft) else { return true };

        match self.original.views.clue(&replay, self.original.doubt) {
            None => self.accept(&draft, &replay),
            Some(Clue::Extra(_, message)) if silences < MAX_SILENCES => {
                if let Some(draft) = self.original.silenced(draft, &replay, message, way) {
                    self.pending.push(Candidate { draft, way, silences: silences + 1 });
                }
            }
            Some(_) => {}
        }
        true
    }

    pub(super) fn into_pair(self) -> Option<(Doubt, [Trace; 2])> {
        let [no, yes] = self.found;
        Some((self.original.doubt, [no?, yes?]))
    }

    /// Keeps a candidate that looks like the original run, if its answer still lacks a twin.
    fn accept(&mut self, draft: &Draft, replay: &Trace) {
        let doubt = self.original.doubt;
        let Some(answer) = doubt.answer(replay) else { return };
        if self.found[usize::from(answer)].is_some() {
            return;
        }

        let used = keeping(draft, replay, |step, _| step < doubt.cursor(replay));
        let shrunk = self.shrunk(used, answer);
        // The run that will be shown is checked itself, whatever led to it.
        if let Some(twin) = self.played_to_horizon(shrunk)
            && self.is_twin(&twin, answer)
            && twin.refused.is_empty()
            && self.survives_repair(&twin.scenario)
        {
            self.found[usize::from(answer)] = Some(twin);
        }
    }

    /// Removes the interventions that a twin does not need.
    fn shrunk(&mut self, mut draft: Draft, answer: bool) -> Draft {
        let doubt = self.original.doubt;
        for place in (0..draft.interventions.len()).rev() {
            let mut fewer = draft.clone();
            fewer.interventions.remove(place);
            if let Some(replay) = self.replay(&fewer)
                && self.is_twin(&replay, answer)
                && keeping(&fewer, &replay, |step, _| step < doubt.cursor(&replay)) == fewer
            {
                draft = fewer;
            }
        }
        draft
    }

    fn is_twin(&self, trace: &Trace, answer: bool) -> bool {
        let Original { doubt, views, .. } = &self.original;
        doubt.answer(trace) == Some(answer) && views.clue(trace, *doubt).is_none()
    }

    /// Plays a draft, with more patience if it would stop retrying before the horizon.
    fn played_to_horizon(&self, mut draft: Draft) -> Option<Trace> {
        let trace = played(&draft.clone().build().ok()?);
        let shortfall = self.original.doubt.horizon.0.saturating_sub(trace.at(trace.len()).0);
        if !trace.end.is_repetitive() || shortfall == 0 {
            return Some(trace);
        }

        draft.environment.patience_ticks =
            draft.environment.patience_ticks.saturating_add(shortfall);
        Some(played(&draft.build().ok()?))
    }

    fn survives_repair(&mut self, draft: &Draft) -> bool {
        let Some(scenario) = self.repaired(draft) else { return false };
        let (trace, work) = simulate_to_end(&scenario);
        self.work += work;
        trace.end != End::StepLimit && Verdict::at(&trace, trace.len()).violated().is_none()
    }

    /// Plays a candidate. The repairs keep it running up to the horizon, and end it soon afterwards.
    fn replay(&mut self, draft: &Draft) -> Option<Trace> {
        let trace = simulate_prefix(&self.repaired(draft)?, MAX_STEPS);
        self.work += u64::from(trace.len()) * (8 + trace.setup.processes.len() as u64 / 2);
        if trace.end == End::StepLimit { None } else { Some(trace) }
    }

    /// Returns a run in which everything is repaired just after the horizon.
    fn repaired(&self, draft: &Draft) -> Option<Scenario> {
        let after = Trigger::Tick(self.original.doubt.horizon.0.saturating_add(1));
        let mut draft = draft.clone().with(after.clone(), Fault::Heal);
        for id in draft.setup().ids() {
            draft = draft.with(after.clone(), Fault::Recover(id));
        }

        draft.environment.patience_ticks =
            draft.environment.patience_ticks.max(PATIENCE_AFTER_REPAIR);
        draft.build().ok()
    }
}
