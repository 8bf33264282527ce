//! A condition of a pass that only the author of the code can confirm.

use serde::{Deserialize, Serialize};

/// A requirement on a line of code that the check cannot verify. It never contains a value of the
/// program.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Caution {
    /// The line that the requirement is about, or 0 if it is unknown.
    pub line: u32,
    /// The file of that line, relative to the saga's folder, unless it is the saga's own.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub file: Option<String>,
    /// The reason, which the links of earlier releases lack.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kind: Option<CautionKind>,
    /// The requirement and the harm if it is not met, without a final full stop.
    pub message: String,
    /// The edit or declaration that settles it, without a final full stop.
    pub fix: String,
    /// The names with which `accepted` settles this kind, or none if it does not.
    #[serde(skip)]
    pub(crate) tasks: Vec<String>,
}

/// The reason for a [`Caution`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum CautionKind {
    /// A compensation gets an empty argument or field, where it may need the result of its step.
    EmptyArgument,
    /// A compensation and its step get different values for an id or a place.
    OtherValue,
    /// A compensation follows a refusal, and gets no key of its request.
    ReversedRefusal,
    /// A run without faults applies a step twice, with requests that differ at most in a key.
    RepeatedRequest,
    /// A request counts in place of a failed one, from which it differs in more than a key.
    OtherPurpose,
    /// A step runs only after an optional one has failed, and both can stay in effect.
    UndeclaredFallback,
    /// After a handover, the function returns a result that no successful run has.
    SpecialResult,
    /// A handler makes a further request of a step, and both stay in effect.
    ReusedStep,
    /// The code calls a compensation again after it has seen it succeed.
    RepeatedCompensation,
    /// The failure of a handover skips a compensation.
    UnguardedAlert,
    /// The last step stays applied while the caller gets its error.
    LostReply,
    /// No run takes one side of a branch, or a line reads the clock or a random number.
    UntriedBranch,
    /// An old kit has not recorded a fact on which the verdict depends. Only stored links have this.
    OutdatedKit,
}

/// Code that the user can paste into a declaration, and fill in.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Snippet {
    /// Where the code goes and how to complete it, without a final full stop.
    pub instruction: String,
    /// Options of the declaration, with each entry on a line of its own.
    pub code: String,
}

impl Caution {
    pub(crate) fn new(kind: CautionKind, line: u32, message: &str, fix: &str) -> Self {
        let (message, fix) = (message.into(), fix.into());
        Self { line, file: None, kind: Some(kind), message, fix, tasks: Vec::new() }
    }

    pub(crate) fn is_branch(&self) -> bool {
        self.kind == Some(CautionKind::UntriedBranch)
    }

    /// Lets the user accept the caution by its kind and these names.
    pub(crate) fn about<'a>(self, tasks: impl IntoIterator<Item = &'a str>) -> Self {
        Self { tasks: tasks.into_iter().map(String::from).collect(), ..self }
    }
}
