//! Lists the runs of a failure table: each single failure, and the failures that its fallbacks
//! and its recovery allow.

use coordinator_workflow::{
    Execution, FailureKind, Injection, Interruption, Move, Run, Script, TaskId, Workflow,
};

use super::FailureTable;
use crate::Settings;

/// The number of failed attempts after which a call counts as retried without a limit.
const MAX_ATTEMPTS: u16 = 24;

/// A run, and the deviations that it has used.
#[derive(Clone, Default)]
struct Trial {
    run: Run,
    /// The index of the first move that may still deviate.
    from: usize,
    cancellation: Option<(Interruption, TaskId)>,
    has_chosen: bool,
    /// The number of forward tasks that have failed. A cancellation counts as one.
    failures: u8,
}

struct Trials<'a> {
    workflow: &'a Workflow,
    settings: Settings,
    all: Vec<Trial>,
}

/// Returns the runs, of which the first has no failure, and whether the limit has left some out.
pub(super) fn runs(workflow: &Workflow, settings: Settings) -> (Vec<Run>, bool) {
    let mut trials = Trials { workflow, settings, all: Vec::new() };
    trials.add(Script::default(), &Trial::default());

    let mut recoveries = Vec::new();
    let mut next = 0;
    while !trials.is_full()
        && let Some(trial) = trials.all.get(next).cloned()
    {
        let outline = outline(workflow, &trial.run);
        if !recoveries.contains(&outline) {
            recoveries.push(outline);
            trials.deviate(&trial);
        }
        next += 1;
    }

    let is_cut = trials.is_full();
    let runs = trials.all.into_iter().map(|trial| trial.run);
    (runs.take(FailureTable::MAX_TRIED).collect(), is_cut)
}

/// Returns the moves, without the differences between failures that have the same effect and lead
/// to the same calls.
fn outline(workflow: &Workflow, run: &Run) -> Vec<Move> {
    let blur = |&next: &Move| match (next, kind_of(workflow, next)) {
        (Move::Finish { task, .. }, Some(kind)) => {
            Move::Finish { task, failure: Some(reaches_service(kind).into()) }
        }
        _ => next,
    };
    run.moves.iter().map(blur).collect()
}

/// Returns the way in which a move fails, if it does.
pub(super) fn kind_of(workflow: &Workflow, next: Move) -> Option<FailureKind> {
    let Move::Finish { task, failure } = next else { return None };
    Some(workflow.task(task).failures.get(usize::from(failure?))?.kind)
}

/// Returns whether the service accepts the request, now or later.
pub(super) fn reaches_service(kind: FailureKind) -> bool {
    kind.takes_effect() || kind == FailureKind::Late
}

impl Trial {
    /// Returns the script that repeats the moves before this index.
    fn script(&self, end: usize) -> Script {
        let mut script = Script { interrupt: self.cancellation, ..Script::default() };
        for &next in &self.run.moves[..end] {
            match next {
                Move::Finish { task, failure } => {
                    script.failures.push(Injection { task, failure, times: Some(1) });
                }
                Move::Choose { state, branch } => script.choices.push((state, branch)),
                Move::Interrupt(_) => {}
            }
        }
        script
    }
}

impl Trials<'_> {
    const fn is_full(&self) -> bool {
        self.all.len() > FailureTable::MAX_TRIED
    }

    /// Adds the run of a script, unless it is known or endless.
    fn add(&mut self, script: Script, trial: &Trial) {
        let Ok(run) = script.run(self.workflow) else { return };
        let failures = run.moves.iter().filter_map(|&next| kind_of(self.workflow, next));
        if failures.count() < MAX_ATTEMPTS.into() && self.all.iter().all(|known| known.run != run) {
            self.all.push(Trial { run, ..*trial });
        }
    }

    /// Adds the runs that differ from a trial in one more move.
    fn deviate(&mut self, trial: &Trial) {
        let workflow = self.workflow;
        let mut events = Vec::new();
        let mut execution = Execution::start(workflow, &mut events);

        for (index, &next) in trial.run.moves.iter().enumerate() {
            match next {
                _ if index < trial.from || self.is_full() => {}
                Move::Finish { task, failure: None } => {
                    self.fail(trial, index, task, execution.further_failures(workflow));
                    if execution.may_interrupt(workflow, Interruption::Cancellation) {
                        self.cancel(trial, index, task);
                    }
                }
                Move::Choose { state, .. } if !trial.has_chosen => {
                    for &branch in execution.choice().map_or(&[][..], |(_, branches)| branches) {
                        let mut script = trial.script(index);
                        script.choices.push((state, branch));
                        let run = Run::default();
                        self.add(
                            script,
                            &Trial { run, from: index + 1, has_chosen: true, ..*trial },
                        );
                    }
                }
                _ => {}
            }
            execution.apply(workflow, next, &mut events);
        }
    }

    fn cancel(&mut self, trial: &Trial, index: usize, task: TaskId) {
        if trial.failures > 0 || !self.workflow.is_forward(task) {
            return;
        }
        let cancellation = Some((Interruption::Cancellation, task));
        let script = Script { interrupt: cancellation, ..trial.script(index) };
        let run = Run::default();
        self.add(script, &Trial { run, from: index, cancellation, failures: 1, ..*trial });
    }

    /// Makes the attempt at this index fail in each way: once, and on every attempt. `further` is
    /// the number of forward tasks that may fail after the first.
    fn fail(&mut self, trial: &Trial, index: usize, task: TaskId, further: u8) {
        let Settings { bounds, outage, .. } = self.settings;
        let is_forward = self.workflow.is_forward(task);
        let is_allowed = if is_forward {
            bounds.steps > 0 && trial.failures <= further
        } else {
            bounds.compensations > 0
        };
        if !is_allowed {
            return;
        }

        // Nothing else fails after a failure of the recovery.
        let from = if is_forward { index + 1 } else { usize::MAX };
        let failed = Trial { run: Run::default(), from, failures: trial.failures + 1, ..*trial };
        let repeats: &[u16] = if is_forward || outage { &[1, MAX_ATTEMPTS] } else { &[1] };
        let failures = (0..=u8::MAX).zip(&self.workflow.task(task).failures);
        for (failure, _) in failures.filter(|(_, way)| is_forward || !reaches_service(way.kind)) {
            for &times in repeats {
                let mut script = trial.script(index);
                script.failures.push(Injection {
                    task,
                    failure: Some(failure),
                    times: Some(times),
                });
                self.add(script, &failed);
            }
        }
    }
}
