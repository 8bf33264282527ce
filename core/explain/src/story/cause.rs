//! Selects the faults and reactions that explain the outcome of a run.
//!
//! A cause consists of the events that decided the outcome, and the faults that they depend on. The
//! built-in sagas and stores, Paxos Commit and three-phase commit give those events as a [`Chain`]
//! in their own terms, and other protocols as ranked reactions. In a correct run that needs none of
//! its faults, the remaining places show how it survived them. The statements are in the order of the run.
//!
//! The essential links of a chain, the decisions that processes take by themselves, the votes of
//! blocked processes and up to [`faults::MAX_TOLD`] needed faults are always told, as are the
//! first use of a mistaken rule that mattered, and a timeout that is too short. If the outcome needs
//! no fault, so are the faults behind a told timeout or wait. One closing line names the other faults,
//! except early timeouts. A run that violates a property under the right rules too says so, and does not blame its mistake.

mod consensus;
mod counterfactual;
pub(super) mod design;
mod deviation;
mod faults;
mod ignored_abort;
mod irregular;
mod recovery;
mod remarks;
mod replicated;
mod saga;
mod selection;
mod short_timeout;
mod store;
mod suspects;
#[cfg(test)]
mod tests;
mod three_phase;
mod told_faults;
pub(super) mod unseen;
mod waits;

use alloc::{string::String, vec::Vec};

use coordinator_engine::{analysis::verdict::Verdict, simulate::SourceLines, trace::Trace};
use serde::Serialize;

use super::{
    beats::Beat,
    facts::{
        faults::{fault_steps, is_repair},
        reaction::Reaction,
        source_mark::{SourceMark, SourceMarkKind},
    },
    outcome::{Ending, are_open_ones_lost, store::Store, violating_step},
    replay::{Replayer, variation::Variation, violates_again},
    statement::{Statement, blocked::Standstill, comparison::Comparison},
};
use counterfactual::{Replays, outages, timer_order};
use deviation::Deviation;
use faults::Blame;
use selection::{Selected, Selection};
use suspects::Run;
use told_faults::ToldFaults;

/// The number of statements at which optional ones are left out. All faults together count as one.
const MAX_STATEMENTS: usize = 5;

/// One statement about the cause of an outcome.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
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
    #[serde(skip)]
    is_harmful: bool,
    #[serde(skip)]
    is_about_right_rules: bool,
}

impl Cause {
    const fn new(sentence: String, step: u32, line: Option<u32>, is_harmful: bool) -> Self {
        Self {
            sentence,
            step,
            line,
            is_counterfactual: false,
            is_harmful,
            is_about_right_rules: false,
        }
    }

    /// Returns whether the statement describes a replay without the faults, rather than an event of the run. Such a
    /// statement is always the last one.
    pub const fn is_counterfactual(&self) -> bool {
        self.is_counterfactual
    }

    /// Returns whether the statement describes what turns the earlier ones into an anomaly, or a fault in a design's run.
    pub const fn is_harmful(&self) -> bool {
        self.is_harmful
    }

    /// Returns whether the statement says that the run goes just as wrong without its mistaken rule.
    pub const fn is_about_right_rules(&self) -> bool {
        self.is_about_right_rules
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

/// The statements that a protocol family offers about a run. Each list has the most telling link first.
#[derive(Default)]
pub(super) struct Chain<'a> {
    pub(super) essential: Vec<Link<'a>>,
    /// The links that only complete a short account.
    pub(super) optional: Vec<Link<'a>>,
}

#[derive(Clone)]
pub(super) enum Link<'a> {
    /// The reaction with this index, in the usual words.
    Reaction(usize),
    /// A statement about the reaction with this index, and the index of the step that shows it.
    Fact(usize, u32, Statement<'a>),
    /// A statement about how things stood after the step with this index.
    State(u32, Statement<'a>),
}

/// A statement with the index of its step, and its source line.
struct Placed<'a> {
    statement: Statement<'a>,
    step: u32,
    line: Option<u32>,
}

impl<'a> Placed<'a> {
    const fn new(statement: Statement<'a>, step: u32, line: Option<u32>) -> Self {
        Self { statement, step, line }
    }

    const fn is_harmful(&self) -> bool {
        matches!(self.statement, Statement::Store(fact) if fact.is_harmful)
    }

    fn cause(&self, trace: &Trace) -> Cause {
        let is_counterfactual = matches!(self.statement, Statement::Compared(_));
        let sentence = self.statement.sentence(trace);
        let cause = Cause::new(sentence, self.step + 1, self.line, self.is_harmful());
        let is_about_right_rules = self.statement == Statement::SameUnderRightRules;
        Cause { is_counterfactual, is_about_right_rules, ..cause }
    }
}

/// The subject of a statement.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Subject {
    Fault(u32),
    Reaction(usize),
    Other,
}

pub(super) fn of(
    trace: &Trace,
    verdict: &Verdict,
    beats: &[Beat],
    store: Option<&Store<'_>>,
) -> Account {
    if trace.is_empty() {
        return Account::default();
    }
    if trace.setup.is_replicated() {
        return replicated::account(trace, verdict);
    }

    let mark = |cause: &Cause| {
        let text = cause.sentence.clone();
        Some(SourceMark { line: cause.line?, step: cause.step, kind: SourceMarkKind::Cause, text })
    };
    select(trace, verdict, beats, store, |Selected { statements, crash_marks, focus }| {
        let statements: Vec<_> = statements.iter().map(|placed| placed.cause(trace)).collect();
        let marks = statements.iter().filter_map(mark).chain(crash_marks).collect();
        Account { statements, marks, focus: Some(focus) }
    })
}

/// Selects the statements, and lends them to `read`, since they refer to replays.
fn select<T>(
    trace: &Trace,
    verdict: &Verdict,
    beats: &[Beat],
    store: Option<&Store<'_>>,
    read: impl FnOnce(Selected<'_>) -> T,
) -> T {
    let lines = SourceLines::of(trace);
    let reactions = reactions(trace, verdict, &lines);
    let run = Run { trace, verdict, reactions: &reactions };
    let is_wrong = verdict.violated().is_some();

    let harmful: Vec<u32> = fault_steps(trace).collect();
    let repairs = (0..trace.len()).filter(|step| is_repair(trace, *step));
    let all: Vec<u32> = harmful.iter().copied().chain(repairs).collect();
    let mut replayer = Replayer::of(trace);
    let Replays { necessary, calm, never_finishes, minimal } =
        Replays::of(run, &all, &mut replayer);

    let fixed = if is_wrong || never_finishes { Variation::without_mistakes(trace) } else { None };
    let mut suspects = run.suspects(calm.as_ref());
    let fails_anyway = fixed.as_ref().is_some_and(|fixed| violates_again(verdict, &fixed.trace));
    let deviation = fixed
        .as_ref()
        .filter(|_| !fails_anyway)
        .and_then(|fixed| Deviation::of(run, &fixed.trace, &suspects, &necessary));

    // A correct saga that needs none of its faults tells them all.
    let tells_all = !is_wrong && told_faults::needs_none(trace, &necessary);
    let chain = chain(run, store, deviation, if tells_all { None } else { minimal.as_ref() });
    let standstill = Standstill::of(trace, verdict, &mut replayer);
    let told = ToldFaults::of(run, store, &necessary, chain.as_ref(), standstill.as_ref());

    let compared = calm.as_ref().and_then(|calm| Comparison::of(trace, verdict, calm, &harmful));
    let comparison = compared.zip(told.needed.iter().chain(&told.survived).chain(&all).next());
    let comparison =
        comparison.map(|(compared, step)| Placed::new(Statement::Compared(compared), *step, None));

    let (faults, inputs) = told.faults_and_inputs(run);
    let blame = Blame { necessary: &faults, survived: &told.survived, lines: &lines };
    let mut selection = Selection::new(run, beats, deviation, standstill);
    if let Some(chain) = chain {
        selection.add_chain(chain, blame, &inputs, comparison);
    } else {
        suspects.restarts.retain(|index| !told.follows_bystander(trace, &reactions[*index]));
        suspects.restarts.extend(&inputs);
        selection.add_reactions(&suspects, blame, comparison);
    }
    selection.add_early_timeouts(&inputs);
    let undisturbed = if all.is_empty() { Some(trace) } else { calm.as_ref() };
    for link in
        timing(run, undisturbed, store, &mut replayer).into_iter().chain(ignored_abort::of(run))
    {
        selection.tell(link);
    }
    selection.add_open_votes();
    selection.add_hindrances(&lines, &told.bystanders);

    // A replay that moves a crash does not show that the run at hand could do without a fault.
    let is_moved = |outage| !outages(trace).any(|own| own == outage);
    let has_moved = minimal.iter().flat_map(outages).any(is_moved);
    selection.add_other_faults(if has_moved { &all } else { &necessary });
    if fails_anyway {
        selection.add_right_rules();
    }
    read(selection.finish(&suspects))
}

/// Returns the statements about a short timeout, and about an order of timeouts that a violation
/// needs. `calm` is the run without faults.
fn timing<'a>(
    run: Run<'a>,
    calm: Option<&Trace>,
    store: Option<&Store<'_>>,
    replayer: &mut Replayer<'_>,
) -> Vec<Link<'a>> {
    // A store's clients also wait for locks, and its script orders them.
    if store.is_some() {
        return Vec::new();
    }

    let mut links: Vec<_> =
        calm.and_then(|calm| short_timeout::of(run, calm)).into_iter().collect();
    if run.verdict.violated().is_some()
        && let Some((step, who)) = timer_order(run, replayer)
    {
        links.push(Link::State(step, Statement::TimerOrder(who)));
    }
    links
}

/// Returns the reactions of a run. If a built-in protocol's process announces its decision before
/// the violation and reaches it afterwards, its reaction ends at the violation.
fn reactions<'a>(trace: &'a Trace, verdict: &Verdict, lines: &SourceLines) -> Vec<Reaction<'a>> {
    let mut all = Reaction::all(trace, lines);
    let Some((end, _)) = violating_step(trace, verdict) else { return all };

    for reaction in all.iter_mut().filter(|_| trace.setup.is_built_in()) {
        let has_sent = reaction.sent(trace).any(|message| message.sent_in < end);
        if has_sent && reaction.decision.is_some() && reaction.main_step() > end {
            reaction.events.retain(|(step, _)| *step <= end);
            reaction.decision = None;
        }
    }
    all
}

/// Returns the account that the run's protocol family gives in its own terms, if it has one.
fn chain<'a>(
    run @ Run { trace, verdict, .. }: Run<'a>,
    store: Option<&'a Store<'a>>,
    deviation: Option<Deviation<'a>>,
    minimal: Option<&Trace>,
) -> Option<Chain<'a>> {
    // A run that is stuck, or whose commit goes wrong, is better explained by its messages.
    let has_ended = Ending::of(trace, verdict).is_settled() || are_open_ones_lost(trace, verdict);
    let store = store.filter(|store| store.harm.is_some() || has_ended);
    saga::chain(run, deviation, minimal)
        .or_else(|| store.map(|store| store.chain(deviation)))
        .or_else(|| consensus::chain(run))
        .or_else(|| three_phase::chain(run, deviation))
}
