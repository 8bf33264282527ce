//! The methods of a [`Setup`] that read the user's program. For a built-in protocol, they return defaults.

use alloc::{format, string::String, vec::Vec};
use core::any::Any;

use coordinator_design::Design;
use coordinator_lab as lab;
use coordinator_protocols::{
    num::bounded,
    protocol::{Decision, Note, ProcessId, Protocol, Role, Setup, WorkOutcome},
    two_phase::replicated::Replicated,
};
use coordinator_workflow::{Task, Workflow};

use super::{
    Program, RunKind, Workload, decision_of,
    lab_source::{ROLES, lab_processes, role_of},
    script::Stored,
    vote_of,
};

/// For each timer, the attempt from which all later attempts behave alike.
#[derive(Clone, Debug)]
pub struct AttemptHorizons(Vec<u8>);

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

/// The methods of a [`Setup`] that look inside the user's program.
pub trait SetupExt {
    /// Returns the setup itself.
    fn as_setup(&self) -> &Setup;

    /// Returns the user's code that the processes run, if any.
    fn program(&self) -> Option<&Program> {
        let program: &dyn Any = self.as_setup().program.as_deref()?;
        program.downcast_ref()
    }

    /// Returns the kind of the run.
    fn kind(&self) -> RunKind<'_> {
        RunKind::of(self.program(), self.as_setup().is_custom())
    }

    /// Returns whether the protocol is a user's code: a program in any language, or a custom
    /// protocol.
    fn has_source(&self) -> bool {
        self.kind().has_source()
    }

    /// Returns the Lab program that the processes run, if any.
    fn lab(&self) -> Option<&lab::Program> {
        self.program()?.lab()
    }

    /// Returns the workflow that the processes run, if any.
    fn workflow(&self) -> Option<&Workflow> {
        self.program()?.workflow()
    }

    /// Returns the service design that the processes run, if any.
    fn design(&self) -> Option<&Design> {
        self.program()?.design()
    }

    /// Returns the script with values that the scenario carries. Unlike [`Workload::of`], it
    /// derives none.
    fn workload(&self) -> Option<&Workload> {
        Some(&Stored::of(self.as_setup().values.as_deref()?).workload)
    }

    /// Returns whether a message stays on one machine. Even a design's message to its own role
    /// crosses the network.
    fn is_local(&self, from: ProcessId, to: ProcessId) -> bool {
        self.as_setup().share_host(from, to) && self.design().is_none()
    }

    /// Returns the context in which a process runs a Lab source.
    fn lab_context(&self, me: ProcessId) -> lab::Context {
        ROLES.into_iter().fold(lab::Context::new(me.0), |context, role| {
            context.play(role, lab::Processes(self.as_setup().with_role(role_of(role)).bits()))
        })
    }

    /// Returns the conditions of a Lab source that the number of participants alone decides, each
    /// with the nearest number that reverses it.
    fn size_conditions(&self, reached: &lab::Reached) -> Vec<(lab::Span, u8)> {
        let (setup, Some((program, source))) = (self.as_setup(), self.program().zip(self.lab()))
        else {
            return Vec::new();
        };
        let context = |size| {
            Setup { processes: lab_processes(source, size), ..setup.clone() }
                .lab_context(ProcessId(0))
        };
        let (_, greatest) = program.info().participants;
        source.size_conditions(reached, setup.participants, greatest, &context)
    }

    /// Returns the task of a workflow that notes and local work call by this step number.
    fn task(&self, step: u8) -> Option<&Task> {
        self.workflow()?.definition().tasks.get(usize::from(step))
    }

    /// Returns the name of a workflow's step, or else `noun` and the number of the step.
    fn step_label(&self, noun: &str, step: u8) -> String {
        // A program's own messages count steps from 0, as in `DO(0)`.
        let number = u16::from(step) + u16::from(!self.program().is_some_and(Program::is_external));
        self.task(step).map_or_else(|| format!("{noun} {number}"), |task| task.name.clone())
    }

    /// Returns the service after which a report names a step of a user's saga. A number could be
    /// taken for a step of the run, or for the number in a message such as `DO(0)`.
    fn step_owner(&self, step: u8) -> Option<&str> {
        let setup = self.as_setup();
        let service = setup.workers().into_iter().nth(step.into())?;
        let is_code = matches!(self.kind(), RunKind::Lab(_) | RunKind::External(_));
        is_code.then(|| setup.display_name(service))
    }

    /// Names a step of a saga after its [owner](Self::step_owner), or else by its [label](Self::step_label).
    fn step_phrase(&self, noun: &str, step: u8) -> String {
        let owned = self.step_owner(step).map(|owner| format!("{owner}'s step"));
        owned.unwrap_or_else(|| self.step_label(noun, step))
    }

    /// Returns, for each timer, the attempt from which all later attempts behave alike.
    fn attempt_horizons(&self) -> AttemptHorizons {
        // A replica's first attempt differs from the others only in how its messages are counted.
        if self.as_setup().is_replicated() {
            return AttemptHorizons([0].repeat(Replicated::INFO.timers.len()));
        }
        let RunKind::Lab(source) = self.kind() else { return AttemptHorizons(Vec::new()) };
        let processes = bounded(self.as_setup().processes.len());
        let horizon = |timer| (source.attempt_horizon)(&source.program, timer, processes);
        AttemptHorizons((0..bounded(source.program.timers().len())).map(horizon).collect())
    }

    /// Returns the number of requests to a program in another language that have got no reply.
    fn misses(&self) -> u32 {
        self.program().map_or(0, Program::misses)
    }

    /// Returns whether a participant may commit in place of voting.
    fn is_last_resource(&self, id: ProcessId) -> bool {
        let RunKind::Lab(source) = self.kind() else { return false };
        (source.last_resource)(&source.program, &self.lab_context(id)) == Some(id.0)
    }

    /// Returns the names of the messages that a program declares as votes, with their votes.
    fn votes(&self) -> impl Iterator<Item = (&str, WorkOutcome)> {
        let of_kit = self.program().and_then(Program::external).map(|it| it.declarations.votes());
        let of_lab = self.lab().into_iter().flat_map(lab::Program::messages);
        let of_lab = of_lab.filter_map(|message| Some((&*message.name, vote_of(message.vote?))));
        of_kit.into_iter().flatten().chain(of_lab)
    }

    /// Returns whether two steps are declared independent, so that they may be compensated in
    /// either order.
    fn are_independent(&self, one: u8, other: u8) -> bool {
        self.lab().is_some_and(|it| it.are_independent(one, other))
    }

    /// Returns whether a step is declared to have no effect.
    fn is_read_only(&self, step: u8) -> bool {
        self.lab().is_some_and(|it| it.is_read_only(step))
    }

    /// Returns whether a process can be waiting for acknowledgements in the named state.
    fn may_keep_decision(&self, id: ProcessId, state: &str) -> bool {
        let own = self.as_setup().processes[id.index()].role;
        match self.kind() {
            RunKind::BuiltIn | RunKind::Custom => true,
            RunKind::Lab(source) => {
                lab_role(own).is_some_and(|role| source.program.keeps(role, state))
            }
            RunKind::External(external) => {
                external.declarations.entry_notes(own, state).contains(&Note::Keeps)
            }
            RunKind::Workflow(_) | RunKind::Design(_) => false,
        }
    }

    /// Returns whether a program declares the named state of a process as `parked`.
    fn is_parked(&self, id: ProcessId, state: &str) -> bool {
        let own = self.as_setup().processes[id.index()].role;
        match self.program().and_then(Program::external) {
            Some(external) => {
                external.declarations.entry_notes(own, state).contains(&Note::Parked { saga: 0 })
            }
            None => {
                self.lab().zip(lab_role(own)).is_some_and(|(it, role)| it.is_parked(role, state))
            }
        }
    }

    /// Returns the outcome that a program's process `presumes` in the named state.
    fn presumption(&self, id: ProcessId, state: &str) -> Option<Decision> {
        let (program, own) = (self.program()?, self.as_setup().processes[id.index()].role);
        let Some(external) = program.external() else {
            return program.lab()?.presumption(lab_role(own)?, state).map(decision_of);
        };
        external.declarations.entry_notes(own, state).iter().rev().find_map(|note| match note {
            Note::Forgot { presumption } => Some(*presumption),
            _ => None,
        })
    }

    /// Returns whether the processes run a program in which no state `keeps` or `presumes`.
    fn declares_no_forgetting(&self) -> bool {
        let (setup, Some(program)) = (self.as_setup(), self.program()) else { return false };
        let is_plain =
            |id, state| !self.may_keep_decision(id, state) && self.presumption(id, state).is_none();
        setup.ids().all(|id| {
            let states = program.role_states(setup.processes[id.index()].role);
            states.is_some_and(|states| states.into_iter().all(|state| is_plain(id, state)))
        })
    }
}

impl SetupExt for Setup {
    fn as_setup(&self) -> &Setup {
        self
    }
}

fn lab_role(role: Role) -> Option<lab::Role> {
    ROLES.into_iter().find(|candidate| role_of(*candidate) == role)
}
