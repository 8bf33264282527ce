//! Timers. Each protocol has its own timer type, and all other code identifies a timer by its
//! index.

use alloc::borrow::Cow;
use core::fmt::Debug;

/// A timer of a process. The environment, not the protocol, determines its duration.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Timer<T = u8> {
    /// The entry in [`ProtocolInfo::timers`](super::ProtocolInfo::timers).
    pub kind: T,
    /// The number of consecutive earlier timeouts, which the simulator uses for backoff. A
    /// `Protocol` may distinguish only the first attempt from later ones, because searches treat
    /// all its retries as identical.
    pub attempt: u8,
}

/// The kinds of timer in a protocol. Links that fire a timer encode its index in the protocol's
/// table.
pub trait TimerKind: Copy + Debug + PartialEq {
    /// Returns the index in [`ProtocolInfo::timers`](super::ProtocolInfo::timers).
    fn place(self) -> u8;

    /// Returns the timer at an index, if any.
    fn at(place: u8) -> Option<Self>;
}

impl<T> Timer<T> {
    /// Returns this timer for the next attempt. The count saturates.
    #[must_use]
    pub fn again(self) -> Self {
        Self { kind: self.kind, attempt: self.attempt.saturating_add(1) }
    }
}

impl<T: TimerKind> Timer<T> {
    /// Converts the timer to its untyped form.
    pub fn on_the_wire(self) -> Timer {
        Timer { kind: self.kind.place(), attempt: self.attempt }
    }
}

impl Timer {
    /// Converts the timer to its protocol's type.
    ///
    /// # Panics
    /// If the protocol has no such timer. This cannot happen for a timer that one of its processes armed.
    pub fn typed<T: TimerKind>(self) -> Timer<T> {
        let kind = T::at(self.kind).expect("an armed timer is one of its protocol");
        Timer { kind, attempt: self.attempt }
    }
}

/// A timer that has not fired yet.
impl<T: TimerKind> From<T> for Timer<T> {
    fn from(kind: T) -> Self {
        Self { kind, attempt: 0 }
    }
}

/// Timers of any protocol.
impl TimerKind for u8 {
    fn place(self) -> u8 {
        self
    }

    fn at(place: u8) -> Option<Self> {
        Some(place)
    }
}

/// A timer that processes of a protocol arm.
#[derive(Clone, Debug)]
pub struct TimerInfo {
    /// The awaited event, as in "C times out waiting for …".
    pub awaits: Cow<'static, str>,
    /// The duration, as a multiple of the environment's timeout. A process needs a longer timer if
    /// it waits for another process that is itself waiting.
    pub timeouts: u8,
}

impl TimerInfo {
    /// Creates a timer for a built-in protocol.
    pub const fn new(awaits: &'static str, timeouts: u8) -> Self {
        Self { awaits: Cow::Borrowed(awaits), timeouts }
    }
}

/// Defines an enum and a table of a protocol's timers, each with its awaited event and its length
/// in timeouts. Links encode the order, so only append.
macro_rules! timers {
    ($(#[$doc:meta])* pub enum $name:ident {
        $($(#[$kind_doc:meta])* $kind:ident: $awaits:literal, $timeouts:literal;)*
    }) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum $name { $($(#[$kind_doc])* $kind),* }

        impl $name {
            pub(super) const TABLE: alloc::borrow::Cow<'static, [$crate::protocol::TimerInfo]> =
                alloc::borrow::Cow::Borrowed(&[
                    $($crate::protocol::TimerInfo::new($awaits, $timeouts)),*
                ]);
        }

        impl $crate::protocol::TimerKind for $name {
            fn place(self) -> u8 {
                self as u8
            }

            fn at(place: u8) -> Option<Self> {
                [$(Self::$kind),*].get(usize::from(place)).copied()
            }
        }
    };
}

pub(crate) use timers;
