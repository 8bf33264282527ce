//! Menu entries for a link, and the partition editor.

use coordinator_engine::{
    analysis::stored_votes::StoredVotes,
    event::Event,
    scenario::{Fault, MessageRef, Trigger},
};
use coordinator_protocols::protocol::{ProcessId, ProcessSet};

use super::entries::{Act, Around, Entry, Group, Page};
use crate::run::store::{Action, MenuRequest, Selection, ViewChange};

pub(super) fn groups(
    around: &Around<'_>,
    a: ProcessId,
    b: ProcessId,
    request: &MenuRequest,
) -> Vec<Group> {
    shared_wire(around, a, b, request).into_iter().chain(own_groups(around, a, b)).collect()
}

/// Returns the entries for the whole wire, if the picture draws other links on the same line.
fn shared_wire(
    around: &Around<'_>,
    a: ProcessId,
    b: ProcessId,
    request: &MenuRequest,
) -> Option<Group> {
    let setup = &around.run.trace.setup;
    let (from, to) = (around.machine(a), around.machine(b));
    if !StoredVotes::applies(setup) || from == to || from.len() + to.len() == 2 {
        return None;
    }

    let links = from.into_iter().flat_map(|a| to.into_iter().map(move |b| (a, b)));
    let is_open = |(a, b)| around.world.connected(a, b) || around.world.connected(b, a);
    let cut =
        Entry::now("cut-wire", "Cut the whole wire", Fault::Cut { from, to, both_ways: true })
            .unless((!links.clone().any(is_open)).then(|| "The wire is already cut".into()));

    let role = |id: ProcessId| setup.processes[id.index()].role;
    let can_talk = |a, b| role(a) != role(b) || role(a).leads();
    let others = links.filter(|link| *link != (a, b) && can_talk(link.0, link.1)).map(|(a, b)| {
        let label = format!("Link between {} and {}…", around.name(a), around.name(b));
        let target = Selection::Link(a.min(b), a.max(b));
        Entry::act(
            "other-link",
            label,
            Action::View(ViewChange::OpenMenu(MenuRequest::new(target, request.x, request.y))),
        )
    });
    Some(Group::new("Between the two machines", [cut].into_iter().chain(others).collect()))
}

fn own_groups(around: &Around<'_>, a: ProcessId, b: ProcessId) -> Vec<Group> {
    let shares_host = around.run.trace.setup.share_host(a, b);
    let local = shares_host
        .then(|| "These processes share a machine, so their link cannot fail".to_string());
    // The wire between two groups stands for the links of all their replicas.
    let setup = &around.run.trace.setup;
    let (name_a, name_b) = (setup.group_name(a), setup.group_name(b));
    let already_cut = |open: bool| (!open).then(|| "The link is already cut".to_string());
    let (forth, back) = (around.world.connected(a, b), around.world.connected(b, a));

    let cut = |from, to, both_ways| Fault::Cut {
        from: setup.replicas_of(from),
        to: setup.replicas_of(to),
        both_ways,
    };
    let cuts = vec![
        Entry::now("cut-both", "Cut both ways", cut(a, b, true))
            .unless(local.clone().or_else(|| already_cut(forth || back))),
        Entry::now("cut-forth", format!("Cut from {name_a} to {name_b}"), cut(a, b, false))
            .unless(local.clone().or_else(|| already_cut(forth))),
        Entry::now("cut-back", format!("Cut from {name_b} to {name_a}"), cut(b, a, false))
            .unless(local.clone().or_else(|| already_cut(back))),
        around.heal(),
        Entry::turn("partition", "Partition the network…", Page::Partition(setup.replicas_of(b))),
    ];

    let drops = vec![
        drop_next(around, "drop-forth", a, b).unless(local.clone()),
        drop_next(around, "drop-back", b, a).unless(local),
    ];
    vec![Group::new("This link", cuts), Group::new("Message loss", drops)]
}

/// Returns the entry that drops the next message from `from` to `to`.
fn drop_next(around: &Around<'_>, id: &'static str, from: ProcessId, to: ProcessId) -> Entry {
    let messages = &around.run.trace.messages;
    let next = messages.iter().find(|message| {
        message.from == from && message.to == to && message.sent_in >= around.cursor
    });

    let sent = around.run.trace.events_until(around.cursor).iter();
    let before = sent.filter(|event| match event {
        Event::Sent { from: by, to: at, .. } => *by == from && *at == to,
        Event::Duplicated { message, .. } => messages
            .get(message.index())
            .is_some_and(|message| message.from == from && message.to == to),
        _ => false,
    });
    // A trigger's count is a `u16`, so it saturates.
    let nth = u16::try_from(before.count()).unwrap_or(u16::MAX).saturating_add(1);
    let named = MessageRef::new(from, to, nth);

    let label = format!("Drop the next message from {} to {}", around.name(from), around.name(to));
    Entry::plan(id, label, Trigger::Sent(named), Fault::Drop(named))
        .with_note(next.map(|message| message.name.to_string()))
}

/// Returns the partition editor. `side` holds the processes that stay connected to `of`, including
/// `of` itself.
pub(super) fn partition(around: &Around<'_>, of: ProcessId, side: ProcessSet) -> Group {
    let others = around.everybody().without(side);
    let toggle = |id| {
        let mut chosen = side;
        if !chosen.remove(id) {
            chosen.insert(id);
        }
        Entry::turn("partition-side", around.name(id), Page::Partition(chosen))
            .with_tick(side.contains(id))
    };
    let ids = around.run.trace.setup.ids();
    let mut entries: Vec<Entry> = ids.filter(|id| *id != of).map(toggle).collect();

    let one_sided = others
        .is_empty()
        .then(|| format!("At least one process must be separated from {}", around.name(of)));
    let cut = Fault::Cut { from: side, to: others, both_ways: true };
    entries.push(
        Entry::now("partition-cut", "Create the partition", cut)
            .with_note(Some(format!("{}  |  {}", short(around, side), short(around, others))))
            .unless(one_sided),
    );

    debug_assert!(entries.iter().all(|entry| !matches!(entry.act, Some(Act::Turn(Page::Root)))));
    Group::new(format!("On the same side as {}", around.name(of)), entries)
}

fn short(around: &Around<'_>, set: ProcessSet) -> String {
    if set.len() > 6 { format!("{} processes", set.len()) } else { around.names(set) }
}

#[cfg(test)]
mod tests {
    use coordinator_engine::scenario::entry;

    use super::*;
    use crate::run::model::run::Run;

    fn wire(id: &str, a: &str, b: &str) -> Option<Vec<String>> {
        let run = Run::of(&entry(id).unwrap().scenario());
        let around = Around { run: &run, cursor: 0, world: run.trace.snapshot(0), past_of: None };
        let [a, b] = [a, b].map(|name| run.trace.setup.named(name).unwrap());

        let group = shared_wire(&around, a, b, &MenuRequest::new(Selection::Link(a, b), 0, 0))?;
        Some(group.entries.into_iter().map(|entry| entry.label).collect())
    }

    #[test]
    fn a_wire_with_several_links_is_cut_whole_or_leads_to_each() {
        let entries = wire("paxos-commit-happy", "p1", "a1").unwrap();
        assert_eq!(entries, ["Cut the whole wire", "Link between Inventory and Checkout…"]);
        assert_eq!(wire("paxos-commit-happy", "p1", "a2"), None);
    }
}
