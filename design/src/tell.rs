//! Turns the acts of a run into sentences and source marks.
//!
//! The `narrator` follows the acts and gives each a phrase, with `faults` for those that are
//! faults. `phrase` merges phrases into sentences, and `ending` says why a rule is broken. For
//! that, `cause` chooses among the explanations that `stale`, `split`, `guards` and the faults
//! offer. They rest on a `replay` of each handler's code, and on `undo`, which tests the rule
//! without a step.

mod cause;
mod ending;
mod faults;
mod guards;
mod narrator;
mod phrase;
mod replay;
mod split;
mod stale;
mod undo;

use alloc::{string::String, vec::Vec};
use core::ops::Range;

use crate::{Act, ActKind, Design, Message, RuleKind, Witness};
use narrator::Narrator;
use phrase::Tense;

/// An account of a run, in plain text.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Story {
    /// The broken rule and the values that it reads. It is empty if the story is about no rule.
    pub headline: String,
    /// The steps of the run and, for an `eventually` rule, the reason why it stays broken.
    pub steps: Vec<Sentence>,
    /// The annotations for the source. The cause comes first, and a fault that only triggered it
    /// has none.
    pub marks: Vec<Mark>,
    /// The messages that a crash prevented, and that were not sent later.
    pub unsent: Vec<Unsent>,
    /// The cause and the kind of fix, in one or two sentences, if the run establishes them. Code is
    /// in backticks.
    pub diagnosis: Option<String>,
}

/// One step of a [`Story`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Sentence {
    /// The text, with its full stop.
    pub text: String,
    /// The line of its main act.
    pub line: Option<u32>,
    /// Whether it describes a fault.
    pub is_fault: bool,
    /// The index of its last act. The acts of a cycle count too, and the closing sentence is one
    /// past the end.
    pub act: usize,
}

/// An annotation of the source.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mark {
    /// Its meaning.
    pub kind: MarkKind,
    /// Its first and last line.
    pub lines: (u32, u32),
    /// The text to show above the first line.
    pub text: String,
    /// The index of the act that it describes.
    pub act: usize,
}

/// The meaning of a [`Mark`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MarkKind {
    /// A handler died here.
    Crash,
    /// This call timed out.
    Timeout,
    /// This handler's event was duplicated.
    Duplicate,
    /// A cause that is not a fault, such as a stale read, the step that acted on it, a repeated
    /// write or a false guard.
    Race,
    /// The broken rule.
    Rule,
}

/// A message that a handler was about to send when it died.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unsent {
    /// The index of the crash among the acts.
    pub act: usize,
    /// The index of the sender.
    pub role: usize,
    /// The event or request.
    pub message: Message,
}

/// A description of consecutive acts, in the present tense.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Caption {
    /// The indices of the acts.
    pub acts: Range<usize>,
    /// The name of the handler or of the fault.
    pub title: String,
    /// The text, with its full stop.
    pub text: String,
}

impl Design {
    /// Tells how a run of this design breaks the rule with this index.
    ///
    /// The story of an `always` rule stops where the rule is first false. For an `eventually` rule,
    /// `cycle` has the acts that can then repeat without end. It is empty if nothing has to run.
    pub fn tell(&self, rule: usize, acts: &[Act], cycle: &[Act]) -> Story {
        (self.engine.tell)(self, rule, acts, cycle)
    }

    /// Tells a run of this design without regard to its rules.
    pub fn recount(&self, acts: &[Act]) -> Story {
        (self.engine.recount)(self, acts)
    }

    /// Returns captions that cover the acts of a run in order. One begins at each index for which
    /// `is_break` holds.
    pub fn captions(&self, acts: &[Act], is_break: &dyn Fn(usize) -> bool) -> Vec<Caption> {
        (self.engine.captions)(self, acts, is_break)
    }

    /// Describes each act of a run in the present tense.
    pub fn narrate(&self, acts: &[Act]) -> Vec<String> {
        (self.engine.narrate)(self, acts)
    }
}

/// Implements [`Design::tell`].
pub(crate) fn tell(design: &Design, rule: usize, acts: &[Act], cycle: &[Act]) -> Story {
    let index = rule;
    let rule = &design.rules[index];
    let all = [acts, cycle].concat();

    let mut narrator = Narrator::new(design, &all, Tense::Past);
    narrator.has_rule = true;
    let mut phrases = Vec::new();
    for act in acts {
        if rule.kind == RuleKind::Always && !narrator.holds(rule) {
            break;
        }
        phrases.push(narrator.follow(act));
    }

    let mut cause = narrator.choice_cause(index).or_else(|| narrator.find_cause(index));
    if let Some((act, remark)) = cause.as_mut().and_then(|cause| cause.remark.take()) {
        phrases[act].blame(remark);
    }

    narrator.story.steps = phrase::sentences(&phrases);
    narrator.conclude(index, cycle, cause)
}

/// Implements [`Design::recount`].
pub(crate) fn recount(design: &Design, acts: &[Act]) -> Story {
    let mut narrator = Narrator::new(design, acts, Tense::Past);
    let phrases: Vec<_> = acts.iter().map(|act| narrator.follow(act)).collect();
    Story { steps: phrase::sentences(&phrases), ..narrator.story }
}

/// Implements [`Design::captions`].
pub(crate) fn captions(
    design: &Design,
    acts: &[Act],
    is_break: &dyn Fn(usize) -> bool,
) -> Vec<Caption> {
    let mut narrator = Narrator::new(design, acts, Tense::Present);
    let phrases: Vec<_> = acts.iter().map(|act| narrator.follow(act)).collect();

    let caption = |group: &[&phrase::Phrase]| {
        let (first, last) = (group[0], group[group.len() - 1]);
        let title = match acts[last.act].kind {
            ActKind::TimeOut(_) => "Timeout",
            ActKind::Crash(_) | ActKind::Restart(_) => "Crash",
            _ => narrator.runs.get(&last.run).map_or("", |it| &design.handler_of(&it.message).name),
        };
        Caption { acts: first.act..last.act + 1, title: title.into(), text: phrase::text(group) }
    };

    let parts = phrases.chunk_by(|_, next| !is_break(next.act));
    parts.flat_map(|it| phrase::groups(it.iter())).map(|group| caption(&group)).collect()
}

/// Implements [`Design::narrate`].
pub(crate) fn narrate(design: &Design, acts: &[Act]) -> Vec<String> {
    let mut narrator = Narrator::new(design, acts, Tense::Present);
    let phrases = acts.iter().map(|act| narrator.follow(act));
    phrases.map(|it| phrase::text(&[&it])).collect()
}

impl Witness {
    /// Tells how this run breaks the rule with this index.
    pub fn tell(&self, design: &Design, rule: usize) -> Story {
        design.tell(rule, &self.moves.concat(), &self.cycle.concat())
    }
}
