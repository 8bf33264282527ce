//! Builds the noun phrases and lists of an explanation.

use alloc::{
    borrow::Cow,
    format,
    string::{String, ToString},
    vec,
    vec::Vec,
};

use coordinator_engine::{fault::Fault, trace::Trace};
use coordinator_protocols::{
    protocol::{ProcessId, ProcessSet, Role, Setup},
    vocabulary::{
        paxos::{PaxosMessage, Votes},
        saga::SagaMessage,
    },
    words::alternatives,
};

pub(crate) use coordinator_protocols::words::list;

/// The maximum length of a caption.
pub(super) const MAX_WORDS: usize = 25;

/// The maximum number of steps that one sentence names.
pub(super) const MAX_STEPS: usize = 3;

/// The largest group whose members are named.
pub(super) const MAX_NAMES: u32 = 3;

/// Names a group of processes, such as `p1 and p2` or `all three participants`.
pub(crate) fn group(setup: &Setup, set: ProcessSet) -> String {
    counted(setup, set, ["both", "all"]).unwrap_or_else(|| setup.display_names(set))
}

/// Like [`group`], after the group `earlier`. If the two divide the participants, and both are too
/// large for names, the second count becomes `the other 32`.
pub(super) fn other_group(setup: &Setup, set: ProcessSet, earlier: ProcessSet) -> String {
    let all = setup.with_role(Role::Participant);
    let (own, told) = (set.intersection(all), earlier.intersection(all));
    if own.len().min(told.len()) <= MAX_NAMES || own != all.without(told) {
        return group(setup, set);
    }
    group(setup, set).replacen(&group(setup, own), &format!("the other {}", own.len()), 1)
}

/// Names a group at the start of a sentence. A process keeps the case of its name.
pub(crate) fn subject(setup: &Setup, set: ProcessSet) -> String {
    counted(setup, set, ["Both", "All"]).unwrap_or_else(|| setup.display_names(set))
}

/// Like [`subject`], for a negative sentence, in which "all" would be ambiguous.
pub(super) fn definite_subject(setup: &Setup, set: ProcessSet) -> String {
    counted(setup, set, ["The two", "The"]).unwrap_or_else(|| setup.display_names(set))
}

/// Names any one member of a group, such as `p1 or p2` or `any of the three participants`.
pub(super) fn any_of(setup: &Setup, set: ProcessSet) -> String {
    let group = counted_with(setup, set, ["either of the", "any of the"], alternatives);
    group.unwrap_or_else(|| either(setup, set))
}

/// Names the members of a group as alternatives.
pub(super) fn either(setup: &Setup, set: ProcessSet) -> String {
    set.into_iter().map(|id| setup.display_name(id)).collect::<Vec<_>>().join(" or ")
}

/// Describes a group by its size, if that reads better than a list of names.
fn counted(setup: &Setup, set: ProcessSet, words: [&str; 2]) -> Option<String> {
    counted_with(setup, set, words, list)
}

/// Like [`counted`]. `list` joins the parts of a group.
fn counted_with(
    setup: &Setup,
    set: ProcessSet,
    [both, all]: [&str; 2],
    list: fn(&[String]) -> String,
) -> Option<String> {
    if setup.is_replicated() {
        return of_replicas(setup, set, all, list);
    }

    let role = setup.processes[set.into_iter().next()?.index()].role;
    let peers = setup.with_role(role);
    // The participants of a key-value store are known as shards.
    let is_whole_role = set == peers
        && setup.script.transactions.is_empty()
        && matches!(role, Role::Participant | Role::Acceptor);
    let noun = if setup.is_shop() && role == Role::Participant { "database" } else { role.name() };

    Some(match set.len() {
        2 if is_whole_role => format!("{both} {noun}s"),
        3 if is_whole_role => format!("{all} three {noun}s"),
        2..=MAX_NAMES if role == Role::Acceptor && has_numbered_names(setup, set) => {
            let numbers = (1..).zip(peers).filter(|(_, id)| set.contains(*id));
            let numbers: Vec<_> = numbers.map(|(number, _): (u8, _)| number.to_string()).collect();
            format!("Acceptors {}", list(&numbers))
        }
        0..=MAX_NAMES => return None,
        count if set == peers => format!("{all} {count} {noun}s"),
        count if set.without(peers).is_empty() => format!("{count} {noun}s"),
        _ => list(&by_role(setup, set, [both, all])),
    })
}

/// Names whole groups of replicas, or counts replicas that are too many to name.
fn of_replicas(
    setup: &Setup,
    set: ProcessSet,
    all: &str,
    list: fn(&[String]) -> String,
) -> Option<String> {
    if set.len() < MAX_NAMES {
        return None;
    }

    let groups: ProcessSet = set.into_iter().map(|id| setup.group_of(id)).collect();
    if set == setup.with_replicas(groups) && groups.len() <= MAX_NAMES {
        let names: Vec<String> = groups.into_iter().map(|id| setup.group_name(id).into()).collect();
        return Some(format!("{all} replicas of {}", list(&names)));
    }
    (set.len() > MAX_NAMES).then(|| format!("{} replicas", set.len()))
}

/// Returns whether a group consists of the shop's acceptors, whose names differ only in a number.
fn has_numbered_names(setup: &Setup, set: ProcessSet) -> bool {
    let is_named = |id| setup.story_role(id).is_some();
    setup.is_built_in()
        && set.without(setup.acceptors()).is_empty()
        && set.into_iter().all(is_named)
}

/// Names the members of each role in a group, or counts them. `words` apply to the first role.
fn by_role(setup: &Setup, set: ProcessSet, words: [&str; 2]) -> Vec<String> {
    let Some(first) = set.into_iter().next() else { return Vec::new() };
    let peers = set.intersection(setup.with_role(setup.processes[first.index()].role));
    let names = || peers.into_iter().map(|id| setup.display_name(id).into()).collect();
    let own = counted(setup, peers, words).map_or_else(names, |phrase| vec![phrase]);
    [own, by_role(setup, set.without(peers), ["both", "all"])].concat()
}

/// Returns `one` for a single process and `many` for several.
pub(crate) const fn agree<'a>(set: ProcessSet, one: &'a str, many: &'a str) -> &'a str {
    if set.len() == 1 { one } else { many }
}

/// Spells out a count from two to nine. A digit would run into a name such as `T3`.
pub(super) fn number(count: usize) -> String {
    let words = ["two", "three", "four", "five", "six", "seven", "eight", "nine"];
    words.get(count.wrapping_sub(2)).map_or_else(|| count.to_string(), |word| (*word).into())
}

/// Appends an item unless the list already has it.
pub fn push_new<T: PartialEq>(items: &mut Vec<T>, item: T) {
    if !items.contains(&item) {
        items.push(item);
    }
}

/// Returns the noun for a fault, without an article.
pub(super) const fn fault_noun(fault: Fault) -> &'static str {
    match fault {
        Fault::Crash(_) => "crash",
        Fault::Recover(_) => "restart",
        Fault::Cut { .. } => "partition",
        Fault::Heal => "network repair",
        Fault::Drop(_) => "lost message",
        Fault::Duplicate(_) => "duplicate",
        Fault::Delay { .. } => "delay",
        Fault::Fire { .. } => "early timeout",
        Fault::FailWrite(_) | Fault::UncertainWrite(_) => "disk error",
        Fault::LoseLog(_) | Fault::SetBackLog { .. } => "damaged log",
        _ => "fault",
    }
}

/// Counts faults by kind, as in `the two crashes and the delay`.
pub(super) fn fault_counts(faults: impl Iterator<Item = Fault>) -> String {
    let mut nouns: Vec<_> = faults.map(fault_noun).collect();
    nouns.sort_unstable();

    let phrase = |equal: &[&str]| match equal {
        [noun] => format!("the {noun}"),
        ["crash", ..] => format!("the {} crashes", number(equal.len())),
        _ => format!("the {} {}s", number(equal.len()), equal[0]),
    };
    list(&nouns.chunk_by(PartialEq::eq).map(phrase).collect::<Vec<_>>())
}

/// Describes a serial order of at least two clients.
pub(super) fn as_if(setup: &Setup, order: &[ProcessId]) -> String {
    let names: Vec<_> = order.iter().map(|id| setup.display_name(*id)).collect();
    format!("as if {} ran first, then {}", names[0], names[1..].join(", then "))
}

/// Keeps one process of each machine, to stand for it in a sentence. An acceptor is the last choice.
pub(super) fn by_machine(setup: &Setup, set: ProcessSet) -> ProcessSet {
    let namesake = |id| {
        let neighbours = setup.on_host_of(id).intersection(set).into_iter();
        neighbours.min_by_key(|id| setup.acceptors().contains(*id))
    };
    set.into_iter().filter_map(namesake).collect()
}

/// Returns the noun phrase for a message.
pub(crate) fn message<'a>(trace: &Trace, name: &'a str) -> Cow<'a, str> {
    let (setup, label) = (&trace.setup, trace.setup.message_label(name));
    match setup.saga_message(name) {
        // These have two words, which would merge with the sentence.
        Some(SagaMessage::Reply(..)) => format!("“{label}”").into(),
        Some(SagaMessage::Event(..)) if setup.shop_action(0, false).is_none() => {
            format!("“{label}”").into()
        }
        Some(SagaMessage::Receipt(..)) => format!("the {label}").into(),
        _ => paxos_noun(trace, name).map_or(label, Cow::Borrowed),
    }
}

/// Puts an opening phrase before a sentence. A process keeps the case of its name.
pub(crate) fn after_comma(opening: &str, setup: &Setup, sentence: &str) -> String {
    let (word, rest) = sentence.split_at(sentence.find([' ', ',', '\'']).unwrap_or(0));
    if setup.ids().any(|id| setup.display_name(id).split(' ').next() == Some(word)) {
        return format!("{opening}, {sentence}");
    }
    format!("{opening}, {}{rest}", word.to_ascii_lowercase())
}

pub(super) fn word_count(text: &str) -> usize {
    text.split_whitespace().count()
}

/// Returns a noun phrase for a message that belongs to the consensus.
pub(super) fn paxos_noun(trace: &Trace, name: &str) -> Option<&'static str> {
    Some(match trace.setup.paxos_message(name)? {
        PaxosMessage::Store(Votes { ballot: 0, are_yes: true }) => "a YES vote",
        PaxosMessage::BeginAndStore => "BEGIN-COMMIT with a YES vote",
        PaxosMessage::Store(Votes { ballot: 0, .. }) => "a NO vote",
        PaxosMessage::Store(_) => "a request to store votes",
        PaxosMessage::Query(_) => "a request for the stored votes",
        PaxosMessage::Promise(_) => "a report of the stored votes",
        PaxosMessage::Stored(_) => "a confirmation of the stored votes",
        PaxosMessage::Rejected(_) => "a rejection",
    })
}

#[cfg(test)]
mod tests {
    use alloc::{format, string::ToString as _};

    use coordinator_engine::{scenario::Scenario, simulate::simulate};

    use crate::story::Explanation;

    #[test]
    fn the_second_side_of_a_large_partition_is_told_from_the_first() {
        let text = "protocol: 2pc\nparticipants: 8\n\
            at tick 20: cut the network between C, p1, p2, p3, p4 and p5, p6, p7, p8";
        let trace = simulate(&Scenario::from_text(text).expect("it is valid"));
        let told = Explanation::of(&trace).to_string();

        for verb in ["separated", "separates"] {
            let sentence = format!("A partition {verb} C and 4 participants from the other 4");
            assert!(told.contains(&sentence), "{told}");
        }
    }
}
