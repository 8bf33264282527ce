//! Follows the data of a definition, to find the branches that a run cannot take and the reads that
//! can fail.
//!
//! `routes` follows each route with its own data, and `evaluator` records every read on it. `groups`
//! combines those visits into the states of the model. A step has one group. A state of the
//! recovery is copied where two inputs lead it to different continuations.
//!
//! A read that certainly fails becomes part of the workflow, so the search decides whether it does
//! harm. Any other read that is not known to succeed becomes a caveat or an assumed field.
//!
//! A Choice remembers the result of a presence test or a comparison of paths that a later Choice
//! repeats. The inputs of a state beyond the first 64 are merged, which can give a false defect. Of
//! an expression, the evaluator computes references, array and object literals, `$merge`, and tests
//! for presence and equality, and otherwise infers the type. If a `ResultPath` writes a field
//! before any state reads it, the input is assumed not to have that field.
//!
//! The caveat `possibly-missing` also covers an undocumented field of the context, a task token
//! outside a callback, a field that the rollback expects in a reply although another state writes
//! it, and an input field with a name that a `ResultPath`, `ResultSelector` or Pass state writes,
//! unless it is read before any effect. A reason, a status, an action, an amount, a Boolean or a
//! key of one call may differ without the caveat `other-value`, if its English name or text shows
//! that, and the ends of a transfer may be reversed.

mod conditions;
mod evaluator;
mod groups;
mod kinds;
mod missing;
mod operands;
mod paths;
mod program;
mod routes;
mod signatures;
mod transfer;
mod typing;
mod value;

use std::collections::{BTreeMap, BTreeSet};

pub(super) use evaluator::{Need, Outcome};
use groups::{Exit, Flow, Group};
use program::Program;
pub(super) use signatures::Signature;
pub(super) use value::{Key, Source};

use super::{
    roles,
    syntax::{Body, LossAt, Origin, State, StateMachine, States},
};
use crate::{data_fact::DataFact, encoding::starved_name, yaml::Node};

/// The maximum number of groups. With more, each state has one.
const MAX_GROUPS: usize = 5_000;
/// The maximum number of copies of states. With more, each state has one group.
const MAX_COPIES: usize = 60;

/// The result of a read on some route, unless it is a failure that the model contains.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Use {
    pub(super) state: usize,
    /// The reference as it is written.
    pub(super) text: String,
    pub(super) line: u32,
    /// The state that a failure keeps from running, if any.
    pub(super) before: Option<usize>,
    /// Whether a catcher gets the failure.
    pub(super) is_caught: bool,
    /// Whether some state writes the field, but this route has not.
    pub(super) is_unwritten: bool,
    /// The position in the source's path of the last name under which some state stores a result.
    pub(super) result_name: Option<usize>,
    pub(super) need: Need,
    pub(super) outcome: Outcome,
}

/// Removes the impossible branches of a machine, and marks the transitions on which a value is
/// certainly missing. Returns the other reads, and the causes of the missing values. `sources` has
/// the source of each state.
pub(super) fn specialise(
    machine: &mut StateMachine,
    root: &Node,
    sources: &[&Node],
    notes: &mut Vec<String>,
) -> (BTreeSet<Use>, Vec<DataFact>) {
    let program = Program::new(machine, root, sources);
    let mut visits = routes::follow(&program);
    let sites = missing::settle(&program, &mut visits);
    let flow = Flow { program: &program, visits: &visits };

    let plan = |shared: &States, limit: usize| {
        let groups = flow.groups(shared, limit)?;
        let classes = classes(&groups);
        let kept: BTreeSet<_> =
            classes.iter().map(|(it, class)| (groups[*it].state, *class)).collect();
        let states: States = kept.iter().map(|(state, _)| *state).collect();
        (kept.len() - states.len() <= MAX_COPIES).then_some((groups, classes))
    };
    let all = || plan(&(0..sources.len()).collect(), usize::MAX);
    let (groups, classes) =
        plan(&shared(machine), MAX_GROUPS).or_else(all).expect("shared states have no copies");

    let reached = || classes.keys().map(|it| &groups[*it]);
    let exceptions = reached().flat_map(|it| it.exceptions.iter().copied()).collect();
    let uses = flow.uses(&exceptions);
    let losses: Vec<_> = classes.keys().flat_map(|it| flow.losses(*it, &groups[*it])).collect();

    let is_decided = reached().flat_map(|it| &it.exits).any(|it| !matches!(it, Exit::To(_)));
    if is_decided {
        notes.push(
            "Values that the definition sets decide some branches and inputs. The execution's input is assumed \
             to lack the fields that a `ResultPath` writes before any state reads them"
                .into(),
        );
    }
    let causes = missing::causes(&sites, &visits, &exceptions);

    let lacks_values = reached().any(|group| !group.missing.is_empty());
    let places = (is_decided || lacks_values).then(|| rebuild(machine, &groups, &classes));
    let place =
        |group: usize| places.as_ref().map_or(groups[group].state, |it| it[&classes[&group]]);
    for (group, loss) in losses {
        machine.states[place(group)].losses.push(LossAt { next: place(loss.next), ..loss });
    }
    (uses, causes.into_iter().collect())
}

/// Returns the states that must not be copied: those that contain others, and the tasks that may be
/// steps.
fn shared(machine: &StateMachine) -> States {
    let (names, successful) = (roles::names(machine), machine.successful(&States::new()));
    let is_shared = |id: &usize| match machine.states[*id].body {
        Body::Parallel { .. } | Body::Map(_) => true,
        Body::Task(_) => successful.contains(id) && !names[*id].is_negative(),
        _ => false,
    };
    (0..machine.states.len()).filter(is_shared).collect()
}

/// Returns a class for each reachable group. Groups of one state are in the same class if their
/// continuations are equal.
fn classes(groups: &[Group]) -> BTreeMap<usize, usize> {
    let (mut classes, mut pending) = (BTreeMap::new(), vec![0]);
    while let Some(index) = pending.pop() {
        if classes.insert(index, groups[index].state).is_none() {
            let exits = groups[index].exits.iter();
            pending.extend(
                exits.filter_map(|it| if let Exit::To(next) = it { Some(*next) } else { None }),
            );
        }
    }

    // Split the classes by their exits until a round no longer changes their number.
    let mut count = 0;
    loop {
        let mut numbers = BTreeMap::new();
        let refine = |(&index, &class): (&usize, &usize)| {
            let exit =
                |it: &Exit| if let Exit::To(next) = it { Exit::To(classes[next]) } else { *it };
            let exits: Vec<Exit> = groups[index].exits.iter().map(exit).collect();
            let unused = numbers.len();
            let Group { may_miss, missing, .. } = &groups[index];
            (index, *numbers.entry((class, exits, may_miss, missing)).or_insert(unused))
        };
        classes = classes.iter().map(refine).collect();
        if std::mem::replace(&mut count, numbers.len()) == numbers.len() {
            return classes;
        }
    }
}

/// Gives each class a state. The first class of a state keeps its index, and a state without groups
/// stays as it is. Returns the state of each class.
fn rebuild(
    machine: &mut StateMachine,
    groups: &[Group],
    classes: &BTreeMap<usize, usize>,
) -> BTreeMap<usize, usize> {
    let states = &mut machine.states;
    let (mut places, mut copies) = (BTreeMap::new(), vec![0; states.len()]);
    for (group, class) in classes.iter().map(|(index, class)| (&groups[*index], *class)) {
        places.entry(class).or_insert_with(|| {
            copies[group.state] += 1;
            if copies[group.state] == 1 {
                return (group, group.state);
            }
            states.push(State {
                origin: Origin::Copy(copies[group.state]),
                ..states[group.state].clone()
            });
            (group, states.len() - 1)
        });
    }

    let mut guards = BTreeMap::new();
    for (group, id) in places.values() {
        let target = |exit: &Exit| match *exit {
            Exit::To(next) => Some(places[&classes[&next]].1),
            Exit::Starved(next) => Some(*guards.entry(next).or_insert_with(|| {
                states.push(lost_input(&states[next], next));
                states.len() - 1
            })),
            Exit::Impossible => None,
        };
        let targets: Vec<Option<usize>> = group.exits.iter().map(target).collect();
        redirect(&mut states[*id], &targets, group.may_miss);

        let missing = group.missing.iter().cloned();
        states[*id].missing =
            missing.map(|(exit, value)| (exit.and_then(|exit| targets[exit]), value)).collect();
    }
    places.into_iter().map(|(class, (_, id))| (class, id)).collect()
}

fn lost_input(reader: &State, next: usize) -> State {
    State {
        name: starved_name(&reader.name),
        line: 0,
        parent: reader.parent,
        body: Body::Pass { seconds: 0.0 },
        next: Some(next),
        retry: Vec::new(),
        catch: Vec::new(),
        origin: Origin::LostInput,
        writes: Vec::new(),
        losses: Vec::new(),
        missing: Vec::new(),
    }
}

/// Replaces the branches, successors and handlers of a state. Only a Choice has targets that are
/// `None`.
fn redirect(state: &mut State, targets: &[Option<usize>], may_miss: bool) {
    let branches = match &mut state.body {
        Body::Choice(choice) => {
            let mut possible = targets.iter();
            choice.inputs.retain(|_| possible.next().is_some_and(Option::is_some));
            choice.targets = targets.iter().flatten().copied().collect();
            choice.is_partial = (choice.is_partial && may_miss) || choice.targets.is_empty();
            return;
        }
        Body::Parallel { branches } => &mut branches[..],
        Body::Map(map) => std::slice::from_mut(&mut map.start),
        _ => &mut [],
    };

    let handlers = state.catch.iter_mut().map(|it| &mut it.next);
    for (slot, target) in branches.iter_mut().chain(&mut state.next).chain(handlers).zip(targets) {
        *slot = target.unwrap_or(*slot);
    }
}
