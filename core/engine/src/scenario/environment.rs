//! The latencies, durations and timeouts of a run.

use serde::{Deserialize, Serialize};

/// The durations of simulated operations, in ticks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
#[serde(deny_unknown_fields, rename_all = "kebab-case", default)]
pub struct Environment {
    /// The latency of a message between machines.
    pub latency: Latency,
    /// The duration of a forced log write.
    pub force_ticks: u16,
    /// The duration of local work, such as preparing to commit.
    pub work_ticks: u16,
    /// The initial timeout. It doubles with each retry, up to eight times this value.
    pub timeout_ticks: u16,
    /// How long processes may retry without making progress before the simulation ends.
    pub patience_ticks: u32,
    /// A participant that is slower than the others.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub slow: Option<Slow>,
}

/// The greatest factor of [`Slow`].
pub const MOST_TIMES_SLOWER: u8 = 100;

/// A slow participant. Its incoming and outgoing messages, forced writes and local work take longer by a factor of
/// `times`. Its timers are not affected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
#[serde(deny_unknown_fields)]
pub struct Slow {
    /// The number of the participant, starting at 1.
    pub participant: u8,
    /// The slowdown factor.
    pub times: u8,
}

impl Default for Environment {
    fn default() -> Self {
        Self {
            latency: Latency::Constant(10),
            force_ticks: 4,
            work_ticks: 2,
            timeout_ticks: 60,
            patience_ticks: 600,
            slow: None,
        }
    }
}

/// The latency of a message between machines, in ticks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
pub enum Latency {
    /// A fixed latency.
    Constant(u16),
    /// Uniformly distributed between the two bounds, inclusive.
    Uniform(u16, u16),
    /// Exponentially distributed with this mean, and never less than 1.
    Exponential(u16),
}
