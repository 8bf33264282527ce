//! The result of a check with its open questions.

pub(crate) mod blame;
mod checker;
pub(crate) mod conclusion;
mod decisions;
mod groups;
mod harm;
mod lost_replies;
mod premises;
mod questions;
pub(crate) mod table;

pub use checker::Checker;
use coordinator_workflow::{Bounds, Search, Workflow};
use serde::{Deserialize, Serialize};

use crate::{
    Acceptance, AssumptionRow, Assumptions, Caution, Caveat, Code, Document, Error, FindingReport,
    Fix, Format, Question, Snippet, Verdict,
};

/// The failures that a check tries, and how it judges them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Settings {
    /// The numbers of failures, and the memory limit of each search.
    pub bounds: Bounds,
    /// Whether a compensation may fail on every attempt. It has no effect if
    /// [`Bounds::compensations`] is 0.
    pub outage: bool,
    /// Whether an outage that alerts nobody is a defect even if the saga then fails in a
    /// distinguishable way, and whether an open caveat or caution fails the check.
    pub strict: bool,
}

impl From<Bounds> for Settings {
    fn from(bounds: Bounds) -> Self {
        Self { bounds, outage: true, strict: false }
    }
}

impl Default for Settings {
    fn default() -> Self {
        Bounds::default().into()
    }
}

impl Settings {
    pub(crate) fn search(self, workflow: &Workflow) -> Search {
        let search = Search::new(workflow.clone(), self.bounds);
        if self.outage { search } else { search.without_outage() }
    }
}

/// The result of checking a file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Review {
    /// The format of the file.
    pub format: Format,
    /// The origin of a saga that is written as code.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub code: Option<Code>,
    /// The result for each state machine, in the order of the file.
    pub machines: Vec<MachineReview>,
}

/// The result of checking one state machine.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[expect(clippy::struct_excessive_bools, reason = "the facts are independent")]
pub struct MachineReview {
    /// The name of the state machine.
    pub name: String,
    /// The line of the state machine, or of its error if it is [invalid](Verdict::Invalid).
    pub line: u32,
    /// The conclusion.
    pub verdict: Verdict,
    /// The conclusion as text, without a final full stop.
    pub summary: String,
    /// The bounds and readings that the verdict depends on, each without a final full stop.
    pub bounds: Vec<String>,
    /// The assumption about each task. Empty if the format declares everything.
    pub assumptions: Vec<AssumptionRow>,
    /// The defects that hold whatever the answers to the questions, with the fewest failures
    /// first.
    pub defects: Vec<FindingReport>,
    /// The requirements on the services. They do not fail the check.
    pub requirements: Vec<FindingReport>,
    /// The number of states that the search visited.
    pub states: u32,
    /// The conclusion as a title, without a final full stop.
    pub headline: String,
    /// The questions whose answers change the defects, with the first to ask first.
    pub questions: Vec<Question>,
    /// The reasons why some runs of code were not checked, each with its line. Any of them prevents
    /// a pass.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub gaps: Vec<Error>,
    /// The facts about code that the verdict relies on, and that only the user can confirm. Any
    /// of them prevents a pass.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub cautions: Vec<Caution>,
    /// The code that completes the declaration, and the code that accepts its untried branches.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub snippets: Vec<Snippet>,
    /// The declared results and errors of code, as sentences without a final full stop. They have
    /// sample data, so no link may contain them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub assumed_outcomes: Vec<String>,
    /// The doubts about a definition and its data. Any of them prevents a pass.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub caveats: Vec<Caveat>,
    /// The caveats that the user has accepted. They do not fail the check.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub accepted_caveats: Vec<Caveat>,
    /// The sentence that lists the other fields which states read from the input, the context or a
    /// reply, without a final full stop.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub assumed_fields: Option<String>,
    /// Whether some reading has an outage that alerts nobody, and that the user has not accepted.
    /// It prevents a pass, and is a defect if the check is [strict](Settings::strict).
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_unwatched_outage: bool,
    /// The requirements, grouped by the service that must meet them.
    pub services: Vec<ServiceRequirements>,
    /// Whether the search stopped before it had tried every run.
    pub stopped_early: bool,
    /// The number of readings that were searched.
    pub readings: usize,
    /// The effects after each failure, for code whose search has ended.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub table: Option<crate::table::FailureTable>,
    /// The points that only the user can check, with the worst first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub manual_checks: Vec<crate::table::ManualCheck>,
    /// The edits that remove findings. Empty until [`suggest_fixes`](crate::suggest_fixes) is
    /// called.
    pub fixes: Vec<Fix>,
    /// The defects that the user has accepted. They are not among the defects, and do not
    /// fail the check.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub accepted: Vec<AcceptedFinding>,
    /// The problems with saved answers and acceptances, each without a final full stop.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<String>,
    /// The problems of the definition that do not affect the verdict, such as a repeated `Comment`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub source_warnings: Vec<Error>,
    /// The result of [`Self::has_caveats`].
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) rests_on_caveats: bool,
    /// The result of [`Self::awaits_answers`].
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) rests_on_questions: bool,
    /// Whether an answer contradicts the model.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) contradicted: bool,
    /// Whether the findings rest on unconfirmed roles of pasted code, so that none fails the check.
    #[serde(skip)]
    pub(crate) has_guessed_roles: bool,
    /// Whether this is a saga file without a `handover`.
    #[serde(skip)]
    pub(crate) omits_handover: bool,
    /// The acceptances that cover a `must-alert` requirement.
    #[serde(skip)]
    pub(crate) accepted_outages: Vec<Acceptance>,
    #[serde(skip)]
    pub(crate) evidence: blame::Evidence,
}

impl MachineReview {
    /// The heading of [`Self::assumed_outcomes`].
    pub const OUTCOMES_HEADING: &str = "Assumed results and errors";

    /// Returns whether the verdict is due to an open caveat, a caution or an outage that alerts
    /// nobody, and not to a defect, a question or a limit.
    pub const fn has_caveats(&self) -> bool {
        self.rests_on_caveats
    }

    /// Returns whether the verdict is due to open questions alone, and not to a limit or a
    /// contradiction. The summary then says no more than the headline and the questions.
    pub const fn awaits_answers(&self) -> bool {
        self.rests_on_questions
    }

    /// Returns the acceptances that cover a defect or an outage.
    pub(crate) fn used_acceptances(&self) -> impl Iterator<Item = &Acceptance> {
        self.accepted.iter().map(|it| &it.acceptance).chain(&self.accepted_outages)
    }

    /// Returns the acceptance of the defect with this index, for
    /// [`Assumptions::accept`].
    ///
    /// Returns `None` if the defect cannot be accepted, because it names no task or a task whose
    /// name is hidden.
    pub fn acceptance(&self, defect: usize, reason: &str) -> Option<Acceptance> {
        let FindingReport { kind, tasks, .. } = self.defects.get(defect)?;
        Some(Acceptance {
            kind: *kind,
            tasks: tasks.clone(),
            caveat: None,
            field: None,
            reason: reason.trim().into(),
        })
        .filter(Acceptance::is_specific)
    }
}

/// A defect that the user has accepted.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AcceptedFinding {
    /// The defect.
    pub finding: FindingReport,
    /// The acceptance that covers it.
    pub acceptance: Acceptance,
}

/// The requirements on one service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ServiceRequirements {
    /// The name of the service.
    pub service: String,
    /// Indices into [`MachineReview::requirements`].
    pub requirements: Vec<usize>,
}

/// Reads a definition in any [`Format`]. The `saved` assumptions replace the inferred ones.
///
/// An error inside one state machine is returned as [`Model::Invalid`](crate::Model::Invalid), so that it does not hide
/// the others.
///
/// # Errors
/// If the text is not YAML or JSON, exceeds a limit, or has no definition in a supported format.
pub fn read(source: &str, saved: &Assumptions) -> Result<Document, Error> {
    crate::formats::read_with_answers(source, saved).map(|(document, _)| document)
}

/// Reads a definition, and searches every reading of every saga in it.
///
/// # Errors
/// In the cases in which [`read`] fails.
pub fn review(source: &str, saved: &Assumptions, settings: Settings) -> Result<Review, Error> {
    Checker::new(source, saved, settings).map(Checker::finish)
}

impl Assumptions {
    /// Like [`Self::to_yaml`], but adds the open questions of a review as comments.
    pub fn to_yaml_with_questions(&self, review: &Review) -> String {
        let questions = review.machines.iter().flat_map(|machine| {
            machine.questions.iter().map(|it| [&*machine.name, &it.claim, &it.text])
        });
        self.to_yaml_asking(&questions.collect::<Vec<_>>())
    }
}
