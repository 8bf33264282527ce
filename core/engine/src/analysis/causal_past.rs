//! Computes the causal past of a process: the events that could have influenced it, locally or
//! through messages.

use alloc::{
    collections::BTreeMap,
    format,
    string::{String, ToString},
    vec,
    vec::Vec,
};

use coordinator_protocols::protocol::{Decision, ProcessId, ProcessSet, Work, WorkOutcome};

use crate::{
    event::Event,
    program::SetupExt,
    trace::{Fate, MessageView, Trace},
};

/// The causal past of a process: a consistent cut, given as one cursor per process.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CausalPast {
    /// The process for which the causal past was computed.
    pub process: ProcessId,
    /// One cursor per process. The events of a process before its cursor are in the causal past.
    pub until: Vec<u32>,
}

impl CausalPast {
    /// Returns the causal past of a process after `cursor` steps.
    ///
    /// ```
    /// use coordinator_engine::{analysis::causal_past::CausalPast, scenario, simulate::simulate};
    ///
    /// let trace = simulate(&scenario::entry("2pc-commit").expect("it is in the library").scenario());
    /// let (coordinator, first) = (trace.setup.ids().next(), trace.setup.workers().into_iter().next());
    /// let (coordinator, first) = (coordinator.expect("there is one"), first.expect("there is one"));
    /// assert_eq!(CausalPast::of(&trace, first, 1).until[coordinator.index()], 0);
    /// assert!(CausalPast::of(&trace, first, trace.len()).until[coordinator.index()] > 0);
    /// ```
    pub fn of(trace: &Trace, process: ProcessId, cursor: u32) -> Self {
        let cursor = cursor.min(trace.len());
        let mut until = vec![0; trace.setup.processes.len()];
        until[process.index()] = cursor;

        // Scanning backwards finds each known delivery before the send that caused it.
        let mut heard = vec![false; trace.messages.len()];
        for step in (0..cursor).rev() {
            for event in trace.events_of(step).iter().rev() {
                match event {
                    Event::Received { message, process } if step < until[process.index()] => {
                        heard[message.index()] = true;
                    }
                    // Receiving a duplicate conveys the same information as receiving the original.
                    Event::Duplicated { message, copy } if heard[copy.index()] => {
                        heard[message.index()] = true;
                    }
                    Event::Sent { message, from, .. } if heard[message.index()] => {
                        let until = &mut until[from.index()];
                        *until = (*until).max(step + 1);
                    }
                    _ => {}
                }
            }
        }

        Self { process, until }
    }

    /// Returns whether the past contains the events of `process` in `step`.
    pub fn contains(&self, process: ProcessId, step: u32) -> bool {
        self.until.get(process.index()).is_some_and(|until| step < *until)
    }

    /// Returns whether the past contains the arrival of a message, and therefore its sending.
    pub fn has_received(&self, message: &MessageView) -> bool {
        matches!(message.fate, Fate::Received(step) if self.contains(message.to, step))
    }

    /// Describes the important events outside the causal past, such as
    /// `p2 cannot yet know that C decided to commit.`
    pub fn told(&self, trace: &Trace) -> String {
        let name = trace.setup.display_name(self.process);
        let clauses: Vec<String> =
            self.unknown(trace).into_iter().map(|(fact, who)| clause(trace, fact, who)).collect();
        match clauses.split_last() {
            None if !trace.setup.kind().has_decisions() => {
                format!("{name} could already know about all crashes so far.")
            }
            None => format!("{name} could already know about all decisions and crashes so far."),
            Some((only, [])) => format!("{name} cannot yet know {only}."),
            Some((last, rest)) => {
                format!("{name} cannot yet know {} or {last}.", rest.join(", "))
            }
        }
    }

    /// Returns the facts outside the past, each with the processes that it applies to.
    fn unknown(&self, trace: &Trace) -> BTreeMap<Fact, ProcessSet> {
        let mut facts: BTreeMap<Fact, ProcessSet> = BTreeMap::new();
        let cursor = self.until[self.process.index()];
        for step in 0..cursor {
            let unknown = trace.events_of(step).iter().filter_map(|event| {
                let process = event.process()?;
                (!self.contains(process, step)).then_some((Fact::of(event)?, process))
            });
            for (fact, process) in unknown {
                facts.entry(fact).or_default().insert(process);
            }
        }
        facts
    }
}

/// A fact that can matter to other processes, most important first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Fact {
    Decided(Decision),
    Crashed,
    Voted(WorkOutcome),
    Executed,
    Refused,
    Compensated,
}

impl Fact {
    fn of(event: &Event) -> Option<Self> {
        Some(match event {
            Event::Changed { .. } => Self::Decided(event.new_decision()?),
            Event::Crashed { .. } => Self::Crashed,
            Event::Sent { vote: Some(vote), .. } => Self::Voted(*vote),
            Event::WorkEnded { work: Work::Step(_), outcome: WorkOutcome::Done, .. } => {
                Self::Executed
            }
            Event::WorkEnded { work: Work::Step(_), outcome: WorkOutcome::Refused, .. } => {
                Self::Refused
            }
            Event::WorkEnded { work: Work::Compensate(_), outcome: WorkOutcome::Done, .. } => {
                Self::Compensated
            }
            _ => return None,
        })
    }
}

fn clause(trace: &Trace, fact: Fact, who: ProcessSet) -> String {
    let info = trace.scenario.info();
    let names = trace.setup.display_names(who);
    let steps = if who.len() == 1 { "its step" } else { "their steps" };
    let did = match fact {
        Fact::Decided(decision) if info.family.info().has_steps => {
            return format!("that {names} marked the saga as {}", info.past_tense(decision));
        }
        Fact::Decided(decision) => format!("decided to {}", decision.name()),
        Fact::Crashed => "crashed".to_string(),
        Fact::Voted(vote) => format!("voted {}", info.outcome(vote)),
        Fact::Executed => format!("executed {steps}"),
        Fact::Refused => format!("refused {steps}"),
        Fact::Compensated => format!("compensated {steps}"),
    };
    format!("that {names} {did}")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{scenario::entry, simulate::simulate};

    /// What each process can know after the first step in which `happens` holds.
    fn told_after(id: &str, happens: impl Fn(&Event) -> bool) -> Vec<String> {
        let trace = simulate(&entry(id).expect("it is in the library").scenario());
        let mut steps = 0..trace.len();
        let step = steps.find(|step| trace.events_of(*step).iter().any(&happens));
        let cursor = step.expect("it happens") + 1;
        let ids = trace.setup.ids();
        ids.map(|id| CausalPast::of(&trace, id, cursor).told(&trace)).collect()
    }

    #[test]
    fn no_participant_can_know_a_decision_before_it_is_told() {
        let decides = |event: &Event| matches!(Fact::of(event), Some(Fact::Decided(_)));
        let told = told_after("2pc-commit", decides);
        assert_eq!(told[0], "C could already know about all decisions and crashes so far.");
        assert_eq!(
            told[2],
            "p2 cannot yet know that C decided to commit or that p1 and p3 voted YES."
        );
    }

    #[test]
    fn a_crash_can_be_known_to_no_other_process() {
        let crashes = |event: &Event| matches!(event, Event::Crashed { .. });
        let told = told_after("2pc-coordinator-crash", crashes);
        assert!(told[1..].iter().all(|it| it.contains("that C crashed")), "{told:?}");
    }

    #[test]
    fn an_orchestrator_cannot_know_what_a_service_did_before_the_reply() {
        let refuses = |event: &Event| Fact::of(event) == Some(Fact::Refused);
        let told = told_after("saga-refused-late", refuses);
        assert!(told[0].contains("refused its step"), "{told:?}");
    }
}
