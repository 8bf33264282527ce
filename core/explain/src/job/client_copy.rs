//! Explains an anomaly of a script whose `if` may have been meant as SQL's `WHERE`.

use alloc::format;

use coordinator_engine::{analysis::verdict::Anomaly, program::SetupExt};
use coordinator_protocols::protocol::{Level, PropertyId};

use super::Job;
use crate::report::{NoteKind, NoteReport};

impl Job {
    /// Returns the note for a script that tests a value which it has read without a lock, if the
    /// check has failed on an anomaly, or has found a lost update that the level allows.
    pub(super) fn client_copy_note(&self) -> Option<NoteReport> {
        let is_anomaly = |id| {
            let key = PropertyId::of_code(id);
            matches!(key, Some(PropertyId::Serialisability | PropertyId::NoDirtyRead))
                || Anomaly::named(id).is_some()
        };
        let property = self.witness().and_then(|run| run.property);
        let has_failed = property.is_some_and(is_anomaly);
        let loses_update = self.anomalies.found.iter().any(|found| found.0 == Anomaly::LostUpdate);
        if !self.has_notes || !(has_failed || loses_update) {
            return None;
        }

        // At serialisable, every read locks its row, so the copy is current.
        let setup = self.query().scenario.setup();
        Level::of(&setup).filter(|level| *level != Level::Serialisable)?;

        let key = setup.key_name(setup.workload()?.key_tested_after_read()?);
        let mut sentence = format!(
            "After r({key}), “if” sees the client's copy of {key}, unlike SQL's WHERE, which tests the row in the \
             database. A script cannot express optimistic locking, but a design can."
        );
        if property.and_then(Anomaly::named) == Some(Anomaly::WriteSkew) {
            sentence += " A version check prevents write skew only if both transactions update that version.";
        }
        Some(NoteReport { kind: NoteKind::ClientCopy, sentence, why: None, link: None })
    }
}
