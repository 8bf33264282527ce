//! Places the cards of the groups and of their replicas.
//!
//! Checkout is above a row of databases. If they do not fit into one row, it is between two, so that
//! no wire passes a card. The messages within a group travel in a lane below its card.

use coordinator_protocols::{
    num::bounded,
    protocol::{ProcessId, ProcessSet, Setup},
};

use crate::run::{
    diagram::{
        Point, Rect, Size,
        links::Way,
        nodes::{Density, StageLayout},
        route::Route,
        wall,
    },
    picture::{Controls, rect, tenths},
};

/// The most databases whose replicas have cards rather than dots.
const MAX_WITH_CARDS: i32 = 3;
/// The least width of a group, in tenths of the font size, at which “Candidate” fits on a replica.
const WIDTH_WITH_CARDS: i32 = 200;
/// The least width of a group with dots.
const WIDTH_WITH_DOTS: i32 = 84;
/// The height of the picture with cards, in units of the font size.
const LINES: i32 = 27;
const GAP: i32 = 6;
/// The height of the lane for the messages within a group.
const LANE: i32 = 34;
/// The least and the greatest height of the space for the wires between groups. With the least, one
/// row of databases fits a phone.
const WIRES: (i32, i32) = (40, 162);
const POWER: i32 = 26;
const VOTE: Size = Size { width: 84, height: 24 };

pub(super) struct Layout {
    /// The card of each group, by its id.
    pub(super) groups: StageLayout,
    pub(super) replicas: StageLayout,
    pub(super) has_dots: bool,
    /// The replicas of each group.
    members: Vec<ProcessSet>,
}

/// The sizes of the cards.
#[derive(Clone, Copy)]
struct Measures {
    font: i32,
    has_dots: bool,
    columns: i32,
    hub: Size,
    database: Size,
    /// The height of a replica.
    replica: i32,
}

impl Measures {
    fn new(databases: i32, room: Size) -> Self {
        let share = |columns: i32| (room.width - GAP) / columns - GAP;
        let font = (room.height / LINES).min(share(databases) * 10 / WIDTH_WITH_CARDS).min(17);
        if databases <= MAX_WITH_CARDS && share(databases) >= tenths(12, WIDTH_WITH_CARDS) {
            let font = font.max(12);
            let (width, replica) =
                (tenths(font, WIDTH_WITH_CARDS + 10).min(share(databases)), tenths(font, 38));
            let height = tenths(font, 32) + POWER / 2 + replica + GAP;
            let (hub, database) =
                (Size { width, height }, Size { width, height: height + tenths(font, 18) });
            return Self { font, has_dots: false, columns: databases, hub, database, replica };
        }

        let columns =
            if share(databases) >= WIDTH_WITH_DOTS { databases } else { (databases + 1) / 2 };
        let width = share(columns).min(170);
        let font = if width >= 140 { 14 } else { 12 };
        let replica = ((width - 4 * 3) / 3).min(30);
        let height = tenths(font, 30) + replica + GAP + 2;
        let hub = Size { width: 170.min(room.width - 2 * GAP), height };
        let database = Size { width, height: height + tenths(font, 26) };
        Self { font, has_dots: true, columns, hub, database, replica }
    }
}

impl Layout {
    pub(super) fn new(setup: &Setup, room: Size) -> Self {
        let databases = i32::from(setup.participants);
        let measures = Measures::new(databases, room);
        let (cards, height) = group_cards(measures, databases, room);

        let members: Vec<_> = setup.groups().iter().map(|group| group.replicas).collect();
        let mut replicas = vec![Rect::default(); setup.processes.len()];
        for (card, group) in cards.iter().zip(&members) {
            for (place, id) in (0..).zip(*group) {
                replicas[id.index()] = replica_card(measures, *card, place);
            }
        }

        let layout = |cards| StageLayout {
            size: Size { height, ..room },
            density: Density::Dense,
            font: measures.font,
            cards,
            machines: Vec::new(),
        };
        Self {
            groups: layout(cards),
            replicas: layout(replicas),
            has_dots: measures.has_dots,
            members,
        }
    }

    fn group_of(&self, id: ProcessId) -> ProcessId {
        let place = self.members.iter().position(|group| group.contains(id));
        ProcessId(bounded(place.expect("every process is a replica")))
    }

    /// All messages between two groups share one wire. One within a group leaves its sender's card
    /// at the bottom.
    pub(super) fn route_between(&self, from: ProcessId, to: ProcessId) -> Route {
        let [a, b] = [from, to].map(|id| self.groups.card(self.group_of(id)));
        if a != b {
            let end = |own: Rect, other: Rect| Point {
                x: own.center().x
                    + if own == self.groups.cards[0] {
                        (other.center().x - own.center().x) / 12
                    } else {
                        0
                    },
                y: if own.y < other.y { own.bottom() } else { own.y },
            };
            return Route::straight(end(a, b), end(b, a));
        }

        let [start, end] = [from, to].map(|id| {
            let card = self.replicas.card(id);
            Point { x: card.center().x, y: card.bottom() }
        });
        // A curve reaches only halfway to its control point. The outer one passes below the others.
        let depth = a.bottom() - start.y + if self.skips_one(from, to) { LANE - 13 } else { 13 };
        Route::curve(start, Point { x: start.x.midpoint(end.x), y: start.y + 2 * depth }, end)
    }

    fn skips_one(&self, from: ProcessId, to: ProcessId) -> bool {
        let group = self.members[self.group_of(from).index()];
        group.into_iter().any(|id| from.min(to) < id && id < from.max(to))
    }

    /// Divides the groups if none of them is split, and otherwise outlines single replicas.
    pub(super) fn wall_between(&self, sides: &[ProcessSet]) -> Vec<Way> {
        let is_whole =
            |group: &ProcessSet| sides.iter().any(|side| group.without(*side).is_empty());
        if self.members.iter().all(is_whole) {
            return wall::between_cells(&self.groups, sides);
        }
        wall::outlines(&self.replicas, sides)
    }

    /// Dots leave the power button to their menus.
    pub(super) fn controls_of(&self, id: ProcessId) -> Controls {
        let (own, group) = (self.replicas.card(id), self.group_of(id));
        let card = self.groups.card(group);
        let power = rect(own.right() - POWER + 3, own.y - POWER / 2 - 2, POWER, POWER);
        let vote = Rect { x: card.x + GAP, y: card.y + 4 - VOTE.height, size: VOTE };
        Controls {
            power: (!self.has_dots).then_some(power),
            vote: (!self.has_dots && id == group).then_some(vote),
        }
    }
}

/// Returns the card of each group, and the height of the picture.
fn group_cards(measures: Measures, databases: i32, room: Size) -> (Vec<Rect>, i32) {
    let Measures { columns, hub, database, .. } = measures;
    let above = databases - columns;
    let rows = if above > 0 { 2 } else { 1 };

    let fixed = GAP + hub.height + rows * database.height + LANE;
    let wires = ((room.height - fixed) / rows).clamp(WIRES.0, WIRES.1);
    let height = room.height.max(fixed + rows * wires);
    let top = GAP + (height - fixed - rows * wires) / 2;

    let hub_y = top + (rows - 1) * (database.height + wires);
    let row = |count: i32, y: i32| {
        let pitch = ((room.width - GAP) / count.max(1)).min(database.width * 3 / 2);
        let left = (room.width - (count - 1) * pitch - database.width) / 2;
        (0..count).map(move |nth| Rect { x: left + nth * pitch, y, size: database })
    };
    let hub_card = Rect { x: (room.width - hub.width) / 2, y: hub_y, size: hub };
    let cards = [hub_card]
        .into_iter()
        .chain(row(above, top))
        .chain(row(columns, hub_card.bottom() + wires));
    (cards.collect(), height)
}

/// Returns the card of the replica at a place in its group.
fn replica_card(Measures { has_dots, replica, .. }: Measures, group: Rect, place: i32) -> Rect {
    let width = if has_dots { replica } else { (group.size.width - 4 * GAP) / 3 };
    let gap = ((group.size.width - 3 * width) / 4).min(2 * GAP);
    let row = 3 * width + 2 * gap;
    let left = group.center().x - row / 2;
    rect(left + place * (width + gap), group.bottom() - GAP - replica, width, replica)
}
