//! Measures how often the cause of a counterexample points to the mistake that was planted in a correct program.
//!
//! ```sh
//! cargo test --test mutation causes -- --include-ignored --nocapture
//! ```
//!
//! A hit is a statement whose line is in the function of a changed line, or in a handler that calls that function.
//! `CAUSE_MUTANTS` sets the number of Lab mutants, `CAUSE_SEED` selects other ones, and `CAUSE_DETAILS=true` prints every explanation.

use std::{collections::BTreeSet, fmt};

use coordinator_checker::Limits;
use coordinator_engine::{
    explore::{QueryResult, SearchSettings, explore},
    program::Program,
    scenario::{Draft, Link, Scenario},
    simulate::simulate,
};
use coordinator_explain::story::Explanation;
use coordinator_program::{Job, Language, Task, WrongAnswer};
use similar::{DiffTag, TextDiff};

use crate::{mutants, programs, setting};

/// The searches for a counterexample, in order. One that the original also fails is skipped.
const QUERIES: [&str; 4] = [
    "crashes=0&goal=violated",
    "crashes=1&recoveries=1&goal=violated",
    "crashes=0&losses=1&goal=violated",
    "crashes=1&goal=blocked",
];

/// Returns the first line of the handler or function around a line of Python or Lab source.
fn function_at(source: &str, line: usize) -> Option<usize> {
    let lines: Vec<&str> = source.lines().take(line).collect();
    let mut depth = usize::MAX;
    for (index, text) in lines.iter().enumerate().rev().filter(|(_, it)| !it.trim().is_empty()) {
        let indent = text.len() - text.trim_start().len();
        if indent <= depth && starts_function(text) {
            return (indent < depth || lines[line - 1].trim() == "}").then_some(index + 1);
        }
        depth = depth.min(indent);
    }
    None
}

fn starts_function(line: &str) -> bool {
    ["def ", "on ", "fn ", "ignore "].iter().any(|it| line.trim_start().starts_with(it))
}

/// Returns the lines of `wrong` that differ. A deleted statement counts as the line before it.
fn changed_lines(correct: &str, wrong: &str) -> BTreeSet<usize> {
    let old: Vec<&str> = correct.lines().collect();
    let mut lines = BTreeSet::new();
    for change in TextDiff::from_lines(correct, wrong).ops() {
        match change.as_tag_tuple() {
            (DiffTag::Equal, ..) => {}
            (DiffTag::Delete, gone, _)
                if old[gone.clone()].iter().any(|it| starts_function(it)) => {}
            (DiffTag::Delete, _, new) => _ = lines.insert(new.start),
            (_, _, new) => lines.extend(new.start + 1..=new.end),
        }
    }
    lines
}

fn changed_functions(correct: &str, wrong: &str) -> BTreeSet<usize> {
    changed_lines(correct, wrong).into_iter().filter_map(|it| function_at(wrong, it)).collect()
}

/// Adds the functions that call one of `functions`, directly or not, from the same class or role.
fn with_callers(source: &str, mut functions: BTreeSet<usize>) -> BTreeSet<usize> {
    let lines: Vec<&str> = source.lines().collect();
    let owner =
        |line: usize| lines[..line].iter().rposition(|it| it.starts_with(char::is_alphabetic));
    let mut open: Vec<usize> = functions.iter().copied().collect();
    while let Some(callee) = open.pop() {
        let header = lines[callee - 1];
        let (Some(name), false) =
            (header.trim_start().split([' ', '(']).nth(1), header.trim_start().starts_with("on "))
        else {
            continue;
        };
        let calls = |text: &str| [' ', '.'].iter().any(|it| text.contains(&format!("{it}{name}(")));
        for (line, _) in (1..).zip(&lines).filter(|(_, text)| calls(text)) {
            let is_visible = owner(line) == owner(callee) || !header.starts_with(' ');
            open.extend(function_at(source, line).filter(|it| is_visible && functions.insert(*it)));
        }
    }
    functions
}

#[derive(Default)]
struct Score {
    cases: u32,
    hits: u32,
    function_hits: u32,
    exact_hits: u32,
    focus_hits: u32,
    lines: usize,
    functions: usize,
    all_functions: usize,
}

impl Score {
    fn add(&mut self, name: &str, (correct, wrong): (&str, &str), run: &Scenario) {
        let explanation = Explanation::of(&simulate(run));
        let (changed, planted) = (changed_lines(correct, wrong), changed_functions(correct, wrong));
        let lines: BTreeSet<usize> =
            explanation.cause.iter().filter_map(|it| Some(it.line? as usize)).collect();
        let named: BTreeSet<_> = lines.iter().filter_map(|it| function_at(wrong, *it)).collect();
        let focus = explanation.focus().and_then(|it| function_at(wrong, it.line? as usize));
        self.function_hits += u32::from(!named.is_disjoint(&planted));
        let planted = with_callers(wrong, planted);
        let is_hit = !named.is_disjoint(&planted);
        self.cases += 1;
        self.hits += u32::from(is_hit);
        self.exact_hits += u32::from(!lines.is_disjoint(&changed));
        self.focus_hits += u32::from(focus.is_some_and(|it| planted.contains(&it)));
        self.lines += lines.len();
        self.functions += named.len();
        self.all_functions += wrong.lines().filter(|it| starts_function(it)).count();
        if setting("CAUSE_DETAILS", false) {
            let diff = TextDiff::from_lines(correct, wrong);
            let (mark, diff) = (
                if is_hit { "HIT" } else { "MISS" },
                diff.unified_diff().context_radius(0).to_string(),
            );
            println!(
                "{mark} {name}: changed {planted:?}, named {named:?}\n{diff}{}",
                explanation.summary()
            );
        }
    }

    fn assert_at_least(&self, name: &str, percent: u32) {
        println!("{name}: {self}");
        assert!(self.cases > 0 && self.hits * 100 >= self.cases * percent, "{name}: {self}");
    }
}

impl fmt::Display for Score {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { cases, hits, function_hits, exact_hits, focus_hits, .. } = self;
        let mean = |sum| f64::from(u32::try_from(sum).expect("it is small")) / f64::from(*cases);
        write!(
            f,
            "{hits} of {cases} hits, {function_hits} in the changed function, {exact_hits} on a changed line, {focus_hits} by the focus; a cause names {:.1} \
             lines in {:.1} of {:.1} functions",
            mean(self.lines),
            mean(self.functions),
            mean(self.all_functions),
        )
    }
}

/// Returns the run that the learner sees for a wrong answer. A failed search for a required run has none.
fn task_counterexample(task: &Task, wrong: &WrongAnswer, source: &str) -> Option<Scenario> {
    let mut task = task.clone();
    task.checks.retain(|check| check.name == wrong.check && !check.finds && check.query.is_some());
    let mut job = Job::of_task(&programs::start(source), &task, false);
    while job.advance().expect("the program runs").is_some() {}
    let outcome = job.finish_task(&programs::replies(source, &job.questions()));
    let link = outcome.expect("the job checks a task").outcome.checks.pop()?.link?;
    Some(Link::parse(&link).expect("the link is valid").scenario)
}

#[test]
#[ignore = "sweep: `cargo test -- --ignored large_sweep` runs it"]
fn large_sweep_finds_that_causes_point_to_the_bug_in_wrong_python_answers() {
    let mut score = Score::default();
    for task in Task::all() {
        let correct = task.answer(Language::Python);
        for wrong in &task.wrong {
            let edit = |source: String, (old, new): &(String, String)| source.replace(old, new);
            let source = wrong.python.iter().fold(correct.to_owned(), edit);
            if let Some(run) = task_counterexample(task, wrong, &source) {
                score.add(&format!("task {}", task.number), (correct, &source), &run);
            }
        }
    }
    score.assert_at_least("Wrong Python answers", 80);
}

fn search(program: &Program, settings: &str) -> QueryResult {
    let mut settings = SearchSettings::parse(settings).expect("the settings are valid");
    settings.budget.all_votes = true;
    let query = settings.of(Draft::of_program(program, 2).build().expect("two is a valid size"));
    let query = query.with_limits(Limits { states: 20_000, ..Limits::default() });
    explore(&query).expect("it can be searched").finish().0
}

fn lab_counterexample(correct: &str, wrong: &Program) -> Option<Scenario> {
    let correct = Program::parse(correct).expect("it compiles");
    QUERIES.iter().find_map(|query| match search(wrong, query) {
        QueryResult::Found(run) if search(&correct, query) == QueryResult::None => {
            Some(run.scenario)
        }
        _ => None,
    })
}

/// A deleted handler or a changed declaration leaves no handler to point to, so such mutants are skipped.
#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_cause_of_a_counterexample_points_to_the_changed_code_of_a_lab_mutant() {
    let (originals, mut score) = (mutants::originals(), Score::default());
    for mutant in mutants::mutants(&originals, setting("CAUSE_SEED", 1)) {
        let sources = (mutant.original.source.as_str(), mutant.program.text());
        if score.cases == setting("CAUSE_MUTANTS", 60) {
            break;
        }
        if mutant.operators.len() == 1
            && !changed_functions(sources.0, sources.1).is_empty()
            && let Some(run) = lab_counterexample(sources.0, &mutant.program)
        {
            score.add(&mutant.original.id, sources, &run);
        }
    }
    score.assert_at_least("Lab mutants", 80);
}

#[test]
fn a_line_belongs_to_the_function_that_encloses_it() {
    let source =
        "role a {\n  on X {\n    if b {\n      goto B\n    }\n  }\n  var c\n  on Y { goto C }\n}";
    let found: Vec<_> = (1..=8).map(|line| function_at(source, line).unwrap_or(0)).collect();
    assert_eq!(found, [0, 2, 2, 2, 2, 2, 0, 8]);
}
