//! The commands that search all schedules: `coordinator check`, `shrink` and `table`.

use serde_json::Value;

use crate::heard::say;

fn found(line: &str, status: i32) -> Value {
    let args: Vec<&str> = line.split_whitespace().chain(["--json"]).collect();
    let heard = say(&args);
    assert_eq!((heard.status, heard.err.as_str()), (status, ""), "{line}");
    heard.json()
}

#[test]
fn the_skip_flag_finds_another_run_that_reaches_the_goal() {
    let args = ["check", "2pc-commit", "--crashes", "1", "--goal", "blocked", "--json", "--skip"];
    let faults = |skip| say(&[&args[..], &[skip]].concat()).json()["faults"].clone();
    assert_ne!(faults("0"), faults("1"));
    let ended = say(&[&args[..], &["99"]].concat()).json();
    assert_eq!(ended["result"], "none");
    assert!(ended["sentence"].as_str().is_some_and(|it| it.starts_with("No other run")));
}

#[test]
fn the_states_flag_limits_a_search_and_is_validated() {
    assert_eq!(found("check 2pc-commit --crashes 1 --states 10", 3)["limit"], "states");
    let heard = say(&["check", "2pc-commit", "--states", "many"]);
    assert_eq!(heard.status, 2);
    assert!(heard.err.contains("'--states <K>': expected a whole number"), "{}", heard.err);
    let heard = say(&["program", "check", "--task", "1", "--states", "1", "--", "unused"]);
    assert!(heard.err.contains("cannot be used with '--states"), "{}", heard.err);
}

#[test]
fn one_crash_blocks_two_phase_commit_and_the_run_that_shows_it_has_a_link() {
    let found = found("check 2pc-commit --crashes 1 --goal blocked --no-reduction", 0);
    assert_eq!(found["result"], "found");
    assert!(found["states"].as_u64().is_some_and(|states| states > 1_000));
    let link = found["link"].as_str().expect("it has a link");
    let run = say(&["run", link, "--json"]).json();
    assert_eq!(run["blocked"].as_array().map(Vec::len), Some(1), "{run}");
    assert!(run["link"].as_str().is_some_and(|link| link.starts_with("#/play/")));
}

#[test]
fn a_state_goal_links_to_the_step_that_reaches_it_and_invalid_goals_are_refused() {
    let found = found("check 3pc-commit --crashes 1 --goal state:PRECOMMITTED", 0);
    let link = found["link"].as_str().expect("it has a link");
    let run = say(&["run", link, "--json"]).json();
    let why = found["why"].as_str().expect("it says who is there");
    assert!(why.starts_with("In state PRECOMMITTED: p"), "{why}");
    assert!(
        run["decisions"].as_object().is_some_and(|all| all.values().all(|it| it == "undecided"))
    );
    say(&["check", "2pc-commit", "--goal", "state:PRECOMMITTED"]).is_refused_with(&[
        "does not apply",
        "state:READY",
        "locks-orphaned",
    ]);
    say(&["check", "2pc-commit", "--goal", "fame"]).is_refused_with(&["fame", "none-knows"]);
    say(&["check", "2pc-commit", "--goal", "messages > 3"])
        .is_refused_with(&["`messages` is a total for a whole run"]);
    let of = |goal| say(&["check", "2pc-commit", "--goal", goal, "--json"]).json()["goal"].clone();
    assert_eq!((of("diverged"), of("split")), ("diverged".into(), "diverged".into()));
}

#[test]
fn a_search_goal_may_be_a_boolean_expression() {
    let mut args = vec!["check", "2pc-commit", "--crashes", "1", "--json", "--goal"];
    args.push("blocked(p1) and up(p2)");
    let found = say(&args).json();
    assert_eq!(found["sentence"], "Reachable: p1 is blocked, and p2 is up.");
    assert_eq!(
        (&found["goal"], &found["why"]),
        (&"blocked(p1) and up(p2)".into(), &"At this step, p1 is blocked, and p2 is up.".into())
    );
    let run = say(&["run", found["link"].as_str().expect("it has a link"), "--json"]).json();
    assert!(run["blocked"].as_array().is_some_and(|all| all.contains(&"p1".into())), "{run}");
    args.pop();
    args.push("blocked(p1) and up(C)");
    assert_eq!(
        say(&args).json()["sentence"],
        "Unreachable within these bounds, with the votes YES, YES, YES: p1 is blocked, and C is up."
    );
    let has_stateright = cfg!(feature = "stateright");
    let engines = ["ours", "stateright"].into_iter().filter(|it| has_stateright || *it == "ours");
    for engine in engines {
        let args = ["check", "2pc-commit", "--engine", engine, "--json", "--goal"];
        let known = say(&[&args[..], &["knows(p1) and in_doubt(p2)"]].concat()).json();
        assert_eq!(known["result"], "found", "{engine}");
    }
}

#[test]
fn a_passing_check_states_the_bounds_that_it_covered() {
    let found = found("check 2pc-commit --crashes 1 --recoveries 1", 0);
    assert_eq!((&found["result"], &found["link"]), (&"none".into(), &Value::Null));
    let heard = say(&["check", "2pc-commit", "--crashes", "1"]);
    assert!(heard.out.contains("with N = 3, at most 1 crash, synchronous timing"), "{}", heard.out);
}

#[test]
fn a_violated_property_exits_with_1_and_links_to_its_run() {
    let broken = found("check m4 --crashes 1", 1);
    assert_eq!((&broken["result"], &broken["property"]), (&"found".into(), &"AC1".into()));
    let run = say(&["run", broken["link"].as_str().expect("it has a link")]);
    assert_eq!(run.status, 1, "{}", run.out);
}

#[test]
fn a_check_that_runs_out_of_memory_is_inconclusive_and_suggests_a_smaller_search() {
    let limit = found("check 2pc-commit --crashes 2 --recoveries 2 --timing async --memory 1", 3);
    assert_eq!(limit["result"], "limit");
    let heard = say(&["check", "2pc-commit", "--crashes", "2", "--memory", "1"]);
    assert!(heard.out.contains("Inconclusive: out of memory."), "{}", heard.out);
    let changes = "with no crashes while handling an event, participants reduced from 3 to 2";
    assert!(heard.err.contains(changes), "{}", heard.err);
    let (_, rest) = heard.err.split_once("`coordinator check ").expect("it names a smaller case");
    let (code, _) = rest.split_once(" --grain step`").expect("it says how to search it");
    let smaller = found(&format!("check {code} --crashes 2 --grain step"), 0);
    assert_eq!(smaller["result"], "none");
}

#[test]
fn check_and_table_refuse_unknown_names_and_unsupported_queries() {
    say(&["check", "2pc-commit", "--goal", "blocked", "--timeouts", "1"])
        .is_refused_with(&["unlimited timeouts"]);
    say(&["check", "nothing-like-it"]).is_refused_with(&["nothing-like-it"]);
    say(&["table", "--protocol", "4pc"]).is_refused_with(&["4pc", "2pc-cooperative"]);
}

#[test]
fn shrink_removes_the_interventions_that_the_outcome_does_not_need() {
    let shrunk = found("shrink x1", 0);
    assert_eq!((&shrunk["before"], &shrunk["after"]), (&1.into(), &1.into()));
    let broken = say(&["run", "m4", "--with", "after step 17: crash p2", "--json"]).exits(1).json();
    let args = ["shrink", broken["link"].as_str().expect("it has a link"), "--json"];
    let shrunk = say(&args).json();
    assert!(shrunk["after"].as_u64() < shrunk["before"].as_u64(), "{shrunk}");
    assert_eq!(shrunk["outcome"], "AC1 is violated");
    assert_eq!(say(&["run", shrunk["link"].as_str().expect("it has a link")]).status, 1);
}

#[test]
fn the_fault_matrix_reports_safety_and_blocking_for_each_fault_class() {
    let table = found("table --protocol 2pc-pa", 0);
    let cells = table.as_array().expect("it is an array");
    let classes: Vec<&str> = cells.iter().filter_map(|cell| cell["class"].as_str()).collect();
    assert_eq!(classes, ["F0", "F1", "F2", "F3", "F4", "F5", "F6"]);
    for cell in cells {
        let blocks = ["F1", "F2", "F4", "F6"].contains(&cell["class"].as_str().unwrap_or(""));
        assert_eq!((&cell["safe"], &cell["blocking"]), (&true.into(), &blocks.into()), "{cell}");
        assert_eq!(cell["link"].is_string(), blocks);
    }
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_fault_matrix_states_the_bounds_and_exceptions_of_its_cells() {
    let table = found("table --protocol 2pc-unilateral", 0);
    let (calm, crash) = (&table[0], &table[2]);
    assert_eq!(calm.get("exception"), Some(&Value::Null), "{calm}");
    let exception = crash["exception"].as_str().expect("F2 has an exception");
    let bound = calm["bounds"][0].as_str().expect("a safe cell has bounds");

    let text = say(&["table", "--protocol", "2pc-unilateral"]).exits(0).out;
    let row = text.lines().find(|it| it.starts_with("2pc-unilateral ")).expect("it is listed");
    assert_eq!(row.matches('*').count(), 5, "{row}");
    assert!(
        text.contains(&format!("  {exception}\n    F2, F3, F4, F5, F6: 2pc-unilateral\n")),
        "{text}"
    );
    assert!(text.contains(&format!("  {bound}\n    F0")), "{text}");
}

#[test]
fn a_fault_matrix_cell_whose_search_ran_out_of_memory_is_not_reported_as_safe() {
    let table = found("table --protocol 3pc-quorum --memory 1", 3);
    let cells = table.as_array().expect("it is an array");
    assert!(cells.iter().any(|cell| cell["limited"] == true), "one MiB is too little");
    for cell in cells.iter().filter(|cell| cell["limited"] == true) {
        assert!(cell["safe"] != true && cell["blocking"] != false, "{cell}");
    }
}

#[test]
#[cfg(not(feature = "stateright"))]
fn a_build_without_stateright_refuses_that_engine_and_names_the_cargo_feature() {
    say(&["check", "2pc-commit", "--crashes", "0", "--engine", "stateright"])
        .is_refused_with(&["does not include stateright", "`--features stateright`"]);
}

#[test]
#[cfg(feature = "stateright")]
fn stateright_and_the_built_in_checker_give_the_same_results() {
    for (line, status) in [
        ("check 2pc-commit --participants 2 --crashes 1 --recoveries 1", 0),
        ("check m4 --crashes 1", 1),
        ("check m33 --crashes 0", 1),
    ] {
        let (ours, theirs) = (
            found(&format!("{line} --goal safety --no-reduction"), status),
            found(&format!("{line} --engine stateright"), status),
        );
        assert_eq!(ours["result"], theirs["result"], "{line}");
        assert_eq!(ours["property"], theirs["property"], "{line}");
    }
    say(&["check", "2pc-commit", "--goal", "blocked", "--engine", "stateright"])
        .is_refused_with(&["stateright cannot detect blocking"]);
}

#[test]
fn a_goal_may_name_a_state_in_any_form_but_not_a_state_of_another_role() {
    let check =
        |goal| say(&["check", "3pc", "--participants", "1", "--crashes", "1", "--goal", goal]);

    check("state(p1) = END").is_refused_with(&["p1 has no state END: its states are INITIAL, "]);
    assert!(
        check("decided(commit) and decided(abort)").out.contains("can lose any of its messages")
    );
    for own in ["state(p1) = PRECOMMITTED", "state(p1) = PRECOMMIT", "state(p1) = Pre-committed"] {
        assert!(check(own).out.starts_with("Reachable: p1 is in state PRECOMMITTED."), "{own}");
    }
    check("state(p1) = FOO").is_refused_with(&["unknown state `FOO` of p1: its states are"]);
}
