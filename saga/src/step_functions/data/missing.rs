//! Finds the transitions to a state whose input lacks a value, and the states that have discarded
//! that value.

use std::collections::{BTreeMap, BTreeSet};

use super::{Exit, Visit, paths::Reference, transfer::Program};
use crate::{
    encoding::{Discarder, discard_note, empty_output_note},
    privacy::quoted_field,
    step_functions::syntax::{Body, StateMachine, States},
};

/// The index of a visit, and that of one of its exits.
type Transition = (usize, usize);

/// Records the missing values in the visits that lead to their readers. Returns notes on where each
/// was discarded.
pub(super) fn mark(
    machine: &StateMachine,
    program: &Program<'_>,
    visits: &mut [Visit],
) -> BTreeSet<String> {
    let mut entries = vec![Vec::new(); visits.len()];
    let mut unmet = BTreeMap::<_, Vec<_>>::new();
    for (index, visit) in visits.iter().enumerate() {
        let scopes = program.exits(visit.state, &visit.scope).0;
        for (number, (exit, scope)) in visit.exits.iter().zip(scopes).enumerate() {
            let reader = match *exit {
                Exit::To(next) => {
                    entries[next].push((index, number));
                    visits[next].state
                }
                Exit::Starved(reader) => reader,
                Exit::Impossible => continue,
            };
            let Some(scope) = scope else { continue };
            for need in program.needs(reader, &scope) {
                if let Some(missing) = program.missing(reader, &need, &scope) {
                    unmet.entry((reader, need)).or_default().push(((index, number), missing));
                }
            }
        }
    }

    let mut notes: BTreeSet<_> = (0..machine.states.len())
        .filter_map(|id| mark_output(machine, program, id, visits))
        .collect();
    for ((reader, reference), mut found) in unmet {
        let need = Need { machine, program, reader, reference: &reference };
        let failing = found.iter().filter(|(_, missing)| missing.unless.is_none());
        if need.may_be_guarded(visits, &failing.map(|(transition, _)| *transition).collect()) {
            found.retain(|((index, exit), missing)| {
                missing.unless.is_some() || matches!(visits[*index].exits[*exit], Exit::Starved(_))
            });
        }

        let certain =
            found.iter().filter(|(_, missing)| missing.unless.is_none() && !reference.is_variable);
        notes.extend(need.notes(
            visits,
            &entries,
            certain.map(|(transition, _)| *transition).collect(),
        ));
        for ((index, exit), missing) in found {
            if matches!(visits[index].exits[exit], Exit::To(_)) {
                visits[index].missing.insert((exit, missing));
            }
        }
    }
    notes
}

/// Records that the successor of a state gets no input, if the `OutputPath` fails in every visit.
/// Returns a note on the cause, if the failure is certain.
fn mark_output(
    machine: &StateMachine,
    program: &Program<'_>,
    id: usize,
    visits: &mut [Visit],
) -> Option<String> {
    let state = &machine.states[id];
    let (next, exit) = (&machine.states[state.next?], state.branches().len());
    let own = visits.iter_mut().filter(|visit| visit.state == id);
    let failures: Option<Vec<_>> =
        own.map(|visit| Some((program.missing_output(id, &visit.scope)?, visit))).collect();

    let mut note = None;
    for ((reference, missing), visit) in failures? {
        if missing.unless.is_none() {
            let path = quoted_field(&program.spell(id, &reference), &reference.path);
            note = Some(empty_output_note(&state.name, &next.name) + &path);
        }
        if matches!(visit.exits[exit], Exit::To(_)) {
            visit.missing.insert((exit, missing));
        }
    }
    note
}

/// A value that a state needs.
struct Need<'a> {
    machine: &'a StateMachine,
    program: &'a Program<'a>,
    reader: usize,
    reference: &'a Reference,
}

impl Need<'_> {
    fn is_unmet(&self, visit: &Visit) -> bool {
        self.program.is_unmet(self.reader, self.reference, &visit.scope)
    }

    /// Returns whether runs with and without the value meet at an earlier Choice, which may keep
    /// the latter from the `failing` transitions.
    fn may_be_guarded(&self, visits: &[Visit], failing: &BTreeSet<Transition>) -> bool {
        let is_choice = |id: &usize| matches!(self.machine.states[*id].body, Body::Choice(_));
        let met = visits.iter().filter(|visit| !self.is_unmet(visit));
        let mut choices: States = met.map(|visit| visit.state).filter(is_choice).collect();
        choices.retain(|id| *id != self.reader && self.machine.onward(*id).contains(&self.reader));

        let mut pending: Vec<usize> = (0..visits.len())
            .filter(|index| {
                choices.contains(&visits[*index].state) && self.is_unmet(&visits[*index])
            })
            .collect();
        let mut seen = BTreeSet::new();
        while let Some(index) = pending.pop() {
            let visit = &visits[index];
            let state = &self.machine.states[visit.state];
            let fails = |exit: usize| failing.contains(&(index, exit));
            let successors = state.branches().len()..state.onward().count();
            if !seen.insert(index) || (0..successors.start).any(fails) {
                continue;
            }
            if visit.state == self.reader || successors.is_empty() {
                return true;
            }
            for exit in successors.filter(|exit| !fails(*exit)) {
                match visit.exits[exit] {
                    Exit::To(next) => pending.push(next),
                    Exit::Starved(_) => return true,
                    Exit::Impossible => {}
                }
            }
        }
        false
    }

    /// Follows some transitions back to those that discard the value. `entries` has the transitions
    /// to each visit.
    fn notes(
        &self,
        visits: &[Visit],
        entries: &[Vec<Transition>],
        mut pending: Vec<Transition>,
    ) -> Vec<String> {
        let reader = &self.machine.states[self.reader].name;
        let path =
            quoted_field(&self.program.spell(self.reader, self.reference), &self.reference.path);

        let mut notes = Vec::new();
        let mut seen = BTreeSet::new();
        while let Some((index, exit)) = pending.pop() {
            let state = &self.machine.states[visits[index].state];
            if !self.is_unmet(&visits[index]) {
                let discarder = match exit {
                    _ if exit < state.branches().len() => continue,
                    _ if exit < state.onward().count() => Discarder::Output,
                    _ => Discarder::Catcher,
                };
                notes.push(discard_note(discarder, &state.name, reader) + &path);
            } else if seen.insert(index) {
                pending.extend(&entries[index]);
            }
        }
        notes
    }
}
