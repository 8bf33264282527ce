//! Tells how a correct run got past its faults.

use alloc::vec::Vec;

use coordinator_engine::fault::Fault;

use super::{ENOUGH, Selection};
use crate::story::{
    cause::{
        Link, Placed, Subject,
        faults::{Blame, MAX_TOLD},
        recovery,
        suspects::Run,
    },
    facts::faults::{blocking_crash, ends_doubt, fault, last_block, unblocked},
    statement::Statement,
};

impl Selection<'_> {
    /// Describes how a correct run recovered from its faults. Any remaining room goes to the faults
    /// that it survived, each together with its recovery.
    pub(super) fn add_recoveries(&mut self, Blame { necessary, survived, lines }: Blame<'_>) {
        let is_fine = !self.is_wrong() && self.run.waiting().is_empty();
        let acts = |link: &Link<'_>| match link {
            Link::Reaction(index) => self.run.reactions[*index].effects().next().is_some(),
            Link::Fact(..) | Link::State(..) => true,
        };
        let recoveries = necessary.iter().filter_map(|step| recovery::of(self.run, *step));
        let recoveries: Vec<_> = recoveries.filter(|link| is_fine && acts(link)).collect();
        for (nth, link) in recoveries.into_iter().enumerate() {
            if nth == 0 || matches!(link, Link::Fact(.., Statement::Recovered(_))) {
                self.add_link(link);
            }
        }

        let with_recovery = |step: &u32| Some((*step, recovery::of(self.run, *step)?));
        let (mut steps, links): (Vec<_>, Vec<_>) =
            survived.iter().take(MAX_TOLD).filter_map(with_recovery).unzip();
        // The first fault is where the run leaves its usual course.
        if necessary.is_empty() && links.is_empty() && self.chosen.len() < ENOUGH {
            steps.extend(survived.first());
        }
        self.add_faults(&steps, lines);
        for link in links {
            self.add_link(link);
        }
    }

    /// Says that processes were blocked until a restart or a healed network, if the run then ends
    /// correctly.
    pub(super) fn add_unblocking(&mut self) {
        let Run { trace, reactions, .. } = self.run;
        if self.is_wrong() {
            return;
        }
        let Some((who, ticks, step)) = unblocked(trace) else { return };

        let (repair, restart, line) = match (fault(trace, step), self.run.at(step)) {
            (Some(Fault::Heal), _) => (Subject::Fault(step), None, None),
            (Some(Fault::Recover(_)), Some(index)) => {
                let restart = (reactions[index].process, self.predicate(index));
                (Subject::Reaction(index), Some(restart), reactions[index].line(trace))
            }
            _ => return,
        };
        self.chosen.retain(|(subject, _)| *subject != repair);

        // Mention a repair only if a statement has introduced its fault.
        let is_named = match blocking_crash(trace) {
            Some(crash) => self.told.contains(&crash),
            None => self.told.iter().any(|at| matches!(fault(trace, *at), Some(Fault::Cut { .. }))),
        };
        if is_named {
            let earlier = trace.blocked[..last_block(trace)].last();
            let began_together =
                earlier.is_none_or(|(_, blocked)| blocked.intersection(who).is_empty());
            let ticks = (began_together && ends_doubt(trace, who, step, ticks)).then_some(ticks);
            let statement = Statement::Unblocked { who, ticks, restart };
            self.chosen.push((repair, Placed::new(statement, step, line)));
        }
    }
}
