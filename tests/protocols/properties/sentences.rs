//! The sentences of an explanation agree with the events of runs that have one to three random faults.

use coordinator_engine::{
    analysis::{
        stored_votes::StoredVotes,
        verdict::{ON_REQUEST, Occurrence, Verdict},
    },
    event::Event,
    fault::{Fault, Nature},
    scenario::{Draft, Notes, Scenario, Trigger},
    simulate::simulate,
    trace::{Fate, MessageView, Trace},
};
use coordinator_explain::story::{
    Alternative, Alternatives, Beat, BeatKind, Cause, Ending, Explanation, Fix,
};
use coordinator_protocols::protocol::{Decision, Level, Phase, ProcessSet, Work};
use proptest::{
    collection::vec,
    prelude::*,
    sample::{Index, select},
    test_runner::{RngSeed, TestRunner},
};

const SAGAS: [&str; 3] = [
    "protocol: saga-orchestrated",
    "protocol: saga-choreographed",
    "protocol: saga-choreographed-bus\nvotes: yes, no",
];
const STORES: [&str; 3] = [
    "protocol: kv-no-locks\nparticipants: 1\nscript: T1: r(n) w(n); T2: r(n) w(n); order: T1 T2 T1 T1 T2 T2",
    "protocol: kv-read-committed\nparticipants: 1\nscript: T1: r(n) w(n); T2: r(n) w(n)",
    "protocol: kv\nparticipants: 1\nscript: T1: w(x); T2: w(y)",
];

/// Adds a fault after a step of a run, unless the run then refuses one of its faults.
fn with_fault(trace: Trace, (kind, place): (u8, Index)) -> Trace {
    let step = u32::try_from(1 + place.index(trace.steps.len().min(50))).expect("it is small");
    let latest = trace.messages.iter().rfind(|message| message.sent_in < step);
    let Some(message) = latest.or_else(|| trace.messages.first()).map(MessageView::named) else {
        return trace;
    };
    let actor = trace.events_of(step - 1).iter().find_map(Event::process).unwrap_or(message.from);
    let now = Trigger::Step(step);
    let later = Trigger::Tick(trace.steps[step as usize - 1].at.0 + 20);
    let (from, to) = (ProcessSet::one(message.from), ProcessSet::one(message.to));

    let draft = Draft { notes: Notes::default(), ..trace.scenario.draft() };
    let draft = match kind {
        0 => draft.with(Trigger::Sent(message), Fault::Drop(message)),
        1 => draft.with(Trigger::Sent(message), Fault::Duplicate(message)),
        2 => draft.with(now, Fault::Cut { from, to, both_ways: true }),
        3 => draft.with(now, Fault::Crash(actor)),
        _ => draft.with(now, Fault::Crash(actor)).with(later, Fault::Recover(actor)),
    };
    let replay = draft.build().ok().map(|scenario| simulate(&scenario));
    replay.filter(|replay| replay.refused.is_empty()).unwrap_or(trace)
}

/// Checks some scenarios, each time with other random faults.
fn for_each_run(scenarios: &[&'static str], holds: impl Fn(&Trace) -> bool) {
    let config = ProptestConfig {
        cases: crate::cases() / 2,
        rng_seed: RngSeed::Fixed(1),
        max_shrink_iters: 0,
        failure_persistence: None,
        ..ProptestConfig::default()
    };
    let runs = (select(scenarios.to_vec()), vec((0..6u8, any::<Index>()), 1..=3));
    let result = TestRunner::new(config).run(&runs, |(text, faults)| {
        let calm = simulate(&Scenario::from_text(text).expect("it is valid"));
        let trace = faults.into_iter().fold(calm, with_fault);
        prop_assert!(holds(&trace), "{}\n{}", trace.scenario.to_text(), Explanation::of(&trace));
        Ok(())
    });
    result.unwrap_or_else(|failure| panic!("{failure}"));
}

/// Returns the statements of a run's cause that contain some words.
fn statements(trace: &Trace, words: &str) -> Vec<Cause> {
    let mut cause = Explanation::of(trace).cause;
    cause.retain(|statement| statement.sentence.contains(words));
    cause
}

#[test]
fn a_caption_mentions_an_earlier_decision_only_at_a_fault_or_restart() {
    for_each_run(&["protocol: 2pc-pa\nvotes: yes, no", "protocol: 2pc-pc"], |trace| {
        let beats = Beat::all(trace);
        let mut keeping = beats.iter().filter(|beat| beat.caption.contains("earlier decision"));
        keeping.all(|beat| matches!(beat.kind(), BeatKind::Fault(_)))
    });
}

#[test]
fn a_request_that_is_answered_later_is_not_called_ignored() {
    for_each_run(&STORES[2..], |trace| {
        statements(trace, " nothing.").iter().all(|statement| {
            let is_received = Fate::Received(statement.step - 1);
            let mut requests = trace.messages.iter().filter(|request| request.fate == is_received);
            requests.all(|request| {
                !trace.messages.iter().any(|answer| {
                    (answer.from, answer.to, answer.again) == (request.to, request.from, false)
                        && answer.sent_in >= statement.step
                })
            })
        })
    });
}

#[test]
fn an_explanation_does_not_place_a_crash_before_a_step_that_had_already_executed() {
    for_each_run(&SAGAS, |trace| {
        statements(trace, "before it executed").iter().all(|statement| {
            let victim = trace.events_of(statement.step - 1).iter().find_map(Event::process);
            let earlier = trace.events_until(statement.step - 1).iter();
            !earlier
                .filter(|event| event.process() == victim)
                .any(|event| matches!(event, Event::WorkEnded { .. }))
        })
    });
}

#[test]
fn the_explanation_of_a_crash_after_the_vote_requests_names_all_their_receivers() {
    for_each_run(&["protocol: 2pc"], |trace| {
        statements(trace, "C crashed after it sent VOTE-REQ to p").iter().all(|statement| {
            let (start, _) =
                statement.sentence.split_once(", but").unwrap_or((&statement.sentence, ""));
            let mut requests = trace.messages.iter().filter(|message| message.name == "VOTE-REQ");
            requests.all(|request| start.contains(trace.setup.name(request.to)))
        })
    });
}

#[test]
fn no_caption_says_that_a_crashed_client_writes() {
    for_each_run(&STORES[2..], |trace| {
        Beat::all(trace).iter().all(|beat| {
            let then = trace.snapshot(beat.first_step - 1);
            let mut down = trace.setup.ids().filter(|id| !then.processes[id.index()].up);
            down.all(|id| !beat.caption.contains(&format!("{} writes", trace.setup.name(id))))
        })
    });
}

#[test]
fn captions_mention_a_saga_step_no_more_often_than_it_runs() {
    for_each_run(&SAGAS, |trace| {
        let beats = Beat::all(trace);
        (0..3).all(|step| {
            let words = format!("executes step {}", step + 1);
            let runs = trace.events.iter().filter(
                |event| matches!(event, Event::WorkEnded { work, .. } if *work == Work::Step(step)),
            );
            beats.iter().filter(|beat| beat.caption.contains(&words)).count() <= runs.count()
        })
    });
}

#[test]
fn a_caption_of_a_store_run_does_not_mention_the_votes_before_their_prepare_records() {
    for_each_run(&STORES[2..], |trace| {
        Beat::all(trace).iter().all(|beat| {
            let after_votes = beat.caption.split_once("YES to T1 and T2");
            after_votes.is_none_or(|(_, rest)| !rest.contains("logs “prepare"))
        })
    });
}

#[test]
fn an_explanation_says_that_a_leader_found_votes_only_at_acceptors_that_hold_them() {
    for_each_run(&["protocol: paxos-commit"], |trace| {
        statements(trace, "it found YES").iter().all(|Cause { sentence, step, .. }| {
            let (start, _) = sentence.split_once("it found YES").expect("it has these words");
            let start = start.to_lowercase();
            let Some((_, places)) = start.rsplit_once(" at ") else { return true };

            let mut named = trace.setup.ids().filter(|id| places.contains(trace.setup.name(*id)));
            named.all(|id| {
                let promise = trace.messages.iter().rfind(|message| {
                    message.from == id && message.name.starts_with("1b") && message.sent_in < *step
                });
                let cursor = promise.expect("the acceptor answered").sent_in + 1;
                let state = StoredVotes::at(trace, cursor).expect("it is Paxos Commit");
                let mut own = state.acceptors().iter().filter(|(holder, _)| *holder == id);
                own.all(|(_, acceptor)| {
                    trace.setup.workers().into_iter().all(|voter| acceptor.vote(voter).is_some())
                })
            })
        })
    });
}

#[test]
fn an_explanation_says_that_the_pre_commit_state_was_reported_only_if_such_a_report_arrived() {
    let logged =
        "protocol: 3pc-quorum\njust after C's 1st log write: crash C\nat tick 60: recover C";
    for_each_run(&[logged], |trace| {
        let cause = Explanation::of(trace).summary();
        let is_reported = trace
            .messages
            .iter()
            .any(|message| message.name == "STATE PC" && matches!(message.fate, Fate::Received(_)));
        let commits = Verdict::at(trace, trace.len()).decisions.contains(&Some(Decision::Commit));

        if cause.contains("reported the pre-commit state") {
            is_reported
        } else {
            !(commits && cause.contains("had reached no")) || cause.contains("knew of PRE-COMMIT")
        }
    });
}

#[test]
fn an_explanation_says_that_a_duplicate_was_ignored_if_it_arrived_during_its_step() {
    for_each_run(&SAGAS, |trace| {
        let mut is_working = vec![false; trace.setup.processes.len()];
        let mut has_copy = false;
        for event in &trace.events {
            match *event {
                Event::WorkBegan { process, .. } => is_working[process.index()] = true,
                Event::WorkEnded { process, .. } => is_working[process.index()] = false,
                Event::Received { process, message } => {
                    has_copy |= is_working[process.index()]
                        && trace.messages[message.index()].phase != Phase::Receipt;
                }
                _ => {}
            }
        }

        let is_told = !statements(trace, "ignored the copy").is_empty();
        // Further faults may take its place in the cause.
        is_told == has_copy || (has_copy && trace.scenario.interventions.len() > 1)
    });
}

fn is_unfinished(trace: &Trace) -> bool {
    matches!(Ending::of_run(trace), Ending::Blocked | Ending::Undecided | Ending::Unknown)
}

#[test]
fn an_isolation_level_that_prevents_the_anomaly_is_never_listed_as_not_a_fix() {
    for_each_run(&STORES[..2], |trace| {
        let Some(occurrence) = Occurrence::all(trace, trace.len()).pop() else { return true };
        let Some(table) = Alternatives::of(trace) else { return is_unfinished(trace) };
        let text = table.to_string();
        let rejected = text.split_once("Not a fix").map_or("", |(_, rows)| rows);

        table.rows.iter().all(|row| {
            let replay = simulate(row.scenario());
            let verdict = Verdict::asking(&replay, replay.len(), &ON_REQUEST);
            let is_sound = verdict.violated().is_none();
            let prevents = |level: Level| occurrence.anomaly.is_prevented_by(level, 1);
            let is_enough = is_sound && row.level().is_none_or(prevents);
            !(is_enough && rejected.contains(&row.link)) && (!row.is_fix || is_sound)
        })
    });
}

#[test]
fn a_row_of_the_isolation_table_keeps_a_fault_only_if_the_row_fixes_an_anomaly() {
    let has_fault = |row: &Alternative| {
        let mut all = row.scenario().interventions.iter();
        all.any(|it| it.fault.kind().info().nature == Nature::Fault)
    };
    for_each_run(&STORES[1..], |trace| {
        let rows = Alternatives::of(trace).map_or_else(Vec::new, |table| table.rows);
        rows.iter().all(|row| row.is_fix || !has_fault(row))
    });
}

#[test]
fn another_protocol_is_not_offered_as_the_fix_of_a_mistake() {
    let text = "protocol: 2pc-pc\nmistake: m6\nparticipants: 2\n\
        once the 1st message from C to p2 is in flight: drop the 1st message from C to p2\n\
        at tick 1: crash C\nat tick 40: recover C";
    let trace = simulate(&Scenario::from_text(text).expect("it is valid"));
    assert_eq!(Ending::of_run(&trace), Ending::Violated);
    assert_eq!(Fix::of(&trace).map(|fix| fix.variant()), Some(None));
}
