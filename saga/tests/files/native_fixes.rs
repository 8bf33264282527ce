//! Applies the fixes to random saga files.

use std::collections::BTreeSet;

use coordinator_saga::workflow::FindingKind;
use serde_json::{Value, json};

use crate::{
    Random, checked,
    fixes::{fixed, layouts::yaml},
};

pub(crate) fn random_saga(random: &mut Random) -> Value {
    let mut saga = json!({ "version": 1, "steps": {} });
    let mut maybe = |target: &mut Value, key: &str, values: &[Value]| {
        if let Some(value) = values.get(random.below(2 * values.len())) {
            target[key] = value.clone();
        }
    };
    let policies = [json!({ "timeout": "1s" }), json!({ "timeout": 5, "retries": 1 })];
    let stops = ["started", "completed", "none"].map(|it| json!({ "compensate": it }));
    maybe(&mut saga, "defaults", &policies);
    maybe(&mut saga, "compensate", &[json!("started"), json!("completed")]);
    maybe(&mut saga, "handover", &[json!("Alert")]);
    maybe(&mut saga, "cancellation", &stops);
    maybe(&mut saga, "deadline", &[json!("1h"), json!({ "after": "1h", "compensate": "none" })]);
    for (name, after) in [("A", json!([])), ("B", json!([])), ("C", json!("A"))] {
        let mut step = json!({});
        maybe(&mut step, "after", &[after]);
        maybe(&mut step, "retries", &[json!(1), json!("forever")]);
        maybe(&mut step, "idempotent", &[json!(true), json!(false)]);
        maybe(&mut step, "compensation", &[json!({ "name": format!("Undo{name}") })]);
        saga["steps"][name] = step;
    }
    for (key, value) in [("pivot", true), ("effect", false)] {
        if let Some(step) = saga["steps"].get_mut(random.pick(&["A", "B", "C", "none"]))
            && step.get("pivot").is_none()
        {
            step.as_object_mut().unwrap().remove("compensation");
            step[key] = value.into();
        }
    }
    saga
}

#[test]
fn the_fixes_leave_only_the_defects_that_a_service_must_fix() {
    let (mut random, mut kinds) = (Random(30), BTreeSet::new());
    for round in 0..24 {
        let saga = random_saga(&mut random);
        let source = if round % 2 == 0 { saga.to_string() } else { yaml(&saga, "") };
        kinds.extend(checked(&source).defects.iter().map(|it| it.kind));
        let result = fixed(&source);
        assert_eq!(result.source.matches("forever").count(), source.matches("forever").count());
        let left = &result.review.machines[0].defects;
        assert!(
            left.iter().all(|it| it.kind == FindingKind::NotIdempotent),
            "{}\n{left:#?}",
            result.source
        );
    }
    assert!(kinds.len() >= 8, "{kinds:?}");
}

#[test]
fn an_invented_task_is_left_to_the_user() {
    let result =
        fixed("version: 1\ndefaults: { timeout: 1s, retries: 1 }\nsteps:\n  Pay: # first\n");
    assert_eq!(
        result.source,
        "version: 1\ndefaults: { timeout: 1s, retries: 1 }\nhandover: AlertOperator\nsteps:\n  \
         Pay: { compensation: UndoPay } # first\n"
    );
    let steps: Vec<_> = result.applied.iter().filter_map(|it| it.remaining.as_deref()).collect();
    assert!(
        steps[0].starts_with("Implement UndoPay")
            && steps[1].starts_with("Implement AlertOperator"),
        "{steps:?}"
    );
}
