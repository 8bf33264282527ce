//! Which log writes are needed: a search finds the savings that the literature gives to each presumption.
#![cfg(not(playground))]

use coordinator_engine::{
    explore::{
        Budget, Query,
        writes::{Need, Unjudged, WriteSearch},
    },
    program::Program,
    scenario::Draft,
};
use coordinator_lab::TEMPLATES;
use coordinator_tests::every_vote;

fn source(id: &str) -> &'static str {
    TEMPLATES.iter().find(|template| template.id == id).expect("it is a template").source
}

/// Each write with what was found of it, under one crash and one recovery: `force abort: unneeded`.
fn judged(source: &str) -> Result<Vec<String>, Unjudged> {
    let program = Program::parse(source).expect("it is a program");
    let scenario = Draft::of_program(&program, 2).build().expect("it is valid");
    let budget = Budget { crashes: 1, recoveries: 1, ..Budget::default() };
    let query = |scenario| Query::new(scenario).with_budget(budget);
    let queries: Vec<Query> = every_vote(&scenario).into_iter().map(query).collect();
    let mut search = WriteSearch::new(&queries)?;
    while !search.advance(100_000)? {}
    let told = search.writes().iter().map(|(write, need)| {
        let need = match need {
            Need::Unreached => "unreached".into(),
            Need::Unneeded => "unneeded".into(),
            Need::Lazy => "lazy".into(),
            Need::Needed(run) => run.property.expect("it violates one").to_owned(),
            Need::Unknown => "unknown".into(),
        };
        format!("{} {}: {need}", if write.forced { "force" } else { "append" }, write.record)
    });
    Ok(told.collect())
}

/// R* 3: nothing has to be written of an abort. With presumed nothing as well, a coordinator that knows nothing of a
/// transaction answers ABORT.
#[test]
fn an_abort_needs_no_record_if_it_is_presumed() {
    assert_eq!(
        judged(source("2pc")).as_deref(),
        Ok(&[
            "force commit: AC1".to_owned(),
            "force abort: unneeded".into(),
            "append end: unneeded".into(),
            "force prepare: AC1".into(),
            "force commit: AC1".into(),
            "force abort: unneeded".into(),
        ][..])
    );
}

/// R* 4: participants need not write of a commit, but have to of an abort, and the coordinator before it asks.
#[test]
fn a_commit_needs_no_record_at_participants_if_it_is_presumed() {
    assert_eq!(
        judged(source("2pc-pc")).as_deref(),
        Ok(&[
            "force collecting: AC1".to_owned(),
            "force commit: AC1".into(),
            "append end: unneeded".into(),
            "force prepare: AC1".into(),
            "append commit: unneeded".into(),
            "force abort: AC1".into(),
        ][..])
    );
}

/// A coordinator that presumes nothing has to know that it asked: else participants in doubt wait forever, although no
/// promise is broken.
#[test]
fn a_log_write_counts_as_needed_if_removing_it_violates_termination() {
    let changes = [
        ("records {\n", "records {\n  begin: begin\n"),
        ("  on start in INITIAL {\n", "  on start in INITIAL {\n    force begin\n"),
        ("in ABORT, INITIAL, END { send ABORT", "in ABORT, END { send ABORT"),
        ("log has abort {\n    silent", "log has abort or log has begin {\n    silent"),
    ];
    let silent = changes.iter().fold(source("2pc").to_owned(), |text, (old, new)| {
        assert!(text.contains(old), "the template has no `{old}` any more");
        text.replacen(old, new, 1)
    });
    let judged = judged(&silent).expect("it violates nothing");
    assert_eq!(judged[0], "force begin: AC5", "{judged:?}");
}

#[test]
fn log_writes_are_not_judged_in_a_program_that_already_violates_a_property() {
    let hasty = source("2pc").replace(
        "    force prepare\n    send YES to coordinator\n",
        "    send YES to coordinator\n    force prepare\n",
    );
    assert!(matches!(judged(&hasty), Err(Unjudged::Violated(run)) if run.property == Some("AC1")));
}
