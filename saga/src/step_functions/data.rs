//! Follows the values that a definition itself sets, to find the branches that a run cannot take
//! and the states that cannot read their input.
//!
//! A state on the successful path is analysed once, with the values that all its runs share. A
//! state of the recovery is analysed for each distinct input, and is copied where two inputs lead
//! it to different continuations.

mod conditions;
mod missing;
mod paths;
mod transfer;
mod value;

use std::collections::{BTreeMap, BTreeSet};

use transfer::{Program, Scope};

use super::{
    roles,
    syntax::{Body, Loss, LossAt, Missing, Origin, State, StateMachine, States},
};
use crate::{encoding::starved_name, yaml::Node};

/// The maximum number of combinations of a state and an input. With more, each state is analysed
/// once.
const MAX_VISITS: usize = 5_000;
/// The maximum number of copies of states. With more, each state is analysed once.
const MAX_COPIES: usize = 60;

/// A state with one input.
struct Visit {
    state: usize,
    scope: Scope,
    /// The destination of each branch, successor and catcher, in that order.
    exits: Vec<Exit>,
    /// Whether no rule of a Choice may match.
    may_miss: bool,
    /// The values that the next state lacks, each with the index of its exit.
    missing: BTreeSet<(usize, Missing)>,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Exit {
    /// Leads to the visit with this index.
    To(usize),
    /// Leads to the state with this index, which lacks its input.
    Starved(usize),
    Impossible,
}

/// Removes the impossible branches of a machine, and marks the transitions to a state that then
/// lacks its input. `sources` has the source of each state.
pub(super) fn specialise(
    machine: &mut StateMachine,
    root: &Node,
    sources: &[&Node],
    notes: &mut Vec<String>,
) {
    let program = Program::new(machine, root, sources);
    let count = machine.states.len();
    // If there are too many visits or copies, the second attempt shares every state.
    let plan = [shared(machine), (0..count).collect()].into_iter().find_map(|shared| {
        let mut visits = explore(machine, &program, &shared)?;
        let discards = missing::mark(machine, &program, &mut visits);
        let classes = classes(&visits);
        let kept: BTreeSet<_> =
            classes.iter().map(|(visit, class)| (visits[*visit].state, *class)).collect();
        let states: States = kept.iter().map(|(state, _)| *state).collect();
        (kept.len() - states.len() <= MAX_COPIES).then_some((visits, classes, discards))
    });
    let Some((visits, classes, discards)) = plan else { return };

    let losses = losses(&program, &visits, &classes);
    let mut exits = classes.keys().flat_map(|it| &visits[*it].exits);
    let is_decided = exits.any(|it| !matches!(it, Exit::To(_)));
    if is_decided {
        notes.push(
            "Values that the definition sets decide some branches and inputs. The execution's input is assumed \
             to lack the fields that a `ResultPath` writes before any state reads them"
                .into(),
        );
    }
    notes.extend(discards);

    let lacks_values = visits.iter().any(|visit| !visit.missing.is_empty());
    let places = (is_decided || lacks_values).then(|| rebuild(machine, &visits, &classes));
    let place =
        |visit: usize| places.as_ref().map_or(visits[visit].state, |it| it[&classes[&visit]]);
    for (visit, loss) in losses {
        machine.states[place(visit)].losses.push(LossAt { next: place(loss.next), ..loss });
    }
}

/// Returns each loss with the visit that precedes it. Its `next` is the index of a visit too.
fn losses(
    program: &Program<'_>,
    visits: &[Visit],
    classes: &BTreeMap<usize, usize>,
) -> Vec<(usize, LossAt)> {
    let mut all = Vec::new();
    for &index in classes.keys() {
        let visit = &visits[index];
        if program.cannot_store_result(visit.state, &visit.scope) {
            all.push((index, LossAt { next: index, task: visit.state, loss: Loss::Result }));
        }
        for (exit, scope) in visit.exits.iter().zip(program.exits(visit.state, &visit.scope).0) {
            if let (&Exit::To(next), Some(scope)) = (exit, scope) {
                let losses = program.losses(visits[next].state, &scope).into_iter();
                all.extend(losses.map(|(task, loss)| (index, LossAt { next, task, loss })));
            }
        }
    }
    all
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

/// Returns every visit, starting with that of the first state, unless there are too many.
fn explore(machine: &StateMachine, program: &Program<'_>, shared: &States) -> Option<Vec<Visit>> {
    let mut visits: Vec<Visit> = Vec::new();
    let mut known: BTreeMap<(usize, Option<Scope>), usize> = BTreeMap::new();
    let mut pending = BTreeSet::new();
    let mut enter =
        |visits: &mut Vec<Visit>, pending: &mut BTreeSet<usize>, state: usize, scope: Scope| {
            let key = (state, (!shared.contains(&state)).then(|| scope.clone()));
            let index = *known.entry(key).or_insert(visits.len());
            if let Some(visit) = visits.get_mut(index) {
                let joined = visit.scope.join(&scope);
                pending.extend((joined != visit.scope).then_some(index));
                visit.scope = joined;
            } else {
                visits.push(Visit {
                    state,
                    scope,
                    exits: Vec::new(),
                    may_miss: true,
                    missing: BTreeSet::new(),
                });
                pending.insert(index);
            }
            index
        };

    enter(&mut visits, &mut pending, machine.start, program.initial());
    while let Some(index) = pending.pop_first() {
        let state = &machine.states[visits[index].state];
        let (scopes, may_miss) = program.exits(visits[index].state, &visits[index].scope);
        let (id, input) = (visits[index].state, visits[index].scope.clone());
        let exit = |(exit, (next, scope)): (usize, (usize, Option<Scope>))| match scope {
            None => Exit::Impossible,
            Some(_) if program.cannot_store(id, exit, &input) => Exit::Starved(next),
            Some(scope) if program.is_starved(next, &scope) => Exit::Starved(next),
            Some(scope) => Exit::To(enter(&mut visits, &mut pending, next, scope)),
        };
        let exits =
            state.onward().chain(state.handlers()).zip(scopes).enumerate().map(exit).collect();
        (visits[index].exits, visits[index].may_miss) = (exits, may_miss);

        if visits.len() > MAX_VISITS {
            return None;
        }
    }
    Some(visits)
}

/// Returns a class for each reachable visit. Visits of one state are in the same class if their
/// continuations are equal.
fn classes(visits: &[Visit]) -> BTreeMap<usize, usize> {
    let (mut classes, mut pending) = (BTreeMap::new(), vec![0]);
    while let Some(index) = pending.pop() {
        if classes.insert(index, visits[index].state).is_none() {
            let exits = visits[index].exits.iter();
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
            let exits: Vec<Exit> = visits[index].exits.iter().map(exit).collect();
            let unused = numbers.len();
            let Visit { may_miss, missing, .. } = &visits[index];
            (index, *numbers.entry((class, exits, may_miss, missing)).or_insert(unused))
        };
        classes = classes.iter().map(refine).collect();
        if std::mem::replace(&mut count, numbers.len()) == numbers.len() {
            return classes;
        }
    }
}

/// Gives each class a state. The first class of a state keeps its index, and a state without visits
/// stays as it is. Returns the state of each class.
fn rebuild(
    machine: &mut StateMachine,
    visits: &[Visit],
    classes: &BTreeMap<usize, usize>,
) -> BTreeMap<usize, usize> {
    let states = &mut machine.states;
    let (mut places, mut copies) = (BTreeMap::new(), vec![0; states.len()]);
    for (visit, class) in classes.iter().map(|(index, class)| (&visits[*index], *class)) {
        places.entry(class).or_insert_with(|| {
            copies[visit.state] += 1;
            if copies[visit.state] == 1 {
                return (visit, visit.state);
            }
            states.push(State {
                origin: Origin::Copy(copies[visit.state]),
                ..states[visit.state].clone()
            });
            (visit, states.len() - 1)
        });
    }

    let mut guards = BTreeMap::new();
    for (visit, id) in places.values() {
        let target = |exit: &Exit| match *exit {
            Exit::To(next) => Some(places[&classes[&next]].1),
            Exit::Starved(next) => Some(*guards.entry(next).or_insert_with(|| {
                states.push(lost_input(&states[next], next));
                states.len() - 1
            })),
            Exit::Impossible => None,
        };
        let targets: Vec<Option<usize>> = visit.exits.iter().map(target).collect();
        redirect(&mut states[*id], &targets, visit.may_miss);

        let missing = visit.missing.iter();
        states[*id].missing =
            missing.filter_map(|(exit, it)| Some((targets[*exit]?, it.clone()))).collect();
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
