//! Applies the [reductions](crate::explore::reduction) to a state of the model.
//!
//! A message that can no longer affect its receiver is *junk*. Removing it at once is the same as
//! delivering it at once, which is a run of the exact model. It hides no run either, because junk
//! in flight can only hold back a timer or make a timeout count as premature, and a premature
//! timeout only excuses an abort.
//!
//! The exception is the pass that marks timers as overdue when the system is idle. There, a run
//! that avoids being idle has fewer ways to finish, so one junk message stays in flight to
//! represent all of them.

use alloc::{rc::Rc, vec::Vec};

use coordinator_protocols::protocol::{ProcessId, ProcessSet};

use super::{
    FIRST, NETWORK, Row, Schedules,
    conditions::{Conditions, EnvironmentStep},
    node,
    timing::TimerRule,
};
use crate::explore::reduction::{Future, Tables};

/// The reductions that a model applies.
#[derive(Clone)]
pub(in crate::explore) enum Reduction {
    None,
    /// Compacts logs, and discards undeliverable and obsolete messages.
    Undeliverable,
    /// Also merges equivalent local states and discards dead messages.
    Tables(Rc<Tables>),
}

impl Schedules {
    /// Replaces a state with the one that represents it in the reduced model.
    pub(super) fn reduce(&mut self, state: &mut Row) {
        if matches!(self.recipe.reduction, Reduction::None) {
            return;
        }

        let fates = self.fates(state);
        if let Reduction::Tables(tables) = &self.recipe.reduction {
            for id in self.setup.ids() {
                let node = tables.representative(id, node(state, id), fates.future(id));
                state[FIRST + id.index()] = self.transitions.cached(node);
            }
        }

        let rest = self.rest(state);
        if !rest.lost.is_empty() || !rest.crashed.is_empty() {
            self.turn(state, EnvironmentStep::Forget(fates.gone));
        }

        if self.has_no_junk(&fates, state) {
            return;
        }

        let (mut kept, rest) = (core::mem::take(&mut self.next_flights), self.rest(state));
        let flights = self.networks.value(state[NETWORK]);
        let mut keeps_one = self.tracks_overdue_timers();
        kept.clear();
        kept.extend(flights.iter().filter(|envelope| {
            !self.is_junk(state, rest, **envelope, &fates) || core::mem::take(&mut keeps_one)
        }));
        if kept.len() < flights.len() {
            state[NETWORK] = self.networks.number(&kept);
        }
        self.next_flights = kept;
    }

    /// Returns `true` only if no message can be junk, without looking at them.
    fn has_no_junk(&self, fates: &Fates, state: &Row) -> bool {
        let rest = self.rest(state);
        let keeps_deliverable = match self.recipe.reduction {
            Reduction::Tables(_) => {
                self.timer_rule == TimerRule::Awaited && (fates.may_halt || rest.may_lose_any())
            }
            Reduction::None | Reduction::Undeliverable => !self.is_replicated,
        };
        keeps_deliverable && fates.gone.is_empty() && rest.cuts.is_empty()
    }

    /// Returns the messages that may be in flight in a real run although the reduced state lacks
    /// them.
    pub(super) fn discarded(&self, state: &Row) -> Vec<u32> {
        let (fates, flights) = (self.fates(state), self.networks.value(state[NETWORK]));
        let is_reduced = !matches!(self.recipe.reduction, Reduction::None);
        let all = self.transitions.envelopes().filter(|it| is_reduced && !flights.contains(it));
        all.filter(|it| self.is_junk(state, self.rest(state), *it, &fates)).collect()
    }

    #[expect(clippy::inline_always, reason = "it runs for each message of each successor")]
    #[inline(always)]
    fn is_junk(&self, state: &Row, rest: &Conditions, envelope: u32, fates: &Fates) -> bool {
        let (from, to) = self.transitions.ends(envelope);
        if rest.is_undeliverable(fates.gone, from, to) {
            return true;
        }

        let Reduction::Tables(tables) = &self.recipe.reduction else {
            // Replicas have no tables. Their timers do not depend on what was lost.
            return self.is_replicated
                && fates.future(to) == Future::NeverRestarts
                && self.transitions.processes.borrow().is_obsolete(node(state, to), envelope);
        };

        // Timers that await a process also react to the loss or arrival of a message that its
        // receiver ignores.
        let affects_timers = self.timer_rule == TimerRule::Awaited
            && (fates.may_halt || !self.is_up(state, to) || rest.may_record_loss(from, to));
        !affects_timers && tables.is_dead(to, node(state, to), fates.future(to), envelope)
    }

    fn fates(&self, state: &Row) -> Fates {
        let is_down = |id: &ProcessId| !self.is_up(state, *id);
        let down = self.setup.ids().filter(is_down).fold(0_u32, |set, id| set | 1 << id.0);
        let may_halt = self.budget_facts(state).halts;
        let (gone, restarting) = match self.rest(state).left.recoveries {
            0 => (down, 0),
            _ if may_halt => (0, u32::MAX),
            _ => (0, down),
        };
        Fates { gone: ProcessSet::from_bits(gone.into()), restarting, may_halt }
    }
}

/// The processes of a state that can still stop or restart within the remaining budget.
struct Fates {
    /// The processes that are down and cannot restart.
    gone: ProcessSet,
    /// A bit for each process that may restart.
    restarting: u32,
    /// Whether a process may still stop.
    may_halt: bool,
}

impl Fates {
    const fn future(&self, id: ProcessId) -> Future {
        if self.restarting >> id.0 & 1 == 1 { Future::MayRestart } else { Future::NeverRestarts }
    }
}

#[cfg(test)]
mod tests {
    use alloc::{collections::BTreeSet, format, string::String, vec};

    use coordinator_lab::TEMPLATES;

    use super::*;
    use crate::{
        explore::{
            Query, SearchSettings,
            reduction::Tabulation,
            schedules::{Activity, Recipe},
        },
        program::Program,
        registry::ProtocolId,
        scenario::Draft,
    };

    /// Returns every reachable combination of the states and timers of running processes, and the
    /// number of states.
    fn combinations(query: &Query, reduction: Reduction) -> (BTreeSet<Vec<String>>, usize) {
        let recipe = Recipe { reduction, ..Recipe::exact(&query.scenario) };
        let mut model = Schedules::new(query, query.target().unwrap(), &recipe);
        let (mut seen, mut open) = (BTreeSet::new(), vec![model.initial]);
        while let Some(state) = open.pop() {
            if seen.insert(state) {
                model.every_successor(&state, &mut |_, _, after| open.push(*after));
            }
        }
        let describe = |state: &Row, id| match model.node(state, id) {
            node if node.activity == Activity::Down => String::new(),
            node => format!("{} {:?}", node.status.state, node.timers),
        };
        let all =
            seen.iter().map(|state| model.setup.ids().map(|id| describe(state, id)).collect());
        (all.collect(), seen.len())
    }

    /// A verdict is too coarse to notice a timer that fires a little later, because of a loss that
    /// was not recorded.
    #[test]
    #[ignore = "long: `cargo xtask test --all` runs it"]
    fn the_reduced_model_reaches_the_same_combinations_of_states() {
        let (mut exact_states, mut reduced_states) = (0, 0);
        let variants = ["2pc-cooperative", "3pc", "saga-choreographed"].map(|id| {
            let (protocol, variant) = ProtocolId::variant(id).unwrap();
            Draft { options: protocol.info().options_of(variant), ..Draft::new(protocol, 2) }
        });
        // No participant handles this ACK, but losing it lets the coordinator time out while they
        // are still preparing.
        let template = TEMPLATES.iter().find(|it| it.id == "2pc").unwrap().source;
        let source = template.replace("goto WAIT", "goto WAIT; send ACK to first(participants)");
        let program = Draft::of_program(&Program::parse(&source).unwrap(), 2);
        for draft in variants.into_iter().chain([program]) {
            for faults in [
                "crashes=1",
                "crashes=1&recoveries=1&step",
                "crashes=0&losses=1",
                "crashes=0&cuts=1&partial-cuts",
            ] {
                let query =
                    SearchSettings::parse(faults).unwrap().of(draft.clone().build().unwrap());
                let tables = Reduction::Tables(Tabulation::complete(&query));
                let [exact, reduced] = [Reduction::None, tables].map(|it| combinations(&query, it));
                assert_eq!(exact.0, reduced.0, "{}, {faults}", draft.info().id);
                exact_states += exact.1;
                reduced_states += reduced.1;
            }
        }
        assert!(reduced_states * 3 < exact_states * 2, "{reduced_states} of {exact_states}");
    }
}
