//! The run of a service design, in the terms of its language.

use alloc::{string::String, sync::Arc, vec::Vec};
use core::any::Any;

use coordinator_design::{Act, Assumption, Design, Halt, Message, RuleKind, Value};

use super::Trace;

/// The acts of a design's handlers in one run, and the status of its rules.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct DesignRun {
    /// One entry for each cursor.
    pub(crate) moments: Vec<Moment>,
    pub(crate) rules: Vec<Judged>,
    pub(crate) rule: Option<usize>,
    /// Whether each message is the reply to a call.
    pub(crate) is_reply: Vec<bool>,
    /// The operations that the run took.
    pub(crate) work: u64,
    pub(crate) repeats_from: Option<u32>,
    pub(crate) contradiction: Option<(u32, usize, Assumption)>,
    pub(crate) halt: Option<Halt>,
    /// The sentences for the acts of each step. They are stored, so that code that shows them links
    /// no narrator.
    pub(crate) sentences: Vec<Vec<String>>,
}

/// The state at a cursor, and the step before it.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Moment {
    pub(crate) acts: Vec<Act>,
    pub(crate) is_bookkeeping: bool,
    pub(crate) values: Vec<Vec<Value>>,
    pub(crate) running: Vec<Message>,
}

#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Judged {
    pub(crate) kind: RuleKind,
    /// The cursor at which the status changes for good, and the new status.
    pub(crate) change: Option<(u32, RuleStatus)>,
}

/// The status of a design's rule at one point in a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum RuleStatus {
    /// An `always` rule has been true so far, or the run has settled with an `eventually` rule
    /// true.
    Holds,
    /// An `always` rule has been false, or the run is stuck where nothing must make an `eventually`
    /// rule stay true.
    Broken,
    /// The run does not decide the rule.
    Pending,
}

impl DesignRun {
    fn at(&self, cursor: u32) -> Option<&Moment> {
        self.moments.get(cursor as usize).or_else(|| self.moments.last())
    }

    fn after(&self, step: u32) -> Option<&Moment> {
        self.moments.get(step.saturating_add(1) as usize)
    }

    /// Returns the acts of a step.
    pub fn acts(&self, step: u32) -> &[Act] {
        self.after(step).map_or(&[], |it| &it.acts)
    }

    pub(crate) fn sentences(&self, step: u32) -> &[String] {
        self.sentences.get(step as usize).map_or(&[], |it| it)
    }

    /// Describes the acts of a run that has ended.
    pub(crate) fn narrate(&mut self, design: &Design) {
        let steps = self.moments.iter().skip(1);
        let acts: Vec<_> = steps.clone().flat_map(|it| it.acts.clone()).collect();
        let mut all = design.narrate(&acts).into_iter();
        self.sentences = steps.map(|it| all.by_ref().take(it.acts.len()).collect()).collect();
    }

    /// Returns whether a step only begins the run, or ends a handler that has no caller.
    pub fn is_bookkeeping(&self, step: u32) -> bool {
        self.after(step).is_some_and(|it| it.is_bookkeeping)
    }

    /// Returns the values of each role at a cursor. A role that is down has those with which it
    /// will restart.
    pub fn values(&self, cursor: u32) -> &[Vec<Value>] {
        self.at(cursor).map_or(&[], |it| &it.values)
    }

    /// Returns the message of each handler that is in progress at a cursor.
    pub fn running(&self, cursor: u32) -> &[Message] {
        self.at(cursor).map_or(&[], |it| &it.running)
    }

    /// Returns the status of the rule with this index. An `eventually` rule is pending until the
    /// run ends.
    pub fn status(&self, rule: usize, cursor: u32) -> RuleStatus {
        match self.rules.get(rule) {
            Some(Judged { change: Some((since, status)), .. }) if *since <= cursor => *status,
            Some(Judged { kind: RuleKind::Always, .. }) => RuleStatus::Holds,
            _ => RuleStatus::Pending,
        }
    }

    /// Returns the first cursor at which the rule with this index is broken.
    pub fn broken_at(&self, rule: usize) -> Option<u32> {
        let (cursor, status) = self.rules.get(rule)?.change?;
        (status == RuleStatus::Broken).then_some(cursor)
    }

    /// Returns the index of the rule whose finding the scenario was made from. With other faults,
    /// that rule may hold.
    pub fn rule(&self) -> Option<usize> {
        self.rule
    }

    /// Returns the broken rule to explain: one that is asked for, the one that the run was made
    /// for, or the first.
    pub fn explained(&self, is_asked: impl Fn(usize) -> bool) -> Option<usize> {
        self.broken().min_by_key(|&it| (!is_asked(it), self.rule != Some(it), self.broken_at(it)))
    }

    pub(crate) fn broken(&self) -> impl Iterator<Item = usize> {
        (0..self.rules.len()).filter(|it| self.broken_at(*it).is_some())
    }

    /// Returns the first of the final steps that lead back to the same state, if the run ends for
    /// that reason.
    pub fn repeats_from(&self) -> Option<u32> {
        self.repeats_from
    }

    /// Returns the first step with a fault that the design rules out, the index of the role, and
    /// its assumption.
    pub fn contradiction(&self) -> Option<(u32, usize, Assumption)> {
        self.contradiction
    }

    /// Returns the error or limit in the design's code that ended the run.
    pub fn halt(&self) -> Option<&Halt> {
        self.halt.as_ref()
    }
}

/// A [`DesignRun`]. Its type is hidden, so that code that only passes traces on does not link its
/// destructor.
#[derive(Clone, Debug)]
pub(super) struct Hidden(Arc<dyn Any + Send + Sync>);

/// The other fields of a trace determine this one.
impl PartialEq for Hidden {
    fn eq(&self, _other: &Self) -> bool {
        true
    }
}

impl Eq for Hidden {}

impl Trace {
    /// Returns the run in the terms of its service design, if it has one.
    pub fn design_run(&self) -> Option<&DesignRun> {
        self.design.as_ref()?.0.downcast_ref()
    }

    /// Returns the operations that a design's code took, or 0 for another run.
    pub(crate) fn design_work(&self) -> u64 {
        self.design_run().map_or(0, |it| it.work)
    }

    pub(crate) fn set_design_run(&mut self, run: DesignRun) {
        self.design = Some(Hidden(Arc::new(run)));
    }
}
