//! The card of a saga's service: its state, its data and the keys that it has saved.

use coordinator_engine::{
    analysis::{
        consequences::Consequence,
        saga_progress::{self, Backward, Forward, Key, KeyState, Row, SagaState, Stock},
    },
    event::Event,
};
use coordinator_protocols::{
    num::bounded,
    protocol::{Decision, ProcessId, PropertyId},
};

use super::{Detail, is_over, tenths, times};
use crate::run::{
    diagram::nodes::StageLayout,
    model::{
        at_cursor::AtCursor,
        labels,
        run::Run,
        stake::{self, Effect},
    },
    picture::{Card, Part, Tone},
};

/// The most steps of a workflow that a service lists.
const STEPS: usize = 3;
/// The most counts of the stock that a card lists.
const COUNTS: usize = 4;
/// The effect of a step outside the shop.
const PLAIN: (&str, &str) = ("applied", "undone");

/// A service at one cursor.
pub(super) struct Service<'a> {
    at: &'a AtCursor,
    id: ProcessId,
    pub(super) detail: Detail,
    /// Whether the card is too narrow for a phrase.
    is_narrow: bool,
    effect: Option<&'static Effect>,
}

/// Returns a row of a card.
pub(super) fn row(label: &str, values: impl IntoIterator<Item = Part>) -> Part {
    let label = (!label.is_empty()).then(|| Part::text("saga-label", label));
    Part::group("saga-row", label.into_iter().chain([Part::group("saga-values", values)]))
}

/// Returns the word that stands in a row without values.
pub(super) fn none(word: &str) -> Part {
    Part::text("saga-none", word)
}

/// Returns the row with the latest record of a process.
pub(super) fn log(at: &AtCursor, id: ProcessId) -> Part {
    let log = &at.snapshot.processes[id.index()].log;
    let Some((latest, older)) = log.split_last() else { return row("Log", [none("empty")]) };

    let mut values = Vec::new();
    if !older.is_empty() {
        values.push(none(&format!("+{}", older.len())));
    }
    let label = at.run.trace.setup.record_label(&latest.name);
    let class = if latest.stable { "" } else { "is-pending" };
    values.push(Part::text("saga-chip", &*label).with(class).hint(label));
    row("Log", values)
}

/// Returns the badge of a process that is up again after a crash.
pub(super) fn restarts(at: &AtCursor, id: ProcessId) -> Option<Part> {
    let events = at.run.trace.events_until(at.cursor).iter();
    let count = events.filter(|event| **event == Event::Recovered { process: id }).count();
    if count == 0 || !at.snapshot.processes[id.index()].up {
        return None;
    }
    Some(Part::text("node-note saga-restarted", times("restarted", bounded(count))))
}

/// Returns the number of times that a step and its compensation took effect.
const fn counts(row: &Row) -> (u8, u8) {
    (
        if let Forward::Done(times) = row.forward { times } else { 0 },
        if let Backward::Done(times) = row.backward { times } else { 0 },
    )
}

impl<'a> Service<'a> {
    pub(super) fn new(
        at: &'a AtCursor,
        id: ProcessId,
        detail: Detail,
        layout: &StageLayout,
    ) -> Self {
        let is_narrow = layout.card(id).size.width < tenths(layout.font, 70);
        Self { at, id, detail, is_narrow, effect: stake::effect(&at.run, id) }
    }

    /// Returns the greatest number of rows of data that a service of the run has.
    pub(super) fn most_rows(run: &Run) -> usize {
        let sagas = saga_progress::at(&run.trace, 0);
        let steps =
            |id| sagas.iter().flat_map(|saga| &saga.rows).filter(|row| row.service == id).count();
        let most = run.trace.setup.workers().into_iter().map(steps).max().unwrap_or(0);
        let stock = Stock::at(&run.trace, 0, &sagas).map_or(0, |_| sagas.len());
        most.clamp(1, STEPS) + stock
    }

    /// Returns the steps of this service, each with the number of its saga.
    fn steps(&self) -> impl Iterator<Item = (u8, &'a Row)> {
        let rows = (0..)
            .zip(self.at.sagas())
            .flat_map(|(nth, saga)| saga.rows.iter().map(move |row| (nth, row)));
        rows.filter(|(_, row)| row.service == self.id)
    }

    fn harm(&self) -> Option<&str> {
        self.at.consequences().iter().find(|harm| harm.process == self.id).map(|harm| &*harm.text)
    }

    /// Returns the card of an orchestrated service. Without `keys`, a program's service shows its
    /// log.
    pub(super) fn orchestrated(&self, keys: Option<&[Key]>, stock: Option<&Stock>) -> Card {
        let stock = stock.filter(|stock| stock.service == self.id);
        let mut body = stock.map_or_default(|stock| self.stock(stock));
        body.extend(self.data(stock));

        // A brief card has two rows. If the count is right, a customer who was turned away matters
        // more.
        if self.detail == Detail::Brief
            && let Some(stock) = stock
            && stock.counts.last().is_some_and(|now| i64::from(*now) == stock.expected)
            && let Some(turned_away) = stock.sold_out.first()
        {
            // The customers' rows follow the two rows of the stock.
            let place = 2 + usize::from(*turned_away);
            if place < body.len() {
                body.swap(1, place);
            }
        }

        match keys {
            _ if self.detail > Detail::Compact => body.truncate(2),
            Some(keys) => body.push(row("Logged keys", self.key_chips(keys)).with("is-tall")),
            None => body.push(log(self.at, self.id).with("is-tall")),
        }

        self.card(self.state_in_order(), body)
    }

    /// Like [`Self::state`], but warns of a step whose order is left unfinished.
    pub(super) fn state_in_order(&self) -> Option<(Tone, String)> {
        let is_unfinished = |(saga, row): (u8, &Row)| {
            let (done, undone) = counts(row);
            done > undone
                && !matches!(self.at.sagas()[usize::from(saga)].state, SagaState::Ended(_))
        };

        let (tone, state) = self.state()?;
        let is_left =
            tone == Tone::Committed && is_over(self.at) && self.steps().any(is_unfinished);
        if is_left && !self.is_narrow {
            return Some((Tone::InDoubt, format!("{state}, order unfinished")));
        }
        Some((tone, state))
    }

    pub(super) fn card(&self, state: Option<(Tone, String)>, mut body: Vec<Part>) -> Card {
        body.extend(restarts(self.at, self.id));
        if self.detail == Detail::Tiny {
            body.clear();
        }
        Card {
            class: if self.is_narrow { "saga-service is-narrow" } else { "saga-service" },
            state,
            body,
        }
    }

    /// Returns the state in the shop's words, or `None` if the plain view says it better.
    pub(super) fn state(&self) -> Option<(Tone, String)> {
        let view = &self.at.snapshot.processes[self.id.index()];
        if self.harm().is_some() {
            return (self.is_narrow && self.detail == Detail::Tiny)
                .then(|| (Tone::Wrong, "Wrong".into()));
        }

        // The author of a program knows its states by their own names.
        let is_own = self.at.run.capabilities().has_source();
        let (done, undone) = self.effect.map_or(PLAIN, |effect| (effect.done, effect.undone));
        let any = |test: fn(&Row) -> bool| self.steps().any(|(_, row)| test(row));
        let (tone, state) = match () {
            () if !view.up || self.at.blocked().contains(self.id) => return None,
            () if !view.work.is_empty() => (Tone::Active, "working"),
            () if any(|row| counts(row).0 > counts(row).1) => (Tone::Committed, done),
            () if any(|row| counts(row).1 > 0) => (Tone::Aborted, undone),
            () if any(|row| row.forward == Forward::Refused) => (Tone::Aborted, "refused"),
            () if any(|row| row.backward == Backward::Nothing) => {
                (Tone::Aborted, if self.is_narrow { "skipped" } else { "nothing to undo" })
            }
            () => (Tone::Idle, "idle"),
        };
        Some((
            tone,
            if is_own { view.status.state.to_string() } else { labels::capitalized(state) },
        ))
    }

    /// Returns a row for the effect of each customer's step, or of each step of a workflow.
    pub(super) fn data(&self, stock: Option<&Stock>) -> Vec<Part> {
        let is_shared = self.at.sagas().len() > 1;
        let is_workflow = crate::routes::lab::is_workflow(self.at.run.scenario());
        let mut steps: Vec<_> = self.steps().collect();
        let is_single = steps.len() == 1;
        // If some must be left out, those in effect matter most.
        if steps.len() > STEPS {
            steps.sort_by_key(|(_, row)| {
                (counts(row).0 <= counts(row).1, row.forward == Forward::Waiting)
            });
        }

        let line = |(saga, step): (u8, &Row)| {
            let is_sold_out = stock.is_some_and(|stock| stock.sold_out.contains(&saga));
            let value = if is_sold_out { "sold out".into() } else { self.value(step) };
            let class = if is_sold_out && self.harm().is_some() {
                "is-wrong"
            } else {
                self.class(saga, step)
            };
            let value = Part::text("saga-value", value).with(class);

            match self.effect {
                _ if is_shared && self.detail == Detail::Full => {
                    row(&format!("Customer {}", saga + 1), [value])
                }
                _ if is_shared => row(&format!("{}:", saga + 1), [value]),
                _ if self.detail != Detail::Full && is_single => row("", [value]).with("is-plain"),
                _ if is_workflow => row(&step.name, [value]).with("is-named").hint(&*step.name),
                effect => row(effect.map_or("Effect", |effect| effect.label), [value]),
            }
        };
        steps.into_iter().take(STEPS).map(line).collect()
    }

    fn value(&self, step: &Row) -> String {
        let (done, undone) = counts(step);
        let (one, (did, undid)) = match self.effect {
            Some(effect) => (format!("{} ", effect.amount.of(1)), (effect.done, effect.undone)),
            None => (String::new(), PLAIN),
        };
        match (done, undone) {
            (0, 0) if step.forward == Forward::Refused && self.steps().count() > 1 => {
                "refused".into()
            }
            (0, 0) => format!("not {did}"),
            (1, 0) => format!("{one}{did}"),
            (0 | 1, 1) => format!("{one}{undid}"),
            (2, 0) if !one.is_empty() => format!("{one}+ {}", one.trim_end()),
            _ if done > undone => times(&format!("{one}{did}"), (done - undone).into()),
            _ => times(&format!("{one}{undid}"), undone.into()),
        }
    }

    /// Returns whether a step's effect contradicts the outcome of its saga, or was repeated.
    fn is_wrong(&self, saga: u8, step: &Row) -> bool {
        let (done, undone) = counts(step);
        match self.at.sagas()[usize::from(saga)].state {
            _ if done > 1 || undone > 1 => true,
            SagaState::Ended(Decision::Commit) => done <= undone,
            SagaState::Ended(Decision::Abort) => done != undone,
            _ => false,
        }
    }

    fn class(&self, saga: u8, step: &Row) -> &'static str {
        let (done, undone) = counts(step);
        // The latest outcome may hide the harm: a saga can change its outcome, or not have one yet.
        // Interference between customers harms the stock instead of a step.
        let is_harmed =
            |harm: &Consequence| harm.process == self.id && harm.property != PropertyId::Isolation;
        let is_only_suspect = self.at.consequences().iter().any(is_harmed)
            && (done, undone) != (0, 0)
            && self.steps().filter(|(_, step)| counts(step) != (0, 0)).count() == 1
            && !self.steps().any(|(saga, step)| self.is_wrong(saga, step));

        if is_only_suspect || (self.is_wrong(saga, step) && self.harm().is_some()) {
            "is-wrong"
        } else if done > undone {
            "is-done"
        } else {
            ""
        }
    }

    /// Returns the rows for the stock, and with several customers for what it should be.
    fn stock(&self, stock: &Stock) -> Vec<Part> {
        let Some((now, before)) = stock.counts.split_last() else { return Vec::new() };
        let is_full = self.detail == Detail::Full;

        let is_wrong = i64::from(*now) != stock.expected;
        let kept = &before[before.len().saturating_sub(COUNTS - 1)..];
        let arrow = if is_full { " → " } else { "→" };
        let history: String =
            kept.iter().flat_map(|count| [count.to_string(), arrow.into()]).collect();
        let class = if is_wrong { "is-wrong" } else { "" };
        let count = Part::text("saga-value is-count", now.to_string()).with(class);

        let mut rows = vec![row(
            if is_full { "In stock" } else { "Stock" },
            [Part::text("saga-history", history.trim_end()), count],
        )];
        if self.at.sagas().len() > 1 {
            let label = if stock.expected < 0 { "Oversold by" } else { "Should be" };
            let count = stock.expected.unsigned_abs().to_string();
            rows.push(row(label, [Part::text("saga-value is-count", count)]));
        }
        rows
    }

    /// Returns a chip for each key. Two customers have keys of the same name, which share a chip.
    fn key_chips(&self, keys: &[Key]) -> Vec<Part> {
        let has_crashed =
            restarts(self.at, self.id).is_some() || !self.at.snapshot.processes[self.id.index()].up;
        let mut chips = Vec::new();
        for (nth, key) in keys.iter().enumerate() {
            if keys[..nth].contains(key) {
                continue;
            }

            let label = &key.label;
            let (class, text) = match key.state {
                KeyState::Saving => ("is-pending", format!("logging {label}")),
                KeyState::Unsaved if has_crashed || self.harm().is_some() => {
                    ("is-missing", format!("none for {label}"))
                }
                KeyState::Unsaved => ("is-pending", format!("none for {label}")),
                KeyState::SavedLate => ("is-missing", "too late".into()),
                KeyState::Tombstone => ("", "tombstone".into()),
                KeyState::NoTombstone => ("is-missing", "no tombstone".into()),
                KeyState::Shared => ("is-missing", format!("same for {label}")),
                KeyState::Saved => ("", label.clone()),
            };
            chips.push(Part::text("saga-chip", text).with(class));
        }
        if chips.is_empty() {
            chips.push(none("none"));
        }
        chips
    }
}
