//! Places the labels and the arrows of the messages in the picture.
//!
//! A wire has at most one label in each direction, and a label stays on its wire. Where there
//! is no room, wires with messages of one name share a count, and then the text gets shorter. No
//! label covers the wall of a partition, and one of a stopped message stays on its sender's side.
//!
//! Lost messages whose name has no room are drawn as a cross. If a wall leaves no room even for
//! that, only the sequence diagram shows them.

#[cfg(test)]
mod tests;

use coordinator_engine::{event::MessageId, trace::Fate};
use coordinator_protocols::protocol::ProcessId;

use super::{
    Input,
    wires::{Status, Wire, missed, wires},
    wording::{SHORT_NAME, TOUCH, Text, Wording},
};
use crate::run::{
    diagram::{Point, Rect, Size, route::Route, wall},
    model::{at_cursor::AtCursor, run::Run},
    store::Selection,
};

/// With more wires in use than this, each name is labelled once.
const MAX_LABELS: usize = 12;
/// The greatest number of labels that repeat a name which is not short.
const MAX_REPEATS: usize = 5;
/// The greatest number of wires on which a count looks for room.
const MAX_TRIES: usize = 12;
/// The greatest number of wires of a count whose ended messages are all drawn, even on curves.
const MAX_CURVES: usize = 3;
/// The distance between a wire and an arrow that shares it with one in the opposite direction.
const LANE: i32 = 7;

/// The labels and the arrows at one cursor.
#[derive(Debug, Default)]
pub(super) struct Flights {
    pub(super) labels: Vec<FlightModel>,
    pub(super) arrows: Vec<Arrow>,
    /// The whole wires of the lost messages, which show their recipients.
    pub(super) intended: Vec<Route>,
}

/// The label of one or more messages.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct FlightModel {
    /// Identifies the first message across runs.
    pub(super) key: String,
    /// The messages that the label stands for, starting with the one that it names.
    pub(super) messages: Vec<MessageId>,
    pub(super) text: Text,
    /// The accessible name.
    pub(super) spoken: String,
    pub(super) status: Status,
    /// Whether it is drawn [lighter](Wire::is_light).
    pub(super) is_light: bool,
    /// The touch target, which encloses the label.
    pub(super) place: Rect,
    /// The start of its wire.
    pub(super) from: Point,
    /// The end of its wire, if the label is moving there because the next frame has begun.
    pub(super) lands_at: Option<Point>,
}

impl FlightModel {
    pub(super) fn stands_for(&self, target: Selection) -> bool {
        matches!(target, Selection::Message(id) if self.messages.contains(&id))
    }
}

/// The part of a wire that its messages have covered.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Arrow {
    pub(super) route: Route,
    pub(super) status: Status,
    /// Whether it ends in an arrowhead.
    pub(super) has_head: bool,
    /// Whether it is drawn [lighter](Wire::is_light).
    pub(super) is_light: bool,
}

/// Returns the messages in the picture, with their labels clear of the cards and of the boxes in
/// `taken`. Those in flight that arrive before the cursor `next` are landing. `origin` is the run of
/// which this one is a twin.
pub(super) fn flights(
    input: &Input<'_>,
    next: u32,
    taken: &[Rect],
    origin: Option<&Run>,
) -> Flights {
    let sides = wall::sides(&input.at.run.trace.setup, &input.at.snapshot);
    let wall: Vec<_> = input.wall(&sides).iter().map(wall::stroke).collect();
    let mut wires = wires(input, origin);
    let mut missed = missed(input, &wires);
    for wire in wires.iter_mut().chain(&mut missed) {
        wire.confine(input, &sides, &wall);
    }

    let mut board = Board { input, taken: &[taken, &wall].concat(), labels: Vec::new() };
    board.label_all(&wires, Board::label_together);
    board.label_all(&missed, Board::label_if_room);

    let mut flights = Flights::default();
    for label in board.labels {
        label.add_arrows(input, &mut flights);
        flights.labels.push(label.model(input, next));
    }
    flights
}

/// A label that has found room.
struct Label<'a> {
    /// The wires that it stands for. It lies on the first.
    wires: Vec<&'a Wire<'a>>,
    text: Text,
    spot: Spot,
}

#[derive(Clone, Copy)]
struct Spot {
    /// The position along the wire, in percent.
    percent: i32,
    /// The touch target.
    place: Rect,
}

/// The labels so far, and the things that they must not cover.
struct Board<'a> {
    input: &'a Input<'a>,
    taken: &'a [Rect],
    labels: Vec<Label<'a>>,
}

impl<'a> Board<'a> {
    /// Labels the wires. Those of one name that cannot have a label each are left to `together`.
    fn label_all(&mut self, wires: &'a [Wire<'a>], together: fn(&mut Self, &[&'a Wire<'a>])) {
        for (nth, wire) in wires.iter().enumerate() {
            if wires[..nth].iter().any(|earlier| earlier.is_like(wire)) {
                continue;
            }

            let alike: Vec<_> = wires[nth..].iter().filter(|other| other.is_like(wire)).collect();
            let is_long =
                self.input.at.run.trace.setup.message_label(&wire.first.name).len() > SHORT_NAME;
            let is_crowd = wires.len() > MAX_LABELS || (is_long && alike.len() > MAX_REPEATS);
            if is_crowd || alike.len() == 1 || !self.label_each(&alike) {
                together(self, &alike);
            }
        }
    }

    /// Gives the wires one label with their whole name, unless it would displace another.
    fn label_if_room(&mut self, wires: &[&'a Wire<'a>]) {
        let wording = Wording::new(self.input, wires);
        for text in &wording.whole {
            if self.add(wires, text, wires.len() / 2) {
                return;
            }
        }
    }

    /// Gives every wire a label with its whole name, or else adds none and returns `false`.
    fn label_each(&mut self, wires: &[&'a Wire<'a>]) -> bool {
        let before = self.labels.len();
        let fits = wires.iter().all(|wire| {
            let wording = Wording::new(self.input, &[wire]);
            wording.whole.iter().any(|text| self.add(&[wire], text, 0))
        });

        if !fits {
            self.labels.truncate(before);
        }
        fits
    }

    /// Gives the wires one label. If not even a dot fits, they join a label on their side of
    /// the wall.
    fn label_together(&mut self, wires: &[&'a Wire<'a>]) {
        let mut wires = wires.to_vec();
        // The middle of a fan is the natural place for its count.
        let mut start = wires.len() / 2;
        loop {
            let Wording { whole, shorter, .. } = Wording::new(self.input, &wires);
            if whole.iter().chain(&shorter).any(|text| self.add(&wires, text, start)) {
                return;
            }

            let ends = [wires[0].first.from, wires[0].first.to];
            let is_on_side = |label: &Label<'_>| label.wires[0].side == wires[0].side;
            let neighbour = self.labels.iter().rposition(|label| {
                let other = label.wires[0].first;
                is_on_side(label) && (ends.contains(&other.from) || ends.contains(&other.to))
            });
            let Some(host) = neighbour.or_else(|| self.labels.iter().rposition(is_on_side)) else {
                break;
            };
            let mut joined = self.labels.remove(host).wires;
            joined.append(&mut wires);
            (wires, start) = (joined, 0);
        }

        // A wall can enclose a small card so closely that nothing fits on the sender's side. The
        // diagram still shows the message, whereas a label here would cover the wall or a card.
        if wires[0].wall_at.is_some() {
            return;
        }

        // The wire has no room at all, and the messages must remain reachable.
        let size = Size { width: TOUCH, height: TOUCH };
        let dot = Text::default().size(wires[0].status, self.input.layout.font);
        let middle = Rect::around(wires[0].route.point(50), size);
        let place = self.room_at_sender(wires[0], dot).unwrap_or(middle);
        self.labels.push(Label { wires, text: Text::default(), spot: Spot { percent: 50, place } });
    }

    /// Adds a label on one of the wires whose messages it names, trying them from the index
    /// `start`. Returns whether there was room.
    fn add(&mut self, wires: &[&'a Wire<'a>], text: &Text, start: usize) -> bool {
        let size = text.size(wires[0].status, self.input.layout.font);
        for offset in (0..wires.len()).step_by(wires.len().div_ceil(MAX_TRIES)) {
            let nth = (start + offset) % wires.len();
            if wires[nth].is_like(wires[0])
                && let Some(spot) = self.spot(wires[nth], size)
            {
                let mut wires = wires.to_vec();
                wires.swap(0, nth);
                self.labels.push(Label { wires, text: text.clone(), spot });
                return true;
            }
        }
        false
    }

    /// Returns the free spot on a wire that is nearest to its message. A label that is centred on
    /// the wire is better than one that only touches it.
    fn spot(&self, wire: &Wire<'_>, size: Size) -> Option<Spot> {
        let Size { width, height } = size;
        let route = wire.route;
        let wanted =
            route.resting(if wire.status == Status::Delivered { 80 } else { wire.covered });
        let (wanted, last) = match (wire.wall_at, wire.is_stopped(self.input)) {
            (Some(wall), true) => (wall, wall),
            (Some(wall), false) => (wanted.min(wall), wall),
            (None, true) => (wanted, wanted.max(50)),
            (None, false) => (wanted, 96),
        };

        // Opposite labels keep to their right, and stand side by side if the wire is too short.
        let (across, down) = (route.to.x - route.from.x, route.to.y - route.from.y);
        let lane = match wire.is_answered {
            true if across.abs() > down.abs() => (0, across.signum() * (height + 1) / 2),
            true if down.abs() < 2 * height + 4 => (-down.signum() * (width + 1) / 2, 0),
            true => (-down.signum() * LANE, 0),
            false => (0, 0),
        };
        let shifts =
            [lane, (0, 0), (0, -height / 2), (0, height / 2), (-width / 4, 0), (width / 4, 0)];

        for (x, y) in shifts {
            for step in 0..96 {
                // Search outwards from the wanted spot, on alternate sides.
                let percent = wanted + if step % 2 == 0 { step } else { -step - 1 };
                if !(4..=last).contains(&percent) || wire.walled.contains(&percent) {
                    continue;
                }

                let on_wire = route.point(percent);
                if let Some(place) = self.room(Point { x: on_wire.x + x, y: on_wire.y + y }, size) {
                    return Some(Spot { percent, place });
                }
            }
        }

        // The space between a card and a wall is narrow, and the card's controls may fill it
        // around the wire.
        Some(Spot { percent: wire.wall_at?, place: self.room_at_sender(wire, size)? })
    }

    /// Returns the touch target of a label on the top or bottom edge of its sender's card. A name
    /// keeps off the sender's open wires, whose messages it would seem to describe.
    fn room_at_sender(&self, wire: &Wire<'_>, size: Size) -> Option<Rect> {
        let card = self.input.layout.card(wire.first.from);
        // The card may be a section of a machine, whose outline is among the boxes that are taken.
        let outlines =
            self.taken.iter().filter(|other| other.x < card.x && card.right() < other.right());
        let outline = outlines.copied().find(|other| other.closer_than(card, 0));
        let bottom = outline.unwrap_or(card).bottom();

        let from = wire.first.from;
        let AtCursor { run, snapshot, .. } = self.input.at;
        let is_open = |to: &ProcessId| {
            snapshot.connected(from, *to)
                && run.trace.messages.iter().any(|it| (it.from, it.to) == (from, *to) && !it.local)
        };
        let open = run.trace.setup.ids().filter(is_open).map(|to| self.input.route(from, to));
        let open: Vec<_> = open.collect();
        let misleads = |place: Rect| {
            size.width > TOUCH
                && wire.route.meets(&[place]).is_none()
                && open.iter().any(|route| route.meets(&[place]).is_some())
        };

        let mut levels = [card.y - (size.height + 1) / 2, bottom + size.height / 2];
        if wire.route.from.y >= card.bottom() {
            levels.reverse();
        }
        for y in levels {
            for step in 0..card.size.width / 6 {
                let x = card.center().x + if step % 2 == 0 { 2 * step } else { -2 * step };
                if let Some(place) = self.room(Point { x, y }, size)
                    && !misleads(place)
                {
                    return Some(place);
                }
            }
        }
        None
    }

    /// Returns the touch target of a label, if the label has room. The target of a dot may reach
    /// under a card or a control, which stays on top.
    fn room(&self, center: Point, size: Size) -> Option<Rect> {
        let layout = self.input.layout;
        let visible = Rect::around(center, size);
        let touch = Size { width: size.width.max(TOUCH), height: size.height.max(TOUCH) };
        let target = Rect::around(center, touch);
        let is_clear = |all: &[Rect]| !all.iter().any(|other| visible.closer_than(*other, 0));

        let is_free = visible.x.min(visible.y) >= 0
            && visible.right() <= layout.size.width
            && visible.bottom() <= layout.size.height
            && !self.labels.iter().any(|label| target.closer_than(label.spot.place, 0))
            && is_clear(&layout.cards)
            && is_clear(self.taken);
        is_free.then_some(target)
    }
}

impl Label<'_> {
    /// Adds an arrow for each wire. A straight one ends at its label, unless it has arrived or a
    /// wall stops it.
    fn add_arrows(&self, input: &Input<'_>, flights: &mut Flights) {
        let joins_machines = input.joins_machines();
        for (nth, wire) in self.wires.iter().enumerate() {
            let Wire { route, status, wall_at, .. } = **wire;
            let is_labelled = nth == 0;

            // The curves of a crowd would form a scribble.
            let is_tangled = route.is_curved() && self.wires.len() > MAX_CURVES && !joins_machines;
            if is_tangled && !is_labelled && status != Status::Flying {
                continue;
            }

            let ends_at_label = is_labelled && status != Status::Delivered && !route.is_bundled();
            let covered = if ends_at_label { self.spot.percent } else { wire.covered };
            // A curve is not drawn while it is idle, so only a whole arrow shows its receiver.
            let is_whole = status == Status::Flying
                && route.is_curved()
                && !(route.is_bundled() || is_tangled || wire.is_stopped(input));
            let covered = if is_whole { 100 } else { covered };

            let lane = route.aside(if wire.is_answered { LANE } else { 0 });
            if status == Status::Lost {
                flights.intended.push(lane);
            }
            let route = match wall_at {
                Some(wall) if wire.is_stopped(input) || route.is_bundled() => lane.cut_at(wall),
                _ => lane.until(covered.min(wall_at.unwrap_or(100))),
            };

            let has_head = status == Status::Delivered
                || (status == Status::Flying && (is_whole || !is_labelled));
            let is_light = wire.is_light(input);
            flights.arrows.push(Arrow { route, status, has_head, is_light });
        }
    }

    fn model(self, input: &Input<'_>, next: u32) -> FlightModel {
        let Wire { route, first, status, .. } = *self.wires[0];
        let mut messages = Vec::new();
        for wire in &self.wires {
            messages.extend_from_slice(&wire.messages);
        }

        let lands =
            matches!(first.fate, Fate::Received(step) if (input.at.cursor..next).contains(&step));
        FlightModel {
            key: format!("{}-{}-{}-{}", first.from.0, first.to.0, first.nth, first.copy),
            messages,
            text: self.text,
            spoken: Wording::new(input, &self.wires).spoken,
            status,
            is_light: self.wires[0].is_light(input),
            place: self.spot.place,
            from: route.from,
            lands_at: lands.then_some(route.to),
        }
    }
}
