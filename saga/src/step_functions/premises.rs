//! The premises about time limits and Express workflows.
//!
//! AWS's guide, under "Execution guarantees", says that an asynchronous Express execution runs at
//! least once, and a synchronous one at most once.

use coordinator_workflow::FindingKind;

use super::{
    roles::Roles,
    syntax::{Body, Deadline, StateMachine, States},
    template::EXPRESS_LIMIT,
    timing::{self, Undeclared},
};
use crate::{
    Assumptions, TaskRole,
    premise::{Premise, Premises},
};

/// Returns the premise of a workflow whose type is a placeholder.
pub(super) fn standard(line: u32) -> Premise {
    let reason = "Its type is a placeholder. After a no, it is checked as an Express workflow, \
        which ends after 300 seconds";
    let claim = "this is a Standard workflow";
    Premise::new(line, claim, "Is this always deployed as a Standard workflow?", reason)
}

/// The states during which the execution's time limit can pass.
pub(super) struct Lateness {
    pub(super) late: States,
    /// The further states that are late if tasks and waits without a declared duration are slow.
    possible: States,
    premise: Option<Premise>,
}

impl Lateness {
    pub(super) fn new(machine: &StateMachine, saved: &Assumptions, name: &str) -> Self {
        let possible = timing::late(machine, Undeclared::Longest);
        let mut premise = machine.deadline.map(in_time);
        let answer = premise.as_ref().and_then(|it| saved.answer(name, &it.question.claim));
        // A user who has accepted the defect knows that the limit can pass.
        let is_accepted = saved.acceptances(name).iter().any(|it| it.kind == FindingKind::Deadline);
        premise.take_if(|_| answer.is_none() && is_accepted);

        let is_slow = answer.map_or(is_accepted, |is_in_time| !is_in_time);
        let declared = timing::late(machine, Undeclared::Instant);
        let late = if is_slow { possible.clone() } else { declared.clone() };
        Self { late, possible: &possible - &declared, premise }
    }

    /// Adds the premises of one reading.
    pub(super) fn add(&self, machine: &StateMachine, roles: &Roles, all: &mut Premises) {
        let matters = |id: &usize| {
            roles.role(*id).is_some_and(|it| it != TaskRole::NoEffect)
                || roles.is_check(machine, *id)
        };
        if let Some(premise) = &self.premise
            && self.possible.iter().any(matters)
        {
            all.add(premise.clone());
        }

        for state in &machine.states {
            if let Body::Map(map) = &state.body
                && map.may_be_express
                && machine.onward(map.start).iter().any(matters)
                && timing::longest(machine, map.start) >= EXPRESS_LIMIT
            {
                all.add(items_in_time(state.place()));
            }
        }
    }
}

fn in_time(Deadline { line, seconds }: Deadline) -> Premise {
    let limit = if seconds.is_finite() { format!("{seconds} seconds") } else { "its limit".into() };
    Premise::new(
        line,
        &format!("the execution ends within {limit}"),
        &format!("Does the execution always end within {limit}?"),
        "No catcher can handle that limit, and some durations are not declared. To have them \
         added up, give each task a `TimeoutSeconds`",
    )
}

fn items_in_time((name, line): (&str, u32)) -> Premise {
    Premise::new(
        line,
        &format!("each item of {name} ends within 300 seconds"),
        &format!("Does each item of {name} always end within 300 seconds?"),
        "An Express item is stopped then, without running its own catchers, and its timeouts allow \
         it to take longer",
    )
    .or_else("shorten the timeouts in the item, or set its `ExecutionType` to `STANDARD`")
}

/// Returns the premise of an Express workflow, if one of its tasks is not idempotent.
pub(super) fn synchronous(machine: &StateMachine, roles: &Roles) -> Option<Premise> {
    let (_, row) = roles.rows.iter().find(|(id, row)| {
        let accumulates = machine.states[**id].task().is_some_and(|it| it.accumulation.is_some());
        row.assumption.role != TaskRole::NoEffect
            && !row.assumption.idempotent.unwrap_or(!accumulates)
    })?;
    let reason = format!(
        "An asynchronous Express execution can run twice, and {} is not idempotent",
        row.task
    );
    let text = "Is this Express workflow always started synchronously?";
    let premise = Premise::new(row.line, "the workflow is started synchronously", text, &reason);
    Some(premise.or_else("make every task idempotent, or use a Standard workflow"))
}
