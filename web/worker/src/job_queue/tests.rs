use coordinator_engine::{
    analysis::{
        narrate,
        verdict::{Ruling, Verdict},
    },
    explore::{Change, Goal, Grain, QueryError, QueryLimit, SearchSettings, Symptom},
    fault::Budget,
    program::Program,
    scenario::{Draft, entry},
    simulate::simulate,
};
use coordinator_explain::{
    batch::{FaultRates, MachineFaults},
    export::Format,
    report::{SearchResult, grouped},
};
use coordinator_lab::TEMPLATES;
use coordinator_learn::{blocks::Check, stage::KnownMistake};

use super::*;
use crate::{
    input::Imported,
    messages::{Checked, Remark},
};

mod agreement;
mod notes;
mod reductions;

fn code(name: &str) -> String {
    Link::new(entry(name).expect("it is in the library").scenario()).code()
}

/// The reply to a request that is short.
fn answer<R: Request>(request: R) -> Reply<R> {
    let (ticket, reply) =
        JobQueue::default().hear(7, request.into(), 0.0).expect("it is answered at once");
    assert_eq!(ticket, 7);
    reply.decode()
}

/// Works until the last reply; time goes on by 10 ms whenever somebody looks at the clock.
fn finished(queue: &mut JobQueue) -> (Ticket, AnyReply) {
    let time = std::cell::Cell::new(0.0);
    let now = || {
        time.set(time.get() + 10.0);
        time.get()
    };
    loop {
        assert!(!queue.is_idle(), "a search ends with a reply");
        match queue.work(now) {
            Some((ticket, reply)) if reply.is_last() => return (ticket, reply),
            _ => {}
        }
    }
}

fn checked(link: String, settings: SearchSettings) -> Checked {
    let mut queue = JobQueue::default();
    assert_eq!(queue.hear(3, request::Check { link, settings }.into(), 0.0), None);
    let (ticket, reply) = finished(&mut queue);
    assert_eq!(ticket, 3);
    assert!(queue.is_idle());
    output::<request::Check>(reply)
}

fn output<R: Request>(reply: AnyReply) -> R::Output {
    reply.decode::<R>().result().expect("it is the last reply").expect("it is answered")
}

#[test]
fn a_run_written_as_json_is_read_as_the_same_run() {
    let link = code("2pc-partition");
    let written = answer(request::Write { link: link.clone(), format: "json".into() });
    let Reply::Done(text) = written else {
        panic!("it is written: {written:?}");
    };
    assert_eq!(
        answer(request::Read { name: String::new(), text }),
        Reply::Done(Imported::Run(link))
    );
}

#[test]
fn every_format_is_written_of_the_run_that_was_asked_for() {
    let trace = simulate(&entry("2pc-commit").expect("it is in the library").scenario());
    let write =
        |format: &str| answer(request::Write { link: code("2pc-commit"), format: format.into() });
    for format in Format::ALL {
        assert_eq!(write(format.info().id), Reply::Done(format.write(&trace)));
    }
    assert_eq!(write("pdf"), Reply::Failed("unknown export format `pdf`".into()));
}

#[test]
fn what_cannot_be_read_is_refused_with_a_reason() {
    let refused =
        answer(request::Read { name: String::new(), text: "{ \"coordinator\": 9 }".into() });
    assert!(matches!(refused, Reply::Failed(why) if why.contains("version 9")));
    let (rates, machine_faults) = (FaultRates::default(), MachineFaults::default());
    for request in [
        request::Write { link: "1!".into(), format: "json".into() }.into(),
        request::Shrink { link: "1!".into() }.into(),
        request::Check { link: "1!".into(), settings: SearchSettings::default() }.into(),
        request::Batch { link: "1!".into(), rates, machine_faults, seeds: (0, 1) }.into(),
    ] {
        let response = JobQueue::default().hear(1, request, 0.0);
        assert!(matches!(response, Some((1, AnyReply::Failed(why))) if why.contains('!')));
    }
}

#[test]
fn a_crash_that_blocks_is_found_with_its_faults_and_opens() {
    let Checked { report, .. } = checked(code("2pc-commit"), SearchSettings::default());
    assert_eq!((report.result, report.goal), (SearchResult::Found, Goal::Blocked));
    assert_eq!(report.faults.len(), 1, "{:?}", report.faults);
    let link = report.link.expect("two-phase commit can block");
    let trace = simulate(&Link::parse(&link).expect("it opens").scenario);
    assert!(!trace.blocked_at(trace.len()).is_empty());
}

#[test]
fn a_search_that_finds_nothing_says_what_it_covered() {
    let settings = SearchSettings { goal: Goal::Violated, ..SearchSettings::default() };
    let Checked { report, figures, .. } = checked(code("2pc-abort"), settings);
    assert_eq!((report.result, report.goal), (SearchResult::None, Goal::Violated));
    let (covered, states) = (&report.covered, grouped(report.states));
    for part in ["N = 3", "at most 1 crash", "synchronous", "NO", &format!("all {states} states")] {
        assert!(covered.contains(part), "{part}: {covered}");
    }
    assert!(figures.states > 1_000 && figures.transitions > u64::from(figures.states));
    assert_eq!(figures.frontier, 0);
}

#[test]
fn a_limit_is_inconclusive() {
    let protocol = entry("2pc-commit").expect("it is in the library").scenario().protocol;
    let scenario = Draft::new(protocol, 6).build().expect("it is valid");
    let budget = Budget { crashes: 3, recoveries: 3, losses: 3, ..Budget::default() };
    let settings =
        SearchSettings { budget, goal: Goal::Violated, memory: 8, ..SearchSettings::default() };
    let found = checked(Link::new(scenario).code(), settings);
    assert_eq!(found.report.result, SearchResult::Limit);
    assert_eq!(found.report.limit, Some(QueryLimit::Memory));
}

#[test]
fn a_search_tells_how_far_it_is_and_can_be_stopped() {
    let mut queue = JobQueue::default();
    let budget = Budget { crashes: 3, recoveries: 3, losses: 3, ..Budget::default() };
    let settings = SearchSettings { budget, goal: Goal::Violated, ..SearchSettings::default() };
    let link = code("2pc-commit");
    assert_eq!(queue.hear(1, request::Check { link: link.clone(), settings }.into(), 0.0), None);
    let time = std::cell::Cell::new(0.0);
    let now = || {
        time.set(time.get() + TURN_MS);
        time.get()
    };
    let told = std::iter::repeat_with(|| queue.work(now)).flatten().next();
    assert!(matches!(told, Some((1, AnyReply::Progress(it))) if it.states > 0), "{told:?}");
    // A short request is answered while a search is running.
    let written = queue.hear(2, request::Write { link, format: "json".into() }.into(), 0.0);
    assert!(matches!(written, Some((2, AnyReply::Done(_)))));
    let Some((1, stopped)) = queue.hear(4, AnyRequest::Stop(1), 0.0) else {
        panic!("the check is still running");
    };
    let stopped = output::<request::Check>(stopped);
    assert_eq!(stopped.report.result, SearchResult::Stopped);
    assert_eq!(stopped.report.states, u64::from(stopped.figures.states));
    assert!(queue.is_idle());
    assert_eq!(queue.hear(5, AnyRequest::Stop(1), 0.0), None, "it is gone already");
}

#[test]
fn a_question_that_contradicts_itself_is_refused_with_a_reason() {
    let settings = SearchSettings { symmetry: true, ..SearchSettings::default() };
    let refused = answer(request::Check { link: code("2pc-commit"), settings });
    assert_eq!(refused, Reply::Failed(QueryError::SymmetryWithBlocked.to_string()));
}

#[test]
fn a_goal_is_put_into_words_or_refused() {
    let asked = |text: &str| {
        let settings = SearchSettings { goal: Goal::of_text(text), ..SearchSettings::default() };
        answer(request::Goal { link: code("2pc-commit"), settings })
    };
    assert_eq!(asked("up(C) and blocked(p1)"), Reply::Done("C is up, and p1 is blocked".into()));
    assert_eq!(asked("commit"), Reply::Done("a decision to commit".into()));
    for (text, why) in [
        ("blockd(p1)", "column 1: unknown condition `blockd`. Did you mean `blocked`?"),
        ("faults > 1", "fault budget"),
    ] {
        assert!(matches!(asked(text), Reply::Failed(said) if said.contains(why)), "{text}");
    }
}

fn cell_of(variant: &str, class: &str) -> CellReport {
    match searched(request::Cell { variant: variant.into(), class: class.into(), memory: 64 }) {
        Reply::Done(cell) => cell,
        other => panic!("it is searched: {other:?}"),
    }
}

#[test]
fn cells_are_as_published_and_hold_their_runs() {
    let quiet = cell_of("2pc", "F0");
    assert!(
        quiet.safe == Some(true)
            && quiet.blocking == Some(false)
            && !quiet.limited
            && quiet.as_published
    );
    assert!(quiet.link.is_none() && quiet.states > 10);
    let crash = cell_of("2pc", "F1");
    assert!(crash.safe == Some(true) && crash.blocking == Some(true) && crash.as_published);
    let link = crash.link.expect("a process is blocked in it");
    assert!(Link::parse(&link).is_ok() && !crash.faults.is_empty());
    let unknown = request::Cell { variant: "4pc".into(), class: "F0".into(), memory: 64 };
    assert!(matches!(answer(unknown), Reply::Failed(why) if why.contains("4pc")));
}

#[test]
fn a_run_is_shrunk_to_the_faults_that_matter() {
    use coordinator_engine::scenario::{Fault, Trigger};
    use coordinator_protocols::protocol::ProcessId;
    let scenario = entry("2pc-coordinator-crash").expect("it is in the library").scenario();
    let mut draft = scenario.draft();
    let crash = Fault::Crash(ProcessId(3));
    draft = draft.with(Trigger::BeforeWrite { process: ProcessId(3), nth: 1 }, crash);
    let before = draft.build().expect("it is valid");
    let many = before.interventions.len();
    let Reply::Done(shrunk) = answer(request::Shrink { link: Link::new(before).code() }) else {
        panic!("it is shrunk");
    };
    let least = Link::parse(&shrunk.link).expect("it opens").scenario;
    assert!(least.interventions.len() < many, "{}", shrunk.sentence);
    assert_eq!((shrunk.before, shrunk.after), (many, least.interventions.len()));
    assert_eq!(shrunk.interventions.len(), least.interventions.len());
}

#[test]
fn a_run_that_is_found_has_what_it_needs_and_orders_apart_from_faults() {
    let violated = SearchSettings::parse("crashes=0&losses=1&goal=violated").expect("it is valid");
    let Checked { report, .. } = checked(code("m9-aborts-without-acks"), violated);
    let faults: Vec<&String> =
        report.faults.iter().filter(|it| !report.ordering.contains(it)).collect();
    assert!(matches!(&faults[..], [loss] if loss.contains(": drop ")), "{faults:?}");
    assert!((1..=5).contains(&report.ordering.len()), "{:?}", report.ordering);
    let link = report.link.expect("it violates agreement");
    let found = simulate(&Link::parse(&link).expect("it opens").scenario);
    assert_eq!(narrate::faults(&found), "1 fault");
    assert!(matches!(Symptom::of(&found), Symptom::Violated(_)));
}

#[test]
fn each_run_that_is_found_keeps_the_place_of_its_fault_and_little_else() {
    let found = |skip| {
        let settings = SearchSettings { skip, ..SearchSettings::default() };
        let report = checked(code("2pc-commit"), settings).report;
        (report.result == SearchResult::Found).then_some(report.faults)
    };
    let runs: Vec<Vec<String>> = (0..6).map_while(found).collect();
    assert_eq!(runs.len(), 6);
    for (nth, run) in runs.iter().enumerate() {
        assert!(run.len() == 1 || nth > 3, "{run:?}");
        assert!(!runs[..nth].contains(run), "{run:?} twice");
    }
}

#[test]
fn a_search_that_takes_too_long_has_a_smaller_case() {
    let case = |link: String, grain| {
        let settings = SearchSettings { grain, ..SearchSettings::default() };
        match answer(request::SmallerCase { link, settings }) {
            Reply::Done(case) => case,
            other => panic!("it is no search: {other:?}"),
        }
    };
    let first = case(code("2pc-commit"), Grain::Effect).expect("it has three participants");
    let changes: Vec<String> = first.changes.iter().map(Change::to_string).collect();
    assert_eq!(changes, ["no crashes while handling an event", "participants reduced from 3 to 2"]);
    assert_eq!(first.grain, Grain::Step);
    let covered = checked(first.link.clone(), SearchSettings::default()).report.covered;
    assert!(covered.contains("with N = 2"), "{covered}");
    let second = case(first.link, first.grain).expect("it has two participants");
    assert_eq!(case(second.link, second.grain), None);
}

fn searched<R: Request>(request: R) -> Reply<R> {
    let mut queue = JobQueue::default();
    assert_eq!(queue.hear(1, request.into(), 0.0), None);
    finished(&mut queue).1.decode()
}

fn template() -> Program {
    Program::parse(TEMPLATES[0].source).expect("a template has no errors")
}

fn link_to(program: &Program) -> String {
    Link::new(Draft::of_program(program, 2).build().expect("it takes two participants")).code()
}

fn words(remarks: &[Remark]) -> Vec<&str> {
    let text = |it: &Remark| it.start as usize..it.end as usize;
    remarks.iter().map(|remark| &TEMPLATES[0].source[text(remark)]).collect()
}

#[test]
fn of_a_program_every_vote_is_searched_and_what_never_runs_is_told() {
    let budget = Budget { all_votes: true, ..Budget::default() };
    let settings = SearchSettings { budget, goal: Goal::Violated, ..SearchSettings::default() };
    let Checked { report, remarks, .. } = checked(link_to(&template()), settings);
    assert_eq!(report.result, SearchResult::None);
    let words = words(&remarks);
    assert!(words.contains(&"on boot when log has commit"), "{words:?}");
    assert!(!words.contains(&"on prepare no, prepare failed in PREPARING"), "{words:?}");
}

#[test]
fn a_condition_that_the_size_decides_gets_a_remark() {
    let shortcut = "if count(participants) > 1 { force commit }";
    let source = TEMPLATES[0].source.replacen("force commit", shortcut, 1);
    let program = Program::parse(&source).expect("it is valid");
    let settings = SearchSettings { goal: Goal::Violated, ..SearchSettings::default() };
    let Checked { remarks, bounds, .. } = checked(link_to(&program), settings);
    assert!(bounds.iter().any(|bound| bound.value.contains("(to try it, set N to 1)")));
    let remark = remarks.iter().find(|remark| remark.words.contains("set N to 1 and"));
    assert_eq!(remark.map(|remark| remark.start as usize), source.find(shortcut));
}

#[test]
fn writes_that_nobody_misses_are_told() {
    let budget = Budget { crashes: 1, recoveries: 1, all_votes: true, ..Budget::default() };
    let settings = SearchSettings { budget, ..SearchSettings::default() };
    let link = link_to(&template());
    let Reply::Done(weighed) = searched(request::Writes { link, settings }) else {
        panic!("they are judged");
    };
    assert_eq!((weighed.writes, weighed.unknown), (6, 0));
    assert_eq!(words(&weighed.remarks), ["force abort", "append end", "force abort"]);
}

#[test]
fn a_protocol_is_judged_by_a_stage_and_its_mistake_is_known() {
    let judged = |text: String, mistakes| {
        let query = "crashes=1&recoveries=1&goal=violated".into();
        let checks = vec![Check { say: String::new(), query, finds: false, lean: false }];
        match searched(request::Judge { text, checks, mistakes }) {
            Reply::Done(judged) => judged,
            other => panic!("it is judged: {other:?}"),
        }
    };
    let right = judged(TEMPLATES[0].source.into(), vec![]);
    assert!(right.failure.is_none() && !right.remarks.is_empty());
    let wrong = |old: &str, new: &str| TEMPLATES[0].source.replacen(old, new, 1);
    let forgets = wrong("force prepare", "append prepare");
    let failure = judged(forgets.clone(), vec![]).failure.expect("a vote is forgotten");
    assert_eq!((failure.check, &*failure.because), (0, "AC1"));
    let known = vec![KnownMistake { failure, why: String::new() }];
    let same = forgets.replace("INITIAL", "BEGINNING");
    assert_eq!(judged(same, known.clone()).mistake, Some(0), "whatever its states are called");
    let other = wrong("force commit", "append commit");
    assert_eq!(judged(other, known).mistake, None);
}

#[test]
fn minimised_counterexamples_violate_their_property() {
    for (name, query) in [
        ("m15-no-direction", "crashes=0&goal=violated&votes=all"),
        ("m21-no-outbox", "recoveries=1&goal=violated"),
        ("m9-aborts-without-acks", "crashes=2&goal=safety"),
        ("kv-no-locks", "crashes=0&goal=violated(SER)"),
    ] {
        let settings = SearchSettings::parse(query).expect("the query is valid");
        let Checked { report, properties, .. } = checked(code(name), settings);
        assert!(report.is_violation(), "{name}");
        let row = properties.iter().find(|row| Some(&row.id) == report.property.as_ref());
        assert_eq!(row.map(|row| (&row.link, &row.why)), Some((&report.link, &report.why)));
        for row in &properties {
            let Some(link) = &row.link else { continue };
            let run = Link::parse(link).expect("the link opens").scenario;
            let trace = simulate(&run);
            let ruling = Verdict::at(&trace, trace.len()).property(&row.id).map(|it| it.ruling);
            assert_eq!(ruling, Some(Ruling::Violated), "{name}: {}", row.id);
        }
    }
}

#[test]
fn a_verdict_survives_the_encoding_of_messages() {
    let sent = checked(code("m5-majority"), SearchSettings::of_query("crashes=0&goal=violated"));
    assert!(!sent.properties.is_empty() && !sent.bounds.is_empty());
    let bytes = postcard::to_vec(&sent).expect("a verdict can be encoded");
    assert_eq!(postcard::from_bytes(&bytes), Ok(sent));
}
