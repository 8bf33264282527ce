//! Menu entries for the buttons Crash, Partition and Vote NO.

use coordinator_engine::scenario::Fault;
use coordinator_protocols::protocol::ProcessId;

use super::entries::{Around, Entry, Group, Page};
use crate::run::{
    model::{fault_label::namesake, panel::Panel, rewind, run::Run, vote::Vote},
    store::{Action, Edit, FaultButton, ViewChange},
};

/// Returns a button's menu, which is never empty.
pub(super) fn groups(run: &Run, cursor: u32, button: FaultButton) -> Vec<Group> {
    let builder = Builder {
        around: Around { run, cursor, world: run.trace.snapshot(cursor), past_of: None },
    };
    let when =
        if rewind::is_settled(run, cursor) { "The run has ended, so it rewinds" } else { "Now" };

    or_setup(match button {
        FaultButton::Vote => votes(run, cursor),
        FaultButton::Partition => {
            vec![Group::new("Repair", builder.heal()), Group::new(when, builder.partitions())]
        }
        _ => vec![Group::new("Repair", builder.recoveries()), Group::new(when, builder.crashes())],
    })
}

fn votes(run: &Run, cursor: u32) -> Vec<Group> {
    let entry = |vote: Vote| {
        Entry::act("vote", vote.label(run), Action::Edit(Edit::SetVote(vote.process, vote.outcome)))
    };
    let group = |title, is_ahead: bool| {
        let votes =
            Vote::all(run).filter(|vote| run.may_change_vote(vote.process, cursor) == is_ahead);
        Group::new(title, votes.map(Vote::flipped).map(entry).collect())
    };
    vec![group("Rewind to its answer", false), group("When it is asked", true)]
}

/// Removes the empty groups. If none is left, returns an entry that opens the setup.
pub(super) fn or_setup(mut groups: Vec<Group>) -> Vec<Group> {
    groups.retain(|group| !group.entries.is_empty());
    if groups.is_empty() {
        let setup = Entry::act(
            "setup",
            "Change the run in More settings",
            Action::View(ViewChange::ShowPanel(Panel::Setup.number())),
        );
        groups.push(Group::new("This fault cannot occur in this run", vec![setup]));
    }
    groups
}

struct Builder<'a> {
    around: Around<'a>,
}

impl Builder<'_> {
    /// Returns the process after which each machine is named.
    fn machines(&self) -> impl Iterator<Item = ProcessId> {
        let is_named = |id: &ProcessId| namesake(&self.around.run.trace.setup, *id) == *id;
        self.around.everybody().into_iter().filter(is_named)
    }

    fn is_up(&self, id: ProcessId) -> bool {
        self.around.process(id).is_some_and(|process| process.up)
    }

    fn on_machine(&self, verb: &str, id: ProcessId, fault: Fault) -> Entry {
        let names = self.around.names(self.around.machine(id));
        Entry::now(fault.kind().info().id, format!("{verb} {names}"), fault)
    }

    fn crashes(&self) -> Vec<Entry> {
        let up = self.machines().filter(|id| self.is_up(*id));
        up.map(|id| self.on_machine("Crash", id, Fault::Crash(id))).collect()
    }

    fn recoveries(&self) -> Vec<Entry> {
        let down = self.machines().filter(|id| !self.is_up(*id));
        down.map(|id| self.on_machine("Restart", id, Fault::Recover(id))).collect()
    }

    fn heal(&self) -> Vec<Entry> {
        if self.around.world.cuts.is_empty() {
            return vec![];
        }
        vec![self.around.heal()]
    }

    fn partitions(&self) -> Vec<Entry> {
        let around = &self.around;
        let mut entries = Vec::new();
        for id in self.machines() {
            let from = around.machine(id);
            let to = around.everybody().without(from);
            if to.into_iter().any(|other| around.world.connected(id, other)) {
                let cut = Fault::Cut { from, to, both_ways: true };
                entries.push(self.on_machine("Isolate", id, cut));
            }
        }

        if !entries.is_empty() {
            let page = Page::Partition(around.machine(ProcessId(0)));
            entries.push(Entry::turn("partition", "Choose the two sides…", page));
        }
        entries
    }
}

#[cfg(test)]
mod tests {
    use std::rc::Rc;

    use coordinator_engine::scenario::{Link, entry};
    use yew::Reducible as _;

    use super::*;
    use crate::run::store::Move;
    use crate::{
        run::{
            model::at_cursor::AtCursor,
            store::{MessageFault, State},
        },
        widgets::menu::{Act, breakable::Breakable},
    };

    #[test]
    fn every_entry_changes_the_run_at_its_start_middle_and_end() {
        for name in [
            "2pc-commit",
            "2pc-coordinator-crash",
            "2pc-partition",
            "paxos-commit-happy",
            "saga-refused",
        ] {
            let start = Rc::new(State::new(&Link::new(entry(name).unwrap().scenario())));
            for cursor in [0, start.run.end() / 3, start.run.end()] {
                let state = start.clone().reduce(Action::Move(Move::Seek(cursor)));
                let at = AtCursor::new(&state.run, cursor);
                let menus = [FaultButton::Crash, FaultButton::Partition, FaultButton::Vote]
                    .map(|button| groups(&state.run, cursor, button))
                    .into_iter()
                    .chain(MessageFault::ALL.map(|it| Breakable::new(&at).groups(it)));
                for entry in menus.flatten().flat_map(|group| group.entries) {
                    let Act::Do(action) = entry.act.expect("enabled") else { continue };
                    let after = state.clone().reduce(*action);
                    assert!(
                        after.run != state.run,
                        "{name}@{cursor}, {}: {:?}",
                        entry.label,
                        after.notice
                    );
                }
            }
        }
    }

    #[test]
    fn a_run_without_messages_leads_to_setup() {
        let state = Rc::new(State::first_run())
            .reduce(Action::Edit(Edit::Intervene(Fault::Crash(ProcessId(0)))));
        let at = AtCursor::new(&state.run, 0);
        assert_eq!(Breakable::new(&at).groups(MessageFault::Drop)[0].entries[0].id, "setup");
    }
}
