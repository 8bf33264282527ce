//! Selects the faults and reactions that explain the outcome of a run.
//!
//! The necessary faults come first, then the reactions in the order of their rank. The statements are shown in the order
//! of the run.

use alloc::{format, string::String, vec, vec::Vec};

use serde::Serialize;

use super::{
    Beat, SourceMark, SourceMarkKind,
    beats::fault,
    conflict::Conflict,
    consensus,
    counterfactual::{Replays, is_repair},
    crash::Crash,
    intervention, outcome,
    reaction::Reaction,
    saga, statement,
    suspects::{Run, Suspects},
    words::{agree, subject},
};
use crate::{
    analysis::{narrate, verdict::Verdict},
    event::Event,
    fault::Fault,
    protocol::ProcessSet,
    simulate::SourceLines,
    trace::Trace,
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
    pub(super) const fn new(sentence: String, step: u32, line: Option<u32>) -> Self {
        Self { sentence, step, line, is_counterfactual: false }
    }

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
    let Replays { necessary: mut faults, calm, comparison } = Replays::of(trace, verdict, &all);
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
    let blocked = outcome::why_blocked(trace, verdict);
    selection.closing.extend(blocked.map(|sentence| Cause::new(sentence, trace.len(), None)));
    selection.add_faults(faults, &lines);
    selection.merge_crashes();
    let comparison = comparison.zip(first_fault).map(|(sentence, step)| Cause {
        is_counterfactual: true,
        ..Cause::new(sentence, step + 1, None)
    });
    selection.add_reactions(&suspects, comparison);
    selection.finish(&suspects)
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
    chosen: Vec<(Subject, Cause)>,
    /// The statements that follow the chronological ones.
    closing: Vec<Cause>,
    crashes: Vec<(u32, Crash<'a>)>,
}

impl Selection<'_> {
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
                Cause::new(intervention::sentence(trace, step), step + 1, line)
            };
            self.chosen.push((
                Subject::Fault(step),
                crash.as_ref().map_or_else(other, |it| it.statement(false)),
            ));
            self.crashes.extend(crash.map(|it| (step, it)));
        }
        if let Some(step) = faults[shown..].iter().max() {
            let sentence = format!("The run has {} more faults or repairs.", faults.len() - shown);
            self.chosen.push((Subject::Other, Cause::new(sentence, step + 1, None)));
        }
    }

    /// Gives crashes in consecutive steps one statement, unless one of them has details to report.
    fn merge_crashes(&mut self) {
        let plain: Vec<_> = self.crashes.iter().filter(|(_, it)| it.is_plain()).collect();
        for series in plain.chunk_by(|one, next| one.0 + 1 == next.0) {
            let [.., _, (last, _)] = series else { continue };
            let who = series.iter().flat_map(|(_, it)| it.victims()).collect();
            let sentence = format!("{} crashed.", subject(&self.run.trace.setup, who));
            self.chosen.retain(|(it, _)| series.iter().all(|(at, _)| *it != Subject::Fault(*at)));
            self.chosen.push((Subject::Fault(*last), Cause::new(sentence, last + 1, None)));
        }
    }

    /// Says that processes were blocked until a restart or a healed network, if the run then ends correctly.
    fn add_unblocking(&mut self) {
        let Run { trace, verdict, reactions } = self.run;
        let unblocked = outcome::unblocked(trace).filter(|_| verdict.violated().is_none());
        let Some((who, ticks, step)) = unblocked else { return };
        let (repair, until, line) = match (fault(trace, step), self.run.at(step)) {
            (Some(Fault::Heal), _) => (Subject::Fault(step), "the network healed".into(), None),
            (Some(Fault::Recover(_)), Some(index)) => {
                let (it, predicate) = (&reactions[index], self.predicate(index));
                let name = trace.setup.display_name(it.process);
                (Subject::Reaction(index), format!("{name} {predicate}"), it.line(trace))
            }
            _ => return,
        };
        self.chosen.retain(|(it, _)| *it != repair);
        if self.has_room() {
            let (were, who) = (agree(who, "was", "were"), subject(&trace.setup, who));
            let s = if ticks == 1 { "" } else { "s" };
            let sentence = format!("{who} {were} blocked for {ticks} tick{s}, until {until}.");
            self.chosen.push((repair, Cause::new(sentence, step + 1, line)));
        }
    }

    fn add_reactions(&mut self, suspects: &Suspects, comparison: Option<Cause>) {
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
            && let Some([input, actions]) = statement::halves(trace, reaction, self.senders(index))
        {
            let (name, step) = (trace.setup.display_name(reaction.process), reaction.step + 1);
            let first = Cause::new(format!("{name} {input}."), step, reaction.handler);
            let second = Cause::new(
                format!("{name} then {actions}{}.", self.wait(index)),
                reaction.main_step() + 1,
                line,
            );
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
        let is_known = |(subject, _): &(Subject, Cause)| match *subject {
            Subject::Reaction(it) => {
                it == index || (handler.is_some() && reactions[it].handler == handler)
            }
            Subject::Fault(_) | Subject::Other => false,
        };
        if !self.has_room() || self.chosen.iter().any(is_known) {
            return;
        }
        let cause = self.describe(index);
        if self.chosen.iter().all(|(_, known)| known.sentence != cause.sentence) {
            self.chosen.push((Subject::Reaction(index), cause));
        }
    }

    /// Describes a reaction, together with the equal ones of other processes in the same beat.
    fn describe(&self, index: usize) -> Cause {
        let Run { trace, reactions, .. } = self.run;
        let (reaction, predicate) = (&reactions[index], self.predicate(index));
        if let Some(conflict) = Conflict::of(trace, reaction) {
            return Cause::new(conflict.sentence(trace, reaction), reaction.main_step() + 1, None);
        }
        if let Some((sentence, step)) = saga::together(self.run, reaction) {
            return Cause::new(sentence, step + 1, reaction.line(trace));
        }
        // A quorum counts as one, even if its members answer at different times.
        let is_quorum = consensus::confirms(trace, reaction);
        let (mut who, mut step) = (ProcessSet::one(reaction.process), reaction.main_step());
        let beat =
            self.beats.iter().map(Beat::steps).find(|it| it.contains(&step)).unwrap_or_default();
        // The other predicates read the same for one process and for several.
        let is_cut_short = self.crashes.iter().any(|(_, it)| it.interrupted() == Some(index));
        if !reaction.is_restart() && !is_cut_short && !predicate.contains("was interrupted") {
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
        let wait = if who.len() == 1 { self.wait(index) } else { "" };
        let sentence = format!("{} {predicate}{wait}.", subject(&trace.setup, who));
        Cause::new(sentence, step + 1, reaction.line(trace))
    }

    /// Returns a clause for the last reaction of a program's process that waits forever because it has no timer.
    fn wait(&self, index: usize) -> &'static str {
        let Run { trace, reactions, .. } = self.run;
        let id = reactions[index].process;
        let is_last = reactions[index + 1..].iter().all(|it| it.process != id);
        if !is_last || !trace.setup.has_source() || !self.run.waiting().contains(id) {
            return "";
        }
        let end = &trace.snapshot(trace.len()).processes[id.index()];
        if end.up && end.timers.is_empty() { "; it has no timer running" } else { "" }
    }

    fn predicate(&self, index: usize) -> String {
        statement::predicate(self.run.trace, &self.run.reactions[index], self.senders(index))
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
        let trace = self.run.trace;
        for (step, crash) in &self.crashes {
            let position = |wanted| self.chosen.iter().position(|(subject, _)| *subject == wanted);
            let placed = crash.interrupted().and_then(|it| position(Subject::Reaction(it)));
            if let Some((before, at)) = placed.zip(position(Subject::Fault(*step))) {
                self.chosen[before].1.line = crash.last_line();
                self.chosen[at].1 = crash.statement(true);
            }
        }
        self.chosen
            .sort_by_key(|(subject, cause)| (cause.step, matches!(subject, Subject::Fault(_))));
        let harmful = self.crashes.iter().filter(|(_, it)| it.loses_record());
        let mut wanted = harmful
            .map(|(step, _)| Subject::Fault(*step))
            .chain(suspects.decisive.iter().map(|it| Subject::Reaction(*it)));
        let focus = wanted.find_map(|wanted| self.chosen.iter().position(|(it, _)| *it == wanted));
        let mut statements: Vec<_> =
            self.chosen.into_iter().map(|(_, it)| it).chain(self.closing).collect();
        if statements.is_empty() {
            statements.push(Cause::new(narrate::end(trace), trace.len(), None));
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
