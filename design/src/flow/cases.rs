//! Finds a rule that is true although each of its conditions can be false, such as
//! `s != "a" or s != "b"`, by evaluating it for every combination of the values that it reads.

use alloc::{collections::BTreeSet, vec, vec::Vec};

use super::{
    Work,
    possible::{Possible, Scalars},
};
use crate::{
    Value,
    code::{Expr, ExprKind, Operator},
    evaluate::{Scope, members},
};

/// The most numbers that are listed for one value.
const MAX_NUMBERS: i64 = 256;
/// The most members that a set may or may not have, each of which doubles its cases.
const MAX_OPTIONAL_MEMBERS: usize = 10;

/// Returns whether a condition is true for all possible values, or `None` if they are too many.
pub(super) fn is_always_true(condition: &Expr, reads: &[Possible]) -> Option<bool> {
    let samples = samples(condition, reads);
    let cases = reads.iter().map(|read| cases(read, samples.as_ref()));
    let cases: Vec<_> = cases.collect::<Option<_>>()?;
    let combinations = cases.iter().map(Vec::len).fold(1, usize::saturating_mul);

    let mut work = Work::default();
    for mut combination in 0..combinations {
        let mut scope = Scope::default();
        for values in &cases {
            scope.values.push(values[combination % values.len()].clone());
            combination /= values.len();
        }
        if !scope.test(condition).ok()? {
            return Some(false);
        }
        work.spend(8 * (cases.len() + scope.operations))?;
    }
    Some(combinations > 0)
}

/// Returns numbers that can stand for all others, unless the condition computes with numbers.
///
/// Only the order of the numbers matters then. Each order of `n` variables among some fixed numbers
/// also occurs within a distance of `n` from those numbers.
fn samples(condition: &Expr, reads: &[Possible]) -> Option<BTreeSet<i64>> {
    let mut fixed = Vec::from([Value::Number(0)]);
    add_literals(condition, &mut fixed)?;
    let mut variables = 0;
    for read in reads {
        let intervals = read.scalars.numbers.intervals();
        variables += i64::from(!intervals.is_empty());
        let ends = intervals.iter().flat_map(|&(low, high)| [low, high]);
        fixed.extend(ends.filter(|end| !matches!(*end, i64::MIN | i64::MAX)).map(Value::Number));
        if let Some(sets) = &read.sets {
            fixed.extend(listed(&sets.members, None)?);
        }
    }

    let near = fixed.iter().filter_map(|value| match value {
        Value::Number(it) => Some(it.saturating_sub(variables)..=it.saturating_add(variables)),
        _ => None,
    });
    Some(near.flatten().collect())
}

/// Adds the literals of an expression. Returns `None` if it may compute a number.
fn add_literals(expr: &Expr, literals: &mut Vec<Value>) -> Option<()> {
    use ExprKind as E;
    match &expr.kind {
        E::Count(_) | E::Binary(Operator::Add | Operator::Subtract, ..) => return None,
        E::Constant(value) => literals.extend_from_slice(members(value)),
        E::Set(items) => items.iter().try_for_each(|item| add_literals(item, literals))?,
        E::Filter { source: a, condition: b } | E::Binary(_, a, b) => {
            add_literals(a, literals)?;
            add_literals(b, literals)?;
        }
        E::Not(inner) | E::Min(inner) | E::Max(inner) => add_literals(inner, literals)?,
        E::Variable(_) | E::Local(_) | E::Take(_) | E::Member(_) | E::Running(_) => {}
    }
    Some(())
}

fn cases(possible: &Possible, samples: Option<&BTreeSet<i64>>) -> Option<Vec<Value>> {
    let mut cases = listed(&possible.scalars, samples)?;
    cases.extend(possible.can_be_true.then_some(Value::Bool(true)));
    cases.extend(possible.can_be_false.then_some(Value::Bool(false)));

    if let Some(sets) = &possible.sets {
        let mut optional = listed(&sets.members, None)?;
        optional.retain(|member| !sets.certain.contains(member));
        if optional.len() > MAX_OPTIONAL_MEMBERS {
            return None;
        }

        let mut subsets = vec![sets.certain.iter().cloned().collect::<Vec<_>>()];
        for member in optional {
            let larger = subsets.clone().into_iter();
            subsets.extend(larger.map(|subset| [subset, vec![member.clone()]].concat()));
        }
        cases.extend(subsets.into_iter().map(Value::set));
    }
    Some(cases)
}

/// Lists the words and the numbers, or only the numbers among `samples`.
fn listed(scalars: &Scalars, samples: Option<&BTreeSet<i64>>) -> Option<Vec<Value>> {
    let Scalars { numbers, words } = scalars;
    let numbers: Vec<_> = match samples {
        Some(samples) => samples.iter().copied().filter(|it| numbers.contains(*it)).collect(),
        None if numbers.count() > MAX_NUMBERS => return None,
        None => numbers.intervals().iter().flat_map(|&(low, high)| low..=high).collect(),
    };
    let words = words.iter().cloned().map(Value::Word);
    Some(numbers.into_iter().map(Value::Number).chain(words).collect())
}
