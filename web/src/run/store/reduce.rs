//! The reducer, which applies an action to the state.

use std::rc::Rc;

use coordinator_engine::event::Event;
use coordinator_protocols::protocol::ProcessId;
use yew::Reducible;

use super::{Action, FaultButton, Kind, MenuRequest, Notice, Selection, State, kind::Origin};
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
        match action.kind() {
            Kind::Run(origin) => self.make_run(origin, action),
            Kind::Move(destination) => self.move_to(destination),
            Kind::Transport(input) => self.transport(input),
            Kind::Pace(pace) => self.speed = self.speed.changed(pace),
            Kind::View => self.change_view(action),
        }
    }

    fn change_view(&mut self, action: Action) {
        match action {
            Action::Go(screen) => self.switch_screen(screen),
            Action::Enable(acts) => self.enable(acts),
            Action::Ask(settings) => self.settings = settings,
            Action::AskTwin(place) => self.asked_twin = place,
            Action::CannotOpen(problem) => self.problem = Some(problem),
            Action::Select(selection) => {
                self.selection = selection;
                self.menu = None;
            }
            Action::ShowPast(process) => self.past_of = process,
            Action::TogglePast => self.toggle_past(),
            Action::OpenMenu(request) => self.open_menu(None, request),
            Action::OpenFaultMenu(button, request) => self.open_menu(Some(button), request),
            Action::CloseMenu => self.close_menu(),
            Action::Dismiss => self.dismiss(),
            Action::Disown => self.lineage.disown(&self.run),
            Action::Count(convention) => self.view.convention = convention,
            Action::ShowDialog(dialog) => {
                self.pause();
                self.dialog = dialog;
            }
            Action::ShowPanel(panel) => {
                self.view.panel = panel;
                // The causal past is drawn in the diagram, and would keep that open.
                if !self.details().diagram {
                    self.past_of = None;
                }
            }
            Action::Say(sentence) => self.say(sentence),
            Action::OfferUndo(sentence) => {
                self.notice = Some(Notice { offers_undo: true, ..Notice::that_stays(sentence) });
            }
            Action::Complain(sentence) => self.refuse(&sentence),
            Action::Forget(sentence) => {
                self.notice.take_if(|notice| notice.goes_with(&sentence));
            }
            other => debug_assert!(false, "{other:?} changes no view"),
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

    fn make_run(&mut self, origin: Origin, action: Action) {
        let Some(acts) = self.acts else { return self.postpone(&action) };
        let old = self.run.clone();
        let is_detour = matches!(action, Action::Detour { .. } | Action::Return | Action::Undo);

        (acts.apply)(self, action);
        self.lineage.record(origin, &old, &self.run);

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
