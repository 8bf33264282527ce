//! Local work that is refused, and then succeeds when it is performed again.

use super::{
    Project,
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
