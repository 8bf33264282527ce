//! States what blocked processes are missing, and who could help them.

use alloc::{format, string::String, vec::Vec};

use coordinator_engine::{
    analysis::{
        help::Help,
        shortage::{Shortage, majority},
    },
    trace::Trace,
};
use coordinator_protocols::{
    protocol::{ProcessSet, Setup},
    three_phase::Clause,
    vocabulary::commit::three_phase,
};

use crate::{
    compare::ModelLimit,
    story::words::{agree, group, subject},
};

/// The maximum number of groups to describe.
const MAX_GROUPS: usize = 3;

/// The blocked processes, grouped by what they are missing.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct Missing {
    limit: Option<(ModelLimit, ProcessSet)>,
    shortages: Vec<(Shortage, ProcessSet)>,
    help: Vec<Help>,
    /// The participants of 3PC that only ask for the outcome, because they have restarted.
    pub(super) passive: ProcessSet,
}

impl Missing {
    pub(super) fn of(trace: &Trace, blocked: ProcessSet) -> Self {
        let last = trace.snapshot(trace.len());
        let mut shortages: Vec<(Shortage, ProcessSet)> = Vec::new();
        for id in blocked {
            let Some(shortage) = Shortage::of(trace, &last, id) else { continue };
            if let Some((_, who)) = shortages.iter_mut().find(|(known, _)| *known == shortage) {
                who.insert(id);
            } else {
                shortages.push((shortage, ProcessSet::one(id)));
            }
        }

        let limit = ModelLimit::with_waiting(trace);
        let mut help = Help::all(trace, trace.len(), blocked);
        // The sentence about the limit says what the published protocol would do.
        help.retain(|help| limit.is_none() || !help.is_beyond_model());

        let is_3pc = trace.scenario.info().id == three_phase::ID;
        let asks = trace.citations.iter().filter(|(_, id, citation)| {
            is_3pc && citation.clause == Clause::AskAgain as u8 && blocked.contains(*id)
        });
        Self { limit, shortages, help, passive: asks.map(|(_, id, _)| *id).collect() }
    }

    /// Returns whether only a repair can end the wait, in the published protocol too.
    pub(super) fn is_helpless(&self) -> bool {
        self.limit.is_none() && !self.help.iter().any(Help::is_real)
    }

    /// Returns the sentences about those who could help, without their full stops.
    pub(super) fn help(&self, trace: &Trace) -> impl Iterator<Item = String> {
        self.help.iter().map(|help| help.words(trace))
    }

    /// Returns whether a limit of the model is all that holds up the `blocked` processes.
    pub(super) fn is_only_limit(&self, blocked: ProcessSet) -> bool {
        self.limit.is_some_and(|(_, who)| who == blocked)
    }

    /// Returns a sentence about each group, without its full stop.
    pub(super) fn sentences(&self, setup: &Setup) -> impl Iterator<Item = String> {
        let limit = self.limit.map(|(limit, who)| of_limit(setup, limit, who));
        let shortages =
            self.shortages.iter().map(|(shortage, who)| of_shortage(setup, *shortage, *who));
        limit.into_iter().chain(shortages).take(MAX_GROUPS)
    }
}

fn of_limit(setup: &Setup, limit: ModelLimit, who: ProcessSet) -> String {
    let who = subject(setup, who);
    match limit {
        ModelLimit::Attempts(option) => format!(
            "{who} would decide with more attempts than the option “{}” allows. The published protocol has no such limit",
            option.name
        ),
        ModelLimit::Leaders => format!(
            "{who} can reach a majority of the acceptors, but none of this model's leaders. The published protocol would elect another"
        ),
    }
}

fn of_shortage(setup: &Setup, shortage: Shortage, who: ProcessSet) -> String {
    let sites = setup.workers().len() + 1;
    let acceptors = setup.acceptors().len();
    let is = |count| if count == 1 { "is" } else { "are" };
    let needed = format!("{} {} needed", majority(acceptors), is(majority(acceptors)));
    let names = subject(setup, who);

    match shortage {
        Shortage::Replicas(_) | Shortage::Apart(_) => {
            unreachable!("a replicated run has its own account")
        }
        Shortage::Sites(1) => format!(
            "{names} {} alone, and a decision needs {} of {sites} machines",
            agree(who, "is", "are each"),
            majority(sites)
        ),
        Shortage::Sites(reached) => format!(
            "{names} can {}reach only {reached} of {sites} machines, including {}, and a decision needs {}",
            agree(who, "", "each "),
            agree(who, "itself", "themselves"),
            majority(sites)
        ),
        Shortage::Acceptors { leader: Some(leader), reached: 0 } => {
            format!("No acceptor is reachable from {}, and {needed}", setup.display_name(leader))
        }
        Shortage::Acceptors { leader: Some(leader), reached } => format!(
            "Only {reached} of {acceptors} acceptors {} reachable from {}, and {needed}",
            is(reached),
            setup.display_name(leader)
        ),
        Shortage::Acceptors { leader: None, reached: 0 } => {
            format!("{names} can exchange messages with no leader and no acceptor")
        }
        Shortage::Acceptors { leader: None, reached } => format!(
            "{names} can reach only {reached} of {acceptors} acceptors, and {needed}. No leader is reachable either"
        ),
        Shortage::Conflict { pre_committed, pre_aborted } => format!(
            "{} {} pre-committed, but {} {} pre-aborted. Neither may switch, so no outcome gets a majority",
            subject(setup, pre_committed),
            agree(pre_committed, "has", "have"),
            group(setup, pre_aborted),
            agree(pre_aborted, "has", "have")
        ),
    }
}
