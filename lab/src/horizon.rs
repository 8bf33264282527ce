//! Finds how many values of `attempt` a program can tell apart, so that a search can stop counting
//! there.
//!
//! The analysis follows every branch of every timeout handler and tracks an upper bound for each
//! number. The result is the timer's *horizon*. An overestimate only makes the search visit more
//! states, but an underestimate would make it miss behaviour.

use alloc::{vec, vec::Vec};

use crate::{
    Program, Value,
    code::{Event, Expression, Place, RoleCode, Statement, StatementKind},
    syntax::Operator,
    vocabulary::Builtin,
};

/// `attempt` saturates here, so this horizon is always safe.
const UNBOUNDED: u8 = u8::MAX;
/// The most statements and expressions visited per timer. Nested calls can multiply them
/// exponentially.
const MAX_VISITS: u32 = 20_000;

impl Program {
    /// Returns a number `H >= 1` such that `timer` behaves the same for every `attempt >= H`, in a
    /// run of at most `processes` processes.
    ///
    /// `H` is as small as the comparisons in the source allow: 1 for `attempt == 0`, 3 for
    /// `attempt < 3`. `H` is 255, the maximum value of `attempt`, if `attempt` is stored, sent, or
    /// compared with a number that has no known bound.
    pub fn attempt_horizon(&self, timer: u8, processes: u8) -> u8 {
        let Some(info) = self.timers().get(usize::from(timer)) else { return 1 };
        let mut roles = self.roles().iter().zip(&self.code);
        let Some((_, code)) = roles.find(|(role, _)| role.role == info.role) else { return 1 };
        let variables = Analysis::variable_bounds(code, processes);

        // `arm other again` hands `attempt + 1` to `other`, so a timer that is `hops` away needs
        // `hops` fewer values from this one. Breadth-first order finds the fewest hops.
        let mut queue = vec![(timer, 0_u8)];
        let (mut horizon, mut next) = (1, 0);
        while let Some(&(timer, hops)) = queue.get(next) {
            next += 1;
            let mut analysis = Analysis::new(code, &variables, processes);
            analysis.timeout(timer);

            if analysis.horizon == UNBOUNDED {
                return UNBOUNDED;
            }
            horizon = horizon.max(analysis.horizon.saturating_sub(hops));
            for other in analysis.armed_again {
                if queue.iter().all(|(known, _)| *known != other) {
                    queue.push((other, hops + 1));
                }
            }
        }

        horizon
    }
}

/// The statically known part of a value.
#[derive(Clone, Copy)]
struct Bound {
    /// The greatest value, if it is a number.
    max: u32,
    /// If true, the value is at least `attempt`. If false, it is the same for every `attempt` from
    /// the horizon on.
    grows: bool,
}

impl Bound {
    const UNKNOWN: Self = Self::at_most(Program::MAX_NUMBER);

    const fn at_most(max: u32) -> Self {
        Self { max, grows: false }
    }
}

struct Analysis<'a> {
    code: &'a RoleCode,
    variables: &'a [Bound],
    processes: u8,
    horizon: u8,
    armed_again: Vec<u8>,
    visits: u32,
}

impl<'a> Analysis<'a> {
    const fn new(code: &'a RoleCode, variables: &'a [Bound], processes: u8) -> Self {
        Self { code, variables, processes, horizon: 1, armed_again: vec![], visits: 0 }
    }

    /// Bounds each variable that is never assigned by its initial value.
    fn variable_bounds(code: &RoleCode, processes: u8) -> Vec<Bound> {
        let bodies = code.handlers.iter().filter_map(|handler| handler.body.as_ref());
        let bodies = bodies.chain(&code.functions);
        let mut bounds = vec![];
        for (index, (_, initial)) in (0..).zip(&code.initial) {
            let max = Analysis::new(code, &bounds, processes).bound(initial, &[]).max;
            let changes = bodies.clone().any(|body| assigns(body, Place::Variable(index)));
            bounds.push(if changes { Bound::UNKNOWN } else { Bound::at_most(max) });
        }
        bounds
    }

    fn timeout(&mut self, timer: u8) {
        for handler in &self.code.handlers {
            if handler.events.contains(&Event::Timeout(timer)) {
                if let Some(guard) = &handler.guard {
                    self.observe(guard, &[]);
                }
                self.block(handler.body.as_deref().unwrap_or_default(), vec![]);
            }
        }
    }

    fn block(&mut self, statements: &[Statement], mut locals: Vec<Bound>) {
        for (index, Statement { kind, .. }) in statements.iter().enumerate() {
            self.visits += 1;
            if self.visits > MAX_VISITS {
                self.horizon = UNBOUNDED;
                return;
            }

            match kind {
                // The first assignment to a local is its `let`.
                StatementKind::Assign { place: Place::Local(local), value }
                    if usize::from(*local) >= locals.len() =>
                {
                    let bound = self.bind(*local, value, &locals, &statements[index + 1..]);
                    locals.resize(usize::from(*local), Bound::UNKNOWN);
                    locals.push(bound);
                }
                StatementKind::Call { function, arguments } => {
                    let body = &self.code.functions[usize::from(*function)];
                    let bind = |(local, value)| self.bind(local, value, &locals, body);
                    let parameters = (0..).zip(arguments).map(bind).collect();
                    self.block(body, parameters);
                }
                StatementKind::If { condition, then, otherwise } => {
                    self.observe(condition, &locals);
                    self.block(then, locals.clone());
                    self.block(otherwise, locals.clone());
                }
                StatementKind::For { set, body, .. } => {
                    self.observe(set, &locals);
                    self.block(body, [&locals[..], &[Bound::UNKNOWN]].concat());
                }
                StatementKind::Arm { timer, again: true } => self.armed_again.push(*timer),
                _ => kind.expressions().into_iter().for_each(|value| self.observe(value, &locals)),
            }
        }
    }

    /// Returns the bound of a new local. One that is assigned again in its `scope` is treated like
    /// a variable.
    fn bind(
        &mut self,
        local: u8,
        value: &Expression,
        locals: &[Bound],
        scope: &[Statement],
    ) -> Bound {
        if assigns(scope, Place::Local(local)) {
            self.observe(value, locals);
            Bound::UNKNOWN
        } else {
            self.bound(value, locals)
        }
    }

    /// Visits an expression whose exact value matters.
    fn observe(&mut self, expression: &Expression, locals: &[Bound]) {
        if self.bound(expression, locals).grows {
            self.horizon = UNBOUNDED;
        }
    }

    fn bound(&mut self, expression: &Expression, locals: &[Bound]) -> Bound {
        self.visits += 1;
        let at = |bounds: &[Bound], index: u8| {
            bounds.get(usize::from(index)).copied().unwrap_or(Bound::UNKNOWN)
        };

        match expression {
            Expression::Attempt => Bound { max: UNBOUNDED.into(), grows: true },
            Expression::Constant(Value::Number(number)) => Bound::at_most(*number),
            Expression::Place(Place::Variable(index)) => at(self.variables, *index),
            Expression::Place(Place::Local(index)) => at(locals, *index),
            Expression::Not(inner) => self.bound(inner, locals),
            Expression::Binary { operator, left, right } => {
                let (left, right) = (self.bound(left, locals), self.bound(right, locals));
                self.operation(*operator, left, right)
            }
            Expression::Set(parts) | Expression::Call { arguments: parts, .. } => {
                for part in parts {
                    self.observe(part, locals);
                }
                let counts =
                    matches!(expression, Expression::Call { function: Builtin::Count, .. });
                if counts { Bound::at_most(self.processes.into()) } else { Bound::UNKNOWN }
            }
            Expression::Constant(_)
            | Expression::Me
            | Expression::Everyone
            | Expression::Only(_)
            | Expression::All(_)
            | Expression::Log { .. } => Bound::UNKNOWN,
        }
    }

    fn operation(&mut self, operator: Operator, left: Bound, right: Bound) -> Bound {
        use Operator::{Add, AtLeast, AtMost, Equal, Greater, Less, Multiply, Subtract, Unequal};
        let sum = left.max + right.max;
        let fixed = |max: u32| Bound::at_most(max.min(Program::MAX_NUMBER));
        let needed = match (left.grows, operator, right.grows) {
            (false, Add, false) => return fixed(sum),
            (false, Multiply, false) => return fixed(left.max.saturating_mul(right.max)),
            (false, Subtract, false) => return left,
            (false, _, false) => return Bound::UNKNOWN,
            // A sum that can overflow breaks the process at some attempts and not at others.
            (_, Add, _) if sum <= Program::MAX_NUMBER => return Bound { max: sum, grows: true },
            (true, Less | AtLeast, false) => right.max,
            (false, Greater | AtMost, true) => left.max,
            (true, Equal | Unequal | Greater | AtMost, false) => right.max + 1,
            (false, Equal | Unequal | Less | AtLeast, true) => left.max + 1,
            _ => UNBOUNDED.into(),
        };

        // `attempt` saturates, so no greater horizon is ever needed.
        self.horizon = self.horizon.max(u8::try_from(needed).unwrap_or(UNBOUNDED));
        Bound::UNKNOWN
    }
}

/// Returns whether any of the statements, or a block within them, assigns to `target`.
fn assigns(statements: &[Statement], target: Place) -> bool {
    statements.iter().any(|statement| match &statement.kind {
        StatementKind::Assign { place, .. } => *place == target,
        StatementKind::If { then, otherwise, .. } => {
            assigns(then, target) || assigns(otherwise, target)
        }
        StatementKind::For { body, .. } => assigns(body, target),
        _ => false,
    })
}
