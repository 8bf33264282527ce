//! The model that the search explores. It follows the simulator's rules, but has no clock: an
//! adversary chooses the order of events and injects faults from a budget.
//!
//! A state is a row of ids: one per process, one for the network and one for the environment. The
//! values are interned (Holzmann's collapse compression), and their transitions are memoised.
//!
//! Two reductions shrink the state space:
//!
//! - A process finishes its pending effects, or crashes, before any other process acts (a persistent
//!   set, Godefroid 1996). The exceptions are where the interleaving could affect a property or a
//!   goal ([`pauses`]), and a shared machine that may still crash.
//! - Identical messages in flight are counted only up to a cap ([`Copies`]).
//!
//! A [`Reduction`] can shrink it further.

mod broadcasts;
mod calm;
mod conditions;
mod copies;
mod cuts;
mod environment;
mod faults;
mod interner;
mod local;
mod node_transitions;
mod obligations;
mod packed;
mod pause;
mod processes;
mod protocol_processes;
mod read_back;
mod reduced;
mod repeated_records;
mod repeated_work;
mod searched;
mod successors;
mod symmetry;
mod timing;
mod turns;
mod undeliverable;

use alloc::vec::Vec;
use core::{convert::Infallible, fmt};

use coordinator_protocols::protocol::{ProcessId, ProcessSet, Runnable, Setup, Work};

use super::{
    goal::Target,
    query::{Query, QueryError},
    replay::Plan,
};
use crate::{
    analysis::verdict::{BlindSpots, PropertySet},
    fault::{Budget, Fault, FaultKind},
    program::Reached,
    registry::Visit,
    scenario::{Invalid, Scenario, WorkOutcomes},
};
use conditions::{Conditions, EnvironmentStep};
pub(super) use copies::Copies;
pub(crate) use copies::MAX_COPIES;
pub use cuts::MAX_SPLIT_MACHINES;
use environment::{BudgetFacts, EnvironmentTable};
pub(super) use interner::{Interner, Memo};
use node_transitions::{Change, NodeTransitions};
pub(super) use obligations::Obligations;
pub(super) use packed::{Move, Packed};
pub(super) use pause::pauses;
pub use processes::Envelope;
pub(super) use processes::{
    Activity, Beginning, Detail, MakeProcesses, NodeView, Processes, SharedProcesses, Stimulus,
};
pub(super) use protocol_processes::ProcessesOf;
pub(super) use reduced::Reduction;
use repeated_records::RepeatRule;
use searched::Searched;
pub(super) use successors::Offer;
use symmetry::Symmetry;
pub(super) use symmetry::is_interchangeable;

/// The slot of the network in a row. The network and environment precede the processes.
const NETWORK: usize = 0;
const REST: usize = 1;
const FIRST: usize = 2;

/// The last two slots of a row are not stored. This one is set if the step to this state depends on
/// a guess about the copies of a message.
const INEXACT: usize = 32;
/// If that step is a crash during a [reordered broadcast](broadcasts), this slot has a bit for each
/// remaining receiver, which is set if it was served.
const SERVED: usize = 33;
/// The maximum number of processes in a search.
pub const MAX_PROCESSES: usize = Packed::<INEXACT>::PROCESSES;

/// The longest log that a search extends. Each reaction copies the log, so an endless one would
/// take hours to fill memory.
pub(super) const MAX_RECORDS: usize = 128;

/// An unpacked state, wide enough for the largest supported run. The search stores states in
/// [packed](Packed) form. Rules borrow their rows, and copy one for each successor only, because a
/// browser copies it by calling out of WebAssembly.
type Row = [u32; SERVED + 1];

/// The choices from which a model is built, apart from the query.
#[derive(Clone)]
pub(super) struct Recipe {
    pub(super) make_processes: MakeProcesses,
    pub(super) reduction: Reduction,
    /// Whether the model has only the runs in which nothing fails, with any number of duplicates.
    /// See [`calm`].
    pub(super) is_calm: bool,
    /// Whether a crash may interrupt a [broadcast](broadcasts) in any order of its receivers.
    pub(super) has_every_order: bool,
}

impl Recipe {
    /// Returns the recipe for the exact model of a scenario's protocol.
    pub(super) fn exact(scenario: &Scenario) -> Self {
        struct Make;
        impl Visit for Make {
            type Out = MakeProcesses;
            fn visit<P: Runnable>(self) -> MakeProcesses {
                ProcessesOf::<P>::shared
            }
        }
        let make_processes = scenario.protocol.with(Make);
        Self { make_processes, reduction: Reduction::None, is_calm: false, has_every_order: false }
    }
}

/// The model of all schedules that a query allows.
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
pub(super) struct Schedules {
    setup: Setup,
    query: Query,
    target: Target,
    recipe: Recipe,
    /// The properties whose violation the target asks about.
    covered: PropertySet,
    pub(super) copies: Copies,
    timer_rule: timing::TimerRule,
    /// Whether this pass has left a state unexpanded because of a limit such as [`MAX_RECORDS`].
    pub(super) is_truncated: bool,
    /// Whether [`Recipe::has_every_order`] would have added a step.
    pub(super) has_omitted_orders: bool,
    /// Whether states have repeated records that stop mattering after the last recovery.
    forgets_repeats: bool,
    initial: Row,
    transitions: NodeTransitions,
    networks: interner::ListInterner,
    deliveries: Memo,
    environments: EnvironmentTable,
    symmetry: Symmetry,
    /// The processes of each machine.
    machines: Vec<ProcessSet>,
    /// The client of the [read-back](read_back), if there is one.
    last_reader: Option<ProcessId>,
    outcomes: WorkOutcomes,
    /// Every cut that the budget allows.
    cuts: Vec<cuts::Cut>,
    pub(super) offer: Offer,
    /// Whether some schedules of replicated groups are [left out](turns).
    pub(super) takes_turns: bool,
    /// Whether the processes are replicas.
    pub(super) is_replicated: bool,
    /// Faults that are left out, each with the state of its process.
    left_out: Vec<(ScheduleStep, u32)>,
    /// Whether the current state has had a successor under [`Offer::First`].
    has_first: bool,
    /// Buffers for the messages in flight in a state, and in one of its successors.
    flights: Vec<u32>,
    next_flights: Vec<u32>,
}

/// A step chosen by the adversary.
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
    /// A fault or repair occurs. A machine is identified by one of its processes, and a partition
    /// by the side that is cut off. [`Fault::Fail`] applies to the oldest local work of the
    /// process.
    Fault(Fault<ProcessId, ProcessSet, L>),
    /// The lazy writes of a machine reach stable storage, and then the machine crashes.
    FlushAndCrash(ProcessId),
}

impl<L> ScheduleStep<L> {
    /// Returns the kind of fault or repair, or `None` for an ordinary protocol step.
    pub const fn fault(&self) -> Option<FaultKind> {
        match self {
            Self::Advance(_) | Self::Deliver(_) | Self::Finish(..) | Self::Fire(..) => None,
            Self::Fault(fault) => Some(fault.kind()),
            Self::FlushAndCrash(_) => Some(FaultKind::Crash),
        }
    }

    /// Converts the step's message reference.
    pub(super) fn map_message<N>(&self, message: impl Fn(&L) -> N) -> ScheduleStep<N> {
        match self {
            Self::Advance(id) => ScheduleStep::Advance(*id),
            Self::Deliver(id) => ScheduleStep::Deliver(message(id)),
            Self::Finish(id, work) => ScheduleStep::Finish(*id, *work),
            Self::Fire(id, kind) => ScheduleStep::Fire(*id, *kind),
            Self::Fault(fault) => {
                let Ok(fault) = fault.try_map_message(|id| Ok::<_, Infallible>(message(id)));
                ScheduleStep::Fault(fault)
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
    /// Creates the model for a query and its [target](Query::target).
    pub(super) fn new(query: &Query, target: Target, recipe: &Recipe) -> Self {
        let setup = query.scenario.setup();
        let make = |detail| (recipe.make_processes)(&setup, &query.budget, detail);
        let processes = match &recipe.reduction {
            Reduction::None => make(Detail::Full),
            Reduction::Undeliverable => make(Detail::Relevant),
            Reduction::Tables(tables) => tables.processes.clone(),
        };

        let timer_rule = timing::TimerRule::of(query);
        let outcomes = query.scenario.work_outcomes(&setup);
        let mut schedules = Self {
            symmetry: if query.symmetry {
                Symmetry::of(&setup, &outcomes)
            } else {
                Symmetry::none()
            },
            outcomes,
            last_reader: setup.last_reader(),
            is_truncated: false,
            has_omitted_orders: false,
            // Tables already merge the states that differ only in such records.
            forgets_repeats: RepeatRule::new(&setup, &query.budget) == RepeatRule::Capped
                && !matches!(recipe.reduction, Reduction::Tables(_)),
            initial: [0; _],
            transitions: NodeTransitions::new(processes),
            recipe: recipe.clone(),
            networks: interner::ListInterner::new(),
            deliveries: Memo::new(),
            environments: EnvironmentTable::new(&setup, query, timer_rule),
            timer_rule,
            machines: setup.ids().map(|id| setup.on_host_of(id)).collect(),
            cuts: cuts::possible(&setup, &query.budget),
            offer: Offer::All,
            takes_turns: setup.is_replicated(),
            is_replicated: setup.is_replicated(),
            covered: target.covered(&target.monitor(&query.scenario, &setup)),
            copies: Copies::capped(if timer_rule == timing::TimerRule::Due {
                MAX_COPIES
            } else {
                1
            }),
            left_out: Vec::new(),
            has_first: false,
            flights: Vec::new(),
            next_flights: Vec::new(),
            query: query.clone(),
            target,
            setup,
        };

        schedules.begin();
        schedules
    }

    /// Builds the initial state, in which the transaction has just begun.
    fn begin(&mut self) {
        let (nodes, events) = self.transitions.begin(&self.setup);
        let monitor = self.target.monitor(&self.query.scenario, &self.setup);
        let mut state: Row = [0; _];
        state[NETWORK] = interner::ListInterner::EMPTY;
        state[REST] = self.environments.begin(monitor, &events);
        state[FIRST..FIRST + nodes.len()].copy_from_slice(&nodes);

        self.settle(&mut state);
        self.mark_overdue_timers(&mut state);
        self.reduce(&mut state);
        self.initial = state;
    }

    fn node(&self, state: &Row, id: ProcessId) -> &NodeView {
        self.transitions.node(node(state, id))
    }

    fn activity(&self, state: &Row, id: ProcessId) -> Activity {
        self.transitions.activity(node(state, id))
    }

    fn is_up(&self, state: &Row, id: ProcessId) -> bool {
        self.activity(state, id) != Activity::Down
    }

    fn rest(&self, state: &Row) -> &Conditions {
        self.environments.conditions(state[REST])
    }

    fn budget_facts(&self, state: &Row) -> BudgetFacts {
        self.environments.budget_facts(state[REST])
    }

    fn machine(&self, id: ProcessId) -> ProcessSet {
        self.machines[id.index()]
    }

    /// Returns whether a process represents its machine.
    fn leads(&self, id: ProcessId) -> bool {
        self.machine(id).into_iter().next() == Some(id)
    }

    fn busy(&self, state: &Row) -> Option<ProcessId> {
        self.setup.ids().find(|id| self.activity(state, *id) == Activity::Busy)
    }

    /// Returns the first busy process whose crash would stop no other.
    fn busy_alone(&self, state: &Row) -> Option<ProcessId> {
        let may_crash = self.budget_facts(state).halts;
        self.setup.ids().find(|id| {
            self.activity(state, *id) == Activity::Busy
                && (!may_crash || self.machine(*id).len() == 1)
        })
    }

    /// Executes all effects that cannot be interrupted.
    fn settle(&mut self, state: &mut Row) {
        if self.budget_facts(state).is_fused {
            while let Some(id) = self.busy(state) {
                self.handle(state, id, Stimulus::Advance, None, EnvironmentStep::None);
            }
        }
    }

    /// Like [`Self::react`], but also executes the effects of that process, if nothing can
    /// interrupt them.
    fn handle(
        &mut self,
        state: &mut Row,
        id: ProcessId,
        stimulus: Stimulus,
        taken: Option<u32>,
        turn: EnvironmentStep,
    ) {
        let mut place = self.reaction(state, id, stimulus);
        // A completed change would skip `forget_repeats` between its effects.
        if self.budget_facts(state).is_fused && !self.forgets_repeats {
            place = self.transitions.completed(&self.setup, id, place);
        }
        self.change(state, id, place, taken, turn);
    }

    /// Lets a process react to an enabled stimulus that takes no message from the network.
    fn react(&mut self, state: &mut Row, id: ProcessId, stimulus: Stimulus, turn: EnvironmentStep) {
        let place = self.reaction(state, id, stimulus);
        self.change(state, id, place, None, turn);
    }

    fn reaction(&mut self, state: &Row, id: ProcessId, stimulus: Stimulus) -> u32 {
        let place = self.transitions.react(&self.setup, id, node(state, id), stimulus);
        place.expect("only a fault at a disk may turn out to be impossible")
    }

    /// Applies a known change to a process.
    fn change(
        &mut self,
        state: &mut Row,
        id: ProcessId,
        place: u32,
        taken: Option<u32>,
        turn: EnvironmentStep,
    ) {
        let Change { node, sent, happening, .. } = self.transitions.change(place);
        state[FIRST + id.index()] = node;
        if taken.is_some() || sent != 0 {
            self.exchange(state, taken, sent);
        }
        if happening != 0 || !matches!(turn, EnvironmentStep::None) {
            let happenings = &self.transitions.happenings;
            state[REST] = self.environments.after(state[REST], turn, happening, happenings);
        }
        self.forget_repeats(state, ProcessSet::one(id));
    }

    /// Takes a step that affects only the environment.
    fn turn(&mut self, state: &mut Row, turn: EnvironmentStep) {
        state[REST] = self.environments.after(state[REST], turn, 0, &self.transitions.happenings);
    }

    /// Replaces the messages in flight by an edited copy.
    fn edit_network(&mut self, state: &mut Row, edit: impl FnOnce(&mut Self, &mut Vec<u32>)) {
        let mut flights = core::mem::take(&mut self.next_flights);
        flights.clear();
        flights.extend_from_slice(self.networks.value(state[NETWORK]));
        edit(self, &mut flights);
        state[NETWORK] = self.networks.number(&flights);
        self.next_flights = flights;
    }
}

/// Returns the id of a process's state.
fn node(state: &Row, id: ProcessId) -> u32 {
    state[FIRST + id.index()]
}

impl Schedules {
    /// Checks that a run is small enough to be searched.
    pub(super) fn check_size(setup: &Setup, budget: &Budget) -> Result<(), QueryError> {
        let (found, greatest) = (setup.processes.len(), MAX_PROCESSES);
        if found > greatest {
            return Err(QueryError::Processes { greatest, found });
        }
        cuts::check_size(setup, budget)
    }

    /// Returns a scenario that follows a plan and then continues normally.
    ///
    /// # Errors
    /// If the plan needs more interventions than a scenario allows.
    pub(super) fn scenario(&self, plan: &Plan) -> Result<Scenario, Invalid> {
        self.transitions.processes.borrow().scenario(&self.query, plan)
    }

    /// Returns the coverage of the Lab program so far.
    pub(super) const fn reached(&self) -> &Reached {
        &self.transitions.reached
    }

    /// Returns the role of a process whose decision no state has declared, in any run so far.
    pub(super) const fn blind_spots(&self) -> BlindSpots {
        self.environments.blind_spots
    }

    /// See [`Processes::has_split_broadcast`].
    pub(super) fn has_split_broadcast(&self) -> bool {
        self.transitions.processes.borrow().has_split_broadcast()
    }

    /// Returns whether a state reaches the goal, given its blocked processes.
    pub(super) fn reaches_goal_with(&self, state: &Row, blocked: ProcessSet) -> bool {
        self.target.is_reached(&Searched { schedules: self, state, blocked })
    }
}
