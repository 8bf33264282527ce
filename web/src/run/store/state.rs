//! The state of the playground.

use std::rc::Rc;

use coordinator_engine::{
    event::MessageId,
    explore::SearchSettings,
    scenario::{Intervention, Link, View},
};
use coordinator_protocols::protocol::ProcessId;
use coordinator_worker::input::Destination;

use super::{
    Acts, Detour, FaultButton, Lineage, Pace, Playback, Rules, early::EarlyPress, notice::Notice,
};
use crate::{
    routes::{self, Screen, twin::TwinPlace},
    run::model::{
        history::History,
        panel::{Column, Details},
        run::Run,
    },
};

/// The state of the playground.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct State {
    /// The current screen.
    pub screen: Screen,
    /// The settings of a model check.
    pub(crate) settings: SearchSettings,
    /// The run.
    pub run: Rc<Run>,
    /// The number of runs opened before this one. Each has a browser history entry.
    pub(crate) opened: u32,
    /// Whether the page was opened without a run in its URL.
    pub(crate) is_first_visit: bool,
    /// The cursor: how many steps are shown.
    pub cursor: u32,
    /// The furthest cursor viewed. Intervening before it creates a branch.
    pub(crate) furthest: u32,
    /// The manual interventions since the run was opened or reconfigured.
    pub(crate) by_hand: Rc<Vec<Intervention>>,
    /// The runs from which the user made this one.
    pub(crate) lineage: Lineage,
    /// The run that the user has left for a look at this one.
    pub(crate) detour: Option<Detour>,
    /// The twin of the run that the URL has asked for, until its search ends.
    pub(crate) asked_twin: Option<TwinPlace>,
    /// The state of playback.
    pub playback: Playback,
    /// The changes that the user may make.
    pub(crate) rules: Rules,
    /// The playback speed.
    pub speed: Speed,
    /// The selection.
    pub selection: Selection,
    /// The process whose causal past the diagram shows.
    pub(crate) past_of: Option<ProcessId>,
    /// The open menu.
    pub menu: Option<MenuRequest>,
    /// The fault button that opened the menu, if any.
    pub(crate) fault_button: Option<FaultButton>,
    /// The open dialog.
    pub(crate) dialog: Option<Dialog>,
    /// The view settings, which are part of the URL.
    pub(crate) view: View,
    /// Undo, redo, branches.
    pub(crate) history: Rc<History>,
    /// The error from opening a link or file, if any.
    pub problem: Option<Problem>,
    /// A sentence about the last action, such as why it was refused.
    pub notice: Option<Notice>,
    /// The functions that create new runs. Until they load, only the first run is available.
    pub(crate) acts: Option<&'static Acts>,
    /// The presses that wait for those functions.
    pub(crate) early_presses: Rc<Vec<EarlyPress>>,
}

impl State {
    /// Returns whether playback is running.
    pub const fn is_playing(&self) -> bool {
        self.playback.is_playing()
    }

    /// Returns the playback speed, in percent.
    pub(crate) const fn speed_percent(&self) -> u32 {
        self.speed.percent()
    }

    /// Returns the details that are open.
    pub(crate) fn details(&self) -> Details {
        let details = Details::numbered(self.view.panel, self.run.scenario().info().family);
        Details { rules: details.rules && self.run.has_rule_sheet(), ..details }
    }

    /// Returns the job of the side column. A causal past is drawn in the diagram.
    pub(crate) fn column(&self) -> Column {
        if self.past_of.is_some() { Column::Diagram } else { self.details().column() }
    }

    /// Returns whether to show the outcome: playback has stopped, and the user has seen how the run
    /// ends.
    pub(crate) fn shows_outcome(&self) -> bool {
        let conclusion = self.run.conclusion();
        self.furthest >= conclusion && !self.playback.hides_outcome(self.cursor >= conclusion)
    }

    /// Returns whether a newcomer has yet to see the end of the first run.
    pub(crate) fn is_quiet(&self) -> bool {
        self.is_first_visit && self.run.is_home() && self.furthest < self.run.conclusion()
    }

    /// Returns whether the run was opened from a link and has not been played yet.
    pub(crate) fn awaits_play(&self) -> bool {
        !self.is_first_visit && self.opened == 0 && self.furthest == 0 && !self.is_playing()
    }

    /// Creates the state for a link's run and cursor.
    pub fn new(link: &Link) -> Self {
        let run = Run::of(&link.scenario);
        let cursor = link.cursor.unwrap_or(0).min(run.end());

        let mut state = Self { view: link.view, acts: Some(Acts::ALL), ..Self::at(run, cursor) };
        state.notice = state.mismatch(link);
        state
    }

    /// Returns the state under `rules`, with the stops that they add.
    pub(crate) fn with_rules(mut self, rules: Rules) -> Self {
        let run = Rc::make_mut(&mut self.run);
        run.timeline.watch(&run.trace, rules.watched);
        Self { rules, ..self }
    }

    /// Creates the state for a first visit, which plays a run if `playing` is set.
    pub fn first_visit(playing: bool) -> Self {
        let playback = Playback::starting(playing);
        Self { playback, is_first_visit: true, ..Self::at(Run::first(), 0) }
    }

    /// Creates the state at the start of the first run.
    pub(crate) fn first_run() -> Self {
        let run = Run::first();
        run.find_firings();
        Self { acts: Some(Acts::ALL), ..Self::at(run, 0) }
    }

    /// Creates the state for a read-only run.
    fn at(run: Run, cursor: u32) -> Self {
        let history = History::new(run.scenario().clone(), cursor);
        let mut settings = SearchSettings::default();
        settings.budget.all_votes = true;

        Self {
            screen: Screen::default(),
            settings,
            run: Rc::new(run),
            opened: 0,
            is_first_visit: false,
            cursor,
            furthest: cursor,
            by_hand: Rc::default(),
            lineage: Lineage::default(),
            detour: None,
            asked_twin: None,
            playback: Playback::default(),
            rules: Rules::default(),
            speed: Speed::default(),
            selection: Selection::None,
            past_of: None,
            menu: None,
            fault_button: None,
            dialog: None,
            view: View::default(),
            history: Rc::new(history),
            problem: None,
            notice: None,
            acts: None,
            early_presses: Rc::default(),
        }
    }

    /// Returns a link with the run, cursor and view settings.
    pub(crate) fn link(&self) -> Link {
        Link {
            cursor: Some(self.cursor),
            view: self.view,
            check: Some(self.run.digest),
            ..Link::new(self.run.scenario().clone())
        }
    }

    /// Returns the URL fragment of the state, including the screen and its query.
    pub(crate) fn address(&self) -> String {
        match self.acts {
            Some(acts) => (acts.address)(self),
            None => routes::first_run(self.screen, self.cursor),
        }
    }

    /// Returns the run's library name, or else its link code.
    pub(crate) fn code(&self) -> String {
        if let Some(entry) = self.run.entry {
            return entry.id.into();
        }
        self.acts.map_or_default(|acts| (acts.code)(self))
    }
}

/// A dialog about the run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Dialog {
    /// The Share dialog.
    Share,
}

/// The selection: all drawings and panels show it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Selection {
    /// Nothing.
    #[default]
    None,
    /// A process.
    Process(ProcessId),
    /// A message.
    Message(MessageId),
    /// The link between two processes.
    Link(ProcessId, ProcessId),
}

/// A request to open an action menu at a position in the window.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MenuRequest {
    /// The menu's target.
    pub target: Selection,
    /// The distance from the left edge of the window, in CSS pixels.
    pub(crate) x: i32,
    /// The distance from the top edge of the window, in CSS pixels.
    pub(crate) y: i32,
    /// The messages that the target's label stands for, if there are several, so that the menu has
    /// to ask which.
    pub(crate) shared: Option<Vec<MessageId>>,
}

impl MenuRequest {
    pub(crate) const fn new(target: Selection, x: i32, y: i32) -> Self {
        Self { target, x, y, shared: None }
    }
}

/// A playback speed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Speed(pub(super) u8);

impl Speed {
    /// Every speed, in per cent.
    pub(crate) const PERCENT: [u32; 7] = [25, 50, 100, 200, 400, 800, 1_600];

    /// Returns the speed as a percentage of normal.
    pub const fn percent(self) -> u32 {
        Self::PERCENT[self.0 as usize]
    }

    pub(super) fn changed(self, pace: Pace) -> Self {
        let index = match pace {
            Pace::Faster => self.0 + 1,
            Pace::Slower => self.0.saturating_sub(1),
            Pace::Set(index) => index,
        };
        if usize::from(index) < Self::PERCENT.len() { Self(index) } else { self }
    }
}

impl Default for Speed {
    fn default() -> Self {
        Self(2)
    }
}

/// An error from opening a link or file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    /// The original input.
    pub(crate) received: String,
    /// The cause and a suggested fix.
    pub(crate) why: String,
    /// The run of the library that may have been meant.
    pub(crate) suggestion: Option<&'static str>,
    /// The place that opens the input, if it is not a run.
    pub(crate) destination: Option<Destination>,
}
