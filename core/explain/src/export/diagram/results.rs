//! Describes how a run ends for each process, such as "committed" or "never shipped".

use alloc::{format, string::String, vec::Vec};

use coordinator_engine::{
    analysis::{
        consequences,
        saga_progress::{self, Backward, Forward, Row, SagaProgress, SagaState},
        verdict::{Verdict, has_part},
    },
    program::SetupExt,
    trace::{End, Trace},
};
use coordinator_protocols::protocol::{Decision, ProcessId, ProtocolFamily, Role};

use super::lanes::in_lanes;
use crate::export::design;

/// The meaning of a colour, in ascending order of importance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Tone {
    Neutral,
    Committed,
    Waiting,
    Wrong,
}

impl Tone {
    pub(super) const fn class(self) -> &'static str {
        match self {
            Self::Neutral => "aborted",
            Self::Committed => "committed",
            Self::Waiting => "blocked",
            Self::Wrong => "wrong",
        }
    }
}

/// Returns the result of each lane. A process that only relays or stores messages has none.
pub(super) fn of(trace: &Trace) -> Vec<Option<(Tone, String)>> {
    let (info, setup, end) = (trace.scenario.info(), &trace.setup, trace.len());
    let (verdict, last) = (Verdict::at(trace, end), trace.snapshot(end));
    let (harm, sagas) = (consequences::at(trace, end, &verdict), saga_progress::at(trace, end));
    let is_split = info.family == ProtocolFamily::AtomicCommit
        && [Decision::Commit, Decision::Abort]
            .iter()
            .all(|it| verdict.decisions.contains(&Some(*it)));

    // An orchestrator that is down and has an empty log would not resume its saga even after a
    // restart.
    let is_forgotten = |saga: &SagaProgress| {
        let (leader, view) = (saga.leader.index(), &last.processes[saga.leader.index()]);
        setup.processes[leader].role == Role::Orchestrator && !view.up && view.log.is_empty()
    };

    let leadership = trace.leadership(end);
    let result = |own: ProcessId| {
        let (id, view) = (setup.group_of(own), &last.processes[own.index()]);
        // The result of a group belongs to its latest leader.
        if setup.is_replicated() && leadership.leader_of(id) != Some(own) {
            return (!view.up).then(|| (Tone::Neutral, "down".into()));
        }
        if trace.design_run().is_some() {
            let down = (!view.up).then(|| (Tone::Neutral, "down".into()));
            return design::harm(trace, id).map(|it| (Tone::Wrong, it)).or(down);
        }
        if let Some(harm) = harm.iter().find(|it| it.process == id) {
            return Some((Tone::Wrong, harm.text.clone()));
        }

        let steps = sagas.iter().flat_map(|saga| {
            let rows = saga.rows.iter().filter(|row| row.service == id);
            rows.map(|row| step(trace, saga, row, is_forgotten(saga)))
        });
        let decision = verdict.decisions[id.index()].map(|it| (it, info.past_tense(it)));
        let known = match (joined(steps.collect()), decision) {
            (Some(steps), _) => Some(steps),
            _ if verdict.blocked.contains(id) => Some((Tone::Waiting, "blocked".into())),
            (_, Some((_, word))) if is_split => Some((Tone::Wrong, format!("split: {word}"))),
            _ if view.in_doubt() => Some((Tone::Waiting, "in doubt".into())),
            (_, Some((Decision::Commit, word))) => Some((Tone::Committed, word.into())),
            (_, Some((Decision::Abort, word))) => Some((Tone::Neutral, word.into())),
            _ if !view.up => return Some((Tone::Neutral, "down".into())),
            _ if sagas.iter().any(|it| it.leader == id && it.state == SagaState::Parked) => {
                Some((Tone::Waiting, "parked".into()))
            }
            _ => has_part(trace, &last, own).then(|| (Tone::Neutral, info.ended().open.into())),
        };

        known.map(|(tone, text)| (tone, if view.up { text } else { text + ", down" }))
    };
    in_lanes(setup).into_iter().map(result).collect()
}

/// Describes the effect of one step of a saga.
fn step(trace: &Trace, saga: &SagaProgress, row: &Row, is_forgotten: bool) -> (Tone, String) {
    let (done, undone) =
        trace.setup.story_role(row.service).map_or(("done", "undone"), |it| it.verbs);
    let object = match done {
        "reserved" => "stock ",
        "charged" => "$30 ",
        _ => "",
    };

    let is_applied = |row: &Row| matches!(row.forward, Forward::Done(_));
    let is_undoing = saga
        .rows
        .iter()
        .any(|it| it.forward == Forward::Refused || it.backward != Backward::Waiting);
    let is_open = !matches!(saga.state, SagaState::Ended(_));
    let is_half_done = is_open && saga.rows.iter().any(is_applied);
    let is_lost = is_half_done && is_forgotten && trace.end != End::StepLimit;

    match (row.forward, row.backward) {
        (Forward::Done(_), Backward::Done(_)) => (Tone::Neutral, format!("{object}{undone}")),
        (Forward::Done(_), _) if is_undoing && is_lost => (Tone::Wrong, format!("never {undone}")),
        (Forward::Done(_), _) if is_undoing && is_open => {
            (Tone::Waiting, format!("not {undone} yet"))
        }
        (Forward::Done(_), _) => (Tone::Committed, format!("{object}{done}")),
        (Forward::Refused, _) => (Tone::Neutral, "refused".into()),
        // A workflow may skip a step by design.
        _ if is_undoing || !is_half_done || trace.setup.workflow().is_some() => {
            (Tone::Neutral, format!("not {done}"))
        }
        _ if is_lost => (Tone::Wrong, format!("never {done}")),
        _ => (Tone::Waiting, format!("not {done} yet")),
    }
}

/// Combines the results of a service that has several steps or serves several sagas.
fn joined(steps: Vec<(Tone, String)>) -> Option<(Tone, String)> {
    let tone = steps.iter().map(|it| it.0).max()?;
    let mut counted: Vec<(String, u32)> = Vec::new();
    // Steps that left no effect matter only if no step did.
    for (_, text) in steps.into_iter().filter(|it| it.0 > Tone::Neutral || tone == Tone::Neutral) {
        match counted.iter_mut().find(|it| it.0 == text) {
            Some((_, count)) => *count += 1,
            None => counted.push((text, 1)),
        }
    }

    let text = |(text, count)| if count > 1 { format!("{text} ×{count}") } else { text };
    Some((tone, counted.into_iter().map(text).collect::<Vec<_>>().join(", ")))
}
