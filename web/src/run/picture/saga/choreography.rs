//! The picture of a choreography: a chain of services, with the bus or the order log as a pipe
//! below them.

use coordinator_engine::analysis::saga_progress::{self, Delivery, SagaEvent};
use coordinator_protocols::{num::bounded, protocol::ProcessId};

use super::{
    Detail, STYLE, add_panel,
    chain::{self, Chain},
    grid::{GUTTER, Grid, Order},
    is_busy,
    service::Service,
    tenths,
};
use crate::run::{
    diagram::{Point, Rect, Size, nodes::StageLayout, route::Route, text_width},
    model::{at_cursor::AtCursor, run::Run},
    picture::{Controls, Drawing, Part, Picture, Room},
};

/// The depth of the arc below two neighbours that stand too close for a label between them.
const ARC: i32 = 12;
/// The height of the bridge above them, which clears the controls on their top edges.
const BRIDGE: i32 = 25;
/// The distances from a card's left and right edges at which a bridge passes its controls.
const PAST_VOTE: i32 = 100;
const PAST_POWER: i32 = 32;
/// The height of the label of an arrow, in tenths of the font size.
const LABEL: i32 = 24;

struct Choreography {
    layout: StageLayout,
    detail: Detail,
    bus: ProcessId,
    /// Whether the services are far enough apart for labelled arrows between them.
    is_spaced: bool,
    /// The place of the list of events, if there is room for it.
    list: Option<Rect>,
}

/// One way to draw the services in a row.
#[derive(Clone, Copy)]
struct Scale {
    detail: Detail,
    font: i32,
    is_spaced: bool,
    has_list: bool,
}

pub(super) fn arrange(run: &Run, room: Room) -> Option<Box<dyn Picture>> {
    let end =
        saga_progress::Choreography::at(&run.trace, run.end(), &run.trace.snapshot(run.end()))?;

    let kinds = [
        (Detail::Full, true, true),
        (Detail::Full, true, false),
        (Detail::Full, false, true),
        (Detail::Full, false, false),
        (Detail::Compact, false, true),
        (Detail::Compact, false, false),
        (Detail::Brief, false, true),
        (Detail::Brief, false, false),
    ];

    let mut scales = kinds.into_iter().flat_map(|(detail, is_spaced, has_list)| {
        detail.fonts().map(move |font| Scale { detail, font, is_spaced, has_list })
    });
    let row = scales.find_map(|scale| in_a_row(run, &end, room.size, scale));
    Some(Box::new(row.unwrap_or_else(|| in_a_grid(run, room.size))))
}

/// Places the services in one row. Returns `None` if they do not fit at this scale.
fn in_a_row(
    run: &Run,
    end: &saga_progress::Choreography,
    room: Size,
    scale: Scale,
) -> Option<Choreography> {
    let Scale { detail, font, is_spaced, has_list } = scale;
    let em = |size| tenths(font, size);
    let count = bounded::<i32>(run.trace.setup.workers().len());
    let outbox = i32::from(end.has_outbox);
    let (least, most, height) = match detail {
        Detail::Full => (135, 160, 41 + 30 + 21 + 34 + 21 * outbox),
        Detail::Compact => (100, 140, 36 + 28 + 17 + 32 + 18 * outbox),
        _ => (60, 140, 70),
    };

    let margin = em(if detail == Detail::Full { 12 } else { 3 });
    let between = em(if is_spaced { 74 } else { 4 });
    let width = ((room.width - 2 * margin + between) / count - between).min(em(most));
    let pitch = ((room.width - 2 * margin - width) / (count - 1).max(1))
        .min(width + between.max(em(30)) * 3 / 2);
    let span = pitch * (count - 1) + width;
    let wide = span.max(em(320).min(room.width - 2 * margin));

    // Each event in the list takes about this much room, including a remark on a few of them. The
    // cards leave room for the events of a rollback, so that no fault moves them.
    let lines_of = |events: i32| (events + 2) * em(88) / wide.max(1) + 1;
    let lines = lines_of(2 * count - 1);
    let list = if has_list { em(36 + 21 * lines) } else { 0 };

    let above = if is_spaced { em(20) } else { BRIDGE + em(LABEL) + 2 };
    let height = em(height) + 4;
    let below = (ARC + em(LABEL) + 2).max(em(34)) + 4;
    let pipe = em(24).max(26);
    let spare = room.height - above - height - below - pipe - list - 4;
    if width < em(least) || spare < 0 || (has_list && lines > 3) {
        return None;
    }

    let wider = (spare / 2).min(em(16));
    let y = above + (spare - wider) / 2;
    let services = (0..).map(|nth| Rect {
        x: (room.width - span) / 2 + nth * pitch,
        y,
        size: Size { width, height },
    });
    let bus = Rect {
        x: (room.width - wide) / 2,
        y: y + height + below + wider,
        size: Size { width: wide, height: pipe },
    };
    let used = lines_of(bounded(end.events.len() + end.ahead.len()));
    let y = bus.bottom() + em(10);
    let list = has_list.then_some(Rect {
        y,
        size: Size { width: wide, height: em(26 + 21 * used).min(room.height - y) },
        ..bus
    });

    Some(Choreography {
        is_spaced,
        list,
        ..Choreography::new(run, room, (detail, font), bus, services)
    })
}

/// Places the smallest cards in a grid, which may be taller than the room.
fn in_a_grid(run: &Run, room: Size) -> Choreography {
    const PIPE: i32 = 26;
    const GAP: i32 = 30;

    let taken = GAP + PIPE + 2 * GUTTER;
    let grid = Grid::new(
        bounded(run.trace.setup.workers().len()),
        Size { height: room.height - taken, ..room },
    );
    let size = Size { height: room.height.max(taken + grid.height), ..room };
    let top = GUTTER + (size.height - taken - grid.height) / 2;

    let bus = Rect {
        x: 2,
        y: top + grid.height + GAP,
        size: Size { width: room.width - 4, height: PIPE },
    };
    Choreography::new(
        run,
        size,
        (Detail::Tiny, 11),
        bus,
        (0..).map(|nth| grid.card(nth, top, Order::Winding)),
    )
}

impl Choreography {
    fn new(
        run: &Run,
        size: Size,
        (detail, font): (Detail, i32),
        pipe: Rect,
        services: impl Iterator<Item = Rect>,
    ) -> Self {
        let setup = &run.trace.setup;
        let mut cards = vec![pipe; setup.processes.len()];
        for (id, card) in setup.workers().into_iter().zip(services) {
            cards[id.index()] = card;
        }
        let bus = setup.leaders().into_iter().next().expect("a choreography has a bus");
        let layout =
            StageLayout { size, density: detail.density(), font, cards, machines: Vec::new() };
        Self { layout, detail, bus, is_spaced: false, list: None }
    }

    fn to_bus(&self, service: ProcessId) -> Route {
        let card = self.layout.card(service);
        let y = self.layout.card(self.bus).y;
        let from = Point { x: card.center().x, y: card.bottom() };
        let mut cards = self.layout.cards.iter();
        let is_obstructed = cards.any(|other| other.x == card.x && other.y > card.y && other.y < y);
        if !is_obstructed {
            return Route::straight(from, Point { y, ..from });
        }

        let turn = Point { x: card.x - GUTTER / 2, y: from.y + GUTTER / 2 };
        Route::through(from, &[Point { y: turn.y, ..from }, turn], Point { y, ..turn })
    }

    /// Returns the route between two services: above the chain if it leads forwards, and otherwise
    /// below.
    fn along(&self, from: ProcessId, to: ProcessId) -> Route {
        let (a, b) = (self.layout.card(from), self.layout.card(to));
        let is_forward = from < to;
        let is_next = from.0.abs_diff(to.0) == 1;
        if is_next && self.detail == Detail::Tiny {
            return Route::straight(a.edge_towards(b.center()), b.edge_towards(a.center()));
        }

        if is_next && self.is_spaced {
            let inset = tenths(self.layout.font, 30);
            let (x, y, to_x) = if is_forward {
                (a.right(), a.y + inset, b.x)
            } else {
                (a.x, a.bottom() - inset, b.right())
            };
            return Route::straight(Point { x, y }, Point { x: to_x, y });
        }

        if is_forward && self.detail != Detail::Tiny {
            let width = a.size.width;
            let landing = if width >= PAST_VOTE + PAST_POWER + ARC { PAST_VOTE } else { width / 4 };
            let start = Point { x: a.right() - PAST_POWER, y: a.y };
            let y = a.y - BRIDGE - if is_next { 0 } else { ARC / 2 };
            return Route::bridge(start, y.max(2), Point { x: b.x + landing, y: b.y });
        }

        let inwards = (b.x - a.x).signum() * a.size.width / 6;
        let edge = |card: Rect, x| Point {
            x: card.center().x + x,
            y: if is_forward { card.y } else { card.bottom() },
        };
        let (start, end) = (edge(a, inwards), edge(b, -inwards));
        let outwards = if is_forward { -1 } else { 1 };
        if is_next {
            return Route::curve(
                start,
                Point { x: start.x.midpoint(end.x), y: start.y + outwards * 2 * ARC },
                end,
            );
        }

        let lane = outwards * if self.detail == Detail::Tiny { GUTTER / 2 } else { ARC + 4 };
        let first = Point { y: start.y + lane, ..start };
        let last = Point { y: end.y + lane, ..end };
        if a.y == b.y {
            return Route::through(start, &[first, last], end);
        }
        let x = b.x - GUTTER / 2;
        Route::through(start, &[first, Point { x, ..first }, Point { x, ..last }, last], end)
    }

    /// Returns whether a message's label takes the place of an arrow's. The wire to the bus has room
    /// for one of them only, whichever way the message goes.
    fn is_labelled(&self, at: &AtCursor, from: ProcessId, to: ProcessId) -> bool {
        is_busy(at, from, to) || (to == self.bus && is_busy(at, to, from))
    }

    /// Draws the track between two processes, unless the arrow of an event takes its place.
    fn track(&self, chain: &Chain<'_>, from: ProcessId, to: ProcessId, drawing: &mut Drawing) {
        if chain.latest(from, to).and_then(chain::remark).is_none() {
            drawing.paths.push(("saga-track", self.route(from, to).path()));
        }
    }

    /// Draws the arrow of an event that has arrived, or has failed to.
    fn arrow(&self, at: &AtCursor, event: &SagaEvent, is_relayed: bool, drawing: &mut Drawing) {
        let Some(((line, tip), remark)) = chain::remark(event) else { return };
        let route = self.route(event.source, event.target);
        let font = self.layout.font;
        let head = route.head(if self.detail == Detail::Tiny { 7 } else { tenths(font, 7) });
        drawing.paths.push((line, route.path()));
        drawing.paths.push((tip, head));

        if self.detail == Detail::Tiny || self.is_labelled(at, event.source, event.target) {
            return;
        }

        let middle = route.point(50);
        let height = tenths(font, LABEL);
        let width = text_width(&event.label, tenths(font, 8).max(10));
        let is_narrow = self.layout.card(event.source).size.width < tenths(font, 90);
        if event.target == self.bus && !self.is_spaced {
            return;
        }
        // Over narrow cards the labels would overlap, so only that of an event that is stuck
        // remains.
        if is_narrow && event.delivery == Delivery::Delivered {
            return;
        }

        let (center, size) = if event.target == self.bus {
            // The arrows of the first service's other events are to its right.
            let is_first = at.run.vote_place(event.source) == Some(0);
            let side = if is_first && is_relayed { -1 } else { 1 };
            (Point { x: middle.x + side * (width / 2 + 10), ..middle }, Size { width, height })
        } else if self.is_spaced {
            (middle, Size { width: (route.to.x - route.from.x).abs(), height: height + font })
        } else {
            let outwards = (middle.y - route.from.y).signum();
            (Point { y: middle.y + outwards * (height / 2 + 2), ..middle }, Size { width, height })
        };
        add_panel(drawing, label(event, remark).with(line).at(Rect::around(center, size)));
    }

    /// Names an event in flight above its wire, if the cards leave room for only a dot on it.
    fn name_in_flight(&self, event: &SagaEvent, drawing: &mut Drawing) {
        let route = self.route(event.source, event.target);
        let font = self.layout.font;
        let size = Size { width: (route.to.x - route.from.x).abs(), height: font };
        let is_tight = size.width < text_width(&event.label, font) + 2 * font;

        if self.is_spaced && is_tight && event.target != self.bus {
            let center = Point { y: route.from.y - tenths(font, 12), ..route.point(50) };
            let name = label(event, String::new()).with("is-asked");
            add_panel(drawing, name.at(Rect::around(center, size)));
        }
    }

    /// Draws an event between two services as one arrow down to the bus, and another up to its
    /// receiver.
    fn relay(&self, chain: &Chain<'_>, event: &SagaEvent, drawing: &mut Drawing) {
        let Some(((line, tip), remark)) = chain::remark(event) else { return };
        let source = self.layout.card(event.source);
        let target = self.layout.card(event.target);
        let bus = self.layout.card(self.bus).y;

        // The legs of a forward event are nearer to each other, so that those of a backward one fit
        // around them.
        let share = if event.source < event.target { 3 } else { 6 };
        let inwards = (target.x - source.x).signum() * source.size.width / share;
        let start = Point { x: source.center().x + inwards, y: source.bottom() };
        let end = Point { x: target.center().x - inwards, y: target.bottom() };

        let down = Route::straight(start, Point { y: bus, ..start });
        let up = (event.sends > 0).then(|| Route::straight(Point { y: bus, ..end }, end));
        for leg in [down].into_iter().chain(up) {
            drawing.paths.push((line, leg.path()));
            drawing.paths.push((tip, leg.head(tenths(self.layout.font, 7))));
        }

        // There is room for one label between two neighbours, and a compensation is the later
        // event.
        let is_next = event.source.0.abs_diff(event.target.0) == 1;
        let is_answered =
            event.source < event.target && chain.latest(event.target, event.source).is_some();
        if self.is_spaced && is_next && !is_answered {
            let center = Point { x: start.x.midpoint(end.x), y: start.y.midpoint(bus) };
            let size =
                Size { width: (end.x - start.x).abs(), height: tenths(self.layout.font, LABEL) };
            add_panel(drawing, label(event, remark).with(line).at(Rect::around(center, size)));
        }
    }
}

fn label(event: &SagaEvent, remark: String) -> Part {
    Part::group(
        "saga-arrow-label",
        [Part::text("saga-arrow-name", &event.label), Part::text("", remark)],
    )
}

impl Picture for Choreography {
    fn style(&self) -> (&'static str, &'static [&'static str]) {
        ("saga-picture is-choreography", STYLE)
    }

    fn layout(&self) -> &StageLayout {
        &self.layout
    }

    fn draw(&self, at: &AtCursor) -> Drawing {
        let mut drawing = Drawing::default();
        let Some(chain) = Chain::new(at) else { return drawing };
        let services = at.run.trace.setup.workers();
        // A grid has no room for two arrows for each event.
        let is_relayed = chain.story.is_through_bus && self.detail != Detail::Tiny;

        drawing.cards.push((self.bus, chain.bus(self.bus, self.detail)));
        for id in services {
            let service = Service::new(at, id, self.detail, &self.layout);
            drawing.cards.push((id, chain.service(id, &service)));

            let next = ProcessId(id.0 + 1);
            let is_last = !services.contains(next);
            if !is_last && !is_relayed {
                self.track(&chain, id, next, &mut drawing);
            }
            if is_last || chain.story.is_through_bus {
                self.track(&chain, id, self.bus, &mut drawing);
            }
        }

        let is_latest =
            |event: &&SagaEvent| chain.latest(event.source, event.target) == Some(*event);
        for event in chain.story.events.iter().filter(is_latest) {
            if is_relayed && event.target != self.bus {
                self.relay(&chain, event, &mut drawing);
            } else if event.delivery == Delivery::Sent {
                self.name_in_flight(event, &mut drawing);
            } else {
                self.arrow(at, event, is_relayed, &mut drawing);
            }
        }

        if let Some(place) = self.list {
            add_panel(&mut drawing, chain.list().at(place));
        }
        drawing
    }

    /// The power button of the bus is in the end of its pipe, clear of the last event's label.
    fn controls(&self, id: ProcessId) -> Option<Controls> {
        if id != self.bus {
            return None;
        }

        let pipe = self.layout.card(self.bus);
        let center = Point { x: pipe.right() - pipe.size.height / 2, ..pipe.center() };
        let power = Rect::around(center, Size { width: 26, height: 26 });
        Some(Controls { power: Some(power), vote: None })
    }

    fn route(&self, from: ProcessId, to: ProcessId) -> Route {
        match (from == self.bus, to == self.bus) {
            (true, _) => self.to_bus(to).reversed(),
            (_, true) => self.to_bus(from),
            _ => self.along(from, to),
        }
    }
}
