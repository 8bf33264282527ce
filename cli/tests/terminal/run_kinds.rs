//! Each command either works for each kind of run, or refuses the run with a reason.

use crate::heard::say;

/// A link for each kind of run, after its name, in the order of the columns of [`TABLE`].
const RUNS: &str = include_str!("../../../tests/protocols/run_kinds.txt");

/// Some words of a refusal, or `None` if the command works.
type Cell = Option<&'static str>;

const WORKS: Cell = None;
const ALL: [Cell; 7] = [WORKS; 7];
const DESIGN: Cell = Some("coordinator design check");
const RECORDING: Cell = Some("run the model checker on the program itself");
const STORE: Cell = Some("store has no rule sheet");
const PROGRAM: Cell = Some("your own protocol has no rule sheet");
const SAGA: Cell = Some("your own saga has no rule sheet");
const SQL: Cell = Some("SQL");
const TLA: Cell = Some("TLA+");

/// The columns are: built-in, store, Lab, recording, workflow, saga code and design.
const TABLE: [(&str, [Cell; 7]); 18] = [
    ("run RUN", ALL),
    ("explain RUN", ALL),
    ("crash-map RUN --process PROCESS", ALL),
    ("rules RUN", [WORKS, STORE, PROGRAM, PROGRAM, SAGA, SAGA, Some("design has no rule sheet")]),
    ("shrink RUN", ALL),
    ("check RUN --states 200", [WORKS, WORKS, WORKS, RECORDING, WORKS, WORKS, WORKS]),
    ("compare RUN RUN", [WORKS, WORKS, WORKS, WORKS, WORKS, WORKS, DESIGN]),
    ("batch RUN --seeds 0..2", [WORKS, WORKS, WORKS, RECORDING, WORKS, WORKS, DESIGN]),
    ("export RUN --format svg", ALL),
    ("export RUN --format animation", ALL),
    ("export RUN --format mermaid", ALL),
    ("export RUN --format plantuml", ALL),
    ("export RUN --format shiviz", ALL),
    ("export RUN --format csv", ALL),
    ("export RUN --format rust-test", ALL),
    ("export RUN --format json", ALL),
    ("export RUN --format sql", [SQL, WORKS, SQL, SQL, SQL, SQL, SQL]),
    ("export RUN --format tla", [WORKS, TLA, WORKS, TLA, TLA, TLA, TLA]),
];

#[test]
fn commands_that_take_a_run_accept_each_kind_of_run_or_say_why_not() {
    let runs: Vec<_> = RUNS.lines().map(|line| line.split_once(' ').unwrap()).collect();
    assert_eq!(runs.len(), ALL.len());

    for (column, (kind, link)) in runs.into_iter().enumerate() {
        let scenario = coordinator_engine::scenario::Link::parse(link).unwrap().scenario;
        let process = scenario.setup().processes[0].name.clone();

        for (command, cells) in TABLE {
            let line = command.replace("PROCESS", &process).replace("RUN", link);
            let heard = say(&line.split(' ').collect::<Vec<_>>());
            let context = format!("`{command}` with the {kind} run: {}", heard.err);

            if let Some(words) = cells[column] {
                assert!(heard.status == 2 && heard.err.contains(words), "{context}");
            } else {
                assert!([0, 1, 3].contains(&heard.status) && !heard.out.is_empty(), "{context}");
            }
        }
    }
}
