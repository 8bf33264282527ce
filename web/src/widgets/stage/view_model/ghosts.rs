//! Messages that were lost a moment ago, with the reason.

use coordinator_core::{
    event::{Event, Loss},
    protocol::ProcessId,
};

use super::{GHOST_MS, GhostModel, MOST_GHOSTS, StageInput, key};
use crate::run::diagram::{
    Point, Rect, Size,
    links::{Way, flight_way, reach},
    text_width,
};

impl GhostModel {
    /// The room of its pill, and of the reason below it.
    pub(in crate::widgets::stage) fn room(&self, at: Point) -> Rect {
        let width = (text_width(&self.name, 10) + 34).max(text_width(&self.why, 10) + 8);
        Rect { x: at.x - width / 2, y: at.y - 11, size: Size { width, height: 37 } }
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

    /// Where on its way a lost message is shown: where it was lost, unless that is on somebody's card or on another
    /// lost message.
    fn free_spot(
        &self,
        ghost: &GhostModel,
        (way, reached): (Way, i32),
        others: &[GhostModel],
    ) -> Point {
        let spot = |part: i32| way.from.towards(way.to, part);
        let is_alone = |at: &Point| {
            let room = ghost.room(*at);
            !others.iter().any(|other| room.closer_than(other.room(other.at), 1))
        };
        let is_free = |at: &Point| {
            let hides = |card: &Rect| {
                let (near, far) = (card.x - 30, card.right() + 30);
                (near..far).contains(&at.x) && (card.y - 8..card.bottom() + 8).contains(&at.y)
            };
            !self.layout.cards.iter().any(hides)
        };
        let spots = || (0..=reached / 6).map(|nth| spot(reached - nth * 6));
        let free = || spots().filter(is_free);
        free().find(is_alone).or_else(|| free().next()).unwrap_or_else(|| spot(reached))
    }

    /// The messages that were lost in the step before.
    pub(super) fn ghosts(&self) -> Vec<GhostModel> {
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
                        at: way.to,
                        fading: age > GHOST_MS / 2,
                    };
                    ghost.at = self.free_spot(&ghost, (way, reach(message.fate)), &ghosts);
                    ghosts.push(ghost);
                }
            }
        }
        ghosts
    }
}
