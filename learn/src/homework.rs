//! The rules for setting a new task. They never apply when a link is opened or graded, so a task
//! that has been sent keeps its meaning.

mod key;
#[cfg(test)]
mod tests;

use coordinator_engine::{
    fault::FaultKind,
    goal::{Atom, Counter, Expression, Number, Predicate},
    scenario::{Link, Scenario, entry_of},
};
use coordinator_protocols::protocol::{ProcessSet, ProtocolFamily};

use crate::{
    blocks::Break,
    judge::{self, actions},
    run,
    task::{Task, TaskError, USUAL_POINTS},
    tour::{Content, Tour, TourError},
};
pub use key::{KeySearch, Outcome};

/// The actions that can cause a timeout, but that `faults` does not count.
pub const DELAYS: [&str; 2] = [FaultKind::Delay.info().id, FaultKind::Fire.info().id];

/// Returns a run's name in the library, or else its link code.
pub fn reference(run: &Scenario) -> String {
    entry_of(run).map_or_else(|| Link::new(run.clone()).code(), |entry| entry.id.to_owned())
}

impl Task {
    /// Converts an exercise of the course to a task, which has neither its hints nor its solution.
    pub fn of_exercise(exercise: &Break) -> Result<Self, TaskError> {
        let task = Self {
            run: reference(&run::read(&exercise.start)?),
            goal: exercise.goal.clone(),
            may: exercise.may.clone().unwrap_or_default(),
            points: USUAL_POINTS,
            question: String::new(),
        };
        Ok(task.with_delays(false))
    }

    /// Unless the [`DELAYS`] are allowed, gives all other actions to a task that counts faults and
    /// lists no actions.
    #[must_use]
    pub fn with_delays(mut self, are_allowed: bool) -> Self {
        if !are_allowed && self.may.is_empty() && self.counts_faults() {
            self.may = actions().filter(|id| !DELAYS.contains(id)).map(String::from).collect();
        }
        self
    }

    /// Returns whether the goal is valid and uses the counter `faults`.
    pub fn counts_faults(&self) -> bool {
        self.parsed_goal().is_ok_and(|(goal, _)| counts_faults(&goal))
    }

    /// Checks a new task.
    ///
    /// # Errors
    /// If the protocol can never reach the goal, and in the cases of [`Self::block`].
    pub fn check_new(&self) -> Result<(), TaskError> {
        let (goal, start) = self.parsed_goal()?;
        if start.info().family == ProtocolFamily::Saga && needs_doubt(&goal) {
            return Err(TaskError::NeverInDoubt);
        }
        self.block().map(drop)
    }

    fn parsed_goal(&self) -> Result<(Expression, Scenario), TaskError> {
        let start = run::read(&self.run)?;
        Ok((judge::expression(&self.goal, &start)?, start))
    }
}

impl Tour {
    /// Returns the code of a new tour, whose runs must open and whose tasks must pass
    /// [`Task::check_new`].
    pub fn new_code(&self) -> Result<String, TourError> {
        for (scene, number) in self.scenes.iter().zip(1..) {
            let checked = match &scene.content {
                Content::Run { run, .. } => run::link(run).map(drop).map_err(TaskError::from),
                // A comparison opens without the runs that it cannot read, and says so.
                Content::Comparison(_) => Ok(()),
                Content::Task(task) => task.check_new(),
            };
            checked.map_err(|error| TourError::Scene(number, error))?;
        }
        self.code()
    }
}

fn counts_faults(goal: &Expression) -> bool {
    match goal {
        Expression::And(parts) | Expression::Or(parts) => parts.iter().any(counts_faults),
        Expression::Not(part) | Expression::Ever(part) => counts_faults(part),
        Expression::Atom(Atom::Compare(left, _, right)) => has_faults(left) || has_faults(right),
        Expression::Atom(_) => false,
    }
}

fn has_faults(number: &Number) -> bool {
    match number {
        Number::Counted(counter, _) => *counter == Counter::Faults,
        Number::Literal(_) | Number::Participants => false,
        Number::Add(left, right)
        | Number::Subtract(left, right)
        | Number::Multiply(left, right) => has_faults(left) || has_faults(right),
    }
}

/// Returns whether a goal can hold only if some process is in doubt.
fn needs_doubt(goal: &Expression) -> bool {
    match goal {
        Expression::And(parts) => parts.iter().any(needs_doubt),
        Expression::Or(parts) => parts.iter().all(needs_doubt),
        Expression::Ever(part) => needs_doubt(part),
        Expression::Atom(Atom::Is(Predicate::Blocked | Predicate::InDoubt, _)) => true,
        Expression::Not(_) | Expression::Atom(_) => false,
    }
}

/// Returns conditions that suit a goal for this run.
pub fn suggestions(start: &Scenario) -> Vec<String> {
    let is_workflow = start.program.as_ref().is_some_and(|program| program.workflow().is_some());
    let (of_worker, of_leader): (&[&str], &[&str]) = match start.info().family {
        ProtocolFamily::AtomicCommit => (
            &["blocked(?)", "in_doubt(?)", "decided(commit) by ?", "decided(abort) by ?"],
            &["decided(commit) by ?", "down(?)", "up(?)"],
        ),
        ProtocolFamily::Transactions => (
            &["blocked(?)", "in_doubt(?)"],
            &["decided(commit) by ?", "decided(abort) by ?", "down(?)", "up(?)"],
        ),
        ProtocolFamily::Design => (&[], &[]),
        // The service of a workflow shows only whether its work is in effect.
        ProtocolFamily::Saga if is_workflow => (
            &["state(?) = APPLIED", "not state(?) = APPLIED", "down(?)"],
            &["ever state(?) = COMPENSATING", "decided(commit) by ?", "decided(abort) by ?"],
        ),
        ProtocolFamily::Saga => (
            &["state(?) = COMPENSATED", "not state(?) = COMPENSATED", "state(?) = DONE", "down(?)"],
            &["decided(commit) by ?", "decided(abort) by ?", "up(?)"],
        ),
    };

    let setup = start.setup();
    let about_first = |processes: ProcessSet, conditions: &[&str]| -> Vec<String> {
        let Some(first) = processes.into_iter().next() else { return Vec::new() };
        conditions.iter().map(|text| text.replace('?', setup.name(first))).collect()
    };
    let general = ["violated", "not violated", "faults = 0", "faults <= 1"].map(String::from);
    [
        about_first(setup.workers(), of_worker),
        about_first(setup.leaders(), of_leader),
        general.into(),
    ]
    .concat()
}
