//! One input of a process and the effects of its handler, with the assertions that rules are
//! written in.

use std::collections::BTreeSet;

use coordinator_protocols::protocol::Setup;
use serde_json::{Value, json};

use super::{
    body::{has_fields, kind_of, label, record_of},
    process::Process,
    sheet::Difference,
};
use crate::{task::checklist_of, words::listed};

/// The name of a process.
pub(super) type Name = &'static str;

/// The rule against an error or an effect that no other sentence is about.
pub(super) const NOTHING_ELSE: &str = "nothing-else";

/// The records that are a saga's business effects, so that a second copy is a second effect.
const BUSINESS_EFFECTS: [&str; 4] = ["did", "undid", "reserved", "released"];

/// An input that the specification allows.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Input {
    Restart,
    Start,
    /// The sender, the type and the other fields.
    Message(Name, &'static str, Value),
    /// The kind of local work, and its outcome.
    Finished(&'static str, &'static str),
    Timeout,
}

impl Input {
    pub(super) fn message(from: Name, kind: &'static str) -> Self {
        Self::Message(from, kind, json!({}))
    }

    pub(super) fn of_step(from: Name, kind: &'static str, step: usize) -> Self {
        Self::Message(from, kind, json!({ "step": step }))
    }
}

/// A difference between a reaction and a rule.
#[derive(Clone, Debug)]
pub(super) struct Breach {
    pub(super) rule: &'static str,
    /// The behaviour that the rule requires, as a phrase that follows "it must".
    pub(super) must: String,
    /// The index of the effect that breaks the rule. There is none if an effect is missing.
    pub(super) effect: Option<usize>,
    /// Whether that effect must not occur at all, rather than in another form.
    pub(super) forbids_effect: bool,
    /// Whether the reaction does no harm, and so does not prevent a pass.
    pub(super) is_warning: bool,
    /// The way in which this requirement differs from the rule sheet, if it does.
    pub(super) difference: Option<Difference>,
    pub(super) lack: Option<Lack>,
}

/// An omission that leaves a process in the phase that its monitor expects.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Lack {
    Timer,
    /// A record is not on disk in time, which only a restart reveals.
    Record,
}

impl Breach {
    /// Returns the breach of a handler that raises an error while it is about this rule.
    pub(super) fn of_error(rule: &'static str) -> Self {
        Self {
            rule,
            must: "handle this input without an error".into(),
            effect: None,
            forbids_effect: false,
            is_warning: false,
            difference: None,
            lack: None,
        }
    }
}

/// A reaction that is being judged.
pub(super) struct Reaction<'a> {
    pub(super) input: &'a Input,
    /// The effects, as in the wire protocol.
    pub(super) effects: &'a [Value],
    pub(super) before: &'a Process,
    pub(super) after: &'a Process,
    pub(super) breaches: Vec<Breach>,
    /// The rules that have been applied, whether or not they are broken.
    pub(super) applied: Vec<&'static str>,
    /// The rules for which the handler has had a required effect.
    pub(super) served: Vec<&'static str>,
    /// The rule that the input is about.
    pub(super) handled: Option<&'static str>,
    /// Whether the specification determines what the process must do from now on.
    pub(super) is_specified: bool,
    /// Whether the handler leaves the variables and timers as they were, so that a timeout repeats
    /// forever.
    pub(super) is_cycle: bool,
    task: u8,
    setup: &'a Setup,
    rule: &'static str,
    /// The indices of the effects that get only a warning if a rule forbids them.
    harmless: Vec<usize>,
}

impl<'a> Reaction<'a> {
    pub(super) const fn new(
        task: u8,
        setup: &'a Setup,
        input: &'a Input,
        effects: &'a [Value],
        (before, after): (&'a Process, &'a Process),
    ) -> Self {
        Self {
            input,
            effects,
            before,
            after,
            breaches: Vec::new(),
            applied: Vec::new(),
            served: Vec::new(),
            handled: None,
            is_specified: true,
            is_cycle: false,
            task,
            setup,
            rule: "",
            harmless: Vec::new(),
        }
    }

    /// Returns a reaction to another input, which consists of some effects of this one.
    pub(super) const fn part<'b>(
        &self,
        input: &'b Input,
        effects: &'b [Value],
        processes: (&'b Process, &'b Process),
    ) -> Reaction<'b>
    where
        'a: 'b,
    {
        Reaction::new(self.task, self.setup, input, effects, processes)
    }

    /// Returns the name by which a breach refers to a process.
    pub(super) fn shown<'b>(&self, name: &'b str) -> &'b str
    where
        'a: 'b,
    {
        self.setup.display_name_of(name)
    }

    /// Selects the rule that the following assertions belong to.
    pub(super) fn rule(&mut self, id: &'static str) -> &mut Self {
        debug_assert!(
            checklist_of(self.task).is_some_and(|it| it.line_of(id).is_some()),
            "task {} has no line for `{id}`",
            self.task
        );
        self.applied.push(id);
        self.rule = id;
        self.handles(id)
    }

    /// Names the rule that the input is about, unless an earlier call has. An error breaks that
    /// rule, even if it requires nothing yet.
    pub(super) fn handles(&mut self, id: &'static str) -> &mut Self {
        self.handled.get_or_insert(id);
        self
    }

    /// Applies prohibitions that the selected rule does not state, after its requirements. If those
    /// are met, a forbidden effect breaks only [`NOTHING_ELSE`]. Otherwise it has probably replaced
    /// a required one, so it is the best description of the breach.
    pub(super) fn and_nothing_else(&mut self, forbid: impl FnOnce(&mut Self) -> &mut Self) {
        let rule = self.rule;
        let unmet =
            self.breaches.iter().position(|breach| breach.rule == rule && !breach.is_warning);
        let known = self.breaches.len();

        forbid(self.rule(if unmet.is_some() { rule } else { NOTHING_ELSE }));
        if let Some(first) = unmet {
            self.breaches[first..].rotate_left(known - first);
        }
    }

    /// Notes that the breaches of the selected rule so far may come from following the rule sheet.
    pub(super) fn unlike_sheet(&mut self, difference: Difference) -> &mut Self {
        if difference.applies_to(self.task) {
            for breach in self.breaches.iter_mut().filter(|breach| breach.rule == self.rule) {
                breach.difference = Some(difference);
            }
        }
        self
    }

    /// Declares that some effects do no harm in this situation. A later prohibition of one only
    /// warns, but it still cannot replace an effect that is required.
    pub(super) fn tolerate(&mut self, is_harmless: impl Fn(&Value) -> bool) -> &mut Self {
        self.harmless.extend(self.find_all(is_harmless));
        self
    }

    /// [Tolerates](Self::tolerate) one type of message to one process.
    pub(super) fn tolerate_message(&mut self, to: &str, kind: &str) -> &mut Self {
        self.tolerate(|effect| effect["dest"] == to && kind_of(&effect["body"]) == kind)
    }

    /// [Tolerates](Self::tolerate) each record that equals the one before it in the log.
    pub(super) fn tolerate_repeated_records(&mut self) {
        let mut last = self.before.log.last().map(AsRef::as_ref);
        for (at, effect) in self.effects.iter().enumerate() {
            let Some(record) = record_of(effect) else { continue };
            if last == Some(record) && !BUSINESS_EFFECTS.contains(&kind_of(record)) {
                self.harmless.push(at);
            }
            last = Some(record);
        }
    }

    /// Returns whether the reaction has a breach that is more than a warning.
    pub(super) fn is_wrong(&self) -> bool {
        self.breaches.iter().any(|breach| !breach.is_warning)
    }

    /// Notes that the selected rule requires an effect, if the handler has had that effect.
    fn credit(&mut self, effect: Option<usize>) -> &mut Self {
        self.served.extend(effect.map(|_| self.rule));
        self
    }

    /// Records a breach of the selected rule.
    pub(super) fn breaks(&mut self, effect: Option<usize>, must: impl Into<String>) -> &mut Self {
        self.breaches.push(self.breach(effect, must.into()));
        self
    }

    /// Records a breach of the selected rule that consists only of this omission.
    pub(super) fn lacks(&mut self, lack: Lack, effect: Option<usize>, must: &str) -> &mut Self {
        self.breaches.push(Breach { lack: Some(lack), ..self.breach(effect, must.into()) });
        self
    }

    /// Records an effect that the selected rule forbids. `action` is a phrase that follows "it must
    /// not".
    pub(super) fn forbids(&mut self, effect: usize, action: &str) -> &mut Self {
        let breach = self.breach(Some(effect), format!("not {action}"));
        let is_warning = self.harmless.contains(&effect);
        self.breaches.push(Breach { forbids_effect: true, is_warning, ..breach });
        self
    }

    /// Records a breach that does no harm, and that a looser reading of the selected rule allows.
    pub(super) fn warns(&mut self, effect: Option<usize>, must: &str) {
        self.breaches.push(Breach { is_warning: true, ..self.breach(effect, must.into()) });
    }

    const fn breach(&self, effect: Option<usize>, must: String) -> Breach {
        Breach {
            rule: self.rule,
            must,
            effect,
            forbids_effect: false,
            is_warning: false,
            difference: None,
            lack: None,
        }
    }

    fn find(&self, is_match: impl Fn(&Value) -> bool) -> Option<usize> {
        self.effects.iter().position(is_match)
    }

    fn find_all(&self, is_match: impl Fn(&Value) -> bool) -> Vec<usize> {
        (0..self.effects.len()).filter(|at| is_match(&self.effects[*at])).collect()
    }

    /// Returns the first matching effect, preferring one that is not harmless, so that a harmless
    /// one cannot hide it.
    fn find_worst(&self, is_match: impl Fn(&Value) -> bool) -> Option<usize> {
        self.find_all(is_match).into_iter().min_by_key(|at| self.harmless.contains(at))
    }

    /// Returns the index of the [worst](Self::find_worst) effect that sends this type of message.
    pub(super) fn sent(&self, kind: &str) -> Option<usize> {
        self.find_worst(|effect| effect["body"]["type"] == kind)
    }

    pub(super) fn has_sent(&self, to: &str, kind: &str) -> bool {
        self.find(|it| it["dest"] == to && kind_of(&it["body"]) == kind).is_some()
    }

    /// Returns the index of the first effect that writes this type of record.
    pub(super) fn written(&self, kind: &str) -> Option<usize> {
        self.find(|effect| record_of(effect).is_some_and(|record| kind_of(record) == kind))
    }

    pub(super) fn sends(&mut self, to: &str, kind: &str) -> &mut Self {
        self.sends_with(to, kind, &Value::Null)
    }

    pub(super) fn sends_with(&mut self, to: &str, kind: &str, fields: &Value) -> &mut Self {
        let is_kind = |it: &Value| kind_of(&it["body"]) == kind;
        let sent =
            self.find(|it| it["dest"] == to && is_kind(it) && has_fields(&it["body"], fields));
        if sent.is_none() {
            self.breaks(
                self.find(is_kind),
                format!("send {} to {}", label(kind, fields), self.shown(to)),
            );
        }
        self.credit(sent)
    }

    pub(super) fn sends_to_all(
        &mut self,
        to: impl IntoIterator<Item = Name>,
        kind: &str,
    ) -> &mut Self {
        let missed: Vec<_> =
            to.into_iter().filter(|to| !self.has_sent(to, kind)).map(|to| self.shown(to)).collect();
        let effect = self.find(|it| kind_of(&it["body"]) == kind);
        if missed.is_empty() {
            return self.credit(effect);
        }
        self.breaks(effect, format!("send {kind} to {}", listed(&missed, "and")))
    }

    pub(super) fn never_sends(&mut self, kinds: &[&str]) -> &mut Self {
        self.never_sends_because(kinds, String::new)
    }

    /// Forbids messages while some processes still owe a reply. `replied` completes "p1 has not".
    pub(super) fn never_sends_before(
        &mut self,
        kinds: &[&str],
        missing: &BTreeSet<Name>,
        replied: &str,
    ) -> &mut Self {
        let setup = self.setup;
        self.never_sends_because(kinds, || {
            let names: Vec<_> = missing.iter().map(|name| setup.display_name_of(name)).collect();
            let verb = if names.len() == 1 { "has" } else { "have" };
            format!(", because {} {verb} not {replied} yet", listed(&names, "and"))
        })
    }

    fn never_sends_because(&mut self, kinds: &[&str], reason: impl Fn() -> String) -> &mut Self {
        for kind in kinds {
            if let Some(effect) = self.sent(kind) {
                self.forbids(effect, &format!("send {kind}{}", reason()));
            }
        }
        self
    }

    /// Requires that every message has this type.
    pub(super) fn sends_only(&mut self, kind: &str) -> &mut Self {
        let is_other =
            |effect: &Value| effect.get("dest").is_some() && kind_of(&effect["body"]) != kind;
        match self.find_worst(is_other) {
            Some(effect) => self.never_sends(&[kind_of(&self.effects[effect]["body"])]),
            None => self,
        }
    }

    pub(super) fn sends_nothing(&mut self) -> &mut Self {
        self.sends_only("")
    }

    pub(super) fn writes(&mut self, kind: &str) -> &mut Self {
        match self.written(kind) {
            None => self.breaks(None, format!("write `{kind}`")),
            effect => self.credit(effect),
        }
    }

    pub(super) fn never_writes(&mut self, kinds: &[&str]) -> &mut Self {
        for kind in kinds {
            let writes = |effect: &Value| record_of(effect).map(kind_of) == Some(*kind);
            if let Some(effect) = self.find_worst(writes) {
                self.forbids(effect, &format!("write `{kind}`"));
            }
        }
        self
    }

    /// Requires that a record is on disk before the first of these messages is sent, or else when
    /// the handler ends.
    pub(super) fn forces(&mut self, record: &str, fields: &Value, messages: &[&str]) -> &mut Self {
        let first = self.find(|it| messages.iter().any(|kind| it["body"]["type"] == *kind));
        let effects = &self.effects[..first.unwrap_or(self.effects.len())];

        // A forced write also flushes the records before it.
        let flushed = effects.iter().rposition(|it| it.get("force").is_some()).map(|it| it + 1);
        let old = flushed.map_or(self.before.stable, |_| self.before.log.len());
        let new = effects[..flushed.unwrap_or(0)].iter().filter_map(record_of);
        let mut on_disk = self.before.log[..old].iter().map(AsRef::as_ref).chain(new);

        if !on_disk.any(|it| kind_of(it) == record && has_fields(it, fields)) {
            let when =
                first.map(|it| format!(" before it sends {}", kind_of(&self.effects[it]["body"])));
            let must = format!("force `{}`{}", label(record, fields), when.unwrap_or_default());
            return self.lacks(Lack::Record, self.written(record).or(first), &must);
        }
        self.credit(self.written(record))
    }

    pub(super) fn performs(&mut self, work: &str, step: Option<usize>) -> &mut Self {
        let started = self.effects.iter().filter(|it| it.get("perform").is_some());
        let effect = self.find(|it| it.get("perform").is_some());
        match started.collect::<Vec<_>>()[..] {
            [it] if it["perform"] == work && it["step"] == json!(step) => self.credit(effect),
            _ => {
                let step = step.map_or_default(|it| format!(" with the step {it}"));
                self.breaks(effect, format!("perform `{work}`{step}, once"))
            }
        }
    }

    /// Requires that the handler starts either this work or none.
    pub(super) fn may_perform(&mut self, work: &str, step: usize) -> &mut Self {
        match self.find(|effect| effect.get("perform").is_some()) {
            Some(at) if self.effects[at]["perform"] != work => {
                self.forbids(at, &format!("start any work other than `{work}`"))
            }
            Some(_) => self.performs(work, Some(step)),
            None => self,
        }
    }

    pub(super) fn never_performs(&mut self) -> &mut Self {
        match self.find(|it| it.get("perform").is_some()) {
            Some(effect) => self.forbids(effect, "start any work"),
            None => self,
        }
    }

    /// Requires that the handler ends in none of these states. A rule lists the wrong states of the
    /// specification instead of the right one, because a solution may rename its states.
    pub(super) fn never_ends_in(&mut self, states: &[&str], must: &str) -> &mut Self {
        let state = &self.after.state;
        if states.contains(&state.as_str()) {
            self.breaks(None, format!("{must}, but it is in {state}"));
        }
        self
    }

    /// Requires that a timer is running when the handler ends.
    pub(super) fn waits(&mut self) -> &mut Self {
        if !self.after.timers.is_empty() {
            return self.credit(self.find(|it| it.get("arm").is_some()));
        }
        self.lacks(Lack::Timer, self.find(|it| it.get("disarm").is_some()), "leave a timer running")
    }

    pub(super) fn restarts_timer(&mut self) -> &mut Self {
        if self.find(|it| it.get("arm").is_some()).is_none() {
            self.lacks(Lack::Timer, None, "restart its timer");
        }
        self.waits()
    }

    pub(super) fn keeps_timer(&mut self) -> &mut Self {
        match self.find(|it| it.get("arm").or_else(|| it.get("disarm")).is_some()) {
            Some(effect) => self.breaks(Some(effect), "leave its timer alone"),
            None => self,
        }
    }

    pub(super) fn stops_timer(&mut self) -> &mut Self {
        if self.after.timers.is_empty() { self } else { self.breaks(None, "stop its timer") }
    }

    /// Requires that a process whose messages need no reply does not send one on every timeout.
    pub(super) fn falls_silent(&mut self) {
        let sent = self.find(|it| it.get("dest").is_some());
        if *self.input == Input::Timeout && self.is_cycle && sent.is_some() {
            self.rule("silence").breaks(sent, "stop sending, because it awaits no reply");
        }
    }

    /// Requires that every message goes to this process.
    pub(super) fn sends_only_to(&mut self, to: &str) -> &mut Self {
        match self.find(|effect| effect.get("dest").is_some_and(|dest| dest != to)) {
            None => self,
            effect => self.breaks(effect, format!("reply only to {}", self.shown(to))),
        }
    }

    /// Requires that the handler sends nothing, writes nothing and starts no work.
    pub(super) fn does_nothing(&mut self) -> &mut Self {
        let is_visible = |it: &Value| {
            ["dest", "force", "append", "perform"].iter().any(|key| it.get(key).is_some())
        };
        match self.find_worst(is_visible) {
            None => self,
            Some(effect) => self.forbids(effect, "send, write or start anything"),
        }
    }
}
