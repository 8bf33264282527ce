//! Tests of the picture's content and geometry.

use std::rc::Rc;

use coordinator_engine::{
    registry::ProtocolId,
    scenario::{Draft, Scenario, entry},
};

use super::*;
use crate::run::diagram::{Rect, Size};

/// Play on two desktops and a phone, and panes of Compare and of a lesson.
const ROOMS: [(i32, i32); 6] =
    [(1_028, 557), (837, 340), (372, 290), (372, 420), (560, 300), (400, 200)];

fn room(width: i32, height: i32) -> Room {
    Room { size: Size { width, height }, whole: true }
}

fn setup(participants: u8, faults: u8, machines: u8) -> Option<Setup> {
    let protocol = ProtocolId::named("paxos-commit").unwrap();
    let draft = Draft::new(protocol, participants).with_option("faults", faults);
    Some(draft.with_option("machines", machines).build().ok()?.setup())
}

/// Returns a setup for every F and placement, at several N.
fn setups() -> Vec<Setup> {
    let placed = |count, faults| (0..4).filter_map(move |machines| setup(count, faults, machines));
    let sized = |count| (0..=4).flat_map(move |faults| placed(count, faults));
    [1, 2, 3, 5, 8, 32].into_iter().flat_map(sized).collect()
}

fn layouts() -> Vec<(Setup, Layout)> {
    let in_rooms = |setup: Setup| {
        let layouts = ROOMS.map(|(width, height)| Layout::new(&setup, room(width, height)));
        layouts.into_iter().flatten().map(move |layout| (setup.clone(), layout))
    };
    setups().into_iter().flat_map(in_rooms).collect()
}

fn run(id: &str) -> Rc<Run> {
    Rc::new(Run::of(&entry(id).unwrap().scenario()))
}

/// Returns the words of each leader and acceptor.
fn words(run: &Rc<Run>, cursor: u32, room: Room) -> Vec<String> {
    let picture = arrange(run, room).unwrap();
    let words = |(_, card): (_, Card)| {
        let state = Part::text("", card.state.map_or_default(|it| it.1));
        Part::group("", [state].into_iter().chain(card.body)).words()
    };
    picture.draw(&AtCursor::new(run, cursor)).cards.into_iter().map(words).collect()
}

fn ending(id: &str) -> Vec<String> {
    let run = run(id);
    words(&run, run.end(), room(1_028, 557))
}

#[test]
fn no_delivered_message_covers_the_votes_at_the_end() {
    let run = run("paxos-commit-partition");
    assert_eq!(AtCursor::new(&run, run.end()).shown().count(), 0);
}

#[test]
fn acceptors_show_their_votes_and_a_standby_that_it_took_over() {
    assert_eq!(
        ending("paxos-commit-two-leaders"),
        [
            "Ballot 1 rejected",
            "Took over, aborted",
            "Link cut, ballot\u{a0}1 Inv. YES Pay. YES Ship. YES",
            "Stored in ballot 2 Inv. YES Pay. Abort Ship. YES",
            "Stored in ballot 2 Inv. YES Pay. Abort Ship. YES",
        ]
    );
}

#[test]
fn only_the_minority_of_a_partition_is_cut_off() {
    let text = "protocol: paxos-commit\nparticipants: 3\n\
        after step 6: cut the network between L, a1 and L2, a2, a3, p1, p2, p3";
    let run = Rc::new(Run::of(&Scenario::from_text(text).unwrap()));
    let words = words(&run, run.end(), room(1_028, 557));
    let is_cut = [2, 3, 4].map(|card| words[card].to_lowercase().contains("cut"));
    assert_eq!(is_cut, [true, false, false], "{words:?}");
}

#[test]
fn an_acceptor_promises_no_write_at_the_end_of_a_run() {
    let text = "protocol: paxos-commit-replicated\nvotes: yes, no";
    let run = Rc::new(Run::of(&Scenario::from_text(text).unwrap()));
    let words = words(&run, run.end(), room(1_028, 557)).join(" | ");
    assert!(words.contains("Not stored") && !words.contains("yet"), "{words}");
}

#[test]
fn a_single_ballot_is_not_mentioned() {
    let run = run("paxos-commit-happy");
    let all = (0..=run.end()).flat_map(|cursor| words(&run, cursor, room(1_028, 557)));
    assert_eq!(all.filter(|words| words.to_lowercase().contains("ballot")).count(), 0);
}

#[test]
fn narrow_acceptors_count_their_votes() {
    let run = run("paxos-commit-two-leaders");
    assert_eq!(words(&run, run.end(), room(372, 420))[3], "Ballot 2 2 YES 1 Abort");
}

#[test]
fn each_mistake_is_visible() {
    for (id, acceptor) in [
        ("m10-ignores-mbal", "Broke its promise"),
        ("m11-answer-before-force", "Lost "),
        ("paxos-commit-log-lost", "Lost its log"),
    ] {
        let words = ending(id);
        assert!(words[3].starts_with(acceptor), "{id}: {words:?}");
    }

    let run = run("m12-free-choice-prepared");
    let drawing = arrange(&run, room(1_028, 557)).unwrap().draw(&AtCursor::new(&run, run.end()));
    assert!(format!("{:?}", drawing.cards).contains("is-wrong"), "an invented YES is marked");
}

#[test]
#[cfg_attr(playground, ignore)]
fn every_setup_has_the_picture_in_play() {
    for setup in setups() {
        for (width, height) in [(1_028, 557), (837, 340), (372, 340)] {
            let layout = Layout::new(&setup, room(width, height));
            let fits = layout.map(|it| it.stage.size.height == height);
            let which = format!("{:?} in {width}x{height}", setup.processes);
            assert!(fits == Some(true) || (fits.is_some() && setup.participants > 8), "{which}");
        }
    }
}

#[test]
fn a_pane_has_the_picture_unless_it_is_too_small() {
    let setup = setup(3, 1, 0).unwrap();
    for (width, height) in [(400, 200), (300, 195)] {
        assert!(Layout::new(&setup, room(width, height)).is_some(), "{width}");
    }
    for (width, height) in [(0, 0), (120, 600), (900, 60)] {
        assert!(Layout::new(&setup, room(width, height)).is_none(), "{width}");
    }
}

#[test]
fn each_machine_is_one_card_with_at_most_one_power_button() {
    for (setup, layout) in layouts() {
        let whole = Rect { x: 0, y: 0, size: layout.stage.size };
        for id in setup.ids() {
            let card = layout.machine(id).place;
            assert!(is_within(layout.stage.card(id), card) && is_within(card, whole), "{layout:?}");

            let buttons =
                setup.on_host_of(id).into_iter().filter_map(|it| layout.controls(it).power);
            let buttons: Vec<_> = buttons.collect();
            assert_eq!(buttons.len(), usize::from(card.size.width >= 39));

            for other in setup.ids().filter(|other| *other != id) {
                let place = layout.machine(other).place;
                assert_eq!(place == card, setup.share_host(id, other));
                assert!(!layout.stage.card(id).closer_than(layout.stage.card(other), 0));
                let is_clear = |it: &Rect| is_within(*it, whole) && !it.closer_than(place, 0);
                assert!(place == card || buttons.iter().all(is_clear), "{layout:?}");
            }
        }
    }
}

fn is_within(inner: Rect, outer: Rect) -> bool {
    inner.x >= outer.x
        && inner.y >= outer.y
        && inner.right() <= outer.right()
        && inner.bottom() <= outer.bottom()
}

#[test]
fn a_wire_is_direct_and_the_same_in_both_directions() {
    for (setup, layout) in layouts().iter().filter(|(setup, _)| setup.participants <= 8) {
        for Pair(a, b) in mesh(setup).into_iter().filter(|it| !setup.share_host(it.0, it.1)) {
            let route = wires::route(layout, a, b);
            assert_eq!(route.reversed(), wires::route(layout, b, a));

            let ends = [a, b].map(|id| layout.machine(id).place);
            let others = layout.machines.iter().map(|it| it.place).filter(|it| !ends.contains(it));
            assert!(!route.is_bundled() || layout::are_replicated(&layout.machines));
            assert_eq!(route.passes_under(others), None, "{a:?} to {b:?} in {layout:?}");
        }
    }
}

#[test]
fn checkout_has_a_wire_to_every_database_from_the_start() {
    let run = run("paxos-commit-happy");
    let links = arrange(&run, room(1_028, 557)).unwrap().links(&run.trace);
    assert!(
        run.trace.setup.workers().into_iter().all(|id| links.contains(&Pair(ProcessId(0), id)))
    );
}

#[test]
fn a_wall_crosses_no_card_however_the_machines_are_divided() {
    for (setup, layout) in layouts().into_iter().filter(|(setup, _)| setup.participants <= 3) {
        let (all, cells): (ProcessSet, _) = (setup.ids().collect(), layout.cells());
        for side in setup.ids().map(|id| setup.on_host_of(id)) {
            let walls = wall::between_cells(&cells, &[side, all.without(side)]);
            let is_clear = |way: &Way| layout.machines.iter().all(|it| !way.passes(it.place, 0));
            assert!(!walls.is_empty() && walls.iter().all(is_clear), "{layout:?}");
        }
    }
}

#[test]
fn only_a_wire_that_carries_a_message_is_coloured() {
    let run = run("paxos-commit-happy");
    let picture = arrange(&run, room(1_028, 557)).unwrap();
    let coloured = |cursor| picture.draw(&AtCursor::new(&run, cursor)).paths[0].1.clone();

    let [inventory, first, second] =
        ["p1", "a1", "a2"].map(|it| run.trace.setup.named(it).unwrap());
    let votes = [first, second].map(|acceptor| picture.route(inventory, acceptor).path());
    assert_eq!([0, run.timeline.next_frame(0)].map(coloured), [String::new(), votes.concat()]);
}

#[test]
fn no_coloured_wire_crosses_a_partition() {
    let cut = "just after p1's 2nd message: cut the network between p1 and L, L2, a1, a2, a3";
    let run =
        Rc::new(Run::of(&Scenario::from_text(&format!("protocol: paxos-commit\n{cut}")).unwrap()));
    let at = AtCursor::new(&run, run.step_of(0).unwrap() + 1);

    assert!(at.shown().any(|(_, message)| at.fate_of(message) == Fate::InFlight));
    assert_eq!(arrange(&run, room(1_028, 557)).unwrap().draw(&at).paths[0].1, "");
}
