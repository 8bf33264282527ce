//! The recorded events of a run and their causal order.

use alloc::{borrow::Cow, boxed::Box, vec::Vec};
use core::ops::Range;

use coordinator_protocols::{
    num::bounded,
    protocol::{Citation, Phase, ProcessId, ProcessSet, Setup, WorkOutcome},
};

use crate::{
    event::{Event, Loss, MessageId},
    fault::ActionError,
    scenario::{Link, MessageRef, Scenario},
    snapshot::Snapshot,
};

mod cuts;
mod design;
mod digest;
mod groups;
mod message_names;
mod occurrences;
mod waiting;

pub use cuts::Cut;
pub use design::{DesignRun, RuleStatus};
pub(crate) use design::{Judged, Moment};
use digest::Fnv;
pub use occurrences::{after, counts};
pub use waiting::{Countdown, Waiting};

pub use coordinator_protocols::protocol::tally::{Tally, TallyKind};

/// Simulated time. Ticks have no physical unit; only their order and ratios matter.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Tick(pub u32);

/// Everything that happened in a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Trace {
    /// The scenario that was simulated.
    pub scenario: Scenario,
    /// The processes of the run.
    pub setup: Setup,
    /// The steps, in order. Cursor `s` is the position after `s` steps.
    pub steps: Vec<Step>,
    /// The events of all steps, in order.
    pub events: Vec<Event>,
    /// Every message that was ever in flight, indexed by [`MessageId`].
    pub messages: Vec<MessageView>,
    /// The blocked processes over time. Each entry applies from its cursor until the next entry.
    pub blocked: Vec<(u32, ProcessSet)>,
    /// The cursor up to which blocking was analysed. With very many interventions, a full analysis
    /// would take too long.
    pub blocked_until: u32,
    /// The reason why the run ended.
    pub end: End,
    /// The interventions that did not take effect, by their index in the scenario.
    pub refused: Vec<Refused>,
    /// A superset of the events that could follow the last step without a fault or a repair; `None`
    /// if it is not known.
    pub(crate) outlook: Option<Vec<Event>>,
    /// The step count at which the run was first extended beyond `patience_ticks`.
    pub(crate) prolonged_at: Option<u32>,
    /// The waits of each process. Each entry applies from its cursor until the next entry.
    waits: Vec<Vec<(u32, Waiting)>>,
    /// The time at which each message of a built-in protocol was due when it was sent.
    pub(crate) dues: Vec<Tick>,
    /// The clauses that a built-in protocol has applied, in order, each with the step of its input.
    pub citations: Vec<(u32, ProcessId, Citation)>,
    /// The indices of the events that are [asides](crate::world::Observer::see_aside), ascending.
    pub(crate) asides: Vec<usize>,
    design: Option<design::Hidden>,
    groups: Option<Box<Self>>,
    initial: Snapshot,
    keyframes: Vec<Snapshot>,
}

/// One transition, caused by the scheduler or by an intervention.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Step {
    /// The time of the step.
    pub at: Tick,
    /// The index of the intervention that caused the step, if any.
    pub intervention: Option<u16>,
    /// The direct causal predecessors, in ascending order: the previous step at each process
    /// involved, and the step that sent the message involved.
    pub causes: Vec<u32>,
    /// The Lab source line that the step executed. For a step that handles an input, this is the
    /// first line executed. `None` for a built-in protocol.
    pub line: Option<u32>,
    /// Whether a timer fired while no message, work or effect was pending.
    pub is_idle_timeout: bool,
    first_event: u32,
}

/// A message and its history.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct MessageView {
    /// The sender.
    pub from: ProcessId,
    /// The receiver.
    pub to: ProcessId,
    /// The position among the messages from sender to receiver, counted from 1. A duplicate shares
    /// it with the original.
    pub nth: u16,
    /// The number of the duplicate, or 0 for the original.
    pub copy: u16,
    /// The name given by the protocol.
    pub name: Cow<'static, str>,
    /// The protocol phase of the message.
    pub phase: Phase,
    /// The vote that the message casts, if any.
    pub vote: Option<WorkOutcome>,
    /// Whether both processes run on one machine.
    pub local: bool,
    /// Whether the message is a retransmission.
    pub again: bool,
    /// The step that put the message in flight.
    pub sent_in: u32,
    /// The final state of the message.
    pub fate: Fate,
}

/// The final state of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Fate {
    /// Still in flight when the run ended.
    InFlight,
    /// Delivered in this step.
    Received(u32),
    /// Lost in this step.
    Lost(u32, Loss),
}

impl Fate {
    /// Returns the step in which the message was delivered or lost, if any.
    pub const fn step(self) -> Option<u32> {
        match self {
            Self::InFlight => None,
            Self::Received(step) | Self::Lost(step, _) => Some(step),
        }
    }
}

/// The reason why a run ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum End {
    /// No events remain to be executed, or a design has broken an `always` rule.
    Quiet,
    /// Only repeats remain that change nothing: retries for `patience_ticks`, or a design's last steps.
    Patience,
    /// Retries, or the timers and messages of a Lab program, lead back to the same states forever.
    Endless,
    /// The run reached the step limit, a process's log or pending work grew beyond 4,096 entries,
    /// or a recording lacks a reply.
    StepLimit,
}

impl End {
    /// Returns whether the run was stopped because it only repeats itself.
    pub const fn is_repetitive(self) -> bool {
        matches!(self, Self::Patience | Self::Endless)
    }
}

/// An intervention that did not take effect.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Refused {
    /// The index among the scenario's interventions.
    pub intervention: u16,
    /// The step before which the intervention was due, or `None` if its trigger never fired.
    pub step: Option<u32>,
    /// The reason why the intervention had no effect.
    pub why: ActionError,
}

/// The number of steps between stored snapshots, which bounds the replay needed to reach a cursor.
const KEYFRAME_STEPS: usize = 256;

impl Trace {
    /// Creates an empty trace.
    pub(crate) fn new(scenario: Scenario, setup: Setup, initial: Snapshot) -> Self {
        Self {
            waits: setup.ids().map(|_| Vec::new()).collect(),
            scenario,
            setup,
            steps: Vec::new(),
            events: Vec::new(),
            messages: Vec::new(),
            blocked: Vec::new(),
            blocked_until: 0,
            end: End::Quiet,
            refused: Vec::new(),
            outlook: None,
            prolonged_at: None,
            dues: Vec::new(),
            citations: Vec::new(),
            asides: Vec::new(),
            design: None,
            groups: None,
            keyframes: Vec::new(),
            initial,
        }
    }

    /// Names the processes after an online shop (Checkout, Inventory, Payment, Shipping), unless
    /// they have their own names. This changes [`Setup::display_name`], and so the descriptions of
    /// the run, but not its events.
    ///
    /// ```
    /// use coordinator_engine::{analysis::narrate, scenario, simulate::simulate};
    ///
    /// let trace = simulate(&scenario::first_run()).with_shop_names();
    /// assert_eq!(narrate::step(&trace, 1), "Checkout sends VOTE-REQ to Inventory.");
    /// ```
    #[must_use]
    pub const fn with_shop_names(self) -> Self {
        self.with_names(true)
    }

    /// Uses the same display names as another run.
    #[must_use]
    pub const fn named_like(self, other: &Self) -> Self {
        self.with_names(other.setup.is_shop())
    }

    const fn with_names(mut self, is_shop: bool) -> Self {
        self.setup.set_shop(is_shop);
        if let Some(groups) = &mut self.groups {
            groups.setup.set_shop(is_shop);
        }
        self
    }

    /// Returns the number of steps.
    pub fn len(&self) -> u32 {
        bounded(self.steps.len())
    }

    /// Returns whether the trace has no steps.
    pub fn is_empty(&self) -> bool {
        self.steps.is_empty()
    }

    /// Returns the events of a step, or an empty slice if the step does not exist.
    pub fn events_of(&self, step: u32) -> &[Event] {
        self.events.get(self.event_range(step)).unwrap_or_default()
    }

    /// Returns the events of a step on which the course of the run and its digest depend.
    pub(crate) fn events_without_asides(&self, step: u32) -> impl Iterator<Item = &Event> {
        let places = self.event_range(step);
        places.filter(|place| self.asides.binary_search(place).is_err()).map(|it| &self.events[it])
    }

    /// Returns the events of the first `cursor` steps.
    pub fn events_until(&self, cursor: u32) -> &[Event] {
        let end = self
            .steps
            .get(cursor as usize)
            .map_or(self.events.len(), |step| step.first_event as usize);
        &self.events[..end]
    }

    /// Returns the time of the last step before a cursor.
    pub fn at(&self, cursor: u32) -> Tick {
        let last = (cursor as usize).min(self.steps.len());
        last.checked_sub(1).map_or(Tick(0), |step| self.steps[step].at)
    }

    /// Returns the world before the first step.
    pub const fn initial(&self) -> &Snapshot {
        &self.initial
    }

    /// Returns the world after the first `cursor` steps.
    pub fn snapshot(&self, cursor: u32) -> Snapshot {
        let cursor = cursor.min(self.len());
        let keyframe = cursor as usize / KEYFRAME_STEPS;
        let mut snapshot = match keyframe.checked_sub(1) {
            Some(stored) => self.keyframes[stored].clone(),
            None => self.initial.clone(),
        };

        let first = bounded(keyframe * KEYFRAME_STEPS);
        for step in first..cursor {
            self.events_of(step).iter().for_each(|event| snapshot.apply(event));
        }

        snapshot
    }

    /// Returns the processes that are blocked at a cursor.
    pub fn blocked_at(&self, cursor: u32) -> ProcessSet {
        let next = self.blocked.partition_point(|(step, _)| *step <= cursor);
        next.checked_sub(1).map_or(ProcessSet::EMPTY, |entry| self.blocked[entry].1)
    }

    /// Returns whether a message matches a reference.
    pub(crate) fn is_named(&self, message: MessageId, named: MessageRef) -> bool {
        let view = &self.messages[message.index()];
        let is_alike = (view.from, view.to, view.copy) == (named.from, named.to, named.copy)
            && named.label.is_none_or(|label| self.has_label(&view.name, label));
        is_alike && self.message(named) == Some(message)
    }

    /// Returns a hash of the run's events. Equal scenarios give equal digests on every platform.
    pub fn digest(&self) -> u32 {
        let mut hasher = Fnv::default();
        // Steps beyond `patience_ticks` are excluded, because the digests in published links do not
        // cover them.
        for (step, info) in (0..self.prolonged_at.unwrap_or(u32::MAX)).zip(&self.steps) {
            hasher.number(info.at.0);
            self.events_without_asides(step).for_each(|event| hasher.event(event));
        }
        hasher.finish()
    }

    /// Returns a notice for the reader if this is the run of `link`, but the link expects more of
    /// its endless retries. Releases up to 0.1.9 played them until the limit on steps.
    pub fn shortening_notice(&self, link: &Link) -> Option<&'static str> {
        if self.end != End::Endless {
            return None;
        }

        // The largest cursor means "the end", whatever the length of the run.
        let is_beyond = link.cursor.is_some_and(|step| step > self.len() && step != u32::MAX);
        (is_beyond || link.check.is_some_and(|check| check != self.digest())).then_some(
            "The retries of this run would repeat forever, so it stops after a few. The version of \
             Coordinator that created the link may have shown more of them.",
        )
    }

    fn event_range(&self, step: u32) -> Range<usize> {
        let step = step as usize;
        let first_of = |step: usize| {
            self.steps.get(step).map_or(self.events.len(), |step| step.first_event as usize)
        };
        first_of(step)..first_of(step + 1)
    }

    /// Notes that an intervention did not take effect.
    pub(crate) fn refuse(&mut self, refused: Refused) {
        let before = |other: &Refused| other.intervention <= refused.intervention;
        self.refused.insert(self.refused.partition_point(before), refused);
    }

    /// Opens a step; the events that are pushed from now on belong to it.
    pub(crate) fn open_step(&mut self, at: Tick, intervention: Option<u16>) {
        self.steps.push(Step {
            at,
            intervention,
            causes: Vec::new(),
            line: None,
            is_idle_timeout: false,
            first_event: bounded(self.events.len()),
        });
    }

    /// Closes the open step, recording its sent messages, the fates of other messages, and its
    /// causes. `last_of` is the last step at each process, and `line` is [`Step::line`].
    pub(crate) fn close_step(&mut self, last_of: &mut [Option<u32>], line: Option<u32>) {
        let step = self.len() - 1;
        let mut causes = Vec::new();
        for place in self.event_range(step) {
            let process = self.events[place].process();
            let before = process.and_then(|process| last_of[process.index()].replace(step));
            for cause in [before, self.update_messages(place, step)].into_iter().flatten() {
                if cause < step
                    && let Err(place) = causes.binary_search(&cause)
                {
                    causes.insert(place, cause);
                }
            }
        }

        let step = &mut self.steps[step as usize];
        step.causes = causes;
        step.line = line;
        self.store_keyframe_if_due();
    }

    /// Updates the message list from an event, and returns the step that sent the event's message.
    fn update_messages(&mut self, event: usize, step: u32) -> Option<u32> {
        match &mut self.events[event] {
            Event::Sent { message, from, to, name, phase, vote, again, local } => {
                let (from, to) = (*from, *to);
                debug_assert_eq!(message.index(), self.messages.len(), "ids count up");

                // A process that replies from its log cannot know whether it sent the reply before,
                // so check the trace.
                let same =
                    |other: &MessageView| (other.from, other.to, &other.name) == (from, to, &*name);
                *again = *again && self.messages.iter().rev().any(same);
                // The count saturates: after 65,535 messages between two processes, all later ones
                // share that number.
                let nth = originals(&self.messages, from, to).saturating_add(1);

                self.messages.push(MessageView {
                    from,
                    to,
                    nth,
                    copy: 0,
                    name: name.clone(),
                    phase: *phase,
                    vote: *vote,
                    local: *local,
                    again: *again,
                    sent_in: step,
                    fate: Fate::InFlight,
                });
                None
            }
            Event::Duplicated { message, .. } => {
                let original = self.messages[message.index()].clone();
                let sent_in = original.sent_in;
                let same = |other: &&MessageView| {
                    (other.from, other.to, other.nth) == (original.from, original.to, original.nth)
                };
                let copies = self.messages.iter().filter(same).count();
                let copy = bounded(copies);
                let fate = Fate::InFlight;
                self.messages.push(MessageView { copy, sent_in: step, fate, ..original });
                Some(sent_in)
            }
            Event::Received { message, .. } => {
                self.messages[message.index()].fate = Fate::Received(step);
                Some(self.messages[message.index()].sent_in)
            }
            Event::Lost { message, why } => {
                self.messages[message.index()].fate = Fate::Lost(step, *why);
                Some(self.messages[message.index()].sent_in)
            }
            Event::Delayed { message } => Some(self.messages[message.index()].sent_in),
            _ => None,
        }
    }

    fn store_keyframe_if_due(&mut self) {
        if !self.steps.len().is_multiple_of(KEYFRAME_STEPS) {
            return;
        }

        let mut snapshot = self.keyframes.last().unwrap_or(&self.initial).clone();
        let end = self.len();
        for step in end - bounded::<u32>(KEYFRAME_STEPS)..end {
            self.events_of(step).iter().for_each(|event| snapshot.apply(event));
        }
        self.keyframes.push(snapshot);
    }
}

impl MessageView {
    /// Returns the reference by which a scenario identifies the message.
    pub const fn named(&self) -> MessageRef {
        MessageRef { from: self.from, to: self.to, nth: self.nth, copy: self.copy, label: None }
    }

    /// Returns whether every convention leaves the message out of its count, because it is a receipt
    /// or stays within one machine.
    pub const fn is_uncounted(&self) -> bool {
        self.local || matches!(self.phase, Phase::Receipt)
    }
}

/// Returns the number of messages from one process to another, excluding duplicates.
fn originals(messages: &[MessageView], from: ProcessId, to: ProcessId) -> u16 {
    let sent =
        |message: &&MessageView| message.from == from && message.to == to && message.copy == 0;
    messages.iter().rev().find(sent).map_or(0, |message| message.nth)
}
