//! Reads the receivers or senders of a message, such as `two of the participants`.

use coordinator_protocols::protocol::{ProcessSet, Setup};

use super::{
    event::Quantity,
    processes,
    template::{Words, capture, cardinal, fits, is_any, stripped},
};

/// The nouns that stand for a process of any role.
const ANY_ROLE: &str = "them|one|ones|other|others|process|processes|node|nodes|site|sites|peer|peers|\
    server|servers|machine|machines|recipient|recipients|receiver|receivers|sender|senders|\
    replica|replicas|shard|shards";

/// The processes at the other end of some messages. The default matches any.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Peers {
    /// The processes that are named, each of which counts unless there is a quantity.
    pub(super) named: ProcessSet,
    /// The group from which a quantity is taken. Empty matches any.
    pub(super) among: ProcessSet,
    /// The number of different processes, if it is stated.
    pub(super) quantity: Option<Quantity>,
    pub(super) extent: Extent,
}

/// The things that words say about a group of peers, which only a run can confirm.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Extent {
    pub(super) size: Option<Size>,
    /// Whether a member must be left out, as in `two but not all`.
    pub(super) is_partial: bool,
    /// Whether the quantity is only that of `a` or `any`, which yields to that of the message.
    pub(super) is_indefinite: bool,
}

/// A stated number of peers.
#[derive(Clone, Copy, Debug)]
pub(super) enum Size {
    /// All members, as in `one of the three participants`.
    Whole(u16),
    /// The members that an earlier event has left, as in `the other two`.
    Others(u16),
    /// The peers after the named one, as in `p2 or 3 others`.
    Following(u16),
}

/// Reads the words after `to` or `from`. Returns `None` unless all of them are understood.
pub(super) fn read(words: Words<'_>, setup: &Setup) -> Option<Peers> {
    // An explanation names the next receiver of a long broadcast, and counts the others.
    if let [next @ .., or, count, others] = words
        && fits("or others", &[or, others])
        && let Some(count) = cardinal(count)
    {
        let named = ProcessSet::one(processes::one(next, setup, ProcessSet::EMPTY).ok()?);
        let extent = Extent { size: Some(Size::Following(count)), ..Extent::default() };
        return Some(Peers { named, extent, ..Peers::default() });
    }

    if fits("everyone|everybody|all", words) {
        return Some(Peers { quantity: Some(Quantity::All), ..Peers::default() });
    }
    if let Some(part) = part_of_group(words, setup) {
        return Some(part);
    }
    if let Ok(named) = processes::read(words, setup, ProcessSet::EMPTY) {
        let quantity = fits("all|every|each|both *", words).then_some(Quantity::All);
        return Some(Peers { named, quantity, ..Peers::default() });
    }

    let named = processes::alternatives(stripped(&["either *"], words), setup)?;
    Some(Peers { named, quantity: Some(Quantity::Nth(1)), ..Peers::default() })
}

/// Reads a quantity and the group from which it is taken.
fn part_of_group(words: Words<'_>, setup: &Setup) -> Option<Peers> {
    if fits("anyone|anybody|someone|somebody else?", words) {
        let extent = Extent { is_indefinite: true, ..Extent::default() };
        return Some(Peers { quantity: Some(Quantity::Nth(1)), extent, ..Peers::default() });
    }
    if fits("the? others|rest", words) {
        return Some(Peers::default());
    }
    if fits("the? other *", words) {
        return group(words, setup);
    }
    if let Some(majority) = majority(words, setup) {
        return Some(majority);
    }

    let (first, rest) = words.split_first()?;
    let count = if is_any(first, "a|an|any|some|either") { 1 } else { cardinal(first)? };
    // In `any two participants`, the second word is the quantity.
    let (count, rest) = match rest {
        [second, others @ ..] if is_any(first, "any|some") => {
            cardinal(second).map_or((count, rest), |count| (count, others))
        }
        _ => (count, rest),
    };

    let mut part = match stripped(&[",? but not all *", "* but not all of? them?"], rest) {
        rest if fits(",? but not all", rest) => Peers::default(),
        [] if is_any(first, "a|an") => return None,
        [] => Peers::default(),
        noun => group(noun, setup)?,
    };

    let has = |alternatives| words.iter().any(|word| is_any(word, alternatives));
    let is_counted = rest.len() + 1 < words.len() || has("but|single|subset");
    part.extent.is_partial = has("but");
    part.extent.is_indefinite = is_any(first, "a|an|any") && !is_counted;
    Some(Peers { quantity: Some(Quantity::Nth(count)), ..part })
}

/// Reads `a majority of the participants`. Only acceptors have quorums of that size.
fn majority(words: Words<'_>, setup: &Setup) -> Option<Peers> {
    let whole = match capture("a|the? majority|quorum of *", words) {
        Some(holes) => group(holes[0], setup)?,
        None if fits("a|the? majority|quorum", words) => {
            Peers { among: setup.acceptors(), ..Peers::default() }
        }
        None => return None,
    };

    let is_quorum = words.iter().any(|word| is_any(word, "quorum"));
    if whole.among.is_empty() || is_quorum && whole.among != setup.acceptors() {
        return None;
    }
    let count = u16::try_from(whole.among.len() / 2 + 1).ok()?;
    Some(Peers { quantity: Some(Quantity::Nth(count)), ..whole })
}

/// Reads the group after a quantity, as in `participants`, `of the three acceptors` or `of p1 and
/// p2`.
fn group(words: Words<'_>, setup: &Setup) -> Option<Peers> {
    let words = stripped(&["out|subset *"], words);
    let (size, noun) = match stripped(&["of? the|its? single|other|remaining? *"], words) {
        [size] if cardinal(size).is_some() => (cardinal(size), "processes"),
        [size, noun] if cardinal(size).is_some() => (cardinal(size), *noun),
        [noun] => (None, *noun),
        [noun, kind] if is_any(kind, "process|processes|node|nodes|site|sites") => (None, *noun),
        noun if fits("resource manager|managers", noun) => (None, "participant"),
        _ => (None, ""),
    };

    let listed = || processes::alternatives(capture("of *", words)?[0], setup);
    let among = if is_any(noun, ANY_ROLE) {
        ProcessSet::EMPTY
    } else {
        processes::role(noun, setup).or_else(listed)?
    };

    let is_rest = words.iter().any(|word| is_any(word, "other|others|remaining"));
    let size = size.map(if is_rest { Size::Others } else { Size::Whole });
    Some(Peers { among, extent: Extent { size, ..Extent::default() }, ..Peers::default() })
}
