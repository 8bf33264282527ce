//! Tests of the cards' content, at each level of detail.

use std::rc::Rc;

use coordinator_engine::{
    event::Event,
    scenario::{Link, Scenario, entry},
};

use super::*;
use crate::{
    run::{model::run::Run, picture::Room, store::Rules},
    widgets::stage::{Arrangement, Content},
};

const DESKTOP: (i32, i32) = (1_000, 500);
/// Rooms for full, tall compact, low compact, dense and micro cards.
const ROOMS: [(i32, i32); 5] = [DESKTOP, (372, 420), (400, 200), (230, 200), (150, 200)];

fn run(id: &str) -> Rc<Run> {
    Rc::new(Run::of(&entry(id).expect("it is in the library").scenario()))
}

fn written(text: &str) -> Rc<Run> {
    Rc::new(Run::of(&Scenario::from_text(text).expect("it is valid")))
}

fn content(run: &Rc<Run>, cursor: u32, (width, height): (i32, i32)) -> Content {
    let arrangement = Arrangement::new(run, Room { size: Size { width, height }, whole: true });
    let at = AtCursor::new(run, cursor.min(run.end()));
    Content::new(&arrangement.input(&at), &Rules::default())
}

fn states(id: &str, cursor: u32) -> Vec<(Tone, String)> {
    let cards = content(&run(id), cursor, DESKTOP).cards;
    cards.into_iter().map(|card| (card.tone, card.state)).collect()
}

fn shows(card: &NodeModel, record: &str) -> bool {
    card.log.iter().flat_map(Log::words).any(|word| word == record)
}

#[test]
fn states_are_in_words_and_harm_is_red() {
    assert_eq!(states("2pc-commit", 22)[1], (Tone::InDoubt, "Prepared, in doubt".into()));
    let blocked = states("2pc-coordinator-crash", u32::MAX);
    assert_eq!(
        blocked[..2],
        [(Tone::Down, "Coordinator, crashed".into()), (Tone::Blocked, "Blocked".into())]
    );
    let tones: Vec<_> = states("3pc-split-brain", u32::MAX).into_iter().map(|it| it.0).collect();
    assert_eq!(tones, [Tone::Committed, Tone::Committed, Tone::Wrong, Tone::Wrong]);
    assert_eq!(
        states("course-19-3-4-as-taught", u32::MAX)[2],
        (Tone::Wrong, "Charged, never refunded".into())
    );
}

#[test]
fn a_commit_without_every_yes_is_red_and_the_abort_is_not() {
    // Payment votes NO, Checkout crashes, and the others commit alone.
    let link =
        Link::parse("165hoqwYCBQwDAQEQBQMAAQAEAAEDWUVTAAsbDQoOo5Hj3wU").expect("it is a link");
    let cards = content(&Rc::new(Run::of(&link.scenario)), u32::MAX, DESKTOP).cards;
    let states: Vec<_> = cards[1..].iter().map(|card| (card.tone, &*card.state)).collect();

    let wrong = (Tone::Wrong, "Committed, disagrees");
    assert_eq!(states, [wrong, (Tone::Aborted, "Aborted"), wrong]);
}

#[test]
fn a_card_has_the_word_of_the_rule_sheet_for_a_bare_state() {
    let has = |text: &str, word: &str| {
        let run = written(text);
        let mut cards = (0..=run.end()).flat_map(|cursor| content(&run, cursor, DESKTOP).cards);
        assert!(cards.any(|card| card.state == word), "{word}");
    };

    has("protocol: 2pc", "Working");
    let reader =
        "protocol: 2pc\nvotes: yes, yes, read\nat tick 20: crash p3\nat tick 60: recover p3";
    has(reader, "Finished");
    has(reader, "No record");
    has("protocol: 3pc\nat tick 20: crash p1\nat tick 200: recover p1", "Asking, in doubt");
    for round in ["Took over, collecting", "Took over, settling"] {
        has("protocol: 3pc\njust after C's 4th message: crash C", round);
    }
}

#[test]
fn the_name_of_the_smallest_card_has_its_state_after_its_visible_text() {
    let mut cards = content(&run("paxos-commit-happy"), u32::MAX, DESKTOP).cards.into_iter();
    let acceptor = cards.find(|it| it.name == "a2").unwrap();
    let small = NodeModel { density: Density::Micro, ..acceptor };
    assert!(small.label().ends_with(&format!(", {}", small.state)), "{}", small.label());
}

#[test]
fn a_database_has_the_same_card_in_every_commit_protocol() {
    for id in ["2pc-commit", "3pc-commit", "paxos-commit-happy"] {
        for room in [DESKTOP, (372, 420)] {
            let cards = content(&run(id), u32::MAX, room).cards;
            let inventory = cards.iter().find(|card| card.name == "p1").expect("it takes part");
            let label = inventory.label();
            assert!(label.starts_with("Process p1, Inventory, Committed, In stock 4, "), "{label}");
            assert!(shows(inventory, "commit"), "{id}: {label}");
        }
    }
}

#[test]
fn every_size_shows_the_logged_decision_and_who_had_pre_commit() {
    let mut densities = Vec::new();
    for room in ROOMS {
        let cards = content(&run("3pc-split-brain"), u32::MAX, room).cards;
        let had: Vec<_> = cards[1..].iter().map(|card| shows(card, "pre-commit")).collect();
        assert_eq!(had, [true, false, false], "{room:?}");

        let cards = content(&run("3pc-commit"), u32::MAX, room).cards;
        assert!(cards.iter().all(|card| shows(card, "commit")), "{room:?}");

        // The end record follows the decision.
        let checkout = &content(&run("2pc-commit"), u32::MAX, room).cards[0];
        assert!(shows(checkout, "commit"), "{room:?}");
        densities.push(checkout.density);
    }

    densities.dedup();
    assert_eq!(densities, [Density::Full, Density::Compact, Density::Dense, Density::Micro]);
}

#[test]
fn an_ellipsis_stands_for_the_records_that_do_not_fit() {
    for (id, is_cut) in [("2pc-commit", false), ("3pc-commit", true)] {
        let card = &content(&run(id), u32::MAX, (800, 380)).cards[1];
        assert_eq!(shows(card, "prepare"), !is_cut, "{id}");
        assert_eq!(card.label().contains('…'), is_cut, "{id}");
    }
}

#[test]
fn a_card_of_any_size_marks_each_place_where_it_omits_records() {
    for id in ["3pc-split-brain", "3pc-commit", "2pc-commit", "paxos-commit-happy"] {
        let run = run(id);
        let processes = AtCursor::new(&run, run.end()).snapshot.processes.clone();
        let rooms = ROOMS.into_iter().chain([(342, 260)]);

        for card in rooms.flat_map(|room| content(&run, u32::MAX, room).cards) {
            let Some(log) = &card.log else { continue };
            let shown: Vec<_> = log.words().filter(|word| !word.starts_with("Log")).collect();

            let records = processes[card.id.index()].log.iter();
            let labels = records.map(|record| run.trace.setup.record_label(&record.name).into());
            let mut expected: Vec<String> = labels
                .map(|label| if shown.contains(&label) { label } else { "…".into() })
                .collect();
            expected.dedup();
            assert_eq!(shown, expected, "{id}: {} on a {:?} card", card.name, card.density);
        }
    }
}

#[test]
fn a_database_that_takes_over_says_so() {
    for protocol in ["3pc", "3pc-quorum"] {
        let run = written(&format!("protocol: {protocol}\njust after C's 4th message: crash C"));
        for room in ROOMS {
            let cards = content(&run, u32::MAX, room).cards;
            let states: Vec<_> = cards[1..].iter().map(|card| &*card.state).collect();
            assert_eq!(states, ["Took over, committed", "Committed", "Committed"], "{protocol}");
        }
    }
}

#[test]
fn a_timer_that_fired_stays_empty_in_its_frame_and_idle_cards_have_none() {
    for id in
        ["2pc-coordinator-crash", "2pc-lost-vote", "3pc-split-brain", "paxos-commit-partition"]
    {
        let run = run(id);
        for stop in run.timeline.stops() {
            let frame = run.timeline.previous_frame(stop)..stop;
            let events: Vec<_> = frame.flat_map(|step| run.trace.events_of(step)).collect();

            for card in content(&run, stop, DESKTOP).cards {
                let has_fired = events.iter().any(
                    |event| matches!(event, Event::TimedOut { process, .. } if *process == card.id),
                );
                let left = card.ring.as_ref().map(|ring| ring.percent);
                let outcome =
                    run.trace.snapshot(stop).processes[card.id.index()].status.outcome_status;
                let is_settled = run.trace.setup.workers().contains(card.id) && !outcome.is_open();
                match card.tone {
                    _ if is_settled => assert_eq!(left, None, "{id}@{stop}: {}", card.name),
                    Tone::Idle | Tone::Down => assert_eq!(left, None, "{id}@{stop}"),
                    _ if has_fired => assert_eq!(left, Some(0), "{id}@{stop}: {}", card.name),
                    _ => {}
                }
            }
        }
    }
}

#[test]
fn a_vote_is_a_plan_until_it_is_sent() {
    for protocol in ["2pc", "3pc", "3pc-quorum", "paxos-commit"] {
        let run = written(&format!("protocol: {protocol}\nafter step 1: crash p2"));
        let databases = ["p1", "p2"].map(|name| run.trace.setup.named(name).expect("it is there"));
        let are_plans = |cursor| {
            let switches = content(&run, cursor, DESKTOP).switches;
            databases.map(|id| switches[id.index()].plan.is_some())
        };
        assert_eq!([0, u32::MAX].map(are_plans), [[true, true], [false, true]], "{protocol}");
    }
}
