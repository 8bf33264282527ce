//! Relates the branches of a choice to the status of the task whose output it tests.
//!
//! Each value that the status map or the choice mentions is tried as the task's result, and so is
//! one other value.

use std::collections::{BTreeMap, BTreeSet};

use super::{
    Body, Chart, Status, Task,
    expression::{self, Condition, ROOT, Truth},
};

/// The maximum number of results that are tried. With more, every branch is taken to be possible.
const MAX_RESULTS: usize = 64;

/// A value for each path of a task's result.
type Values<'a> = BTreeMap<&'a str, &'a str>;

/// The branches that a choice can take after each status of a task. The default has the last index.
pub(super) struct Correlation {
    /// The index of the task's state.
    pub(super) task: usize,
    pub(super) succeeded: BTreeSet<usize>,
    pub(super) failed: BTreeSet<usize>,
    pub(super) unknown: BTreeSet<usize>,
}

/// Returns the correlation of every choice that has one, by the index of its state.
pub(super) fn correlations(chart: &Chart, routed: &[usize]) -> BTreeMap<usize, Correlation> {
    // The state that each one is entered from. `None` stands for several, an exception or the
    // start.
    let mut origins = BTreeMap::from([(chart.start, None)]);
    for &index in routed {
        let state = &chart.states[index];
        for next in state.successors() {
            let origin = origins.entry(next).or_insert(Some(index));
            *origin = origin.filter(|it| *it == index);
        }
        origins.extend(state.handlers().map(|it| (it, None)));
    }

    let correlation = |&choice: &usize| {
        let Body::Choice { branches, .. } = &chart.states[choice].body else { return None };
        let conditions: Vec<Condition> =
            branches.iter().map(|(text, _)| Condition::parse(text)).collect();
        let paths: BTreeSet<&str> =
            conditions.iter().flat_map(Condition::comparisons).map(|(path, _)| path).collect();

        let earlier =
            std::iter::successors(Some(choice), |it| *origins.get(it)?).take(routed.len());
        let earlier = earlier.take_while(|it| !matches!(chart.states[*it].body, Body::Trigger));
        let mut tasks = earlier.filter_map(|it| Some((it, chart.states[it].task()?)));
        let (index, task) =
            tasks.find(|(_, task)| paths.iter().any(|path| assignment(task, path).is_some()))?;
        if task.is_loop {
            return None;
        }
        Some((choice, correlate(index, task, &conditions)?))
    };
    routed.iter().filter_map(correlation).collect()
}

/// Returns the expression that a task assigns to the variable at the start of a path, and the rest
/// of the path.
fn assignment<'a>(task: &'a Task, path: &'a str) -> Option<(&'a str, &'a str)> {
    let (variable, rest) = path.strip_prefix(ROOT)?.strip_prefix('[')?.split_once(']')?;
    task.output.iter().find(|(name, _)| name == variable).map(|(_, value)| (&**value, rest))
}

/// Translates a path in the machine's variables into a path in the task's result.
fn source(task: &Task, path: &str) -> Option<String> {
    let (expression, rest) = assignment(task, path)?;
    Some(expression::path(expression.strip_prefix("$.")?)? + rest)
}

fn correlate(index: usize, task: &Task, conditions: &[Condition]) -> Option<Correlation> {
    let entries: Vec<(&Condition, Status)> = task.result_tests().collect();
    let mut literals: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    for (path, literal) in entries.iter().flat_map(|(test, _)| test.comparisons()) {
        literals.entry(path).or_default().insert(literal);
    }
    for (path, literal) in conditions.iter().flat_map(Condition::comparisons) {
        if let Some(known) = source(task, path).and_then(|it| literals.get_mut(&*it)) {
            known.insert(literal);
        }
    }

    let none = BTreeSet::new;
    let mut correlation =
        Correlation { task: index, succeeded: none(), failed: none(), unknown: none() };

    for values in results(literals)? {
        let variable = |path: &str| values.get(&*source(task, path)?).copied();
        let branches = candidates(conditions.iter().map(|it| it.given(&variable)));
        for entry in candidates(
            entries.iter().map(|(test, _)| test.given(&|path| values.get(path).copied())),
        ) {
            // A result without a status ends the execution before the choice.
            let Some((_, status)) = entries.get(entry) else { continue };
            let possible = match status {
                Status::Succeeded => &mut correlation.succeeded,
                Status::Failed => &mut correlation.failed,
                Status::Unknown => &mut correlation.unknown,
            };
            possible.extend(&branches);
        }
    }
    (!correlation.succeeded.is_empty()).then_some(correlation)
}

/// Returns every combination of values for the paths, unless there are too many.
fn results<'a>(literals: BTreeMap<&'a str, BTreeSet<&'a str>>) -> Option<Vec<Values<'a>>> {
    let mut results = vec![Values::new()];
    for (path, mut values) in literals {
        let is_boolean = values.contains("true") || values.contains("false");
        values.extend(if is_boolean { &["true", "false"][..] } else { &["another value"] });
        if results.len() * values.len() > MAX_RESULTS {
            return None;
        }
        let with = |result: &Values<'a>, value: &'a str| {
            result.clone().into_iter().chain([(path, value)]).collect()
        };
        results =
            results.iter().flat_map(|result| values.iter().map(|it| with(result, it))).collect();
    }
    Some(results)
}

/// Returns the indices of the conditions that can be the first true one. The index after the last
/// condition means that none is true.
fn candidates(truths: impl Iterator<Item = Truth>) -> Vec<usize> {
    let mut possible = Vec::new();
    for (index, truth) in truths.chain([Truth::Known(true)]).enumerate() {
        possible.extend((truth != Truth::Known(false)).then_some(index));
        if truth == Truth::Known(true) {
            break;
        }
    }
    possible
}
