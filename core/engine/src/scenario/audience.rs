//! The readers of the sentences about a run.

use core::hash::{Hash, Hasher};

use super::{Draft, Scenario};

/// The front end for which sentences are written.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Audience {
    /// The command line and programs, which use short names such as `p1`.
    #[default]
    Terminal,
    /// The site, which uses the shop's names such as Inventory.
    Page,
}

/// A value that is no part of its owner's identity. All such values are equal, and no file or link
/// stores one.
#[derive(Clone, Copy, Debug, Default)]
pub struct Incidental<T>(pub T);

impl<T> PartialEq for Incidental<T> {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl<T> Eq for Incidental<T> {}

impl<T> Hash for Incidental<T> {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

impl Draft {
    /// Sets the front end for which this run, and every run that is derived from it, is described.
    #[must_use]
    pub const fn addressed_to(mut self, audience: Audience) -> Self {
        self.audience.0 = audience;
        self
    }
}

impl Scenario {
    /// Returns this scenario, [addressed to](Draft::addressed_to) the page.
    #[must_use]
    pub fn for_page(self) -> Self {
        Self(self.0.addressed_to(Audience::Page))
    }
}
