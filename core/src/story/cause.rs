//! Selects the faults and reactions that explain the outcome of a run.
//!
//! The necessary faults come first, then the reactions in the order of their rank. The statements are shown in the order
//! of the run.

use alloc::{string::String, vec, vec::Vec};

use serde::Serialize;

use super::{
    Beat, SourceMark, SourceMarkKind,
    beats::fault,
    conflict::Conflict,
    consensus,
    counterfactual::{Comparison, Replays, is_repair},
    crash::Crash,
    intervention::Disturbance,
    outcome,
    reaction::Reaction,
    saga,
    statement::{
        Statement,
        predicate::{self, Input, Predicate},
    },
    suspects::{Run, Suspects},
};
use crate::{
    analysis::verdict::Verdict, event::Event, fault::Fault, protocol::ProcessSet,
    simulate::SourceLines, trace::Trace,
};

const MAX_STATEMENTS: usize = 5;
/// The maximum number of faults that get their own statement.
const MAX_FAULTS: usize = 3;
/// The maximum number of reactions of one rank to consider, since a long run repeats itself.
const MAX_SUSPECTS: usize = 100;
/// The maximum number of reactions between two that one statement describes together.
const MAX_DISTANCE: usize = 200;

/// One statement about the cause of an outcome.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
#[non_exhaustive]
pub struct Cause {
    /// The statement.
    pub sentence: String,
    /// The step that it describes, counted from 1.
    pub step: u32,
    /// The source line that it describes, if the protocol is a user's program.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "typescript", tsify(optional))]
    pub line: Option<u32>,
    #[serde(skip)]
    is_counterfactual: bool,
}

impl Cause {
    /// Returns whether the statement describes a replay without the faults, rather than an event of the run. Such a
    /// statement is always the last one.
    pub const fn is_counterfactual(&self) -> bool {
        self.is_counterfactual
    }
}

/// The statements of a cause, and their places in the source.
#[derive(Default)]
pub(super) struct Account {
    pub(super) statements: Vec<Cause>,
    pub(super) marks: Vec<SourceMark>,
    /// The index of the statement to show first.
    pub(super) focus: Option<usize>,
}

pub(super) fn of(trace: &Trace, verdict: &Verdict, beats: &[Beat]) -> Account {
    if trace.is_empty() {
        return Account::default();
    }
    let lines = SourceLines::of(trace);
    let reactions = Reaction::all(trace, &lines);
    let run = Run { trace, verdict, reactions: &reactions };
    let all: Vec<u32> = (0..trace.len()).filter(|step| fault(trace, *step).is_some()).collect();
    let Replays { necessary: mut faults, calm, difference } = Replays::of(trace, verdict, &all);
    if faults.is_empty() && verdict.violated().is_none() {
        // Faults that the protocol tolerates are still part of the account.
        faults.extend(all.iter().filter(|step| !is_repair(trace, **step)).take(MAX_FAULTS - 1));
    }
    let mut suspects = run.suspects(calm.as_ref());
    let first_fault = faults.first().or_else(|| all.first()).copied();
    // Restarts and early timeouts are inputs, and are described with their effects.
    faults.retain(|step| {
        let is_input = matches!(fault(trace, *step), Some(Fault::Recover(_) | Fault::Fire { .. }));
        suspects.restarts.extend(run.at(*step).filter(|_| is_input));
        !is_input
    });
    let mut selection = Selection { run, beats, chosen: vec![], closing: vec![], crashes: vec![] };
    if !verdict.blocked.is_empty() && verdict.violated().is_none() {
        selection.closing.push(Placed::new(Statement::Blocked, trace.len(), None));
    }
    selection.add_faults(faults, &lines);
    selection.merge_crashes();
    let comparison = difference.zip(calm.as_ref()).zip(first_fault);
    let comparison = comparison.map(|(((removed, difference), calm), step)| {
        Placed::new(Statement::Compared(Comparison { removed, difference, calm }), step + 1, None)
    });
    selection.add_reactions(&suspects, comparison);
    selection.finish(&suspects)
}

/// A statement with its step, counted from 1, and its source line.
struct Placed<'a> {
    statement: Statement<'a>,
    step: u32,
    line: Option<u32>,
}

impl<'a> Placed<'a> {
    const fn new(statement: Statement<'a>, step: u32, line: Option<u32>) -> Self {
        Self { statement, step, line }
    }

    fn crash(crash: &Crash<'a>, step: u32, is_placed: bool) -> Self {
        Self::new(Statement::Crashed(crash.statement(is_placed)), step + 1, crash.line())
    }

    fn cause(&self, run: Run<'_>) -> Cause {
        let is_counterfactual = matches!(self.statement, Statement::Compared(_));
        let sentence = self.statement.sentence(run.trace, run.verdict);
        Cause { sentence, step: self.step, line: self.line, is_counterfactual }
    }
}

/// The subject of a statement.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Subject {
    Fault(u32),
    Reaction(usize),
    Other,
}

/// The statements chosen so far.
struct Selection<'a> {
    run: Run<'a>,
    beats: &'a [Beat],
    chosen: Vec<(Subject, Placed<'a>)>,
    /// The statements that follow the chronological ones.
    closing: Vec<Placed<'a>>,
    crashes: Vec<(u32, Crash<'a>)>,
}

impl<'a> Selection<'a> {
    const fn has_room(&self) -> bool {
        self.chosen.len() + self.closing.len() < MAX_STATEMENTS
    }

    fn add_faults(&mut self, mut faults: Vec<u32>, lines: &SourceLines) {
        let Run { trace, reactions, .. } = self.run;
        faults.sort_by_key(|step| {
            !matches!(fault(trace, *step), Some(Fault::Crash(_) | Fault::Cut { .. }))
        });
        let shown = if faults.len() > MAX_FAULTS { MAX_FAULTS - 1 } else { faults.len() };
        for &step in &faults[..shown] {
            let crash = Crash::at(trace, step, reactions, lines);
            let other = || {
                let message = trace.events_of(step).iter().find_map(Event::message);
                let line = message
                    .and_then(|it| trace.steps[trace.messages[it.index()].sent_in as usize].line);
                Placed::new(Statement::Disturbed(Disturbance::at(trace, step)), step + 1, line)
            };
            self.chosen.push((
                Subject::Fault(step),
                crash.as_ref().map_or_else(other, |it| Placed::crash(it, step, false)),
            ));
            self.crashes.extend(crash.map(|it| (step, it)));
        }
        if let Some(step) = faults[shown..].iter().max() {
            let statement = Statement::MoreFaults(faults.len() - shown);
            self.chosen.push((Subject::Other, Placed::new(statement, step + 1, None)));
        }
    }

    /// Gives crashes in consecutive steps one statement, unless one of them has details to report.
    fn merge_crashes(&mut self) {
        let plain: Vec<_> = self.crashes.iter().filter(|(_, it)| it.is_plain()).collect();
        for series in plain.chunk_by(|one, next| one.0 + 1 == next.0) {
            let [.., _, (last, _)] = series else { continue };
            let who = series.iter().flat_map(|(_, it)| it.victims()).collect();
            let statement = Statement::CrashedTogether(who);
            self.chosen.retain(|(it, _)| series.iter().all(|(at, _)| *it != Subject::Fault(*at)));
            self.chosen.push((Subject::Fault(*last), Placed::new(statement, last + 1, None)));
        }
    }

    /// Says that processes were blocked until a restart or a healed network, if the run then ends correctly.
    fn add_unblocking(&mut self) {
        let Run { trace, verdict, reactions } = self.run;
        let unblocked = outcome::unblocked(trace).filter(|_| verdict.violated().is_none());
        let Some((who, ticks, step)) = unblocked else { return };
        let (repair, restart, line) = match (fault(trace, step), self.run.at(step)) {
            (Some(Fault::Heal), _) => (Subject::Fault(step), None, None),
            (Some(Fault::Recover(_)), Some(index)) => {
                let (it, predicate) = (&reactions[index], self.predicate(index));
                (Subject::Reaction(index), Some((it.process, predicate)), it.line(trace))
            }
            _ => return,
        };
        self.chosen.retain(|(it, _)| *it != repair);
        if self.has_room() {
            let statement = Statement::Unblocked { who, ticks, restart };
            self.chosen.push((repair, Placed::new(statement, step + 1, line)));
        }
    }

    fn add_reactions(&mut self, suspects: &Suspects, comparison: Option<Placed<'a>>) {
        let Suspects { decisive, restarts, near, far } = suspects;
        let is_wrong = self.run.verdict.violated().is_some();
        // If nothing is wrong, the comparison is the point of the account. Otherwise the mistake is.
        let (early, late) = if is_wrong { (None, comparison) } else { (comparison, None) };
        decisive.iter().take(1).for_each(|it| self.add(*it, true));
        if let Some(last) = decisive.first().filter(|_| is_wrong) {
            self.add_all(&self.run.reversal(*last), true);
        }
        self.closing.extend(early.filter(|_| self.has_room()));
        self.add_unblocking();
        self.add_all(restarts, true);
        let interrupted: Vec<_> =
            self.crashes.iter().filter_map(|(_, it)| it.interrupted()).collect();
        self.add_all(&interrupted, true);
        self.add_all(decisive, true);
        self.add_all(near, false);
        if !is_wrong && self.run.waiting().is_empty() {
            // Three statements are enough to explain a correct run.
            let count = self.chosen.len();
            self.add_all(far, false);
            return self.chosen.truncate(count.max(3));
        }
        let placed = &interrupted;
        decisive
            .iter()
            .chain(near)
            .filter(|it| !placed.contains(it))
            .for_each(|it| self.split(*it));
        self.closing.extend(late.filter(|_| self.has_room()));
        for index in far.iter().take(MAX_SUSPECTS) {
            if self.chosen.len() < 2 || (is_wrong && self.run.reactions[*index].handler.is_some()) {
                self.add(*index, false);
            }
        }
    }

    /// Gives the effects of a chosen reaction their own statement, if there is room and they have another line.
    fn split(&mut self, index: usize) {
        let (trace, reaction) = (self.run.trace, &self.run.reactions[index]);
        let line = reaction.helper_line(trace).filter(|_| self.has_room());
        let is_new = line.is_some() && self.chosen.iter().all(|(_, it)| it.line != line);
        let position = self.chosen.iter().position(|(it, _)| *it == Subject::Reaction(index));
        if let Some(position) = position.filter(|_| is_new)
            && let Some(input) = predicate::input(trace, reaction, self.senders(index))
            && let actions = predicate::actions(trace, reaction)
            && !actions.is_empty()
        {
            let (who, has_no_timer) = (reaction.process, self.has_no_timer(index));
            let first =
                Placed::new(Statement::Took { who, input }, reaction.step + 1, reaction.handler);
            let second = Statement::Continued { who, actions, has_no_timer };
            let second = Placed::new(second, reaction.main_step() + 1, line);
            self.chosen[position].1 = first;
            self.chosen.push((Subject::Other, second));
        }
    }

    fn add_all(&mut self, indices: &[usize], is_needed: bool) {
        for index in indices.iter().take(MAX_SUSPECTS) {
            self.add(*index, is_needed);
        }
    }

    /// Adds a reaction if there is room and it says something new. A handler is named twice only if that `is_needed`.
    fn add(&mut self, index: usize, is_needed: bool) {
        let (reactions, is_wrong) = (self.run.reactions, self.run.verdict.violated().is_some());
        let handler = reactions[index].handler.filter(|_| is_wrong && !is_needed);
        let is_known = |(subject, _): &(Subject, Placed<'_>)| match *subject {
            Subject::Reaction(it) => {
                it == index || (handler.is_some() && reactions[it].handler == handler)
            }
            Subject::Fault(_) | Subject::Other => false,
        };
        if !self.has_room() || self.chosen.iter().any(is_known) {
            return;
        }
        let cause = self.describe(index);
        if self.chosen.iter().all(|(_, known)| known.statement != cause.statement) {
            self.chosen.push((Subject::Reaction(index), cause));
        }
    }

    /// Describes a reaction, together with the equal ones of other processes in the same beat.
    fn describe(&self, index: usize) -> Placed<'a> {
        let Run { trace, reactions, .. } = self.run;
        let (reaction, predicate) = (&reactions[index], self.predicate(index));
        if let Some(conflict) = Conflict::of(trace, reaction) {
            return Placed::new(Statement::Conflict(conflict), reaction.main_step() + 1, None);
        }
        if let Some((fact, step)) = saga::together(self.run, reaction) {
            return Placed::new(Statement::Saga(fact), step + 1, reaction.line(trace));
        }
        // A quorum counts as one, even if its members answer at different times.
        let is_quorum = consensus::confirms(trace, reaction);
        let (mut who, mut step) = (ProcessSet::one(reaction.process), reaction.main_step());
        let beat =
            self.beats.iter().map(Beat::steps).find(|it| it.contains(&step)).unwrap_or_default();
        // The other predicates read the same for one process and for several.
        let is_cut_short = self.crashes.iter().any(|(_, it)| it.interrupted() == Some(index));
        let is_interrupt = matches!(predicate.input, Some(Input::TimedOut { timer, .. }) if trace.scenario.info().is_interrupt(timer));
        if !reaction.is_restart() && !is_cut_short && !is_interrupt {
            let nearby = reactions.iter().enumerate().skip(index.saturating_sub(MAX_DISTANCE));
            for (index, other) in nearby.take(2 * MAX_DISTANCE) {
                if !who.contains(other.process)
                    && (beat.contains(&other.main_step())
                        || (is_quorum && other.step < reaction.step))
                    && self.predicate(index) == predicate
                {
                    who.insert(other.process);
                    step = step.max(other.main_step());
                }
            }
        }
        let has_no_timer = who.len() == 1 && self.has_no_timer(index);
        Placed::new(
            Statement::Reacted { who, predicate, has_no_timer },
            step + 1,
            reaction.line(trace),
        )
    }

    /// Returns whether this is the last reaction of a program's process that waits forever because it has no timer.
    fn has_no_timer(&self, index: usize) -> bool {
        let Run { trace, reactions, .. } = self.run;
        let id = reactions[index].process;
        let is_last = reactions[index + 1..].iter().all(|it| it.process != id);
        if !is_last || !trace.setup.has_source() || !self.run.waiting().contains(id) {
            return false;
        }
        let end = &trace.snapshot(trace.len()).processes[id.index()];
        end.up && end.timers.is_empty()
    }

    fn predicate(&self, index: usize) -> Predicate<'a> {
        Predicate::of(self.run.trace, &self.run.reactions[index], self.senders(index))
    }

    /// Returns the sender of a reaction's message, and those of equal messages that the process collected before it acted.
    fn senders(&self, index: usize) -> ProcessSet {
        let Run { trace, reactions, .. } = self.run;
        let reaction = &reactions[index];
        let Some(message) = reaction.message(trace) else { return ProcessSet::EMPTY };
        let earlier = reactions[..index].iter().rev().filter(|it| it.process == reaction.process);
        let earlier = earlier
            .take_while(|it| it.is_idle() && !reaction.is_idle())
            .filter_map(|it| it.message(trace));
        earlier.filter(|it| it.name == message.name).chain([message]).map(|it| it.from).collect()
    }

    fn finish(mut self, suspects: &Suspects) -> Account {
        let run = self.run;
        for (step, crash) in &self.crashes {
            let position = |wanted| self.chosen.iter().position(|(subject, _)| *subject == wanted);
            let placed = crash.interrupted().and_then(|it| position(Subject::Reaction(it)));
            if let Some((before, at)) = placed.zip(position(Subject::Fault(*step))) {
                self.chosen[before].1.line = crash.last_line();
                self.chosen[at].1 = Placed::crash(crash, *step, true);
            }
        }
        self.chosen
            .sort_by_key(|(subject, cause)| (cause.step, matches!(subject, Subject::Fault(_))));
        let harmful = self.crashes.iter().filter(|(_, it)| it.loses_record());
        let mut wanted = harmful
            .map(|(step, _)| Subject::Fault(*step))
            .chain(suspects.decisive.iter().map(|it| Subject::Reaction(*it)));
        let focus = wanted.find_map(|wanted| self.chosen.iter().position(|(it, _)| *it == wanted));
        let mut statements: Vec<_> = self
            .chosen
            .into_iter()
            .map(|(_, it)| it)
            .chain(self.closing)
            .map(|it| it.cause(run))
            .collect();
        if statements.is_empty() {
            statements.push(Placed::new(Statement::Ended, run.trace.len(), None).cause(run));
        }
        let mark = |it: &Cause| {
            Some(SourceMark {
                line: it.line?,
                step: it.step,
                kind: SourceMarkKind::Cause,
                text: it.sentence.clone(),
            })
        };
        let mut marks: Vec<_> = statements.iter().filter_map(mark).collect();
        marks.extend(self.crashes.iter().flat_map(|(_, crash)| crash.marks()));
        Account { statements, marks, focus: focus.or(Some(0)) }
    }
}
