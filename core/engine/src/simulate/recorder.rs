//! Adds the events and citations of a step to the trace.

use coordinator_protocols::protocol::{Citation, ProcessId};

use crate::{event::Event, trace::Trace, world::Observer};

/// An observer that writes to the open step of a trace.
pub(super) struct Recorder<'a> {
    pub(super) trace: &'a mut Trace,
}

impl Observer for Recorder<'_> {
    fn watches(&self) -> bool {
        true
    }

    fn see(&mut self, event: Event) {
        self.trace.events.push(event);
    }

    fn see_aside(&mut self, event: Event) {
        self.trace.asides.push(self.trace.events.len());
        self.see(event);
    }

    fn see_citations(&mut self, process: ProcessId, citations: &[Citation]) {
        let step = self.trace.len() - 1;
        self.trace.citations.extend(citations.iter().map(|citation| (step, process, *citation)));
    }
}
