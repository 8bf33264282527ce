//! Messages that were lost a moment ago, with the reason.

use coordinator_core::{
    event::{Event, Loss},
    protocol::ProcessId,
};

use super::{GHOST_MS, GhostModel, MOST_GHOSTS, StageInput, key};
use crate::run::diagram::{
    Size,
    free_space::FreeSpace,
    links::{flight_way, reach},
    text_width,
};

impl GhostModel {
    /// Returns the size of the label, including the reason.
    pub(in crate::widgets::stage) fn size(&self) -> Size {
        let why = text_width(&self.why, 11);
        if self.short {
            return Size { width: why + 30, height: 18 };
        }
        Size { width: (text_width(&self.name, 11) + 30).max(why + 8), height: 34 }
    }
}

impl StageInput<'_> {
    fn reason(&self, why: Loss, receiver: ProcessId) -> String {
        match why {
            Loss::Dropped => "dropped".into(),
            Loss::Cut => "link cut".into(),
            Loss::ReceiverDown => format!("{} is down", self.name(receiver)),
        }
    }

    /// Returns the recently lost messages.
    pub(super) fn ghosts(&self, space: &mut FreeSpace) -> Vec<GhostModel> {
        let (trace, timeline) = (&self.run.trace, &self.run.timeline);
        let now = timeline.at_ms(self.cursor);
        let mut ghosts = Vec::new();
        for step in (0..self.cursor).rev() {
            let age = now - timeline.at_ms(step + 1);
            if age > GHOST_MS || ghosts.len() >= MOST_GHOSTS {
                break;
            }
            for event in trace.events_of(step) {
                if let Event::Lost { message, why } = event
                    && let Some(message) = trace.messages.get(message.index())
                {
                    let copy = message.copy > 0;
                    let way = flight_way(self.layout, message.from, message.to, copy);
                    let mut ghost = GhostModel {
                        key: key(message),
                        name: message.name.clone(),
                        why: self.reason(*why, message.to),
                        at: way.from.towards(way.to, reach(message.fate)),
                        short: false,
                        fading: age > GHOST_MS / 2,
                    };
                    let free = space.reserve(ghost.size(), ghost.at, way).or_else(|| {
                        ghost.short = true;
                        space.reserve(ghost.size(), ghost.at, way)
                    });
                    // Older losses are omitted once the view is full; the event list still has them.
                    if free.is_none() && !ghosts.is_empty() {
                        return ghosts;
                    }
                    ghost.at = free.unwrap_or(ghost.at);
                    ghosts.push(ghost);
                }
            }
        }
        ghosts
    }
}
