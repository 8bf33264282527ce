//! Checks liveness by working backwards through the state graph of a finished search.
//!
//! An obligation is something that must eventually happen. Each state starts with its unfulfilled
//! obligations. An obligation is removed if a successor, reached without a fault or repair, no
//! longer has it. This repeats until nothing changes, leaving exactly the obligations that can
//! never be fulfilled.

use alloc::vec::Vec;

use coordinator_checker::Search;

use super::schedules::{Move, Obligations, Offer, Packed};

#[derive(Default)]
pub(super) struct Sweep {
    /// By state: the obligations that are not known to be fulfillable.
    pub(super) stuck: Vec<Obligations>,
    /// The state after the one that is visited next, counting down.
    next: u32,
    /// Whether the current pass has changed nothing so far.
    is_stable: bool,
}

impl Sweep {
    /// Visits at most this number of states, and returns whether the fixed point is reached.
    pub(super) fn advance<const W: usize>(
        &mut self,
        search: &mut Search<Packed<W>>,
        states: u32,
    ) -> bool {
        self.stuck.reserve_exact(search.found() as usize - self.stuck.len());
        let mut edges: Vec<(Move, u32)> = Vec::new();

        for _ in 0..states {
            // First compute the obligations of every state.
            if let Ok(number) = u32::try_from(self.stuck.len())
                && number < search.found()
            {
                self.stuck.push(search.model().obligations(&search.state(number)));
                continue;
            }

            // Then pass over the states from last to first, until a pass changes nothing.
            if self.next == 0 {
                if self.is_stable {
                    return true;
                }
                (self.next, self.is_stable) = (search.found(), true);
            }

            self.next -= 1;
            let before = self.stuck[self.next as usize];
            if before.is_empty() {
                continue;
            }

            // No obligation relies on a fault. One successor usually fulfils them all.
            let mut after = before;
            for offer in [Offer::First, Offer::Ordinary] {
                if after.is_empty() {
                    break;
                }
                search.model_mut().0.offer = offer;
                search.follow(self.next, |step, to| edges.extend(to.map(|to| (step, to))));
                search.model_mut().0.offer = Offer::All;

                let (model, state) = (search.model(), search.state(self.next));
                after = edges.drain(..).fold(after, |stuck, (step, to)| {
                    let unhelped = model.unhelped_by(step, &state, &search.state(to));
                    stuck.intersection(self.stuck[to as usize].union(unhelped))
                });
            }
            self.is_stable &= after == before;
            self.stuck[self.next as usize] = after;
        }

        false
    }

    pub(super) const fn bytes(&self) -> u64 {
        (self.stuck.capacity() * size_of::<Obligations>()) as u64
    }
}
