//! Changes the states of a Seata state machine.

use coordinator_workflow::TaskId;

use super::{Branch, Diagnosis, Remedy, TRIGGER, result_of};
use crate::{
    edit::{Case, Change},
    encoding::source_name,
    seata::failures::{EXCEPTION, RUNTIME, THROWABLE, is_transport},
    seata::parse::state_type,
    yaml::{
        Entry, Node,
        tree::{list, literal, map, string},
    },
};

/// Changes a state machine for a finding. The exports of the designers are left alone, because they
/// also hold a drawing.
pub(crate) fn edit(root: &mut Node, case: &Case<'_>) -> Option<Change> {
    // Each finding has only one change to try.
    if case.attempt > 0 {
        return None;
    }

    let state = case.finding.state?;
    let states = root.get_mut("States")?;
    let is_drawn =
        |entry: &Entry| entry.value.get("style").is_some() || entry.value.get("edge").is_some();
    if states.as_mapping()?.iter().any(is_drawn) {
        return None;
    }

    let name = source_name(case.workflow, state);
    let rows = case.rows.iter().filter(|row| row.task == name);
    let refusals: Vec<&str> =
        rows.flat_map(|row| &row.assumption.refusals).map(String::as_str).collect();

    Some(match Diagnosis::new(case.workflow, case.finding).remedy(state) {
        Remedy::Manual(_) => return None,
        Remedy::Retry => {
            let rules = states.get_mut(name)?.get_or_set("Retry", list([]), &["Catch", "Next"])?;
            let classes = ("Exceptions", list([string(THROWABLE)]));
            rules.items_mut()?.push(map([classes, ("MaxAttempts", literal("3"))]));
            Change::new(format!("Retry {name}"))
                .leaving(format!("Alert a person if {name} uses up its retries"))
        }
        Remedy::Await => {
            states.get_mut(name)?.remove("IsAsync")?;
            Change::new(format!("Wait for the result of {name}"))
        }
        Remedy::UnknownStatus(_) => {
            order_status(states.get_mut(name)?, &refusals)?;
            Change::new(format!("Compensate {name} after any exception that is not a refusal"))
        }
        Remedy::NegativeStatus => {
            let entries = states.get_mut(name)?.get_mut("Status")?;
            let negative = negation(&results(entries));
            entries.set(&negative, string("FA"));
            let step = format!("Check that {name} has changed nothing when its result is negative");
            Change::new(format!("Give a negative result of {name} the status FA")).leaving(step)
        }
        Remedy::Catch(handler) => {
            let trigger = trigger(states)?;
            catch(states.get_mut(name)?, handler, &trigger, &refusals)?;
            Change::new(format!("Roll back when {name} fails"))
        }
        Remedy::Branch(choice, branch) => {
            redirect(states, choice, &branch)?;
            Change::new(format!("Roll back when {choice} gives up"))
        }
        Remedy::TestResult(task) => {
            test_result(states, case, name, task)?;
            Change::new(format!("Roll back unless the result of {name} is a success"))
        }
    })
}

fn of_type<'a>(states: &'a Node, kind: &'a str) -> impl Iterator<Item = &'a Entry> {
    states.entries().iter().filter(move |entry| state_type(&entry.value) == Some(kind))
}

/// Returns `stem`, with a number if a mapping has that key.
fn unused_key(mapping: &Node, stem: &str) -> Option<String> {
    let count = mapping.as_mapping()?.len() + 1;
    let mut names =
        (1..=count).map(|number| if number == 1 { stem.into() } else { format!("{stem}{number}") });
    names.find(|name| mapping.get(name).is_none())
}

/// Returns the name of a state of a type that has no other keys, and adds one if there is none.
fn ending(states: &mut Node, kind: &str, stem: &str) -> Option<String> {
    if let Some(existing) = of_type(states, kind).next() {
        return Some(existing.key.clone());
    }

    let name = unused_key(states, stem)?;
    states.set(&name, map([("Type", string(kind))]));
    Some(name)
}

/// Returns the name of a trigger, and adds one if there is none.
fn trigger(states: &mut Node) -> Option<String> {
    if let Some(existing) = of_type(states, "CompensationTrigger").next() {
        return Some(existing.key.clone());
    }

    let name = ending(states, "CompensationTrigger", TRIGGER)?;
    let failed = ending(states, "Fail", "Failed")?;
    states.get_mut(&name)?.set("Next", string(&failed));
    Some(name)
}

fn exception(key: &str) -> Option<&str> {
    key.strip_circumfix("$Exception{", '}')
}

/// Returns the conditions on results in a status map, and whether each means a success.
fn results(status: &Node) -> Vec<(String, bool)> {
    let entries = status.entries().iter().filter(|entry| exception(&entry.key).is_none());
    entries.map(|entry| (entry.key.clone(), entry.value.as_str() == Some("SU"))).collect()
}

/// Returns the condition that a result meets none of the conditions of a status map.
fn negation(results: &[(String, bool)]) -> String {
    match results {
        [(only, _)] if only.trim() == "#root == true" => "#root == false".into(),
        all => all.iter().map(|(test, _)| format!("!({test})")).collect::<Vec<_>>().join(" && "),
    }
}

/// Gives the refusals the status `FA` and every other exception `UN`, before any entry for results
/// is tried.
fn order_status(task: &mut Node, refusals: &[&str]) -> Option<()> {
    let status = task.get_or_set("Status", map([]), &["Retry", "Catch", "Next"])?;
    // Seata fails a call whose result no entry matches.
    if status.as_mapping()?.is_empty() {
        status.set("true", string("SU"));
    }

    let is_refusal = |class: &str| {
        let is_general = [THROWABLE, EXCEPTION, RUNTIME].contains(&class);
        let is_technical =
            is_transport(class) || class.contains("Timeout") || class.contains("Connect");
        refusals.contains(&class) || !(is_general || is_technical)
    };
    let mut first: Vec<&str> = refusals.to_vec();
    let old = status.clone();
    for entry in old.as_mapping()?.iter().filter(|entry| entry.value.as_str() == Some("FA")) {
        match exception(&entry.key) {
            Some(class) if is_refusal(class) => {
                first.extend((!first.contains(&class)).then_some(class));
            }
            Some(_) => status.set(&entry.key, string("UN")),
            None => {}
        }
    }

    for (class, value) in first.into_iter().map(|class| (class, "FA")).chain([(THROWABLE, "UN")]) {
        let key = format!("$Exception{{{class}}}");
        let entries = status.as_mapping()?;
        let is_limit = |entry: &Entry| match exception(&entry.key) {
            Some(other) => class != THROWABLE && [THROWABLE, EXCEPTION, RUNTIME].contains(&other),
            None => true,
        };
        let limit = entries.iter().position(is_limit).unwrap_or(entries.len());
        if entries[..limit].iter().any(|entry| entry.key == key) {
            status.set(&key, string(value));
        } else {
            status.insert(limit, &key, string(value));
        }
    }
    Some(())
}

/// Leads the exceptions that `handler` gets, or else the uncaught ones, to the trigger.
fn catch(task: &mut Node, handler: Option<&str>, trigger: &str, refusals: &[&str]) -> Option<()> {
    // The trigger would otherwise compensate a refused call.
    if !refusals.is_empty() {
        order_status(task, refusals)?;
    }

    let rules = task.get_or_set("Catch", list([]), &["Next"])?.items_mut()?;
    if handler.is_none() {
        rules.push(map([("Exceptions", list([string(THROWABLE)])), ("Next", string(trigger))]));
    }
    rules
        .iter_mut()
        .filter(|rule| rule.str("Next") == handler)
        .for_each(|rule| rule.set("Next", string(trigger)));
    Some(())
}

fn redirect(states: &mut Node, choice: &str, branch: &Branch<'_>) -> Option<()> {
    let trigger = trigger(states)?;
    let successes: Vec<String> =
        of_type(states, "Succeed").map(|entry| entry.key.clone()).collect();
    let is_meant = |next: Option<&str>| match branch {
        Branch::Missing => next.is_none_or(|target| target.trim().is_empty()),
        Branch::To(name) => next == Some(name),
        Branch::GivingUp => successes.iter().any(|success| next == Some(success)),
    };

    let state = states.get_mut(choice)?;
    if is_meant(state.str("Default")) {
        state.set("Default", string(&trigger));
    }
    let rules = state.get_mut("Choices")?.items_mut()?.iter_mut();
    rules
        .filter(|rule| is_meant(rule.str("Next")))
        .for_each(|rule| rule.set("Next", string(&trigger)));
    Some(())
}

/// Adds a choice after a task, which continues only if the result has the status `SU`.
fn test_result(states: &mut Node, case: &Case<'_>, name: &str, id: TaskId) -> Option<()> {
    let trigger = trigger(states)?;
    let choice = unused_key(states, &format!("Check{name}"))?;
    let next =
        states.get(name)?.str("Next").filter(|next| !next.trim().is_empty()).map(String::from);
    let next = next.or_else(|| ending(states, "Succeed", "Succeeded"))?;

    let (source, success) = result_of(case.workflow, id);
    let task = states.get_mut(name)?;
    let output = task.get_or_set("Output", map([]), &["Status", "Retry", "Catch", "Next"])?;
    let known = output.as_mapping()?.iter().find(|entry| entry.value.as_str() == Some(&source));
    let stem = name.replace(|c: char| !c.is_ascii_alphanumeric(), "") + "Result";
    let variable = known.map(|entry| entry.key.clone()).or_else(|| unused_key(output, &stem))?;
    output.set(&variable, string(&source));
    task.set("Next", string(&choice));

    let mut tests = match task.get("Status") {
        Some(status_map) if source == "$.#root" => results(status_map),
        _ => Vec::new(),
    };
    let last_success = tests.iter().rposition(|(_, is_success)| *is_success);
    tests.truncate(last_success.map_or(0, |last| last + 1));
    if tests.is_empty() {
        tests.push((format!("#root == {success}"), true));
    }

    let rule = |(test, is_success): &(String, bool)| {
        // Without `#root`, a condition may read the result by the name of a property.
        let expression = (test.contains("#root") || test == "true")
            .then(|| test.replace("#root", &format!("[{variable}]")))?;
        Some(map([
            ("Expression", string(&expression)),
            ("Next", string(if *is_success { &next } else { &trigger })),
        ]))
    };
    let rules = list(tests.iter().map(rule).collect::<Option<Vec<_>>>()?);
    let state =
        map([("Type", string("Choice")), ("Choices", rules), ("Default", string(&trigger))]);

    let place = states.as_mapping()?.iter().position(|entry| entry.key == name)?;
    states.insert(place + 1, &choice, state);
    Some(())
}
