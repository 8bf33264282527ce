//! Resolves the dependencies between steps.

use std::collections::BTreeSet;

use super::Step;
use crate::{
    Error,
    assumptions::scalar,
    error::{quoted, suggestion},
    yaml::Node,
};

/// The order of the steps, which are identified by their places in the file.
pub(super) struct Order {
    /// Every step after its dependencies, and otherwise as in the file.
    pub(super) sorted: Vec<usize>,
    /// For each step, the steps that it waits for directly or indirectly.
    pub(super) earlier: Vec<BTreeSet<usize>>,
}

impl Order {
    pub(super) fn new(steps: &[Step<'_>]) -> Result<Self, Error> {
        let declared = (0..steps.len()).map(|index| dependencies(steps, index));
        let declared: Vec<BTreeSet<usize>> = declared.collect::<Result<_, _>>()?;

        let mut order = Self { sorted: Vec::new(), earlier: declared.clone() };
        let mut waiting: BTreeSet<usize> = (0..steps.len()).collect();
        while let Some(&first) = waiting.first() {
            let ready = waiting.iter().copied().find(|it| declared[*it].is_disjoint(&waiting));
            let ready = ready.ok_or_else(|| cycle(steps, &declared, &waiting, first))?;
            let indirect = declared[ready].iter().flat_map(|it| &order.earlier[*it]);
            order.earlier[ready] = indirect.chain(&declared[ready]).copied().collect();
            order.sorted.push(ready);
            waiting.remove(&ready);
        }
        Ok(order)
    }

    /// Returns the dependencies of a step that no other one implies.
    pub(super) fn direct(&self, step: usize) -> impl Iterator<Item = usize> {
        let all = &self.earlier[step];
        all.iter()
            .copied()
            .filter(|it| all.iter().rev().all(|other| !self.earlier[*other].contains(it)))
    }
}

/// Returns the steps in a step's `after`, or else every step above it.
fn dependencies(steps: &[Step<'_>], index: usize) -> Result<BTreeSet<usize>, Error> {
    let Some(after) = steps[index].after else { return Ok((0..index).collect()) };
    let names = || steps.iter().map(|it| it.call.name);

    let find = |node: &Node| {
        let name = node.as_str().ok_or_else(|| {
            node.expected("`after`", "a step or a list of steps, which may be `[]`")
        })?;
        names().position(|it| it == name).ok_or_else(|| {
            let hint = if name.contains(',') {
                "; put several steps in brackets, as in `[A, B]`".into()
            } else {
                suggestion(name, names())
            };
            node.error(format!("`after` names {}, which is not a step{hint}", quoted(name)))
        })
    };

    let listed: BTreeSet<usize> = after.one_or_many().iter().map(find).collect::<Result<_, _>>()?;
    // Two listed steps are probably meant to run in parallel. Checking them in sequence would miss
    // defects.
    let mut rest = listed.iter().filter(|it| **it != index).map(|it| &steps[*it]);
    if let Some(first) = rest.next()
        && let Some(second) = rest.find(|it| it.after.is_none())
    {
        let [own, one, other] = [&steps[index], first, second].map(|it| quoted(it.call.name));
        let message = format!(
            "{own} waits for {one} and {other}, but {other} has no `after`, so it runs after every step above it: \
             to run them in parallel, list only what {other} waits for, as in `after: []`; otherwise write `after: {}`",
            scalar(first.call.name)
        );
        return Err(Error::new(second.call.line, 0, message));
    }
    Ok(listed)
}

fn cycle(
    steps: &[Step<'_>],
    declared: &[BTreeSet<usize>],
    waiting: &BTreeSet<usize>,
    mut step: usize,
) -> Error {
    let mut path = Vec::new();
    while !path.contains(&step) {
        path.push(step);
        step = *declared[step].intersection(waiting).next().expect("no waiting step is ready");
    }

    let members = || path.iter().skip_while(|it| **it != step).map(|it| &steps[*it]);
    let names: Vec<String> =
        members().skip(1).chain([&steps[step]]).map(|it| quoted(it.call.name)).collect();
    let implicit = members().find(|it| it.after.is_none()).map(|it| {
        format!("; {} has no `after`, so it waits for every step above it", quoted(it.call.name))
    });
    let message = format!(
        "the steps form a cycle: {} waits for {}{}",
        quoted(steps[step].call.name),
        names.join(", which waits for "),
        implicit.unwrap_or_default()
    );
    members().find_map(|it| it.after).expect("implicit dependencies lead upwards").error(message)
}
