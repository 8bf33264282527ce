//! Symmetry reduction for lanes that behave alike, such as the items of a Map state.
//!
//! The search continues from one state of each orbit, but records the findings of all of them.
//! Candidates come from walking two lanes side by side, and each is verified against the whole
//! definition.

use alloc::{collections::BTreeSet, rc::Rc, vec, vec::Vec};

use super::{Search, State, lanes};
use crate::{StateId, TaskId, TaskSet, Workflow, permutation::Permutation};

/// The maximum size of the group, which is that of three nested Map states. Further symmetries stay
/// unused.
const MAX_GROUP: usize = 128;
/// The maximum number of pairs of lanes that are tried.
const MAX_SWAPS: usize = 64;

/// The image of each state.
type Images = Vec<StateId>;

/// Returns a group of symmetries without its identity. The lanes must be
/// [independent](lanes::are_independent).
pub(super) fn group(workflow: &Workflow) -> Vec<Permutation> {
    let pairs = workflow.definition().states.iter().flat_map(|it| it.kind.lanes().windows(2));
    let swaps = pairs.filter_map(|pair| swap(workflow, pair[0].start, pair[1].start));
    let swaps: Vec<Images> = swaps.take(MAX_SWAPS).collect();

    let mut generators = Vec::new();
    let mut group = BTreeSet::new();
    for swap in &swaps {
        let images = with_opposites(workflow, swap.clone(), &swaps);
        if !Permutation::new(workflow, images.clone()).is_some_and(|it| keeps_runs(workflow, &it)) {
            continue;
        }
        generators.push(images);
        match closure(&generators) {
            Some(larger) => group = larger,
            None => _ = generators.pop(),
        }
    }

    // The identity sorts first.
    let verify = |images| Permutation::new(workflow, images).expect("symmetries form a group");
    group.into_iter().skip(1).map(verify).collect()
}

/// Exchanges the states that two lanes reach in the same way, or returns `None` if they do not pair
/// up.
fn swap(workflow: &Workflow, one: StateId, other: StateId) -> Option<Images> {
    let mut images: Images = workflow.state_ids().collect();
    let mut pending = vec![(one, other)];
    let targets = |state| lanes::targets(&workflow.state(state).kind);
    while let Some((one, other)) = pending.pop() {
        let known = [one, other].map(|it| images[usize::from(it.0)]);
        if known == [other, one] {
            continue;
        }
        if known != [one, other] {
            return None;
        }
        images.swap(one.0.into(), other.0.into());
        pending.extend(targets(one).into_iter().zip(targets(other)));
    }
    Some(images)
}

/// Adds the swaps that keep steps with their compensations, as when a second Map state undoes the
/// first.
fn with_opposites(workflow: &Workflow, mut images: Images, swaps: &[Images]) -> Images {
    let separated = |images: &Images| {
        let image = |task: TaskId| {
            workflow.callee(images[usize::from(workflow.caller(task).0)]).unwrap_or(task)
        };
        let is_separated = |task: &TaskId| {
            workflow.opposites(*task).map(image) != workflow.opposites(image(*task))
        };
        workflow.task_ids().filter(is_separated).count()
    };

    for swap in swaps {
        let is_disjoint = (workflow.state_ids().zip(&images).zip(swap))
            .all(|((state, one), other)| state == *one || state == *other);
        let both = compose(&images, swap);
        if is_disjoint && separated(&both) < separated(&images) {
            images = both;
        }
    }
    images
}

/// Returns whether every two lanes whose order a permutation reverses are movable.
fn keeps_runs(workflow: &Workflow, by: &Permutation) -> bool {
    workflow.state_ids().all(|state| {
        let all = || (0..=u8::MAX).zip(workflow.state(state).kind.lanes());
        all().all(|(one, lane)| {
            all().all(|(other, _)| (one < other) == (by.lane(state, one) < by.lane(state, other)))
                || lanes::is_movable(workflow, lane)
        })
    })
}

fn compose(first: &[StateId], second: &[StateId]) -> Images {
    first.iter().map(|it| second[usize::from(it.0)]).collect()
}

/// Returns the generated group, unless it is too large.
fn closure(generators: &[Images]) -> Option<BTreeSet<Images>> {
    let mut group = BTreeSet::new();
    let mut pending = generators.to_vec();
    while let Some(images) = pending.pop() {
        if group.insert(images.clone()) {
            pending.extend(generators.iter().map(|it| compose(&images, it)));
        }
        if group.len() > MAX_GROUP {
            return None;
        }
    }
    Some(group)
}

impl State {
    pub(super) fn permuted(&self, by: &Permutation) -> Self {
        Self {
            system: self.system.permuted(by),
            failing: by.set(self.failing),
            failed_steps: self.failed_steps,
            failed_compensations: self.failed_compensations,
            outage: self.outage.map(|it| by.task(it)),
            exit: self.exit.map(|it| by.state(it)),
        }
    }
}

impl Search {
    /// Returns the encoding of the state that represents the orbit of a state.
    pub(super) fn key(&self, state: &State) -> Rc<[u8]> {
        if self.symmetries.is_empty() {
            return state.encode();
        }

        // These sets are cheap to permute, and rule out most images. `None` is the identity.
        let system = &state.system;
        let sets = [
            state.failing | system.execution.failed(),
            system.pending(&self.workflow),
            system.ledger.applied(&self.workflow),
            system.execution.history.succeeded,
        ];
        let all = self.symmetries.iter().map(Some).chain([None]);
        let mut least: Vec<_> = all.map(|by| (by, TaskSet::EMPTY)).collect();

        for set in sets {
            if least.len() == 1 {
                break;
            }
            for (by, image) in &mut least {
                *image = by.map_or(set, |by| by.set(set));
            }
            let lowest = least.iter().map(|(_, image)| *image).min();
            least.retain(|(_, image)| Some(*image) == lowest);
        }

        let encodings = least
            .iter()
            .map(|(by, _)| by.map_or_else(|| state.encode(), |by| state.permuted(by).encode()));
        encodings.min().expect("some image is the least")
    }
}
