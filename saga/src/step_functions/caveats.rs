//! Turns the reads that are not established into caveats and assumed fields.

use std::collections::BTreeSet;

use super::{
    data::{Key, Need, Outcome, Source, Use},
    fix::TOPIC,
    roles::Roles,
    syntax::{State, StateMachine, States},
};
use crate::{Caveat, CaveatKind, TaskRole, caveat::Reliance, error::quoted, names::Name};

/// Adds the caveats and the assumed fields of one reading.
pub(super) fn add(machine: &StateMachine, roles: &Roles, uses: &BTreeSet<Use>, all: &mut Reliance) {
    let forward = roles.forward.iter().map(|id| &*machine.states[*id].name).collect();
    let judge = Judge::new(machine, roles, uses, forward);
    let exposed = std::cell::LazyCell::new(|| exposed(machine, roles));

    for read in uses {
        let name = &machine.states[read.state].name;
        if let Some(kind) = judge.doubt(read).filter(|kind| judge.matters(read, *kind, &exposed)) {
            let caveat = Caveat::new(kind, read.line, &describe(kind, name, &read.text));
            all.caveats.insert(if kind == CaveatKind::Limit {
                caveat
            } else {
                caveat.of_read(name, &read.text)
            });
        } else if let Some((source, field)) = assumed(machine, read) {
            all.fields.entry(source).or_default().insert(field);
        }
    }
}

/// Returns a caveat for each task that alerts the placeholder of a fix. `inputs` has the text of
/// each state's input fields.
pub(super) fn placeholders(machine: &StateMachine, inputs: &[String]) -> Vec<Caveat> {
    let alerts = machine.states.iter().zip(inputs).filter(|(_, input)| input.contains(TOPIC));
    let caveat = |(state, _): (&State, _)| {
        let message =
            format!("{} publishes to `{TOPIC}`, so it reaches nobody", quoted(&state.name));
        Caveat::new(CaveatKind::PlaceholderTopic, state.line, &message)
    };
    alerts.map(caveat).collect()
}

fn describe(kind: CaveatKind, state: &str, field: &str) -> String {
    let (state, field) = (quoted(state), quoted(field));
    let clause = match kind {
        CaveatKind::ConstantPath => {
            return format!("{state} passes on the text {field}, not the value at that path");
        }
        CaveatKind::RollbackInput => " from the execution's input, which no successful run does",
        CaveatKind::Unevaluated => ", which the check cannot compute",
        CaveatKind::Limit => ", which is too deep or too large for the check to follow",
        _ => ", which may be missing",
    };
    format!("{state} reads {field}{clause}")
}

/// Returns the source and the field, if a read without a caveat relies on one.
fn assumed(machine: &StateMachine, read: &Use) -> Option<(String, String)> {
    let spell = |root: &str, path: &[Key]| {
        path.iter().fold(root.to_owned(), |text, key| format!("{text}{key}"))
    };
    Some(match &read.outcome {
        Outcome::Owed(Source::Input, path) => ("the execution's input".into(), spell("$", path)),
        Outcome::Owed(Source::Context, path) => ("the context".into(), spell("$$", path)),
        Outcome::Owed(Source::Reply(task) | Source::Replacement(task), path) => {
            (format!("the reply of {}", machine.states[*task].name), spell("$", path))
        }
        Outcome::PossiblyMissing
        | Outcome::Owed(Source::Indirect | Source::Expression | Source::Limit, _) => {
            (format!("the data of {}", machine.states[read.state].name), read.text.clone())
        }
        _ => return None,
    })
}

struct Judge<'a> {
    machine: &'a StateMachine,
    roles: &'a Roles,
    /// The names of the states on the successful path.
    forward: BTreeSet<&'a str>,
    /// The paths of the execution's input that the successful path reads, and their beginnings.
    tried: BTreeSet<&'a [Key]>,
    /// The paths of the execution's input that a task on that path gets whole.
    passed: BTreeSet<&'a [Key]>,
}

impl<'a> Judge<'a> {
    fn new(
        machine: &'a StateMachine,
        roles: &'a Roles,
        uses: &'a BTreeSet<Use>,
        forward: BTreeSet<&'a str>,
    ) -> Self {
        // A read that gets another value on some routes does not show that the input has the field.
        let is_other = |it: &&Use| {
            !matches!(it.outcome, Outcome::Owed(Source::Input, _) | Outcome::Found(Source::Input))
        };
        let mixed: BTreeSet<_> =
            uses.iter().filter(is_other).map(|it| (it.state, &it.text, it.before)).collect();

        let (mut tried, mut passed) = (BTreeSet::new(), BTreeSet::new());
        for read in uses.iter().filter(|it| forward.contains(&*machine.states[it.state].name)) {
            match &read.outcome {
                Outcome::Passed(path) => _ = passed.insert(&path[..]),
                Outcome::Owed(Source::Input, path)
                    if !mixed.contains(&(read.state, &read.text, read.before)) =>
                {
                    tried.extend((0..=path.len()).map(|length| &path[..length]));
                }
                _ => {}
            }
        }
        Self { machine, roles, forward, tried, passed }
    }

    fn is_forward(&self, id: usize) -> bool {
        self.forward.contains(&*self.machine.states[id].name)
    }

    fn doubt(&self, read: &Use) -> Option<CaveatKind> {
        let is_tried = |path: &[Key]| {
            self.tried.contains(path)
                || (0..=path.len()).any(|it| self.passed.contains(&path[..it]))
        };
        Some(match &read.outcome {
            Outcome::PossiblyMissing => CaveatKind::PossiblyMissing,
            Outcome::Constant => CaveatKind::ConstantPath,
            Outcome::Owed(Source::Limit, _) => CaveatKind::Limit,
            Outcome::Owed(Source::Expression, _) => CaveatKind::Unevaluated,
            Outcome::Owed(Source::Input, path) if is_tried(path) => return None,
            Outcome::Owed(Source::Input, _) if self.is_forward(read.state) => {
                CaveatKind::PossiblyMissing
            }
            Outcome::Owed(Source::Input, _) => CaveatKind::RollbackInput,
            _ => return None,
        })
    }

    /// Returns whether a read could leave a step applied.
    fn matters(&self, read: &Use, kind: CaveatKind, exposed: &BTreeSet<&str>) -> bool {
        let Self { machine, roles, .. } = *self;
        let state = &machine.states[read.state];
        let is_report = Name::new(&state.name).only_reports()
            || state.task().is_some_and(|it| it.resource.is_message());
        let role = roles.role(read.state);
        let only_reports =
            role == Some(TaskRole::Handover) || (role == Some(TaskRole::NoEffect) && is_report);
        let acts =
            |id: &usize| roles.is_step(*id) || roles.role(*id) == Some(TaskRole::Compensation);

        // The state does not fail, but a wrong value can reach a later call.
        if kind == CaveatKind::ConstantPath && only_reports {
            return false;
        }
        let goes_on = read.need >= Need::Operand;
        let later =
            || [machine.onward(read.state), machine.after(read.state)].into_iter().flatten();
        if goes_on && later().any(|id| acts(&id)) {
            return true;
        }

        let is_forward = self.is_forward(read.state);
        let rolls_back = read.is_caught && is_forward && kind != CaveatKind::Limit;
        read.before.is_some_and(|id| {
            !rolls_back
                && exposed.contains(&*machine.states[id].name)
                && !roles.is_complete_at(machine, id)
        })
    }
}

/// Returns the names of the states that can start while a step is applied, and nobody has been
/// alerted.
fn exposed<'a>(machine: &'a StateMachine, roles: &Roles) -> BTreeSet<&'a str> {
    let mut all = States::new();
    for step in roles.with(&[TaskRole::Step, TaskRole::Pivot, TaskRole::Optional]) {
        let name = &machine.states[step].name;
        let undoing = roles.rows.iter().filter(|(_, row)| row.assumption.undoes.contains(name));
        let undoing = undoing.flat_map(|(id, _)| machine.scopes(*id));
        // A state that contains both the step and its compensation can also end with the step applied.
        let undoing: States =
            undoing.filter(|id| machine.scopes(step).all(|it| it != *id)).collect();

        let exits = |id: usize, state: &State| -> Vec<usize> {
            let is_settled = undoing.contains(&id) || roles.role(id) == Some(TaskRole::Handover);
            let onward =
                if is_settled { state.branches().to_vec() } else { state.onward().collect() };
            onward.into_iter().chain(state.handlers()).collect()
        };
        let start = machine.scopes(step).flat_map(|id| exits(id, &machine.states[id]));
        all.extend(machine.reach(start, exits));
    }
    all.into_iter().map(|id| &*machine.states[id].name).collect()
}
