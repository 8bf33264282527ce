use std::rc::Rc;

use coordinator_engine::{
    scenario::{Fault, LIBRARY, Link, Scenario, entry},
    trace::MessageView,
};
use coordinator_explain::story::Twins;
use coordinator_protocols::{num::bounded, protocol::WorkOutcome};
use yew::Reducible;

use super::*;
use crate::{
    run::{
        model::{
            at_cursor::AtCursor,
            run::Run,
            system::{Change, Family},
        },
        picture::Room,
        store::{Action, Acts, Edit, MessageFault, Move, Rules, State},
    },
    widgets::stage::{Arrangement, Content},
};

/// The network view on a desktop, a laptop and a phone, and in a pane of a comparison.
const ROOMS: [(i32, i32); 4] = [(948, 524), (837, 392), (372, 350), (406, 228)];
/// Each family, with the variants whose pictures differ.
const SYSTEMS: [(Family, Option<&str>); 8] = [
    (Family::TwoPhase, None),
    (Family::ThreePhase, None),
    (Family::ThreePhase, Some("3pc-quorum")),
    (Family::PaxosCommit, None),
    (Family::Saga, None),
    (Family::Saga, Some("saga-choreographed")),
    (Family::Saga, Some("saga-choreographed-bus")),
    (Family::Isolation, None),
];
/// The number of runs with random faults, unless `COORDINATOR_CASES` sets another.
const CASES: u64 = 32;

fn arrange(run: &Run, (width, height): (i32, i32)) -> Arrangement {
    Arrangement::new(run, Room { size: Size { width, height }, whole: true })
}

/// Returns the messages as the view places them, and the boxes that they have to avoid.
fn placed(input: &Input<'_>) -> (Flights, Vec<Rect>) {
    let taken = Content::new(input, &Rules::default()).drawing.taken;
    (flights(input, input.at.cursor, &taken, None), taken)
}

fn texts(run: &Rc<Run>, cursor: u32, room: (i32, i32)) -> Vec<String> {
    let (arrangement, at) = (arrange(run, room), AtCursor::new(run, cursor.min(run.end())));
    let (flights, _) = placed(&arrangement.input(&at));
    flights.labels.into_iter().map(|label| label.text.name + &label.text.mark).collect()
}

fn named(id: &str) -> Rc<Run> {
    Rc::new(Run::of(&entry(id).expect("it is in the library").scenario()))
}

/// Returns a run whose lines are separated by semicolons.
fn written(lines: &str) -> Rc<Run> {
    Rc::new(Run::of(&Scenario::from_text(&lines.replace("; ", "\n")).expect("the run is valid")))
}

/// Checks the rules for labels at every stop of a run.
fn check(run: &Rc<Run>, room: (i32, i32)) {
    let arrangement = arrange(run, room);
    let layout = &arrangement.layout;

    for cursor in run.timeline.stops() {
        let at = AtCursor::new(run, cursor);
        let input = arrangement.input(&at);
        let (flights, taken) = placed(&input);
        let which = || format!("at {cursor} in {room:?} of\n{}", run.scenario().to_text());
        let route = |id: &MessageId| input.route(input.message(*id).from, input.message(*id).to);

        let sides = wall::sides(&run.trace.setup, &at.snapshot);
        let wall: Vec<_> = input.wall(&sides).iter().map(wall::stroke).collect();

        let mut wires = Vec::new();
        let mut boxes: Vec<Rect> = Vec::new();
        for label in &flights.labels {
            let size = label.text.size(label.status, layout.font);
            let visible = Rect::around(label.place.center(), size);
            let mut fixed = layout.cards.iter().chain(&taken).chain(&wall);
            let is_clear = fixed.all(|it| !it.closer_than(visible, 0))
                && boxes.iter().all(|other| !other.closer_than(label.place, 0));
            assert!(is_clear, "{label:?} covers something {}", which());
            boxes.push(label.place);

            let own = route(&label.messages[0]);
            let touches = |percent| Rect::around(own.point(percent), Size::default());
            let MessageView { from, to, .. } = *input.message(label.messages[0]);
            let is_held = label.status == Status::Lost
                || (label.status == Status::Flying && !at.snapshot.connected(from, to));
            let end = if is_held { own.meets(&wall).unwrap_or(99) } else { 99 };
            let is_on_wire = (0..=end).any(|percent| touches(percent).closer_than(visible, 2));
            let mut machine = run.trace.setup.on_host_of(from).into_iter();
            let is_at_sender = (end < 99 || label.text.is_dot())
                && machine.any(|id| layout.card(id).closer_than(visible, 4));
            assert!(is_on_wire || is_at_sender, "{label:?} has strayed {}", which());

            let routes: Vec<_> = label.messages.iter().map(route).collect();
            assert!(routes.iter().all(|it| !wires.contains(it)), "a second label {}", which());
            wires.extend(routes);
        }

        for (id, message) in at.shown() {
            let labels = flights.labels.iter().filter(|label| label.messages.contains(&id));
            let is_drawn = !(message.local && input.joins_machines());
            let count = labels.count();
            // Among many small cards, a wall may leave no room even for a cross.
            if count == 0 && layout.cards.len() > 8 && route(&id).meets(&wall).is_some() {
                continue;
            }
            assert_eq!(count, usize::from(is_drawn), "{message:?} {}", which());
        }
    }
}

/// A seeded linear congruential generator.
struct Random(u64);

impl Random {
    fn pick<T>(&mut self, choices: impl IntoIterator<Item = T>) -> Option<T> {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        let mut choices: Vec<T> = choices.into_iter().collect();
        let index = bounded::<usize>(self.0 >> 33).checked_rem(choices.len())?;
        Some(choices.swap_remove(index))
    }

    /// Goes to a stop and makes a change that the picture offers there.
    fn fault(&mut self, state: Rc<State>) -> Rc<State> {
        let run = state.run.clone();
        let setup = &run.trace.setup;
        let at = AtCursor::new(&run, self.pick(run.timeline.stops()).unwrap());
        let id = self.pick(setup.ids()).unwrap();

        let from = setup.on_host_of(id);
        let to = setup.ids().filter(|other| !from.contains(*other)).collect();
        let is_up = at.snapshot.processes[id.index()].up;
        let power = if is_up { Fault::Crash(id) } else { Fault::Recover(id) };
        let mut faults = vec![power, Fault::Cut { from, to, both_ways: true }];
        let flying = at.shown().filter(|(_, it)| at.fate_of(it) == Fate::InFlight && !it.local);
        if let Some((_, message)) = self.pick(flying) {
            faults.extend(MessageFault::ALL.map(|fault| fault.of(message.named())));
        }

        let refusal =
            Action::Edit(Edit::SetVote(self.pick(setup.workers()).unwrap(), WorkOutcome::Refused));
        let action = self
            .pick(faults.into_iter().map(|it| Action::Edit(Edit::Intervene(it))).chain([refusal]))
            .unwrap();
        state.reduce(Action::Move(Move::Seek(at.cursor))).reduce(action)
    }
}

/// Returns sequences of a run without faults and the same run after one, two and three.
fn random_runs() -> impl Iterator<Item = Vec<Rc<Run>>> {
    let cases = std::env::var("COORDINATOR_CASES").ok().and_then(|cases| cases.parse().ok());
    let systems = [3, 2, 5, 8].into_iter().flat_map(|size| SYSTEMS.map(|system| (system, size)));

    systems.cycle().zip(0..cases.unwrap_or(CASES)).map(|(((family, variant), size), seed)| {
        let mut state = Rc::new(State::new(&Link::new(named("2pc-commit").scenario().clone())));
        let changes = [Change::Family(family)].into_iter().chain(variant.map(Change::Variant));
        for change in changes.chain([Change::Participants(size)]) {
            let actions = (Acts::ALL.change)(&state.run, change);
            state = actions.into_iter().fold(state, Reducible::reduce);
        }
        let mut random = Random(seed);

        let mut runs = vec![state.run.clone()];
        for _ in 0..3 {
            state = random.fault(state);
            runs.push(state.run.clone());
        }
        runs
    })
}

#[test]
#[cfg_attr(playground, ignore)]
fn every_message_of_the_library_has_one_label_which_is_on_its_wire_and_covers_nothing() {
    for (entry, room) in LIBRARY.iter().zip(ROOMS.into_iter().cycle()) {
        check(&named(entry.id), room);
    }
}

#[test]
#[cfg_attr(playground, ignore)]
fn labels_keep_to_their_wires_after_random_faults() {
    for runs in random_runs() {
        for run in &runs[1..] {
            for room in ROOMS {
                check(run, room);
            }
        }
    }
}

#[test]
#[cfg_attr(playground, ignore)]
fn no_fault_moves_a_card() {
    let mut failures = Vec::new();
    for runs in random_runs() {
        for room in ROOMS.into_iter().take(3) {
            let places = |run: &Run| {
                let Arrangement { layout, least_height, .. } = arrange(run, room);
                let cards = layout.cards.iter().map(|card| (card.x, card.y, card.size.width));
                (least_height, cards.collect::<Vec<_>>())
            };
            let before = places(&runs[0]);
            let moved = runs[1..].iter().find(|run| places(run) != before);
            failures
                .extend(moved.map(|run| format!("in {room:?} of\n{}", run.scenario().to_text())));
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
fn the_retries_of_a_beat_are_folded() {
    let run = named("2pc-coordinator-crash");
    assert_eq!(texts(&run, 22, ROOMS[0]), ["YES"; 3]);
    assert_eq!(texts(&run, 50, ROOMS[0]), ["INQUIRY ×3"; 3]);
}

#[test]
fn a_count_of_lost_retries_includes_the_first_attempt() {
    let link = Link::parse("1_AzFHQMQBQADAQAHAQ4BAQZDT01NSVQAC04O1sHERw").expect("it is a link");
    let mut labels = texts(&Rc::new(Run::of(&link.scenario)), u32::MAX, ROOMS[0]);
    labels.sort();
    assert_eq!(labels, [["COMMIT ×4"; 3], ["INQUIRY ×3"; 3]].concat());
}

#[test]
fn a_lost_message_does_not_count_those_of_another_name() {
    // Each YES is lost on the same wire as the inquiries.
    let link = Link::parse("1RJegTAMQBQMAAQAEAAEDWUVTAAsyDrHdmJcK").expect("it is a link");
    assert_eq!(texts(&Rc::new(Run::of(&link.scenario)), u32::MAX, ROOMS[1]), ["INQUIRY ×3"; 3]);
}

#[test]
fn an_event_in_flight_is_named_once_even_if_its_label_has_no_room() {
    let run = named("saga-events-completed");
    for room in [ROOMS[0], ROOMS[1], (1_400, 700)] {
        let (arrangement, at) = (arrange(&run, room), AtCursor::new(&run, 11));
        let panels = Content::new(&arrangement.input(&at), &Rules::default()).drawing.panels;
        let names =
            panels.iter().map(crate::run::picture::Part::words).chain(texts(&run, 11, room));
        assert_eq!(names.filter(|name| name.starts_with("CardCharged")).count(), 1, "{room:?}");
    }
}

#[test]
fn messages_between_databases_travel_below_their_cards() {
    for run in ["3pc-coordinator-crash", "2pc-cooperative"].map(named) {
        for room in ROOMS {
            let (arrangement, at) = (arrange(&run, room), AtCursor::new(&run, 0));
            let [first, last] = ["p1", "p3"].map(|name| run.trace.setup.named(name).unwrap());
            let middle = arrangement.input(&at).route(first, last).point(50);
            let lane = arrangement.layout.card(first).bottom() + TOUCH / 2..=room.1 - TOUCH / 2;
            assert!(lane.contains(&middle.y), "{middle:?} in {room:?}");
        }
    }
}

#[test]
fn a_twin_shows_the_loss_that_makes_it_differ() {
    let origin = named("2pc-coordinator-crash");
    let twins = Twins::of(&origin.trace).expect("the databases are blocked");
    let names = twins.runs.map(|twin| {
        let run = Rc::new(Run::of(twin.scenario()));
        let (arrangement, at) = (arrange(&run, ROOMS[0]), AtCursor::new(&run, twin.cursor()));
        let labels = flights(&arrangement.input(&at), at.cursor, &[], Some(&origin)).labels;
        labels.into_iter().map(|label| label.text.name).collect::<Vec<_>>()
    });
    assert_eq!(names, [["YES", "INQUIRY", "INQUIRY"], ["INQUIRY"; 3]]);
}

#[test]
fn a_broadcast_to_many_is_one_count() {
    for size in [8, 64] {
        let run = written(&format!("protocol: 2pc; participants: {size}"));
        let first = run.timeline.next_frame(0);
        assert_eq!(texts(&run, first, ROOMS[0]), [format!("{size} × VOTE-REQ")]);
    }
}

#[test]
fn the_count_of_a_lost_broadcast_follows_its_name() {
    let run = written(
        "protocol: 2pc; participants: 8; \
         after step 1: cut the network between C and p1, p2, p3, p4, p5, p6, p7, p8",
    );
    assert_eq!(texts(&run, 18, ROOMS[0]), ["VOTE-REQ ×8"]);
}

#[test]
fn a_lost_command_is_counted_once_and_as_on_the_card() {
    let run = written(
        "protocol: saga-orchestrated; participants: 3; votes: yes, yes, no; \
         once the 2nd message from O to s2 is in flight: crash s2",
    );
    assert_eq!(texts(&run, u32::MAX, ROOMS[0]), ["Refund ×4"]);

    let (arrangement, at) = (arrange(&run, ROOMS[0]), AtCursor::new(&run, run.end()));
    let Content { drawing, cards, .. } = Content::new(&arrangement.input(&at), &Rules::default());
    assert!(cards[0].label().contains("Refund ×4") && drawing.panels.is_empty());
}

#[test]
fn an_event_gets_its_label_before_a_receipt() {
    let run = named("saga-events-bus");
    let stops = run.timeline.stops().map(|cursor| texts(&run, cursor, (336, 240)));
    let shared: Vec<_> = stops.filter(|texts| texts.len() > 1).collect();

    assert!(shared.iter().any(|texts| texts[0] == "CardCharged"), "{shared:?}");
    assert!(shared.iter().all(|texts| !texts[0].is_empty()), "{shared:?}");
}

#[test]
fn a_loss_shows_its_recipient_and_the_delivered_messages_of_its_broadcast() {
    let paxos = named("paxos-commit-replicated-leader-crash");
    let three_phase = written(
        "protocol: 3pc; participants: 3; at tick 45: cut the network between p2 and C, p1, p3",
    );

    for (run, deliveries) in [(paxos, 3), (three_phase, 2)] {
        let is_commit = |message: &&MessageView| !message.local && message.name == "COMMIT";
        let mut commits = run.trace.messages.iter().filter(is_commit);
        let lost = commits.find(|it| matches!(it.fate, Fate::Lost(..))).expect("a COMMIT is lost");
        let stop = run.timeline.stops().find(|stop| lost.fate.step() < Some(*stop)).unwrap();

        for room in ROOMS {
            let (arrangement, at) = (arrange(&run, room), AtCursor::new(&run, stop));
            let input = arrangement.input(&at);
            let (flights, _) = placed(&input);
            let recipient = input.route(lost.from, lost.to).to;
            assert!(flights.intended.iter().any(|route| route.to == recipient), "{room:?}");

            let labelled = flights.labels.iter().flat_map(|label| &label.messages);
            let commits = labelled.map(|id| input.message(*id)).filter(is_commit);
            assert_eq!(commits.count(), 1 + deliveries, "{room:?}");
        }
    }
}

#[test]
fn a_receipt_has_an_arrow_and_a_label_of_its_own_kind() {
    let run = named("saga-events-completed");
    let arrangement = arrange(&run, ROOMS[0]);
    let mut receipts = 0;
    for cursor in 0..=run.end() {
        let at = AtCursor::new(&run, cursor);
        let (flights, _) = placed(&arrangement.input(&at));
        for label in &flights.labels {
            let phase = run.trace.messages[label.messages[0].index()].phase;
            assert_eq!(label.is_light, phase == coordinator_protocols::protocol::Phase::Receipt);
            assert!(flights.arrows.iter().any(|arrow| arrow.is_light == label.is_light));
            receipts += usize::from(label.is_light);
        }
    }
    assert!(receipts > 0);
}

#[test]
fn the_name_of_a_lost_message_does_not_lie_on_an_open_wire_instead_of_its_own() {
    let start = named("course-9-3");
    let sent = start.trace.messages.iter().rfind(|it| it.name == "PRE-COMMIT").unwrap().sent_in;
    let [from, to] = [[0, 1], [2, 3]].map(|ids| ids.into_iter().map(ProcessId).collect());
    let cut = Action::Edit(Edit::Intervene(Fault::Cut { from, to, both_ways: true }));
    let state = Rc::new(State::new(&Link::new(start.scenario().clone())));
    let run = state.reduce(Action::Move(Move::Seek(sent + 1))).reduce(cut).run.clone();

    let mut names = 0;
    for room in [(372, 260), (372, 280), (372, 350)] {
        let arrangement = arrange(&run, room);
        for cursor in run.timeline.stops() {
            let at = AtCursor::new(&run, cursor);
            let input = arrangement.input(&at);
            let open = input.route(ProcessId(0), ProcessId(1));
            for label in placed(&input).0.labels {
                let MessageView { from, to, .. } = *input.message(label.messages[0]);
                if label.status == Status::Lost && from == ProcessId(0) && !label.text.is_dot() {
                    let lies_on = |route: Route| route.meets(&[label.place]).is_some();
                    assert!(lies_on(input.route(from, to)) || !lies_on(open), "{label:?} {room:?}");
                    names += 1;
                }
            }
        }
    }
    assert!(names > 0);
}
