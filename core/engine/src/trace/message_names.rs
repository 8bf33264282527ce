//! Converts between the messages of a trace and the names that a scenario gives them.

use coordinator_protocols::num::bounded;

use super::{MessageId, MessageView, Trace};
use crate::scenario::{Label, MessageRef};

impl Trace {
    /// Returns whether a label is the name of a message, such as `DO(0)`, or its type, such as
    /// `DO`. Case matters only for a program, where it can distinguish two names.
    pub(super) fn has_label(&self, name: &str, label: Label) -> bool {
        let label = label.as_str();
        let kind = name.split_once('(').map(|(kind, _)| kind);
        match self.scenario.program.as_ref() {
            None => kind.into_iter().chain([name]).any(|it| it.eq_ignore_ascii_case(label)),
            Some(program) => name == label || (kind == Some(label) && program.is_type_label(label)),
        }
    }

    /// Resolves a message reference, or returns `None` if the message was never in flight.
    pub fn message(&self, named: MessageRef) -> Option<MessageId> {
        let nth = match named.label {
            None => named.nth,
            Some(label) => {
                let is_match = |it: &&MessageView| {
                    (it.from, it.to, it.copy) == (named.from, named.to, 0)
                        && self.has_label(&it.name, label)
                };
                let before = usize::from(named.nth.checked_sub(1)?);
                self.messages.iter().filter(is_match).nth(before)?.nth
            }
        };

        let plain = MessageRef { nth, label: None, ..named };
        let place = self.messages.iter().position(|message| message.named() == plain)?;
        Some(MessageId(bounded(place)))
    }

    /// Returns a reference to a message by label, or by position if its name is too long for a
    /// label.
    pub fn labelled(&self, message: MessageId) -> MessageRef {
        let view = &self.messages[message.index()];
        let Some(label) = Label::new(&view.name) else {
            return view.named();
        };

        let same = |other: &&MessageView| {
            (other.from, other.to, other.copy) == (view.from, view.to, 0)
                && self.has_label(&other.name, label)
        };
        let before = self.messages[..message.index()].iter().filter(same);
        // A duplicate shares the number of its original, which is earlier in the list and already
        // counted.
        let nth =
            before.filter(|other| other.nth <= view.nth).count() + usize::from(view.copy == 0);
        // The count saturates, so in very long runs the last messages share a name.
        let nth = u16::try_from(nth).unwrap_or(u16::MAX);
        MessageRef { nth, label: Some(label), ..view.named() }
    }
}
