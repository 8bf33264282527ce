//! Follows one process through its exchanges, and judges each reaction.

use std::{collections::BTreeMap, sync::Arc};

use coordinator_engine::scenario::Incidental;
use coordinator_protocols::protocol::Setup;
use serde_json::{Value, json};

use super::{
    body::{has_fields, kind_of, record_of},
    reaction::{Breach, Input, NOTHING_ELSE, Reaction},
    roles::Monitor,
};

/// The variables of a process as JSON text, which is quick to compare and to put into a request.
/// There are none before the first boot, and after an error.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Variables(Option<Arc<str>>);

impl Variables {
    /// Returns the variables in a canonical reply.
    pub(super) fn of(reply: &Value) -> Self {
        let state = &reply["state"];
        Self((!state.is_null()).then(|| state.to_string().into()))
    }

    pub(super) fn text(&self) -> &str {
        self.0.as_deref().unwrap_or("null")
    }

    pub(super) fn value(&self) -> Value {
        serde_json::from_str(self.text()).unwrap_or_default()
    }
}

/// The parts of a process that its effects reveal, and its variables, which no rule reads.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Process {
    pub(super) variables: Variables,
    /// The name of its declared state.
    pub(super) state: String,
    pub(super) log: Vec<Arc<Value>>,
    /// The number of records that are on disk.
    pub(super) stable: usize,
    /// The running timers, each with the `again` that it was armed with.
    pub(super) timers: BTreeMap<String, bool>,
    /// The kind and the step of each piece of running work.
    pub(super) work: Vec<(Value, Value)>,
    /// Whether the last handler raised an error.
    pub(super) has_failed: bool,
}

impl Process {
    pub(super) fn has_logged(&self, kind: &str) -> bool {
        self.log.iter().any(|it| kind_of(it) == kind)
    }

    /// Returns the newest record that has one of these types.
    pub(super) fn last_of(&self, kinds: &[&'static str]) -> Option<(&'static str, &Value)> {
        let known = |record| Some((*kinds.iter().find(|it| **it == kind_of(record))?, record));
        self.log.iter().rev().map(Arc::as_ref).find_map(known)
    }

    /// Removes the timer or the work that caused an input, or everything that a crash loses.
    fn take(&mut self, input: &Value) {
        if let Some(log) = input["boot"].as_array() {
            // Shared records save memory, and are quick to compare.
            let shared = |(at, record): (usize, &Value)| match self.log.get(at) {
                Some(known) if **known == *record => known.clone(),
                _ => Arc::new(record.clone()),
            };
            *self = Self {
                log: log.iter().enumerate().map(shared).collect(),
                stable: log.len(),
                ..Self::default()
            };
        } else if let Some(timer) = input["timeout"].as_str() {
            self.timers.remove(timer);
        } else if let Some(at) = self.work.iter().position(|it| it.0 == input["finished"]) {
            self.work.remove(at);
        }
    }

    pub(super) fn apply(&mut self, effect: &Value) {
        if let Some(record) = record_of(effect) {
            self.log.push(record.clone().into());
            self.stable = if effect.get("force").is_some() { self.log.len() } else { self.stable };
        } else if let Some(timer) = effect["arm"].as_str() {
            self.timers.insert(timer.into(), effect["again"] == true);
        } else if let Some(timer) = effect["disarm"].as_str() {
            self.timers.remove(timer);
        } else if let Some(work) = effect.get("perform") {
            self.work.push((work.clone(), effect["step"].clone()));
        }
    }
}

/// Returns the effects of a reply.
pub(super) fn effects_of(reply: &Value) -> &[Value] {
    reply["do"].as_array().map_or(&[], Vec::as_slice)
}

/// The rules that were applied to a reaction, and its breaches of them.
#[derive(Default)]
pub(super) struct Judgement {
    pub(super) applied: Vec<&'static str>,
    /// The rules for which the reaction has a required effect.
    pub(super) served: Vec<&'static str>,
    pub(super) breaches: Vec<Breach>,
}

impl Judgement {
    /// Returns the first breach that is more than a warning.
    pub(super) fn offence(&self) -> Option<&Breach> {
        self.breaches.iter().find(|breach| !breach.is_warning)
    }
}

/// A process, and what the specification says that it must remember.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Watched {
    pub(super) task: u8,
    pub(super) process: Process,
    /// `None` once the process is in a situation for which the specification has no rules.
    pub(super) monitor: Option<Monitor>,
    /// The source of the names in the descriptions of breaches.
    setup: Incidental<Arc<Setup>>,
}

impl Watched {
    /// Returns a process that has not booted yet, or `None` if the task supplies it.
    pub(super) fn new(task: u8, setup: &Setup, name: &str) -> Option<Self> {
        Some(Self {
            task,
            process: Process::default(),
            monitor: Some(Monitor::of(task, setup, name)?),
            setup: Incidental(setup.clone().into()),
        })
    }

    /// Returns the [phase](super::roles::Role::phase) in which the process gets an input.
    pub(super) fn phase(&self, input: &Input) -> String {
        let phase = |monitor: &Monitor| monitor.role().phase(&self.process, input);
        self.monitor.as_ref().map_or_default(phase)
    }

    pub(super) fn restoring_rule(&self) -> Option<&'static str> {
        self.monitor.as_ref()?.role().restoring_rule()
    }

    /// Returns the allowed input that an input of the wire protocol stands for.
    pub(super) fn recognise(&self, input: &Value) -> Option<Input> {
        let simple =
            [("boot", Input::Restart), ("start", Input::Start), ("timeout", Input::Timeout)];
        let simple = simple.into_iter().find(|it| input.get(it.0).is_some());
        simple.map(|it| it.1).or_else(|| {
            self.monitor.as_ref()?.role().inputs(&self.process).into_iter().find(|it| match it {
                Input::Message(from, kind, fields) => {
                    let body = &input["body"];
                    input["src"] == *from && kind_of(body) == *kind && has_fields(body, fields)
                }
                Input::Finished(work, outcome) => {
                    input["finished"] == *work && input["outcome"] == *outcome
                }
                _ => false,
            })
        })
    }

    /// Returns the error that the core reads in place of a reply, if `awaits` has failed for a timer
    /// that is left running.
    pub(super) fn awaits_failure(&self, input: &Value, reply: &Value) -> Option<Value> {
        let is_running = |timer: &str| {
            let mut after = self.process.clone();
            after.take(input);
            for effect in effects_of(reply) {
                after.apply(effect);
            }
            after.timers.contains_key(timer)
        };

        reply["awaits"].as_object().into_iter().flatten().find_map(|(timer, awaited)| {
            let error = awaited["error"].as_str()?;
            if !is_running(timer) {
                return None;
            }
            let error = format!("The timer `{timer}` is running, so `awaits` was called: {error}");
            Some(json!({ "error": error, "line": awaited["line"] }))
        })
    }

    /// Applies an exchange, and returns the rules that the reply breaks. `allowed` is `None` for an
    /// input that the rules do not cover.
    pub(super) fn react(
        &mut self,
        allowed: Option<&Input>,
        input: &Value,
        reply: &Value,
    ) -> Vec<Breach> {
        self.react_with(allowed, input, reply, Variables::of(reply)).breaches
    }

    /// Like [`Self::react`], for a reply whose variables have already been read. It also returns
    /// the rules that were applied.
    pub(super) fn react_with(
        &mut self,
        allowed: Option<&Input>,
        input: &Value,
        reply: &Value,
        variables: Variables,
    ) -> Judgement {
        let is_first = self.process.variables.0.is_none();
        let timers = self.process.timers.clone();
        let mut before = self.process.clone();
        before.take(input);

        let effects = effects_of(reply);
        let has_failed = !reply["error"].is_null();
        self.process = Process {
            variables,
            state: reply["is"].as_str().unwrap_or_default().into(),
            has_failed,
            ..before.clone()
        };
        for effect in effects {
            self.process.apply(effect);
        }

        // A solution with several timers may let one of them run out unused.
        let is_unused_timer =
            allowed == Some(&Input::Timeout) && self.process == before && !before.timers.is_empty();
        if is_first || is_unused_timer {
            return Judgement::default();
        }
        let (Some(mut monitor), Some(allowed)) = (self.monitor.take(), allowed) else {
            return Judgement::default();
        };

        let mut reaction =
            Reaction::new(self.task, &self.setup.0, allowed, effects, (&before, &self.process));
        reaction.is_cycle =
            self.process.timers == timers && self.process.variables == before.variables;
        reaction.tolerate_repeated_records();
        monitor.role_mut().judge(&mut reaction);
        // An error discards the effects, so the other breaches say nothing about the code.
        if has_failed {
            reaction.breaches = vec![Breach::of_error(reaction.handled.unwrap_or(NOTHING_ELSE))];
        }
        self.monitor = (reaction.is_specified && !has_failed).then_some(monitor);
        let Reaction { applied, served, breaches, .. } = reaction;
        Judgement { applied, served, breaches }
    }
}
