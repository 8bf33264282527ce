//! Reads the moment of a fault, without looking at a run.

use alloc::{format, string::String};

use coordinator_engine::scenario::{
    Trigger,
    phrases::{self, Names},
};
use coordinator_protocols::protocol::{ProcessId, ProcessSet, Setup};

use super::{
    event::{self, Description, Object, Quantity},
    grammar::When,
    peers::Extent,
    processes,
    saga::Milestone,
    states,
    template::{Words, capture, fits, is_any, joined, stripped},
};

/// Reads a moment. `it` is the process that the fault acts on.
pub(super) fn when(
    words: Words<'_>,
    names: Names<'_>,
    it: Option<ProcessId>,
) -> Result<When, Option<String>> {
    if words.is_empty() || fits("immediately", words) || fits("at|right once|away", words) {
        return Ok(When::Unstated);
    }
    if fits("later", words) {
        return Ok(When::Later);
    }
    if let Ok(ticks) = joined(stripped(&["after * ticks", "* ticks later"], words)).parse() {
        return Ok(When::TicksLater(ticks));
    }

    let words = stripped(&["just|right|immediately *"], words);
    if let Some(state) = states::read(words, names.setup, it) {
        return Ok(When::In(state?));
    }
    if let Some(holes) = capture(states::WITH_RECORD, words) {
        let write = event::read(&[&["logs"], holes[0]].concat(), names.setup, it)?;
        return Ok(When::After(write, None));
    }

    let mismatch = match trigger(words, names, it) {
        Ok(trigger) => return Ok(When::Trigger(trigger)),
        Err(why) => why,
    };

    let event = |words| event::read(words, names.setup, it);
    let holes = |template| capture(template, words);
    let when = if let Some(holes) = holes("after|once|when * but|and? before *") {
        let first = event(holes[0])?;
        let second = event::read(holes[1], names.setup, Some(first.process))?;
        When::After(first, Some(second))
    } else if let Some(holes) = holes("after|once|when * but not to? *")
        && !holes[1].first().is_some_and(|word| is_any(word, "all"))
    {
        let first = event(holes[0])?;
        When::After(first.clone(), Some(left_out(first, holes[1], names.setup)?))
    } else if let Some(holes) = holes("after|once|when *") {
        When::After(event(holes[0])?, None)
    } else if let Some(holes) = holes("before *") {
        When::Before(event(holes[0])?)
    } else if let Some(holes) = holes("during|while *")
        && let Ok(work) = event(holes[0])
        && let Some(begun) = work.milestone.and_then(Milestone::under_way)
    {
        When::After(Description { milestone: Some(begun), ..work }, None)
    } else if fits("at *", words) {
        // The reader of scenario files suggests a spelling.
        return Err(None);
    } else {
        return Err(Some(format!("unknown moment `{}`", joined(words))));
    };

    match (&when, mismatch) {
        (When::After(event, _) | When::Before(event), Some(why))
            if event.verb.is_none() && event.milestone.is_none() =>
        {
            Err(Some(why))
        }
        _ => Ok(when),
    }
}

/// Returns the same event at the peers after `but not`, to which its numbers do not apply.
fn left_out(event: Description, peers: Words<'_>, setup: &Setup) -> Result<Description, String> {
    Ok(Description {
        peers: processes::read(peers, setup, ProcessSet::EMPTY)?,
        predicate: format!("the message to {}", joined(peers)),
        object: Object { quantity: Quantity::Unstated, total: None, ..event.object },
        extent: Extent::default(),
        is_exclusive: false,
        milestone: None,
        ..event
    })
}

/// Reads a trigger of a scenario file, in which `its` may stand for a process.
pub(super) fn trigger(
    words: Words<'_>,
    names: Names<'_>,
    it: Option<ProcessId>,
) -> Result<Trigger, Option<String>> {
    let text = match (words, it) {
        ([first, pronoun, rest @ ..], Some(it)) if is_any(pronoun, "its") => {
            format!("{first} {}'s {}", names.setup.name(it), joined(rest))
        }
        _ => joined(words),
    };
    phrases::read_trigger(&text, names).or_else(|why| {
        phrases::read_trigger(&format!("just {text}"), names).map_err(|other| why.or(other))
    })
}
