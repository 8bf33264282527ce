//! Reads the name of a process or a group, such as `the coordinator` or `all three participants`.

use alloc::{format, string::String, vec, vec::Vec};

use coordinator_engine::scenario::phrases;
use coordinator_protocols::protocol::{ProcessId, ProcessSet, Setup};

use super::template::{Words, capture, cardinal, fits, has_any, is_any, joined, stripped};

pub(super) const EVERYONE: &str = "everyone|everybody";

/// Reads a list of processes and groups. A pronoun stands for `it`.
pub(super) fn read(words: Words<'_>, setup: &Setup, it: ProcessSet) -> Result<ProcessSet, String> {
    if fits("it|its|they|their|them", words) && !it.is_empty() {
        return Ok(it);
    }

    let mut all = ProcessSet::EMPTY;
    let mut counted = ProcessSet::EMPTY;
    for item in words.split(|word| is_any(word, ",|and")).filter(|item| !item.is_empty()) {
        // The second number of `Acceptors 2 and 3` has the role of the first.
        let continued = || match (item, all.into_iter().next()) {
            ([number], Some(first)) => {
                nth(setup.with_role(setup.processes[first.index()].role), number)
            }
            _ => None,
        };
        let named = match group(item, setup).or_else(continued) {
            Some(named) => named,
            None => ProcessSet::one(phrases::process(&joined(item), setup)?),
        };

        // In `one participant, p3`, the name may either repeat the count or add to it.
        let role = counted_role(item, setup).unwrap_or_default();
        if !role.intersection(all).union(counted.intersection(named)).is_empty() {
            return Err(format!(
                "`{}` both counts and names processes of one role; write only their names",
                joined(words)
            ));
        }
        counted = counted.union(role);
        all = all.union(named);
    }

    if all.is_empty() {
        phrases::process(&joined(words), setup).map(ProcessSet::one)
    } else {
        Ok(all)
    }
}

/// Returns the whole role from which `a participant` or `two acceptors` takes its members.
fn counted_role(words: Words<'_>, setup: &Setup) -> Option<ProcessSet> {
    match words {
        [count, noun] if is_any(count, "a|an") || cardinal(count).is_some() => role(noun, setup),
        _ => None,
    }
}

/// Reads the processes that a fault acts on. Here `everyone` is more than the participants.
pub(super) fn targets(
    words: Words<'_>,
    setup: &Setup,
    it: ProcessSet,
) -> Result<ProcessSet, String> {
    let named = read(words, setup, it)?;
    Ok(if has_any(words, EVERYONE) { setup.ids().collect() } else { named })
}

/// Returns the first of the processes on each machine.
pub(super) fn machines(all: ProcessSet, setup: &Setup) -> impl Iterator<Item = ProcessId> {
    all.into_iter()
        .filter(move |id| setup.on_host_of(*id).intersection(all).into_iter().next() == Some(*id))
}

/// Returns whether the words take the members of a group one by one.
pub(super) fn is_each(words: Words<'_>) -> bool {
    has_any(words, "each|every") || has_any(words, EVERYONE)
}

/// The two sides of each of some partitions.
type Sides = Vec<(ProcessSet, ProcessSet)>;

/// Reads the machines that are cut off from all others, together or one by one.
pub(super) fn isolated(words: Words<'_>, setup: &Setup, it: ProcessSet) -> Result<Sides, String> {
    if is_each(words) && has_any(words, ",|and") {
        return Err(format!(
            "`{}` does not say who stays together; write a sentence for each group",
            joined(words)
        ));
    }

    let hosts = machines(targets(words, setup, it)?, setup).map(|id| setup.on_host_of(id));
    let apart = |side| (side, setup.ids().collect::<ProcessSet>().without(side));
    Ok(if is_each(words) {
        hosts.map(apart).collect()
    } else {
        vec![apart(hosts.flatten().collect())]
    })
}

/// Reads a side such as `the others`, and returns the group of which it is the rest.
fn rest_of(words: Words<'_>, setup: &Setup) -> Option<ProcessSet> {
    match words {
        [_, _, noun] if fits("the other *", words) && noun.ends_with(['s', 'S']) => {
            role(noun, setup)
        }
        _ if fits(EVERYONE, words) || fits("the others", words) => Some(setup.ids().collect()),
        _ => None,
    }
}

/// Reads the two sides of a partition, which must say who is on each.
pub(super) fn sides(
    first: Words<'_>,
    second: Words<'_>,
    setup: &Setup,
    it: ProcessSet,
) -> Result<Sides, String> {
    for side in [first, second] {
        let mut items = side.split(|word| is_any(word, ",|and"));
        if let Some(count) = items.find(|item| is_partial_count(item, setup)) {
            return Err(format!(
                "`{}` does not say which ones; name the processes on each side of the partition",
                joined(count)
            ));
        }
    }

    if fits("the others", second) {
        return isolated(first, setup, it);
    }

    let groups = |words| {
        if is_each(words) {
            return Ok(isolated(words, setup, it)?.into_iter().map(|(side, _)| side).collect());
        }
        read(words, setup, it).map(|side| vec![side])
    };
    Ok(if let Some(all) = rest_of(second, setup) {
        groups(first)?.into_iter().map(|from| (from, all.without(from))).collect()
    } else if let Some(all) = rest_of(first, setup) {
        groups(second)?.into_iter().map(|to| (all.without(to), to)).collect()
    } else {
        vec![(targets(first, setup, it)?, targets(second, setup, it)?)]
    })
}

/// Returns whether the words count only some of a role, as `4 participants` and `the other 4` may.
fn is_partial_count(words: Words<'_>, setup: &Setup) -> bool {
    match words {
        [count, noun] => cardinal(count)
            .zip(role(noun, setup))
            .is_some_and(|(count, members)| u32::from(count) < members.len()),
        [_, _, count] => fits("the other *", words) && cardinal(count).is_some(),
        _ => false,
    }
}

/// Reads a list such as `p1 or p2`.
pub(super) fn alternatives(words: Words<'_>, setup: &Setup) -> Option<ProcessSet> {
    let items: Vec<_> = words.split(|word| is_any(word, "or")).collect();
    read(&items.join(&","), setup, ProcessSet::EMPTY).ok()
}

/// Reads the name of exactly one process.
pub(super) fn one(words: Words<'_>, setup: &Setup, it: ProcessSet) -> Result<ProcessId, String> {
    let set = read(words, setup, it)?;
    match set.into_iter().next() {
        Some(only) if set.len() == 1 => Ok(only),
        _ => phrases::process(&joined(words), setup),
    }
}

fn group(words: Words<'_>, setup: &Setup) -> Option<ProcessSet> {
    let words = stripped(&["* machine"], words);
    let name = joined(words);
    if let Some(id) = setup.meant_by(name.strip_suffix("'s").unwrap_or(&name)) {
        return Some(ProcessSet::one(id));
    }

    if let Some(replicas) = replicas(words, setup) {
        return Some(replicas);
    }

    // The other leaders of Paxos Commit are standbys.
    let has_chief = setup.leaders().len() == 1 || !setup.acceptors().is_empty();
    if has_chief && fits("the? coordinator|leader", words) {
        return nth(setup.leaders(), "1");
    }

    if fits(EVERYONE, words) {
        return Some(setup.workers());
    }

    // A crash takes down a whole machine, and whoever names an acceptor does not mean the leader.
    if fits("an|one acceptor", words) {
        let beside_leader = setup.leaders().into_iter().take(1).flat_map(|id| setup.on_host_of(id));
        if let Some(apart) = nth(setup.acceptors().without(beside_leader.collect()), "1") {
            return Some(apart);
        }
    }

    let (noun, before) = words.split_last()?;
    if let Some(members) = role(noun, setup) {
        let is_plural = noun.ends_with(['s', 'S']);
        let is_counted = |holes: &[Words<'_>]| matches!(holes, [[count]] if cardinal(count).map(u32::from) == Some(members.len()));
        let is_whole = fits("every|each", before)
            || is_plural && fits("all? of? the?", before)
            || members.len() == 2 && fits("both", before)
            || capture("all|the *", before).is_some_and(|holes| is_counted(&holes));
        if is_whole {
            return Some(members);
        }

        // Members of a role are alike, so `two acceptors` are the first two.
        let [count] = before else { return None };
        let count = if is_any(count, "a|an") { 1 } else { cardinal(count)? };
        if u32::from(count) > members.len() {
            return None;
        }
        return Some(members.into_iter().take(count.into()).collect());
    }

    let [noun_of_number] = stripped(&["the *"], before) else { return None };
    nth(role(noun_of_number, setup)?, noun)
}

/// Returns the processes of the role that a singular or plural noun names.
pub(super) fn role(noun: &str, setup: &Setup) -> Option<ProcessSet> {
    let noun = noun.trim_end_matches(['s', 'S']);
    let noun = if is_any(noun, "leader") { "coordinator" } else { noun };
    let members: ProcessSet =
        if is_any(noun, "participant|database|cohort|subordinate|worker|follower|rm") {
            setup.workers()
        } else {
            setup.ids().filter(|id| setup.role_name(*id).eq_ignore_ascii_case(noun)).collect()
        };
    if members.is_empty() { None } else { Some(members) }
}

fn nth(members: ProcessSet, number: &str) -> Option<ProcessSet> {
    members.into_iter().nth(usize::from(cardinal(number)?) - 1).map(ProcessSet::one)
}

/// Reads some replicas of a group, such as `Payment's leader` or `all of p2`. A group's own name
/// means its first leader.
fn replicas(words: Words<'_>, setup: &Setup) -> Option<ProcessSet> {
    let named = |templates: &[&str]| {
        let holes = templates.iter().find_map(|template| capture(template, words))?;
        let id = group(holes.first()?, setup).filter(|_| setup.is_replicated())?;
        Some((id, setup.with_replicas(id)))
    };

    if let Some((leaders, _)) = named(&["the? leader|leaders of *", "* leader|leaders"]) {
        return Some(leaders);
    }
    if let Some((leaders, all)) = named(&["both|the? followers of *", "* followers"]) {
        return Some(all.without(leaders));
    }
    let whole =
        ["all of *", "all three? replicas of *", "the? whole group of *", "* group|replicas"];
    named(&whole).map(|(_, all)| all)
}
