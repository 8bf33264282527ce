//! Compares the defects of readings, to find those that are certain and the questions that matter.

use std::collections::BTreeMap;

use coordinator_workflow::{Finding, FindingKind, Workflow};

use super::{Question, harm};
use crate::{
    encoding::source_name,
    readings::{Answers, Doubt},
};

/// The name of the state that a defect blames, if any, and the kind that stands for its family.
type Place = (Option<String>, FindingKind);

/// The defects of one reading.
pub(super) struct Outcome<'a> {
    workflow: &'a Workflow,
    defects: BTreeMap<Place, Vec<Finding>>,
}

/// Returns the key that identifies a defect in every reading. Kinds that differ only because of the
/// assumed roles form one family.
fn place(workflow: &Workflow, finding: &Finding) -> Place {
    let family = match finding.kind {
        FindingKind::SkippedCompensation | FindingKind::IgnoredFailure => {
            FindingKind::UncaughtError
        }
        FindingKind::SilentOutage | FindingKind::MustAlert => FindingKind::FailedCompensation,
        kind => kind,
    };
    (finding.state.map(|it| workflow.state(it).name.clone()), family)
}

impl<'a> Outcome<'a> {
    pub(super) fn new(workflow: &'a Workflow, findings: Vec<Finding>) -> Self {
        let mut defects = BTreeMap::<_, Vec<_>>::new();
        for finding in findings {
            defects.entry(place(workflow, &finding)).or_default().push(finding);
        }
        Self { workflow, defects }
    }

    /// Returns whether this reading has a defect at a place after one of some errors. Otherwise, a
    /// state's certain defect would vouch for the doubtful one of another error.
    fn has_at(&self, place: &Place, errors: &[String]) -> bool {
        self.defects.get(place).into_iter().flatten().any(|defect| {
            errors.is_empty()
                || defect.errors.is_empty()
                || defect.errors.iter().any(|error| errors.contains(error))
        })
    }

    /// Returns the defects that another reading lacks.
    fn beyond(&self, other: &Self) -> Vec<&Finding> {
        let own = self.defects.iter().flat_map(|(place, defects)| {
            defects.iter().filter(move |defect| !other.has_at(place, &defect.errors))
        });
        own.collect()
    }

    pub(super) fn is_sound(&self) -> bool {
        self.defects.is_empty()
    }

    /// Returns whether this reading also has a defect of another reading. A search blames a step
    /// that nothing undoes on the missing compensation, rather than on each failure that leaves it
    /// applied.
    pub(super) fn has(&self, workflow: &Workflow, finding: &Finding) -> bool {
        let place = place(workflow, finding);
        let is_about_applied = !matches!(
            place.1,
            FindingKind::FailedCompensation | FindingKind::NotAwaited | FindingKind::EndlessLoop
        );
        let lacks_compensation = |step| {
            self.defects.contains_key(&(
                Some(workflow.task(step).name.clone()),
                FindingKind::NoCompensation,
            ))
        };
        self.has_at(&place, &finding.errors)
            || (is_about_applied && finding.applied.iter().any(lacks_compensation))
    }
}

/// Returns the doubt on which two readings differ, with the first one's answer, if they differ on
/// exactly one.
fn difference<'a>(one: &'a Answers, other: &Answers) -> Option<&'a (Doubt, bool)> {
    let mut differences = one.iter().filter(|(doubt, answer)| {
        other.iter().any(|(asked, given)| asked.claim == doubt.claim && given != answer)
    });
    let first = differences.next()?;
    if differences.next().is_none() { Some(first) } else { None }
}

/// Returns the questions whose answers change the defects. If readings were left out, any question
/// may.
pub(super) fn open(answers: &[Answers], outcomes: &[Outcome<'_>], has_more: bool) -> Vec<Question> {
    let readings = || answers.iter().zip(outcomes);
    let mut decisive: Vec<(&Doubt, Option<String>, bool)> = Vec::new();
    for ((own, worse), (others, better)) in
        readings().flat_map(|one| readings().map(move |other| (one, other)))
    {
        let Some((doubt, answer)) = difference(own, others) else { continue };
        let defects = worse.beyond(better);
        if defects.is_empty() {
            continue;
        }

        // The clearest example is a defect without which the saga is sound.
        let known = decisive.iter().position(|it| it.0.claim == doubt.claim);
        if let Some((_, Some(_), is_clearest)) = known.map(|index| &decisive[index])
            && (*is_clearest || !better.is_sound())
        {
            continue;
        }

        let consequence = defects
            .into_iter()
            .filter(|defect| {
                better.is_sound() || harm::is_removed(defect, worse.workflow, better.workflow)
            })
            .min_by_key(|defect| defect.kind != FindingKind::NoCompensation)
            .map(|defect| format!("If {}: {}", if *answer { "so" } else { "not" }, defect.message));
        let example = (doubt, consequence, better.is_sound());
        match known {
            Some(index) => decisive[index] = example,
            None => decisive.push(example),
        }
    }

    let example = |claim: &str| decisive.iter().find(|it| it.0.claim == claim);
    let question = |doubt: &Doubt| Question {
        claim: doubt.claim.clone(),
        text: doubt.question.clone(),
        reason: doubt.reason.clone(),
        line: doubt.line,
        consequence: example(&doubt.claim).and_then(|it| it.1.clone()),
        defects: Vec::new(),
        is_premise: false,
    };

    // A doubt that only another reading raises is asked once the answers lead there.
    let first = answers.first().into_iter().flatten().map(|(doubt, _)| question(doubt));
    let first: Vec<Question> =
        first.filter(|it| has_more || example(&it.claim).is_some()).collect();
    if first.is_empty() { decisive.iter().map(|it| question(it.0)).collect() } else { first }
}

/// Adds a question for each error of a defect that may be a refusal. The answers decide the
/// defect's fix, even if the state has a defect in every reading.
pub(super) fn add_refusals(
    questions: &mut Vec<Question>,
    workflow: &Workflow,
    defects: &[Finding],
    answers: &[Answers],
    outcomes: &[Outcome<'_>],
) {
    for defect in defects {
        let Some(state) = defect.state else { continue };
        for error in &defect.errors {
            let claim = Doubt::refuses((source_name(workflow, state), 0), error).claim;
            if let Some((doubt, _)) = answers.iter().flatten().find(|(it, _)| it.claim == claim)
                && questions.iter().all(|it| it.claim != claim)
            {
                let is_removed = answers.iter().zip(outcomes).any(|(others, outcome)| {
                    difference(others, &answers[0])
                        .is_some_and(|(it, yes)| *yes && it.claim == claim)
                        && !outcome.has(workflow, defect)
                        && harm::is_removed(defect, workflow, outcome.workflow)
                });
                questions.push(Question {
                    claim,
                    text: doubt.question.clone(),
                    reason: doubt.reason.clone(),
                    line: doubt.line,
                    consequence: is_removed.then(|| format!("If not: {}", defect.message)),
                    defects: Vec::new(),
                    is_premise: false,
                });
            }
        }
    }
}

/// Returns whether every reading has a defect, or may hide it behind another.
pub(super) fn is_common(
    workflow: &Workflow,
    defect: &Finding,
    outcomes: &[Outcome<'_>],
    answers: &[Answers],
) -> bool {
    let hides = |own: &Answers| own.iter().any(|(doubt, yes)| *yes && doubt.hides_defects);
    outcomes
        .iter()
        .enumerate()
        .all(|(index, it)| it.has(workflow, defect) || answers.get(index).is_some_and(hides))
}
