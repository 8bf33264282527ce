//! Finds the order in which the statements of a store's run ran, and replays them at another level
//! or in another order.

use alloc::vec::Vec;

use coordinator_protocols::protocol::{Level, Note, Phase, ProcessId, ProcessSet, WorkOutcome};

use super::{Edited, anchored, edited, order::Order, played, step_of};
use crate::{
    event::{Event, MessageId},
    program::Workload,
    registry::ProtocolId,
    scenario::{Draft, Fault, Intervention, MAX_TICK, Notes, Scenario, Trigger},
    trace::{Fate, Trace},
};

/// A statement that has begun.
struct Statement {
    client: ProcessId,
    /// The first message.
    message: MessageId,
    /// The step that sent that message.
    step: u32,
    /// The state of the order before that step.
    before: Order,
    is_commit: bool,
}

/// Returns the statements of a run, in the order in which they began.
fn statements(trace: &Trace) -> Vec<Statement> {
    let setup = &trace.setup;
    let mut order = Order::of(setup).unwrap_or_else(|| Order::new(&setup.script, &[]));

    let mut found = Vec::new();
    for step in 0..trace.len() {
        let before = order.clone();
        if let Some(message) = order.observe(trace, step) {
            let client = trace.messages[message.index()].from;
            let is_commit = !order.turns.contains(&client.0);
            found.push(Statement { client, message, step, before, is_commit });
        }
    }
    found
}

impl Statement {
    /// Returns the step in which the statement took effect or began to wait, or else the step that
    /// began it.
    fn ran_in(&self, trace: &Trace) -> u32 {
        let first = &trace.messages[self.message.index()];
        let is_arrival = |event: &Event| match event {
            Event::Noted { note: Note::Ended { transaction, .. }, .. } => {
                self.is_commit && *transaction == self.client.0
            }
            // A lost request is sent again under the same name.
            Event::Received { message, .. } if !self.is_commit && *message >= self.message => {
                let received = &trace.messages[message.index()];
                (received.from, received.to, &received.name) == (first.from, first.to, &first.name)
            }
            _ => false,
        };

        let mut later = self.step..trace.len();
        later.find(|step| trace.events_of(*step).iter().any(is_arrival)).unwrap_or(self.step)
    }
}

/// Returns the transaction of each statement of a store's run, counted from 0, in the order in
/// which they ran.
///
/// A read or a write runs when its first request arrives, even if it then waits. A commit runs when
/// the transaction first ends at a shard. Statements that never began are omitted.
fn statement_order(trace: &Trace) -> Vec<u8> {
    let mut all = statements(trace);
    all.sort_by_cached_key(|statement| statement.ran_in(trace));
    all.iter().map(|statement| statement.client.0).collect()
}

/// Returns a scenario in which the statements of a run keep their order at any level, or `None`
/// unless the run is one of a built-in store.
///
/// That is the run's own scenario if it requests an order and no intervention overrides the
/// scheduler. Otherwise the order in which they ran replaces the interventions that only reorder
/// events.
pub fn in_order(trace: &Trace) -> Option<Scenario> {
    Level::of(&trace.setup)?;

    let is_reordering = |intervention: &Intervention| {
        matches!(intervention.fault, Fault::Deliver(_) | Fault::Advance(_) | Fault::Finish(_))
    };
    let is_ordered = Order::of(&trace.setup).is_some();
    if is_ordered && !trace.scenario.interventions.iter().any(is_reordering) {
        return Some(trace.scenario.clone());
    }

    let mut draft = anchored(&trace.scenario).draft();
    draft.interventions.retain(|intervention| {
        !is_reordering(intervention) && !only_delays_a_statement(trace, intervention)
    });
    draft.notes = Notes::default();

    let order = Order::new(&trace.setup.script, &statement_order(trace));
    let scenario = with_order(draft, &order.turns)?;
    with_timely_repairs(scenario.draft(), trace).build().ok()
}

/// Returns a scenario without its order of statements.
pub(crate) fn without_order(scenario: &Scenario) -> Scenario {
    if Order::of(&scenario.setup()).is_some()
        && let Some(unordered) = with_order(scenario.draft(), &[])
    {
        return unordered;
    }
    scenario.clone()
}

/// Returns whether an intervention delays a request or its reply, but not for so long that its
/// client times out.
fn only_delays_a_statement(trace: &Trace, intervention: &Intervention) -> bool {
    let Fault::Delay { message, .. } = intervention.fault else { return false };
    let Some(message) = trace.message(message).map(|id| &trace.messages[id.index()]) else {
        return false;
    };
    let Fate::Received(arrival) = message.fate else { return false };

    let client = message.from.min(message.to);
    let mut meanwhile = (message.sent_in..arrival).flat_map(|step| trace.events_of(step));
    message.phase == Phase::Forward
        && !meanwhile
            .any(|event| matches!(event, Event::TimedOut { process, .. } if *process == client))
}

fn with_order(draft: Draft, order: &[u8]) -> Option<Scenario> {
    let workload = Workload::of(&draft.setup())?.with_order(order).ok()?;
    draft.with_workload(workload).ok()?.build().ok()
}

/// Moves each repair whose tick now precedes its fault, or that no longer happens, so that the fault
/// lasts as long as in the `original` run.
pub fn with_timely_repairs(mut draft: Draft, original: &Trace) -> Draft {
    for place in 0..draft.interventions.len() {
        let fault @ (Fault::Recover(_) | Fault::Heal) = draft.interventions[place].fault else {
            continue;
        };
        let Ok(replay) = draft.clone().build().map(|scenario| played(&scenario)) else { break };

        let earlier = draft.interventions[..place].iter().filter(|own| own.fault == fault).count();
        let originals = original.scenario.interventions.iter().enumerate();
        let origin = originals.filter(|(_, own)| own.fault == fault).nth(earlier);
        let step = origin.and_then(|(origin, _)| step_of(original, origin));
        let (tick, is_missed) = match (step, &draft.interventions[place].trigger) {
            (Some(step), _) if step_of(&replay, place).is_none() => (original.at(step + 1).0, true),
            (_, Trigger::Tick(tick)) => (*tick, false),
            _ => continue,
        };

        let before = fault_ticks(original, fault);
        if let Some(nth) = before.iter().rposition(|at| *at <= tick)
            && let Some(now) = fault_ticks(&replay, fault).get(nth)
            && (is_missed || *now >= tick)
        {
            let later = now.saturating_add((tick - before[nth]).max(1));
            draft.interventions[place].trigger = Trigger::Tick(later.min(MAX_TICK));
        }
    }
    draft
}

/// Returns the tick of each step with a fault that `repair` would undo.
fn fault_ticks(trace: &Trace, repair: Fault) -> Vec<u32> {
    let is_repaired = |event: &Event| match (event, repair) {
        (Event::Crashed { process, .. }, Fault::Recover(other)) => *process == other,
        (Event::Cut { .. }, Fault::Heal) => true,
        _ => false,
    };
    let steps = (0..trace.len()).filter(|step| trace.events_of(*step).iter().any(is_repaired));
    steps.map(|step| trace.at(step + 1).0).collect()
}

/// Converts a run to another isolation level. Returns `None` unless the run is one of a built-in
/// store.
///
/// The script, the votes, the [order](in_order) and the faults that apply at that level are kept.
/// The author's title and notes are dropped, because they describe the original run. At the run's
/// own level nothing changes.
pub fn at_level(trace: &Trace, level: Level) -> Option<Edited> {
    if Level::of(&trace.setup)? == level {
        return Some(Edited { draft: trace.scenario.draft(), left_out: Vec::new() });
    }

    let (protocol, variant) = ProtocolId::variant(level.variant())?;
    let ordered = in_order(trace)?;
    let options = protocol.info().options_of(variant);
    let Edited { draft, left_out } = edited(&ordered, |draft| {
        draft.protocol = protocol;
        draft.options = options;
        draft.notes = Notes::default();
    });
    Some(Edited { draft: with_timely_repairs(draft, &played(&ordered)), left_out })
}

/// Converts a run of a built-in store to one shard, with the same [order](in_order) of statements.
/// Returns `None` if it already has one shard, or if one of its faults needs another.
pub fn on_one_shard(trace: &Trace) -> Option<Scenario> {
    if trace.setup.participants <= 1 {
        return None;
    }

    let ordered = in_order(trace)?;
    let Edited { draft, left_out } = edited(&ordered, |draft| {
        draft.votes = [WorkOutcome::Done].into();
        draft.notes = Notes::default();
    });
    if left_out.is_empty() { draft.build().ok() } else { None }
}

/// The points in a run at which a statement begins, where another client could run instead.
pub struct Turns {
    /// The run with an explicit order.
    ordered: Trace,
    /// The statements of that run.
    statements: Vec<Statement>,
    /// The step that began each statement of the original run.
    begun: Vec<u32>,
}

/// A run in which a chosen client has a turn.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Turn {
    /// The scenario of the run.
    pub scenario: Scenario,
    /// The cursor just before the client's statement begins.
    pub from: u32,
    /// The cursor just before the following statement begins, or else the end of the run.
    pub to: u32,
}

impl Turns {
    /// Finds the turns of a run. Returns `None` unless the run is one of a built-in store.
    pub fn of(trace: &Trace) -> Option<Self> {
        let ordered = played(&in_order(trace)?);
        let begun = statements(trace).iter().map(|statement| statement.step).collect();
        Some(Self { statements: statements(&ordered), ordered, begun })
    }

    fn place(&self, cursor: u32) -> usize {
        self.begun.partition_point(|step| *step < cursor)
    }

    /// Returns the clients that could run the first statement that has not begun at a cursor.
    pub fn clients_at(&self, cursor: u32) -> ProcessSet {
        let Some(Statement { before, .. }) = self.statements.get(self.place(cursor)) else {
            return ProcessSet::EMPTY;
        };
        before.ready.into_iter().filter(|client| before.can_run(*client)).collect()
    }

    /// Returns the run in which `client` runs that statement, or `None` if it is not among
    /// [`Self::clients_at`]. The other statements keep their order.
    pub fn given_to(&self, client: ProcessId, cursor: u32) -> Option<Turn> {
        let place = self.place(cursor);
        let usual = self.statements.get(place)?;
        if !usual.before.can_run(client) {
            return None;
        }

        let mut scenario = self.ordered.scenario.clone();
        if usual.client != client {
            let mut rest = usual.before.clone();
            rest.take_turn(client);
            let earlier = self.statements[..place].iter().map(|statement| statement.client.0);
            let order: Vec<u8> = earlier.chain([client.0]).chain(rest.turns).collect();
            let draft = Draft { notes: Notes::default(), ..anchored(&scenario).draft() };
            scenario = with_order(draft, &order)?;
        }

        let trace = played(&scenario);
        let statements = statements(&trace);
        let start =
            |place: usize| statements.get(place).map_or(trace.len(), |statement| statement.step);
        Some(Turn { from: start(place), to: start(place + 1), scenario })
    }
}

#[cfg(test)]
mod tests;
