//! Groups the actions of a beat by process, in an order that puts no effect before its cause.

use alloc::{vec, vec::Vec};
use core::ops::Range;

use coordinator_engine::{event::Event, trace::Trace};
use coordinator_protocols::protocol::{ProcessId, ProcessSet};

use super::action::{Action, Basis, Detail, Extent, action, is_told, without_hindsight};
use crate::story::words::push_new;

/// Consecutive actions that each process of a group takes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Clause<'a> {
    pub(super) who: ProcessSet,
    pub(super) actions: Vec<Action<'a>>,
    /// The earlier clauses that this one must follow.
    after: Vec<usize>,
}

impl<'a> Clause<'a> {
    pub(super) fn one(id: ProcessId, action: Action<'a>) -> Self {
        Self { who: ProcessSet::one(id), actions: vec![action], after: Vec::new() }
    }
}

/// Returns the actions in `steps` as clauses. A process starts a new clause when it reacts to an
/// action in a clause that follows its own.
pub(super) fn clauses(
    trace: &Trace,
    steps: Range<u32>,
    detail: Detail,
    extent: Extent,
) -> Vec<Clause<'_>> {
    let mut all: Vec<Clause<'_>> = Vec::new();
    // The clauses that each process knows of, and those that the sender of each message knew of.
    let mut known = vec![Vec::new(); trace.setup.processes.len()];
    let mut sent: Vec<(_, Vec<usize>)> = Vec::new();

    for step in steps.clone() {
        for event in trace.events_of(step) {
            let Some(id) = event.process() else { continue };
            let known: &mut Vec<usize> = &mut known[id.index()];
            if let Event::Received { message, .. } = event
                && let Some((_, causes)) = sent.iter().rfind(|(other, _)| *other == message)
            {
                learn(known, causes);
            }

            if let Some(action) = action(trace, step, steps.end, event, detail) {
                let action = match extent {
                    Extent::Whole => action,
                    Extent::Part => without_hindsight(trace, step..steps.end, action),
                };
                let action = match action {
                    Action::Decide(decision, Basis::New | Basis::Logged)
                        if seems_to_decide(trace, &all, id)
                            && is_told(trace, step, id, decision) =>
                    {
                        Action::Decide(decision, Basis::Told)
                    }
                    _ => action,
                };
                let place = add(&mut all, id, action, known);
                push_new(known, place);
            }

            if let Event::Sent { message, .. } = event {
                sent.push((message, known.clone()));
            }
        }
    }

    merged(all, detail)
}

/// Returns whether a reader would take a process's next decision for its own, because it is a
/// built-in protocol's leader or has just timed out.
fn seems_to_decide(trace: &Trace, all: &[Clause<'_>], id: ProcessId) -> bool {
    // A user's protocol may name its votes COMMIT and ABORT, and its leader then does decide.
    if trace.setup.leaders().contains(id) {
        return trace.setup.is_built_in();
    }

    let own = all.iter().filter(|clause| clause.who.contains(id));
    let mut actions = own.flat_map(|clause| &clause.actions);
    actions.any(|action| matches!(action, Action::TimeOut(_)))
}

fn learn(known: &mut Vec<usize>, clauses: &[usize]) {
    for clause in clauses {
        push_new(known, *clause);
    }
}

/// Adds an action of a process that knows of the clauses `known`, and returns the index of the
/// clause that contains the action.
fn add<'a>(all: &mut Vec<Clause<'a>>, id: ProcessId, action: Action<'a>, known: &[usize]) -> usize {
    let who = ProcessSet::one(id);
    let current = known.iter().max().copied().filter(|place| all[*place].who == who);
    for (place, clause) in all.iter_mut().enumerate().filter(|(_, clause)| clause.who == who) {
        let is_current = current == Some(place);
        // A message must not move before the record or the work that it reports.
        let last_deed = clause.actions.iter().rposition(|earlier| !is_waiting(earlier));
        let mut earlier = clause.actions.iter_mut().enumerate();
        if earlier
            .any(|(nth, earlier)| absorb(earlier, action, is_current && Some(nth) > last_deed))
        {
            if is_current {
                learn(&mut clause.after, known);
            }
            return place;
        }
    }

    let place = current.unwrap_or_else(|| {
        all.push(Clause { who, actions: Vec::new(), after: Vec::new() });
        all.len() - 1
    });
    let actions = &mut all[place].actions;
    // The reply to a copy will be merged into the first reply, which must then follow the copy.
    let is_copy = matches!(action, Action::Receive { is_delayed: false, .. });
    let replies =
        actions.iter().rev().take_while(|it| is_copy && matches!(it, Action::Send { .. }));
    actions.insert(actions.len() - replies.count(), action);
    learn(&mut all[place].after, known);
    place
}

/// Merges `action` into `earlier` if it is a repetition or, when `is_latest` is set, the same
/// message to another receiver. Returns whether it was merged.
fn absorb<'a>(earlier: &mut Action<'a>, action: Action<'a>, is_latest: bool) -> bool {
    match (earlier, action) {
        (
            Action::Send { name, meaning, to, again },
            Action::Send { name: next, meaning: same, to: more, again: is_retry },
        ) => {
            let is_same = *name == next && *meaning == same;
            let is_merged = is_same && (is_latest || more.without(*to).is_empty());
            if is_merged {
                (*to, *again) = (to.union(more), *again && is_retry);
            }
            is_merged
        }
        (earlier, _) => *earlier == action,
    }
}

const fn is_waiting(action: &Action<'_>) -> bool {
    matches!(action, Action::TimeOut(_) | Action::Send { .. })
}

/// Joins the clauses of processes that take the same actions, unless that would move a clause
/// before its cause.
fn merged(all: Vec<Clause<'_>>, detail: Detail) -> Vec<Clause<'_>> {
    let (mut groups, mut places) = (Vec::<Clause<'_>>::new(), Vec::<usize>::new());
    for mut clause in all {
        for action in &mut clause.actions {
            if let Action::Send { to, .. } = action
                && detail >= Detail::NoReceivers
            {
                *to = ProcessSet::EMPTY;
            }
        }

        // Processes that only time out and query each other are described as concurrent.
        let gap = usize::from(!clause.actions.iter().all(is_waiting));
        let last_cause = clause.after.iter().filter_map(|cause| places.get(*cause)).max();
        let first = last_cause.map_or(0, |place| place + gap);
        let place = (first..groups.len()).find(|place| groups[*place].actions == clause.actions);

        places.push(place.unwrap_or(groups.len()));
        match place {
            Some(place) => groups[place].who = groups[place].who.union(clause.who),
            None => groups.push(clause),
        }
    }
    groups
}
