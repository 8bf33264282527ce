use coordinator_engine::scenario::{Fault, Trigger};
use coordinator_explain::compare::Parting;
use coordinator_learn::stage::NextStage;
use coordinator_protocols::protocol::ProcessId;

use super::*;
use crate::run::store::{Edit, Move};
use crate::{editor::versions::Versions, pages::lab::requests::Requests};

fn template(id: &str) -> &'static str {
    TEMPLATES.iter().find(|template| template.id == id).expect("there is such a template").source
}

fn page(text: &str) -> Rc<State> {
    Rc::new(State::new(Document::new(SavedDocument::in_memory(Some(text), Versions::default()))))
}

fn typed(state: &Rc<State>, text: &str) -> Rc<State> {
    state.clone().reduce(Action::Type(text.into(), 0.0)).reduce(Action::Replay)
}

fn name(state: &State) -> String {
    let program = state.run.run.scenario().program.as_ref();
    program.expect("what is played has a text").name().into()
}

const CRASH: Fault = Fault::Crash(ProcessId(0));

#[test]
fn the_run_follows_the_text_and_keeps_its_faults() {
    let crash =
        RunAction::Edit(Edit::Plan(Trigger::BeforeWrite { process: ProcessId(0), nth: 1 }, CRASH));
    let state = page(template("2pc")).reduce(Action::Run(crash));
    let state = state.reduce(Action::Run(RunAction::Move(Move::End)));
    let text = template("2pc").replacen("Two-phase commit\"", "Mine\"", 1);
    let state = typed(&state, &text);
    assert!(state.is_followed());
    assert_eq!(name(&state), "Mine");
    assert_eq!(state.run.run.scenario().interventions.len(), 1);
    assert_eq!(state.run.cursor, state.run.run.end());
}

#[test]
fn a_text_with_errors_leaves_the_last_run() {
    let state = page(template("2pc"));
    let state = typed(&state, "lab 1");
    assert!(!state.is_followed() && state.acting_line().is_none());
    assert_eq!(name(&state), "Two-phase commit");
    assert!(page("lab 1").parsed.program.is_none(), "nor is there any at first");
}

#[test]
fn a_saga_is_played_after_a_commit() {
    let vote = RunAction::Edit(Edit::SetVote(
        ProcessId(2),
        coordinator_protocols::protocol::WorkOutcome::Refused,
    ));
    let state = page(template("2pc")).reduce(Action::Run(vote));
    let state = typed(&state, template("saga-orchestrated"));
    assert!(state.is_followed());
    let state = typed(&state, template("2pc"));
    assert!(state.is_followed());
}

#[test]
fn what_a_check_asks_stays_when_it_shows_what_it_found() {
    let state = page(template("2pc"));
    let vote = RunAction::Edit(Edit::SetVote(
        ProcessId(2),
        coordinator_protocols::protocol::WorkOutcome::Refused,
    ));
    let crash =
        RunAction::Edit(Edit::Plan(Trigger::BeforeWrite { process: ProcessId(0), nth: 1 }, CRASH));
    let found = state.clone().reduce(Action::Run(vote)).reduce(Action::Run(crash));
    let asked = Requests::new(&state, None).check;
    let requests = Requests::new(&found, asked.as_ref());
    assert!(asked.is_some());
    assert_eq!(requests.checked, asked);
    assert_ne!(requests.check, asked, "the next check includes the new faults");
    assert_eq!(Requests::new(&typed(&found, template("3pc")), asked.as_ref()).checked, None);
}

#[test]
fn a_smaller_counterexample_changes_neither_the_size_nor_the_run_of_the_next_check() {
    let state = page(template("2pc"));
    let asked = Requests::new(&state, None).check;
    let pair = Draft::of_program(state.parsed.program.as_ref().unwrap(), 2);
    let found = Link::new(pair.with(Trigger::Tick(1), CRASH).build().unwrap()).code();

    let shown = state.reduce(Action::ShowFound(found));
    assert_eq!(shown.run.run.scenario().votes.len(), 2);
    let requests = Requests::new(&shown, asked.as_ref());
    assert_eq!((&requests.checked, &requests.check), (&asked, &asked));

    let edited = typed(&shown, template("2pc-pa"));
    assert_eq!(edited.checked_run(), &first_run(edited.parsed.program.as_ref().unwrap()));
    assert_eq!(edited.reduce(Action::Resize(4)).checked_run().votes.len(), 4);
}

#[test]
fn the_fault_controls_do_not_change_the_full_check() {
    let state = page(template("2pc"));
    let before = Requests::new(&state, None);
    let changed = state.reduce(Action::Ask(SearchSettings::of_query("losses=1&goal=safety")));

    assert_eq!(Requests::new(&changed, before.check.as_ref()).checked, before.check);
    assert_eq!(Requests::new(&changed, before.search.as_ref()).checked, None);
}

#[test]
fn the_line_that_acted_last_is_one_of_the_text() {
    let state = page(template("2pc"));
    assert_eq!(state.acting_line(), None, "nothing has happened yet");
    let state = state.reduce(Action::Run(RunAction::Move(Move::End)));
    let line = state.acting_line().expect("something has happened") as usize;
    let line = template("2pc").lines().nth(line - 1).expect("it is a line of the text");
    assert!(line.contains("append end"), "{line}");
}

#[test]
fn a_link_carries_the_text_and_the_run() {
    let state = typed(&page(template("2pc")), template("3pc"))
        .reduce(Action::Run(RunAction::Move(Move::End)));
    let address = state.share().expect("it is short").0;
    let opened = lab::parse(address.split_once(".html").expect("it is a page").1);
    let other = page("lab 1 // Mine.").reduce(Action::Open(opened));
    assert_eq!(&**other.document.text(), template("3pc"));
    assert!(other.document.is_read_only());
    assert_eq!((&other.run.run, other.run.cursor), (&state.run.run, state.run.cursor));
    let typed = typed(&other, "");
    assert_eq!(typed.document.text(), other.document.text(), "it can only be read");
    let back = other.reduce(Action::PutAway);
    assert_eq!(&**back.document.text(), "lab 1 // Mine.");
}

#[test]
fn the_votes_of_a_link_do_not_stay_in_the_readers_run() {
    let own = page(template("2pc"));
    let mut draft = Draft::of_program(own.parsed.program.as_ref().unwrap(), 3);
    draft.votes[0] = own.run.run.scenario().info().outcomes[1].outcome;
    let link = Opened::Run(Link::new(draft.build().unwrap()).into(), CheckSetup::default());

    let opened = own.clone().reduce(Action::Open(link));
    assert_ne!(opened.run.run.scenario(), own.run.run.scenario());
    assert_eq!(opened.reduce(Action::PutAway).run.run.scenario(), own.run.run.scenario());
}

#[test]
fn what_a_search_finds_is_shown_where_it_shows_it() {
    // Without a presumption after the restart, agreement is the first property to be violated.
    let text =
        template("2pc").replacen("      force commit\n", "", 1).replacen(", presumes abort", "", 1);
    let state = page(&text);
    assert!(state.is_followed());
    let found =
        Draft::of_program(state.parsed.program.as_ref().unwrap(), CheckSetup::default().size)
            .with(Trigger::AfterSend { process: ProcessId(0), nth: 4 }, CRASH)
            .with(Trigger::Tick(60), Fault::Recover(ProcessId(0)));
    let found = Link::new(found.build().unwrap()).code();
    let shown = state.clone().reduce(Action::ShowFound(found.clone()));
    let (run, cursor) = (&shown.run.run, shown.run.cursor);
    // Two participants abort. The first violates agreement, and the outcome names both.
    assert_eq!(cursor, run.conclusion() + 1);
    assert!(cursor < run.end());
    let changed = typed(&state, template("2pc")).reduce(Action::ShowFound(found));
    assert!(changed.document.notice.is_some() && changed.run.run.scenario().is_undisturbed());
}

/// A stage that begins with one template and is passed by another.
fn stage(start: &str, answer: &str, next: &str, goes_on: bool) -> Rc<Stage> {
    let next = NextStage { name: next.into(), title: String::new(), goes_on };
    Rc::new(Stage {
        title: "1. One".into(),
        purpose: String::new(),
        start: template(start).into(),
        answer: template(answer).into(),
        checks: vec![],
        mistakes: vec![],
        hints: vec![],
        after: None,
        next: Some(next),
    })
}

#[test]
fn a_stage_brings_its_text_once_and_the_own_one_stays_as_a_version() {
    let mine = format!("{}// Mine.\n", template("2pc"));
    let open = || Action::Open(Opened::Stage("one".into()));
    let begin = || Action::Begin("one".into(), Ok(stage("2pc-pa", "3pc", "two", true)), 1.0);
    let state = page(&mine).reduce(open()).reduce(begin());
    assert_eq!(&**state.document.text(), template("2pc-pa"));
    assert!(!state.document.is_read_only() && state.is_followed());
    assert_eq!(state.document.saved.versions.all()[0].text, mine);
    let state = typed(&state, &mine).reduce(open()).reduce(begin());
    assert_eq!(&**state.document.text(), mine, "who comes back goes on");
    assert_eq!(state.text_before_stage(), None, "it is there already");
    let late = state.clone().reduce(Action::Begin("two".into(), Err("offline".into()), 2.0));
    assert_eq!(late, state, "another stage is open by now");
}

#[test]
fn one_can_go_on_with_the_text_that_a_stage_has_replaced() {
    let mine = format!("{}// Mine.\n", template("2pc"));
    let begun = |text: &str| {
        let begin = Action::Begin("one".into(), Ok(stage("2pc-pa", "3pc", "two", true)), 1.0);
        page(text).reduce(Action::Open(Opened::Stage("one".into()))).reduce(begin)
    };
    let state = begun(&mine);
    assert_eq!(state.text_before_stage().map(|text| &**text), Some(&*mine));
    let state = state.reduce(Action::Resume(2.0));
    assert_eq!(&**state.document.text(), mine);
    assert!(state.is_followed() && state.open_stage().is_some());
    assert_eq!(begun(template("2pc")).text_before_stage(), None, "nobody has written that");
}

#[test]
fn one_goes_on_with_the_own_text_where_the_next_stage_begins_with_an_answer() {
    for (goes_on, text) in [(true, template("2pc-pa")), (false, template("3pc"))] {
        let open = Action::Open(Opened::Stage("one".into()));
        let begin = Action::Begin("one".into(), Ok(stage("2pc-pa", "3pc", "two", goes_on)), 1.0);
        let state = page(template("2pc")).reduce(open).reduce(begin).reduce(Action::GoOn);
        let next = Action::Begin("two".into(), Ok(stage("3pc", "2pc", "three", true)), 2.0);
        let state = state.reduce(next);
        assert_eq!(&**state.document.text(), text);
        assert_eq!(state.open_stage().map(|stage| &*stage.title), Some("1. One"));
    }
}

fn with_model(state: &State) -> ModelRun {
    match &state.drawing {
        Drawing::WithModel(both) => (**both).clone(),
        other => panic!("{other:?}"),
    }
}

#[test]
fn the_model_answer_is_played_under_the_same_faults() {
    let forgets = template("2pc").replacen("    force prepare\n", "", 1);
    assert_ne!(forgets, template("2pc"));
    let crash = Trigger::AfterSend { process: ProcessId(1), nth: 1 };
    let crash = RunAction::Edit(Edit::Plan(crash, Fault::Crash(ProcessId(1))));
    let state = page(&forgets).reduce(Action::Run(crash)).reduce(Action::DrawModel);
    let there = with_model(&state);
    let [own, model] = there.parted.clone().expect("one of them writes");
    assert_eq!(own.sentence, "Inventory is ready to vote YES. Inventory sends YES to Checkout.");
    assert_eq!(
        model.sentence,
        "Inventory is ready to vote YES. Inventory force-writes “prepare” to its log."
    );
    assert_eq!((state.run.cursor, there.cursors), (own.cursor, [own.cursor, model.cursor]));
    assert_eq!(there.run.scenario().interventions, state.run.run.scenario().interventions);
    assert_eq!(there.absent, []);
    // One cursor leads the other, whichever is moved.
    let state = state.reduce(Action::Run(RunAction::Move(Move::End)));
    let there = with_model(&state);
    assert_eq!(there.cursors, [state.run.run.end(), there.run.end()]);
    let beyond = state.clone().reduce(Action::SeekModel(there.run.end() + 1));
    assert_eq!(with_model(&beyond).cursors, there.cursors);
    let state = state.reduce(Action::SeekModel(0));
    assert_eq!((state.run.cursor, with_model(&state).cursors), (0, [0, 0]));
    // It stays beside the run when that changes, and goes when the text is the model's.
    let state = state.reduce(Action::Run(RunAction::Edit(Edit::Undo)));
    assert_eq!(with_model(&state).run.scenario().interventions, []);
    assert_eq!(typed(&state, template("2pc")).drawing, Drawing::Messages);
}

/// The messages are the same: only whose votes were heard before them differs.
#[test]
fn a_commit_before_all_votes_parts_from_the_model() {
    let hasty = template("2pc")
        .replacen("if yes + no == participants {", "if yes != {} {", 1)
        .replacen("if yes == participants {", "if yes != {} {", 1);
    let state = page(&hasty).reduce(Action::DrawModel);
    let parted = with_model(&state).parted.expect("it commits too early");
    let decides = |it: &Parting| it.sentence.ends_with("Checkout decides commit.");
    assert!(parted.iter().all(decides) && parted[0] != parted[1], "{parted:?}");
}

#[test]
fn the_model_answer_goes_with_its_stage() {
    let open = Action::Open(Opened::Stage("one".into()));
    let begin = Action::Begin("one".into(), Ok(stage("2pc-pa", "3pc", "two", true)), 1.0);
    let state = page(template("2pc")).reduce(open).reduce(begin).reduce(Action::DrawModel);
    assert_eq!(with_model(&state).name, "the model answer");
    assert_eq!(state.reduce(Action::LeaveStage).drawing, Drawing::Messages);
}

#[test]
fn a_disagreement_is_shown_once_the_processes_that_the_outcome_names_have_decided() {
    let run = crate::run::model::run::Run::of(&Link::parse("3pc-split-brain").unwrap().scenario);
    let decisions =
        |cursor| coordinator_engine::analysis::verdict::Verdict::at(&run.trace, cursor).decisions;
    assert_ne!(decisions(run.conclusion()), decisions(run.end()));
    assert_eq!(decisions(shown_at(&run)), decisions(run.end()));
}

#[test]
fn the_log_writes_are_tested_with_the_size_in_the_form() {
    for size in [2, 3, 4] {
        let state = page(template("2pc")).reduce(Action::Resize(size));
        let link = Requests::new(&state, None).writes.expect("there is a request").link;
        assert_eq!(Link::parse(&link).unwrap().scenario.votes.len(), usize::from(size));
    }
}
