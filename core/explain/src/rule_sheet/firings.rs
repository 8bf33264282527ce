//! Finds the line behind each send, write and start of work in a run.

use alloc::{collections::BTreeMap, vec, vec::Vec};

use coordinator_engine::{
    event::{Event, Planned},
    trace::Trace,
};
use coordinator_protocols::{
    protocol::ProcessId,
    vocabulary::sheet::{Line, Wording, WorkPart},
};

use super::{RuleId, wording_of};

/// Every application of a rule in one run.
///
/// ```
/// # use coordinator_explain::rule_sheet::RuleFirings;
/// # use coordinator_engine::{scenario::entry, simulate::simulate};
///
/// let trace = simulate(&entry("2pc-coordinator-crash").expect("it is in the library").scenario());
/// let firings = RuleFirings::of(&trace).expect("two-phase commit has a sheet");
/// assert!(firings.all().iter().any(|firing| firing.cut_short.is_some()));
/// ```
#[derive(Clone, Debug)]
pub struct RuleFirings {
    pub(super) wording: Wording,
    all: Vec<RuleFiring>,
    /// The step of each effect, in order, and the index of its firing.
    effects: Vec<(u32, usize)>,
}

/// One application of a rule by one process. Steps count from 0.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RuleFiring {
    /// The rule's line in the run's sheet.
    pub line: RuleId,
    /// The process that applied the rule.
    pub process: ProcessId,
    /// The step in which the process took the input or restarted.
    pub step: u32,
    /// The sends, writes and work that the rule asked for, in order. Some rules ask for none.
    pub plan: Vec<Planned>,
    /// The step of the crash that prevented the rest of the plan, if there was one.
    pub cut_short: Option<u32>,
    /// The number of effects in the plan that were carried out.
    pub(super) done: usize,
    /// The case of the line that applied.
    pub(super) clause: u8,
}

impl RuleFirings {
    /// Finds the firings of a run. Returns `None` if its protocol has no sheet.
    pub fn of(trace: &Trace) -> Option<Self> {
        let wording = wording_of(&trace.scenario, &trace.scenario.options)?;
        let all = cited(trace, &wording);
        let mut firings = Self { wording, all, effects: Vec::new() };
        firings.follow_effects(trace);
        Some(firings)
    }

    /// Returns the firings in the order of their inputs. A rule with local work fires when the work
    /// begins and again when it ends, so use [`Self::occurrences`] to count.
    pub fn all(&self) -> &[RuleFiring] {
        &self.all
    }

    /// Returns one firing for each time that the condition of a line arose, in order.
    pub fn occurrences(&self) -> Vec<RuleFiring> {
        let mut found: Vec<RuleFiring> = Vec::new();
        // The index of each firing that borrows work, by its process and the line that lends it.
        let mut borrowed = BTreeMap::new();
        for firing in &self.all {
            let begins_work = matches!(firing.plan[..], [Planned::Work(_)]);
            let key = (firing.process, firing.line);
            if begins_work && self.line(firing).work == WorkPart::Result {
                borrowed.remove(&key);
                if let Some(last) = found.last()
                    && (last.step, last.process) == (firing.step, firing.process)
                    && last.plan.is_empty()
                    && self.line(last).work == WorkPart::Borrowed
                {
                    borrowed.insert(key, found.len() - 1);
                }
            } else if let Some(borrower) = borrowed.remove(&key) {
                found[borrower].cut_short = firing.cut_short;
            } else {
                found.push(firing.clone());
            }
        }
        found
    }

    /// Returns the firings whose input came before a cursor.
    pub(super) fn until(&self, cursor: u32) -> &[RuleFiring] {
        &self.all[..self.all.partition_point(|firing| firing.step < cursor)]
    }

    /// Returns the firing whose effect a step carries out, if any.
    pub(super) fn behind(&self, step: u32) -> Option<&RuleFiring> {
        let place = self.effects.binary_search_by_key(&step, |(step, _)| *step).ok()?;
        Some(&self.all[self.effects[place].1])
    }

    pub(super) fn line(&self, firing: &RuleFiring) -> &Line {
        self.wording.line(firing.clause).expect("only clauses with a line become firings")
    }

    /// Matches the effects of each process with its plans. It takes no input before a plan is done.
    fn follow_effects(&mut self, trace: &Trace) {
        let mut pending = vec![Vec::<usize>::new(); trace.setup.processes.len()];
        let mut next = 0;

        for step in 0..trace.len() {
            while let Some(firing) = self.all.get(next).filter(|firing| firing.step == step) {
                if !firing.plan.is_empty() {
                    pending[firing.process.index()].push(next);
                }
                next += 1;
            }

            for event in trace.events_of(step) {
                let Some(process) = event.process() else { continue };
                let pending = &mut pending[process.index()];
                match (event, pending.first().copied()) {
                    (
                        Event::Sent { .. } | Event::Wrote { .. } | Event::WorkBegan { .. },
                        Some(index),
                    ) => {
                        let firing = &mut self.all[index];
                        firing.done += 1;
                        if firing.done == firing.plan.len() {
                            pending.remove(0);
                        }
                        self.effects.push((step, index));
                    }
                    (Event::Crashed { .. }, _) => {
                        for index in pending.drain(..) {
                            self.all[index].cut_short = Some(step);
                        }
                    }
                    _ => {}
                }
            }
        }
    }
}

/// Divides the plan of each reaction among its citations.
fn cited(trace: &Trace, wording: &Wording) -> Vec<RuleFiring> {
    let mut firings = Vec::new();
    for reaction in trace.citations.chunk_by(|one, other| (one.0, one.1) == (other.0, other.1)) {
        let (step, process, _) = reaction[0];
        let plan = trace.events_of(step).iter().find_map(|event| match event {
            Event::Planned { process: planner, plan } if *planner == process => Some(&plan[..]),
            _ => None,
        });
        let plan = plan.unwrap_or_default();

        for (place, (.., citation)) in reaction.iter().enumerate() {
            let Some(line) = wording.line(citation.clause) else {
                debug_assert!(
                    false,
                    "the sheet lacks clause {} of `clauses!`, counted from 0: add its line, or widen the line's `only_if`",
                    citation.clause
                );
                continue;
            };
            let end =
                reaction.get(place + 1).map_or(plan.len(), |(.., next)| next.first_effect.into());
            firings.push(RuleFiring {
                line: RuleId(line.clause),
                process,
                step,
                plan: plan.get(citation.first_effect.into()..end).unwrap_or_default().into(),
                cut_short: None,
                done: 0,
                clause: citation.clause,
            });
        }
    }
    firings
}
