//! Every file of the repository that a reader accepts is detected as that reader's kind.
#![cfg(test)] // Lets Clippy accept `unwrap` in helpers.

use std::{fs, path::Path};

use coordinator_design::Design;
use coordinator_engine::{
    program::Program,
    scenario::{LIBRARY, Scenario},
};
use coordinator_input::{Kind, clean};
use coordinator_saga::{Assumptions, Model};

const EXTENSIONS: [&str; 7] = ["json", "yaml", "yml", "asl", "txt", "lab", "design"];

fn for_each_sample(folder: &Path, visit: &mut impl FnMut(&Path, &str)) {
    for entry in fs::read_dir(folder).unwrap().map(Result::unwrap) {
        let (path, name) = (entry.path(), entry.file_name().into_string().unwrap());
        if name.starts_with('.') || ["target", "dist", "node_modules"].contains(&&*name) {
            continue;
        }
        if entry.file_type().unwrap().is_dir() {
            for_each_sample(&path, visit);
        } else if path.extension().is_some_and(|own| EXTENSIONS.iter().any(|it| own == *it))
            && let Ok(text) = fs::read_to_string(&path)
        {
            visit(&path, &text);
        }
    }
}

fn kind_by_reader(text: &str) -> Option<Kind> {
    let none = Assumptions::default();
    let is_saga = || {
        let Ok(document) = coordinator_saga::read(text, &none) else { return false };
        document.machines.iter().any(|machine| !matches!(machine.model, Model::Invalid(_)))
    };
    if Scenario::from_json(text).is_ok() || Scenario::from_text(text).is_ok() {
        Some(Kind::Scenario)
    } else if Program::parse(text).is_ok() {
        Some(Kind::Lab)
    } else if Design::parse(text).is_ok() {
        Some(Kind::Design)
    } else if is_saga() {
        Some(Kind::SagaDefinition)
    } else {
        Assumptions::parse(text).is_ok_and(|saved| saved != none).then_some(Kind::Assumptions)
    }
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn detection_agrees_with_the_readers_on_every_sample() {
    let mut kinds = Vec::new();
    for_each_sample(&Path::new(env!("CARGO_MANIFEST_DIR")).join(".."), &mut |path, text| {
        let Some(kind) = kind_by_reader(text) else { return };
        let answer = format!("Here is the file:\n\n````\n{text}\n````\n\nLet me know!");
        for copy in [text, &answer] {
            assert_eq!(Kind::of("", copy), kind, "{}", path.display());
        }
        let cleaned = clean(&answer, kind, |_| false);
        assert_eq!(cleaned.trim(), clean(text, kind, |_| false).trim(), "{}", path.display());
        kinds.push(kind);
    });

    for kind in [Kind::Scenario, Kind::Lab, Kind::Design, Kind::SagaDefinition, Kind::Assumptions] {
        assert!(kinds.contains(&kind), "no sample is {kind}");
    }
}

#[test]
fn the_runs_of_the_library_and_their_scripts_are_detected() {
    let mut scripts = 0;
    for entry in LIBRARY {
        let text = entry.scenario().to_text();
        assert_eq!(Kind::of("", &text), Kind::Scenario, "{text}");
        if let Some(script) = text.lines().find_map(|line| line.strip_prefix("script: ")) {
            assert_eq!(Kind::of("", script), Kind::Script, "{script}");
            assert_eq!(Kind::of("", &script.replace(';', "\n")), Kind::Script, "{script}");
            scripts += 1;
        }
    }
    assert!(scripts > 0);
}
