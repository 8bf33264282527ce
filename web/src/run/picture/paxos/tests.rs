//! Tests of the picture's content and geometry.

use std::rc::Rc;

use coordinator_core::{
    protocols::ProtocolId,
    scenario::{Draft, LIBRARY, entry},
};

use super::*;
use crate::run::diagram::{Rect, Size};

/// Play on two desktops and a phone, and panes of Compare and of a lesson.
const ROOMS: [(i32, i32); 6] =
    [(1_028, 557), (907, 405), (372, 290), (372, 420), (560, 300), (400, 200)];

fn room(width: i32, height: i32, whole: bool) -> Room {
    Room { size: Size { width, height }, whole }
}

fn setup(participants: u8, faults: u8) -> Setup {
    let protocol = ProtocolId::named("paxos-commit").expect("it is in the registry");
    Draft::new(protocol, participants).with_option("faults", faults).setup()
}

/// Returns the layouts of the library's runs, and those of other sizes.
fn layouts() -> Vec<(Setup, Layout)> {
    let mut setups: Vec<_> =
        LIBRARY.iter().map(|it| it.scenario().setup()).filter(StoredVotes::applies).collect();
    setups.dedup_by(|a, b| a.processes == b.processes);
    setups.extend(
        [1, 2, 5, 8, 32].into_iter().flat_map(|count| [0, 1, 2].map(|it| setup(count, it))),
    );
    let rooms =
        ROOMS.iter().flat_map(|(width, height)| [true, false].map(|it| room(*width, *height, it)));
    let of_room =
        |room| setups.iter().filter_map(move |it| Some((it.clone(), Layout::new(it, room)?)));
    rooms.flat_map(of_room).collect()
}

/// Returns the pairs of processes that can exchange messages, in both directions.
fn pairs(setup: &Setup) -> Vec<(ProcessId, ProcessId)> {
    let role = |id: &ProcessId| setup.processes[id.index()].role;
    let all = setup.ids().flat_map(|a| setup.ids().map(move |b| (a, b)));
    all.filter(|(a, b)| a != b && (role(a) != role(b) || role(a).leads())).collect()
}

/// Returns the words of each leader and acceptor, and of the row of chosen values, at the end of a
/// run.
fn ending(id: &str) -> Vec<String> {
    let run = Rc::new(Run::of(&entry(id).expect("it is in the library").scenario()));
    let picture = arrange(&run, room(1_028, 557, true)).expect("it fits");
    let Drawing { cards, panels, .. } = picture.draw(&AtCursor::new(&run, run.end()));
    let words = |(_, card): (_, Card)| {
        let state = Part::text("", card.state.map(|it| it.1).unwrap_or_default());
        Part::group("", [state].into_iter().chain(card.body)).words()
    };
    cards.into_iter().map(words).chain(panels.last().map(Part::words)).collect()
}

#[test]
fn no_delivered_message_covers_the_votes_at_the_end() {
    let run = Rc::new(Run::of(
        &entry("paxos-commit-partition").expect("it is in the library").scenario(),
    ));
    assert_eq!(AtCursor::new(&run, run.end()).messages(), []);
}

#[test]
fn the_table_shows_what_each_acceptor_holds_and_what_is_chosen() {
    assert_eq!(
        ending("paxos-commit-two-leaders"),
        [
            "Ballot 1 rejected",
            "Ballot 2: decided to abort",
            "Cut off from Standby YES ballot 1 YES ballot 1 YES ballot 1 ballot 1",
            "Up YES ballot 2 Abort ballot 2 YES ballot 2 ballot 2",
            "Up YES ballot 2 Abort ballot 2 YES ballot 2 ballot 2",
            "Chosen by 2 of 3 in one ballot YES Abort YES",
        ]
    );
}

#[test]
fn each_mistake_is_visible_in_the_table() {
    for (id, row, chosen) in [
        ("m10-ignores-mbal", "Broke its promise", "YES and Abort in ballots 1 and 2"),
        ("m11-answer-before-force", "Lost confirmed votes", "YES and Abort in ballots 0 and 2"),
        ("paxos-commit-log-lost", "Lost its log", "YES and Abort in ballots 0 and 2"),
        ("m12-free-choice-prepared", "Up", "YES never voted"),
    ] {
        let words = ending(id);
        assert!(words[3].starts_with(row) && words[5].contains(chosen), "{id}: {words:?}");
    }
}

#[test]
fn common_sizes_have_the_table_in_every_room() {
    for (width, height) in ROOMS {
        for participants in [1, 3, 5] {
            let layout = Layout::new(&setup(participants, 1), room(width, height, true));
            assert_eq!(
                layout.map(|it| it.stage.size),
                Some(Size { width, height }),
                "{participants}"
            );
        }
    }
    for (width, height) in [(907, 405), (372, 420)] {
        assert!(Layout::new(&setup(32, 1), room(width, height, true)).is_some(), "{width}");
    }
    for (width, height) in [(0, 0), (120, 600), (900, 60)] {
        assert!(Layout::new(&setup(3, 1), room(width, height, true)).is_none(), "{width}");
    }
}

#[test]
fn the_table_fills_the_width_of_a_laptop() {
    for height in [328, 360] {
        let layout = Layout::new(&setup(3, 1), room(837, height, true)).expect("it fits");
        assert!(layout.table.size.width > 750, "{layout:?}");
    }
}

#[test]
fn no_route_passes_under_a_card_or_a_cell() {
    for (setup, layout) in layouts() {
        let (stage, acceptors) = (&layout.stage, setup.with_role(Role::Acceptor));
        let rows = acceptors.into_iter().map(|id| stage.card(id)).chain([layout.chosen]);
        let cells = rows.flat_map(|row| layout.columns.iter().map(move |it| (row, *it)));
        let cells: Vec<_> = cells.map(|(row, column)| layout.cell(row, column)).collect();
        let whole = Rect { x: 0, y: 0, size: stage.size };
        for (nth, card) in stage.cards.iter().enumerate() {
            assert!(
                card.x >= 0 && card.right() <= whole.right() && card.bottom() <= whole.bottom()
            );
            assert!(stage.cards[..nth].iter().all(|it| !it.closer_than(*card, 0)), "{layout:?}");
        }
        for (from, to) in pairs(&setup) {
            let route = routes::route(&layout, &setup, from, to);
            let others = setup.ids().filter(|id| ![from, to].contains(id)).map(|id| stage.card(id));
            let under = route.passes_under(others.chain(cells.iter().copied()));
            assert_eq!(under, None, "{from:?} to {to:?}: {route:?} in {layout:?}");
            assert!(route.legs().all(|it| it.to.x > 0 && it.to.x < whole.right()), "{route:?}");
        }
    }
}

#[test]
fn routes_share_a_line_only_if_they_share_their_sender_or_their_receiver() {
    let overlap = |a: [i32; 2], b: [i32; 2]| {
        a[0].max(a[1]).min(b[0].max(b[1])) > a[0].min(a[1]).max(b[0].min(b[1]))
    };
    let share = |a: Way, b: Way| {
        let (xs, ys) = (|it: Way| [it.from.x, it.to.x], |it: Way| [it.from.y, it.to.y]);
        let is_level = |a: [i32; 2], b: [i32; 2]| a == b && a[0] == a[1];
        (is_level(xs(a), xs(b)) && overlap(ys(a), ys(b)))
            || (is_level(ys(a), ys(b)) && overlap(xs(a), xs(b)))
    };
    for (setup, layout) in layouts().iter().filter(|(_, it)| it.columns[0].participants.len() == 1)
    {
        let all = pairs(setup).into_iter().map(|it| (it, routes::route(layout, setup, it.0, it.1)));
        let all: Vec<(_, Vec<_>)> = all
            .filter(|(_, it)| it.is_bundled())
            .map(|(pair, it)| (pair, it.legs().collect()))
            .collect();
        for (nth, (one, legs)) in all.iter().enumerate() {
            for (other, more) in all[..nth].iter().filter(|(it, _)| it.0 != one.0 && it.1 != one.1)
            {
                let is_shared = legs.iter().any(|a| more.iter().any(|b| share(*a, *b)));
                assert!(!is_shared, "{one:?} and {other:?} in {layout:?}");
            }
        }
    }
}

#[test]
fn a_partition_has_a_wall_between_the_rows() {
    let run = Run::of(&entry("paxos-commit-partition").expect("it is in the library").scenario());
    let setup = &run.trace.setup;
    let picture = arrange(&run, room(1_028, 557, true)).expect("it fits");
    let mut sides = (0..run.end()).map(|cursor| wall::sides(setup, &run.trace.snapshot(cursor)));
    let walls = picture.wall(&sides.find(|it| it.len() > 1).expect("the network splits"));
    let card = |name| picture.layout().card(setup.named(name).expect("it is in the run"));
    assert!(walls.iter().any(|it| it.from.y == card("a2").y && it.to.y == card("a2").y));
    assert!(walls.iter().all(|way| picture.layout().cards.iter().all(|it| !way.passes(*it, 0))));
}
