//! The card of a shard: its rows with their values, locks and versions.

use coordinator_engine::analysis::{
    history::{Row, Verb, Version, VersionState},
    verdict::Anomaly,
};
use coordinator_protocols::protocol::{Level, OutcomeStatus, ProcessId, ProcessSet};

use super::{
    facts::{Facts, is_open},
    sheet::{Block, Detail, Line, Sheet},
};
use crate::run::{model::words::listed, picture::Tone};

struct Shard<'a> {
    facts: &'a Facts<'a>,
    id: ProcessId,
    detail: Detail,
}

/// Returns the card of a shard.
pub(super) fn sheet(facts: &Facts<'_>, id: ProcessId, detail: Detail) -> Sheet {
    let shard = Shard { facts, id, detail };
    let blocks = shard.rows().map(|row| shard.row(row)).chain([shard.summary()]).collect();
    Sheet { state: shard.state(), blocks }
}

/// Returns the card of the timestamp service.
pub(super) fn timestamps(detail: Detail) -> Sheet {
    let line = Line::note("", "Puts snapshots and commits in one order");
    let lines = if detail.is_tiny() { vec![] } else { vec![line] };
    Sheet { state: (Tone::Idle, "Up".into()), blocks: vec![Block { class: "", lines }] }
}

impl Shard<'_> {
    fn rows(&self) -> impl Iterator<Item = &Row> {
        self.facts.history.rows.iter().filter(|row| row.shard == self.id)
    }

    fn state(&self) -> (Tone, String) {
        let status = &self.facts.snapshot.processes[self.id.index()].status;
        let (tone, words) = match (self.skewed(), self.total()) {
            _ if self.rows().any(|row| self.overwriters(row).next().is_some()) => {
                (Tone::Wrong, "Lost an update")
            }
            (_, Some((_, ..0, 0..))) => (Tone::Wrong, "Overdrawn"),
            (Some(_), _) => (Tone::Wrong, "Write skew"),
            _ if self.rows().any(|row| self.expected(row).is_some()) => {
                (Tone::Wrong, "Wrong value")
            }
            _ if self.facts.blocked.contains(self.id) => (Tone::Blocked, "Blocked, in doubt"),
            _ if status.outcome_status == OutcomeStatus::InDoubt => (Tone::InDoubt, "In doubt"),
            _ if self.rows().next().is_none() => (Tone::Idle, "No rows"),
            _ => (Tone::Idle, "Up"),
        };
        (tone, words.into())
    }

    /// Returns the transactions that have overwritten an update of a row.
    fn overwriters(&self, row: &Row) -> impl Iterator<Item = ProcessId> {
        let lost = self.facts.all(Anomaly::LostUpdate).filter(|update| update.key == row.key);
        let is_committed = |by: &ProcessId| {
            row.version(Some(*by)).is_some_and(|version| version.state == VersionState::Committed)
        };
        lost.map(|update| update.reader).filter(is_committed)
    }

    /// Returns the values that the serial orders give a row, if its own is none of them.
    fn expected(&self, row: &Row) -> Option<String> {
        // The value is not wrong while a commit is still on its way to the shard.
        if !self.facts.is_settled(row) {
            return None;
        }

        let actual = row.current().value?;
        let values = self.facts.history.serial_values(row.key);
        if values.is_empty() || values.contains(&actual) {
            return None;
        }

        let words = values.iter().take(2).map(|value| self.facts.value(row.key, Some(*value)));
        let more = if values.len() > 2 { "…" } else { "" };
        Some(listed(&words.collect::<Vec<_>>(), "or") + more)
    }

    fn row(&self, row: &Row) -> Block {
        let facts = self.facts;
        let expected = self.expected(row);
        let is_wrong = expected.is_some() || self.overwriters(row).next().is_some();
        let value = facts.value(row.key, row.current().value);
        let class = if is_wrong { "is-wrong" } else { "" };

        let mut lines = vec![Line::entry(class, facts.key(row.key), value)];
        lines.extend(expected.map(|values| Line::entry("", "Should be", values)));
        if !self.detail.is_tiny() {
            lines.extend(self.lock(row));
            for version in &row.versions {
                if self.detail == Detail::Full || is_open(version.state) {
                    lines.push(self.version(row, version));
                }
            }
        }
        Block { class: "is-row", lines }
    }

    /// Describes a row's lock. Users' stores do not report theirs.
    fn lock(&self, row: &Row) -> Vec<Line> {
        let facts = self.facts;
        let level = Level::of(&facts.trace.setup);

        let mut lines = Vec::new();
        if !row.holders.is_empty() {
            let kind = if row.is_exclusive { "Locked" } else { "Read-locked" };
            lines.push(Line::note("is-lock", format!("{kind} by {}", facts.names(row.holders))));
        } else if level.is_some_and(|level| level != Level::NoIsolation) {
            lines.push(Line::note("", "Not locked"));
        }

        let waiters: ProcessSet = row.waiters.iter().copied().collect();
        if !waiters.is_empty() {
            let verb = if waiters.len() == 1 { "waits" } else { "wait" };
            lines.push(Line::note("is-waiting", format!("{} {verb}", facts.names(waiters))));
        }
        lines
    }

    fn version(&self, row: &Row, version: &Version) -> Line {
        let facts = self.facts;
        let class = match version.state {
            VersionState::Undone => "is-undone",
            state if is_open(state) => "is-waiting",
            _ if self.overwriters(row).any(|by| version.writer == Some(by)) => "is-wrong",
            _ if version == row.current() => "",
            _ => "is-old",
        };

        let text = match version.writer {
            Some(writer) => self.origin(row, version, writer),
            None => "at the start".into(),
        };
        Line::note(class, text).after(facts.value(row.key, version.value))
    }

    /// Names the writer of a version, with the version's state or the value from which it was
    /// computed.
    fn origin(&self, row: &Row, version: &Version, writer: ProcessId) -> String {
        let remark = match version.state {
            VersionState::Undone => Some("undone".into()),
            VersionState::Uncommitted => Some("uncommitted".into()),
            VersionState::Prepared => Some("in doubt".into()),
            VersionState::Committed => {
                self.source(row, writer).map(|value| format!("from {value}"))
            }
        };
        let name = self.facts.name(writer);
        match remark {
            Some(remark) => format!("by {name}, {remark}"),
            None => format!("by {name}"),
        }
    }

    /// Returns the value of a row from which a transaction computed its write.
    fn source(&self, row: &Row, writer: ProcessId) -> Option<String> {
        let mut statements = self.facts.history.transaction(writer)?.statements.iter();
        let write = statements
            .find(|statement| statement.verb == Verb::Write && statement.key == Some(row.key))?;
        let (_, value) = write.inputs.iter().find(|(key, _)| *key == row.key)?;
        Some(self.facts.value(row.key, Some(*value)))
    }

    /// Returns the rows of a write skew that concerns this shard, once both have their new values.
    fn skewed(&self) -> Option<[&Row; 2]> {
        let history = &self.facts.history;
        let mut all = (self.facts.all(Anomaly::WriteSkew))
            .filter_map(|skew| Some([history.row(skew.key)?, history.row(skew.other_key?)?]));
        all.find(|rows| {
            rows.iter().any(|row| row.shard == self.id)
                && rows.iter().all(|row| self.facts.is_settled(row))
        })
    }

    /// Returns a key of a write skew, the sum of both rows, and the sum that every serial order
    /// gives instead.
    fn total(&self) -> Option<(u8, i64, i64)> {
        let [first, second] =
            self.skewed().filter(|rows| self.facts.can_add(rows.map(|row| row.key)))?;
        let actual = first.current().value?.checked_add(second.current().value?)?;
        let expected = self
            .facts
            .expected(actual, |run| run.value(first.key)?.checked_add(run.value(second.key)?))?;
        Some((first.key, actual, expected))
    }

    /// Returns the total that the script's conditions test, if one of its rows is on this shard.
    fn checked_total(&self) -> Option<Block> {
        let history = &self.facts.history;
        let [first, second] = history.workload.checked_total()?.map(|key| history.row(key));
        let rows = [first?, second?];
        // Among further keys, “both” would not say which.
        let is_shown = history.workload.keys().len() == rows.len()
            && rows.iter().any(|row| row.shard == self.id)
            && rows.iter().all(|row| self.facts.is_settled(row));
        if !is_shown {
            return None;
        }

        let total = rows[0].current().value?.checked_add(rows[1].current().value?);
        let line = Line::entry("", "Total of both", self.facts.value(rows[0].key, total));
        Some(Block { class: "", lines: vec![line] })
    }

    fn summary(&self) -> Block {
        let Some((key, actual, expected)) = self.total() else {
            return self.checked_total().unwrap_or_default();
        };
        let value = |amount| self.facts.value(key, Some(amount));
        let lines = vec![
            Line::entry("is-wrong", "Total of both", value(actual)),
            Line::entry("", "Should be", value(expected)),
        ];
        Block { class: "is-harm", lines }
    }
}
