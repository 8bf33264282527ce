//! Keeps the local work of an unbounded search finite, although a program may start work for every
//! copy of a message.
//!
//! Once more than [`MAX_COPIES`] copies of some work are in progress, the others are no longer
//! counted. Until the process crashes, that work may then end any number of times, and the process
//! counts as idle as soon as the counted copies have ended. This covers every real run and a few
//! more, which is enough for a proof of safety.

use alloc::vec::Vec;

use coordinator_protocols::protocol::Work;

/// The number of copies of the same work that are counted. A shard of a store needs one for each
/// transaction.
const MAX_COPIES: usize = 4;

/// The work of which a process may have more copies in progress than are counted, sorted.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub(super) struct UncountedWork(Vec<Work>);

impl UncountedWork {
    /// Removes the copies beyond the limit from the work in progress.
    pub(super) fn absorb(&mut self, counted: &mut Vec<Work>) {
        for place in (0..counted.len()).rev() {
            let work = counted[place];
            if counted[..place].iter().filter(|it| **it == work).count() >= MAX_COPIES {
                counted.remove(place);
                if let Err(place) = self.0.binary_search(&work) {
                    self.0.insert(place, work);
                }
            }
        }
    }

    /// Returns the work that can end although no counted copy is in progress.
    pub(super) fn beyond<'a>(&'a self, counted: &'a [Work]) -> impl Iterator<Item = Work> + 'a {
        self.0.iter().copied().filter(|it| !counted.contains(it))
    }
}
