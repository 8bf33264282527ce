//! The state of a run at one step, computed lazily and shared between panels.

use std::{
    cell::{OnceCell, RefCell},
    ops::Range,
    rc::Rc,
};

use coordinator_engine::{
    analysis::{
        consequences::Consequence,
        costs::MeasuredCosts,
        narrate,
        saga_progress::{self, SagaProgress},
        verdict::Verdict,
    },
    event::{Event, MessageId},
    simulate::{Repair, repairs},
    snapshot::{ProcessView, Snapshot},
    trace::{Fate, MessageView, TallyKind},
};
use coordinator_explain::story::Beat;
use coordinator_protocols::protocol::{Convention, Level, Phase, ProcessId, ProcessSet};

use super::{markers::MarkerKind, run::Run};

/// A run after `cursor` steps. Share it through an `Rc`, so that all panels reuse its cached
/// results.
#[derive(Debug)]
pub struct AtCursor {
    /// The run.
    pub(crate) run: Rc<Run>,
    /// The number of steps shown.
    pub(crate) cursor: u32,
    /// Every process, message and link.
    pub(crate) snapshot: Snapshot,
    /// The state of each group, if the processes are replicas.
    groups: Option<Snapshot>,
    sentence: OnceCell<String>,
    verdict: OnceCell<Verdict>,
    consequences: OnceCell<Vec<Consequence>>,
    sagas: OnceCell<Vec<SagaProgress>>,
    repairs: OnceCell<Vec<Repair>>,
    /// The costs in the most recently requested convention.
    costs: RefCell<Option<(Convention, Rc<MeasuredCosts>)>>,
}

/// Compares the run and the cursor, which determine the other fields.
impl PartialEq for AtCursor {
    fn eq(&self, other: &Self) -> bool {
        self.cursor == other.cursor && self.run == other.run
    }
}

impl Eq for AtCursor {}

impl AtCursor {
    /// Computes the state of `run` after `cursor` steps.
    pub fn new(run: &Rc<Run>, cursor: u32) -> Self {
        Self {
            run: run.clone(),
            cursor,
            snapshot: run.trace.snapshot(cursor),
            groups: run.trace.setup.is_replicated().then(|| run.trace.of_groups().snapshot(cursor)),
            sentence: OnceCell::new(),
            verdict: OnceCell::new(),
            consequences: OnceCell::new(),
            sagas: OnceCell::new(),
            repairs: OnceCell::new(),
            costs: RefCell::default(),
        }
    }

    /// Returns the state of a process. For a first replica, it is that of its whole group.
    pub(crate) fn group_view(&self, id: ProcessId) -> &ProcessView {
        &self.groups.as_ref().unwrap_or(&self.snapshot).processes[id.index()]
    }

    /// Returns the current beat.
    pub(crate) fn beat(&self) -> Option<&Beat> {
        self.run.beat_at(self.cursor)
    }

    /// Returns the steps that the picture shows, counted from 0: those since the previous stop, or
    /// only the last one if the cursor is between two stops.
    pub(crate) fn frame(&self) -> Range<u32> {
        let timeline = &self.run.timeline;
        if timeline.is_stop(self.cursor) {
            timeline.previous_frame(self.cursor)..self.cursor
        } else {
            self.cursor.saturating_sub(1)..self.cursor
        }
    }

    /// Returns the messages in flight and those that have just ended, oldest first. A loss keeps the
    /// delivered messages of its broadcast, which would otherwise seem not to have been sent.
    pub(crate) fn shown(&self) -> impl Iterator<Item = (MessageId, &MessageView)> {
        let previous = self.run.timeline.previous_frame(self.cursor);
        let all = (0..).map(MessageId).zip(&self.run.trace.messages);
        let sent = all.take_while(|(_, message)| message.sent_in < self.cursor);

        let messages = sent.clone().map(|(_, message)| message);
        let lost: Vec<_> = messages
            .filter(|it| matches!(self.fate_of(it), Fate::Lost(..)) && self.shows(it, previous))
            .collect();
        sent.filter(move |(_, message)| {
            let is_delivered = matches!(self.fate_of(message), Fate::Received(_));
            self.shows(message, previous)
                || (is_delivered && lost.iter().any(|it| self.is_sent_with(message, it)))
        })
    }

    /// Returns whether two messages belong to one broadcast.
    fn is_sent_with(&self, one: &MessageView, other: &MessageView) -> bool {
        let sent_at = |message: &MessageView| self.run.trace.at(message.sent_in + 1);
        (one.from, &one.name, sent_at(one)) == (other.from, &other.name, sent_at(other))
            && one.to != other.to
    }

    /// Returns the lost messages that are no longer [shown](Self::shown), but whose receivers still
    /// wait for them. A later message from the same sender takes the place of a lost one.
    pub(crate) fn missed(&self) -> impl Iterator<Item = (MessageId, &MessageView)> {
        let previous = self.run.timeline.previous_frame(self.cursor);
        let all = &self.run.trace.messages;
        let sent = &all[..all.partition_point(|message| message.sent_in < self.cursor)];

        (0..).map(MessageId).zip(sent).filter(move |(id, message)| {
            let mut later = sent[id.index() + 1..].iter();
            self.is_missed(message)
                && !self.shows(message, previous)
                && !later.any(|other| (other.from, other.to) == (message.from, message.to))
        })
    }

    /// Returns the messages lost so far, except those that `other` also loses on the same link.
    pub(crate) fn losses_unlike(&self, other: &Run) -> Vec<MessageId> {
        let is_unlike = |own: &MessageView| {
            !other.trace.messages.iter().any(|theirs| {
                (theirs.from, theirs.to, &theirs.name) == (own.from, own.to, &own.name)
                    && matches!(theirs.fate, Fate::Lost(..))
            })
        };

        let all = (0..).map(MessageId).zip(&self.run.trace.messages);
        let lost = all.filter(|(_, message)| matches!(self.fate_of(message), Fate::Lost(..)));
        lost.filter(|(_, message)| !message.local && is_unlike(message)).map(|(id, _)| id).collect()
    }

    /// Returns whether a message was lost during a wait for its sender that still goes on.
    fn is_missed(&self, message: &MessageView) -> bool {
        let Fate::Lost(step, _) = self.fate_of(message) else { return false };
        let trace = &self.run.trace;
        let leaders = trace.setup.leaders();

        // An acceptor has no timer, so the first leader waits on its behalf.
        let is_relayed = message.vote.is_some() && trace.setup.acceptors().contains(message.to);
        let (waiter, awaited) = match leaders.into_iter().next() {
            Some(leader) if is_relayed => (leader, message.to),
            _ => (message.to, message.from),
        };

        let then = trace.waiting(waiter, step);
        let now = trace.waiting(waiter, self.cursor);
        // A participant that asks for the decision does not send the reply that it owes.
        let is_inquiry = message.phase == Phase::Recovery
            && leaders.contains(waiter)
            && now.tally.is_some_and(|tally| tally.kind != TallyKind::Replies);

        now.awaits.contains(awaited)
            && (is_relayed || then.awaits.contains(awaited))
            && then.timer.map(|timer| timer.kind) == now.timer.map(|timer| timer.kind)
            && message.copy == 0
            && !is_inquiry
    }

    /// Returns the kind of timer that fired at a process in the last step, if any.
    pub(crate) fn fired_timer(&self, id: ProcessId) -> Option<u8> {
        self.run.trace.events_of(self.cursor.checked_sub(1)?).iter().find_map(|event| match event {
            Event::TimedOut { process, timer } if *process == id => Some(timer.kind),
            _ => None,
        })
    }

    /// Returns the fate that a sent message has met so far.
    pub(crate) fn fate_of(&self, message: &MessageView) -> Fate {
        let has_ended = message.fate.step().is_some_and(|step| step < self.cursor);
        if has_ended { message.fate } else { Fate::InFlight }
    }

    /// Returns whether the picture shows a message that has been sent. `previous` is the last frame
    /// before the cursor.
    fn shows(&self, message: &MessageView, previous: u32) -> bool {
        let Run { trace, timeline, .. } = &*self.run;
        match self.fate_of(message) {
            Fate::InFlight => true,
            Fate::Received(step) => {
                // A stop omits the messages that were seen to arrive. The last one keeps them, so
                // that they can be broken.
                let is_known = message.sent_in < previous
                    && timeline.is_stop(self.cursor)
                    && self.cursor < self.run.end();
                step >= previous
                    && !is_known
                    && message.phase != Phase::Receipt
                    && !shows_result(&self.run, self.cursor)
            }
            Fate::Lost(step, _) => {
                let beat_start = self.beat().map_or(0, |beat| beat.first_step - 1);
                step >= previous.min(beat_start) || trace.at(step + 1) == trace.at(self.cursor)
            }
        }
    }

    /// Describes the last step before the cursor.
    pub(crate) fn sentence(&self) -> &str {
        self.sentence.get_or_init(|| match self.cursor.checked_sub(1) {
            None => "Nothing has happened yet.".into(),
            Some(step) => narrate::step(&self.run.trace, step),
        })
    }

    /// Returns the ruling on each property at the cursor.
    pub(crate) fn verdict(&self) -> &Verdict {
        self.verdict.get_or_init(|| Verdict::at(&self.run.trace, self.cursor))
    }

    /// Returns the verdict if a property has been violated, without computing it otherwise.
    pub(crate) fn failed_verdict(&self) -> Option<&Verdict> {
        let first = self.run.markers.iter().find(|marker| marker.kind == MarkerKind::Violated)?;
        if self.cursor <= first.step {
            return None;
        }

        let judge = self.run.judge?;
        Some(self.verdict.get_or_init(|| (judge.verdict)(&self.run.trace, self.cursor)))
    }

    /// Returns the effects of the violations so far, such as a double charge.
    pub(crate) fn consequences(&self) -> &[Consequence] {
        let Some((verdict, judge)) = self.failed_verdict().zip(self.run.judge) else { return &[] };
        self.consequences
            .get_or_init(|| (judge.consequences)(&self.run.trace, self.cursor, verdict))
    }

    /// Returns the progress of each saga, if the run has any.
    pub(crate) fn sagas(&self) -> &[SagaProgress] {
        self.sagas.get_or_init(|| saga_progress::at(&self.run.trace, self.cursor))
    }

    /// Returns the costs up to the cursor.
    pub(crate) fn costs(&self, convention: Convention) -> Rc<MeasuredCosts> {
        let mut known = self.costs.borrow_mut();
        match &*known {
            Some((counted, costs)) if *counted == convention => costs.clone(),
            _ => {
                let costs = MeasuredCosts::of(&self.run.trace, self.cursor, convention);
                known.insert((convention, Rc::new(costs))).1.clone()
            }
        }
    }

    /// Returns the repairs that would unblock the blocked processes.
    pub(crate) fn repairs(&self) -> &[Repair] {
        self.repairs.get_or_init(|| repairs(&self.run.trace, self.cursor))
    }

    /// Returns the blocked processes.
    pub(crate) fn blocked(&self) -> ProcessSet {
        self.run.trace.blocked_at(self.cursor)
    }

    /// Returns whether messages can pass between two processes in both directions.
    pub(crate) fn are_linked(&self, a: ProcessId, b: ProcessId) -> bool {
        self.run.trace.setup.share_host(a, b)
            || (self.snapshot.connected(a, b) && self.snapshot.connected(b, a))
    }
}

/// Returns whether a cursor is the last frame of a store, of acceptors or of replicas. That frame is about their
/// data, so it omits the delivered messages.
fn shows_result(run: &Run, cursor: u32) -> bool {
    let setup = &run.trace.setup;
    cursor == run.end()
        && (Level::of(setup).is_some() || !setup.acceptors().is_empty() || setup.is_replicated())
}
