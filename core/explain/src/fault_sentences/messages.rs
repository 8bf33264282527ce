//! Reads the messages that a fault acts on, such as `p1's vote`.

use alloc::{string::String, vec, vec::Vec};

use coordinator_protocols::protocol::{ProcessSet, Setup};

use super::{
    event::{self, Object, Quantity},
    grammar::{Message, ONE_MESSAGE},
    processes,
    template::{Words, cardinal, fits, is_any, stripped},
};

/// Reads `[copy of] NAME [no. N] [from P] [to GROUP]` or `P's NAME`, as one message per receiver.
pub(super) fn read(words: Words<'_>, setup: &Setup) -> Result<Vec<Message>, String> {
    let mut name = stripped(&["the|a? copy of *"], words);
    let is_copy = name.len() < words.len();
    if fits("* are|were", name) {
        return Err(ONE_MESSAGE.into());
    }

    let (mut from, mut receivers) = (None, vec![None]);
    if let Some(at) = name.iter().rposition(|word| is_any(word, "to")) {
        let group = processes::targets(&name[at + 1..], setup, ProcessSet::EMPTY)?;
        (name, receivers) = (&name[..at], group.into_iter().map(Some).collect());
    }
    if let Some(at) = name.iter().rposition(|word| is_any(word, "from|of"))
        && let Ok(sender) = processes::one(&name[at + 1..], setup, ProcessSet::EMPTY)
    {
        (name, from) = (&name[..at], Some(sender));
    } else if let Some(at) = name.iter().position(|word| word.ends_with("'s")) {
        from = Some(processes::one(&name[..=at], setup, ProcessSet::EMPTY)?);
        name = &name[at + 1..];
    }

    if let [count, _, ..] = stripped(&["the? first|last? *"], name)
        && (is_any(count, "all|every|both") || cardinal(count).is_some_and(|count| count > 1))
    {
        return Err(ONE_MESSAGE.into());
    }

    let mut object = if let [name @ .., "no.", number] = name
        && let Some(nth) = cardinal(number)
    {
        Object { quantity: Quantity::Nth(nth), ..event::object(name) }
    } else {
        event::object(name)
    };
    // Each of several receivers gets one of the messages.
    object.is_plural &= receivers.len() == 1;
    let message = |to| Message::Described { object: object.clone(), from, to, is_copy };
    Ok(receivers.into_iter().map(message).collect())
}
