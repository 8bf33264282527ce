//! Describes steps in which messages only arrive.

use alloc::{format, string::String, vec::Vec};
use core::ops::Range;

use coordinator_engine::{
    event::Event,
    trace::{Tally, TallyKind, Trace},
};
use coordinator_protocols::protocol::{ProcessSet, Setup};

use super::{Title, predicate::label};
use crate::story::words::{group, subject};

/// The arrival of the messages of one name.
#[derive(Debug)]
pub(super) struct Delivery<'a> {
    name: &'a str,
    from: ProcessSet,
    to: ProcessSet,
    /// The tally of the only receiver, if it counts these messages and waits for more.
    tally: Option<Tally>,
}

/// Returns the deliveries of some steps. Only the last one says who is still missing.
pub(super) fn deliveries(trace: &Trace, steps: Range<u32>) -> Vec<Delivery<'_>> {
    let mut all: Vec<Delivery<'_>> = Vec::new();
    for event in steps.clone().flat_map(|step| trace.events_of(step)) {
        let Event::Received { message, .. } = event else { continue };
        let message = &trace.messages[message.index()];
        let (from, to) = (ProcessSet::one(message.from), ProcessSet::one(message.to));

        match all.iter_mut().find(|delivery| delivery.name == message.name) {
            Some(alike) => (alike.from, alike.to) = (alike.from.union(from), alike.to.union(to)),
            None => all.push(Delivery { name: &message.name, from, to, tally: None }),
        }
    }

    if let Some(last) = all.last_mut().filter(|last| last.to.len() == 1)
        && let Some(receiver) = last.to.into_iter().next()
    {
        let waiting = trace.waiting(receiver, steps.end);
        let counts_them = |tally: &Tally| last.from.without(tally.answered).is_empty();
        last.tally = waiting.timer.and(waiting.tally).filter(counts_them);
    }
    all
}

impl Delivery<'_> {
    pub(super) const fn title(&self) -> Title {
        if self.tally.is_some() { Title::Wait } else { Title::Delivery }
    }

    /// Returns the sentence without its full stop.
    pub(super) fn text(&self, setup: &Setup) -> String {
        let receivers = subject(setup, self.to);
        let name = label(setup, self.name);
        if self.to.len() > 1 {
            return format!("{receivers} receive {name}");
        }

        let receipt = format!("{receivers} receives {name} from {}", group(setup, self.from));
        let Some(Tally { kind, missing, .. }) = self.tally else { return receipt };

        // Every vote is needed, whereas a quorum of other replies may be enough.
        let lacks =
            if kind == TallyKind::Votes { "and waits for" } else { "but has no reply from" };
        format!("{receipt}, {lacks} {}", group(setup, missing))
    }
}
