//! Saves the user's decisions about a function without a declaration.

use std::rc::Rc;

use coordinator_saga::paste::{Roles, Row};

use super::{Pane, State};
use crate::pages::sagas::pasted::{Pasted, SavedRoles};

impl State {
    /// Returns whether the open source is code without a declaration.
    pub(in super::super) fn is_pasted(&self) -> bool {
        self.shared.is_none() && self.draft.is_undeclared()
    }

    /// Returns the latest survey, if it has roles to show.
    pub(in super::super) fn calls(&self) -> Option<&Rc<Pasted>> {
        self.check.pasted.as_ref().filter(|it| self.is_pasted() && !it.rows.is_empty())
    }

    pub(super) fn select_function(&mut self, name: &str) {
        let mut saved = SavedRoles::of(&self.draft);
        saved.select(Some(name));
        self.save_roles(&saved);
        self.followed = None;
        // The buttons of the question go, but the drop-down list stays.
        if self.check.pasted.as_ref().is_some_and(|it| it.survey.function().is_none()) {
            self.refocus();
        }
    }

    pub(super) fn choose_role(&mut self, row: &Row, option: usize) {
        self.change_roles(|roles, _| roles.choose(row, option));
        // The list of calls outlasts the change, but the head of a column does not.
        if self.front != Pane::Calls {
            self.refocus();
        }
    }

    pub(super) fn confirm_roles(&mut self) {
        self.change_roles(Roles::confirm);
        (self.front, self.detail) = (Pane::Findings, None);
        self.refocus();
    }

    /// Changes the roles, unless the rows on the screen belong to another text or function.
    pub(super) fn change_roles(&mut self, change: impl FnOnce(&mut Roles, &[Row])) {
        let Some(pasted) = self.check.pasted.clone().filter(|it| it.describes(&self.draft)) else {
            return;
        };
        let mut saved = SavedRoles::of(&self.draft);
        change(saved.select(pasted.survey.function()), &pasted.rows);
        self.save_roles(&saved);
        // The rows show the change at once, so that a second change builds on it.
        Rc::make_mut(&mut self.check).pasted =
            Some(Pasted::new(&self.draft, pasted.survey.clone()).into());
    }

    fn save_roles(&mut self, roles: &SavedRoles) {
        self.draft.roles = roles.to_text();
        self.saved.set(self.draft.to_text());
        self.revise(false);
    }
}
