//! Describes the faults of a run.

use alloc::{vec, vec::Vec};

use coordinator_engine::simulate::SourceLines;

use super::{Placed, Subject, suspects::Run};
use crate::story::{
    facts::events::message_at,
    statement::{Statement, crash::Crash, disturbance::Disturbance},
};

/// The maximum number of faults with statements of their own. The closing line has the others.
pub(super) const MAX_TOLD: usize = 12;

/// The steps of the faults that a cause may name.
#[derive(Clone, Copy)]
pub(super) struct Blame<'b> {
    /// The faults that the deciding events depend on.
    pub(super) necessary: &'b [u32],
    /// The other faults of a correct run.
    pub(super) survived: &'b [u32],
    pub(super) lines: &'b SourceLines,
}

/// The statements about some faults, and the crashes among them with their steps.
pub(super) struct Faults<'a> {
    pub(super) statements: Vec<(Subject, Placed<'a>)>,
    pub(super) crashes: Vec<(u32, Crash<'a>)>,
}

impl<'a> Faults<'a> {
    /// Describes the faults of these steps, and merges them into the `statements` so far.
    pub(super) fn of(
        run: Run<'a>,
        steps: &[u32],
        lines: &SourceLines,
        statements: Vec<(Subject, Placed<'a>)>,
    ) -> Self {
        let mut faults = Self { statements, crashes: vec![] };
        for step in steps {
            faults.add(run, *step, lines);
        }
        faults.merge_crashes();
        faults
    }

    fn add(&mut self, Run { trace, reactions, .. }: Run<'a>, step: u32, lines: &SourceLines) {
        if let Some(crash) = Crash::at(trace, step, reactions, lines) {
            let statement = Statement::Crashed(crash.statement());
            if self.statements.iter().all(|(_, known)| known.statement != statement) {
                self.statements
                    .push((Subject::Fault(step), Placed::new(statement, step, crash.line())));
                self.crashes.push((step, crash));
            }
            return;
        }

        let Some(new) = Disturbance::at(trace, step) else { return };
        for (_, placed) in &mut self.statements {
            if let Statement::Disturbed(known) = &mut placed.statement
                && let Some(merged) = known.merged(new)
            {
                *known = merged;
                placed.step = placed.step.min(step);
                return;
            }
        }

        let line = message_at(trace, step).and_then(|sent| trace.steps[sent.sent_in as usize].line);
        self.statements
            .push((Subject::Fault(step), Placed::new(Statement::Disturbed(new), step, line)));
    }

    /// Gives crashes in consecutive steps one statement, unless one of them has details to report.
    fn merge_crashes(&mut self) {
        let plain: Vec<_> = self.crashes.iter().filter(|(_, crash)| crash.is_plain()).collect();
        for series in plain.chunk_by(|one, next| one.0 + 1 == next.0) {
            let [.., _, (last, _)] = series else { continue };
            let who = series.iter().flat_map(|(_, crash)| crash.victims()).collect();
            self.statements.retain(|(subject, _)| {
                series.iter().all(|(at, _)| *subject != Subject::Fault(*at))
            });
            let merged = Placed::new(Statement::CrashedTogether(who), *last, None);
            self.statements.push((Subject::Fault(*last), merged));
        }
    }
}
