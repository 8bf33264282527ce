use std::rc::Rc;

use coordinator_engine::{
    registry::ProtocolId,
    scenario::{Draft, LIBRARY, Scenario, entry},
};
use coordinator_protocols::protocol::ProcessId;

use crate::run::{
    diagram::{Rect, Size, links::links},
    model::{at_cursor::AtCursor, run::Run},
    picture::{Drawing, Part, Picture, Room},
};

const DESKTOP: (i32, i32) = (955, 600);
const ROOMS: [(i32, i32); 6] =
    [DESKTOP, (794, 435), (700, 300), (460, 250), (372, 300), (300, 200)];

fn run(id: &str) -> Rc<Run> {
    Rc::new(Run::of(&entry(id).expect("it is in the library").scenario()))
}

fn picture(run: &Run, (width, height): (i32, i32)) -> Box<dyn Picture> {
    let room = Room { size: Size { width, height }, whole: false };
    run.picture.and_then(|arrange| arrange(run, room)).expect("a saga has a picture")
}

fn drawn(run: &Rc<Run>, cursor: u32) -> Drawing {
    picture(run, DESKTOP).draw(&AtCursor::new(run, cursor))
}

/// Returns the words of a process's card.
fn card(drawing: &Drawing, id: u8) -> String {
    let (_, card) = drawing.cards.iter().find(|it| it.0 == ProcessId(id)).expect("it has a card");
    let state = card.state.iter().map(|it| it.1.clone());
    state.chain(card.body.iter().map(Part::words)).collect::<Vec<_>>().join(" | ")
}

fn words(drawing: &Drawing) -> String {
    let cards = drawing.cards.iter().map(|(id, _)| card(drawing, id.0));
    let others = drawing.panels.iter().map(Part::words);
    cards.chain(others).collect::<Vec<_>>().join("\n")
}

#[test]
fn an_orchestrator_that_undid_everything_in_the_wrong_order_is_not_mistaken() {
    let run = run("m19-forward-order");
    assert!(!card(&drawn(&run, run.end()), 0).contains("elieves"));
}

#[test]
fn the_last_picture_shows_what_went_wrong() {
    for (id, process, expected) in [
        ("m16-key-after-effect", 0, "believes that all went well"),
        ("m16-key-after-effect", 0, "✓ Charge at attempt 2 to undo: Refund"),
        ("m16-key-after-effect", 2, "Card $30 + $30 | Logged keys too late"),
        ("m14-refunded-twice", 2, "$30 refunded ×2 | Logged keys none for Charge none for Refund"),
        ("m15-no-direction", 2, "Logged keys Charge same for Refund"),
        ("m17-no-tombstone", 1, "no tombstone"),
        ("saga-late-step", 1, "not reserved | Logged keys tombstone"),
        ("saga-service-down-too-long", 0, "no reply, 3 attempts cancelled by Refund Ship"),
        ("m18-unknown-not-undone", 0, "never sent"),
        ("m20-gives-up", 0, "gave up on Refund ×3"),
        ("m23-after-the-pivot", 0, "cannot be undone"),
        ("saga-dead-letter", 0, "Release ×3, left to an operator"),
        ("m30-log-not-resumed", 0, "Charge never sent"),
        ("m29-undone-says-done", 0, "✓ Reserve at attempt 2 already undone"),
        ("x16-log-in-memory", 0, "forgot the order"),
        (
            "m21-no-outbox",
            2,
            "Forgot its event | Heard ItemReserved | Card $30 charged | Published nothing",
        ),
        ("m14-no-inbox", 2, "Card $30 + $30"),
        ("m21-no-outbox", 3, "Waits forever | Heard nothing"),
        ("saga-events-outbox", 2, "Published CardCharged | Outbox empty"),
        ("checkout-lost-update", 2, "In stock 2 → 1 → 0 → 2 | Should be 1"),
        ("checkout-no-lock", 2, "Customer 1 1 released | Customer 2 sold out"),
    ] {
        let run = run(id);
        let found = card(&drawn(&run, run.end()), process);
        assert!(found.contains(expected), "{id}: {found}");
    }
}

/// Returns the words of the last picture of a run whose lines are separated by semicolons.
fn ending(protocol: &str, lines: &str) -> String {
    let text = format!("protocol: {protocol}\nparticipants: 3\n{}", lines.replace("; ", "\n"));
    let run = Rc::new(Run::of(&Scenario::from_text(&text).expect("the run is valid")));
    words(&drawn(&run, run.end()))
}

#[track_caller]
fn assert_says(found: &str, present: &[&str], absent: &str) {
    assert!(present.iter().all(|it| found.contains(it)) && !found.contains(absent), "{found}");
}

#[test]
fn a_fanned_out_event_is_missing_only_for_those_who_did_not_get_it() {
    let of = |faults: &str| {
        let start = "mistake: m21; failure: fan-out; votes: yes, yes, no";
        ending("saga-choreographed", &format!("{start}; {faults}; at tick 150: recover s3"))
    };
    let expected = ["Published ShippingFailed", "not sent to Payment", "Waits forever"];
    assert_says(&of("just after s3's 3rd message: crash s3"), &expected, "never sent");
    let found =
        of("once the 1st message from s3 to s1 is in flight: drop the 1st message from s3 to s1; \
                    just after s3's 4th message: crash s3");
    assert_says(&found, &["ShippingFailed: lost", "Waits forever"], "never sent");
}

#[test]
fn a_cancellation_hides_only_the_forgotten_event_that_it_replaces() {
    let of =
        |faults: &str| ending("saga-choreographed", &format!("mistake: m21; stuck: 1; {faults}"));
    let found = of("just after s2's 1st log write: crash s2; at tick 150: recover s2");
    let expected = ["Forgot its event", "Waits forever", "ParcelShipped: never happens"];
    assert_says(&found, &expected, "compensated");
    let found =
        of("once the 1st message from s1 to s2 is in flight: drop the 1st message from s1 to s2; \
                    at tick 400: crash s1; at tick 410: recover s1");
    assert_says(&found, &["compensated", "ItemReserved: lost"], "Forgot");
}

#[test]
fn each_customer_has_keys_of_its_own() {
    let crash = "sagas: 2; just after s2's 1st log write: crash s2; at tick 90: recover s2";
    let found = ending("saga-orchestrated", &format!("mistake: m16; {crash}"));
    assert_says(&found, &["too late"], "none for");
}

#[test]
fn a_reply_that_the_orchestrator_ignores_is_not_ticked() {
    let late = "once the 1st message from s1 to O is in flight: delay the 1st message from s1 to O by 300 ticks";
    for lines in [
        format!("mistake: m18; retries: 0; {late}"),
        format!("mistake: x16; {late}; at tick 30: crash O; at tick 35: recover O"),
    ] {
        let found = ending("saga-orchestrated", &lines);
        assert_says(&found, &["Reserve no reply"], "✓");
    }
}

#[test]
fn an_orchestrator_that_never_resumes_is_not_undoing() {
    for (moment, expected) in
        [("message", "Release: no reply"), ("log write", "Release never sent")]
    {
        let crash = format!("just after O's 3rd {moment}: crash O; at tick 150: recover O");
        let found =
            ending("saga-orchestrated", &format!("mistake: m30; votes: yes, no, yes; {crash}"));
        assert_says(&found, &["never resumes", expected], "undoing");
    }
}

#[test]
fn the_expected_stock_is_never_negative() {
    let faults = "at tick 40: crash s1; at tick 40: s1 loses its log; at tick 41: recover s1";
    let found = ending("checkout", &format!("sagas: 2; stock: 1; {faults}"));
    assert_says(&found, &["Oversold by 1"], "Should be");
}

#[test]
fn a_skipped_compensation_harms_its_own_service() {
    let harms = |id| {
        let run = run(id);
        let at = AtCursor::new(&run, run.end());
        at.consequences().iter().map(|it| it.label(&run.trace.setup)).collect::<Vec<_>>()
    };
    for id in ["m18-unknown-not-undone", "m20-gives-up"] {
        assert_eq!(harms(id), ["Payment: charged, never refunded"], "{id}");
    }
    assert_eq!(harms("m19-forward-order"), ["Inventory: released too early"]);
}

#[test]
fn an_event_is_missing_only_once_its_service_has_restarted_without_it() {
    let run = run("m21-no-outbox");
    let mut has_crashed = false;
    for cursor in 0..=run.end() {
        let is_up = run.trace.snapshot(cursor).processes[2].up;
        has_crashed |= !is_up;
        let is_missing = words(&drawn(&run, cursor)).contains("CardCharged: never sent");
        assert_eq!(is_missing, has_crashed && is_up, "at {cursor}");
    }
}

#[test]
fn an_event_waits_in_the_outbox_while_its_service_is_down() {
    let run = run("saga-events-outbox");
    let down = (0..run.end()).find(|it| !run.trace.snapshot(*it).processes[2].up);
    let found = card(&drawn(&run, down.expect("Payment crashes")), 2);
    assert!(found.ends_with("Published nothing | Outbox CardCharged"), "{found}");
}

fn has_class(part: &Part, class: &str) -> bool {
    part.class.contains(class) || part.children.iter().any(|it| has_class(it, class))
}

#[test]
#[cfg_attr(playground, ignore)]
fn a_saga_without_a_mistake_never_shows_harm() {
    let mut sagas = 0;
    for entry in LIBRARY {
        let scenario = entry.scenario();
        let mistake = scenario.info().option("mistake").map(|it| scenario.options.get(it));
        if !scenario.info().id.starts_with("saga") || mistake != Some(0) {
            continue;
        }
        let run = Rc::new(Run::of(&scenario));
        sagas += 1;
        for cursor in 0..=run.end() {
            let drawing = drawn(&run, cursor);
            let parts = drawing.cards.iter().flat_map(|it| &it.1.body).chain(&drawing.panels);
            let mut harm =
                parts.filter(|it| has_class(it, "is-missing") || has_class(it, "is-wrong"));
            assert_eq!(harm.next().map(Part::words), None, "{}@{cursor}", entry.id);
        }
    }
    assert!(sagas > 20, "{sagas}");
}

#[test]
fn the_effect_of_a_harmed_service_is_red() {
    let mut harmed = 0;
    for entry in LIBRARY.iter().filter(|entry| entry.scenario().info().family.info().has_steps) {
        let run = run(entry.id);
        let (at, drawing) = (AtCursor::new(&run, run.end()), drawn(&run, run.end()));

        for harm in at.consequences() {
            let (_, card) = drawing.cards.iter().find(|(id, _)| *id == harm.process).unwrap();
            let is_red = card.body.iter().any(|row| has_class(row, "is-wrong"));
            assert!(is_red, "{}: {}", entry.id, harm.text);
            harmed += 1;
        }
    }
    assert!(harmed > 10, "{harmed}");
}

#[test]
fn only_a_process_that_passes_events_on_is_called_the_bus() {
    for (id, name) in [("m21-no-outbox", "Order log"), ("course-19-3-2-as-taught", "Event bus")] {
        let setup = &run(id).trace.setup;
        assert_eq!(setup.display_name(ProcessId(0)), name);
        assert_eq!(setup.role_name(ProcessId(0)), name.to_lowercase());
    }
}

#[test]
fn a_workflow_keeps_its_names_and_has_no_keys() {
    let run = run("workflow-parallel");
    let found = words(&drawn(&run, run.end()));
    assert!(
        found.contains("ReleaseStock never sent") && !found.contains("key") && !found.contains('$'),
        "{found}"
    );
}

#[test]
#[cfg_attr(playground, ignore)]
fn cards_stay_apart_and_no_route_passes_under_one() {
    let kinds = [
        ("saga-orchestrated", "sagas", 1),
        ("saga-orchestrated", "sagas", 2),
        ("saga-choreographed", "failure", 1),
    ];
    for ((protocol, option, value), count) in
        kinds.into_iter().flat_map(|it| [1, 2, 3, 5, 8, 32].map(|count| (it, count)))
    {
        let protocol = ProtocolId::named(protocol).expect("it is in the registry");
        let mut draft = Draft::new(protocol, count).with_option(option, value);
        // The last step is refused, so that a failure goes to every service.
        draft.votes[usize::from(count) - 1] = coordinator_protocols::protocol::WorkOutcome::Refused;
        let scenario: Scenario = draft.build().expect("it is valid");
        let run = Run::of(&scenario);
        let mut pairs: Vec<_> = run.trace.messages.iter().map(|it| (it.from, it.to)).collect();
        pairs.extend(links(&run.trace).iter().map(|it| (it.0, it.1)));
        for room in ROOMS {
            let picture = picture(&run, room);
            let (layout, which) =
                (picture.layout(), format!("{option} {value}, {count} in {room:?}"));
            for (nth, card) in layout.cards.iter().enumerate() {
                let is_inside = card.x.min(card.y) >= 0
                    && card.right() <= room.0
                    && card.bottom() <= layout.size.height;
                let is_apart =
                    layout.cards[..nth].iter().all(|it: &Rect| !it.closer_than(*card, 3));
                assert!(is_inside && is_apart, "{which}: {card:?}");
            }
            for (from, to) in pairs.iter().copied() {
                let others = run.trace.setup.ids().filter(|it| ![from, to].contains(it));
                let under = picture.route(from, to).passes_under(others.map(|it| layout.card(it)));
                assert_eq!(under, None, "{which}: {from:?} to {to:?}");
            }
        }
    }
}

#[test]
fn an_event_that_passes_through_the_bus_is_drawn_as_two_arrows() {
    let arrows = |id| {
        let run = run(id);
        let paths = drawn(&run, run.end()).paths;
        paths.iter().filter(|(class, _)| class.starts_with("saga-arrow")).count()
    };
    // Of three events, the last one ends at the bus.
    assert_eq!(arrows("saga-events-completed"), 3);
    assert_eq!(arrows("saga-events-bus"), 5);
}

#[test]
fn a_choreography_marks_the_steps_of_an_unfinished_order() {
    let found = ending("saga-choreographed", "after step 5: crash s2");
    assert_says(&found, &["Reserved, order unfinished", "(unfinished)"], "none recorded");
}
