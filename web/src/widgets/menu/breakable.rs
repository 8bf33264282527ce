//! The messages that Drop, Duplicate and Delay offer at a cursor.

use coordinator_engine::{
    event::{Loss, MessageId},
    trace::{Fate, MessageView},
};

use super::{entries::Group, of_button::or_setup, of_message::entry_for};
use crate::run::{
    model::at_cursor::AtCursor,
    store::{Action, Edit, MessageFault},
};

/// The maximum number of earlier messages listed, and of later ones.
const MAX_LISTED: usize = 12;

/// The messages that a fault can affect, each list in the order of sending.
pub(super) struct Breakable<'a> {
    at: &'a AtCursor,
    /// Those in the network view.
    pub(super) shown: Vec<MessageId>,
    earlier: Vec<MessageId>,
    later: Vec<MessageId>,
}

impl<'a> Breakable<'a> {
    pub(super) fn new(at: &'a AtCursor) -> Self {
        let mut all = Self { at, shown: vec![], earlier: vec![], later: vec![] };
        let pictured: Vec<_> = at.shown().map(|(id, _)| id).collect();
        for (id, message) in (0..).map(MessageId).zip(&at.run.trace.messages) {
            let is_sent = message.sent_in < at.cursor;
            let is_lost = match message.fate {
                // A message that a crash or a partition is about to lose is still in the picture.
                Fate::Lost(step, why) => why == Loss::Dropped || step < at.cursor || !is_sent,
                Fate::InFlight | Fate::Received(_) => false,
            };
            if message.local || is_lost {
                continue;
            }

            if !is_sent {
                all.later.push(id);
            } else if pictured.contains(&id) {
                all.shown.push(id);
            } else {
                all.earlier.push(id);
            }
        }
        all
    }

    /// Returns the cursor of the nearest earlier frame that shows other messages.
    pub(super) fn previous(&self) -> Option<u32> {
        let mut frames = self.earlier.iter().rev().map(|id| self.frame_of(*id));
        frames.find(|frame| *frame < self.at.cursor)
    }

    /// Returns the cursor of the nearest later frame that shows other messages.
    pub(super) fn next(&self) -> Option<u32> {
        self.later.first().map(|id| self.frame_of(*id))
    }

    /// Returns a cursor at which a message is in flight.
    fn frame_of(&self, id: MessageId) -> u32 {
        self.at.run.timeline.stop_in_flight(self.message(id))
    }

    fn message(&self, id: MessageId) -> &MessageView {
        &self.at.run.trace.messages[id.index()]
    }

    /// Returns the action that applies a fault at the cursor if the message is in flight, or else
    /// at its own frame.
    pub(super) fn action(&self, id: MessageId, fault: MessageFault) -> Action {
        let message = self.message(id);
        let is_in_flight = self.at.snapshot.flight(id).is_some();
        let cursor = if is_in_flight { self.at.cursor } else { self.frame_of(id) };
        Action::Edit(Edit::InjectAt { cursor, fault: fault.of(message.named()), play: false })
    }

    /// Returns the menu, which is never empty.
    pub(super) fn groups(&self, fault: MessageFault) -> Vec<Group> {
        let entry = |id: &MessageId| {
            let message = self.message(*id);
            let kind = fault.of(message.named()).kind().info().id;
            entry_for(&self.at.run.trace, message, kind, self.action(*id, fault))
        };
        let group = |title, ids: &[MessageId]| Group::new(title, ids.iter().map(entry).collect());

        let (later, earlier) = (self.later.len(), self.earlier.len());
        or_setup(vec![
            group("In the picture", &self.shown),
            group("Skip ahead to a later message", &self.later[..later.min(MAX_LISTED)]),
            group(
                "Rewind to an earlier message",
                &self.earlier[earlier.saturating_sub(MAX_LISTED)..],
            ),
        ])
    }
}

#[cfg(test)]
mod tests {
    use std::rc::Rc;

    use coordinator_engine::scenario::entry;

    use super::*;
    use crate::run::model::run::Run;

    #[test]
    fn the_messages_in_the_picture_come_first_even_if_they_have_arrived() {
        let run = Rc::new(Run::first());
        let at = AtCursor::new(&run, 22);
        let groups = Breakable::new(&at).groups(MessageFault::Drop);
        let labels: Vec<_> = groups[0].entries.iter().map(|it| &*it.label).collect();
        let from = |name| format!("YES from {name} to Checkout");
        assert_eq!(labels, ["Inventory", "Payment", "Shipping"].map(from));
    }

    #[test]
    fn every_moment_leads_to_a_frame_with_messages() {
        for id in ["2pc-commit", "2pc-partition", "paxos-commit-two-leaders", "m21", "x13"] {
            let run = Rc::new(Run::of(&entry(id).expect("it is in the library").scenario()));
            for cursor in 0..=run.end() {
                let at = AtCursor::new(&run, cursor);
                let here = Breakable::new(&at);
                let frames: Vec<_> = here.previous().into_iter().chain(here.next()).collect();
                assert!(!here.shown.is_empty() || !frames.is_empty(), "{id}@{cursor}");
                for frame in frames {
                    let there = AtCursor::new(&run, frame);
                    assert!(!Breakable::new(&there).shown.is_empty(), "{id}@{cursor} to {frame}");
                }
            }
        }
    }
}
