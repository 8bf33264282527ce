//! Finds where the outcomes of processes diverge between runs after the last fault.

use alloc::{format, string::String, vec::Vec};

use crate::{
    event::Event,
    fault::Nature,
    num::bounded,
    protocol::{Decision, Note, ProcessId, ProcessSet},
    trace::{Tick, Trace},
};

/// The point at which a run diverges from the others.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Parting {
    /// The cursor at which the difference appears. If this run lacks the event, the cursor marks
    /// the time at which it occurs in the other runs.
    pub cursor: u32,
    /// A description of the event, or of its absence.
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
    // Subjects that diverge in the same way are reported together.
    let kinds = |turns: &[Option<Turned>]| -> Vec<Option<Turn>> {
        turns.iter().map(|turn| turn.map(|(_, turn)| turn)).collect()
    };
    let alike: Vec<_> = parted.iter().filter(|(.., turns)| kinds(turns) == kinds(first)).collect();

    let told = traces.iter().enumerate().map(|(run, trace)| {
        let who = alike.iter().filter_map(|(_, subject, _)| subject.process(trace)).collect();
        let cursors = alike.iter().filter_map(|(.., turns)| Some(turns[run]?.0));
        let cursor = cursors.min().unwrap_or_else(|| cursor_at(trace, *at));
        Parting { cursor, sentence: sentence(trace, who, first[run].map(|(_, turn)| turn)) }
    });
    Some(told.collect())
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
    fn process(self, trace: &Trace) -> Option<ProcessId> {
        match self {
            Self::Worker(nth) => trace.setup.workers().into_iter().nth(nth),
            Self::Leader(nth) => trace.setup.leaders().into_iter().nth(nth),
        }
    }
}

/// Returns the last status change of a process before the final fault, followed by all later
/// changes.
fn turns(trace: &Trace, subject: Subject) -> Vec<Turned> {
    let Some(process) = subject.process(trace) else { return Vec::new() };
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

fn sentence(trace: &Trace, who: ProcessSet, turn: Option<Turn>) -> String {
    let family = trace.scenario.info().family;
    let (names, one) = (
        if trace.setup.workflow().is_some() || trace.setup.is_shop() {
            trace.setup.display_names(who)
        } else {
            trace.setup.names(who)
        },
        who.len() == 1,
    );
    let (is, has, does) = if one { ("is", "has", "does") } else { ("are", "have", "do") };

    match turn {
        Some(Turn::Blocked) => format!("{names} {is} blocked."),
        Some(Turn::Decided(decision)) if family.info().has_steps => {
            let considers = if one { "considers" } else { "consider" };
            format!("{names} {considers} the saga {}.", trace.scenario.info().past_tense(decision))
        }
        Some(Turn::Decided(decision)) => format!("{names} {has} {}.", decision.past_tense(family)),
        Some(Turn::Applied) => format!("{names} {has} executed a step."),
        Some(Turn::Compensated) => format!("{names} {has} compensated a step."),
        None => {
            let end = trace.snapshot(trace.len());
            let views = || who.into_iter().filter_map(|id| end.processes.get(id.index()));
            if views().all(|view| !view.up) {
                format!("{names} {is} down.")
            } else if views().any(|view| view.status.outcome_status.is_open()) {
                format!("{names} {does} not decide.")
            } else {
                format!("{names} {does} nothing more.")
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        compare::{Under, as_variant},
        scenario::entry,
        simulate::simulate,
    };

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
        let expected = ["p1, p2 and p3 are blocked.", "p1, p2 and p3 have aborted."];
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
