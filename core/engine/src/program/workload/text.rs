//! Formats workloads as scripts, and formulas for display.

use alloc::{
    format,
    string::{String, ToString},
    vec::Vec,
};
use core::fmt;

use super::{Condition, Formula, Key, Operand, Statement, Sum, Workload};

/// The minus sign of displayed text. Scripts are written with a hyphen.
pub(super) const MINUS: char = '−';

pub(super) fn amount(value: i64, is_money: bool, minus: char) -> String {
    let sign = String::from_iter((value < 0).then_some(minus));
    format!("{sign}{}{}", if is_money { "$" } else { "" }, value.unsigned_abs())
}

impl Sum {
    /// Formats the sum with the given minus sign and text for each operand.
    pub fn text(&self, minus: char, operand: &dyn Fn(Operand) -> String) -> String {
        let mut text = String::new();
        for (place, term) in self.0.iter().enumerate() {
            let sign = if term.is_negative { minus } else { '+' };
            if place > 0 {
                text.extend([' ', sign, ' ']);
            } else if term.is_negative {
                text.push(minus);
            }

            let operand = operand(term.operand);
            if !text.is_empty() && operand.starts_with(minus) {
                text.extend(["(", &operand, ")"]);
            } else {
                text.push_str(&operand);
            }
        }
        text
    }
}

impl Workload {
    /// Formats the sum of a formula for display: `balance + $10`, or `$100 + $10` if `values` is
    /// given.
    pub fn sum_text(&self, formula: &Formula, values: Option<&dyn Fn(u8) -> i64>) -> String {
        self.shown(&formula.sum, self.is_money(formula.key), values)
    }

    /// Formats a condition for display: `checking + savings ≥ $150`, or `$100 + $100 ≥ $150` if
    /// `values` is given.
    pub fn condition_text(
        &self,
        condition: &Condition,
        values: Option<&dyn Fn(u8) -> i64>,
    ) -> String {
        let is_money = condition.keys().any(|key| self.is_money(key));
        let side = |sum| self.shown(sum, is_money, values);
        let sign = condition.comparison.sign();
        format!("{} {sign} {}", side(&condition.left), side(&condition.right))
    }

    /// Formats a formula for display: its sum, followed by `if` and its
    /// [condition](Self::condition_text) if it has one.
    pub fn formula_text(&self, formula: &Formula, values: Option<&dyn Fn(u8) -> i64>) -> String {
        let sum = self.sum_text(formula, values);
        match &formula.condition {
            Some(condition) => format!("{sum} if {}", self.condition_text(condition, values)),
            None => sum,
        }
    }

    /// Formats a statement as a script has it, such as `r(balance for update)`.
    pub fn statement_text(&self, statement: &Statement) -> String {
        let name = self.name(statement.key());
        match statement {
            Statement::Read(_) => format!("r({name})"),
            Statement::ReadForUpdate(_) => format!("r({name} for update)"),
            Statement::Write(formula) if formula.is_derived => format!("w({name})"),
            Statement::Write(Formula { sum, condition: None, .. }) => {
                format!("w({name} = {})", self.source(sum))
            }
            Statement::Write(Formula { sum, condition: Some(it), .. }) => {
                let [sum, left, right] = [sum, &it.left, &it.right].map(|it| self.source(it));
                format!("w({name} = {sum} if {left} {} {right})", it.comparison.symbol())
            }
        }
    }

    pub(crate) fn name(&self, key: u8) -> &str {
        self.key(key).map_or("?", Key::name)
    }

    fn is_money(&self, key: u8) -> bool {
        self.key(key).is_some_and(Key::is_money)
    }

    fn shown(&self, sum: &Sum, is_money: bool, values: Option<&dyn Fn(u8) -> i64>) -> String {
        sum.text(MINUS, &|operand| match (operand, values) {
            (Operand::Key(key), None) => self.name(key).into(),
            (Operand::Key(key), Some(value_of)) => amount(value_of(key), self.is_money(key), MINUS),
            (Operand::Number(number), _) => amount(number, is_money, MINUS),
        })
    }

    fn source(&self, sum: &Sum) -> String {
        sum.text('-', &|operand| match operand {
            Operand::Key(key) => self.name(key).into(),
            Operand::Number(number) => number.to_string(),
        })
    }
}

impl fmt::Display for Workload {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut lines = Vec::new();
        for key in self.keys.iter().filter(|key| key.is_declared) {
            lines.push(format!("{} = {}", key.name, amount(key.initial, key.is_money, '-')));
        }

        for (number, statements) in (1..).zip(&self.transactions) {
            let words: Vec<String> = statements.iter().map(|it| self.statement_text(it)).collect();
            let has_label = !self.unlabelled.contains(&(number - 1));
            let label = if has_label { format!("T{number}: ") } else { String::new() };
            let retry =
                self.original_of(number - 1).map(|original| format!("retry T{}", original + 1));
            lines.push(label + &retry.unwrap_or_else(|| words.join(" ")));
        }

        if !self.order.is_empty() {
            let turns: Vec<String> = self.order.iter().map(|it| format!("T{}", it + 1)).collect();
            lines.push(format!("order: {}", turns.join(" ")));
        }

        f.write_str(&lines.join(if f.alternate() { "\n" } else { "; " }))
    }
}
