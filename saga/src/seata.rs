//! Imports the Seata state language.
//!
//! The semantics are those of Seata's engine. Comments name the classes in `org.apache.seata.saga`
//! that define them.

mod choices;
mod designer;
mod doubts;
mod expression;
mod failures;
mod fix;
mod inputs;
mod lower;
mod parse;
mod roles;
mod validate;

use std::collections::BTreeSet;

use expression::Condition;
use fix::{edit, fix};

use coordinator_workflow::{Finding, Workflow};

use crate::{
    Assumptions, Error, Format, Machine, Model, TaskRole,
    arguments::Argument,
    edit::{Case, Change},
    import::{self, Imported},
    importer::{Importer, requirement_fix},
    privacy,
    readings::Reading,
    yaml::{Node, comments},
};

/// A state machine in which states refer to each other by their indices.
struct Chart {
    states: Vec<State>,
    start: usize,
    /// Whether every task is logged, so that the Seata server can resume a rollback.
    is_persistent: bool,
    /// Whether the server resumes a failed execution, even after its transaction has timed out
    /// (`SagaResourceManager`).
    recovers_forward: bool,
    notes: Vec<String>,
}

struct State {
    name: String,
    line: u32,
    next: Option<usize>,
    body: Body,
}

enum Body {
    Task(Task),
    Choice { branches: Vec<(String, usize)>, default: Option<usize> },
    Trigger,
    Succeed,
    Fail,
}

#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum TaskType {
    #[default]
    Service,
    /// A service task whose result is not awaited.
    Async,
    Script,
    SubMachine,
}

#[derive(Default)]
struct Task {
    kind: TaskType,
    service: String,
    method: String,
    /// The arguments, in a form that is equal for equal values.
    input: Option<String>,
    /// The arguments that the engine evaluates.
    expressions: Vec<String>,
    /// The scalars in the arguments.
    arguments: Vec<Argument>,
    compensation: Option<usize>,
    is_for_update: bool,
    is_loop: bool,
    /// The variables that the task sets, and their expressions.
    output: Vec<(String, String)>,
    status: Vec<(Test, Status)>,
    /// The classes that each rule retries, and its number of retries. A rule without classes
    /// retries network errors.
    retry: Vec<(Vec<String>, u8)>,
    catch: Vec<(Vec<String>, usize)>,
}

/// A key of a status map.
enum Test {
    Exception(String),
    Result(Condition),
}

/// The status that the engine records for a call.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Status {
    Succeeded,
    /// The only status that is not compensated (`CompensationHolder`).
    Failed,
    Unknown,
}

impl Task {
    /// Returns whether the engine takes the task to change data (`AbstractTaskState`).
    const fn is_update(&self) -> bool {
        self.is_for_update || self.compensation.is_some()
    }

    /// Returns the entries of the status map that test the result.
    fn result_tests(&self) -> impl Iterator<Item = (&Condition, Status)> {
        self.status.iter().filter_map(|(test, status)| {
            if let Test::Result(test) = test { Some((test, *status)) } else { None }
        })
    }
}

impl State {
    const fn task(&self) -> Option<&Task> {
        if let Body::Task(task) = &self.body { Some(task) } else { None }
    }

    /// Returns the states that can follow without an exception.
    fn successors(&self) -> Vec<usize> {
        match &self.body {
            Body::Choice { branches, default } => {
                branches.iter().map(|(_, next)| *next).chain(*default).collect()
            }
            _ => Vec::from_iter(self.next),
        }
    }

    fn handlers(&self) -> impl Iterator<Item = usize> {
        self.task().into_iter().flat_map(|task| task.catch.iter().map(|(_, next)| *next))
    }
}

impl Chart {
    /// Returns the states that `edges` lead to from `start`, including those.
    fn reach(
        &self,
        start: impl IntoIterator<Item = usize>,
        edges: impl Fn(&State) -> Vec<usize>,
    ) -> BTreeSet<usize> {
        let (mut reached, mut pending) = (BTreeSet::new(), Vec::from_iter(start));
        while let Some(index) = pending.pop() {
            if reached.insert(index) {
                pending.extend(edges(&self.states[index]));
            }
        }
        reached
    }

    /// Returns the states that routing can reach, each before its successors except in a loop.
    fn routed(&self) -> Vec<usize> {
        let (mut order, mut is_seen) = (Vec::new(), vec![false; self.states.len()]);
        let mut pending = vec![(self.start, false)];
        while let Some((index, is_finished)) = pending.pop() {
            if is_finished {
                order.push(index);
            } else if !std::mem::replace(&mut is_seen[index], true) {
                let state = &self.states[index];
                pending.push((index, true));
                pending.extend(
                    state.successors().into_iter().chain(state.handlers()).map(|it| (it, false)),
                );
            }
        }
        order.reverse();
        order
    }
}

pub(crate) fn detect(root: &Node) -> bool {
    let states = root.get("States").and_then(Node::as_mapping).unwrap_or_default();
    let is_service_task = |state: &Node| parse::state_type(state) == Some("ServiceTask");
    root.get("StartState").is_some()
        || designer::detect(root)
        || states.iter().any(|state| is_service_task(&state.value))
}

fn import(root: &Node, saved: &Assumptions) -> Imported {
    let converted = designer::detect(root).then(|| designer::convert(root)).transpose();
    let standard = converted.as_ref().map(|it| it.as_ref().unwrap_or(root)).map_err(Error::clone);
    let name = standard.as_ref().ok().and_then(|it| it.get("Name")?.as_str());
    let name = name.unwrap_or("StateMachine");
    match standard.and_then(parse::chart) {
        Ok(chart) => {
            let blind = inputs::blind_steps(&chart, saved.acceptances(name));
            let imported = import::readings((name, root.line), saved, |reading, machine| {
                model(&chart, &blind, saved, reading, machine)
            });
            Imported { reliance: inputs::reliance(&chart, &blind), ..imported }
        }
        Err(error) => Machine::new(name, root.line, Model::Invalid(error)).into(),
    }
}

/// Returns the model of one reading, and adds its assumptions and notes to `machine`.
fn model(
    chart: &Chart,
    blind: &BTreeSet<usize>,
    saved: &Assumptions,
    reading: &Reading<'_>,
    machine: &mut Machine,
) -> Result<Model, Error> {
    let mut rows = roles::rows(chart, |task| saved.get(&machine.name, task));
    doubts::settle_compensations(chart, &mut rows, reading);
    doubts::settle_roles(chart, &mut rows, reading);
    machine.assumptions = rows.values().cloned().collect();
    machine.notes.clone_from(&chart.notes);
    roles::validate(chart, &rows)?;

    let is_saga = rows.iter().any(|(index, row)| {
        matches!(row.assumption.role, TaskRole::Compensation | TaskRole::Pivot)
            || chart.states[*index].task().is_some_and(|it| it.kind == TaskType::SubMachine)
    });
    let steps = rows.values().filter(|it| it.assumption.role.is_step()).count();
    if !is_saga && steps < 2 && reading.is_first() {
        return Ok(Model::NotASaga(
            "No task has a `CompensateState`, and at most one has an effect. To check it anyway, mark a task as a \
             compensation or as the pivot in the assumptions"
                .into(),
        ));
    }

    let abandoned = doubts::abandoning(chart, &rows, reading);
    let replacing = doubts::replacing(chart, &rows, reading);
    let definition =
        lower::definition(&machine.name, chart, &rows, (&abandoned, &replacing), blind)?;
    let workflow = privacy::workflow(definition, &mut machine.notes)?;

    machine.notes.extend(roles::early_endings(chart, &rows, &abandoned));
    if chart.is_persistent {
        machine.notes.push(
            "The engine reports to a Seata server, \
            which retries a failed rollback until it succeeds"
                .into(),
        );
    }
    let recovery = if chart.recovers_forward {
        "The server retries a task after an uncaught exception that is not a refusal"
    } else {
        "Runs end where the definition ends: the server's forward recovery and its transaction timeout are \
         not modelled"
    };
    machine.notes.push(recovery.into());
    if rows.values().any(|row| row.assumption.result_checked) {
        machine.notes.push(
            "`result-checked` is not used, because `Status` says which results are refusals".into(),
        );
    }
    Ok(Model::Saga(workflow))
}

/// The importer of Seata state machines.
pub(crate) struct Seata;

impl Importer for Seata {
    fn format(&self) -> Format {
        Format::Seata
    }

    fn detect(&self, root: &Node) -> bool {
        detect(root)
    }

    fn import(&self, root: &Node, saved: &Assumptions) -> Result<Vec<Imported>, Error> {
        Ok(vec![Imported { warnings: comments::repetitions(root), ..import(root, saved) }])
    }

    fn advise(&self, workflow: &Workflow, _: &Machine, finding: &Finding) -> String {
        requirement_fix(workflow, finding).unwrap_or_else(|| fix(workflow, finding))
    }

    fn edit(&self, definition: &mut Node, case: &Case<'_>, _: Option<bool>) -> Option<Change> {
        edit(definition, case)
    }
}
