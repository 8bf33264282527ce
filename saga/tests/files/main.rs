//! Tests of the reader, the saga file, the Seata importer and the reports.
#![cfg(test)]

mod accepted;
mod assumptions;
mod code;
mod code_declarations;
mod code_reports;
#[path = "../support/confirmed.rs"]
mod confirmed;
mod discovery;
mod engines;
mod fixes;
mod fuzz;
mod long_fixes;
mod markdown;
mod native;
mod native_errors;
mod native_fixes;
mod origins;
mod privacy;
mod reader;
mod recordings;
mod report;
mod sarif;
mod schema;
mod seata;
mod seata_endings;
mod seata_errors;
mod shared;
mod table;
mod verdicts;

use coordinator_saga::{
    Assumptions, MachineReview, Model, Settings, TEMPLATES, read, workflow::FindingKind,
};

use confirmed::review;

fn template(id: &str) -> &'static str {
    TEMPLATES.iter().find(|it| it.id == id).unwrap().source
}

fn checked_with(source: &str, saved: &Assumptions) -> MachineReview {
    let result = review(source, saved, Settings::default());
    result.unwrap_or_else(|error| panic!("{error:?} in {source}")).machines.remove(0)
}

fn checked(source: &str) -> MachineReview {
    checked_with(source, &Assumptions::default())
}

/// Returns the kinds of the defects of a saga that gets a verdict, sorted and each once.
#[track_caller]
fn kinds(source: &str) -> Vec<FindingKind> {
    let report = checked(source);
    assert!(report.states > 0, "{}", report.summary);
    let mut kinds: Vec<FindingKind> = report.defects.iter().map(|it| it.kind).collect();
    kinds.sort();
    kinds.dedup();
    kinds
}

/// Asserts that the file or its first machine has an error on a line, with a message that contains some text.
#[track_caller]
fn assert_error(source: &str, line: u32, text: &str) {
    let model = read(source, &Assumptions::default()).map(|mut it| it.machines.remove(0).model);
    let (Err(error) | Ok(Model::Invalid(error))) = model else { panic!("accepted: {source}") };
    assert!(
        error.line == line && error.message.contains(text),
        "expected {line}: {text}, found {error:?}"
    );
}

/// A seeded xorshift generator.
struct Random(u64);

impl Random {
    fn below(&mut self, limit: usize) -> usize {
        self.0 ^= self.0 << 13;
        self.0 ^= self.0 >> 7;
        self.0 ^= self.0 << 17;
        usize::try_from((self.0 >> 8) % limit as u64).unwrap()
    }

    fn pick<T: Clone>(&mut self, items: &[T]) -> T {
        items[self.below(items.len())].clone()
    }
}
