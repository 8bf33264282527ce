//! Lists the marks, messages and labels of a run, independently of their positions.

use alloc::{
    collections::{BTreeMap, BTreeSet},
    format,
    string::String,
    vec::Vec,
};
use core::ops::Range;

use coordinator_engine::{
    event::Event,
    trace::{Fate, MessageView, Trace},
};
use coordinator_protocols::protocol::{Decision, Work, WorkOutcome};

use super::{
    lanes::lane_of,
    results::{self, Tone},
    spacing::Detail,
    text::{MAX_LABEL, shortened, width},
};
use crate::{export::design, story::Beat};

/// The space on each side of the text in a box.
pub(super) const PADDING: i32 = 3;

/// An event that needs room on the time axis.
#[derive(Clone, Copy, Debug)]
pub(super) enum Item {
    /// The start of a message, with its group if it is the first message of that group.
    Send(usize, Option<usize>),
    /// The delivery or loss of a message.
    Arrive(usize),
    Mark(usize),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::export) enum MarkKind {
    Forced,
    Lazy,
    Timeout,
    Crash,
    Restart,
    Decided(Decision),
    Other,
}

impl MarkKind {
    pub(super) const fn class(self) -> &'static str {
        match self {
            Self::Forced => "forced",
            Self::Lazy => "lazy",
            Self::Timeout => "timeout",
            Self::Crash => "crash",
            Self::Restart => "restart",
            Self::Decided(decision) => decision.name(),
            Self::Other => "other",
        }
    }
}

/// An event on a lane, drawn as a box with its text or as a symbol.
#[derive(Clone, Debug)]
pub(super) struct Mark {
    pub(super) step: u32,
    pub(super) lane: usize,
    pub(super) kind: MarkKind,
    pub(super) text: String,
    /// Whether the lane has the same mark earlier in the beat.
    is_repeat: bool,
    /// Whether the next mark belongs to the same step and lane, and so is drawn directly after this
    /// one.
    pub(super) is_joined: bool,
    pub(super) extent: Range<i32>,
    pub(super) has_text: bool,
}

impl Mark {
    const fn new(step: u32, lane: usize, kind: MarkKind, text: String, is_repeat: bool) -> Self {
        Self { step, lane, kind, text, is_repeat, is_joined: false, extent: 0..0, has_text: false }
    }

    pub(super) fn shows_text(&self, detail: Detail) -> bool {
        match self.kind {
            // The band that follows a decision already names it.
            MarkKind::Decided(_) => false,
            MarkKind::Crash | MarkKind::Restart => detail >= Detail::Medium,
            _ => detail == Detail::Full && !self.is_repeat,
        }
    }

    pub(super) fn width(&self, detail: Detail) -> i32 {
        match self.kind {
            _ if self.shows_text(detail) => width(&self.text) + 2 * PADDING,
            MarkKind::Forced | MarkKind::Lazy => 8,
            _ => 14,
        }
    }
}

/// The messages of one beat that have the same name, and so share a label.
#[derive(Clone, Debug)]
pub(super) struct Group {
    /// The first message and the rest of its broadcast. The label is placed beside these.
    pub(super) first: Vec<usize>,
    pub(super) sender: usize,
    /// The uppermost and lowermost lane that `first` touches.
    pub(super) lanes: (usize, usize),
    pub(super) text: String,
    /// The end of the label, which reports lost messages.
    pub(super) lost: String,
    /// Whether none of the messages is counted.
    pub(super) is_uncounted: bool,
}

impl Group {
    fn new(trace: &Trace, members: &[usize], most: i32) -> Self {
        let message = |nth: &usize| &trace.messages[*nth];
        let head = message(&members[0]);
        let (mut receivers, lane) = (BTreeSet::new(), |id| lane_of(&trace.setup, id));
        let is_broadcast = |it: &MessageView| it.from == head.from;
        let first = members.iter().copied();
        let first: Vec<_> = first
            .take_while(|it| is_broadcast(message(it)) && receivers.insert(lane(message(it).to)))
            .collect();
        receivers.insert(lane(head.from));
        let ends = receivers.first().copied().zip(receivers.last().copied());

        let count = match members.len() {
            _ if head.copy > 0 => " (copy)".into(),
            count if count > first.len() => format!(" ×{count}"),
            _ => String::new(),
        };
        let lost =
            match members.iter().filter(|it| matches!(message(it).fate, Fate::Lost(..))).count() {
                0 => String::new(),
                lost if lost == members.len() => " lost".into(),
                lost => format!(" ({lost} lost)"),
            };

        let label = trace.setup.message_label(&head.name);
        let text = shortened(&label, most - width(&count) - width(&lost)) + &count;
        let is_uncounted = members.iter().all(|it| message(it).is_uncounted());
        let lanes = ends.unwrap_or_default();
        Self { first, sender: lane(head.from), lanes, text, lost, is_uncounted }
    }

    pub(super) fn width(&self) -> i32 {
        width(&self.text) + width(&self.lost)
    }
}

pub(super) struct Content {
    /// The items in order, with their steps.
    pub(super) items: Vec<(u32, Item)>,
    pub(super) marks: Vec<Mark>,
    pub(super) groups: Vec<Group>,
    pub(super) beats: Vec<Beat>,
    pub(super) results: Vec<Option<(Tone, String)>>,
}

impl Content {
    /// Reads a run, and shortens its labels to fit lanes of width `room`.
    pub(super) fn new(trace: &Trace, room: i32) -> Self {
        let most = (room - 44).min(MAX_LABEL);
        let (mut items, mut marks) = (Vec::<(u32, Item)>::new(), Vec::<Mark>::new());
        let mut members = Vec::<Vec<_>>::new();

        let beats = Beat::all(trace);
        for beat in &beats {
            let (mut groups, mut seen) = (BTreeMap::new(), BTreeSet::new());
            let steps = beat.first_step - 1..beat.last_step;
            let events =
                steps.flat_map(|step| trace.events_of(step).iter().map(move |it| (step, it)));
            for (step, event) in events {
                let item = match event {
                    Event::Sent { message, .. } | Event::Duplicated { copy: message, .. } => {
                        let (nth, new) = (message.index(), members.len());
                        let group = *groups.entry(&trace.messages[nth].name).or_insert(new);
                        members.resize_with(new.max(group + 1), Vec::new);
                        members[group].push(nth);
                        Item::Send(nth, (group == new).then_some(group))
                    }
                    Event::Received { message, .. } | Event::Lost { message, .. } => {
                        Item::Arrive(message.index())
                    }
                    _ => {
                        let Some((process, (kind, text))) =
                            event.process().zip(mark(trace, step, event))
                        else {
                            continue;
                        };
                        let (lane, text) = (lane_of(&trace.setup, process), shortened(&text, most));
                        let is_repeat = kind == MarkKind::Timeout && !seen.insert(lane);
                        if let Some((_, Item::Mark(last))) = items.last().filter(|it| it.0 == step)
                        {
                            marks[*last].is_joined = marks[*last].lane == lane;
                        }
                        marks.push(Mark::new(step, lane, kind, text, is_repeat));
                        Item::Mark(marks.len() - 1)
                    }
                };
                items.push((step, item));
            }
        }

        let groups = members.iter().map(|it| Group::new(trace, it, most)).collect();
        let short = |(tone, text): (Tone, String)| (tone, shortened(&text, most));
        let results = results::of(trace).into_iter().map(|it| it.map(short)).collect();
        Self { items, marks, groups, beats, results }
    }

    /// Returns the width of the column of results, with its margin.
    pub(super) fn results_width(&self) -> i32 {
        let widths = self.results.iter().flatten().map(|(_, text)| width(text) + 4 * PADDING);
        widths.max().unwrap_or(0) + 6
    }
}

fn mark(trace: &Trace, step: u32, event: &Event) -> Option<(MarkKind, String)> {
    if let Some((_, kind, text)) = design::mark(trace, step) {
        return (trace.events_of(step).first() == Some(event)).then_some((kind, text));
    }

    let info = trace.scenario.info();
    let (kind, text) = match event {
        Event::Wrote { name, forced, .. } => {
            let kind = if *forced { MarkKind::Forced } else { MarkKind::Lazy };
            return Some((kind, trace.setup.record_label(name).into_owned()));
        }
        Event::TimedOut { timer, .. } => (MarkKind::Timeout, info.timer_mark(timer.kind)),
        Event::Crashed { .. } => (MarkKind::Crash, "✕ crash"),
        Event::Recovered { .. } => (MarkKind::Restart, "restart"),
        Event::Fault { fault, .. } => (MarkKind::Other, fault.kind().info().mark?),
        Event::RivalWaits { .. } => (MarkKind::Other, "rival waits"),
        Event::RivalWrote { .. } => (MarkKind::Other, "rival writes"),
        Event::WorkEnded { outcome: WorkOutcome::Failed, .. } => (MarkKind::Other, "fails"),
        Event::WorkEnded { outcome: WorkOutcome::Refused, work: Work::Prepare, .. } => {
            (MarkKind::Other, "refuses")
        }
        _ => {
            let decision = event.new_decision()?;
            (MarkKind::Decided(decision), info.past_tense(decision))
        }
    };
    Some((kind, text.into()))
}
