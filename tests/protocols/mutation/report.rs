//! Counts the results of a sweep, and describes single mutants.

use std::{collections::BTreeMap, fmt, fs, io, path::Path};

use coordinator_engine::{explore::Query, scenario::Link};

use crate::{mutants::Mutant, trial::Trial};

#[derive(Default)]
pub(crate) struct Tally(BTreeMap<String, usize>);

impl Tally {
    pub(crate) fn add(&mut self, mutant: &Mutant<'_>, trial: &Trial) {
        let mut count = |key: String, number| *self.0.entry(key).or_default() += number;
        count("mutants".into(), 1);
        count(format!("mutants: {}", class(trial)), 1);
        count("runs".into(), trial.runs);
        count("comparisons of methods".into(), trial.comparisons);
        count("witnesses".into(), trial.witnesses);
        for operator in &mutant.operators {
            count(format!("operator: {operator}"), 1);
        }
        for kind in &trial.played {
            count(format!("played: {kind}"), 1);
        }
        for id in trial.violations.keys() {
            count(format!("violated in a run: {id}"), 1);
        }
        let runs = if trial.violations.is_empty() { "no" } else { "a" };
        for (_, limit) in &trial.inconclusive {
            count(format!("inconclusive searches, {runs} run violates: {limit:?}"), 1);
        }
    }

    pub(crate) fn get(&self, key: &str) -> usize {
        self.0.get(key).copied().unwrap_or(0)
    }
}

impl fmt::Display for Tally {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.iter().try_for_each(|(key, count)| writeln!(f, "{count:>7}  {key}"))
    }
}

fn class(trial: &Trial) -> &'static str {
    match (trial.inconclusive.is_empty(), trial.violations.is_empty()) {
        _ if !trial.disagreements.is_empty() => "disagreement",
        _ if trial.passed => "survivor",
        (false, true) => "inconclusive",
        (false, false) => "inconclusive-but-violated",
        (true, true) => "killed-by-search",
        (true, false) => "killed-by-both",
    }
}

/// Returns the mutant's bounds, diff and results, with links to its runs.
pub(crate) fn describe(number: usize, mutant: &Mutant<'_>, query: &Query, trial: &Trial) -> String {
    let mut lines = vec![
        format!("mutant {number} of {}: {}", mutant.original.id, mutant.operators.join(", ")),
        format!("{query}, votes {:?}", query.scenario.votes),
        mutant.diff(),
        Link::new(query.scenario.clone()).address(),
    ];
    for (id, (run, why)) in &trial.violations {
        lines.push(format!("a run violates {id}: {why}\n{}", Link::new(run.clone()).address()));
    }
    lines.extend(
        trial.inconclusive.iter().map(|(goal, why)| format!("`{goal}` is inconclusive: {why:?}")),
    );
    lines.extend(trial.disagreements.iter().map(|why| format!("disagreement: {why}")));
    lines.join("\n") + "\n"
}

/// Writes the description and the source to a subfolder named after the result.
pub(crate) fn save(
    folder: &Path,
    number: usize,
    mutant: &Mutant<'_>,
    query: &Query,
    trial: &Trial,
) -> io::Result<()> {
    let folder = folder.join(class(trial));
    fs::create_dir_all(&folder)?;
    fs::write(folder.join(format!("{number}.txt")), describe(number, mutant, query, trial))?;
    fs::write(folder.join(format!("{number}.lab")), mutant.program.text())
}
