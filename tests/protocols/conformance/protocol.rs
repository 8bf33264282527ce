//! Each protocol behaves as its paper describes.

mod kv;
mod multiversion;
mod paxos_commit;
mod recovery;
mod saga_fan_out;
pub(crate) mod sagas;
mod three_phase;
