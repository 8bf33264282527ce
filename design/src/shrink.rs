//! Advice for a design whose search reaches a limit.

use alloc::{format, string::String, vec::Vec};

use crate::{
    Assumption, Design, Handler, Trigger, Value,
    code::{Expr, ExprKind, OpKind, Operator},
    limit::MAX_NUMBERS,
};

impl Design {
    /// Returns the changes that would make this design's search smaller, given a number that took
    /// many values.
    pub(crate) fn ways_to_shrink(&self, growing: Option<&str>) -> Option<String> {
        if let Some(name) = growing {
            let advice = self.way_to_bound(name)?;
            return Some(format!("{name} takes over {MAX_NUMBERS} values. {advice}"));
        }

        let repeated = self.handlers.iter().find(|job| job.trigger == Trigger::May);
        let ways = [
            self.fewer_ids(),
            repeated.map(|job| format!("replace `may` with `may once` (line {})", job.line)),
            self.removable_fault().map(|phrase| format!("rule out a fault with `assume {phrase}`")),
        ];
        let ways: Vec<_> = ways.into_iter().flatten().collect();
        (!ways.is_empty()).then(|| format!("To make the search smaller, {}.", ways.join(", or ")))
    }

    /// Returns the advice for a number that may grow without end, given its name with that of its
    /// role.
    fn way_to_bound(&self, name: &str) -> Option<String> {
        let (role, index) = self.roles.iter().enumerate().find_map(|(role, owner)| {
            let mut names =
                owner.variables.iter().map(|value| format!("{}.{}", owner.name, value.name));
            Some((role, names.position(|other| other == name)?))
        })?;
        if self.is_tally(role, index) {
            let advice = "If it can grow without end, cap it with `min`, above any number that a rule compares it with.";
            return Some(advice.into());
        }

        let variable = &self.roles[role].variables[index].name;
        Some(format!(
            "If it can grow without end, stop the work that changes it at a bound, as in \
             `if {variable} >= 3 {{ return }}`. An `eventually` rule that needs that work must then allow for the \
             bound, as in `or {name} >= 3`. Capping the number instead could change what the design does, for \
             example by giving two runs the same token."
        ))
    }

    /// Returns whether a number only counts upwards for the rules, so that a cap cannot change what
    /// the handlers do.
    fn is_tally(&self, role: usize, index: usize) -> bool {
        let subtracts = |kind: &ExprKind| matches!(kind, ExprKind::Binary(Operator::Subtract, ..));
        let handlers = self.handlers.iter().filter(|handler| handler.role == role);
        let can_fall = handlers.flat_map(|handler| &handler.code).any(|op| {
            matches!(&op.kind, OpKind::Store { variable, value } if *variable == index && value.contains(&subtracts))
        });
        !can_fall && !self.reads((role, index), &[(role, index)])
    }

    pub(crate) fn fewer_ids(&self) -> Option<String> {
        let job = self.handlers.iter().find(|job| self.has_several_ids(job))?;
        Some(format!("use fewer ids (line {})", job.line))
    }

    /// Returns whether a job ranges over a set that is written with several members.
    fn has_several_ids(&self, job: &Handler) -> bool {
        let variables = &self.roles[job.role].variables;
        let is_plural = |kind: &ExprKind| match kind {
            ExprKind::Set(items) => items.len() > 1,
            ExprKind::Variable(index) => {
                matches!(&variables[*index].initial, Value::Set(members) if members.len() > 1)
            }
            _ => false,
        };
        job.ranges.iter().any(|range: &Expr| range.contains(&is_plural))
    }

    /// Returns the words of an assumption that would rule out a fault that can happen, preferring
    /// the weakest.
    fn removable_fault(&self) -> Option<&'static str> {
        let mut late_calls = false;
        let mut timeouts = false;
        let mut crashes = false;
        for handler in &self.handlers {
            let role = &self.roles[handler.role];
            let can_crash = !role.assumes(Assumption::NoCrashes);
            crashes |= can_crash;
            for op in &handler.code {
                if let OpKind::Call { may_time_out, .. } = op.kind {
                    timeouts |= may_time_out;
                    late_calls |=
                        (may_time_out || can_crash) && !role.assumes(Assumption::NoLateCalls);
                }
            }
        }

        let faults =
            [(late_calls, "no late calls"), (timeouts, "no timeouts"), (crashes, "no crashes")];
        faults.into_iter().find(|(can_happen, _)| *can_happen).map(|(_, phrase)| phrase)
    }
}
