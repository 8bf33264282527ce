//! Finds the calls that the execution does not wait for, and the waits that nothing limits.

use std::collections::BTreeMap;

use super::{
    choices,
    resource::Pattern,
    roles::Roles,
    syntax::{Body, StateMachine, States, Task},
};
use crate::{
    TaskRole,
    names::Name,
    readings::{Doubt, Reading},
};

/// The error that ends an execution which polls until it reaches a quota. No rule matches it.
pub(crate) const HISTORY_FULL: &str = "History quota reached";
/// The words in the paths that count attempts or measure elapsed time.
const LIMITS: &str = "attempt retry retrie trie count counter limit max exceeded timeout timed expired deadline \
    elapsed remaining iteration iterator";
/// Parts of the paths and functions that read the clock.
const CLOCKS: &str = "enteredtime starttime millis";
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
    pub(super) fn new(machine: &StateMachine, roles: &Roles, reading: &Reading<'_>) -> Self {
        let context = Context { machine, roles, reading };
        let wait = |id: usize| match &machine.states[id].body {
            Body::Task(task) if context.can_hang(id, task) => Wait::Unlimited,
            Body::Task(task) if context.is_unawaited(id, task) => Wait::TooShort,
            Body::Pass { seconds } if *seconds > 0.0 && context.polls_forever(id, false) => {
                Wait::Unlimited
            }
            Body::Choice(_) if context.spins(id) => Wait::Unlimited,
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
        // This action waits, but reports the failure of the child execution as an ordinary result.
        if matters && resource.action == "startSyncExecution" {
            return choices::following(machine, id).is_none();
        }
        if !matters || !(resource.only_starts() || is_command) {
            return false;
        }
        // A loop or a callback later on may wait for the result instead.
        let follows_up = |other: usize| {
            let is_callback = |it: &Task| it.resource.pattern == Pattern::Callback;
            machine.states[other].task().is_some_and(is_callback) || !self.cycle(other).is_empty()
        };
        let waits =
            |states: States| states.into_iter().any(|it| !self.roles.is_step(it) && follows_up(it));
        let before_next_step = machine.reach([id], |other, state| {
            state.onward().filter(|_| other == id || !self.roles.is_step(other)).collect()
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

    /// Returns the states of the loops through a state that need no error.
    fn cycle(&self, id: usize) -> States {
        let machine = self.machine;
        let from = |start: usize| {
            machine.reach(machine.states[start].successors().to_vec(), |_, it| {
                it.successors().to_vec()
            })
        };
        let later = from(id);
        if later.contains(&id) {
            later.into_iter().filter(|it| from(*it).contains(&id)).collect()
        } else {
            States::new()
        }
    }

    /// Returns whether a Choice is the first of a loop that only queries, without a pause, and may never end.
    fn spins(&self, id: usize) -> bool {
        let cycle = self.cycle(id);
        let body = |id: &usize| &self.machine.states[*id].body;
        let only_polls = |id: &usize| match body(id) {
            Body::Task(_) => self.roles.role(*id) == Some(TaskRole::NoEffect),
            Body::Pass { seconds } => *seconds <= 0.0,
            body => matches!(body, Body::Choice(_)),
        };
        cycle.iter().find(|it| matches!(body(it), Body::Choice(_))) == Some(&id)
            && cycle.iter().any(|it| matches!(body(it), Body::Task(_)))
            && cycle.iter().all(only_polls)
            && self.polls_forever(id, true)
    }

    /// Returns whether a state is in a loop that neither counts nor reads the clock. A deadline ends any loop.
    fn polls_forever(&self, id: usize, is_doubtful: bool) -> bool {
        let machine = self.machine;
        let cycle = if machine.deadline.is_some() { States::new() } else { self.cycle(id) };
        let states = || cycle.iter().map(|it| &machine.states[*it]);
        let choices = || {
            states().filter_map(|it| {
                if let Body::Choice(choice) = &it.body { Some(choice) } else { None }
            })
        };
        let changes = |input: &String| {
            let is_written = |path: &String| input.contains(&**path) || path.starts_with(&**input);
            Name::mentions(input, CLOCKS) || states().flat_map(|it| &it.changes).any(is_written)
        };
        let is_limit =
            |input: &&String| Name::new(input).has(LIMITS) || Name::mentions(input, CLOCKS);
        let counts = choices().flat_map(|it| &it.inputs).filter(is_limit).any(changes);
        if cycle.is_empty() || counts {
            return false;
        }
        let polls_service = states().filter_map(|it| it.task()).any(|it| !it.resource.is_opaque());
        // A further exit may be for a limit that a function enforces.
        let exits: States = choices()
            .flat_map(|it| &it.targets)
            .copied()
            .filter(|it| !cycle.contains(it))
            .collect();
        let may_count = is_doubtful
            || polls_service
            || exits.len() > 1
            || choices().any(|it| it.compares_order);
        let doubt = Doubt::ends(machine.states[id].place())
            .because("It belongs to a loop that has no counter and no time limit of its own");
        !may_count || !self.reading.ask(doubt)
    }
}
