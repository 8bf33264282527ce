//! Compares the inputs that the probe offers with those of seeded random runs. It needs Python.

use coordinator_engine::{explore::SearchSettings, scenario::Draft};
use coordinator_explain::job::{Grader, Requirement};
use serde_json::json;

use super::*;
use crate::{
    Language, LineStatus, Source, Task,
    rules::{self, Marking, body::kind_of, python::Python},
    task::Runs,
};

/// Describes an input and the state that it arrives in, without numbers and keys.
fn kind(role: &Value, variables: &Value, input: &Value) -> String {
    if let Some(log) = input["boot"].as_array() {
        return format!("{role} restarts after {:?}", log.last().map(kind_of));
    }

    let body = &input["body"];
    let mut situation = variables["state"].to_string();
    if role == "shard" {
        // A shard's situation is whether it knows the sender, and who holds which lock on the key.
        let locks = variables["locks"]["$set"].as_array().unwrap().iter();
        let locks = locks.map(|lock| &lock["$tuple"]).filter(|lock| lock[2] == body["key"]);
        let is_open =
            rules::body::plain(&variables["open"]).contains(input["src"].as_str().unwrap_or("-"));
        let held = locks.map(|lock| (lock[1].as_str(), lock[0] == input["src"])).max();
        situation = format!("{is_open} {held:?}");
    }

    let Some(sender) = input["src"].as_str() else {
        let parts = ["start", "timeout", "again", "finished", "outcome"].map(|key| &input[key]);
        return format!("{role} in {situation} gets {}", json!(parts));
    };
    let votes = ["prepared", "aborted"].map(|vote| body["votes"].to_string().contains(vote));
    let parts = json!([body["type"], &sender[..1], body["first"]]);
    let parts = if role == "acceptor" { json!([body["type"], votes]) } else { parts };
    format!("{role} in {situation} gets {parts}")
}

/// Plays random runs with the faults of each of the task's searches, and with failed work if there
/// are any faults. Returns the kinds of input to the processes that a learner writes.
fn simulated(session: &Session, task: &Task) -> BTreeSet<String> {
    let mut requirement = Requirement::default();
    for check in task.checks.iter().filter(|check| !check.baseline && !check.finds) {
        let Some(method) = check.method().unwrap() else { continue };
        if !matches!(method.runs, Runs::All | Runs::Random(_)) || method.settings.budget.unbounded {
            continue;
        }

        let mut settings = SearchSettings::parse("goal=violated(RUNS)").unwrap();
        (settings.budget, settings.timing) = (method.settings.budget, method.settings.timing);
        settings.budget.work_failures = (task.faults().losses > 0).into();
        let mut draft = Draft::of_program(session.program(), check.participants[0]);
        if let Some(script) = &check.script {
            draft = draft.with_script(script).unwrap();
        }
        requirement = requirement.random_runs(settings.of(draft.build().unwrap()), 200, false);
    }

    let mut grader = Grader::new(vec![requirement]).unwrap();
    while !grader.advance(10_000) {}
    assert!(grader.unmet().is_none(), "{:?}", grader.grades()[0].why);

    let written: &[_] = match task.number {
        1 => &["coordinator"],
        4 | 11 | 13 => &["orchestrator"],
        5 => &["shard"],
        10 => &["acceptor"],
        12 | 14 => &["service"],
        15 => &["orchestrator", "service"],
        _ => &["coordinator", "participant"],
    };
    let requests = session.requests().into_iter();
    requests
        .map(|request| serde_json::from_str::<Value>(&request).unwrap())
        .filter(|request| written.iter().any(|role| request["role"] == *role))
        // Every process starts with this input, in the probe too.
        .filter(|request| request["input"] != json!({ "boot": [] }))
        .map(|request| kind(&request["role"], &request["state"], &request["input"]))
        .collect()
}

/// Returns the kinds of input whose reactions the probe judges.
fn offered(session: &Session, task: &Task) -> BTreeSet<String> {
    let sizes = &task.checks.iter().find(|check| check.name == "rules").unwrap().participants;
    let mut probe = Probe::new(session, task.number, &rules::cases(session, sizes).unwrap());

    let mut kinds = BTreeSet::new();
    while let Some(role) = probe.pending.last().map(|search| search.request["role"].clone()) {
        probe.samples = Some(Vec::new());
        probe.advance(session, 100);
        for Sample { step, is_wrong, .. } in probe.samples.take().unwrap() {
            let kind = kind(&role, &step.before.process.variables.value(), &step.input);
            assert!(!is_wrong, "task {}: {kind}", task.number);
            kinds.insert(kind);
        }
    }
    assert!(!probe.is_cut_off, "task {}", task.number);
    kinds
}

fn assert_offers_simulated_inputs(is_chosen: impl Fn(u8) -> bool) {
    let mut missing = Vec::new();
    for task in Task::all().iter().filter(|task| is_chosen(task.number)) {
        let session = Python::start(task.answer(Language::Python)).session(Source::Omitted);
        let simulated = simulated(&session, task);
        assert!(simulated.len() > 3, "task {}: {simulated:?}", task.number);

        let gaps = &simulated - &offered(&session, task);
        missing.extend(gaps.iter().map(|kind| format!("task {}: {kind}", task.number)));
    }
    assert!(missing.is_empty(), "the rules never offer:\n{}", missing.join("\n"));
}

#[test]
fn two_phase_commit_is_offered_every_simulated_input() {
    assert_offers_simulated_inputs(|task| task <= 2);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_later_tasks_are_offered_every_simulated_input() {
    // Tasks 7 to 9 have the answer, the faults and the rules of task 6.
    assert_offers_simulated_inputs(|task| !matches!(task, 1 | 2 | 7..=9));
}

#[test]
fn a_probe_that_is_cut_off_ticks_only_what_it_has_tried() {
    let task = Task::numbered(14).unwrap();
    let session = Python::start(task.answer(Language::Python)).session(Source::Omitted);
    let mut probe = Probe::new(&session, 14, &rules::cases(&session, &[3]).unwrap());
    probe.max_requests = session.calls();
    while !probe.advance(&session, 100) {}
    assert!(probe.is_cut_off && probe.finding.is_none());

    let lines = Marking::new(14, task.checklist().unwrap(), probe.coverage, None).lines();
    let status = |id| lines.iter().find(|marked| marked.line.id == id).unwrap().status;
    assert_eq!(status("run-step"), LineStatus::Holds);
    assert_eq!(status("repeat-reply"), LineStatus::NotReached);
}

#[test]
fn an_error_breaks_the_closing_line_only_if_no_other_asks_for_an_effect() {
    let mut wrong = BTreeSet::new();
    for number in [1, 2, 5, 6, 10, 12, 15] {
        let task = Task::numbered(number).unwrap();
        let session = Python::start(task.answer(Language::Python)).session(Source::Omitted);
        let mut probe = Probe::new(&session, number, &rules::cases(&session, &[2]).unwrap()[..1]);
        probe.samples = Some(Vec::new());
        while !probe.pending.is_empty() {
            let searches = probe.pending.len();
            probe.advance(&session, 40);
            probe.pending.truncate(searches - 1);
        }

        let checklist = task.checklist().unwrap();
        let line = |rule| &checklist.line_of(rule).unwrap().id;
        for Sample { step: Step { before, input, reply }, .. } in probe.samples.unwrap() {
            let allowed = before.recognise(&input);
            let judge = |reply| {
                before.clone().react_with(allowed.as_ref(), &input, reply, Variables::default())
            };
            let (right, error) = (judge(&reply), json!({ "error": "a slip" }));
            let charged = judge(&error).breaches.first().map(|breach| line(breach.rule));
            let first = right.applied.first().map(|rule| line(rule));
            let has_effects = !rules::process::effects_of(&reply).is_empty();
            if has_effects
                && first.is_some()
                && first != charged
                && charged == Some(&checklist.closing.id)
            {
                wrong.insert(format!("task {number}: {first:?}"));
            }
        }
    }
    assert!(wrong.is_empty(), "call `handles` for {wrong:#?}");
}
