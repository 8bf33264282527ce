//! Imports saved work, undoes an import or a reset, and reports the result. The course and the Lab
//! both offer this.

use coordinator_input::{Kind, clean};
use coordinator_learn::progress::Record;
use coordinator_protocols::words::list;

use super::{
    saved::{
        Location, Storage, Values,
        backup::{self, Backup, Merged, Refusal, Undo},
    },
    starters,
};
use crate::{
    platform::{
        keys::{self, Content},
        progress,
    },
    run::model::labels::count,
};

/// The maximum size of a file. Browsers store about 5 MB, which JSON makes at most seven times as
/// long, so every export is smaller.
pub(crate) const MAX_MEGABYTES: u16 = 200;

const NO_ROOM: &str = "browser storage is full or unavailable. To make room, delete earlier \
                       versions under Files in the Lab";

/// The message about an import, a reset or an undo.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Report {
    pub(crate) words: String,
    pub(crate) is_bad: bool,
    pub(crate) can_undo: bool,
}

impl Report {
    fn well(words: impl Into<String>) -> Self {
        Self { words: words.into(), is_bad: false, can_undo: false }
    }

    pub(crate) fn badly(words: String) -> Self {
        Self { is_bad: true, ..Self::well(words) }
    }

    /// Tells the components of this tab that the progress may have changed.
    pub(crate) fn announced(self) -> Self {
        progress::announce_change();
        self
    }
}

/// Parses a file, and downloads the starters of its documents.
pub(crate) async fn parse(text: &str) -> Result<Backup, Refusal> {
    let mut backup = Backup::parse(text)
        .or_else(|_| Backup::parse(&clean(text, Kind::Progress, |it| Backup::parse(it).is_ok())))?;
    backup.starters = starters::download(backup.locations()).await;
    Ok(backup)
}

/// Merges a backup into the saved work, or changes nothing. `from` names its origin.
pub(crate) fn import(storage: &dyn Storage, from: &str, backup: Result<Backup, Refusal>) -> Report {
    let refused = |why: &str| Report::badly(format!("Nothing was imported from {from}: {why}."));
    let values = storage.values();
    let Ok(before) = backup::progress(&values) else {
        return refused("the progress that is saved in this browser cannot be read");
    };
    let merged = match backup.and_then(|it| it.merge(&values, storage.now())) {
        Ok(merged) => merged,
        Err(error) => return refused(&error.to_string()),
    };

    let skipped = skipped(&merged) + &left_out(&merged);
    if merged.entries.is_empty() {
        return Report::well(if skipped.is_empty() {
            format!("Nothing was imported, because {from} has nothing new.")
        } else {
            format!("Nothing was imported from {from}.{skipped}")
        });
    }
    if !storage.write_all(&merged.entries) {
        return refused(NO_ROOM);
    }

    let after = backup::progress(&storage.values()).unwrap_or_else(|_| before.clone());
    let words = format!(
        "{}{}{}{skipped}",
        imported_progress(from, &before, &after),
        imported_marks(&before, &after),
        imported_work(&merged),
    );
    offer_undo(storage, &values, &words)
}

/// Saves what reverts the storage to `before`, and reports the change that `words` describe.
pub(crate) fn offer_undo(storage: &dyn Storage, before: &Values, words: &str) -> Report {
    // Undo would otherwise seem to revert this change, and revert an earlier one instead.
    storage.write(keys::LAST_CHANGE.name(), None);
    match Undo::between(before, &storage.values()) {
        None => Report::well(words),
        Some(undo) if undo.store(storage) => {
            let words = format!("{words} Undo restores your earlier progress and texts.");
            Report { can_undo: true, ..Report::well(words) }
        }
        Some(_) => {
            Report::badly(format!("{words} Browser storage is full, so you cannot undo this."))
        }
    }
}

/// Reverts the last import or reset, or changes nothing.
pub(crate) fn undo(storage: &dyn Storage) -> Report {
    let Some(undo) = Undo::load(storage) else { return Report::well("There is nothing to undo.") };
    let restored = match undo.revert(&storage.values(), storage.now()) {
        Ok((entries, restored)) if storage.write_all(&entries) => restored,
        Ok(_) => {
            let words = format!("Nothing was changed: {NO_ROOM}. You can try Undo again.");
            return Report { can_undo: true, ..Report::badly(words) };
        }
        Err(error) => return Report::badly(format!("Nothing was changed: {error}.")),
    };

    let texts = naming(&restored, |names| {
        format!(
            " Restored {names}. The work that this replaced is under Files, in “Earlier versions”."
        )
    });
    Report::well(format!(
        "Your earlier progress has been restored. Anything you solved since then still counts.{texts}"
    ))
}

/// Returns a sentence about the names of documents. It is empty if there are none.
fn naming(documents: &[Location], sentence: impl FnOnce(String) -> String) -> String {
    let names: Vec<String> = documents.iter().map(Location::name).collect();
    if names.is_empty() { String::new() } else { sentence(list(&names)) }
}

/// Counts the exercises and questions that an import has added.
fn imported_progress(from: &str, before: &Record, after: &Record) -> String {
    let added = [
        (after.solved() - before.solved(), "solved exercise", "solved exercises"),
        (after.cards().len() - before.cards().len(), "interview question", "interview questions"),
    ];
    let added = added.into_iter().filter(|(number, ..)| *number > 0);
    let added: Vec<String> = added.map(|(number, one, many)| count(number, one, many)).collect();
    if added.is_empty() {
        format!("Merged {from} with your work.")
    } else {
        format!("Imported {} from {from}.", added.join(" and "))
    }
}

/// Names what an import has left out. The text is empty if there is nothing.
fn skipped(merged: &Merged) -> String {
    let Some(first) = merged.skipped.first() else { return String::new() };
    let all = count(merged.skipped.len(), "item", "items");
    format!(
        " Skipped {all}, such as {first}: the data is unknown or unreadable, in the file or in this browser."
    )
}

/// Counts the recent runs for which their list had no place. The text is empty if there are none.
fn left_out(merged: &Merged) -> String {
    if merged.left_out == 0 {
        return String::new();
    }
    let all = count(merged.left_out, "recent run", "recent runs");
    format!(" Left out {all}: this browser has its own, or its list is full.")
}

/// Counts the challenges whose mark an import added or changed. The text is empty if there are
/// none.
fn imported_marks(before: &Record, after: &Record) -> String {
    match after.marks().filter(|(id, mark)| before.mark(id) != Some(*mark)).count() {
        0 => String::new(),
        changed => format!(" Imported {} from Play.", count(changed, "challenge", "challenges")),
    }
}

/// Describes the work besides the progress that an import added or changed.
fn imported_work(merged: &Merged) -> String {
    let mut words = Vec::new();
    if merged.documents() > 0 {
        words.push(format!(" Imported {}.", count(merged.documents(), "document", "documents")));
    }
    words.push(naming(&merged.opened, |names| format!(" Opened the imported text of {names}.")));
    words.push(naming(&merged.kept, |names| format!(" Kept the open text of {names}.")));
    if merged.conflicts > 0 {
        words.push(
            " Where the texts differed, the other one is under Files, in “Earlier versions”."
                .into(),
        );
    }
    words.extend(merged.others.iter().map(|content| {
        match content {
            Content::Place => " Imported your place in the course.",
            Content::Draft => " Imported the draft of a tour.",
            Content::Drafts => {
                " Imported homework, which is under “Switch to another draft” in the task builder."
            }
            Content::Attempts => " Imported your answers to homework.",
            Content::OtherAttempts => {
                " Some imported answers are under “Switch to another answer” on the pages of their tasks."
            }
            Content::Runs => " Imported recent runs.",
            Content::Progress | Content::Document | Content::Preference => "",
        }
        .into()
    }));
    words.concat()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::editor::saved::{Memory, SavedDocument};

    #[test]
    fn the_report_names_each_changed_document_and_offers_undo_for_a_replaced_text() {
        let (from, to) = (Memory::new(), Memory::new());
        let edit = |storage: &'static Memory, location, text| {
            SavedDocument::open(storage, location).edit(text, 0.0);
        };
        let transfer = || import(to, "a.json", Backup::parse(&backup::export(from.values())));
        edit(from, Location::Lab, "old");
        edit(to, Location::Lab, "new");
        let report = transfer();
        assert!(report.words.contains("Kept the open text of your protocol in"), "{report:?}");
        assert!(report.words.starts_with("Merged a.json with your work.") && !report.can_undo);

        edit(to, Location::Design(None), "mine");
        edit(from, Location::Design(None), "theirs");
        edit(from, Location::Saga, "theirs");
        let report = transfer();
        let opened = "Imported 2 documents. Opened the imported text of your design and your saga.";
        assert!(report.words.contains(opened) && report.can_undo, "{report:?}");

        assert!(undo(to).words.contains("Restored your design and your saga."));
        assert_eq!(&**SavedDocument::open(to, Location::Design(None)).text(), "mine");
    }

    #[test]
    fn the_report_counts_the_exercises() {
        let backup = Backup::parse(r#"{"version":1,"solved":["tasks/saga#break-1"]}"#);
        let report = import(Memory::new(), "a.json", backup);
        assert!(
            report.words.starts_with("Imported 1 solved exercise from a.json.") && report.can_undo
        );
    }
}
