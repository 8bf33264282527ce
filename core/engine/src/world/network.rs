//! The messages in flight and the cut links.

use alloc::{collections::VecDeque, vec::Vec};

use coordinator_protocols::protocol::{ProcessId, ProcessSet};

use crate::event::MessageId;

/// The simulated network. Messages are reordered, lost, duplicated or delayed only by explicit
/// actions.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Network<M> {
    flights: VecDeque<Flight<M>>,
    cuts: Vec<(ProcessSet, ProcessSet)>,
    next_id: u32,
}

/// A message in flight.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Flight<M> {
    /// The id, which is visible to observers but not to processes.
    pub id: MessageId,
    /// The sender.
    pub from: ProcessId,
    /// The receiver.
    pub to: ProcessId,
    /// The content.
    pub message: M,
}

impl<M> Default for Network<M> {
    fn default() -> Self {
        Self { flights: VecDeque::new(), cuts: Vec::new(), next_id: 0 }
    }
}

impl<M: Clone> Network<M> {
    /// Returns every message in flight, oldest first.
    pub fn flights(&self) -> &VecDeque<Flight<M>> {
        &self.flights
    }

    /// Puts a message in flight.
    pub fn send(&mut self, from: ProcessId, to: ProcessId, message: M) -> MessageId {
        let id = MessageId(self.next_id);
        self.next_id += 1;
        self.flights.push_back(Flight { id, from, to, message });
        id
    }

    /// Removes a message from the network and returns it.
    pub fn take(&mut self, id: MessageId) -> Option<Flight<M>> {
        let place = self.place(id)?;
        self.flights.remove(place)
    }

    /// Returns the message in flight with this identity.
    pub fn flight(&self, id: MessageId) -> Option<&Flight<M>> {
        self.place(id).map(|place| &self.flights[place])
    }

    /// Puts a copy of a message in flight.
    pub fn duplicate(&mut self, id: MessageId) -> Option<MessageId> {
        let Flight { from, to, message, .. } = self.flight(id)?.clone();
        Some(self.send(from, to, message))
    }

    /// Cuts all links from one set of processes to another.
    pub fn cut(&mut self, from: ProcessSet, to: ProcessSet) {
        if !self.cuts.contains(&(from, to)) {
            self.cuts.push((from, to));
        }
    }

    /// Heals all cuts, and returns whether there were any.
    pub fn heal(&mut self) -> bool {
        let was_cut = !self.cuts.is_empty();
        self.cuts.clear();
        was_cut
    }

    /// Returns whether a message would get through.
    pub fn connects(&self, from: ProcessId, to: ProcessId) -> bool {
        !self.cuts.iter().any(|(left, right)| left.contains(from) && right.contains(to))
    }

    // Ids increase and flights stay in sending order, so the list is sorted.
    fn place(&self, id: MessageId) -> Option<usize> {
        self.flights.binary_search_by_key(&id, |flight| flight.id).ok()
    }
}
