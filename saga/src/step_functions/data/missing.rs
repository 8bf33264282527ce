//! Decides which missing values are defects, and finds the states that have discarded them.

use std::collections::{BTreeMap, BTreeSet};

use super::{
    evaluator::{Need, Outcome, Read, Stage},
    paths::{self, Reference, Root},
    program::Program,
    routes::Visit,
    value::Key,
};
use crate::{
    data_fact::{DataFact, Discarder},
    encoding::ending_name,
    privacy::quoted_field,
    step_functions::syntax::{Body, States},
};

impl Read {
    pub(super) fn fails(&self) -> bool {
        matches!(self.outcome, Outcome::Starved | Outcome::Missing)
    }
}

/// A place where a state reads a value that it lacks on some routes.
pub(super) struct Site<'a> {
    program: &'a Program<'a>,
    reader: usize,
    read: Read,
    /// The visits that lack the value.
    failing: BTreeSet<usize>,
}

/// Downgrades the missing values that a Choice may keep from their readers, and returns the others.
pub(super) fn settle<'a>(program: &'a Program<'a>, visits: &mut [Visit]) -> Vec<Site<'a>> {
    let mut sites: BTreeMap<(usize, Stage, String), Site<'_>> = BTreeMap::new();
    let mut satisfied = BTreeSet::new();
    for (index, visit) in visits.iter().enumerate() {
        for read in &visit.reads {
            let (reader, key) = (visit.state, (visit.state, read.stage, read.text.clone()));
            if read.fails() {
                let new = || Site { program, reader, read: read.clone(), failing: BTreeSet::new() };
                sites.entry(key).or_insert_with(new).failing.insert(index);
            } else if !matches!(read.outcome, Outcome::MayRaise | Outcome::WrongType(_)) {
                satisfied.insert(key);
            }
        }
    }

    for (key @ (_, stage, text), site) in &mut sites {
        if satisfied.contains(key) && site.may_be_guarded(visits) {
            site.failing.retain(|index| {
                let own = visits[*index]
                    .reads
                    .iter_mut()
                    .filter(|it| (it.stage, &it.text) == (*stage, text));
                let missing = own.filter(|it| it.outcome == Outcome::Missing);
                missing.map(|it| it.outcome = Outcome::PossiblyMissing).count() == 0
            });
        }
    }
    sites.into_values().collect()
}

/// Returns a note on the cause of each failure, except those that are only `exceptions`.
pub(super) fn causes(
    sites: &[Site<'_>],
    visits: &[Visit],
    exceptions: &BTreeSet<(usize, Stage)>,
) -> BTreeSet<DataFact> {
    let mut entries = vec![Vec::new(); visits.len()];
    for (index, visit) in visits.iter().enumerate() {
        for (exit, next) in visit.next.iter().enumerate() {
            if let Some(next) = next {
                entries[*next].push((index, exit));
            }
        }
    }

    let is_certain = |site: &&Site<'_>| {
        site.failing.iter().any(|it| !exceptions.contains(&(*it, site.read.stage)))
    };
    sites.iter().filter(is_certain).flat_map(|site| site.facts(visits, &entries)).collect()
}

impl Site<'_> {
    /// Returns the reference from the state's whole input or a variable, if it reads one at its start.
    fn reference(&self) -> Option<Reference> {
        if self.read.stage != Stage::Start {
            return None;
        }

        let own = self.read.reference.clone()?;
        // `InputPath` applies only to the other reads of the input.
        if own.root != Root::Input || self.read.key == "InputPath" {
            return Some(own);
        }

        let Some(base) = self.program.nodes[self.reader].get("InputPath") else { return Some(own) };
        let base = paths::reference(base.as_str()?, false)?;
        Some(Reference { root: base.root, path: [base.path, own.path].concat() })
    }

    /// Returns whether runs with and without the value meet at a Choice, which may keep the latter
    /// from the reader.
    fn may_be_guarded(&self, visits: &[Visit]) -> bool {
        if self.read.need != Need::Certain {
            return true;
        }
        let Some(reference) = self.reference() else { return true };

        let machine = self.program.machine;
        let is_choice = |id: &usize| matches!(machine.states[*id].body, Body::Choice(_));
        let met = visits.iter().filter(|visit| !lacks(visit, &reference));
        let mut choices: States = met.map(|visit| visit.state).filter(is_choice).collect();
        choices.retain(|id| *id != self.reader && machine.onward(*id).contains(&self.reader));

        let is_start = |it: &Visit| choices.contains(&it.state) && lacks(it, &reference);
        let mut pending: Vec<usize> =
            (0..visits.len()).filter(|it| is_start(&visits[*it])).collect();
        let mut seen = BTreeSet::new();
        while let Some(index) = pending.pop() {
            let visit = &visits[index];
            let state = &machine.states[visit.state];
            let (branches, successors) = visit.next.split_at(state.branches().len());
            let mut own = branches.iter().flatten().chain([&index]);
            if !seen.insert(index) || own.any(|it| self.failing.contains(it)) {
                continue;
            }
            if visit.state == self.reader || visit.is_starved || state.successors().is_empty() {
                return true;
            }
            pending.extend(successors.iter().take(state.successors().len()).flatten());
        }
        false
    }

    /// Describes the cause. `entries` has the transitions to each visit.
    fn facts(&self, visits: &[Visit], entries: &[Vec<(usize, usize)>]) -> Vec<DataFact> {
        let states = &self.program.machine.states;
        let (state, Read { key, text, stage, .. }) = (&states[self.reader], &self.read);
        let keys = self.read.reference.iter().flat_map(|it| &it.path);
        let path = if self.read.reference.is_some() {
            quoted_path(text, keys)
        } else {
            quoted_field(text, std::slice::from_ref(text))
        };

        let next = match *stage {
            Stage::Start => None,
            Stage::Exit(exit) => {
                state.onward().chain(state.handlers()).nth(exit).map(|it| states[it].name.clone())
            }
            Stage::End => Some(ending_name(&state.name)),
        };
        if let Some(next) = next {
            let (state, key) = (state.name.clone(), key.clone());
            return vec![DataFact::EmptyOutput { state, key, next, path }];
        }

        let discards = self.reference().filter(|it| it.root == Root::Input);
        let discards = discards.map_or_default(|it| self.discards(&it, visits, entries));
        if discards.is_empty() {
            vec![DataFact::Lacking { reader: state.name.clone(), path }]
        } else {
            discards
        }
    }

    /// Follows the failing visits back to the transitions that discard the value.
    fn discards(
        &self,
        reference: &Reference,
        visits: &[Visit],
        entries: &[Vec<(usize, usize)>],
    ) -> Vec<DataFact> {
        let states = &self.program.machine.states;
        let root = if self.program.is_jsonata(self.reader) { "$states.input" } else { "$" };
        let text = reference.path.iter().fold(root.to_owned(), |text, key| format!("{text}{key}"));
        let path = quoted_path(&text, &reference.path);

        let failing = self.failing.iter().filter(|it| lacks(&visits[**it], reference));
        let mut pending: Vec<_> = failing.flat_map(|it| &entries[*it]).collect();
        let (mut facts, mut seen) = (Vec::new(), BTreeSet::new());
        while let Some(&(index, exit)) = pending.pop() {
            let state = &states[visits[index].state];
            if !lacks(&visits[index], reference) {
                let discarder = match exit {
                    _ if exit < state.branches().len() => continue,
                    _ if exit < state.onward().count() => Discarder::Output,
                    _ => Discarder::Catcher,
                };
                let reader = &states[self.reader].name;
                facts.push(DataFact::discarded(discarder, &state.name, reader, path.clone()));
            } else if seen.insert(index) {
                pending.extend(&entries[index]);
            }
        }
        facts
    }
}

fn lacks(visit: &Visit, Reference { root, path }: &Reference) -> bool {
    let value = if *root == Root::Variables { &visit.scope.variables } else { &visit.scope.input };
    *root != Root::States && value.get(path, false).exists() == Some(false)
}

fn quoted_path<'a>(text: &str, keys: impl IntoIterator<Item = &'a Key>) -> String {
    let names = keys
        .into_iter()
        .filter_map(|it| if let Key::Name(name) = it { Some(name.to_string()) } else { None });
    quoted_field(text, &names.collect::<Vec<_>>())
}
