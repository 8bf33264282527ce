//! Assigns each node a row and a column. The successful paths run down the left, and the recovery
//! is to their right.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
};

use coordinator_workflow::{Kind, Role, Workflow};

use super::outline::{Edge, EdgeKind, Node, Outline};

/// A position in the grid.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Cell {
    pub(super) row: usize,
    pub(super) column: usize,
}

/// The positions of the nodes. They do not depend on the run.
#[derive(Debug, Default)]
pub(super) struct Grid {
    /// The nodes in reading order, except for footers.
    pub(super) nodes: BTreeMap<Cell, Node>,
    pub(super) cells: BTreeMap<Node, Cell>,
    /// The compensation that shares each step's cell. Lanes would be too wide with their
    /// compensations beside them.
    pub(super) footers: BTreeMap<Node, Node>,
}

/// The neighbours of each node in one direction.
struct Links(BTreeMap<Node, Vec<Node>>);

impl Links {
    /// Returns the successors and the predecessors along the edges that pass a test.
    fn both(outline: &Outline, test: impl Fn(&Edge) -> bool) -> (Self, Self) {
        let (mut next, mut previous) = (Self(BTreeMap::new()), Self(BTreeMap::new()));
        for edge in outline.explicit_edges().filter(|edge| test(edge)) {
            next.0.entry(edge.from).or_default().push(edge.to);
            previous.0.entry(edge.to).or_default().push(edge.from);
        }
        (next, previous)
    }

    fn of(&self, node: Node) -> impl DoubleEndedIterator<Item = Node> {
        self.0.get(&node).into_iter().flatten().copied()
    }

    /// Returns the nodes that the roots lead to, each before its neighbours unless a loop prevents
    /// that.
    fn sorted(&self, roots: impl IntoIterator<Item = Node>) -> Vec<Node> {
        let (mut seen, mut order) = (BTreeSet::new(), vec![]);
        for root in roots {
            let mut stack = Vec::from_iter(seen.insert(root).then_some(root));
            while let Some(&node) = stack.last() {
                match self.of(node).rfind(|next| seen.insert(*next)) {
                    Some(next) => stack.push(next),
                    None => order.extend(stack.pop()),
                }
            }
        }

        order.reverse();
        order
    }
}

impl Grid {
    pub(super) fn new(workflow: &Workflow, outline: &Outline) -> Self {
        let mut grid = Self::default();
        grid.place_successful_paths(workflow, outline);
        let forward: BTreeSet<Node> = grid.cells.keys().copied().collect();
        grid.place_compensations(workflow, outline);
        grid.place_recovery(workflow, outline, &forward);
        grid
    }

    /// Returns the numbers of rows and columns.
    pub(super) fn size(&self) -> (usize, usize) {
        let cells = self.nodes.keys();
        cells.fold((0, 0), |size, it| (size.0.max(it.row + 1), size.1.max(it.column + 1)))
    }

    pub(super) fn is_free(&self, row: usize, column: usize) -> bool {
        !self.nodes.contains_key(&Cell { row, column })
    }

    /// Puts a node in the first free cell of a row, from a column on.
    fn put(&mut self, node: Node, row: usize, mut column: usize) {
        while !self.is_free(row, column) {
            column += 1;
        }
        self.nodes.insert(Cell { row, column }, node);
        self.cells.insert(node, Cell { row, column });
    }

    fn place_successful_paths(&mut self, workflow: &Workflow, outline: &Outline) {
        let is_forward = |it: &Edge| it.kind == EdgeKind::Next && !is_recovery(workflow, it.to);
        let (_, previous) = Links::both(outline, is_forward);
        let completing = BTreeSet::from_iter(previous.sorted(outline.ends.iter().copied()));
        let (next, previous) =
            Links::both(outline, |edge| is_forward(edge) && completing.contains(&edge.to));

        let order = next.sorted([Node::Start]);
        let rows = longest_paths(order.iter(), &previous);
        let remaining = longest_paths(order.iter().rev(), &next);

        for row in 0..=rows.values().copied().max().unwrap_or(0) {
            let column = |node| {
                previous.of(node).filter_map(|it| self.cells.get(&it)).map(|it| it.column).min()
            };
            // The body of a loop leads nowhere further down, so it makes way for the path that
            // does.
            let is_loop = |node| remaining[&node] == 0 && !outline.ends.contains(&node);
            let nodes = rows.iter().filter(|it| *it.1 == row).map(|it| *it.0);
            let mut nodes: Vec<_> =
                nodes.map(|it| (column(it), is_loop(it), Reverse(remaining[&it]), it)).collect();
            nodes.sort_unstable();
            for (column, .., node) in nodes {
                self.put(node, row, column.unwrap_or(0));
            }
        }
    }

    /// Puts compensations next to their steps. Those that would widen a row of lanes are left to
    /// `place_recovery`.
    fn place_compensations(&mut self, workflow: &Workflow, outline: &Outline) {
        let steps = self.nodes.clone();
        for (&cell, &step) in &steps {
            let is_alone = steps.keys().filter(|it| it.row == cell.row).count() == 1;
            let Node::State(id) = step else { continue };
            let Some(task) = workflow.callee(id) else { continue };
            for compensation in workflow.opposites(task).iter() {
                let node = Node::State(workflow.caller(compensation));
                if self.cells.contains_key(&node) {
                    continue;
                }

                let edges = outline.edges.iter().filter(|it| it.from == node || it.to == node);
                let is_private = edges.map(|it| (it.from, it.kind)).eq([(step, EdgeKind::Undo)]);
                if !is_alone && is_private && !self.footers.contains_key(&step) {
                    self.footers.insert(step, node);
                    self.cells.insert(node, cell);
                } else if is_alone || is_private {
                    self.put(node, cell.row, cell.column);
                }
            }
        }
    }

    fn place_recovery(&mut self, workflow: &Workflow, outline: &Outline, forward: &BTreeSet<Node>) {
        let (next, previous) = Links::both(outline, |_| true);
        let anchors = self.cells.keys().copied().filter(|it| !outline.ends.contains(it));
        let returning = BTreeSet::from_iter(previous.sorted(anchors));
        let last_row = self.size().0 - 1;

        // Later roots are sorted first, so the states that no drawn edge reaches have to be moved
        // to the end.
        let mut order = next.sorted([Node::Start]);
        order.extend(next.sorted(outline.nodes.iter().rev().copied()));

        for node in order {
            if self.cells.contains_key(&node) {
                continue;
            }

            let sources = previous.of(node).filter_map(|it| Some((*self.cells.get(&it)?, it)));
            let source = sources.max().map(|(cell, it)| (cell, forward.contains(&it)));
            match source {
                // A rollback runs upwards, past the steps that it undoes.
                Some((Cell { row, column }, is_forward)) if returning.contains(&node) => {
                    let climbs = !is_forward && row > 0 && self.is_free(row - 1, column);
                    self.put(node, row - usize::from(climbs), column);
                }
                // The lanes of a rollback need a whole row, so they go below the successful paths.
                Some((cell, false)) if is_parallel(workflow, self.nodes[&cell]) => {
                    self.put(node, cell.row.max(last_row) + 1, 0);
                }
                Some((cell, true)) => self.put_below(node, cell.row, 1, forward),
                Some((cell, false)) => self.put_below(node, cell.row + 1, cell.column, forward),
                None => self.put_below(node, last_row, 1, forward),
            }
        }
    }

    /// Puts a node in the first free cell of a column, from a row on. It steps to the right of the
    /// successful paths if that does not widen the grid.
    fn put_below(&mut self, node: Node, mut row: usize, first: usize, forward: &BTreeSet<Node>) {
        let columns = self.size().1.max(first + 1);
        loop {
            let cells = self.nodes.range(Cell { row, column: 0 }..Cell { row: row + 1, column: 0 });
            let beyond = cells.filter(|it| forward.contains(it.1)).map(|it| it.0.column + 1).max();
            let column = first.max(beyond.unwrap_or(0));
            if column < columns && self.is_free(row, column) {
                return self.put(node, row, column);
            }
            row += 1;
        }
    }
}

/// Returns the length of the longest path to each node, along the links from nodes that come
/// earlier in the order.
fn longest_paths<'a>(order: impl Iterator<Item = &'a Node>, from: &Links) -> BTreeMap<Node, usize> {
    let mut lengths = BTreeMap::new();
    for node in order {
        let longest = from.of(*node).filter_map(|it| lengths.get(&it)).map(|it| it + 1).max();
        lengths.insert(*node, longest.unwrap_or(0));
    }
    lengths
}

fn is_parallel(workflow: &Workflow, node: Node) -> bool {
    matches!(node, Node::State(id) if !workflow.state(id).kind.lanes().is_empty())
}

fn is_recovery(workflow: &Workflow, node: Node) -> bool {
    let Node::State(id) = node else { return false };
    match workflow.state(id).kind {
        Kind::Task { task, .. } => {
            matches!(workflow.task(task).role, Role::Compensation(_) | Role::Handover)
        }
        Kind::Compensate { .. } | Kind::Fail { .. } => true,
        Kind::Pass { .. } | Kind::Choice { .. } | Kind::Parallel { .. } => false,
    }
}
