//! The `predict` block as authors write it, and the reason why each of its wrong choices fails.

use coordinator_core::trace::Trace;
use coordinator_learn::blocks::{Choice, Predict};
use serde::Deserialize;

use crate::{
    body::{escaped, inline},
    complaint::Complaint,
    page::Page,
    references::References,
};

/// A [`Predict`] whose choices can have a written reason.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Prediction {
    run: String,
    ask: String,
    answer: Option<String>,
    #[serde(default)]
    choices: Vec<ExplainedChoice>,
    why: String,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct ExplainedChoice {
    say: String,
    #[serde(rename = "if")]
    holds: String,
    #[serde(default)]
    why: String,
}

impl Prediction {
    /// Returns the block, and the written reason of each choice, which may be empty.
    pub(crate) fn split(self) -> (Predict, Vec<String>) {
        let Self { run, ask, answer, choices, why } = self;
        let split = |ExplainedChoice { say, holds, why }| (Choice { say, holds }, why);
        let (choices, reasons) = choices.into_iter().map(split).unzip();
        (Predict { run, ask, answer, choices, why }, reasons)
    }
}

/// Returns the HTML that says why each choice fails, which is empty for the correct one. Reports a
/// wrong answer that nothing explains. An invalid run or condition is left to [`crate::verify`].
pub(crate) fn reasons(
    (predict, written): &(Predict, Vec<String>),
    page: &Page,
    line: usize,
    references: &References<'_>,
) -> (Vec<String>, Vec<Complaint>) {
    let (mut reasons, mut complaints) = (Vec::new(), Vec::new());
    let Ok(trace) = references.runs.get(&predict.run) else { return (reasons, complaints) };
    let trace = Trace::clone(&trace).with_shop_names();
    let Ok(correct) = predict.right_choices(&trace) else { return (reasons, complaints) };

    if predict.answer.is_some() && matches!(predict.miscount(i64::MAX, &trace), Ok(None)) {
        let what = "a wrong number cannot be explained: count `messages` or `forced_writes`, or use `[[choices]]`";
        complaints.push(page.complaint(line, what));
    }

    for (index, (choice, written)) in predict.choices.iter().zip(written).enumerate() {
        let fact = choice.contradiction(&trace).ok().flatten().unwrap_or_default();
        let (written, errors) = inline(written, page, line, references);
        complaints.extend(errors);
        let reason = format!("{written} {}", escaped(&fact)).trim().to_owned();

        let error = match (correct.contains(&index), reason.is_empty()) {
            (true, false) => Some("is correct: move its `why` to the block"),
            (false, true) => Some("needs a `why`, because the run cannot say why it fails"),
            _ => None,
        };
        let error = error.map(|error| format!("the choice `{}` {error}", choice.say));
        complaints.extend(error.map(|what| page.complaint(line, what)));

        reasons.push(reason);
    }

    (reasons, complaints)
}
