//! Reads the plain facts of a run: its faults, its reactions, its mistakes and the work of its sagas.

pub(super) mod events;
pub(super) mod faults;
pub(super) mod mistake;
pub(super) mod order;
pub(super) mod reaction;
pub(super) mod replication;
pub(super) mod saga;
pub(super) mod source_mark;
