//! Lints for crash recovery and unbounded state.

use alloc::{format, vec, vec::Vec};

use super::Lints;
use crate::{
    Kind, Purpose,
    code::{Event, Expression, StatementKind},
    path::{Path, Step},
    syntax::Operator,
};

impl Lints<'_, '_> {
    /// Warns about records that no `boot` handler reads, since they cannot help recovery.
    pub(super) fn records_unread(&mut self) {
        let asked: Vec<&Expression> = self
            .ways
            .iter()
            .flat_map(|way| &way.steps)
            .flat_map(|step| step.expressions())
            .collect();

        for (place, info) in self.program.records().iter().enumerate() {
            if info.purpose == Purpose::Begin {
                continue;
            }

            let is = |record: u8| usize::from(record) == place;
            let reads =
                |part: &Expression| matches!(part, Expression::Log { record, .. } if is(*record));
            let writes = self.ways.iter().flat_map(Path::statements).find(
                |statement| matches!(statement.kind, StatementKind::Write { record, .. } if is(record)),
            );
            let Some(writes) = writes else { continue };

            if !asked.iter().any(|expression| expression.any(&reads)) {
                let message = format!(
                    "`{0}` is never read after a crash: add `on boot when log has {0} {{ … }}` \
                     to recover from this record.",
                    info.name,
                );
                self.warn(writes.span, message, "failure-recovery");
            }
        }
    }

    /// Warns about variables that are read after a crash without having been restored.
    pub(super) fn variables_lost(&mut self) {
        let changed =
            self.ways.iter().filter(|way| !way.boots()).fold(0, |all, way| all | way.assigned());
        let changed = changed & !self.counts() & !self.tallies();

        let mut lost = vec![];
        for boot in self.ways.iter().filter(|way| way.boots()) {
            // A path that assigns nothing may be one on which the initial value is right.
            let paths = self.ways.iter().filter(|way| core::ptr::eq(way.handler, boot.handler));
            let missing = paths.fold(changed, |missing, way| missing & !way.assigned());
            let Some(state) = boot.entered().last() else { continue };

            let reader = self.ways.iter().find(|way| {
                !way.boots()
                    && way.handler.states & (1 << state) != 0
                    && way.read_first() & missing != 0
            });
            let Some(reader) = reader else { continue };

            let variable = (reader.read_first() & missing).trailing_zeros() as usize;
            let message = format!(
                "A crash resets `{}`, but line {} reads that variable in state `{}`. \
                 Restore its value in this handler.",
                self.info.variables[variable].name,
                reader.handler.span.at.line,
                self.info.states[usize::from(state)].name,
            );
            lost.push((boot.handler.span, message));
        }

        for (span, message) in lost {
            self.warn(span, message, "failure-recovery");
        }
    }

    /// Returns the variables used only for counting and comparing, which may safely reset after a
    /// crash.
    fn counts(&self) -> u64 {
        let mut used = 0;
        for statement in self.ways.iter().flat_map(Path::statements) {
            let own = match &statement.kind {
                StatementKind::Assign { place, .. } => place.variable(),
                _ => 0,
            };
            let read = statement.kind.expressions();
            used |= read.iter().fold(0, |all, value| all | value.variables()) & !own;
        }

        let numbers = self.info.variables.iter().enumerate();
        let numbers = numbers.filter(|(_, variable)| variable.kind == Kind::Number);
        numbers.fold(0, |all, (place, _)| all | 1 << place) & !used
    }

    /// Returns the sets that only collect processes, such as the senders of acknowledgements. After a
    /// crash, such a set rightly starts empty, and the process asks again.
    fn tallies(&self) -> u64 {
        let changed_by = |wanted: Operator| {
            let statements = self.ways.iter().flat_map(Path::statements);
            statements.fold(0, |all, statement| match &statement.kind {
                StatementKind::Assign { place, value: Expression::Binary { operator, .. } }
                    if *operator == wanted =>
                {
                    all | place.variable()
                }
                _ => all,
            })
        };

        let sets = self.info.variables.iter().enumerate();
        let sets = sets.filter(|(_, variable)| variable.kind == Kind::Processes);
        let sets = sets.fold(0, |all, (place, _)| all | 1 << place);
        sets & changed_by(Operator::Add) & !changed_by(Operator::Subtract)
    }

    /// Warns about unbounded counters, which keep creating new states for a search to visit.
    pub(super) fn counters(&mut self) {
        let mut grows = vec![];
        for way in self.ways.iter().filter(|way| is_repeatable(way)) {
            let conditions = way.steps.iter().filter(|step| matches!(step, Step::Asks(_)));
            let asked = conditions.fold(0, |all, step| all | step.read());
            for statement in way.statements() {
                let StatementKind::Assign { place, value } = &statement.kind else { continue };
                let adds = matches!(value, Expression::Binary { operator: Operator::Add, .. });
                // A condition on any variable that this path changes may be the limit.
                if adds && value.variables() & place.variable() != 0 && asked & way.assigned() == 0
                {
                    grows.push((statement.span, place.variable().trailing_zeros() as usize));
                }
            }
        }

        for (span, variable) in grows {
            let info = &self.info.variables[variable];
            if info.kind != Kind::Number {
                continue;
            }

            let message = format!(
                "This handler sets no limit on `{0}`. If it can run any number of times, a search never \
                 finishes. Add a guard such as `if {0} < 3 {{ … }}`.",
                info.name,
            );
            self.warn(span, message, "state-machine");
        }
    }
}

/// Returns whether a path can run again at once: its input recurs, and it ends in a state that its
/// handler covers.
fn is_repeatable(way: &Path<'_>) -> bool {
    let recurs = way
        .handler
        .events
        .iter()
        .any(|it| !matches!(it, Event::Boot | Event::EmptyBoot | Event::Start));
    recurs && way.entered().last().is_none_or(|state| way.handler.states & 1 << state != 0)
}
