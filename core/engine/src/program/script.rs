//! A script with values, as a scenario stores it.
//!
//! The simulator follows the script's order of statements, and the search ignores it.

use alloc::{
    string::{String, ToString},
    sync::Arc,
    vec::Vec,
};
use core::any::Any;

use coordinator_protocols::protocol::{Script, ScriptValues};

use super::{PACK, Pack, Workload};

/// A shared handle to a [`Workload`]. Code that only passes it on links none of the workload's code.
#[derive(Clone, Debug, Eq)]
pub struct StoredWorkload(Arc<dyn ScriptValues>);

impl PartialEq for StoredWorkload {
    fn eq(&self, other: &Self) -> bool {
        self.text() == other.text()
    }
}

/// A workload with its text and its script, which every build of a scenario needs.
pub(super) struct Stored {
    pub(super) workload: Workload,
    text: String,
    script: Script,
    pack: Pack,
}

impl Stored {
    pub(super) fn of(values: &dyn ScriptValues) -> &Self {
        let values: &dyn Any = values;
        values.downcast_ref().expect("only `StoredWorkload::new` creates a script with values")
    }
}

impl ScriptValues for Stored {
    fn text(&self) -> &str {
        &self.text
    }

    fn key_name(&self, key: u8) -> &str {
        self.workload.name(key)
    }

    fn original_of(&self, transaction: usize) -> Option<usize> {
        self.workload.original_of(transaction)
    }
}

impl StoredWorkload {
    pub(crate) fn new(workload: Workload) -> Self {
        let (text, script) = (workload.to_string(), workload.script());
        Self(Arc::new(Stored { workload, text, script, pack: PACK }))
    }

    /// Returns the text that files and links store.
    pub fn text(&self) -> &str {
        self.0.text()
    }

    pub(crate) fn workload(&self) -> &Workload {
        &Stored::of(&*self.0).workload
    }

    /// Returns [`Workload::script`].
    pub(crate) fn script(&self) -> &Script {
        &Stored::of(&*self.0).script
    }

    /// Returns the text, compressed for a link.
    pub(crate) fn packed(&self) -> Vec<u8> {
        (Stored::of(&*self.0).pack)(self.text())
    }

    pub(crate) fn values(&self) -> Arc<dyn ScriptValues> {
        self.0.clone()
    }
}
