//! After every fault is repaired, a run continues to its end, where no process waits unless a limit was reached.

use coordinator_engine::{
    scenario::{Fault, LIBRARY, Link, Scenario, Trigger},
    simulate::{continued, edited, repairs, simulate},
    trace::{End, Trace},
};
use coordinator_explain::story::{AdvisedExplanation, Beat, Ending, Explanation};
use coordinator_protocols::protocol::{OutcomeStatus, ProcessId, ProcessSet};
use coordinator_tests::draft;
use proptest::{
    collection::vec,
    prelude::*,
    sample::{Index, select},
    test_runner::RngSeed,
};

/// Paxos Commit, in which the network heals long before the isolated participant asks again.
pub(crate) const HEALED: &str =
    "#/play/1Bwh3OAUADHBheG9zLWNvbW1pdBAGBAABAAcC_QEBAQ8yYigwLCBwcmVwYXJlZCkACgA1CAs2DtCS16AN";
/// The words with which an outcome names a limit.
const LIMIT: &str = "has reached the limit of";

fn opened(link: &str) -> Trace {
    simulate(&Link::parse(link).expect("it is a link").scenario)
}

fn run(text: &str) -> Trace {
    simulate(&Scenario::from_text(text).expect("it is valid"))
}

/// Continues a run if it stopped early.
fn finished(trace: Trace) -> Trace {
    let Some(scenario) = continued(&trace) else { return trace };
    let longer = simulate(&scenario);

    assert!(longer.len() > trace.len() && longer.events.starts_with(&trace.events));
    assert_eq!(continued(&longer), None, "{}", scenario.to_text());
    longer
}

fn with_fault(trace: &Trace, cursor: u32, fault: Fault) -> Option<Trace> {
    let scenario = trace.scenario.draft().with(Trigger::Step(cursor), fault).build().ok()?;
    Some(finished(simulate(&scenario))).filter(|faulty| faulty.refused.is_empty())
}

/// Injects a fault after the earlier ones, if it is possible there.
fn disturbed(trace: &Trace, [moment, kind, target, other]: [Index; 4]) -> Option<Trace> {
    let is_calm = |cursor: &u32| trace.steps[*cursor as usize - 1].intervention.is_none();
    let first = (1..=trace.len()).rfind(|cursor| !is_calm(cursor)).unwrap_or(1);
    let cursor = *moment.get(&(first..=trace.len()).collect::<Vec<_>>());

    let ids: Vec<ProcessId> = trace.setup.ids().collect();
    let machine = |index: Index| trace.setup.on_host_of(*index.get(&ids));
    let all: ProcessSet = trace.setup.ids().collect();
    let cut = |from| Fault::Cut { from, to: all.without(from), both_ways: true };
    let mut faults = vec![
        Fault::Crash(*target.get(&ids)),
        cut(machine(target)),
        cut(machine(target).union(machine(other))),
    ];

    let sent = trace.messages.iter().filter(|message| message.sent_in < cursor);
    let flights: Vec<_> = sent.filter(|message| message.fate.step() >= Some(cursor)).collect();
    if !flights.is_empty() {
        let message = target.get(&flights).named();
        let delay = Fault::Delay { message, ticks: 200 };
        faults.extend([Fault::Drop(message), Fault::Duplicate(message), delay]);
    }

    with_fault(trace, cursor, *kind.get(&faults))
}

/// Applies every repair, each at the end of the run so far.
fn repaired(mut trace: Trace, order: Index) -> Trace {
    loop {
        let end = trace.snapshot(trace.len());
        let down = trace.setup.ids().filter(|id| !end.processes[id.index()].up);
        let heal = (!end.cuts.is_empty()).then_some(Fault::Heal);
        let open: Vec<_> = down.map(Fault::Recover).chain(heal).collect();
        if open.is_empty() || trace.end == End::StepLimit {
            return trace;
        }

        trace = with_fault(&trace, trace.len(), *order.get(&open)).expect("the repair applies");
    }
}

fn is_anybody_waiting(trace: &Trace) -> bool {
    let end = trace.snapshot(trace.len());
    let mut statuses = end.processes.iter().map(|process| &process.status);
    trace.end != End::Quiet
        || statuses.any(|status| status.locks || status.outcome_status == OutcomeStatus::InDoubt)
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: crate::cases(), rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default()
    })]

    #[test]
    fn repairing_every_fault_leaves_no_process_waiting_unless_a_limit_is_reached(
        protocol in select(&["2pc", "paxos-commit", "saga-orchestrated"][..]),
        size in select(&[1, 2, 3, 5, 8][..]),
        faults in vec(any::<[Index; 4]>(), 1..=4),
        order in any::<Index>(),
    ) {
        let calm = simulate(&draft(protocol, size).build().expect("it is valid"));
        let faulty = faults.into_iter().fold(calm, |run, fault| disturbed(&run, fault).unwrap_or(run));
        let trace = repaired(faulty, order);

        if is_anybody_waiting(&trace) {
            let outcome = Explanation::of(&trace).outcome;
            prop_assert!(outcome.contains(LIMIT), "{}\n{}", outcome, trace.scenario.to_text());
        }
    }
}

#[test]
fn the_explanation_of_a_run_that_stopped_early_says_so_and_links_to_its_continuation() {
    let trace = opened(HEALED);
    let mut told = AdvisedExplanation::of(&trace);
    let text = told.to_string();
    assert!(told.explanation.outcome.contains("stopped early"), "{text}");
    assert!(!text.contains("What saved it") && !text.contains("forever"), "{text}");
    assert_eq!(told.explanation.beats, Beat::all(&trace));

    let link = told.links_mut().next().expect("it can be continued");
    assert!(text.contains(&format!("Continue: {link}")));
    assert!(is_anybody_waiting(&trace) && !is_anybody_waiting(&opened(link)));
}

#[test]
fn a_repair_is_suggested_however_short_the_patience_limit_is() {
    let mut impatient = opened(HEALED).scenario.draft();
    impatient.interventions.retain(|own| own.fault != Fault::Heal);
    for patience in [1, 100, 600] {
        impatient.environment.patience_ticks = patience;
        let trace = simulate(&impatient.clone().build().expect("it is valid"));
        let found: Vec<_> =
            repairs(&trace, trace.len()).iter().map(|repair| repair.fault).collect();
        assert_eq!(found, [Fault::Heal], "{patience}");
    }
}

#[test]
fn a_saga_is_continued_until_its_retries_run_out() {
    let trace = run("protocol: saga-orchestrated\nretries: 8\nafter step 1: crash s2");
    let state = |trace: &Trace| trace.snapshot(trace.len()).processes[0].status.state.clone();
    assert_eq!(state(&trace), "EXECUTING");
    assert_eq!(state(&finished(trace)), "COMPENSATING");
}

#[test]
fn no_run_of_the_library_stops_early() {
    let early = LIBRARY.iter().filter(|entry| continued(&simulate(&entry.scenario())).is_some());
    assert_eq!(early.map(|entry| entry.id).collect::<Vec<_>>(), [""; 0]);
}

#[test]
fn the_outcome_of_a_continued_run_does_not_depend_on_its_patience_limit() {
    for entry in LIBRARY {
        let mut impatient = entry.scenario().draft();
        impatient.environment.patience_ticks = 1;
        let trace = finished(simulate(&impatient.build().expect("it is valid")));

        let expected = Ending::of_run(&simulate(&entry.scenario()));
        assert_eq!(Ending::of_run(&trace), expected, "{}", entry.id);
    }
}

#[test]
fn the_outcome_names_the_limit_on_ballots() {
    let trace = run("protocol: paxos-commit\nrounds: 1\n\
        just after a1 receives its 3rd vote: crash L\njust after L2's 1st log write: crash L2\n\
        at tick 500: recover L\njust after L's 1st log write: crash L\n\
        at tick 3000: recover L\nat tick 3000: recover L2");
    let outcome = Explanation::of(&finished(trace)).outcome;
    assert!(outcome.ends_with(&format!("{LIMIT} the option “Ballots per leader”.")), "{outcome}");
}

fn assert_says(trace: Trace, parts: &[&str]) {
    let text = Explanation::of(&trace.with_shop_names()).to_string();
    assert!(parts.iter().all(|part| text.contains(part)), "{text}");
}

#[test]
fn the_explanation_of_a_repaired_run_names_every_process_involved_in_the_recovery() {
    let healed = "#/play/1hpAl9gQQBQADAQAHAQ4BAQZDT01NSVQACgBOCAt1DqShs6YF";
    assert_says(opened(healed), &["All three databases timed out, asked Checkout"]);

    let restarted = "#/play/1uwdRWwkADHBheG9zLWNvbW1pdAICAAIDAwigBhAFAwUBAAQAAQ8yYSgwLCBwcmVwYXJlZCkACgsEAQQHCgA8BQcLcA7CgMLcBg";
    assert_says(
        opened(restarted),
        &["until Acceptor 2 and Standby restarted.", "No acceptor had received a YES from any"],
    );
}

#[test]
fn the_story_of_an_unrepaired_run_says_what_the_fault_did() {
    let saga = "#/play/1csClVAEQBQMAAQAHCAcBAQNZRVMA";
    let saga = edited(&opened(saga).scenario, |own| *own = draft("saga-orchestrated", 3)).draft;
    assert_says(
        simulate(&saga.build().expect("it is valid")),
        &["is unfinished, and a partition cuts"],
    );

    let store = coordinator_tests::library("kv-lost-update").to_text();
    let store = run(&format!("{store}\nafter step 13: crash T1"));
    assert_says(
        store,
        &["Client 1 is lost in a crash", "waited for Client 1's lock", "Timeout: Database"],
    );
}
