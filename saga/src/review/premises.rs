//! Asks whether a workflow is a saga before it fails, and about its premises before it passes.

use coordinator_workflow::{Role, Workflow};

use super::{
    MachineReview, Question,
    conclusion::{self, Conclusion},
    decisions::Decisions,
};
use crate::{Machine, Model, TaskRole, Verdict, premise::Premise};

/// The maximum number of defects that the question whether a workflow is a saga lists.
const MAX_DEFECTS: usize = 10;

/// Turns the pass of a definition into the questions about its premises, unless all are confirmed.
pub(super) fn ask(review: &mut MachineReview, decisions: &Decisions) {
    let is_unwatched = std::mem::take(&mut review.has_unwatched_outage);
    // Correcting a caveat may change the premises, so they wait for it.
    if review.verdict != Verdict::Passed || !review.caveats.is_empty() {
        return;
    }

    if let Some(Premise { question, fix: Some(fix) }) = &decisions.denied {
        review.contradicted = true;
        return Conclusion::Denied { question: &question.text, fix }.write(review);
    }

    review.questions.extend_from_slice(&decisions.premises);
    if is_unwatched && decisions.has_alarm.is_none() {
        let line = review.evidence.alerts.first().map_or(review.line, |it| it.2.line);
        review.questions.push(Premise::alarm(line).question);
    }
    if !review.questions.is_empty() {
        Conclusion::Unconfirmed { questions: review.questions.len() }.write(review);
    }
}

/// Replaces the findings of a workflow with the question whether it is a saga, unless a role, an
/// acceptance or an answer settles that. A pass and an error do not depend on the answer.
pub(super) fn ask_whether_saga(review: &mut MachineReview, machine: &Machine, known: &Decisions) {
    let rows = machine.assumptions.iter();
    let mut signs =
        rows.filter(|it| matches!(it.assumption.role, TaskRole::Compensation | TaskRole::Pivot));
    let has_sign = signs.clone().next().is_some();
    // A row is also uncertain if only its input or its step is in doubt, and not its role.
    let is_certain = signs.any(|it| !it.is_uncertain())
        || (has_sign && conclusion::readings(machine).all(has_compensation));
    if known.is_saga == Some(true) || is_certain {
        return;
    }

    let blank = |model| conclusion::unsearched(&Machine { model, ..machine.clone() }, known);
    let is_open = match review.verdict {
        Verdict::Passed | Verdict::Invalid | Verdict::NotASaga => false,
        _ if known.is_saga == Some(false) => {
            let reason = "The assumptions say that this is not a saga";
            *review = blank(Model::NotASaga(reason.into()));
            return;
        }
        Verdict::Defects => true,
        // The question about a possible compensation settles this one too.
        Verdict::Inconclusive => !has_sign && !review.questions.is_empty(),
    };
    if !is_open || !known.accepted.is_empty() {
        return;
    }

    let defects = review.defects.iter().take(MAX_DEFECTS).map(|it| it.message.clone()).collect();
    let consequence = match review.defects.len() {
        0 => None,
        1 => Some("If so, it has this defect".into()),
        2..=MAX_DEFECTS => Some("If so, it has these defects".into()),
        all => Some(format!("If so, it has these defects and {} more", all - MAX_DEFECTS)),
    };
    let question = Question {
        claim: Question::IS_SAGA.into(),
        text: "Is this a saga?".into(),
        reason: "No task is certainly a compensation. Answer yes if the workflow must complete \
                 all of its steps or none"
            .into(),
        line: machine.line,
        consequence,
        defects,
        is_premise: false,
    };
    *review = MachineReview { questions: vec![question], ..blank(Model::NotASaga(String::new())) };
    Conclusion::MaybeASaga.write(review);
}

fn has_compensation(reading: &Workflow) -> bool {
    reading.definition().tasks.iter().any(|task| matches!(task.role, Role::Compensation(_)))
}
