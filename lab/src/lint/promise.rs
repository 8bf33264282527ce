//! Checks that YES votes, decisions and acknowledgements are durable before they are sent.

use alloc::{collections::BTreeMap, format, vec, vec::Vec};

use super::Lints;
use crate::{
    Decision, Diagnostic, Fix, Judge, Phase, Purpose, Span, Standing, StateInfo, Vote,
    code::{Statement, StatementKind},
    path::Path,
};

/// Maps each purpose to the statement that made its last record durable: the write itself, or a
/// later forced write.
type Written<'a> = BTreeMap<Purpose, &'a Statement>;

/// The length of the word `append`.
const LENGTH_OF_APPEND: u32 = 6;

impl Lints<'_, '_> {
    /// Warns if a YES vote, decision or acknowledgement is sent before its record is durable.
    pub(super) fn promises(&mut self) {
        if self.program.judge() != Judge::AtomicCommit {
            return;
        }

        let mut broken = vec![];
        // A booting process has just read its log, so its records are already on disk.
        for way in self.ways.iter().filter(|way| !way.boots()) {
            let mut written = Written::new();
            for statement in way.statements() {
                match statement.kind {
                    StatementKind::Write { forced, record, .. } => {
                        let purpose = self.program.records()[usize::from(record)].purpose;
                        written.insert(purpose, statement);
                        if forced {
                            for writes in written.values_mut() {
                                *writes = statement;
                            }
                        }
                    }
                    StatementKind::Send { message, .. } => {
                        broken.extend(self.broken_promise(way, &written, message, statement.span));
                    }
                    _ => {}
                }
            }
        }

        self.warnings.extend(broken);
    }

    /// Checks a sent message against the records written before it.
    fn broken_promise(
        &self,
        way: &Path<'_>,
        written: &Written<'_>,
        message: u8,
        span: Span,
    ) -> Option<Diagnostic> {
        let message = self.program.messages().get(usize::from(message))?;

        // A participant may commit instead of preparing, and its decision record then backs its YES.
        let commits = |state: &StateInfo| state.standing == Standing::Decided(Decision::Commit);
        let has_committed = written.contains_key(&Purpose::Decision)
            || self.states_in(way.handler.states).all(|(_, state)| commits(state));
        let (purpose, after_a_crash) = match (message.vote, message.phase) {
            (Some(Vote::Yes), _) if has_committed => (Purpose::Decision, "its vote"),
            (Some(Vote::Yes), _) => (Purpose::Prepare, "its vote"),
            (None, Phase::Decision) => (Purpose::Decision, "its decision"),
            (None, Phase::Acknowledgement) => (Purpose::Decision, "what it acknowledged"),
            _ => return None,
        };

        // A process in such a state has already written the record. One that has committed was
        // prepared before.
        let knows = |standing| match purpose {
            Purpose::Prepare => {
                matches!(standing, Standing::InDoubt | Standing::Decided(Decision::Commit))
            }
            _ => matches!(standing, Standing::Decided(_) | Standing::NotInvolved),
        };
        if self.states_in(way.handler.states).all(|(_, state)| knows(state.standing))
            || self.is_presumed(way)
        {
            return None;
        }

        let name = &message.name;
        let Some(writes) = written.get(&purpose) else {
            let text = format!(
                "`{name}` is sent before any record is forced, so a crash makes the process forget {after_a_crash}."
            );
            return Some(Diagnostic::warning(span, text, "forced-write"));
        };
        if matches!(writes.kind, StatementKind::Write { forced: true, .. }) {
            return None;
        }

        let text = format!(
            "`{name}` is sent before this record is on disk, so a crash can make the process forget \
                {after_a_crash}. Use `force` to wait for the write.",
        );
        let word = Span { end: writes.span.start + LENGTH_OF_APPEND, ..writes.span };
        let fix = Some(Fix { span: word, text: "force".into() });
        Some(Diagnostic { fix, ..Diagnostic::warning(writes.span, text, "forced-write") })
    }

    /// Returns whether a path reaches a decision that needs no record, because it is implied by an
    /// empty log or, for ABORT, by a log with only a `begin` record.
    fn is_presumed(&self, way: &Path<'_>) -> bool {
        let mut presumptions: Vec<Decision> =
            self.code.states.iter().filter_map(|state| state.presumes).collect();
        if self.notes_the_beginning() {
            presumptions.push(Decision::Abort);
        }

        let mut entered =
            way.entered().filter_map(|state| self.info.states.get(usize::from(state)));
        entered.any(|state| match state.standing {
            Standing::Decided(decision) => presumptions.contains(&decision),
            _ => false,
        })
    }

    /// Returns whether the start of the transaction is logged durably.
    fn notes_the_beginning(&self) -> bool {
        let begins =
            |record: u8| self.program.records()[usize::from(record)].purpose == Purpose::Begin;
        self.ways.iter().flat_map(Path::statements).any(|statement| {
            matches!(statement.kind, StatementKind::Write { forced: true, record, .. } if begins(record))
        })
    }
}
