//! The picture of Paxos Commit: the leaders, a table of the votes that each acceptor holds, and the
//! participants.

mod layout;
mod routes;
mod states;
mod table;
#[cfg(test)]
mod tests;

use coordinator_core::{
    analysis::stored_votes::StoredVotes,
    protocol::{ProcessId, ProcessSet, Role, Setup},
};

use super::{Card, Drawing, Part, Picture, Room, Tone, rect};
use crate::run::{
    diagram::{
        Point,
        links::Way,
        nodes::{Density, StageLayout},
        route::Route,
        wall,
    },
    model::{at_cursor::AtCursor, run::Run},
};
use layout::Layout;
use table::Table;

struct Paxos {
    setup: Setup,
    layout: Layout,
}

/// Arranges the picture, unless the room is too small for the table.
pub(super) fn arrange(run: &Run, room: Room) -> Option<Box<dyn Picture>> {
    let setup = run.trace.setup.clone();
    Some(Box::new(Paxos { layout: Layout::new(&setup, room)?, setup }))
}

impl Picture for Paxos {
    fn style(&self) -> (&'static str, &'static [&'static str]) {
        let class = match self.layout.scale {
            scale if scale.is_low() => "paxos is-low",
            scale if scale.promises == 0 => "paxos is-narrow",
            _ => "paxos",
        };
        (class, &[include_str!("paxos.css")])
    }

    fn layout(&self) -> &StageLayout {
        &self.layout.stage
    }

    fn draw(&self, at: &AtCursor) -> Drawing {
        let Some(votes) = StoredVotes::at(&at.run.trace, at.cursor) else {
            return Drawing::default();
        };
        let layout = &self.layout;
        let table = Table { at, votes: &votes, layout };

        let mut cards = Vec::new();
        for leader in votes.leaders() {
            cards.push(self.card(leader.id, "leader", states::leader(at, leader), Vec::new()));
        }
        for (id, acceptor) in votes.acceptors() {
            let state = states::acceptor(at, *id, acceptor, layout.scale.promises > 0);
            cards.push(self.card(*id, "acceptor", state, table.row(*id, acceptor)));
        }

        let paths = vec![("vote-stem", self.stems())];
        Drawing { cards, panels: table.panels(), paths, taken: vec![layout.table] }
    }

    fn route(&self, from: ProcessId, to: ProcessId) -> Route {
        routes::route(&self.layout, &self.setup, from, to)
    }

    /// Treats each acceptor as its whole row, and the row of chosen values as a part of the last
    /// one.
    fn wall(&self, sides: &[ProcessSet]) -> Vec<Way> {
        let Layout { stage, table, chosen, .. } = &self.layout;
        let mut rows = stage.clone();
        for id in self.setup.with_role(Role::Acceptor) {
            let row = &mut rows.cards[id.index()];
            let bottom = if row.bottom() == chosen.y { table.bottom() } else { row.bottom() };
            let top = if row.y == table.y + self.layout.scale.header { table.y } else { row.y };
            *row = rect(table.x, top, table.size.width, bottom - top);
        }
        wall::between_cells(&rows, sides)
    }
}

impl Paxos {
    /// Returns a card with a state in words. The smallest cards have only an icon, so its body
    /// repeats the words.
    fn card(
        &self,
        id: ProcessId,
        class: &'static str,
        state: (Tone, String),
        mut body: Vec<Part>,
    ) -> (ProcessId, Card) {
        if self.layout.stage.density == Density::Micro {
            let name = Part::text("node-name", self.setup.display_name(id));
            body.insert(0, Part::group("node-words", [name, Part::text("node-state", &state.1)]));
        }
        (id, Card { class, state: Some(state), body })
    }

    /// Returns the lines that join each column to its participant, as an SVG path.
    fn stems(&self) -> String {
        let Layout { stage, table, columns, .. } = &self.layout;
        let own = columns.iter().filter(|column| column.participants.len() == 1);
        let stem = |id| {
            let (x, y) = (stage.card(id).center().x, stage.card(id).y);
            Route::straight(Point { x, y: table.bottom() }, Point { x, y }).path()
        };
        own.flat_map(|column| column.participants).map(stem).collect()
    }
}
