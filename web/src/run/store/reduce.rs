//! The reducer, which applies an action to the state.

use std::rc::Rc;

use coordinator_engine::event::Event;
use coordinator_protocols::protocol::ProcessId;
use yew::Reducible;

use super::{Action, Edit, FaultButton, MenuRequest, Notice, Selection, State, ViewChange};
use crate::routes::Screen;

impl Reducible for State {
    type Action = Action;

    fn reduce(self: Rc<Self>, action: Action) -> Rc<Self> {
        if self.is_stale(&action) {
            return self;
        }

        let mut next = (*self).clone();
        next.apply(action);

        // The same `Rc` means that nothing changed, and so nothing is rendered.
        if next == *self { self } else { Rc::new(next) }
    }
}

impl State {
    pub(super) fn apply(&mut self, action: Action) {
        match action {
            Action::Edit(edit) => self.make_run(edit),
            Action::Move(destination) => self.move_to(destination),
            Action::Transport(input) => self.transport(input),
            Action::Pace(pace) => self.speed = self.speed.changed(pace),
            Action::View(change) => self.change_view(change),
        }
    }

    fn change_view(&mut self, action: ViewChange) {
        match action {
            ViewChange::Go(screen) => self.switch_screen(screen),
            ViewChange::Enable(acts) => self.enable(acts),
            ViewChange::Ask(settings) => self.settings = settings,
            ViewChange::AskTwin(place) => self.asked_twin = place,
            ViewChange::CannotOpen(problem) => self.problem = Some(problem),
            ViewChange::Select(selection) => {
                self.selection = selection;
                self.menu = None;
            }
            ViewChange::ShowPast(process) => self.past_of = process,
            ViewChange::TogglePast => self.toggle_past(),
            ViewChange::OpenMenu(request) => self.open_menu(None, request),
            ViewChange::OpenFaultMenu(button, request) => self.open_menu(Some(button), request),
            ViewChange::CloseMenu => self.close_menu(),
            ViewChange::Dismiss => self.dismiss(),
            ViewChange::Disown => self.lineage.disown(&self.run),
            ViewChange::Count(convention) => self.view.convention = convention,
            ViewChange::ShowDialog(dialog) => {
                self.pause();
                self.dialog = dialog;
            }
            ViewChange::ShowPanel(panel) => {
                self.view.panel = panel;
                // The causal past is drawn in the diagram, and would keep that open.
                if !self.details().diagram {
                    self.past_of = None;
                }
            }
            ViewChange::Say(sentence) => self.say(sentence),
            ViewChange::OfferUndo(sentence) => {
                self.notice = Some(Notice { offers_undo: true, ..Notice::that_stays(sentence) });
            }
            ViewChange::Complain(sentence) => self.refuse(&sentence),
            ViewChange::Forget(sentence) => {
                self.notice.take_if(|notice| notice.goes_with(&sentence));
            }
        }
    }

    fn switch_screen(&mut self, screen: Screen) {
        // A notice applies only to the screen on which it appeared.
        if screen != self.screen {
            self.notice = None;
        }

        self.screen = screen;
        self.menu = None;
        if !screen.plays() {
            self.pause();
        }
    }

    pub(super) fn open_menu(&mut self, button: Option<FaultButton>, request: MenuRequest) {
        self.hold(self.cursor);
        self.selection = request.target;
        self.menu = Some(request);
        self.fault_button = button;
    }

    fn close_menu(&mut self) {
        self.menu = None;
        self.release();
    }

    fn make_run(&mut self, action: Edit) {
        let Some(acts) = self.acts else { return self.postpone(&action) };
        let (old, is_own) = (self.run.clone(), action.changes_run());
        let is_detour = matches!(action, Edit::Detour { .. } | Edit::Return | Edit::Undo);

        (acts.apply)(self, action);
        // Opening a run forgets nothing, so that the user's own run is still theirs afterwards.
        if is_own && old != self.run {
            self.lineage.record(&old, &self.run);
        }

        if !is_detour && self.run != old {
            self.detour = None;
            self.asked_twin = None;
        }
    }

    /// Dismisses the topmost item.
    fn dismiss(&mut self) {
        if self.menu.is_some() {
            return self.close_menu();
        }
        if self.problem.take().is_some() || self.notice.take().is_some() {
            return;
        }
        if self.past_of.take().is_none() {
            self.selection = Selection::None;
        }
    }

    fn toggle_past(&mut self) {
        self.past_of = match (self.past_of, self.selection) {
            (Some(_), _) => None,
            (None, Selection::Process(process)) => Some(process),
            (None, _) => self.last_event(Event::process).or(Some(ProcessId(0))),
        };
    }
}
