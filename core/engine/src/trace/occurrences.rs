//! Converts between triggers and the events that they refer to.

use alloc::vec::Vec;

use coordinator_protocols::num::bounded;

use super::Trace;
use crate::{
    event::Event,
    scenario::{MessageRef, Note, Trigger},
};

impl Trace {
    /// Returns the cursor at which a trigger would fire in this run, or `None` if it never would.
    pub fn cursor_of(&self, trigger: &Trigger) -> Option<u32> {
        let nth = match trigger {
            Trigger::Step(step) => return (*step <= self.len()).then_some(*step),
            Trigger::Tick(tick) => {
                let cursor = self.steps.partition_point(|step| step.at.0 < *tick);
                return (cursor < self.steps.len()).then_some(bounded(cursor));
            }
            Trigger::Received(_) => 1,
            Trigger::Sent(MessageRef { nth, .. })
            | Trigger::BeforeWrite { nth, .. }
            | Trigger::AfterWrite { nth, .. }
            | Trigger::AfterSend { nth, .. }
            | Trigger::AfterVote { nth, .. }
            | Trigger::AfterWorkStart { nth, .. }
            | Trigger::AfterWorkEnd { nth, .. }
            | Trigger::AfterTimeout { nth, .. }
            | Trigger::AfterCrash { nth, .. }
            | Trigger::AfterRecovery { nth, .. } => *nth,
        };

        let events = self.events.iter().enumerate();
        let mut named = events.filter(|(_, event)| counts(trigger, self, event));
        let (place, _) = named.nth(usize::from(nth.checked_sub(1)?))?;

        let after = self.steps.partition_point(|step| step.first_event as usize <= place);
        let before = matches!(trigger, Trigger::BeforeWrite { .. });
        Some(bounded(after - usize::from(before)))
    }

    /// Returns a trigger for the event just before a cursor, which keeps its meaning in other runs.
    /// Falls back on the step number if no event is suitable.
    pub fn trigger_at(&self, cursor: u32) -> Trigger {
        let events = cursor.checked_sub(1).map_or(0..0, |step| self.event_range(step));
        let named = events.filter_map(|place| after(self, place));
        let mut at_cursor = named.filter(|trigger| self.cursor_of(trigger) == Some(cursor));
        at_cursor.next().unwrap_or(Trigger::Step(cursor))
    }

    /// Returns the notes in order, each with the cursor at which it is shown. Notes whose triggers
    /// never fire are omitted.
    pub fn notes(&self) -> Vec<(u32, &str)> {
        // The notes are few, and a sorting algorithm would add kilobytes to the site's first load.
        let mut notes: Vec<(u32, &str)> = Vec::new();
        for Note { trigger, text } in &self.scenario.notes.list {
            if let Some(cursor) = self.cursor_of(trigger) {
                notes.insert(notes.partition_point(|(other, _)| *other <= cursor), (cursor, text));
            }
        }
        notes
    }
}

/// Returns whether an event is the one that a trigger names, or of the kind that it counts.
pub fn counts(trigger: &Trigger, trace: &Trace, event: &Event) -> bool {
    match (trigger, event) {
        (Trigger::Sent(named), Event::Sent { from, to, name, .. }) => {
            let has_label = named.label.is_none_or(|label| trace.has_label(name, label));
            (named.from, named.to) == (*from, *to) && has_label
        }
        (Trigger::Received(named), Event::Received { message, .. }) => {
            trace.is_named(*message, *named)
        }
        (Trigger::AfterVote { process, .. }, Event::Received { message, process: at }) => {
            process == at && trace.messages[message.index()].vote.is_some()
        }
        (
            Trigger::BeforeWrite { process, .. } | Trigger::AfterWrite { process, .. },
            Event::Wrote { process: at, .. },
        )
        | (Trigger::AfterSend { process, .. }, Event::Sent { from: at, .. })
        | (Trigger::AfterWorkStart { process, .. }, Event::WorkBegan { process: at, .. })
        | (Trigger::AfterWorkEnd { process, .. }, Event::WorkEnded { process: at, .. })
        | (Trigger::AfterTimeout { process, .. }, Event::TimedOut { process: at, .. })
        | (Trigger::AfterCrash { process, .. }, Event::Crashed { process: at, .. })
        | (Trigger::AfterRecovery { process, .. }, Event::Recovered { process: at }) => {
            process == at
        }
        _ => false,
    }
}

/// Returns the trigger that fires on the event at index `place`, if any.
pub fn after(trace: &Trace, place: usize) -> Option<Trigger> {
    let event = &trace.events[place];
    let trigger = |nth| {
        Some(match event {
            Event::Sent { message, .. } => Trigger::Sent(trace.labelled(*message)),
            Event::Received { message, process } => {
                let view = &trace.messages[message.index()];
                match (view.vote, view.copy) {
                    (Some(_), _) => Trigger::AfterVote { process: *process, nth },
                    (None, 0) => Trigger::Received(trace.labelled(*message)),
                    // A trigger cannot refer to a duplicate of a message.
                    (None, _) => return None,
                }
            }
            Event::Wrote { process, .. } => Trigger::AfterWrite { process: *process, nth },
            Event::WorkBegan { process, .. } => Trigger::AfterWorkStart { process: *process, nth },
            Event::WorkEnded { process, .. } => Trigger::AfterWorkEnd { process: *process, nth },
            Event::TimedOut { process, .. } => Trigger::AfterTimeout { process: *process, nth },
            Event::Crashed { process, .. } => Trigger::AfterCrash { process: *process, nth },
            Event::Recovered { process } => Trigger::AfterRecovery { process: *process, nth },
            _ => return None,
        })
    };

    let first = trigger(1)?;
    let so_far = trace.events[..=place].iter().filter(|event| counts(&first, trace, event)).count();
    trigger(u16::try_from(so_far).ok()?)
}

#[cfg(test)]
mod tests {
    use coordinator_protocols::protocol::{ProcessId, WorkOutcome};

    use super::*;
    use crate::{
        scenario::{Draft, Fault, LIBRARY, Notes, entry},
        simulate::{edited, simulate},
    };

    /// Every place of every run is named, and most by what happens there.
    #[test]
    fn what_a_note_is_put_at_is_where_it_is_shown() {
        let (mut all, mut by_event) = (0_u32, 0_u32);
        for entry in LIBRARY {
            let trace = simulate(&entry.scenario());
            for cursor in 0..=trace.len().min(60) {
                let trigger = trace.trigger_at(cursor);
                assert_eq!(trace.cursor_of(&trigger), Some(cursor), "{}: {trigger:?}", entry.id);
                all += 1;
                by_event += u32::from(!matches!(trigger, Trigger::Step(_)));
            }
        }
        assert!(by_event * 4 > all * 3, "{by_event} of {all}");
    }

    fn noted(run: &str, cursor: u32) -> Draft {
        let scenario = entry(run).expect("it is in the library").scenario();
        let trigger = simulate(&scenario).trigger_at(cursor);
        let list = [Note { trigger, text: "All votes are in.".into() }].into();
        Draft { notes: Notes { title: "Mine".into(), list }, ..scenario.draft() }
    }

    /// The cursor at which the coordinator has just taken in its nth vote.
    fn votes_in(trace: &Trace, nth: u16) -> Option<u32> {
        trace.cursor_of(&Trigger::AfterVote { process: ProcessId(0), nth })
    }

    #[test]
    fn a_note_stays_with_its_event_when_the_run_is_changed() {
        let trace = simulate(&entry("2pc-commit").expect("it is in the library").scenario());
        let voted = votes_in(&trace, 3).expect("there are three votes");
        let scenario = noted("2pc-commit", voted).build().expect("it is valid");
        assert_eq!(simulate(&scenario).notes(), [(voted, "All votes are in.")]);
        let more = edited(&scenario, |draft| {
            draft.votes.resize(5, WorkOutcome::Done);
            draft.environment.work_ticks = 30;
        });
        let trace = simulate(&more.draft.build().expect("it is valid"));
        let there = votes_in(&trace, 3).expect("there are five");
        assert_ne!(there, voted);
        assert_eq!(trace.notes(), [(there, "All votes are in.")]);
        let crashed = scenario.draft().with(Trigger::Step(4), Fault::Crash(ProcessId(0)));
        let trace = simulate(&crashed.build().expect("it is valid"));
        assert_eq!(trace.notes(), [], "nobody takes in a third vote");
        assert_eq!(trace.scenario.notes.list.len(), 1, "it is not lost");
    }

    #[test]
    fn a_note_about_a_process_that_moves_or_goes_stays_in_the_run() {
        let trace = simulate(&entry("paxos-commit-happy").expect("it is there").scenario());
        let a1 = trace.setup.named("a1").expect("there is an acceptor");
        let wrote = trace.cursor_of(&Trigger::AfterWrite { process: a1, nth: 1 });
        let scenario = noted("paxos-commit-happy", wrote.expect("it writes")).build();
        let scenario = scenario.expect("it is valid");
        for participants in [2, 5] {
            let other = edited(&scenario, |it| it.votes.resize(participants, WorkOutcome::Done));
            let trace = simulate(&other.draft.build().expect("it is valid"));
            let a1 = trace.setup.named("a1").expect("there is an acceptor");
            let wrote = trace.cursor_of(&Trigger::AfterWrite { process: a1, nth: 1 });
            assert_eq!(trace.notes().first().map(|(at, _)| *at), wrote);
        }
        let trace = simulate(&noted("2pc-commit", 1).build().expect("it is valid"));
        let p3 = Trigger::AfterWrite { process: ProcessId(3), nth: 1 };
        let mut draft = trace.scenario.draft();
        draft.notes.list[0].trigger = p3.clone();
        let cursor = trace.cursor_of(&p3).expect("p3 writes");
        let fewer = edited(&draft.build().expect("it is valid"), |it| it.votes.truncate(2));
        assert_eq!(fewer.draft.notes.list[0].trigger, Trigger::Step(cursor));
    }
}
