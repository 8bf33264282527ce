//! Checks for a user who has confirmed that the workflow is a saga, that its premises hold, and
//! that each compensation gets the arguments that it needs.

use coordinator_saga::{
    Acceptance, Assumptions, CaveatKind, Checker, Error, Fixed, Question, Review, Settings,
};

/// Repeats a check with more answers, until it asks about no premise.
fn confirming<T>(
    saved: &Assumptions,
    check: impl Fn(&Assumptions) -> Result<T, Error>,
    review: impl Fn(&T) -> &Review,
) -> Result<T, Error> {
    let result = check(saved)?;
    let mut more = saved.clone();
    for machine in &review(&result).machines {
        for question in &machine.questions {
            if question.is_premise || question.claim == Question::IS_SAGA {
                more.set_answer(&machine.name, &question.claim, Some(true));
            }
        }
        let lone = machine.caveats.iter().filter(|it| it.kind == CaveatKind::LoneValue);
        for acceptance in lone.filter_map(|it| it.acceptance.clone()) {
            more.accept(&machine.name, Acceptance { reason: "Not needed".into(), ..acceptance });
        }
    }
    if more == *saved { Ok(result) } else { confirming(&more, check, review) }
}

pub(crate) fn review(
    source: &str,
    saved: &Assumptions,
    settings: Settings,
) -> Result<Review, Error> {
    confirming(saved, |saved| coordinator_saga::review(source, saved, settings), |it| it)
}

pub(crate) fn fix_all(
    source: &str,
    saved: &Assumptions,
    settings: Settings,
    machine: Option<&str>,
) -> Result<Fixed, Error> {
    let fix = |saved: &Assumptions| {
        let mut checker = Checker::new(source, saved, settings)?;
        if let Some(name) = machine {
            checker.select(name);
        }
        coordinator_saga::fix_all(source, saved, settings, checker)
    };
    confirming(saved, fix, |it| &it.review)
}
