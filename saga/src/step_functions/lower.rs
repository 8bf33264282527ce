//! Translates a state machine into the workflow model. States that the source does not have get
//! line 0.

mod gates;
mod instances;

use std::collections::BTreeMap;

use coordinator_workflow::{
    Branch, Catcher, Definition, Errors, Guard, Interrupt, Kind, Lane, Retrier, Role, State,
    StateId, Task, TaskId,
};
pub(super) use gates::missing_fields;
use instances::instances;
pub(super) use instances::too_large;

use super::{
    choices, endings,
    errors::{self, GAVE_UP, RUNTIME, Rules, TASK_FAILED},
    fields::MAX_ATTEMPTS,
    roles::Roles,
    syntax::{self, Body, Choice, ErrorName, Loss, Map, Origin, StateMachine, States, Tolerance},
    waits::{HISTORY_FULL, Wait, Waits},
};
use crate::{Error, TaskRole, encoding::starved_name, names::Name, privacy};

/// The number of retries of one retrier that are checked.
const MAX_RETRIES: u8 = 10;
const EXCEEDED: &str = "States.ExceedToleratedFailureThreshold";

/// A copy of a state: its index, and its item in each enclosing Map state, outermost first.
type Instance = (usize, Vec<u8>);

pub(super) fn definition(
    name: &str,
    machine: &StateMachine,
    (roles, waits): (&Roles, &Waits),
    late: &States,
    notes: &mut Vec<String>,
) -> Result<privacy::Lowered, Error> {
    let instances = instances(machine, roles, notes)?;
    let tasks = instances.iter().filter(|(id, _)| roles.rows.contains_key(id));
    let is_checked = |id: &usize| roles.is_step(*id) && roles.rows[id].assumption.result_checked;
    let checked = roles.rows.keys().copied().filter(is_checked);
    let mut lowering = Lowering {
        machine,
        roles,
        waits,
        states: instances.iter().cloned().zip((0..).map(StateId)).collect(),
        tasks: tasks.cloned().zip((0..=u8::MAX).map(TaskId)).collect(),
        tested: checked
            .filter_map(|step| Some((choices::following(machine, step)?.0, step)))
            .collect(),
        hidden_failures: choices::hidden_failures(machine, roles),
        added: Vec::new(),
        gates: BTreeMap::new(),
    };

    let tasks: Vec<Task> = instances
        .iter()
        .filter_map(|instance @ (id, _)| lowering.task(instance, late.contains(id)))
        .collect();

    let mut states: Vec<State> = instances.iter().map(|it| lowering.state(it)).collect();
    states.append(&mut lowering.added);
    endings::let_failures_escape(&mut states);
    let sources = instances.iter().map(|(id, _)| &machine.states[*id]);
    endings::distinguish(sources.zip(&mut states));

    add_notes(machine, &tasks, notes);

    let origins = lowering.states.iter().map(|((id, path), state)| {
        let items = path.iter().copied().map(u32::from);
        let mut origin = coordinator_workflow::Origin::new(&machine.states[*id].name, items);
        let accumulation = machine.states[*id].task().and_then(|task| task.accumulation);
        origin.accumulates = accumulation == Some(super::updates::Accumulation::Number);
        (*state, origin)
    });

    let definition = Definition {
        name: name.into(),
        start: lowering.id(machine.start, &[]),
        deadline: machine.deadline.map(|it| Interrupt { line: it.line, handler: None }),
        cancellation: None,
        tasks,
        states,
    };
    Ok((definition, origins.collect()))
}

fn add_notes(machine: &StateMachine, tasks: &[Task], notes: &mut Vec<String>) {
    let retriers = || machine.states.iter().flat_map(|it| &it.retry);
    if retriers().any(|it| (u32::from(MAX_RETRIES) + 1..MAX_ATTEMPTS).contains(&it.attempts)) {
        notes.push(format!("A `MaxAttempts` above {MAX_RETRIES} is checked as {MAX_RETRIES}"));
    }

    if let Some(deadline) = machine.deadline.filter(|it| it.seconds.is_finite())
        && tasks.iter().all(|task| !task.interruptible)
    {
        let seconds = deadline.seconds;
        notes.push(format!(
            "The declared timeouts, waits and retries fit into the limit of {seconds} seconds"
        ));
    }

    let catchers = machine.states.iter().flat_map(|it| &it.catch).flat_map(|it| &it.errors);
    if catchers.chain(retriers().flat_map(|it| &it.errors)).any(|it| it == "States.BranchFailed") {
        notes.push(
            "A Parallel state fails with the error of its branch, \
            which `States.BranchFailed` does not match"
                .into(),
        );
    }
}

struct Lowering<'a> {
    machine: &'a StateMachine,
    roles: &'a Roles,
    waits: &'a Waits,
    states: BTreeMap<Instance, StateId>,
    tasks: BTreeMap<Instance, TaskId>,
    /// The step whose result each Choice tests.
    tested: BTreeMap<usize, usize>,
    hidden_failures: choices::Exits,
    added: Vec<State>,
    /// The gate before each state that can lack its input, for each way in which it fails then.
    gates: BTreeMap<(Instance, syntax::Missing), StateId>,
}

impl Lowering<'_> {
    fn id(&self, id: usize, path: &[u8]) -> StateId {
        self.states[&(id, path.to_vec())]
    }

    fn name(&self, (id, path): &Instance) -> String {
        let name = match &self.machine.states[*id] {
            syntax::State { name, origin: Origin::Copy(number), .. } => {
                format!("{name} ({number})")
            }
            state => state.name.clone(),
        };
        path.iter().fold(name, |name, item| format!("{name}[{item}]"))
    }

    fn add(&mut self, name: impl Into<String>, kind: Kind) -> StateId {
        // `Workflow::new` rejects a definition long before the ids run out.
        let id = u16::try_from(self.states.len() + self.added.len()).unwrap_or(u16::MAX);
        self.added.push(State { name: name.into(), line: 0, kind });
        StateId(id)
    }

    fn fail(&mut self, error: &str) -> StateId {
        self.add(error, Kind::Fail { error: error.into() })
    }

    /// Returns the target of a transition, which fails if the saga has given up.
    fn follow(&mut self, instance @ (id, path): &Instance, next: Option<usize>) -> Option<StateId> {
        if let Some(target) = next
            && self.roles.abandoned.contains(&(*id, next))
        {
            let name = self.name(&(target, path.clone()));
            Some(self.add(name, Kind::Fail { error: GAVE_UP.into() }))
        } else if self.hidden_failures.contains(&(*id, next)) {
            Some(self.fail(GAVE_UP))
        } else {
            next.map(|it| self.enter(instance, it))
        }
    }

    fn task(&self, instance: &Instance, interruptible: bool) -> Option<Task> {
        let (id, path) = instance;
        let (state, assumption) = (&self.machine.states[*id], &self.roles.rows.get(id)?.assumption);

        // The Map state that undoes is assumed to have the same items as the one that did the work.
        let is_undone = |(step, items): &Instance| {
            assumption.undoes.contains(&self.machine.states[*step].name)
                && items.iter().zip(path).all(|(one, other)| one == other)
        };
        let role = match assumption.role {
            TaskRole::Compensation => Role::Compensation(
                self.tasks
                    .iter()
                    .filter(|(instance, _)| is_undone(instance))
                    .map(|(_, task)| *task)
                    .collect(),
            ),
            TaskRole::NoEffect => Role::NoEffect,
            TaskRole::Handover => Role::Handover,
            role @ (TaskRole::Step | TaskRole::Pivot | TaskRole::Optional) => Role::Step {
                pivot: role == TaskRole::Pivot,
                optional: role == TaskRole::Optional,
                compensation: None,
            },
        };

        // A resource would reveal addresses and account ids, so the service is named after the
        // state.
        let name = Name::new(&state.name);
        let service = match role {
            Role::Handover => "Operator".into(),
            Role::NoEffect if name.is_notification() => "Notifications".into(),
            _ if state.name.split(' ').any(privacy::is_private) => state.name.clone(),
            _ => name.service().unwrap_or_else(|| state.name.clone()),
        };

        Some(Task {
            name: self.name(instance),
            failures: errors::failures(
                &Rules::of(self.machine, *id),
                state.task()?,
                assumption,
                self.waits.of(*id),
            ),
            idempotent: assumption.idempotent.or(state.task()?.accumulation.map(|_| false)),
            service,
            role,
            is_check: self.roles.is_check(self.machine, *id),
            interruptible,
        })
    }

    fn state(&mut self, instance: &Instance) -> State {
        let (id, _) = instance;
        let state = &self.machine.states[*id];
        let next = self.follow(instance, state.next).or_else(|| self.gated_end(instance));
        let next = self.store_result(state, next);
        let retry = state.retry.iter().map(|it| retrier(it, self.roles)).collect();
        let catch = state.catch.iter().map(|it| self.catcher(it, instance)).collect();

        let kind = match &state.body {
            _ if state.origin == Origin::LostInput => Kind::Fail { error: RUNTIME.into() },
            Body::Pass { .. } if self.waits.of(*id) == Wait::Unlimited => {
                let targets = next.into_iter().chain([self.fail(HISTORY_FULL)]);
                Kind::Choice { branches: targets.map(branch).collect() }
            }
            Body::Task(_) => Kind::Task { task: self.tasks[instance], retry, catch, next },
            Body::Pass { .. } => Kind::Pass { next },
            Body::Choice(choice) => self.choice(instance, choice),
            Body::Parallel { branches } => {
                let lanes = branches.iter().map(|it| lane(self.gated(instance, *it))).collect();
                Kind::Parallel { lanes, retry, catch, next }
            }
            Body::Map(map) => {
                Kind::Parallel { lanes: self.items(map, instance), retry, catch, next }
            }
            Body::Fail(error, _) => self.raise(*id, error),
        };
        State { name: self.name(instance), line: state.line, kind }
    }

    /// Adds the failure of a `ResultPath` that does not fit the input. The input may fit in other
    /// runs, so those go on.
    fn store_result(&mut self, state: &syntax::State, next: Option<StateId>) -> Option<StateId> {
        if state.losses.iter().all(|it| it.loss != Loss::Result) {
            return next;
        }

        let problem = "an input that is not an object ends the execution";
        let targets = [
            self.add("Continue", Kind::Pass { next }),
            self.add(problem, Kind::Fail { error: RUNTIME.into() }),
        ];
        let name = format!("the ResultPath of {}", state.name);
        let id = self.add(name, Kind::Choice { branches: targets.map(branch).into() });
        self.added.last_mut()?.line = state.line;
        Some(id)
    }

    fn catcher(&mut self, catcher: &syntax::Catcher, source: &Instance) -> Catcher {
        let errors = errors::matched_if(&catcher.errors, self.roles.all_matches_data_limit);
        Catcher { errors, next: self.enter(source, catcher.next) }
    }

    /// Returns the target of a transition, which fails if a compensation there lacks its data.
    fn enter(&mut self, source @ (id, _): &Instance, next: usize) -> StateId {
        if self.roles.starved.contains(&(*id, Some(next))) {
            let name = starved_name(&self.machine.states[next].name);
            self.add(name, Kind::Fail { error: RUNTIME.into() })
        } else {
            self.gated(source, next)
        }
    }

    fn choice(&mut self, instance: &Instance, choice: &Choice) -> Kind {
        let (id, path) = instance;
        let targets = choice.targets.iter().filter_map(|it| self.follow(instance, Some(*it)));
        let mut branches: Vec<Branch> = targets.map(branch).collect();

        if let Some(step) = self.tested.get(id) {
            let task = self.tasks[&(*step, path.clone())];
            let guards = choices::guards(self.machine, self.roles, *step, (*id, choice));
            for (branch, started) in branches.iter_mut().zip(guards) {
                branch.guard = started.map(|started| Guard { task, started });
            }
        }

        if choice.is_partial {
            branches.push(branch(self.fail("States.NoChoiceMatched")));
        }
        if self.waits.of(*id) == Wait::Unlimited {
            branches.push(branch(self.fail(HISTORY_FULL)));
        }
        Kind::Choice { branches }
    }

    /// Translates a Fail state. The text of an error that no rule names is left out, since it may
    /// be a message.
    fn raise(&mut self, id: usize, error: &ErrorName) -> Kind {
        let rules = Rules::of(self.machine, id);
        let is_word = |name: &str| {
            (1..=80).contains(&name.len())
                && name.chars().all(|it| it.is_ascii_alphabetic() || "._".contains(it))
        };

        let mut names = vec![TASK_FAILED];
        match error {
            ErrorName::Literal(name) if is_word(name) || rules.names.contains(&&**name) => {
                names = vec![name];
            }
            ErrorName::Computed => names.extend(&rules.names),
            _ => {}
        }

        // Errors that the rules route in the same way need only one branch.
        let mut routes = std::collections::BTreeSet::new();
        names.retain(|it| routes.insert(rules.route(it)));
        match names[..] {
            [only] => Kind::Fail { error: only.into() },
            _ => Kind::Choice {
                branches: names.into_iter().map(|it| branch(self.fail(it))).collect(),
            },
        }
    }

    /// Returns a lane for each item of a Map state, and for its reader and its writer.
    fn items(&mut self, map: &Map, (id, path): &Instance) -> Vec<Lane> {
        let mut lanes = Vec::new();
        let all = |lanes: &[Lane]| (0..=u8::MAX).take(lanes.len()).collect::<Vec<u8>>();
        if map.has_reader {
            lanes.push(lane(self.may_fail("ItemReader", "States.ItemReaderFailed")));
        }

        let reader = all(&lanes);
        for item in 1..=2 {
            let path = [path, &[item][..]].concat();
            if !self.states.contains_key(&(map.start, path.clone())) {
                break;
            }
            let start = self.gated(&(*id, path), map.start);
            let handler = match map.tolerance {
                Tolerance::Inline => None,
                Tolerance::None => Some(self.fail(EXCEEDED)),
                Tolerance::Some => Some(self.may_fail("Failure threshold", EXCEEDED)),
                Tolerance::All => Some(self.add("Failure tolerated", Kind::Pass { next: None })),
            };
            let start = handler.map_or(start, |next| {
                let (lanes, catch) =
                    (vec![lane(start)], vec![Catcher { errors: Errors::ALL, next }]);
                self.add(
                    format!("Item {item}"),
                    Kind::Parallel { lanes, retry: Vec::new(), catch, next: None },
                )
            });

            let after = if map.is_sequential { all(&lanes) } else { reader.clone() };
            lanes.push(Lane { start, after });
        }

        if map.has_writer {
            let start = self.may_fail("ResultWriter", "States.ResultWriterFailed");
            lanes.push(Lane { start, after: all(&lanes) });
        }
        lanes
    }

    /// Adds a choice between ending a lane and raising an error.
    fn may_fail(&mut self, name: &str, error: &str) -> StateId {
        let targets = [self.add("Continue", Kind::Pass { next: None }), self.fail(error)];
        self.add(name, Kind::Choice { branches: targets.map(branch).into() })
    }
}

const fn lane(start: StateId) -> Lane {
    Lane { start, after: Vec::new() }
}

const fn branch(next: StateId) -> Branch {
    Branch { next, guard: None }
}

fn retrier(rule: &syntax::Retrier, roles: &Roles) -> Retrier {
    let count = u8::try_from(rule.attempts).map_or(MAX_RETRIES, |it| it.min(MAX_RETRIES));
    // The largest number is how a definition says "forever".
    let retries = (rule.attempts < MAX_ATTEMPTS).then_some(count);
    Retrier { errors: errors::matched_if(&rule.errors, roles.all_matches_data_limit), retries }
}
