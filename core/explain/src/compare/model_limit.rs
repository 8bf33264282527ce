//! Tells a wait that this model causes from one that the protocol causes.

use alloc::{format, string::String};

use coordinator_engine::{
    analysis::{
        shortage::{Shortage, is_e3pc, peers},
        stored_votes::StoredVotes,
        verdict::Bound,
    },
    simulate::simulate_patiently,
    snapshot::Snapshot,
    trace::Trace,
};
use coordinator_protocols::protocol::{OptionInfo, OptionKind, ProcessId, ProcessSet};

/// The maximum number of higher limits to try. The highest alone is not enough, because the last
/// election may belong to a process that is down.
const MAX_REPLAYS: usize = 7;

/// A limit that this model has, and the published protocol does not.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ModelLimit {
    /// The number of elections or ballots, which this option sets.
    Attempts(&'static OptionInfo),
    /// The fixed set of leaders in Paxos Commit. With `machines: replicated`, only a cut that treats
    /// two processes of one machine differently can reach this limit.
    Leaders,
}

impl ModelLimit {
    /// Returns the limit that is the only reason why a run ends with blocked processes. Returns
    /// `None` if no process is blocked, or if one may also be blocked without the limit.
    ///
    /// This may replay the run a few times with a higher limit.
    pub fn of(trace: &Trace) -> Option<Self> {
        let (limit, waiting) = Self::with_waiting(trace)?;
        (waiting == trace.blocked_at(trace.len())).then_some(limit)
    }

    /// Returns a table cell for blocked processes, given their names.
    pub fn annotate(self, names: &str) -> String {
        let name = match self {
            Self::Attempts(option) => option.name,
            Self::Leaders => "number of leaders",
        };
        format!("{names} (model limit: {})", name.to_ascii_lowercase())
    }

    /// Returns a limit, and the blocked processes that wait only because of it.
    pub(crate) fn with_waiting(trace: &Trace) -> Option<(Self, ProcessSet)> {
        let setup = &trace.setup;
        let blocked = trace.blocked_at(trace.len());
        if blocked.is_empty() || !setup.is_built_in() || trace.blocked_until < trace.len() {
            return None;
        }

        let last = trace.snapshot(trace.len());
        let peers = |id| peers(setup, &last, id);
        let able = subset(blocked, |id| Shortage::of(trace, &last, id).is_none())?;
        let has_no_leader = |id| peers(id).intersection(setup.leaders()).is_empty();
        if StoredVotes::applies(setup)
            && let Some(waiting) = subset(able, has_no_leader)
        {
            return Some((Self::Leaders, waiting));
        }

        // Keidar and Dolev prove that a connected majority decides.
        let Bound { option, .. } = Bound::reached(trace, trace.len())?;
        let is_connected = |id| peers(id).into_iter().all(|peer| peers(peer) == peers(id));
        let proved = if is_e3pc(&trace.scenario) { subset(able, is_connected) } else { None };
        let waiting = proved.or_else(|| freed(trace, &last, option, able))?;
        Some((Self::Attempts(option), waiting))
    }
}

/// Returns the matching members of a set, unless there are none.
fn subset(set: ProcessSet, is_match: impl Fn(ProcessId) -> bool) -> Option<ProcessSet> {
    let members: ProcessSet = set.into_iter().filter(|id| is_match(*id)).collect();
    (!members.is_empty()).then_some(members)
}

/// Returns the `waiting` processes that decide in a replay with a higher value of an option.
fn freed(
    trace: &Trace,
    last: &Snapshot,
    option: &OptionInfo,
    waiting: ProcessSet,
) -> Option<ProcessSet> {
    let OptionKind::Number { greatest, .. } = option.kind else { return None };
    let place = trace.scenario.info().option(option.id)?;

    let higher = (trace.scenario.options.get(place)..=greatest).skip(1);
    higher.take(MAX_REPLAYS).find_map(|value| {
        let mut draft = trace.scenario.draft();
        draft.options.set(place, value);
        let (replay, _) = simulate_patiently(&draft.build().ok()?);
        let end = replay.snapshot(replay.len());
        let groups = replay.of_groups().snapshot(replay.len());

        // A replay that has escaped a crash or a partition says nothing about the limit.
        let has_outages =
            last.cuts.iter().all(|cut| {
                end.cuts.iter().any(|other| (other.from, other.to) == (cut.from, cut.to))
            }) && last.processes.iter().zip(&end.processes).all(|(own, other)| own.up || !other.up);
        subset(waiting, |id| {
            let process = &groups.processes[id.index()];
            has_outages && process.up && !process.in_doubt()
        })
    })
}
