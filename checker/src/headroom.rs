//! Detects that the system is about to refuse memory.

use alloc::vec::Vec;
use core::hint::black_box;

/// The size below which a search is not worth a test.
const FIRST_TEST: u64 = 8 << 20;
/// The free memory that any search needs to report its result. It exceeds 32 MiB, because freeing a
/// smaller block makes glibc keep more of the memory that is freed later.
const MIN_FREE: u64 = 48 << 20;

/// Tests whether a search can still grow, under a limit such as `ulimit -v`.
///
/// Most of a search's memory is in maps and small boxes, whose allocation cannot fail without an
/// abort. So whenever the search has grown by a sixteenth, this reserves and releases a block that
/// covers the growth until the next test, including a table that doubles.
#[derive(Clone, Copy, Debug, Default)]
pub struct Headroom {
    /// The size of the search at the last test that succeeded.
    tested: u64,
}

impl Headroom {
    /// Returns whether a search that uses `bytes` may continue.
    #[inline]
    pub fn allows(&mut self, bytes: u64) -> bool {
        // WebAssembly never returns memory, so the test itself would use it up.
        if cfg!(target_family = "wasm") || bytes < FIRST_TEST.max(self.tested + self.tested / 16) {
            return true;
        }

        let is_free = can_allocate(MIN_FREE + bytes / 2);
        if is_free {
            self.tested = bytes;
        }
        is_free
    }
}

#[cold]
fn can_allocate(bytes: u64) -> bool {
    let mut block = Vec::<u8>::new();
    let is_reserved = usize::try_from(bytes).is_ok_and(|it| block.try_reserve_exact(it).is_ok());
    // The optimiser may assume that an unused allocation succeeds.
    black_box(&mut block);
    is_reserved
}

#[cfg(all(test, not(target_family = "wasm")))]
mod tests {
    use super::*;

    #[test]
    fn only_a_search_that_cannot_grow_is_stopped() {
        let mut headroom = Headroom::default();
        assert!(headroom.allows(0) && headroom.allows(FIRST_TEST));
        assert!(!headroom.allows(1 << 62));
        assert!(!headroom.allows(1 << 62), "a failed test is not remembered as a success");
    }
}
