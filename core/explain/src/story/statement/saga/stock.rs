//! The statements about the stock that several sagas share.

use alloc::{format, string::String};

use coordinator_engine::trace::Trace;

use super::owner;

/// One saga's operation on the shared stock.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Stock {
    /// `pending` is an unfinished saga whose reservation this one has seen.
    Reserved {
        left: u32,
        is_locked: bool,
        pending: Option<u8>,
    },
    /// It read the stock, and its service crashed before it acted on that.
    Read {
        pending: u8,
    },
    MustWait,
    SoldOut {
        pending: Option<u8>,
    },
    /// `erased` is a saga that has reserved an item in the meantime.
    Restored {
        to: u32,
        erased: Option<u8>,
    },
}

impl Stock {
    pub(crate) fn words(self, trace: &Trace, saga: u8) -> String {
        let whose = owner(trace, saga);
        let unfinished = |pending: Option<u8>| {
            pending.map_or_default(|other| {
                format!(" while the reservation of {} could still be undone", owner(trace, other))
            })
        };
        match self {
            Self::Reserved { left, is_locked, pending } if is_locked || pending.is_none() => {
                let lock = if is_locked {
                    "and locked the stock until that order ended"
                } else {
                    "but did not lock the stock"
                };
                format!("reserved an item for {whose}, leaving {left} in stock, {lock}")
            }
            Self::Reserved { left, pending, .. } => format!(
                "read the stock for {whose}{}, and reserved an item, leaving {left}",
                unfinished(pending)
            ),
            Self::Read { pending } => {
                format!("read the stock for {whose}{}", unfinished(Some(pending)))
            }
            Self::MustWait => format!("made {whose} wait for that lock"),
            Self::SoldOut { pending } => format!(
                "read a stock of 0 for {whose}{}, and refused that order as sold out",
                unfinished(pending)
            ),
            Self::Restored { to, erased: None } => {
                format!("released the item of {whose}, which put the stock back to {to}")
            }
            Self::Restored { to, erased: Some(other) } => format!(
                "released the item of {whose} by writing back the old stock of {to}, which erased the reservation of {}",
                owner(trace, other)
            ),
        }
    }
}
