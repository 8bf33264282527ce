//! Triggers and faults that name a message by its type, without its fields.

use super::{Project, minimal_kit::SAGA};
use crate::heard::{Heard, command, say, say_with};

const DROP: &str = "once the 1st DO from O to s1 is in flight: drop the 1st DO from O to s1";

#[track_caller]
fn assert_tells(heard: Heard, text: &str) {
    let out = heard.exits(0).out;
    assert!(out.contains(text), "`{text}` is not in: {out}");
}

/// Asserts that a run with this intervention, and the replay of its link, contain a text.
#[track_caller]
fn assert_runs(project: &Project, intervention: &str, text: &str) {
    let link = project.run_with(&["run", "--with", intervention, "--json"]).exits(0).json()["link"]
        .clone();
    assert_tells(say(&["run", link.as_str().unwrap()]), text);
}

#[test]
fn a_fault_can_name_a_message_by_type_in_programs_lab_sources_and_built_in_protocols() {
    let project = Project::minimal("type", None, SAGA, &[]);
    assert_runs(&project, DROP, "DO(0) from O to s1 is lost");
    assert_runs(&project, &DROP.replace("DO", "DO(0)"), "DO(0) from O to s1 is lost");
    project
        .run_with(&["run", "--with", &DROP.replace("DO", "D")])
        .is_refused_with(&["never occurs"]);
    let source = command("lab new saga-orchestrated").exits(0).out;
    assert_tells(
        say_with(&["lab", "run", "-", "--with", DROP], &source),
        "DO(0) from O to s1 is lost",
    );
    let accepted = "once the 1st 2a from p2 to a1 is in flight: drop the 1st 2a from p2 to a1";
    assert_tells(
        say(&["run", "paxos-commit-happy", "--with", accepted]),
        "2a(0, prepared) from p2 to a1 is lost",
    );
}

#[test]
fn an_old_recording_that_sends_a_type_with_and_without_fields_matches_the_exact_label() {
    let edits = [
        (
            "self.send(self.orchestrator, reply, step=step)",
            "self.send(self.orchestrator, reply, step=step)\n        self.send(self.orchestrator, reply)",
        ),
        ("if body[\"step\"] != self.step:", "if body.get('step') != self.step:"),
    ];
    let project = Project::minimal("both-forms", None, SAGA, &edits);
    let copy = |nth| {
        format!(
            "once the {nth} DONE from s1 to O is in flight: duplicate the {nth} DONE from s1 to O"
        )
    };
    assert_runs(&project, &copy("1st"), "DONE(0) from s1 to O is duplicated");
    assert_runs(&project, &copy("2nd"), "DONE from s1 to O is duplicated");

    // This is how an earlier release stored the second of those runs.
    let link = project.run_with(&["run", "--with", &copy("2nd"), "--json"]).json()["link"].clone();
    let mut file = say(&["export", link.as_str().unwrap(), "--format", "json"]).exits(0).json();
    let message = serde_json::json!({ "from": "s1", "to": "O", "nth": 1, "label": "DONE" });
    file["interventions"] =
        serde_json::json!([{ "when": { "sent": message }, "what": { "duplicate": message } }]);
    assert_tells(say_with(&["run", "-"], &file.to_string()), "DONE from s1 to O is duplicated");
}
