//! Finds where the outcomes of processes diverge between runs after the last fault.

use alloc::{format, string::String, vec::Vec};
use core::cmp::Reverse;

use coordinator_engine::{
    event::Event,
    fault::Nature,
    program::SetupExt,
    trace::{Tick, Trace},
};
use coordinator_protocols::{
    num::bounded,
    protocol::{Decision, Note, OutcomeStatus, ProcessId, ProcessSet},
};

/// The point at which a run diverges from the others.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Parting {
    /// The cursor at which the difference appears. If this run lacks the event, the cursor marks
    /// the time at which it occurs in the other runs.
    pub cursor: u32,
    /// A description of the event, or of its absence. It is true at the cursor, and names every
    /// process of its kind of which it is true.
    pub sentence: String,
}

/// A protocol-independent change in the status of a process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Turn {
    Blocked,
    Decided(Decision),
    Applied,
    Compensated,
}

/// A status change and the cursor at which it first appears.
type Turned = (u32, Turn);

/// The singular and the plural of a verb.
type Verb = [&'static str; 2];

const IS: Verb = ["is", "are"];
const HAS: Verb = ["has", "have"];
const DOES: Verb = ["does", "do"];

/// The process being compared: a numbered participant or the leader of a transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Subject {
    Worker(usize),
    Leader(usize),
}

/// Returns the point in each run at which the runs first differ after the last fault. Returns
/// `None` if the processes that they have in common behave the same way.
///
/// Each process is compared by its state at the last fault, and by the order in which it then
/// decides, blocks, applies steps or undoes them. Timing is ignored. For protocols in which some
/// participants never decide, the transaction leaders are compared instead, and then the
/// participants if one is left blocked or a leader never decides.
pub fn divergence(traces: &[&Trace]) -> Option<Vec<Parting>> {
    let has_no_outcome = |trace: &Trace| {
        turns(trace, Subject::Leader(0)).is_empty() || !trace.blocked_at(trace.len()).is_empty()
    };
    first_parting(traces, &subjects(traces)).or_else(|| {
        traces.iter().find(|trace| has_no_outcome(trace))?;
        let workers = traces.iter().map(|trace| trace.setup.workers().len()).min()?;
        first_parting(traces, &(0..workers as usize).map(Subject::Worker).collect::<Vec<_>>())
    })
}

fn first_parting(traces: &[&Trace], subjects: &[Subject]) -> Option<Vec<Parting>> {
    let parted = subjects.iter().filter_map(|subject| {
        let turns: Vec<Vec<Turned>> = traces.iter().map(|trace| turns(trace, *subject)).collect();
        let nth = first_difference(&turns)?;
        let turns: Vec<Option<Turned>> = turns.iter().map(|it| it.get(nth).copied()).collect();
        let times =
            turns.iter().zip(traces).filter_map(|(turn, trace)| Some(trace.at(turn.as_ref()?.0)));
        Some((times.min()?, *subject, turns))
    });
    let parted: Vec<(Tick, Subject, Vec<Option<Turned>>)> = parted.collect();

    let (at, _, first) = parted.iter().min_by_key(|(at, ..)| *at)?;
    // Of the subjects that diverge in this way, each run shows the one that does so first there.
    let kinds = |turns: &[Option<Turned>]| -> Vec<Option<Turn>> {
        turns.iter().map(|turn| turn.map(|(_, turn)| turn)).collect()
    };
    let alike: Vec<_> = parted.iter().filter(|(.., turns)| kinds(turns) == kinds(first)).collect();

    let told = traces.iter().enumerate().map(|(run, trace)| {
        let (_, subject, turns) =
            alike.iter().min_by_key(|(since, _, turns)| (turns[run].map(|it| it.0), *since))?;
        let (process, peers) = (subject.process(trace)?, subject.peers(trace));
        Some(match turns[run] {
            Some(turned) => presence(trace, process, peers, turned),
            None => absence(trace, process, peers, *at),
        })
    });
    told.collect()
}

/// Describes a status change of `process`, together with those of its peers in the same tick.
fn presence(trace: &Trace, process: ProcessId, peers: ProcessSet, turned: Turned) -> Parting {
    let (since, turn) = turned;
    let count = |id, cursor| {
        let events = trace.events_until(cursor).iter();
        events.filter(|event| self::turn(event, id) == Some(turn)).count()
    };
    let times = count(process, since);
    let holders = |cursor| -> ProcessSet {
        match turn {
            Turn::Blocked => trace.blocked_at(cursor),
            Turn::Decided(decision) => {
                let views = trace.snapshot(cursor).processes;
                let status = |id: &ProcessId| views[id.index()].status.outcome_status;
                peers
                    .into_iter()
                    .filter(|id| status(id) == OutcomeStatus::Decided(decision))
                    .collect()
            }
            Turn::Applied | Turn::Compensated => {
                peers.into_iter().filter(|id| count(*id, cursor) >= times).collect()
            }
        }
    };

    // An earlier change is shown at the last fault, if it lasts until then.
    let later = since.max(last_fault(trace));
    let start = if holders(later).contains(process) { later } else { since };
    let moments = (start..=cursor_at(trace, trace.at(start))).map(|it| (it, holders(it)));
    let fullest =
        moments.filter(|(_, who)| who.contains(process)).min_by_key(|(_, who)| Reverse(who.len()));
    let (cursor, who) = fullest.unwrap_or_else(|| (since, ProcessSet::one(process)));

    let info = trace.scenario.info();
    // Only in a workflow can a service have several steps.
    let steps = match times {
        1 => "a step".into(),
        _ if trace.setup.workflow().is_some() => format!("{times} steps"),
        2 => "a step twice".into(),
        _ => format!("a step {times} times"),
    };
    let (verb, rest) = match turn {
        Turn::Blocked => (IS, "blocked".into()),
        Turn::Decided(decision) if info.family.info().has_steps => {
            (["considers", "consider"], format!("the saga {}", info.past_tense(decision)))
        }
        Turn::Decided(decision) => (HAS, decision.past_tense(info.family).into()),
        Turn::Applied => (HAS, format!("executed {steps}")),
        Turn::Compensated => (HAS, format!("compensated {steps}")),
    };
    Parting { cursor, sentence: sentence(trace, who, verb, &rest) }
}

/// Describes a process that lacks the status change which another run has at the time `at`.
fn absence(trace: &Trace, process: ProcessId, peers: ProcessSet, at: Tick) -> Parting {
    let settled = |id| turns_of(trace, id).last().map_or(0, |(cursor, _)| *cursor);
    let cursor = cursor_at(trace, at).max(last_fault(trace)).max(settled(process));

    let [now, end] = [cursor, trace.len()].map(|cursor| trace.snapshot(cursor).processes);
    let is_down = |id: ProcessId| !now[id.index()].up;
    let stays_open = |id: ProcessId| {
        let decides = |(since, turn): &Turned| *since > cursor && matches!(turn, Turn::Decided(_));
        [&now, &end].iter().all(|views| views[id.index()].status.outcome_status.is_open())
            && !turns_of(trace, id).iter().any(decides)
    };
    let can_decide = trace.scenario.info().family.info().participants_decide
        || trace.setup.leaders().contains(process);
    let is_settled = |id| settled(id) <= cursor;

    let (holds, verb, rest): (&dyn Fn(ProcessId) -> bool, _, _) =
        if is_down(process) && !end[process.index()].up {
            (&is_down, IS, "down")
        } else if can_decide && stays_open(process) {
            (&stays_open, DOES, "not decide")
        } else {
            (&is_settled, DOES, "nothing more")
        };
    let who = peers.into_iter().filter(|id| holds(*id)).collect();
    Parting { cursor, sentence: sentence(trace, who, verb, rest) }
}

/// Returns the subjects that the runs have in common.
fn subjects(traces: &[&Trace]) -> Vec<Subject> {
    let all = |holds: &dyn Fn(&Trace) -> bool| traces.iter().all(|trace| holds(trace));
    let least =
        |count: &dyn Fn(&Trace) -> u32| traces.iter().map(|it| count(it)).min().unwrap_or(0);
    let workers = least(&|trace| trace.setup.workers().len());
    let leaders = least(&|trace| trace.setup.leaders().len());
    let workers = (0..workers as usize).map(Subject::Worker);
    let leaders = (0..leaders as usize).map(Subject::Leader);

    let info = |trace: &Trace| trace.scenario.info().family.info();
    if all(&|trace| info(trace).participants_decide) {
        workers.collect()
    } else if all(&|trace| info(trace).has_steps) {
        leaders.chain(workers).collect()
    } else {
        leaders.collect()
    }
}

impl Subject {
    /// Returns all processes of this kind.
    fn peers(self, trace: &Trace) -> ProcessSet {
        match self {
            Self::Worker(_) => trace.setup.workers(),
            Self::Leader(_) => trace.setup.leaders(),
        }
    }

    fn process(self, trace: &Trace) -> Option<ProcessId> {
        let (Self::Worker(nth) | Self::Leader(nth)) = self;
        self.peers(trace).into_iter().nth(nth)
    }
}

fn turns(trace: &Trace, subject: Subject) -> Vec<Turned> {
    subject.process(trace).map_or_else(Vec::new, |process| turns_of(trace, process))
}

/// Returns the last status change of a process before the final fault, followed by all later
/// changes.
fn turns_of(trace: &Trace, process: ProcessId) -> Vec<Turned> {
    let mut turns: Vec<Turned> = Vec::new();
    for step in 0..trace.len() {
        let turn = trace.events_of(step).iter().filter_map(|event| turn(event, process));
        turns.extend(turn.map(|turn| (step + 1, turn)));
    }

    let mut was = false;
    for (cursor, blocked) in &trace.blocked {
        let is = blocked.contains(process);
        if is && !was {
            turns.push((*cursor, Turn::Blocked));
        }
        was = is;
    }

    turns.sort_by_key(|(cursor, _)| *cursor);
    let fault = last_fault(trace);
    let before = turns.partition_point(|(cursor, _)| *cursor <= fault);
    turns.split_off(before.saturating_sub(1))
}

fn turn(event: &Event, process: ProcessId) -> Option<Turn> {
    if event.process() != Some(process) {
        return None;
    }
    match event {
        Event::Changed { .. } => event.new_decision().map(Turn::Decided),
        Event::Noted { note: Note::Applied { .. }, .. } => Some(Turn::Applied),
        Event::Noted { note: Note::Compensated { .. }, .. } => Some(Turn::Compensated),
        _ => None,
    }
}

/// Returns the cursor after the last fault that occurs, or 0 if none does. Repairs do not count.
fn last_fault(trace: &Trace) -> u32 {
    let is_fault = |place: u16| {
        let it = trace.scenario.interventions.get(usize::from(place));
        it.is_some_and(|it| it.fault.nature() == Nature::Fault)
    };
    let last = trace.steps.iter().rposition(|step| step.intervention.is_some_and(is_fault));
    last.map_or(0, |step| bounded(step + 1))
}

/// Returns the first index at which the lists differ or only some have ended, ignoring cursors.
pub(super) fn first_difference<T: PartialEq>(lists: &[Vec<(u32, T)>]) -> Option<usize> {
    let longest = lists.iter().map(Vec::len).max()?;
    (0..longest).find(|nth| {
        let mut kinds = lists.iter().map(|it| it.get(*nth).map(|(_, kind)| kind));
        let first = kinds.next();
        kinds.any(|kind| Some(kind) != first)
    })
}

/// Returns the number of steps taken by tick `at`.
pub(super) fn cursor_at(trace: &Trace, at: Tick) -> u32 {
    bounded(trace.steps.partition_point(|step| step.at <= at))
}

fn sentence(trace: &Trace, who: ProcessSet, [one, many]: Verb, rest: &str) -> String {
    let names = if trace.setup.workflow().is_some() || trace.setup.is_shop() {
        trace.setup.display_names(who)
    } else {
        trace.setup.names(who)
    };
    format!("{names} {} {rest}.", if who.len() == 1 { one } else { many })
}

#[cfg(test)]
mod tests {
    use coordinator_engine::{scenario::entry, simulate::simulate};

    use super::*;
    use crate::compare::{Under, as_variant};

    fn parted(run: &str, variants: &[&str]) -> Option<Vec<String>> {
        let run = entry(run).expect("it is in the library").scenario();
        let traces = variants.iter().map(|id| {
            let choices = as_variant(&run, id).expect("it is in the registry");
            simulate(&Under::new(&run, &choices).expect("it is valid").scenario)
        });
        let traces: Vec<Trace> = traces.collect();
        let parted = divergence(&traces.iter().collect::<Vec<_>>())?;
        for (parting, trace) in parted.iter().zip(&traces) {
            assert!((1..=trace.len()).contains(&parting.cursor), "{parting:?}");
        }
        Some(parted.into_iter().map(|it| it.sentence).collect())
    }

    #[test]
    fn one_blocks_and_the_other_aborts() {
        let sentences = parted("2pc-coordinator-crash", &["2pc", "3pc"]);
        let expected = ["p1, p2 and p3 are blocked.", "p1 has aborted."];
        assert_eq!(sentences, Some(expected.map(String::from).into()));
    }

    #[test]
    fn more_messages_are_no_other_course() {
        assert_eq!(parted("2pc-commit", &["2pc", "2pc-pa", "2pc-pc", "3pc"]), None);
        assert_eq!(parted("saga-refused-late", &["saga-orchestrated", "saga-choreographed"]), None);
    }

    #[test]
    fn sagas_and_transactions_are_compared_by_who_leads() {
        assert_eq!(parted("checkout", &["checkout", "kv"]), None, "both come to a good end");
    }
}
