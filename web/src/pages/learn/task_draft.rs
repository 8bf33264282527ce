//! The task builder's draft. Each tab keeps its own, and a new tab starts with the one edited last.

use coordinator_core::scenario::{Link, Scenario, entry_of};
use coordinator_learn::{run, task_link::TaskLink};
use serde::{Deserialize, Serialize};

use crate::platform::{page, storage};

const KEY: &str = "coordinator-task-draft";
/// Far more than any task that fits in a link.
const MAX_BYTES: usize = 64_000;

/// The fields of the form.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Draft {
    pub(super) title: String,
    pub(super) task: TaskLink,
}

impl Draft {
    /// Returns the saved draft. A run in the URL replaces the draft's run.
    pub(super) fn open() -> Self {
        let saved = storage::read_in_tab(KEY).or_else(|| storage::read(KEY));
        let mut draft =
            saved.and_then(|text| serde_json::from_str(&text).ok()).unwrap_or_else(|| Self {
                task: TaskLink { run: "2pc-commit".into(), ..TaskLink::default() },
                ..Self::default()
            });
        // The fragment may also be an anchor, such as the skip link's.
        if let Some(Ok(run)) = page::fragment().strip_prefix('#').map(run::read) {
            draft.task.run = reference(run);
            if draft.save() {
                // Otherwise a reload would undo later changes to the run.
                page::write_address("#");
            }
        }
        draft
    }

    /// Saves the draft, and returns whether that succeeded.
    pub(super) fn save(&self) -> bool {
        let text = serde_json::to_string(self).ok().filter(|text| text.len() <= MAX_BYTES);
        text.is_some_and(|text| {
            storage::keep_in_tab(KEY, &text);
            storage::keep(KEY, &text)
        })
    }
}

/// Returns a run's name in the library, or else its link code.
pub(super) fn reference(run: Scenario) -> String {
    entry_of(&run).map_or_else(|| Link::new(run).code(), |entry| entry.id.to_owned())
}
