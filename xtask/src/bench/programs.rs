//! `cargo xtask bench programs`: times `coordinator program check` beside the same check of the Lab's template.
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Instant;

use anyhow::{Result, ensure};

use crate::environment::Environment;
use crate::files::{self, built, root};
use crate::process::run;
use crate::setup::{self, Purpose};

/// The number of times that each command runs. The median is reported.
pub(super) const ROUNDS: usize = 3;
/// Each language, with its interpreter and main file.
const LANGUAGES: [(&str, &str, &str); 2] =
    [("python", "python3", "main.py"), ("javascript", "node", "main.mjs")];
/// Each check of two-phase commit, with its flags and its target.
const CHECKS: [(&str, &str, &str); 3] = [
    ("full check", "--crashes 1 --recoveries 1", "about 1 s"),
    (
        "large exact search",
        "--votes yes,yes,yes --crashes 2 --recoveries 1 --losses 1 --no-reduction",
        "1.25 times the Lab",
    ),
    ("large reduced search", "--crashes 2 --recoveries 1 --losses 1", "1.25 times the Lab"),
];

pub(crate) fn bench() -> Result<()> {
    let environment = setup::set_up_all(&[Purpose::Programs])?;
    let folder = prepare("bench-programs")?;
    let time = |words: &str| seconds(&environment, &folder, words.split(' '));
    time("lab new 2pc --output 2pc.lab")?;
    for (language, ..) in LANGUAGES {
        time(&format!("program new 2pc --language {language} --output {language}"))?;
    }
    println!("wall time, median of {ROUNDS}; keep the machine quiet");
    for (name, flags, target) in CHECKS {
        let mut commands = vec![format!("lab check 2pc.lab {flags}")];
        commands.extend(LANGUAGES.map(|(language, interpreter, main)| {
            format!("program check {flags} -- {interpreter} {language}/{main}")
        }));
        // The commands take turns, so that a change in the machine's load affects them equally.
        let mut times = vec![Vec::new(); commands.len()];
        for _ in 0..ROUNDS {
            for (words, times) in commands.iter().zip(&mut times) {
                times.push(time(words)?);
            }
        }
        let medians: Vec<f64> = times.into_iter().map(median).collect();
        println!("{name} (target: {target})\n  Lab: {:.2} s", medians[0]);
        for ((language, ..), time) in LANGUAGES.iter().zip(&medians[1..]) {
            println!("  {language}: {time:.2} s, {:.2} times the Lab", time / medians[0]);
        }
    }
    Ok(())
}

/// Builds the CLI for release, and returns an empty folder with this name.
pub(super) fn prepare(name: &str) -> Result<PathBuf> {
    let mut cargo = Command::new("cargo");
    run(cargo.current_dir(root()).args(["build", "--release", "--package", "coordinator"]))?;
    let folder = built().join(name);
    files::remove(&folder)?;
    std::fs::create_dir_all(&folder)?;
    Ok(folder)
}

/// Runs `coordinator` with these words, and returns its wall time.
pub(super) fn seconds<'a>(
    environment: &Environment,
    folder: &Path,
    words: impl IntoIterator<Item = &'a str>,
) -> Result<f64> {
    seconds_to_exit(0, environment, folder, words)
}

/// Like [`seconds`], for a command that must exit with `status`.
pub(super) fn seconds_to_exit<'a>(
    status: i32,
    environment: &Environment,
    folder: &Path,
    words: impl IntoIterator<Item = &'a str>,
) -> Result<f64> {
    let words: Vec<_> = words.into_iter().collect();
    let program = built().join("release").join("coordinator");
    let mut command = environment.command(program)?;
    command.current_dir(folder).args(&words).stdout(Stdio::null());
    let start = Instant::now();
    ensure!(
        command.status()?.code() == Some(status),
        "`coordinator {}` did not exit with {status}",
        words.join(" ")
    );
    Ok(start.elapsed().as_secs_f64())
}

pub(super) fn median(mut times: Vec<f64>) -> f64 {
    times.sort_by(f64::total_cmp);
    times[times.len() / 2]
}
