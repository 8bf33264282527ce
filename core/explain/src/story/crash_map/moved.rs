//! Moves the only crash of a run to other moments.

use alloc::{borrow::Cow, vec::Vec};

use coordinator_engine::{
    fault::Fault, program::Program, scenario::Scenario, simulate::simulate_to_end, trace::Trace,
};
use coordinator_protocols::protocol::ProcessId;

use super::{Crash, CrashMap, CrashMapError, CrashMapper, anchored_run};
use crate::story::{facts::faults::Taken, replay::redrafted};

/// The only crash of a run, taken out so that it can be tried at every moment. Its restart moves
/// with it, and so does any damage to the log in between. In a design, the crash of a single
/// handler counts too.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MovedCrash {
    /// The run without the crash.
    rest: Trace,
    crash: Crash,
    step: u32,
}

impl MovedCrash {
    /// Takes the crash out of a run. Returns `None` unless the run has exactly one, or if it is
    /// that of a program in another language, whose recording lacks the replies for a run without
    /// the crash.
    pub fn of(trace: &Trace) -> Option<Self> {
        let is_crash = |fault: &Fault| {
            matches!(fault, Fault::Crash(_) | Fault::FailWrite(_) | Fault::UncertainWrite(_))
                || matches!(fault, Fault::Fail { .. }) && trace.design_run().is_some()
        };
        let crashes: Vec<_> =
            Taken::all(trace).filter(|taken| is_crash(&taken.intervention(trace).fault)).collect();
        let [crash @ Taken { index, step }] = crashes[..] else { return None };
        let fault = crash.intervention(trace).fault;
        let (Fault::Crash(process) | Fault::Fail { process, .. }) = fault else { return None };
        if trace.scenario.program.as_ref().is_some_and(Program::is_external) {
            return None;
        }

        let machine = trace.setup.on_host_of(process);
        let crashed_at = trace.at(step + 1);
        let mut moved = Vec::from([index]);
        let mut sequel = Vec::new();
        for taken in Taken::all(trace) {
            let fault = taken.intervention(trace).fault;
            if let Fault::Recover(id) | Fault::LoseLog(id) | Fault::SetBackLog { process: id, .. } =
                fault
                && machine.contains(id)
            {
                moved.push(taken.index);
                sequel.push((trace.at(taken.step + 1).0.saturating_sub(crashed_at.0), fault));
            }
        }
        // An intervention that had no effect could otherwise become a second crash.
        moved.extend(trace.refused.iter().map(|refused| refused.intervention));

        let anchored = anchored_run(trace);
        let all = (0..).zip(&anchored.as_ref().unwrap_or(trace).scenario.interventions);
        let kept = all.filter(|(index, _)| !moved.contains(index)).map(|(_, kept)| kept.clone());
        let rest = simulate_to_end(&redrafted(trace, kept).build().ok()?).0.named_like(trace);
        Some(Self { step: step.min(rest.len()), rest, crash: Crash { process, fault, sequel } })
    }

    /// Returns the run without the crash. The steps of the map are those of this run.
    pub const fn without_crash(&self) -> &Scenario {
        &self.rest.scenario
    }

    /// Returns the process that crashes.
    pub const fn process(&self) -> ProcessId {
        self.crash.process
    }

    /// Returns the step after which the original run has the crash, counted from 1.
    pub const fn step(&self) -> u32 {
        self.step
    }

    /// Computes the result of the crash at each moment. Play a moment with [`Self::scenario`], not
    /// [`CrashMap::scenario`].
    ///
    /// # Errors
    /// If a moment is not a valid scenario.
    pub fn map(&self) -> Result<CrashMap, CrashMapError> {
        self.mapper().finish()
    }

    /// Starts the map that [`Self::map`] returns.
    pub fn mapper(&self) -> CrashMapper<'_> {
        CrashMapper::of_crash(Cow::Borrowed(&self.rest), self.crash.clone())
    }

    /// Returns the run with the crash after `step`.
    ///
    /// # Errors
    /// As for [`Self::map`].
    pub fn scenario(&self, step: u32) -> Result<Scenario, CrashMapError> {
        Ok(self.crash.added_to(&self.rest, step)?)
    }
}
