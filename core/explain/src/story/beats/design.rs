//! Groups the steps of a design's run: a beat is one fault, or consecutive steps of one handler.

use alloc::{string::String, vec::Vec};
use core::iter;

use coordinator_engine::{analysis::narrate, event::Event};

use super::{Beat, BeatKind};
use crate::story::{facts::faults::fault, outcome::design::DesignNarrator};

impl DesignNarrator<'_> {
    pub(crate) fn beats(&self) -> Vec<Beat> {
        let (trace, violation) = (self.trace, self.violation());
        let is_break = |act: usize| {
            let (before, step) = (self.steps[act - 1], self.steps[act]);
            before + 1 < step
                || before < step && [violation, self.run.repeats_from()].contains(&Some(step))
        };
        let mut captions = self.design.captions(&self.acts, &is_break).into_iter().peekable();

        let mut beats = Vec::<Beat>::new();
        for step in 0..trace.len() {
            let own = iter::from_fn(|| {
                captions.next_if(|caption| self.steps[caption.acts.start] == step)
            });
            let (titles, texts): (Vec<_>, Vec<_>) =
                own.map(|caption| (caption.title, caption.text)).unzip();

            let kind =
                fault(trace, step).map_or(BeatKind::Round, |fault| BeatKind::Fault(fault.kind()));
            let event = trace.events_of(step).first();
            let continues = |last: &Beat| {
                let is_reply =
                    matches!(event, Some(Event::Received { .. })) && last.kind == BeatKind::Round;
                self.run.is_bookkeeping(step)
                    || texts.is_empty() && (is_reply || !self.run.acts(step).is_empty())
            };

            if !beats.last().is_some_and(continues) {
                // The step that begins the run needs no beat of its own.
                let start = beats.pop_if(|_| step == 1 && kind == BeatKind::Round);
                beats.push(Beat {
                    first_step: start.map_or(step + 1, |first| first.first_step),
                    last_step: step,
                    title: titles.into_iter().next().unwrap_or_else(|| title(event)),
                    caption: if texts.is_empty() {
                        narrate::step(trace, step)
                    } else {
                        texts.join(" ")
                    },
                    kind,
                    is_milestone: true,
                    heading: None,
                    remark: Some(String::new()),
                    closing: None,
                    complete_at: step + 1,
                    verdict: None,
                    parts: None,
                });
            }

            let beat = beats.last_mut().expect("the first step begins a beat");
            beat.last_step = step + 1;
            if !self.run.acts(step).is_empty() {
                beat.complete_at = step + 1;
            }
            if violation == Some(step + 1) {
                (beat.kind, beat.title) = (BeatKind::Violation, "Rule broken".into());
            }

            if step + 1 == trace.len() {
                self.close(beat);
            }
        }
        beats
    }

    /// Adds the ending to the last beat.
    fn close(&self, beat: &mut Beat) {
        let repeats = self.run.repeats_from().map_or("", |_| "This can repeat forever. ");
        let closing = [beat.caption.clone(), [repeats, &self.ending().1].concat()];
        (beat.caption, beat.closing) = (closing.join(" "), Some(closing));
    }
}

/// Names a step in which no handler acts, given its first event.
fn title(event: Option<&Event>) -> String {
    String::from(match event {
        Some(Event::Recovered { .. }) => "Restart",
        Some(Event::Sent { .. }) => "Redelivery",
        Some(Event::Received { .. }) => "Reply",
        Some(Event::Lost { .. }) => "Loss",
        Some(Event::Duplicated { .. }) => "Duplicate",
        Some(Event::Delayed { .. }) => "Delay",
        Some(Event::Cut { .. }) => "Partition",
        Some(Event::Healed) => "Heal",
        Some(Event::Began) => "Start",
        _ => "Error",
    })
}
