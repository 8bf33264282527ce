//! Exposes a Lab program's declarations to property checks and searches. Built-in protocols use
//! default values.

use alloc::vec::Vec;

use coordinator_lab as lab;
use coordinator_workflow::{Task, Workflow};

use super::{ROLES, decision_of, role_of, vote_of};
use crate::{
    num::bounded,
    protocol::{Assumption, Decision, Note, ProcessId, Program, Role, Setup, WorkOutcome},
};

/// The queries that need the Lab's evaluator. They are called through pointers, so that a page that
/// plays no Lab source does not link the evaluator.
pub(super) struct Queries {
    last_resource: fn(&lab::Program, &lab::Context) -> Option<u8>,
    attempt_horizon: fn(&lab::Program, u8, u8) -> u8,
}

impl Queries {
    pub(super) const ALL: Self = Self {
        last_resource: lab::Program::last_resource,
        attempt_horizon: lab::Program::attempt_horizon,
    };
}

/// For each timer, the attempt from which all later attempts behave alike.
#[derive(Clone, Debug)]
pub(crate) struct AttemptHorizons(Vec<u8>);

impl AttemptHorizons {
    /// Returns the horizon of a timer. Built-in protocols distinguish only the first attempt from
    /// the others.
    pub(crate) fn of(&self, timer: u8) -> u8 {
        self.0.get(usize::from(timer)).copied().unwrap_or(1)
    }

    /// Returns the greatest horizon of any timer.
    pub(crate) fn greatest(&self) -> u8 {
        self.0.iter().copied().max().unwrap_or(1)
    }
}

impl Program {
    /// Returns the assumptions that the program declares, in its source or in its greeting.
    pub fn assumptions(&self) -> Vec<Assumption> {
        if let Some(external) = self.external() {
            return external.declarations.assumptions.clone();
        }
        let known = [
            (lab::Assumption::ReliableNetwork, Assumption::ReliableNetwork),
            (lab::Assumption::NoCrashes, Assumption::NoCrashes),
        ];
        known.into_iter().filter(|it| self.checked().assumes(it.0)).map(|it| it.1).collect()
    }

    /// Returns the steps that the program declares retriable. Bit `n` stands for step `n`.
    pub(crate) fn retriable_steps(&self) -> u64 {
        let of_kit = self.external().map(|it| it.declarations.retriable_steps);
        of_kit.unwrap_or_else(|| self.checked().retriable_steps())
    }
}

impl Setup {
    /// Returns the context in which a process runs a Lab source.
    pub(crate) fn lab_context(&self, me: ProcessId) -> lab::Context {
        ROLES.into_iter().fold(lab::Context::new(me.0), |context, role| {
            context.play(role, lab::Processes(self.with_role(role_of(role)).bits()))
        })
    }

    /// Returns the conditions of a Lab source that the number of participants alone decides, each
    /// with the nearest number that reverses it.
    pub fn size_conditions(&self, reached: &lab::Reached) -> Vec<(lab::Span, u8)> {
        let Some(program) = self.program.as_ref().filter(|program| program.is_lab()) else {
            return Vec::new();
        };
        let context = |size| {
            Self { processes: program.lab_processes(size), ..self.clone() }
                .lab_context(ProcessId(0))
        };
        let (_, greatest) = program.info().participants;
        program.checked().size_conditions(reached, self.participants, greatest, &context)
    }

    /// Returns the workflow that the processes run, if any.
    pub(crate) fn workflow(&self) -> Option<&Workflow> {
        self.program.as_ref()?.workflow()
    }

    /// Returns the task of a workflow that notes and local work call by this step number.
    pub(crate) fn task(&self, step: u8) -> Option<&Task> {
        self.workflow()?.definition().tasks.get(usize::from(step))
    }

    pub(crate) fn attempt_horizons(&self) -> AttemptHorizons {
        let Some(program) = &self.program else { return AttemptHorizons(Vec::new()) };
        let (source, processes) = (program.checked(), bounded(self.processes.len()));
        let horizon = |timer| (program.queries().attempt_horizon)(source, timer, processes);
        AttemptHorizons((0..bounded(source.timers().len())).map(horizon).collect())
    }

    /// Returns the number of requests to a program in another language that have got no reply.
    pub(crate) fn misses(&self) -> u32 {
        self.program.as_ref().map_or(0, Program::misses)
    }

    /// Returns whether a participant may commit in place of voting.
    pub(crate) fn is_last_resource(&self, id: ProcessId) -> bool {
        self.program.as_ref().is_some_and(|program| {
            (program.queries().last_resource)(program.checked(), &self.lab_context(id))
                == Some(id.0)
        })
    }

    /// Returns the names of the messages that a program declares as votes, with their votes.
    pub(crate) fn votes(&self) -> impl Iterator<Item = (&str, WorkOutcome)> {
        let program = self.program.as_ref();
        let of_kit = program.and_then(Program::external).map(|it| it.declarations.votes());
        let of_lab = program.filter(|it| it.is_lab()).map(|it| it.checked().messages());
        let of_lab = of_lab.into_iter().flatten();
        let of_lab = of_lab.filter_map(|message| Some((&*message.name, vote_of(message.vote?))));
        of_kit.into_iter().flatten().chain(of_lab)
    }

    /// Returns whether two steps are declared independent, so that they may be compensated in
    /// either order.
    pub(crate) fn are_independent(&self, one: u8, other: u8) -> bool {
        self.program.as_ref().is_some_and(|it| it.checked().are_independent(one, other))
    }

    /// Returns whether a step is declared to have no effect.
    pub(crate) fn is_read_only(&self, step: u8) -> bool {
        self.program.as_ref().is_some_and(|it| it.checked().is_read_only(step))
    }

    /// Returns whether a process can be waiting for acknowledgements in the named state.
    pub(crate) fn may_keep_decision(&self, id: ProcessId, state: &str) -> bool {
        let Some(program) = &self.program else { return true };
        let own = self.processes[id.index()].role;
        match program.external() {
            Some(external) => external.declarations.entry_notes(own, state).contains(&Note::Keeps),
            None => lab_role(own).is_some_and(|role| program.checked().keeps(role, state)),
        }
    }

    /// Returns whether a program declares the named state of a process as `parked`.
    pub(crate) fn is_parked(&self, id: ProcessId, state: &str) -> bool {
        let Some(program) = &self.program else { return false };
        let own = self.processes[id.index()].role;
        match program.external() {
            Some(external) => {
                external.declarations.entry_notes(own, state).contains(&Note::Parked { saga: 0 })
            }
            None => lab_role(own).is_some_and(|role| program.checked().is_parked(role, state)),
        }
    }

    /// Returns the outcome that a program's process `presumes` in the named state.
    pub(crate) fn presumption(&self, id: ProcessId, state: &str) -> Option<Decision> {
        let (program, own) = (self.program.as_ref()?, self.processes[id.index()].role);
        let Some(external) = program.external() else {
            return program.checked().presumption(lab_role(own)?, state).map(decision_of);
        };
        external.declarations.entry_notes(own, state).iter().rev().find_map(|note| match note {
            Note::Forgot { presumption } => Some(*presumption),
            _ => None,
        })
    }

    /// Returns whether the processes run a program in which no state `keeps` or `presumes`.
    pub(crate) fn declares_no_forgetting(&self) -> bool {
        let Some(program) = &self.program else { return false };
        let is_plain =
            |id, state| !self.may_keep_decision(id, state) && self.presumption(id, state).is_none();
        self.ids().all(|id| {
            let states = program.role_states(self.processes[id.index()].role);
            states.is_some_and(|states| states.into_iter().all(|state| is_plain(id, state)))
        })
    }
}

fn lab_role(role: Role) -> Option<lab::Role> {
    ROLES.into_iter().find(|candidate| role_of(*candidate) == role)
}
