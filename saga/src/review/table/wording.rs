//! Formats the failures of a row, and the result of a whole table, as text.

use coordinator_workflow::{FailureKind, Move, Run, TaskId, Workflow};

use super::{
    CellKind, FailureTable, Harm, Row,
    trials::{kind_of, reaches_service},
};
use crate::words::listed;

/// Returns the failures and the unusual inputs of a run.
pub(super) fn notable(run: &Run) -> Vec<Move> {
    let is_notable = |next: &Move| {
        !matches!(next, Move::Finish { failure: None, .. } | Move::Choose { branch: 0, .. })
    };
    run.moves.iter().copied().filter(is_notable).collect()
}

fn attempts(run: &Run, task: TaskId) -> usize {
    let is_attempt = |next: &&Move| matches!(next, Move::Finish { task: own, .. } if *own == task);
    run.moves.iter().filter(is_attempt).count()
}

/// Describes the runs of one workflow.
pub(super) struct Wording<'a> {
    workflow: &'a Workflow,
    /// The verbs for an error before and after the effect.
    errors: [&'static str; 2],
}

impl<'a> Wording<'a> {
    /// Chooses the verbs for errors. An error of a stand-in is an exception, which the code may
    /// treat differently from an error that is returned.
    pub(super) fn new(workflow: &'a Workflow, is_pasted: bool) -> Self {
        let errors = match workflow.reactions() {
            Some(reactions) if is_pasted && reactions.kit == "javascript" => {
                ["throws", "works, but throws"]
            }
            Some(_) if is_pasted => ["raises an error", "works, but raises an error"],
            _ => ["fails", "works, but reports an error"],
        };
        Self { workflow, errors }
    }

    /// Describes the failures and the unusual inputs of a run as one clause.
    pub(super) fn failure(&self, run: &Run) -> String {
        let notable = notable(run);
        let clauses = notable.chunk_by(|one, other| one == other);
        let clauses: Vec<String> =
            clauses.map(|same| self.clause(run, same[0], same.len())).collect();
        if clauses.is_empty() { "Nothing fails".into() } else { clauses.join(", then ") }
    }

    const fn verb(&self, kind: FailureKind) -> &'static str {
        match kind {
            FailureKind::Refused => "is refused",
            FailureKind::Failed => self.errors[0],
            FailureKind::TimedOut => "times out",
            FailureKind::FailedAfterEffect => self.errors[1],
            FailureKind::TimedOutAfterEffect => "works, but its reply is lost",
            FailureKind::Late => "times out, and arrives late",
        }
    }

    /// Returns the name of an error if the task has another of its kind, because the code may treat
    /// them differently.
    fn error(&self, task: TaskId, index: u8) -> Option<&str> {
        let failures = &self.workflow.task(task).failures;
        let own = failures.get(usize::from(index))?;
        let is_ambiguous = failures.iter().filter(|other| other.kind == own.kind).count() > 1;
        if is_ambiguous { own.error.as_deref() } else { None }
    }

    fn clause(&self, run: &Run, next: Move, times: usize) -> String {
        let (Move::Finish { task, failure: Some(index) }, Some(kind)) =
            (next, kind_of(self.workflow, next))
        else {
            return next.describe(self.workflow);
        };

        let error = self.error(task, index).map_or_default(|error| format!(" ({error})"));
        let attempts = attempts(run, task);
        let frequency = match times {
            1 if attempts == 1 => String::new(),
            1 => " once".into(),
            _ if times == attempts => " on every attempt".into(),
            _ => format!(" {times} times"),
        };
        format!("{} {}{error}{frequency}", self.workflow.task(task).name, self.verb(kind))
    }

    /// Returns the task and the verb of a run whose only deviation is one failure that needs no
    /// further description.
    fn simple(&self, run: &Run) -> Option<(TaskId, &'static str)> {
        let [next @ Move::Finish { task, failure: Some(index) }] = notable(run)[..] else {
            return None;
        };
        let kind = kind_of(self.workflow, next).filter(|kind| !reaches_service(*kind))?;
        (attempts(run, task) == 1 && self.error(task, index).is_none())
            .then(|| (task, self.verb(kind)))
    }

    /// Joins the simple failures of the first run's call, and counts the others.
    pub(super) fn title(&self, runs: &[&Run]) -> String {
        let Some((first, others)) = runs.split_first() else { return String::new() };
        let failure = self.failure(first);
        if notable(first).is_empty() {
            return failure;
        }

        let mut parts = vec![failure.as_str()];
        if let Some((task, _)) = self.simple(first) {
            let simple = others.iter().filter_map(|run| self.simple(run));
            parts.extend(simple.filter(|(own, _)| *own == task).map(|(_, verb)| verb));
        }
        let title = listed(&parts, "or");
        match runs.len() - parts.len() {
            0 => title,
            1 => format!("{title} (or 1 other case)"),
            more => format!("{title} (or {more} other cases)"),
        }
    }
}

impl Harm {
    /// Returns the judgement in a few words.
    pub const fn label(self) -> &'static str {
        match self {
            Self::Harmful => "harmful",
            Self::Uncertain => "uncertain",
            Self::LeftToPerson => "left to a person",
            Self::Accepted => "accepted",
            Self::Clean => "clean",
        }
    }
}

impl FailureTable {
    /// Returns each state in a row with the effects that have it, such as
    /// `left behind: reserve, charge`. Harmful states come first, and steps that the run does not
    /// touch are left out.
    pub fn effects(&self, row: &Row) -> Vec<String> {
        let mut cells: Vec<_> = row.cells.iter().zip(&self.columns).collect();
        cells.retain(|(cell, _)| cell.label != "not called");
        cells.sort_by_key(|(cell, _)| !cell.kind.is_notable());

        let mut groups: Vec<(&str, Vec<&str>)> = Vec::new();
        for (cell, column) in cells {
            match groups.iter_mut().find(|(label, _)| *label == cell.label) {
                Some((_, titles)) => titles.push(&column.title),
                None => groups.push((&cell.label, vec![&column.title])),
            }
        }
        groups.iter().map(|(label, titles)| format!("{label}: {}", titles.join(", "))).collect()
    }

    /// Returns the sentences below the table, each without a final full stop.
    pub fn notes(&self) -> Vec<String> {
        let harmless =
            if self.harmless.is_empty() { "none".into() } else { self.harmless.join(", ") };
        let cut = "The table omits some failures, and those may leave something behind";
        let cut = self.is_cut.then(|| cut.into());
        let harmless = format!("Calls taken as harmless: {harmless}");
        cut.into_iter().chain([harmless]).chain(self.note_on_replaced()).collect()
    }

    /// Returns the headline for pasted code that has no defect, other than this number of accepted
    /// ones.
    pub(super) fn headline(&self, accepted: usize) -> String {
        let mut parts = Vec::new();
        for harm in [Harm::LeftToPerson, Harm::Uncertain, Harm::Accepted] {
            let count = self.count(harm);
            let (noun, verb) = if count == 1 { (" case", "is") } else { (" cases", "are") };
            let noun = if parts.is_empty() { noun } else { "" };
            parts.extend((count > 0).then(|| format!("{count}{noun} {verb} {}", harm.label())));
        }
        parts.extend(self.is_cut.then(|| "the table omits some failures".into()));

        let rest = listed(&parts, "and");
        let colon = if parts.is_empty() { "" } else { ": " };
        match (accepted, self.tried) {
            (1, _) => format!("This saga has 1 accepted defect{colon}{rest}"),
            (2.., _) => format!("This saga has {accepted} accepted defects{colon}{rest}"),
            _ if !parts.is_empty() => format!("No defect was found, but {rest}"),
            (_, 0) => "No failure was tried".into(),
            (_, 1) => "Nothing was left behind in the 1 failure that was tried".into(),
            (_, tried) => {
                format!("Nothing was left behind in the {tried} failures that were tried")
            }
        }
    }
}

impl CellKind {
    /// Returns whether the state calls for attention.
    pub(crate) const fn is_notable(self) -> bool {
        matches!(self, Self::LeftBehind | Self::Missing | Self::SentTwice)
    }
}
