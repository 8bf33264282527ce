//! References to messages in a scenario.

use alloc::{format, string::String};

use arrayvec::ArrayString;
use coordinator_protocols::protocol::ProcessId;
use serde::{Deserialize, Serialize};

/// A reference to a message that stays valid across runs. It identifies the message by position (the 2nd message
/// from p1 to C) or by label (the 1st YES from p1 to C).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
#[serde(deny_unknown_fields)]
pub struct MessageRef<P = ProcessId> {
    /// The sender.
    pub from: P,
    /// The receiver.
    pub to: P,
    /// The position among the messages from this sender to this receiver, starting at 1. If a label is given, only
    /// messages with that label count.
    pub nth: u16,
    /// The number of the duplicate, or 0 for the original message.
    #[serde(default)]
    pub copy: u16,
    /// The message label shown in diagrams. Omit it to count all messages.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub label: Option<Label>,
}

/// A message label as shown in diagrams. It is limited to 1 to 40 letters, digits, spaces and `-_(),.` so that it
/// can be parsed in a scenario line.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify), tsify(type = "string"))]
#[serde(try_from = "String", into = "String")]
pub struct Label(ArrayString<CAPACITY>);

const CAPACITY: usize = 40;

impl Label {
    /// The maximum length of a label, in bytes.
    pub const CAPACITY: usize = CAPACITY;

    /// Creates a label, or returns `None` if the text is not a valid label.
    pub fn new(text: &str) -> Option<Self> {
        let may_stand = |c: char| c.is_ascii_alphanumeric() || " -_(),.".contains(c);
        let reads_as_no_label = text == "message" || text.contains("copy of the");
        let is_fine = !text.is_empty()
            && text.trim() == text
            && text.chars().all(may_stand)
            && !reads_as_no_label;
        is_fine.then(|| ArrayString::from(text).ok().map(Self)).flatten()
    }

    /// Returns the label as a string slice.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl From<Label> for String {
    fn from(label: Label) -> Self {
        label.as_str().into()
    }
}

impl TryFrom<String> for Label {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        Self::new(&text).ok_or_else(|| {
            format!(
                "a label must be 1 to {} letters, digits, spaces or `-_(),.`, not `{text}`",
                Self::CAPACITY
            )
        })
    }
}

impl<P> MessageRef<P> {
    /// Refers to the `nth` message from one process to another, counted from 1.
    pub const fn new(from: P, to: P, nth: u16) -> Self {
        Self { from, to, nth, copy: 0, label: None }
    }

    /// Refers to the `nth` message with this label from one process to another, counted from 1.
    pub const fn labelled(from: P, to: P, nth: u16, label: Label) -> Self {
        Self { from, to, nth, copy: 0, label: Some(label) }
    }

    /// Converts the references to the sender and receiver.
    pub(crate) fn map<Q>(&self, process: &impl Fn(&P) -> Q) -> MessageRef<Q> {
        let Self { from, to, nth, copy, label } = self;
        MessageRef { from: process(from), to: process(to), nth: *nth, copy: *copy, label: *label }
    }

    /// Tries to convert the references to the sender and receiver.
    pub(crate) fn try_map<Q, E>(
        &self,
        process: &impl Fn(&P) -> Result<Q, E>,
    ) -> Result<MessageRef<Q>, E> {
        let Self { from, to, nth, copy, label } = self;
        let (from, to) = (process(from)?, process(to)?);
        Ok(MessageRef { from, to, nth: *nth, copy: *copy, label: *label })
    }
}
