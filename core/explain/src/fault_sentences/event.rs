//! Reads the description of an event, such as `it received YES from p3`.

use alloc::{format, string::String, vec::Vec};

use coordinator_engine::scenario::phrases::read_ordinal;
use coordinator_protocols::protocol::{ProcessId, ProcessSet, Setup};

use super::{
    peers::{self, Extent, Peers},
    processes,
    saga::{self, Milestone},
    template::{Words, capture, cardinal, fits, is_any, joined, stripped, trimmed},
};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Verb {
    Sends,
    Receives,
    Logs,
    Decides,
    TimesOut,
    Crashes,
    Restarts,
    BeginsWork,
    EndsWork,
}

const VOTES: &str = "vote|votes|voted|voting";
const SENDS: &str = "send|sends|sent|sending|publish|publishes|published|publishing|broadcast|\
    broadcasts|broadcasting|announce|announces|announced|announcing";
const RECEIVES: &str = "receive|receives|received|receiving|get|gets|got|getting|collect|collects|collected|collecting";
const LOGS: &str = "log|logs|logged|logging|write|writes|wrote|written|writing|force|forces|forced|\
    forcing|force-writes|force-writing|save|saves|saved|saving|records|recorded|recording";
const ACCEPTS: &str = "accept|accepts|accepted|accepting";
const DECIDES: &str = "decide|decides|decided|deciding|decision";

/// The forms of each verb, the template of the words after it, and the object that they imply.
const VERBS: &[(&str, &str, Verb, &str)] = &[
    (VOTES, "", Verb::Sends, "vote"),
    (VOTES, "to? yes|commit", Verb::Sends, "yes"),
    (VOTES, "to? no|abort", Verb::Sends, "no"),
    (VOTES, "read|read-only", Verb::Sends, "read"),
    (SENDS, "out?", Verb::Sends, ""),
    (SENDS, "out? *", Verb::Sends, ""),
    ("acks|acked|acking|acknowledges|acknowledged|acknowledging", "", Verb::Sends, "ack"),
    ("replies|replied|replying|responds|responded|responding", "", Verb::Sends, "reply"),
    (RECEIVES, "", Verb::Receives, ""),
    (RECEIVES, "*", Verb::Receives, ""),
    (LOGS, "", Verb::Logs, ""),
    (LOGS, "* to|in|on its|the? log|disk", Verb::Logs, ""),
    (LOGS, "*", Verb::Logs, ""),
    ("prepares|prepared|preparing", "", Verb::Logs, "prepare"),
    ("pre-commits|precommits|pre-committed|pre-committing", "", Verb::Logs, "pre-commit"),
    (ACCEPTS, "", Verb::Logs, "accepted"),
    (ACCEPTS, "a|an|the|its|all? the? first? vote|votes|value|proposal", Verb::Logs, "accepted"),
    (DECIDES, "", Verb::Decides, ""),
    (DECIDES, "to|on? *", Verb::Decides, ""),
    ("makes|made|making|reaches|reached|reaching", "a|the|its decision", Verb::Decides, ""),
    ("commits|committed|committing", "", Verb::Decides, "commit"),
    ("aborts|aborted|aborting", "", Verb::Decides, "abort"),
    ("time|times|timed|timing", "out", Verb::TimesOut, ""),
    ("crash|crashes|crashed|crashing", "", Verb::Crashes, ""),
    ("restart|restarts|restarted|restarting|recovers|recovered|recovering", "", Verb::Restarts, ""),
    ("begins|began|beginning|starts|started|starting", "its? local? work", Verb::BeginsWork, ""),
    ("finishes|finished|finishing", "its? local? work", Verb::EndsWork, ""),
];

/// The words around a name that do not belong to it.
const PADDING: &[&str] =
    &["* log? message|messages|record|records|entry", "decision to *", "* decision|vote|votes"];

/// The side of an event on which a moment lies.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Side {
    Before,
    After,
}

/// The events that a description selects among those that match it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Quantity {
    Unstated,
    Nth(u16),
    All,
}

/// A message, a record or a decision.
#[derive(Clone, Debug)]
pub(super) struct Object {
    /// The words as they were typed, which may all be part of a name.
    pub(super) text: String,
    /// The text without its article, its number and nouns such as `message`. Empty matches any.
    pub(super) name: String,
    pub(super) quantity: Quantity,
    /// The number from which the quantity is taken, as in `two of the three votes`.
    pub(super) total: Option<u16>,
    pub(super) is_plural: bool,
}

/// The way in which a description identifies its process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Subject {
    /// By a name, a pronoun or a participle, as in `after voting`.
    Named,
    /// Not at all, as in `the decision` and `commit is logged`. The fault's process is used.
    Omitted,
    /// By its role, as in `a participant`. The first members of the role stand in.
    Indefinite,
}

impl Subject {
    /// Classifies the words before a predicate.
    fn of(who: Words<'_>, predicate: Words<'_>) -> Self {
        match who {
            [] if fits("decision", predicate) => Self::Omitted,
            [article] if is_any(article, "the") => Self::Omitted,
            [count, _] if is_any(count, "a|an") || cardinal(count).is_some() => Self::Indefinite,
            _ => Self::Named,
        }
    }
}

/// The description of an event at one process.
#[derive(Clone, Debug)]
pub(super) struct Description {
    pub(super) process: ProcessId,
    pub(super) subject: Subject,
    /// The other processes at which the event must happen too.
    pub(super) others: ProcessSet,
    /// `None` if the predicate is not in [`VERBS`]. It may still describe a record of a saga.
    pub(super) verb: Option<Verb>,
    /// The words after the subject.
    pub(super) predicate: String,
    pub(super) object: Object,
    /// The receivers or senders. Empty matches any.
    pub(super) peers: ProcessSet,
    /// The group from which a number of peers is taken, as in `one participant`. Empty matches any.
    pub(super) among: ProcessSet,
    /// Whether the quantity of the object counts different peers, rather than messages.
    pub(super) counts_peers: bool,
    pub(super) extent: Extent,
    /// The error in the words after `to` or `from`. They may still end a message's name.
    pub(super) unread: Option<String>,
    /// Whether no other peer may come earlier.
    pub(super) is_exclusive: bool,
    /// The meaning of the words in a saga, which applies if no act has their name.
    pub(super) milestone: Option<Milestone>,
}

impl Description {
    /// Returns whether the description allows a receiver or a sender.
    pub(super) fn admits(&self, peer: Option<ProcessId>) -> bool {
        let group = if self.peers.is_empty() { self.among } else { self.peers };
        group.is_empty() || peer.is_some_and(|peer| group.contains(peer))
    }
}

/// Reads an event. Its subject is `it`, unless it names another.
pub(super) fn read(
    words: Words<'_>,
    setup: &Setup,
    it: Option<ProcessId>,
) -> Result<Description, String> {
    let milestone = saga::read(words, setup, it);
    let found = match by_verb(words, setup, it) {
        Err(_) if milestone.is_some() => description(ProcessId(0), None, words, object(words)),
        found => found?,
    };
    Ok(Description { milestone, ..found })
}

fn by_verb(words: Words<'_>, setup: &Setup, it: Option<ProcessId>) -> Result<Description, String> {
    let subject = |words: Words<'_>| match (words, it) {
        ([] | ["the"], Some(it)) => Ok(it),
        ([], None) => Err("the event needs a subject, as in `after p1 votes`".into()),
        ([pronoun], None) if is_any(pronoun, "it|they") => {
            Err(format!("`{pronoun}` stands for no single process here; write the name instead"))
        }
        _ => processes::one(words, setup, it.into_iter().collect()),
    };

    // The passive voice: `after all votes are received`.
    if let [object @ .., auxiliary, participle] = words
        && is_any(auxiliary, "is|are|was|were")
        && let Some(process) = it
        && let Some(found) = predicate(&[&[*participle], object].concat(), setup, process)
    {
        let subject = if fits("its|their *", object) { Subject::Named } else { Subject::Omitted };
        return Ok(Description { subject, ..found });
    }

    let mut problem = None;
    for start in 0..words.len() {
        let (mut who, rest) = words.split_at(start);
        if let [before @ .., last] = who
            && is_any(last, "has|have|had|having|is|can|lazily")
        {
            who = before;
        }
        let Some(found) = predicate(rest, setup, ProcessId(0)) else { continue };
        let is_fault = matches!(found.verb, Some(Verb::Crashes | Verb::Restarts));
        let read = if is_fault { processes::targets } else { processes::read };
        let group = read(who, setup, ProcessSet::EMPTY).unwrap_or_default();
        match group.into_iter().next().map_or_else(|| subject(who), Ok) {
            Ok(process) => {
                let others = group.without(ProcessSet::one(process));
                return Ok(Description {
                    process,
                    subject: Subject::of(who, rest),
                    others,
                    ..found
                });
            }
            Err(why) if who.len() <= 1 => problem = problem.or(Some(why)),
            Err(_) => {}
        }
    }

    let named = words.split_at_checked(1).and_then(|(who, rest)| Some((subject(who).ok()?, rest)));
    match (problem, named.or_else(|| Some((it?, words)))) {
        (None, Some((process, rest))) => Ok(description(process, None, rest, object(rest))),
        (Some(why), _) => Err(why),
        (None, None) => {
            Err(format!("unknown event `{}`; write one such as `after p1 votes`", joined(words)))
        }
    }
}

fn description(
    process: ProcessId,
    verb: Option<Verb>,
    words: Words<'_>,
    object: Object,
) -> Description {
    let (predicate, peers) = (joined(words), ProcessSet::EMPTY);
    Description {
        process,
        subject: Subject::Named,
        others: ProcessSet::EMPTY,
        verb,
        predicate,
        object,
        peers,
        among: ProcessSet::EMPTY,
        counts_peers: false,
        extent: Extent::default(),
        unread: None,
        is_exclusive: false,
        milestone: None,
    }
}

fn predicate(words: Words<'_>, setup: &Setup, process: ProcessId) -> Option<Description> {
    let (first, rest) = words.split_first()?;
    let mut rows = VERBS.iter().filter(|(forms, ..)| is_any(first, forms));
    let (verb, implied, holes) = rows.find_map(|(_, template, verb, implied)| {
        Some((*verb, *implied, capture(template, rest)?))
    })?;
    let Some(&rest) = holes.first() else {
        let implied: &[&str] = if implied.is_empty() { &[] } else { &[implied] };
        return Some(description(process, Some(verb), words, object(implied)));
    };

    let found = description(process, Some(verb), words, object(rest));
    let preposition = match verb {
        Verb::Sends => "to",
        Verb::Receives => "from",
        _ => return Some(found),
    };
    let is_only = |word: &&str| is_any(word, "only|just");
    let plain: Vec<&str> = rest.iter().copied().filter(|word| !is_only(word)).collect();
    let Some(at) = plain.iter().rposition(|word| is_any(word, preposition)) else {
        return Some(found);
    };

    let (mut name, others) = (object(&plain[..at]), &plain[at + 1..]);
    // `a vote from p1 and p2` is one from each.
    let is_one = name.quantity == Quantity::Nth(1) && fits("a|an *", &plain[..at]);
    if is_one && fits("* and *", others) {
        name.quantity = Quantity::Unstated;
    }

    let phrase = joined(&plain[at..]);
    let Some(peers) = peers::read(others, setup) else {
        let why = format!(
            "cannot read `{phrase}`; name the processes, or give a number and a role, as in `two participants`, and write any further fault as a sentence of its own"
        );
        return Some(Description { unread: Some(why), ..found });
    };
    let Some(quantity) = combined(&name, peers) else {
        let why = format!("`{}` and `{phrase}` give different numbers; keep one", name.text);
        return Some(Description { unread: Some(why), ..found });
    };

    Some(Description {
        object: Object { quantity, ..name },
        peers: peers.named,
        among: peers.among,
        counts_peers: peers.quantity == Some(quantity),
        extent: peers.extent,
        is_exclusive: !peers.named.union(peers.among).is_empty() && rest.iter().any(is_only),
        ..found
    })
}

/// Returns the quantity of some messages and their peers, or `None` if each has a different one.
fn combined(object: &Object, peers: Peers) -> Option<Quantity> {
    match (object.quantity, peers.quantity) {
        (own, None) => Some(own),
        // One message from each of the peers.
        (Quantity::Unstated | Quantity::Nth(1), quantity) => quantity,
        (own, Some(quantity)) if own == quantity || peers.extent.is_indefinite => Some(own),
        (Quantity::Nth(own), Some(Quantity::All)) if u32::from(own) == peers.named.len() => {
            Some(Quantity::All)
        }
        _ => None,
    }
}

/// Returns the quantity that the first word of a noun phrase states.
fn quantity_of(words: Words<'_>) -> Option<Quantity> {
    let first = words.first()?;
    if is_any(first, "all|every|both|last") {
        return Some(Quantity::All);
    }
    if is_any(first, "any|some") || fits("a|an vote|ack", words) {
        return Some(Quantity::Nth(1));
    }
    cardinal(first).or_else(|| read_ordinal(first).ok().filter(|nth| *nth > 0)).map(Quantity::Nth)
}

/// Removes the leading words that neither count nor name anything.
fn without_articles(mut words: Words<'_>) -> Words<'_> {
    while let [first, rest @ ..] = words
        && is_any(first, "the|its|their|a|an|of|it|anything|only|just")
        && quantity_of(words).is_none()
    {
        words = rest;
    }
    words
}

/// Splits the quantity and the total off a noun phrase. Any further number, such as that of `the
/// last two`, stays in the name and matches no act.
fn numbers(words: Words<'_>) -> (Quantity, Option<u16>, Words<'_>) {
    let words = without_articles(words);
    let Some(mut quantity) = quantity_of(words) else { return (Quantity::Unstated, None, words) };
    let (first, mut rest) = (words[0], &words[1..]);

    if let [second, others @ ..] = rest
        && is_any(first, "any|some|first|1st")
        && let Some(count) = cardinal(second)
    {
        (quantity, rest) = (Quantity::Nth(count), others);
    }

    // `all three votes` and `two of the three votes` state a total.
    let has_total = is_any(first, "all") || fits("of *", rest);
    match without_articles(rest) {
        [total, name @ ..] if has_total && cardinal(total).is_some() && !is_any(first, "both") => {
            (quantity, cardinal(total), name)
        }
        name => (quantity, is_any(first, "both").then_some(2), name),
    }
}

/// Reads a noun phrase such as `its 2nd vote` or `all the ACK messages`.
pub(super) fn object(words: Words<'_>) -> Object {
    let (quantity, total, rest) = numbers(trimmed(words));
    let is_plural = rest.last().is_some_and(|last| last.ends_with('s'));
    let is_any_name = fits("log? message|messages|record|records", rest);
    let name = if is_any_name { String::new() } else { joined(stripped(PADDING, rest)) };
    Object { text: joined(words), name, quantity, total, is_plural }
}
