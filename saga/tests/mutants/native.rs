//! Saga files. Each edit breaks the saga by construction.

use std::collections::BTreeSet;

use crate::{
    Case, Truth,
    names::{self, Style},
    random::Random,
};

const HANDOVER: &str = "handover: AlertOperator\n";

pub(crate) fn cases(random: &mut Random, style: Style) -> (Case, Vec<Case>) {
    let works = names::works(random, style);
    let steps: Vec<String> = (works.iter())
        .map(|[step, undo]| {
            let after = if random.one_in(3) { "    after: []\n" } else { "" };
            let (step, undo) = (style.state(*step), style.state(*undo));
            format!("  {step}:\n{after}    compensation: {undo}\n")
        })
        .collect();
    let interruption = *random.pick(&["", "deadline: 10m\n", "cancellation: true\n"]);
    let head = format!("version: 1\ndefaults: {{ timeout: 30s, retries: 2 }}\n{interruption}");
    let sound = format!("{head}{HANDOVER}steps:\n{}", steps.concat());

    let undo = style.state(random.pick(&works)[1]);
    let line = format!("    compensation: {undo}\n");
    let extended = |key: &str| sound.replace(&line, &format!("{line}    {key}\n"));
    let unretried = format!("    compensation: {{ name: {undo}, retries: 0 }}\n");
    let careless = |key: &str| {
        let others = sound.lines().filter(|it| *it != interruption.trim_end());
        others.chain([key]).collect::<Vec<_>>().join("\n")
    };
    let case = |edit, source, truth| Case { edit, source, truth, facts: BTreeSet::new() };
    let broken = [
        ("remove a compensation", sound.replace(&line, "    description: No undo\n")),
        ("drop a timeout", extended("timeout: none")),
        ("repeat an effect", extended("idempotent: false")),
        ("drop a retry and its alert", sound.replace(HANDOVER, "").replace(&line, &unretried)),
        ("undo only completed steps", format!("{sound}compensate: completed\n")),
        ("stop at a deadline", careless("deadline: { after: 1m, compensate: none }")),
        ("stop at a cancellation", careless("cancellation: { compensate: none }")),
    ];
    let mut mutants = Vec::from(broken.map(|(edit, source)| case(edit, source, Truth::Broken)));
    mutants.push(case("drop an alert", sound.replace(HANDOVER, ""), Truth::Unreported));
    (case("none", sound, Truth::Sound), mutants)
}

/// Returns the rules of the sound saga's construction that a file breaks.
pub(crate) fn flaws(sound: &str, source: &str) -> BTreeSet<String> {
    // A deadline ends the wait for a step, but its compensation needs a timeout of its own.
    let has_deadline = source.contains("deadline: 10m");
    let source =
        source.replacen("timeout: 30s }\n    timeout: none", "timeout: 30s }", has_deadline.into());
    let harmful = [
        "timeout: none",
        "idempotent: false",
        "compensate: completed",
        "compensate: none",
        "unlimited",
    ];
    let needed = ["compensation:", "handover:", "timeout:", "retries:"];
    let missing =
        needed.into_iter().filter(|it| source.matches(it).count() < sound.matches(it).count());
    harmful.into_iter().filter(|it| source.contains(it)).chain(missing).map(String::from).collect()
}
