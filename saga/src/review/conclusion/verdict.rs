//! The conclusions of a check, with the verdict and the wording of each.

use coordinator_workflow::{Finding, FindingKind, Role, Workflow};

use super::open::Open;
use crate::{
    Error, MAX_READINGS, MachineReview, Verdict, error::quoted, importer::Importer,
    review::blame::needs_handover,
};

/// The result of checking a state machine.
pub(crate) enum Conclusion<'a> {
    /// The definition has an error.
    Invalid(&'a Error),
    /// The definition is not a saga, for this reason.
    NotASaga(&'a str),
    /// No task is certainly a compensation, and the user has not said that this is a saga.
    MaybeASaga,
    /// No reading has been searched.
    Unsearched,
    /// The search stopped early, and has found no certain defect other than the accepted ones.
    Unfinished { importer: &'a dyn Importer, accepted: usize },
    /// The recorded runs have no certain defect, but do not cover the code.
    Gap(&'a Error),
    /// No defect is common to all readings.
    Undecided { reason: Undecided, questions: usize },
    /// A link has only one of the readings, which does not decide the result.
    OneReading { questions: usize },
    /// The answer to this claim contradicts the definition.
    Contradicted { claim: &'a str },
    /// No defect is certain, but the bounds let no step fail, so no rollback was tried.
    WithoutFailures,
    /// No defect is certain, but a caveat, a caution or an outage is not settled.
    Open(Open),
    /// The saga passes if the answer to each of these questions is yes.
    Unconfirmed { questions: usize },
    /// The saga would pass, but the answer to this question is no.
    Denied { question: &'a str, fix: &'a str },
    /// Some defects are certain and not accepted.
    Defects { defects: usize, ways: usize, coverage: Coverage },
    /// No reading has a defect other than the accepted ones.
    Passed { pass: Pass<'a>, accepted: usize },
}

/// The extent to which a check has tried the runs within its bounds.
#[derive(Clone, Copy)]
pub(crate) enum Coverage {
    Complete,
    StoppedEarly,
    Gaps,
}

impl Coverage {
    /// Returns the coverage of a review's search, without regard to gaps.
    pub(crate) fn of(review: &MachineReview) -> Self {
        if review.stopped_early { Self::StoppedEarly } else { Self::Complete }
    }
}

/// The reason why the readings do not decide a verdict.
#[derive(Clone, Copy)]
pub(crate) enum Undecided {
    TooManyReadings,
    SomeSound,
    NoneSound,
}

impl Conclusion<'_> {
    /// Returns the conclusion of a review that has defects. An omitted default counts as one way,
    /// however many tasks it affects.
    pub(crate) fn of_defects(review: &MachineReview, coverage: Coverage) -> Self {
        let defects = review.defects.len();
        let outages = review.defects.iter().filter(|it| needs_handover(it.kind));
        let unalerted = if review.omits_handover { outages.count() } else { 0 };
        let ways = defects
            - review.missing_timeouts().len().saturating_sub(1)
            - unalerted.saturating_sub(1);
        Self::Defects { defects, ways, coverage }
    }

    /// Sets the verdict, the summary and the headline of a review.
    pub(crate) fn write(&self, review: &mut MachineReview) {
        review.verdict = self.verdict();
        review.rests_on_caveats = matches!(self, Self::Open(_));
        review.rests_on_questions = matches!(
            self,
            Self::MaybeASaga
                | Self::Undecided { reason: Undecided::SomeSound | Undecided::NoneSound, .. }
                | Self::OneReading { .. }
                | Self::Unconfirmed { .. }
        );
        (review.summary, review.headline) = self.describe();
    }

    pub(super) const fn verdict(&self) -> Verdict {
        match self {
            Self::Invalid(_) => Verdict::Invalid,
            Self::NotASaga(_) => Verdict::NotASaga,
            Self::Defects { .. } | Self::Open(Open { is_strict: true, .. }) => Verdict::Defects,
            Self::MaybeASaga
            | Self::Open(_)
            | Self::Unsearched
            | Self::Unfinished { .. }
            | Self::Gap(_)
            | Self::Undecided { .. }
            | Self::OneReading { .. }
            | Self::Unconfirmed { .. }
            | Self::Denied { .. }
            | Self::WithoutFailures
            | Self::Contradicted { .. } => Verdict::Inconclusive,
            Self::Passed { .. } => Verdict::Passed,
        }
    }

    /// Returns the summary and the headline.
    pub(super) fn describe(&self) -> (String, String) {
        let (summary, headline) = match self {
            Self::Invalid(error) => (error.message.clone(), "This definition has an error".into()),
            Self::NotASaga(reason) => ((*reason).into(), "This does not look like a saga".into()),
            Self::MaybeASaga => {
                ("no task is certainly a compensation".into(), "This may be a saga".into())
            }
            Self::Unsearched => {
                ("the saga has not been searched".into(), "This saga has not been checked".into())
            }
            Self::Unfinished { importer, accepted } => {
                let reason = match accepted {
                    0 => importer.unfinished(),
                    _ => "the search found only accepted defects, but did not try every run",
                };
                (reason.into(), "The check stopped before it had tried every run".into())
            }
            Self::Gap(gap) => (gap.to_string(), "This saga could not be checked completely".into()),
            Self::Undecided { reason, questions } => reason.describe(*questions),
            Self::OneReading { questions } => {
                let doubt = match questions {
                    0 => "assumptions that are uncertain".into(),
                    _ => count(*questions, "question"),
                };
                (
                    format!("the result depends on {doubt}"),
                    format!("The verdict depends on {doubt}"),
                )
            }
            Self::Unconfirmed { questions } => Undecided::SomeSound.describe(*questions),
            Self::Denied { question, fix } => {
                let cause = format!("answer to “{question}” is no, so {fix}");
                (format!("the {cause}"), format!("The {cause}"))
            }
            Self::Contradicted { claim } => (
                format!("the answer to {} contradicts the task's role", quoted(claim)),
                "An answer contradicts the definition".into(),
            ),
            Self::Defects { defects, ways, coverage } => {
                let more = match coverage {
                    Coverage::Complete => "",
                    Coverage::StoppedEarly => "; the search stopped early, so there may be more",
                    Coverage::Gaps => "; the check is incomplete, so there may be more",
                };
                (
                    format!("Found {}{more}", count(*defects, "defect")),
                    format!("This saga can end half done in {}", count(*ways, "way")),
                )
            }
            Self::WithoutFailures => (
                "no step may fail, so no rollback was checked. Allow at least 1 failing step"
                    .into(),
                "This check lets no step fail".into(),
            ),
            Self::Open(open) => open.describe(),
            Self::Passed { pass, accepted } => pass.describe(*accepted),
        };

        let label = if self.verdict() == Verdict::Inconclusive { "Inconclusive: " } else { "" };
        (format!("{label}{summary}"), headline)
    }
}

impl Undecided {
    fn describe(self, questions: usize) -> (String, String) {
        let doubt = match questions {
            0 => "the uncertain assumptions".into(),
            _ => count(questions, "question"),
        };
        let depends = format!("The verdict depends on {doubt}");
        match self {
            Self::TooManyReadings => (
                format!(
                    "the definition has more than {MAX_READINGS} readings, so answer {doubt} first"
                ),
                depends,
            ),
            Self::SomeSound => (format!("whether the saga is sound depends on {doubt}"), depends),
            Self::NoneSound => (
                format!("every reading can end half done, but the defects depend on {doubt}"),
                format!("This saga can end half done, and how depends on {doubt}"),
            ),
        }
    }
}

/// The conditions on which a saga passes.
pub(crate) struct Pass<'a> {
    /// The compensations whose outage alerts nobody.
    pub(super) unwatched: Vec<&'a str>,
    /// The number of requirements on the services.
    requirements: usize,
    pub(super) hands_over: bool,
    survives_crash: bool,
    waivers: Option<&'a str>,
}

impl<'a> Pass<'a> {
    pub(super) fn new(
        workflow: &'a Workflow,
        requirements: &[Finding],
        waivers: Option<&'a str>,
    ) -> Self {
        let alerts = requirements.iter().filter(|it| it.kind == FindingKind::MustAlert);
        let tasks = alerts.filter_map(|it| workflow.callee(it.state?));
        Self {
            unwatched: tasks.map(|it| &*workflow.task(it).name).collect(),
            requirements: requirements
                .iter()
                .filter(|it| {
                    !matches!(it.kind, FindingKind::MustNotCrash | FindingKind::MustCheckOutcome)
                })
                .count(),
            hands_over: workflow.definition().tasks.iter().any(|it| it.role == Role::Handover),
            survives_crash: workflow.survives_crash(),
            waivers,
        }
    }

    /// Returns the summary and the headline.
    fn describe(&self, accepted: usize) -> (String, String) {
        let when = |condition: bool, text: &str| String::from(if condition { text } else { "" });

        let (summary, headline) = if accepted > 0 {
            let defects = count(accepted, "accepted defect");
            (
                format!("Found {defects}, and no other within the bounds"),
                format!("This saga has {defects}"),
            )
        } else if self.unwatched.is_empty() {
            let start = "No run within the bounds ends half done";
            let condition =
                format!(", if the services meet {}", count(self.requirements, "requirement"));
            let condition = when(self.requirements > 0, &condition);
            let alert = when(self.hands_over, " without an alert");
            let crash = when(!self.survives_crash, ", unless its process crashes");
            (format!("{start}{condition}"), format!("{start}{alert}{crash}"))
        } else {
            let task = if let [only] = self.unwatched[..] { only } else { "a compensation" };
            let alert = format!("but someone must be alerted if {task} keeps failing");
            let crash = when(!self.survives_crash, " unless its process crashes");
            (format!("No defect within the bounds, {alert}"), format!("No defect{crash}, {alert}"))
        };

        let crash = ". A plain function does not survive a crash of its own process";
        let waivers = self.waivers.map(|it| format!(". This assumes, as declared, that {it}"));
        (summary + &waivers.unwrap_or_default() + &when(!self.survives_crash, crash), headline)
    }
}

pub(super) fn count(number: usize, noun: &str) -> String {
    format!("{number} {noun}{}", if number == 1 { "" } else { "s" })
}
