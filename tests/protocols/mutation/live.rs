//! The crash map of a running Python program, as the browser's runner computes it.

use coordinator_engine::{
    explore::Scope,
    scenario::{Link, Scenario},
    simulate::{Variables, simulate},
};
use coordinator_explain::story::{Ending, Explanation, SourceMarkKind};
use coordinator_program::{Error, Job, Language, Outcome, Request, Task};
use coordinator_protocols::protocol::{FactValue, ProcessId};

use crate::programs::{replies, start};

/// Sends a request to a new session, as the page does.
fn execute(source: &str, request: &Request) -> Result<Outcome, Error> {
    let mut job = Job::new(&start(source), request)?;
    while job.advance()?.is_some() {}
    let reply = serde_json::to_string(&job.finish(&replies(source, &job.questions()))?);
    Ok(serde_json::from_str(&reply.expect("it serialises")).expect("it is an outcome"))
}

fn play(source: &str, like: Option<Scenario>) -> Scenario {
    let request = Request::Run { link: like.map(|it| Link::new(it).to_string()), participants: 2 };
    let reply = execute(source, &request);
    let Ok(Outcome::Run { link }) = reply else { panic!("{reply:?}") };
    Link::parse(&link).expect("the link is valid").scenario
}

#[test]
fn each_crash_in_the_crash_map_of_a_python_program_replays_with_the_predicted_outcome() {
    let task = Task::numbered(2).unwrap();
    let (correct, (old, new)) = (task.answer(Language::Python), &task.wrong[0].python[0]);
    let source = correct.replace(old, new);
    let run = play(&source, None);
    let link = Link::new(run.clone()).to_string();
    let crash = |process: &str, restart| Request::CrashMap {
        link: link.clone(),
        process: process.into(),
        restart,
    };
    let request = crash("C", true);
    let reply = execute(&source, &request);
    let Ok(Outcome::CrashMap(map)) = reply else { panic!("{reply:?}") };
    assert!(map.moments.iter().all(|it| it.result != Ending::Unknown), "{map}");
    let trace = simulate(&run).with_shop_names();
    for same in map.moments.chunk_by(|a, b| a.outcome == b.outcome) {
        let played = play(&source, Some(map.scenario(&trace, same[0].step).unwrap()));
        let explanation = Explanation::of(&simulate(&played).with_shop_names());
        assert_eq!(explanation.outcome, same[0].outcome);
        let never_ran = explanation.marks.iter().filter(|it| it.kind == SourceMarkKind::NeverRan);
        let mut lines = never_ran.map(|it| source.lines().nth(it.line as usize - 1).unwrap());
        assert!(same[0].result != Ending::Violated || lines.any(|it| it.contains("self.force(")));
    }
    assert!(
        map.moments.iter().any(|it| it.outcome == "Inventory committed, but Payment aborted."),
        "{map}"
    );

    let variables = Variables::of(&trace);
    let last = &variables.at(trace.len(), ProcessId(0))[0];
    assert_eq!((&*last.name, &last.value), ("missing", &FactValue::Word("{}".into())));

    assert!(execute(correct, &request).unwrap_err().0.contains("another version"));
    let unknown = crash("p9", false);
    assert!(execute(&source, &unknown).unwrap_err().0.contains("process `p9`"));
    assert!(serde_json::from_str::<Request>(r#"{"crash_map":{}}"#).is_err());
}

#[test]
fn the_reply_to_a_check_request_has_its_notes_and_caveats() {
    let source = Language::Python.example().replace("self.inquire(again)", "self.abort()");
    let request = Request::Check { participants: 2, query: "crashes=0&goal=safety".into() };
    let reply = execute(&source, &request).unwrap();
    let Outcome::Check(check) = reply else { panic!("{reply:?}") };
    assert_eq!((check.scope, check.notes.len(), check.caveats.len()), (Scope::Single, 1, 1));
}

#[test]
fn a_check_request_can_ask_for_the_full_check() {
    let source = Language::Python.example().replace("self.inquire(again)", "self.abort()");
    let request = Request::Check { participants: 2, query: "full".into() };
    let reply = execute(&source, &request).unwrap();
    let Outcome::Check(report) = reply else { panic!("{reply:?}") };
    assert_eq!(report.scope, Scope::Full);
    assert!(report.check.search.is_violation(), "{report:?}");
}
