//! Times each design pattern here and in the Python reference, and the large designs in `bench/designs`.
//! `cargo xtask bench designs` runs it in release mode.
#![expect(clippy::disallowed_types, reason = "time is what is measured")]

use std::{fs, hint::black_box, process::Command, time::Instant};

use coordinator_design::{Design, PATTERNS, Ruling, SearchLimits};
use coordinator_explain::design::check;

const ROUNDS: usize = 5;
const TARGET_RATIO: f64 = 50.0;

/// Returns the median time in milliseconds.
fn median<T>(work: impl Fn() -> T) -> f64 {
    let mut times = [(); ROUNDS].map(|()| {
        let start = Instant::now();
        black_box(work());
        start.elapsed()
    });
    times.sort_unstable();
    times[ROUNDS / 2].as_secs_f64() * 1000.0
}

fn reference(source: &str) -> f64 {
    let mut python = Command::new("python3");
    python.args(["-B", "oracles/designs/speed.py", &ROUNDS.to_string(), source]);
    let output = python.output().expect("Python is installed");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8_lossy(&output.stdout).trim().parse().expect("it prints a number")
}

/// Does the same work as the reference: parses, searches, and tells each finding.
fn search(source: &str) {
    let design = Design::parse(source).expect("a pattern is valid");
    for (rule, ruling) in design
        .search(SearchLimits::default(), &mut |_| {})
        .expect("it has no error")
        .rules
        .iter()
        .enumerate()
    {
        if let Ruling::Broken(witness) = ruling {
            black_box(witness.tell(&design, rule));
        }
    }
}

fn print_row(name: &str, [python, search, whole]: [f64; 3]) {
    let (ratio, with_replay) = (python / search, python / whole);
    let verdict = if ratio < TARGET_RATIO { "MISSED" } else { "ok" };
    println!(
        "{name:34}{python:9.1}{search:9.2}{ratio:7.1} {verdict:6}{whole:13.2}{with_replay:7.1}"
    );
}

#[test]
fn native() {
    println!(
        "\nmilliseconds without start-up, median of {ROUNDS} (target: a ratio of {TARGET_RATIO})"
    );
    println!("{:34}   Python     Rust  ratio         with replay  ratio", "pattern");
    let mut total = [0.0; 3];
    for pattern in PATTERNS {
        let bugs = pattern.bugs.iter().map(|bug| (bug.id, bug.source));
        for (id, source) in bugs.chain([(pattern.id, pattern.fix)]) {
            let times = [reference(source), median(|| search(source)), median(|| check(source))];
            print_row(id, times);
            total = std::array::from_fn(|index| total[index] + times[index]);
        }
    }
    print_row("all patterns", total);

    large_designs();
}

fn large_designs() {
    println!("\nthe verdict as written, median of {ROUNDS} (targets: 5 s and 256 MB)");
    println!("{:34}   states  seconds  estimated MiB", "design");

    let files = fs::read_dir("bench/designs").expect("the folder exists");
    let mut paths: Vec<_> = files.map(|file| file.expect("it is readable").path()).collect();
    paths.retain(|path| path.extension().is_some_and(|extension| extension == "design"));
    paths.sort();
    for path in paths {
        let source = fs::read_to_string(path).expect("it is text");
        let design = Design::parse(&source).expect("it is valid");

        let mut bytes = 0;
        let report =
            design.search(SearchLimits::default(), &mut |size| bytes = bytes.max(size.bytes));
        let report = report.expect("it has no error");
        assert!(report.rules.iter().all(|ruling| *ruling == Ruling::Holds), "{}", design.title());

        let seconds = median(|| design.search(SearchLimits::default(), &mut |_| {})) / 1000.0;
        println!("{:34}{:9}{seconds:9.2}{:15}", design.title(), report.states, bytes >> 20);
    }
}
