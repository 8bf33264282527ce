//! Places a crash between the last effect that happened and those that it discarded.

use alloc::{format, string::String, vec::Vec};

use coordinator_engine::{
    event::{Event, Planned},
    fault::Fault,
    simulate::SourceLines,
    trace::Trace,
};
use coordinator_protocols::{
    protocol::{ProcessId, ProcessSet},
    vocabulary::{
        paxos::PaxosMessage,
        saga::{Call, SagaMessage, SagaRecord},
    },
};

use crate::story::{
    facts::{
        events::{crashed, inbox},
        faults::fault,
        reaction::Reaction,
        saga,
        source_mark::{SourceMark, SourceMarkKind},
    },
    words::{MAX_NAMES, any_of, group, message, number, push_new},
};

/// A crash of one process.
pub(crate) struct Crash<'a> {
    trace: &'a Trace,
    step: u32,
    process: ProcessId,
    /// The last reaction of the process, and its index.
    reaction: (usize, &'a Reaction<'a>),
    /// The effects that never happened, and their lines.
    discarded: Vec<(Planned, Option<u32>)>,
    /// The steps and names of the unforced records that were lost.
    lost: Vec<(u32, &'a str)>,
}

impl<'a> Crash<'a> {
    /// Returns the crash that the intervention of a step caused, if any.
    pub(crate) fn at(
        trace: &'a Trace,
        step: u32,
        reactions: &'a [Reaction<'a>],
        lines: &SourceLines,
    ) -> Option<Self> {
        let (process, written) = match fault(trace, step)? {
            Fault::Crash(id) | Fault::FailWrite(id) => (id, 0),
            Fault::UncertainWrite(id) => (id, 1),
            _ => return None,
        };
        let own = || {
            reactions
                .iter()
                .enumerate()
                .rev()
                .filter(|(_, reaction)| reaction.process == process && reaction.step < step)
        };

        let pending = lines.pending.get(&(step, process)).map_or(&[][..], Vec::as_slice);
        let plan = trace.snapshot(step).processes.swap_remove(process.index()).plan;
        let with_line = |(index, effect)| (effect, pending.get(index).copied().flatten());
        let discarded = plan.into_iter().enumerate().map(with_line).skip(written).collect();

        let count = trace.events_of(step).iter().find_map(|event| match *event {
            Event::Crashed { process: id, lost_records } if id == process => Some(lost_records),
            _ => None,
        })?;
        let writes =
            own().flat_map(|(_, reaction)| reaction.effects().rev()).filter_map(|(at, event)| {
                match event {
                    Event::Wrote { name, .. } => Some((at, &**name)),
                    _ => None,
                }
            });
        let lost = writes.take(count as usize).collect();

        Some(Self { trace, step, process, reaction: own().next()?, discarded, lost })
    }

    /// Returns the index of the reaction that the crash interrupted after one of its effects.
    pub(crate) fn interrupted(&self) -> Option<usize> {
        let (index, reaction) = self.reaction;
        let has_begun = reaction.effects().next().is_some();
        if has_begun && !self.discarded.is_empty() { Some(index) } else { None }
    }

    /// Returns whether the crash discarded a write, or lost an unforced record.
    pub(crate) fn loses_record(&self) -> bool {
        !self.lost.is_empty()
            || self.discarded.iter().any(|(effect, _)| matches!(effect, Planned::Write { .. }))
    }

    /// Returns the process and the others on its machine.
    pub(crate) fn victims(&self) -> ProcessSet {
        crashed(self.trace.events_of(self.step))
    }

    /// Returns whether the crash interrupted nothing, lost nothing and has no place in a source.
    pub(crate) fn is_plain(&self) -> bool {
        self.discarded.is_empty() && self.lost.is_empty() && self.last_line().is_none()
    }

    /// Returns the line of the last effect of the process's last reaction, or else that of its
    /// handler.
    pub(crate) fn last_line(&self) -> Option<u32> {
        let (_, reaction) = self.reaction;
        let last = reaction.effects().next_back();
        last.and_then(|(step, _)| self.trace.steps[step as usize].line).or(reaction.handler)
    }

    /// Returns the facts of the crash.
    pub(crate) fn statement(&self) -> Crashed<'a> {
        let (_, reaction) = self.reaction;
        let is_lost = |moment: &Moment<'_>| {
            self.lost.first().is_some_and(|(_, name)| *moment == Moment::Logged(name))
        };
        Crashed {
            process: self.process,
            after: Moment::after(self.trace, reaction).filter(|moment| !is_lost(moment)),
            before: self.next().map(|(effect, _)| effect.clone()),
            unsent: self.unsent(),
            is_resend: self.is_resend(),
            is_disk_error: !matches!(fault(self.trace, self.step), Some(Fault::Crash(_))),
            lost: self.lost.iter().map(|(_, name)| *name).collect(),
            others: self.victims().without(ProcessSet::one(self.process)),
        }
    }

    /// Like [`Self::statement`], for a crash whose interrupted reaction has a statement of its own.
    pub(crate) fn statement_without_moment(&self) -> Crashed<'a> {
        Crashed { after: None, ..self.statement() }
    }

    /// Returns the line of a lost record, or else of the discarded effect, or else of the last
    /// effect that happened.
    pub(crate) fn line(&self) -> Option<u32> {
        let lost = self.lost.last().and_then(|(step, _)| self.trace.steps[*step as usize].line);
        lost.or_else(|| self.next()?.1).or_else(|| self.last_line())
    }

    /// Returns the most informative discarded effect, preferring a write to a send, and a send to a
    /// receipt.
    fn next(&self) -> Option<&(Planned, Option<u32>)> {
        let next = self.discarded.iter().filter(|(effect, _)| !matches!(effect, Planned::Work(_)));
        next.min_by_key(|(effect, _)| match effect {
            Planned::Send { name, .. } => 1 + u8::from(is_receipt(self.trace, name)),
            _ => 0,
        })
    }

    /// Returns all receivers of the discarded message that [`Self::next`] returns.
    fn unsent(&self) -> ProcessSet {
        let receiver = |(effect, _): &(Planned, _)| match (effect, &self.next()?.0) {
            (Planned::Send { to, name }, Planned::Send { name: next, .. }) if name == next => {
                Some(*to)
            }
            _ => None,
        };
        self.discarded.iter().filter_map(receiver).collect()
    }

    /// Returns whether the process had sent that message to one of those receivers before.
    fn is_resend(&self) -> bool {
        let Some((Planned::Send { name, .. }, _)) = self.next() else { return false };
        let receivers = self.unsent();
        self.trace.messages.iter().any(|sent| {
            sent.sent_in < self.step
                && sent.from == self.process
                && sent.name == *name
                && receivers.contains(sent.to)
        })
    }

    /// Marks the line after which the process crashed, and the lines of the discarded effects.
    pub(crate) fn marks(&self) -> Vec<SourceMark> {
        let mark = |line, kind, text| SourceMark { line, step: self.step + 1, kind, text };
        let (last, mut marks) = (self.last_line(), Vec::new());
        marks.extend(last.map(|line| mark(line, SourceMarkKind::Crash, self.place(line))));

        let has_effects = self.reaction.1.effects().next().is_some();
        for line in self.discarded.iter().filter_map(|(_, line)| *line) {
            if Some(line) != last || !has_effects {
                push_new(&mut marks, mark(line, SourceMarkKind::NeverRan, "never ran".into()));
            }
        }

        marks
    }

    fn place(&self, line: u32) -> String {
        let (name, (_, reaction)) = (self.trace.setup.display_name(self.process), self.reaction);
        let is_here = |(step, event): &(u32, &Event)| {
            matches!(event, Event::Sent { .. })
                && self.trace.steps[*step as usize].line == Some(line)
        };
        let done = reaction.effects().filter(is_here).count();
        let left = self
            .discarded
            .iter()
            .filter(|(effect, at)| matches!(effect, Planned::Send { .. }) && *at == Some(line));
        let all = done + left.count();

        match (reaction.effects().next(), self.discarded.is_empty()) {
            (None, true) => format!("{name} crashed after this handler"),
            (None, false) => format!("{name} crashed in this handler, before its first effect"),
            _ if done == 0 || done == all => format!("{name} crashed here"),
            _ if done == 1 => {
                format!("{name} crashed here, after the first of {} sends", number(all))
            }
            _ => format!("{name} crashed here, after {} of {} sends", number(done), number(all)),
        }
    }
}

/// The facts that a statement gives about a crash.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct Crashed<'a> {
    pub(crate) process: ProcessId,
    after: Option<Moment<'a>>,
    before: Option<Planned>,
    unsent: ProcessSet,
    is_resend: bool,
    is_disk_error: bool,
    /// The unforced records that were lost.
    lost: Vec<&'a str>,
    /// The other processes on the same machine.
    others: ProcessSet,
}

/// The last thing that a process did before it crashed.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Moment<'a> {
    Sent(&'a str, ProcessSet),
    Logged(&'a str),
    Received(&'a str, ProcessSet),
    BeganWork,
    FinishedWork,
    TimedOut,
    Restarted,
}

impl<'a> Moment<'a> {
    fn after(trace: &'a Trace, reaction: &Reaction<'a>) -> Option<Self> {
        let mut effects = reaction.effects().map(|(_, event)| event);
        let last = effects
            .rfind(|event| !matches!(event, Event::Sent { name, .. } if is_receipt(trace, name)));
        Some(match last.unwrap_or(reaction.input) {
            Event::Sent { name, .. } => {
                let copies = reaction.sent(trace).filter(|sent| sent.name == *name);
                let receivers = copies.map(|sent| sent.to);
                // A vote that travels with BEGIN-COMMIT has another name, so the list would be
                // incomplete.
                let is_partial = reaction.has(|event| {
                    matches!(event, Event::Sent { name: other, .. } if other != name
                        && matches!(trace.setup.paxos_message(other), Some(PaxosMessage::BeginAndStore)))
                });
                Self::Sent(name, if is_partial { ProcessSet::EMPTY } else { receivers.collect() })
            }
            Event::Wrote { name, .. } if is_receipt(trace, name) => return None,
            Event::Wrote { name, .. } => Self::Logged(name),
            Event::Received { .. } => {
                let message =
                    reaction.message(trace).filter(|input| !is_receipt(trace, &input.name))?;
                // Naming only the last reply would suggest that the others were missing.
                let collects = trace.setup.leaders().contains(message.to);
                let equal = inbox(trace, message.to, reaction.step + 1)
                    .filter(|other| collects && other.name == message.name);
                Self::Received(&message.name, equal.chain([message]).map(|it| it.from).collect())
            }
            Event::WorkBegan { .. } => Self::BeganWork,
            Event::WorkEnded { .. } => Self::FinishedWork,
            Event::TimedOut { .. } => Self::TimedOut,
            Event::Recovered { .. } => Self::Restarted,
            _ => return None,
        })
    }

    fn words(self, trace: &Trace) -> String {
        let setup = &trace.setup;
        match self {
            Self::Sent(name, _)
                if matches!(setup.saga_message(name), Some(SagaMessage::Event(..))) =>
            {
                format!("published {}", message(trace, name))
            }
            Self::Sent(name, to) if to.is_empty() => format!("sent {}", message(trace, name)),
            Self::Sent(name, to) => {
                format!("sent {} to {}", message(trace, name), group(setup, to))
            }
            Self::Logged(name) => match setup.saga_record(name) {
                Some((SagaRecord::Key, _)) => "logged the request's key".into(),
                Some((SagaRecord::Refusal, _)) => "logged its refusal".into(),
                Some((SagaRecord::Tombstone, _)) => "logged a tombstone".into(),
                Some((_, Call::Step(step))) => saga::done(trace, step, false),
                Some((_, Call::Compensation(step))) => saga::done(trace, step, true),
                _ => format!("logged “{}”", setup.record_label(name)),
            },
            Self::Received(name, from) => {
                format!("received {} from {}", message(trace, name), group(setup, from))
            }
            Self::BeganWork => "began its local work".into(),
            Self::FinishedWork => "finished its local work".into(),
            Self::TimedOut => "timed out".into(),
            Self::Restarted => "restarted".into(),
        }
    }
}

impl Crashed<'_> {
    pub(crate) fn words(&self, trace: &Trace) -> String {
        let setup = &trace.setup;
        let mut sentence = format!("{} crashed", setup.display_name(self.process));
        if let Some(moment) = self.after {
            sentence.extend([" after it ", &moment.words(trace)]);
        }

        let but = if self.after.is_some() { ", but" } else { "" };
        let before = match &self.before {
            Some(Planned::Write { name, .. }) => Some(unsaved(trace, name)),
            // A count alone would not say where the broadcast stopped.
            Some(Planned::Send { name, to })
                if self.unsent.len() > MAX_NAMES && self.unsent != setup.workers() =>
            {
                let (next, others) = (setup.display_name(*to), self.unsent.len() - 1);
                Some(format!("it sent {} to {next} or {others} others", message(trace, name)))
            }
            // "Before it sent COMMIT to all three" would suggest that it had sent some.
            Some(Planned::Send { name, .. }) if self.unsent.len() > 1 => {
                Some(format!("it sent {} to {}", message(trace, name), any_of(setup, self.unsent)))
            }
            Some(Planned::Send { name, .. }) => {
                Some(format!("it {}", Moment::Sent(name, self.unsent).words(trace)))
            }
            Some(Planned::Work(_)) | None => None,
        };
        if let Some(clause) = before {
            let again = if self.is_resend { " again" } else { "" };
            sentence.extend([but, " before ", &clause, again]);
        }

        if self.is_disk_error {
            sentence += ", because its disk reported an error";
        }

        sentence.extend(match self.lost[..] {
            [] => None,
            _ if saga::is_built_in(trace) => {
                Some(", and lost the records that were only in memory".into())
            }
            [name] => {
                Some(format!(", and lost the unforced record “{}”", setup.record_label(name)))
            }
            _ => Some(format!(", and lost {} unforced records", self.lost.len())),
        });
        if !self.others.is_empty() {
            sentence.extend([", taking ", &setup.display_names(self.others), " down with it"]);
        }

        sentence
    }
}

/// Returns the clauses for a record that was written before a crash, and for one that was not.
pub(crate) fn record_clauses(trace: &Trace, name: &str) -> [String; 2] {
    [Moment::Logged(name).words(trace), unsaved(trace, name)]
}

/// Returns the clause for a record that a crash prevented. A saga's work comes before the record
/// that gives it effect.
fn unsaved(trace: &Trace, name: &str) -> String {
    use SagaRecord::{Effect, EffectAndEvent, EffectAndKey};
    match trace.setup.saga_record(name) {
        Some((
            Effect | EffectAndEvent | EffectAndKey,
            call @ (Call::Step(step) | Call::Compensation(step)),
        )) => format!("{} took effect", saga::call(trace, step, call != Call::Step(step))),
        _ => format!("it {}", Moment::Logged(name).words(trace)),
    }
}

/// Returns whether a name is that of a receipt in the built-in choreography. A lost receipt only
/// causes a retry.
fn is_receipt(trace: &Trace, name: &str) -> bool {
    matches!(trace.setup.saga_message(name), Some(SagaMessage::Receipt(..)))
}
