//! The causal past of a process contains exactly the events that happened before its current state.

use coordinator_engine::{
    analysis::causal_past::CausalPast,
    event::{Event, MessageId},
    simulate::simulate,
    trace::Trace,
};
use coordinator_protocols::protocol::ProcessId;
use proptest::{prelude::*, sample::Index};

use crate::{cases, strategies::any_run};

/// Where a message comes from: of the network's copy, what was copied.
fn sending(trace: &Trace, message: MessageId) -> Option<(ProcessId, u32)> {
    (0..trace.len()).find_map(|step| {
        trace.events_of(step).iter().find_map(|event| match event {
            Event::Sent { message: sent, from, .. } if *sent == message => Some((*from, step)),
            Event::Duplicated { message: original, copy } if *copy == message => {
                sending(trace, *original)
            }
            _ => None,
        })
    })
}

proptest! {
    #![proptest_config(ProptestConfig { cases: cases(), ..ProptestConfig::default() })]

    #[test]
    fn the_causal_past_of_a_process_is_exactly_the_events_that_happened_before(
        scenario in any_run(),
        cursor in any::<Index>(),
        process in any::<Index>(),
    ) {
        let trace = simulate(&scenario);
        let cursor = u32::try_from(cursor.index(trace.steps.len() + 1)).expect("a run is short");
        let ids: Vec<ProcessId> = trace.setup.ids().collect();
        let process = ids[process.index(ids.len())];
        let past = CausalPast::of(&trace, process, cursor);
        prop_assert_eq!(past.until[process.index()], cursor, "all that it did itself");

        // The other events are in it because of messages: each up to the last one that was heard of.
        let mut heard_of = vec![0; ids.len()];
        heard_of[process.index()] = cursor;
        for (message, place) in trace.messages.iter().zip(0..) {
            if past.has_received(message) {
                let (from, step) = sending(&trace, MessageId(place)).expect("it was sent");
                prop_assert!(past.contains(from, step), "a message is received and was not sent");
                heard_of[from.index()] = heard_of[from.index()].max(step + 1);
            }
        }
        prop_assert_eq!(&heard_of, &past.until);

        // Whatever happened before something in the past is in the past.
        for (other, until) in ids.iter().zip(&past.until) {
            let before = CausalPast::of(&trace, *other, *until);
            let within = before.until.iter().zip(&past.until).all(|(before, past)| before <= past);
            prop_assert!(within, "{before:?} is no part of {past:?}");
        }
    }
}
