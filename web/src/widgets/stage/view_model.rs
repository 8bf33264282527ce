//! The content of the network view as plain data, so that unchanged parts are not rendered again.

mod ghosts;
mod votes;

use std::{borrow::Cow, rc::Rc};

use coordinator_core::{
    analysis::consequences::Consequence,
    event::{Event, MessageId, Planned},
    num::bounded,
    protocol::{Decision, OutcomeStatus, ProcessId, ProcessSet},
    scenario::MessageRef,
    snapshot::{FlightView, Rival, Snapshot},
    trace::MessageView,
};

use super::{layout_flights::apart, travel::Journey};
use crate::run::{
    diagram::{
        Point, Rect,
        free_space::FreeSpace,
        links::{Pair, Severed, Way, flight_way, reach},
        nodes::{Density, StageLayout},
    },
    model::run::Run,
    store::Selection,
};

/// The input from which the network view is built.
pub(super) struct StageInput<'a> {
    pub(super) run: &'a Rc<Run>,
    pub(super) cursor: u32,
    pub(super) snapshot: &'a Snapshot,
    pub(super) layout: &'a StageLayout,
    pub(super) consequences: &'a [Consequence],
    pub(super) selection: Selection,
    /// The view's only tab stop.
    pub(super) tab_stop: Selection,
    /// Whether reduced motion is requested.
    pub(super) reduced: bool,
    /// Whether playback is running.
    pub(super) playing: bool,
}

/// The content of the network view.
pub(super) struct StageModel {
    pub(super) nodes: Vec<NodeModel>,
    pub(super) flights: Vec<FlightModel>,
    pub(super) ghosts: Vec<GhostModel>,
}

/// A process.
#[derive(Clone, Debug, PartialEq)]
#[expect(clippy::struct_excessive_bools, reason = "a picture of independent facts")]
pub(super) struct NodeModel {
    pub(super) id: ProcessId,
    pub(super) name: Rc<str>,
    /// The display name, if the process has one and the card has room for it.
    pub(super) title: Option<Rc<str>>,
    /// The effect of a violation on this process, such as "charged twice".
    pub(super) consequence: Option<String>,
    /// The votes that an acceptor has accepted, shown in place of its state.
    pub(super) votes: Option<String>,
    pub(super) role: &'static str,
    pub(super) card: Rect,
    pub(super) density: Density,
    pub(super) up: bool,
    pub(super) state: Cow<'static, str>,
    pub(super) outcome_status: OutcomeStatus,
    pub(super) locks: bool,
    pub(super) blocked: bool,
    /// The record that the process is forcing to disk.
    pub(super) writing: Option<Cow<'static, str>>,
    pub(super) working: bool,
    /// The number of pending effects.
    pub(super) pending: usize,
    pub(super) rival: Rival,
    /// The latest log records, as `(text, forced, stable)`.
    pub(super) log: Vec<(String, bool, bool)>,
    /// The number of older records.
    pub(super) older: usize,
    pub(super) news: Option<News>,
    pub(super) selected: bool,
    pub(super) tab_stop: bool,
}

/// The effect of the last step on a process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum News {
    Crashed,
    Recovered,
    TimedOut,
    Wrote,
}

/// A link.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct LinkModel {
    pub(super) key: String,
    pub(super) pair: Pair,
    pub(super) way: Way,
    /// The control point of the curve, if another process is in the way.
    pub(super) around: Option<Point>,
    pub(super) severed: Severed,
    pub(super) names: (Rc<str>, Rc<str>),
    /// The label of a cut link and its box, if there is room.
    pub(super) label: Option<(String, Rect)>,
    pub(super) selected: bool,
    pub(super) tab_stop: bool,
}

/// A message in flight.
#[derive(Clone, Debug, PartialEq)]
#[expect(clippy::struct_excessive_bools, reason = "a picture of independent facts")]
pub(super) struct FlightModel {
    pub(super) key: String,
    pub(super) id: MessageId,
    pub(super) name: Cow<'static, str>,
    pub(super) label: String,
    pub(super) phase: &'static str,
    /// Whether only a single letter fits.
    pub(super) dot: bool,
    pub(super) way: Way,
    /// The display times at which the flight starts and ends.
    pub(super) times: (u32, u32),
    /// The position when not animated.
    pub(super) still: Point,
    pub(super) copy: bool,
    pub(super) again: bool,
    pub(super) delayed: bool,
    pub(super) reduced: bool,
    pub(super) selected: bool,
    pub(super) tab_stop: bool,
}

/// A message that has just been lost.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct GhostModel {
    pub(super) key: String,
    pub(super) name: Cow<'static, str>,
    pub(super) why: String,
    pub(super) at: Point,
    pub(super) fading: bool,
    /// Whether there is room for the reason only.
    pub(super) short: bool,
}

/// The display time for which a lost message remains visible.
const GHOST_MS: u32 = 1_100;
/// The maximum number of recently lost messages shown. More would overlap.
const MOST_GHOSTS: usize = 12;
/// The maximum number of records on a card, and their maximum combined length.
const RECORDS: usize = 2;
const RECORD_LETTERS: usize = 16;
/// The maximum number of labelled messages at each of the two highest densities.
const DENSE_WORDS: usize = 14;
const MICRO_WORDS: usize = 6;

impl StageModel {
    pub(super) fn of(input: &StageInput<'_>, links: &[LinkModel]) -> Self {
        let blocked = input.run.trace.blocked_at(input.cursor);
        let ids = input.run.trace.setup.ids();
        let mut nodes: Vec<_> = ids.map(|id| input.node(id, blocked)).collect();
        input.tell_news(&mut nodes);
        let flights = input.snapshot.flights.iter().filter_map(|it| input.flight(it));
        let mut space = FreeSpace::new(input.layout);
        for (_, spot) in links.iter().filter_map(|it| it.label.as_ref()) {
            space.take(*spot);
        }
        let (mut flights, ghosts) = (flights.collect::<Vec<_>>(), input.ghosts(&mut space));
        if !input.playing {
            apart(&mut flights, &mut space);
        }
        Self { nodes, flights, ghosts }
    }
}

impl StageInput<'_> {
    fn name(&self, id: ProcessId) -> Rc<str> {
        self.run.trace.setup.display_name(id).into()
    }

    fn node(&self, id: ProcessId, blocked: ProcessSet) -> NodeModel {
        let view = &self.snapshot.processes[id.index()];
        let writing = match view.plan.front() {
            Some(Planned::Write { name, forced: true }) => Some(name.clone()),
            _ => None,
        };
        let latest = view.log.iter().rev().take(RECORDS);
        let letters = latest.scan(0, |letters, record| {
            *letters += record.name.chars().count();
            Some(*letters)
        });
        // The newest record is always shown, on two lines if necessary.
        let shown = letters.enumerate().take_while(|(nth, it)| *nth == 0 || *it <= RECORD_LETTERS);
        let older = view.log.len() - shown.count();
        let log = view.log[older..].iter().filter(|_| self.layout.density == Density::Full);
        let setup = &self.run.trace.setup;
        let has_title =
            self.layout.density != Density::Micro && setup.display_name(id) != setup.name(id);
        let consequence = self.consequences.iter().find(|it| it.process == id);
        NodeModel {
            id,
            name: setup.name(id).into(),
            title: has_title.then(|| self.name(id)),
            consequence: consequence.map(|it| it.text.clone()),
            votes: self.votes(id),
            role: self.run.trace.setup.processes[id.index()].role.name(),
            card: self.layout.card(id),
            density: self.layout.density,
            up: view.up,
            state: view.status.state.clone(),
            outcome_status: view.status.outcome_status,
            locks: view.status.locks,
            blocked: blocked.contains(id),
            writing,
            working: !view.work.is_empty(),
            pending: view.plan.len(),
            rival: view.rival,
            log: log
                .map(|it| (setup.record_label(&it.name).into_owned(), it.forced, it.stable))
                .collect(),
            older,
            news: None,
            selected: self.selection == Selection::Process(id),
            tab_stop: self.tab_stop == Selection::Process(id),
        }
    }

    /// Marks the processes that the last step affected.
    fn tell_news(&self, nodes: &mut [NodeModel]) {
        let Some(step) = self.cursor.checked_sub(1) else {
            return;
        };
        for event in self.run.trace.events_of(step) {
            let news = match event {
                Event::Crashed { .. } => News::Crashed,
                Event::Recovered { .. } => News::Recovered,
                Event::TimedOut { .. } => News::TimedOut,
                Event::Wrote { .. } => News::Wrote,
                _ => continue,
            };
            let node = event.process().and_then(|id| nodes.get_mut(id.index()));
            if let Some(node) = node {
                node.news = Some(news);
            }
        }
    }

    pub(super) fn link(&self, pair: Pair) -> LinkModel {
        let target = Selection::Link(pair.0, pair.1);
        let way = Way::between(self.layout.card(pair.0), self.layout.card(pair.1));
        // With many processes, curving links around the cards would only add clutter.
        let few = self.layout.density == Density::Full;
        let mut others =
            self.run.trace.setup.ids().filter(|id| few && *id != pair.0 && *id != pair.1);
        let around = others.find_map(|id| way.around(self.layout.card(id)));
        let picked = |other: Selection| match other {
            Selection::Link(a, b) => Pair::of(a, b) == pair,
            Selection::None | Selection::Process(_) | Selection::Message(_) => false,
        };
        LinkModel {
            key: format!("{}-{}", pair.0.0, pair.1.0),
            pair,
            way,
            around,
            severed: if self.run.trace.setup.share_host(pair.0, pair.1) {
                Severed::No
            } else {
                Severed::of(self.snapshot, pair)
            },
            names: (self.name(pair.0), self.name(pair.1)),
            label: None,
            selected: picked(self.selection),
            tab_stop: self.tab_stop == target,
        }
    }

    fn flight(&self, flight: &FlightView) -> Option<FlightModel> {
        let message = self.run.trace.messages.get(flight.id.index())?;
        let target = Selection::Message(flight.id);
        let timeline = &self.run.timeline;
        let whole = flight_way(self.layout, message.from, message.to, message.copy > 0);
        let begins = whole.from.towards(whole.to, self.copied_at(message));
        let end = message.fate.step().unwrap_or_else(|| self.run.end());
        let leaves = timeline.at_ms(message.sent_in + 1);
        let delayed = self.is_delayed(flight.id, message);
        let setup = &self.run.trace.setup;
        let way = Way { from: begins, to: whole.from.towards(whole.to, reach(message.fate)) };
        let times = (leaves, timeline.at_ms(end + 1).max(leaves + 1));
        Some(FlightModel {
            key: key(message),
            id: flight.id,
            name: message.name.clone(),
            label: format!(
                "Message {} from {} to {}, in flight{}{}{}",
                message.name,
                setup.display_name(message.from),
                setup.display_name(message.to),
                if message.copy > 0 { ", a copy" } else { "" },
                if delayed { ", delayed" } else { "" },
                if message.again { ", sent again" } else { "" },
            ),
            phase: message.phase.name(),
            dot: self.crowded(),
            way,
            times,
            still: if self.reduced || self.playing {
                way.middle()
            } else {
                Journey { way, times }.at(timeline.at_ms(self.cursor))
            },
            copy: message.copy > 0,
            again: message.again,
            delayed,
            reduced: self.reduced,
            selected: self.selection == target,
            tab_stop: self.tab_stop == target,
        })
    }

    /// Returns the original's progress, in percent, when a duplicate was made, or 0 for other messages.
    fn copied_at(&self, message: &MessageView) -> i32 {
        if message.copy == 0 {
            return 0;
        }
        let trace = &self.run.trace;
        let original = trace.message(MessageRef { copy: 0, ..message.named() });
        let Some(original) = original.and_then(|id| trace.messages.get(id.index())) else {
            return 0;
        };
        let timeline = &self.run.timeline;
        let end = original.fate.step().unwrap_or_else(|| self.run.end());
        let leaves = timeline.at_ms(original.sent_in + 1);
        let whole = timeline.at_ms(end + 1).saturating_sub(leaves).max(1);
        let part = timeline.at_ms(message.sent_in + 1).saturating_sub(leaves).min(whole);
        let reached = u64::from(part) * 100 / u64::from(whole);
        bounded::<i32>(reached) * reach(original.fate) / 100
    }

    /// Returns whether the labels of the messages in flight would overlap.
    fn crowded(&self) -> bool {
        match self.layout.density {
            Density::Full | Density::Compact => false,
            Density::Dense => self.snapshot.flights.len() > DENSE_WORDS,
            Density::Micro => self.snapshot.flights.len() > MICRO_WORDS,
        }
    }

    /// Returns whether a message in flight was delayed on purpose.
    fn is_delayed(&self, id: MessageId, message: &MessageView) -> bool {
        if self.run.scenario().is_undisturbed() {
            return false;
        }
        let trace = &self.run.trace;
        let sent_by = trace.events_until(message.sent_in).len();
        let delays = |event: &Event| matches!(event, Event::Delayed { message } if *message == id);
        trace.events_until(self.cursor)[sent_by..].iter().any(delays)
    }
}

/// Returns a key that identifies the message across runs.
fn key(message: &MessageView) -> String {
    format!("{}-{}-{}-{}", message.from.0, message.to.0, message.nth, message.copy)
}

impl NodeModel {
    /// Returns the CSS class.
    pub(super) const fn outcome_class(&self) -> &'static str {
        match self.outcome_status {
            OutcomeStatus::Undecided => "is-undecided",
            OutcomeStatus::InDoubt => "is-in-doubt",
            OutcomeStatus::Decided(Decision::Commit) => "is-commit",
            OutcomeStatus::Decided(Decision::Abort) => "is-abort",
            OutcomeStatus::NotInvolved => "is-released",
        }
    }
}
