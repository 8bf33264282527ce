//! The reason why each wrong choice of a prediction fails.

use coordinator_engine::trace::Trace;
use coordinator_learn::blocks::Predict;

use crate::{
    body::{escaped, inline},
    complaint::Complaint,
    page::Page,
    references::References,
};

/// Replaces each choice's `why` with the HTML that says why it fails, which is empty for the correct
/// one. Reports a wrong answer that nothing explains. An invalid run or condition is left to
/// [`crate::verify`].
pub(crate) fn explain(
    predict: &mut Predict,
    page: &Page,
    line: usize,
    references: &References<'_>,
) -> Vec<Complaint> {
    let mut complaints = Vec::new();
    let Ok(trace) = references.runs.get(&predict.run) else { return complaints };
    let trace = Trace::clone(&trace).with_shop_names();
    let Ok(correct) = predict.right_choices(&trace) else { return complaints };

    if predict.answer.is_some() && matches!(predict.miscount(i64::MAX, &trace), Ok(None)) {
        let what = "a wrong number cannot be explained: count `messages` or `forced_writes`, or use `[[choices]]`";
        complaints.push(page.complaint(line, what));
    }

    for (index, choice) in predict.choices.iter_mut().enumerate() {
        let fact = choice.contradiction(&trace).ok().flatten().unwrap_or_default();
        let (written, errors) = inline(&choice.why, page, line, references);
        complaints.extend(errors);
        choice.why = format!("{written} {}", escaped(&fact)).trim().into();

        let error = match (correct.contains(&index), choice.why.is_empty()) {
            (true, false) => Some("is correct: move its `why` to the block"),
            (false, true) => Some("needs a `why`, because the run cannot say why it fails"),
            _ => None,
        };
        let error = error.map(|error| format!("the choice `{}` {error}", choice.say));
        complaints.extend(error.map(|what| page.complaint(line, what)));
    }

    complaints
}
