//! Log compaction, which lets a search merge logs that differ only in obsolete records.
//!
//! Two logs may be merged only if a process restarts alike from both, now and after any further
//! records. This holds by construction. Every driver restarts a process through [`recover`], so its
//! state depends only on the compacted log. A record is removed only because of a later one, so
//! compacting earlier does not change the final result. A wrong [`RecordInfo::supersedes`]
//! therefore changes the protocol in the simulator too, and cannot hide a run from the search.

use alloc::vec::Vec;

use super::{Context, Machine, Outbox, RecordInfo};

/// Returns the records that no later record supersedes.
pub fn compacted<R: RecordInfo + Clone>(log: &[R]) -> Vec<R> {
    let mut live: Vec<R> = Vec::new();
    for record in log {
        live.retain(|earlier| !record.supersedes(earlier));
        live.push(record.clone());
    }
    live
}

/// Starts a process from its compacted log.
pub fn recover<M: Machine>(cx: Context<'_, M>, log: &[M::Record], out: &mut Outbox<M>) -> M::Node {
    M::boot(cx, &compacted(log), out)
}

#[cfg(test)]
mod tests {
    use alloc::borrow::Cow;

    use super::*;
    use crate::protocol::Purpose;

    /// A record that supersedes only its predecessor, so that the relation is not even transitive.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    struct Numbered(u32);

    impl RecordInfo for Numbered {
        fn name(&self) -> Cow<'static, str> {
            "numbered".into()
        }

        fn purpose(&self) -> Purpose {
            Purpose::Prepare
        }

        fn supersedes(&self, earlier: &Self) -> bool {
            self.0 == (earlier.0 + 1) % 4
        }
    }

    #[test]
    fn compacting_earlier_does_not_change_the_result() {
        assert_eq!(compacted(&[0, 2, 1, 2].map(Numbered)), [2, 2].map(Numbered));
        for digits in 0..4_u32.pow(5) {
            let log = [0, 2, 4, 6, 8].map(|shift| Numbered(digits >> shift & 3));
            for split in 0..log.len() {
                let earlier = [&compacted(&log[..split]), &log[split..]].concat();
                assert_eq!(compacted(&earlier), compacted(&log), "{log:?}");
            }
        }
    }
}
