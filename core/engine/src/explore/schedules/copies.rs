//! Counts identical messages in flight, up to a cap.

use alloc::{collections::BTreeSet, vec::Vec};

use super::{INEXACT, NETWORK, Row, Schedules, interner::Memo};

/// The maximum number of identical messages in flight that a search counts exactly.
pub(crate) const MAX_COPIES: usize = 4;

/// How a pass of a search treats identical messages.
pub(in crate::explore) struct Copies {
    /// A message is not added to the network while this many identical ones are in flight.
    pub(in crate::explore) cap: usize,
    /// Whether a message that has exceeded the cap may stay in flight when a copy of it arrives or
    /// is lost.
    pub(in crate::explore) is_unlimited: bool,
    /// Whether this pass has added to `exceeded`.
    pub(in crate::explore) grew: bool,
    /// The messages of a Lab program that have exceeded the cap in any state.
    exceeded: BTreeSet<u32>,
}

impl Copies {
    pub(super) const fn capped(cap: usize) -> Self {
        Self { cap, is_unlimited: false, grew: false, exceeded: BTreeSet::new() }
    }

    pub(in crate::explore) const fn lift_limit(&mut self) {
        (self.is_unlimited, self.grew) = (true, false);
    }

    /// Returns whether more copies of a message may be in flight than `flights` shows.
    pub(super) fn may_hide_more(&self, flights: &[u32], envelope: u32) -> bool {
        self.is_unlimited && self.exceeded.contains(&envelope) && self.is_full(flights, envelope)
    }

    fn is_full(&self, flights: &[u32], envelope: u32) -> bool {
        flights.iter().filter(|it| **it == envelope).count() >= self.cap
    }
}

impl Schedules {
    pub(in crate::explore) fn set_cap(&mut self, cap: usize) {
        self.copies = Copies::capped(cap);
        self.deliveries = Memo::new();
        self.begin();
    }

    /// Updates the network of `state` after a move. `taken` is the id of the delivered or lost
    /// message, if any, and `sent` that of the list of the messages that are sent.
    pub(super) fn exchange(&mut self, state: &mut Row, taken: Option<u32>, sent: u32) {
        let took = taken.map_or(0, |envelope| envelope + 1);
        let key = [state[NETWORK], took, sent];

        // The lowest bit of the result records whether a message exceeded the cap.
        let result = self.deliveries.get(key).unwrap_or_else(|| {
            let has_exceeded = self.edit_flights(state, taken, sent);
            self.deliveries.insert(key, state[NETWORK] << 1 | u32::from(has_exceeded))
        });
        state[NETWORK] = result >> 1;

        // Under asynchronous timing an uncounted copy is simply late; under synchronous timing it
        // holds back timers.
        if self.tracks_overdue_timers() {
            state[INEXACT] |= result & 1;
        }
    }

    /// Computes an [exchange](Self::exchange), and returns whether a message exceeded the cap.
    fn edit_flights(&mut self, state: &mut Row, taken: Option<u32>, sent: u32) -> bool {
        let mut exceeded = Vec::new();
        self.edit_network(state, |model, flights| {
            if let Some(place) = taken.and_then(|envelope| flights.binary_search(&envelope).ok()) {
                flights.remove(place);
            }
            for envelope in model.transitions.sent.value(sent) {
                if !model.copies.is_full(flights, *envelope) {
                    flights.insert(flights.partition_point(|it| it < envelope), *envelope);
                } else if !model.setup.is_built_in() {
                    exceeded.push(*envelope);
                }
            }
        });

        for envelope in &exceeded {
            for renamed in self.renamed_envelopes(*envelope) {
                self.copies.grew |= self.copies.exceeded.insert(renamed);
            }
        }
        !exceeded.is_empty()
    }
}
