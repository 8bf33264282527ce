//! Rejects exercises that give their answer away, and finds the figures that must be folded for the
//! same reason.

use coordinator_learn::blocks::{Block, Figure};

use crate::{
    body::{Body, Piece},
    complaint::Complaint,
    page::{Kind, Page},
    runs::Runs,
};

/// The number of characters by which a correct choice may be longer than the longest wrong one.
const MOST_LEAD: usize = 10;

/// Returns the errors in a page's exercises. An invalid run or condition is left to
/// [`crate::verify`].
pub(crate) fn complaints(page: &Page, body: &Body, runs: &Runs) -> Vec<Complaint> {
    let mut figures: Vec<&Figure> = Vec::new();
    let mut complaints = Vec::new();
    for (index, piece) in body.pieces.iter().enumerate() {
        let Piece::Block(block, line) = piece else { continue };
        let leak = match &**block {
            Block::Run(figure) => {
                figures.push(figure);
                let mut predicted = predicted_in_section(&body.pieces[..index]);
                let is_answer = predicted.any(|run| is_shown(run, &[figure], runs));
                (is_answer && !is_folded(body, index)).then_some(
                    "this figure shows the answer to a prediction above; move it directly below that prediction, \
                     where it is folded",
                )
            }
            Block::Predict(predict) if is_shown(&predict.run, &figures, runs) => Some(
                "a figure above shows the run to predict; move it below, or ask about another run",
            ),
            Block::Prove(prove) if page.kind == Kind::Mistake && !prove.stated => Some(
                "the page of a mistake gives the result of the search away; add `stated = true`",
            ),
            _ => None,
        };

        let errors = leak.map(String::from).into_iter().chain(conspicuous(&choices(block, runs)));
        complaints.extend(errors.map(|what| page.complaint(*line, what)));
    }
    complaints
}

/// Returns whether the piece at `index` is a figure directly below a prediction. Such a figure is
/// on the screen together with the question, and shows the answer even if its run differs in size
/// or in a fault.
pub(crate) fn is_folded(body: &Body, index: usize) -> bool {
    matches!(
        &body.pieces[..=index],
        [.., Piece::Block(above, _), Piece::Block(block, _)]
            if matches!((&**above, &**block), (Block::Predict(_), Block::Run(_)))
    )
}

/// Returns the runs of the predictions that follow the last `##` heading.
fn predicted_in_section(pieces: &[Piece]) -> impl Iterator<Item = &str> {
    let section = pieces.iter().rev().take_while(|piece| !piece.has_heading());
    section.filter_map(|piece| {
        let Piece::Block(block, _) = piece else { return None };
        let Block::Predict(predict) = &**block else { return None };
        Some(&*predict.run)
    })
}

/// Returns whether one of the figures shows a run, under any of its names.
fn is_shown(run: &str, figures: &[&Figure], runs: &Runs) -> bool {
    let digest = |run: &str| runs.get(run).ok().map(|trace| trace.digest());
    let mut shown = figures.iter().flat_map(|figure| figure.beside.iter().chain([&figure.run]));
    digest(run).is_some_and(|own| shown.any(|other| digest(other) == Some(own)))
}

/// Returns the label of each of a block's choices, and whether it is correct.
pub(crate) fn choices<'a>(block: &'a Block, runs: &Runs) -> Vec<(&'a str, bool)> {
    match block {
        Block::Predict(predict) => {
            let trace = runs.get(&predict.run).ok();
            let correct = trace.and_then(|trace| predict.right_choices(&trace).ok());
            let correct = correct.unwrap_or_default();
            let choices = predict.choices.iter().enumerate();
            choices.map(|(index, choice)| (&*choice.say, correct.contains(&index))).collect()
        }
        Block::Fix(fix) => {
            fix.choices.iter().map(|choice| (&*choice.say, choice.because.is_none())).collect()
        }
        _ => Vec::new(),
    }
}

/// Returns an error if a correct choice can be found without reading the question.
fn conspicuous(choices: &[(&str, bool)]) -> Option<String> {
    let longest = |is_correct: bool| {
        let labels = choices.iter().filter(|choice| choice.1 == is_correct);
        labels.map(|(label, _)| (label.chars().count(), *label)).max()
    };

    let (length, correct) = longest(true)?;
    let Some((wrong_length, _)) = longest(false) else {
        return Some("every choice is correct; add a wrong one at the end".into());
    };

    (length > wrong_length + MOST_LEAD).then(|| {
        let lead = length - wrong_length;
        format!(
            "the correct choice `{correct}` is {lead} characters longer than any wrong one, and the limit is \
             {MOST_LEAD}; shorten it, or lengthen a wrong one"
        )
    })
}
