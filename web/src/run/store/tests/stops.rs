//! A stop tells what has happened since the previous one, and nothing else.

use std::rc::Rc;

use coordinator_engine::{
    event::Event,
    scenario::{Link, Scenario},
};

use crate::run::{
    model::{at_cursor::AtCursor, caption::Caption, run::Run, samples},
    store::Playback,
};

const BLOCKED_SHIP: &str = "14WCKGAUAEXNhZ2Etb3JjaGVzdHJhdGVkEAUBAAEABwgHAQEHVDEgZG9uZQAQBQIAAQADAgABAGQBB1QyIGRvbmUBB1QyIGRvbmULLg6u76GjDA";
const LATE_INQUIRY: &str = "1-m7YGwYQBQADAQAHAg0BAQZDT01NSVQAEAUBAAEAAwEAAQBkAQdJTlFVSVJZAQdJTlFVSVJZEAUBAAEACAEHSU5RVUlSWQALMQ0KDrPD2ZMG";

/// Returns the caption of a stop with its remark, unless that is a rule's reason.
fn told(at: &AtCursor) -> String {
    let Caption { text, remark, cites_rule } = Caption::of(at, Playback::PLAYING);
    if cites_rule { text } else { format!("{text} {remark}") }
}

fn linked(link: &str) -> Rc<Run> {
    Rc::new(Run::of(&Link::parse(link).expect("it is a link").scenario))
}

#[track_caller]
fn assert_told_once(run: &Rc<Run>, phrases: &[&str]) {
    let all: Vec<_> = run.timeline.stops().map(|stop| told(&AtCursor::new(run, stop))).collect();
    for phrase in phrases {
        let count = all.iter().filter(|text| text.contains(phrase)).count();
        assert_eq!(count, 1, "{phrase}: {all:#?}");
    }
}

/// Returns the phrases that only an event of this kind can justify.
const fn phrases(event: &Event) -> &'static [&'static str] {
    match event {
        Event::Sent { .. } => &[" sends ", " send ", " publishes ", " reports success"],
        Event::TimedOut { .. } => &[" out waiting for "],
        Event::Wrote { .. } => &[" logs ", " log “"],
        Event::Received { .. } => &[" receives ", " ignores "],
        Event::Lost { .. } => &["The partition blocks ", " are lost, "],
        _ => &[],
    }
}

/// Returns whether the frame has the event that a sentence states by `phrase`, by the process that
/// the sentence begins with, and as often as it says.
fn is_in_frame(at: &AtCursor, sentence: &str, phrase: &str) -> bool {
    let trace = &at.run.trace;
    let is_subject = |id: &_| sentence.starts_with(&format!("{} ", trace.setup.display_name(*id)));
    let subject = trace.setup.ids().find(is_subject);
    let events = at.frame().flat_map(|step| trace.events_of(step)).filter(|event| {
        phrases(event).contains(&phrase) && (subject.is_none() || event.process() == subject)
    });
    events.count() > usize::from(phrase == " sends " && sentence.contains(" twice"))
}

#[test]
#[cfg_attr(playground, ignore)]
fn a_caption_tells_only_steps_since_the_previous_stop() {
    let mut flaws = Vec::new();
    for (name, run) in samples::runs() {
        let known: std::collections::BTreeSet<_> =
            run.trace.events.iter().flat_map(phrases).collect();
        for stop in run.timeline.stops() {
            let at = AtCursor::new(&run, stop);
            for sentence in told(&at).split(". ") {
                let mut stated = known.iter().filter(|phrase| sentence.contains(**phrase));
                if !stated.all(|phrase| is_in_frame(&at, sentence, phrase)) {
                    flaws.push(format!("{name} at {stop}: {sentence}"));
                }
            }
        }
    }
    assert!(flaws.is_empty(), "{flaws:#?}");
}

#[test]
fn three_requests_are_told_as_one_and_two_more() {
    let run = linked(BLOCKED_SHIP);
    assert_eq!(run.timeline.next_frame(27), 33);
    assert_told_once(&run, &["twice more", "Checkout ignores the repeated"]);
}

#[test]
fn the_end_of_a_beat_does_not_retell_its_stops() {
    let run = super::open("m28-undo-overtakes-work").run.clone();
    assert_told_once(&run, &["Checkout times out", " a tombstone", "success. But that step has"]);
}

#[test]
fn a_late_inquiry_and_its_ignored_answer_are_told() {
    let phrases = ["receives INQUIRY late and sends ABORT", "Inventory ignores ABORT"];
    assert_told_once(&linked(LATE_INQUIRY), &phrases);
}

#[test]
fn an_ignored_copy_is_told() {
    let text = "protocol: saga-orchestrated\nafter step 11: duplicate the 1st T2 from O to s2";
    let run = Rc::new(Run::of(&Scenario::from_text(text).expect("it is valid")));
    assert_told_once(&run, &["is duplicated", "ignores the repeated Charge"]);
}

#[test]
fn a_queued_request_is_not_called_ignored() {
    let run = super::open("checkout-last-item").run.clone();
    let text = told(&AtCursor::new(&run, 34));
    assert!(text.contains("for customer 2") && !text.contains("ignores"), "{text}");
}

#[test]
fn a_remark_is_made_once() {
    assert_told_once(&super::open("m16-key-after-effect").run, &["can recognise a retry"]);
}

#[test]
fn only_the_first_blocked_retry_has_a_stop() {
    let run = super::open("3pc-quorum-partition").run.clone();
    let stops = [36, 38, 52, 54, 75, 90].into_iter().filter(|step| run.timeline.is_stop(*step));
    assert_eq!(stops.collect::<Vec<_>>(), [38]);
}

#[test]
fn the_loss_of_messages_to_a_crashed_process_is_told_once() {
    let text = "protocol: saga-orchestrated\nafter step 3: crash s2";
    let run = Rc::new(Run::of(&Scenario::from_text(text).expect("it is valid")));
    assert_told_once(&run, &["Messages to Payment are lost"]);
}
