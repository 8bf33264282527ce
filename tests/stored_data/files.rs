//! Gives each of a release's files to the command line, and compares its content with the recorded one.

use std::path::Path;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::{
    contents,
    releases::{Release, parse, releases, releases_with},
};

const CONTENTS: &str = "contents.jsonl";
/// The files that other modules open in every release that has them.
const COLLECTIONS: [&str; 5] =
    ["coordinator-progress.json", "rules.txt", "runs.jsonl", "site.json", "spellings.jsonl"];

/// A line of `contents.jsonl`.
#[derive(Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
struct Row {
    /// A file, or a folder that holds a saga definition and its template.
    file: String,
    /// The assumptions file of a saga definition.
    #[serde(skip_serializing_if = "Option::is_none")]
    assumptions: Option<String>,
    #[serde(default)]
    content: Value,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    /// A scenario file or a Lab source.
    Run,
    Script,
    Design,
    SagaDefinition,
    Recording,
    /// `tasks.rs` opens these.
    Task,
}

impl Kind {
    fn of(file: &str) -> Self {
        match Path::new(file).extension().and_then(|it| it.to_str()) {
            _ if file.starts_with("recordings/") => Self::Recording,
            _ if file.starts_with("sagas/") || file.contains(".saga") => Self::SagaDefinition,
            Some("design" | "md") => Self::Design,
            Some("script") => Self::Script,
            Some("toml") => Self::Task,
            _ => Self::Run,
        }
    }
}

impl Row {
    fn names(&self, file: &str) -> bool {
        Path::new(file).starts_with(&self.file) || self.assumptions.as_deref() == Some(file)
    }

    fn read(&self, release: &Release) -> Value {
        let file = &*self.file;
        match Kind::of(file) {
            Kind::Run => contents::run(release, &[file]),
            // A script has no size of its own, and its run was recorded on three shards.
            Kind::Script => {
                contents::run(release, &["kv-read-committed", "--participants=3", "--script", file])
            }
            Kind::Design => contents::design(release, file),
            Kind::SagaDefinition => {
                let assumptions = self.assumptions.iter().flat_map(|it| ["--assumptions", it]);
                let input: Vec<_> = [file].into_iter().chain(assumptions).collect();
                contents::saga(release, &input)
            }
            Kind::Recording => contents::recording(release, file),
            Kind::Task => panic!("{file} is a task file, which needs no line in {CONTENTS}"),
        }
    }
}

fn assert_contents_are_kept(kinds: &[Kind]) {
    let mut changes = Vec::new();
    let mut count = 0;
    for release in releases_with(CONTENTS) {
        let rows = release.rows::<Row>(CONTENTS);
        for row in rows.into_iter().filter(|row| kinds.contains(&Kind::of(&row.file))) {
            count += 1;
            let content = row.read(&release);
            if content != row.content {
                let line = serde_json::to_string(&Row { content, ..row }).unwrap();
                changes.push(format!("{}/{CONTENTS}: {line}", release.commit));
            }
        }
    }
    assert!(count > 0, "no release has such a file");
    assert!(changes.is_empty(), "these files now read as follows:\n{}", changes.join("\n"));
}

#[test]
fn every_file_is_opened_by_a_test() {
    let mut unopened = Vec::new();
    for release in releases() {
        let has_rows = release.path(CONTENTS).exists();
        let rows: Vec<Row> = if has_rows { release.rows(CONTENTS) } else { Vec::new() };
        for file in release.files() {
            let is_opened = file == CONTENTS
                || COLLECTIONS.contains(&&*file)
                || Kind::of(&file) == Kind::Task
                || rows.iter().any(|row| row.names(&file));
            if !is_opened {
                unopened.push(format!(r#"{}/{CONTENTS}: {{"file":"{file}"}}"#, release.commit));
            }
        }
    }
    assert!(unopened.is_empty(), "add these lines:\n{}", unopened.join("\n"));
}

#[test]
fn scenario_files_scripts_and_lab_sources_keep_their_runs() {
    assert_contents_are_kept(&[Kind::Run, Kind::Script]);
}

#[test]
fn designs_keep_their_runs_and_rules() {
    assert_contents_are_kept(&[Kind::Design]);
}

#[test]
fn saga_definitions_keep_their_roles_findings_and_acceptances() {
    assert_contents_are_kept(&[Kind::SagaDefinition]);
}

/// The release's own file has an `Output` outside `QueryLanguage: JSONata`, which Step Functions rejects.
#[test]
fn the_definition_with_caveats_keeps_its_roles_and_findings_once_it_is_valid() {
    let release = Release::of("cd698573");
    let file = "../corrected/caveats.asl.json";
    let original = release.text("sagas/caveats.asl.json");
    assert_eq!(release.text(file), original.replace(r#", "Output": {}"#, ""));

    let recorded: Row = parse(&release.text("../corrected/contents.jsonl"));
    assert_eq!(contents::saga(&release, &[file]), recorded.content);

    let report = contents::report(&release, &["saga", "check", "--json", file]);
    let caveats = report["machines"][0]["caveats"].as_array().unwrap().iter();
    assert_eq!(
        caveats.map(|it| json!([it["kind"], it["line"]])).collect::<Value>(),
        json!([
            ["constant-path", 5],
            ["limit", 6],
            ["possibly-missing", 6],
            ["rollback-input", 7],
            ["lone-value", 7],
            ["unevaluated", 8],
            ["lone-value", 8],
            ["placeholder-topic", 9],
        ])
    );
}

#[test]
fn recordings_keep_their_findings_and_acceptances() {
    assert_contents_are_kept(&[Kind::Recording]);
}

#[test]
fn design_patterns_keep_their_ids() {
    for file in releases_with("designs").iter().flat_map(Release::files) {
        if let Some(id) = file.strip_circumfix("designs/", ".design") {
            assert!(coordinator_design::pattern_source(id).is_some(), "{id}");
        }
    }
}
