//! Log compaction, which lets a search merge logs that differ only in obsolete records.
//!
//! Two logs may be merged only if a process restarts alike from both, now and after any further records. This holds by
//! construction. Every driver restarts a process through [`recover`], so its state depends only on the compacted log.
//! A record is removed only because of a later one, so compacting earlier does not change the final result. A wrong
//! [`RecordInfo::supersedes`] therefore changes the protocol in the simulator too, and cannot hide a run from the search.

use alloc::vec::Vec;

use super::{Context, Machine, Outbox, RecordInfo};

/// Returns the records that no later record supersedes.
pub(crate) fn compacted<R: RecordInfo + Clone>(log: &[R]) -> Vec<R> {
    let mut live: Vec<R> = Vec::new();
    for record in log {
        live.retain(|earlier| !record.supersedes(earlier));
        live.push(record.clone());
    }
    live
}

/// Starts a process from its compacted log.
pub(crate) fn recover<M: Machine>(
    cx: Context<'_, M>,
    log: &[M::Record],
    out: &mut Outbox<M>,
) -> M::Node {
    M::boot(cx, &compacted(log), out)
}
