//! Local work that is refused, and then succeeds when it is performed again.

use coordinator_program::{Language, Task};

use super::{
    Project, edited,
    minimal_kit::{SAGA, TWO_PHASE, bound},
};
use crate::heard::{command, say, say_with};

const DUPLICATE: &str =
    "check --participants 2 --crashes 0 --work-failures 0 --duplicates 1 --json";
const RESTART: &str = "check --participants 2 --crashes 1 --recoveries 1 --work-failures 0 --duplicates 1 --votes yes,no --json";

/// Returns a saga whose services enter a state after a refusal without logging it.
fn unlogged(name: &str, state: &str) -> Project {
    let reply = format!(
        "self.state = '{state}'\n            self.send(self.orchestrator, 'REFUSED', step=step)"
    );
    Project::minimal(
        name,
        Some("full"),
        SAGA,
        &[("self.save_and_reply(\"refused\", \"REFUSED\", step)", &reply)],
    )
}

#[test]
fn a_service_that_forgets_refusing_a_step_fails_only_if_the_step_can_succeed_later() {
    let project = unlogged("refusal-forgotten", "IDLE");
    assert_eq!(bound(&project.run(DUPLICATE).exits(0), "Refusals"), "");
    project.run(&format!("{DUPLICATE} --refusals 1")).finds("S1");
    project.run(&format!("{DUPLICATE} --refusals 2")).exits(0);
    project.run("check --participants 2 --unbounded --refusals 2 --json").finds("S1");
}

#[test]
fn a_service_that_does_not_log_its_refusal_of_a_step_fails_a_check_with_a_crash() {
    let check = format!("{RESTART} --refusals 1");
    unlogged("refusal-volatile", "REFUSED").run(&check).finds("S1");
    let heard = Project::minimal("refusal-logged", Some("full"), SAGA, &[]).run(&check).exits(0);
    assert!(bound(&heard, "Refusals").starts_with("after 1 refusal,"));
}

#[test]
fn the_refusals_setting_makes_a_prepare_succeed_after_that_many_refusals() {
    let retry = [(
        "            self.abort()\n            self.send(self.coordinator, \"NO\")",
        "            self.perform('prepare')",
    )];
    let project = Project::minimal("refusal-vote", Some("full"), TWO_PHASE, &retry);
    let run = project.run_with(&[
        "run",
        "--votes",
        "yes,no",
        "--with",
        "refusals: 3",
        "--assert",
        "decided(commit)",
        "--json",
    ]);
    let link = run.exits(0).json()["link"].clone();
    let story = say(&["run", link.as_str().unwrap()]).exits(0).out;
    assert!(story.contains("Refusals before success: 3"), "{story}");
    assert_eq!(story.matches("p2 cannot").count(), 3, "{story}");
}

#[test]
fn the_refusals_flag_applies_to_lab_sources_but_not_to_built_in_protocols() {
    let template = command("lab new saga-orchestrated").exits(0).out;
    let forgets = template.replace("    force refused(n)\n    goto REFUSED\n", "    goto IDLE\n");
    let check = format!("lab {DUPLICATE} --refusals 1 -");
    let check: Vec<&str> = check.split(' ').collect();
    say_with(&check, &template).exits(0);
    say_with(&check, &forgets).finds("S1");
    command("check 2pc-commit --refusals 1")
        .is_refused_with(&["`refusals` applies only to programs"]);
}

#[test]
fn a_program_is_told_in_its_own_language_to_declare_a_step_retriable() {
    let example = Task::numbered(11).unwrap().answer(Language::Python);
    let project = |name, declaration: &str| {
        let edits = [
            ("judge=", format!("{declaration}judge=")),
            (
                r#"self.save_and_reply("refused", "REFUSED", step)"#,
                "self.perform(work, step)".into(),
            ),
        ];
        Project::new(name, Language::Python, &edited(example, &edits))
    };

    let out = project("retries", "").run("check --participants 1").exits(1).out;
    assert!(out.contains("pass `retriable=[0]` to `serve`"), "{out}");
    project("retriable", "retriable=[0], ").run("check --participants 1 --crashes 0").exits(0);
}

#[test]
fn a_wrong_assumption_or_retriable_step_in_a_greeting_is_refused() {
    for (field, words) in [
        ("assume='no crashes'", "must be a list"),
        ("assume=['no losses']", "expected one of reliable network, no crashes"),
        ("retriable=2", "must be a list"),
    ] {
        let project =
            Project::example("wrong-assumption", &[("judge=", &format!("{field}, judge="))]);
        project.run("check").is_refused_with(&[words]);
    }
}
