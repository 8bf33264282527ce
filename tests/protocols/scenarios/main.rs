//! Golden runs: each text file here holds a scenario and its expected trace, and is a separate test. See `README.md`.

use std::{
    collections::BTreeSet,
    env, fs,
    path::{Path, PathBuf},
    process::ExitCode,
};

use coordinator_engine::{
    scenario::{Entry, LIBRARY, Scenario, entry},
    simulate::simulate,
};
use coordinator_explain::{
    export::Format,
    story::{Alternatives, BeatKind, Explanation},
};
use coordinator_protocols::protocol::Level;
use coordinator_tests::{
    golden::{LINE, golden, head_of},
    library,
};
use libtest_mimic::{Arguments, Failed, Trial};
use similar::TextDiff;

/// Set: what differs is written to the files.
const UPDATE: &str = "COORDINATOR_UPDATE";

/// The runs that stand in `exports` in every format: a partition and lost messages, and a lost log with a crash.
const EXPORTED: [&str; 2] = ["2pc-partition", "2pc-log-lost"];

/// The runs whose explanations are also compared with the names of the shop, as the site shows them.
const IN_THE_SHOP: [&str; 15] = [
    "2pc-abort",
    "2pc-coordinator-crash",
    "3pc-split-brain",
    "paxos-commit-leader-crash",
    "paxos-commit-majority-down",
    "saga-refused-late",
    "course-19-3-4-as-taught",
    "m2-commit-before-force",
    "2pc-lost-vote",
    "kv-two-transactions",
    "m16-key-after-effect",
    "m21-no-outbox",
    "paxos-commit-two-leaders",
    "checkout-lost-update",
    "3pc-crash-in-pre-commit",
];

fn main() -> ExitCode {
    let runs = names().into_iter().map(|name| Trial::test(name.clone(), move || run(&name)));
    let formats = EXPORTED.into_iter().flat_map(|id| Format::ALL.iter().map(move |it| (id, *it)));
    let exports = formats.map(|(id, format)| {
        let name = format!("exports/{id}.{}", format.info().extension);
        Trial::test(name.clone(), move || exported(id, format, &folder().join(name)))
    });
    let trials = runs.chain(exports).chain([
        Trial::test("explanations", explanations),
        Trial::test("shop-explanations", shop_explanations),
        Trial::test("store-explanations", store_explanations),
    ]);
    libtest_mimic::run(&Arguments::from_args(), trials.collect()).exit_code()
}

fn folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("protocols/scenarios")
}

/// Every file, and every run of the library: a missing file is a failure.
fn names() -> BTreeSet<String> {
    let files = fs::read_dir(folder()).expect("the folder of this file can be read");
    let files = files.map(|file| file.expect("a file's name can be read").path());
    let runs = files.filter(|path| path.extension().is_some_and(|extension| extension == "txt"));
    let names = runs.map(|path| path.file_stem().expect("it has a name").to_string_lossy().into());
    names.chain(LIBRARY.iter().map(|entry| entry.id.to_string())).collect()
}

fn run(name: &str) -> Result<(), Failed> {
    let path = folder().join(name).with_extension("txt");
    let found = if path.exists() { fs::read_to_string(&path)? } else { String::new() };
    // A run of the library stands there as it stands in the library, any other as somebody wrote it.
    let head = match entry(name).filter(|entry| entry.id == name) {
        Some(entry) => head_of(entry),
        None => found.split(LINE).next().unwrap_or_default().to_string(),
    };
    let scenario = Scenario::from_text(&head)?;
    compared(&path, &found, &golden(&head, &scenario))
}

fn exported(id: &str, format: Format, path: &Path) -> Result<(), Failed> {
    let found = if path.exists() { fs::read_to_string(path)? } else { String::new() };
    compared(path, &found, &format.write(&simulate(&library(id))))
}

/// Compares the explanations of all library runs with their golden text.
fn explanations() -> Result<(), Failed> {
    let path = folder().join("exports/explanations.txt");
    let explain = |id| format!("## {id}\n{}", Explanation::of(&simulate(&library(id))));
    let all: Vec<String> = LIBRARY.iter().map(|entry| explain(entry.id)).collect();
    compared(&path, &fs::read_to_string(&path).unwrap_or_default(), &all.join("\n"))
}

fn shop_explanations() -> Result<(), Failed> {
    let path = folder().join("exports/shop-explanations.txt");
    let explain = |id| {
        let trace = simulate(&library(id)).with_shop_names();
        format!("## {id}\n{}", Explanation::of(&trace))
    };
    let all = IN_THE_SHOP.map(explain).join("\n");
    compared(&path, &fs::read_to_string(&path).unwrap_or_default(), &all)
}

/// Compares what the page says about each run of a store, including its remarks and its replays at other levels.
fn store_explanations() -> Result<(), Failed> {
    let path = folder().join("exports/store-explanations.txt");
    let explain = |entry: &Entry| {
        let scenario = entry.scenario();
        Level::of(&scenario.setup())?;
        let trace = simulate(&scenario).with_shop_names();
        let explanation = Explanation::of(&trace);
        let mut lines = vec![format!("## {}\n{}", entry.id, explanation.summary())];
        if let Some(Alternatives { heading, rows }) = Alternatives::of(&trace) {
            lines.push(format!("{heading}:"));
            lines.extend(rows.iter().map(|it| format!("  {}: {}", it.name, it.summary)));
        }
        for beat in &explanation.beats {
            let mark = if beat.kind() == BeatKind::Violation { "!" } else { "-" };
            let remark = beat.remark().filter(|it| !it.is_empty()).map(|it| format!(" ({it})"));
            lines.push(format!(
                "{mark} {}: {}{}",
                beat.title,
                beat.caption,
                remark.unwrap_or_default()
            ));
        }
        Some(lines.join("\n") + "\n")
    };
    let all: Vec<String> = LIBRARY.iter().filter_map(explain).collect();
    compared(&path, &fs::read_to_string(&path).unwrap_or_default(), &all.join("\n"))
}

/// Compares a file with its expected text, or updates it.
fn compared(path: &Path, found: &str, expected: &str) -> Result<(), Failed> {
    if found == expected {
        return Ok(());
    }
    if env::var_os(UPDATE).is_some() {
        return Ok(fs::write(path, expected)?);
    }
    let diff = TextDiff::from_lines(found, expected);
    let diff = diff.unified_diff().header("as it is written", "as it is now").to_string();
    Err(format!("{diff}\nIf it is right as it is now: {UPDATE}=1 cargo test --test scenarios")
        .into())
}
