//! Folds a tree into reactions, by merging its equal subtrees.
//!
//! The model lets only tasks succeed or fail, so signals, tests and choices among declared results
//! become branches of one choice. It is made before the function waits for a call, or after the
//! call has returned.

use std::collections::BTreeMap;

use coordinator_workflow::{
    Branch, Definition, Effects, End, Input, Kind, Lookup, Reaction, Reactions, StateId, Target,
    TaskId, TaskSet, Workflow,
};

use super::{
    duties::Duties,
    picture::Picture,
    recording::{self, Kit, Recording, To},
    tree::{Chosen, Edge, Event, Node, Tree},
};
use crate::{Error, error::printable};

/// The result that each state stands for, as code. Names cannot have it, because links store them.
pub(super) type Values = BTreeMap<StateId, String>;

struct Folder<'a, 'b> {
    tree: &'b Tree<'a>,
    picture: Picture<'a, 'b>,
    reactions: Vec<Reaction>,
    ids: BTreeMap<Reaction, u16>,
    /// The reaction of each node of the tree.
    targets: Vec<Target>,
    /// The state that names each branch of the choice.
    branches: Vec<StateId>,
    lookups: BTreeMap<TaskId, Lookup>,
    values: Values,
    is_too_large: bool,
}

pub(super) fn fold(
    recording: &Recording,
    tree: &Tree<'_>,
) -> Result<(Definition, Reactions, Values), Error> {
    let mut picture = Picture::new(recording, tree);
    let usual = picture.label("no other input arrives", 0);
    let mut folder = Folder {
        tree,
        picture,
        reactions: Vec::new(),
        ids: BTreeMap::new(),
        targets: vec![Target::Skip; tree.nodes.len()],
        branches: vec![usual],
        lookups: BTreeMap::new(),
        values: Values::new(),
        is_too_large: false,
    };

    for (index, node) in tree.nodes.iter().enumerate().rev().filter(|(_, it)| it.is_known) {
        let reaction = folder.reaction(node);
        folder.targets[index] = folder.intern(reaction);
    }

    let effects = Effects {
        requests: tree.groups.iter().map(|it| it.iter().collect()).collect(),
        forgetful: tree.tasks.select(|it| it.forgets_refusal(recording)).iter().collect(),
        lookups: folder.lookups.into_values().collect(),
    };

    let Folder {
        mut picture, reactions: mut nodes, targets, branches, values, is_too_large, ..
    } = folder;
    if is_too_large {
        let advice = "check a part of it, or declare fewer signals and results";
        return Err(Error::new(
            recording.line,
            0,
            format!("the saga has too many different runs: {advice}"),
        ));
    }

    // The root is higher than any of its subtrees, so it is the last to be added.
    if targets[0] == Target::Skip {
        nodes = vec![Reaction::default()];
    }

    let branches = branches.into_iter().map(|next| Branch { next, guard: None }).collect();
    let reactions = Reactions {
        kit: recording.kit.id().into(),
        is_durable: recording.kit == Kit::Temporal,
        is_partial: false,
        recovery: tree.tasks.select(|it| it.is_recovery).iter().collect(),
        choice: Some(picture.add("Inputs", 0, Kind::Choice { branches })),
        nodes,
        effects: Some(effects),
    };
    Ok((picture.finish(), reactions, values))
}

impl<'a> Folder<'a, '_> {
    fn intern(&mut self, reaction: Reaction) -> Target {
        if let Some(id) = self.ids.get(&reaction) {
            return Target::Node(*id);
        }

        let count = Some(self.reactions.len()).filter(|it| *it < Reactions::MAX_NODES);
        let Some(id) = count.and_then(|it| u16::try_from(it).ok()) else {
            self.is_too_large = true;
            return Target::Skip;
        };

        self.reactions.push(reaction.clone());
        self.ids.insert(reaction, id);
        Target::Node(id)
    }

    /// Returns a reaction that does nothing but wait for one of these inputs.
    fn waiting(&mut self, edges: Vec<(Input, Target)>) -> Target {
        self.intern(Reaction { edges, ..Reaction::default() })
    }

    fn target(&self, edge: &Edge<'_>) -> Target {
        match edge.to {
            To::Node(child) => self.targets[child],
            To::Retry => Target::Retry,
            To::Skip => Target::Skip,
        }
    }

    fn reaction(&mut self, node: &Node<'a>) -> Reaction {
        let mut reaction = Reaction {
            abandons: node.abandons.clone(),
            calls: node.calls.clone(),
            ..Reaction::default()
        };
        if let Some((end, limits)) = self.end(node) {
            (reaction.end, reaction.limits) = (Some(end), limits);
            reaction.lost_reply = node.lost_reply;
            return reaction;
        }

        let (mut signals, usual) = (Vec::new(), self.tree.usual_edge(node).map(|it| it.event));
        let mut edges: Vec<&Edge<'_>> = node.edges.iter().collect();
        edges.sort_by_key(|it| Some(it.event) != usual);
        if node.is_choice() {
            return self.choice(node, reaction, &edges);
        }

        for edge in edges {
            let input = match edge.event {
                Event::Signal(name, line) => {
                    signals.push(self.branch(
                        node,
                        edge,
                        &format!("the signal {name} arrives"),
                        line,
                    ));
                    continue;
                }
                Event::Result(task, _) => Input::Success(task),
                Event::Failure(task, failure) => Input::Failure(task, failure),
                Event::Cancellation => Input::Cancellation,
                Event::Choice(..) => continue,
            };
            if reaction.edges.iter().all(|it| it.0 != input) {
                let target = match edge.event {
                    Event::Result(task, _) => self.results(node, task),
                    _ => self.target(edge),
                };
                reaction.edges.push((input, target));
            }
        }

        // A kit omits a timer that cannot fire next.
        for &timer in node.pending.iter().filter(|it| self.tree.tasks.get(**it).declared.is_none())
        {
            if reaction.edges.iter().all(|it| it.0 != Input::Success(timer)) {
                reaction.edges.push((Input::Success(timer), Target::Skip));
            }
        }

        // A second crash of a worker would only repeat the call once more.
        let crash = |it: &TaskId| Some(Input::Failure(*it, self.tree.tasks.get(*it).crash()?));
        reaction.edges.extend(node.pending.iter().filter_map(crash).map(|it| (it, Target::Skip)));
        self.offer(node, reaction, signals)
    }

    /// Adds the outcomes of a test or a loop, with the usual one first. If all outcomes have the
    /// same target, no labelled branch is added.
    fn choice(&mut self, node: &Node<'a>, mut reaction: Reaction, edges: &[&Edge<'_>]) -> Reaction {
        let first = self.target(edges[0]);
        if edges.iter().all(|it| self.target(it) == first) {
            if let (Target::Node(next), true) = (first, reaction == Reaction::default()) {
                return self.reactions[usize::from(next)].clone();
            }
            reaction.edges.push((Input::Branch(0), first));
            return reaction;
        }

        for edge in edges {
            let Event::Choice(line, value) = edge.event else { continue };
            let label = match value {
                Chosen::Test(value) => format!("the test on line {line} is {value}"),
                Chosen::Items(count) => crate::encoding::loop_label(line, count),
            };
            // In a rollback, the first outcome gets a label too.
            reaction.edges.push(if reaction.edges.is_empty() && node.ahead.is_some() {
                (Input::Branch(0), first)
            } else {
                self.branch(node, edge, &label, line)
            });
        }
        reaction
    }

    /// Adds the choice among the signals that can arrive after a reaction.
    fn offer(
        &mut self,
        node: &Node<'a>,
        mut reaction: Reaction,
        mut signals: Vec<(Input, Target)>,
    ) -> Reaction {
        if signals.is_empty() {
            return reaction;
        }

        if let (Some(&(wait, _)), true) = (node.calls.last(), node.pending.is_empty()) {
            reaction.edges.insert(0, (Input::Success(wait), self.waiting(signals)));
            return reaction;
        }

        let is_usual =
            matches!(self.tree.usual_edge(node), Some(Edge { event: Event::Signal(..), .. }));
        let silence = (Input::Branch(0), self.waiting(reaction.edges));
        signals.insert(is_usual.into(), silence);
        reaction.edges = signals;
        reaction
    }

    /// Returns the continuation after a task has succeeded. It is a choice if the task has several
    /// results, or is a timer whose firing is a fault or a detour.
    fn results(&mut self, node: &Node<'a>, task: TaskId) -> Target {
        if let Some(steps) = self.tree.tasks.sought(task) {
            return self.lookup(node, task, steps);
        }

        let request = self.tree.tasks.get(task);
        let usual = self.tree.usual_edge(node).map(|it| it.event);
        let mut own: Vec<(usize, &Edge<'_>)> = Vec::new();
        for edge in node.edges.iter().filter(|it| it.to != To::Skip) {
            match edge.event {
                Event::Result(other, index) if other == task => own.push((index, edge)),
                _ => {}
            }
        }
        own.sort_by_key(|(_, edge)| Some(edge.event) != usual);

        let is_notable = |edge: &Edge<'_>| edge.is_fault || self.is_detour(node, edge);
        let name = self.picture.name(task).to_owned();
        let branches = match own[..] {
            [] => return Target::Skip,
            [(_, edge)] if request.declared.is_none() && is_notable(edge) => {
                vec![self.branch(node, edge, &format!("the {name} fires"), request.line)]
            }
            [(_, edge)] => return self.target(edge),
            _ => {
                let branch = |(index, edge): &(usize, &Edge<'_>)| match index {
                    0 if !self.is_detour(node, edge) => (Input::Branch(0), self.target(edge)),
                    _ => {
                        let label =
                            format!("{name} returns its result {}", index.saturating_add(1));
                        let state = self.picture.label(&label, request.line);
                        let value = request.declared.and_then(|it| it.results.0.get(*index));
                        self.values.extend(value.map(|value| (state, printable(value))));
                        self.branch(node, edge, &label, request.line)
                    }
                };
                own.iter().map(branch).collect()
            }
        };
        self.waiting(branches)
    }

    /// Returns the continuation after a lookup of these steps. The search takes the branch that
    /// matches their actual effect.
    fn lookup(&mut self, node: &Node<'a>, task: TaskId, steps: TaskSet) -> Target {
        let (name, line) = (self.picture.name(task).to_owned(), self.tree.tasks.get(task).line);
        let [found, missing] =
            ["the effect", "nothing"].map(|it| self.number(&format!("{name} finds {it}"), line));
        self.lookups.insert(task, Lookup::new(task, steps, found, missing));

        let branches = [(0, found), (1, missing)].map(|(index, branch)| {
            let target = match node.edges.iter().find(|it| it.event == Event::Result(task, index)) {
                Some(edge) => self.target(edge),
                // A search that reaches a reaction without inputs is incomplete.
                None => self.waiting(Vec::new()),
            };
            (Input::Branch(branch), target)
        });
        self.waiting(branches.into())
    }

    /// Returns whether an edge leaves the runs that can succeed without a fault.
    fn is_detour(&self, node: &Node<'_>, edge: &Edge<'_>) -> bool {
        node.ahead.is_some() && self.tree.child(edge.to).is_some_and(|it| it.ahead.is_none())
    }

    /// Returns an edge as a branch of the choice, which `label` describes as a clause.
    fn branch(
        &mut self,
        node: &Node<'_>,
        edge: &Edge<'_>,
        label: &str,
        line: u32,
    ) -> (Input, Target) {
        let branch = self.number(label, line);
        let is_cause = edge.is_fault || self.is_detour(node, edge);
        (if is_cause { Input::Detour(branch) } else { Input::Branch(branch) }, self.target(edge))
    }

    /// Returns the number of the branch with a label.
    fn number(&mut self, label: &str, line: u32) -> u8 {
        let state = self.picture.label(label, line);
        let known = self.branches.iter().position(|it| *it == state);
        if known.is_none() && self.branches.len() < Workflow::MAX_RULES {
            self.branches.push(state);
        }

        let place = self.branches.iter().position(|it| *it == state);
        self.is_too_large |= place.is_none();
        // Without a place, the whole import fails.
        place.and_then(|it| u8::try_from(it).ok()).unwrap_or_default()
    }

    /// Returns the ending of a node, and its limits.
    fn end(&mut self, node: &Node<'_>) -> Option<(End, Vec<(TaskId, u8)>)> {
        let state = self.picture.ending(node.end?)?;
        let Duties { required, replaced, limits } = self.tree.duties(node);
        Some(match node.end? {
            recording::End::Succeeded {} => (
                End::Succeeded(state, required.iter().collect(), replaced.iter().collect()),
                limits,
            ),
            recording::End::Stuck { .. } => (End::Stuck(state), limits),
            recording::End::TaskFailure { .. } => (End::FailedTask(state), Vec::new()),
            recording::End::Failed { .. } | recording::End::Unsupported { .. } => {
                (End::Failed(state), limits)
            }
        })
    }
}
