//! The picture of an orchestration: each orchestrator with its plan, above the services.

use coordinator_engine::analysis::saga_progress::{self, KeyState, Stock};
use coordinator_protocols::{num::bounded, protocol::ProcessId};

use super::{
    Detail, STYLE,
    grid::{GUTTER, Grid, Order},
    plan::{self, Plan},
    service::Service,
    tenths,
};
use crate::run::{
    diagram::{Point, Rect, Size, nodes::StageLayout, route::Route},
    model::{at_cursor::AtCursor, run::Run},
    picture::{Drawing, Part, Picture, Room},
};

struct Orchestration {
    layout: StageLayout,
    detail: Detail,
    leaders: Vec<ProcessId>,
    /// The place of the line that explains keys, if there is room for it.
    legend: Option<Rect>,
}

/// The numbers of things that a picture must hold.
struct Needs {
    leaders: i32,
    services: i32,
    /// The greatest number of rows of data on a service's card.
    rows: i32,
}

pub(super) fn arrange(run: &Run, room: Room) -> Option<Box<dyn Picture>> {
    let setup = &run.trace.setup;
    let needs = Needs {
        leaders: bounded(setup.leaders().len()),
        services: bounded(setup.workers().len()),
        rows: bounded(Service::most_rows(run)),
    };

    let details = [Detail::Full, Detail::Compact, Detail::Brief].into_iter();
    let mut scales = details.flat_map(|detail| detail.fonts().map(move |font| (detail, font)));
    let picture = scales
        .find_map(|(detail, font)| in_a_row(run, &needs, room.size, detail, font))
        .unwrap_or_else(|| in_a_grid(run, &needs, room.size));

    let fits = picture.layout.size.height <= room.size.height;
    if room.whole && !fits {
        return None;
    }
    Some(Box::new(picture))
}

/// Returns the height of an orchestrator's card.
fn leader_height(needs: &Needs, detail: Detail, font: i32) -> i32 {
    let head = match detail {
        Detail::Full => 41,
        _ if needs.leaders > 1 => 32,
        _ => 22,
    };
    tenths(font, head + if detail == Detail::Full { 54 } else { 56 }) + 4
}

/// Places the services in one row. Returns `None` if they do not fit at this scale.
fn in_a_row(
    run: &Run,
    needs: &Needs,
    room: Size,
    detail: Detail,
    font: i32,
) -> Option<Orchestration> {
    let em = |size| tenths(font, size);
    let (least, most, between, gaps) = if detail == Detail::Full {
        (135, 140 + 40 * needs.leaders, 14, (52, 76))
    } else {
        (60, 140, 4, (40, 90))
    };

    let pitch = ((room.width - em(between)) / needs.services).min(em(most + 30));
    let width = (pitch - em(between)).min(em(most));
    let is_narrow = width < em(90);
    let height = 4 + em(match detail {
        Detail::Full => 41 + 21 * needs.rows + 34,
        Detail::Compact => 44 + 14 * needs.rows + 48,
        _ => 44 + 14 * needs.rows.min(2) + if is_narrow { 24 } else { 0 },
    });

    let upper = leader_height(needs, detail, font);
    let margin = em(9);
    let spare = room.height - upper - height - 2 * margin;
    if width < em(least) || spare < em(gaps.0) || (is_narrow && detail == Detail::Compact) {
        return None;
    }

    let legend = if detail == Detail::Full && spare >= em(gaps.0 + 26) { em(26) } else { 0 };
    let gap = (spare - legend).min(em(gaps.1));
    let top = margin + (spare - legend - gap) / 2;
    let span = pitch * (needs.services - 1) + width;
    let y = top + upper + gap;
    let left = (room.width - span) / 2;
    let services = (0..).map(|nth| Rect { x: left + nth * pitch, y, size: Size { width, height } });

    // An orchestrator has room for its state even above a single service.
    let above = span.max((em(240) * needs.leaders).min(room.width - 2 * em(between)));
    let above =
        Rect { x: (room.width - above) / 2, y: top, size: Size { width: above, height: upper } };
    let legend = (legend > 0).then_some(Rect {
        x: 0,
        y: y + height + em(10),
        size: Size { width: room.width, height: legend - em(10) },
    });
    Some(Orchestration { legend, ..Orchestration::new(run, room, (detail, font), above, services) })
}

/// Places the smallest cards in a grid, which may be taller than the room.
fn in_a_grid(run: &Run, needs: &Needs, room: Size) -> Orchestration {
    const FONT: i32 = 11;
    const GAP: i32 = 44;
    let upper = leader_height(needs, Detail::Tiny, FONT);
    let taken = upper + GAP + 2 * GUTTER;
    let grid = Grid::new(bounded(needs.services), Size { height: room.height - taken, ..room });

    let size = Size { height: room.height.max(taken + grid.height), ..room };
    let top = GUTTER + (size.height - taken - grid.height) / 2;
    let above = Rect { x: 4, y: top, size: Size { width: room.width - 8, height: upper } };
    let services = (0..).map(|nth| grid.card(nth, above.bottom() + GAP, Order::LeftToRight));
    Orchestration::new(run, size, (Detail::Tiny, FONT), above, services)
}

impl Orchestration {
    /// Creates a picture in which the orchestrators share the box `above`.
    fn new(
        run: &Run,
        size: Size,
        (detail, font): (Detail, i32),
        above: Rect,
        services: impl Iterator<Item = Rect>,
    ) -> Self {
        let setup = &run.trace.setup;
        let leaders: Vec<_> = setup.leaders().into_iter().collect();
        let mut cards = vec![Rect::default(); setup.processes.len()];

        let between = if detail == Detail::Full { font } else { 6 };
        let pitch = (above.size.width + between) / bounded::<i32>(leaders.len());
        for (nth, id) in (0..).zip(&leaders) {
            let size = Size { width: pitch - between, ..above.size };
            cards[id.index()] = Rect { x: above.x + nth * pitch, size, ..above };
        }
        for (id, card) in setup.workers().into_iter().zip(services) {
            cards[id.index()] = card;
        }

        let layout =
            StageLayout { size, density: detail.density(), font, cards, machines: Vec::new() };
        Self { layout, detail, leaders, legend: None }
    }

    fn services(&self) -> impl Iterator<Item = ProcessId> {
        (0..bounded(self.layout.cards.len())).map(ProcessId).filter(|id| !self.leaders.contains(id))
    }

    /// Returns the route from an orchestrator down to a service.
    fn descent(&self, leader: ProcessId, service: ProcessId) -> Route {
        let (upper, lower) = (self.layout.card(leader), self.layout.card(service));
        let under =
            |x: i32| Point { x: x.max(upper.x + 8).min(upper.right() - 8), y: upper.bottom() };
        let to = Point { x: lower.center().x, y: lower.y };
        let first_row = self.services().next().map_or(lower.y, |id| self.layout.card(id).y);

        if lower.y > first_row {
            let (x, y) = (lower.x - GUTTER / 2, lower.y - GUTTER / 2);
            let corners =
                [Point { x, y: first_row - GUTTER }, Point { x, y }, Point { x: to.x, y }];
            return Route::through(under(x), &corners, to);
        }
        if self.leaders.len() == 1 {
            return Route::straight(under(to.x), to);
        }

        // Each line starts under its step in the plan, and ends on its orchestrator's side of the
        // service.
        let from = under(upper.x + upper.size.width * to.x / self.layout.size.width.max(1));
        let side = if self.leaders.first() == Some(&leader) { -1 } else { 1 };
        Route::straight(from, Point { x: to.x + side * lower.size.width / 5, ..to })
    }
}

impl Picture for Orchestration {
    fn style(&self) -> (&'static str, &'static [&'static str]) {
        ("saga-picture is-orchestration", STYLE)
    }

    fn layout(&self) -> &StageLayout {
        &self.layout
    }

    fn draw(&self, at: &AtCursor) -> Drawing {
        let trace = &at.run.trace;
        let font = self.layout.font;
        let mut drawing = Drawing::default();

        for saga in at.sagas() {
            let plan = Plan::new(at, saga);
            let room = plan::Room {
                detail: self.detail,
                width: self.layout.card(saga.leader).size.width * 10 / font,
            };
            drawing.cards.push((saga.leader, plan.card(room)));
        }

        let stock = Stock::at(trace, at.cursor, at.sagas());
        let mut states = None;
        for id in self.services() {
            let keys = saga_progress::keys(trace, at.cursor, &at.snapshot, id);
            if let Some(keys) = &keys {
                states.get_or_insert_with(Vec::new).extend(keys.iter().map(|key| key.state));
            }
            let service = Service::new(at, id, self.detail, &self.layout);
            drawing.cards.push((id, service.orchestrated(keys.as_deref(), stock.as_ref())));
        }

        // At the end of the run, the remark below the caption explains the term.
        if at.cursor < at.run.end()
            && let Some(place) = self.legend
            && let Some(states) = states
        {
            let is_tombstone =
                |state: &KeyState| matches!(state, KeyState::Tombstone | KeyState::NoTombstone);
            let text = if states.iter().any(is_tombstone) {
                "A tombstone is a key that makes a service refuse a step that was cancelled."
            } else {
                "A logged key lets a service recognise a request that it has already handled."
            };
            drawing.panels.push(Part::text("saga-legend", text).at(place));
        }
        drawing
    }

    fn route(&self, from: ProcessId, to: ProcessId) -> Route {
        let (a, b) = (self.layout.card(from), self.layout.card(to));
        match (self.leaders.contains(&from), self.leaders.contains(&to)) {
            (true, true) => Route::straight(a.edge_towards(b.center()), b.edge_towards(a.center())),
            (true, false) => self.descent(from, to),
            (false, _) => self.descent(to, from).reversed(),
        }
    }
}
