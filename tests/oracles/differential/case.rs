//! Runs a definition in our interpreter, and replays its inputs in the reference interpreter.

use std::collections::BTreeMap;

use coordinator_saga::{Assumption, Assumptions, Model, TaskRole, read};
use coordinator_workflow::{
    Ending, Event, Execution, Failure, FailureKind, StateId, TaskId, Workflow,
};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::{
    generator::{COMPENSATION, ERRORS, STEP, TIMEOUT},
    node::node,
};

/// The state that the importer adds where an execution succeeds after giving up, so that the saga counts as failed.
const MARK: &str = "Saga failed";

/// A definition, and the inputs of one execution.
#[derive(Serialize)]
pub(crate) struct Case {
    pub(crate) definition: Value,
    pub(crate) rounds: Vec<Round>,
    /// Whether the reference validates the definition, which is slow.
    pub(crate) validates: bool,
    /// Whether the reference reports the branches that it starts after a failure.
    pub(crate) keeps_strays: bool,
}

/// The start of an execution or one reply, after which every branch runs until it waits for a task.
#[derive(Debug, Serialize)]
pub(crate) struct Round {
    pub(crate) reply: Option<Reply>,
    /// The rule that each Choice takes. The number after the last rule matches none.
    pub(crate) rules: BTreeMap<String, usize>,
}

#[derive(Debug, Serialize)]
pub(crate) struct Reply {
    pub(crate) task: String,
    pub(crate) error: Option<String>,
}

/// What an interpreter has done.
#[derive(Debug, PartialEq, Eq, Deserialize)]
pub(crate) struct Trace {
    /// The states entered and the tasks called in each round, sorted.
    pub(crate) rounds: Vec<Vec<String>>,
    pub(crate) ending: String,
}

/// Returns every state of a definition by name, including those in branches and iterations.
pub(crate) fn states(definition: &Value) -> BTreeMap<&str, &Value> {
    let mut all = BTreeMap::new();
    for (name, state) in definition["States"].as_object().into_iter().flatten() {
        let branches = state["Branches"].as_array().into_iter().flatten();
        all.extend(branches.chain([&state["Iterator"], &state["ItemProcessor"]]).flat_map(states));
        all.insert(name.as_str(), state);
    }
    all
}

/// Removes the numbers of Map iterations from a name.
pub(crate) fn source_name(name: &str) -> &str {
    name.split('[').next().unwrap()
}

/// Imports a definition in which every task but one is a step, and no Choice gives up.
pub(crate) fn import(definition: &Value) -> Workflow {
    let source = definition.to_string();
    let mut saved = Assumptions::default();
    for (name, _) in states(definition).into_iter().filter(|it| it.1["Type"] == "Task") {
        let assumption = match name {
            COMPENSATION => {
                Assumption { undoes: vec![STEP.into()], ..TaskRole::Compensation.into() }
            }
            _ => TaskRole::Step.into(),
        };
        saved.set("StateMachine", name, assumption);
    }
    for (name, choice) in states(definition).into_iter().filter(|it| it.1["Type"] == "Choice") {
        let targets = choice["Choices"].as_array().unwrap().iter().map(|it| &it["Next"]);
        for target in targets.chain([&choice["Default"]]).filter_map(Value::as_str) {
            saved.set_answer("StateMachine", &format!("{name} gives up at {target}"), Some(false));
        }
    }
    match read(&source, &saved).expect(&source).machines.remove(0).model {
        Model::Saga(workflow) => workflow,
        other => panic!("{other:?}\n{source}"),
    }
}

/// Our interpreter.
pub(crate) struct Ours<'a> {
    states: BTreeMap<&'a str, &'a Value>,
    workflow: Workflow,
    execution: Option<Execution>,
    rounds: Vec<Vec<String>>,
    /// Whether the execution has entered [`MARK`].
    is_marked: bool,
}

impl<'a> Ours<'a> {
    /// The importer lists only one of the errors that a task's rules treat alike, so the others are added.
    pub(crate) fn new(definition: &'a Value, imported: &Workflow) -> Self {
        let mut model = imported.definition().clone();
        let failure = |error: &str| Failure {
            kind: FailureKind::Failed,
            error: Some(error.into()),
            clears: false,
        };
        for task in &mut model.tasks {
            task.failures.extend(ERRORS.into_iter().chain([TIMEOUT]).map(failure));
        }
        let workflow = Workflow::new(model).unwrap();
        Self {
            states: states(definition),
            workflow,
            execution: None,
            rounds: Vec::new(),
            is_marked: false,
        }
    }

    /// Returns the names of the tasks whose replies are awaited.
    pub(crate) fn calls(&self) -> Vec<String> {
        let calls = self.execution.iter().flat_map(|it| it.calls(&self.workflow).iter());
        calls.map(|task| self.workflow.task(task).name.clone()).collect()
    }

    pub(crate) fn play(&mut self, round: &Round) {
        let (workflow, mut events) = (&self.workflow, Vec::new());
        let mut execution =
            self.execution.take().unwrap_or_else(|| Execution::start(workflow, &mut events));
        if let Some(reply) = &round.reply {
            let (task, failure) = self.attempt(reply);
            execution.finish(workflow, task, failure, &mut events);
        }
        let is_added = |task: &TaskId| workflow.state(workflow.caller(*task)).line == 0;
        loop {
            if let Some((choice, possible)) = execution.choice() {
                let branch = self.branch(choice, possible, round);
                execution.choose(workflow, branch, &mut events);
            } else if let Some(delay) = execution.calls(workflow).iter().find(is_added) {
                execution.finish(workflow, delay, None, &mut events);
            } else {
                break;
            }
        }
        let is_mark =
            |it: &Event| matches!(it, Event::Entered(it) if workflow.state(*it).name == MARK);
        self.is_marked |= events.iter().any(is_mark);
        let describe = |event: &Event| match *event {
            Event::Entered(state) => {
                let state = workflow.state(state);
                (state.line != 0).then(|| format!("enter {}", state.name))
            }
            Event::Called(task) if !is_added(&task) => {
                Some(format!("call {}", workflow.task(task).name))
            }
            _ => None,
        };
        let mut events: Vec<String> = events.iter().filter_map(describe).collect();
        events.sort();
        self.rounds.push(events);
        self.execution = Some(execution);
    }

    /// Returns the branch that leads to the same state as the round's rule.
    fn branch(&self, choice: StateId, possible: &[u8], round: &Round) -> u8 {
        let choice = self.workflow.state(choice);
        let name = source_name(&choice.name);
        // The importer lets a loop without a limit either continue or reach the history quota.
        let Some(rule) = round.rules.get(name) else { return possible[0] };
        let rule = &self.states[name]["Choices"][rule];
        let wanted = rule["Next"].as_str().or_else(|| self.states[name]["Default"].as_str());
        // If no rule matches and there is no default, the importer adds a state that fails.
        let leads_there = |branch: &u8| {
            let next = self.workflow.state(choice.kind.successors()[usize::from(*branch)]);
            wanted == (next.line != 0).then(|| source_name(&next.name))
        };
        let branch = possible.iter().copied().find(leads_there);
        branch.unwrap_or_else(|| panic!("{name} cannot lead to {wanted:?}"))
    }

    fn attempt(&self, reply: &Reply) -> (TaskId, Option<u8>) {
        let workflow = &self.workflow;
        let task = workflow.task_ids().find(|it| workflow.task(*it).name == reply.task).unwrap();
        let mut failures = (0..).zip(&workflow.task(task).failures);
        let failure = failures.find(|(_, it)| it.error.is_some() && it.error == reply.error);
        (task, failure.map(|it| it.0))
    }

    pub(crate) fn trace(self) -> Trace {
        let ending = match self.execution.unwrap().ending() {
            None => "running",
            Some(Ending::Succeeded) => "succeeded",
            Some(Ending::Failed) if self.is_marked => "succeeded",
            Some(Ending::Failed) => "failed",
            Some(Ending::Endless) => "endless",
        };
        Trace { rounds: self.rounds, ending: ending.into() }
    }
}

/// Replays cases in the reference interpreter.
pub(crate) fn reference(cases: &[Case]) -> Vec<Trace> {
    node("reference.mjs", cases)
}
