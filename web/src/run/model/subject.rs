//! The title of a run that is not in the library, such as a fix or a replay under other rules.
//!
//! It is derived from the scenario alone. It therefore survives a reload, and an edit cannot leave
//! a false one behind.

#[cfg(test)]
mod tests;
mod titles;

use std::mem::discriminant;

use coordinator_engine::{
    event::Event,
    fault::Nature,
    program::{
        Workload,
        workload::{Key, Statement},
    },
    scenario::{Entry, Fault, Scenario, entry, origin_of},
    simulate::simulate,
};
use coordinator_explain::story::{Beat, Fix, Retry};
use coordinator_protocols::protocol::{
    OutcomeStatus, Phase, ProcessId, ProtocolFamily, WorkOutcome,
};

use super::{
    fault_label::fault_clause,
    headline::{first_fault, in_display_words, participants},
    labels,
    run::Run,
    words::listed,
};
use crate::routes::link;

/// The maximum number of keys that a title names.
const MAX_KEYS: usize = 3;

/// The title and description of a run.
#[derive(Clone, Debug)]
pub(super) struct Subject {
    pub(super) title: String,
    pub(super) about: Option<String>,
    /// Whether the title also names the run in lists, which otherwise count its participants and
    /// faults.
    pub(super) is_name: bool,
}

impl Subject {
    /// Returns the subject of a run. Returns `None` if the run already has a name, or only its
    /// votes set it apart.
    pub(super) fn of(run: &Run) -> Option<Self> {
        if run.entry.is_some() || run.is_design() || !run.scenario().notes.title.is_empty() {
            return None;
        }

        Self::of_retry(run)
            .or_else(|| Self::at_another_level(run))
            .or_else(|| Self::of_fix(run))
            .or_else(|| Self::of_symptom(run))
            .or_else(|| Self::described(run))
    }

    fn of_symptom(run: &Run) -> Option<Self> {
        let is_run = |code| link::parse(code).is_ok_and(|link| link.scenario == *run.scenario());
        let (_, title) = titles::SYMPTOMS.iter().find(|(code, _)| is_run(code))?;
        Some(Self { title: (*title).into(), about: None, is_name: true })
    }

    /// Names a run with retries after the run that they continue.
    fn of_retry(run: &Run) -> Option<Self> {
        let first = Run::of(&Retry::removed_from(&run.trace)?.scenario);
        let added = run.trace.setup.processes.len() - first.trace.setup.processes.len();

        let title =
            format!("{}, with {}", first.title(), if added == 1 { "a retry" } else { "retries" });
        let about = "A retry runs the same statements again, in a new transaction.".into();
        Some(Self { title, about: Some(about), is_name: true })
    }

    /// Describes a run by its script, its first fault or its system.
    fn described(run: &Run) -> Option<Self> {
        let fault =
            || first_fault(run).map(|beat| fault_title(run, beat) + &later_faults(run, beat));
        let title = script_title(run)
            .or_else(fault)
            .or_else(|| transactions(run))
            .or_else(|| system(run))?;

        // A store's participants are its shards, but a reader would count its clients.
        let is_name = run.scenario().info().family == ProtocolFamily::Transactions;
        Some(Self { title, about: None, is_name })
    }

    /// Returns the words of the library run that differs from a store's run only in its level,
    /// order or locks.
    fn at_another_level(run: &Run) -> Option<Self> {
        let origin = origin_of(run.scenario())?;
        let mut about = in_display_words(run, origin.watch_for);
        if has_locking_reads(run.scenario()) && !has_locking_reads(&origin.built_in_scenario()?) {
            about.push_str(" Reads FOR UPDATE lock their rows.");
        }

        Some(Self { title: origin.title.into(), about: Some(about), is_name: true })
    }

    /// Returns the words for the fix of a library run's mistake.
    fn of_fix(run: &Run) -> Option<Self> {
        let scenario = run.scenario();
        let (_, fixes) = titles::FIXES.iter().find(|(id, _)| *id == scenario.info().id)?;
        let is_fixed = |origin: &Entry| {
            let Some(broken) = origin.built_in_scenario() else { return false };
            // Comparing the faults first saves nearly every replay.
            is_alike(&broken, scenario)
                && Fix::of(&simulate(&broken)).is_some_and(|fix| fix.scenario() == scenario)
        };

        fixes.iter().find_map(|(id, title)| {
            let origin = entry(id).filter(|origin| is_fixed(origin))?;
            let about = format!("This is the run “{}”, with its mistake fixed.", origin.title);
            Some(Self { title: (*title).into(), about: Some(about), is_name: true })
        })
    }
}

/// Returns whether two scenarios have the same votes, and the same kinds of faults and repairs at
/// the same processes.
fn is_alike(one: &Scenario, other: &Scenario) -> bool {
    let faults = |scenario: &Scenario| -> Vec<_> {
        let all = scenario.interventions.iter().map(|intervention| intervention.fault);
        all.filter(|fault| fault.nature() != Nature::Order)
            .map(|fault| (discriminant(&fault), fault.process().copied()))
            .collect()
    };
    one.votes == other.votes && faults(one) == faults(other)
}

fn has_locking_reads(scenario: &Scenario) -> bool {
    let Some(workload) = Workload::of(&scenario.setup()) else { return false };
    let mut statements = workload.transactions().iter().flatten();
    statements.any(|statement| matches!(statement, Statement::ReadForUpdate(_)))
}

/// Returns the title for the script of a library run, if a store runs it with the same votes and
/// faults.
fn script_title(run: &Run) -> Option<String> {
    let accesses = |scenario: &Scenario| {
        let workload = Workload::of(&scenario.setup())?;
        let access = |statement: &Statement| {
            (workload.key(statement.key()).cloned(), statement.formula().cloned())
        };
        let transactions = workload.transactions().iter();
        Some(transactions.map(|statements| statements.iter().map(access).collect()).collect())
    };
    let own: Vec<Vec<_>> = accesses(run.scenario())?;

    let is_same = |origin: Scenario| {
        is_alike(&origin, run.scenario()) && accesses(&origin).as_ref() == Some(&own)
    };

    let mut scripts = titles::SCRIPTS.iter();
    let (_, title) = scripts
        .find(|(id, _)| entry(id).and_then(Entry::built_in_scenario).is_some_and(is_same))?;
    Some((*title).into())
}

/// Describes a store's script, as in `2 transactions on x and y`.
fn transactions(run: &Run) -> Option<String> {
    let workload = Workload::of(&run.trace.setup)?;
    let keys: Vec<_> = workload.keys().iter().map(Key::name).collect();

    let count = labels::count(workload.transactions().len(), "transaction", "transactions");
    let keys =
        if keys.len() > MAX_KEYS { format!("{} keys", keys.len()) } else { listed(&keys, "and") };
    Some(format!("{count} on {keys}"))
}

/// Names the built-in protocol and the size of a run in which every participant agrees.
fn system(run: &Run) -> Option<String> {
    let scenario = run.scenario();
    let is_plain =
        scenario.program.is_none() && scenario.votes.iter().all(|vote| *vote == WorkOutcome::Done);
    is_plain.then(|| format!("{}, with {}", scenario.info().name, participants(run)))
}

/// Describes a fault. A coordinator's crash also gets its moment, which compares it across commit
/// protocols.
fn fault_title(run: &Run, beat: &Beat) -> String {
    let setup = &run.trace.setup;
    let is_commit = run.scenario().info().family == ProtocolFamily::AtomicCommit;
    if is_commit
        && run.scenario().program.is_none()
        && let Some(coordinator) = setup.leaders().into_iter().next()
        && run.fault_of(beat) == Some(Fault::Crash(coordinator))
        && let Some(moment) = moment(run.trace.events_until(beat.first_step), coordinator)
    {
        return format!("{} crashes {moment} it decides", setup.display_name(coordinator));
    }
    first_clause(beat).into()
}

/// Continues a title with the fault after that of `first`, and says whether more follow.
fn later_faults(run: &Run, first: &Beat) -> String {
    let steps = run.trace.steps.iter().skip(first.first_step as usize);
    let mut faults = steps.filter_map(|step| run.fault_in(step));
    let Some(second) = faults.next() else { return String::new() };

    let more = if faults.next().is_some() { ", and more" } else { "" };
    match fault_clause(&run.trace.setup, second) {
        Some(clause) => format!(", then {clause}{more}"),
        None => ", and more".into(),
    }
}

/// Returns a beat's heading, or its first sentence if the heading is a mere label such as
/// `Failure`.
fn first_clause(beat: &Beat) -> &str {
    if beat.heading() == beat.title
        && let Some(sentence) = beat.caption.split(". ").next()
    {
        return sentence.trim_end_matches('.');
    }
    beat.heading()
}

/// Returns `after` if a coordinator decides in these events, and `before` if it neither decides nor
/// announces a decision.
fn moment(events: &[Event], coordinator: ProcessId) -> Option<&'static str> {
    let decides = |event: &Event| {
        matches!(event, Event::Changed { process, status, .. }
            if *process == coordinator && matches!(status.outcome_status, OutcomeStatus::Decided(_)))
    };
    let announces = |event: &Event| matches!(event, Event::Sent { from, phase: Phase::Decision, .. } if *from == coordinator);

    if events.iter().any(decides) {
        Some("after")
    } else if events.iter().any(announces) {
        None
    } else {
        Some("before")
    }
}
