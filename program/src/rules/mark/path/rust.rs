//! Estimates which lines and functions of a Rust program ran in a reaction.
//!
//! A Rust program cannot list its calls. Its patterns and conditions name the variants of its enums,
//! however, and these can be compared with the input and the state.

use std::collections::BTreeMap;

use super::{Path, all, enclosing};
use crate::rules::{
    Step,
    mark::outline::{Line, is_variant_of, literals, variants},
};

/// The methods of the kit that have an effect.
const EFFECTS: [&str; 8] =
    ["send", "resend", "force", "append", "perform", "arm", "rearm", "disarm"];

impl Path<'_> {
    /// Returns the handler and the functions that it has probably called. `self.ran` must have every
    /// function that a call can refer to, and `acted` those with an effect in this reaction.
    pub(super) fn likely_calls(&self, handler: usize, acted: &[usize]) -> Vec<usize> {
        let mut found = vec![handler];
        let mut next = 0;
        while let Some(&caller) = found.get(next) {
            let body = self.functions[caller].body();
            for (at, line) in body.iter().enumerate() {
                for callee in self.called_by(line) {
                    let has_run = has_run(body, at, self.step)
                        .unwrap_or_else(|| self.fits_effects(callee, acted));
                    if has_run && !found.contains(&callee) {
                        found.push(callee);
                    }
                }
            }
            next += 1;
        }
        found
    }

    /// Returns whether a function leads to an effect of the reaction or to its new state, or cannot
    /// have any effect.
    fn fits_effects(&self, function: usize, acted: &[usize]) -> bool {
        let beneath = self.beneath(function);
        let lines = || beneath.iter().flat_map(|at| self.functions[*at].body());
        let enters = |state| lines().any(|line| line.assigns_state() && line.names(state));

        beneath.iter().any(|at| acted.contains(at))
            || self.new_state().is_some_and(enters)
            || !lines().any(|line| EFFECTS.iter().any(|effect| line.calls(effect)))
    }
}

/// Returns whether a line of a function that was called has run, if the conditions decide that.
fn has_run(body: &[Line<'_>], at: usize, step: &Step) -> Option<bool> {
    let conditions = enclosing(body, at).filter(|line| line.is_condition());
    all(conditions.map(|line| holds(line.code, step)))
}

/// Evaluates the pattern of an arm or the condition of an `if`. Returns `None` if the input and the
/// state do not decide it.
pub(super) fn holds(code: &str, step: &Step) -> Option<bool> {
    let condition = match code.split_once(" =>") {
        Some((pattern, _)) => pattern,
        None => code.trim_start_matches("} else ").strip_prefix("if ")?,
    };

    let (pattern, guard) = condition.split_once(" if ").unzip();
    let parts = [pattern.unwrap_or(condition)].into_iter().chain(guard);
    all(parts.map(|part| {
        let alternatives = part.split(" || ").flat_map(|part| part.split(") | ("));
        any(alternatives.map(|part| all(part.split(" && ").map(|test| passes(test, step)))))
    }))
}

/// Evaluates one pattern or comparison, in which the variants of one enum are alternatives.
fn passes(test: &str, step: &Step) -> Option<bool> {
    let mut results: BTreeMap<&str, Option<bool>> = BTreeMap::new();
    for (owner, variant) in variants(test) {
        let is_it = current(owner, step).map(|name| is_variant_of(variant, name));
        results.entry(owner).and_modify(|known| *known = any([*known, is_it])).or_insert(is_it);
    }

    // The interface without enums compares the input with strings.
    let strings = literals(test);
    if !strings.is_empty() {
        let inputs = ["Message", "Record", "Work", "Outcome", "Timer"];
        let mut names = inputs.into_iter().filter_map(|owner| current(owner, step));
        results.insert("", Some(names.any(|name| strings.contains(name))));
    }

    if results.is_empty() {
        return None;
    }
    let is_negated = test.contains("!=") || test.starts_with('!');
    all(results.into_values()).map(|result| result != is_negated)
}

/// Returns the name of the variant that a reaction begins with, for an enum that is named as in the
/// starters.
fn current<'a>(owner: &str, step: &'a Step) -> Option<&'a str> {
    let input = &step.input;
    match owner {
        "Message" => input["body"]["type"].as_str(),
        "Record" => Some(input["boot"].as_array()?.last().map_or("", super::kind_of)),
        "Work" => input["finished"].as_str(),
        "Outcome" => input["outcome"].as_str(),
        "Timer" => input["timeout"].as_str(),
        "State" | "Phase" if !step.is_restart() => Some(&step.before.process.state),
        _ => None,
    }
}

/// Returns the disjunction of values that may be unknown.
fn any(values: impl IntoIterator<Item = Option<bool>>) -> Option<bool> {
    let negated = |value: Option<bool>| value.map(|value| !value);
    negated(all(values.into_iter().map(negated)))
}
