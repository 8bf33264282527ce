//! Compares the JSON fields that `--help` lists with real output. The samples of `program` need Python.

use std::{collections::BTreeSet, path::Path};

use serde_json::Value;

use super::helps;
use crate::heard::{Heard, program};

/// The commands that write the inputs of [`SAMPLES`].
const INPUTS: [&str; 6] = [
    "lab new 2pc --output mine.lab",
    "program new 2pc --output mine",
    "program new --task 1 --output task",
    "saga new step-functions --output trip.json",
    "saga new order --output order.saga.yaml",
    "design new outbox-dual-write --output mine.design",
];

/// A command and its arguments, chosen to be cheap and to show the optional fields.
const SAMPLES: &[(&str, &str)] = &[
    ("list", ""),
    ("run", "2pc-commit --assert up(C)"),
    ("run", "kv-lost-update"),
    ("explain", "2pc-coordinator-crash"),
    ("explain", "2pc-commit"),
    ("explain", "m6"),
    ("explain", "kv-lost-update"),
    ("rules", "m2-commit-before-force"),
    ("crash-map", "2pc-commit --process C"),
    ("compare", "2pc-coordinator-crash 3pc"),
    ("batch", "2pc kv-lost-update --seeds 0..3 --crash 500"),
    ("cost", "2pc"),
    ("check", "2pc --participants 2 --crashes 1 --goal blocked"),
    ("check", "2pc --participants 2 --crashes 1 --states 10"),
    ("check", "kv-lost-update --crashes 0"),
    ("check", "3pc-commit"),
    ("shrink", "m6"),
    ("table", "--protocol 2pc --memory 1"),
    ("spec", "TCommit"),
    ("lab check", "mine.lab --participants 1 --coverage"),
    ("lab writes", "mine.lab --votes yes --losses 1"),
    ("lab run", "mine.lab"),
    ("program check", "--participants 1 -- python3 mine/main.py"),
    ("program check", "--task 1 -- python3 task/main.py"),
    ("program run", "-- python3 mine/main.py"),
    ("program explain", "-- python3 mine/main.py"),
    ("program crash-map", "--process C --participants 1 -- python3 mine/main.py"),
    ("saga check", "trip.json"),
    ("saga check", "trip.json order.saga.yaml --only-sagas"),
    ("saga run", "trip.json"),
    ("design check", "mine.design"),
];

/// The fields whose values the help enumerates.
const ENUMERATED: [&str; 7] =
    ["check_status", "result", "ruling", "verdict", "ending", "need", "limit"];
/// The fields whose keys are data, or whose content the help does not describe.
const OPAQUE: [&str; 5] = ["decisions", "hints", "options", "run", "short_names"];

fn run(folder: &Path, line: &str) -> Heard {
    program().current_dir(folder).args(line.split_whitespace()).output().expect("it starts").into()
}

/// Collects the keys and the enumerated values of a document.
fn collect_names(value: &Value, names: &mut BTreeSet<String>) {
    for item in value.as_array().into_iter().flatten() {
        collect_names(item, names);
    }

    for (key, field) in value.as_object().into_iter().flatten() {
        names.insert(key.clone());
        if ENUMERATED.contains(&key.as_str()) {
            names.extend(field.as_str().map(str::to_owned));
        }
        if key == "notes" {
            let notes = field.as_array().into_iter().flatten();
            names.extend(notes.filter_map(|note| note["kind"].as_str()).map(str::to_owned));
        }
        if !OPAQUE.contains(&key.as_str()) {
            collect_names(field, names);
        }
    }
}

/// Returns the words of a command's help on JSON, and of the commands that it refers to, each between spaces.
fn documented(command: &str, helps: &[(String, String)]) -> String {
    let (_, help) = helps.iter().find(|(words, _)| words == command).expect(command);
    let (_, section) = help.split_once("\nJSON:").expect(help);
    let section = section.split("\nExit status:").next().unwrap_or(section);

    let words = section.split(|letter: char| !letter.is_alphanumeric() && !"_-".contains(letter));
    let words = words.filter(|word| !word.is_empty()).collect::<Vec<_>>().join(" ") + " ";
    let others =
        helps.iter().filter(|(other, _)| words.contains(&format!("as in coordinator {other} ")));
    let others: String = others.map(|(other, _)| documented(other, helps)).collect();
    format!(" {words}{others}")
}

#[test]
fn help_lists_every_field_of_the_json_output() {
    let helps = helps("");
    for (words, _) in helps.iter().filter(|(_, help)| help.contains("\n      --json\n")) {
        assert!(SAMPLES.iter().any(|(command, _)| command == words), "add a sample of `{words}`");
    }

    let folder = tempfile::tempdir().unwrap();
    for line in INPUTS {
        run(folder.path(), line).exits(0);
    }

    let mut missing = Vec::new();
    for (command, arguments) in SAMPLES {
        let heard = run(folder.path(), &format!("{command} --json {arguments}"));
        assert_ne!(heard.status, 2, "{command} {arguments}: {}", heard.err);
        let mut names = BTreeSet::new();
        collect_names(&heard.json(), &mut names);

        let documented = documented(command, &helps);
        names.retain(|name| !documented.contains(&format!(" {name} ")));
        missing.extend(names.iter().map(|name| format!("{command}: {name}")));
    }
    assert!(missing.is_empty(), "`--help` does not list {missing:#?}");
}
