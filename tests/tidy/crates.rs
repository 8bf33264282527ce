//! Keeps the crates in the folders that users name. The crates are not in a registry, so users depend on them by path.
use crate::Complaint;
use crate::sources::Source;

/// The manual whose table offers crates as dependencies.
const MANUAL: &str = "docs/rust.md";
/// The package and folder of each crate that users name, but that is not in the manual's table.
const OTHERS: [(&str, &str); 6] = [
    ("coordinator-design", "design"),
    ("coordinator-input", "input"),
    ("coordinator-program", "program"),
    ("coordinator", "cli"),
    ("coordinator-js", "js"),
    ("coordinator-learn", "learn"),
];

/// Reports each promised folder that does not hold its package.
pub(crate) fn moved(sources: &[Source]) -> Vec<Complaint> {
    let text_of = |path: &str| {
        let file = sources.iter().find(|source| source.path == path);
        file.map_or("", |file| file.text.as_str())
    };

    let offered: Vec<_> = text_of(MANUAL).lines().filter_map(offered_crate).collect();
    if offered.is_empty() {
        return vec![format!("{MANUAL}: the table of crates and their folders is missing")];
    }

    let mut complaints = Vec::new();
    for (package, folder) in offered.into_iter().chain(OTHERS) {
        let manifest = format!("{folder}/Cargo.toml");
        if package_name(text_of(&manifest)) != Some(package) {
            complaints.push(format!("{manifest}: users expect `{package}` here, so keep it"));
        }
    }
    complaints
}

/// Returns the package and the folder in a row of the manual's table.
fn offered_crate(row: &str) -> Option<(&str, &str)> {
    let (package, rest) = row.strip_prefix("| `")?.split_once("` | `")?;
    let (folder, _) = rest.split_once('`')?;
    package.starts_with("coordinator-").then_some((package, folder))
}

fn package_name(manifest: &str) -> Option<&str> {
    let (_, package) = manifest.split_once("[package]\n")?;
    package.lines().find_map(|line| line.strip_circumfix("name = \"", '"'))
}

#[test]
fn a_moved_or_renamed_crate_is_found() {
    let source = |path: &str, text: &str| Source { path: path.to_owned(), text: text.to_owned() };
    let is_reported = |manifest: &str, package: &str| {
        let sources = [
            source(MANUAL, "| `coordinator-lab` | `lab` | The language |\n"),
            source(manifest, &format!("[package]\nname = \"{package}\"\n")),
        ];
        moved(&sources).iter().any(|complaint| complaint.starts_with("lab/"))
    };
    assert!(!is_reported("lab/Cargo.toml", "coordinator-lab"));
    assert!(is_reported("core/lab/Cargo.toml", "coordinator-lab"));
    assert!(is_reported("lab/Cargo.toml", "coordinator-language"));
}
