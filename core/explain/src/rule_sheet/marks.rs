//! Marks the lines that matter in one frame of a run, and gives the reason for its decision.

use alloc::{
    collections::{BTreeMap, BTreeSet},
    format,
    string::String,
    vec,
    vec::Vec,
};
use core::ops::Range;

use coordinator_engine::{
    event::{Event, Planned},
    snapshot::Snapshot,
    trace::Trace,
};
use coordinator_protocols::{
    protocol::{Phase, ProcessId, ProcessSet},
    vocabulary::sheet::Line,
};

use super::{RuleFiring, RuleFirings, RuleId};
use crate::story::{agree, group, message, subject};

/// The part that one line has for some processes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RuleMark {
    /// The line in the run's sheet.
    pub line: RuleId,
    /// The part that the line has.
    pub kind: RuleMarkKind,
    /// The mark in words, such as `Payment waits here`.
    pub label: String,
}

/// The part that a line has in a frame.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum RuleMarkKind {
    /// A running process follows the line in the steps of the frame.
    Acts,
    /// A process that is down crashed before it had carried out the line.
    CutShort,
    /// A process is blocked at the line, or waits there for one that it cannot hear from.
    Waits,
}

impl RuleFirings {
    /// Returns the marks of a frame, in the order of their kinds. The frame shows some steps of
    /// `trace`, counted from 0.
    ///
    /// # Panics
    ///
    /// May panic if the firings are not those of `trace`.
    pub fn marks(&self, trace: &Trace, steps: Range<u32>) -> Vec<RuleMark> {
        let cursor = steps.end;
        let snapshot = trace.snapshot(cursor);
        let mut acting = BTreeMap::<RuleId, ProcessSet>::new();
        for firing in self.shown(trace, &snapshot, steps) {
            acting.entry(firing.line).or_default().insert(firing.process);
        }

        let mut cut_short = Vec::new();
        let mut waiting = BTreeMap::<RuleId, ProcessSet>::new();
        for process in trace.setup.ids() {
            if !snapshot.processes[process.index()].up {
                cut_short.extend(self.cut_short(trace, process, cursor));
            } else if is_held_up(trace, &snapshot, process, cursor)
                && let Some(line) = self.waiting_line(trace, process, cursor)
            {
                waiting.entry(line).or_default().insert(process);
            }
        }

        // Retries are how a process waits, so they need no mark of their own.
        for (line, who) in &mut acting {
            *who = who.without(waiting.get(line).copied().unwrap_or_default());
        }
        acting.retain(|_, who| !who.is_empty());

        let acts = acting.into_iter().map(|(line, who)| RuleMark {
            line,
            kind: RuleMarkKind::Acts,
            label: format!("Now: {}", group(&trace.setup, who)),
        });
        let waits = waiting.into_iter().map(|(line, who)| RuleMark {
            line,
            kind: RuleMarkKind::Waits,
            label: format!("{} {} here", subject(&trace.setup, who), agree(who, "waits", "wait")),
        });
        acts.chain(cut_short).chain(waits).collect()
    }

    /// Returns the lines that a process follows or waits at anywhere in `trace`. No frame marks
    /// another line.
    ///
    /// # Panics
    ///
    /// May panic if the firings are not those of `trace`.
    pub fn used(&self, trace: &Trace) -> BTreeSet<RuleId> {
        let mut used: BTreeSet<_> = self.all().iter().map(|firing| firing.line).collect();
        let mut snapshot = trace.snapshot(0);
        // The line at which a process waits can change only with an event of its own.
        let mut is_known = vec![false; snapshot.processes.len()];

        for step in 0..trace.len() {
            for event in trace.events_of(step) {
                snapshot.apply(event);
                if let Some(process) = event.process() {
                    is_known[process.index()] = false;
                }
            }
            for process in trace.setup.ids() {
                if !is_known[process.index()]
                    && snapshot.processes[process.index()].up
                    && is_held_up(trace, &snapshot, process, step + 1)
                {
                    is_known[process.index()] = true;
                    used.extend(self.waiting_line(trace, process, step + 1));
                }
            }
        }
        used
    }

    /// Returns the reason for the last decision, presumption or takeover that is made or carried out in
    /// some steps of `trace`, counted from 0. The sentence states only what the process knew.
    ///
    /// # Panics
    ///
    /// May panic if the firings are not those of `trace`.
    pub fn reason(&self, trace: &Trace, steps: Range<u32>) -> Option<String> {
        // The announcement of a decision does not repeat its reason.
        let is_new =
            |firing: &&RuleFiring| self.decision_on_input(trace, firing.step) != Some(*firing);
        let shown = |steps: Range<u32>| {
            steps.filter_map(|step| {
                self.behind(step).filter(is_new).or_else(|| self.decision_on_input(trace, step))
            })
        };
        let (clause, reason) = shown(steps.clone()).rev().find_map(|firing| {
            self.line(firing).reason.as_ref().filter(|(clause, _)| *clause == firing.clause)
        })?;

        // The final stop shows the whole run's outcome, so its reason covers every step.
        let start = if steps.end == trace.len() { 0 } else { steps.start };
        let alike = shown(start..steps.end).filter(|firing| firing.clause == *clause);
        let who: ProcessSet = alike.map(|firing| firing.process).collect();
        Some(format!("{} {reason}.", subject(&trace.setup, who)))
    }

    /// Returns the firing by which a process decides on the input of a step, before any effect.
    fn decision_on_input(&self, trace: &Trace, step: u32) -> Option<&RuleFiring> {
        let events = trace.events_of(step);
        // A restarted process only reads an earlier decision back.
        let is_restart = events.iter().any(|event| matches!(event, Event::Recovered { .. }));
        if is_restart || events.iter().all(|event| event.new_decision().is_none()) {
            return None;
        }
        self.until(step + 1).last().filter(|firing| firing.step == step)
    }

    /// Returns the firings of running processes that the caption of some steps describes. A caption
    /// tells effects, timeouts, restarts and decisions, but an arrival only if it has no effect.
    fn shown(&self, trace: &Trace, snapshot: &Snapshot, steps: Range<u32>) -> Vec<&RuleFiring> {
        let is_told = |firing: &&RuleFiring| {
            firing.plan.is_empty()
                || arrival(trace, firing).is_none()
                || self.decision_on_input(trace, firing.step).is_some()
        };
        let earlier = self.until(steps.start).len();
        let inputs = self.until(steps.end).iter().skip(earlier).filter(is_told);
        let effects = steps.filter_map(|step| self.behind(step));

        // The result of finished work selects a line of its own, which may be another one.
        let is_overtaken = |firing: &RuleFiring| match firing.plan[..] {
            [Planned::Work(work)] => {
                !snapshot.processes[firing.process.index()].work.contains(&work)
            }
            _ => false,
        };
        let (receipts, others): (Vec<_>, Vec<_>) = effects
            .chain(inputs)
            .filter(|firing| snapshot.processes[firing.process.index()].up && !is_overtaken(firing))
            .partition(|firing| arrival(trace, firing) == Some(Phase::Receipt));

        // A caption leaves out receipts if it has anything else to tell.
        if others.is_empty() { receipts } else { others }
    }

    /// Returns the mark for the rule that a process, which is down, crashed in.
    fn cut_short(&self, trace: &Trace, process: ProcessId, cursor: u32) -> Option<RuleMark> {
        let firing = self
            .of_this_life(trace, process, cursor)
            .filter(|firing| firing.cut_short.is_some())
            .last()?;

        let setup = &trace.setup;
        let missed = match firing.plan.get(firing.done)? {
            Planned::Write { name, .. } => format!("logging “{}”", setup.record_label(name)),
            Planned::Send { to, name } => {
                format!("sending {} to {}", message(trace, name), setup.display_name(*to))
            }
            Planned::Work(_) => "starting the work".into(),
        };
        let label = format!("{} crashed before {missed}", setup.display_name(process));
        Some(RuleMark { line: firing.line, kind: RuleMarkKind::CutShort, label })
    }

    /// Returns the line at which a process that is held up waits.
    fn waiting_line(&self, trace: &Trace, process: ProcessId, cursor: u32) -> Option<RuleId> {
        let Some(timer) = trace.waiting(process, cursor).timer else {
            return self
                .wording
                .lines()
                .find(|line| line.holds_doubt)
                .map(|line| RuleId(line.clause));
        };

        // Several lines can share a timer. The one that its timeout fires is right, and if the run has
        // no such timeout, the best guess is one of the process's state, and first one that has fired.
        let mut later = self.all()[self.until(cursor).len()..]
            .iter()
            .filter(|firing| firing.process == process);
        let timeout = later
            .find(|firing| matches!(trace.events_of(firing.step), [Event::TimedOut { .. }, ..]));
        let timeout =
            timeout.filter(|firing| trace.waiting(process, firing.step).timer == Some(timer));

        let earlier = || self.of_this_life(trace, process, cursor).map(|firing| self.line(firing));
        let states = earlier().next().map_or_default(Line::states_after);
        let is_current = |line: &&Line| {
            states.is_empty() || line.states().iter().any(|state| states.contains(state))
        };

        let guesses = earlier().chain(self.wording.lines()).filter(is_current);
        let mut lines = timeout.map(|firing| self.line(firing)).into_iter().chain(guesses);
        lines.find(|line| line.timer == Some(timer.kind)).map(|line| RuleId(line.clause))
    }

    /// Returns the firings of a process between its last restart and a cursor, the latest first.
    fn of_this_life(
        &self,
        trace: &Trace,
        process: ProcessId,
        cursor: u32,
    ) -> impl Iterator<Item = &RuleFiring> {
        let restart = (0..cursor)
            .rfind(|step| trace.events_of(*step).contains(&Event::Recovered { process }));
        let firings = self.until(cursor).iter().rev();
        firings
            .take_while(move |firing| Some(firing.step) >= restart)
            .filter(move |firing| firing.process == process)
    }
}

/// Returns whether a running process is blocked, or waits only for processes that it cannot hear
/// from. Nearly every process has a timer at all times, so a timer alone does not count.
fn is_held_up(trace: &Trace, snapshot: &Snapshot, process: ProcessId, cursor: u32) -> bool {
    let awaited = trace.waiting(process, cursor).awaits;
    let is_silent = |other: ProcessId| {
        !snapshot.processes[other.index()].up || !snapshot.connected(other, process)
    };
    let is_stranded = !awaited.is_empty()
        && awaited.into_iter().all(is_silent)
        && snapshot.processes[process.index()].plan.is_empty()
        && snapshot.flights.iter().all(|flight| flight.to != process);
    is_stranded || trace.blocked_at(cursor).contains(process)
}

/// Returns the phase of the message that caused a firing, unless it had another kind of input.
fn arrival(trace: &Trace, firing: &RuleFiring) -> Option<Phase> {
    trace.events_of(firing.step).iter().find_map(|event| match event {
        Event::Received { message, .. } => Some(trace.messages[message.index()].phase),
        _ => None,
    })
}
