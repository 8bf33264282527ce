//! A verdict must not depend on how a program is written, if its behaviour is the same.
//!
//! The simulator and the search share one monitor, so comparing them cannot show a fault in it.
//! These tests compare programs instead: a template with a planted bug, and other spellings of it.
//! `SPELLINGS_SEED` selects another sample.

mod bugs;
mod outline;
mod rewrites;

use coordinator_engine::{
    explore::{Check, Exploration, SearchSettings},
    program::Program,
    scenario::Draft,
};
use coordinator_explain::report::{CheckReport, PropertyResult};
use coordinator_lab::TEMPLATES;

use crate::{random::Random, setting};
use bugs::Bug;
use outline::Outline;
use rewrites::Spelling;

/// The budgets in which a bug is sought, the smallest first.
const FAULTS: &[&str] = &["crashes=0", "crashes=0&losses=1", "crashes=0&duplicates=1", RESTART];
const RIVALS: &[&str] = &["crashes=0&rivals=1", "crashes=1&recoveries=1&rivals=1"];
const RESTART: &str = "crashes=1&recoveries=1";
const STATES: u32 = 150_000;

/// The ids of the properties for which a check had each result.
struct Results {
    violated: Vec<String>,
    holding: Vec<String>,
}

/// Returns `None` if the program does not compile.
fn check(program: &Outline, budget: &str) -> Option<Results> {
    let program = Program::parse(&program.to_string()).ok()?;
    let scenario = Draft::of_program(&program, 2).build().expect("the size is valid");
    let mut query = SearchSettings::parse(&format!("{budget}&votes=all&goal=violated"))
        .expect("the settings are valid")
        .of(scenario);
    query.settings.states = Some(STATES);

    let mut check = Check::new(&query).expect("the query is valid");
    check.finish();
    let rows = CheckReport::new(&check).expect("the check has ended").properties;
    let ids =
        |result| rows.iter().filter(|it| it.result == result).map(|it| it.id.clone()).collect();
    Some(Results { violated: ids(PropertyResult::Violated), holding: ids(PropertyResult::Holds) })
}

/// Returns the templates that have no planted bug of their own.
fn templates() -> Vec<(&'static str, Outline)> {
    let correct = TEMPLATES.iter().filter(|template| !template.id.ends_with("-bug"));
    let mut all: Vec<_> = correct.map(|it| (it.id, Outline::parse(it.source))).collect();
    for (_, template) in &mut all {
        rewrites::ignore_last_record(template);
    }
    all
}

/// A process enters its new state only after its last record. An extra record therefore lets the
/// votes arrive before a commit, and the coordinator forget before a participant has decided.
fn may_lose(spelling: Spelling, property: &str) -> bool {
    (spelling, property) == (Spelling::ExtraRecord, "AC3")
}

/// See [`may_lose`]. An explicit boot needs a record, which ends a saga's exemption from S5.
fn may_gain(spelling: Spelling, property: &str) -> bool {
    matches!(
        (spelling, property),
        (Spelling::ExtraRecord, "FORGET") | (Spelling::ExplicitBoot, "S5")
    )
}

/// Returns the spellings that lose a violation, or `None` if no budget exposes the bug.
fn losses(bug: &Bug, budgets: &[&str]) -> Option<Vec<String>> {
    let (budget, original) = budgets.iter().find_map(|budget| {
        let results = check(&bug.program, budget)?;
        (!results.violated.is_empty()).then_some((budget, results))
    })?;

    let mut found = Vec::new();
    for spelling in Spelling::ALL {
        let respelt = spelling.of(&bug.program);
        if respelt.to_string() == bug.program.to_string() {
            continue;
        }

        let results = check(&respelt, budget).unwrap_or_else(|| panic!("invalid:{respelt}"));
        for id in &original.violated {
            if results.holding.contains(id) && !may_lose(spelling, id) {
                found.push(format!("{} with {budget}: {spelling:?} loses {id}", bug.description));
            }
        }
    }
    Some(found)
}

/// Compares the spellings of random bugs, until `count` have been exposed or none is left.
fn assert_no_violation_is_lost(plant: fn(&Outline) -> Vec<Bug>, budgets: &[&str], count: usize) {
    let mut waiting = Vec::new();
    for (id, template) in templates() {
        waiting.extend(plant(&template).into_iter().map(|bug| (id, bug)));
    }

    let mut random = Random(setting("SPELLINGS_SEED", 1));
    let (mut exposed, mut lost) = (0, Vec::new());
    while exposed < count
        && let Some(place) = random.pick(0..waiting.len())
    {
        let (id, bug) = waiting.swap_remove(place);
        if let Some(found) = losses(&bug, budgets) {
            exposed += 1;
            lost.extend(found.into_iter().map(|it| format!("{id}: {it}")));
        }
    }

    println!("{exposed} bugs were exposed and respelt");
    assert!(exposed >= count.min(10), "only {exposed} bugs were exposed");
    assert!(lost.is_empty(), "{}", lost.join("\n"));
}

fn assert_templates_stay_correct(budgets: &[&str]) {
    let mut gained = Vec::new();
    for (id, template) in templates() {
        for budget in budgets {
            let original = check(&template, budget).expect("a template compiles");
            for spelling in Spelling::ALL {
                let respelt = check(&spelling.of(&template), budget).expect("it compiles");
                let new = respelt.violated.iter().filter(|it| original.holding.contains(it));
                let wrong = new.filter(|it| !may_gain(spelling, it));
                gained
                    .extend(wrong.map(|it| format!("{id} with {budget}: {spelling:?} gains {it}")));
            }
        }
    }
    assert!(gained.is_empty(), "{}", gained.join("\n"));
}

#[test]
fn equivalent_rewrites_keep_the_violations_of_a_sample_of_planted_bugs() {
    assert_no_violation_is_lost(bugs::in_code, FAULTS, 10);
}

#[test]
fn equivalent_rewrites_keep_the_violations_of_a_sample_of_planted_locking_bugs() {
    assert_no_violation_is_lost(bugs::in_locks, RIVALS, 4);
}

#[test]
fn an_equivalent_rewrite_of_a_template_stays_correct_without_faults() {
    assert_templates_stay_correct(&RIVALS[..1]);
}

#[test]
#[ignore = "sweep: `cargo test -- --ignored large_sweep` runs it"]
fn large_sweep_finds_that_equivalent_rewrites_keep_every_planted_bug() {
    assert_no_violation_is_lost(bugs::in_code, FAULTS, usize::MAX);
}

#[test]
#[ignore = "sweep: `cargo test -- --ignored large_sweep` runs it"]
fn large_sweep_finds_that_equivalent_rewrites_keep_lock_bugs_and_keep_templates_correct() {
    assert_no_violation_is_lost(bugs::in_locks, RIVALS, usize::MAX);
    assert_templates_stay_correct(&[FAULTS, RIVALS].concat());
}
