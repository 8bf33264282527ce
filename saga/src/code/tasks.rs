//! Creates one task for each request in a recording.

use std::collections::BTreeMap;

use coordinator_workflow::{
    self as workflow, Errors, FailureKind as Kind, Origin, Retrier, Task, TaskId, TaskSet, Workflow,
};

use super::recording::{Call, Declared, Failure, FailureKind, Intent, Recording, Role, Scope};
use crate::encoding::{BLIND, WAIT};

/// The maximum number of failures of a call. Each becomes up to three in the model.
pub(super) const MAX_FAILURES: usize = Workflow::MAX_RULES / 3;
const MAX_RETRIES: u8 = 10;
/// The error of an attempt that the engine repeats without counting it.
const CRASH: &str = "worker crash";

/// The properties that distinguish one task from another.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Key<'a> {
    /// The name of the call, or else the line of the timer.
    origin: Result<&'a str, u32>,
    number: u32,
    is_recovery: bool,
    is_blind: bool,
    repeats: bool,
    scope: Option<&'a Scope>,
    attempts: Option<u64>,
    failures: &'a [Failure],
}

/// A task, as the recording describes it.
pub(super) struct Request<'a> {
    /// The first call that makes the request, or `None` for the wait for a signal.
    call: Option<&'a Call>,
    /// The declaration, which a timer or a wait lacks.
    pub(super) declared: Option<&'a Declared>,
    pub(super) number: u32,
    pub(super) is_recovery: bool,
    pub(super) line: u32,
}

/// The tasks so far.
#[derive(Default)]
pub(super) struct Tasks<'a> {
    pub(super) all: Vec<Request<'a>>,
    ids: BTreeMap<Key<'a>, TaskId>,
}

impl Request<'_> {
    pub(super) fn role(&self) -> Option<Role> {
        self.declared.map(|it| it.role)
    }

    /// Returns the retrier that stands for the engine's own attempts, if it makes any.
    pub(super) fn retrier(&self) -> Option<Retrier> {
        if self.crash().is_some() {
            return Some(Retrier { errors: Errors::Only(vec![CRASH.into()]), retries: Some(1) });
        }

        let call = self.call.filter(|it| it.attempts != Some(1))?;
        let retried = errors(call).filter(|(failure, _)| failure.retried).filter_map(|it| it.1);
        // A larger number of retries only repeats the same states.
        let clamp = |attempts: u64| u8::try_from(attempts - 1).unwrap_or(u8::MAX).min(MAX_RETRIES);
        Some(Retrier { errors: Errors::Only(retried.collect()), retries: call.attempts.map(clamp) })
    }

    /// Returns the index of the failure after which the engine repeats a call that has one attempt,
    /// if it can.
    pub(super) fn crash(&self) -> Option<u8> {
        let call =
            self.call.filter(|it| it.repeats && it.attempts == Some(1) && self.has_effect())?;
        u8::try_from(call.failures.iter().map(|it| self.kinds(it).len()).sum::<usize>()).ok()
    }

    /// Returns whether this is a step whose service can accept an attempt after it has refused a
    /// later one.
    pub(super) fn forgets_refusal(&self, recording: &Recording) -> bool {
        let Some(step) = self.declared.filter(|it| it.role == Role::Step) else { return false };
        // In version 1, idempotence includes the answer to a request that was refused.
        let remembers = step.intended.contains(&Intent::RemembersRefusal)
            || (recording.version == 1 && step.idempotent == Some(true));
        !remembers && self.failures().iter().any(|it| it.kind == Kind::Refused)
    }

    pub(super) fn origin(&self) -> Origin {
        let (line, number) = (self.line, self.number);
        let name = match (self.declared, self.call) {
            (Some(declared), _) => declared.name.clone(),
            (None, Some(_)) if line == 0 => "timer".into(),
            (None, Some(_)) => format!("timer on line {line}"),
            (None, None) => WAIT.into(),
        };
        let mut origin = Origin::new(&name, (number > 1).then_some(number));
        origin.lacks_id = self.call.is_some_and(|it| it.blind);
        origin.awaits_signal = self.call.is_none();
        origin.is_compensation = self.role() == Some(Role::Compensation);
        origin.compensation = self.declared.and_then(|it| it.compensation.clone());
        origin
    }

    fn name(&self) -> String {
        let Origin { name, items, lacks_id, .. } = self.origin();
        let number = items.first().map_or_default(|it| format!("[{it}]"));
        let blind = if lacks_id { BLIND } else { "" };
        format!("{name}{number}{blind}")
    }

    fn covers(&self, step: &Self) -> bool {
        let is_step = |(name, number): &(String, u32)| {
            *number == step.number && step.declared.is_some_and(|it| it.name == *name)
        };
        match self.call.map(|it| &it.scope) {
            Some(Scope::All) => true,
            Some(Scope::Only(requests)) => requests.iter().any(is_step),
            Some(Scope::Numbered) | None => self.number == step.number,
        }
    }

    pub(super) fn has_effect(&self) -> bool {
        self.role().is_some_and(|it| it != Role::NoEffect) && self.call.is_some_and(|it| !it.blind)
    }

    /// Returns the outcomes at the service that the function cannot tell from one of its failures.
    fn kinds(&self, failure: &Failure) -> &'static [Kind] {
        let all: &[Kind] = match failure.kind {
            FailureKind::Error => &[Kind::Failed, Kind::FailedAfterEffect],
            FailureKind::Timeout => &[Kind::TimedOut, Kind::TimedOutAfterEffect, Kind::Late],
            FailureKind::Refusal | FailureKind::Negative => &[Kind::Refused],
        };
        if self.has_effect() { all } else { &all[..1] }
    }

    /// Returns the index in the model of the first outcome of the call's failure with this index.
    pub(super) fn failure(&self, index: usize) -> Option<u8> {
        let (_, earlier) = self.call?.failures.get(..=index)?.split_last()?;
        u8::try_from(earlier.iter().map(|it| self.kinds(it).len()).sum::<usize>()).ok()
    }

    /// Returns the name of the error with this index in the model, unless it is a refusal, which
    /// has no effect.
    pub(super) fn uncertain_error(&self, index: u8) -> Option<&str> {
        let mut failures = self.call?.failures.iter().enumerate();
        let (_, failure) = failures.find(|(own, _)| self.failure(*own) == Some(index))?;
        matches!(failure.kind, FailureKind::Error | FailureKind::Timeout).then_some(&failure.name)
    }

    fn failures(&self) -> Vec<workflow::Failure> {
        let outcomes = self.call.into_iter().flat_map(errors).flat_map(|(failure, error)| {
            self.kinds(failure).iter().map(move |&kind| workflow::Failure {
                kind,
                error: error.clone(),
                clears: kind == Kind::Refused,
            })
        });
        let crash = self.crash().map(|_| workflow::Failure {
            kind: Kind::TimedOutAfterEffect,
            error: Some(CRASH.into()),
            clears: false,
        });
        outcomes.chain(crash).collect()
    }
}

/// Returns the failures of a call with their errors. The model tells failures apart by name, so the
/// names are unique.
fn errors(call: &Call) -> impl Iterator<Item = (&Failure, Option<String>)> {
    let mut names = vec![CRASH.into()];
    call.failures.iter().map(move |failure| {
        let is_error = failure.kind != FailureKind::Negative;
        (failure, is_error.then(|| unique(&failure.name, &mut names)))
    })
}

/// Returns a name that is not among the `used` ones, such as `name (2)`, and adds it to them.
fn unique(name: &str, used: &mut Vec<String>) -> String {
    let (mut result, mut copies) = (name.to_owned(), 1);
    while used.contains(&result) {
        copies += 1;
        result = format!("{name} ({copies})");
    }
    used.push(result.clone());
    result
}

impl<'a> Tasks<'a> {
    /// Returns the task of a call that has this number in its run, or `None` if there are too many
    /// tasks.
    pub(super) fn of_call(
        &mut self,
        recording: &'a Recording,
        call: &'a Call,
        number: u32,
    ) -> Option<TaskId> {
        let declared = call.name.as_ref().and_then(|it| recording.declared(it));
        let is_recovery = match declared.map(|it| it.role) {
            Some(Role::Step) | None => false,
            Some(Role::NoEffect) => call.recovery,
            Some(Role::Compensation | Role::Handover) => true,
        };

        let key = Key {
            origin: call.name.as_deref().ok_or(call.line),
            number,
            is_recovery,
            is_blind: call.blind,
            repeats: call.repeats,
            scope: Some(&call.scope),
            attempts: call.attempts,
            failures: &call.failures,
        };
        self.intern(
            key,
            Request { call: Some(call), declared, number, is_recovery, line: call.line },
        )
    }

    /// Returns the task that is named [`WAIT`].
    pub(super) fn of_wait(&mut self, line: u32) -> Option<TaskId> {
        let (is_recovery, is_blind) = (false, false);
        let key = Key {
            origin: Err(0),
            number: 0,
            is_recovery,
            is_blind,
            repeats: false,
            scope: None,
            attempts: None,
            failures: &[],
        };
        self.intern(key, Request { call: None, declared: None, number: 1, is_recovery, line })
    }

    fn intern(&mut self, key: Key<'a>, request: Request<'a>) -> Option<TaskId> {
        if let Some(id) = self.ids.get(&key) {
            return Some(*id);
        }

        let count = Some(self.all.len()).filter(|it| *it < Workflow::MAX_TASKS)?;
        let id = TaskId(u8::try_from(count).ok()?);
        self.ids.insert(key, id);
        self.all.push(request);
        Some(id)
    }

    pub(super) fn get(&self, task: TaskId) -> &Request<'a> {
        &self.all[usize::from(task.0)]
    }

    /// Returns the tasks that pass a test.
    pub(super) fn select(&self, test: impl Fn(&Request<'a>) -> bool) -> TaskSet {
        (0..=u8::MAX).zip(&self.all).filter(|(_, it)| test(it)).map(|(id, _)| TaskId(id)).collect()
    }

    /// Returns the steps whose declaration names a task in `link`, and that are in the task's
    /// scope.
    pub(super) fn linked(&self, task: TaskId, link: fn(&Declared) -> &Option<String>) -> TaskSet {
        let own = self.get(task);
        let Some(name) = own.declared.map(|declared| &declared.name) else { return TaskSet::EMPTY };
        self.select(|step| {
            own.covers(step)
                && step.declared.is_some_and(|declared| link(declared).as_ref() == Some(name))
        })
    }

    fn named(&self, name: &str) -> TaskSet {
        self.select(|request| request.declared.is_some_and(|declared| declared.name == name))
    }

    /// Returns the requests that a task asks about, if it is a lookup.
    pub(super) fn sought(&self, task: TaskId) -> Option<TaskSet> {
        let own = self.get(task);
        let all = self.named(own.declared?.looks_up.as_ref()?);
        Some(if matches!(own.call?.scope, Scope::Only(_)) {
            self.select(|it| own.covers(it))
        } else {
            all
        })
    }

    /// Returns the requests of each step that has several.
    pub(super) fn groups(&self, recording: &Recording) -> Vec<TaskSet> {
        let steps = recording.declared.iter().filter(|it| it.role == Role::Step);
        steps.map(|it| self.named(&it.name)).filter(|it| it.len() > 1).collect()
    }

    /// Returns the tasks of the model.
    pub(super) fn lower(&self) -> Vec<Task> {
        let mut names = Vec::new();
        let lower = |(id, request): (u8, &Request<'_>)| {
            let undone = self.linked(TaskId(id), |it| &it.compensation);
            let role = match request.declared {
                _ if !request.has_effect() => workflow::Role::NoEffect,
                Some(Declared { role: Role::Step, optional, .. }) => {
                    workflow::Role::Step { pivot: false, optional: *optional, compensation: None }
                }
                Some(Declared { role: Role::Handover, .. }) => workflow::Role::Handover,
                Some(_) if !undone.is_empty() => {
                    workflow::Role::Compensation(undone.iter().collect())
                }
                _ => workflow::Role::NoEffect,
            };

            // A compensation runs in the service of its step, even if it cannot find the step's
            // effect. So does a lookup.
            let steps = self.sought(TaskId(id)).unwrap_or(undone);
            let host = steps.iter().next().map_or(request, |step| self.get(step)).declared;
            let other = if request.call.is_some() { "Timer" } else { "Client" };
            let service =
                host.map(|it| it.service.clone().unwrap_or_else(|| format!("{} service", it.name)));

            Task {
                name: unique(&request.name(), &mut names),
                service: service.unwrap_or_else(|| other.into()),
                role,
                idempotent: request.declared.and_then(|it| it.idempotent),
                failures: request.failures(),
                interruptible: true,
                is_check: false,
            }
        };
        (0..=u8::MAX).zip(&self.all).map(lower).collect()
    }
}
