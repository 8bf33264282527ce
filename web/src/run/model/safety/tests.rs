use std::sync::LazyLock;

use coordinator_checker::CheckVerdict;
use coordinator_engine::{
    explore::SearchSettings,
    registry::ProtocolId,
    scenario::{Draft, Link, entry},
};
use coordinator_explain::report::SearchResult;
use coordinator_protocols::protocol::WorkOutcome;
use coordinator_worker::messages::Verdict;

use super::*;
use crate::run::model::preset::{
    ShortAnswer,
    tests::{make_inconclusive, searched, variant},
};

fn draft(id: &str, participants: usize) -> Draft {
    Draft { votes: vec![WorkOutcome::Done; participants], ..variant(id).draft() }
}

/// Returns the run of a variant with one participant, whose searches are quick.
fn run(id: &str) -> Rc<Run> {
    Run::of(&draft(id, 1).build().unwrap()).into()
}

/// Returns the run of a variant with a seed for which no result is stored.
fn unstored(id: &str, participants: usize) -> Run {
    Run::of(&Draft { seed: 2, ..draft(id, participants) }.build().unwrap())
}

/// Returns the search of the first question that needs one.
fn next(session: &Session, run: &Run) -> Option<Search> {
    session.report(run).rows.iter().find_map(Row::search)
}

/// Returns a finished search without a violation, to use as the result of slower searches.
fn pass() -> Checked {
    static PASS: LazyLock<Checked> =
        LazyLock::new(|| searched(&next(&Session::default(), &run("2pc")).unwrap()));
    PASS.clone()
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
fn the_full_check_alone_settles_safety_while_the_other_question_runs() {
    let run = unstored("2pc", 3);
    assert!(Session::default().report(&run).rows.iter().all(|row| row.search().is_some()));

    let [passed, _] = step(Rc::default(), &run, |_| {}).report(&run).rows;
    assert!(passed.progress == Progress::Done && passed.answer.unwrap().is_plain_pass());

    let [limited, _] = step(Rc::default(), &run, make_inconclusive).report(&run).rows;
    assert_eq!(limited.answer.unwrap().verdict, CheckVerdict::Inconclusive);
}

#[test]
fn an_inconclusive_check_offers_smaller_cases_whose_answers_say_that_they_are_smaller() {
    let run = unstored("2pc", 3);
    let answer = |session: &Session| answers(session, &run)[0].clone().unwrap();
    let accept = |session: Rc<Session>, size| {
        let offer = answer(&session).offer.expect("there is a smaller case");
        assert!(offer.sentence().contains(&format!("participants reduced from 3 to {size}")));

        let session = session.reduce(Update::Accepted(offer.search));
        let search = next(&session, &run).unwrap();
        assert_eq!(Link::parse(&search.link).unwrap().scenario.votes.len(), size);
        assert_eq!(search.settings, SearchSettings::full());
        session
    };

    let two = accept(step(Rc::default(), &run, make_inconclusive), 2);
    let passed = answer(&step(two.clone(), &run, |_| {}));
    assert_eq!((passed.short, passed.offer), (ShortAnswer::Yes, None));
    assert_eq!(passed.smaller_case.as_deref(), Some("2 participants"));
    assert!(passed.remarks[0].contains("reduced from 3 to 2"), "{:?}", passed.remarks);

    let one = accept(step(two, &run, make_inconclusive), 1);
    let smallest = answer(&step(one, &run, make_inconclusive));
    assert_eq!((smallest.short, smallest.offer), (ShortAnswer::Inconclusive, None));
}

#[test]
fn a_blind_spot_offers_no_smaller_case() {
    let run = unstored("2pc", 3);
    let session = step(Rc::default(), &run, |it| it.verdict = Some(Verdict::Inconclusive));
    let answer = answers(&session, &run)[0].clone().unwrap();
    assert_eq!((answer.short, answer.offer), (ShortAnswer::Inconclusive, None));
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
        let run = unstored(variant.id, largest.unwrap().votes.len());
        // Some runs show a problem themselves, whatever the searches find.
        let answers_with = |result: &Checked| {
            let all = answers(&finished(&run, |_| result.clone()), &run).map(Option::unwrap);
            all.into_iter().filter(|answer| answer.verdict != CheckVerdict::Fail)
        };

        // The full check names its own sizes.
        for answer in answers_with(&pass).filter(|answer| answer.short == ShortAnswer::No) {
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
        let [safety, _] = session.report(&first).rows;
        assert_eq!((safety.search(), safety.answer), (None, None));
        assert!(next(&session, &run("3pc")).is_some());
        assert_eq!(
            next(&session.reduce(Update::Resumed(Question::Safety)), &first).as_ref(),
            Some(&search)
        );
    }
}

#[test]
fn each_question_is_stopped_and_continued_on_its_own() {
    let run = unstored("2pc", 3);
    let searches = |session: &Session| session.report(&run).rows.each_ref().map(Row::search);
    let mut session = Rc::<Session>::default();
    let [safety, blocking] = searches(&session).map(Option::unwrap);

    for search in [safety, blocking.clone()] {
        session = session.reduce(Update::Halted(search, Halt::Stopped));
    }
    assert_eq!(searches(&session), [None, None]);

    let session = session.reduce(Update::Resumed(Question::Blocking));
    assert_eq!(searches(&session), [None, Some(blocking)]);
}
