//! Reduces the command line's reports to facts about their input.
//!
//! Exit statuses, overall verdicts and prose are left out, because they may change while a file keeps its meaning.

use std::process::Command;

use coordinator_engine::{
    scenario::{Link, Scenario},
    simulate::{design_scenario, simulate},
};
use serde_json::{Value, json};

use crate::releases::Release;

/// Runs a command in a release's directory, and returns its JSON.
pub(crate) fn report(release: &Release, words: &[&str]) -> Value {
    let mut command = Command::new(env!("CARGO_BIN_EXE_coordinator"));
    command.current_dir(release.path("")).env_remove("COORDINATOR_BASE_URL");
    let output = command.args(words).output().unwrap();

    let error = String::from_utf8_lossy(&output.stderr);
    let report = serde_json::from_slice(&output.stdout);
    report.unwrap_or_else(|_| panic!("{}: {words:?}: {error}", release.commit))
}

/// Returns the length and the digest of a run.
pub(crate) fn run(release: &Release, input: &[&str]) -> Value {
    let report = report(release, &[&["run", "--json"], input].concat());
    unless_refused(&report, || trace(&linked(&report["link"])))
}

/// Returns a design's run without faults, and which of its rules a short search breaks.
pub(crate) fn design(release: &Release, file: &str) -> Value {
    let report = report(release, &["design", "check", "--json", "--states=5000", file]);
    unless_refused(&report, || {
        let run = design_scenario(linked(&report["run"]["link"]).design().unwrap());
        let rule =
            |it: &Value| json!({ "name": it["name"], "is_broken": it["result"] == "broken" });
        json!({ "run": trace(&run), "rules": items(&report["rules"]).map(rule).collect::<Value>() })
    })
}

/// Returns the roles, findings and applied acceptances of each machine in a definition or a recording.
pub(crate) fn saga(release: &Release, input: &[&str]) -> Value {
    let check = ["saga", "check", "--json", "--step-failures=1", "--compensation-failures=1"];
    let report = report(release, &[&check, input].concat());
    // The report of a folder lists its files.
    let files = items(&report["files"]).chain([&report]);
    unless_refused(&report, || files.flat_map(|it| items(&it["machines"])).map(machine).collect())
}

/// Returns the content of a recording. One of an older kit must also ask for a new recording, which is not its content.
pub(crate) fn recording(release: &Release, file: &str) -> Value {
    let mut content = saga(release, &["--exec", "--", "cat", file]);
    let text = release.text(file);
    let is_older = ["1", "2"].iter().any(|it| text.contains(&format!(r#"{{"saga-code":{it},"#)));
    if is_older && let Some(Value::Array(gaps)) = content.pointer_mut("/0/gaps") {
        let request = gaps.iter().position(|line| line == 0);
        gaps.remove(request.unwrap_or_else(|| panic!("{file} has no gap about its kit")));
    }
    content
}

/// Returns a report's error, if it has one. A recording may hold nothing but the error of its kit.
fn unless_refused(report: &Value, content: impl FnOnce() -> Value) -> Value {
    report.get("error").map_or_else(content, |error| json!({ "error": error }))
}

fn linked(link: &Value) -> Scenario {
    Link::parse(link.as_str().unwrap()).unwrap().scenario
}

fn trace(scenario: &Scenario) -> Value {
    let trace = simulate(scenario);
    json!({ "steps": trace.len(), "digest": format!("{:08x}", trace.digest()) })
}

fn machine(machine: &Value) -> Value {
    let list = |field: &str, fact: fn(&Value) -> Value| -> Value {
        let mut facts: Vec<_> = items(&machine[field]).map(fact).collect();
        facts.sort_by_key(Value::to_string);
        facts.into()
    };

    json!({
        "name": machine["name"],
        "roles": list("assumptions", role),
        "questions": list("questions", |it| it["claim"].clone()),
        "defects": list("defects", finding),
        "requirements": list("requirements", finding),
        "gaps": list("gaps", |it| it["line"].clone()),
        "accepted": list("accepted", |it| json!([finding(&it["finding"]), acceptance(it)])),
        "accepted_caveats": list("accepted_caveats", |it| json!([finding(it), acceptance(it)])),
    })
}

fn role(row: &Value) -> Value {
    let fields = ["role", "undoes", "idempotent", "refusals", "result_checked"];
    json!([row["task"], fields.map(|field| &row["assumption"][field])])
}

fn finding(finding: &Value) -> Value {
    json!([finding["kind"], finding["line"]])
}

fn acceptance(accepted: &Value) -> Value {
    json!(["tasks", "field", "reason"].map(|field| &accepted["acceptance"][field]))
}

/// Returns the elements of an array. A report may omit one that is empty.
fn items(array: &Value) -> impl Iterator<Item = &Value> {
    array.as_array().into_iter().flatten()
}
