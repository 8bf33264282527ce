use super::*;

fn names(words: &[&str]) -> Result<Vec<&'static str>> {
    chosen(words).map(|selection| selection.into_keys().collect())
}

#[test]
fn the_gate_has_the_quick_steps_and_all_others_but_those_on_request() {
    let quick = ["browser", "fmt", "journeys", "native", "preview", "programs", "tidy"];
    assert_eq!(names(&[]).unwrap(), quick);

    let gate = names(&["--all"]).unwrap();
    let left_out: Vec<_> = STEPS.iter().map(|it| it.name).filter(|it| !gate.contains(it)).collect();
    assert_eq!(left_out, ["play", "sweeps"]);
    assert_eq!(names(&["sweeps", "--all", "play"]).unwrap().len(), STEPS.len());
}

#[test]
fn steps_are_chosen_by_name_with_their_prerequisites() {
    assert_eq!(names(&["e2e", "fmt"]).unwrap(), ["e2e", "fmt", "js", "page"]);

    let error = |words: &[&str]| names(words).unwrap_err().to_string();
    assert!(error(&["fmt", "--changed"]).ends_with("nor steps"));
    assert!(error(&["--changed", "--all"]).ends_with("nor steps"));
    assert!(error(&["fmt", "format"]).starts_with("`format` is not a step; the steps are: fmt"));
}

#[test]
fn the_set_up_for_test_installs_exactly_the_tools_of_the_quick_steps() {
    let steps = STEPS.iter().filter(|step| step.tier == Tier::Quick);
    let needed: Vec<_> = steps.flat_map(|step| step.needs).copied().collect();
    assert_eq!(args::purposes(&["--for=test"]).unwrap(), needed);
}

/// A step that waited for a later one could wait forever.
#[test]
fn each_step_has_its_own_name_and_follows_those_that_it_waits_for() {
    assert!(STEPS.is_sorted_by_key(|step| step.tier));
    for (index, step) in STEPS.iter().enumerate() {
        let is_earlier = |name: &&str| STEPS[..index].iter().any(|it| it.name == *name);
        assert!(step.after.iter().all(is_earlier) && !is_earlier(&step.name), "{}", step.name);
    }
}
