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

/// The option of a program that limits [`BROADCAST_SHIFT`] to one type of message.
pub const SHIFTED_MESSAGE: OptionInfo = OptionInfo {
    id: "shifted-message",
    name: "Only message whose broadcasts are shifted",
    about: "The position of a message among those that the program declares, counted from 1. Only its broadcasts \
        serve their first receivers last. With 0, all broadcasts do.",
    kind: OptionKind::Number { least: 0, greatest: u8::MAX },
    default: 0,
};

impl Setup {
    /// Returns the value of [`BROADCAST_SHIFT`], which is 0 for a protocol without that option.
    pub fn broadcast_shift(&self) -> u8 {
        self.program_option(&BROADCAST_SHIFT)
    }

    /// Returns the index of the type of message that [`SHIFTED_MESSAGE`] selects, if any.
    pub fn shifted_message(&self) -> Option<usize> {
        usize::from(self.program_option(&SHIFTED_MESSAGE)).checked_sub(1)
    }

    fn program_option(&self, option: &OptionInfo) -> u8 {
        let place = self.program.as_ref().and_then(|it| it.info().option(option.id));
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

        let only = setup
            .shifted_message()
            .map(|index| setup.program.as_ref().and_then(|it| it.message_type(index)));
        for broadcast in self.effects.chunk_by_mut(Effect::is_broadcast_with) {
            let Effect::Send { message, .. } = &broadcast[0] else { continue };
            // A message with fields has a name such as `DO(1)`.
            if only.is_none_or(|name| message.name().split('(').next() == name) {
                broadcast.rotate_left(shift % broadcast.len());
            }
        }
    }
}
