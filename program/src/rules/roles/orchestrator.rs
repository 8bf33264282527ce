//! The rules of the orchestrator of a saga.

use serde_json::{Value, json};

use super::{Difference, Input, NOTHING_ELSE, Name, Process, Reaction, Role};
use crate::rules::body::{has_fields, kind_of, label, record_of};

const RECORDS: [&str; 5] = ["executing", "confirming", "compensating", "completed", "compensated"];

/// The maximum number of times that DO is resent.
const MAX_RETRIES: u8 = 2;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(in crate::rules) struct Orchestrator {
    version: Version,
    services: &'static [Name],
    phase: Phase,
    /// How often DO has been resent since it was first sent, or since the last restart.
    retries: u8,
    /// The last step that has been requested, and the reply to it that has been accepted.
    furthest: usize,
    answer: Option<&'static str>,
    /// Whether UNDO has been sent for a step that was refused.
    undoes_refusal: bool,
}

/// The versions of the orchestrator, each of which adds rules to the previous one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Version {
    InOrder,
    Timeouts,
    Log,
    Checkout,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Phase {
    Executing(usize),
    Confirming,
    Compensating(usize),
    Completed,
    Compensated,
}

impl Phase {
    /// Returns the name that the required cases use.
    fn name(self) -> String {
        match self {
            Self::Executing(step) => format!("Executing({step})"),
            Self::Confirming => "Confirming".into(),
            Self::Compensating(step) => format!("Compensating({step})"),
            Self::Completed => "Completed".into(),
            Self::Compensated => "Compensated".into(),
        }
    }
}

impl Phase {
    /// Returns the command that is awaiting a reply, with its step.
    const fn command(self) -> Option<(&'static str, usize)> {
        match self {
            Self::Executing(step) => Some(("DO", step)),
            Self::Confirming => Some(("CONFIRM", 0)),
            Self::Compensating(step) => Some(("UNDO", step)),
            Self::Completed | Self::Compensated => None,
        }
    }

    /// Returns the type and the fields of the record of this phase, and the rule that requires it.
    fn record(self) -> (&'static str, Value, &'static str) {
        match self {
            Self::Executing(step) => ("executing", json!({ "step": step }), "log-executing"),
            Self::Confirming => ("confirming", Value::Null, "confirm"),
            Self::Compensating(step) => {
                ("compensating", json!({ "step": step }), "log-compensating")
            }
            Self::Completed => ("completed", Value::Null, "log-ending"),
            Self::Compensated => ("compensated", Value::Null, "log-ending"),
        }
    }

    /// Returns the phase that follows once this step has nothing left to undo.
    fn before(step: usize) -> Self {
        step.checked_sub(1).map_or(Self::Compensated, Self::Compensating)
    }
}

impl Orchestrator {
    pub(super) const fn new(task: u8, services: &'static [Name]) -> Self {
        let version = match task {
            4 => Version::InOrder,
            11 => Version::Timeouts,
            13 => Version::Log,
            _ => Version::Checkout,
        };
        Self {
            version,
            services,
            phase: Phase::Executing(0),
            retries: 0,
            furthest: 0,
            answer: None,
            undoes_refusal: false,
        }
    }

    /// Requires the command of a phase under this rule, and its record and timer.
    fn enter(&mut self, it: &mut Reaction<'_>, rule: &'static str, phase: Phase) {
        (self.phase, self.retries) = (phase, 0);
        if let Phase::Executing(step) = phase {
            (self.furthest, self.answer) = (step, None);
        }

        let (command, step) = phase.command().unwrap_or(("", 0));
        let (to, fields) = (self.services[step], json!({ "step": step }));
        it.rule(rule);
        if !command.is_empty() {
            it.sends_with(to, command, &fields);
        }

        let is_other = |effect: &Value| {
            let body = &effect["body"];
            effect["dest"] != to || kind_of(body) != command || !has_fields(body, &fields)
        };
        if let Some(at) =
            it.effects.iter().position(|effect| effect.get("dest").is_some() && is_other(effect))
        {
            let body = &it.effects[at]["body"];
            let action = format!("send {}", label(kind_of(body), body));
            // Only a rule that requires no command says what must be left out.
            it.rule(if command.is_empty() { rule } else { NOTHING_ELSE });
            it.forbids(at, &action).rule(rule);
        }

        let endings = ["COMPLETED", "COMPENSATED"];
        match phase {
            Phase::Completed => {
                it.never_ends_in(&["EXECUTING", "COMPENSATING", "COMPENSATED"], "enter COMPLETED")
            }
            Phase::Compensated => it
                .rule(if *it.input == Input::Restart { rule } else { "enter-compensated" })
                .never_ends_in(&["EXECUTING", "COMPENSATING", "COMPLETED"], "enter COMPENSATED"),
            _ => it.never_ends_in(&endings, &format!("wait for the reply to {command}")),
        };

        if self.version >= Version::Log {
            let (record, fields, rule) = phase.record();
            it.rule(rule).forces(record, &fields, &[command]);

            let effects = it.effects.iter().enumerate();
            let mut writes = effects.filter_map(|(at, effect)| Some((at, record_of(effect)?)));
            let last = writes.rfind(|(_, written)| RECORDS.contains(&kind_of(written)));
            if let Some((at, written)) = last
                && (kind_of(written) != record || !has_fields(written, &fields))
            {
                it.breaks(
                    Some(at),
                    format!("leave `{}` as its last record", label(record, &fields)),
                );
            }
        }

        if self.version >= Version::Timeouts {
            it.rule("reply-timer");
            if command.is_empty() {
                it.stops_timer()
            } else {
                it.restarts_timer()
            };
        }
    }

    /// Requires that the undoing begins, with the previous step or else with the refused one.
    fn undo_after_refusal(&mut self, it: &mut Reaction<'_>, step: usize) {
        let rule = "undo-after-refusal";
        self.undoes_refusal = it.has_sent(self.services[step], "UNDO");
        if !self.undoes_refusal {
            return self.enter(it, rule, Phase::before(step));
        }

        let sent = it.sent("UNDO");
        it.rule(rule).warns(
            sent,
            "skip the refused step. Undoing it is safe only because these services confirm an UNDO with nothing to undo",
        );
        self.enter(it, rule, Phase::Compensating(step));
    }

    fn receive(&mut self, it: &mut Reaction<'_>, kind: &'static str, fields: &Value) {
        let is_current = self.phase.command().is_some_and(|(_, step)| fields["step"] == step);
        match (self.phase, kind) {
            (Phase::Executing(step), "DONE") if is_current => {
                self.answer = Some(kind);
                match (step + 1 < self.services.len(), self.version) {
                    (true, _) => self.enter(it, "next-step", Phase::Executing(step + 1)),
                    (false, Version::Checkout) => {
                        self.enter(it, "confirm", Phase::Confirming);
                        if it.written("completed").is_some() {
                            it.rule("confirm").unlike_sheet(Difference::ConfirmsFirst);
                        }
                    }
                    (false, _) => self.enter(it, "next-step", Phase::Completed),
                }
            }
            (Phase::Executing(step), "REFUSED") if is_current => {
                self.answer = Some(kind);
                self.undo_after_refusal(it, step);
            }
            (Phase::Compensating(step), "UNDONE") if is_current => {
                self.enter(it, "undo-in-order", Phase::before(step));
            }
            (Phase::Confirming, "CONFIRMED") => {
                it.rule("complete-checkout").writes("completed");
                self.enter(it, "complete-checkout", Phase::Completed);
            }
            (phase, _) => {
                // Only DO has a limit on how often it is sent.
                if let Some((command @ ("UNDO" | "CONFIRM"), step)) = phase.command() {
                    it.tolerate(|effect| {
                        let body = &effect["body"];
                        effect["dest"] == self.services[step]
                            && kind_of(body) == command
                            && body["step"] == step
                    });
                }
                it.rule(if kind == "FAILED" { "ignore-failure" } else { "ignore-late-reply" });
                it.does_nothing();
                if phase.command().is_some() {
                    it.keeps_timer();
                }
            }
        }
    }

    fn time_out(&mut self, it: &mut Reaction<'_>) {
        match self.phase {
            Phase::Executing(step)
                if it.sent("DO").is_some()
                    && (self.retries < MAX_RETRIES || self.version == Version::Checkout) =>
            {
                // The checkout does not restate the limit, and task 14 never gives up on the first
                // step.
                if self.retries == MAX_RETRIES && step > 0 {
                    let sent = it.sent("DO");
                    it.rule("retry-once").warns(sent, "give up and send UNDO");
                }
                let retries = MAX_RETRIES.min(self.retries + 1);
                self.enter(it, "retry-once", self.phase);
                self.retries = retries;
            }
            Phase::Executing(step) if it.sent("DO").is_some() => {
                self.enter(it, "retry-once", Phase::Compensating(step));
            }
            Phase::Executing(step) => {
                self.enter(it, "undo-unknown-step", Phase::Compensating(step));
            }
            Phase::Compensating(_) => self.enter(it, "resend-undo", self.phase),
            Phase::Confirming => self.enter(it, "resend-confirm", self.phase),
            Phase::Completed | Phase::Compensated => _ = it.rule("reply-timer").does_nothing(),
        }
    }
}

impl Role for Orchestrator {
    fn inputs(&self, _: &Process) -> Vec<Input> {
        let reply = |kind, step: usize| Input::of_step(self.services[step], kind, step);
        if self.version == Version::InOrder {
            return match self.phase {
                Phase::Executing(step) => vec![reply("DONE", step), reply("REFUSED", step)],
                Phase::Compensating(step) => vec![reply("UNDONE", step)],
                _ => Vec::new(),
            };
        }

        let undoing = match self.phase {
            Phase::Compensating(step) => step,
            Phase::Compensated => 0,
            _ => usize::MAX,
        };

        let mut inputs = Vec::new();
        for step in 0..=self.furthest {
            let answer = if step < self.furthest { Some("DONE") } else { self.answer };
            let is_undone = step >= undoing && (answer != Some("REFUSED") || self.undoes_refusal);
            // A service that has been asked to undo its step refuses a late DO.
            let kinds = [
                ("DONE", answer != Some("REFUSED")),
                ("REFUSED", answer != Some("DONE") || is_undone),
                ("UNDONE", is_undone),
                ("FAILED", self.version == Version::Checkout),
            ];
            inputs.extend(kinds.into_iter().filter(|it| it.1).map(|it| reply(it.0, step)));
        }

        if self.version == Version::Checkout
            && matches!(self.phase, Phase::Confirming | Phase::Completed)
        {
            inputs.push(reply("CONFIRMED", 0));
        }
        inputs
    }

    fn optional_message(&self) -> Option<&'static str> {
        Some("FAILED")
    }

    fn phase(&self, _: &Process, _: &Input) -> String {
        self.phase.name()
    }

    fn judges_timeouts(&self) -> bool {
        self.version > Version::InOrder
    }

    fn may_restart(&self) -> bool {
        self.version >= Version::Log
    }

    fn reads_log(&self) -> bool {
        false
    }

    fn restoring_rule(&self) -> Option<&'static str> {
        Some("resume")
    }

    fn judge(&mut self, it: &mut Reaction<'_>) {
        match it.input {
            Input::Start => self.enter(it, "first-step", Phase::Executing(0)),
            Input::Restart if it.before.log.is_empty() => it.is_specified = false,
            Input::Restart if self.phase.command().is_none() => {
                self.enter(it, "stay-ended", self.phase);
            }
            Input::Restart => self.enter(it, "resume", self.phase),
            Input::Message(_, kind, fields) => self.receive(it, kind, fields),
            Input::Timeout if self.version > Version::InOrder => self.time_out(it),
            _ => it.is_specified = false,
        }
    }
}
