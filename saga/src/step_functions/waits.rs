//! Finds the calls that the execution does not wait for, and the waits that nothing limits.

use std::collections::BTreeMap;

use super::{
    choices,
    loops::{Limit, Loop},
    resource::Pattern,
    roles::Roles,
    syntax::{Body, StateMachine, States, Task},
};
pub(super) use crate::encoding::HISTORY_FULL;
use crate::{
    TaskRole,
    readings::{Doubt, Reading},
};

/// The services whose jobs have no time limit unless their owner sets one.
const UNLIMITED_JOBS: [&str; 5] = ["states", "ecs", "batch", "eks", "elasticmapreduce"];

/// The length of the wait at a state, compared with the work that it waits for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Wait {
    Proper,
    /// The task returns before its work is done, so the work can fail unnoticed.
    TooShort,
    /// The task may never reply, or the state belongs to a loop that may never end.
    Unlimited,
}

/// The wait at each state.
pub(super) struct Waits(BTreeMap<usize, Wait>);

impl Waits {
    pub(super) fn new(
        machine: &StateMachine,
        loops: &[Loop],
        roles: &Roles,
        reading: &Reading<'_>,
    ) -> Self {
        let context = Context { machine, loops, roles, reading };
        let endless: States = loops.iter().filter_map(|it| context.endless(it)).collect();
        let wait = |id: usize| match &machine.states[id].body {
            Body::Task(task) if context.can_hang(id, task) => Wait::Unlimited,
            Body::Task(task) if context.is_unawaited(id, task) => Wait::TooShort,
            _ if endless.contains(&id) => Wait::Unlimited,
            _ => Wait::Proper,
        };
        Self((0..machine.states.len()).map(|id| (id, wait(id))).collect())
    }

    pub(super) fn of(&self, id: usize) -> Wait {
        self.0[&id]
    }
}

struct Context<'a> {
    machine: &'a StateMachine,
    loops: &'a [Loop],
    roles: &'a Roles,
    reading: &'a Reading<'a>,
}

impl Context<'_> {
    fn can_hang(&self, id: usize, task: &Task) -> bool {
        // A person who has taken over may take any time.
        if task.timeout.is_some()
            || task.has_heartbeat
            || self.roles.role(id) == Some(TaskRole::Handover)
        {
            return false;
        }
        match task.resource.pattern {
            Pattern::Response => false,
            Pattern::Callback => true,
            Pattern::Job => {
                let doubt = Doubt::ends(self.machine.states[id].place())
                    .because("It waits for a job, and has no `TimeoutSeconds`");
                UNLIMITED_JOBS.contains(&&*task.resource.service) && !self.reading.ask(doubt)
            }
        }
    }

    fn is_unawaited(&self, id: usize, task: &Task) -> bool {
        let (machine, resource) = (self.machine, &task.resource);
        let is_command = resource.is_message()
            && resource.pattern == Pattern::Response
            && self.roles.is_step(id);
        let matters = matches!(
            self.roles.role(id),
            Some(TaskRole::Step | TaskRole::Pivot | TaskRole::Compensation)
        );

        if matters && resource.fails_in_reply() && choices::following(machine, id).is_none() {
            return true;
        }
        if !matters || !(resource.only_starts() || is_command) {
            return false;
        }

        // A loop or a callback later on may wait for the result instead.
        let follows_up = |other: usize| {
            let is_callback = |it: &Task| it.resource.pattern == Pattern::Callback;
            machine.states[other].task().is_some_and(is_callback)
                || self.loops.iter().any(|it| it.states.contains(&other))
        };
        let waits =
            |states: States| states.into_iter().any(|it| !self.roles.is_step(it) && follows_up(it));
        let before_next_step = machine.reach([id], |other, state| {
            let is_next_step = other != id && self.roles.is_step(other);
            if is_next_step { Vec::new() } else { state.onward().collect() }
        });
        if waits(before_next_step) {
            return false;
        }

        let doubt = Doubt::can_fail_later(machine.states[id].place());
        if is_command {
            self.reading
                .ask(doubt.because("It sends a message, and the saga does not wait for a reply"))
        } else {
            let reason = "It only starts its work, and the next wait comes after another step";
            !waits(machine.onward(id)) || self.reading.ask(doubt.because(reason))
        }
    }

    /// Returns the state that stands for a loop which may never end: its first Wait state, or else
    /// the first Choice of a loop that only queries.
    fn endless(&self, Loop { states, limit }: &Loop) -> Option<usize> {
        let body = |id: &usize| &self.machine.states[*id].body;
        let only_polls = |id: &usize| match body(id) {
            Body::Task(_) => self.roles.role(*id) == Some(TaskRole::NoEffect),
            body => matches!(body, Body::Choice(_) | Body::Pass { .. }),
        };
        let spins = states.iter().any(|it| matches!(body(it), Body::Task(_)))
            && states.iter().all(only_polls);
        let pause =
            states.iter().find(|it| matches!(body(it), Body::Pass { seconds } if *seconds > 0.0));
        let id = *pause
            .or_else(|| states.iter().find(|it| spins && matches!(body(it), Body::Choice(_))))?;

        let doubt = Doubt::ends(self.machine.states[id].place()).because(
            "It belongs to a loop that has no working counter and no time limit of its own",
        );
        match limit {
            Limit::Present => None,
            Limit::Absent if pause.is_some() => Some(id),
            Limit::Absent | Limit::Unknown => (!self.reading.ask(doubt)).then_some(id),
        }
    }
}
