//! Builds the moves of each process from its transition table.
//!
//! A move is one stimulus with all of its effects. A crash after any of those effects is another
//! outcome of the same stimulus. A move ends early where the schedule model
//! [pauses](crate::explore::schedules::pauses) a handler.
//!
//! In atomic commitment, the state of a process includes its own monitor, and properties are judged
//! from the [summaries](Summary) of these monitors. Other families depend on the order of events at
//! different processes, so each move carries its events to one monitor that is part of the global
//! state.

use alloc::{rc::Rc, vec, vec::Vec};

use coordinator_checker::Headroom;
use coordinator_protocols::{
    num::bounded,
    protocol::{ProcessId, Setup, Work, WorkOutcome},
};

use super::Claim;
use crate::{
    analysis::verdict::{Monitor, Summary},
    event::Event,
    explore::{
        Query, Target,
        reduction::{Future, Tables, Transition},
        schedules::{Activity, Interner, Memo, Stimulus},
    },
};

/// The limit on the moves of all processes together, and on those from one state. A handler with
/// many lazy writes has exponentially many, because each write may or may not reach the disk before
/// the next.
const MAX_MOVES: usize = 4_000_000;
const MAX_MOVES_PER_STATE: usize = 10_000;

/// The states and moves of every process. State 0 of each is the initial one.
pub(super) struct Graph {
    pub(super) processes: Vec<Vec<Vertex>>,
    /// The number of distinct messages.
    pub(super) messages: usize,
    /// The sorted sets of messages that moves send. Set 0 is empty.
    pub(super) sets: Interner<Vec<u32>>,
}

pub(super) struct Vertex {
    pub(super) summary: Summary,
    pub(super) moves: Vec<Move>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub(super) struct Move {
    /// The message that the move receives, or `None` if the move is always possible.
    pub(super) input: Option<u32>,
    pub(super) to: u32,
    /// An id of [`Graph::sets`].
    pub(super) sends: u32,
    /// The id of the events for the global monitor, or 0 if there are none.
    pub(super) events: u32,
    /// Whether termination cannot rely on this move, because it needs a fault or a particular vote.
    pub(super) is_chance: bool,
}

impl Move {
    /// Appends the move to a signature.
    pub(super) fn describe(self, words: &mut Vec<u32>) {
        let input = self.input.unwrap_or(u32::MAX);
        words.extend([input, self.to, self.sends, self.events, self.is_chance.into()]);
    }
}

/// Interned monitors and their memoised transitions.
pub(super) struct Monitors {
    pub(super) known: Interner<Monitor>,
    memo: Memo,
}

impl Monitors {
    /// Returns a monitor after it has seen `events`, whose id is `id`.
    pub(super) fn after(&mut self, setup: &Setup, monitor: u32, id: u32, events: &[Event]) -> u32 {
        if events.is_empty() {
            return monitor;
        }
        let key = [monitor, id, 0];
        if let Some(known) = self.memo.get(key) {
            return known;
        }

        let mut after = self.known.value(monitor).clone();
        for event in events {
            after.see(setup, event);
        }
        self.memo.insert(key, self.known.number_owning(after, Monitor::heap_bytes))
    }

    pub(super) fn bytes(&self) -> u64 {
        self.known.bytes() + self.memo.bytes()
    }
}

/// A state of one process.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct Local {
    class: u32,
    /// The process's own monitor, in atomic commitment.
    monitor: Option<u32>,
    /// The result of its local work. If every vote is searched, it is chosen when the first work
    /// ends.
    pub(super) vote: Option<WorkOutcome>,
}

/// A move that is being extended.
#[derive(Clone)]
struct Partial {
    local: Local,
    path: Vec<Transition>,
    is_chance: bool,
}

/// The source of a [`Graph`]. It is retained to expand the moves of a counterexample.
pub(super) struct Builder {
    pub(super) query: Query,
    pub(super) setup: Setup,
    pub(super) tables: Rc<Tables>,
    claim: Claim,
    pub(super) monitors: Monitors,
    /// The initial global monitor, or `None` if each process has its own.
    pub(super) global: Option<u32>,
    /// The events of moves. Entry 0 is empty.
    pub(super) events: Interner<Vec<Event>>,
    pub(super) sets: Interner<Vec<u32>>,
    pub(super) locals: Vec<Interner<Local>>,
}

impl Builder {
    pub(super) fn new(query: &Query, target: &Target, claim: Claim, tables: Rc<Tables>) -> Self {
        let setup = query.scenario.setup();
        let mut monitors = Monitors { known: Interner::new(), memo: Memo::new() };
        let (blank, mut global) =
            (target.monitor(&query.scenario, &setup).after_failure(&setup), None);
        let mut begun = |mut monitor: Monitor, only: Option<ProcessId>| {
            let seen = tables.beginning.iter().filter(|it| only.is_none() || it.process() == only);
            seen.for_each(|event| monitor.see(&setup, event));
            monitors.known.number_owning(monitor, Monitor::heap_bytes)
        };

        let mut locals = Vec::new();
        for id in setup.ids() {
            let monitor = blank.isolated(&setup, id).map(|it| begun(it, Some(id)));
            if monitor.is_none() {
                global = Some(begun(blank.clone(), None));
            }
            let votes = query.possible_votes(&setup, id);
            let vote = if let [only] = votes[..] { Some(only) } else { None };
            locals.push(Interner::starting_with(Local { class: 0, monitor, vote }));
        }

        Self {
            query: query.clone(),
            events: Interner::starting_with(Vec::new()),
            sets: Interner::starting_with(Vec::new()),
            setup,
            tables,
            claim,
            monitors,
            global,
            locals,
        }
    }

    /// Returns the graph, or `None` if it is too large.
    pub(super) fn graph(&mut self) -> Option<Graph> {
        let (mut processes, mut count) = (Vec::new(), 0);
        let mut headroom = Headroom::default();
        for id in self.setup.ids() {
            let mut vertices = Vec::new();
            while let Some(local) = self.locals[id.index()].get(vertices.len()).copied() {
                let moves = self.moves(id, bounded(vertices.len()))?;
                count += moves.len();
                let bytes = self.monitors.bytes() + (count * size_of::<Move>()) as u64;
                if count > MAX_MOVES || !headroom.allows(bytes) {
                    return None;
                }

                let monitor = local.monitor.map(|it| self.monitors.known.value(it).clone());
                let summary = monitor.map_or_default(|it| it.summary(&self.setup, id));
                vertices.push(Vertex { summary, moves: moves.iter().map(|it| it.0).collect() });
            }
            processes.push(vertices);
        }

        let all =
            processes.iter().flatten().fold(Summary::default(), |all, it| all.union(it.summary));
        for Vertex { summary, .. } in processes.iter_mut().flatten() {
            *summary = match self.claim {
                Claim::Safety => summary.for_safety(all),
                Claim::NonBlocking => summary.for_blocking(),
            };
        }

        Some(Graph { processes, messages: self.tables.messages(), sets: self.sets.clone() })
    }

    /// Returns the moves from a state, each with the transitions that it consists of, or `None` if
    /// there are too many.
    pub(super) fn moves(
        &mut self,
        id: ProcessId,
        state: u32,
    ) -> Option<Vec<(Move, Vec<Transition>)>> {
        let tables = self.tables.clone();
        let classes = &tables.automaton(id, Future::MayRestart).classes;
        let local = *self.locals[id.index()].value(state);

        let (mut open, mut moves) =
            (vec![Partial { local, path: vec![], is_chance: false }], vec![]);
        while let Some(partial) = open.pop() {
            if moves.len() > MAX_MOVES_PER_STATE {
                return None;
            }

            for transition in &classes[partial.local.class as usize].transitions {
                let label = tables.labels.value(transition.label);
                let continues = classes[transition.to as usize].activity == Activity::Busy;
                for (vote, is_chance) in self.causes(id, partial.local.vote, transition.stimulus) {
                    let monitor = partial.local.monitor.map(|monitor| {
                        self.monitors.after(&self.setup, monitor, transition.label, &label.events)
                    });
                    let longer = Partial {
                        local: Local { class: transition.to, monitor, vote },
                        path: [&partial.path[..], &[*transition]].concat(),
                        is_chance: partial.is_chance || is_chance,
                    };
                    if continues {
                        open.push(longer);
                    } else {
                        moves.push((self.completed(id, &longer), longer.path));
                    }
                }
            }
        }

        Some(moves)
    }

    /// Returns the ways in which a stimulus can occur: the vote afterwards, and whether it
    /// [is a chance](Move::is_chance).
    fn causes(
        &self,
        id: ProcessId,
        vote: Option<WorkOutcome>,
        stimulus: Stimulus,
    ) -> Vec<(Option<WorkOutcome>, bool)> {
        match stimulus {
            Stimulus::Wait | Stimulus::Tick => vec![],
            Stimulus::Advance
            | Stimulus::Receive(_)
            | Stimulus::Fire(_)
            | Stimulus::Finish(Work::Compensate(_), WorkOutcome::Done) => vec![(vote, false)],
            Stimulus::Finish(work, outcome) => {
                let is_vote = !matches!(work, Work::Compensate(_))
                    && vote.is_none_or(|vote| vote == outcome)
                    && self.query.possible_votes(&self.setup, id).contains(&outcome);
                let is_fault =
                    outcome == WorkOutcome::Failed && self.query.budget.work_failures > 0;
                let voted = is_vote.then_some((Some(outcome), vote.is_none()));
                voted.into_iter().chain(is_fault.then_some((vote, true))).collect()
            }
            Stimulus::Stop { .. }
            | Stimulus::Restart
            | Stimulus::Rival
            | Stimulus::Disk(_)
            | Stimulus::Flush => vec![(vote, true)],
        }
    }

    /// Converts a finished sequence of transitions to a move.
    fn completed(&mut self, id: ProcessId, partial: &Partial) -> Move {
        let labels = || partial.path.iter().map(|it| self.tables.labels.value(it.label));
        let mut sends: Vec<u32> = labels().flat_map(|it| &it.sent).copied().collect();
        sends.sort_unstable();
        sends.dedup();

        // Timers matter to a monitor only until something has failed.
        let is_seen = |event: &&Event| {
            self.global.is_some()
                && !matches!(
                    event,
                    Event::Armed { .. } | Event::Disarmed { .. } | Event::TimedOut { .. }
                )
        };
        let events = labels().flat_map(|it| &it.events).filter(is_seen).cloned().collect();

        Move {
            input: partial.path.first().and_then(|it| it.stimulus.message()),
            to: self.locals[id.index()].number(partial.local),
            sends: self.sets.number(sends),
            events: self.events.number(events),
            is_chance: partial.is_chance && self.claim == Claim::NonBlocking,
        }
    }
}
