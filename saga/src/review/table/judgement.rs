//! Judges a run by its effects and by the findings of the review, which alone decide the verdict.

use coordinator_workflow::{Ending, FindingKind, Move, Role, Workflow};

use super::{FindingIndex, Harm, replay::Replay};
use crate::{FindingReport, MachineReview};

/// A finding, and the facts about its run.
pub(super) struct Witness<'a> {
    pub(super) index: FindingIndex,
    pub(super) report: &'a FindingReport,
    pub(super) replay: Replay,
}

/// Returns the findings whose runs can be rows, with the defects first.
pub(super) fn witnesses<'a>(workflow: &Workflow, review: &'a MachineReview) -> Vec<Witness<'a>> {
    let defects = (0..).map(FindingIndex::Defect).zip(&review.defects);
    let accepted = review.accepted.iter().map(|accepted| &accepted.finding);
    let accepted = (0..).map(FindingIndex::Accepted).zip(accepted);
    let requirements = (0..).map(FindingIndex::Requirement).zip(&review.requirements);

    let witness = |(index, report): (FindingIndex, &'a FindingReport)| {
        Some(Witness { index, report, replay: Replay::new(workflow, report.run.clone())? })
    };
    defects.chain(accepted).chain(requirements).filter_map(witness).collect()
}

impl Witness<'_> {
    const fn harm(&self) -> Harm {
        match self.index {
            FindingIndex::Defect(_) => Harm::Harmful,
            FindingIndex::Accepted(_) => Harm::Accepted,
            FindingIndex::Requirement(_) => Harm::Uncertain,
        }
    }

    /// Returns whether the finding is about the ending of its run, rather than about the conduct of
    /// a service.
    fn is_about_ending(&self) -> bool {
        use FindingKind as Kind;
        !matches!(
            self.report.kind,
            Kind::MustBeIdempotent
                | Kind::MustTolerateNothingToUndo
                | Kind::MustRejectLateRequest
                | Kind::MustSucceed
        ) && self.replay.is_off()
    }

    /// Returns how closely the finding's run resembles another, or `None` if the finding does not
    /// explain it.
    fn likeness(&self, other: &Replay, has_defects: bool) -> Option<[bool; 5]> {
        use FindingKind as Kind;
        let own = &self.replay;
        let is_same_call = own.culprit == other.culprit;
        let is_same_class = own.class == other.class;
        let is_same_ending = own.outcome.ending == other.outcome.ending;
        let is_same_harm = own.wrong() == other.wrong();
        let overlaps = is_same_harm || !(own.wrong() & other.wrong()).is_empty();
        let blames_step =
            matches!(self.report.kind, Kind::NoCompensation | Kind::LostInput | Kind::AppliedTwice);

        // Beside a defect, only a close match may make a row look less harmful.
        let explains = if has_defects && self.harm() != Harm::Harmful {
            is_same_call && is_same_class && (other.wrong() - own.wrong()).is_empty()
        } else {
            overlaps && (is_same_call || blames_step)
        };
        let likeness = [own.run == other.run, is_same_call, is_same_class, is_same_harm, overlaps];
        // That requirement is about runs in which a person was alerted.
        let explains = explains && self.report.kind != Kind::MustFinishRollback;
        (self.is_about_ending() && is_same_ending && explains).then_some(likeness)
    }
}

/// Returns the harm of a run, and the finding that explains it.
pub(super) fn judge<'a, 'b>(
    workflow: &Workflow,
    replay: &Replay,
    witnesses: &'a [Witness<'b>],
) -> (Harm, Option<&'a Witness<'b>>) {
    let any = |harm| witnesses.iter().any(|witness| witness.harm() == harm);
    let mut own = witnesses.iter().filter(|witness| witness.replay.run == replay.run);
    if let Some(defect) = own.clone().find(|witness| witness.harm() != Harm::Uncertain) {
        return (defect.harm(), Some(defect));
    }

    if !replay.is_off() {
        let repeat = witnesses.iter().find(|witness| {
            witness.report.kind == FindingKind::MustBeIdempotent
                && !(witness.replay.doubled & replay.doubled).is_empty()
        });
        return (if replay.doubled.is_empty() { Harm::Clean } else { Harm::Uncertain }, repeat);
    }
    if replay.is_excused() {
        return (Harm::LeftToPerson, own.find(|witness| witness.is_about_ending()));
    }

    let mut alerts =
        witnesses.iter().filter(|witness| witness.report.kind == FindingKind::MustDeliverAlert);
    if let Some(alert) = alerts.next()
        && fails_to_alert(workflow, replay)
    {
        return (Harm::Uncertain, Some(alert));
    }

    // The last of equal maxima wins, and a tie goes to a defect.
    let has_defects = any(Harm::Harmful);
    let ranked = witnesses.iter().rev();
    let ranked =
        ranked.filter_map(|witness| Some((witness.likeness(replay, has_defects)?, witness)));
    match ranked.max_by_key(|(likeness, _)| *likeness) {
        Some((_, witness)) => (witness.harm(), Some(witness)),
        None if has_defects => (Harm::Harmful, None),
        None => (Harm::Uncertain, None),
    }
}

/// Returns whether a run reports a failure after its alert has failed, and repeats nothing.
fn fails_to_alert(workflow: &Workflow, replay: &Replay) -> bool {
    let is_failed_alert = |next: &Move| match *next {
        Move::Finish { task, failure: Some(_) } => workflow.task(task).role == Role::Handover,
        _ => false,
    };
    replay.run.moves.iter().any(is_failed_alert)
        && !replay.outcome.is_handed_over
        && replay.outcome.ending == Some(Ending::Failed)
        && replay.outcome.repeated.is_empty()
}
