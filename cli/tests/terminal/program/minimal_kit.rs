//! Programs that use a minimal Python kit, whose greeting omits optional fields of the wire protocol, such as `log`.

use std::fs;

use coordinator_program::Language;

use super::{Project, edited};
use crate::heard::Heard;

const KIT: &str = include_str!("minimal_kit/coordinator.py");
pub(super) const SAGA: &str = include_str!("minimal_kit/saga.py");
pub(super) const TWO_PHASE: &str = include_str!("minimal_kit/main.py");

impl Project {
    /// Creates an edited program. If `log` is given, the kit sends it in the greeting.
    #[track_caller]
    pub(super) fn minimal(
        name: &str,
        log: Option<&str>,
        source: &str,
        edits: &[(&str, &str)],
    ) -> Self {
        let project = Self::new(name, Language::Python, &edited(source, edits));
        let field = log.map(|log| ("{\"wire\": 1,", format!("{{\"wire\": 1, \"log\": \"{log}\",")));
        fs::write(project.main.with_file_name("coordinator.py"), edited(KIT, field.as_slice()))
            .unwrap();
        project
    }
}

/// Returns a row of the bounds of a check, or an empty string if there is none of this name.
pub(super) fn bound(check: &Heard, name: &str) -> String {
    let report = check.json();
    let row = report["bounds"].as_array().unwrap().iter().find(|row| row["name"] == name);
    row.map_or("", |row| row["value"].as_str().unwrap()).into()
}
