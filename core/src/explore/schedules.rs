//! Every schedule of a run, as a model: the world of the animation itself, driven by an adversary with a
//! budget of faults instead of a clock.
//!
//! A state is a row of numbers, one for each process, one for what is in flight and one for the rest:
//! the values behind the numbers are kept once (Holzmann's collapse compression), and what follows from
//! a number is worked out once.
//!
//! Two reductions keep the states few:
//!
//! - While a process alone on its machine has effects to carry out, only it moves or crashes (a persistent set, Godefroid
//!   1996), except where a property could observe the difference ([`pauses`]).
//! - Identical messages in flight are counted only up to a cap ([`Copies`]).

mod copies;
mod cuts;
mod environment;
mod interner;
mod node_transitions;
mod obligations;
mod packed;
mod pause;
mod processes;
mod searched;
mod successors;
mod symmetry;
mod timing;

use alloc::{boxed::Box, vec::Vec};
use core::{convert::Infallible, fmt};

use environment::{EnvironmentState, EnvironmentStep, EnvironmentTable};
use interner::{Interner, Memo};
use node_transitions::{Change, NodeTransitions};
use processes::{Activity, NodeView, ProcessesOf, Stimulus};
use searched::Searched;
use symmetry::Symmetry;

pub(super) use copies::Copies;
pub(crate) use copies::MAX_COPIES;
pub(crate) use cuts::MAX_SPLIT_MACHINES;
pub(super) use obligations::Obligations;
pub(super) use packed::{Move, Packed};
pub(super) use pause::pauses;
pub use processes::Envelope;

use super::{
    goal::Target,
    query::{Query, QueryError},
};
use crate::{
    analysis::verdict::{Monitor, PropertySet},
    fault::{Budget, Fault, FaultKind},
    protocol::{ProcessId, ProcessSet, Protocol, Reached, Setup, Work},
    scenario::{Invalid, Scenario, WorkOutcomes},
};

/// The numbers of what is in flight, and of the environment, come before those of the processes.
const NETWORK: usize = 0;
const REST: usize = 1;
const FIRST: usize = 2;

/// The last slot of a row is not stored. It is set if the step to this state depends on a guess about the copies of a message.
const INEXACT: usize = 32;

/// The longest log that a search extends. Each reaction copies the log, so an endless one would take hours to fill memory.
const MAX_RECORDS: usize = 128;

/// A state, wide enough for every run that can be searched. Those of a search are [packed](Packed).
type Row = [u32; INEXACT + 1];

/// [`Schedules::new`] of one protocol.
pub(super) type MakeSchedules = fn(&Query, Target) -> Schedules;

/// Every schedule of a run.
pub(super) struct Schedules {
    setup: Setup,
    query: Query,
    target: Target,
    /// The properties whose violation the target asks about.
    covered: PropertySet,
    pub(super) copies: Copies,
    timer_rule: timing::TimerRule,
    /// Whether this pass has left a state unexpanded because of [`MAX_RECORDS`].
    pub(super) is_truncated: bool,
    initial: Row,
    transitions: NodeTransitions,
    networks: Interner<Box<[u32]>>,
    deliveries: Memo,
    environments: EnvironmentTable,
    symmetry: Symmetry,
    /// The processes of each machine.
    machines: Vec<ProcessSet>,
    outcomes: WorkOutcomes,
    /// Every cut that the budget allows.
    cuts: Vec<cuts::Cut>,
    /// Faults that are left out, each with the state of its process.
    left_out: Vec<(ScheduleStep, u32)>,
}

/// What an adversary lets happen next.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ScheduleStep<L = u32> {
    /// A process carries out its next effect.
    Advance(ProcessId),
    /// A message arrives.
    Deliver(L),
    /// Local work ends.
    Finish(ProcessId, Work),
    /// A timer fires.
    Fire(ProcessId, u8),
    /// A fault or a repair. A process stands for its machine, and of two sides of a partition the one
    /// that is cut off from all others. [`Fault::Fail`] ends the oldest local work of its process in failure.
    Fault(Fault<ProcessId, ProcessSet, L>),
    /// What the processes of a machine wrote without waiting reaches stable storage, and the machine
    /// stops.
    FlushAndCrash(ProcessId),
}

impl<L> ScheduleStep<L> {
    /// The kind of fault or repair that it is; absent for what the protocol does by itself.
    pub const fn fault(&self) -> Option<FaultKind> {
        match self {
            Self::Advance(_) | Self::Deliver(_) | Self::Finish(..) | Self::Fire(..) => None,
            Self::Fault(fault) => Some(fault.kind()),
            Self::FlushAndCrash(_) => Some(FaultKind::Crash),
        }
    }

    /// The same step with its message named in another way.
    fn map_message<N>(&self, message: impl Fn(&L) -> N) -> ScheduleStep<N> {
        match self {
            Self::Advance(id) => ScheduleStep::Advance(*id),
            Self::Deliver(it) => ScheduleStep::Deliver(message(it)),
            Self::Finish(id, work) => ScheduleStep::Finish(*id, *work),
            Self::Fire(id, kind) => ScheduleStep::Fire(*id, *kind),
            Self::Fault(fault) => {
                match fault.try_map_message(|it| Ok::<_, Infallible>(message(it))) {
                    Ok(fault) => ScheduleStep::Fault(fault),
                    Err(never) => match never {},
                }
            }
            Self::FlushAndCrash(id) => ScheduleStep::FlushAndCrash(*id),
        }
    }
}

impl<L: fmt::Debug> fmt::Display for ScheduleStep<L> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{self:?}")
    }
}

impl Schedules {
    /// The schedules that a query is about, whose run is one of this protocol, and its [target](Query::target).
    pub(super) fn new<P: Protocol>(query: &Query, target: Target) -> Self {
        let setup = query.scenario.setup();
        let outcomes = query.scenario.work_outcomes(&setup);
        let mut schedules = Self {
            symmetry: if query.symmetry {
                Symmetry::of(&setup, &outcomes)
            } else {
                Symmetry::none()
            },
            outcomes,
            is_truncated: false,
            initial: [0; _],
            transitions: NodeTransitions::new(Box::new(ProcessesOf::<P>::new(
                &setup,
                &query.budget,
            ))),
            networks: Interner::new(),
            deliveries: Memo::new(),
            environments: EnvironmentTable::new(query.timing.into()),
            timer_rule: query.timing.into(),
            machines: setup.ids().map(|id| setup.on_host_of(id)).collect(),
            cuts: cuts::possible(&setup, &query.budget),
            covered: target.covered(&Monitor::new(query.scenario.info(), &setup)),
            copies: Copies::capped(1),
            left_out: Vec::new(),
            query: query.clone(),
            target,
            setup,
        };
        schedules.begin();
        schedules
    }

    /// The transaction has begun, and nothing else has happened.
    fn begin(&mut self) {
        let (nodes, events) = self.transitions.begin(&self.setup);
        self.initial[NETWORK] = self.networks.number(Box::default());
        self.initial[REST] = self.environments.begin(&self.setup, &self.query, &events);
        self.initial[FIRST..FIRST + nodes.len()].copy_from_slice(&nodes);
        let settled = self.settled(self.initial);
        self.initial = self.with_overdue_timers(settled);
    }

    fn node(&self, state: &Row, id: ProcessId) -> &NodeView {
        self.transitions.node(node(state, id))
    }

    fn is_up(&self, state: &Row, id: ProcessId) -> bool {
        self.node(state, id).activity != Activity::Down
    }

    fn rest(&self, state: &Row) -> &EnvironmentState {
        self.environments.at(state[REST])
    }

    fn machine(&self, id: ProcessId) -> ProcessSet {
        self.machines[id.index()]
    }

    /// Whether a process stands for its machine.
    fn leads(&self, id: ProcessId) -> bool {
        self.machine(id).into_iter().next() == Some(id)
    }

    fn busy(&self, state: &Row) -> Option<ProcessId> {
        self.setup.ids().find(|id| self.node(state, *id).activity == Activity::Busy)
    }

    /// Whether nothing can come between the effects of a process that would make a difference.
    fn is_fused(&self, state: &Row) -> bool {
        self.query.is_fused(&self.rest(state).left)
    }

    /// The state after effects between which nothing can come.
    fn settled(&mut self, mut state: Row) -> Row {
        if !self.is_fused(&state) {
            return state;
        }
        while let Some(id) = self.busy(&state) {
            state = self.reacted(state, id, Stimulus::Advance, None, EnvironmentStep::None);
        }
        state
    }

    /// The state after a process has taken in something that it can.
    fn reacted(
        &mut self,
        state: Row,
        id: ProcessId,
        stimulus: Stimulus,
        taken: Option<u32>,
        turn: EnvironmentStep,
    ) -> Row {
        let place = self.transitions.react(&self.setup, id, node(&state, id), stimulus);
        let place = place.expect("only a fault at a disk may turn out to be impossible");
        self.changed(state, id, place, taken, turn)
    }

    /// The state after a process has changed in a way that is known.
    fn changed(
        &mut self,
        mut state: Row,
        id: ProcessId,
        place: u32,
        taken: Option<u32>,
        turn: EnvironmentStep,
    ) -> Row {
        let Change { node: after, ref sent, happening } = *self.transitions.change(place);
        state[FIRST + id.index()] = after;
        if taken.is_some() || !sent.is_empty() {
            self.exchange(&mut state, taken, place);
        }
        let seen = (happening, self.transitions.happening(happening));
        state[REST] = self.environments.after(&self.setup, state[REST], turn, seen);
        state
    }

    /// The state after something that no process notices.
    fn turned(
        &mut self,
        mut state: Row,
        turn: EnvironmentStep,
        network: Option<Box<[u32]>>,
    ) -> Row {
        if let Some(network) = network {
            state[NETWORK] = self.networks.number(network);
        }
        state[REST] = self.environments.after(&self.setup, state[REST], turn, (0, &[]));
        state
    }
}

/// The number of a process's state.
fn node(state: &Row, id: ProcessId) -> u32 {
    state[FIRST + id.index()]
}

impl Schedules {
    /// Checks that a run is small enough to be searched.
    pub(super) fn check_size(setup: &Setup, budget: &Budget) -> Result<(), QueryError> {
        let (found, greatest) = (setup.processes.len(), Packed::<INEXACT>::PROCESSES);
        if found > greatest {
            return Err(QueryError::Processes { greatest, found });
        }
        cuts::check_size(setup, budget)
    }

    /// The scenario that plays these steps first and then goes on by itself.
    ///
    /// # Errors
    /// If they take more interventions than a run may have.
    pub(super) fn scenario(
        &self,
        query: &Query,
        steps: &[ScheduleStep],
    ) -> Result<Scenario, Invalid> {
        self.transitions.processes().scenario(query, steps)
    }

    /// What was reached of a program so far.
    pub(super) fn reached(&self) -> &Reached {
        self.transitions.processes().reached()
    }

    /// Whether a state shows the goal if these are blocked in it.
    pub(super) fn reaches_goal_with(&self, state: &Row, blocked: ProcessSet) -> bool {
        self.target.is_reached(&Searched { schedules: self, state, blocked })
    }
}
