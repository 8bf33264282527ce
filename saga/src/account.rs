//! The parts of the explanation of a defect.

use serde::{Deserialize, Serialize};

/// The explanation of a defect in a saga that is written as code.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Account {
    /// The reason why the harm follows, without a final full stop. Names are in backticks. It may
    /// be empty.
    pub reason: String,
    /// The line of the last call that fails, and how it fails.
    pub mark: Option<(u32, String)>,
    /// The steps of the run and of the run without faults.
    pub steps: Vec<(String, Fate)>,
}

/// The state of a step at the end of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Fate {
    /// The step is in effect.
    Applied,
    /// The step took effect, and was compensated.
    Undone,
    /// The step was called, but had no effect.
    Failed,
    /// The step was not called.
    NeverRan,
}

impl Fate {
    /// Returns the words that follow the step's name.
    pub const fn label(self) -> &'static str {
        match self {
            Self::Applied => "stays applied",
            Self::Undone => "undone",
            Self::Failed => "had no effect",
            Self::NeverRan => "never ran",
        }
    }
}
