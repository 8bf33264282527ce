//! Menu entries for a process.

use std::iter;

use coordinator_design::{Assumption, Design};
use coordinator_engine::{
    analysis::narrate,
    event::{Event, Planned},
    fault::{FAULTS, FaultInfo, Target},
    scenario::{Fault, Trigger},
    snapshot::{ProcessView, Rival},
};
use coordinator_protocols::protocol::{ProcessId, WorkOutcome, WorkOutcomeInfo};

use super::entries::{Around, Entry, Group, Page};
use crate::run::{
    model::{labels, rewind},
    store::{Action, Edit, Selection, ViewChange},
};

/// The maximum number of sends after which a crash can be scheduled.
const MOST_SENDS: u16 = 9;
/// The available recovery delays, in ticks.
const RECOVERIES: [(&str, u32); 3] =
    [("recover-in-30", 30), ("recover-in-100", 100), ("recover-in-300", 300)];

pub(super) fn groups(around: &Around<'_>, id: ProcessId) -> Vec<Group> {
    let Some(view) = around.process(id) else {
        return vec![];
    };
    if let Some(design) = around.run.scenario().design() {
        return of_role(around, design, id, view);
    }
    let mut groups = vec![
        if view.up {
            Group::new("Crash", crash(around, id, view))
        } else {
            Group::new("Down", restart(around, id, view))
        },
        Group::new("Timers", timers(around, id, view)),
    ];
    if around.run.vote_place(id).is_some() {
        groups.push(Group::rare("Vote", votes(around, id)));
    }
    groups.push(Group::new("Network", network(around, id)));
    groups.push(Group::new("Inspect", look(around, id)));
    if around.run.vote_place(id).is_some() {
        groups.push(work(around, id, view));
        groups.push(Group::rare("Locks", vec![rival(around, id, view)]));
    }
    let log = [vec![flush(around, id, view)], disk(around, id, view)].concat();
    groups.push(Group::rare("Log", log));
    groups
}

/// Returns the groups for a role of a design, which has no votes, timers or log.
fn of_role(around: &Around<'_>, design: &Design, id: ProcessId, view: &ProcessView) -> Vec<Group> {
    let role = &design.roles()[id.index()];
    let note =
        role.assumes(Assumption::NoCrashes).then(|| "The design assumes that it never does".into());
    let mut faults = vec![if view.up {
        Entry::now("crash", "Crash here, and restart", Fault::Crash(id)).with_note(note).main()
    } else {
        Entry::now("recover", "Restart", Fault::Recover(id)).main()
    }];
    let mut running =
        around.run.trace.design_run().into_iter().flat_map(|states| states.running(around.cursor));
    if !role.has_memory() && running.any(|call| design.handlers()[call.handler].role == id.index())
    {
        faults.push(Entry::now(
            "fail-once",
            "Crash only the handler that acted last",
            Fault::Fail { process: id, times: 1 },
        ));
    }
    vec![
        Group::new("Crash", faults),
        Group::new("Network", network(around, id)),
        Group::new("Inspect", look(around, id)),
    ]
}

fn look(around: &Around<'_>, id: ProcessId) -> Vec<Entry> {
    let select = Action::View(ViewChange::Select(Selection::Process(id)));
    let (label, past) = if around.past_of == Some(id) {
        ("Show all events", Action::View(ViewChange::ShowPast(None)))
    } else {
        ("Show only the events it could know about", Action::View(ViewChange::ShowPast(Some(id))))
    };
    let state = if around.run.is_design() { "Show its values" } else { "Show its state and log" };
    vec![Entry::act("select", state, select).main(), Entry::act("past", label, past)]
}

fn restart(around: &Around<'_>, id: ProcessId, view: &ProcessView) -> Vec<Entry> {
    let log = match view.log.len() {
        0 => "The log is empty".to_string(),
        1 => "1 record".to_string(),
        records => format!("{records} records"),
    };
    let now = Entry::now("recover", "Restart from its log", Fault::Recover(id));
    let later = RECOVERIES.map(|(name, ticks)| {
        let when = Trigger::Tick(around.run.trace.at(around.cursor).0.saturating_add(ticks));
        Entry::plan(name, format!("Restart in {ticks} ticks"), when, Fault::Recover(id))
    });
    iter::once(now.with_note(Some(log)).main()).chain(later).collect()
}

fn crash(around: &Around<'_>, id: ProcessId, view: &ProcessView) -> Vec<Entry> {
    let writes = around.run.writes(id, around.cursor);
    let sends = around.run.sends(id, around.cursor);
    let machine = around.machine(id);
    let together = (machine.len() > 1)
        .then(|| format!("{} share a machine and crash together", around.names(machine)));

    if rewind::is_settled(around.run, around.cursor) {
        let at_end = Action::Edit(Edit::InjectAt {
            cursor: around.cursor,
            fault: Fault::Crash(id),
            play: false,
        });
        return vec![
            Entry::now("crash", "Crash", Fault::Crash(id)).with_note(together).main(),
            Entry::act("crash-at-end", "Crash here, after the run", at_end),
        ];
    }

    let next_write = view.plan.iter().find_map(|planned| match planned {
        Planned::Write { name, .. } => Some(name.to_string()),
        Planned::Send { .. } | Planned::Work(_) => None,
    });
    let next_send = view.plan.iter().find_map(|planned| match planned {
        Planned::Send { to, name } => Some(format!("{name} to {}", around.name(*to))),
        Planned::Write { .. } | Planned::Work(_) => None,
    });

    let nth = writes.saturating_add(1);
    let after_send = Trigger::AfterSend { process: id, nth: sends.saturating_add(1) };
    vec![
        Entry::now("crash", "Crash here", Fault::Crash(id)).with_note(together).main(),
        Entry::plan(
            "crash-before-write",
            "Crash before its next log write",
            Trigger::BeforeWrite { process: id, nth },
            Fault::Crash(id),
        )
        .with_note(next_write.clone()),
        Entry::plan(
            "crash-after-write",
            "Crash after its next log write",
            Trigger::AfterWrite { process: id, nth },
            Fault::Crash(id),
        )
        .with_note(next_write),
        Entry::plan(
            "crash-after-send",
            "Crash after its next message",
            after_send,
            Fault::Crash(id),
        )
        .with_note(next_send)
        .main(),
        Entry::turn("crash-after-sends", "Crash after several messages…", Page::Sends(id)),
    ]
}

/// Returns the page for choosing the number of sends before a crash.
pub(super) fn sends(around: &Around<'_>, id: ProcessId) -> Group {
    let sends = around.run.sends(id, around.cursor);
    let planned: Vec<_> = around
        .process(id)
        .into_iter()
        .flat_map(|view| &view.plan)
        .filter_map(|planned| match planned {
            Planned::Send { to, name } => Some(format!("{name} to {}", around.name(*to))),
            Planned::Write { .. } | Planned::Work(_) => None,
        })
        .collect();

    let entry = |more: u16| {
        let label = match more {
            1 => "After 1 message".to_string(),
            more => format!("After {more} messages"),
        };
        let when = Trigger::AfterSend { process: id, nth: sends.saturating_add(more) };
        Entry::plan("crash-after-k", label, when, Fault::Crash(id))
            .with_note(planned.get(usize::from(more) - 1).cloned())
    };
    Group::new("Crash after sending messages", (1..=MOST_SENDS).map(entry).collect())
}

fn timers(around: &Around<'_>, id: ProcessId, view: &ProcessView) -> Vec<Entry> {
    let info = around.run.scenario().info();
    if view.timers.is_empty() {
        let why = Some("No timer is running".to_string());
        let fire = Fault::Fire { process: id, timer: 0 };
        return vec![Entry::now("fire", "Trigger a timeout", fire).unless(why)];
    }

    let fire = |timer: &coordinator_protocols::protocol::Timer| {
        let is_interrupt = info.is_interrupt(timer.kind);
        let verb = if is_interrupt { "Interrupt with" } else { "Time out waiting for" };
        let label = format!("{verb} {}", narrate::awaited_in(&around.run.trace, timer.kind));
        Entry::now("fire", label, Fault::Fire { process: id, timer: timer.kind })
            .unless(around.busy(id))
    };
    view.timers.iter().map(fire).collect()
}

fn votes(around: &Around<'_>, id: ProcessId) -> Vec<Entry> {
    let info = around.run.scenario().info();
    let place = around.run.vote_place(id);
    let now = place.and_then(|place| around.run.scenario().votes.get(place)).copied();
    let opposite =
        if now == Some(WorkOutcome::Refused) { WorkOutcome::Done } else { WorkOutcome::Refused };
    let note = (!around.run.may_change_vote(id, around.cursor))
        .then(|| "Rewinds to its answer".to_owned());

    let family = info.family.info();
    let subject =
        if family.has_steps { around.run.trace.setup.display_name(id) } else { family.work };
    let vote = |known: &WorkOutcomeInfo| {
        let (key, words) = match known.outcome {
            WorkOutcome::Done => ("vote-yes", ""),
            WorkOutcome::Refused => ("vote-no", ""),
            WorkOutcome::ReadOnly => ("vote-read", " (nothing to write)"),
            WorkOutcome::Failed => ("vote-fail", ""),
        };
        let label = format!("{subject} {}{words}", known.name);
        let entry = Entry::act(key, label, Action::Edit(Edit::SetVote(id, known.outcome)))
            .with_note(note.clone());
        if known.outcome == opposite { entry.main() } else { entry }
    };
    info.outcomes.iter().filter(|known| Some(known.outcome) != now).map(vote).collect()
}

/// Returns the entries for local work, named after the protocol's operation. Failed work has no
/// effect and may be retried.
fn work(around: &Around<'_>, id: ProcessId, view: &ProcessView) -> Group {
    let (title, operation) = if around.run.scenario().info().family.info().has_steps {
        ("Steps", "step or compensation")
    } else {
        ("Prepare", "prepare")
    };

    let failure = |name, label: String, times| {
        let why =
            (view.failing == Some(times)).then(|| "This failure is already scheduled".to_string());
        Entry::now(name, label, Fault::Fail { process: id, times }).unless(why)
    };
    let idle = view.work.is_empty().then(|| format!("No {operation} is in progress"));

    let entries = vec![
        failure("fail-once", format!("Make its next {operation} fail"), 1),
        failure("fail-always", format!("Make every {operation} fail"), 0),
        Entry::now("finish", format!("Finish its current {operation} now"), Fault::Finish(id))
            .unless(idle),
    ];
    Group::rare(title, entries)
}

fn rival(around: &Around<'_>, id: ProcessId, view: &ProcessView) -> Entry {
    let name = around.name(id);
    let why = match (view.up, view.rival) {
        (false, _) => Some(format!("{name} is down")),
        (true, Rival::Absent) => None,
        (true, Rival::Waiting) => Some("Another transaction is already waiting".into()),
        (true, Rival::Wrote) => Some("Another transaction has already written these rows".into()),
    };
    Entry::now("rival", "Start another transaction on the same rows", Fault::Rival(id)).unless(why)
}

/// Returns the entry that flushes lazy writes immediately.
fn flush(around: &Around<'_>, id: ProcessId, view: &ProcessView) -> Entry {
    let lazy: Vec<&str> = view
        .log
        .iter()
        .filter(|record| !record.stable)
        .map(|record| record.name.as_ref())
        .collect();
    let why = match (view.up, lazy.is_empty()) {
        (false, _) => Some(format!("{} is down", around.name(id))),
        (true, true) => Some("All of this process’s log records are already on disk".into()),
        (true, false) => None,
    };

    Entry::now("flush", "Flush its unforced log records to disk", Fault::Flush(id))
        .with_note(Some(lazy.join(", ")))
        .unless(why)
}

/// Returns the disk faults, which apply while the process is down or at its next forced write.
fn disk(around: &Around<'_>, id: ProcessId, view: &ProcessView) -> Vec<Entry> {
    let scenario = around.run.scenario();

    let entry = |info: &FaultInfo, fault: Fault| {
        let phrase = narrate::fault(&around.run.trace.setup, scenario.info(), &fault);
        let label = labels::capitalized(&phrase);
        match info.target {
            Target::Log { .. } if !view.up => Some(Entry::now(info.id, label, fault)),
            Target::Write { .. } if view.up => Some(match next_forced_write(around, id) {
                Some((nth, record)) => {
                    let trigger = Trigger::BeforeWrite { process: id, nth };
                    Entry::plan(info.id, label, trigger, fault).with_note(Some(record))
                }
                None => Entry::now(info.id, label, fault)
                    .unless(Some("This process makes no more forced writes in this run".into())),
            }),
            _ => None,
        }
    };

    let mut entries = Vec::new();
    for info in &FAULTS {
        for fault in info.at_disk(id, view.log.len()) {
            entries.extend(entry(info, fault.widened()));
        }
    }
    entries
}

/// Returns the number, among all writes, and the record of a process's next forced write.
fn next_forced_write(around: &Around<'_>, id: ProcessId) -> Option<(u16, String)> {
    let trace = &around.run.trace;
    let mut nth = around.run.writes(id, around.cursor);
    let ahead = &trace.events[trace.events_until(around.cursor).len()..];

    for event in ahead {
        if let Event::Wrote { process, name, forced, .. } = event
            && *process == id
        {
            nth = nth.saturating_add(1);
            if *forced {
                return Some((nth, name.to_string()));
            }
        }
    }
    None
}

fn network(around: &Around<'_>, id: ProcessId) -> Vec<Entry> {
    let near = around.machine(id);
    let others = around.everybody().without(near);
    let is_connected =
        |other: ProcessId| around.world.connected(id, other) || around.world.connected(other, id);
    let why = if others.is_empty() {
        Some("All processes share one machine".to_string())
    } else if others.into_iter().any(is_connected) {
        None
    } else {
        Some("This process is already isolated".into())
    };

    let cut = Fault::Cut { from: near, to: others, both_ways: true };
    vec![
        Entry::now("isolate", "Isolate from all other processes", cut).unless(why).main(),
        Entry::turn("partition", "Partition the network…", Page::Partition(near)),
        around.heal().main(),
    ]
}
