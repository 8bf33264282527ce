//! Keeps the files and headings of the manual that a release has named.
use crate::Complaint;
use crate::sources::Source;

const PRINTED: &str = include_str!("printed.txt");

/// Reports each entry of `printed.txt` whose file or heading no longer exists.
pub(crate) fn broken(sources: &[Source]) -> Vec<Complaint> {
    let targets = PRINTED.lines().filter(|line| !line.is_empty() && !line.starts_with('#'));
    let missing = targets.filter(|target| !resolves(target, sources));
    missing
        .map(|it| format!("{it}: a release names this, so keep it and link to the new place"))
        .collect()
}

fn resolves(target: &str, sources: &[Source]) -> bool {
    let (path, anchor) = target.split_once('#').unwrap_or((target, ""));
    let file = sources.iter().find(|source| source.path == path);
    file.is_some_and(|file| anchor.is_empty() || anchors(&file.text).any(|it| it == anchor))
}

/// Returns the anchors that GitHub gives to the headings of a Markdown text.
fn anchors(text: &str) -> impl Iterator<Item = String> {
    let prose = text.split("\n```").step_by(2).flat_map(str::lines);
    let headings =
        prose.filter_map(|it| it.strip_prefix('#')?.trim_start_matches('#').strip_prefix(' '));
    headings.map(|heading| {
        let kept = heading.chars().filter(|it| it.is_alphanumeric() || " -_".contains(*it));
        kept.collect::<String>().to_lowercase().replace(' ', "-")
    })
}

#[test]
fn only_existing_files_and_headings_resolve() {
    let text = "# Title\n\n```sh\n# comment\n```\n\n## The `--json` flag, in CI\n".to_owned();
    let sources = [Source { path: "a.md".to_owned(), text }];
    for target in ["a.md", "a.md#title", "a.md#the---json-flag-in-ci"] {
        assert!(resolves(target, &sources), "{target}");
    }
    for target in ["b.md", "a.md#comment", "a.md#Title"] {
        assert!(!resolves(target, &sources), "{target}");
    }
}
