//! States what the customer or the data is left with at the end of a run.

use alloc::{format, string::String, vec::Vec};

use coordinator_engine::{
    analysis::verdict::{AtomicCommitReason, Reason, SagaReason, TransactionReason, Verdict},
    event::Event,
    program::SetupExt,
    trace::{End, Trace},
};
use coordinator_protocols::{
    protocol::{Decision, OutcomeStatus, ProcessId, ProcessSet, ProtocolFamily, WorkOutcome},
    words::times,
};

use crate::story::{
    facts::order::{Count, GOODS, Order, Stock, is_order},
    outcome::store::Store,
    words::{MAX_STEPS, MAX_WORDS, agree, group, list, number, word_count},
};

/// The clause that opens the last caption if processes disagree.
const SPLIT: &str = "The decision is split";

/// States what the customer or the data is left with.
pub(in crate::story) fn of_data(
    trace: &Trace,
    verdict: &Verdict,
    store: Option<&Store<'_>>,
) -> String {
    match trace.scenario.info().family {
        _ if trace.end == End::StepLimit => {
            "The run is cut off here, so its result is unknown.".into()
        }
        ProtocolFamily::AtomicCommit => of_commit(trace, lost_work(verdict)),
        ProtocolFamily::Saga => of_sagas(trace, verdict),
        // A design's story has its own narrator.
        ProtocolFamily::Design => String::new(),
        ProtocolFamily::Transactions => {
            store.map_or_else(|| of_users_store(trace, verdict), Store::consequence)
        }
    }
}

/// Returns whether a commit or a saga leaves neither each of its changes once, nor none of them.
pub(crate) fn is_inconsistent(trace: &Trace, verdict: &Verdict) -> bool {
    if trace.scenario.info().family == ProtocolFamily::AtomicCommit {
        let Changes { kept, discarded, missing, .. } = Changes::of(trace, lost_work(verdict));
        return !kept.is_empty() && !discarded.union(missing).is_empty();
    }

    (0..).zip(trace.setup.leaders()).any(|(saga, _)| {
        let steps = (0..).zip(trace.setup.workers());
        let counts: Vec<_> =
            steps.map(|(step, _)| Count::of(trace, trace.len(), saga, step)).collect();
        counts.iter().any(|count| count.left() != 1)
            && counts.iter().any(|count| count.done != count.undone)
    })
}

/// Returns the last sentence of a run.
pub(super) fn sentence(trace: &Trace, verdict: &Verdict, store: Option<&Store<'_>>) -> String {
    let remains = of_data(trace, verdict, store);
    let split = verdict.properties.iter().find_map(|property| match property.reason {
        Reason::AtomicCommit(AtomicCommitReason::Diverged { .. }) => {
            Some(of_split(trace, verdict, &remains))
        }
        Reason::Transactions(TransactionReason::Diverged { .. }) => {
            Some(format!("{SPLIT}. {remains}"))
        }
        _ => None,
    });
    split.unwrap_or(remains)
}

/// Adds a split decision to what a commit protocol leaves behind. It names the sides unless the
/// data shows them.
fn of_split(trace: &Trace, verdict: &Verdict, remains: &str) -> String {
    let setup = &trace.setup;
    let sides = [Decision::Commit, Decision::Abort].map(|decision| {
        let side = setup.ids().filter(|id| verdict.decisions[id.index()] == Some(decision));
        side.collect::<ProcessSet>()
    });

    let brief = format!("{SPLIT}. {remains}");
    let is_shown = sides.iter().all(|side| !side.intersection(setup.workers()).is_empty());
    // A side is empty if its processes had first decided otherwise.
    if (is_shown && word_count(&brief) <= MAX_WORDS) || sides.contains(&ProcessSet::EMPTY) {
        return brief;
    }

    let [committed, aborted] = sides.map(|side| group(setup, side));
    let named = format!("{SPLIT}: {committed} committed, but {aborted} aborted.");
    let both = format!("{named} {remains}");
    if word_count(&both) <= MAX_WORDS { both } else { named }
}

/// Returns the participants that committed after they had lost their changes.
fn lost_work(verdict: &Verdict) -> ProcessSet {
    let processes = verdict.properties.iter().filter_map(|property| match property.reason {
        Reason::AtomicCommit(AtomicCommitReason::CommittedLostWork { process, .. }) => {
            Some(process)
        }
        _ => None,
    });
    processes.collect()
}

/// The fate of each participant's changes. A read-only participant has none.
#[derive(Default)]
struct Changes {
    kept: ProcessSet,
    discarded: ProcessSet,
    /// The participants that committed, but have no changes to keep.
    missing: ProcessSet,
    pending: ProcessSet,
}

impl Changes {
    fn of(trace: &Trace, lost_work: ProcessSet) -> Self {
        let mut changes = Self::default();
        let last = trace.snapshot(trace.len());
        for (id, vote) in trace.setup.workers().into_iter().zip(&trace.scenario.votes) {
            let known = last_known(trace, id);
            let view = &last.processes[id.index()];
            // A crash discards a change unless the process has prepared.
            let is_pending = view.status.outcome_status == OutcomeStatus::InDoubt
                || (view.up && view.status.locks);

            // A program need not model its work.
            let works =
                |event: &Event| matches!(event, Event::WorkBegan { process, .. } if *process == id);
            let has_changes = !trace.setup.is_built_in() || trace.events.iter().any(works);

            let set = match (vote, known) {
                (WorkOutcome::ReadOnly, _) => continue,
                (WorkOutcome::Done, Some(OutcomeStatus::Decided(Decision::Commit)))
                    if has_changes && !lost_work.contains(id) =>
                {
                    &mut changes.kept
                }
                (WorkOutcome::Done, None | Some(OutcomeStatus::InDoubt)) if is_pending => {
                    &mut changes.pending
                }
                (_, Some(OutcomeStatus::Decided(Decision::Commit))) => &mut changes.missing,
                _ => &mut changes.discarded,
            };
            set.insert(id);
        }
        changes
    }
}

/// Returns the latest status in which a process was in doubt or had decided.
fn last_known(trace: &Trace, id: ProcessId) -> Option<OutcomeStatus> {
    trace.events.iter().rev().find_map(|event| match event {
        Event::Changed { process, status, .. } if *process == id => Some(status.outcome_status)
            .filter(|status| matches!(status, OutcomeStatus::Decided(_) | OutcomeStatus::InDoubt)),
        _ => None,
    })
}

/// Returns the last sentence of a run of a commit protocol.
pub(super) fn of_commit(trace: &Trace, lost_work: ProcessSet) -> String {
    let setup = &trace.setup;
    let Changes { kept, discarded, missing, pending } = Changes::of(trace, lost_work);
    if kept.union(discarded).union(missing).union(pending).is_empty() {
        return "No data changes, because every participant only reads.".into();
    }

    if !is_order(trace) {
        let fates = [
            (kept, "permanent"),
            (discarded, "discarded"),
            (missing, "missing"),
            (pending, "still undecided"),
        ];
        let fates = fates.into_iter().filter(|(who, _)| !who.is_empty());
        let parts: Vec<_> =
            fates.map(|(who, fate)| format!("{fate} at {}", group(setup, who))).collect();
        return format!("The changes are {}.", parts.join(", and "));
    }

    let workers = || setup.workers().into_iter();
    let order =
        Order(workers().map(|id| Count { done: kept.contains(id).into(), undone: 0 }).collect());
    let places: Vec<_> = workers()
        .enumerate()
        .filter(|(_, id)| pending.contains(*id))
        .map(|(place, _)| place)
        .collect();
    let state = order.state(&places);

    let names = list(&places.iter().map(|place| GOODS[*place].name).collect::<Vec<_>>());
    let s = agree(pending, "s", "");
    if pending.is_empty() {
        format!("{state}.")
    } else if state.is_empty() {
        format!("The order is stuck: the {names} stay{s} on hold until the outcome is known.")
    } else {
        format!("{state}. The {names} stay{s} on hold.")
    }
}

fn of_sagas(trace: &Trace, verdict: &Verdict) -> String {
    let is_alone = trace.setup.leaders().len() == 1;
    let is_overwritten = |saga: u8| {
        verdict.properties.iter().any(|property| {
            matches!(property.reason, Reason::Saga(SagaReason::Interference { lost_update: Some((_, other, _)), .. }) if other == saga)
        })
    };
    let of_saga = |(saga, _): (u8, ProcessId)| match (Order::of_saga(trace, saga), is_alone) {
        (Some(order), true) => order.state(&[]) + ".",
        (Some(order), false) => format!("Customer {} {}.", saga + 1, order.share()),
        (None, true) => format!("The saga {}.", steps_left(trace, saga)),
        (None, false) if is_overwritten(saga) => {
            format!("Saga {} has had one of its changes overwritten.", saga + 1)
        }
        (None, false) => format!("Saga {} {}.", saga + 1, steps_left(trace, saga)),
    };

    let mut sentences: Vec<_> = (0..).zip(trace.setup.leaders()).map(of_saga).collect();
    if !is_alone && let Some(stock) = Stock::of(trace) {
        sentences.push(format!("The stock shows {}.", stock.shown));
    }
    sentences.join(" ")
}

/// Returns the steps that remain in effect, and the first that did not take effect exactly once, as
/// a predicate.
fn steps_left(trace: &Trace, saga: u8) -> String {
    let setup = &trace.setup;
    let steps: Vec<u8> = match setup.workflow() {
        Some(workflow) => workflow.steps().iter().map(|step| step.0).collect(),
        None => (0..).zip(setup.workers()).map(|(step, _)| step).collect(),
    };
    let counts = || {
        steps.iter().map(|step| {
            (setup.step_phrase("step", *step), Count::of(trace, trace.len(), saga, *step))
        })
    };

    let kept: Vec<_> =
        counts().filter(|(_, count)| count.left() > 0).map(|(name, _)| name).collect();
    let kept = match kept.len() {
        0 => "no step".into(),
        count if count == steps.len() && count > 1 => "every step".into(),
        1..=MAX_STEPS => list(&kept),
        count => format!("{count} steps"),
    };

    let repeats = counts().filter(|(_, count)| count.left() > 1).count();
    let repeated = counts().find_map(|(name, count)| match count {
        _ if repeats > 1 => Some(format!(", and {} steps more than once", number(repeats))),
        _ if count.left() > 1 => Some(format!(", and {name} {}", times(count.left()))),
        Count { done, undone } if undone > done.max(1) => {
            Some(format!(", and has undone {name} {}", times(undone)))
        }
        _ => None,
    });
    format!("leaves {kept} in effect{}", repeated.unwrap_or_default())
}

fn of_users_store(trace: &Trace, verdict: &Verdict) -> String {
    let has_committed = |id: &ProcessId| verdict.decisions[id.index()] == Some(Decision::Commit);
    let committed: ProcessSet = trace.setup.leaders().into_iter().filter(has_committed).collect();
    let who =
        if committed.is_empty() { "no transaction".into() } else { group(&trace.setup, committed) };
    format!("The store is left with the committed work of {who}.")
}
