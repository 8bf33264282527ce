//! Describes the faults of a run in a limited number of statements.

use alloc::{vec, vec::Vec};

use super::{Placed, Subject};
use crate::{
    event::Event,
    fault::Fault,
    simulate::SourceLines,
    story::{
        beats::fault, counterfactual::is_repair, crash::Crash, intervention::Disturbance,
        statement::Statement, suspects::Run,
    },
};

/// The maximum number of faults to examine.
pub(super) const MAX_EXAMINED: usize = 40;
/// The maximum number of faults that share the last statement.
const MAX_SHARED: usize = 2;

/// The steps of the faults that a cause may name.
#[derive(Clone, Copy)]
pub(super) struct Blame<'b> {
    /// The faults that the deciding events depend on.
    pub(super) necessary: &'b [u32],
    /// The faults of a run whose deciding events depend on none.
    pub(super) survived: &'b [u32],
    pub(super) lines: &'b SourceLines,
}

/// The statements about some faults, and the crashes among them with their steps.
pub(super) struct Faults<'a> {
    pub(super) statements: Vec<(Subject, Placed<'a>)>,
    /// A later fault that shares the place of the last statement.
    pub(super) sharing: Option<(Subject, Placed<'a>)>,
    pub(super) crashes: Vec<(u32, Crash<'a>)>,
}

impl<'a> Faults<'a> {
    /// Describes the faults of these steps in at most `room` statements, or in one if there is no
    /// room.
    pub(super) fn of(run: Run<'a>, steps: &[u32], lines: &SourceLines, room: usize) -> Self {
        let mut faults = Self { statements: vec![], sharing: None, crashes: vec![] };
        for step in steps.iter().take(MAX_EXAMINED) {
            faults.add(run, *step, lines);
        }
        faults.merge_crashes();

        let (all, room) = (&mut faults.statements, room.max(1));
        if all.len() > room {
            all.retain(|(_, it)| !is_repair(run.trace, it.step));
        }

        let has_more = steps.len() > MAX_EXAMINED;
        if all.len() > room || has_more {
            all.sort_by_key(|(_, it)| match fault(run.trace, it.step) {
                Some(Fault::Duplicate(_) | Fault::Delay { .. } | Fault::Fail { .. }) => 2,
                Some(Fault::Crash(_) | Fault::Cut { .. }) => 0,
                _ => 1,
            });
            let rest = all.split_off(all.len().min(room - 1));
            faults.share(run, rest, has_more);
        }

        faults
    }

    /// Combines the faults that did not fit, so that they take the place of one statement.
    /// `has_more` indicates that some faults were not examined.
    fn share(
        &mut self,
        Run { trace, .. }: Run<'a>,
        mut rest: Vec<(Subject, Placed<'a>)>,
        has_more: bool,
    ) {
        let crash = |(_, it): &(Subject, Placed<'_>)| {
            let found = self.crashes.iter().find(|(step, _)| *step == it.step);
            found.filter(|_| matches!(it.statement, Statement::Crashed(_)))
        };

        let steps = || rest.iter().map(|(_, it)| it.step);
        let span = steps().min().unwrap_or(0)..steps().max().unwrap_or(0);
        let is_turn = |it: &Event| {
            matches!(it, Event::Recovered { .. } | Event::TimedOut { .. })
                || it.new_decision().is_some()
        };
        if rest.len() > MAX_SHARED
            && !span.flat_map(|step| trace.events_of(step)).any(is_turn)
            && let Some(crashes) = rest.iter().map(crash).collect::<Option<Vec<_>>>()
        {
            let who = crashes.iter().flat_map(|(_, it)| it.victims()).collect();
            let together = Placed::new(Statement::CrashedTogether(who), rest[0].1.step, None);
            rest = vec![(Subject::Other, together)];
        }

        let mut left_out = rest.split_off(rest.len().min(MAX_SHARED));
        left_out.sort_by_key(|(_, it)| it.step);
        rest.sort_by_key(|(_, it)| it.step);
        let has_more = has_more || left_out.len() > MAX_SHARED;
        if let Some((subject, last)) = rest.last_mut().filter(|_| has_more || !left_out.is_empty())
        {
            let named = left_out
                .iter()
                .take(MAX_SHARED)
                .filter_map(|(_, it)| Some((it.step, fault(trace, it.step)?)));
            let more = Statement::MoreFaults(named.collect(), has_more);
            (*subject, last.statement) =
                (Subject::Other, Statement::Several(vec![last.statement.clone(), more]));
        }

        let mut rest = rest.into_iter();
        self.statements.extend(rest.next());
        self.sharing = rest.next();
    }

    fn add(&mut self, Run { trace, reactions, .. }: Run<'a>, step: u32, lines: &SourceLines) {
        if let Some(crash) = Crash::at(trace, step, reactions, lines) {
            let statement = Statement::Crashed(crash.statement(false));
            if self.statements.iter().all(|(_, it)| it.statement != statement) {
                self.statements
                    .push((Subject::Fault(step), Placed::new(statement, step, crash.line())));
                self.crashes.push((step, crash));
            }
            return;
        }

        let Some(new) = Disturbance::at(trace, step) else { return };
        for (_, known) in &mut self.statements {
            if let Statement::Disturbed(known) = &mut known.statement
                && let Some(merged) = known.merged(new)
            {
                *known = merged;
                return;
            }
        }

        let message = trace.events_of(step).iter().find_map(Event::message);
        let line =
            message.and_then(|it| trace.steps[trace.messages[it.index()].sent_in as usize].line);
        self.statements
            .push((Subject::Fault(step), Placed::new(Statement::Disturbed(new), step, line)));
    }

    /// Gives crashes in consecutive steps one statement, unless one of them has details to report.
    fn merge_crashes(&mut self) {
        let plain: Vec<_> = self.crashes.iter().filter(|(_, it)| it.is_plain()).collect();
        for series in plain.chunk_by(|one, next| one.0 + 1 == next.0) {
            let [.., _, (last, _)] = series else { continue };
            let who = series.iter().flat_map(|(_, it)| it.victims()).collect();
            self.statements
                .retain(|(it, _)| series.iter().all(|(at, _)| *it != Subject::Fault(*at)));
            let merged = Placed::new(Statement::CrashedTogether(who), *last, None);
            self.statements.push((Subject::Fault(*last), merged));
        }
    }
}
