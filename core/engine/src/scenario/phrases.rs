//! English phrases for triggers and faults. One table of templates drives both formatting and
//! parsing.

use alloc::{
    borrow::Cow,
    format,
    string::{String, ToString},
    vec::Vec,
};

use coordinator_protocols::protocol::{ProcessId, ProcessSet, ProtocolInfo, Setup, WORKFLOW};

use super::{Fault, Label, MAX_STEPS, MAX_TICK, MessageRef, Trigger, bounds::Limit};
use crate::program::{BY_PROGRAM, DESIGN, wire::EXTERNAL};

/// The processes and timers that phrases name.
#[derive(Clone, Copy)]
pub struct Names<'a> {
    /// The processes of the run.
    pub setup: &'a Setup,
    /// The metadata of its protocol.
    pub info: &'a ProtocolInfo,
}

/// The way in which a phrase names processes and messages.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Spelling {
    /// As in a scenario file.
    Stored,
    /// With the names and labels of the shop, if the run shows those.
    Shown,
}

impl Spelling {
    fn name(self, setup: &Setup, id: ProcessId) -> &str {
        if self == Self::Shown && setup.is_shop() { setup.display_name(id) } else { setup.name(id) }
    }
}

/// The values of a template's placeholders. Each template uses a subset.
#[derive(Clone, Copy)]
struct Holes {
    process: ProcessId,
    nth: u16,
    number: u32,
    times: u16,
    message: MessageRef,
    from: ProcessSet,
    to: ProcessSet,
    timer: u8,
}

const EMPTY: Holes = Holes {
    process: ProcessId(0),
    nth: 0,
    number: 0,
    times: 0,
    message: MessageRef::new(ProcessId(0), ProcessId(0), 0),
    from: ProcessSet::EMPTY,
    to: ProcessSet::EMPTY,
    timer: 0,
};

/// Generates a type's formatter, parser and list of templates. A value is formatted with the first
/// matching template, and the compiler checks that there is one.
macro_rules! phrases {
    ($type:ident, $list:ident, $write:ident, $read:ident;
     $($phrase:literal [$($hole:ident),*] ($($shape:tt)+);)+) => {
        pub(crate) const $list: &[&str] = &[$($phrase),+];

        pub(crate) fn $write(value: &$type, names: Names<'_>, spelling: Spelling) -> String {
            match *value {
                $($($shape)+ => fill_template(worded($phrase, names), &Holes { $($hole,)* ..EMPTY }, names, spelling),)+
            }
        }

        /// Parses a phrase. The error describes the closest template's mismatch, or is `None` if no
        /// template is close.
        pub fn $read(text: &str, names: Names<'_>) -> Result<$type, Option<String>> {
            let mut nearest = None;
            $(match match_template(worded($phrase, names), text, names) {
                Ok(Some(Holes { $($hole,)* .. })) => return Ok($($shape)+),
                Ok(None) => {}
                Err(why) => nearest = nearest.or(Some(why)),
            })+
            Err(nearest)
        }
    };
}

phrases! { Trigger, TRIGGERS, trigger, read_trigger;
    "after step {number}" [number] (Trigger::Step(number));
    "at tick {number}" [number] (Trigger::Tick(number));
    "just before {process}'s {nth} log write" [process, nth] (Trigger::BeforeWrite { process, nth });
    "just after {process}'s {nth} log write" [process, nth] (Trigger::AfterWrite { process, nth });
    "just after {process}'s {nth} message" [process, nth] (Trigger::AfterSend { process, nth });
    "once {message} is in flight" [message] (Trigger::Sent(message));
    "once {message} has arrived" [message] (Trigger::Received(message));
    "just after {process} receives its {nth} vote" [process, nth]
        (Trigger::AfterVote { process, nth });
    "just after {process}'s {nth} local work begins" [process, nth]
        (Trigger::AfterWorkStart { process, nth });
    "just after {process}'s {nth} local work ends" [process, nth]
        (Trigger::AfterWorkEnd { process, nth });
    "just after {process}'s {nth} timeout" [process, nth] (Trigger::AfterTimeout { process, nth });
    "just after {process}'s {nth} crash" [process, nth] (Trigger::AfterCrash { process, nth });
    "just after {process}'s {nth} restart" [process, nth] (Trigger::AfterRecovery { process, nth });
}

phrases! { Fault, FAULTS, fault, read_fault;
    "deliver {message} next" [message] (Fault::Deliver(message));
    "drop {message}" [message] (Fault::Drop(message));
    "duplicate {message}" [message] (Fault::Duplicate(message));
    "delay {message} by {number} ticks" [message, number] (Fault::Delay { message, ticks: number });
    "crash {process}" [process] (Fault::Crash(process));
    "recover {process}" [process] (Fault::Recover(process));
    "{process} times out waiting for {timer}" [process, timer] (Fault::Fire { process, timer });
    "cut the network between {from} and {to}" [from, to] (Fault::Cut { from, to, both_ways: true });
    "cut the network from {from} to {to}" [from, to] (Fault::Cut { from, to, both_ways: false });
    "heal the network" [] (Fault::Heal);
    "another transaction requests the rows of {process}" [process] (Fault::Rival(process));
    "the lazy writes of {process} reach stable storage" [process] (Fault::Flush(process));
    "all local work of {process} fails" [process] (Fault::Fail { process, times: 0 });
    "the next local work of {process} fails" [process] (Fault::Fail { process, times: 1 });
    "the next {times} pieces of local work of {process} fail" [times, process]
        (Fault::Fail { process, times });
    "{process} is scheduled next" [process] (Fault::Advance(process));
    "the local work of {process} ends next" [process] (Fault::Finish(process));
    "{process} loses its log" [process] (Fault::LoseLog(process));
    "the log of {process} is set back to length {times}" [process, times]
        (Fault::SetBackLog { process, records: times });
    "the forced write of {process} fails" [process] (Fault::FailWrite(process));
    "the forced write of {process} is reported failed, but is on disk" [process]
        (Fault::UncertainWrite(process));
}

/// Returns the template to use for a run. In a design's run, [`Fault::Fail`] crashes one handler.
fn worded(phrase: &'static str, names: Names<'_>) -> &'static str {
    match phrase {
        "another transaction requests the rows of {process}" if names.setup.reads_back() => {
            "{process} starts to read every key back"
        }
        _ if names.info.id != DESIGN => phrase,
        "the next local work of {process} fails" => "the latest handler of {process} crashes",
        "the next {times} pieces of local work of {process} fail" => {
            "handler {times} of {process} crashes, counting from the latest"
        }
        _ => phrase,
    }
}

/// Splits a template into the text before the next placeholder, the placeholder's name, and the
/// rest.
fn next_hole(phrase: &str) -> Option<(&str, &str, &str)> {
    let (before, rest) = phrase.split_once('{')?;
    let (hole, rest) = rest.split_once('}')?;
    Some((before, hole, rest))
}

fn fill_template(phrase: &str, holes: &Holes, names: Names<'_>, spelling: Spelling) -> String {
    let mut text = String::new();
    let mut rest = phrase;
    while let Some((before, hole, after)) = next_hole(rest) {
        text.push_str(before);
        text.push_str(&match hole {
            "process" => spelling.name(names.setup, holes.process).into(),
            "nth" => ordinal(holes.nth),
            "number" => holes.number.to_string(),
            "times" => holes.times.to_string(),
            "message" => message(holes.message, names.setup, spelling),
            "from" => group(holes.from, names.setup, spelling),
            "to" => group(holes.to, names.setup, spelling),
            _ if spelling == Spelling::Shown && names.setup.is_shop() => {
                awaited_by_name(names, holes.timer).into()
            }
            _ => awaited(names.info, holes.timer).into(),
        });
        if hole == "timer" {
            text = text.replacen(TIMES_OUT, timer_verb(names.info, holes.timer), 1);
        }
        rest = after;
    }

    text.push_str(rest);
    text
}

/// Returns the placeholder values if `text` matches the template, or an error if it matches with an
/// invalid value.
fn match_template(phrase: &str, text: &str, names: Names<'_>) -> Result<Option<Holes>, String> {
    let mut holes = EMPTY;
    let (mut phrase, mut text) = (phrase, text);
    let mut first_error = None;

    while let Some((before, hole, after)) = next_hole(phrase) {
        let Some(rest) = without_prefix(text, before) else { return Ok(None) };
        let literal = after.split('{').next().unwrap_or_default();
        // Search from the end, because the name of a message may also contain the literal.
        let end = if literal.is_empty() {
            Some(rest.len())
        } else {
            rest.to_ascii_lowercase().rfind(literal)
        };
        let Some(end) = end else { return Ok(None) };

        if let Err(why) = read_hole(&mut holes, (before, hole), &rest[..end], names) {
            first_error = first_error.or(Some(why));
        }
        (phrase, text) = (after, &rest[end..]);
    }

    match first_error {
        _ if !phrase.eq_ignore_ascii_case(text) => Ok(None),
        Some(why) => Err(why),
        None => Ok(Some(holes)),
    }
}

/// Removes a prefix, ignoring case.
pub(super) fn without_prefix<'a>(text: &'a str, prefix: &str) -> Option<&'a str> {
    let (start, rest) = text.split_at_checked(prefix.len())?;
    start.eq_ignore_ascii_case(prefix).then_some(rest)
}

/// Splits a text at the last occurrence of a lower-case separator, ignoring case.
fn around_last<'a>(text: &'a str, separator: &str) -> Option<(&'a str, &'a str)> {
    let start = text.to_ascii_lowercase().rfind(separator)?;
    Some((&text[..start], &text[start + separator.len()..]))
}

/// Reads the value of a placeholder. The words `before` it give the unit of a number.
fn read_hole(
    holes: &mut Holes,
    (before, hole): (&str, &str),
    text: &str,
    names: Names<'_>,
) -> Result<(), String> {
    match hole {
        "process" => holes.process = process(text, names.setup)?,
        "nth" => holes.nth = read_ordinal(text)?,
        "number" => holes.number = limit_after(before).parse(text)?,
        "times" => holes.times = Limit::plain(0, u16::MAX.into()).parse(text)?,
        "message" => holes.message = read_message(text, names)?,
        "from" => holes.from = read_group(text, names.setup)?,
        "to" => holes.to = read_group(text, names.setup)?,
        _ => holes.timer = timer(text, names.info)?,
    }
    Ok(())
}

/// Returns the range of the `{number}` that follows some words of a template.
fn limit_after(words: &str) -> Limit {
    match words {
        "after step " => Limit { kind: "number of steps", least: 0, greatest: MAX_STEPS },
        "at tick " => Limit::ticks(0, MAX_TICK),
        _ => Limit::ticks(1, MAX_TICK),
    }
}

/// Returns the process that a name denotes, or an error that lists the processes.
pub fn process(name: &str, setup: &Setup) -> Result<ProcessId, String> {
    setup.meant_by(name).ok_or_else(|| {
        let known: Vec<&str> = setup.ids().map(|id| setup.name(id)).collect();
        format!("unknown process `{name}`; the processes are {}", known.join(", "))
    })
}

/// Returns the event that a timer waits for. The timers of a built-in store end with a client's
/// short name, which files need and which this replaces with its display name.
pub(crate) fn awaited_by_name(Names { setup, info }: Names<'_>, timer: u8) -> Cow<'_, str> {
    let awaited = awaited(info, timer);
    match awaited.rsplit_once(' ').filter(|_| setup.is_built_in()) {
        Some((rest, last)) => format!("{rest} {}", setup.display_name_of(last)).into(),
        None => awaited.into(),
    }
}

/// Formats a set as a list: `p1, p2`.
fn group(set: ProcessSet, setup: &Setup, spelling: Spelling) -> String {
    set.into_iter().map(|id| spelling.name(setup, id)).collect::<Vec<_>>().join(", ")
}

fn read_group(text: &str, setup: &Setup) -> Result<ProcessSet, String> {
    text.split(',').map(|name| process(name.trim(), setup)).collect()
}

/// Formats a message reference, such as `the 1st message from C to p1`.
pub(crate) fn message(message: MessageRef, setup: &Setup, spelling: Spelling) -> String {
    let (from, to) = (spelling.name(setup, message.from), spelling.name(setup, message.to));
    let what = message.label.as_ref().map_or("message", Label::as_str);
    let what = if spelling == Spelling::Shown { setup.message_label(what) } else { what.into() };
    let original = format!("the {} {what} from {from} to {to}", ordinal(message.nth));
    match message.copy {
        0 => original,
        copy => format!("the {} copy of {original}", ordinal(copy)),
    }
}

fn read_message(text: &str, Names { setup, info }: Names<'_>) -> Result<MessageRef, String> {
    let read = || {
        let rest = without_prefix(text, "the ").unwrap_or(text);
        let (copy, rest) = match around_last(rest, " copy of the ") {
            Some((copy, rest)) => (Some(copy), rest),
            None => (None, rest),
        };
        let (rest, to) = around_last(rest, " to ")?;
        let (rest, from) = around_last(rest, " from ")?;
        let (nth, what) = rest.split_once(' ')?;
        // A program may declare a message called MESSAGE.
        let is_program = [BY_PROGRAM, EXTERNAL, WORKFLOW, DESIGN].contains(&info.id);
        let is_any = what == "message" || !is_program && what.eq_ignore_ascii_case("message");
        let label = if is_any { None } else { Some(Label::new(what)?) };
        Some((copy, nth, label, from, to))
    };

    let (copy, nth, label, from, to) = read().ok_or_else(|| {
        format!(
            "cannot parse `{text}`; expected a message such as `the 1st message from C to p1` or `the 1st YES from \
                p1 to C`"
        )
    })?;
    Ok(MessageRef {
        from: process(from, setup)?,
        to: process(to, setup)?,
        nth: read_ordinal(nth)?,
        copy: copy.map_or(Ok(0), read_ordinal)?,
        label,
    })
}

/// The verb for most timers, and its synonym for the deadline and the cancellation of a workflow.
pub(super) const TIMES_OUT: &str = "times out waiting for";
pub(super) const IS_INTERRUPTED: &str = "is interrupted by";

/// Returns the verb that precedes [`awaited`] when a timer fires.
pub(crate) fn timer_verb(info: &ProtocolInfo, timer: u8) -> &'static str {
    if info.is_interrupt(timer) { IS_INTERRUPTED } else { TIMES_OUT }
}

/// Returns the description of the event that a timer waits for.
pub(crate) fn awaited(info: &ProtocolInfo, timer: u8) -> &str {
    info.timers.get(usize::from(timer)).map_or("an answer", |timer| &timer.awaits)
}

fn timer(text: &str, info: &ProtocolInfo) -> Result<u8, String> {
    let timers = || (0..).zip(&*info.timers);
    let found = timers().find(|(_, timer)| timer.awaits == text);
    let found = found.or_else(|| timers().find(|(_, it)| it.awaits.eq_ignore_ascii_case(text)));
    found.map(|(place, _)| place).ok_or_else(|| {
        let known: Vec<&str> = info.timers.iter().map(|timer| &*timer.awaits).collect();
        format!("unknown timeout `{text}`; a process can time out waiting for {}", known.join(", "))
    })
}

fn ordinal(nth: u16) -> String {
    format!("{nth}{}", suffix(nth))
}

fn suffix(nth: u16) -> &'static str {
    match (nth % 100, nth % 10) {
        (11..=13, _) => "th",
        (_, 1) => "st",
        (_, 2) => "nd",
        (_, 3) => "rd",
        _ => "th",
    }
}

/// Parses an ordinal, such as `second`.
pub fn read_ordinal(text: &str) -> Result<u16, String> {
    let words = "first second third fourth fifth sixth seventh eighth ninth tenth".split(' ');
    if let Some((nth, _)) = (1..).zip(words).find(|(_, word)| word.eq_ignore_ascii_case(text)) {
        return Ok(nth);
    }

    let digits = text.trim_end_matches(|c: char| c.is_ascii_alphabetic());
    let nth =
        digits.parse().ok().filter(|nth| text[digits.len()..].eq_ignore_ascii_case(suffix(*nth)));
    nth.ok_or_else(|| format!("expected an ordinal such as `1st` or `2nd`, found `{text}`"))
}
