//! Composes a protocol's state machine from one state machine per role.

use super::{Context, Input, Machine, Names, Outbox, ProcessSet, Status, tally::Tally};

/// The state and rules of one role: a [`Machine`] for a subset of the processes.
pub trait RoleMachine<M: Machine>: Sized {
    /// As [`Machine::boot`].
    fn boot(cx: Context<'_, M>, log: &[M::Record], out: &mut Outbox<M>) -> Self;

    /// As [`Hooks::restart_empty`](super::Hooks::restart_empty).
    fn restart_empty(&mut self, _cx: Context<'_, M>, _out: &mut Outbox<M>) {}

    /// As [`Machine::step`].
    fn step(&mut self, cx: Context<'_, M>, input: Input<M::Message, M::Timer>, out: &mut Outbox<M>);

    /// As [`Machine::status`].
    fn status(&self, cx: Context<'_, M>) -> Status;

    /// As [`Machine::awaits`].
    fn awaits(&self, cx: Context<'_, M>, timer: M::Timer) -> ProcessSet;

    /// As [`Hooks::tally`](super::Hooks::tally).
    fn tally(&self, _cx: Context<'_, M>, _awaited: ProcessSet) -> Option<Tally> {
        None
    }

    /// As [`Machine::rename_node`].
    fn rename(&mut self, _names: &Names) {}

    /// As [`Machine::forget_display`].
    fn forget_display(&mut self) {}
}

/// Implements [`Machine`] for a protocol with roles. `Message`, `Record`, `Config` and `Wait` must
/// be in scope.
macro_rules! roles {
    ($machine:ident { $($(#[$doc:meta])* $($role:ident)|+ => $part:ident),+ $(,)? }) => {
        /// The volatile state of a process.
        #[derive(Clone, Debug, PartialEq, Eq, Hash)]
        pub enum Node { $($(#[$doc])* $part($part)),+ }

        impl $crate::protocol::Machine for $machine {
            type Config = Config;
            type Node = Node;
            type Message = Message;
            type Record = Record;
            type Timer = Wait;

            fn boot(
                cx: $crate::protocol::Context<'_, Self>,
                log: &[Record],
                out: &mut $crate::protocol::Outbox<Self>,
            ) -> Node {
                use $crate::protocol::{Role, RoleMachine};
                match cx.process().role {
                    $($(Role::$role)|+ => Node::$part($part::boot(cx, log, out)),)+
                    role => unreachable!("no process of this protocol is a {}", role.name()),
                }
            }

            fn step(
                cx: $crate::protocol::Context<'_, Self>,
                node: &mut Node,
                input: $crate::protocol::Input<Message, Wait>,
                out: &mut $crate::protocol::Outbox<Self>,
            ) {
                use $crate::protocol::RoleMachine;
                match node { $(Node::$part(part) => part.step(cx, input, out)),+ }
            }

            fn status(
                cx: $crate::protocol::Context<'_, Self>,
                node: &Node,
            ) -> $crate::protocol::Status {
                use $crate::protocol::RoleMachine;
                match node { $(Node::$part(part) => part.status(cx)),+ }
            }

            fn awaits(
                cx: $crate::protocol::Context<'_, Self>,
                node: &Node,
                timer: Wait,
            ) -> $crate::protocol::ProcessSet {
                use $crate::protocol::RoleMachine;
                match node { $(Node::$part(part) => part.awaits(cx, timer)),+ }
            }

            fn forget_display(node: &mut Node) {
                use $crate::protocol::RoleMachine;
                match node { $(Node::$part(part) => RoleMachine::<Self>::forget_display(part)),+ }
            }

            fn rename_node(node: &mut Node, names: &$crate::protocol::Names) {
                use $crate::protocol::RoleMachine;
                match node { $(Node::$part(part) => RoleMachine::<Self>::rename(part, names)),+ }
            }
        }

        impl $crate::protocol::Hooks for $machine {
            fn restart_empty(
                cx: $crate::protocol::Context<'_, Self>,
                node: &mut Node,
                out: &mut $crate::protocol::Outbox<Self>,
            ) {
                use $crate::protocol::RoleMachine;
                match node { $(Node::$part(part) => part.restart_empty(cx, out)),+ }
            }

            fn tally(
                cx: $crate::protocol::Context<'_, Self>,
                node: &Node,
                awaited: $crate::protocol::ProcessSet,
            ) -> Option<$crate::protocol::tally::Tally> {
                use $crate::protocol::RoleMachine;
                match node { $(Node::$part(part) => part.tally(cx, awaited)),+ }
            }
        }
    };
}

pub(crate) use roles;
