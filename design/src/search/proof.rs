//! Proves rules from separate searches of a design's slices.
//!
//! Each reachable state of the design projects onto a reachable state of every slice, and each of
//! its endings projects into an ending of every slice. A rule therefore holds if it holds in every
//! combination of the slices' values that agrees on the cells that they share. A combination need
//! not be reachable, so a false rule proves nothing.

use alloc::{collections::BTreeSet, vec::Vec};

use coordinator_checker::Headroom;

use super::{
    Situation,
    graph::{Graph, Scope},
    keys::{Key, Mask, OTHER},
    limits::{SearchLimits, SearchProgress},
    slice::Slice,
    table::{Id, Map, Table},
    tally::Coverage,
};
use crate::{Design, Role, Rule, RuleKind, Value, evaluate::members};

/// The reason why the slices were not searched completely.
pub(super) enum Unfinished {
    /// A number took more values than the cap allows.
    Capped,
    /// A limit was reached, or a run reached an error.
    Halted,
}

/// The value of a cell, or one member of it.
#[derive(Clone, PartialEq, Eq, Hash)]
struct Fact {
    role: usize,
    variable: usize,
    key: Key,
    value: Value,
}

/// The ids of the facts about some cells, in ascending order.
type Row = Vec<Id>;

/// The values that one slice can have.
struct Relation<'a> {
    slice: &'a Slice,
    reachable: BTreeSet<Row>,
    in_endings: BTreeSet<Row>,
}

/// The results of complete searches of slices that cover a design.
pub(super) struct Proof<'a> {
    design: &'a Design,
    facts: Table<Fact>,
    relations: Vec<Relation<'a>>,
    room: Room,
    pub(super) states: usize,
    pub(super) coverage: Coverage,
}

/// The memory that rows may take. It is never given back, so it also bounds the time.
struct Room {
    limit: usize,
    taken: usize,
    headroom: Headroom,
}

impl Room {
    /// Returns `None` if there is no room for this many more bytes.
    fn take(&mut self, bytes: usize) -> Option<()> {
        self.taken = self.taken.saturating_add(bytes);
        (self.taken <= self.limit && self.headroom.allows(self.taken as u64)).then_some(())
    }
}

/// The result for a rule that holds.
pub(super) struct Proven {
    pub(super) may_be_false: bool,
}

impl<'a> Proof<'a> {
    pub(super) fn new(design: &'a Design, limits: SearchLimits) -> Self {
        Self {
            design,
            facts: Table::default(),
            relations: Vec::new(),
            room: Room { limit: limits.bytes / 2, taken: 0, headroom: Headroom::default() },
            states: 0,
            coverage: Coverage::none(design),
        }
    }

    /// Searches the slices, which share the limit on states. No rule may be proved unless this
    /// succeeds.
    pub(super) fn explore_all(
        &mut self,
        slices: &'a [Slice],
        scope: Scope<'_>,
        on_progress: &mut dyn FnMut(SearchProgress),
    ) -> Result<(), Unfinished> {
        let design = self.design;
        let mut work = 0;
        for slice in slices {
            let states = scope.limits.states.saturating_sub(self.states);
            let limits = SearchLimits { states, ..scope.limits };
            let scope = Scope { slice: Some(slice), limits, ..scope };
            let mut graph = Graph::new(design, &Situation::initial(design), scope);
            graph.parts.spend(work);

            let before = self.states;
            let relation = self.explore(&mut graph, slice, &mut |progress| {
                on_progress(progress.after(before));
            });

            work = graph.parts.work;
            self.states += graph.nodes.len();
            self.coverage.add(&graph.parts.coverage);
            self.relations.push(relation?);
        }
        Ok(())
    }

    fn explore(
        &mut self,
        graph: &mut Graph<'_>,
        slice: &'a Slice,
        on_progress: &mut dyn FnMut(SearchProgress),
    ) -> Result<Relation<'a>, Unfinished> {
        let mut reachable = BTreeSet::new();
        let mut in_endings = BTreeSet::new();
        loop {
            let level = graph.next_level(on_progress).map_err(|_| Unfinished::Halted)?;
            if self.design.demands_progress() && graph.limit.is_none() {
                let endings = graph.endings(&level);
                in_endings.extend(endings.iter().flatten().map(|&node| graph.world(node)));
            }
            reachable.extend(level.iter().map(|&node| graph.world(node)));

            if graph.capped.is_some() {
                return Err(Unfinished::Capped);
            } else if graph.limit.is_some() {
                return Err(Unfinished::Halted);
            } else if level.is_empty() {
                break;
            }
        }

        let mut rows = |worlds: BTreeSet<Id>| {
            let rows = worlds.into_iter().map(|world| self.row(slice, &graph.values_in(world)));
            rows.collect::<Option<_>>().ok_or(Unfinished::Halted)
        };
        Ok(Relation { slice, reachable: rows(reachable)?, in_endings: rows(in_endings)? })
    }

    fn row(&mut self, slice: &Slice, roles: &[Vec<Value>]) -> Option<Row> {
        let mut row = Row::new();
        for (role, values) in roles.iter().enumerate() {
            for (variable, whole) in values.iter().enumerate() {
                for value in members(whole) {
                    let is_set = matches!(whole, Value::Set(_));
                    let key = if is_set { slice.ids.key(value) } else { OTHER };
                    if slice.cells[role][variable] >> key & 1 == 1 {
                        let fact = Fact { role, variable, key, value: value.clone() };
                        row.push(self.facts.intern(&fact).0);
                    }
                }
            }
        }

        row.sort_unstable();
        self.room.take(size(&row))?;
        Some(row)
    }

    /// Returns `None` unless the slices prove a rule. Fails if the rule cannot be evaluated in
    /// every combination.
    pub(super) fn prove(&mut self, rule: &Rule) -> Result<Option<Proven>, Unfinished> {
        let may_be_false = self.may_be_false(rule, |relation| &relation.reachable)?;
        let is_in_doubt = may_be_false
            && (rule.kind == RuleKind::Always
                || self.may_be_false(rule, |relation| &relation.in_endings)?);
        Ok((!is_in_doubt).then_some(Proven { may_be_false }))
    }

    fn may_be_false(
        &mut self,
        rule: &Rule,
        rows_of: for<'r> fn(&'r Relation<'a>) -> &'r BTreeSet<Row>,
    ) -> Result<bool, Unfinished> {
        let mut is_false = false;
        for row in self.join(rule, rows_of).ok_or(Unfinished::Halted)? {
            let mut scope = rule.scope(&self.values(&row));
            is_false |= !scope.test(&rule.condition).map_err(|_| Unfinished::Halted)?;
            self.room.take(scope.operations).ok_or(Unfinished::Halted)?;
            self.coverage.margins.extend(scope.margins);
        }
        Ok(is_false)
    }

    /// Returns the natural join of the slices' rows, projected onto the values that a rule reads.
    fn join(
        &mut self,
        rule: &Rule,
        rows_of: for<'r> fn(&'r Relation<'a>) -> &'r BTreeSet<Row>,
    ) -> Option<BTreeSet<Row>> {
        let mut joined = BTreeSet::from([Row::new()]);
        for (index, relation) in self.relations.iter().enumerate() {
            let (earlier, later) = (&self.relations[..index], &self.relations[index + 1..]);
            let shared = self.facts_where(|fact| {
                relation.has(fact) && earlier.iter().any(|other| other.has(fact))
            });
            let needed = self.facts_where(|fact| {
                rule.reads.contains(&(fact.role, fact.variable))
                    || later.iter().any(|other| other.has(fact))
            });

            let rows: usize = rows_of(relation).iter().map(Vec::len).sum();
            self.room.take(rows + shared.len() * self.relations.len())?;

            let mut partners = Map::<Row, BTreeSet<Row>>::default();
            for row in rows_of(relation) {
                partners.entry(only(row, &shared)).or_default().insert(only(row, &needed));
            }

            let mut next = BTreeSet::new();
            for row in &joined {
                for partner in partners.get(&only(row, &shared)).into_iter().flatten() {
                    let mut both = [&only(row, &needed)[..], partner].concat();
                    both.sort_unstable();
                    both.dedup();
                    self.room.take(size(&both))?;
                    next.insert(both);
                }
            }
            joined = next;
        }
        Some(joined)
    }

    fn facts_where(&self, test: impl Fn(&Fact) -> bool) -> Vec<bool> {
        self.facts.iter().map(test).collect()
    }

    /// Returns the values of each role. Those about which the row has no fact are empty or initial.
    fn values(&self, row: &[Id]) -> Vec<Vec<Value>> {
        let mut roles: Vec<_> = self.design.roles.iter().map(Role::initial).collect();
        for value in roles.iter_mut().flatten().filter(|value| matches!(value, Value::Set(_))) {
            *value = Value::set(Vec::new());
        }

        for fact in row.iter().map(|&fact| &self.facts[fact]) {
            let known = &mut roles[fact.role][fact.variable];
            *known = match known {
                Value::Set(set) => Value::set(set.iter().chain([&fact.value]).cloned().collect()),
                _ => fact.value.clone(),
            };
        }
        roles
    }
}

impl Relation<'_> {
    fn has(&self, fact: &Fact) -> bool {
        let cells: Mask = self.slice.cells[fact.role][fact.variable];
        cells >> fact.key & 1 == 1
    }
}

fn only(row: &[Id], is_kept: &[bool]) -> Row {
    row.iter().copied().filter(|&fact| is_kept[fact as usize]).collect()
}

/// Estimates the memory of a row, and the work of turning it into values.
fn size(row: &[Id]) -> usize {
    64 + 8 * row.len()
}
