//! Tests a rule as if one step of the run had not changed the values as it did.

use alloc::vec::Vec;

use super::{
    narrator::{Narrator, Progress},
    replay::Step,
};
use crate::{Outlook, Rule, RuleKind, Value};

impl Narrator<'_> {
    /// Returns whether the rule would hold now if a step had left `other` values.
    pub(super) fn holds_with(&self, rule: &Rule, step: &Step, other: &[Value]) -> bool {
        self.values_with(step, other).is_some_and(|values| rule.holds(&values) == Ok(true))
    }

    /// Returns whether the rule would hold without a step: now, or for an `eventually` rule once
    /// the jobs have run.
    pub(super) fn recovers_without(&self, index: usize, step: &Step) -> bool {
        let rule = &self.design.rules[index];
        let Some(values) = self.values_with(step, &step.before) else { return false };
        let is_idle = || self.runs.values().all(|run| run.progress != Progress::Running);

        rule.holds(&values) == Ok(true)
            || rule.kind == RuleKind::Eventually
                && is_idle()
                && self.outlook_from(values, index, None, self.waiting.clone())
                    == Some(Outlook::Holds)
    }

    /// Returns the current values if a step had left `other` ones, unless they are the same. Later
    /// changes stand.
    fn values_with(&self, step: &Step, other: &[Value]) -> Option<Vec<Vec<Value>>> {
        let mut values = self.values.clone();
        for (index, value) in values[step.role].iter_mut().enumerate() {
            let left = &step.advance.values[index];
            let last_write = self.writes.get(&(step.role, index));

            if value == left && last_write.is_none_or(|(act, _)| *act <= step.act) {
                *value = other[index].clone();
            } else if let (Value::Set(now), Value::Set(left)) = (&*value, left)
                && let Value::Set(other) = &other[index]
            {
                let is_kept = |member: &&Value| {
                    other.binary_search(member).is_ok()
                        || left.binary_search(member).is_err()
                        || self.is_removed_later(step, index, member)
                };
                *value = Value::Set(now.iter().filter(is_kept).cloned().collect());
            }
        }
        (values != self.values).then_some(values)
    }

    /// Returns whether a set lacked a member at some time after a step, so that the member is no
    /// longer its work.
    fn is_removed_later(&self, step: &Step, variable: usize, member: &Value) -> bool {
        let lacks =
            |set: &Value| matches!(set, Value::Set(all) if all.binary_search(member).is_err());
        let changes = self.replay.changes.get(&(step.role, variable)).into_iter().flatten();
        let mut later =
            changes.map(|&index| &self.replay.steps[index]).filter(|later| later.act > step.act);
        later.any(|later| lacks(&later.before[variable]))
    }
}
