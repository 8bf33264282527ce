//! Recognises the actions and the state that refer to a run that has been replaced.
//!
//! A view is rendered some time after the state changes, so a click can still hit the previous run.
//! An action whose target no longer exists is ignored.

use coordinator_engine::scenario::Fault;
use coordinator_protocols::protocol::{ProcessId, Setup};

use super::{Action, Edit, Selection, State, ViewChange};

impl State {
    /// Returns whether an action refers to something that the run lacks. The reducer ignores such
    /// an action.
    ///
    /// The other actions are safe in any run: a cursor is clamped, and an index into a list is
    /// checked where it is used.
    pub(crate) fn is_stale(&self, action: &Action) -> bool {
        match action {
            Action::View(ViewChange::Select(target)) => !self.has_target(*target),
            Action::View(ViewChange::OpenMenu(request) | ViewChange::OpenFaultMenu(_, request)) => {
                !self.has_target(request.target)
            }
            Action::View(ViewChange::ShowPast(Some(process)))
            | Action::Edit(Edit::SetVote(process, _)) => !self.has_process(*process),
            Action::Edit(Edit::Intervene(fault) | Edit::Plan(_, fault)) => {
                !self.has_processes_of(fault)
            }
            Action::Edit(Edit::InjectAt { cursor, fault, .. }) => {
                *cursor > self.run.end() || !self.has_processes_of(fault)
            }
            Action::Edit(Edit::Switch(id)) => {
                self.history.branches().iter().all(|branch| branch.id != *id)
            }
            _ => false,
        }
    }

    /// Clears the selection and the causal past, unless they mean the same in a run with the setup
    /// `next`.
    pub(super) fn forget_targets(&mut self, next: &Setup) {
        let setup = &self.run.trace.setup;
        let is_same = |process: ProcessId| next.named(setup.name(process)) == Some(process);
        let keeps_selection = match self.selection {
            Selection::Process(process) => is_same(process),
            Selection::Link(a, b) => is_same(a) && is_same(b),
            // Message ids differ between runs.
            Selection::Message(_) | Selection::None => false,
        };

        if !keeps_selection {
            self.selection = Selection::None;
        }
        self.past_of.take_if(|process| !is_same(*process));
    }

    fn has_target(&self, target: Selection) -> bool {
        match target {
            Selection::None => true,
            Selection::Process(process) => self.has_process(process),
            Selection::Message(message) => message.index() < self.run.trace.messages.len(),
            Selection::Link(a, b) => self.has_process(a) && self.has_process(b),
        }
    }

    fn has_processes_of(&self, fault: &Fault) -> bool {
        if let Fault::Cut { from, to, .. } = fault {
            return from.union(*to).into_iter().all(|process| self.has_process(process));
        }

        fault.process().is_none_or(|process| self.has_process(*process))
            && fault
                .message()
                .is_none_or(|message| self.has_target(Selection::Link(message.from, message.to)))
    }

    fn has_process(&self, process: ProcessId) -> bool {
        process.index() < self.run.trace.setup.processes.len()
    }
}
