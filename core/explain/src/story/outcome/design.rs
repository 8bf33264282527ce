//! States the outcome of a design's run in the words of its narrator.

use alloc::{format, string::String, vec::Vec};

use coordinator_design::{Act, Design, Halt, RuleKind, Story};
use coordinator_engine::{
    analysis::verdict::design::{caveat, undecided_because},
    program::{RunKind, SetupExt},
    trace::{DesignRun, End, RuleStatus, Trace},
};
use coordinator_protocols::protocol::DESIGN_RULES;

use super::Ending;

/// Returns the story of the rule that a design's run breaks, or else of the whole run. Each of its
/// `act` fields is a step, counted from 1.
pub fn design_story(trace: &Trace) -> Option<Story> {
    Some(DesignNarrator::of(trace, &[])?.story())
}

/// A design's run, and the rule to explain.
pub(crate) struct DesignNarrator<'a> {
    pub(crate) trace: &'a Trace,
    pub(crate) design: &'a Design,
    pub(crate) run: &'a DesignRun,
    pub(crate) acts: Vec<Act>,
    /// The index of each act's step.
    pub(crate) steps: Vec<u32>,
    pub(crate) broken: Option<usize>,
}

impl<'a> DesignNarrator<'a> {
    /// Returns `None` for a run that is explained by its messages and decisions. Prefers a broken
    /// rule that `asked` names by its label or property.
    pub(crate) fn of(trace: &'a Trace, asked: &[&str]) -> Option<Self> {
        let design = match trace.setup.kind() {
            RunKind::BuiltIn
            | RunKind::Custom
            | RunKind::Lab(_)
            | RunKind::External(_)
            | RunKind::Workflow(_) => return None,
            RunKind::Design(scheduled) => &scheduled.design,
        };
        let run = trace.design_run()?;

        let acts = (0..trace.len())
            .flat_map(|step| run.acts(step).iter().map(move |act| (step, act.clone())));
        let (steps, acts) = acts.unzip();

        let broken = run.explained(|index| {
            let rule = &design.rules()[index];
            let property = DESIGN_RULES[usize::from(rule.kind != RuleKind::Always)].id.code();
            asked.contains(&&*rule.name) || asked.contains(&property)
        });
        Some(Self { trace, design, run, acts, steps, broken })
    }

    pub(crate) fn story(&self) -> Story {
        // The story of an `always` rule needs no cycle, because the rule breaks at one step.
        let cycle_start = match self.run.repeats_from() {
            Some(start) if self.violation().is_none() => start,
            _ => u32::MAX,
        };
        let (acts, cycle) =
            self.acts.split_at(self.steps.partition_point(|step| *step < cycle_start));
        let mut story = match self.broken {
            Some(rule) => self.design.tell(rule, acts, cycle),
            None => self.design.recount(&self.acts),
        };
        let places = (story.steps.iter_mut().map(|step| &mut step.act))
            .chain(story.marks.iter_mut().map(|mark| &mut mark.act))
            .chain(story.unsent.iter_mut().map(|unsent| &mut unsent.act));
        for act in places {
            *act = self.steps.get(*act).map_or(self.trace.len(), |step| step + 1) as usize;
        }
        story
    }

    /// Returns the cursor at which the rule breaks, if it is an `always` rule.
    pub(crate) fn violation(&self) -> Option<u32> {
        let rule = self.broken?;
        if self.design.rules()[rule].kind != RuleKind::Always {
            return None;
        }
        self.run.broken_at(rule)
    }

    /// Returns the kind of outcome, and a short sentence about it.
    pub(crate) fn ending(&self) -> (Ending, String) {
        let (trace, rules) = (self.trace, self.design.rules());
        let pending = (0..rules.len())
            .find(|rule| self.run.status(*rule, trace.len()) == RuleStatus::Pending);
        match (self.broken, self.run.halt(), pending) {
            (Some(rule), ..) => (Ending::Violated, format!("“{}” is broken.", rules[rule].name)),
            (_, Some(Halt::Error(error)), _) => {
                (Ending::Violated, format!("The design fails at {error}"))
            }
            (_, Some(Halt::Limit(limit)), _) => (Ending::Unknown, format!("{limit}")),
            _ if trace.end == End::StepLimit => {
                (Ending::Unknown, "The run was cut off before it broke any rule.".into())
            }
            (.., Some(rule)) => {
                let (name, why) = (&rules[rule].name, undecided_because(trace));
                (Ending::Unknown, format!("This run does not decide “{name}”{why}."))
            }
            _ => (Ending::Holds, "Every rule holds in this run.".into()),
        }
    }

    pub(crate) fn outcome(&self) -> String {
        let outcome = if self.broken.is_some() { self.story().headline } else { self.ending().1 };
        outcome + &caveat(self.trace, self.trace.len())
    }
}
