//! The violation that a full check reports, and the runs that are replayed before any search.

use alloc::{boxed::Box, collections::BTreeSet};

use coordinator_protocols::{
    num::bounded,
    protocol::{
        Assumption, Level, MAX_REFUSALS, MistakeInfo, ProtocolFamily, RefusalsLeft, Work,
        WorkOutcome,
    },
};

use crate::{
    analysis::verdict::RUNS,
    event::Event,
    explore::{
        Query, Target, Timing, Witness, early_timeouts::has_early_timeout, shrink,
        strategy::sample, with_refusals,
    },
    fault::{BUDGET_KINDS, FaultKind},
    scenario::{Draft, Scenario, entry, entry_of},
    simulate::simulate,
};

/// The most participants that are added to see whether a program only lacks a process.
const MAX_MISSING: usize = 4;

/// A run that violates a property.
pub struct Failure {
    /// The search that has found the run, or else the query of the replayed scenario.
    pub query: Query,
    /// The run that violates a property.
    pub run: Box<Witness>,
    /// The origin of the run.
    pub source: Source,
}

/// The origin of a failing run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Source {
    /// The scenario that the check was given.
    GivenRun,
    /// The run of a user's script in its own order of statements.
    OwnOrder,
    /// The library's example of the mistake with this id, which the options make.
    Example(&'static str),
    /// A search of the plan.
    Search,
}

impl Failure {
    /// Replays the given run, and the example of each mistake that its options make. A search may
    /// miss either, because it may need a disk fault or many others. A script is replayed too,
    /// because a search of four transactions may not reach the end of any run.
    pub(super) fn of_replay(query: &Query) -> Option<Self> {
        let given = &query.scenario;
        let replay = |scenario: Scenario, source| {
            let query = Query { scenario, ..query.clone() };
            let run = Box::new(Witness::of(&query.target().ok()?, query.scenario.clone(), 0));
            run.property.is_some().then_some(Self { query, run, source })
        };

        let of_example = |mistake: &'static MistakeInfo| {
            let example = entry(mistake.scenario)?.scenario().draft();
            let example = Draft { options: given.options, audience: given.audience, ..example };
            let mut smaller = example.clone();
            smaller.votes.truncate(given.votes.len());
            [smaller, example].into_iter().find_map(|draft| {
                let draft = Some(draft).filter(|draft| draft.protocol == given.protocol)?;
                let failure = replay(draft.build().ok()?, Source::Example(mistake.id))?;
                let breaks = Target::Properties([mistake.breaks.code()].into());
                Witness::of(&breaks, failure.run.scenario.clone(), 0).property.map(|_| failure)
            })
        };

        let own_order = given.has_own_script().then_some(Source::OwnOrder);
        let source = if is_run(given) { Some(Source::GivenRun) } else { own_order };
        let own = source.and_then(|source| replay(given.clone(), source));
        own.or_else(|| judged_mistakes(given).find_map(of_example))
    }

    /// Removes the interventions that a random run does not need, and narrows its query to the faults
    /// that remain.
    pub(super) fn shrink(&mut self) {
        let Self { query, run, .. } = self;
        let shrunk = sample(query, || {
            // The run has only a recording of the program, which lacks the replies to other runs.
            let program = query.scenario.program.clone();
            let live = Draft { program, ..run.scenario.draft() }.build().ok()?;
            Some(Witness::of(&query.target().ok()?, shrink(&live), run.steps))
        });
        // A timeout becomes an early one if the crash that caused it is removed.
        let is_allowed = |it: &Witness| {
            it.property == run.property
                && (query.timing == Timing::Asynchronous || !has_early_timeout(it))
        };
        if let Some(shrunk) = shrunk.flatten().filter(is_allowed) {
            **run = shrunk;
        }

        for info in BUDGET_KINDS {
            let faults = run.scenario.interventions.iter().map(|it| &it.fault);
            let used = faults.filter(|it| it.kind() == info.kind).count();
            if let Some(count) = query.settings.budget.count_mut(info.kind) {
                *count = bounded(used);
            }
        }
        if !has_early_timeout(run) {
            query.settings.timing = Timing::Synchronous;
        }
    }

    /// Returns the assumption that rules out this run, if it is one to suggest.
    pub(super) fn assumption(&self) -> Option<Assumption> {
        let scenario = &self.run.scenario;
        let has = |kind| scenario.interventions.iter().any(|it| it.fault.kind() == kind);

        if has(FaultKind::Crash) && !writes_a_log(&self.query.scenario) {
            return Some(Assumption::NoCrashes);
        }
        let is_disturbed =
            has(FaultKind::Drop) || has(FaultKind::Cut) || has_early_timeout(&self.run);
        (is_disturbed && !has(FaultKind::Duplicate)).then_some(Assumption::ReliableNetwork)
    }

    /// Returns a slightly larger case that runs without faults, if the program cannot run at all with
    /// these participants. It then probably names a process that this case lacks.
    pub(super) fn larger_case(&self) -> Option<Scenario> {
        let violation = |it: &Scenario| Witness::of(&Target::Violated, it.clone(), 0).property;
        let given = self.query.scenario.undisturbed();
        if self.run.property != Some(RUNS.id.code()) || violation(&given) != Some(RUNS.id.code()) {
            return None;
        }

        let mut draft = given.draft();
        let mut larger = (0..MAX_MISSING).map_while(|_| {
            draft.votes.push(WorkOutcome::Done);
            draft.clone().build().ok()
        });
        larger.find(|case| violation(case).is_none())
    }

    /// Returns whether this run, which has no faults, fails only because its program is written for
    /// `size` participants, and the run has one more.
    pub(super) fn exceeds_fixed_size(&self, size: usize) -> bool {
        let scenario = &self.query.scenario;
        let Some(program) = scenario.program.as_ref() else { return false };
        if scenario.votes.len() != size + 1 {
            return false;
        }

        // The source names its last step, and says nothing of a refusal of the added one.
        let lacks_declaration = program.named_steps() == size
            && self.run.scenario.votes.last() != Some(&WorkOutcome::Done);
        // The added participant gets no work, even if all goes well.
        let is_ignored = || {
            let added = scenario.setup().workers().into_iter().last();
            let mut draft = scenario.undisturbed_draft();
            draft.votes.fill(WorkOutcome::Done);
            draft.build().is_ok_and(|healthy| {
                let works = |event: &Event| matches!(event, Event::WorkBegan { process, .. } if Some(*process) == added);
                !simulate(&healthy).events.iter().any(works)
            })
        };
        // The source of a kit program cannot be read.
        let names_size = program.lab().is_none_or(|lab| lab.counts_to(bounded(size)));
        lacks_declaration || (names_size && is_ignored())
    }

    /// Returns the steps that this run retries forever, if it violates nothing once their refusals
    /// end. Declaring them `retriable` rules out the run.
    pub(super) fn endlessly_refused_steps(&self) -> BTreeSet<u8> {
        if RefusalsLeft::new(&self.query.scenario.setup()).get().is_some() {
            return BTreeSet::new();
        }

        // The run has only a recording of the program, which lacks the replies to a success.
        let program = self.query.scenario.program.clone();
        let scenario = Draft { program, ..self.run.scenario.draft() }.build().ok();
        let is_saga = |it: &Scenario| it.info().family == ProtocolFamily::Saga;
        // So many refusals end only if the program never gives up.
        let replay = scenario.filter(is_saga).and_then(|it| with_refusals(&it, MAX_REFUSALS));
        let replay = replay.map(|it| Witness::of(&Target::Violated, it, 0));
        let Some(replay) = replay.filter(|it| it.property.is_none()) else {
            return BTreeSet::new();
        };

        let trace = simulate(&replay.scenario);
        let steps = |wanted| -> BTreeSet<u8> {
            let steps = trace.events.iter().filter_map(|event| match *event {
                Event::WorkEnded { work: Work::Step(step), outcome, .. } if outcome == wanted => {
                    Some(step)
                }
                _ => None,
            });
            steps.collect()
        };
        &steps(WorkOutcome::Refused) & &steps(WorkOutcome::Done)
    }
}

/// Returns the mistakes that keep a scenario from passing. Taking no locks is also an isolation
/// level, at which a user asks only about their own script.
pub fn judged_mistakes(scenario: &Scenario) -> impl Iterator<Item = &'static MistakeInfo> {
    let is_level =
        scenario.has_own_script() && Level::of(&scenario.setup()) == Some(Level::NoIsolation);
    scenario.protocol.mistakes(scenario.options).filter(move |_| !is_level)
}

/// Returns whether a scenario is a particular run, rather than just a protocol with its settings.
pub fn is_run(scenario: &Scenario) -> bool {
    !scenario.is_undisturbed() || !scenario.notes.title.is_empty() || entry_of(scenario).is_some()
}

/// Returns whether a protocol prepares for crashes at all. If it does, a failure after a crash is
/// a bug rather than a missing assumption.
fn writes_a_log(scenario: &Scenario) -> bool {
    let trace = simulate(scenario);
    let mut events = (0..trace.len()).flat_map(|step| trace.events_of(step));
    events.any(|event| matches!(event, Event::Wrote { .. }))
}
