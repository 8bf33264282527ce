//! The `prove` block as authors write it.

use coordinator_learn::blocks::Prove;
use serde::Deserialize;

/// A [`Prove`] that can be stated or optional.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Proof {
    run: String,
    query: String,
    finds: bool,
    claim: String,
    after: Option<String>,
    /// Whether the claim is shown instead of a question, because the page has already given the
    /// answer.
    #[serde(default)]
    pub(crate) stated: bool,
    /// Whether the proof is folded, and does not count towards finishing its task.
    #[serde(default)]
    pub(crate) optional: bool,
}

impl From<Proof> for Prove {
    fn from(Proof { run, query, finds, claim, after, .. }: Proof) -> Self {
        Self { run, query, finds, claim, after }
    }
}
