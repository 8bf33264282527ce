//! Grades a run against the goal of an exercise.

use coordinator_engine::{
    analysis::costs::MeasuredCosts,
    fault::{FAULTS, FaultKind},
    goal::{Expression, Number, ParseError, TraceCursor},
    scenario::{Environment, Scenario, TextError},
    simulate::simulate,
    trace::Trace,
};
use coordinator_protocols::protocol::Convention;
use thiserror::Error;

use crate::{
    blocks::{Break, Choice, Fix, Hint, Hunt, Predict, Repair, Suspect},
    edit::{Edited, with_lines},
    run::{self, RunError},
    words::alternatives,
};

/// The entry in [`Break::may`] that allows changing votes.
pub const VOTE: &str = "vote";

/// Returns every entry that [`Break::may`] can have.
pub fn actions() -> impl Iterator<Item = &'static str> {
    FAULTS.iter().map(|info| info.id).chain([VOTE])
}

/// Returns the menu wording for a fault kind or [`VOTE`], or `None` if `id` is unknown.
pub fn offer(id: &str) -> Option<&'static str> {
    if id == VOTE {
        return Some("change a vote");
    }
    let info = FAULTS.iter().find(|info| info.id == id)?;
    Some(match info.kind {
        FaultKind::Deliver => "choose which message arrives next",
        FaultKind::Drop => "drop a message",
        FaultKind::Duplicate => "duplicate a message",
        FaultKind::Delay => "delay a message",
        FaultKind::Crash => "crash a process",
        FaultKind::Recover => "recover a process from its log",
        FaultKind::Fire => "fire a timer",
        FaultKind::Cut => "partition the network",
        FaultKind::Heal => "heal the network",
        FaultKind::Rival => "start another transaction on the same rows",
        FaultKind::Flush => "flush unforced log records to disk",
        FaultKind::Fail => "make a prepare, saga step or compensation fail",
        FaultKind::Advance => "choose which process acts next",
        FaultKind::Finish => "choose when a prepare, saga step or compensation finishes",
        FaultKind::LoseLog => "erase a crashed process’s log",
        FaultKind::SetBackLog => "restore an old copy of a log",
        FaultKind::FailWrite => "make a forced write fail",
        FaultKind::UncertainWrite => "report a successful write as failed",
    })
}

/// An error that prevents a block from being graded.
#[derive(Debug, Error)]
pub enum JudgeError {
    /// The run reference is invalid.
    #[error(transparent)]
    Run(#[from] RunError),
    /// An expression cannot be parsed.
    #[error("`{text}`: {error}")]
    Expression {
        /// The expression.
        text: String,
        /// The underlying error.
        error: ParseError,
    },
    /// The lines of a choice do not produce a valid run.
    #[error("`{set}`: {error}")]
    Lines {
        /// The lines.
        set: String,
        /// The underlying error.
        error: TextError,
    },
}

/// Parses a condition in the context of `scenario`.
pub fn expression(text: &str, scenario: &Scenario) -> Result<Expression, JudgeError> {
    let failed = |error| JudgeError::Expression { text: text.into(), error };
    Expression::parse(text, scenario).map_err(failed)
}

/// Parses a numeric expression in the context of `scenario`.
pub fn number(text: &str, scenario: &Scenario) -> Result<Number, JudgeError> {
    let failed = |error| JudgeError::Expression { text: text.into(), error };
    Number::parse(text, scenario).map_err(failed)
}

fn edited(scenario: &Scenario, set: &str) -> Result<Edited, JudgeError> {
    with_lines(scenario, set).map_err(|error| JudgeError::Lines { set: set.into(), error })
}

/// A part of a goal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Part {
    /// The expression, such as `blocked(p1)`.
    pub text: String,
    /// A description generated from the expression.
    pub words: String,
    /// Whether this part holds.
    pub holds: bool,
}

/// The result of evaluating a goal at a cursor.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Judged {
    /// The parts of the goal: all have to hold.
    pub parts: Vec<Part>,
    /// Messages for the exercise rules that the run breaks. Any entry disqualifies the run.
    pub against_the_rules: Vec<String>,
    /// Whether the cursor is at the end of the run, where a goal is judged.
    pub at_end: bool,
    /// A sentence listing the costs that the goal does not constrain.
    pub indifferent: Option<String>,
}

impl Judged {
    /// Returns whether the goal is reached.
    pub fn is_solved(&self) -> bool {
        self.at_end && self.against_the_rules.is_empty() && self.parts.iter().all(|part| part.holds)
    }

    /// Returns the first part that does not hold.
    pub fn failing(&self) -> Option<&Part> {
        self.parts.iter().find(|part| !part.holds)
    }
}

/// Evaluates a goal at `cursor`.
pub fn goal(text: &str, trace: &Trace, cursor: u32) -> Result<Judged, JudgeError> {
    let goal = expression(text, &trace.scenario)?;
    let moment = TraceCursor::new(trace, cursor, Convention::RStar);
    let parts = goal.parts(&moment).into_iter().map(|(part, holds)| Part {
        text: part.text(&trace.setup),
        words: part.sentence(&trace.setup),
        holds,
    });
    Ok(Judged {
        parts: parts.collect(),
        against_the_rules: Vec::new(),
        at_end: moment.cursor() == trace.len(),
        indifferent: indifferent(text),
    })
}

fn indifferent(goal: &str) -> Option<String> {
    let costs =
        [("faults", "faults"), ("messages", "messages"), ("forced_writes", "forced writes")];
    let left: Vec<&str> =
        costs.iter().filter(|(name, _)| !goal.contains(name)).map(|(_, words)| *words).collect();
    Some(format!("You can use any number of {}.", alternatives(&left)?))
}

/// The cost of a solution, for comparison with other solutions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Score {
    /// Faults that took effect.
    pub faults: u32,
    /// Messages, as R* counts them.
    pub messages: u32,
    /// Forced writes.
    pub forced_writes: u32,
}

impl Score {
    /// Computes the score of a complete run.
    pub fn of(trace: &Trace) -> Self {
        let costs = MeasuredCosts::of(trace, trace.len(), Convention::RStar).total;
        let faults = TraceCursor::at_end(trace).faults();
        Self { faults, messages: costs.messages, forced_writes: costs.forced_writes }
    }
}

impl Break {
    /// Evaluates the goal at the end of the run.
    pub fn judge(&self, trace: &Trace) -> Result<Judged, JudgeError> {
        self.judge_at(trace, trace.len())
    }

    /// Evaluates the goal at `cursor`.
    pub fn judge_at(&self, trace: &Trace, cursor: u32) -> Result<Judged, JudgeError> {
        let start = run::read(&self.start)?;
        let mut judged = goal(&self.goal, trace, cursor)?;
        judged.against_the_rules = against_the_rules(self.may.as_deref(), &start, &trace.scenario);
        Ok(judged)
    }

    /// Returns the first hint that applies at `cursor`.
    pub fn hint(&self, trace: &Trace, cursor: u32) -> Result<Option<&Hint>, JudgeError> {
        let moment = TraceCursor::new(trace, cursor, Convention::RStar);
        for hint in &self.hints {
            if expression(&hint.when, &trace.scenario)?.holds(&moment) {
                return Ok(Some(hint));
            }
        }
        Ok(None)
    }
}

/// A change to a run that the rules of an exercise do not allow.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Breach {
    /// The protocol or its options differ.
    Protocol,
    /// The participants or their transactions differ.
    Participants,
    /// The votes differ.
    Votes,
    /// The environment or the seed differs.
    Timing,
    /// The run has a further intervention of this kind.
    Fault(FaultKind),
}

/// Returns the forbidden changes between `start` and `run`, in the order of [`Breach`]. `may` is as
/// in [`Break::may`].
pub fn breaches(may: Option<&[String]>, start: &Scenario, run: &Scenario) -> Vec<Breach> {
    let mut breaches = Vec::new();
    let allowed = |id: &str| may.is_none_or(|may| may.iter().any(|it| it == id));

    if (run.protocol, &run.options, run.program.as_ref())
        != (start.protocol, &start.options, start.program.as_ref())
    {
        breaches.push(Breach::Protocol);
    }
    if run.votes.len() != start.votes.len() || run.script_text() != start.script_text() {
        breaches.push(Breach::Participants);
    } else if run.votes != start.votes && !allowed(VOTE) {
        breaches.push(Breach::Votes);
    }

    // The player increases the patience of a run that would otherwise stop early.
    let patience_ticks = run.environment.patience_ticks.min(start.environment.patience_ticks);
    let environment = Environment { patience_ticks, ..run.environment };
    if (environment, run.seed) != (start.environment, start.seed) {
        breaches.push(Breach::Timing);
    }

    for intervention in &run.interventions {
        let kind = intervention.fault.kind();
        let copies =
            |of: &Scenario| of.interventions.iter().filter(|it| *it == intervention).count();
        let is_forbidden = !allowed(kind.info().id) && copies(run) > copies(start);
        if is_forbidden && !breaches.contains(&Breach::Fault(kind)) {
            breaches.push(Breach::Fault(kind));
        }
    }
    breaches
}

/// Describes the changes to the run that the exercise does not allow.
pub(crate) fn against_the_rules(
    may: Option<&[String]>,
    start: &Scenario,
    run: &Scenario,
) -> Vec<String> {
    let changes = breaches(may, start, run).into_iter().map(|breach| match breach {
        Breach::Protocol => "change the protocol or its options",
        Breach::Participants => "change the participants or their transactions",
        Breach::Votes => "change the votes",
        Breach::Timing => "change the timing",
        Breach::Fault(kind) => offer(kind.info().id).expect("every kind has a wording"),
    });
    changes.map(|change| format!("This exercise does not let you {change}.")).collect()
}

impl Break {
    /// Describes the allowed interventions, or the others if they are fewer. Returns `None` if all
    /// are allowed.
    pub fn offers(&self) -> Option<String> {
        let may = self.may.as_ref()?;
        let allowed: Vec<&str> = may.iter().filter_map(|id| offer(id)).collect();
        let others = actions().filter(|id| !may.iter().any(|it| it == id));
        let others: Vec<&str> = others.filter_map(offer).collect();
        Some(if others.len() < allowed.len() {
            format!("You may do anything but {}.", alternatives(&others)?)
        } else {
            format!("You may {}.", alternatives(&allowed)?)
        })
    }

    /// Returns the entries of `may` that are not known fault kinds.
    pub fn unknown_kinds(&self) -> impl Iterator<Item = &str> {
        let kinds = self.may.iter().flatten().map(String::as_str);
        kinds.filter(|id| offer(id).is_none())
    }
}

impl Predict {
    /// Returns the correct number, or `None` for a multiple-choice question or on overflow.
    pub fn number(&self, trace: &Trace) -> Result<Option<i64>, JudgeError> {
        match &self.answer {
            None => Ok(None),
            Some(text) => Ok(number(text, &trace.scenario)?.value(&TraceCursor::at_end(trace))),
        }
    }

    /// Returns the indices of the choices that hold at the end of the run.
    pub fn right_choices(&self, trace: &Trace) -> Result<Vec<usize>, JudgeError> {
        let moment = TraceCursor::at_end(trace);
        let mut right = Vec::new();
        for (place, Choice { holds, .. }) in self.choices.iter().enumerate() {
            if expression(holds, &trace.scenario)?.holds(&moment) {
                right.push(place);
            }
        }
        Ok(right)
    }
}

impl Fix {
    /// Returns the run with `choice` applied.
    pub fn under(&self, choice: &Repair) -> Result<Edited, JudgeError> {
        edited(&run::read(&self.run)?, &choice.set)
    }

    /// Applies `choice` and evaluates the goal at the end of the run.
    pub fn judge(&self, choice: &Repair) -> Result<Judged, JudgeError> {
        let trace = simulate(&self.under(choice)?.scenario);
        goal(&self.goal, &trace, trace.len())
    }
}

impl Hunt {
    /// Returns the run that uses the implementation `suspect`.
    pub fn of(&self, suspect: &Suspect) -> Result<Scenario, JudgeError> {
        let set = suspect.set.as_deref().unwrap_or_default();
        let lines = format!("{set}\nmistake: {}", suspect.mistake);
        Ok(edited(&run::read(&self.run)?, &lines)?.scenario)
    }
}
