//! Chooses the change to a definition that removes a finding.

use std::collections::{BTreeMap, BTreeSet};

use coordinator_workflow::{Event, FindingKind, Kind, StateId};

use super::{
    draft::{Draft, drops_input},
    rollback::Goal,
};
use crate::{
    TaskRole,
    edit::{Case, Change},
    encoding::{EngineFailure, source_name},
    lasting::barrier,
    step_functions::{
        errors::{TASK_FAILED, TIMEOUT},
        syntax::States,
        timing,
    },
    yaml::{
        Node,
        tree::{literal, string},
    },
};

/// The timeout that a task without one gets, in seconds.
pub(super) const TIMEOUT_SECONDS: &str = "3600";
const SYNC_PERMISSIONS: &str = "Give the state machine's role the permissions that `.sync` needs";
const STANDARD_ONLY: &str =
    ". Check that this is a Standard workflow, because an Express one cannot use `.sync`";

/// Changes a definition for a finding. Odd attempts copy compensations instead of linking them, and
/// add no retrier. The later attempts change a nested state itself, instead of the outermost state
/// around it.
pub(crate) fn edit(
    definition: &mut Node,
    case: &Case<'_>,
    is_express: Option<bool>,
) -> Option<Change> {
    let mut editor = Editor { draft: Draft::new(definition, case)?, case, is_express };
    let change = match case.finding.state.map(|state| editor.id(state)) {
        None if case.finding.kind == FindingKind::Deadline && is_express != Some(true) => {
            editor.deadline()?
        }
        None => return None,
        Some(id) => editor.state(id?)?,
    };

    let steps = editor.draft.topic_step(definition).into_iter();
    let change = steps.chain(editor.draft.remaining.drain(..)).fold(change, Change::leaving);
    *definition = editor.draft.finish()?;
    Some(change)
}

struct Editor<'a> {
    draft: Draft<'a>,
    case: &'a Case<'a>,
    is_express: Option<bool>,
}

impl Editor<'_> {
    fn id(&self, state: StateId) -> Option<usize> {
        let workflow = self.case.workflow;
        let own = workflow.state(state);
        // A state without a line is not in the definition, whatever its name.
        if own.line == 0 {
            return None;
        }
        self.draft.id(&own.name).or_else(|| self.draft.id(source_name(workflow, state)))
    }

    /// Returns the state whose catchers handle a failure of a state in this attempt.
    fn place(&self, id: usize) -> usize {
        let outermost = self.draft.machine.scopes(id).last().unwrap_or(id);
        if self.case.attempt < 2 { outermost } else { id }
    }

    /// Returns the rollback after a failure at a state, which leaves out the steps that were
    /// refused.
    fn goal(&self, place: usize, spared: States) -> Goal {
        let workflow = self.case.workflow;
        let finding = self.case.finding;
        let applied =
            finding.applied.iter().filter_map(|task| self.id(workflow.caller(task))).collect();
        let needed = &self.draft.exposed(place, &applied) - &spared;
        Goal { place, needed, spared, copies: self.case.attempt % 2 == 1 }
    }

    fn state(&mut self, id: usize) -> Option<Change> {
        use FindingKind as K;
        let finding = self.case.finding;
        let name = self.draft.name(id);
        let is_task = self.draft.machine.states[id].task().is_some();
        let barrier = if is_task { barrier(self.case.workflow, finding) } else { None };

        match finding.kind {
            K::NoTimeout => {
                self.draft.set(id, "TimeoutSeconds", literal(TIMEOUT_SECONDS))?;
                let name = if self.case.is_one_of_many { "each waiting task" } else { &name };
                let step = format!(
                    "Replace the timeout of {TIMEOUT_SECONDS} seconds with one that suits {name}"
                );
                Some(Change::new(format!("Give {name} a timeout")).leaving(step))
            }
            _ if super::advice::refuses_own_retry(self.case.workflow, finding) => None,
            _ if barrier == finding.state => self.hand_over_step(id, true),
            _ if barrier.is_some() => self.persist(id),
            K::NotAwaited => self.await_work(id),
            K::LostInput => self.keep_input(id),
            K::FailedCompensation | K::SilentOutage | K::MustAlert => self.survive(id),
            K::UnknownPivot | K::FailureAfterPivot if is_task => self.hand_over_step(id, false),
            K::UncaughtError | K::SkippedCompensation | K::IgnoredFailure
                if !finding.errors.is_empty() =>
            {
                self.before_fallback(id).or_else(|| self.catch(id, &finding.errors))
            }
            K::SkippedCompensation | K::IgnoredFailure | K::UncompensatedBranch => self.branch(id),
            _ => None,
        }
    }

    fn deadline(&mut self) -> Option<Change> {
        self.draft.root.get("TimeoutSeconds")?;
        // The user's limit stays unless the declared durations exceed it.
        timing::late(&self.draft.machine, timing::Undeclared::Instant).first()?;

        if self.case.attempt > 0 {
            let latest = timing::latest(&self.draft.machine, timing::Undeclared::Longest);
            let latest = latest.into_iter().fold(0.0, f64::max);
            let seconds = Some(latest.floor() + 1.0).filter(|seconds| seconds.is_finite())?;
            self.draft.root.set("TimeoutSeconds", literal(&seconds.to_string()));
            return Some(Change::new(
                "Raise the execution's timeout above the duration of its longest run",
            ));
        }

        self.draft.root.remove("TimeoutSeconds");
        let step = "Limit the execution through the `TimeoutSeconds` of its tasks instead";
        Some(Change::new("Remove the execution's timeout, which no Catch can handle").leaving(step))
    }

    /// Makes a task wait for the function or the job that it starts.
    fn await_work(&mut self, id: usize) -> Option<Change> {
        let name = self.draft.name(id);
        let task = self.draft.machine.states[id].task()?.clone();
        let state = self.draft.state_mut(id)?;
        let key = if state.get("Arguments").is_some() { "Arguments" } else { "Parameters" };
        let change = Change::new(format!("Wait for the work that {name} starts"));
        let step = format!(
            "Check that the timeout of {name} covers that work, and that later states can read its new result"
        );

        if state.get_mut(key).and_then(|arguments| arguments.remove("InvocationType")).is_some() {
            return Some(change.leaving(step));
        }

        // Only the optimised integrations of a Standard workflow can wait for a job.
        if self.is_express == Some(true) || task.resource.is_sdk || !task.resource.only_starts() {
            return None;
        }

        let resource = state.get_mut("Resource")?;
        let arn = resource.as_str().filter(|arn| arn.ends_with(&task.resource.action))?;
        *resource = Node { tag: resource.tag.clone(), ..string(&format!("{arn}.sync")) };
        if task.timeout.is_none() {
            self.draft.set(id, "TimeoutSeconds", literal(TIMEOUT_SECONDS))?;
        }

        let kind = if self.is_express.is_none() { STANDARD_ONLY } else { "" };
        Some(change.leaving(step).leaving(format!("{SYNC_PERMISSIONS}{kind}")))
    }

    /// Makes the catchers for the errors of a state keep their input, or in later attempts every
    /// catcher. Odd attempts also discard the results of compensations.
    fn keep_input(&mut self, id: usize) -> Option<Change> {
        let machine = &self.draft.machine;
        let errors = &self.case.finding.errors;
        let mut catchers = Vec::new();
        for (place, state) in machine.states.iter().enumerate() {
            let rules = state.catch.iter().zip(self.draft.nodes[place].items("Catch")).enumerate();
            for (index, (catcher, _)) in rules.filter(|(_, (_, rule))| drops_input(rule)) {
                let is_own = machine.scopes(id).any(|scope| scope == place)
                    && errors.iter().any(|error| self.draft.catcher(place, error) == Some(index));
                if is_own || self.case.attempt > 1 {
                    catchers.push((place, index, catcher.next));
                }
            }
        }

        for (place, index, next) in catchers {
            self.draft.keep_input(place, index, &self.draft.name(next))?;
        }
        if self.case.attempt % 2 == 1 {
            self.draft.discard_results(id)?;
        }

        // The compensation can run from now on, so a refusal must no longer lead to it.
        let place =
            self.draft.machine.scopes(id).find(|scope| {
                errors.iter().any(|error| self.draft.catcher(*scope, error).is_some())
            });
        if let Some(place) = place {
            self.spare_refusals(place, errors, false)?;
        }

        Some(Change::new(format!("Keep the input when {} fails", self.draft.name(id))))
    }

    /// Lets a saga survive the failure of a task of its recovery.
    fn survive(&mut self, id: usize) -> Option<Change> {
        let finding = self.case.finding;
        let name = self.draft.name(id);
        let mut place = self.place(id);
        if finding.kind == FindingKind::FailedCompensation && self.case.attempt.is_multiple_of(2) {
            self.draft.retry(id)?;
        }

        let machine = &self.draft.machine;
        let is_inside = |step| machine.scopes(step).any(|scope| scope == place);
        if !machine.states[id].catch.is_empty() || self.draft.steps().any(is_inside) {
            place = id;
        }

        let mut errors = finding.errors.clone();
        errors.extend(
            [TASK_FAILED, TIMEOUT]
                .into_iter()
                .filter(|error| self.draft.catcher(place, error).is_none())
                .map(String::from),
        );

        match (self.draft.role(id), machine.states[id].next) {
            (Some(TaskRole::Handover), _) => Some(Change::new(format!("Retry {name}"))),
            (Some(TaskRole::NoEffect), Some(next)) if !self.draft.may_undo(next).is_empty() => {
                let next = self.draft.name(next);
                errors.iter().try_for_each(|error| self.draft.redirect(id, error, &next))?;
                Some(Change::new(format!("Continue the rollback if {name} fails")))
            }
            _ => self.draft.hand_over(place, &errors).map(|()| Change::handover(self.case, &name)),
        }
    }

    /// Retries a task after which the saga must not roll back, and alerts a person if it still
    /// fails.
    fn persist(&mut self, id: usize) -> Option<Change> {
        if self.case.attempt.is_multiple_of(2) {
            self.draft.retry(id)?;
        }
        self.hand_over_step(id, false)
    }

    /// Alerts a person when the pivot or a later task fails, except if the pivot is refused.
    /// If `is_lasting` is set, the task has no compensation, and counts as the pivot.
    fn hand_over_step(&mut self, id: usize, is_lasting: bool) -> Option<Change> {
        let place = self.place(id);
        let is_pivot = is_lasting || self.draft.role(id) == Some(TaskRole::Pivot);
        let refusals = if is_pivot { self.draft.refusals(id) } else { [].into() };

        let named = self.draft.machine.states[place]
            .catch
            .iter()
            .flat_map(|catcher| catcher.errors.clone());
        let named =
            named.filter(|error| !refusals.contains(error) && !error.starts_with("States."));
        let errors: Vec<String> = named.chain([TASK_FAILED, TIMEOUT].map(String::from)).collect();

        if is_pivot {
            self.spare_refusals(place, &errors, true)?;
        }
        self.draft.hand_over(place, &errors)?;

        let name = self.draft.name(id);
        let how = if refusals.is_empty() { "" } else { " without refusing" };
        Some(Change::new(format!(
            "Alert an operator if {name} fails{how}, because the saga cannot roll back"
        )))
    }

    /// Undoes a step before the fallback that replaces it runs.
    fn before_fallback(&mut self, id: usize) -> Option<Change> {
        let Case { workflow, finding, .. } = self.case;
        let handler = self.draft.handler(id, finding.errors.first()?)?;
        if !super::is_replaced(workflow, finding) {
            return None;
        }

        let machine = &self.draft.machine;
        let fallback = self.draft.name(handler);
        let is_compensation = |task: &usize| self.draft.role(*task) == Some(TaskRole::Compensation);
        let leads_there = |task: &usize| {
            machine.states[*task].next == Some(handler) && self.draft.may_undo(*task).contains(&id)
        };
        let existing =
            self.draft.siblings(id).into_iter().filter(is_compensation).find(leads_there);
        let next = match existing {
            Some(existing) => self.draft.name(existing),
            None => self.draft.copy_compensation(id, id, &fallback)?,
        };

        let errors =
            finding.errors.iter().filter(|error| self.draft.handler(id, error) == Some(handler));
        for error in errors.collect::<Vec<_>>() {
            let is_shared =
                |refusal: &String| self.draft.catcher(id, refusal) == self.draft.catcher(id, error);
            let refusals: Vec<String> =
                self.draft.refusals(id).into_iter().filter(is_shared).collect();
            if !refusals.is_empty() {
                self.draft.single_out(id, &refusals, &fallback)?;
            }
            self.draft.redirect(id, error, &next)?;
        }

        Some(Change::new(format!("Undo {} before {fallback} replaces it", self.draft.name(id))))
    }

    /// Leads some errors of a state to a rollback.
    fn catch(&mut self, id: usize, errors: &[String]) -> Option<Change> {
        let place = self.place(id);
        let mut errors = errors.to_vec();
        let is_caught_inside = |error: &String| {
            let mut inner = self.draft.machine.scopes(id).take_while(|scope| *scope != place);
            inner.any(|scope| self.draft.catcher(scope, error).is_some())
        };
        if errors.iter().any(is_caught_inside) {
            // A handler in the branch may raise an error of its own.
            errors.retain(|error| !is_caught_inside(error));
            errors.push(self.raised().unwrap_or(TASK_FAILED).into());
        }

        self.spare_refusals(place, &errors, true)?;

        let mut routed = Vec::new();
        for error in
            errors.iter().filter(|error| self.refused(place, error).is_empty()).collect::<Vec<_>>()
        {
            let catcher = self.draft.catcher(place, error);
            if !routed.contains(&catcher) {
                routed.push(catcher);
                let goal = self.goal(place, States::new());
                let next = self.draft.rollback(&goal, self.draft.handler(place, error))?;
                self.draft.redirect(place, error, &next)?;
            }
        }

        Some(Change::new(format!("Roll back when {} fails", self.draft.name(place))))
    }

    /// Returns the steps at or inside a state for which an error is a refusal.
    fn refused(&self, place: usize, error: &str) -> States {
        let is_inside = |step: &usize| self.draft.machine.scopes(*step).any(|scope| scope == place);
        self.draft
            .steps()
            .filter(is_inside)
            .filter(|step| self.draft.refusals(*step).contains(error))
            .collect()
    }

    /// Routes the refusals that share a catcher with one of `errors` to a rollback without their
    /// own steps. Unless `is_redirected` is set, this applies only to a catcher that already leads
    /// to such a step's compensation.
    fn spare_refusals(
        &mut self,
        place: usize,
        errors: &[String],
        is_redirected: bool,
    ) -> Option<()> {
        let mut groups = BTreeMap::<_, Vec<String>>::new();
        let refusals = self.draft.steps().flat_map(|step| self.draft.refusals(step));
        for name in refusals.collect::<BTreeSet<_>>() {
            let steps = self.refused(place, &name);
            let catcher = self.draft.catcher(place, &name);
            let is_undone = self
                .draft
                .handler(place, &name)
                .is_some_and(|handler| !self.draft.may_undo(handler).is_disjoint(&steps));
            let is_affected =
                errors.iter().any(|error| self.draft.catcher(place, error) == catcher);
            if !steps.is_empty() && is_affected && (is_redirected || is_undone) {
                groups.entry((steps, catcher)).or_default().push(name);
            }
        }

        for ((steps, catcher), names) in groups {
            let catcher =
                catcher.map(|index| self.draft.machine.states[place].catch[index].clone());
            let next = self
                .draft
                .rollback(&self.goal(place, steps), catcher.as_ref().map(|catcher| catcher.next))?;
            if catcher
                .is_some_and(|catcher| catcher.errors.iter().all(|error| names.contains(error)))
            {
                self.draft.redirect(place, names.first()?, &next)?;
            } else {
                self.draft.single_out(place, &names, &next)?;
            }
        }
        Some(())
    }

    /// Returns the states that the run of the finding enters, in order.
    fn entered(&self) -> Vec<StateId> {
        let events = self.case.finding.run.outcome(self.case.workflow).events.into_iter();
        events
            .filter_map(|event| if let Event::Entered(state) = event { Some(state) } else { None })
            .collect()
    }

    /// Returns the error that the run raises in a branch.
    fn raised(&self) -> Option<&str> {
        let is_nested = |state: &StateId| {
            self.id(*state).is_some_and(|id| self.draft.machine.states[id].parent.is_some())
        };
        self.entered().into_iter().rev().filter(is_nested).find_map(|state| {
            match &self.case.workflow.state(state).kind {
                Kind::Fail { error } => Some(&**error),
                _ => None,
            }
        })
    }

    /// Leads the branch that gives up to a rollback. The blamed state is its Choice, or the task
    /// that this tests.
    fn branch(&mut self, id: usize) -> Option<Change> {
        let workflow = self.case.workflow;
        let entered = self.entered();
        let since = &entered[entered.iter().rposition(|state| self.id(*state) == Some(id))?..];
        let is_choice = |other: &usize| self.draft.nodes[*other].str("Type") == Some("Choice");
        let (choice, next) = since
            .windows(2)
            .find_map(|pair| Some((self.id(pair[0]).filter(is_choice)?, pair[1])))?;

        if self.place(choice) != choice
            && let Some(error) = self.raised().map(String::from)
        {
            return self.catch(choice, &[error]);
        }

        let machine = &self.draft.machine;
        let does_nothing = |target: &usize| {
            !machine
                .onward(*target)
                .into_iter()
                .any(|later| later == choice || self.draft.is_step(later))
        };
        let targets = machine.states[choice].successors().iter().copied();
        let targets: Vec<Option<usize>> = match self.id(next) {
            Some(target) => vec![Some(target).filter(does_nothing).map(Some)?],
            _ if EngineFailure::GaveUp.is(workflow.state(next)) => targets
                .filter(does_nothing)
                .filter(|target| self.draft.may_undo(*target).is_empty())
                .map(Some)
                .collect(),
            _ if self.draft.nodes[choice].get("Default").is_none() => vec![None],
            _ => return None,
        };

        for target in targets {
            let goal = self.goal(choice, States::from_iter((id != choice).then_some(id)));
            let next = self.draft.rollback(&goal, target)?;
            self.draft.redirect_branch(choice, target, &next)?;
        }

        Some(Change::new(format!("Roll back when {} gives up", self.draft.name(choice))))
    }
}
