//! Verifies that each exercise is valid and has the answer that its page gives.

use coordinator_engine::{
    analysis::narrate,
    scenario::{Intervention, Scenario},
    trace::Trace,
};
use coordinator_explain::{job::JobBuilder, report::SearchResult};
use coordinator_learn::{
    blocks::{Block, Break, Figure, Fix, Hint, Hunt, Predict, Prove, Write},
    judge::{self, JudgeError, Judged},
    stage::Failure,
};

use crate::{
    body::Body,
    page::{Kind, Page},
    programs,
    references::References,
    runs::Runs,
};

/// Returns the error messages for a block, without full stops.
pub(crate) fn block(block: &Block, references: &References<'_>) -> Vec<String> {
    let runs = references.runs;
    let mut wrong = Vec::new();
    let checked = match block {
        Block::Run(figure) => check_figure(figure, runs, &mut wrong),
        Block::Predict(predict) => check_predict(predict, runs, &mut wrong),
        Block::Break(task) => check_break(task, runs, &mut wrong),
        Block::Fix(fix) => check_fix(fix, runs, &mut wrong),
        Block::Prove(prove) => check_prove(prove, references, &mut wrong),
        Block::Hunt(hunt) => check_hunt(hunt, runs, &mut wrong),
        Block::Write(write) => {
            wrong.extend(check_write(write, references).err());
            Ok(())
        }
    };

    wrong.extend(checked.err().map(|error| error.to_string()));
    wrong
}

type Checked = Result<(), JudgeError>;

fn check_figure(figure: &Figure, runs: &Runs, wrong: &mut Vec<String>) -> Checked {
    let trace = runs.get(&figure.run)?;
    refused(&trace, "the run", wrong);
    if let Some(at) = figure.at.filter(|at| *at > trace.len()) {
        wrong.push(format!("the run has {} steps, but `at` is {at}", trace.len()));
    }
    if let Some(beside) = &figure.beside {
        refused(&*runs.get(beside)?, "the `beside` run", wrong);
    }
    Ok(())
}

/// Reports interventions that have no effect, since they would mislead readers.
fn refused(trace: &Trace, which: &str, wrong: &mut Vec<String>) {
    for refused in &trace.refused {
        let why = refused.why.words(&trace.setup);
        wrong.push(format!(
            "{which}: intervention {} has no effect: {why}",
            refused.intervention + 1
        ));
    }
}

fn check_predict(predict: &Predict, runs: &Runs, wrong: &mut Vec<String>) -> Checked {
    let trace = runs.get(&predict.run)?;

    match (&predict.answer, predict.choices.len()) {
        (Some(answer), 0) => {
            if predict.number(&trace)?.is_none() {
                wrong.push(format!("the value of `{answer}` is too large"));
            }
        }
        (None, 2..) => {
            let right = predict.right_choices(&trace)?;
            if right.len() != 1 {
                let which: Vec<&str> =
                    right.iter().map(|place| predict.choices[*place].say.as_str()).collect();
                wrong.push(format!(
                    "exactly one choice must hold at the end of the run, but {} do: {which:?}",
                    right.len()
                ));
            }
        }
        _ => {
            wrong
                .push("a prediction needs either an `answer` or at least two `[[choices]]`".into());
        }
    }

    Ok(())
}

fn check_break(task: &Break, runs: &Runs, wrong: &mut Vec<String>) -> Checked {
    for id in task.unknown_kinds() {
        wrong.push(format!("`may`: unknown fault type `{id}`"));
    }

    let start = runs.get(&task.start)?;
    if task.judge(&start)?.is_solved() {
        wrong.push("`start` already reaches the goal".into());
    }

    let Some(solution) = &task.solution else {
        wrong.push("the block needs a `solution`".into());
        return Ok(());
    };
    let solution = runs.get(solution)?;
    refused(&solution, "the solution", wrong);
    let judged = task.judge(&solution)?;
    unsolved(&judged, "the solution", wrong);

    // The solution must need every intervention that it adds to `start`.
    if judged.is_solved() {
        for place in 0..solution.scenario.interventions.len() {
            if start.scenario.interventions.contains(&solution.scenario.interventions[place]) {
                continue;
            }
            let Some(less) = without(&solution.scenario, place) else { continue };
            if task.judge(&runs.of(&less))?.is_solved() {
                let it = &solution.scenario.interventions[place];
                let words = narrate::intervention(&solution.setup, solution.scenario.info(), it);
                wrong.push(format!(
                    "the solution does not need its intervention {}: {words}",
                    place + 1
                ));
            }
        }
    }

    for (place, listed) in task.wrong.iter().enumerate() {
        let judged = task.judge(&*runs.get(&listed.run)?)?;
        because(&judged, &listed.because, &format!("wrong run {}", place + 1), wrong);
    }

    for hint in &task.hints {
        judge::expression(&hint.when, &start.scenario)?;
        if hint.rungs().next().is_none() {
            wrong.push(format!("the hint for `{}` needs a `nudge`, `point` or `act`", hint.when));
        }
    }
    if !task.hints.is_empty() && task.hint(&start, 0)?.is_none() {
        wrong.push("no hint applies at step 0 of `start`; add one whose `when` holds there".into());
    }

    Ok(())
}

/// Returns the scenario without the intervention at index `place`.
fn without(scenario: &Scenario, place: usize) -> Option<Scenario> {
    let mut draft = scenario.draft();
    let _: Intervention = draft.interventions.remove(place);
    draft.build().ok()
}

fn unsolved(judged: &Judged, which: &str, wrong: &mut Vec<String>) {
    if let Some(part) = judged.failing() {
        wrong.push(format!("{which} does not reach the goal: `{}` does not hold", part.text));
    }
    wrong.extend(judged.against_the_rules.iter().map(|why| format!("{which}: {why}")));
}

/// Checks that a run fails for the stated reason.
fn because(judged: &Judged, reason: &str, which: &str, wrong: &mut Vec<String>) {
    let normal = |text: &str| text.split_whitespace().collect::<Vec<_>>().join(" ");
    let failing: Vec<&str> =
        judged.parts.iter().filter(|part| !part.holds).map(|part| part.text.as_str()).collect();
    if judged.is_solved() {
        wrong.push(format!("{which} reaches the goal"));
    } else if !failing.iter().any(|text| normal(text) == normal(reason))
        && judged.against_the_rules.is_empty()
    {
        wrong.push(format!("{which} fails on {failing:?}, but `because` says `{reason}`"));
    }
}

fn check_fix(fix: &Fix, runs: &Runs, wrong: &mut Vec<String>) -> Checked {
    let trace = runs.get(&fix.run)?;
    if judge::goal(&fix.goal, &trace, trace.len())?.is_solved() {
        wrong.push("`run` already reaches the goal, so there is nothing to fix".into());
    }

    let mut is_right = 0;
    for choice in &fix.choices {
        let judged = fix.judge(choice)?;
        let which = format!("`{}`", choice.say);
        if choice.why.trim().is_empty() {
            wrong.push(format!("the choice {which} needs a `why`"));
        }

        if let Some(reason) = &choice.because {
            because(&judged, reason, &which, wrong);
        } else {
            unsolved(&judged, &which, wrong);
            is_right += usize::from(judged.is_solved());
        }

        if choice.because.is_none()
            && fix.under(choice)?.scenario.interventions.is_empty()
            && !trace.scenario.interventions.is_empty()
        {
            wrong.push(format!("none of the run's faults applies to the choice {which}"));
        }
    }

    if is_right == 0 || fix.choices.len() < 2 {
        wrong.push("the block needs at least two choices, including a correct one".into());
    }
    Ok(())
}

/// The state limit for a search on a page, which a browser reaches in a few seconds.
const MOST_STATES: u32 = 300_000;
/// The words with which a claim can name its votes.
const VOTE_WORDS: [&str; 6] = ["YES", "NO", "READ", "succeed", "refused", "fails"];

fn check_prove(prove: &Prove, references: &References<'_>, wrong: &mut Vec<String>) -> Checked {
    let scenario = references.runs.get(&prove.run)?.scenario.undisturbed();
    if prove.keeps_votes() && !VOTE_WORDS.iter().any(|word| prove.claim.contains(word)) {
        let words = VOTE_WORDS.join(", ");
        wrong.push(format!("`claim`: with `votes=own`, name the votes, using one of: {words}"));
    }

    let start = || -> Result<_, Box<dyn std::error::Error>> {
        Ok(JobBuilder::from(prove.settings()?.of(scenario)).set("states", MOST_STATES)?.start()?)
    };
    let search = match start() {
        Ok(mut job) if references.searches => job.finish().check.search,
        Ok(_) => return Ok(()),
        Err(error) => {
            wrong.push(format!("`query`: {error}"));
            return Ok(());
        }
    };

    wrong.extend(match (search.result, prove.finds) {
        (SearchResult::Found, true) | (SearchResult::None, false) => None,
        (SearchResult::Found, false) => Some(format!(
            "`finds` is false, but the search found a run. {}",
            search.why.unwrap_or_default()
        )),
        (SearchResult::None, true) => Some("`finds` is true, but the search found no run".into()),
        (SearchResult::Limit | SearchResult::Stopped, _) => {
            Some(format!("`query`: no answer after {} states. {}", search.states, search.sentence))
        }
    });
    Ok(())
}

fn check_hunt(hunt: &Hunt, runs: &Runs, wrong: &mut Vec<String>) -> Checked {
    let right = hunt.suspects.iter().filter(|suspect| suspect.solution.is_none()).count();
    if right != 1 {
        wrong.push(format!("exactly one suspect must be correct, but {right} have no `solution`"));
    }

    for suspect in &hunt.suspects {
        let start = runs.of(&hunt.of(suspect)?);
        if judge::goal(&hunt.goal, &start, start.len())?.is_solved() {
            wrong.push(format!(
                "`{}` already reaches the goal in the starting run",
                suspect.mistake
            ));
        }

        let Some(solution) = &suspect.solution else { continue };
        let trace = runs.get(solution)?;
        let judged = judge::goal(&hunt.goal, &trace, trace.len())?;
        unsolved(&judged, &format!("the solution of `{}`", suspect.mistake), wrong);

        let (of, has) = (&start.scenario, &trace.scenario);
        if (of.protocol, &of.options) != (has.protocol, &has.options) {
            wrong.push(format!(
                "the solution of `{}` uses a different protocol or different options",
                suspect.mistake
            ));
        }
    }
    Ok(())
}

/// Checks that the starter program fails, the solution passes, each wrong answer fails for its
/// stated reason and is distinguishable from the others, and the hints refer to actual failures.
fn check_write(write: &Write, references: &References<'_>) -> Result<(), String> {
    let root = references.root;
    let checks = if references.searches { &write.checks } else { &programs::quick_checks(write) };
    let failure = |name| programs::failure(&programs::read(root, name)?, checks);

    let Some(start) = failure(&write.start)? else {
        return Err("`start` already passes every check".into());
    };
    if let Some(Failure { because, .. }) = failure(&write.answer)? {
        return Err(format!("the answer does not pass: `{because}`"));
    }

    let mistakes = programs::mistakes(root, write)?;
    for (place, mistake) in mistakes.iter().enumerate() {
        if let Some(other) = mistake.failure.mistake(&mistakes).filter(|other| *other != place) {
            let (place, other) = (place + 1, other + 1);
            return Err(format!(
                "wrong answers {place} and {other} fail in the same way; change or remove one"
            ));
        }
    }

    let is_idle =
        |hint: &&Hint| !start.fits(hint) && !mistakes.iter().any(|it| it.failure.fits(hint));
    if let Some(hint) = write.hints.iter().find(is_idle) {
        return Err(format!(
            "unused hint: neither `start` nor a wrong answer fails on `{}`",
            hint.when
        ));
    }
    if !write.hints.iter().any(|hint| start.fits(hint)) {
        return Err(format!("add a hint for `start`, which fails on `{}`", start.because));
    }

    Ok(())
}

/// Returns an error for each folded section that the page lacks.
pub(crate) fn folded<'a>(page: &'a Page, body: &'a Body) -> impl Iterator<Item = String> + 'a {
    let is_missing = |id: &&String| !body.sections.iter().any(|it| it.is_main && it.id == **id);
    let missing = page.front.folded.iter().filter(is_missing);
    missing.map(|id| format!("`folded`: no `##` heading has the anchor `{id}`"))
}

/// Returns the errors in a page's front matter.
pub(crate) fn front(page: &Page, references: &References<'_>) -> Vec<String> {
    let front = &page.front;
    let mut wrong = Vec::new();
    if front.title.is_empty() || front.summary.is_empty() {
        wrong.push("`title` and `summary` must not be empty".into());
    }

    for name in &front.concepts {
        wrong.extend(references.page(Kind::Concept, name).err());
    }
    for name in &front.needs {
        wrong.extend(references.page(Kind::Task, name).err());
    }
    if let Some(near) = &front.near {
        wrong.extend(references.page(Kind::Concept, near).err());
    }
    if let Some(run) = &front.run {
        wrong.extend(references.runs.get(run).err().map(|error| error.to_string()));
    }

    let twins = references.pages.iter().filter(|other| {
        let names = std::iter::once(&page.slug).chain(&front.aliases);
        other.kind == page.kind
            && other.path != page.path
            && names.into_iter().any(|name| other.is_called(name))
    });
    wrong.extend(
        twins.map(|other| format!("this page shares a name or alias with `{}`", other.path)),
    );

    wrong
}
