//! Replays a run with a crash of one process after each of its steps.

mod mapper;
mod moved;

use alloc::{format, string::String, vec::Vec};
use core::fmt;

use coordinator_engine::{
    analysis::verdict::Verdict,
    event::Event,
    fault::{Fault, MAX_TICK, Nature},
    scenario::{Draft, Intervention, Invalid, Scenario, Trigger},
    simulate::{anchored, recorded, simulate_patiently, simulate_to_end},
    trace::Trace,
};
use coordinator_protocols::{
    num::bounded,
    protocol::{ProcessId, PropertyId},
};
use serde::{Deserialize, Serialize};
use thiserror::Error;

use super::outcome::{self, Ending, store::Flaw};
pub use mapper::CrashMapper;
pub use moved::MovedCrash;

/// The limit on the work of all replays, including their analysis. If they need more, fewer moments are tried.
const MAX_WORK: u64 = 20_000_000;
const RULED_OUT: &str = "The assumptions of the design rule out this run.";
const NOT_TRIED: &str = "This crash was not tried, because the earlier ones led to very long runs.";

/// The result of crashing one process at each moment of a run.
///
/// A map covers one schedule, not all of them, and the number of moments with a result is not its probability.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
pub struct CrashMap {
    /// The short name of the process that crashes.
    pub process: String,
    /// Whether the process restarts right after the crash.
    pub restart: bool,
    /// The number of steps from one moment to the next. It is greater than 1 only if the run or its replays are long.
    pub stride: u32,
    /// The moments, in order. Those at which the process is already down are omitted.
    pub moments: Vec<Moment>,
}

/// The result of one crash.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
pub struct Moment {
    /// The step after which the crash falls, counted from 1.
    pub step: u32,
    /// The kind of outcome.
    pub result: Ending,
    /// The outcome, in one sentence.
    pub outcome: String,
    /// The harm of a violation or an anomaly in two or three words, if it has such a name. Only the map of a moved crash has it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "typescript", tsify(optional))]
    pub harm: Option<String>,
}

/// An error from computing a [`CrashMap`].
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum CrashMapError {
    /// The run has no process with this name.
    #[error("unknown process `{name}`; this run has {known}")]
    Process {
        /// The name that was given.
        name: String,
        /// The names of the run's processes.
        known: String,
    },
    /// The run cannot take another fault.
    #[error("cannot add a crash to this run: {0}")]
    Scenario(#[from] Invalid),
}

impl CrashMap {
    /// Computes the map of a process, given by its short or display name. Its whole machine crashes. The run's own faults and
    /// repairs still happen if their triggers fire.
    ///
    /// # Errors
    /// If there is no such process, or the run already has the maximum number of interventions.
    pub fn of(trace: &Trace, process: &str, restart: bool) -> Result<Self, CrashMapError> {
        CrashMapper::new(trace, process, restart)?.finish()
    }

    /// Returns the scenario of the moment after `step`. `trace` must be the run of this map.
    ///
    /// # Errors
    /// As for [`Self::of`].
    pub fn scenario(&self, trace: &Trace, step: u32) -> Result<Scenario, CrashMapError> {
        let crash = Crash::new(process_of(trace, &self.process)?, self.restart);
        Ok(crash.added_to(anchored_run(trace).as_ref().unwrap_or(trace), step)?)
    }
}

/// Replays one crash and adds its cost to `work`. Returns `None` if the process is already down.
fn moment(
    trace: &Trace,
    crash: &Crash,
    step: u32,
    work: &mut u64,
) -> Result<Option<Moment>, Invalid> {
    let unknown =
        |why: &str| Moment { step, result: Ending::Unknown, outcome: why.into(), harm: None };
    if *work > 2 * MAX_WORK {
        return Ok(Some(unknown(NOT_TRIED)));
    }

    let scenario = crash.added_to(trace, step)?;
    let has_repair = scenario.interventions.iter().any(|own| own.fault.nature() == Nature::Repair);
    let (replay, cost) =
        if has_repair { simulate_patiently(&scenario) } else { simulate_to_end(&scenario) };
    let replay = replay.named_like(trace);
    *work += cost;

    // The added crash is the first intervention.
    if !replay.steps.iter().any(|step| step.intervention == Some(0)) {
        return Ok(None);
    }
    if replay.design_run().is_some_and(|run| run.contradiction().is_some()) {
        return Ok(Some(unknown(RULED_OUT)));
    }

    let verdict = Verdict::at(&replay, replay.len());
    let outcome = outcome::sentence(&replay, &verdict);
    let result = Ending::of(&replay, &verdict);
    let harm = if matches!(result, Ending::Violated | Ending::Anomaly)
        && let Some(flaw) = Flaw::of(&replay, &verdict)
    {
        Some(flaw.label())
    } else {
        outcome::violation(&verdict).and_then(|property| harm(property.key)).map(String::from)
    };
    Ok(Some(Moment { step, result, outcome, harm }))
}

const fn harm(property: PropertyId) -> Option<&'static str> {
    Some(match property {
        PropertyId::Agreement => "Disagree",
        PropertyId::Termination | PropertyId::SagaTermination => "Never ends",
        PropertyId::AllOrNone => "Half done",
        PropertyId::AtMostOnce => "Runs twice",
        PropertyId::ReverseOrder => "Wrong order",
        PropertyId::Always | PropertyId::Eventually => "Rule broken",
        PropertyId::NoDirtyRead => "Dirty read",
        _ => return None,
    })
}

fn process_of(trace: &Trace, name: &str) -> Result<ProcessId, CrashMapError> {
    let setup = &trace.setup;
    setup.meant_by(name.trim()).ok_or_else(|| CrashMapError::Process {
        name: name.into(),
        known: setup.names(setup.ids().collect()),
    })
}

/// Returns the same run with faults that are triggered by events, because an added step would move those that are
/// triggered by a step number.
fn anchored_run(trace: &Trace) -> Option<Trace> {
    // A running program and its recording must get the same triggers, so that either can play a
    // moment of the map.
    let interventions = anchored(&recorded(trace.scenario.clone())).draft().interventions;
    let scenario = Draft { interventions, ..trace.scenario.draft() }.build().ok()?;
    let anchored = simulate_to_end(&scenario).0.named_like(trace);
    (anchored.events == trace.events).then_some(anchored)
}

/// The crash to try at each moment.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Crash {
    process: ProcessId,
    /// The crash of the process, or of one handler of a design.
    fault: Fault,
    /// The restart and the faults that precede it, each with the number of ticks since the crash.
    sequel: Vec<(u32, Fault)>,
}

impl Crash {
    fn new(process: ProcessId, restart: bool) -> Self {
        let sequel = if restart { Vec::from([(0, Fault::Recover(process))]) } else { Vec::new() };
        Self { process, fault: Fault::Crash(process), sequel }
    }

    /// Returns a run with this crash after `step`.
    fn added_to(&self, trace: &Trace, step: u32) -> Result<Scenario, Invalid> {
        let process = self.process;
        let is_crash =
            |event: &&Event| matches!(event, Event::Crashed { process: id, .. } if *id == process);
        let nth = bounded(trace.events_until(step).iter().filter(is_crash).count() + 1);
        let sequel = self.sequel.iter().map(|&(ticks, fault)| {
            let trigger = match ticks {
                0 => Trigger::AfterCrash { process, nth },
                _ => Trigger::Tick(trace.at(step).0.saturating_add(ticks).min(MAX_TICK)),
            };
            Intervention { trigger, fault }
        });
        let crash = Intervention { trigger: Trigger::Step(step), fault: self.fault };

        let mut draft = trace.scenario.draft();
        // A design's restart stays with its own crash, which is now one crash later.
        if trace.design_run().is_some() {
            for intervention in &mut draft.interventions {
                if let Trigger::AfterCrash { process: id, nth: own } = &mut intervention.trigger
                    && *id == process
                    && *own >= nth
                {
                    *own = own.saturating_add(1);
                }
            }
        }

        // The first intervention wins a tie, so the crash is the next step even if one of the run's
        // own is due.
        draft.interventions.splice(0..0, [crash].into_iter().chain(sequel));
        draft.build()
    }
}

/// Formats one line for each range of moments with the same outcome.
impl fmt::Display for CrashMap {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let then = if self.restart { " and restarts at once" } else { "" };
        writeln!(f, "If {} crashes{then}:\n\n  After step  Result", self.process)?;

        for same in
            self.moments.chunk_by(|a, b| a.outcome == b.outcome && a.step + self.stride == b.step)
        {
            let (first, last) = (&same[0], &same[same.len() - 1]);
            let to = if same.len() > 1 { format!("-{}", last.step) } else { String::new() };
            writeln!(
                f,
                "  {:>10}  {:<9}  {}",
                format!("{}{to}", first.step),
                first.result.name(),
                first.outcome
            )?;
        }

        if self.stride > 1 {
            writeln!(f, "\nThe run is long, so only one step in {} was tried.", self.stride)?;
        }
        writeln!(
            f,
            "\nThe run's own faults and repairs still apply. This covers one order of events; a model check covers all."
        )
    }
}
