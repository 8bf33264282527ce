//! Tests of the picture's content and geometry.

use std::rc::Rc;

use coordinator_engine::{
    analysis::history::{State, Verb},
    scenario::{LIBRARY, Scenario, entry},
};
use coordinator_explain::story::Alternatives;
use coordinator_protocols::protocol::ProtocolFamily;

use super::*;
use crate::run::{
    diagram::{Rect, Size},
    picture::Part,
};

/// Play on two desktops and a phone, a lesson on a desktop and a phone, and a pane of Compare.
const ROOMS: [(i32, i32); 6] =
    [(1_028, 557), (907, 405), (372, 404), (700, 340), (356, 244), (560, 300)];

fn room((width, height): (i32, i32)) -> Room {
    Room { size: Size { width, height }, whole: true }
}

fn library(id: &str) -> Rc<Run> {
    Rc::new(Run::of(&entry(id).expect("it is in the library").scenario()))
}

fn scripted(protocol: &str, shards: u8, script: &str) -> Rc<Run> {
    let text = format!("protocol: {protocol}\nparticipants: {shards}\nscript: {script}\n");
    Rc::new(Run::of(&Scenario::from_text(&text).expect("it is valid")))
}

/// Returns the largest script, with the longest names.
fn largest(protocol: &str, shards: u8) -> Rc<Run> {
    let access = |key: u8| format!("r(account_number_{key}) w(account_number_{key})");
    let transaction = |nth: u8| {
        let statements: Vec<_> = (0..4).map(|key| access((2 * nth + key) % 8)).collect();
        format!("T{}: {}", nth + 1, statements.join(" "))
    };
    scripted(protocol, shards, &[0, 1, 2, 3].map(transaction).join("; "))
}

fn stores() -> impl Iterator<Item = Rc<Run>> {
    let all = LIBRARY.iter().map(coordinator_engine::scenario::Entry::scenario);
    all.filter(|it| it.info().family == ProtocolFamily::Transactions).map(|it| Run::of(&it).into())
}

/// Returns the words of each card and then of each label, at every cursor.
fn frames(run: &Rc<Run>) -> Vec<Vec<String>> {
    let picture = arrange(run, room(ROOMS[0])).expect("it fits");
    let words = |(_, card): (_, Card)| {
        let state = Part::text("", card.state.map_or_default(|it| it.1));
        Part::group("", [state].into_iter().chain(card.body)).words()
    };
    let frame = |cursor| {
        let Drawing { cards, panels, .. } = picture.draw(&AtCursor::new(run, cursor));
        cards.into_iter().map(words).chain(panels.iter().map(Part::words)).collect()
    };
    (0..=run.end()).map(frame).collect()
}

fn ending(id: &str) -> Vec<String> {
    frames(&library(id)).pop().expect("a run has a cursor")
}

#[test]
fn a_lost_update_shows_the_stale_read_the_overwrite_and_the_right_value() {
    let frames = frames(&library("kv-lost-update"));
    assert_eq!(frames[0][0], "Not started Read balance Write balance + $10 Commit");
    assert_eq!(
        frames[frames.len() - 1],
        [
            "Committed 1 Read balance $100 3 Write $100 + $10 $110 4 Commit ✓",
            "Committed 2 Read balance $100 stale: became $110 5 Write $100 + $10 $110 overwrites Client 1 \
             6 Commit ✓",
            "Lost an update balance $110 Should be $120 Not locked $100 at the start $110 by Client 1, from $100 \
             $110 by Client 2, from $100",
        ]
    );
    for frame in frames.iter().filter(|it| !it[1].ends_with("Commit ✓")) {
        let words = frame.join(" ");
        assert!(
            ["overwrites", "Should be", "Lost"].iter().all(|it| !words.contains(it)),
            "{words}"
        );
    }
    assert!(frames.iter().any(|it| it[2].contains("balance $100 Locked by Client 1")
        && it[2].ends_with("$110 by Client 1, uncommitted")));
}

#[test]
fn every_other_anomaly_and_failure_is_visible() {
    for (id, card, words) in [
        ("kv-read-skew", 1, "Total seen $250 Should be $200"),
        ("kv-read-skew-across-shards", 1, "Saw half a transfer"),
        ("kv-write-skew", 2, "Total of both −$100 Should be $50"),
        ("kv-write-skew-across-shards", 3, "Overdrawn"),
        ("kv-uncommitted-read", 1, "rolled back by Client 1"),
        ("kv-m7-locks-lost", 0, "Read dirty data"),
        ("kv-no-locks", 2, "x $110 Should be $120"),
        (
            "kv-first-updater-wins",
            1,
            "failed changed by Client 1 Commit skipped Snapshot: balance\u{a0}$100",
        ),
        ("kv-coordinator-crash", 2, "Blocked, in doubt"),
        ("checkout-2pc-last-item", 2, "stock 0"),
    ] {
        let ending = ending(id);
        assert!(ending[card].contains(words), "{id}: {ending:?}");
    }
}

#[test]
fn items_are_never_added_to_dollars() {
    let sale = "r(stock) r(cash) w(stock = stock - 1) w(cash = cash + 30)";
    for transactions in [
        format!("T1: {sale}; T2: {sale}"),
        format!("T1: {sale}; T2: r(stock) r(cash); order: T2 T1 T1 T1 T1 T1 T2 T2"),
    ] {
        let script = format!("stock = 5; cash = $100; {transactions}");
        let words = frames(&scripted("kv-read-committed", 1, &script)).concat().join(" ");
        assert!(!words.contains("Total") && !words.contains("transfer"), "{words}");
    }
}

#[test]
fn a_fix_shows_the_total_that_was_wrong() {
    for (id, words) in [
        ("kv-write-skew", "Total of both $50"),
        ("kv-write-skew-across-shards", "Total of both $50"),
        ("kv-read-skew", "Total seen $200"),
    ] {
        let all = Alternatives::of(&library(id).trace).expect("it is a store");
        let fix = all.rows.first().filter(|row| row.is_fix).expect("it has a fix");

        let ending = frames(&Run::of(fix.scenario()).into()).pop().unwrap_or_default().join(" ");
        assert!(ending.contains(words), "{id}: {ending}");
    }
}

#[test]
fn a_read_is_stale_only_if_its_value_changed_before_the_reader_committed() {
    let ending = ending("kv-write-skew-across-shards");
    let [first, second] = [&ending[0], &ending[1]];
    assert!(!first.contains("stale") && first.contains("later became −$50"), "{first}");
    assert!(first.contains("not seen by Client 2"), "{first}");
    assert!(second.contains("stale: became −$50"), "{second}");
}

#[test]
#[cfg_attr(playground, ignore)]
fn a_snapshot_says_so_if_a_read_returned_another_value() {
    let reader = &ending("kv-no-read-wait")[1];
    assert!(reader.contains("savings\u{a0}$150 (but it read $100)"), "{reader}");

    for run in stores().filter(|run| !run.scenario().to_text().contains("\nmistake:")) {
        let words = frames(&run).concat().join(" ");
        assert!(!words.contains("but it read"), "{}", run.title());
    }
}

#[test]
#[cfg_attr(playground, ignore)]
fn only_runs_with_an_anomaly_or_a_violation_are_ever_red() {
    for run in stores() {
        let picture = arrange(&run, room(ROOMS[0])).expect("it fits");
        for cursor in 0..=run.end() {
            let at = AtCursor::new(&run, cursor);
            let cards = picture.draw(&at).cards;
            let is_red = cards.iter().any(|(_, it)| matches!(it.state, Some((Tone::Wrong, _))));
            let facts = Facts::at(&run.trace, cursor).expect("it is a store");
            let is_harmed = !facts.anomalies.is_empty() || at.failed_verdict().is_some();
            let is_right =
                if cursor == run.end() { is_red == is_harmed } else { is_harmed || !is_red };
            assert!(is_right, "{}@{cursor}", run.title());
        }
    }
}

#[test]
fn a_read_is_numbered_after_the_write_whose_value_it_returns() {
    for run in stores() {
        let facts = Facts::at(&run.trace, run.end()).expect("it is a store's run");
        let reads = facts.history.transactions.iter().flat_map(|client| &client.statements);
        for read in reads.filter(|read| read.verb != Verb::Write && read.state == State::Done) {
            let Some(writer) = read.read_from.and_then(|id| facts.history.transaction(id)) else {
                continue;
            };
            let mut all_writes = writer.statements.iter().filter(|own| own.verb == Verb::Write);
            let write = all_writes
                .find(|write| write.key == read.key)
                .and_then(|write| facts.number(write));
            assert!(write.is_some() && write < facts.number(read), "{:?}", run.scenario());
        }
    }
}

#[test]
fn a_wait_and_a_deadlock_are_drawn() {
    let waits = frames(&library("kv-for-update"));
    let waiting = waits.iter().find(|it| it.len() > 3).expect("Client 2 waits");
    assert_eq!(waiting[3..], ["Client 2 waits for Client 1’s lock on balance"]);
    assert!(waiting[1].starts_with("Waiting Read balance waits for Client 1"), "{waiting:?}");
    assert!(waiting[2].contains("Locked by Client 1 Client 2 waits"), "{waiting:?}");
    let deadlock = frames(&library("kv-deadlock-timeout"));
    let cycle = deadlock.iter().find(|it| it.len() == 6).expect("both wait");
    assert!(cycle[4..].iter().all(|it| it.starts_with("Deadlock: ")), "{cycle:?}");
    assert!(deadlock.iter().filter(|it| it.len() < 6).all(|it| !it.join(" ").contains("Deadlock")));
}

#[test]
#[cfg_attr(playground, ignore)]
fn cards_fit_their_room_and_no_message_passes_under_one() {
    let large =
        [1, 3, 8].into_iter().flat_map(|it| [largest("kv", it), largest("kv-snapshot", it)]);
    for run in stores().chain(large) {
        for (nth, size) in ROOMS.into_iter().enumerate() {
            let place = format!("{} in {size:?}", run.title());
            let Some(layout) = layout(&run.trace, room(size)) else {
                assert!(run.entry.is_none() && nth > 2, "{place} has no picture");
                continue;
            };
            let (stage, whole) = (&layout.stage, Rect { x: 0, y: 0, size: room(size).size });
            for (nth, card) in stage.cards.iter().enumerate() {
                let is_inside = card.right() <= whole.right() && card.bottom() <= whole.bottom();
                assert!(card.x >= 0 && card.y >= 0 && is_inside, "{place}");
                assert!(stage.cards[..nth].iter().all(|it| !it.closer_than(*card, 4)), "{place}");
            }
            for message in &run.trace.messages {
                let (from, to) = (message.from, message.to);
                let others = run.trace.setup.ids().filter(|id| ![from, to].contains(id));
                let under = layout.route(from, to).passes_under(others.map(|id| stage.card(id)));
                assert_eq!(under, None, "{place}: {from:?} to {to:?}");
            }
        }
    }
}

#[test]
#[cfg_attr(playground, ignore)]
fn every_block_has_room_at_every_cursor() {
    for run in stores() {
        let all: Vec<_> = (0..=run.end()).filter_map(|it| Facts::at(&run.trace, it)).collect();
        for Layout { stage, scale, blocks, .. } in
            ROOMS.iter().filter_map(|it| layout(&run.trace, room(*it)))
        {
            for id in run.trace.setup.ids() {
                let (extent, width) = (extent(&all, id, scale.detail), stage.card(id).size.width);
                let needed = extent.heights(scale.detail, scale.font, width);
                assert_eq!(needed, blocks[id.index()], "{}", run.title());
            }
        }
    }
}

#[test]
fn a_partition_has_a_wall_beside_the_client_that_is_cut_off() {
    let run = library("kv-lost-update");
    let alone = ProcessSet::one(ProcessId(0));
    let sides = [alone, run.trace.setup.ids().collect::<ProcessSet>().without(alone)];
    for layout in ROOMS.iter().filter_map(|it| layout(&run.trace, room(*it))) {
        let (walls, cards) = (layout.wall(&sides), &layout.stage.cards);
        assert_ne!(walls, []);
        assert!(walls.iter().all(|way| cards.iter().all(|it| !way.passes(*it, 0))), "{walls:?}");
    }
}
