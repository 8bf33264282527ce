//! A duplicated event that arrives too early to show what an inbox is for.

use coordinator_engine::{
    event::Event,
    scenario::Fault,
    trace::{Fate, MessageView, Trace},
};
use coordinator_protocols::{protocol::Note, vocabulary::saga::SagaMessage};

/// A copy that a service of a choreography ignored because it was busy.
pub(crate) struct EarlyCopy {
    /// The reason why the copy had no effect.
    pub(crate) sentence: String,
    /// The cursor at which the copy is first in flight.
    pub(crate) cursor: u32,
    /// The fault that makes the copy arrive after the service's work has taken effect.
    pub(crate) delay: Fault,
}

impl EarlyCopy {
    /// Returns the first such copy of a run, whether or not its services keep an inbox.
    pub(crate) fn of(trace: &Trace) -> Option<Self> {
        let mut copies = trace.messages.iter().filter(|message| message.copy > 0);
        copies.find_map(|copy| Self::of_copy(trace, copy))
    }

    fn of_copy(trace: &Trace, copy: &MessageView) -> Option<Self> {
        let Fate::Received(arrival) = copy.fate else { return None };
        let is_event = trace.setup.is_built_in_saga()
            && matches!(trace.setup.saga_message(&copy.name), Some(SagaMessage::Event(..)));
        // A service holds its locks for as long as it works.
        if !is_event || !trace.snapshot(arrival).processes[copy.to.index()].status.locks {
            return None;
        }

        let is_effect = |event: &Event| matches!(event, Event::Noted { process, note: Note::Applied { .. } | Note::Compensated { .. } } if *process == copy.to);
        let done =
            (arrival..trace.len()).find(|step| trace.events_of(*step).iter().any(is_effect))?;
        let lead = trace.at(done + 1).0 - trace.at(arrival + 1).0;
        let ticks = lead + u32::from(trace.scenario.environment.timeout_ticks);

        let sentence = format!(
            "The copy came too early to take effect twice, because {} was still working. Only an inbox stops a later one.",
            trace.setup.display_name(copy.to)
        );
        let delay = Fault::Delay { message: copy.named(), ticks };
        Some(Self { sentence, cursor: copy.sent_in + 1, delay })
    }
}
