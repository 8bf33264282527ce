//! The state and reducer of the Compare page.

mod edits;

use std::rc::Rc;

use coordinator_engine::{
    scenario::{Link, query::decoded},
    trace::{Tick, Trace},
};
use coordinator_explain::compare::{
    Cursors, FaultFate, Lock, Measure, Side, Under, aligned, unequal_tests,
};
use coordinator_protocols::num::bounded;
use yew::Reducible;

pub(crate) use super::action::Action;
use super::{headline, measures::measures, name_of};
use crate::{
    routes::{
        Screen,
        compare::{Address, lineup::Lineup, settings::Settings},
        lab::url_of_source,
    },
    run::{
        model::labels,
        store::{Action as RunAction, Notice, Playback, Rewind, State as RunState, ViewChange},
    },
};

/// The state of the Compare page.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct State {
    /// The compared scenarios.
    pub(crate) lineup: Rc<Lineup>,
    /// The runs, in order.
    pub(crate) panes: Vec<Pane>,
    /// The outcomes and costs of the runs.
    pub(crate) measures: Rc<Vec<Measure>>,
    /// The rows of corresponding cursors, in order.
    pub(crate) rows: Rc<Vec<Cursors>>,
    /// The index of the current row.
    pub(crate) row: usize,
    /// The rule by which cursors are synchronised.
    pub(crate) lock: Lock,
    /// The state of playback, whose positions are rows.
    pub(crate) playback: Playback,
    /// Whether sequence diagrams are shown instead of network views.
    pub(crate) diagram: bool,
    /// The batch settings, if a batch was requested.
    pub(crate) batch: Option<Settings>,
    /// The index of the run last acted on, which is the visible one on narrow screens.
    pub(crate) front: usize,
    /// The current notice.
    pub(crate) notice: Option<Notice>,
    /// The notice about a run of the URL that only the Lab can show, and the Lab's URL for that
    /// run.
    skipped: Option<(Notice, String)>,
    past: Vec<Rc<Lineup>>,
    future: Vec<Rc<Lineup>>,
}

/// A run of the comparison.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Pane {
    /// The run with its cursor and selection.
    pub(crate) state: Rc<RunState>,
    /// The run with its faults from the list.
    pub(crate) under: Rc<Under>,
    /// The effect of each shared fault in this run.
    pub(crate) fates: Rc<[FaultFate]>,
    /// The reason why this run is not the same test, such as `2PC has no acceptors`.
    pub(crate) difference: Option<String>,
    /// The N of the comparison, if a link gave this run another.
    pub(crate) expected_size: Option<usize>,
}

impl Pane {
    fn side(&self) -> Side<'_> {
        Side { trace: &self.state.run.trace, faults: &self.under.faults }
    }
}

impl State {
    /// Builds the state from a URL, reporting any errors in a notice.
    pub(crate) fn of(address: &str) -> Self {
        let (Address { lineup, row, lock, diagram, presented, batch }, complaints) =
            Address::parse(address);
        let notice = (!complaints.is_empty()).then(|| Notice::that_stays(complaints.join(" ")));
        let skipped =
            notice.clone().and_then(|notice| Some((notice, url_of_source(&decoded(address))?)));

        let mut state = Self {
            lineup: Rc::new(lineup),
            panes: vec![],
            measures: Rc::default(),
            rows: Rc::default(),
            row,
            lock,
            playback: Playback::default(),
            diagram,
            batch,
            front: 0,
            notice,
            skipped,
            past: vec![],
            future: vec![],
        };

        state.play_lineup();
        state.stand(row);
        if presented {
            state.walk(&RunAction::View(ViewChange::Go(Screen::Present)));
        }
        state
    }

    /// Returns the Lab's URL for the run that the current notice is about, if only the Lab can show
    /// it.
    pub(super) fn lab_url(&self) -> Option<String> {
        let (notice, url) = self.skipped.as_ref()?;
        (self.notice.as_ref() == Some(notice)).then(|| url.clone())
    }

    /// Returns whether the runs play.
    pub(crate) const fn is_playing(&self) -> bool {
        self.playback.is_playing()
    }

    /// Converts the state to a URL.
    pub(crate) fn address(&self) -> Address {
        let lineup = (*self.lineup).clone();
        let Self { row, lock, diagram, batch, .. } = *self;
        Address { lineup, row, lock, diagram, presented: self.is_presented(), batch }
    }

    /// Returns the names of the protocols.
    pub(crate) fn names(&self) -> String {
        self.panes.iter().map(name_of).collect::<Vec<_>>().join(" · ")
    }

    /// Returns the author's title, or else describes the shared faults.
    pub(crate) fn title(&self) -> String {
        match self.lineup.title() {
            "" => headline::scenario(self),
            title => title.into(),
        }
    }

    /// Returns the settings of the requested batch, or else of a new one. They fit every run.
    pub(crate) fn batch_settings(&self) -> Settings {
        let new = || Settings::of(self.lineup.faults_of()).fitted(self.lineup.runs());
        self.batch.unwrap_or_else(new)
    }

    /// Returns whether the comparison is in presentation mode.
    pub(crate) fn is_presented(&self) -> bool {
        self.panes.iter().all(|pane| pane.state.screen == Screen::Present)
    }

    /// Returns the index of the last row.
    pub(crate) fn end(&self) -> usize {
        self.rows.len().saturating_sub(1)
    }

    /// Returns whether something can be undone.
    pub(crate) const fn can_undo(&self) -> bool {
        !self.past.is_empty()
    }

    /// Returns the greatest simulated time among the runs.
    pub(crate) fn at(&self) -> Tick {
        self.time_of(self.row)
    }

    /// Returns the delay before the next row, in milliseconds.
    pub(crate) fn next_ms(&self) -> u32 {
        match self.playback {
            Playback::Rewound(_) => Rewind::SHOWN_MS * 100 / self.panes[0].state.speed_percent(),
            _ => self.wait_at(self.row),
        }
    }

    /// Returns the number of rows until a run reaches its next frame.
    pub(super) fn rows_to_next_frame(&self) -> u32 {
        let next = (self.row + 1..self.end()).find(|row| self.wait_at(*row) > 0);
        bounded(next.unwrap_or_else(|| self.end()).saturating_sub(self.row))
    }

    fn wait_at(&self, row: usize) -> u32 {
        let (Some(now), Some(next)) = (self.rows.get(row), self.rows.get(row + 1)) else {
            return 0;
        };

        let moving =
            self.panes.iter().zip(now.iter().zip(next)).filter(|(_, (now, next))| now < next);
        let waits = moving.map(|(pane, (now, _))| {
            pane.state.run.timeline.step_ms(*now, pane.state.speed_percent())
        });
        // A caption remains visible while the other runs reach their frames, so each run needs only
        // part of its usual delay.
        waits.max().unwrap_or(0) * 2 / 3
    }

    /// Returns the first row at which `run` reaches `cursor`.
    pub(crate) fn row_of(&self, run: usize, cursor: u32) -> usize {
        self.rows.partition_point(|cursors| cursors[run] < cursor).min(self.end())
    }

    fn time_of(&self, row: usize) -> Tick {
        let Some(cursors) = self.rows.get(row) else { return Tick::default() };
        let times =
            self.panes.iter().zip(cursors).map(|(it, cursor)| it.state.run.trace.at(*cursor));
        times.max().unwrap_or_default()
    }

    /// Simulates the lineup, reusing unchanged runs.
    fn play_lineup(&mut self) {
        let size = self.lineup.runs()[self.lineup.source()].votes.len();
        let is_presented = !self.panes.is_empty() && self.is_presented();
        let opened = |under: &Under| {
            let state = Rc::new(RunState::new(&Link::new(under.scenario.clone())));
            if is_presented {
                state.reduce(RunAction::View(ViewChange::Go(Screen::Present)))
            } else {
                state
            }
        };
        let runs = (0..self.lineup.runs().len()).map(|place| {
            let under = self.lineup.under(place);
            let same = self.panes.iter().find(|it| *it.state.run.scenario() == under.scenario);
            let state = same.map_or_else(|| opened(&under), |same| same.state.clone());
            let fates = Side { trace: &state.run.trace, faults: &under.faults }.fates().into();
            let expected_size = (under.scenario.votes.len() != size).then_some(size);
            Pane { state, under: Rc::new(under), fates, difference: None, expected_size }
        });

        let (panes, past) = (runs.collect(), self.past());
        self.panes = panes;
        self.show_past(past.as_ref());

        let sides: Vec<Side<'_>> = self.panes.iter().map(Pane::side).collect();
        let differences = unequal_tests(&sides, self.lineup.origin(0));
        for (pane, difference) in self.panes.iter_mut().zip(differences) {
            pane.difference = difference;
        }
        self.batch = self.batch.map(|settings| settings.fitted(self.lineup.runs()));

        let traces: Vec<&Trace> = self.panes.iter().map(|it| &it.state.run.trace).collect();
        self.measures = Rc::new(measures(&traces));
        self.front = self.front.min(self.panes.len() - 1);
        self.align();
    }

    fn align(&mut self) {
        let sides: Vec<Side<'_>> = self.panes.iter().map(Pane::side).collect();
        self.rows = Rc::new(aligned(&sides, self.lock));
    }

    /// Moves to `row`, clamped to the last row.
    pub(super) fn stand(&mut self, row: usize) {
        self.row = row.min(self.end());
        let cursors = self.rows.get(self.row).copied().unwrap_or_default();
        for (place, (pane, cursor)) in self.panes.iter_mut().zip(cursors).enumerate() {
            let playback = match self.playback {
                rewound @ Playback::Rewound(_) if place == self.front => rewound,
                rewound @ Playback::Rewound(_) => rewound.for_another_run(),
                shared => Playback::starting(shared.is_playing() && cursor < pane.state.run.end()),
            };

            let shown = pane.state.playback;
            let is_same = shown == playback || !(shown.is_playing() || playback.is_playing());
            if pane.state.cursor != cursor || !is_same {
                Rc::make_mut(&mut pane.state).follow(cursor, playback);
            }
        }
    }

    /// Moves to `row` and pauses.
    pub(super) fn go(&mut self, row: usize) {
        self.playback.pause();
        self.notice = None;
        self.stand(row);
    }

    /// Moves to the last row at or before `time`.
    fn stand_at(&mut self, time: Tick) {
        let after = (0..=self.end()).find(|row| self.time_of(*row) > time);
        self.go(after.map_or_else(|| self.end(), |after| after.saturating_sub(1)));
    }
}

impl Reducible for State {
    type Action = Action;

    fn reduce(self: Rc<Self>, action: Action) -> Rc<Self> {
        let mut next = (*self).clone();
        match action {
            Action::In(place, action) => next.act(place, action),
            Action::All(action) => next.walk(&action),
            Action::Open(address) => {
                let opened = Self::of(&address);
                // Keep the history, so that Undo returns to the previous comparison.
                let (past, before) = (core::mem::take(&mut next.past), next.lineup.clone());
                next = opened;
                next.past = past;
                if before != next.lineup {
                    next.past.push(before);
                }
            }
            // The protocol selector of a run that was just removed can still be on screen.
            Action::Choose(place, _) if place >= next.panes.len() => {}
            Action::Choose(place, variant) => next.change(|lineup| {
                let chosen = lineup.choose(place, variant);
                chosen.map_err(|why| format!("Cannot compare this protocol: {why}."))
            }),
            Action::Add => next.change(|lineup| {
                lineup.add();
                Ok(vec![])
            }),
            Action::Remove(place) => next.change(|lineup| Ok(lineup.remove(place))),
            Action::RemoveFault(index) => next.change(|lineup| Ok(lineup.remove_fault(index))),
            Action::Resize(size) => next.change(|lineup| {
                lineup.resize(size).map_err(|why| format!("Cannot change N: {why}."))
            }),
            Action::Lock(lock) => {
                let time = next.at();
                next.lock = lock;
                next.align();
                next.stand_at(time);
            }
            Action::Diagram(diagram) => next.diagram = diagram,
            Action::Batch(settings) => {
                // Playback would hold back the URL, to which Back returns from a counted run.
                next.go(next.row);
                next.batch = Some(settings.fitted(next.lineup.runs()));
            }
            Action::Front(place) => next.front = place.min(next.panes.len() - 1),
            Action::Title(title) => next.change(|lineup| {
                lineup.set_title(&title).map_err(|why| labels::sentence(&why.to_string()))?;
                Ok(vec![])
            }),
        }
        Rc::new(next)
    }
}

#[cfg(test)]
pub(super) mod tests;
