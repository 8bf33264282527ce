//! Holds back the cards of receivers until their messages have visibly arrived.

use std::{cell::RefCell, rc::Rc};

use coordinator_core::{protocol::ProcessSet, trace::Fate};
use gloo_timers::callback::Timeout;
use yew::prelude::*;

use crate::{platform::media::reduced_motion, run::model::at_cursor::AtCursor};

/// The number of processes above which most messages are dots, which do not move.
const MAX_PROCESSES: usize = 12;

/// The messages that are still moving on screen.
pub(super) struct Arrival {
    /// The run just before the first of them arrives.
    pub(super) before: AtCursor,
    pub(super) receivers: ProcessSet,
}

impl Arrival {
    /// Returns the messages that a move of the cursor delivers. Single steps and jumps take effect at once.
    fn between(from: &AtCursor, to: &AtCursor) -> Option<Self> {
        let run = &to.run;
        let moves = from.cursor + 2..=run.beat_at(from.cursor + 1)?.last_step;
        if from.run != *run
            || !moves.contains(&to.cursor)
            || to.snapshot.processes.len() > MAX_PROCESSES
        {
            return None;
        }
        let (mut first, mut receivers) = (to.cursor, ProcessSet::EMPTY);
        for (id, _) in to.messages() {
            let message = &run.trace.messages[id.index()];
            if let Fate::Received(step) = message.fate
                && (from.cursor..to.cursor).contains(&step)
            {
                first = first.min(step);
                receivers.insert(message.to);
            }
        }
        (!receivers.is_empty()).then(|| Self { before: AtCursor::new(run, first), receivers })
    }
}

/// Returns the arrival that the last move of the cursor began, until `travel_ms` have passed.
#[hook]
pub(super) fn use_arrival(at: &Rc<AtCursor>, travel_ms: u32) -> Option<Rc<Arrival>> {
    let last = use_mut_ref(|| at.clone());
    let arrival = use_memo(at.clone(), |at| {
        let arrival = Arrival::between(&last.replace(at.clone()), at);
        RefCell::new(arrival.filter(|_| !reduced_motion()).map(Rc::new))
    });
    let (pending, render) = (arrival.clone(), use_force_update());
    use_effect_with(at.clone(), move |_| {
        let is_pending = pending.borrow().is_some();
        let timer = is_pending.then(|| {
            Timeout::new(travel_ms, move || {
                pending.take();
                render.force_update();
            })
        });
        move || drop(timer)
    });
    arrival.borrow().clone()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run::model::run::Run;

    #[test]
    fn only_a_move_to_the_next_frame_holds_back_its_receivers() {
        let run = Rc::new(Run::first());
        let arrival =
            |from, to| Arrival::between(&AtCursor::new(&run, from), &AtCursor::new(&run, to));
        let requests = run.timeline.next_frame(0);
        let Arrival { before, receivers } = arrival(0, requests).expect("the requests arrive");
        assert_eq!(receivers, run.trace.setup.workers());
        assert_eq!(run.trace.messages[0].fate, Fate::Received(before.cursor));
        for (from, to) in [(requests, 0), (requests - 1, requests), (0, run.end())] {
            assert!(arrival(from, to).is_none(), "from {from} to {to}");
        }
    }
}
