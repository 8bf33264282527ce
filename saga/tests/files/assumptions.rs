//! The assumptions file.

use coordinator_saga::{Assumption, Assumptions, TEMPLATES, TaskRole, read};

use crate::{checked_with, template};

#[test]
fn any_name_survives_saving() {
    let mut all = Assumptions::default();
    assert_eq!(Assumptions::parse(&all.to_yaml()), Ok(all.clone()));
    // YAML limits an implicit key to 1,024 characters, including its escapes.
    let long = ["a".repeat(1_100), "\u{1}".repeat(200), "é".repeat(1_023), "é".repeat(500)];
    let odd = ["Pay", "null", "a: b", "x, y]", "<<", "#1", "\"'\\", "é😀", " a ", "*a", "1"];
    for name in odd.into_iter().chain(long.iter().map(String::as_str)) {
        let names = vec![name.to_owned(), "B".into()];
        let compensation = Assumption {
            undoes: names.clone(),
            idempotent: Some(false),
            ..TaskRole::Compensation.into()
        };
        all.set(name, name, compensation);
        all.set(
            "M",
            name,
            Assumption { refusals: names, result_checked: true, ..TaskRole::Pivot.into() },
        );
    }
    assert_eq!(Assumptions::parse(&all.to_yaml()), Ok(all));
}

#[test]
fn saving_the_inferred_assumptions_changes_no_model() {
    for source in TEMPLATES.iter().map(|it| it.source) {
        let inferred = read(source, &Assumptions::default()).unwrap();
        let saved = Assumptions::parse(&Assumptions::of(&inferred).to_yaml()).unwrap();
        let machine = read(source, &saved).unwrap().machines.remove(0);
        assert_eq!(machine.model, inferred.machines[0].model);
        assert!(machine.assumptions.iter().all(|it| !it.is_inferred));
    }
}

#[test]
fn a_wrong_entry_is_explained() {
    for (entry, text) in [
        ("A: undo", "must be one of `step`"),
        ("A: compensation", "needs `undoes`"),
        ("A: {role: step, undoes: B}", "must be `compensation`"),
        ("A: {role: step, idempotant: true}", "did you mean `idempotent`?"),
        ("A: {undoes: B}", "needs the key `role`"),
    ] {
        let error =
            Assumptions::parse(&format!("version: 1\nmachines:\n  M:\n    {entry}")).unwrap_err();
        assert!(error.line == 4 && error.message.contains(text), "{error:?}");
    }
    assert!(Assumptions::parse("version: 2\nmachines:").unwrap_err().message.contains("upgrade"));
    assert!(Assumptions::parse("machines:").is_err());
}

#[test]
fn a_file_with_only_its_version_has_no_assumptions() {
    assert_eq!(Assumptions::parse("version: 1\n"), Ok(Assumptions::default()));
    let misspelt = Assumptions::parse("version: 1\nmachine: {}").unwrap_err();
    assert!(misspelt.line == 2 && misspelt.message.contains("`machine`"), "{misspelt:?}");
}

#[test]
fn a_name_that_matches_nothing_is_reported() {
    let saved = Assumptions::parse(
        "version: 1\nmachines: {Transfer: {Depossit: pivot}, Transfr: {A: step}}",
    );
    let bounds = checked_with(template("seata"), &saved.unwrap()).bounds.join("\n");
    assert!(
        bounds.contains("about `Depossit` are not used") && bounds.contains("mean `Deposit`?"),
        "{bounds}"
    );
    assert!(bounds.contains("no such state machine; did you mean `Transfer`?"), "{bounds}");
}
