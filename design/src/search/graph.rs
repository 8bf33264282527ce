//! Visits every reachable state, those with the fewest faults and then the fewest moves first.

use alloc::{collections::BinaryHeap, format, string::String, vec, vec::Vec};
use core::cmp::Reverse;

use coordinator_checker::Headroom;

use super::{
    Situation,
    endings::{DONE, Edge, endings},
    limits::{SearchLimits, SearchProgress},
    parts::{OPERATION, Parts},
    slice::Slice,
    state::{Action, State},
    table::{Id, Table, id},
};
use crate::{
    Design, Halt, Limit, Value,
    limit::{MAX_NUMBERS, MAX_OPERATIONS, MAX_WAITING},
};

/// The number of states that are visited between two reports of progress.
const PROGRESS_INTERVAL: usize = 4096;
/// Keeps the ids of states below the marks of [`endings`], whatever limit is set.
const MAX_NODES: usize = 1 << 30;

/// The part of a design that a search visits, and how far.
#[derive(Clone, Copy)]
pub(super) struct Scope<'a> {
    /// `None` for the design as it is written.
    pub(super) slice: Option<&'a Slice>,
    pub(super) limits: SearchLimits,
    /// Whether a state is not expanded if one of its numbers has already taken [`MAX_NUMBERS`]
    /// other values.
    pub(super) caps_numbers: bool,
}

/// The number of faults and of moves on the path to a state.
type Cost = (u32, u32);

/// One outcome of an action.
#[derive(Clone, Copy)]
pub(super) struct Transition {
    pub(super) from: Id,
    pub(super) action: Action,
    /// The index among the outcomes of the action's move.
    pub(super) outcome: usize,
    pub(super) faults: u32,
    pub(super) to: Id,
}

pub(super) struct Node {
    cost: Cost,
    /// The last transition of the cheapest path to this state.
    pub(super) via: Option<Transition>,
    /// `None` unless the state has been expanded.
    owed: Option<Vec<Edge>>,
    /// The id of the values of all roles, once the state has been visited.
    world: Id,
}

/// The facts about one combination of the roles' values.
struct World {
    /// Whether each rule is false.
    is_false: Vec<bool>,
    is_within_limits: bool,
}

pub(super) struct Graph<'a> {
    pub(super) parts: Parts<'a>,
    pub(super) nodes: Vec<Node>,
    /// Whether faults and `may` jobs are left out.
    pub(super) is_calm: bool,
    /// The first limit that kept a state from being expanded.
    pub(super) limit: Option<Limit>,
    /// The name of the first number that reached the cap.
    pub(super) capped: Option<String>,
    caps_numbers: bool,
    /// The values that each number of each role has taken.
    seen: Vec<Vec<Vec<Value>>>,
    visited: usize,
    headroom: Headroom,
    states: Table<Vec<Id>>,
    world_ids: Table<Vec<Id>>,
    worlds: Vec<World>,
    queue: BinaryHeap<Reverse<(Cost, Id)>>,
    /// A buffer for [`endings`].
    marks: Vec<Id>,
    /// Buffers for the successor that is being built.
    next: State,
    packed: Vec<Id>,
}

impl<'a> Graph<'a> {
    /// Creates a graph whose state 0 is `start`.
    pub(super) fn new(design: &'a Design, start: &Situation, scope: Scope<'a>) -> Self {
        let mut parts = Parts::new(design, scope.slice, scope.limits);
        let mut graph = Self {
            next: start.number(&mut parts),
            parts,
            nodes: Vec::new(),
            is_calm: false,
            limit: None,
            capped: None,
            caps_numbers: scope.caps_numbers,
            seen: design.roles.iter().map(|role| vec![Vec::new(); role.variables.len()]).collect(),
            visited: 0,
            headroom: Headroom::default(),
            states: Table::default(),
            world_ids: Table::default(),
            worlds: Vec::new(),
            queue: [Reverse(((0, 0), 0))].into(),
            marks: Vec::new(),
            packed: Vec::new(),
        };
        graph.number_next();
        graph.nodes[0].cost = (0, 0);
        graph
    }

    pub(super) fn state(&self, node: Id) -> State {
        State::unpack(&self.states[node])
    }

    /// Returns whether a rule is false in a visited state.
    pub(super) fn is_false(&self, node: Id, rule: usize) -> bool {
        self.worlds[self.world(node) as usize].is_false[rule]
    }

    /// Returns the id of the values of all roles in a visited state.
    pub(super) fn world(&self, node: Id) -> Id {
        self.nodes[node as usize].world
    }

    pub(super) fn values_in(&self, world: Id) -> Vec<Vec<Value>> {
        self.world_ids[world].iter().map(|&values| self.parts.values[values].clone()).collect()
    }

    pub(super) fn cost(&self, node: Id) -> Cost {
        self.nodes[node as usize].cost
    }

    /// Returns the endings of a level. No ending spans two levels, because its states reach each
    /// other without a fault.
    pub(super) fn endings(&mut self, level: &[Id]) -> Vec<Vec<Id>> {
        let owed = |node: Id| self.nodes[node as usize].owed.as_deref();
        let expanded = level.iter().copied().filter(|&it| owed(it).is_some()).collect();
        let can_afford = |edges: usize| {
            self.parts.spend(4 * edges);
            let Err(Halt::Limit(limit)) = self.parts.check_reserve() else { return true };
            self.limit.get_or_insert(limit);
            false
        };

        self.marks.resize(self.nodes.len(), DONE);
        endings(expanded, &mut self.marks, |it| owed(it).unwrap_or_default(), can_afford)
    }

    /// Visits and returns the unvisited states that need the fewest faults, nearest first.
    ///
    /// A state at a limit is not expanded, but the search goes on, because other states may break a
    /// rule.
    pub(super) fn next_level(
        &mut self,
        on_progress: &mut dyn FnMut(SearchProgress),
    ) -> Result<Vec<Id>, Halt> {
        let (mut level, mut found) = (Vec::new(), Vec::new());
        while let Some(&Reverse((cost, node))) = self.queue.peek() {
            if level.first().is_some_and(|&first| self.cost(first).0 < cost.0) {
                break;
            }

            self.queue.pop();
            // Skip a queue entry that a cheaper path has superseded.
            if cost != self.cost(node) {
                continue;
            }

            self.visited += 1;
            if self.visited.is_multiple_of(PROGRESS_INTERVAL) {
                on_progress(SearchProgress { states: self.nodes.len(), bytes: self.parts.bytes });
            }

            if !self.headroom.allows(self.parts.bytes as u64) {
                self.parts.stop_growing();
            }

            let state = self.state(node);
            let visit = self.judge(node, &state).and_then(|can_expand| {
                level.push(node);
                if can_expand { self.expand(node, &state, &mut found) } else { Ok(()) }
            });
            match visit {
                Err(Halt::Limit(limit)) => {
                    // A step that was abandoned has not counted its work, so charge the maximum.
                    if matches!(limit, Limit::Step(_) | Limit::Size(_)) {
                        self.parts.spend(OPERATION * MAX_OPERATIONS);
                    }
                    self.limit.get_or_insert(limit);
                }
                other => other?,
            }
        }

        Ok(level)
    }

    /// Evaluates the rules in a state, and returns whether its values are within the limits.
    fn judge(&mut self, node: Id, state: &State) -> Result<bool, Halt> {
        self.parts.check_budget()?;

        let (world, is_new) = self.world_ids.intern(state.values.as_slice());
        self.nodes[node as usize].world = world;
        if is_new {
            let rules = if self.parts.has_rules() { &self.parts.design.rules[..] } else { &[] };
            self.parts.bytes += 96 + 4 * state.values.len() + rules.len();
            self.worlds.push(World { is_false: vec![false; rules.len()], is_within_limits: false });
            let values = self.values_in(world);
            for (rule, is_false) in rules.iter().zip(&mut self.worlds[world as usize].is_false) {
                let mut scope = rule.scope(&values);
                *is_false = !scope.test(&rule.condition)?;
                self.parts.spend(OPERATION * scope.operations);
                self.parts.note(scope.margins);
            }
            self.worlds[world as usize].is_within_limits =
                !self.caps_numbers || self.note_values(state);
        }

        Ok(self.worlds[world as usize].is_within_limits)
    }

    /// Records the values of a state, and returns false if a number takes too many.
    fn note_values(&mut self, state: &State) -> bool {
        for ((role, &values), seen) in
            self.parts.design.roles.iter().zip(&state.values).zip(&mut self.seen)
        {
            for ((variable, value), seen) in
                role.variables.iter().zip(&self.parts.values[values]).zip(seen)
            {
                if !matches!(value, Value::Number(_)) || seen.contains(value) {
                    continue;
                }
                if seen.len() < MAX_NUMBERS {
                    seen.push(value.clone());
                } else {
                    let name = || format!("{}.{}", role.name, variable.name);
                    self.limit.get_or_insert_with(|| Limit::Numbers(name()));
                    self.capped.get_or_insert_with(name);
                    return false;
                }
            }
        }
        true
    }

    /// Fails if there are more states than the limit allows.
    pub(super) fn check_size(&self) -> Result<(), Halt> {
        let most = self.parts.limits.states.min(MAX_NODES);
        if self.nodes.len() > most { Err(Halt::Limit(Limit::States(most))) } else { Ok(()) }
    }

    fn expand(&mut self, node: Id, state: &State, found: &mut Vec<Transition>) -> Result<(), Halt> {
        self.check_size()?;
        if let Some(&event) = state.waiting.get(MAX_WAITING) {
            return Err(Halt::Limit(Limit::Waiting(
                self.parts.design.label(&self.parts.messages[event]),
            )));
        }

        let (faults, moves) = self.cost(node);
        let actions = state.actions(&mut self.parts)?;
        let mut owed = Vec::with_capacity(actions.len());

        for (index, action) in actions.into_iter().enumerate() {
            let is_owed = action.is_owed(&self.parts);
            if self.is_calm && !is_owed {
                continue;
            }

            self.parts.check_budget()?;
            self.transitions(node, state, action, found)?;
            for transition in found.drain(..) {
                let (cost, to) = ((faults + transition.faults, moves + 1), transition.to);
                let target = &mut self.nodes[to as usize];
                if cost < target.cost {
                    (target.cost, target.via) = (cost, Some(transition));
                    self.queue.push(Reverse((cost, to)));
                }
                if is_owed && transition.faults == 0 {
                    owed.push(Edge { action: id(index), to });
                }
            }
        }

        self.parts.bytes += 8 * owed.capacity();
        self.nodes[node as usize].owed = Some(owed);
        Ok(())
    }

    /// Appends the outcomes of an action to `found`. The bounds only ever withhold outcomes that
    /// have a fault.
    pub(super) fn transitions(
        &mut self,
        from: Id,
        state: &State,
        action: Action,
        found: &mut Vec<Transition>,
    ) -> Result<(), Halt> {
        let stack = match action {
            Action::Continue(stack) => stack,
            Action::Deliver(it) | Action::Duplicate(it) | Action::Start(it) => self.parts.start(it),
            Action::Restart(role) => {
                if self.next.follow_restart(state, &mut self.parts, role)
                    && self.admits_fault(state)
                {
                    found.push(Transition {
                        from,
                        action,
                        outcome: 0,
                        faults: 1,
                        to: self.number_next(),
                    });
                }
                return Ok(());
            }
        };

        let role = self.parts.summary(stack).active_role;
        for (outcome, change) in self.parts.changes(stack, state.values[role])?.iter().enumerate() {
            let faults = change.faults + u32::from(action.is_fault());
            self.parts.spend(1 + change.blocks.len());
            if faults == 0 || state.allows(&mut self.parts, change) && self.admits_fault(state) {
                change.blocks.iter().for_each(|&block| self.parts.coverage.ran[block] = true);
                self.next.follow(state, &mut self.parts, action, role, change);
                found.push(Transition { from, action, outcome, faults, to: self.number_next() });
            }
        }
        Ok(())
    }

    fn admits_fault(&mut self, state: &State) -> bool {
        let is_crowded = state.is_crowded();
        self.parts.coverage.was_crowded |= is_crowded;
        !is_crowded && !self.is_calm
    }

    /// Returns the id of the successor that has just been built.
    fn number_next(&mut self) -> Id {
        self.next.pack(&mut self.packed);
        self.parts.spend(self.packed.len());
        let (node, is_new) = self.states.intern(self.packed.as_slice());
        if is_new {
            self.parts.bytes += 128 + 4 * self.packed.len();
            self.nodes.push(Node { cost: (u32::MAX, 0), via: None, owed: None, world: 0 });
        }
        node
    }
}
