//! Turns a path through the graph into acts, in which each run of a handler has an id.

use alloc::{collections::VecDeque, vec, vec::Vec};

use super::{
    graph::{Graph, Transition},
    parts::{OPERATION, bytes},
    state::Action,
    table::{Id, Map},
};
use crate::{
    Act, ActKind, Halt, Role, Value, Witness,
    moves::{self, Move, Stack},
};

/// The number of moves after which a cycle shows no further action.
const LONG_CYCLE: usize = 24;

impl Graph<'_> {
    /// Returns the cheapest run to a state, and a cycle through the state's ending unless that is
    /// empty.
    pub(super) fn witness(&mut self, node: Id, ending: &[Id]) -> Result<Witness, Halt> {
        let via = |node: Id| self.nodes[node as usize].via;
        let path: Vec<_> = core::iter::successors(via(node), |step| via(step.from)).collect();
        let cycle = if ending.is_empty() { Vec::new() } else { self.cycle(node, ending)? };
        let state = self.state(node);

        // The cycle continues the runs of the path, so both take their ids from one `Runs`.
        let values = self.parts.design.roles.iter().map(Role::initial).collect();
        let mut runs = Runs { stacks: Vec::new(), last_run: 0, values };
        let moves = path.into_iter().rev().map(|transition| runs.follow(self, transition));
        let moves = moves.collect::<Result<_, _>>()?;
        let values = runs.values.clone();
        let cycle = cycle.into_iter().map(|transition| runs.follow(self, transition));
        let cycle = cycle.collect::<Result<_, _>>()?;

        Ok(Witness {
            moves,
            cycle,
            values,
            waiting: state.waiting.iter().map(|&id| self.parts.messages[id].clone()).collect(),
        })
    }

    /// Returns the owed transitions without a fault that stay within an ending.
    fn staying(&mut self, node: Id, ending: &[Id]) -> Result<Vec<Transition>, Halt> {
        self.parts.check_reserve()?;

        let state = self.state(node);
        let mut found = Vec::new();
        for action in state.actions(&mut self.parts)? {
            if action.is_owed(&self.parts) {
                self.transitions(node, &state, action, &mut found)?;
            }
        }

        found.retain(|step| step.faults == 0 && ending.binary_search(&step.to).is_ok());
        Ok(found)
    }

    /// Returns a way from `home` back to it that tries each action that is owed there, to show that
    /// none helps.
    fn cycle(&mut self, home: Id, ending: &[Id]) -> Result<Vec<Transition>, Halt> {
        let mut cycle: Vec<Transition> = Vec::new();
        for first in self.staying(home, ending)? {
            let is_enough = cycle.len() >= LONG_CYCLE
                || !cycle.is_empty() && self.parts.check_budget().is_err();
            if is_enough || cycle.iter().any(|step| step.action == first.action) {
                continue;
            }

            // A breadth-first search finds the shortest way back.
            let mut via = Map::from_iter([(first.to, first)]);
            let mut queue = VecDeque::from([first.to]);
            while !via.contains_key(&home) {
                let node = queue.pop_front().expect("an ending is strongly connected");
                for next in self.staying(node, ending)? {
                    if via.try_insert(next.to, next).is_ok() {
                        queue.push_back(next.to);
                    }
                }
            }

            // `via` gives the transitions from the last to the first.
            let start = cycle.len();
            cycle.extend(core::iter::successors(Some(via[&home]), |step| {
                (step.from != home).then(|| via[&step.from])
            }));
            cycle[start..].reverse();
        }
        Ok(cycle)
    }
}

/// A state with what the search leaves out: the ids of its runs, and its unread values.
struct Runs {
    stacks: Vec<Stack>,
    last_run: u32,
    values: Vec<Vec<Value>>,
}

impl Runs {
    fn follow(&mut self, graph: &mut Graph<'_>, transition: Transition) -> Result<Vec<Act>, Halt> {
        graph.parts.check_reserve()?;
        let design = graph.parts.design;
        let mut acts = Vec::new();

        let stack = match transition.action {
            Action::Continue(stack) => self.take(&graph.parts.stacks[stack]),
            Action::Deliver(message) | Action::Duplicate(message) | Action::Start(message) => {
                let start = graph.parts.start(message);
                let mut stack = graph.parts.stacks[start].clone();
                self.last_run += 1;
                stack.frames[0].0 = self.last_run;

                let handler = design.handler_of(stack.root());
                let act = |kind| Act::new(handler.role, self.last_run, handler.line, kind);
                acts.push(act(ActKind::Start(stack.root().clone())));
                acts.extend(transition.action.is_fault().then(|| act(ActKind::Duplicate)));
                stack
            }
            Action::Restart(role) => {
                self.values[role] = design.roles[role].restarted(&self.values[role]);
                let frames = self.stacks.iter().flat_map(|stack| &stack.frames);
                let dead =
                    frames.filter(|(_, frame)| moves::dies(design, frame, role)).cloned().collect();
                self.stacks = self
                    .stacks
                    .iter()
                    .flat_map(|stack| moves::restart(design, stack, role).stacks)
                    .collect();
                return Ok(vec![Act::new(role, 0, 0, ActKind::Restart(dead))]);
            }
        };

        let role = design.handler_of(&stack.top().1.message).role;
        let mut found = Move::of(design, &stack, &self.values[role], self.last_run)?;
        let outcome = found.outcomes.swap_remove(transition.outcome);

        graph.parts.spend(OPERATION * found.operations);
        graph.parts.bytes += 256 * outcome.acts.len() + bytes(outcome.values.iter().flatten());

        if let Some(values) = outcome.values {
            self.values[role] = values;
        }
        self.last_run = outcome.last_run;
        self.stacks.extend(outcome.stacks);
        acts.extend(outcome.acts);
        Ok(acts)
    }

    /// Removes the longest-waiting stack that equals `wanted` apart from its ids.
    fn take(&mut self, wanted: &Stack) -> Stack {
        let is_wanted = |stack: &Stack| {
            let frames = stack.frames.iter().map(|(_, frame)| frame);
            stack.origin == wanted.origin && frames.eq(wanted.frames.iter().map(|(_, frame)| frame))
        };
        let index = self.stacks.iter().position(is_wanted).expect("the path made the stack");
        self.stacks.remove(index)
    }
}
