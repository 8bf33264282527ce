//! Direct access to a world, for computing single-process transitions. The search needs this
//! because it stores processes and messages separately.

use coordinator_protocols::protocol::{Effect, FactValue, Hooks, Names, ProcessId, Runnable};

use super::{Flight, Network, Node, World};
use crate::event::MessageId;

impl<P: Hooks> World<P> {
    /// Creates a world that has begun, with these processes and nothing in flight.
    #[cfg(feature = "reference-model")]
    pub(crate) fn of(nodes: alloc::vec::Vec<Node<P>>) -> Self {
        Self { nodes, network: Network::default(), begun: true }
    }

    /// Replaces the state of a process, and returns the previous one.
    pub(crate) fn put(&mut self, id: ProcessId, node: Node<P>) -> Node<P> {
        core::mem::replace(&mut self.nodes[id.index()], node)
    }

    /// Replaces the network with an empty one, and returns it.
    pub(crate) fn take_network(&mut self) -> Network<P::Message> {
        core::mem::take(&mut self.network)
    }

    /// Marks a process as down, as if it had never run.
    pub(crate) fn take_down(&mut self, id: ProcessId) {
        self.nodes[id.index()].running = None;
    }

    /// Removes the oldest message from the network.
    pub(crate) fn take_flight(&mut self) -> Option<Flight<P::Message>> {
        self.network.take(self.network.flights().front()?.id)
    }

    /// Puts a message in flight, as if it had been sent.
    pub(crate) fn put_in_flight(
        &mut self,
        from: ProcessId,
        to: ProcessId,
        message: P::Message,
    ) -> MessageId {
        self.network.send(from, to, message)
    }
}

impl<P: Runnable> Node<P> {
    /// Renames the processes throughout this node.
    pub(crate) fn rename(&mut self, names: &Names) {
        if let Some(running) = &mut self.running {
            P::rename_node(&mut running.state, names);
            for effect in &mut running.queue {
                match effect {
                    Effect::Send { to, message, .. } => {
                        *to = names.of(*to);
                        P::rename_message(message, names);
                    }
                    Effect::Force(record) | Effect::Append(record) => {
                        P::rename_record(record, names);
                    }
                    Effect::Perform(_) | Effect::Arm(_) | Effect::Disarm(_) | Effect::Note(_) => {}
                }
            }
        }

        self.log.for_each(|record| P::rename_record(record, names));

        for fact in &mut self.status.facts {
            if let FactValue::Processes(set) = &mut fact.value {
                *set = names.of_all(*set);
            }
        }
    }
}
