//! Stateright models of three patterns, written from the manual.
//!
//! They interpret no source. A fault is an action of its own, which can happen at any moment.

mod idempotency_key;
mod inbox;
mod outbox;

use std::collections::BTreeSet;
use std::fmt::Debug;
use std::hash::Hash;

use coordinator_design::{Design, SearchLimits, pattern_source};
use stateright::{Checker, Model, Property};

#[derive(Clone, Copy, Debug, PartialEq)]
enum Kind {
    /// A step on which an `eventually` rule can rely.
    Owed,
    May,
    Fault,
}

/// The state of a pattern that has one rule of each kind.
trait System: Clone + Debug + Hash + Ord + Send + Sync + 'static {
    fn steps(&self, steps: &mut Steps<'_, Self>);
    fn always(&self) -> bool;
    fn eventually(&self) -> bool;
}

struct Steps<'a, S> {
    from: &'a S,
    found: Vec<(Kind, S)>,
}

impl<S: System> Steps<'_, S> {
    fn add(&mut self, kind: Kind, is_enabled: bool, change: impl FnOnce(&mut S)) {
        if is_enabled {
            let mut next = self.from.clone();
            change(&mut next);
            self.found.push((kind, next));
        }
    }
}

fn successors<S: System>(from: &S) -> Vec<(Kind, S)> {
    let mut steps = Steps { from, found: Vec::new() };
    from.steps(&mut steps);
    steps.found
}

/// Returns the states that owed steps can reach.
fn future<S: System>(from: &S) -> BTreeSet<S> {
    let (mut seen, mut stack) = (BTreeSet::new(), vec![from.clone()]);
    while let Some(state) = stack.pop() {
        if seen.insert(state.clone()) {
            let owed = successors(&state).into_iter().filter(|(kind, _)| *kind == Kind::Owed);
            stack.extend(owed.map(|(_, next)| next));
        }
    }
    seen
}

/// Returns whether owed steps can make the `eventually` rule true for good.
///
/// A design without `either` keeps the rule if this is so in every state. Stateright's own `eventually` has no
/// fairness, and does not require a condition to stay true.
fn can_settle<S: System>(from: &S) -> bool {
    future(from).iter().any(|it| it.eventually() && future(it).iter().all(S::eventually))
}

struct Runs<S> {
    start: S,
    /// `None` allows any number of faults.
    budget: Option<usize>,
}

impl<S: System> Model for Runs<S> {
    type State = (S, Option<usize>);
    type Action = (Kind, S);

    fn init_states(&self) -> Vec<Self::State> {
        vec![(self.start.clone(), self.budget)]
    }

    fn actions(&self, (state, _): &Self::State, actions: &mut Vec<Self::Action>) {
        actions.extend(successors(state));
    }

    fn next_state(&self, state: &Self::State, (kind, next): Self::Action) -> Option<Self::State> {
        match (kind, state.1) {
            (Kind::Fault, Some(budget)) => Some((next, Some(budget.checked_sub(1)?))),
            (_, budget) => Some((next, budget)),
        }
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![
            Property::<Self>::always("always", |_, (state, _)| state.always()),
            Property::<Self>::always("eventually", |_, (state, _)| can_settle(state)),
        ]
    }
}

/// Asserts that the model and the pattern break the same rules, with the same fewest faults.
fn compare<S: System>(id: &str, start: &S) {
    let check = |budget| Runs { start: start.clone(), budget }.checker().spawn_bfs().join();
    let unbounded = check(None);
    let expected = ["always", "eventually"].map(|rule| {
        let steps = unbounded.discovery(rule)?.into_actions().len();
        (0..=steps).find(|faults| check(Some(*faults)).discovery(rule).is_some())
    });
    let design = Design::parse(pattern_source(id).expect("a pattern")).expect("a valid design");
    let report = design.search(SearchLimits::default(), &mut |_| {}).expect("no error");
    assert_eq!(crate::fewest_faults(&report), expected, "{id}");
    assert!(expected != [None; 2] || report.doubt.is_none(), "{id} is inconclusive");
}
