//! `cargo xtask bench checker`: times exhaustive searches in the browser against their targets and against stateright,
//! which runs natively on every core.
mod targets;

use std::collections::BTreeMap;

use anyhow::{Context, Result};

use super::{BROWSER_TOOLS, in_browser, native};
use crate::setup;

/// Durations in milliseconds, keyed by engine and search.
type Measured = BTreeMap<(String, String), f64>;

/// The text that precedes each result in a benchmark's output.
const PREFIX: &str = "checker, ";
const BROWSER: &str = "wasm, ours";
const NATIVE: &str = "native, ours";

/// The target duration of each search, in milliseconds.
const SOON_ENOUGH: [(&str, f64); 3] =
    [("TwoPhase N=7", 300.0), ("TwoPhase N=9, symmetry", 200.0), ("PaxosCommit", 3_000.0)];
/// A search of a built-in protocol, the equivalent search of a Lab program, and the maximum slowdown factor.
const PROGRAM: (&str, &str, f64) = ("World of 2pc N=3", "World of 2pc N=3, as a program", 1.3);
/// The target speed-ups over stateright on its own model of `TwoPhase N=9`.
const TIMES_FASTER: [(&str, f64); 2] = [("stateright DFS", 3.0), ("stateright BFS", 8.0)];

pub(crate) fn bench() -> Result<()> {
    let environment = setup::set_up_all(&BROWSER_TOOLS)?;
    println!("searches natively and in the browser; keep the machine quiet for some minutes");
    // The native results are printed first, so that a failure in the browser does not lose them.
    let native_output = native("checker-speed", PREFIX)?;
    let mut lines = print_results(&native_output);
    let browser_output = in_browser(&environment, "checker-speed", PREFIX)?;
    lines.extend(print_results(&browser_output));
    let mut measured = Measured::new();
    for line in lines.iter().filter(|line| !line.contains(targets::ALL)) {
        let ((who, what), ms) = read(line)?;
        measured.insert((who.to_owned(), what.to_owned()), ms);
    }
    println!("\nprotocols at realistic sizes, beside the targets\n{}", targets::report(&lines)?);
    println!("\nin the browser, beside the goals");
    for (what, goal) in SOON_ENOUGH {
        let ms = of(&measured, BROWSER, what)?;
        println!("  {} {what}: {ms:.0} ms, goal under {goal:.0} ms", mark(ms < goal));
    }
    for (who, goal) in TIMES_FASTER {
        let times = of(&measured, who, "TwoPhase N=9")? / of(&measured, BROWSER, "TwoPhase N=9")?;
        let times_native =
            of(&measured, who, "TwoPhase N=9")? / of(&measured, NATIVE, "TwoPhase N=9")?;
        println!(
            "  {} TwoPhase N=9: {times:.1} times faster than native {who} of its own model with all \
             cores, goal {goal:.0} times (natively {times_native:.1} times)",
            mark(times >= goal)
        );
    }
    let (built_in, program, goal) = PROGRAM;
    for who in [BROWSER, NATIVE] {
        let times = of(&measured, who, program)? / of(&measured, who, built_in)?;
        println!(
            "  {} {who}: {program}: {times:.2} times as long, goal {goal} times",
            mark(times <= goal)
        );
    }
    Ok(())
}

/// Prints the results in a benchmark's output, and returns them without their prefix.
fn print_results(output: &str) -> Vec<&str> {
    let lines: Vec<&str> =
        output.lines().filter_map(|line| Some(line.split_once(PREFIX)?.1)).collect();
    for line in &lines {
        println!("  {line}");
    }
    lines
}

/// Reads `who: what: 123 states, 12.3 ms, more`.
fn read(line: &str) -> Result<((&str, &str), f64)> {
    let (who, rest) = line.split_once(": ").context("a line without a name")?;
    let (what, rest) = rest.split_once(": ").context("a line without a search")?;
    let ms = rest.split(", ").find_map(|it| it.strip_suffix(" ms"));
    Ok(((who, what), ms.context("a line without ms")?.parse()?))
}

fn of(measured: &Measured, who: &str, what: &str) -> Result<f64> {
    let is_it = |(name, search): &(String, String)| {
        (name == who || name.contains(who) && name.contains("its own model")) && search == what
    };
    let found = measured.iter().find(|(key, _)| is_it(key)).map(|(_, ms)| *ms);
    found.with_context(|| format!("{who} did not search {what}"))
}

fn mark(reached: bool) -> &'static str {
    if reached { "reached" } else { "MISSED " }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_says_who_searched_what_and_for_how_long() {
        let line =
            "wasm, ours: TwoPhase N=9, symmetry: 10340352 states, 3210.5 ms, 26 bytes a state";
        let read = |line| read(line).ok();
        assert_eq!(read(line), Some(((BROWSER, "TwoPhase N=9, symmetry"), 3210.5)));
        for wrong in ["wasm, ours", "wasm, ours: TwoPhase", "a: b: 3 states", "a: b: x ms"] {
            assert_eq!(read(wrong), None, "{wrong}");
        }
    }

    #[test]
    fn stateright_is_held_to_its_own_model_only() {
        let key = |who: &str| (who.to_owned(), "TwoPhase N=9".to_owned());
        let measured = Measured::from([
            (key("native, stateright DFS of our model, 2 threads"), 1.0),
            (key("native, stateright DFS of its own model, 2 threads"), 2.0),
            (key(BROWSER), 3.0),
        ]);
        assert_eq!(of(&measured, "stateright DFS", "TwoPhase N=9").ok(), Some(2.0));
        assert_eq!(of(&measured, BROWSER, "TwoPhase N=9").ok(), Some(3.0));
        assert!(of(&measured, BROWSER, "PaxosCommit").is_err());
    }
}
