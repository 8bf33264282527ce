//! Loads and checks the programs of the Lab stages.

use std::{fs, path::Path};

use coordinator_engine::{
    explore::{Goal, Grain, Timing},
    fault::BUDGET_KINDS,
    program::Program,
    scenario::{Audience, Draft},
};
use coordinator_lab::TEMPLATES;
use coordinator_learn::{
    blocks::{Check, Write, WrongAnswer},
    stage::{Failure, KnownMistake, StageSearch},
};
use coordinator_protocols::protocol::ProtocolFamily;

/// Loads a program from `learn/course/stages` or from a Lab template.
pub(crate) fn read(root: &Path, name: &str) -> Result<Program, String> {
    let file = root.join(format!("learn/course/stages/{name}.lab"));
    let text = match TEMPLATES.iter().find(|template| template.id == name) {
        Some(template) => template.source.into(),
        None => fs::read_to_string(file).map_err(|_| {
            format!(
                "there is no `learn/course/stages/{name}.lab` and no Lab template with that name"
            )
        })?,
    };
    parse(&text).map_err(|why| format!("`{name}`, {why}"))
}

pub(crate) fn parse(text: &str) -> Result<Program, String> {
    Program::parse(text).map_err(|errors| errors.first().map_or_default(ToString::to_string))
}

/// Applies a wrong answer's edit to the solution.
fn wrong(right: &Program, answer: &WrongAnswer) -> Result<Program, String> {
    match right.text().matches(&answer.replace).count() {
        1 => parse(&right.text().replace(&answer.replace, &answer.with)),
        count => Err(format!(
            "`replace`: the answer contains `{}` {count} times, not once",
            answer.replace
        )),
    }
}

/// Returns the program's failure, or `None` if it passes.
pub(crate) fn failure(program: &Program, checks: &[Check]) -> Result<Option<Failure>, String> {
    Ok(StageSearch::new(program, checks, Audience::Terminal)?.finish()?.err())
}

/// Returns the checks of a stage with two participants only. Three would slow down every build of
/// the site.
pub(crate) fn quick_checks(write: &Write) -> Vec<Check> {
    write.checks.iter().map(Check::with_two_only).collect()
}

/// Returns how each wrong answer fails with two participants.
pub(crate) fn mistakes(root: &Path, write: &Write) -> Result<Vec<KnownMistake>, String> {
    let answer = read(root, &write.answer)?;
    let mistake = |(place, known): (usize, &WrongAnswer)| {
        let WrongAnswer { because, why, .. } = known;
        match failure(&wrong(&answer, known)?, &quick_checks(write))? {
            Some(failure) if failure.because == *because => {
                Ok(KnownMistake { failure, why: why.clone() })
            }
            Some(Failure { because: other, .. }) => Err(format!(
                "wrong answer {place} fails on `{other}`, but `because` says `{because}`"
            )),
            None => Err(format!("wrong answer {place} passes")),
        }
    };
    (1..).zip(&write.wrong).map(mistake).collect()
}

/// Returns the command that runs a check with `size` participants.
pub(crate) fn command(check: &Check, size: u8, program: &Program) -> String {
    let run = Draft::of_program(program, size).build();
    let is_saga = run.is_ok_and(|run| run.info().family == ProtocolFamily::Saga);
    let settings = check.settings().unwrap_or_default();

    let verb = if check.lean { "writes" } else { "check" };
    let mut words = vec![format!("coordinator lab {verb} mine.lab --participants {size}")];
    for info in BUDGET_KINDS {
        let count = settings.budget.count(info.kind);
        words.extend((count > 0).then(|| format!("--{} {count}", info.id)));
    }

    // The CLI allows a saga one work failure by default.
    let overrides_default = is_saga && settings.budget.work_failures == 0;
    words.extend(overrides_default.then(|| "--work-failures 0".into()));

    words.extend((settings.timing == Timing::Asynchronous).then(|| "--timing async".into()));
    words.extend((settings.grain == Grain::Step).then(|| "--grain step".into()));

    let has_goal = !check.lean && settings.goal != Goal::Violated;
    words.extend(has_goal.then(|| format!("--goal '{}'", settings.goal)));
    let expected = if check.finds { "found" } else { "none" };
    words.extend(has_goal.then(|| format!("--expect {expected}")));
    words.join(" ")
}
