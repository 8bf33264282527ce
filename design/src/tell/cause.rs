//! Chooses the cause of a broken rule, and the lines to mark for it. A fault is often only the
//! trigger.

use alloc::{format, string::String, vec, vec::Vec};

use super::{
    Mark, MarkKind,
    guards::affecting,
    narrator::{Narrator, Progress},
    phrase::{Tense, name},
    replay::Step,
};
use crate::{
    Act, ActKind, Message, Outlook, Rule, RuleKind, Situation, Stop, Timeout, Trigger, search,
    words::{list, list_distinct},
};

/// The reason why a run breaks a rule.
pub(super) struct Cause {
    /// The cause and the kind of fix.
    pub(super) diagnosis: String,
    pub(super) marks: Vec<Mark>,
    /// The index of an act, and a sentence to add to its step.
    pub(super) remark: Option<(usize, String)>,
}

impl Cause {
    pub(super) fn new(diagnosis: String, mark: Mark) -> Self {
        Self { diagnosis, marks: vec![mark], remark: None }
    }
}

/// A crash between two effects of one run.
pub(super) struct Gap {
    pub(super) message: Message,
    /// The effect before the crash, as in `added A to placed`, and whether it changed a `saved`
    /// value.
    pub(super) done: (String, bool),
    /// The effect that the crash prevented, in words and as it would have ended.
    pub(super) undone: (String, Stop),
    pub(super) mark: Mark,
}

impl Narrator<'_> {
    /// Returns the cause that the acts so far establish, if it is not a fault's direct effect.
    pub(super) fn find_cause(&self, index: usize) -> Option<Cause> {
        let rule = &self.design.rules[index];
        // An `always` rule may break before a retry gets to the step, so a gap counts only if it
        // left something saved.
        let is_harmful =
            |gap: &&Gap| (rule.kind == RuleKind::Eventually || gap.done.1) && self.is_open(gap);

        self.split_cause(index)
            .or_else(|| self.stale_cause(index))
            .or_else(|| self.merge_cause(index))
            .or_else(|| self.repeat_cause(rule))
            .or_else(|| Some(self.gap_cause(self.gaps.iter().rfind(is_harmful)?, rule)))
    }

    /// Finds an `either` that keeps a rule false by taking the same branch in every round of the
    /// cycle, whose acts are those still to be told.
    pub(super) fn choice_cause(&self, index: usize) -> Option<Cause> {
        let choices = || {
            (self.at..self.acts.len()).filter_map(|act| match self.acts[act].kind {
                ActKind::Choose(branch) => Some((act, branch + 1)),
                _ => None,
            })
        };
        let (first, branch) = choices().next()?;

        // The situation has no place for a handler in progress.
        let is_idle = self.runs.values().all(|run| run.progress != Progress::Running);
        let waiting = self.waiting.clone();
        let situation = Situation::new(self.values.clone(), Vec::new(), waiting, self.spent());
        if !is_idle || !search::can_hold(self.design, &situation, &self.budget, index).ok()? {
            return None;
        }

        let branches = list_distinct(choices().map(|(act, branch)| {
            format!("branch {branch} of the `either` at line {}", self.acts[act].line)
        }));
        Some(Cause::new(
            format!(
                "The run can take {branches} forever, although another choice would make the rule true. For an error \
                 that passes, replace the `either` with an `if` on a flag that a `may` job sets and the error clears, \
                 because `may` jobs stop in the end."
            ),
            self.mark_at(MarkKind::Race, first, format!("This can take branch {branch} forever.")),
        ))
    }

    /// Returns a cause for a run in which nothing more specific was found.
    pub(super) fn fault_cause(&self, rule: &Rule) -> Option<Cause> {
        self.timeout_cause(rule)
            .or_else(|| self.late_cause(rule))
            .or_else(|| self.crash_cause(rule))
            .or_else(|| self.failure_cause(rule))
            .or_else(|| self.midway_cause(rule))
    }

    pub(super) fn mark_at(&self, kind: MarkKind, act: usize, text: String) -> Mark {
        let line = self.acts[act].line;
        Mark { kind, lines: (line, line), text, act }
    }

    /// Returns the changes without which the rule would hold, latest first.
    fn harmful_steps(&self, rule: &Rule) -> impl Iterator<Item = &Step> {
        let changes = self.replay.steps.iter().rev().filter(|step| step.is_change());
        changes.filter(move |step| self.holds_with(rule, step, &step.before))
    }

    pub(super) fn describe_change(&self, step: &Step) -> String {
        let variables = &self.design.roles[step.role].variables;
        list(&Tense::Past.changes(variables, &step.before, &step.advance.values))
    }

    fn merge_cause(&self, index: usize) -> Option<Cause> {
        let rule = &self.design.rules[index];
        let (act, event) = self.merges.iter().rfind(|(_, event)| {
            rule.kind == RuleKind::Eventually
                && !self.waiting.contains(event)
                && self.is_short_of(event)
                && (self.outlook(index, None, vec![event.clone()]) == Some(Outlook::Holds)
                    || self.would_change(event, rule))
        })?;

        let label = self.design.label(event);
        let receiver = &self.design.role_of(event).name;
        Some(Cause::new(
            format!(
                "Two identical {label} events were waiting at once, and merged into one. Give each event an id, or \
                 let {receiver} `assume no duplicates`, to keep them apart."
            ),
            self.mark_at(
                MarkKind::Race,
                *act,
                format!("This {label} merged with an identical event."),
            ),
        ))
    }

    /// Returns whether an event was handled less often than it was published.
    fn is_short_of(&self, event: &Message) -> bool {
        let publishes = |act: &&Act| matches!(&act.kind, ActKind::Publish(sent) if sent == event);
        let runs = self.runs.values().filter(|run| run.message == *event);
        runs.filter(|run| run.progress != Progress::Failed).count()
            < self.acts[..self.at].iter().filter(publishes).count()
    }

    /// Returns whether one more delivery of an event would change a value that the rule reads.
    fn would_change(&self, event: &Message, rule: &Rule) -> bool {
        let receiver = self.design.handler_of(event).role;
        let old = &self.values[receiver];
        let new = self.replay.project(self.design.frame(event.clone()), old, false);
        rule.reads.iter().any(|&(role, index)| role == receiver && old[index] != new[index])
    }

    /// Finds a change that a handler made again for the same message, after a fault.
    fn repeat_cause(&self, rule: &Rule) -> Option<Cause> {
        let replay = &self.replay;
        let messages = |step: &Step| {
            [step.run, replay.root(step.run)].map(|run| &replay.strands[&run].message)
        };
        let step = self.harmful_steps(rule).find(|step| {
            let is_repeated = |first: &Step| {
                first.act < step.act
                    && first.is_change()
                    && first.is_like(step)
                    && messages(first) == messages(step)
                    && self.has_fault_for(first, step)
            };
            self.design.handler_of(messages(step)[0]).trigger == Trigger::On
                && replay.steps.iter().any(is_repeated)
        })?;

        let [message, _] = messages(step);
        let is_unrecorded = |gap: &&Gap| {
            gap.message == *message && gap.done.1 && matches!(gap.undone.1, Stop::Commit(_))
        };
        if let Some(gap) = self.gaps.iter().find(is_unrecorded) {
            return Some(self.gap_cause(gap, rule));
        }

        let label = self.design.label(message);
        let receiver = &self.design.roles[step.role].name;
        let remedy = if message.arguments.is_empty() {
            format!("Send a key with it, so that {receiver} can recognise a repeat and skip it.")
        } else {
            format!(
                "Let {receiver} recognise a repeat by a key that it saves with the change, and skip it."
            )
        };
        let text =
            format!("This ran again for a repeated {label}, and {}.", self.describe_change(step));
        Some(Cause::new(
            format!(
                "{label} arrived again, and line {} took effect again. {remedy}",
                step.advance.line
            ),
            self.mark_at(MarkKind::Race, step.act, text),
        ))
    }

    /// Returns whether a fault explains why two steps handled the same message.
    fn has_fault_for(&self, first: &Step, second: &Step) -> bool {
        let roots = [first, second].map(|step| self.replay.root(step.run));
        let event = &self.replay.strands[&roots[0]].message;
        let hits = |run: u32| {
            let root = self.replay.strands.get(&run).map(|strand| strand.root);
            let publishes = |(_, step): (usize, &Step)| matches!(&step.advance.stop, Stop::Publish(sent) if sent == event);
            root.is_some_and(|root| {
                roots.contains(&root) || self.replay.family(root).any(publishes)
            })
        };

        self.acts[..second.act].iter().any(|act| match &act.kind {
            ActKind::Restart(dead) => dead.iter().any(|(run, _)| hits(*run)),
            kind => kind.is_fault() && hits(act.run),
        })
    }

    /// Returns whether no later run of the same message took the step that the crash prevented.
    fn is_open(&self, gap: &Gap) -> bool {
        !self.replay.steps.iter().any(|step| {
            step.act > gap.mark.act
                && step.advance.frame.message == gap.message
                && step.advance.line == gap.mark.lines.0
                && step.advance.stop == gap.undone.1
                && (step.is_change() || !matches!(gap.undone.1, Stop::Commit(_)))
        })
    }

    fn gap_cause(&self, Gap { message, done, undone, mark }: &Gap, rule: &Rule) -> Cause {
        let is_after_call = !done.1 && rule.kind == RuleKind::Eventually;
        if is_after_call && let Some(diagnosis) = self.abandoned_work(&self.acts[mark.act]) {
            return Cause::new(diagnosis, mark.clone());
        }

        let remedy = match (done.1, &undone.1) {
            (true, Stop::Commit(_)) if rule.kind == RuleKind::Eventually => {
                "Commit both changes together, in one `transaction { }`, or let a retry finish the work."
            }
            (true, Stop::Commit(_)) => "Commit both changes together, in one `transaction { }`.",
            (true, _) => {
                "Keep a saved record of the unfinished work until the message is sent, and let a retry or an `every` \
                 job send it."
            }
            (false, _) => {
                "Save the intention first, so that a retry or an `every` job can finish the work."
            }
        };
        let who = &self.design.role_of(message).name;
        Cause::new(
            format!("{who} crashed after it {}, and before it {}. {remedy}", done.0, undone.0),
            mark.clone(),
        )
    }

    /// Diagnoses the crash of a caller whose callee had changed something for it.
    fn abandoned_work(&self, crash: &Act) -> Option<String> {
        let is_callee =
            |step: &&Step| step.is_change() && self.runs[&step.run].caller == Some(crash.run);
        let step = self.replay.steps.iter().rfind(is_callee)?;
        Some(format!(
            "{} {}, but {} crashed before it finished the work. Let a retry resume that work, or let an `every` job \
             undo the change.",
            self.design.label(&step.advance.frame.message),
            self.describe_change(step),
            self.design.roles[crash.role].name
        ))
    }

    /// Finds a caller that changed or sent something after its call had timed out, or left the work
    /// undone for good.
    fn timeout_cause(&self, rule: &Rule) -> Option<Cause> {
        self.acts[..self.at].iter().enumerate().rev().find_map(|(index, act)| {
            let ActKind::TimeOut(fate) = act.kind else { return None };
            let own = || self.replay.steps.iter().filter(|step| step.run == act.run);
            let Stop::Call(request) = &own().rfind(|step| step.act < index)?.advance.stop else {
                return None;
            };
            let is_retry = |later: &Act| matches!(&later.kind, ActKind::Call { request: sent, .. } if sent == request);
            own().filter(|step| step.act > index).find(|step| match &step.advance.stop {
                Stop::Call(sent) | Stop::Publish(sent) => sent != request,
                Stop::Return(_) if rule.kind == RuleKind::Eventually => {
                    !self.acts[index..].iter().any(is_retry)
                }
                _ => step.is_change(),
            })?;

            let label = self.design.label(request);
            let receiver = &self.design.role_of(request).name;
            let fact = match fate {
                Timeout::RequestLost => format!("{receiver} had not received it"),
                Timeout::Late => format!("{receiver} could still handle it"),
                Timeout::ReplyLost => format!("{receiver} had received it"),
            };
            let is_own = |mark: &&Mark| mark.kind == MarkKind::Timeout && mark.lines.0 == act.line;
            Some(Cause::new(
                format!(
                    "{} went on after {label} timed out, although {fact}. A timeout leaves the outcome unknown, so \
                     retry until there is a reply, or make the `else` branch safe for every outcome.",
                    self.design.roles[act.role].name
                ),
                self.story.marks.iter().find(is_own)?.clone(),
            ))
        })
    }

    fn late_cause(&self, rule: &Rule) -> Option<Cause> {
        let step = self.harmful_steps(rule).next().filter(|step| step.is_late)?;
        let label = name(self.design, &step.advance.frame.message);
        let receiver = &self.design.roles[step.role].name;
        let text = format!("The late request {label} {} here.", self.describe_change(step));

        (rule.kind == RuleKind::Always).then(|| {
            Cause::new(
                format!(
                    "{label} took effect after its caller had stopped waiting. Let {receiver} reject an outdated request, \
                     by a version or a state that it tests in the same `transaction {{ }}`."
                ),
                self.mark_at(MarkKind::Race, step.act, text),
            )
        })
    }

    /// Finds a handler that ran `fail` after a change that still stands, in a run without faults.
    fn failure_cause(&self, rule: &Rule) -> Option<Cause> {
        if rule.kind == RuleKind::Always || self.acts.iter().any(|act| act.kind.is_fault()) {
            return None;
        }

        let failure = self.replay.steps.iter().rfind(|step| step.advance.stop == Stop::Fail)?;
        let stands = |step: &&Step| {
            step.act < failure.act
                && (step.run == failure.run || self.runs[&step.run].caller == Some(failure.run))
                && self.writes.values().any(|(act, _)| *act == step.act)
        };
        let step = self.replay.family(failure.run).map(|(_, step)| step).rfind(stands)?;

        let message = &failure.advance.frame.message;
        let fact = format!(
            "{} failed after line {} had {}, and that change remained.",
            name(self.design, message),
            step.advance.line,
            self.describe_change(step)
        );
        affecting(self.design, rule)[message.handler].then(|| {
            Cause::new(
                format!("{fact} Make the change only together with the work that can fail, or undo it after a failure."),
                self.mark_at(MarkKind::Race, failure.act, fact),
            )
        })
    }

    /// Explains a run whose only fault is a crash that lost a reply or a `memory` value.
    fn crash_cause(&self, rule: &Rule) -> Option<Cause> {
        if rule.kind != RuleKind::Eventually {
            return None;
        }

        let mut faults = self.acts[..self.at].iter().filter(|act| act.kind.is_fault());
        let (Some(crash), None) = (faults.next(), faults.next()) else { return None };
        let mark = self.story.marks.first()?;
        let who = &self.design.roles[crash.role].name;

        let diagnosis = match &crash.kind {
            ActKind::Restart(dead) if dead.is_empty() => format!(
                "{who} lost its `memory` values in a crash, and nothing restored them. Declare them `saved`, or \
                 rebuild them from values that are."
            ),
            ActKind::Crash(_) => self.abandoned_work(crash)?,
            _ => return None,
        };
        Some(Cause::new(diagnosis, mark.clone()))
    }
}
