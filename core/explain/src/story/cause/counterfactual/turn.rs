//! Identifies the timeouts and restarts that decided a run, so that they can be looked for in its
//! replays.

use alloc::{collections::BTreeMap, vec::Vec};

use coordinator_engine::{event::Event, simulate::SourceLines, trace::Trace};
use coordinator_protocols::protocol::{Decision, ProcessId};

use crate::story::{cause::suspects::Run, facts::reaction::Reaction};

/// The maximum number of turns that a replay must repeat.
const MAX_TURNS: usize = 8;

/// A timeout or a restart at which a process changed its course.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Turn<'a> {
    process: ProcessId,
    /// `None` for a restart.
    timer: Option<u8>,
    /// The last message that the process sent before a timeout. It distinguishes the waits that
    /// share a timer.
    request: Option<&'a str>,
    decision: Option<Decision>,
}

impl<'a> Turn<'a> {
    /// Returns the turns in the causal past of the reactions that decided a run, and those that
    /// ended a transaction.
    pub(super) fn deciding(run: Run<'a>) -> Vec<Self> {
        let Run { trace, reactions, .. } = run;
        let past = run.suspects(None).past;
        let clients = trace.setup.leaders();
        let ends_transaction = |reaction: &Reaction<'_>| {
            !trace.setup.script.transactions.is_empty()
                && run.verdict.blocked.is_empty()
                && clients.contains(reaction.process)
                && reaction.decision.is_some()
        };

        let is_deciding = |(index, _): &(usize, Self)| {
            past.binary_search(index).is_ok() || ends_transaction(&reactions[*index])
        };
        let all = Self::all(trace, reactions).into_iter().rev();
        all.filter(is_deciding).map(|(_, turn)| turn).take(MAX_TURNS).collect()
    }

    /// Returns whether a replay has all of these turns.
    pub(super) fn recur_in(turns: &[Turn<'_>], replay: &Trace) -> bool {
        if turns.is_empty() {
            return true;
        }

        let reactions = Reaction::all(replay, &SourceLines::default());
        let found = Turn::all(replay, &reactions);
        turns.iter().all(|turn| found.iter().any(|(_, other)| other == turn))
    }

    /// Returns the turns among some reactions, each with its index.
    fn all(trace: &'a Trace, reactions: &[Reaction<'a>]) -> Vec<(usize, Self)> {
        let mut requests = BTreeMap::new();
        let mut turns = Vec::new();
        for (index, reaction) in reactions.iter().enumerate() {
            let &Reaction { process, decision, states, .. } = reaction;
            let turn = Self { process, timer: None, request: None, decision };
            match reaction.input {
                Event::TimedOut { timer, .. } if decision.is_some() || states.0 != states.1 => {
                    let request = requests.get(&process).copied();
                    turns.push((index, Self { timer: Some(timer.kind), request, ..turn }));
                }
                Event::Recovered { .. } if decision.is_some() => turns.push((index, turn)),
                _ => {}
            }

            requests.extend(reaction.sent(trace).map(|message| (process, &*message.name)));
        }
        turns
    }
}
