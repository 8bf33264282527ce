//! Turns the reads that are not established into caveats and assumed fields.

use std::{
    cell::LazyCell,
    collections::{BTreeMap, BTreeSet},
};

use super::{
    data::{Key, Need, Outcome, Source, Use},
    fix::TOPIC,
    resource::Pattern,
    roles::Roles,
    syntax::{State, StateMachine, States},
};
use crate::{
    Caveat, CaveatKind, TaskRole,
    arguments::{self, Argument},
    caveat::Reliance,
    error::quoted,
    names::{Name, is_place_name},
};

/// The documented fields of the context object. `RedriveTime` exists only after a redrive.
const CONTEXT: &str = ".Execution.Id .Execution.Input .Execution.Name .Execution.RoleArn \
    .Execution.StartTime .Execution.RedriveCount .State.EnteredTime .State.Name .State.RetryCount \
    .StateMachine.Id .StateMachine.Name .Task.Token";
const OBJECT_FIX: &str =
    "Point `ItemsPath` at an array, or confirm that the state is meant to iterate over an object";
const MISPLACED_FIX: &str =
    "Read the result where it is stored, or confirm that every input has this field";

/// Adds the caveats and the assumed fields of one reading.
pub(super) fn add(machine: &StateMachine, roles: &Roles, uses: &BTreeSet<Use>, all: &mut Reliance) {
    let forward = roles.forward.iter().map(|id| &*machine.states[*id].name).collect();
    let judge = Judge::new(machine, roles, uses, forward);
    let exposed = LazyCell::new(|| exposed(machine, roles));
    let required = LazyCell::new(|| judge.required_input(uses, &exposed));

    all.caveats.extend(disagreements(machine, roles, uses));
    for read in uses {
        let name = &machine.states[read.state].name;
        let doubt = judge.doubt(read);
        if let Some(kind) = doubt.filter(|kind| judge.matters(read, *kind, &exposed)) {
            let mut caveat = Caveat::new(kind, read.line, &describe(kind, name, read));
            if read.outcome == Outcome::ObjectItems {
                caveat.fix = OBJECT_FIX.into();
            }
            all.caveats.insert(if kind.is_acceptable() {
                caveat.of_read(name, &read.text)
            } else {
                caveat
            });
        } else if doubt.is_none()
            && let (Outcome::Owed(Source::Input, path), Some(index)) =
                (&read.outcome, read.result_name)
            && !required.contains(&path[..=index])
            && judge.matters(read, CaveatKind::PossiblyMissing, &exposed)
        {
            all.caveats.insert(misplaced(name, read, &path[index]));
        } else if let Some((source, field)) = assumed(machine, read) {
            if judge.is_first_after_effect(read, &required, &exposed) {
                all.premises.add_field(&source, &field, read.line);
            }
            all.fields.entry(source).or_default().insert(field);
        }
    }
}

/// Returns a caveat for each id or place in which a compensation differs from a step that it
/// undoes.
fn disagreements(machine: &StateMachine, roles: &Roles, uses: &BTreeSet<Use>) -> Vec<Caveat> {
    let mut passed = BTreeMap::<&str, Vec<&Argument>>::new();
    for read in uses {
        if let Outcome::Passed(argument) = &read.outcome {
            passed.entry(&machine.states[read.state].name).or_default().push(argument);
        }
    }

    let call = |name: &str| passed.get_key_value(name).map(|(name, all)| (*name, all.clone()));
    let pairs = roles.rows.values().flat_map(|row| {
        row.assumption.undoes.iter().filter_map(|step| call(step).zip(call(&row.task)))
    });
    let differing = pairs.flat_map(|(step, undo)| {
        let is_result =
            |it: &Argument| it.reply.is_some_and(|at| machine.states[at].name == step.0);
        let lone = arguments::lone_arguments(&step, &undo, is_result);
        arguments::disagreements(&step, &undo).into_iter().chain(lone)
    });
    let late = roles.rows.values().flat_map(|row| {
        let arguments = passed.get(&*row.task).into_iter().flatten();
        arguments.filter_map(|it| from_later_reply(machine, &row.task, &row.assumption.undoes, it))
    });
    differing.chain(late).collect()
}

/// Returns a caveat if a compensation takes an id from the reply of a task that runs after its
/// steps. That reply may have replaced the id that they got or returned.
fn from_later_reply(
    machine: &StateMachine,
    undo: &str,
    steps: &[String],
    argument: &Argument,
) -> Option<Caveat> {
    let supplier = argument.reply.filter(|_| is_place_name(&argument.name))?;
    let task = &machine.states[supplier].name;
    let precedes = |(id, state): &(usize, &State)| {
        steps.contains(&state.name)
            && machine.after(*id).contains(&supplier)
            && !machine.after(supplier).contains(id)
    };
    let (_, step) = machine.states.iter().enumerate().find(precedes)?;
    let [state, value, source, step] = [undo, &argument.text, task, &step.name].map(quoted);
    let message = format!(
        "{state} passes {value} from the reply of {source}, which runs after {step} and may return another value"
    );
    let caveat = Caveat::new(CaveatKind::OtherValue, argument.line, &message);
    let fix = format!("Give {source} a place of its own for its reply, such as a `ResultPath`");
    (!steps.contains(task)).then(|| Caveat { fix, ..caveat.of_read(undo, &argument.text) })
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

fn describe(kind: CaveatKind, state: &str, read: &Use) -> String {
    let (state, field) = (quoted(state), quoted(&read.text));
    let clause = match kind {
        _ if read.outcome == Outcome::ObjectItems => " from an object, not from an array",
        _ if let Outcome::WrongType(expected) = &read.outcome => {
            return format!("{state} needs {expected} at {field}, but can get another value");
        }
        _ if let Outcome::WrongCall(count) = read.outcome => {
            let arguments = if count == 1 { "argument" } else { "arguments" };
            return format!(
                "{state} calls {field} with {count} {arguments}, but there is no such function"
            );
        }
        CaveatKind::InvalidValue => {
            return format!("{state} computes {field}, which raises an error for some values");
        }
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

/// Returns the caveat for a read that expects the name of a result in the execution's input.
fn misplaced(state: &str, read: &Use, name: &Key) -> Caveat {
    let message = format!(
        "{} reads {} from the execution's input, although {} is the name of a state's result",
        quoted(state),
        quoted(&read.text),
        quoted(name.to_string().trim_start_matches('.')),
    );
    let caveat = Caveat::new(CaveatKind::PossiblyMissing, read.line, &message);
    Caveat { fix: MISPLACED_FIX.into(), ..caveat.of_read(state, &read.text) }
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

/// The identity of a read across routes.
type Site<'a> = (usize, &'a str, Option<usize>);

fn site(read: &Use) -> Site<'_> {
    (read.state, &read.text, read.before)
}

struct Judge<'a> {
    machine: &'a StateMachine,
    roles: &'a Roles,
    /// The names of the states on the successful path.
    forward: BTreeSet<&'a str>,
    /// The paths of each source that the successful path reads, and their beginnings.
    tried: BTreeSet<(Source, &'a [Key])>,
    /// The sources from which each read gets its value on any route. `None` is the definition.
    sources: BTreeMap<Site<'a>, BTreeSet<Option<Source>>>,
}

impl<'a> Judge<'a> {
    fn new(
        machine: &'a StateMachine,
        roles: &'a Roles,
        uses: &'a BTreeSet<Use>,
        forward: BTreeSet<&'a str>,
    ) -> Self {
        let mut sources = BTreeMap::<_, BTreeSet<_>>::new();
        for read in uses {
            sources.entry(site(read)).or_default().insert(match read.outcome {
                Outcome::Owed(source, _) | Outcome::Found(source) => Some(source),
                _ => None,
            });
        }

        // A read that gets another value on some routes does not show that a source has the field.
        let mut tried = BTreeSet::new();
        for read in uses.iter().filter(|read| forward.contains(&*machine.states[read.state].name)) {
            if let Outcome::Owed(source, path) = &read.outcome
                && sources[&site(read)].len() == 1
            {
                tried.extend((0..=path.len()).map(|length| (*source, &path[..length])));
            }
        }
        Self { machine, roles, forward, tried, sources }
    }

    /// Returns the paths of the execution's input that are read before any step is applied, and
    /// their beginnings. An execution that lacks one fails without harm.
    fn required_input(
        &self,
        uses: &'a BTreeSet<Use>,
        exposed: &BTreeSet<&str>,
    ) -> BTreeSet<&'a [Key]> {
        let is_early =
            |id: usize| self.is_forward(id) && !exposed.contains(&*self.machine.states[id].name);

        let mut paths = BTreeSet::new();
        for read in uses {
            if let Outcome::Owed(Source::Input, path) = &read.outcome
                && is_early(read.state)
                && read.before.is_some_and(is_early)
            {
                paths.extend((1..=path.len()).map(|length| &path[..length]));
            }
        }
        paths
    }

    /// Returns whether a compensation expects from an earlier reply what, on other routes, it gets
    /// from the reply of its step.
    fn lacks_reply(&self, read: &Use, source: Source) -> bool {
        let (Source::Reply(earlier), Some(row)) = (source, self.roles.rows.get(&read.state)) else {
            return false;
        };
        let undoes = |id: usize| row.assumption.undoes.contains(&self.machine.states[id].name);
        let is_later = |step: usize| undoes(step) && self.machine.onward(earlier).contains(&step);
        let mut others = self.sources[&site(read)].iter();
        !undoes(earlier)
            && others.any(|other| matches!(other, Some(Source::Reply(step)) if is_later(*step)))
    }

    fn is_forward(&self, id: usize) -> bool {
        self.forward.contains(&*self.machine.states[id].name)
    }

    fn doubt(&self, read: &Use) -> Option<CaveatKind> {
        let task = self.machine.states[read.state].task();
        let has_token = task.is_some_and(|task| task.resource.pattern == Pattern::Callback);
        let is_documented = |path: &[Key]| {
            let field: String = path.iter().take(2).map(Key::to_string).collect();
            CONTEXT.split(' ').any(|known| known == field)
                && (path.len() == 2 || field == ".Execution.Input")
                && (has_token || field != ".Task.Token")
        };
        Some(match &read.outcome {
            Outcome::PossiblyMissing => CaveatKind::PossiblyMissing,
            Outcome::WrongType(_) | Outcome::WrongCall(_) | Outcome::MayRaise => {
                CaveatKind::InvalidValue
            }
            Outcome::Constant => CaveatKind::ConstantPath,
            Outcome::Owed(Source::Limit, _) => CaveatKind::Limit,
            Outcome::Owed(Source::Expression, _) | Outcome::ObjectItems => CaveatKind::Unevaluated,
            Outcome::Owed(Source::Context, path) if !is_documented(path) => {
                CaveatKind::PossiblyMissing
            }
            // Indirect data has no identity, so another read of it shows nothing.
            Outcome::Owed(source, path)
                if *source != Source::Indirect && self.tried.contains(&(*source, path)) =>
            {
                return None;
            }
            Outcome::Owed(Source::Input, _) if self.is_forward(read.state) => {
                CaveatKind::PossiblyMissing
            }
            Outcome::Owed(Source::Input, _) => CaveatKind::RollbackInput,
            Outcome::Owed(source, _)
                if !self.is_forward(read.state)
                    && *source != Source::Reply(read.state)
                    && (read.is_unwritten || self.lacks_reply(read, *source)) =>
            {
                CaveatKind::PossiblyMissing
            }
            _ => return None,
        })
    }

    /// Returns whether a step can stay applied because an assumed field is missing, which no earlier
    /// read would have revealed.
    fn is_first_after_effect(
        &self,
        read: &Use,
        required: &BTreeSet<&[Key]>,
        exposed: &BTreeSet<&str>,
    ) -> bool {
        let is_established = match &read.outcome {
            Outcome::Owed(Source::Input, path) => required.contains(&path[..]),
            // An undocumented field of the context is a caveat. Longer paths lead into the input.
            Outcome::Owed(Source::Context, path) => {
                path.get(2..).is_none_or(|rest| rest.is_empty() || required.contains(rest))
            }
            _ => false,
        };
        !is_established
            && read.need != Need::Guarded
            && read.before.is_some_and(|id| exposed.contains(&*self.machine.states[id].name))
            && self.matters(read, CaveatKind::PossiblyMissing, exposed)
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
