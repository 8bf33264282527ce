//! Generates distinct mutants that compile, from the templates and the course's model answers.

use std::{collections::BTreeSet, fs, path::Path};

use coordinator_engine::program::Program;
use coordinator_lab as lab;
use similar::TextDiff;

use crate::{operators::OPERATORS, random::Random};

/// A protocol to mutate, without comments and with one statement per line.
pub(crate) struct Original {
    pub(crate) id: String,
    pub(crate) source: String,
}

impl Original {
    fn new(id: &str, source: &str) -> Self {
        let code: Vec<&str> = source.lines().filter_map(|line| line.split("//").next()).collect();
        // In a formatted source, a space follows the brace of a block but not that of a set.
        let source = lab::format(&code.join("\n").replace("{ ", "{\n")).expect("it compiles");
        Self { id: id.into(), source }
    }
}

/// Returns the templates and every stage answer.
///
/// The models of production systems are left out: two have a planted bug, and any addition changes the seeded samples.
pub(crate) fn originals() -> Vec<Original> {
    let is_production = |id: &str| id.starts_with("percolator") || id.starts_with("parallel-");
    let templates = lab::TEMPLATES.iter().filter(|it| !is_production(it.id));
    let mut originals: Vec<Original> =
        templates.map(|it| Original::new(it.id, it.source)).collect();
    let stages = Path::new(env!("CARGO_MANIFEST_DIR")).join("../learn/course/stages");
    let read = |path: &Path| fs::read_to_string(path).expect("a stage file is readable");
    let mut answers = BTreeSet::new();
    for entry in fs::read_dir(&stages).expect("learn/course/stages exists") {
        let path = entry.expect("learn/course/stages is readable").path();
        if path.extension().is_none_or(|extension| extension != "md") {
            continue;
        }

        let page = read(&path);
        let ids = page.lines().filter_map(|line| line.strip_circumfix("answer = \"", '"'));
        answers.extend(ids.map(str::to_owned));
    }
    assert!(!answers.is_empty(), "no page in learn/course/stages has an `answer`");
    for id in answers {
        if originals.iter().all(|known| known.id != id) {
            originals.push(Original::new(&id, &read(&stages.join(format!("{id}.lab")))));
        }
    }
    originals
}

pub(crate) struct Mutant<'a> {
    pub(crate) original: &'a Original,
    pub(crate) operators: Vec<&'static str>,
    pub(crate) program: Program,
    /// Seeds its bounds and runs, so that it can be tested without the mutants before it.
    pub(crate) seed: u64,
}

impl Mutant<'_> {
    pub(crate) fn diff(&self) -> String {
        TextDiff::from_lines(self.original.source.as_str(), self.program.text())
            .unified_diff()
            .to_string()
    }
}

/// Returns an endless sequence that takes the originals in turn. A mutant has one or two changes.
pub(crate) fn mutants(originals: &[Original], seed: u64) -> impl Iterator<Item = Mutant<'_>> {
    let mut random = Random(seed);
    let mut sources: BTreeSet<String> = originals.iter().map(|it| it.source.clone()).collect();
    // Few originals are sagas, but half of the properties are theirs, so they get a second turn.
    let sagas = originals.iter().filter(|it| it.source.contains("judge saga"));
    originals.iter().chain(sagas).cycle().map(move |original| {
        loop {
            if let Some(mutant) = mutate(original, &mut random)
                && sources.insert(mutant.program.text().into())
            {
                break mutant;
            }
        }
    })
}

fn mutate<'a>(original: &'a Original, random: &mut Random) -> Option<Mutant<'a>> {
    let mut lines: Vec<String> = original.source.lines().map(|line| line.trim().into()).collect();
    let mut operators = vec![];
    for _ in 0..=u8::from(random.one_in(4)) {
        let (name, apply) = random.pick(OPERATORS)?;
        apply(&mut lines, random)?;
        operators.push(name);
    }
    let source = lab::format(&lines.join("\n")).ok()?;
    let program = Program::parse(&source).expect("a formatted source compiles");
    Some(Mutant { original, operators, program, seed: random.next() })
}
