//! The failure table of a saga that is written as code, and the points that only its author can
//! check.

use coordinator_workflow::Run;
use serde::{Deserialize, Serialize};

/// The effects of a function after each failure. Every cell describes the [run](Row::run) of its
/// row.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FailureTable {
    /// The effects, in the order in which the function first causes them.
    pub columns: Vec<Column>,
    /// The rows, ordered by [`Harm`], then with unfinished work before finished work, and then by
    /// [`FailureClass`]. The run in which nothing fails is the last, unless it is harmful.
    pub rows: Vec<Row>,
    /// The number of failures that were tried, before rows were merged.
    pub tried: usize,
    /// Whether failures may be missing, because of a limit or because the check is incomplete.
    pub is_cut: bool,
    /// The names of the calls that were taken to have no effect.
    pub harmless: Vec<String>,
    /// Whether the code was pasted, so that the roles of its calls are guesses. A pass then gets no
    /// tick.
    pub is_pasted: bool,
    /// The names of the pasted functions that did not run, because stand-ins replaced them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub replaced: Vec<String>,
}

/// An effect of a function.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Column {
    /// The heading: the name of the step, with the number of the request if it is not the first, as
    /// in `reserve[2]`.
    pub title: String,
    /// The name of the call that causes the effect.
    pub step: String,
    /// The name of the call that undoes it, if any run makes one.
    pub undo: Option<String>,
    /// The line of the step.
    pub line: u32,
}

/// The failures that have the same ending, apart from the lengths of loops.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Row {
    /// The failures as one clause, such as `pay.charge is refused or fails`. It may end by counting
    /// the others.
    pub title: String,
    /// Each of the merged failures as a clause. The first is that of [`Self::run`].
    pub failures: Vec<String>,
    /// The line of the last call that fails in the run, or 0 if none does.
    pub line: u32,
    /// The simplest class among the failures.
    pub class: FailureClass,
    /// The judgement of the ending.
    pub harm: Harm,
    /// One cell for each column.
    pub cells: Vec<Cell>,
    /// The ending that the caller sees.
    pub caller: Caller,
    /// The suggested change, without a final full stop. Code is in backticks.
    pub advice: Option<String>,
    /// The finding that covers the row, if there is one.
    pub finding: Option<FindingIndex>,
    /// The run of the first failure.
    pub run: Run,
}

/// The position of a finding in a [`MachineReview`](crate::MachineReview).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum FindingIndex {
    /// An index into the report's defects.
    Defect(usize),
    /// An index into the report's requirements.
    Requirement(usize),
    /// An index into the accepted defects.
    Accepted(usize),
}

/// The kind of failure in a row, with the most ordinary first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum FailureClass {
    /// Nothing fails.
    Nothing,
    /// A call is refused or fails without an effect, or the function takes another branch or is
    /// cancelled.
    Plain,
    /// A call takes effect, but the function gets an error or no reply.
    LostReply,
    /// A call of the recovery fails as well.
    FailedUndo,
}

/// The judgement of an ending, with the worst first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Harm {
    /// The effects contradict what the caller is told, or the function never ends.
    Harmful,
    /// An effect may be left or doubled, and only the user can tell whether that is handled.
    Uncertain,
    /// An effect is left, and a person was alerted.
    LeftToPerson,
    /// The row shows a defect that the user has accepted.
    Accepted,
    /// The effects agree with what the caller is told.
    Clean,
}

/// The state of one effect at the end of a run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cell {
    /// The state.
    pub kind: CellKind,
    /// The state in a few words, such as `failed; undo sent`.
    pub label: String,
}

/// The states of an effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum CellKind {
    /// The step is in effect, as the ending requires or allows.
    Done,
    /// The step is in effect, although the ending says otherwise.
    LeftBehind,
    /// The step is not in effect, although the function reports success.
    Missing,
    /// More than one request of the step reached the service.
    SentTwice,
    /// The step took effect, and was undone.
    Undone,
    /// The step was called, but had no effect.
    Failed,
    /// The step was not called.
    NotCalled,
}

/// The ending that the caller of a function sees. It has no value from the run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Caller {
    /// The kind of ending in a few words, such as `a failure`.
    pub label: String,
    /// The line of the ending, or 0 if it is unknown.
    pub line: u32,
    /// Whether the ending counts as a success.
    pub is_success: bool,
}

/// A fact that the verdict relies on, and that only the user can check.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ManualCheck {
    /// The fact, such as `pay.charge can be sent twice`, without a final full stop. Code is in
    /// backticks.
    pub fact: String,
    /// The harm and what prevents it, without a final full stop. It may be empty.
    pub harm: String,
    /// The line that the fact is about, or 0.
    pub line: u32,
    /// The [file](crate::Caution::file) of that line, unless it is the saga's own.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub file: Option<String>,
    /// The index of the report's requirement that this restates, if it restates one.
    pub requirement: Option<usize>,
}

impl FailureTable {
    /// The warning about a result that [is of pasted code](Self::is_pasted), without a final full
    /// stop.
    pub const PASTED: &str = "This result is for pasted code without a declaration, so it can report \
                              a false defect or miss a real one";

    /// The maximum number of failures that are tried, apart from the runs of findings.
    pub(crate) const MAX_TRIED: usize = 2_000;
    /// The maximum number of rows. The least harmful ones are dropped first.
    pub(crate) const MAX_ROWS: usize = 200;

    /// Returns the number of rows with this judgement.
    pub fn count(&self, harm: Harm) -> usize {
        self.rows.iter().filter(|row| row.harm == harm).count()
    }

    /// Returns the sentence that names the [replaced](Self::replaced) functions, if there are any.
    pub(crate) fn note_on_replaced(&self) -> Option<String> {
        let words = "Replaced by stand-ins, and taken to work whatever their pasted code does";
        (!self.replaced.is_empty()).then(|| format!("{words}: {}", self.replaced.join(", ")))
    }
}
