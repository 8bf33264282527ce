//! Goal expressions. The first byte selects a run of the library, and the rest is the expression.

use std::{hint::black_box, sync::LazyLock};

use coordinator_engine::{
    goal::{Expression, MAX_LENGTH, Number, TraceCursor},
    scenario::LIBRARY,
    simulate::simulate,
    trace::Trace,
};

use crate::{Target, checks, samples};

pub(crate) const TARGET: Target = Target {
    name: "goals",
    run,
    seeds,
    sources: &["core/engine/src/goal.rs", "core/engine/src/goal"],
};

static TRACES: LazyLock<Vec<Trace>> =
    LazyLock::new(|| LIBRARY.iter().map(|entry| simulate(&entry.scenario())).collect());

fn run(input: &[u8]) -> bool {
    let [choice, text @ ..] = input else { return false };
    let trace = &TRACES[usize::from(*choice) % TRACES.len()];
    let (scenario, setup) = (&trace.scenario, &trace.setup);
    let text = String::from_utf8_lossy(text);
    if let Some(number) = checks::accepted(Number::parse(&text, scenario)) {
        let formatted = number.text(setup);
        // Formatting adds spaces, which can take a text over the limit.
        if formatted.len() <= MAX_LENGTH {
            assert_eq!(Number::parse(&formatted, scenario).as_ref(), Ok(&number), "{formatted}");
        }
        black_box((number.words(setup), number.value(&TraceCursor::at_end(trace))));
    }
    let Some(goal) = checks::accepted(Expression::parse(&text, scenario)) else { return false };
    let formatted = goal.text(setup);
    if formatted.len() <= MAX_LENGTH {
        assert_eq!(Expression::parse(&formatted, scenario).as_ref(), Ok(&goal), "{formatted}");
    }
    assert_ne!(goal.sentence(setup), "");
    checks::accepted(goal.searchable());
    let end = TraceCursor::at_end(trace);
    assert_eq!(goal.failure(&end).is_none(), goal.holds(&end), "{formatted}");
    true
}

/// Pairs each goal in the lessons with the first run that has its processes and states.
fn seeds() -> Vec<Vec<u8>> {
    let lessons = ["learn/course", "docs"].map(|path| samples::files(path, "md").concat()).concat();
    let seed = |goal: &str| {
        let fits = |trace: &Trace| Expression::parse(goal, &trace.scenario).is_ok();
        let choice = u8::try_from(TRACES.iter().position(fits)?).ok()?;
        Some([&[choice], goal.as_bytes()].concat())
    };
    let arithmetic =
        "ever not (down or locks) and at end or 4N - (delays(p1) + 1) * 2 >= 0 - messages";
    let goals = samples::between(&lessons, "goal = \"", "\"");
    goals.into_iter().chain([arithmetic]).filter_map(seed).collect()
}
