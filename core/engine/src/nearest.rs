//! Spelling suggestions, shared with the diagnostics of the Lab's language.

pub(crate) use coordinator_lab::nearest;
