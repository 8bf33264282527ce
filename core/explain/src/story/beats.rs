//! Groups the steps of a run into beats.
//!
//! A beat is one round of messages: the work and log writes of the senders, the sends, and the
//! deliveries. The next beat begins when a receiver reacts, or when a timer fires. Each fault and
//! the violation have their own beat, and rounds that only repeat earlier messages or do
//! bookkeeping are merged into the previous beat. Votes that leave a coordinator waiting until a
//! timeout arrive in a beat of their own.

pub(super) mod act;
mod breach;
mod caption;
mod design;
pub(super) mod remains;
mod replicated;
mod store;

use alloc::{collections::BTreeSet, format, string::String, vec::Vec};
use core::ops::Range;

use coordinator_engine::{
    analysis::verdict::Verdict,
    event::Event,
    fault::FaultKind,
    simulate::early_stop,
    trace::{TallyKind, Trace},
};
use coordinator_protocols::protocol::{Phase, ProcessId, ProcessSet, Role};
use serde::Serialize;

use super::{
    facts::faults::fault,
    outcome::{self, design::DesignNarrator, store::Store},
    words::{MAX_WORDS, push_new, word_count},
};
use breach::Landmark;
pub(super) use caption::is_ignored_repeat;
use caption::{Caption, Title};

/// A range of steps that one caption describes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
pub struct Beat {
    /// The first step, counted from 1.
    pub first_step: u32,
    /// The last step, which is included.
    pub last_step: u32,
    /// A title of one to three words, such as `Vote`.
    pub title: String,
    /// A description of at most 25 words, except in a design. The last one of a run says what the data is left with.
    pub caption: String,
    #[serde(skip)]
    kind: BeatKind,
    #[serde(skip)]
    is_milestone: bool,
    #[serde(skip)]
    heading: Option<String>,
    #[serde(skip)]
    remark: Option<String>,
    /// The description of the last beat's own steps, and what the run leaves behind.
    #[serde(skip)]
    closing: Option<[String; 2]>,
    /// The first cursor at which everything in the description has happened.
    #[serde(skip)]
    complete_at: u32,
    /// The sentence about a violation, which follows the beat's first part and may be empty. It is `None` for a
    /// statement or a design, whose description cannot be divided.
    #[serde(skip)]
    verdict: Option<String>,
    /// The sentences of a replicated run's beat, each with the index of the step that makes it true.
    /// Keeping them spares the first load the code that words them.
    #[serde(skip)]
    parts: Option<Vec<(u32, String)>>,
}

/// The facts about the end of a run that its last beat states.
#[derive(Clone, Copy)]
struct Finale<'a> {
    /// The sentence about what the run leaves behind.
    remains: &'a str,
    /// Whether the last retries would go on forever.
    is_endless: bool,
}

/// The kind of a beat.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BeatKind {
    /// A round of the protocol's own work and messages.
    Round,
    /// One injected fault or repair.
    Fault(FaultKind),
    /// The step that violates a property, or the statement that causes an anomaly.
    Violation,
}

impl Beat {
    /// Returns the beats of a run. Unlike an [`Explanation`](super::Explanation), this needs at most one replay.
    pub fn all(trace: &Trace) -> Vec<Self> {
        if let Some(narrator) = DesignNarrator::of(trace, &[]) {
            return narrator.beats();
        }

        let verdict = Verdict::at(trace, trace.len());
        let is_early = early_stop(trace).is_some();
        Self::judged(trace, &verdict, Store::of(trace, &verdict).as_ref(), is_early)
    }

    /// Returns the beats of a run that has this verdict at its end. `is_early` says whether it stopped early.
    pub(super) fn judged(
        trace: &Trace,
        verdict: &Verdict,
        store: Option<&Store<'_>>,
        is_early: bool,
    ) -> Vec<Self> {
        // An anomaly marks a statement, rather than the step that completes the violation.
        let has_anomaly = store.is_some_and(|store| store.harm.is_some());
        let breach = if has_anomaly { None } else { Landmark::of_violation(trace, verdict) };

        let remains = if is_early && verdict.violated().is_none() {
            outcome::STOPPED_EARLY.into()
        } else {
            remains::sentence(trace.of_groups(), verdict, store)
        };
        let finale =
            Finale { remains: &remains, is_endless: trace.end.is_repetitive() && !is_early };

        match store {
            Some(store) => store::all(store, breach.as_ref(), finale),
            None if trace.setup.is_replicated() => replicated::all(trace, breach.as_ref(), finale),
            None => {
                let landmark = breach.or_else(|| Landmark::of_commit_point(trace));
                Self::told(trace, landmark.as_ref(), finale)
            }
        }
    }

    /// Returns the beats of a commit protocol's run that reaches its end without a violation. For such a run this equals
    /// [`Beat::all`], but it links less code into the first load of the page.
    pub fn of_correct_commit(trace: &Trace) -> Vec<Self> {
        let remains = remains::of_commit(trace, ProcessSet::EMPTY);
        Self::told(trace, None, Finale { remains: &remains, is_endless: trace.end.is_repetitive() })
    }

    fn told(trace: &Trace, breach: Option<&Landmark>, finale: Finale<'_>) -> Vec<Self> {
        let beat = |steps: Range<u32>| {
            let breach = breach.filter(|breach| breach.step == steps.start);
            Self::of(trace, steps, breach, finale)
        };
        ranges(trace, breach.map(|breach| breach.step)).into_iter().map(beat).collect()
    }

    fn of(trace: &Trace, steps: Range<u32>, breach: Option<&Landmark>, finale: Finale<'_>) -> Self {
        let Finale { remains, is_endless } = finale;
        let verdict = breach.map_or("", |breach| &breach.sentence);
        let fitted = |others: &str| {
            let room = MAX_WORDS.saturating_sub(word_count(verdict) + word_count(others));
            Caption::fitted(trace, steps.clone(), room)
        };

        let (caption, is_last) = (fitted(""), steps.end == trace.len());
        let title = match caption.title() {
            Some(_) if is_last && is_endless && only_retries(trace, steps.clone()) => {
                Title::RetryForever
            }
            Some(title) => title,
            None if trace.events.iter().any(|event| event.new_decision().is_some()) => {
                Title::Finish
            }
            None => Title::Silence,
        };

        let kind = match (breach, fault(trace, steps.start)) {
            (Some(landmark), _) => landmark.kind,
            (_, Some(fault)) => BeatKind::Fault(fault.kind()),
            _ => BeatKind::Round,
        };

        let own = within_limit(&[&caption.text(), verdict]);
        Self {
            first_step: steps.start + 1,
            last_step: steps.end,
            title: breach.map_or_else(|| title.text(trace), |breach| breach.title.clone()),
            caption: if is_last {
                closing_caption(fitted(remains), verdict, remains)
            } else {
                own.clone()
            },
            kind,
            is_milestone: is_last || breach.is_some() || title.is_milestone(),
            heading: caption.heading(),
            remark: None,
            closing: is_last.then(|| [own, remains.into()]),
            complete_at: steps.end,
            verdict: Some(verdict.into()),
            parts: None,
        }
    }

    /// Returns the first thing that happens as a headline without a full stop, such as `C crashes`.
    pub fn heading(&self) -> &str {
        self.heading.as_deref().unwrap_or(&self.title)
    }

    /// Returns a sentence to show below the caption, if the beat has its own. An empty one means that it needs none.
    pub fn remark(&self) -> Option<&str> {
        self.remark.as_deref()
    }

    /// Returns what the customer or the data is left with, if this is the last beat. Its caption ends with this.
    pub fn consequence(&self) -> Option<&str> {
        self.closing.as_ref().map(|[_, remains]| &**remains)
    }

    /// Describes the beat's own steps, without the [consequence](Self::consequence). This is empty if a run ends with
    /// mere bookkeeping.
    pub fn description(&self) -> &str {
        self.closing.as_ref().map_or(&self.caption, |[own, _]| own)
    }

    /// Describes only the beat's steps that are among `steps`, counted from 0. `trace` is the run of the beat.
    ///
    /// Returns an empty string if there is nothing to say yet, and the whole [description](Self::description) if
    /// `steps` covers the beat.
    pub fn description_of(&self, trace: &Trace, steps: Range<u32>) -> String {
        let own = self.steps();
        let steps = steps.start.max(own.start)..steps.end.min(own.end).min(trace.len());
        let completes = steps.start < self.complete_at && self.complete_at <= steps.end;
        if completes && (steps.start == own.start || self.verdict.is_none()) {
            return self.description().into();
        }
        if steps.is_empty() || trace.design_run().is_some() {
            return String::new();
        }

        let verdict =
            self.verdict.as_deref().filter(|_| steps.start == own.start).unwrap_or_default();
        if let Some(parts) = &self.parts {
            let mut told = Vec::new();
            for (_, part) in parts.iter().filter(|(step, _)| steps.contains(step)) {
                push_new(&mut told, part.as_str());
            }
            told.push(verdict);
            return within_limit(&told);
        }

        let room = MAX_WORDS.saturating_sub(word_count(verdict));
        within_limit(&[&Caption::so_far(trace, steps, room).text(), verdict])
    }

    /// Returns whether a step, counted from 0, delivers a late or repeated message that a description mentions.
    pub fn tells_arrival(trace: &Trace, step: u32) -> bool {
        !trace.setup.is_replicated() && caption::is_unusual_arrival(trace, step)
    }

    /// Returns whether an outline of the run should name this beat, as it does a fault, a vote or a decision.
    pub const fn is_milestone(&self) -> bool {
        self.is_milestone
    }

    /// Returns what the beat is about.
    pub const fn kind(&self) -> BeatKind {
        self.kind
    }

    /// Returns the indices of the steps in the trace.
    pub(super) const fn steps(&self) -> Range<u32> {
        self.first_step - 1..self.last_step
    }
}

/// Returns the caption of the last beat. If it is too long, the action is shortened, and then the verdict is left out,
/// because that refers to the action.
fn closing_caption(mut action: Caption<'_>, verdict: &str, remains: &str) -> String {
    let room = MAX_WORDS.saturating_sub(word_count(remains));
    if action.words() + word_count(verdict) > room {
        action.shorten();
    }
    let is_displaced = action.words() <= room && action.words() + word_count(verdict) > room;
    within_limit(&[&action.text(), if is_displaced { "" } else { verdict }, remains])
}

/// Joins the last of some sentences that fit into a caption. One that is too long by itself is cut off.
fn within_limit(parts: &[&str]) -> String {
    let mut parts: Vec<&str> = parts.iter().copied().filter(|part| !part.is_empty()).collect();
    while parts.len() > 1 && parts.iter().copied().map(word_count).sum::<usize>() > MAX_WORDS {
        parts.remove(0);
    }

    let whole = parts.join(" ");
    let words: Vec<_> = whole.split_whitespace().collect();
    if words.len() > MAX_WORDS { format!("{}…", words[..MAX_WORDS].join(" ")) } else { whole }
}

/// Returns the steps of each beat, given the step of the violation.
fn ranges(trace: &Trace, violation: Option<u32>) -> Vec<Range<u32>> {
    let is_alone = |step| violation == Some(step) || fault(trace, step).is_some();
    let mut beats = Vec::<Range<u32>>::new();
    for round in fold_retries(trace, rounds(trace, is_alone), is_alone) {
        let continues = |last: &Range<u32>| {
            if is_alone(round.start) || fault(trace, last.start).is_some() {
                return false;
            }
            // The last beat stays separate, so that the consequence does not displace a
            // description.
            let is_quiet = caption::is_quiet(trace, round.clone())
                && (round.end < trace.len() || caption::is_quiet(trace, last.clone()));
            is_quiet
                || (violation == Some(last.start) && is_one_reaction(trace, last.start..round.end))
        };
        match beats.last_mut() {
            Some(last) if continues(last) => last.end = round.end,
            Some(last) if !is_alone(round.start) => {
                let wait = start_of_wait(trace, last.clone())..last.end;
                last.end = wait.start;
                if !wait.is_empty() {
                    beats.push(wait);
                }
                beats.push(round);
            }
            _ => beats.push(round),
        }
    }
    beats
}

/// Returns the step from which a beat only delivers votes that are not enough to prevent a timeout,
/// or else the end of the beat.
fn start_of_wait(trace: &Trace, beat: Range<u32>) -> u32 {
    let [Event::TimedOut { process: leader, .. }, ..] = trace.events_of(beat.end) else {
        return beat.end;
    };
    let tally = trace.waiting(*leader, beat.end).tally;
    let lacks_votes = role(trace, *leader) == Role::Coordinator
        && tally.is_some_and(|tally| tally.kind == TallyKind::Votes);

    let is_arrival = |step| matches!(trace.events_of(step), [Event::Received { process, .. }, ..] if process == leader);
    match beat.clone().rfind(|step| !is_arrival(*step)) {
        // Votes that arrive together with a loss stay in its beat.
        Some(step) if lacks_votes && trace.at(step + 1) < trace.at(step + 2) => step + 1,
        _ => beat.end,
    }
}

fn only_retries(trace: &Trace, steps: Range<u32>) -> bool {
    let mut events = events(trace, steps);
    !events.clone().any(is_progress) && events.any(|event| matches!(event, Event::TimedOut { .. }))
}

/// Returns whether only one process acts in these steps, and begins nothing new.
fn is_one_reaction(trace: &Trace, steps: Range<u32>) -> bool {
    let is_new = |event: &Event| matches!(event, Event::TimedOut { .. } | Event::WorkBegan { .. });
    let actors =
        events(trace, steps.clone()).filter(|event| is_action(event)).filter_map(Event::process);
    actors.collect::<ProcessSet>().len() <= 1
        && !events(trace, steps.start + 1..steps.end).any(is_new)
}

fn rounds(trace: &Trace, is_alone: impl Fn(u32) -> bool) -> Vec<Range<u32>> {
    let (mut rounds, mut round) = (Vec::new(), Round::default());
    for step in 0..trace.len() {
        if step > round.start
            && (is_alone(step) || is_alone(step - 1) || round.ends_before(trace, step))
        {
            rounds.push(round.start..step);
            round = Round { start: step, ..Round::default() };
        }
        round.add(trace, step);
    }

    if !trace.is_empty() {
        rounds.push(round.start..trace.len());
    }
    rounds
}

#[derive(Default)]
struct Round {
    start: u32,
    /// The processes whose next action is a reaction to a message of this round.
    receivers: ProcessSet,
    has_timeout: bool,
    has_activity: bool,
    has_delivery: bool,
}

impl Round {
    fn ends_before(&self, trace: &Trace, step: u32) -> bool {
        trace.events_of(step).iter().any(|event| match event {
            // Timers that fire together belong to one round.
            Event::TimedOut { .. } => self.has_activity && (!self.has_timeout || self.has_delivery),
            _ => is_action(event) && event.process().is_some_and(|id| self.receivers.contains(id)),
        })
    }

    fn add(&mut self, trace: &Trace, step: u32) {
        for event in trace.events_of(step) {
            self.has_timeout |= matches!(event, Event::TimedOut { .. });
            self.has_delivery |= matches!(event, Event::Received { .. } | Event::Lost { .. });
            self.has_activity |= self.has_delivery || is_action(event);
            if let Event::Received { message, process } = event {
                let message = &trace.messages[message.index()];
                // A command of a saga or a transaction is described together with its reply.
                let is_command = matches!(message.phase, Phase::Forward | Phase::Compensation)
                    && matches!(
                        role(trace, message.from),
                        Role::Orchestrator | Role::Client | Role::Bus
                    );
                if message.sent_in >= self.start && !is_command && !message.local {
                    self.receivers.insert(*process);
                }
            }
        }
    }
}

fn role(trace: &Trace, id: ProcessId) -> Role {
    trace.setup.processes[id.index()].role
}

fn is_action(event: &Event) -> bool {
    matches!(event, Event::Sent { .. } | Event::WorkBegan { .. }) || is_progress(event)
}

fn is_progress(event: &Event) -> bool {
    matches!(event, Event::Wrote { .. }) || event.new_decision().is_some()
}

/// Joins each round that only repeats earlier messages to the round before it, if neither makes progress.
fn fold_retries(
    trace: &Trace,
    rounds: Vec<Range<u32>>,
    is_alone: impl Fn(u32) -> bool,
) -> Vec<Range<u32>> {
    let (mut folded, mut sent) = (Vec::<Range<u32>>::new(), BTreeSet::new());
    let mut is_waiting = false;
    for round in rounds {
        let mut is_idle = !is_alone(round.start);
        let mut is_repeat = true;
        let mut has_timeout = false;
        for event in events(trace, round.clone()) {
            is_idle &= !is_progress(event);
            has_timeout |= matches!(event, Event::TimedOut { .. });
            if let Event::Sent { from, to, name, .. } = event {
                is_repeat &= !sent.insert((*from, *to, name));
            }
        }

        match folded.last_mut() {
            Some(last) if is_waiting && is_idle && is_repeat => last.end = round.end,
            _ => {
                is_waiting = is_idle && (has_timeout || is_waiting);
                folded.push(round);
            }
        }
    }

    folded
}

fn events(trace: &Trace, steps: Range<u32>) -> impl Iterator<Item = &Event> + Clone {
    steps.flat_map(|step| trace.events_of(step))
}
