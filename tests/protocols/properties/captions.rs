//! A caption states only what has happened by its cursor.
#![cfg(not(playground))]

use coordinator_engine::{
    event::Event,
    scenario::{Fault, LIBRARY, Trigger},
    simulate::simulate,
    trace::Trace,
};
use coordinator_explain::story::{Beat, Ending};
use coordinator_protocols::protocol::{ProcessId, ProcessSet};
use coordinator_tests::{draft, library};

fn text_at(trace: &Trace, cursor: u32) -> String {
    let beat = Beat::all(trace).into_iter().find(|beat| cursor <= beat.last_step);
    beat.expect("the beats cover the run").description_of(trace, 0..cursor)
}

/// Returns a run with the same first steps, in which the next process to act crashes instead.
fn interrupted(trace: &Trace, cursor: u32) -> Option<Trace> {
    let next = trace.events_of(cursor).iter().find_map(Event::process)?;
    let scenario = trace.scenario.draft().with(Trigger::Step(cursor), Fault::Crash(next));
    Some(simulate(&scenario.build().ok()?).with_shop_names())
}

/// Checks every `stride`th cursor of each library run.
fn check_library(stride: usize) {
    for (place, entry) in LIBRARY.iter().enumerate() {
        let trace = simulate(&entry.scenario()).with_shop_names();
        let beats = Beat::all(&trace);

        for cursor in (1..trace.len()).skip(place % stride).step_by(stride) {
            let Some(other) = interrupted(&trace, cursor) else { continue };
            let beat = &beats[beats.partition_point(|beat| beat.last_step < cursor)];
            let text = beat.description_of(&trace, 0..cursor);
            assert_eq!(text, beat.description_of(&other, 0..cursor), "{}@{cursor}", entry.id);

            let is_same = |twin: &Beat| {
                (twin.first_step, twin.last_step, twin.kind())
                    == (beat.first_step, cursor, beat.kind())
            };
            if text == beat.description()
                && let Some(twin) = Beat::all(&other).into_iter().find(is_same)
            {
                // Neither verb says that the work takes effect.
                let neutral = |text: &str| text.replace("tries to", "starts to");
                assert_eq!(neutral(&text), neutral(twin.description()), "{}@{cursor}", entry.id);
            }
        }
    }
}

#[test]
fn a_later_crash_changes_no_earlier_caption_in_a_sample_of_runs() {
    check_library(23);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn a_later_crash_changes_no_earlier_caption() {
    check_library(1);
}

#[test]
fn a_round_has_its_caption_once_its_messages_are_in_flight() {
    let trace = simulate(&library("2pc-commit")).with_shop_names();
    for (beat, cursor) in Beat::of_correct_commit(&trace).iter().zip([4, 19, 26, 35]) {
        assert!(cursor < beat.last_step);
        assert_eq!(beat.description_of(&trace, 0..cursor), beat.caption);
    }
}

#[test]
fn a_caption_describes_a_saga_command_before_its_reply_exists() {
    let trace = simulate(&draft("saga-orchestrated", 3).build().expect("it is valid"));
    assert_eq!(text_at(&trace, 0), "");
    assert_eq!(text_at(&trace, 3), "O sends T1 to s1.");
    assert_eq!(text_at(&trace, 8), "O sends T1 to s1. s1 executes step 1 and reports success.");
}

#[test]
fn a_caption_shows_no_value_for_a_read_whose_request_is_in_flight() {
    let trace = simulate(&library("kv-lost-update")).with_shop_names();
    let [request, reply] = [0, 1].map(|nth| text_at(&trace, trace.messages[nth].sent_in + 1));
    assert!(request.starts_with("Client 1 sends READ"), "{request}");
    assert_eq!(reply, "Client 1 reads balance: $100.");
}

#[test]
fn the_last_caption_reports_a_split_decision_exactly_if_a_property_is_violated() {
    let calm = simulate(&draft("3pc", 3).build().expect("it is valid"));
    let from = ProcessSet::one(ProcessId(0));
    let isolation = Fault::Cut { from, to: calm.setup.workers(), both_ways: true };

    let mut splits = Vec::new();
    for cursor in 1..calm.len() {
        let scenario = calm.scenario.draft().with(Trigger::Step(cursor), isolation);
        let trace = simulate(&scenario.build().expect("it is valid")).with_shop_names();
        let last = Beat::all(&trace).pop().expect("the run has steps");
        let consequence = last.consequence().expect("it is the last beat");

        let is_split = consequence.starts_with("The decision is split");
        assert_eq!(is_split, Ending::of_run(&trace) == Ending::Violated, "{consequence}");
        splits.extend(is_split.then_some(last.caption));
    }

    let sides = "Checkout committed, but all three databases aborted.";
    assert!(splits.iter().any(|caption| caption.contains(sides)), "{splits:?}");
}
