//! The order of a program's broadcasts. A crash partway through a broadcast may have informed any of
//! its receivers, so a protocol must not rely on the first ones being informed first.

use super::{Effect, Machine, MessageInfo, OptionInfo, OptionKind, Outbox, Setup};

/// The option of a program that rotates the receivers of each broadcast.
pub const BROADCAST_SHIFT: OptionInfo = OptionInfo {
    id: "broadcast-shift",
    name: "Receivers that a broadcast serves last",
    about: "How many of a broadcast's first receivers get their message last. With 1, a broadcast to p1, p2 and p3 \
        goes to p2, p3 and then p1.",
    kind: OptionKind::Number { least: 0, greatest: 63 },
    default: 0,
};

impl Setup {
    /// Returns the value of [`BROADCAST_SHIFT`], which is 0 for a protocol without that option.
    pub fn broadcast_shift(&self) -> u8 {
        let place = self.program.as_ref().and_then(|it| it.info().option(BROADCAST_SHIFT.id));
        place.map_or(0, |place| self.options.get(place))
    }
}

impl<M: MessageInfo + PartialEq, R> Effect<M, R> {
    /// Returns whether two adjacent effects belong to one broadcast: the copies of a message that one
    /// line of a program sends in a row.
    pub fn is_broadcast_with(&self, next: &Self) -> bool {
        match (self, next) {
            (Self::Send { message: one, .. }, Self::Send { message: next, .. }) => {
                one == next && one.line() == next.line()
            }
            _ => false,
        }
    }
}

impl<M: Machine> Outbox<M> {
    /// Rotates each broadcast.
    pub fn shift_broadcasts(&mut self, setup: &Setup) {
        let shift = usize::from(setup.broadcast_shift());
        if shift == 0 {
            return;
        }

        for broadcast in self.effects.chunk_by_mut(Effect::is_broadcast_with) {
            broadcast.rotate_left(shift % broadcast.len());
        }
    }
}
