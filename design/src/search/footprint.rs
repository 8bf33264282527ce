//! Finds the tasks of a design, and everything that each can read, write and send. Every branch is
//! taken to be possible.

use alloc::{
    collections::{BTreeMap, BTreeSet},
    vec,
    vec::Vec,
};

use super::keys::{Ids, Key, MEMBERS, Mask, OTHER, SET, Shape, Task, keys_in};
use crate::{
    Design, Handler, Trigger, Value,
    code::{Expr, ExprKind, OpKind, Operator, Request},
};

const MAX_TASKS: usize = 512;
/// The number of expressions and tasks that the analysis visits before it gives up.
const MAX_VISITS: usize = 2_000_000;

/// The effects of a task.
#[derive(Default)]
pub(super) struct Footprint {
    /// For each value of its role, the cells that it reads. A set has a cell for each key, and any
    /// other value has one.
    pub(super) reads: Vec<Mask>,
    pub(super) writes: Vec<Mask>,
    pub(super) calls: BTreeSet<Task>,
    pub(super) publishes: BTreeSet<Task>,
    /// The handlers that its guard tests with `running`.
    pub(super) watches: BTreeSet<usize>,
}

/// Returns the footprint of each task that might run, or `None` if the analysis cannot follow the
/// design.
pub(super) fn footprints(design: &Design, ids: &Ids) -> Option<BTreeMap<Task, Footprint>> {
    // Such a range can fail before it has produced a task, and no slice would then be sure to meet
    // the error.
    let can_fail = |kind: &ExprKind| matches!(kind, ExprKind::Min(_) | ExprKind::Max(_));
    let mut ranges = design.handlers.iter().flat_map(|handler| &handler.ranges);
    if ranges.any(|range| range.contains(&can_fail)) {
        return None;
    }

    let initial = design.roles.iter().map(|role| {
        role.variables.iter().map(|variable| ids.shape(&variable.initial)).collect::<Vec<_>>()
    });
    let mut analysis = Analysis { design, ids, values: initial.collect(), visits: 0 };
    loop {
        let before = analysis.values.clone();
        let found = analysis.round()?;
        if analysis.values == before {
            return Some(found);
        }
    }
}

struct Analysis<'a> {
    design: &'a Design,
    ids: &'a Ids,
    /// The shapes of each role's values, which only grow.
    values: Vec<Vec<Shape>>,
    visits: usize,
}

impl Analysis<'_> {
    /// Follows each job, and all that it sends, with the shapes that are known so far.
    fn round(&mut self) -> Option<BTreeMap<Task, Footprint>> {
        let jobs = self.design.handlers.iter().enumerate();
        let jobs = jobs.filter(|(_, handler)| handler.trigger != Trigger::On);
        let mut open: Vec<_> =
            jobs.map(|(handler, _)| Task { handler, arguments: Vec::new() }).collect();

        let mut found = BTreeMap::new();
        while let Some(task) = open.pop() {
            self.visits += 1;
            if found.len() > MAX_TASKS || self.visits > MAX_VISITS {
                return None;
            } else if found.contains_key(&task) {
                continue;
            }

            let handler = &self.design.handlers[task.handler];
            let mut walk = Walk::new(self, handler, &task);
            if let Some(range) = handler.ranges.get(task.arguments.len()) {
                open.extend(keys_in(walk.shape(range).members).map(|key| task.with(key)));
            } else {
                let footprint = walk.follow(&task)?;
                open.extend(footprint.calls.iter().chain(&footprint.publishes).cloned());
                found.insert(task, footprint);
            }
        }
        Some(found)
    }
}

impl Task {
    fn with(&self, key: Key) -> Self {
        Self { handler: self.handler, arguments: [&self.arguments[..], &[key]].concat() }
    }
}

/// One pass through the code of a task.
struct Walk<'a> {
    design: &'a Design,
    ids: &'a Ids,
    handler: &'a Handler,
    values: &'a mut [Shape],
    locals: Vec<Shape>,
    visits: &'a mut usize,
    footprint: Footprint,
}

impl<'a> Walk<'a> {
    fn new(analysis: &'a mut Analysis<'_>, handler: &'a Handler, task: &Task) -> Self {
        let mut locals: Vec<_> = task.arguments.iter().map(|&key| Shape::of_key(key)).collect();
        locals.resize(handler.locals.len(), Shape::default());

        let Analysis { design, ids, values, visits } = analysis;
        let values = &mut values[handler.role];
        let none = vec![0; values.len()];
        let footprint = Footprint { reads: none.clone(), writes: none, ..Footprint::default() };
        Self { design, ids, handler, values, locals, visits, footprint }
    }

    /// Returns the footprint of a task. Jumps go forwards, so each assignment that can reach an
    /// instruction has been seen before it.
    fn follow(mut self, task: &Task) -> Option<Footprint> {
        for (range, key) in self.handler.ranges.iter().zip(&task.arguments) {
            self.read(range, 1 << key);
        }
        self.handler.guard.iter().for_each(|guard| self.read(guard, MEMBERS));

        for op in &self.handler.code {
            *self.visits += 1;
            if let OpKind::Store { variable, value } = &op.kind {
                self.store(*variable, value);
                continue;
            }
            op.kind.operands().iter().for_each(|operand| self.read(operand, MEMBERS));

            match &op.kind {
                OpKind::Let { local, value } => {
                    // A temporary is used once, straight after it is set.
                    let is_temporary = self.handler.locals[*local].is_empty();
                    let earlier = if is_temporary { Shape::default() } else { self.locals[*local] };
                    self.locals[*local] = self.shape(value).or(earlier);
                }
                OpKind::Publish(request) => {
                    let tasks = self.tasks(request)?;
                    self.footprint.publishes.extend(tasks);
                }
                OpKind::Call { request, result, .. } => {
                    let tasks = self.tasks(request)?;
                    self.footprint.calls.extend(tasks);
                    if let Some(local) = *result {
                        self.locals[local] = Shape::ANY;
                    }
                }
                _ => {}
            }
        }
        Some(self.footprint)
    }

    fn tasks(&mut self, request: &Request) -> Option<Vec<Task>> {
        let mut tasks = vec![Task { handler: request.handler, arguments: Vec::new() }];
        for argument in &request.arguments {
            let keys = keys_in(self.shape(argument).own);
            tasks = tasks.iter().flat_map(|task| keys.clone().map(|key| task.with(key))).collect();
            *self.visits += tasks.len();
            if tasks.len() > MAX_TASKS {
                return None;
            }
        }
        Some(tasks)
    }

    fn is_set(&self, variable: usize) -> bool {
        matches!(self.design.roles[self.handler.role].variables[variable].initial, Value::Set(_))
    }

    /// Returns the cells of a value that can hold members with these keys.
    fn cells(&self, variable: usize, keys: Mask) -> Mask {
        if self.is_set(variable) { keys & self.values[variable].members } else { 1 << OTHER }
    }

    fn store(&mut self, variable: usize, value: &Expr) {
        self.values[variable] = self.shape(value).or(self.values[variable]);

        let changed = if self.is_set(variable) { self.update(variable, value) } else { None };
        if changed.is_none() {
            self.read(value, MEMBERS);
        }
        self.footprint.writes[variable] |= self.cells(variable, changed.unwrap_or(MEMBERS));
    }

    /// If an expression only adds members to a set and removes some, reads its other operands and
    /// returns their keys.
    fn update(&mut self, set: usize, expr: &Expr) -> Option<Mask> {
        match &expr.kind {
            ExprKind::Variable(variable) if *variable == set => Some(0),
            ExprKind::Binary(Operator::Add | Operator::Subtract, left, right) => {
                let earlier = self.update(set, left)?;
                self.read(right, MEMBERS);
                Some(earlier | self.shape(right).members)
            }
            _ => None,
        }
    }

    /// Records the cells on which an expression depends. If it is a set, only members with the
    /// `wanted` keys matter.
    fn read(&mut self, expr: &Expr, wanted: Mask) {
        *self.visits += 1;
        match &expr.kind {
            ExprKind::Variable(variable) => {
                self.footprint.reads[*variable] |= self.cells(*variable, wanted);
            }
            ExprKind::Binary(
                Operator::Add | Operator::Subtract | Operator::Intersect,
                left,
                right,
            ) => {
                self.read(left, wanted);
                self.read(right, wanted);
            }
            ExprKind::Binary(Operator::In | Operator::NotIn, member, set) => {
                self.read(member, MEMBERS);
                let keys = self.shape(member).members;
                self.read(set, keys);
            }
            ExprKind::Binary(_, left, right)
            | ExprKind::Filter { source: left, condition: right } => {
                self.read(left, MEMBERS);
                self.read(right, MEMBERS);
            }
            ExprKind::Not(inner)
            | ExprKind::Count(inner)
            | ExprKind::Min(inner)
            | ExprKind::Max(inner) => self.read(inner, MEMBERS),
            ExprKind::Set(items) => items.iter().for_each(|item| self.read(item, MEMBERS)),
            ExprKind::Running(handler) => _ = self.footprint.watches.insert(*handler),
            ExprKind::Constant(_)
            | ExprKind::Local(_)
            | ExprKind::Take(_)
            | ExprKind::Member(_) => {}
        }
    }

    fn shape(&mut self, expr: &Expr) -> Shape {
        *self.visits += 1;
        match &expr.kind {
            ExprKind::Constant(value) => self.ids.shape(value),
            ExprKind::Variable(variable) => self.values[*variable],
            ExprKind::Local(local) | ExprKind::Take(local) => self.locals[*local],
            ExprKind::Set(items) => {
                Shape::set(items.iter().fold(0, |keys, item| keys | self.shape(item).members))
            }
            ExprKind::Filter { source, .. } | ExprKind::Binary(Operator::Intersect, source, _) => {
                Shape::set(self.shape(source).members)
            }
            ExprKind::Min(set) | ExprKind::Max(set) => Shape::single(self.shape(set).members),
            ExprKind::Member(_) | ExprKind::Count(_) => Shape::single(MEMBERS),
            ExprKind::Binary(operator @ (Operator::Add | Operator::Subtract), left, right) => {
                let left = self.shape(left);
                if left.own & !(1 << SET) != 0 {
                    // Arithmetic can give any number.
                    left.or(Shape::single(MEMBERS))
                } else if *operator == Operator::Add {
                    Shape::set(left.members | self.shape(right).members)
                } else {
                    left
                }
            }
            ExprKind::Binary(..) | ExprKind::Not(_) | ExprKind::Running(_) => {
                Shape::single(1 << OTHER)
            }
        }
    }
}
