use coordinator_checker::CheckVerdict;
use coordinator_engine::{
    analysis::verdict::{Monitor, Promise, Verdict},
    explore::{
        QueryLimit, SearchSettings,
        fault_matrix::{FaultClass, ROWS},
    },
    registry::ProtocolId,
    scenario::{Draft, Fault, LIBRARY, Link, Scenario, Trigger, entry},
    simulate::simulate,
};
use coordinator_explain::{
    job::JobBuilder,
    report::{CellReport, SearchResult},
    story::Ending,
};
use coordinator_protocols::protocol::{ProcessId, ProtocolFamily, WorkOutcome};
use coordinator_worker::messages::{self, Checked, Figures};

use super::*;

pub(crate) fn searched(search: &Search) -> Checked {
    let scenario = Link::parse(&search.link).unwrap().scenario.for_page();
    let builder = JobBuilder::new(scenario, search.settings.clone());
    let builder = if search.question == Question::Blocking { builder.goal_only() } else { builder };
    let mut job = builder.start().unwrap();
    job.finish();
    Checked::of(&job, Figures::default())
}

fn preset(question: Question, scenario: Scenario) -> Preset {
    Preset { question, scenario, accepted: vec![], results: vec![] }
}

/// Asks a question, and lets `edit` change the result of each search.
fn ask_with(question: Question, scenario: Scenario, edit: impl Fn(&mut Checked, usize)) -> Answer {
    let mut preset = preset(question, scenario);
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

#[test]
fn a_run_with_an_anomaly_that_its_level_allows_is_not_said_to_stall() {
    let answer = ask(Question::Safety, entry("kv-lost-update").unwrap().scenario());
    assert_eq!(answer.headline(), "No. This store can go wrong even without a fault.");
}

pub(crate) fn with_size(id: &str, participants: usize) -> Scenario {
    Draft { votes: vec![WorkOutcome::Done; participants], ..draft(id) }.build().unwrap()
}

pub(crate) fn make_inconclusive(checked: &mut Checked) {
    (checked.report.result, checked.report.limit) = (SearchResult::Limit, Some(QueryLimit::Memory));
    checked.verdict = Some(messages::Verdict::Inconclusive);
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

            // The full check also fails a safe protocol that stays blocked after a repair.
            if answer.short == ShortAnswer::Unfinished {
                let cells = cells.as_ref().expect(id);
                assert!(cells.iter().all(|cell| cell.safe == Some(true)), "{id}: {headline}");
                assert!(cells.iter().any(|cell| cell.blocking == Some(true)), "{id}: {headline}");
                assert_eq!(id, "xa", "{headline}");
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
fn an_anomaly_of_the_run_is_named_even_if_no_search_finds_it() {
    let run = entry("kv-read-skew-across-shards").unwrap().scenario();
    let Status::Searching(search) = status(&preset(Question::Safety, with_size("2pc", 1))) else {
        panic!("2PC needs a search")
    };
    let results = vec![searched(&search)];
    let asked = Preset { results, ..preset(Question::Safety, run) };
    let Status::Answered(answer) = status(&asked) else { panic!("the full check settles it") };
    assert_eq!(
        (answer.short, &*answer.remarks[0]),
        (ShortAnswer::InPart, "The current run has read skew.")
    );
}

#[test]
fn safety_is_one_full_check_whose_result_outlasts_an_edit_of_the_faults() {
    let search = |scenario| match status(&preset(Question::Safety, scenario)) {
        Status::Searching(search) => search,
        Status::Answered(answer) => panic!("{answer:?}"),
    };
    let crashed = |tick| {
        let crash = Fault::Crash(ProcessId(1));
        search(draft("2pc").with(Trigger::Tick(tick), crash).build().unwrap())
    };
    assert_eq!(search(variant("2pc")).settings, SearchSettings::full());
    assert_eq!(crashed(1), crashed(2));
}

#[test]
fn a_run_that_never_finishes_is_neither_unsafe_nor_a_yes() {
    let runs = LIBRARY.iter().map(|entry| simulate(&entry.scenario()));
    let mut unfinished = runs.filter(|run| {
        Verdict::at(run, run.len()).violated().is_some()
            && Monitor::at(run, run.len()).broken(&run.setup).is_none()
    });
    let answer = ask(Question::Safety, unfinished.next().unwrap().scenario);
    assert_eq!((answer.verdict, answer.short), (CheckVerdict::Fail, ShortAnswer::Unfinished));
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
    let pass = ask(Question::Safety, with_size("saga-orchestrated", 2));
    assert_eq!(pass.headline(), format!("Yes. {}", pass.evidence[0].report.sentence));
    assert!(pass.remarks[0].contains("not isolated"), "{pass:?}");
}

#[test]
#[cfg_attr(playground, ignore)]
fn a_yes_says_if_only_a_smaller_case_has_met_faults() {
    let answer = ask(Question::Safety, variant("paxos-commit"));
    assert_eq!(answer.short, ShortAnswer::Yes);
    assert_eq!(answer.smaller_case.as_deref(), Some("2 participants, ballots per leader: 1"));
    assert!(answer.claims().any(|claim| claim.ends_with("runs without faults.")), "{answer:?}");
}

#[test]
#[cfg_attr(playground, ignore)]
fn an_inconclusive_search_leads_to_a_smaller_case_and_never_to_a_pass() {
    let answer = ask_with(Question::Blocking, variant("2pc"), |checked, number| {
        if number == 0 {
            make_inconclusive(checked);
        }
    });
    assert!(answer.remarks[0].starts_with("The example has only 2 participants,"), "{answer:?}");

    let single = || with_size("2pc", 1);
    for question in [Question::Safety, Question::Blocking] {
        let answer = ask_with(question, single(), |checked, _| make_inconclusive(checked));
        assert_eq!(answer.verdict, CheckVerdict::Inconclusive);
        let stop = |checked: &mut Checked, _| checked.report.result = SearchResult::Stopped;
        assert_eq!(ask_with(question, single(), stop).verdict, CheckVerdict::Inconclusive);
    }
}

#[test]
#[cfg_attr(playground, ignore)]
fn a_library_run_that_is_unsafe_answers_the_question_itself() {
    let mut count = 0;
    for scenario in LIBRARY.iter().map(coordinator_engine::scenario::Entry::scenario) {
        let run = simulate(&scenario);
        let is_unsafe = Monitor::at(&run, run.len()).broken(&run.setup).is_some();
        let status = status(&preset(Question::Safety, scenario));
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
fn a_search_with_a_deciding_caveat_is_never_a_yes() {
    assert!(ask(Question::Safety, with_size("2pc", 1)).is_plain_pass());

    for (verdict, short) in [
        (messages::Verdict::Fail, ShortAnswer::No),
        (messages::Verdict::Inconclusive, ShortAnswer::Inconclusive),
    ] {
        let decide = |checked: &mut Checked, _| checked.verdict = Some(verdict);
        assert_eq!(ask_with(Question::Safety, with_size("2pc", 1), decide).short, short);
    }
}

#[test]
#[cfg_attr(playground, ignore)]
fn a_workflow_is_never_called_unblocked_because_its_task_errors_are_not_searched() {
    let mut draft = entry("workflow-cancellation").unwrap().scenario().draft();
    draft.interventions.clear();
    let scenario = draft.build().unwrap();
    // Any finished search without a violation serves as the result of every search.
    let results = vec![ask(Question::Safety, with_size("2pc", 1)).evidence.remove(0); 3];
    let asked = Preset { results, ..preset(Question::Blocking, scenario) };
    let Status::Answered(answer) = status(&asked) else { panic!("three results suffice") };
    assert_eq!(answer.verdict, CheckVerdict::Inconclusive, "{answer:?}");
}

#[test]
#[cfg_attr(playground, ignore)]
fn a_saga_that_needs_a_repair_gets_a_stalled_run_instead_of_a_pass() {
    let stalled = entry("saga-orchestrator-gone").unwrap().scenario();
    let answer = ask(Question::Blocking, stalled.clone());
    assert_eq!((answer.verdict, answer.short.name()), (CheckVerdict::Fail, "Can stall half done"));
    assert_eq!(answer.link, Some(Link::new(stalled).to_string()));
    assert!(answer.remarks[0].ends_with("once the failure is repaired."), "{answer:?}");
    assert_eq!(answer.evidence.len(), 3);

    let mut single = draft("saga-orchestrated");
    single.votes.truncate(1);
    let answer = ask(Question::Blocking, single.build().unwrap());
    assert_eq!(answer.short.name(), "Can stall");
    let offered = Link::parse(&answer.link.unwrap()).unwrap().scenario;
    assert_eq!(Ending::of_run(&simulate(&offered)), Ending::Undecided);
}
