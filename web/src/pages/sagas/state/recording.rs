//! Handles code that could not be recorded, and the download of Python.

use std::rc::Rc;

use super::State;
use crate::{editor::python::Python, pages::sagas::check::Problem};

impl State {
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
