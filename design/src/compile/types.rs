//! Infers the types that can reach each expression, and rejects any that an operation cannot take.
//!
//! Types flow through stores, arguments and replies until nothing changes. They only grow, so an
//! error in any round is final. Locals have types per instruction, which lets two branches use one
//! name for different things.

use alloc::{format, string::String, vec, vec::Vec};
use core::ops::{BitAnd, BitOr, BitOrAssign};

use super::{Compiled, advice::error};
use crate::{
    Design, Value,
    code::{Expr, ExprKind, OpKind, Operator, Request},
};

/// The possible types of a value in the low four bits, and those of its members in the high four.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Types(u8);

const NONE: Types = Types(0);
const BOOL: Types = Types(1);
const NUMBER: Types = Types(2);
const WORD: Types = Types(4);
const SET: Types = Types(8);

impl Types {
    fn of(value: &Value) -> Self {
        match value {
            Value::Bool(_) => BOOL,
            Value::Number(_) => NUMBER,
            Value::Word(_) => WORD,
            Value::Set(members) => Self::set(members.iter().map(Self::of).fold(NONE, Self::bitor)),
        }
    }

    fn set(members: Self) -> Self {
        SET | Self(members.0 << 4)
    }

    fn members(self) -> Self {
        Self(self.0 >> 4)
    }

    /// Returns the types without those of members.
    fn outer(self) -> Self {
        Self(self.0 & 0xf)
    }

    fn is_mixed(self) -> bool {
        self.outer().0.count_ones() > 1
    }

    fn fits(self, allowed: Self) -> bool {
        self.outer() | allowed == allowed
    }

    fn name(self) -> String {
        let all = [(NUMBER, "a number"), (WORD, "a word"), (SET, "a set"), (BOOL, "true or false")];
        all.iter().filter(|it| it.0.fits(self)).map(|it| it.1).collect::<Vec<_>>().join(" or ")
    }

    /// Returns a predicate, such as "is a number". A later round might give a local more types.
    fn described(self, expr: &Expr) -> String {
        let may_vary = self.is_mixed() || matches!(expr.kind, ExprKind::Local(_));
        format!("{} {}", if may_vary { "can be" } else { "is" }, self.name())
    }

    /// Fails at `expr`, which has these types, unless they are all allowed.
    fn require(self, expr: &Expr, allowed: Self, remedy: &str) -> Compiled<Self> {
        if self.fits(allowed) {
            return Ok(self);
        }
        let remedy = if self.is_mixed() { MIXED_REMEDY } else { remedy };
        let problem = format!("This {}, but must be {}.", self.described(expr), allowed.name());
        Err(error(expr.span, format!("{problem} {remedy}")))
    }

    /// Checks the right operand of a set operator, where a member stands for a set of one.
    fn as_set(self, expr: &Expr) -> Compiled<Self> {
        self.require(expr, NUMBER | WORD | SET, MEMBER_REMEDY)?;
        Ok(Self::set(self.members() | (self & (NUMBER | WORD))))
    }
}

impl BitOr for Types {
    type Output = Self;

    fn bitor(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }
}

impl BitOrAssign for Types {
    fn bitor_assign(&mut self, other: Self) {
        self.0 |= other.0;
    }
}

impl BitAnd for Types {
    type Output = Self;

    fn bitand(self, other: Self) -> Self {
        Self(self.0 & other.0)
    }
}

/// Checks an initial value, given the role's earlier values.
pub(super) fn check_initial(expr: &Expr, values: &[Value]) -> Compiled {
    Scope { values: values.iter().map(Types::of).collect(), ..Scope::default() }
        .infer(expr)
        .map(drop)
}

pub(super) fn check(design: &Design) -> Compiled {
    let initial = design.roles.iter().map(|role| role.initial().iter().map(Types::of).collect());
    let mut flows = Flows {
        values: initial.collect(),
        entries: design.handlers.iter().map(|it| vec![NONE; it.locals.len()]).collect(),
        replies: vec![NONE; design.handlers.len()],
    };

    loop {
        let before = flows.clone();
        (0..design.handlers.len()).try_for_each(|index| flows.follow(design, index))?;
        if flows == before {
            break;
        }
    }

    design.rules.iter().try_for_each(|rule| {
        let values = rule.reads.iter().map(|&(role, index)| flows.values[role][index]).collect();
        Scope { values, ..Scope::default() }.condition(&rule.condition).map(drop)
    })
}

/// The types that pass between handlers.
#[derive(Clone, PartialEq)]
struct Flows {
    /// The values of each role.
    values: Vec<Vec<Types>>,
    /// The locals of each handler when it starts.
    entries: Vec<Vec<Types>>,
    replies: Vec<Types>,
}

impl Flows {
    /// Follows every path through a handler. Jumps go forwards, so one visit to each instruction is
    /// enough.
    fn follow(&mut self, design: &Design, index: usize) -> Compiled {
        let handler = &design.handlers[index];
        let (values, locals) = (self.values[handler.role].clone(), self.entries[index].clone());
        let mut scope = Scope { values, locals, members: Vec::new() };

        for (parameter, range) in handler.ranges.iter().enumerate() {
            scope.locals[parameter] = scope.set(range)?.members();
        }
        handler.guard.as_ref().map(|guard| scope.condition(guard)).transpose()?;

        let mut reached = vec![None; handler.code.len()];
        merge(&mut reached[0], &scope.locals);
        for (at, op) in handler.code.iter().enumerate() {
            let Some(locals) = reached[at].take() else { continue };
            scope.locals = locals;
            let mut next = at + 1;

            match &op.kind {
                OpKind::Block(_) | OpKind::Begin | OpKind::Commit { .. } => {}
                OpKind::Let { local, value } => scope.locals[*local] = scope.infer(value)?,
                OpKind::Store { variable, value } => {
                    let remedy =
                        "A value keeps the type of its initial value, so change one of them.";
                    let stored = scope.need(value, scope.values[*variable], remedy)?;
                    self.values[handler.role][*variable] |= stored;
                }
                OpKind::If { condition, otherwise } => {
                    scope.condition(condition)?;
                    merge(&mut reached[*otherwise], &scope.locals);
                }
                OpKind::Jump(target) => next = *target,
                OpKind::Either(branches) => {
                    for &branch in branches {
                        merge(&mut reached[branch], &scope.locals);
                    }
                }
                OpKind::Publish(request) => self.send(request, &mut scope)?,
                OpKind::Call { request, result, otherwise, .. } => {
                    self.send(request, &mut scope)?;
                    for (target, reply) in
                        [(next, self.replies[request.handler]), (*otherwise, NONE)]
                    {
                        if let Some(local) = *result {
                            scope.locals[local] = reply;
                        }
                        merge(&mut reached[target], &scope.locals);
                    }
                    continue;
                }
                OpKind::Return(Some(value)) => {
                    self.replies[index] |= scope.infer(value)?;
                    continue;
                }
                OpKind::Return(None) | OpKind::Fail { .. } => continue,
            }

            merge(&mut reached[next], &scope.locals);
        }

        Ok(())
    }

    fn send(&mut self, request: &Request, scope: &mut Scope) -> Compiled {
        for (parameter, argument) in
            self.entries[request.handler].iter_mut().zip(&request.arguments)
        {
            *parameter |= scope.infer(argument)?;
        }
        Ok(())
    }
}

/// Adds one path's locals to those that reach an instruction.
fn merge(reached: &mut Option<Vec<Types>>, locals: &[Types]) {
    for (known, &new) in reached.get_or_insert_with(|| locals.to_vec()).iter_mut().zip(locals) {
        *known |= new;
    }
}

/// The types of everything that an expression can read.
#[derive(Default)]
struct Scope {
    values: Vec<Types>,
    locals: Vec<Types>,
    members: Vec<Types>,
}

const MEMBER_REMEDY: &str = "Put only numbers and words in a set.";
const JOIN_REMEDY: &str = "Words cannot be joined. For a key of two parts, keep one set for each kind of key, \
                           as in `mailed += id`. To add a member, put a set on the left.";
const MIXED_REMEDY: &str = "Use one type in every argument, `return` or set that it comes from.";

impl Scope {
    fn infer(&mut self, expr: &Expr) -> Compiled<Types> {
        match &expr.kind {
            ExprKind::Constant(value) => Ok(Types::of(value)),
            ExprKind::Variable(index) => Ok(self.values[*index]),
            ExprKind::Local(index) | ExprKind::Take(index) => Ok(self.locals[*index]),
            ExprKind::Member(depth) => Ok(self.members[*depth]),
            ExprKind::Set(items) => items.iter().try_fold(SET, |set, item| {
                Ok(set | Types::set(self.need(item, NUMBER | WORD, MEMBER_REMEDY)?))
            }),
            ExprKind::Filter { source, condition } => {
                let set = self.set(source)?;
                self.members.push(set.members());
                self.condition(condition)?;
                self.members.pop();
                Ok(set)
            }
            ExprKind::Not(inner) => self.condition(inner),
            ExprKind::Count(set) => self.set(set).map(|_| NUMBER),
            ExprKind::Min(set) | ExprKind::Max(set) => {
                let message = "`min` and `max` take numbers, but can get a word here. Use numbers.";
                let has_only_numbers = self.set(set)?.members().fits(NUMBER);
                if has_only_numbers { Ok(NUMBER) } else { Err(error(set.span, message)) }
            }
            ExprKind::Running(_) => Ok(BOOL),
            ExprKind::Binary(operator, left, right) => self.binary(*operator, left, right),
        }
    }

    fn binary(&mut self, operator: Operator, left: &Expr, right: &Expr) -> Compiled<Types> {
        match operator {
            Operator::Or | Operator::And => {
                self.condition(left).and_then(|_| self.condition(right))
            }
            Operator::Equal | Operator::NotEqual => {
                let (a, b) = (self.infer(left)?, self.infer(right)?);
                if a == NONE || b == NONE || !(a | b).is_mixed() {
                    return Ok(BOOL);
                }

                let remedy = if a.is_mixed() || b.is_mixed() {
                    MIXED_REMEDY
                } else {
                    "Compare values of one type."
                };
                let (span, this, other) = if a.is_mixed() {
                    (left.span, a.described(left), b.described(right))
                } else {
                    (right.span, b.described(right), a.described(left))
                };
                Err(error(span, format!("This {this}, but the other side {other}. {remedy}")))
            }
            Operator::Less | Operator::AtMost | Operator::Greater | Operator::AtLeast => {
                let remedy =
                    "Only numbers have an order. For sets, use `count(a)` or `a - b == {}`.";
                self.need(left, NUMBER, remedy)?;
                self.need(right, NUMBER, remedy).map(|_| BOOL)
            }
            Operator::In | Operator::NotIn => {
                self.need(left, NUMBER | WORD, "To test for a subset, write `a - b == {}`.")?;
                self.set(right).map(|_| BOOL)
            }
            Operator::Intersect => {
                let set =
                    self.need(left, SET, "`&` intersects sets. Join conditions with `and`.")?;
                Ok(set & self.infer(right)?.as_set(right)?)
            }
            Operator::Add | Operator::Subtract => self.sum(operator, left, right),
        }
    }

    fn sum(&mut self, operator: Operator, left: &Expr, right: &Expr) -> Compiled<Types> {
        let (first, second) = (self.infer(left)?, self.infer(right)?);
        let joins_words =
            operator == Operator::Add && WORD.fits(first | second) && !SET.fits(first | second);
        let remedy = if joins_words {
            JOIN_REMEDY
        } else {
            "To add or remove a member, put a set on the left."
        };

        first.require(left, NUMBER | SET, remedy)?;
        let others = if NUMBER.fits(first) {
            Types::set(second.require(right, NUMBER, remedy)?)
        } else {
            second.as_set(right)?
        };
        Ok(if operator == Operator::Add && SET.fits(first) { first | others } else { first })
    }

    fn condition(&mut self, expr: &Expr) -> Compiled<Types> {
        self.need(expr, BOOL, "Write a comparison, such as `n > 0` or `set != {}`.").map(|_| BOOL)
    }

    fn set(&mut self, expr: &Expr) -> Compiled<Types> {
        self.need(expr, SET, "Write a set in braces, as in `{1, 2}`.")
    }

    fn need(&mut self, expr: &Expr, allowed: Types, remedy: &str) -> Compiled<Types> {
        self.infer(expr)?.require(expr, allowed, remedy)
    }
}
