//! Step Functions definitions, as graphs that record what each task really does.

mod edits;
mod executed;
mod fixed;
mod generator;
mod render;
mod simulation;

use std::collections::BTreeSet;

use crate::{
    Case, Truth,
    names::{Label, Style, Work},
    one_of_each,
    random::Random,
};

#[derive(Clone)]
struct Machine {
    style: Style,
    is_jsonata: bool,
    /// Whether functions are named by placeholders rather than by ARNs.
    has_placeholders: bool,
    /// Whether the execution has a time limit that is shorter than that of any task.
    has_deadline: bool,
    steps: Vec<(Work, Resource)>,
    start: usize,
    states: Vec<State>,
}

/// The way in which a step and its compensation are called.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Resource {
    Function,
    Invoke,
    /// A function that returns a task token later. Its compensation returns at once.
    Callback,
    /// A row that is put and deleted.
    Row,
    /// A number in a row that is decreased and increased.
    Quantity,
    /// A child execution.
    Job,
}

#[derive(Clone)]
struct State {
    label: Label,
    body: Body,
    next: Option<usize>,
    catcher: Option<Catcher>,
    /// The catchers of a definition that has been fixed, which are only simulated.
    later_catchers: Vec<Catcher>,
    retries: Retries,
    has_timeout: bool,
    is_awaited: bool,
}

#[derive(Clone, PartialEq, Eq)]
enum Body {
    Task(Call),
    /// The state of each branch, which is a single task.
    Parallel(Vec<usize>),
    /// The rules. The default is the state's `next`.
    Choice(Vec<(Test, usize)>),
    ResetCounter,
    Count,
    Pass,
    Wait,
    Succeed,
    Fail,
}

/// The real work of a task, whatever its name. A number is the index of a step.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Call {
    Do(usize),
    Undo(usize),
    UndoInOtherTable(usize),
    UndoWithOtherKey(usize),
    /// Reads something that a Choice then tests.
    Query,
    Alert,
    Log,
    EmailCustomer,
    WriteStatus,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Test {
    /// The result of a query allows the saga to continue.
    Ready,
    /// The counter has reached its limit.
    Exhausted,
    /// The catcher with this mark has run.
    Marked(usize),
}

#[derive(Clone, Copy)]
struct Catcher {
    errors: Errors,
    next: usize,
    keeps_input: bool,
    /// A value that the catcher stores for a Choice.
    mark: Option<usize>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Errors {
    All,
    TaskFailed,
    Timeout,
    ServiceException,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Retries {
    None,
    Limited,
    Unlimited,
}

pub(crate) fn cases(random: &mut Random, style: Style) -> (Case, Vec<Case>) {
    let sound = generator::machine(random, style);
    // Some edits are harmless where they are made.
    let harmful = edits::all(&sound).into_iter().filter(|(_, it)| it.truth() != Truth::Sound);
    let mutants = one_of_each(random, harmful);
    (sound.case("none"), mutants.iter().map(|(edit, it)| it.case(edit)).collect())
}

impl State {
    /// Returns the states that can run next, without those of branches.
    fn exits(&mut self) -> Vec<&mut usize> {
        let rules = if let Body::Choice(rules) = &mut self.body { &mut rules[..] } else { &mut [] };
        let caught = self.catcher.iter_mut().map(|it| &mut it.next);
        rules.iter_mut().map(|(_, next)| next).chain(&mut self.next).chain(caught).collect()
    }
}

impl Machine {
    fn name(&self, id: usize) -> String {
        self.style.state(self.states[id].label)
    }

    fn resource(&self, call: Call) -> Resource {
        match call {
            Call::Undo(step) if self.steps[step].1 == Resource::Callback => Resource::Invoke,
            Call::Do(step)
            | Call::Undo(step)
            | Call::UndoInOtherTable(step)
            | Call::UndoWithOtherKey(step) => self.steps[step].1,
            _ => Resource::Function,
        }
    }

    /// Returns the states that can be reached from one, without those of branches.
    fn reach(&self, start: usize) -> BTreeSet<usize> {
        let (mut reached, mut pending) = (BTreeSet::new(), vec![start]);
        while let Some(id) = pending.pop() {
            if reached.insert(id) {
                pending.extend(self.states[id].clone().exits().into_iter().map(|it| *it));
            }
        }
        reached
    }

    fn case(&self, edit: &'static str) -> Case {
        let source = format!("{:#}", self.definition());
        Case { edit, source, truth: self.truth(), facts: self.facts() }
    }

    fn facts(&self) -> BTreeSet<String> {
        let mut facts = BTreeSet::new();
        for (id, state) in self.states.iter().enumerate() {
            let name = self.name(id);
            match &state.body {
                Body::Task(Call::Do(_)) => {
                    facts.insert(format!("{name} has an effect"));
                }
                Body::Task(Call::Undo(step)) => {
                    let step = self.style.state(self.steps[*step].0[0]);
                    facts.insert(format!("{name} undoes {step}"));
                }
                Body::Task(Call::Alert) => _ = facts.insert(format!("{name} alerts an operator")),
                Body::Wait if !self.can_loop() => _ = facts.insert(format!("{name} always ends")),
                Body::Choice(rules) => {
                    let others = rules.iter().filter(|it| it.0 != Test::Ready).map(|it| it.1);
                    let targets = others.chain(state.next).map(|it| self.name(it));
                    facts.extend(targets.map(|it| format!("{name} gives up at {it}")));
                }
                _ => {}
            }
            if !state.is_awaited {
                facts.insert(format!("{name} can fail later"));
            }
        }
        facts
    }
}
