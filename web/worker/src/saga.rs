//! Checks a saga one slice at a time, and then looks for fixes.

use coordinator_engine::scenario::Link;
use coordinator_input::{Kind, clean};
use coordinator_saga::{
    Assumptions, Attachment, Checker, Error, Machine, MachineReview, Review, Settings, Verdict,
    suggest_fixes,
};
use coordinator_workflow::{Definition, FindingKind, Reactions};
use serde::{Deserialize, Serialize};

use crate::{
    job_queue::Work,
    messages::{Figures, Json, Reply, request},
};

/// The number of moves to follow between clock checks.
const SLICE: u32 = 512;

/// The saga to check.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Input {
    /// A definition in any supported format.
    File {
        /// The text of the definition.
        source: String,
        /// The text of its assumptions file, or nothing.
        assumptions: String,
    },
    /// The model in a run.
    Link {
        /// The run, encoded by [`Link::code`].
        code: String,
        /// The encoded [`Attachment`], if the link has one.
        attachment: Option<String>,
    },
    /// The outputs of two processes that have recorded the same code.
    Code([String; 2]),
}

/// The result of a check so far.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Answer {
    /// The input was read.
    Read {
        /// The results. A state machine is inconclusive while its search is pending.
        review: Review,
        /// The parsed assumptions file, or the answers in a link.
        saved: Assumptions,
        /// The model of each of the review's state machines.
        machines: Vec<MachineResult>,
        /// Whether the verdicts are final, and another reply will add the fixes.
        is_fixing: bool,
    },
    /// The definition cannot be read.
    BadDefinition(Error),
    /// The assumptions file cannot be read.
    BadAssumptions(Error),
}

/// The model of one state machine.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MachineResult {
    /// The model, if the state machine is a valid saga.
    pub definition: Option<Definition>,
    /// The rest of the model, if the saga is written as code.
    pub reactions: Option<Reactions>,
    /// The encoded [`Attachment`] for a link to the model.
    pub attachment: Option<String>,
    /// Whether the search of this machine has yet to end.
    pub is_pending: bool,
}

/// The origin of a model.
enum Origin {
    Source(String),
    Code,
    Link(Option<Attachment>),
}

/// A check in progress.
pub(crate) struct SagaCheck {
    checker: Checker,
    origin: Origin,
    saved: Assumptions,
    settings: Settings,
    /// The final verdicts, once the page has them without their fixes.
    unfixed: Option<Review>,
    /// The number of checked machines that the page knows of, once it has the models.
    sent: Option<usize>,
}

impl SagaCheck {
    pub(crate) fn new(input: Input, settings: Settings) -> Result<Self, Box<Answer>> {
        let mut saved = Assumptions::default();
        let (checker, origin) = match input {
            Input::File { source, assumptions } => {
                if !assumptions.is_empty() {
                    let is_valid = |text: &str| Assumptions::parse(text).is_ok();
                    let assumptions = clean(&assumptions, Kind::Assumptions, is_valid);
                    saved = Assumptions::parse(&assumptions).map_err(Answer::BadAssumptions)?;
                }
                (Checker::new(&source, &saved, settings), Origin::Source(source))
            }
            Input::Link { code, attachment } => {
                let attachment = attachment.as_deref().map(Attachment::decode).transpose();
                let attachment = attachment.map_err(Answer::BadDefinition)?;
                let checker = of_link(&code, attachment.as_ref(), settings);
                (checker.map_err(|why| Error::new(0, 0, why)), Origin::Link(attachment))
            }
            Input::Code([first, second]) => {
                (Checker::of_code(&first, &second, settings).map_err(|it| it.error), Origin::Code)
            }
        };
        let checker = checker.map_err(Answer::BadDefinition)?;

        if let (Origin::Link(Some(attachment)), [machine]) =
            (&origin, &checker.document().machines[..])
        {
            for (claim, answer) in attachment.answers() {
                saved.set_answer(&machine.name, claim, Some(answer));
            }
        }

        Ok(Self { checker, origin, saved, settings, unfixed: None, sent: None })
    }

    fn review(&self) -> Review {
        let mut review = self.checker.review();
        let is_code = review.code.is_some();
        for machine in &mut review.machines {
            match &self.origin {
                Origin::Source(_) | Origin::Code => {}
                Origin::Link(Some(attachment)) => attachment.qualify(machine, self.settings),
                Origin::Link(None) => qualify_bare(machine, is_code),
            }
        }
        review
    }

    fn reply(&self, review: Review, ended: bool) -> Reply<request::Saga> {
        let result = |(index, (machine, result)): (usize, (&Machine, &MachineReview))| {
            let attachment = machine.workflow().and_then(|it| match &self.origin {
                Origin::Source(_) | Origin::Code => {
                    Some(Attachment::new(review.format, it, result, &self.saved, self.settings))
                }
                Origin::Link(attachment) => attachment.clone(),
            });
            MachineResult {
                definition: machine.workflow().map(|it| it.definition().clone()),
                reactions: machine.workflow().and_then(|it| it.reactions().cloned()),
                attachment: attachment.as_ref().map(Attachment::encode),
                is_pending: !ended
                    && index >= self.checker.checked()
                    && machine.workflow().is_some(),
            }
        };

        let machines = self.checker.document().machines.iter().zip(&review.machines);
        let machines = machines.enumerate().map(result).collect();
        let is_fixing = !ended && self.unfixed.is_some();
        let answer = Json(Answer::Read { review, saved: self.saved.clone(), machines, is_fixing });
        if ended { Reply::Done(answer) } else { Reply::Partial(answer) }
    }
}

impl Work for SagaCheck {
    type Request = request::Saga;

    /// Searches one slice. Returns a reply when the verdicts are final, and another when their
    /// fixes are known.
    fn advance(
        &mut self,
        figures: &mut Figures,
        _: &dyn Fn() -> u64,
    ) -> Option<Reply<request::Saga>> {
        if let (Some(mut review), Origin::Source(source)) = (self.unfixed.take(), &self.origin) {
            suggest_fixes(source, &self.saved, self.settings, &mut review);
            return Some(self.reply(review, true));
        }

        let is_done = self.checker.advance(SLICE);
        *figures = Figures::of_states(self.checker.states().into());
        if !is_done {
            return None;
        }

        let review = self.review();
        let has_findings =
            |it: &MachineReview| !it.defects.is_empty() || !it.requirements.is_empty();
        if matches!(self.origin, Origin::Source(_)) && review.machines.iter().any(has_findings) {
            self.unfixed = Some(review.clone());
        }
        Some(self.reply(review, self.unfixed.is_none()))
    }

    /// Returns the results so far, unless the page has them.
    fn news(&mut self) -> Option<Reply<request::Saga>> {
        let count = self.checker.checked();
        (self.sent.replace(count) != Some(count)).then(|| self.reply(self.review(), false))
    }

    /// Returns the final reply of a check that was stopped. It includes the findings of the current
    /// search.
    fn stopped(&self, _: Figures) -> Reply<request::Saga> {
        self.reply(self.review(), true)
    }
}

/// Prepares the check of the model in a link.
fn of_link(
    code: &str,
    attachment: Option<&Attachment>,
    settings: Settings,
) -> Result<Checker, String> {
    let link = Link::parse(code).map_err(|why| why.to_string())?;
    let workflow = link.scenario.program.as_ref().and_then(|program| program.workflow());
    let workflow = workflow.ok_or("the link does not contain a saga")?.clone();

    let notes = vec![
        "The model in the link includes its author's assumptions and the bounds of its import"
            .into(),
    ];
    Ok(match attachment {
        Some(attachment) => attachment.checker(workflow, notes, settings),
        None => Checker::of_workflow(workflow, notes, settings),
    })
}

/// Adapts the review of a link without an attachment, whose format and open questions are unknown.
/// The model of code names its kit, so its advice stands.
fn qualify_bare(review: &mut MachineReview, is_code: bool) {
    if !is_code {
        let alerts = review.requirements.iter_mut().filter(|it| it.kind == FindingKind::MustAlert);
        for finding in review.defects.iter_mut().chain(alerts) {
            finding.fix = "Open the definition itself to get advice".into();
        }
    }
    if review.verdict == Verdict::Passed {
        review.verdict = Verdict::Inconclusive;
        review.headline = "No defect found, but this link omits its assumptions".into();
        review.summary = format!("{}. Open the saga itself to get a verdict", review.headline);
    }
}

#[cfg(test)]
mod tests {
    use coordinator_engine::simulate::workflow_scenario;
    use coordinator_saga::{TEMPLATES, review};

    use super::*;
    use crate::{
        JobQueue,
        messages::{AnyReply, AnyRequest},
    };

    fn check(template: usize, assumptions: &str) -> Result<SagaCheck, Box<Answer>> {
        let source = TEMPLATES[template].source.into();
        SagaCheck::new(Input::File { source, assumptions: assumptions.into() }, Settings::default())
    }

    fn next(check: &mut SagaCheck) -> Option<Reply<request::Saga>> {
        core::iter::repeat_with(|| check.advance(&mut Figures::default(), &|| 0)).flatten().next()
    }

    /// Returns the verdict, whether it is pending, and whether fixes will follow.
    fn verdict(reply: Option<Reply<request::Saga>>) -> (Verdict, bool, bool) {
        let Some(Reply::Partial(Json(answer)) | Reply::Done(Json(answer))) = reply else {
            panic!("{reply:?}")
        };
        let Answer::Read { review, machines, is_fixing, .. } = answer else { panic!("{answer:?}") };
        (review.machines[0].verdict, machines[0].is_pending, is_fixing)
    }

    #[test]
    fn only_a_finished_search_passes() {
        let mut whole = check(0, "").unwrap();
        assert_eq!(verdict(whole.news()), (Verdict::Inconclusive, true, false));
        assert_eq!(whole.news(), None);
        assert_eq!(verdict(next(&mut whole)).0, Verdict::Passed);
        let stopped = check(0, "").unwrap().stopped(Figures::default());
        assert_eq!(verdict(Some(stopped)), (Verdict::Inconclusive, false, false));
    }

    #[test]
    fn a_link_that_omits_its_assumptions_does_not_pass() {
        let document = coordinator_saga::read(TEMPLATES[0].source, &Assumptions::default());
        let workflow = document.unwrap().machines[0].workflow().unwrap().clone();
        let review = review(TEMPLATES[0].source, &Assumptions::default(), Settings::default());
        let run = &review.unwrap().machines[0].requirements[0].run;
        let code = Link::new(workflow_scenario(&workflow, run).unwrap()).code();

        let input = Input::Link { code, attachment: None };
        let mut check = SagaCheck::new(input, Settings::default()).unwrap();
        assert_eq!(verdict(next(&mut check)), (Verdict::Inconclusive, false, false));
    }

    #[test]
    fn the_verdict_does_not_wait_for_the_fixes() {
        let mut check = check(1, "").unwrap();
        assert_eq!(verdict(next(&mut check)), (Verdict::Defects, false, true));
        let last = check.advance(&mut Figures::default(), &|| 0);
        assert!(matches!(last, Some(Reply::Done(_))));
        assert_eq!(verdict(last), (Verdict::Defects, false, false));
    }

    #[test]
    fn the_check_of_a_saga_is_refused_by_other_workers_and_can_be_stopped() {
        let input = Input::File { source: TEMPLATES[0].source.into(), assumptions: String::new() };
        let saga = request::Saga { input, settings: Settings::default() };
        let mut queue = JobQueue::default();
        let saga = AnyRequest::from(saga);
        assert!(matches!(queue.hear_other(2, &saga), Some((2, AnyReply::Failed(_)))));
        assert_eq!(queue.hear(3, saga, 0.0), None);
        assert!(matches!(queue.hear_other(0, &AnyRequest::Stop(3)), Some((3, AnyReply::Done(_)))));
    }

    #[test]
    fn unreadable_assumptions_are_not_ignored() {
        assert!(check(0, "version: 9").is_err_and(|it| matches!(*it, Answer::BadAssumptions(_))));
    }
}
