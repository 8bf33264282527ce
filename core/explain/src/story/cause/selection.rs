//! Selects the statements of a cause, in order of importance.

mod reactions;
mod recoveries;

use alloc::{vec, vec::Vec};

use coordinator_engine::{
    fault::Fault,
    simulate::{SourceLines, forced_timeouts},
};
use coordinator_protocols::protocol::{Level, ProcessSet};

use super::{
    Chain, Link, MAX_STATEMENTS, Placed, Subject,
    deviation::Deviation,
    faults::{Blame, Faults, MAX_TOLD},
    remarks,
    suspects::{Run, Suspects},
    waits::{self, Hindrance},
};
use crate::story::{
    beats::Beat,
    facts::{
        faults::{fault, fault_steps},
        reaction::Reaction,
        saga,
        source_mark::SourceMark,
    },
    statement::{
        Statement, blocked::Standstill, comparison::Comparison, consensus, crash::Crash,
        disturbance::OtherFaults, predicate,
    },
};

/// The number of statements that is enough to explain a correct run.
const ENOUGH: usize = 3;
/// The maximum number of reactions of one rank to consider, since a long run repeats itself.
const MAX_SUSPECTS: usize = 100;

/// The statements of a cause, in order.
pub(super) struct Selected<'a> {
    pub(super) statements: Vec<Placed<'a>>,
    pub(super) crash_marks: Vec<SourceMark>,
    /// The index of the statement to show first.
    pub(super) focus: usize,
}

/// The importance of a reaction that is offered for a statement.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Relevance {
    Needed,
    /// In a run with a violation, it is left out if another statement already names its handler.
    Background,
}

/// The statements chosen so far.
pub(super) struct Selection<'a> {
    run: Run<'a>,
    beats: &'a [Beat],
    deviation: Option<Deviation<'a>>,
    chosen: Vec<(Subject, Placed<'a>)>,
    /// The statements that follow the chronological ones.
    closing: Vec<Placed<'a>>,
    /// The steps of the faults that have a statement.
    told: Vec<u32>,
    /// The reactions that [`Self::add_own_decisions`] has told.
    decisions: Vec<usize>,
    crashes: Vec<(u32, Crash<'a>)>,
    hindrances: Vec<Hindrance<'a>>,
}

impl<'a> Selection<'a> {
    pub(super) fn new(
        run: Run<'a>,
        beats: &'a [Beat],
        deviation: Option<Deviation<'a>>,
        standstill: Option<Standstill>,
    ) -> Self {
        let wait = standstill
            .map(|why| Placed::new(Statement::Standstill(why), run.trace.len() - 1, None));
        Self {
            run,
            beats,
            deviation,
            chosen: vec![],
            closing: wait.into_iter().collect(),
            told: vec![],
            decisions: vec![],
            crashes: vec![],
            hindrances: vec![],
        }
    }

    /// Returns the number of optional statements that still fit.
    fn room(&self) -> usize {
        let others =
            self.chosen.iter().filter(|(subject, _)| !matches!(subject, Subject::Fault(_)));
        MAX_STATEMENTS.saturating_sub(others.count() + self.told.len().min(1) + self.closing.len())
    }

    fn is_wrong(&self) -> bool {
        self.run.verdict.violated().is_some()
    }

    fn add_faults(&mut self, steps: &[u32], lines: &SourceLines) {
        let steps = &steps[..steps.len().min(MAX_TOLD.saturating_sub(self.told.len()))];
        let Faults { statements, crashes } =
            Faults::of(self.run, steps, lines, core::mem::take(&mut self.chosen));
        self.told.extend(steps);
        self.chosen = statements;
        self.crashes.extend(crashes);
    }

    /// Says which participants of a blocked run voted YES, unless one statement says so of them all.
    pub(super) fn add_open_votes(&mut self) {
        let run = self.run;
        let votes = run.reactions.iter().filter(|reaction| run.is_open_vote(reaction));
        let who_voted: ProcessSet = votes.clone().map(|vote| vote.process).collect();

        let is_vote = |subject: &Subject| match *subject {
            Subject::Reaction(index) => run.is_open_vote(&run.reactions[index]),
            Subject::Fault(_) | Subject::Other => false,
        };
        let is_told = self.chosen.iter().any(|(subject, placed)| match placed.statement {
            Statement::Reacted { who, .. } => is_vote(subject) && who_voted.without(who).is_empty(),
            Statement::Consensus(consensus::Fact::Voted(who)) => who_voted.without(who).is_empty(),
            _ => false,
        });

        let step = votes.map(Reaction::main_step).max();
        if let Some(step) = step
            && !is_told
        {
            // The votes of a program stay, because they mark its lines.
            self.chosen.retain(|(subject, placed)| !is_vote(subject) || placed.line.is_some());
            self.tell(Link::State(step, Statement::Voted(who_voted)));
        }
    }

    /// Tells the early timeouts among the inputs that the outcome needs.
    pub(super) fn add_early_timeouts(&mut self, inputs: &[usize]) {
        let reactions = self.run.reactions;
        for index in inputs.iter().filter(|index| reactions[**index].is_timeout()).take(MAX_TOLD) {
            self.tell(Link::Reaction(*index));
        }
    }

    /// Tells the faults behind the timeouts and waits that have a statement, except `bystanders`.
    pub(super) fn add_hindrances(&mut self, lines: &SourceLines, bystanders: &[u32]) {
        self.hindrances = waits::hindrances(self.run, &self.chosen, &self.told);
        let hinders = |step: &u32| self.hindrances.iter().any(|found| found.step == *step);
        let untold = fault_steps(self.run.trace).filter(|step| !self.told.contains(step));
        let steps: Vec<u32> =
            untold.filter(hinders).filter(|step| !bystanders.contains(step)).collect();
        self.add_faults(&steps, lines);
    }

    /// Adds the line that names the faults without a statement. Early timeouts are inputs instead.
    pub(super) fn add_other_faults(&mut self, necessary: &[u32]) {
        let trace = self.run.trace;
        let is_input = |step| matches!(fault(trace, step), Some(Fault::Fire { .. }));
        let mut steps: Vec<u32> = fault_steps(trace).collect();
        steps.retain(|step| !self.told.contains(step) && !is_input(*step));
        if steps.is_empty() {
            return;
        }

        let comparison = self.closing.last().and_then(|placed| match &placed.statement {
            Statement::Compared(comparison) => Some(comparison),
            _ => None,
        });
        // A replay forces the same timeouts without their causes, so it clears no earlier fault.
        let is_untested = forced_timeouts(trace).last().is_some_and(|it| steps[0] < it.step);
        // If no fault mattered, singling some out would suggest that the others did.
        let are_needless = !comparison.is_some_and(Comparison::is_same)
            && !is_untested
            && !steps.iter().any(|step| necessary.contains(step));

        let place = self.closing.len() - usize::from(comparison.is_some());
        let others = Statement::OtherFaults(OtherFaults { steps, are_needless });
        self.closing.insert(place, Placed::new(others, trace.len() - 1, None));
    }

    /// Says that the run goes just as wrong without its mistake.
    pub(super) fn add_right_rules(&mut self) {
        let last = self.closing.last().map(|placed| &placed.statement);
        let place = self.closing.len() - usize::from(matches!(last, Some(Statement::Compared(_))));
        let step = self.run.trace.len() - 1;
        self.closing.insert(place, Placed::new(Statement::SameUnderRightRules, step, None));
    }

    /// Adds a family's own account. `inputs` are the restarts and early timeouts that the outcome
    /// needs.
    pub(super) fn add_chain(
        &mut self,
        Chain { essential, optional }: Chain<'a>,
        blame: Blame<'_>,
        inputs: &[usize],
        comparison: Option<Placed<'a>>,
    ) {
        let trace = self.run.trace;
        // In a correct run, the comparison matters most. Otherwise the mistake does.
        let (early, late) = if self.is_wrong() { (None, comparison) } else { (comparison, None) };

        // The chain of a saga or a store names the work that failed.
        let names_work = saga::is_built_in(trace) || Level::of(&trace.setup).is_some();
        let is_told =
            |step: &u32| names_work && matches!(fault(trace, *step), Some(Fault::Fail { .. }));
        let (told, faults): (Vec<_>, Vec<_>) = blame.necessary.iter().copied().partition(is_told);
        self.add_faults(&faults, blame.lines);
        self.told.extend(told);

        self.add_own_decisions();
        for link in essential {
            self.tell(link);
        }
        self.closing.extend(early);
        self.add_unblocking();

        // The chain of a saga has its own retries and restarts.
        if !saga::is_built_in(trace) {
            self.add_recoveries(blame);
            self.add_all(inputs, Relevance::Needed);
        }

        for link in optional {
            if self.chosen.len() < ENOUGH {
                self.add_link(link);
            }
        }

        if self.chosen.len() < MAX_STATEMENTS {
            self.closing.extend(late);
        }
    }

    /// Adds an optional link, if there is room.
    fn add_link(&mut self, link: Link<'a>) {
        if self.room() > 0 {
            self.tell(link);
        }
    }

    /// Adds a link, unless it says nothing new.
    pub(super) fn tell(&mut self, link: Link<'a>) {
        match link {
            Link::Reaction(index) if self.decisions.contains(&index) => {}
            Link::Reaction(index) if self.position(Subject::Reaction(index)).is_some() => {}
            Link::Reaction(index) if is_empty_start(&self.run.reactions[index]) => {}
            Link::Reaction(index) if self.may_be_queued(index) => {}
            Link::Reaction(index) => self.push(index, self.describe(index)),
            Link::Fact(index, step, statement) => {
                self.push(index, Placed::new(statement, step, None));
            }
            Link::State(step, statement) => {
                self.chosen.push((Subject::Other, Placed::new(statement, step, None)));
            }
        }
    }

    /// Returns whether a reaction does nothing yet with a request, which a saga's busy service queues.
    /// A mistake that omits an effect is still told.
    fn may_be_queued(&self, index: usize) -> bool {
        let is_mistaken =
            self.deviation.is_some_and(|wrong| wrong.reaction == index && wrong.omitted.is_some());
        saga::is_built_in(self.run.trace) && self.run.reactions[index].is_idle() && !is_mistaken
    }

    fn position(&self, wanted: Subject) -> Option<usize> {
        self.chosen.iter().position(|(subject, _)| *subject == wanted)
    }

    pub(super) fn add_reactions(
        &mut self,
        suspects: &Suspects,
        blame: Blame<'_>,
        comparison: Option<Placed<'a>>,
    ) {
        let Suspects { decisive, restarts, near, far, .. } = suspects;
        let is_wrong = self.is_wrong();
        let (early, late) = if is_wrong { (None, comparison) } else { (comparison, None) };

        // A correct run is decided by its leader, and by the process that aborted first, if that is
        // another.
        let mut first = decisive[..decisive.len().min(if is_wrong { 1 } else { 2 })].to_vec();
        first.extend(self.deviation.map(|wrong| wrong.reaction));
        first.extend(self.run.irregular());
        if is_wrong && let Some(last) = decisive.first() {
            first.extend(self.run.reversal(*last));
        }

        self.add_faults(blame.necessary, blame.lines);
        self.add_own_decisions();
        self.add_all(&first, Relevance::Needed);
        if let Some(wrong) = self.deviation {
            self.tell(Link::Reaction(wrong.reaction));
        }

        self.closing.extend(early);
        self.add_unblocking();

        let is_fine = !is_wrong && self.run.waiting().is_empty();
        let count = self.chosen.len();
        self.add_recoveries(blame);
        let has_recovered = self.chosen.len() > count;

        self.add_all(restarts, Relevance::Needed);
        let interrupted: Vec<_> =
            self.crashes.iter().filter_map(|(_, crash)| crash.interrupted()).collect();
        self.add_all(&interrupted, Relevance::Needed);
        self.add_all(decisive, Relevance::Needed);
        // A built-in protocol's routine says nothing about its faults.
        if is_fine && self.run.trace.setup.is_built_in() && !self.told.is_empty() {
            return;
        }
        if !has_recovered {
            self.add_all(near, Relevance::Background);
        }

        if is_fine {
            let count = self.chosen.len();
            self.add_all(far, Relevance::Background);
            return self.chosen.truncate(count.max(ENOUGH));
        }

        self.add_misleading_answer();
        for index in decisive.iter().chain(near).filter(|index| !interrupted.contains(index)) {
            self.split(*index);
        }
        if self.chosen.len() < MAX_STATEMENTS {
            self.closing.extend(late);
        }

        for index in far.iter().take(MAX_SUSPECTS) {
            if self.chosen.len() < 2 || (is_wrong && self.run.reactions[*index].handler.is_some()) {
                self.add(*index, Relevance::Background);
            }
        }
    }

    /// Gives the effects of a chosen reaction their own statement, if there is room and they have
    /// another line.
    fn split(&mut self, index: usize) {
        let (trace, reaction) = (self.run.trace, &self.run.reactions[index]);
        let line = reaction.helper_line(trace);
        let is_new = line.is_some() && self.chosen.iter().all(|(_, placed)| placed.line != line);
        if !is_new || self.room() == 0 {
            return;
        }

        if let Some(position) = self.position(Subject::Reaction(index))
            && let Some(input) = predicate::input(trace, reaction, self.senders(index))
            && let actions = predicate::actions(trace, reaction)
            && !actions.is_empty()
        {
            let (who, has_no_timer) = (reaction.process, self.has_no_timer(index));
            let second = Statement::Continued { who, actions, has_no_timer };
            self.chosen[position].1 =
                Placed::new(Statement::Took { who, input }, reaction.step, reaction.handler);
            self.chosen.push((Subject::Other, Placed::new(second, reaction.main_step(), line)));
        }
    }

    fn add_all(&mut self, indices: &[usize], relevance: Relevance) {
        for index in indices.iter().take(MAX_SUSPECTS) {
            self.add(*index, relevance);
        }
    }

    /// Adds a reaction if there is room and it says something new.
    fn add(&mut self, index: usize, relevance: Relevance) {
        let reactions = self.run.reactions;
        let handler = reactions[index].handler;
        let has_handler = |(subject, _): &(Subject, Placed<'_>)| match *subject {
            Subject::Reaction(other) => reactions[other].handler == handler,
            Subject::Fault(_) | Subject::Other => false,
        };

        let must_be_new =
            relevance == Relevance::Background && self.is_wrong() && handler.is_some();
        if !must_be_new || !self.chosen.iter().any(has_handler) {
            self.add_link(Link::Reaction(index));
        }
    }

    fn push(&mut self, index: usize, mut placed: Placed<'a>) {
        if let Some(Deviation { reaction, omitted: Some(omitted), is_replaced: false }) =
            self.deviation
            && reaction == index
            && let Statement::Reacted { who, predicate, .. } = &placed.statement
        {
            placed.statement = Statement::Deviated(*who, predicate.clone(), omitted);
        }

        if !self.chosen.iter().any(|(_, known)| known.statement.covers(&placed.statement)) {
            self.chosen.push((Subject::Reaction(index), placed));
        }
    }

    /// Keeps a recovery from repeating a restart or a timeout that has its own statement.
    fn shorten_recoveries(&mut self) {
        let told: Vec<Subject> = self.chosen.iter().map(|(subject, _)| *subject).collect();
        for (_, placed) in &mut self.chosen {
            if let Statement::Recovered(recovery) = &mut placed.statement {
                recovery.start.take_if(|(index, _)| told.contains(&Subject::Reaction(*index)));
            }
        }
    }

    pub(super) fn finish(mut self, suspects: &Suspects) -> Selected<'a> {
        let trace = self.run.trace;
        self.shorten_recoveries();

        for (step, crash) in &self.crashes {
            let placed =
                crash.interrupted().and_then(|index| self.position(Subject::Reaction(index)));
            if let Some((before, at)) = placed.zip(self.position(Subject::Fault(*step))) {
                self.chosen[before].1.line = crash.last_line();
                self.chosen[at].1.statement = Statement::Crashed(crash.statement_without_moment());
            }
        }

        self.chosen.sort_by_key(|(subject, placed)| match subject {
            Subject::Reaction(_) => (placed.step, 0),
            Subject::Fault(_) => (placed.step, 1),
            Subject::Other => (placed.step, 2),
        });

        let harmful = self.crashes.iter().filter(|(_, crash)| crash.loses_record());
        let mistaken = self.deviation.map(|wrong| wrong.reaction).or_else(|| self.run.forgetting());
        let decisive = mistaken.iter().chain(&suspects.decisive);
        let mut wanted = harmful
            .map(|(step, _)| Subject::Fault(*step))
            .chain(decisive.map(|index| Subject::Reaction(*index)));
        let focus = wanted.find_map(|wanted| self.position(wanted));
        let focus = self.chosen.iter().position(|(_, placed)| placed.is_harmful()).or(focus);

        remarks::add(self.run, &self.hindrances, &mut self.chosen);
        let all = self.chosen.into_iter().map(|(_, placed)| placed).chain(self.closing);
        let mut statements: Vec<_> = all.collect();
        if statements.is_empty() {
            statements.push(Placed::new(Statement::Ended, trace.len() - 1, None));
        }

        let crash_marks = self.crashes.iter().flat_map(|(_, crash)| crash.marks()).collect();
        Selected { statements, crash_marks, focus: focus.unwrap_or(0) }
    }
}

/// Returns whether a process crashed before its start had any effect or state to tell.
fn is_empty_start(reaction: &Reaction<'_>) -> bool {
    !reaction.is_restart() && reaction.shows_no_state() && reaction.effects().next().is_none()
}
