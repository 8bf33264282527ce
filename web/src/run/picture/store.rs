//! The picture of a store: each client's statements with their results, and each shard's rows with
//! their versions and locks.

mod client;
mod facts;
mod layout;
mod shard;
mod sheet;
#[cfg(test)]
mod tests;
mod waits;

use coordinator_engine::{
    event::Event,
    scenario::{Draft, Scenario},
    simulate::simulate,
    trace::Trace,
};
use coordinator_protocols::{
    num::bounded,
    protocol::{ProcessId, ProcessSet, Role, Setup},
};

use super::{Card, Drawing, Picture, Room, Tone, rect};
use crate::run::{
    diagram::{links::Way, nodes::StageLayout, route::Route},
    model::{at_cursor::AtCursor, run::Run},
};
use facts::Facts;
use layout::{Cards, Layout, Scale};
use sheet::{Detail, Extent, Sheet};

/// The greatest number of cursors at which the cards are measured, apart from the first and the
/// last.
const MAX_SAMPLES: usize = 150;

struct Store {
    layout: Layout,
}

/// Arranges the picture, unless the room is too small for any values.
pub(super) fn arrange(run: &Run, room: Room) -> Option<Box<dyn Picture>> {
    Some(Box::new(Store { layout: layout(&run.trace, room)? }))
}

/// Returns the layout of a run. Its cards stand where they would without faults, so that adding one
/// moves nothing, unless only the tiniest cards would fit there and larger ones fit elsewhere.
fn layout(trace: &Trace, room: Room) -> Option<Layout> {
    let mut content = Content::of(trace)?;
    let own = content.arrange(room);
    let may_be_tiny = own.as_ref().is_none_or(|own| own.scale.detail.is_tiny());

    let kept = without_faults(&trace.scenario).and_then(|calm| {
        let frame = Content::of(&simulate(&calm).with_shop_names())?.arrange(room)?;
        let Scale { detail, shape, font } = frame.scale;
        Scale::all()
            .skip_while(|scale| *scale != frame.scale)
            .filter(|scale| scale.shape == shape && scale.font <= font)
            .filter(|scale| !scale.detail.is_tiny() || detail.is_tiny() || may_be_tiny)
            .find_map(|scale| frame.refilled(&content.cards(scale.detail), scale))
    });
    kept.or(own)
}

/// Returns a scenario without its faults and refusals, or `None` if it has none.
fn without_faults(scenario: &Scenario) -> Option<Scenario> {
    let Draft { votes, .. } = Draft::new(scenario.protocol, bounded(scenario.votes.len()));
    let calm = Draft { votes, interventions: Vec::new(), ..scenario.draft() };
    calm.build().ok().filter(|calm| calm != scenario)
}

/// Everything that the cards show during a run.
struct Content<'a> {
    setup: &'a Setup,
    samples: Vec<Facts<'a>>,
    servers: Vec<ProcessId>,
    lanes: i32,
    /// The level of detail that was measured last, and the result for each card.
    measured: (Option<Detail>, Vec<Extent>),
}

impl<'a> Content<'a> {
    fn of(trace: &'a Trace) -> Option<Self> {
        let setup = &trace.setup;
        let samples = samples(trace)?;
        let clients = setup.with_role(Role::Client);
        let others = setup.ids().filter(|id| !clients.union(setup.workers()).contains(*id));
        let servers = setup.workers().into_iter().chain(others).collect();
        let lanes =
            samples.iter().map(|facts| waits::waiters(&facts.history.waits()).len()).max()?;
        Some(Self { setup, samples, servers, lanes: bounded(lanes), measured: (None, Vec::new()) })
    }

    fn cards(&mut self, detail: Detail) -> Cards<'_> {
        let (measured, extents) = &mut self.measured;
        if measured.replace(detail) != Some(detail) {
            *extents = self.setup.ids().map(|id| extent(&self.samples, id, detail)).collect();
        }
        let clients = self.setup.with_role(Role::Client);
        Cards { extents, clients, servers: &self.servers, lanes: self.lanes }
    }

    /// Returns the layout with the most detail that fits.
    fn arrange(&mut self, room: Room) -> Option<Layout> {
        let mut lowest: Option<Layout> = None;
        for scale in Scale::all() {
            let Some(layout) = Layout::new(&self.cards(scale.detail), room.size, scale) else {
                continue;
            };
            let height = layout.stage.size.height;
            if height <= room.size.height {
                return Some(layout);
            }
            if lowest.as_ref().is_none_or(|lowest| height < lowest.stage.size.height) {
                lowest = Some(layout);
            }
        }

        // Even the lowest layout is taller than the room.
        if room.whole { None } else { lowest }
    }
}

/// Returns the facts at each cursor at which a card may have grown.
fn samples(trace: &Trace) -> Option<Vec<Facts<'_>>> {
    let grows = |event: &Event| matches!(event, Event::Noted { .. } | Event::Changed { .. });
    let steps = (0..trace.len()).filter(|step| trace.events_of(*step).iter().any(grows));
    let cursors = steps.take(MAX_SAMPLES).map(|step| step + 1).chain([0, trace.len()]);
    cursors.map(|cursor| Facts::at(trace, cursor)).collect()
}

fn extent(samples: &[Facts<'_>], id: ProcessId, detail: Detail) -> Extent {
    let mut extent = Extent::default();
    for facts in samples {
        extent.include(sheet(facts, id, detail));
    }
    extent
}

/// Returns the content of a process's card.
fn sheet(facts: &Facts<'_>, id: ProcessId, detail: Detail) -> Sheet {
    let mut sheet = match facts.history.transaction(id) {
        Some(transaction) => client::sheet(facts, transaction, detail),
        None if facts.trace.setup.workers().contains(id) => shard::sheet(facts, id, detail),
        None => shard::timestamps(detail),
    };
    if !facts.snapshot.processes[id.index()].up {
        sheet.state = match sheet.state {
            (Tone::Wrong, harm) => (Tone::Wrong, format!("Crashed. {harm}")),
            _ => (Tone::Down, "Crashed".into()),
        };
    }
    sheet
}

impl Picture for Store {
    fn style(&self) -> (&'static str, &'static [&'static str]) {
        let class = match self.layout.scale.detail {
            Detail::Full => "store",
            Detail::Brief => "store is-brief",
            Detail::Tiny(_) => "store is-tiny",
        };
        (class, &[include_str!("store.css")])
    }

    fn layout(&self) -> &StageLayout {
        &self.layout.stage
    }

    fn draw(&self, at: &AtCursor) -> Drawing {
        let mut drawing = Drawing::default();
        let Some(facts) = Facts::at(&at.run.trace, at.cursor) else { return drawing };
        // The cards mark a named anomaly themselves.
        let verdict = if facts.anomalies.is_empty() { at.failed_verdict() } else { None };
        let (wronged, harm) = verdict.and_then(facts::breach).unwrap_or_default();

        for id in at.run.trace.setup.ids() {
            let mut sheet = sheet(&facts, id, self.layout.scale.detail);
            if wronged.contains(id) && sheet.state.0 != Tone::Down {
                sheet.state = (Tone::Wrong, harm.into());
            }
            drawing.cards.push((id, self.card(id, sheet)));
        }

        waits::draw(&mut drawing, &facts, &self.layout);
        drawing
    }

    fn route(&self, from: ProcessId, to: ProcessId) -> Route {
        self.layout.route(from, to)
    }

    fn wall(&self, sides: &[ProcessSet]) -> Vec<Way> {
        self.layout.wall(sides)
    }

    /// The cards show the keys and the values, and the gaps between them have room for one word.
    fn shortens_labels(&self) -> bool {
        true
    }
}

impl Store {
    /// Puts each block in the place that the layout has reserved for it.
    fn card(&self, id: ProcessId, Sheet { state, blocks }: Sheet) -> Card {
        let Scale { detail, font, .. } = self.layout.scale;
        let size = self.layout.stage.card(id).size;

        let mut y = detail.head(font);
        let mut body = Vec::new();
        for (block, height) in blocks.iter().zip(&self.layout.blocks[id.index()]) {
            let part = block.part().at(rect(0, y, size.width - 4, *height));
            y += height;
            if !block.lines.is_empty() {
                body.push(if y + 4 == size.height { part.with("is-last") } else { part });
            }
        }
        Card { class: "", state: Some(state), body }
    }
}
