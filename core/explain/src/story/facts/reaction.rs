//! Splits a run into reactions: one input of a process, and the effects that its handler carried
//! out.

use alloc::{collections::BTreeMap, vec, vec::Vec};

use coordinator_engine::{
    event::{Event, Planned},
    program::SetupExt,
    simulate::SourceLines,
    trace::{MessageView, Trace},
};
use coordinator_protocols::{
    protocol::{Decision, Note, Phase, ProcessId, ProcessSet},
    three_phase, two_phase,
};

/// The response of a process to one input.
pub(crate) struct Reaction<'a> {
    pub(crate) process: ProcessId,
    /// The index of the step that delivered the input.
    pub(crate) step: u32,
    pub(crate) input: &'a Event,
    /// The later events of the process until its next input, with the indices of their steps.
    pub(crate) events: Vec<(u32, &'a Event)>,
    /// The states before and after the reaction.
    pub(crate) states: (&'a str, &'a str),
    /// The decision that the process reaches, unless it had the same one before a crash.
    pub(crate) decision: Option<Decision>,
    /// The index of the reaction that sent the message or began the work.
    pub(crate) trigger: Option<usize>,
    /// The first line of the handler.
    pub(crate) handler: Option<u32>,
    /// The processes that a program's timer awaited, if the input is its timeout.
    pub(crate) awaited: ProcessSet,
}

impl<'a> Reaction<'a> {
    /// Returns the reactions of a run, in the order of their inputs.
    pub(crate) fn all(trace: &'a Trace, lines: &SourceLines) -> Vec<Self> {
        let mut all: Vec<Self> = Vec::new();
        let count = trace.setup.processes.len();
        let mut latest = vec![None::<usize>; count];
        let mut decided = vec![None; count];
        let mut senders = BTreeMap::new();
        let mut workers = BTreeMap::new();

        let initial = |id: ProcessId| &*trace.initial().processes[id.index()].status.state;
        let events = |step| trace.events_of(step).iter().map(move |event| (step, event));
        for (step, event) in (0..trace.len()).flat_map(events) {
            let mut begin = |process: ProcessId, trigger: Option<&usize>| {
                let state = latest[process.index()]
                    .replace(all.len())
                    .map_or_else(|| initial(process), |previous| all[previous].states.1);
                all.push(Self {
                    process,
                    step,
                    input: event,
                    events: Vec::new(),
                    states: (state, state),
                    decision: None,
                    trigger: trigger.copied(),
                    handler: lines.handlers.get(&(step, process)).copied(),
                    awaited: lines.awaited.get(&(step, process)).copied().unwrap_or_default(),
                });
            };

            match *event {
                Event::Began => trace.setup.ids().for_each(|id| begin(id, None)),
                Event::Received { message, process } => begin(process, senders.get(&message)),
                Event::WorkEnded { process, work, .. } => {
                    begin(process, workers.get(&(process, work)));
                }
                Event::TimedOut { process, .. } | Event::Recovered { process } => {
                    begin(process, None);
                }
                Event::Duplicated { message, copy } => {
                    senders.extend(senders.get(&message).map(|sender| (copy, *sender)));
                }
                Event::Crashed { .. } | Event::Fault { .. } | Event::RivalWaits { .. } => {}
                _ => {
                    let Some(index) = event.process().and_then(|id| latest[id.index()]) else {
                        continue;
                    };
                    let reaction = &mut all[index];
                    match *event {
                        Event::Sent { message, .. } => _ = senders.insert(message, index),
                        Event::WorkBegan { process, work } => {
                            _ = workers.insert((process, work), index);
                        }
                        _ => {}
                    }
                    reaction.add(step, event, &mut decided[reaction.process.index()]);
                }
            }
        }
        all
    }

    fn add(&mut self, step: u32, event: &'a Event, decided: &mut Option<Decision>) {
        self.events.push((step, event));
        if let Event::Changed { status, .. } = event {
            self.states.1 = &status.state;
        }
        if let Some(decision) = event.new_decision()
            && decided.replace(decision) != Some(decision)
        {
            self.decision = Some(decision);
        }
    }

    /// Returns the sends, writes and starts of work.
    pub(crate) fn effects(&self) -> impl DoubleEndedIterator<Item = (u32, &'a Event)> {
        self.events.iter().copied().filter(|(_, event)| {
            matches!(event, Event::Sent { .. } | Event::Wrote { .. } | Event::WorkBegan { .. })
        })
    }

    /// Returns whether a crash ended a start or a restart before its handler showed a state. The
    /// last of [`Self::states`] is then a placeholder, which the protocol need not have.
    pub(crate) fn shows_no_state(&self) -> bool {
        let changes = self.events.iter().filter(|(_, it)| matches!(it, Event::Changed { .. }));
        let is_write = |effect: &Planned| matches!(effect, Planned::Write { .. });
        // Only a pending write delays a state, and a restart shows its placeholder first.
        (self.is_restart() || *self.input == Event::Began)
            && changes.count() == usize::from(self.is_restart())
            && self.has(|it| matches!(it, Event::Planned { plan, .. } if plan.iter().any(is_write)))
    }

    pub(crate) fn changes_state(&self) -> bool {
        self.states.0 != self.states.1
    }

    /// Returns whether the process neither planned an effect nor entered another state.
    pub(crate) fn is_idle(&self) -> bool {
        !self.changes_state()
            && !self.has(|event| matches!(event, Event::Planned { .. } | Event::Noted { .. }))
    }

    /// Returns whether the input or a later event matches.
    pub(crate) fn has(&self, is_match: impl Fn(&Event) -> bool) -> bool {
        is_match(self.input) || self.events.iter().any(|(_, event)| is_match(event))
    }

    pub(crate) fn message<'t>(&self, trace: &'t Trace) -> Option<&'t MessageView> {
        trace.messages.get(self.input.message()?.index())
    }

    /// Returns the messages that the process sent, in order.
    pub(crate) fn sent<'t>(&self, trace: &'t Trace) -> impl Iterator<Item = &'t MessageView> {
        self.effects().filter_map(|(_, event)| trace.messages.get(event.message()?.index()))
    }

    /// Returns the outcome that a built-in coordinator sent under a rule that presumes it.
    pub(crate) fn presumed<'t>(&self, trace: &'t Trace) -> Option<&'t MessageView> {
        let answer = self.sent(trace).find(|sent| sent.phase == Phase::Decision)?;
        let clauses: &[u8] = match trace.scenario.info().id {
            "2pc" => &[
                two_phase::Clause::Presume as u8,
                two_phase::Clause::AskedEarly as u8,
                two_phase::Clause::ResolveUnknown as u8,
                two_phase::Clause::SkipLive as u8,
            ],
            "3pc" => &[three_phase::Clause::AnswerUnknown as u8],
            _ => return None,
        };

        let first = trace.citations.partition_point(|(step, ..)| *step < self.step);
        let mut own = trace.citations[first..].iter().take_while(|(step, ..)| *step == self.step);
        own.any(|(.., citation)| clauses.contains(&citation.clause)).then_some(answer)
    }

    pub(crate) const fn is_restart(&self) -> bool {
        matches!(self.input, Event::Recovered { .. })
    }

    pub(crate) const fn is_timeout(&self) -> bool {
        matches!(self.input, Event::TimedOut { .. })
    }

    /// Returns whether the process only adopts a decision that a message announces.
    pub(crate) fn obeys(&self, trace: &Trace) -> bool {
        self.message(trace).is_some_and(|message| message.phase == Phase::Decision)
            && (self.decision.is_some()
                || self.has(|event| matches!(event, Event::Noted { note: Note::Ended { .. }, .. })))
    }

    /// Returns the step that best shows the reaction: its decision, or else its last effect or its
    /// input.
    pub(crate) fn main_step(&self) -> u32 {
        let decides =
            |(_, event): &&(u32, &Event)| self.decision.is_some() && event.new_decision().is_some();
        let step = self.events.iter().find(decides).copied().or_else(|| self.effects().next_back());
        step.map_or(self.step, |(step, _)| step)
    }

    /// Returns the line of the first effect in the handler's own text, or else that of the handler.
    /// An effect in a helper function does not show why it was chosen.
    pub(crate) fn line(&self, trace: &Trace) -> Option<u32> {
        let has_failed = |(_, event): &&(u32, &Event)| {
            matches!(event, Event::Noted { note: Note::Broken { .. }, .. })
        };
        let line = |(step, _): (u32, &Event)| trace.steps[step as usize].line;
        let failure = self.events.iter().find(has_failed).copied().and_then(line);
        let own = || self.effects().filter_map(line).find(|line| self.contains(trace, *line));
        failure.or_else(own).or(self.handler).or_else(|| self.effects().find_map(line))
    }

    /// Returns the line of the first effect, if a helper function of the handler requested all
    /// effects.
    pub(crate) fn helper_line(&self, trace: &Trace) -> Option<u32> {
        let line = self.effects().find_map(|(step, _)| trace.steps[step as usize].line)?;
        (self.line(trace) == self.handler && self.handler != Some(line)).then_some(line)
    }

    /// Returns whether a line is in the handler's own text, judging by its indentation.
    fn contains(&self, trace: &Trace, line: u32) -> bool {
        let (Some(program), Some(first)) = (trace.setup.program(), self.handler) else {
            return false;
        };

        let source = if program.is_lab() {
            Some(program.text())
        } else {
            program.source().map(|source| &*source.text)
        };

        let lines = source.unwrap_or_default().lines().take(line as usize).skip(first as usize - 1);
        let mut indents = lines
            .filter(|text| !text.trim().is_empty())
            .map(|text| text.len() - text.trim_start().len());
        indents.next().is_some_and(|handler| indents.all(|indent| indent > handler))
    }
}
