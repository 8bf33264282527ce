//! Divides a design into slices, each of which behaves the same whatever the rest of the design
//! does.
//!
//! A slice is a cone of influence: with each cell it has every task that writes the cell, and with
//! each task everything that the task reads, is started by or waits for.

use alloc::{
    collections::{BTreeMap, BTreeSet},
    vec,
    vec::Vec,
};

use super::{
    footprint::{Footprint, footprints},
    keys::{Ids, Key, Mask, OTHER, Task, keys_in},
};
use crate::{Assumption, Design, Message, Trigger, Value};

/// The number of dependencies that are followed before a design counts as indivisible.
const MAX_VISITS: usize = 1_000_000;

/// The part of a design that a search keeps.
#[derive(Clone)]
pub(super) struct Slice {
    pub(super) ids: Ids,
    /// For each value of each role, the cells that are kept. The others hold no member, or their
    /// initial value.
    pub(super) cells: Vec<Vec<Mask>>,
    /// The tasks that start as jobs or events, or `None` for all. Any task runs if one of these
    /// calls it.
    pub(super) tasks: Option<BTreeSet<Task>>,
    /// The `may` jobs that the search never starts.
    pub(super) skipped: BTreeSet<Task>,
}

impl Slice {
    /// Returns the whole design without its unread values.
    pub(super) fn whole(design: &Design) -> Self {
        let mut cells: Vec<_> =
            design.roles.iter().map(|role| vec![Mask::MAX; role.variables.len()]).collect();
        for (role, variable) in design.unread() {
            cells[role][variable] = 0;
        }
        Self { ids: Ids::default(), cells, tasks: None, skipped: BTreeSet::new() }
    }

    /// Returns a copy of the whole design for each slice, in which only that slice's `may` jobs
    /// start.
    ///
    /// A copy's runs and endings are those of the design, so it can show that a rule is broken, but
    /// not that one holds.
    pub(super) fn samples(design: &Design, slices: &[Self]) -> Vec<Self> {
        let optional = |slice: &Self| -> BTreeSet<_> {
            let tasks = slice.tasks.iter().flatten();
            tasks
                .filter(|task| design.handlers[task.handler].trigger.is_optional())
                .cloned()
                .collect()
        };
        let all: BTreeSet<_> = slices.iter().flat_map(optional).collect();
        let skipped: BTreeSet<_> = slices.iter().map(|slice| &all - &optional(slice)).collect();

        let whole = Self { ids: Ids::of(design), ..Self::whole(design) };
        let skipped = skipped.into_iter().rev().filter(|jobs| !jobs.is_empty());
        skipped.map(|skipped| Self { skipped, ..whole.clone() }).collect()
    }

    pub(super) fn starts(&self, message: &Message) -> bool {
        let task = self.ids.task(message);
        self.tasks.as_ref().is_none_or(|tasks| tasks.contains(&task))
            && !self.skipped.contains(&task)
    }

    pub(super) fn has_handler(&self, handler: usize) -> bool {
        self.tasks.as_ref().is_none_or(|tasks| tasks.iter().any(|task| task.handler == handler))
    }

    /// Clears the cells of a role that the slice does not keep.
    pub(super) fn project(&self, design: &Design, role: usize, values: &[Value]) -> Vec<Value> {
        let declared = design.roles[role].variables.iter().zip(&self.cells[role]);
        let project = |(value, (variable, &cells)): (&Value, (&crate::Variable, &Mask))| match value
        {
            Value::Set(members) => {
                let is_kept = |member: &&Value| cells >> self.ids.key(member) & 1 == 1;
                Value::Set(members.iter().filter(is_kept).cloned().collect())
            }
            _ if cells >> OTHER & 1 == 1 => value.clone(),
            _ => variable.initial.clone(),
        };
        values.iter().zip(declared).map(project).collect()
    }
}

/// Something on which a slice can depend. Tasks are given by their position.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Need {
    Cell {
        role: usize,
        variable: usize,
        key: Key,
    },
    /// Every run of a task, whoever starts it.
    Runs(usize),
    /// The code of a task, which a caller needs although other runs of it may not matter.
    Code(usize),
    /// Every run of a handler that a guard watches.
    Handler(usize),
    /// Everything that takes turns in a role with `one worker`.
    Worker(usize),
    /// Every event of a role that assumes `in order`.
    Queue(usize),
}

type Cone = BTreeSet<Need>;

/// Returns the ways to cover a design with several slices, finest first. Each covers every task and
/// every cell that is read.
pub(super) fn divisions(design: &Design) -> Vec<Vec<Slice>> {
    let ids = Ids::of(design);
    let Some(tasks) = footprints(design, &ids) else { return Vec::new() };
    let dependencies = Dependencies::of(design, &tasks);
    let Some(cones) = dependencies.cones() else { return Vec::new() };

    // Cones that overlap lose track of each other's timing, which a rule may need. Their unions do
    // not.
    let unions = disjoint_unions(&cones);
    let mut divisions = vec![cones, unions];
    divisions.dedup_by_key(|cones| cones.len());
    divisions.retain(|cones| cones.len() > 1);

    let whole = Slice { ids, ..Slice::whole(design) };
    let slices =
        |cones: &Vec<Cone>| cones.iter().map(|cone| dependencies.slice(&whole, cone)).collect();
    divisions.iter().map(slices).collect()
}

fn disjoint_unions(cones: &[Cone]) -> Vec<Cone> {
    let mut unions: Vec<Cone> = Vec::new();
    for cone in cones {
        let overlaps =
            |other: &mut Cone| cone.intersection(other).any(|need| !matches!(need, Need::Code(_)));
        let union = unions.extract_if(.., overlaps).flatten().chain(cone.iter().copied()).collect();
        unions.push(union);
    }
    unions
}

struct Dependencies<'a> {
    tasks: Vec<&'a Task>,
    /// The runs of each job and event.
    roots: BTreeSet<Need>,
    unread: Vec<(usize, usize)>,
    /// The direct needs of each need. A cell has an entry only if it is written, and its value is
    /// not unread.
    needs: BTreeMap<Need, Vec<Need>>,
}

impl<'a> Dependencies<'a> {
    fn of(design: &Design, footprints: &'a BTreeMap<Task, Footprint>) -> Self {
        let tasks = footprints.keys().collect();
        let mut this =
            Self { tasks, roots: BTreeSet::new(), unread: design.unread(), needs: BTreeMap::new() };

        let events: BTreeSet<_> = footprints.values().flat_map(|found| &found.publishes).collect();
        for (index, (task, footprint)) in footprints.iter().enumerate() {
            let handler = &design.handlers[task.handler];
            this.add(Need::Runs(index), Need::Code(index));
            this.add(Need::Handler(task.handler), Need::Runs(index));
            this.add_effects(index, handler.role, footprint);

            let role = &design.roles[handler.role];
            let is_event = events.contains(task);
            if !is_event && handler.trigger == Trigger::On {
                continue;
            }
            this.roots.insert(Need::Runs(index));
            if role.assumes(Assumption::OneWorker) {
                this.add_both(Need::Runs(index), Need::Worker(handler.role));
            }
            if role.assumes(Assumption::InOrder) && is_event {
                this.add_both(Need::Runs(index), Need::Queue(handler.role));
            }
        }
        this
    }

    fn add(&mut self, dependent: Need, need: Need) {
        self.needs.entry(dependent).or_default().push(need);
    }

    fn add_both(&mut self, one: Need, other: Need) {
        self.add(one, other);
        self.add(other, one);
    }

    fn add_effects(&mut self, task: usize, role: usize, footprint: &Footprint) {
        for variable in 0..footprint.reads.len() {
            if self.unread.contains(&(role, variable)) {
                continue;
            }
            for key in keys_in(footprint.reads[variable]) {
                self.add(Need::Code(task), Need::Cell { role, variable, key });
            }
            for key in keys_in(footprint.writes[variable]) {
                self.add(Need::Cell { role, variable, key }, Need::Runs(task));
            }
        }

        for callee in &footprint.calls {
            self.add(Need::Code(task), Need::Code(self.position(callee)));
        }
        for receiver in footprint.calls.iter().chain(&footprint.publishes) {
            self.add(Need::Runs(self.position(receiver)), Need::Runs(task));
        }
        for &handler in &footprint.watches {
            self.add(Need::Code(task), Need::Handler(handler));
        }
    }

    fn position(&self, task: &Task) -> usize {
        self.tasks.binary_search(&task).expect("every task that is sent has a footprint")
    }

    /// Returns the cones of the cells, jobs and events. A cone is merged with one that starts all
    /// its jobs and events.
    ///
    /// A handler that is only called needs no cone of its own, since each of its runs is in that of
    /// a caller.
    fn cones(&self) -> Option<Vec<Cone>> {
        let cells = self.needs.keys().filter(|need| matches!(need, Need::Cell { .. }));
        let starts_all_of = |cone: &Cone, other: &Cone| {
            other.intersection(&self.roots).all(|root| cone.contains(root))
        };

        let mut cones: Vec<Cone> = Vec::new();
        let mut visits = 0;
        for &tip in cells.chain(&self.roots) {
            if cones.iter().any(|cone| cone.contains(&tip)) {
                continue;
            }
            let mut cone = self.cone(tip, &mut visits);
            visits += cones.len() * self.roots.len();
            if visits > MAX_VISITS {
                return None;
            }

            if let Some(larger) = cones.iter_mut().find(|other| starts_all_of(other, &cone)) {
                larger.extend(cone);
                continue;
            }
            let smaller: Vec<_> =
                cones.extract_if(.., |other| starts_all_of(&cone, other)).collect();
            cone.extend(smaller.into_iter().flatten());
            cones.push(cone);
        }
        Some(cones)
    }

    fn cone(&self, tip: Need, visits: &mut usize) -> Cone {
        let mut cone = Cone::from([tip]);
        let mut open = vec![tip];
        while let Some(dependent) = open.pop() {
            let needs = self.needs.get(&dependent).map_or(&[][..], Vec::as_slice);
            open.extend(needs.iter().filter(|&&need| cone.insert(need)));
            *visits += 1 + needs.len();
        }
        cone
    }

    fn slice(&self, whole: &Slice, cone: &Cone) -> Slice {
        let mut cells = whole.cells.clone();

        // Every cell whose writers are all in the slice is kept, because shared cells make the join
        // more precise.
        for (need, writers) in &self.needs {
            if let Need::Cell { role, variable, key } = *need
                && !writers.iter().all(|writer| cone.contains(writer))
            {
                cells[role][variable] &= !(1 << key);
            }
        }

        let tasks = cone.iter().filter_map(|need| match need {
            Need::Runs(task) => Some(self.tasks[*task].clone()),
            _ => None,
        });
        Slice { cells, tasks: Some(tasks.collect()), ..whole.clone() }
    }
}

#[cfg(test)]
mod tests;
