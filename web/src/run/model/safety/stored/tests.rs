//! Compares the stored results with live searches.

use std::{rc::Rc, thread};

use coordinator_engine::{registry::ProtocolId, scenario::Scenario};
use coordinator_protocols::protocol::Level;
use coordinator_worker::{
    JobQueue,
    messages::{Figures, request},
};
use yew::Reducible;

use super::*;
use crate::run::{
    model::{
        preset::tests::variant,
        run::Run,
        safety::{Halt, Progress, Row, Session, Update},
        system::{Change, Family, changed},
    },
    opening::default_run,
};

const FILE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/src/run/model/safety/stored.postcard");
const HINT: &str =
    "to regenerate: COORDINATOR_UPDATE=1 cargo test -p coordinator-web every_stored -- --ignored";

/// Returns the run of each variant, both as its name opens it and as Play's choices lead to it.
fn usual_runs() -> Vec<Scenario> {
    let after = |run: &Scenario, change| changed(&Run::of(run), change)?.draft.build().ok();
    let first = coordinator_engine::scenario::first_run();

    let mut runs = Vec::new();
    for family in Family::ALL {
        let start = after(&first, Change::Family(family)).unwrap_or_else(|| first.clone());
        let changes: Vec<_> = match family {
            Family::Isolation => Level::ALL.map(Change::Level).into(),
            _ => family.variants().map(|variant| Change::Variant(variant.id)).collect(),
        };
        runs.extend(changes.into_iter().filter_map(|change| after(&start, change)));
        runs.push(start);
    }
    let variants = ProtocolId::all().flat_map(|protocol| protocol.info().variants);
    runs.extend(variants.filter_map(|variant| default_run(variant.id)));

    let mut distinct = Vec::new();
    for run in runs {
        if !distinct.contains(&run) {
            distinct.push(run);
        }
    }
    distinct
}

fn searched(search: &Search) -> Checked {
    let request = request::Check { link: search.link.clone(), settings: search.settings.clone() };
    JobQueue::replies(request).pop().unwrap().result().unwrap().unwrap()
}

/// Runs the searches that the page needs for a run, as if the user had asked to repeat them.
fn live_results(scenario: &Scenario) -> Results {
    let (run, mut session) = (Run::of(scenario), Rc::<Session>::default());
    let mut results = Vec::new();
    loop {
        let rows = session.report(&run).rows;
        let stored = rows.iter().find_map(|row| row.stored.first().cloned());
        let Some(search) = stored.or_else(|| rows.iter().find_map(Row::search)) else {
            return results;
        };

        // The memory in use depends on the platform, and the speed on the machine.
        let mut checked = Checked { figures: Figures::default(), ..searched(&search) };
        checked.report.bytes = 0;
        results.push((key(&search), checked.clone()));
        session = session.reduce(Update::Finished(search, checked.into()));
    }
}

fn assert_stored(live: &Results) {
    for (key, checked) in live {
        let stored = RESULTS.iter().find(|stored| stored.0 == *key);
        assert_eq!(stored.map(|stored| &stored.1), Some(checked), "{key}; {HINT}");
    }
}

#[test]
#[cfg_attr(playground, ignore = "slow without optimisation")]
fn the_stored_results_of_the_quickest_variants_are_current() {
    for id in ["2pc", "3pc-naive", "saga-orchestrated"] {
        assert_stored(&live_results(&default_run(id).unwrap()));
    }
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn every_stored_result_is_current() {
    let runs = usual_runs();
    let mut live: Results = thread::scope(|scope| {
        let threads: Vec<_> = (runs.chunks(runs.len().div_ceil(4)))
            .map(|runs| scope.spawn(|| runs.iter().flat_map(live_results).collect::<Results>()))
            .collect();
        threads.into_iter().flat_map(|thread| thread.join().unwrap()).collect()
    });
    // Similar results then follow each other, and compress better.
    live.sort_by(|a, b| (&a.1.report.covered, &a.0).cmp(&(&b.1.report.covered, &b.0)));
    live.dedup();

    if std::env::var_os("COORDINATOR_UPDATE").is_some() {
        return std::fs::write(FILE, postcard::to_vec(&live).unwrap()).unwrap();
    }
    assert_stored(&live);
    assert_eq!(RESULTS.len(), live.len(), "a stored result is never used; {HINT}");
}

#[test]
fn no_variant_needs_a_search_at_its_default_size() {
    for run in usual_runs() {
        let rows = Session::default().report(&Run::of(&run)).rows;
        let is_answered = rows.iter().all(|row| row.progress == Progress::Done);
        assert!(is_answered, "{}; {HINT}", run.to_text());
    }
}

#[test]
fn other_options_sizes_and_votes_are_searched() {
    for change in ["mistake: m1", "participants: 4", "votes: yes, no, yes"] {
        let scenario = Scenario::from_text(&format!("protocol: 2pc\n{change}")).unwrap();
        let [safety, _] = Session::default().report(&Run::of(&scenario)).rows;
        assert!(safety.search().is_some() && safety.stored.is_empty(), "{change}");
    }
}

#[test]
fn a_repeated_search_replaces_the_stored_result_of_its_question_only() {
    let run = Run::of(&variant("2pc"));
    let session = Rc::<Session>::default();
    let [safety, _] = session.report(&run).rows;
    let search = safety.stored[0].clone();

    let session = session.reduce(Update::Repeated(safety.stored));
    let [repeating, blocking] = session.report(&run).rows;
    assert_eq!((repeating.search().as_ref(), &repeating.answer), (Some(&search), &None));
    assert!(blocking.answer.is_some() && !blocking.stored.is_empty());

    let stopped = session.clone().reduce(Update::Halted(search.clone(), Halt::Stopped));
    assert_eq!(stopped.report(&run).rows[0].answer, safety.answer);

    let result = result_of(&search).unwrap().clone();
    let [live, _] = session.reduce(Update::Finished(search, result.into())).report(&run).rows;
    assert_eq!((live.answer, live.stored), (safety.answer, vec![]));
}
