//! Compares the search with the published results in `theorems.txt`.

use coordinator_engine::explore::{Goal, Query, QueryResult, SearchSettings, Timing, explore};
use coordinator_tests::draft;

const TABLE: &str = include_str!("theorems.txt");

/// When a row is searched. The table describes each level.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Level {
    Quick,
    Long,
    Never,
}

/// Returns the level of a row, and its queries with whether each should find a run.
fn parse(line: &str) -> (Level, Vec<(Query, bool)>) {
    let words: Vec<&str> = line.split_whitespace().collect();
    let [level, protocol, size, faults, timing, safety, blocking, source] = words[..] else {
        panic!("expected eight columns: {line}");
    };
    assert!(TABLE.contains(&format!("\n# [{source}] ")), "unknown source: {line}");
    let level = match level {
        "quick" => Level::Quick,
        "long" => Level::Long,
        "unfinished" | "model-limit" => Level::Never,
        _ => panic!("unknown level: {line}"),
    };
    let timing = match timing {
        "sync" => Timing::Synchronous,
        "async" => Timing::Asynchronous,
        _ => panic!("unknown timing: {line}"),
    };

    let mut parts = protocol.split(',');
    let variant = parts.next().expect("a split is never empty");
    let mut draft = draft(variant, size.parse().expect("the size is a number"));
    for option in parts {
        let (id, value) = option.split_once('=').expect("an option has a value");
        draft = draft.with_option(id, value.parse().expect("the value is a number"));
    }
    let settings = SearchSettings::parse(faults).expect("the faults are valid");
    let budget = settings.budget;
    let query = Query::new(draft.build().expect("the run is valid"))
        .with_budget(budget)
        .with_timing(timing);

    let cells = [safety, blocking].into_iter().filter(|word| *word != "-").map(|word| {
        let (goal, finds) = match word {
            "safe" => (Goal::Safety, false),
            "unsafe" => (Goal::Safety, true),
            "non-blocking" => (Goal::Blocked, false),
            "blocking" => (Goal::Blocked, true),
            _ => panic!("unknown result: {line}"),
        };
        (query.clone().with_goal(goal), finds)
    });
    (level, cells.collect())
}

fn assert_agreement(wanted: Level) {
    let mut searched = 0;
    let mut disagreements = Vec::new();
    for line in TABLE.lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
        let (level, cells) = parse(line);
        if level != wanted {
            continue;
        }
        for (query, finds) in cells {
            searched += 1;
            match explore(&query).expect("the query is valid").finish().0 {
                QueryResult::Found(_) if finds => {}
                QueryResult::None if !finds => {}
                QueryResult::Found(run) => {
                    disagreements.push(format!("{line}: found {}", run.link().address()));
                }
                other => disagreements.push(format!("{line}: {} gave {other:?}", query.goal)),
            }
        }
    }
    assert!(searched > 0 && disagreements.is_empty(), "{}", disagreements.join("\n"));
}

#[test]
#[cfg_attr(playground, ignore)]
fn the_quick_searches_agree_with_the_published_theorems() {
    assert_agreement(Level::Quick);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_long_searches_agree_with_the_published_theorems() {
    assert_agreement(Level::Long);
}
