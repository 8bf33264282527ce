//! Describes a violation by the harm that it does, without naming its property or any step numbers.

use alloc::{format, string::String, vec::Vec};

use coordinator_engine::{
    analysis::verdict::{
        Anomaly, AtomicCommitReason as Commit, HalfDone, NonTriviality, Occurrence, Place,
        ProgramReason, Property, Reason, SagaReason as Saga, Termination,
        TransactionReason as Store, Unfinished, Verdict, failure, key,
    },
    event::Event,
    program::SetupExt,
    trace::Trace,
};
use coordinator_protocols::protocol::{
    Decision, Note, ProcessId, ProcessSet, Purpose, WorkOutcome,
};

use crate::story::{
    facts::{
        order::{Count, Harm, Order, Stock, is_undone},
        saga::service,
    },
    words::{MAX_STEPS, agree, any_of, group, list, subject},
};

/// The facts that the sentence about a violation states. Unlike its reason, they hold no steps.
#[derive(PartialEq, Eq)]
pub(crate) enum Facts {
    /// A harm in the shop, and the saga that suffers it.
    Harm(Harm, u8),
    Unfinished(Unfinished),
    /// A property's id, the processes that broke it, and those that they wronged.
    Processes(&'static str, [ProcessSet; 2]),
    /// A property's id, and the saga and the step that broke it.
    Step(&'static str, u8, u8),
}

impl Facts {
    pub(crate) fn of(trace: &Trace, verdict: &Verdict, property: &Property) -> Self {
        if let Some((harm, saga)) = harm(trace, verdict, &property.reason) {
            return Self::Harm(harm, saga);
        }
        if let Some(Termination::Never(unfinished)) = property.reason.termination() {
            return Self::Unfinished(unfinished);
        }

        let parties = match property.reason {
            Reason::Saga(
                Saga::HalfDone(HalfDone { place, .. })
                | Saga::Repeated { place, .. }
                | Saga::OutOfOrder { place, .. }
                | Saga::Unfounded { place, .. }
                | Saga::Late(place),
            ) => return Self::Step(property.id, place.saga, place.step),
            Reason::AtomicCommit(Commit::Diverged { commit, abort }) if commit.0 != abort.0 => {
                sides(trace, verdict, commit.0, abort.0)
            }
            Reason::AtomicCommit(Commit::Diverged { commit, abort })
            | Reason::Transactions(Store::Diverged { commit, abort, .. }) => {
                [commit.0, abort.0].map(ProcessSet::one)
            }
            Reason::AtomicCommit(
                Commit::CommittedWithoutVotes { process, missing: others, .. }
                | Commit::CommittedOnFalseVotes { process, unprepared: others, .. }
                | Commit::ForgottenInDoubt { process, in_doubt: others, .. },
            ) => [ProcessSet::one(process), others],
            Reason::AtomicCommit(
                Commit::Reversed { process, .. }
                | Commit::CommittedLostWork { process, .. }
                | Commit::FalseRead { process, .. }
                | Commit::WrittenInDoubt { process, .. },
            ) => [ProcessSet::one(process), ProcessSet::EMPTY],
            Reason::AtomicCommit(
                Commit::NoneDecided
                | Commit::AllDecided(_)
                | Commit::NoneReversed
                | Commit::AllVotedYes
                | Commit::NoneCommitted
                | Commit::NonTriviality(_)
                | Commit::Termination(_)
                | Commit::NoneWrittenInDoubt
                | Commit::Forgetting(_)
                | Commit::Release(_),
            )
            | Reason::Transactions(_)
            | Reason::Saga(_)
            | Reason::Program(_)
            | Reason::Anomaly(_)
            | Reason::Stated(..) => [ProcessSet::EMPTY; 2],
        };
        Self::Processes(property.id, parties)
    }
}

/// Returns one sentence for a violated property.
pub(crate) fn sentence(trace: &Trace, verdict: &Verdict, property: &Property) -> String {
    if let Some((harm, saga)) = harm(trace, verdict, &property.reason) {
        return harm.sentence(trace, saga);
    }
    plain(trace, verdict, property).unwrap_or_else(|| match property.reason {
        Reason::Program(ProgramReason::Broken { process, line, column, why, .. }) => {
            let failure = failure(trace, process, (line, column), why);
            format!("{} failed{failure}", trace.setup.display_name(process))
        }
        _ => property.why.clone(),
    })
}

/// Returns the harm that a violation does in the shop, and the saga that suffers it.
fn harm(trace: &Trace, verdict: &Verdict, reason: &Reason) -> Option<(Harm, u8)> {
    let order = |saga| Order::of_saga(trace, saga);
    let ended = |saga: u8| *verdict.decisions.get(usize::from(saga))?;
    let half_done = |saga| Some((order(saga)?.half_done(ended(saga))?, saga));
    if let Some(Termination::Never(Unfinished::Saga(saga))) = reason.termination() {
        return half_done(saga);
    }

    let Reason::Saga(reason) = *reason else { return None };
    match reason {
        Saga::Repeated { place, compensation } => {
            Some((order(place.saga)?.repetition(place.step, compensation)?, place.saga))
        }
        Saga::OutOfOrder { place, later } if is_undone(trace, place.saga, later) => {
            order(place.saga).map(|_| (Harm::WrongOrder(place.step, later), place.saga))
        }
        Saga::OutOfOrder { place, .. }
        | Saga::HalfDone(HalfDone { place, .. })
        | Saga::Unfounded { place, .. } => {
            // A saga that is still open may yet repair the damage.
            ended(place.saga).and_then(|_| half_done(place.saga))
        }
        Saga::Reversed { saga, .. } => {
            order(saga).and_then(|_| ended(saga)).map(|decision| (Harm::Reversed(decision), saga))
        }
        Saga::Late(place) if place.end_of_reservation(trace).is_none() => {
            order(place.saga).map(|_| (Harm::Late(place.step), place.saga))
        }
        Saga::Interference { dirty_read, .. } => {
            let Stock { shown, right } = Stock::of(trace)?;
            if shown != right {
                return Some((Harm::WrongStock { shown, right }, 0));
            }

            let (saga, ..) = dirty_read?;
            let is_refusal = |event: &Event| matches!(event, Event::Noted { note, .. } if *note == Note::Refused { saga, step: 0 });
            // An order that read a count above zero was refused for another reason.
            let was_sold_out = shown == 1
                && trace.events.iter().any(is_refusal)
                && trace.scenario.votes.first() == Some(&WorkOutcome::Done);
            was_sold_out.then_some((Harm::FalselySoldOut, saga))
        }
        _ => None,
    }
}

/// States a violation in the terms of its protocol, unless its property has no sentence of its own.
pub(crate) fn plain(trace: &Trace, verdict: &Verdict, property: &Property) -> Option<String> {
    match (&property.reason, property.reason.termination()) {
        (_, Some(Termination::Never(what))) => Some(unfinished(trace, what)),
        (Reason::AtomicCommit(reason), _) => of_commit(trace, verdict, *reason),
        (Reason::Transactions(reason), _) => of_store(trace, reason),
        (Reason::Saga(reason), _) => of_saga(trace, *reason),
        (Reason::Anomaly(occurrence), _) => Some(of_anomaly(trace, occurrence)),
        (Reason::Program(_) | Reason::Stated(..), _) => None,
    }
}

fn unfinished(trace: &Trace, unfinished: Unfinished) -> String {
    let setup = &trace.setup;
    let say = |who, one, many| format!("{} {}.", subject(setup, who), agree(who, one, many));
    match unfinished {
        Unfinished::Undecided(who) => {
            let verb = agree(who, "stays", "stay");
            format!(
                "The transaction cannot finish: {} {verb} undecided forever.",
                group(setup, who)
            )
        }
        Unfinished::KeepsLocks(who) => {
            say(who, "never releases its locks", "never release their locks")
        }
        Unfinished::AwaitsAcknowledgements(who) => {
            say(who, "waits forever for an acknowledgement", "wait forever for acknowledgements")
        }
        Unfinished::Saga(saga) => format!("{} never finishes.", saga_name(trace, saga)),
        Unfinished::Reserved(step) => {
            format!("The reservation of {} is never released.", step_name(trace, step))
        }
    }
}

fn of_commit(trace: &Trace, verdict: &Verdict, reason: Commit) -> Option<String> {
    let setup = &trace.setup;
    let name = |id| setup.display_name(id);
    Some(match reason {
        Commit::Diverged { commit: (one, first), abort: (other, second) } if one == other => {
            let [early, late] =
                if first < second { ["committed", "aborted"] } else { ["aborted", "committed"] };
            format!("{} {early}, but later {late}.", name(one))
        }
        Commit::Diverged { commit: (one, _), abort: (other, _) } => {
            let [committed, aborted] = sides(trace, verdict, one, other);
            format!(
                "{} committed, but {} aborted.",
                subject(setup, committed),
                group(setup, aborted)
            )
        }
        Commit::Reversed { process, .. } => format!("{} reversed its decision.", name(process)),
        Commit::CommittedWithoutVotes { process, missing, .. } => {
            format!(
                "{} committed without a YES vote from {}.",
                name(process),
                group(setup, missing)
            )
        }
        Commit::CommittedOnFalseVotes { process, unprepared, .. } => {
            format!(
                "{} committed, but {} had voted YES without preparing.",
                name(process),
                group(setup, unprepared)
            )
        }
        Commit::CommittedLostWork { process, .. } => {
            format!("{} committed, but had lost its changes in a crash.", name(process))
        }
        Commit::FalseRead { process, .. } => {
            format!("{} voted READ-ONLY, but its work was not read-only.", name(process))
        }
        Commit::WrittenInDoubt { process, .. } => {
            format!(
                "Another transaction overwrote the rows of {} while it was in doubt.",
                name(process)
            )
        }
        Commit::ForgottenInDoubt { process, step, in_doubt } => {
            forgotten(trace, process, step, in_doubt)
        }
        Commit::NonTriviality(NonTriviality::Aborted) => {
            "The transaction aborted, although nothing failed and every participant could commit."
                .into()
        }
        Commit::NonTriviality(_) => {
            "The transaction was never decided, although nothing failed.".into()
        }
        _ => return None,
    })
}

/// Describes a process that forgot its decision in a step, while others were in doubt.
fn forgotten(trace: &Trace, process: ProcessId, step: u32, in_doubt: ProcessSet) -> String {
    let setup = &trace.setup;
    let mut logged = ProcessSet::EMPTY;
    let mut still_writing = ProcessSet::EMPTY;
    for event in trace.events_until(step + 1) {
        match *event {
            Event::Wrote { process, purpose: Purpose::Decision, .. } => {
                logged.insert(process);
                still_writing.insert(process);
            }
            Event::Changed { process, .. } | Event::Crashed { process, .. } => {
                still_writing.remove(process);
            }
            _ => {}
        }
    }

    let lead = format!("{} forgot its decision, although", setup.display_name(process));
    let unlogged = in_doubt.without(logged);
    if !unlogged.is_empty() {
        if unlogged.len() > 1 {
            return format!("{lead} it had not been logged by {}.", any_of(setup, unlogged));
        }
        return format!("{lead} {} had not logged it.", group(setup, unlogged));
    }

    let reason = if in_doubt.without(still_writing).is_empty() {
        " A process decides only when its handler has written its last record."
    } else {
        ""
    };
    format!(
        "{lead} {} {} still in doubt.{reason}",
        group(setup, in_doubt),
        agree(in_doubt, "was", "were")
    )
}

/// Returns the processes that committed like `one`, and those that aborted like `other`.
fn sides(trace: &Trace, verdict: &Verdict, one: ProcessId, other: ProcessId) -> [ProcessSet; 2] {
    let setup = &trace.setup;
    // The participants hold the data, so their disagreement is the harm.
    let side = |decision, witness, opponent| {
        let agrees = |id: &ProcessId| {
            *id == witness || (*id != opponent && verdict.decisions[id.index()] == Some(decision))
        };
        let workers: ProcessSet = setup.workers().into_iter().filter(agrees).collect();
        if workers.is_empty() { ProcessSet::one(witness) } else { workers }
    };

    [side(Decision::Commit, one, other), side(Decision::Abort, other, one)]
}

fn of_store(trace: &Trace, reason: &Store) -> Option<String> {
    let name = |id: &ProcessId| trace.setup.display_name(*id);
    Some(match reason {
        Store::Diverged { transaction, commit: (one, _), abort: (other, _) } => {
            let other = if one == other { "also" } else { name(other) };
            format!("{} committed {}, but {other} aborted it.", name(one), name(transaction))
        }
        Store::Cycle(cycle) => {
            not_serialisable(trace, cycle.iter().map(|conflict| conflict.before).collect())
        }
        Store::DirtyRead { reader, key: at, writer, .. } => format!(
            "{} committed after it read a value of {} that {} had not committed.",
            name(reader),
            key(trace, *at),
            name(writer)
        ),
        _ => return None,
    })
}

fn of_anomaly(trace: &Trace, occurrence: &Occurrence) -> String {
    let Occurrence { anomaly, reader, writer, key: at, .. } = *occurrence;
    if anomaly != Anomaly::DirtyRead {
        return not_serialisable(trace, [reader, writer].into_iter().collect());
    }

    let [reader, writer] = [reader, writer].map(|id| trace.setup.display_name(id));
    format!("{reader} read a value of {} that {writer} had not committed.", key(trace, at))
}

fn not_serialisable(trace: &Trace, transactions: ProcessSet) -> String {
    let who = trace.setup.display_names(transactions);
    format!("{who} committed with a result that running them one after the other cannot give.")
}

fn of_saga(trace: &Trace, reason: Saga) -> Option<String> {
    let step = |place: Place<u32>| step_name(trace, place.step);
    Some(match reason {
        Saga::HalfDone(_) if trace.setup.workflow().is_some() => return None,
        Saga::HalfDone(HalfDone { place, decision, counts }) => {
            let end = if decision == Decision::Commit { "completed" } else { "was rolled back" };
            if decision == Decision::Abort
                && let Some(flaw) = not_undone(trace, place)
            {
                return Some(format!("{} {end}, but {flaw}.", saga_name(trace, place.saga)));
            }

            let flaw = match (decision, counts.applied, counts.compensated) {
                (_, 0, 1..) => "was undone without having taken effect",
                (_, 0, 0) => "had not taken effect",
                (Decision::Commit, _, 1..) => "was undone",
                (Decision::Abort, _, 0) => "was not undone",
                (_, 1, _) => "was undone more than once",
                _ => "ran more than once",
            };
            format!("{} {end}, but {} {flaw}.", saga_name(trace, place.saga), step(place))
        }
        Saga::Repeated { place, compensation } => repeated(trace, place, compensation),
        Saga::OutOfOrder { place, later } if !is_undone(trace, place.saga, later) => {
            let (saga, later) = (saga_name(trace, place.saga), step_name(trace, later));
            format!("{saga} undid {}, but never undid {later}.", step(place))
        }
        Saga::OutOfOrder { place, later } => {
            format!(
                "The saga undid {} too early, before it had undone {}.",
                step(place),
                step_name(trace, later)
            )
        }
        Saga::Late(place) if let Some(ended) = place.end_of_reservation(trace) => {
            format!("The saga confirmed {} after its reservation had been {ended}.", step(place))
        }
        Saga::Late(place) => format!("The saga ran {} after it had been cancelled.", step(place)),
        Saga::Reversed { saga, .. } => format!("{} changed its outcome.", saga_name(trace, saga)),
        Saga::Unfounded { place, compensation } => {
            let of = if compensation { "the compensation of " } else { "" };
            format!("The saga counted {of}{} as done, although it had not succeeded.", step(place))
        }
        Saga::Interference { lost_update: Some((writer, other, _)), .. } => {
            format!(
                "Saga {} overwrote a change by saga {} that it had not seen.",
                writer + 1,
                other + 1
            )
        }
        Saga::Interference { dirty_read: Some((reader, writer, _)), .. } => {
            format!("Saga {} read a value that saga {} could still undo.", reader + 1, writer + 1)
        }
        _ => return None,
    })
}

/// Names every step that a rollback left in place, if the step of the violation is one of them.
fn not_undone(trace: &Trace, place: Place<u32>) -> Option<String> {
    let is_left = |step: &u8| {
        let count = Count::of(trace, trace.len(), place.saga, *step);
        count.done > 0 && count.undone == 0
    };
    let steps: Vec<u8> =
        (0..).zip(trace.setup.workers()).map(|(step, _)| step).filter(is_left).collect();
    if !steps.contains(&place.step) {
        return None;
    }

    if steps.len() > MAX_STEPS {
        return Some(format!("{} steps were not undone", steps.len()));
    }
    let names: Vec<_> = steps.iter().map(|step| step_name(trace, *step)).collect();
    Some(format!("{} {} not undone", list(&names), if names.len() == 1 { "was" } else { "were" }))
}

fn repeated(trace: &Trace, Place { saga, step, .. }: Place<u32>, compensation: bool) -> String {
    let count = Count::of(trace, trace.len(), saga, step);
    let (verb, count) = if compensation { ("undid", count.undone) } else { ("ran", count.done) };
    let times = if count == 2 { "twice" } else { "more than once" };
    format!("{} {verb} {} {times}.", saga_name(trace, saga), step_name(trace, step))
}

fn saga_name(trace: &Trace, saga: u8) -> String {
    if trace.setup.leaders().len() > 1 {
        format!("Saga {}", u16::from(saga) + 1)
    } else {
        "The saga".into()
    }
}

/// Names a step after its task, or after its service if that has a name, as in `the Payment step`.
pub(crate) fn step_name(trace: &Trace, step: u8) -> String {
    let setup = &trace.setup;
    let is_unnamed = setup.workflow().is_none() && setup.step_owner(step).is_none();
    match service(trace, step) {
        Some(id) if is_unnamed && setup.story_role(id).is_some() => {
            format!("the {} step", setup.display_name(id))
        }
        _ => setup.step_phrase("step", step),
    }
}
