//! Looks for a solution to a task, which becomes the teacher's key.
//!
//! A search tests single states and limits each kind of fault separately, whereas a task is judged
//! at the end of a run and limits the total. The searches therefore only propose runs, and the
//! grader decides. That none of them passes does not prove that the task has no solution.

use std::collections::VecDeque;

use coordinator_engine::{
    explore::{Budget, Goal, SearchSettings, Timing},
    fault::{BUDGET_KINDS, FaultKind, Nature},
    goal::{Atom, Comparison, Counter, Expression, Number, Predicate},
    scenario::{Link, Scenario},
    simulate::anchored,
};
use coordinator_protocols::protocol::ProtocolFamily;

use crate::{
    judge::VOTE,
    run,
    submissions::Grader,
    task::{Task, TaskError},
};

/// The maximum number of searches for one task. The smaller ones come first.
const MAX_SEARCHES: usize = 96;
/// The state limit of each search, which a browser reaches in a few seconds.
const MAX_STATES: u32 = 300_000;
/// The maximum number of times that a search is repeated because the grader has failed its run.
const MAX_REPEATS: u8 = 7;
/// The maximum number of faults in a search, whatever the goal allows.
const MAX_FAULTS: u32 = 3;

/// The result of a [`KeySearch`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The grader passes this run.
    Found(Box<Scenario>),
    /// The grader passes none of the runs that the searches found.
    NotFound,
    /// No search could run, for this reason, which is a sentence fragment.
    NotSearchable(String),
}

/// A series of searches for a solution. The caller runs them, so that a page can use its worker.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KeySearch {
    task: Task,
    start: Scenario,
    grader: Grader,
    waiting: VecDeque<SearchSettings>,
    finished: usize,
    /// The result if no further search finds anything.
    outcome: Outcome,
}

impl KeySearch {
    /// Plans the searches for a task.
    pub fn new(task: &Task) -> Result<Self, TaskError> {
        let (goal, start) = task.parsed_goal()?;
        let goals = search_goals(&goal, &start);

        let all_votes = task.allows(VOTE);
        let is_early = task.allows(FaultKind::Fire.info().id);
        let timing = if is_early { Timing::Asynchronous } else { Timing::Synchronous };
        let mut variants = vec![(false, Timing::Synchronous), (all_votes, timing)];
        variants.dedup();

        let mut budgets = budgets(task, fault_limit(&goal).min(MAX_FAULTS));
        // A search for blocking needs every state, and repairs can multiply them beyond its limit.
        if relaxed(&goal, &start).is_some_and(|goal| goal.is_about_blocking()) {
            let both = |budget| [Budget { recoveries: 0, heals: 0, ..budget }, budget];
            budgets = budgets.into_iter().flat_map(both).collect();
            budgets.dedup();
        }

        let mut waiting = Vec::new();
        for budget in budgets {
            for &(all_votes, timing) in &variants {
                waiting.extend(goals.iter().map(|goal| SearchSettings {
                    budget: Budget { all_votes, ..budget },
                    timing,
                    goal: goal.clone(),
                    states: Some(MAX_STATES),
                    ..SearchSettings::default()
                }));
            }
        }
        // Other votes and early timeouts make a search with faults much larger.
        waiting.sort_by_key(|it| {
            it.budget.has_faults() && (it.budget.all_votes || it.timing == Timing::Asynchronous)
        });
        let waiting = VecDeque::from(waiting);

        let why = "a search needs a condition on the processes or a violation, such as `down(p1)`";
        let (grader, outcome) = (Grader::new(task)?, Outcome::NotSearchable(why.into()));
        Ok(Self { task: task.clone(), start, grader, waiting, finished: 0, outcome })
    }

    /// Returns the link code and the settings of the search to run next.
    pub fn pending(&self) -> Option<(String, SearchSettings)> {
        Some((Link::new(self.start.clone()).code(), self.waiting.front()?.clone()))
    }

    /// Takes the result of the [pending](Self::pending) search: the link of the run that it found,
    /// if any, or the reason why it failed.
    pub fn record(&mut self, result: Result<Option<String>, String>) {
        let Some(settings) = self.waiting.pop_front() else { return };
        match result {
            Ok(link) => {
                let found = link.and_then(|link| run::read(&link).ok());
                if let Some(key) = found.as_ref().and_then(|found| self.confirmed(found)) {
                    self.waiting.clear();
                    self.outcome = Outcome::Found(key.into());
                    return;
                }

                self.outcome = Outcome::NotFound;
                // The next run of the same search has its last fault at another point.
                let has_next = found.is_some_and(|run| !reorders_broadcast(&run, &settings.budget));
                if has_next && settings.budget.has_faults() && settings.skip < MAX_REPEATS {
                    self.waiting.push_front(SearchSettings { skip: settings.skip + 1, ..settings });
                }
            }
            Err(why) if self.outcome != Outcome::NotFound => {
                self.outcome = Outcome::NotSearchable(why);
            }
            Err(_) => {}
        }

        self.finished += 1;
        self.waiting.truncate(MAX_SEARCHES - self.finished);
    }

    /// Returns the result, once no search is pending.
    pub fn outcome(&self) -> Option<&Outcome> {
        self.waiting.is_empty().then_some(&self.outcome)
    }

    /// Adds the votes and the allowed interventions of a run to the starting run, and returns that
    /// if it passes. A search spells out the order of events, which a solution seldom needs.
    fn confirmed(&self, found: &Scenario) -> Option<Scenario> {
        // A trigger that names an event keeps its meaning when other interventions are left out.
        let by_event = anchored(found);
        let attempts = [(&by_event, false), (&by_event, true), (found, true)];
        attempts.into_iter().find_map(|(found, keeps_order)| {
            let kept = found.interventions.iter().filter(|it| {
                let kind = it.fault.kind().info();
                self.task.allows(kind.id) && (keeps_order || kind.nature != Nature::Order)
            });

            let mut answer = self.start.draft();
            answer.votes.clone_from(&found.votes);
            answer.interventions.extend(kept.cloned());
            answer.build().ok().filter(|answer| self.grader.passes(answer))
        })
    }
}

impl Task {
    fn allows(&self, action: &str) -> bool {
        self.may.is_empty() || self.may.iter().any(|id| id == action)
    }
}

/// Returns whether a run loses messages beyond its budget, to imitate another order of a broadcast.
/// The grader counts those losses, so a later budget is the better place to look.
fn reorders_broadcast(run: &Scenario, budget: &Budget) -> bool {
    let losses = run.interventions.iter().filter(|it| it.fault.kind() == FaultKind::Drop);
    losses.count() > budget.losses.into()
}

/// Returns the conditions that must all hold.
fn conjuncts(goal: &Expression) -> Vec<&Expression> {
    match goal {
        Expression::And(parts) => parts.iter().flat_map(conjuncts).collect(),
        other => vec![other],
    }
}

/// Returns the number of faults that a goal allows.
fn fault_limit(goal: &Expression) -> u32 {
    use Comparison::{AtLeast, AtMost, Equal, Less, More};
    use Number::{Counted, Literal};

    let limits = conjuncts(goal).into_iter().filter_map(|part| {
        let Expression::Atom(Atom::Compare(left, comparison, right)) = part else { return None };
        match (left, comparison, right) {
            (Counted(Counter::Faults, _), AtMost | Equal, Literal(limit))
            | (Literal(limit), AtLeast | Equal, Counted(Counter::Faults, _)) => Some(*limit),
            (Counted(Counter::Faults, _), Less, Literal(limit))
            | (Literal(limit), More, Counted(Counter::Faults, _)) => Some(limit.saturating_sub(1)),
            _ => None,
        }
    });
    limits.min().unwrap_or(u32::MAX)
}

/// Returns every way to share at most `limit` faults among the allowed kinds, the fewest first.
/// Each has the allowed repairs, which `faults` does not count.
fn budgets(task: &Task, limit: u32) -> Vec<Budget> {
    let kinds = BUDGET_KINDS.iter().map(|info| info.kind.info());
    let kinds: Vec<_> =
        kinds.filter(|it| it.nature == Nature::Fault && task.allows(it.id)).collect();

    let mut all = vec![Budget { total_failure: true, ..Budget::NONE }];
    for _ in 0..limit {
        for smaller in all.clone() {
            for info in &kinds {
                let mut budget = smaller;
                if let Some(count) = budget.count_mut(info.kind) {
                    *count += 1;
                }
                // Only the log of a process that has crashed can be lost.
                let is_usable = budget.halts() || budget.log_losses + budget.log_restores == 0;
                if is_usable && !all.contains(&budget) {
                    all.push(budget);
                }
            }
        }
    }

    let allowed = |kind: FaultKind, count| if task.allows(kind.info().id) { count } else { 0 };
    for budget in &mut all {
        let halts = budget.crashes + budget.failed_writes + budget.uncertain_writes;
        budget.recoveries = allowed(FaultKind::Recover, halts);
        budget.heals = allowed(FaultKind::Heal, budget.cuts);
    }
    all
}

/// Returns the goals of the searches. A violation is also sought alone, because only then can a
/// search name the property, or see that a run never ends.
fn search_goals(goal: &Expression, start: &Scenario) -> Vec<Goal> {
    let is_violation = |part: &Expression| matches!(part, Expression::Atom(Atom::Violated(_)));
    let violation = conjuncts(goal).into_iter().find(|part| is_violation(part)).cloned();
    let whole = relaxed(goal, start).filter(|whole| violation.is_none() || !is_violation(whole));

    let setup = start.setup();
    let goals = whole.into_iter().chain(violation);
    goals.map(|goal| Goal::Expression(goal.text(&setup).into())).collect()
}

/// Returns a condition on a single state that a solution is likely to pass through, or `None` if
/// the goal gives none.
fn relaxed(goal: &Expression, start: &Scenario) -> Option<Expression> {
    let is_saga = start.info().family == ProtocolFamily::Saga;
    match goal {
        Expression::And(parts) => {
            let mut parts: Vec<_> = parts.iter().filter_map(|it| relaxed(it, start)).collect();
            if parts.len() > 1 { Some(Expression::And(parts)) } else { parts.pop() }
        }
        Expression::Or(parts) => {
            let parts: Option<_> = parts.iter().map(|it| relaxed(it, start)).collect();
            parts.map(Expression::Or)
        }
        Expression::Atom(Atom::Violated(_)) => Some(Expression::Atom(Atom::Violated(None))),
        // Every commit passes through doubt, but only a blocked process stays in it.
        Expression::Atom(Atom::Is(Predicate::InDoubt, ids)) if !is_saga => {
            Some(Expression::Atom(Atom::Is(Predicate::Blocked, ids.clone())))
        }
        _ if is_saga && goal.is_about_blocking() => None,
        Expression::Ever(part) => part.searchable().ok().map(|()| (**part).clone()),
        _ => goal.searchable().ok().map(|()| goal.clone()),
    }
}
