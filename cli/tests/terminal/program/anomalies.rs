//! The anomalies of a user's store, which are checked only on request.

use coordinator_program::{Language, Task};

use super::{Project, edited};

#[test]
fn a_store_without_read_locks_has_lost_updates_but_no_dirty_reads() {
    let edits = [
        ("and \"WRITE\" in (held, kind)", "and held == kind == \"WRITE\""),
        ("for other in (txn, *self.open) if", "for other in (txn,) if"),
    ];
    let answer = Task::numbered(5).unwrap().answer(Language::Python);
    let project = Project::new("anomalies", Language::Python, &edited(answer, &edits));
    let check = |goal| {
        let script = "T1: r(x) w(x); T2: r(x) w(x)";
        project.run_with(&[
            "check",
            "--json",
            "--participants",
            "1",
            "--crashes",
            "0",
            "--script",
            script,
            "--goal",
            goal,
        ])
    };
    let lost = check("violated(lost-update)").exits(1).property("LOST-UPDATE");
    assert!(lost["why"].as_str().unwrap().contains("and then overwrote it"), "{lost}");
    assert_eq!(check("violated(DIRTY-READ)").exits(0).property("DIRTY-READ")["result"], "holds");
    let default = check("violated").exits(1).json();
    let ids = default["properties"].as_array().unwrap().iter().map(|it| it["id"].as_str().unwrap());
    assert_eq!(ids.collect::<Vec<_>>(), ["RUNS", "AC1", "SER", "DIRTY", "RYW", "AC5", "DURABLE"]);
}
