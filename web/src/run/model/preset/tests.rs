use coordinator_core::{
    analysis::verdict::Promise,
    explore::{
        QueryLimit,
        fault_matrix::{FaultClass, ROWS},
    },
    job::JobBuilder,
    protocols::ProtocolId,
    report::CellReport,
    scenario::{Draft, LIBRARY, entry},
    story::Ending,
};
use coordinator_worker::messages::Figures;

use super::*;

pub(crate) fn searched(search: &Search) -> Checked {
    let query = search.settings.clone().of(Link::parse(&search.link).unwrap().scenario);
    let report = JobBuilder::from(query).goal_only().start().unwrap().finish();
    Checked::new(report.check, Figures::default(), vec![])
}

/// Asks a question, and lets `edit` change the result of each search.
fn ask_with(question: Question, scenario: Scenario, edit: impl Fn(&mut Checked, usize)) -> Answer {
    let mut preset = Preset { question, scenario, results: vec![] };
    loop {
        match status(&preset) {
            Status::Answered(answer) => return answer,
            Status::Searching(search) => {
                let mut checked = searched(&search);
                edit(&mut checked, preset.results.len());
                preset.results.push(checked);
            }
        }
    }
}

fn ask(question: Question, scenario: Scenario) -> Answer {
    ask_with(question, scenario, |_, _| {})
}

fn draft(id: &str) -> Draft {
    let (protocol, variant) = ProtocolId::variant(id).unwrap();
    Draft { options: protocol.info().options_of(variant), ..Draft::new(protocol, 3) }
}

pub(crate) fn variant(id: &str) -> Scenario {
    draft(id).build().unwrap()
}

pub(crate) fn make_inconclusive(checked: &mut Checked) {
    (checked.report.result, checked.report.limit) = (SearchResult::Limit, Some(QueryLimit::Memory));
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn every_variant_gets_answers_that_agree_with_the_fault_matrix() {
    let variants = ProtocolId::all().flat_map(|protocol| protocol.info().variants);
    for id in variants.map(|it| it.id) {
        let row = ROWS.iter().find(|row| row.variant == id);
        let cells = row.map(|row| FaultClass::ALL.map(|it| CellReport::stored(row, it).unwrap()));
        for question in [Question::Safety, Question::Blocking] {
            let answer = ask(question, variant(id));
            let headline = answer.headline();
            // The fault matrix does not say whether a saga finishes.
            if question == Question::Blocking && variant(id).info().family == ProtocolFamily::Saga {
                assert_eq!(answer.verdict, CheckVerdict::Fail, "{id}: {headline}");
                continue;
            }

            let has_problem = answer.verdict == CheckVerdict::Fail;
            let is_yes = has_problem == (question == Question::Blocking);
            let is_weak =
                question == Question::Safety && Promise::of(&variant(id).setup()).is_some();
            let yes = if is_weak { "Only in part. " } else { "Yes. " };
            assert!(headline.starts_with(if is_yes { yes } else { "No. " }), "{id}: {headline}");
            let shows_problem = |cell: &CellReport| match question {
                Question::Safety => cell.safe == Some(false),
                Question::Blocking => cell.blocking == Some(true),
            };
            let expected = cells.as_ref().map(|cells| cells.iter().any(shows_problem));
            assert!(expected.is_none_or(|it| it == has_problem), "{id}: {headline}");
        }
    }
}

#[test]
#[cfg_attr(playground, ignore)]
fn an_anomaly_of_the_run_counts_even_if_the_searched_case_is_too_small_for_it() {
    let run = entry("kv-read-skew-across-shards").unwrap().scenario();
    let settings =
        SearchSettings { budget: Budget::NONE, goal: Goal::Safety, ..SearchSettings::default() };
    let mut pass = searched(&Search {
        question: Question::Safety,
        link: Link::new(run.clone()).code(),
        settings,
        description: String::new(),
    });
    pass.notes.clear();
    let mut preset = Preset { question: Question::Safety, scenario: run, results: vec![] };
    preset.results.resize(3, pass);
    let Status::Answered(answer) = status(&preset) else { panic!("three searches settle it") };
    assert_eq!(
        (answer.verdict, &*answer.remarks[0]),
        (CheckVerdict::Fail, "The current run has read skew.")
    );
}

#[test]
#[cfg_attr(playground, ignore)]
fn an_answer_names_its_fault_or_its_bound() {
    let headline = |question, id| ask(question, variant(id)).headline();
    let split = ask(Question::Safety, variant("3pc"));
    assert_eq!(split.headline(), "No. A partition can split 3PC.");
    assert!(split.remarks[0].starts_with("The example has only 2 participants,"), "{split:?}");
    assert_eq!(headline(Question::Blocking, "2pc"), "Yes. A crash can block 2PC.");
    assert_eq!(
        headline(Question::Blocking, "e3pc"),
        "Yes. A partition can block E3PC. With 2 participants, one crash cannot."
    );
    assert_eq!(
        headline(Question::Safety, "2pc-pa"),
        "Yes. With 3 participants, this variant of 2PC is safe under any number of crashes, lost messages, partitions and slow messages."
    );
    assert!(headline(Question::Safety, "saga-orchestrated").ends_with("but it is not isolated."));
}

#[test]
#[cfg_attr(playground, ignore)]
fn an_inconclusive_search_leads_to_a_smaller_case_and_never_to_a_pass() {
    let answer = ask_with(Question::Safety, variant("2pc"), |checked, number| {
        if number == 0 {
            make_inconclusive(checked);
        }
    });
    assert!(answer.headline().starts_with("Yes. With 2 participants,"), "{answer:?}");
    assert!(answer.remarks.iter().any(|it| it.ends_with("participants reduced from 3 to 2.")));

    let pair = || Draft { votes: draft("2pc").votes[..2].into(), ..draft("2pc") }.build().unwrap();
    for question in [Question::Safety, Question::Blocking] {
        let answer = ask_with(question, pair(), |checked, _| make_inconclusive(checked));
        assert_eq!(answer.verdict, CheckVerdict::Inconclusive);
        let stop = |checked: &mut Checked, _| checked.report.result = SearchResult::Stopped;
        assert_eq!(ask_with(question, pair(), stop).verdict, CheckVerdict::Inconclusive);
    }
}

#[test]
#[cfg_attr(playground, ignore)]
fn a_library_run_that_is_unsafe_answers_the_question_itself() {
    let mut count = 0;
    for scenario in LIBRARY.iter().map(coordinator_core::scenario::Entry::scenario) {
        let run = simulate(&scenario);
        let is_unsafe = Monitor::at(&run, run.len()).broken(&run.setup).is_some();
        let status = status(&Preset { question: Question::Safety, scenario, results: vec![] });
        let is_no = matches!(&status, Status::Answered(it) if it.headline().starts_with("No. "));
        assert_eq!(is_no, is_unsafe, "{status:?}");
        count += usize::from(is_no);
    }
    assert!(count > 30, "{count}");
    let answer = ask(Question::Safety, entry("2pc-log-lost").unwrap().scenario());
    assert!(answer.headline().contains("a lost log"), "{answer:?}");
}

#[test]
#[cfg_attr(playground, ignore)]
fn a_case_grows_to_the_size_that_its_options_need() {
    let cases = cases::all(&entry("course-19-2-5-faster").unwrap().scenario(), Question::Blocking);
    assert_eq!(cases.iter().map(|it| it.votes.len()).collect::<Vec<_>>(), [2]);
}

#[test]
#[cfg_attr(playground, ignore)]
fn a_pass_is_qualified_if_the_protocol_has_another_defect() {
    let answer = ask(Question::Blocking, entry("3pc-commit").unwrap().scenario());
    assert!(
        answer.headline().starts_with("No. With 2 participants, 3PC is not blocked"),
        "{answer:?}"
    );
    assert_eq!((answer.verdict, answer.has_warning), (CheckVerdict::Pass, true));
    assert!(answer.remarks[0].contains("not safe"), "{answer:?}");
}

#[test]
#[cfg_attr(playground, ignore)]
fn a_pass_has_caveats_exactly_if_one_of_its_searches_does() {
    let single =
        || Draft { votes: draft("2pc").votes[..1].into(), ..draft("2pc") }.build().unwrap();
    assert!(ask(Question::Safety, single()).is_plain_pass());

    let answer = ask_with(Question::Safety, single(), |checked, _| checked.has_caveats = true);
    assert_eq!(answer.verdict, CheckVerdict::PassWithCaveats);
    assert!(answer.headline().starts_with("Yes, with caveats. "), "{answer:?}");
}

#[test]
#[cfg_attr(playground, ignore)]
fn a_workflow_never_passes_because_its_task_errors_are_not_searched() {
    let mut draft = entry("workflow-cancellation").unwrap().scenario().draft();
    draft.interventions.clear();
    let scenario = draft.build().unwrap();
    // Any finished search without a violation serves as the result of every search.
    let preset =
        Preset { question: Question::Safety, scenario: variant("2pc-pa"), results: vec![] };
    let Status::Searching(search) = status(&preset) else { panic!("2PC needs a search") };
    let results = vec![searched(&search); 4];
    for question in [Question::Safety, Question::Blocking] {
        let preset = Preset { question, scenario: scenario.clone(), results: results.clone() };
        let Status::Answered(answer) = status(&preset) else { panic!("four results suffice") };
        assert_eq!(answer.verdict, CheckVerdict::Inconclusive, "{answer:?}");
    }
}

#[test]
#[cfg_attr(playground, ignore)]
fn a_saga_that_needs_a_repair_gets_a_stalled_run_instead_of_a_pass() {
    let stalled = entry("saga-orchestrator-gone").unwrap().scenario();
    let answer = ask(Question::Blocking, stalled.clone());
    assert_eq!((answer.verdict, answer.short.name()), (CheckVerdict::Fail, "Can stall half done"));
    assert_eq!(answer.link, Some(Link::new(stalled).to_string()));
    assert!(answer.remarks[0].ends_with("once the failure is repaired."), "{answer:?}");
    assert_eq!(answer.evidence.len(), REPAIRED.len());

    let mut single = draft("saga-orchestrated");
    single.votes.truncate(1);
    let answer = ask(Question::Blocking, single.build().unwrap());
    assert_eq!(answer.short.name(), "Can stall");
    let offered = Link::parse(&answer.link.unwrap()).unwrap().scenario;
    assert_eq!(Ending::of_run(&simulate(&offered)), Ending::Undecided);
}

#[test]
#[cfg_attr(playground, ignore)]
fn every_built_in_saga_can_stall_half_done() {
    let variants = ProtocolId::all().flat_map(|protocol| protocol.info().variants);
    let library = LIBRARY.iter().map(|entry| (entry.id, entry.scenario()));
    for (id, saga) in variants.map(|it| (it.id, variant(it.id))).chain(library) {
        if saga.info().family != ProtocolFamily::Saga || cases::is_users_saga(&saga) {
            continue;
        }
        for case in cases::all(&saga, Question::Blocking) {
            let stall = Stall::find(&simulate(&saga), &case).expect(id);
            assert_eq!(stall.is_half_done, saga.votes.len() > 1, "{id}");
        }
    }
}

#[test]
fn three_leaders_are_answered_for_two() {
    let mut draft = draft("paxos-commit-replicated").with_option("faults", 2);
    draft.votes.truncate(1);
    let answer = ask(Question::Safety, draft.build().unwrap());

    assert_eq!(
        answer.smaller_case.as_deref(),
        Some("1 participant, F = 1 and one ballot per leader")
    );
    assert!(answer.remarks.iter().any(|remark| remark.contains("F reduced from 2 to 1")));
}
