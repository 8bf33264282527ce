//! Decides whether and where code is recorded, and handles failures and the download of Python.

use std::rc::Rc;

use super::State;
use crate::{
    editor::{python::Python, saved::Imported},
    pages::sagas::check::Problem,
    platform::runner::Owner,
};

impl State {
    /// Returns whether the code must not run until the user chooses to.
    pub(in super::super) fn is_held(&self) -> bool {
        self.document.saved.imported() == Some(Imported::Held)
    }

    /// Returns the owner of the open draft's code.
    pub(in super::super) fn owner(&self) -> Owner {
        if self.document.saved.imported().is_some() { self.draft_owner } else { Owner::SAGAS }
    }

    pub(super) fn run_imported(&mut self) {
        self.document.saved.set_imported(Imported::Free);
        self.revise(false);
        self.refocus();
    }

    pub(super) fn fail(&mut self, problem: Problem) {
        Rc::make_mut(&mut self.check).fail(problem);
        // The browser may have cleared its cache.
        if self.check.needs_python() && self.python == Python::Ready {
            self.python = Python::Unknown;
        }
        self.show_machine();
    }

    pub(super) fn set_python(&mut self, python: Python) {
        self.python = python;
        if self.python == Python::Ready && self.language().is_some() {
            self.revise(false);
        }
    }
}
