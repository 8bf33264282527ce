//! Classifies how a run ends, and states it in one sentence.

mod clause;
pub(super) mod design;
pub(super) mod store;
pub(super) mod violation;
mod waiters;

use alloc::{format, string::String, vec::Vec};

use coordinator_engine::{
    analysis::verdict::{
        Blocking, Bound, Monitor, Promise, Property, Ruling, Termination, Verdict, has_part,
    },
    event::Event,
    trace::{End, MessageView, Trace},
};
use coordinator_protocols::{
    protocol::{Decision, Level, ProcessId, ProcessSet, PropertyId, ProtocolFamily, WorkOutcome},
    vocabulary::paxos::PaxosMessage,
};
use serde::{Deserialize, Serialize};

use super::{
    facts::{
        events::{crashed, is_parked},
        faults::{is_cut_off, left_down},
        order,
    },
    words::{agree, group, subject},
};
use crate::compare::ModelLimit;
pub(super) use clause::{Mood, clause};
use design::DesignNarrator;
use store::{Flaw, Store, Summary};
use waiters::Waiters;

/// The sentence about a run that [stopped early](coordinator_engine::simulate::early_stop).
pub(super) const STOPPED_EARLY: &str =
    "The simulation stopped early, before a retry that makes progress.";

/// The kind of outcome of a run. If several apply, it is the first of them in this list, except that an anomaly ranks
/// just below blocking.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum Ending {
    /// A property is violated.
    Violated,
    /// A running process is in doubt and cannot decide without a repair.
    Blocked,
    /// The run was cut off or could not be analysed to its end, or a recording lacks a reply.
    Unknown,
    /// A saga was handed to an operator.
    Parked,
    /// Every participant is read-only, so no process has to decide.
    #[serde(rename = "read-only")]
    ReadOnly,
    /// A transaction or saga has no outcome.
    Undecided,
    /// Every transaction committed, or every saga completed.
    Committed,
    /// Every transaction aborted, or every saga was compensated.
    Aborted,
    /// Some transactions or sagas committed, and the others aborted.
    Mixed,
    /// A run at a level with a [`Promise`] of its own has an anomaly or is not serialisable, but keeps that promise.
    Anomaly,
    /// Every rule of a service design holds.
    Holds,
}

impl Ending {
    /// Returns the name used in JSON, such as `committed`.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Violated => "violated",
            Self::Blocked => "blocked",
            Self::Unknown => "unknown",
            Self::Parked => "parked",
            Self::ReadOnly => "read-only",
            Self::Undecided => "undecided",
            Self::Committed => "committed",
            Self::Aborted => "aborted",
            Self::Mixed => "mixed",
            Self::Anomaly => "anomaly",
            Self::Holds => "holds",
        }
    }

    /// Returns the kind of outcome of a whole run.
    pub fn of_run(trace: &Trace) -> Self {
        Self::of(trace, &Verdict::at(trace, trace.len()))
    }

    /// Returns whether every transaction or saga has an outcome, and nothing is wrong.
    pub(super) const fn is_settled(self) -> bool {
        matches!(self, Self::Committed | Self::Aborted | Self::Mixed)
    }

    /// Returns whether the run violates a property, has an anomaly or ends blocked.
    pub(super) const fn is_wrong(self) -> bool {
        matches!(self, Self::Violated | Self::Anomaly | Self::Blocked)
    }

    pub(super) fn of(trace: &Trace, verdict: &Verdict) -> Self {
        if let Some(narrator) = DesignNarrator::of(trace, &[]) {
            return narrator.ending().0;
        }

        let decisions = decisions(trace, verdict);
        let has = |decision| decisions.contains(&decision);
        match (has(Some(Decision::Commit)), has(Some(Decision::Abort))) {
            _ if verdict.violated().is_some() => Self::Violated,
            _ if !verdict.blocked.is_empty() => Self::Blocked,
            _ if Promise::of(&trace.setup).and_then(|_| Flaw::of(trace, verdict)).is_some() => {
                Self::Anomaly
            }
            _ if trace.end == End::StepLimit || verdict.blocking == Blocking::Unknown => {
                Self::Unknown
            }
            _ if trace.events.iter().any(is_parked) => Self::Parked,
            (true, true) if !has(None) => Self::Mixed,
            (true, false) if !has(None) => Self::Committed,
            (false, true) if !has(None) => Self::Aborted,
            _ if needs_no_decision(trace) => Self::ReadOnly,
            _ => Self::Undecided,
        }
    }
}

fn needs_no_decision(trace: &Trace) -> bool {
    let last = trace.snapshot(trace.len());
    trace.scenario.votes.iter().all(|vote| *vote == WorkOutcome::ReadOnly)
        && !trace.setup.ids().any(|id| has_part(trace, &last, id))
}

/// Returns the violated property that an explanation is about.
pub(super) fn violation(verdict: &Verdict) -> Option<&Property> {
    // Most saga violations also break S1, which says the least about the cause.
    let violated = verdict.properties.iter().filter(|property| property.ruling == Ruling::Violated);
    violated.min_by_key(|property| {
        (property.reason.termination().is_some(), property.key == PropertyId::AllOrNone)
    })
}

/// Removes the other violations from a verdict, if it has a violation of one of these properties.
pub(super) fn narrowed(mut verdict: Verdict, ids: &[&str]) -> Verdict {
    let is_violated = |property: &Property| property.ruling == Ruling::Violated;
    let is_asked = |property: &Property| ids.contains(&property.id);
    if verdict.properties.iter().any(|property| is_violated(property) && is_asked(property)) {
        verdict.properties.retain(|property| !is_violated(property) || is_asked(property));
    }
    verdict
}

/// Returns whether locks or reservations remain.
pub(super) fn is_held(verdict: &Verdict) -> bool {
    verdict.property(PropertyId::Release).is_some_and(|release| release.ruling != Ruling::Holds)
}

/// Returns the outcome of each transaction or saga.
pub(super) fn decisions(trace: &Trace, verdict: &Verdict) -> Vec<Option<Decision>> {
    if trace.scenario.info().family == ProtocolFamily::AtomicCommit {
        return [verdict.decisions.iter().find_map(|decision| *decision)].into();
    }
    trace.setup.leaders().into_iter().map(|id| verdict.decisions[id.index()]).collect()
}

/// Returns whether every undecided client of a store is down with an empty log, so it cannot commit.
pub(super) fn are_open_ones_lost(trace: &Trace, verdict: &Verdict) -> bool {
    let last = trace.snapshot(trace.len());
    let mut clients = last.processes.iter().zip(decisions(trace, verdict));
    Level::of(&trace.setup).is_some()
        && Ending::of(trace, verdict) == Ending::Undecided
        && clients.all(|(own, decision)| decision.is_some() || !own.up && own.log.is_empty())
}

/// Returns the last message that was lost to a partition that has not healed.
fn last_cut_off(trace: &Trace) -> Option<&MessageView> {
    let last = trace.snapshot(trace.len());
    trace
        .messages
        .iter()
        .rfind(|sent| is_cut_off(trace, sent) && !last.connected(sent.from, sent.to))
}

/// The facts that a run's headline states. Two runs have the same outcome if these are equal.
#[derive(PartialEq, Eq)]
pub(super) struct Headline {
    pub(super) ending: Ending,
    /// The outcome of each transaction or saga, unless the headline is about a harm or a wait.
    pub(super) decisions: Vec<Option<Decision>>,
    pub(super) outcome: Outcome,
}

impl Headline {
    pub(super) fn of(trace: &Trace, verdict: &Verdict) -> Self {
        let ending = Ending::of(trace, verdict);
        Self {
            ending,
            decisions: if ending.is_wrong() { Vec::new() } else { decisions(trace, verdict) },
            outcome: Outcome::of(trace, verdict, Store::of(trace, verdict).as_ref()),
        }
    }

    /// Returns the headline of a replay, which is about the violation in `original` if that recurs.
    pub(super) fn of_replay(replay: &Trace, original: &Verdict) -> Self {
        let id = violation(original).map(|property| property.id);
        let asked = Verdict::asking(replay, replay.len(), id.as_slice());
        Self::of(replay, &narrowed(asked, id.as_slice()))
    }
}

/// The subject of a run's headline.
#[derive(PartialEq, Eq)]
pub(super) enum Outcome {
    Violated(violation::Facts),
    /// A store's run has an anomaly, or else all its transactions have ended.
    Stored(Summary),
    Blocked {
        who: ProcessSet,
        has_locks: bool,
        waiters: Waiters,
    },
    /// The blocked processes wait only because of a limit of the model.
    Limited(ProcessSet, ModelLimit),
    /// The outcome is decided, but these processes have not learned it.
    Unlearned(ProcessSet),
    /// The outcome is decided, but locks or reservations remain.
    Held,
    /// A saga has not ended, and these processes are down.
    Stuck(ProcessSet),
    /// A saga has not ended, and a partition still stops its messages.
    CutOff,
    /// These leaders began ballots, one of which is not the first leader, and every database has this decision.
    Ballots {
        leaders: ProcessSet,
        is_contest: bool,
        decision: Decision,
    },
    Plain,
}

impl Outcome {
    fn of(trace: &Trace, verdict: &Verdict, store: Option<&Store<'_>>) -> Self {
        if let Some(store) = store.filter(|store| store.harm.is_some()) {
            return Self::Stored(store.summary());
        }
        if let Some(property) = violation(verdict) {
            return Self::Violated(violation::Facts::of(trace.of_groups(), verdict, property));
        }
        if let Some(outcome) = Self::of_ballots(trace, verdict) {
            return outcome;
        }

        let last = trace.of_groups().snapshot(trace.len());
        let is_unaware =
            |id: &ProcessId| has_part(trace, &last, *id) && verdict.decisions[id.index()].is_none();
        let unaware: ProcessSet = trace.setup.ids().filter(is_unaware).collect();
        let down = left_down(trace);

        match Ending::of(trace, verdict) {
            Ending::Undecided
                if is_shop_saga(trace) && verdict.decisions.iter().all(Option::is_none) =>
            {
                let cut = last_cut_off(trace).map_or(Self::Plain, |_| Self::CutOff);
                if down.is_empty() { cut } else { Self::Stuck(down) }
            }
            Ending::Blocked => {
                let who = verdict.blocked;
                let has_locks = who.into_iter().all(|id| last.processes[id.index()].status.locks);
                let blocked =
                    Self::Blocked { who, has_locks, waiters: Waiters::of(trace.of_groups(), who) };
                ModelLimit::of(trace).map_or(blocked, |limit| Self::Limited(who, limit))
            }
            Ending::Committed | Ending::Aborted if !unaware.is_empty() => Self::Unlearned(unaware),
            Ending::Committed | Ending::Aborted if is_held(verdict) => Self::Held,
            ending => match store {
                Some(store) if ending.is_settled() => Self::Stored(store.summary()),
                _ => Self::Plain,
            },
        }
    }

    fn of_ballots(trace: &Trace, verdict: &Verdict) -> Option<Self> {
        let setup = &trace.setup;
        if !setup.is_shop() || !verdict.blocked.is_empty() {
            return None;
        }
        let is_query = |message: &&MessageView| {
            matches!(setup.paxos_message(&message.name), Some(PaxosMessage::Query(_)))
        };
        let leaders: ProcessSet =
            trace.messages.iter().filter(is_query).map(|message| message.from).collect();
        let standbys = leaders.without(ProcessSet::one(setup.leaders().into_iter().next()?));

        let mut decisions = setup.workers().into_iter().map(|id| verdict.decisions[id.index()]);
        let decision = decisions.next()??;
        if decisions.any(|other| other != Some(decision)) {
            return None;
        }

        if leaders.len() > 1 && crashed(&trace.events).intersection(leaders).is_empty() {
            return Some(Self::Ballots { leaders, is_contest: true, decision });
        }

        // A standby that decides after every database has not caused the outcome.
        let events = trace.events.iter().filter(|event| event.new_decision().is_some());
        let mut deciders = events.filter_map(Event::process);
        let has_led = deciders.any(|id| standbys.contains(id))
            && deciders.any(|id| setup.workers().contains(id));

        has_led.then_some(Self::Ballots { leaders: standbys, is_contest: false, decision })
    }
}

/// Returns whether each saga of a run is an order in the shop.
fn is_shop_saga(trace: &Trace) -> bool {
    trace.scenario.info().family == ProtocolFamily::Saga && order::is_order(trace)
}

/// Returns the outcome as a sentence.
pub(super) fn sentence(trace: &Trace, verdict: &Verdict) -> String {
    if let Some(narrator) = DesignNarrator::of(trace, &[]) {
        return narrator.outcome();
    }

    let setup = &trace.of_groups().setup;
    let clause = clause(trace, verdict, Mood::Indicative);
    let store = Store::of(trace, verdict);
    let orders = agree(setup.leaders(), "order is", "orders are");
    match Outcome::of(trace, verdict, store.as_ref()) {
        Outcome::Violated(_) => violation::sentence(
            trace.of_groups(),
            verdict,
            violation(verdict).expect("it is the outcome"),
        ),
        Outcome::Stored(_) => store.expect("it is the outcome").outcome(),
        Outcome::Blocked { who, has_locks, waiters } => {
            let is = agree(who, "is", "are");
            if let Some(waiters) = waiters.clause(setup) {
                return format!("{} {is} blocked, and {waiters}.", subject(setup, who));
            }

            let locks = agree(who, ", and keeps its locks", ", and keep their locks");
            let locks = if has_locks { locks } else { "" };
            let who = group(setup, who);
            format!("The transaction cannot finish: {who} {is} blocked{locks}.")
        }
        Outcome::Limited(who, limit) => limited(trace, who, limit),
        Outcome::Unlearned(who) => {
            let (has, who) = (agree(who, "has", "have"), group(setup, who));
            format!("The {clause}, but {who} {has} not learned the outcome.")
        }
        Outcome::Stuck(down) => {
            let (is, who) = (agree(down, "is", "are"), group(setup, down));
            format!("The {orders} unfinished, and {who} {is} down.")
        }
        Outcome::CutOff => {
            let lost = last_cut_off(trace).expect("it is the outcome");
            let (from, to) = (setup.display_name(lost.from), setup.display_name(lost.to));
            format!("The {orders} unfinished, and a partition cuts {from} off from {to}.")
        }
        Outcome::Ballots { leaders, is_contest, decision } => {
            let did = if is_contest { "competed to lead" } else { "stepped in as leader" };
            let (databases, ended) =
                (group(setup, setup.workers()), trace.scenario.info().past_tense(decision));
            format!("{} {did}, and {databases} {ended}.", setup.display_names(leaders))
        }
        Outcome::Held => format!("The {clause}, but locks or reservations are still held."),
        Outcome::Plain => format!("The {clause}."),
    }
}

fn limited(trace: &Trace, who: ProcessSet, limit: ModelLimit) -> String {
    let reason = match limit {
        ModelLimit::Attempts(option) => {
            format!("has reached the limit of the option “{}”", option.name)
        }
        ModelLimit::Leaders => "has no further leader".into(),
    };
    let waits = agree(who, "waits", "wait");
    format!("{} {waits} only because this model {reason}.", subject(&trace.of_groups().setup, who))
}

/// Returns the outcome, followed by a sentence about the limit that kept the run from finishing, if any.
pub(super) fn with_limit(trace: &Trace, verdict: &Verdict, is_early: bool) -> String {
    let outcome = sentence(trace, verdict);
    if is_early {
        return format!("{outcome} {STOPPED_EARLY}");
    }
    // The run of a program is also cut off by its backlog, or by the end of its recording.
    if trace.end == End::StepLimit && trace.setup.is_built_in() {
        return format!("{outcome} The simulation has reached the limit of {} steps.", trace.len());
    }

    let Some(Bound { process, option }) = bound(verdict) else { return outcome };
    let name = trace.setup.display_name(process);
    format!("{outcome} {name} has reached the limit of the option “{}”.", option.name)
}

/// Returns the limit of an option that leaves work unfinished although every failure is repaired.
fn bound(verdict: &Verdict) -> Option<Bound> {
    // The headline of a blocked run already names a limit that is to blame.
    if !verdict.blocked.is_empty() {
        return None;
    }
    verdict.properties.iter().find_map(|property| match property.reason.termination()? {
        Termination::BoundReached { bound, .. } => Some(bound),
        _ => None,
    })
}

/// Returns whether a transaction or saga lacks an outcome, or a saga still holds a reservation.
pub(super) fn is_open(trace: &Trace, verdict: &Verdict) -> bool {
    let is_held = trace.scenario.info().family.info().has_steps && is_held(verdict);
    match Ending::of(trace, verdict) {
        Ending::Undecided | Ending::Blocked | Ending::Unknown => true,
        Ending::Violated | Ending::Anomaly => is_held || decisions(trace, verdict).contains(&None),
        ending => ending.is_settled() && is_held,
    }
}

/// Returns the index of the step that violates the explanation's property, and its id. A liveness violation has no step.
pub(super) fn violating_step(trace: &Trace, verdict: &Verdict) -> Option<(u32, &'static str)> {
    let id = violation(verdict)?.id;
    let mut monitor = Monitor::asked_at(trace, 0, &[id]);
    let bit = monitor.properties().iter().position(|(info, _)| info.id.code() == id)?;

    let is_violated = |step: &u32| {
        monitor.see_step(trace, *step);
        monitor.violated(&trace.setup) >> bit & 1 == 1
    };
    Some(((0..trace.len()).find(is_violated)?, id))
}
