use coordinator_core::{
    protocol::WorkOutcome,
    protocols::ProtocolId,
    report::SearchResult,
    scenario::{Draft, entry},
};

use super::*;
use crate::run::model::preset::tests::{make_inconclusive, searched, variant};

fn draft(id: &str, participants: usize) -> Draft {
    Draft { votes: vec![WorkOutcome::Done; participants], ..variant(id).draft() }
}

/// Returns the run of a variant with one participant, whose searches are quick.
fn run(id: &str) -> Rc<Run> {
    Run::of(&draft(id, 1).build().unwrap()).into()
}

/// Returns the search of the first question that needs one.
fn next(session: &Session, run: &Run) -> Option<Search> {
    session.report(run).rows.iter().find_map(Row::search)
}

/// Returns a finished search without a violation, to use as the result of slower searches.
fn pass() -> Checked {
    searched(&next(&Session::default(), &run("2pc")).unwrap())
}

/// Ends the next search with a pass, which `edit` may change.
fn step(session: Rc<Session>, run: &Run, edit: impl Fn(&mut Checked)) -> Rc<Session> {
    let search = next(&session, run).expect("a search is needed");
    let mut checked = pass();
    edit(&mut checked);
    session.reduce(Update::Finished(search, checked.into()))
}

fn finished(run: &Run, result_of: impl Fn(&Search) -> Checked) -> Rc<Session> {
    let mut session = Rc::<Session>::default();
    while let Some(search) = next(&session, run) {
        let checked = result_of(&search);
        session = session.reduce(Update::Finished(search, checked.into()));
        assert!(session.results.len() < MAX_RESULTS);
    }
    session
}

fn answers(session: &Session, run: &Run) -> [Option<Answer>; 2] {
    session.report(run).rows.map(|row| row.answer)
}

#[test]
fn the_smallest_case_answers_first_but_does_not_settle_the_question() {
    let run = Run::of(&variant("2pc"));
    assert_eq!(Session::default().report(&run).rows[1].progress, Progress::Waiting);

    let session = step(Rc::default(), &run, |_| {});
    let [safety, blocking] = session.report(&run).rows;
    assert!(matches!(safety.progress, Progress::Searching(_)));
    assert_eq!(safety.answer.unwrap().smaller_case.as_deref(), Some("2 participants"));
    assert!(matches!(blocking.progress, Progress::Searching(_)));

    let [full, _] = step(session.clone(), &run, |_| {}).report(&run).rows;
    assert_eq!((full.progress, full.answer.unwrap().smaller_case), (Progress::Done, None));

    let [limited, _] = step(session, &run, make_inconclusive).report(&run).rows;
    assert_eq!(limited.progress, Progress::Done);
    assert_eq!(limited.answer.unwrap().smaller_case.as_deref(), Some("2 participants"));
}

#[test]
fn another_system_never_gets_the_old_answers() {
    let first = run("2pc");
    let session = finished(&first, searched);
    let verdicts = answers(&session, &first).map(|answer| answer.unwrap().verdict);
    assert_eq!(verdicts, [CheckVerdict::Pass, CheckVerdict::Fail]);

    let mut mistaken = first.scenario().draft();
    mistaken.options.set(first.scenario().info().option("mistake").unwrap(), 1);
    for other in [run("3pc"), run("2pc-pa"), Run::of(&mistaken.build().unwrap()).into()] {
        assert_eq!(answers(&session, &other), [None, None]);
    }

    let larger = draft("2pc", 2).build().unwrap();
    assert_ne!(session.report(&Run::of(&larger)).rows[0].progress, Progress::Done);

    let [safety, _] = answers(&session, &Run::of(&entry("2pc-log-lost").unwrap().scenario()));
    assert_eq!(safety.unwrap().verdict, CheckVerdict::Fail, "the run overrules the proof");
}

#[test]
fn every_variant_names_its_smaller_case_and_never_passes_without_a_finished_search() {
    let pass = pass();
    let mut limit = pass.clone();
    make_inconclusive(&mut limit);

    for variant in ProtocolId::all().flat_map(|protocol| protocol.info().variants) {
        let largest = (3..=5).rev().find_map(|size| draft(variant.id, size).build().ok());
        let run = Run::of(&largest.unwrap());
        // Some runs show a problem themselves, whatever the searches find.
        let answers_with = |result: &Checked| {
            let all = answers(&finished(&run, |_| result.clone()), &run).map(Option::unwrap);
            all.into_iter().filter(|answer| answer.verdict != CheckVerdict::Fail)
        };

        for answer in answers_with(&pass) {
            let is_full =
                answer.statement.starts_with(&format!("With {} ", run.scenario().votes.len()));
            assert!(is_full || answer.smaller_case.is_some(), "{}: {answer:?}", variant.id);
        }
        for answer in answers_with(&limit) {
            assert_eq!(answer.verdict, CheckVerdict::Inconclusive, "{}", variant.id);
        }
    }
}

#[test]
fn a_stopped_or_failed_search_answers_nothing_and_waits_for_the_user() {
    let first = run("2pc");
    let new = Rc::<Session>::default;
    let search = next(&new(), &first).unwrap();
    let sessions = [
        new().reduce(Update::Halted(search.clone(), Halt::Stopped)),
        new().reduce(Update::Halted(search.clone(), Halt::Failed("no worker".into()))),
        step(new(), &first, |checked| checked.report.result = SearchResult::Stopped),
    ];

    for session in sessions {
        assert_eq!((next(&session, &first), answers(&session, &first)), (None, [None, None]));
        assert!(next(&session, &run("3pc")).is_some());
        assert_eq!(
            next(&session.reduce(Update::Resumed(Question::Safety)), &first).as_ref(),
            Some(&search)
        );
    }
}

#[test]
fn each_question_is_stopped_and_continued_on_its_own() {
    let run = Run::of(&variant("2pc"));
    let searches = |session: &Session| session.report(&run).rows.each_ref().map(Row::search);
    let mut session = step(Rc::default(), &run, |_| {});
    let [safety, blocking] = searches(&session).map(Option::unwrap);

    for search in [safety, blocking.clone()] {
        session = session.reduce(Update::Halted(search, Halt::Stopped));
    }
    assert_eq!(searches(&session), [None, None]);

    let session = session.reduce(Update::Resumed(Question::Blocking));
    assert_eq!(searches(&session), [None, Some(blocking)]);
}
