//! Builds the content of a choreography's picture: the events that each service heard and
//! published, and the order's events.

use coordinator_engine::analysis::saga_progress::{
    Choreography, Delivery, Forward, SagaEvent, SagaState,
};
use coordinator_protocols::protocol::{Decision, ProcessId};

use super::{
    Detail, is_over,
    service::{Service, none, restarts, row},
    times,
};
use crate::run::{
    model::{at_cursor::AtCursor, stake},
    picture::{Card, Part, Tone},
};

/// A choreography at one cursor.
pub(super) struct Chain<'a> {
    at: &'a AtCursor,
    pub(super) story: Choreography,
}

/// Returns the CSS classes of an event's arrow and its head, and the words under it. An event that
/// is on its way has none, because the network view draws the message.
pub(super) fn remark(event: &SagaEvent) -> Option<((&'static str, &'static str), String)> {
    let class = match event.delivery {
        Delivery::Delivered if event.is_forward => ("saga-arrow is-done", "saga-tip is-done"),
        Delivery::Delivered => ("saga-arrow is-undone", "saga-tip is-undone"),
        Delivery::Lost => ("saga-arrow is-unknown", "saga-tip is-unknown"),
        Delivery::Forgotten => ("saga-arrow is-missing", "saga-tip is-missing"),
        Delivery::Unsent | Delivery::Sent => return None,
    };

    let words = match (event.delivery, event.sends, event.arrivals) {
        (Delivery::Forgotten, 0, _) if event.is_published => "sent to others".into(),
        (Delivery::Forgotten, 0, _) => "never sent".into(),
        (Delivery::Forgotten, ..) => "lost for good".into(),
        (Delivery::Lost, sends, _) => times("lost", sends),
        (_, _, arrivals @ 2..) => times("delivered", arrivals),
        (_, sends @ 2.., _) => times("sent", sends),
        _ => "delivered".into(),
    };
    Some((class, words))
}

impl<'a> Chain<'a> {
    pub(super) fn new(at: &'a AtCursor) -> Option<Self> {
        Some(Self { at, story: Choreography::at(&at.run.trace, at.cursor, &at.snapshot)? })
    }

    /// Returns the last event from one process to another.
    pub(super) fn latest(&self, from: ProcessId, to: ProcessId) -> Option<&SagaEvent> {
        self.story.events.iter().rfind(|event| (event.source, event.target) == (from, to))
    }

    /// Returns the events at which the chain is broken for good.
    fn forgotten(&self) -> impl Iterator<Item = &SagaEvent> {
        self.story.events.iter().filter(|event| event.delivery == Delivery::Forgotten)
    }

    /// Returns the name of what starts the saga, once the first service has begun.
    fn start(&self) -> Option<&'static str> {
        let first = self.at.sagas().first()?.rows.first()?;
        let name = if stake::is_shop(&self.at.run) { "OrderPlaced" } else { "Start" };
        (first.forward != Forward::Waiting).then_some(name)
    }

    pub(super) fn bus(&self, id: ProcessId, detail: Detail) -> Card {
        let ending = match self.at.sagas().first().map(|saga| saga.state) {
            Some(SagaState::Ended(Decision::Commit)) => "completed",
            Some(SagaState::Ended(Decision::Abort)) => "compensated",
            _ if is_over(self.at) => "unfinished",
            _ => "none yet",
        };

        let task = match detail {
            Detail::Full if self.story.is_through_bus => "Passes events on, and records the ending",
            Detail::Full => "Records the ending",
            _ => "Ending",
        };

        let state = if !self.at.snapshot.processes[id.index()].up {
            (Tone::Down, "Crashed".into())
        } else if detail == Detail::Full {
            (Tone::Idle, format!("{task} ({ending})"))
        } else {
            (Tone::Idle, format!("{task}: {ending}"))
        };
        Card {
            class: if self.story.is_through_bus { "saga-bus" } else { "saga-bus is-log" },
            state: Some(state),
            body: restarts(self.at, id).into_iter().collect(),
        }
    }

    pub(super) fn service(&self, id: ProcessId, service: &Service<'_>) -> Card {
        let is_up = self.at.snapshot.processes[id.index()].up;
        let is_tiny = service.detail == Detail::Tiny;
        let has_forgotten = self.forgotten().any(|event| event.source == id);
        let state = if is_up && has_forgotten {
            Some((Tone::Wrong, if is_tiny { "Forgot" } else { "Forgot its event" }.into()))
        } else if is_up && self.forgotten().any(|event| event.target == id) {
            Some((Tone::InDoubt, if is_tiny { "Waits" } else { "Waits forever" }.into()))
        } else {
            service.state_in_order()
        };

        let mark = |row: Part| if has_forgotten { row.with("has-forgotten") } else { row };
        let mut body: Vec<_> = service.data(None).into_iter().map(mark).collect();
        if service.detail <= Detail::Compact {
            // A small card has room for the latest event only.
            let most = if service.detail == Detail::Full { 2 } else { 1 };
            let list = |label, mut values: Vec<Part>| {
                values.drain(..values.len().saturating_sub(most));
                if values.is_empty() {
                    values.push(none("nothing"));
                }
                row(label, values).with("is-tall")
            };
            body.insert(0, list("Heard", self.heard(id)));
            body.push(list("Published", self.published(id)));
            if self.story.has_outbox {
                body.push(self.outbox(id, service.detail));
            }
        }
        service.card(state, body)
    }

    fn heard(&self, id: ProcessId) -> Vec<Part> {
        let is_first = self.at.run.trace.setup.workers().into_iter().next() == Some(id);

        let mut heard = Vec::new();
        if is_first && let Some(start) = self.start() {
            heard.push(Part::text("saga-heard", start));
        }
        for event in &self.story.events {
            if event.heard_by.contains(id) {
                heard.push(Part::text("saga-heard", &event.label));
            }
        }
        heard
    }

    fn published(&self, id: ProcessId) -> Vec<Part> {
        let chip = |event: &SagaEvent| match event.delivery {
            _ if event.is_published => Some(Part::text("saga-chip", &event.label)),
            Delivery::Forgotten => Some(Part::text(
                "saga-chip is-missing",
                if event.is_forward { "nothing" } else { "not the last" },
            )),
            _ => None,
        };
        self.story.events.iter().filter(|event| event.source == id).filter_map(chip).collect()
    }

    fn outbox(&self, id: ProcessId, detail: Detail) -> Part {
        let value =
            match self.story.events.iter().find(|event| event.source == id && event.is_in_outbox) {
                Some(event) if detail == Detail::Full => {
                    Part::text("saga-chip is-waiting", &event.label)
                }
                Some(_) => Part::text("saga-chip is-waiting", "1 event"),
                None => none("empty"),
            };
        row("Outbox", [value])
            .hint("An outbox logs an event with its change, and resends it until it is confirmed.")
    }

    /// Returns the list of the events so far, and of those that a completed order would have.
    pub(super) fn list(&self) -> Part {
        let chip = |class: &str, text: String| Part::text("saga-event", text).with(class);
        let past = self.story.events.iter().map(|event| {
            let label = &event.label;
            match event.delivery {
                Delivery::Forgotten if event.sends == 0 && event.is_published => {
                    let target = self.at.run.trace.setup.display_name(event.target);
                    chip("is-missing", format!("{label}: not sent to {target}"))
                }
                Delivery::Forgotten if event.sends == 0 => {
                    chip("is-missing", format!("{label}: never sent"))
                }
                Delivery::Forgotten => chip("is-missing", format!("{label}: lost")),
                Delivery::Lost => chip("is-unknown", format!("{label}: lost")),
                Delivery::Unsent if event.is_in_outbox => {
                    chip("is-unknown", format!("{label}: in the outbox"))
                }
                Delivery::Unsent => chip("is-idle", label.clone()),
                Delivery::Sent | Delivery::Delivered => {
                    chip(if event.is_forward { "is-done" } else { "is-undone" }, label.clone())
                }
            }
        });

        let never = if self.forgotten().next().is_some() { ": never happens" } else { "" };
        let ahead = self.story.ahead.iter().map(|label| chip("is-idle", format!("{label}{never}")));
        let start = self.start().map(|name| chip("is-done", name.into()));
        let events = start.into_iter().chain(past).chain(ahead);
        let title = if stake::is_shop(&self.at.run) {
            "The order’s events"
        } else {
            "The saga’s events"
        };
        Part::group(
            "saga-list",
            [Part::text("saga-list-title", title), Part::group("saga-events", events)],
        )
    }
}
