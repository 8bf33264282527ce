//! Measures how long a customer waits for the outcome of an order.

use coordinator_engine::{
    analysis::costs::MeasuredCosts, event::Event, scenario::Scenario, trace::Trace,
};
use coordinator_protocols::protocol::{
    Convention, OptionKind, OutcomeStatus, ProcessId, ProtocolFamily,
};

/// The time until the process that answers the customer knows an outcome that no crash can change.
///
/// A coordinator, orchestrator or order log knows the outcome once it has written any record that
/// its rules force for it. A participant knows it when the news arrives, because the outcome does
/// not depend on its own record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CustomerWait {
    /// The process that answers. It is the first participant if that initiates the commit, or in
    /// Faster Paxos Commit, whose leader does not learn of a commit. Otherwise it is the leader.
    pub process: ProcessId,
    /// The length of the wait, in ticks.
    pub ticks: u32,
    /// The messages between machines on the longest causal chain to the end of the wait.
    pub hops: u32,
}

impl CustomerWait {
    /// Measures a run of a built-in commit protocol or saga, or of a template with a known commit point. Returns `None` for any other run, for
    /// one with an intervention or a mistake, and if the process never learns the outcome.
    pub fn of(trace: &Trace) -> Option<Self> {
        let Trace { scenario, setup, .. } = trace;
        let is_order =
            matches!(scenario.info().family, ProtocolFamily::AtomicCommit | ProtocolFamily::Saga);
        let is_sound = scenario.interventions.is_empty()
            && scenario.protocol.mistakes(scenario.options).next().is_none();
        let is_known = scenario.program.as_ref().is_none_or(|it| it.commit_point().is_some());
        if !(is_known && !scenario.protocol.is_custom() && is_order && is_sound) {
            return None;
        }

        let is_participant = has_choice(scenario, "initiator", "participant")
            || has_choice(scenario, "learners", "participants");
        let candidates = if is_participant { setup.workers() } else { setup.leaders() };
        let process = candidates.into_iter().next()?;

        let mut told_in = None;
        for step in 0..trace.len() {
            for event in trace.events_of(step) {
                match event {
                    Event::Received { process: receiver, .. } if *receiver == process => {
                        told_in = Some(step);
                    }
                    // A participant that refuses decides without being told.
                    Event::WorkEnded { process: worker, .. } if *worker == process => {
                        told_in = None;
                    }
                    Event::Changed { process: changed, status, .. }
                        if *changed == process
                            && matches!(status.outcome_status, OutcomeStatus::Decided(_)) =>
                    {
                        let end = told_in.filter(|_| is_participant).unwrap_or(step);
                        // No customer waits for acknowledgements, which this convention omits.
                        let costs = MeasuredCosts::of(trace, step + 1, Convention::Bernstein);
                        let hops = costs.by_process[process.index()].delays;
                        return Some(Self { process, ticks: trace.at(end + 1).0, hops });
                    }
                    _ => {}
                }
            }
        }
        None
    }
}

/// Returns whether a scenario's protocol has an option, and it is set to `choice`.
fn has_choice(scenario: &Scenario, option: &str, choice: &str) -> bool {
    let info = scenario.info();
    info.option(option).is_some_and(|index| {
        let value = usize::from(scenario.options.get(index));
        matches!(info.options[index].kind, OptionKind::Choice(choices) if choices[value].id == choice)
    })
}
