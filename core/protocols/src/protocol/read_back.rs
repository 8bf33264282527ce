//! The read-back: a last transaction of a user's store, which reads every key. Without it, a lost
//! write would look like a reader that came first.
//!
//! Its client gets no input when the run begins. `Fault::Rival` at
//! that client starts it, so a run records the moment like any other intervention.

use alloc::{collections::BTreeSet, vec::Vec};

use super::{Choice, Operation, OptionInfo, OptionKind, ProcessId, Script, Setup};
use crate::num::bounded;

/// The option of a user's store that adds the read-back.
pub const READ_BACK: OptionInfo = OptionInfo {
    id: "read-back",
    name: "Read-back",
    about: "Whether one more client waits to read every key. A check starts it once the other transactions have ended.",
    kind: OptionKind::Choice(&[Choice { id: "no", name: "no" }, Choice { id: "yes", name: "yes" }]),
    default: 0,
};

impl Script {
    /// Returns the transaction that reads each key of this script.
    pub fn read_back(&self) -> Vec<Operation> {
        let keys: BTreeSet<u8> = self.transactions.iter().flatten().map(|it| it.object).collect();
        keys.into_iter().map(|object| Operation { verb: Operation::READ, object }).collect()
    }
}

impl Setup {
    /// Returns whether the run has a read-back, which is then the last transaction of its script.
    pub fn reads_back(&self) -> bool {
        let place = self.program.as_ref().and_then(|program| program.info().option(READ_BACK.id));
        place.is_some_and(|place| self.options.get(place) > 0)
    }

    /// Returns the client of the read-back, if the run has one.
    pub fn last_reader(&self) -> Option<ProcessId> {
        self.reads_back().then(|| ProcessId(bounded(self.script.transactions.len() - 1)))
    }
}
