//! Tests of smaller cases, unbounded checks and shared proofs.

use coordinator_explain::report::CaseReport;

use super::*;

/// Starts a check, and works until it reports its first smaller case.
fn first_case(queue: &mut JobQueue, link: String, settings: &str) -> CaseReport {
    let settings = SearchSettings::parse(settings).expect("the settings are valid");
    assert_eq!(queue.hear(1, request::Check { link, settings }.into(), 0.0), None);
    // The clock stands still, so the queue sends no progress replies.
    match queue.work(|| 0.0).map(|(_, reply)| reply.decode::<request::Check>()) {
        Some(Reply::Partial(mut cases)) if cases.len() == 1 => cases.remove(0),
        other => panic!("expected one smaller case: {other:?}"),
    }
}

#[test]
fn a_smaller_case_is_reported_while_the_check_continues() {
    let mut queue = JobQueue::default();
    let case = first_case(&mut queue, code("paxos-commit-happy"), "goal=safety&votes=all");
    assert_eq!(case.size, "2 participants, ballots per leader: 1");
    assert_eq!(case.result, SearchResult::None);
    let Some((1, stopped)) = queue.hear(2, AnyRequest::Stop(1), 0.0) else {
        panic!("the check is still running");
    };
    let stopped = output::<request::Check>(stopped);
    assert_eq!(stopped.report.result, SearchResult::Stopped);
    assert_eq!(stopped.report.states, u64::from(stopped.figures.states));
}

#[test]
fn the_run_of_a_smaller_case_violates_a_property() {
    let scenario = entry("3pc-commit").expect("it is in the library").scenario();
    let large = Draft::new(scenario.protocol, 6).build().expect("it is valid");
    let settings = "crashes=0&cuts=1&goal=safety";
    let case = first_case(&mut JobQueue::default(), Link::new(large).code(), settings);
    let run = Link::parse(&case.link.expect("a partition breaks 3PC")).expect("it opens").scenario;
    assert_eq!(run.votes.len(), 2);
    let trace = simulate(&run.for_page());
    let verdict = Verdict::at(&trace, trace.len());
    assert_eq!(verdict.violated().map(|it| &it.why), case.why.as_ref());
}

#[test]
fn the_counterexample_of_an_unbounded_check_replays() {
    let settings = SearchSettings::of_query("goal=safety&unbounded");
    let report = checked(code("m1-yes-before-force"), settings).report;
    let link = report.link.expect("the mistake violates safety");
    let trace = simulate(&Link::parse(&link).expect("it opens").scenario);
    assert!(matches!(Symptom::of(&trace), Symptom::Violated(_)));
}

#[test]
fn cells_of_a_row_share_its_proof() {
    // Returns the report, and the number of times that the queue read the clock.
    let search = |queue: &mut JobQueue, variant: &str, class: &str| {
        let request = request::Cell { variant: variant.into(), class: class.into(), memory: 64 };
        assert_eq!(queue.hear(1, request.into(), 0.0), None);
        let readings = std::cell::Cell::new(0);
        let reply = queue.work(|| {
            readings.set(readings.get() + 1);
            0.0
        });
        (reply, readings.get())
    };
    let (alone, work_alone) = search(&mut JobQueue::default(), "2pc", "F1");
    let mut queue = JobQueue::default();
    search(&mut queue, "2pc", "F0");
    let (shared, work_shared) = search(&mut queue, "2pc", "F1");
    assert_eq!(shared, alone);
    assert!(work_shared < work_alone, "{work_shared} and {work_alone}");
    let (other_row, _) = search(&mut queue, "2pc-unilateral", "F1");
    assert_eq!(other_row.map(|it| output::<request::Cell>(it.1).safe), Some(Some(false)));
}
