use std::collections::{BTreeSet, HashMap};

use tinyjson::JsonValue;

use super::*;
use crate::test::site::end_to_end_files;

fn of(files: &[&str]) -> Selection {
    selection(&files.iter().map(ToString::to_string).collect::<Vec<_>>())
}

fn steps(files: &[&str]) -> Vec<&'static str> {
    of(files).into_keys().collect()
}

fn end_to_end(files: &[&str]) -> Vec<String> {
    end_to_end_files(&of(files)["e2e"]).unwrap()
}

/// Returns the parts of a step in all rules, except those with a placeholder.
fn parts_of(step: &str) -> Vec<&'static str> {
    let prefix = format!("    {step}: ");
    let lists = RULES.lines().filter_map(|line| line.strip_prefix(&prefix));
    lists.flat_map(|list| list.split(", ")).filter(|part| !part.contains('{')).collect()
}

fn list(value: &JsonValue) -> &[JsonValue] {
    value.get::<Vec<_>>().unwrap()
}

fn text(value: &JsonValue) -> &str {
    value.get::<String>().unwrap()
}

fn packages() -> Vec<JsonValue> {
    let mut cargo = Command::new("cargo");
    let metadata = output_of(cargo.args(["metadata", "--no-deps", "--format-version=1"])).unwrap();
    list(&metadata.parse::<JsonValue>().unwrap()["packages"]).to_vec()
}

/// Returns the flags that select the tests of a package.
fn targets(package: &JsonValue) -> Vec<String> {
    let flag = |target: &JsonValue| match text(&target["kind"][0]) {
        kind @ ("bin" | "test") => format!("--{kind}={}", text(&target["name"])),
        _ => "--lib".to_owned(),
    };
    let is_tested = |target: &&JsonValue| {
        let fields = target.get::<HashMap<_, _>>().unwrap();
        fields["test"] == JsonValue::Boolean(true) && !fields.contains_key("required-features")
    };
    list(&package["targets"]).iter().filter(is_tested).map(flag).collect()
}

#[test]
fn an_unknown_path_selects_everything() {
    let unknown = ["new/file", "core/src/lib.rs", "saga/Cargo.toml", "tests/fuzz/src/lib.rs"];
    for path in unknown.into_iter().chain(["tests/compatibility/main.rs"]) {
        let selection = of(&["README.md", path]);
        assert_eq!(selection, up_to(Tier::Gate), "{path}");
    }
}

#[test]
fn tests_of_the_site_select_its_build() {
    assert_eq!(steps(&["web/src/app.css"]), ["e2e", "fmt", "js", "page", "tidy"]);
    assert_eq!(steps(&["docs/screenshot.png"]), ["fmt", "tidy"]);
}

#[test]
fn a_smoke_test_is_not_an_end_to_end_file() {
    assert_eq!(steps(&["tests/e2e/smoke/serve.test.mjs"]), ["fmt", "js", "scripts", "tidy"]);
}

#[test]
fn parts_add_up_and_a_whole_step_absorbs_them() {
    let (compare, embed) = ("web/src/pages/compare/a.css", "web/src/pages/embed/a.css");
    assert_eq!(
        end_to_end(&[compare, embed]),
        [
            "compare-cost",
            "compare-overview",
            "compare",
            "files",
            "isolation-table",
            "many-runs",
            "showing"
        ]
        .map(|name| format!("{name}.test.mjs"))
    );
    assert_eq!(of(&[compare, "web/src/lib.rs", embed])["e2e"], None);
}

#[test]
fn a_lesson_selects_its_proofs_and_the_tests_that_open_it() {
    let lesson = "learn/course/tasks/two-phase-commit.md";
    assert!(of(&[lesson])["native"].as_ref().unwrap().contains(lesson));
    assert_eq!(of(&[lesson])["slow"], of(&[lesson])["native"]);
    let opens_it = "verdicts.test.mjs".to_owned();
    assert!(end_to_end(&[lesson]).contains(&opens_it));
    assert!(!end_to_end(&["learn/course/tasks/another.md"]).contains(&opens_it));
}

#[test]
fn every_pattern_selects_steps_for_some_file() {
    let files = output_of(Command::new("git").current_dir(root()).arg("ls-files"));
    // A source archive has no list of files.
    let Some(files) = files else { return };
    let patterns = RULES.lines().filter(|line| !line.starts_with(['#', ' ']));
    for pattern in patterns.flat_map(str::split_whitespace) {
        let file = files.lines().find(|file| matches(pattern, file));
        let file = file.unwrap_or_else(|| panic!("changed.txt: `{pattern}` matches no file"));
        assert!(checks_for(file).is_some_and(|checks| !checks.is_empty()), "{pattern}");
    }
}

#[test]
fn the_rules_name_only_steps_and_targets_that_exist() {
    for check in RULES.lines().filter_map(|line| line.strip_prefix("    ")) {
        let is_step = STEPS.iter().any(|step| step.name == check);
        assert!(is_step || check.starts_with("native: ") || check.starts_with("e2e: "), "{check}");
    }
    let targets: Vec<_> = packages().iter().flat_map(targets).collect();
    for part in parts_of("native") {
        let target = part.split(' ').next().unwrap().to_owned();
        assert!(targets.contains(&target), "changed.txt: there is no target `{target}`");
    }
}

#[test]
fn every_end_to_end_file_is_assigned() {
    /// The files that depend on no lesson, style sheet or importer.
    const CODE_ONLY: [&str; 9] = [
        "address",
        "benchmarks",
        "harness",
        "hosting",
        "lane",
        "navigation-races",
        "offline",
        "runner",
        "slow-device",
    ];
    let mut assigned = BTreeSet::new();
    for part in parts_of("e2e").into_iter().chain(CODE_ONLY) {
        let files = end_to_end_files(&Some([part.to_owned()].into())).unwrap();
        assert!(!files.is_empty(), "no file in tests/e2e starts with `{part}`");
        assigned.extend(files);
    }
    for file in end_to_end_files(&None).unwrap() {
        assert!(
            assigned.contains(&file),
            "add {file} to the rules in changed.txt, or to CODE_ONLY"
        );
    }
}

#[test]
fn a_change_to_a_crate_selects_the_tests_of_the_crates_that_use_it() {
    /// The targets that other steps run.
    const EXEMPT: [&str; 2] = ["--test=browser", "--test=tidy"];
    let packages = packages();
    for package in &packages {
        let source = text(&package["manifest_path"]).replace("Cargo.toml", "src/lib.rs");
        let source = source[root().as_os_str().len() + 1..].replace('\\', "/");
        let selected = match of(&[&source]).remove("native") {
            Some(None) => continue,
            parts => parts.flatten().unwrap_or_default(),
        };
        let uses_it = |user: &&JsonValue| {
            let mut used = list(&user["dependencies"]).iter().chain([*user]);
            used.any(|it| it["name"] == package["name"])
        };
        // Of the tests that span crates, only one uses the importers.
        let is_importer = text(&package["name"]) == "coordinator-saga";
        let affected = |user: &JsonValue| -> Vec<String> {
            if is_importer && text(&user["name"]) == "coordinator-tests" {
                vec!["--test=workflows".into()]
            } else {
                targets(user)
            }
        };
        for target in packages.iter().filter(uses_it).flat_map(affected) {
            let is_selected = selected.iter().any(|part| part.split(' ').next() == Some(&target));
            assert!(
                is_selected || EXEMPT.contains(&target.as_str()),
                "changed.txt: add `{target}` to the rule for {source}"
            );
        }
    }
}
