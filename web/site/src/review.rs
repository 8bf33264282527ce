//! Finds the exercises that repeat an earlier one of the course. They are optional, and are folded
//! as *Review*.

use coordinator_engine::{
    explore::SearchSettings,
    goal::{Expression, Number},
    scenario::{Draft, Notes},
};
use coordinator_learn::{blocks::Block, judge, run};

use crate::{
    body::{Body, Piece},
    html::course,
    page::Page,
};

/// Why an exercise does not count towards finishing its lesson.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Optional {
    /// The exercise repeats an exercise of the lesson with this name.
    Repeats(String),
    /// The block has `optional = true`.
    Extra,
}

/// What an exercise asks about its run, apart from the wording.
#[derive(PartialEq)]
enum Question {
    Count(Number),
    /// How the run ends, whichever choices are offered.
    Outcome,
    Break(Expression),
    Fix(Expression),
    Prove(SearchSettings),
}

/// Adds the repeated exercises of every lesson to [`Body::optional`].
pub(crate) fn mark(pages: &mut [(Page, Body)]) {
    let mut lessons: Vec<_> =
        pages.iter_mut().filter(|(page, _)| course::is_lesson(page)).collect();
    lessons.sort_by_key(|(page, _)| course::position(page));

    let mut asked: Vec<((Draft, Question), String)> = Vec::new();
    for (page, body) in lessons {
        let exercises = body.pieces.iter().filter_map(|piece| match piece {
            // A learner may have skipped an extra search, so no later exercise repeats it.
            Piece::Block(_, line) if body.optional.contains_key(line) => None,
            Piece::Block(block, line) => Some((subject(block)?, *line)),
            Piece::Html(_) => None,
        });
        let exercises: Vec<_> = exercises.collect();

        for (index, (subject, line)) in exercises.into_iter().enumerate() {
            match asked.iter().find(|(earlier, _)| *earlier == subject) {
                None => asked.push((subject, name(page))),
                // The text of a lesson builds on its first exercise.
                Some(_) if index == 0 => {}
                Some((_, lesson)) => {
                    body.optional.insert(line, Optional::Repeats(lesson.clone()));
                }
            }
        }
    }
}

/// Returns the name by which a sentence refers to a lesson.
fn name(Page { front, .. }: &Page) -> String {
    front.number.map_or_else(|| format!("“{}”", front.title), |number| format!("task {number}"))
}

/// Returns the run and the question of an exercise, or `None` for any other block. An invalid
/// exercise is left to [`crate::verify`].
fn subject(block: &Block) -> Option<(Draft, Question)> {
    let reference = match block {
        Block::Predict(predict) => &predict.run,
        Block::Break(task) => &task.start,
        Block::Fix(fix) => &fix.run,
        Block::Prove(prove) => &prove.run,
        Block::Run(_) | Block::Hunt(_) | Block::Write(_) => return None,
    };
    let scenario = run::read(reference).ok()?;

    let question = match block {
        Block::Predict(predict) => match &predict.answer {
            Some(answer) => Question::Count(judge::number(answer, &scenario).ok()?),
            None => Question::Outcome,
        },
        Block::Break(task) => Question::Break(judge::expression(&task.goal, &scenario).ok()?),
        Block::Fix(fix) => Question::Fix(judge::expression(&fix.goal, &scenario).ok()?),
        Block::Prove(prove) => Question::Prove(prove.settings().ok()?),
        Block::Run(_) | Block::Hunt(_) | Block::Write(_) => return None,
    };
    Some((Draft { notes: Notes::default(), ..scenario.draft() }, question))
}
