//! Counts the verdicts of a sweep, and reports its wrong ones.

use std::{collections::BTreeMap, fs, path::Path};

use coordinator_saga::Verdict;

use crate::{Case, Truth};

#[derive(Default)]
pub(crate) struct Tally {
    /// For each kind of edit, the numbers of defects, questions, passes and other verdicts.
    edits: BTreeMap<&'static str, [u32; 4]>,
    sound: [u32; 4],
    /// The seed and the source of the cases with each problem and kind of edit.
    problems: BTreeMap<(&'static str, &'static str), Vec<(u64, String)>>,
}

impl Tally {
    pub(crate) fn add(&mut self, seed: u64, case: Case, result: (Verdict, Option<&'static str>)) {
        let (verdict, problem) = result;
        let row = match case.truth {
            Truth::Sound => &mut self.sound,
            _ => self.edits.entry(case.edit).or_default(),
        };
        let columns = [Verdict::Defects, Verdict::Inconclusive, Verdict::Passed];
        row[columns.iter().position(|it| *it == verdict).unwrap_or(columns.len())] += 1;
        if let Some(problem) = problem {
            self.problems.entry((problem, case.edit)).or_default().push((seed, case.source));
        }
    }

    /// Returns the number of kinds of edit that were tried.
    pub(crate) fn edits(&self) -> usize {
        self.edits.len()
    }

    /// Returns the number of mutants with a kind of edit.
    pub(crate) fn tries(&self, edit: &str) -> u32 {
        self.edits.get(edit).into_iter().flatten().sum()
    }

    /// Prints the counts. If there are problems, saves the shortest example of each and panics.
    pub(crate) fn finish(&self, format: &str) {
        let total = [0, 1, 2, 3].map(|column| self.edits.values().map(|it| it[column]).sum());
        println!("{format}: defect, question, pass, other");
        let sums = [(&"all mutants", &total), (&"sound sagas", &self.sound)];
        for (edit, counts) in self.edits.iter().chain(sums) {
            println!("  {edit}: {counts:?}");
        }
        let mut lines = Vec::new();
        for ((problem, edit), cases) in &self.problems {
            let (seed, source) = cases.iter().min_by_key(|(_, source)| source.len()).unwrap();
            let name = format!("{format}.{problem}.{edit}.yaml").replace(' ', "-");
            let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
            fs::write(&path, source).unwrap();
            let (count, path) = (cases.len(), path.display());
            lines.push(format!("{problem}, {edit}: {count}, such as seed {seed} in {path}"));
        }
        assert!(lines.is_empty(), "{}", lines.join("\n"));
    }
}
