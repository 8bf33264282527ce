//! Enumerates the control-flow paths through a handler.

use alloc::{vec, vec::Vec};

use crate::code::{Block, Event, Expression, Handler, RoleCode, Statement, StatementKind};

/// The maximum number of paths per handler, and of steps per role. Further paths are skipped, so
/// lints stay fast but may miss a bug.
const MAX_PATHS: usize = 64;
const MAX_STEPS: usize = 20_000;

/// A control-flow path through a handler.
#[derive(Clone, Debug)]
pub(crate) struct Path<'a> {
    pub(crate) handler: &'a Handler,
    pub(crate) steps: Vec<Step<'a>>,
}

#[derive(Clone, Copy, Debug)]
pub(crate) enum Step<'a> {
    /// A statement without blocks.
    Does(&'a Statement),
    /// A condition, or the set of a loop.
    Asks(&'a Expression),
}

/// Returns the paths through each handler of a role, up to the limits. Loop bodies are taken once.
pub(crate) fn paths(code: &RoleCode) -> Vec<Path<'_>> {
    let mut walk = Walk { code, steps: 0, ways: vec![] };
    let mut paths = vec![];
    for handler in &code.handlers {
        walk.ways = vec![handler.guard.iter().map(Step::Asks).collect()];
        if let Some(body) = &handler.body {
            walk.block(body);
        }
        paths.extend(walk.ways.drain(..).map(|steps| Path { handler, steps }));
    }
    paths
}

struct Walk<'a> {
    code: &'a RoleCode,
    steps: usize,
    ways: Vec<Vec<Step<'a>>>,
}

impl<'a> Walk<'a> {
    fn add(&mut self, step: Step<'a>) {
        self.steps += self.ways.len();
        self.ways.iter_mut().for_each(|way| way.push(step));
    }

    fn block(&mut self, block: &'a Block) {
        for statement in block {
            if self.steps > MAX_STEPS {
                return;
            }
            match &statement.kind {
                StatementKind::If { condition, then, otherwise } => {
                    self.add(Step::Asks(condition));
                    let before = self.ways.clone();
                    self.block(then);
                    if self.ways.len() + before.len() <= MAX_PATHS {
                        let after = core::mem::replace(&mut self.ways, before);
                        self.block(otherwise);
                        let others = core::mem::replace(&mut self.ways, after);
                        self.ways.extend(others);
                    }
                }
                StatementKind::For { set, body, .. } => {
                    self.add(Step::Asks(set));
                    self.block(body);
                }
                StatementKind::Call { function, .. } => {
                    self.add(Step::Does(statement));
                    if let Some(body) = self.code.functions.get(usize::from(*function)) {
                        self.block(body);
                    }
                }
                _ => self.add(Step::Does(statement)),
            }
        }
    }
}

impl<'a> Path<'a> {
    /// Returns the statements in order.
    pub(crate) fn statements(&self) -> impl Iterator<Item = &'a Statement> {
        self.steps.iter().filter_map(|step| match step {
            Step::Does(statement) => Some(*statement),
            Step::Asks(_) => None,
        })
    }

    /// Returns whether the path belongs to a `boot` handler.
    pub(crate) fn boots(&self) -> bool {
        self.handler.events.iter().any(|event| matches!(event, Event::Boot | Event::EmptyBoot))
    }

    /// Returns the assigned variables, as a bit set.
    pub(crate) fn assigned(&self) -> u64 {
        self.steps.iter().fold(0, |all, step| all | step.assigned())
    }

    /// Returns the variables that are read before they are assigned.
    pub(crate) fn read_first(&self) -> u64 {
        let (mut read, mut assigned) = (0, 0);
        for step in &self.steps {
            read |= step.read() & !assigned;
            assigned |= step.assigned();
        }
        read
    }

    /// Returns the states entered, in order.
    pub(crate) fn entered(&self) -> impl Iterator<Item = u8> {
        self.statements().filter_map(|statement| match statement.kind {
            StatementKind::Goto(state) => Some(state),
            _ => None,
        })
    }
}

impl<'a> Step<'a> {
    /// Returns the expressions that this step evaluates.
    pub(crate) fn expressions(self) -> Vec<&'a Expression> {
        match self {
            Self::Does(statement) => statement.kind.expressions(),
            Self::Asks(expression) => vec![expression],
        }
    }

    /// Returns the variables that this step reads.
    pub(crate) fn read(self) -> u64 {
        self.expressions().iter().fold(0, |all, expression| all | expression.variables())
    }

    fn assigned(self) -> u64 {
        match self {
            Self::Does(Statement { kind: StatementKind::Assign { place, .. }, .. }) => {
                place.variable()
            }
            _ => 0,
        }
    }
}
