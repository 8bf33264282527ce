//! `cargo xtask fuzz`: runs the libFuzzer targets in `tests/fuzz`.
use anyhow::{Context, Result, ensure};

use crate::environment::Environment;
use crate::{files, process};

const TARGETS: [&str; 9] =
    ["links", "scenarios", "goals", "lab", "wire", "sagas", "recordings", "designs", "pasted"];
const DEFAULT_SECONDS: u32 = 300;

/// Coverage instrumentation, which the stable compiler supports without cargo-fuzz.
const RUSTFLAGS: &str = "-Cpasses=sancov-module -Cllvm-args=-sanitizer-coverage-level=4 \
    -Cllvm-args=-sanitizer-coverage-inline-8bit-counters -Cllvm-args=-sanitizer-coverage-pc-table \
    -Cllvm-args=-sanitizer-coverage-trace-compares";

/// An input fails if it takes 30 seconds or the process exceeds 2 GB. Quick inputs are mutated more often.
const OPTIONS: &str =
    "-timeout=30 -rss_limit_mb=2048 -entropic_scale_per_exec_time=1 -print_final_stats=1";

/// Fuzzes the named targets, or all of them, and stops at the first failure.
pub(crate) fn fuzz(words: &[&str]) -> Result<()> {
    let (targets, seconds) = arguments(words)?;
    for target in targets {
        let folder = files::built().join("fuzz").join(target);
        let corpus = folder.join("corpus");
        // With `--target`, build scripts are not instrumented, and other builds keep their files.
        let mut cargo = Environment::plain().own("cargo")?;
        cargo.args(["run", "-p=coordinator-fuzz", "--features=libfuzzer", "--target=host-tuple"]);
        // The `dev` profile has overflow checks and debug assertions.
        cargo.env("CARGO_PROFILE_DEV_OPT_LEVEL", "2").env("RUSTFLAGS", RUSTFLAGS);
        cargo.env("FUZZ_TARGET", target).env("FUZZ_FOLDER", &folder);
        cargo.arg("--").arg(&corpus).args(OPTIONS.split(' '));
        cargo.arg(format!("-max_total_time={seconds}"));
        cargo.arg(format!("-dict={}", folder.join("dictionary").display()));
        // A failing input is saved in the corpus, so that the next run repeats it.
        cargo.arg(format!("-artifact_prefix={}/", corpus.display()));
        process::run(&mut cargo).with_context(|| format!("the fuzz target `{target}` failed"))?;
    }
    Ok(())
}

/// Parses `[TARGET...] [--seconds N]`.
fn arguments<'a>(words: &[&'a str]) -> Result<(Vec<&'a str>, u32)> {
    let (mut targets, mut seconds) = (Vec::new(), DEFAULT_SECONDS);
    let mut words = words.iter().flat_map(|word| word.splitn(2, '='));
    while let Some(word) = words.next() {
        if word == "--seconds" {
            // libFuzzer takes 0 to mean no limit.
            let value = words.next().and_then(|value| value.parse().ok()).filter(|it| *it > 0);
            seconds = value.context("--seconds needs a positive integer")?;
        } else {
            let known = TARGETS.join(" ");
            ensure!(TARGETS.contains(&word), "`{word}` is not a target; the targets are: {known}");
            targets.push(word);
        }
    }
    Ok((if targets.is_empty() { TARGETS.into() } else { targets }, seconds))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn targets_and_seconds_are_optional_and_validated() {
        assert_eq!(arguments(&[]).unwrap(), (TARGETS.to_vec(), 300));
        assert_eq!(arguments(&["lab", "--seconds=5", "wire"]).unwrap(), (vec!["lab", "wire"], 5));
        for words in [&["labs"][..], &["--seconds"], &["--seconds", "0"]] {
            assert!(arguments(words).is_err(), "{words:?}");
        }
    }
}
