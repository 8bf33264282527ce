//! The methods of a state machine that the simulator and the search call, but that users do not implement.

use alloc::vec::Vec;

use super::{
    Context, Fact, Group, Input, Machine, Outbox, ProcessSet, Protocol, Status, tally::Tally,
};

/// The line and the column of each handler and statement that has run.
pub type Positions = Vec<(u32, u32)>;

/// The optional methods of the built-in protocols, and of the machines that run users' programs.
pub trait Hooks: Machine {
    /// Returns the groups that the processes form, if they are replicas. The nth process must be the
    /// first replica of the nth group.
    fn groups(_participants: u8) -> Vec<Group> {
        Vec::new()
    }

    /// Follows [`Machine::boot`] if the log is empty after a crash. Unlike the first start, such a
    /// restart may have effects.
    fn restart_empty(_cx: Context<'_, Self>, _node: &mut Self::Node, _out: &mut Outbox<Self>) {}

    /// Returns the replies that a process of a built-in protocol is collecting as a leader.
    /// `awaited` holds the processes that its armed timers [wait for](Machine::awaits).
    fn tally(_cx: Context<'_, Self>, _node: &Self::Node, _awaited: ProcessSet) -> Option<Tally> {
        None
    }

    /// Returns `true` only if a message can have no effect on a process, now or later, unless the
    /// process restarts. A search discards such a message.
    fn is_obsolete(_node: &Self::Node, _message: &Self::Message) -> bool {
        false
    }

    /// Removes and returns the states that count for the properties although the last handler has
    /// left them again, in order. Only a Lab program has any.
    fn take_passed_states(_cx: Context<'_, Self>, _node: &mut Self::Node) -> Vec<Status> {
        Vec::new()
    }

    /// Returns the source line of the handler that produced a state, for steps whose effects have
    /// no line.
    fn line(_node: &Self::Node) -> Option<u32> {
        None
    }

    /// Returns all variables of a user's program, including the empty ones that [`Machine::status`]
    /// omits.
    fn variables(_cx: Context<'_, Self>, _node: &Self::Node) -> Vec<Fact> {
        Vec::new()
    }

    /// Returns the parts of a Lab program that [`Machine::boot`] executes.
    fn reached_by_boot(_cx: Context<'_, Self>, _log: &[Self::Record]) -> Positions {
        Vec::new()
    }

    /// Returns the parts of a Lab program that [`Machine::step`] executes.
    fn reached_by_step(
        _cx: Context<'_, Self>,
        _node: &Self::Node,
        _input: &Input<Self::Message, Self::Timer>,
    ) -> Positions {
        Vec::new()
    }
}

/// A protocol that a search can run.
pub trait Runnable: Protocol + Hooks {}

impl<P: Protocol + Hooks> Runnable for P {}
